"""The stream on which a worker reports about its deliveries."""

import threading
from collections.abc import Callable
from time import monotonic

from ._burst import CALL_S, Burst
from ._direct import DirectCall
from ._job_outputs import acknowledgements
from ._link import CALL_ERRORS, OK, Link, Status
from ._message import varint
from ._sender import Sender
from ._waiting import Signal, start_thread
from .generated import sidecar_pb2 as pb

# The wait for a write has parts, so that another thread that keeps the interpreter's lock uses up only one of them.
_WRITE_WAITS = 10
_WRITE_WAIT_S = 0.1
_MAX_REPEATED = 1000
# Reading a response costs as much as writing a report.
_STOP_RESPONSES = pb.AckRequest(stop_responses=True).SerializeToString()
_DELIVERY_ID_TAG = bytes([pb.AckRequest.DELIVERY_IDS_FIELD_NUMBER << 3])


class Reports:
    """The reports about the deliveries of one stream. Callers hold the lock, except for those that wait."""

    def __init__(self, lock: threading.RLock, subscription_id: str, on_written: Callable[[], None]) -> None:
        self.is_closed = False
        self.is_over = False
        self._lock = lock
        self._subscription_id = subscription_id
        self._on_written = on_written
        self._sender = Sender(lock, self._fill, self._on_sent)
        self._head = pb.AckRequest(subscription_id=subscription_id).SerializeToString()
        self._ended = Signal(lock)
        self._written = Signal(lock)
        self._fills = self._writes = 0
        self._acknowledged: list[int] = []
        # The acknowledged deliveries that have results.
        self._results: list[tuple[int, pb.JobOutput]] = []
        # Those of a burst. Nothing confirms them there, so they are sent here too, and the daemon ignores one.
        self._repeated: list[int] = []
        self._heads: dict[int, bytes] = {}
        self.burst: Burst | None = None
        self._requests: list[pb.AckRequest] = []

    @property
    def is_written(self) -> bool:
        return self.is_closed or not (self._has_unsent() or self._sender.is_busy)

    def _has_unsent(self) -> bool:
        return bool(self._acknowledged or self._requests or self._results)

    def start(self, link: Link, on_broken: Callable[[Status], None]) -> None:
        """Opens the call at once, since a draining daemon takes no new one when the first report is due."""
        link.acquire()
        self.burst = Burst(link, self._subscription_id, self._repeat)
        start_thread("reports", lambda: self._run(link, on_broken))

    def acknowledge(self, delivery_id: int, result: pb.JobOutput | None = None, is_last: bool = False) -> None:
        """`is_last` says that no further report is about to follow. The caller then calls `write_now`."""
        if not self.is_closed:
            if result is None:
                self._acknowledged.append(delivery_id)
            else:
                self._results.append((delivery_id, result))
            if not is_last:
                self._sender.write_soon()

    def write_now(self) -> None:
        self._sender.write_now()

    def acknowledge_later(self, delivery_id: int) -> None:
        """Notes an acknowledgement for `write_directly`."""
        self._repeated.append(delivery_id)
        if len(self._repeated) >= _MAX_REPEATED:
            self._repeat()

    def write_directly(self, call: DirectCall, delivery_id: int, prefetch: int) -> None:
        """Like `await_written`, for an acknowledgement that this thread writes."""
        # Joined encodings are one request.
        if (head := self._heads.get(prefetch)) is None:
            request = pb.AckRequest(subscription_id=self._subscription_id, prefetch=prefetch)
            head = self._heads[prefetch] = request.SerializeToString()
        start = monotonic()
        if not call.write(head + _DELIVERY_ID_TAG + varint(delivery_id)):
            self._repeat()
        if not self.is_written and monotonic() - start < CALL_S:
            self.await_written()

    def _repeat(self) -> None:
        with self._lock:
            if self._repeated and not self.is_closed:
                self._acknowledged += self._repeated
                self._repeated = []
                self._sender.write_soon()

    def send(self, request: pb.AckRequest) -> None:
        if not self.is_closed:
            self._repeat()
            self._requests.append(request)
            self._sender.write_soon()

    def close(self) -> None:
        """Ends the call after the reports so far."""
        self._repeat()
        if self.burst is not None:
            self.burst.close()
        self.is_closed = True
        self._sender.end()
        self._written.wake_all()
        self._on_written()

    def await_written(self) -> None:
        """Waits until the reports so far have left. The caller may then keep the interpreter's lock, or exit."""
        with self._lock:
            needed = self._fills + self._has_unsent()
            self._sender.write_now()
        for _ in range(_WRITE_WAITS):
            if self._written.block(lambda: self._writes >= needed or self.is_closed, monotonic() + _WRITE_WAIT_S):
                return

    def await_end(self, deadline: float) -> None:
        """The daemon ends a closed call when it has applied all reports."""
        self._ended.block(lambda: self.is_over, deadline)

    def _run(self, link: Link, on_broken: Callable[[Status], None]) -> None:
        status = OK
        try:
            for _ in link.exchange("AcknowledgeStream", self._sender).read(lambda _: True):
                pass
        except CALL_ERRORS as error:
            status = Status.of(error)
        with self._lock:
            is_broken = not self.is_closed
            self.is_over = True
            self.close()
            self._sender.abandon()
            self._ended.wake_all()
        link.release()
        if is_broken:
            on_broken(status)

    def _fill(self, sender: Sender) -> None:
        if not self._has_unsent():
            return
        fills = self._fills
        requests, acknowledged, results = self._requests[:], self._acknowledged[:], self._results[:]
        # Joined encodings are one request.
        encoded = [[self._head, each.SerializeToString()] for each in (*requests, *acknowledgements(results))]
        if acknowledged:
            # With the next request, so that the daemon does not fill the places of a worker that is stopping.
            encoded = encoded or [[self._head]]
            encoded[0].append(pb.AckRequest(delivery_ids=acknowledged).SerializeToString())
        if encoded and not fills:
            encoded[0].append(_STOP_RESPONSES)
        counts = len(requests), len(acknowledged), len(results)
        # A signal handler may have taken them meanwhile. There is no call from here on, so none runs in between.
        if fills == self._fills and encoded:
            del self._requests[: counts[0]], self._acknowledged[: counts[1]], self._results[: counts[2]]
            self._fills += 1
            sender.queue += encoded

    def _on_sent(self) -> None:
        self._writes = self._fills
        self._written.wake_all()
        self._on_written()
