"""The messages of a client from their publishing to their outcome."""

import math
from collections import deque
from collections.abc import Callable, Sequence
from time import monotonic

from . import _host, _log
from ._batch import LARGE_BYTES, MAX_BYTES, MAX_MESSAGES, Batch
from ._errors import ClosedError, NexusdError, OutboxFullError, UnconfirmedError, fresh
from ._message import Receipt
from ._options import ClientOptions
from ._sender import Sender
from ._status import Statistics
from ._waiting import Signal, Steps, Wait, new_lock
from .generated import sidecar_pb2 as pb

# The number of unanswered batches at which messages wait, and so form larger batches.
_WINDOW = 4


Place = tuple[Batch, int]


class Outbox:
    """Keeps the order and the limits. Each message gets exactly one outcome."""

    def __init__(
        self, options: ClientOptions, timeout_s: float, statistics: Statistics, on_first_use: Callable[[], None]
    ) -> None:
        self.lock = new_lock()
        self._statistics = statistics
        self.sendable = Signal(self.lock)
        self.sender: Sender | None = None
        """That of the stream which a daemon serves. Without one, `sendable` tells of waiting messages."""
        self.refusal: NexusdError | None = None
        self.timeout_s = timeout_s
        self.resends = bool(options.get("resend_unconfirmed"))
        self._max_messages = options.get("max_outbox_messages") or 10_000
        self._max_bytes = options.get("max_outbox_bytes") or 32 * 1024 * 1024
        self._waits = options.get("when_outbox_full") != "fail"
        self._on_first_use: Callable[[], None] | None = on_first_use
        self._room = Signal(self.lock)
        self._waiting: deque[Batch] = deque()
        self._sent: deque[Batch] = deque()
        # Whether several callers have awaited the last batch.
        self._has_company = False
        self._messages = 0
        self._bytes = 0
        self._unreported: NexusdError | None = None

    @property
    def has_waiting(self) -> bool:
        return bool(self._waiting)

    @property
    def pending(self) -> int:
        return self._messages

    def offer(self, element: bytes, is_awaited: bool = False) -> Place | None:
        """Adds an encoded message if there is room, and `add` was called before. An awaited one needs `send`."""
        size = len(element)
        with self.lock:
            while True:
                now = monotonic()
                # There is no call from here until the message is added, so no signal handler runs in between.
                if self.refusal is not None:
                    raise fresh(self.refusal)
                if self._messages >= self._max_messages or (self._bytes + size > self._max_bytes and self._messages):
                    return None
                if self._waiting:
                    batch = self._waiting[-1]
                    index = batch.count
                    if not index or (
                        now <= batch.open_until and index < MAX_MESSAGES and batch.size + size <= MAX_BYTES
                    ):
                        batch.elements += (element,)
                        batch.count = index + 1
                        batch.size += size
                        if is_awaited:
                            batch.awaited |= {index}
                        self._messages += 1
                        self._bytes += size
                        if not (is_awaited or batch.is_announced):
                            self._announce(batch)
                        return batch, index
                elif self._on_first_use is not None:
                    return None
                self._begin_batch(now)

    def add(self, element: bytes, is_awaited: bool = False, deadline: float = math.inf) -> Steps[Place]:
        """Adds an encoded message as soon as there is room."""
        deadline = min(deadline, monotonic() + self.timeout_s)
        if self.refusal is None:
            self._start()
        room = Wait(self._room, lambda: self.refusal or not self._is_full_for(len(element)), deadline)
        while (place := self.offer(element, is_awaited)) is None:
            if not self._waits or not (yield room):
                raise OutboxFullError(
                    f"{self._messages} messages with {self._bytes} bytes wait for an answer; publish more slowly, or"
                    f" raise max_outbox_messages ({self._max_messages}) or max_outbox_bytes ({self._max_bytes})"
                )
        return place

    def publish(self, element: bytes) -> Steps[Receipt]:
        batch, index = self.offer(element, is_awaited=True) or (yield from self.add(element, is_awaited=True))
        try:
            self.send()
            yield batch.outcome_by(math.inf)
        finally:
            if not batch.is_done:
                batch.withdraw(index)
        return batch.receipt(index)

    def send_and_tell(self, batch: Batch, listener: Callable[[], object]) -> None:
        """Sends an awaited message. The listener is called with the outcome, under the lock, and must not block."""
        with self.lock:
            if batch.is_done:
                listener()
            else:
                batch.listeners += (listener,)
                self.send()

    def answered(self, deadline: float) -> Steps[None]:
        """Waits for the outcomes of the messages so far."""
        with self.lock:
            batches = [*self._sent, *self._waiting]
            if self.sender is not None:
                self.sender.write_soon()
        for batch in batches:
            yield batch.outcome_by(deadline)

    def flush(self) -> Steps[None]:
        yield from self.answered(math.inf)
        with self.lock:
            failure, self._unreported = self._unreported, None
        if failure is not None:
            raise fresh(failure)

    def send(self) -> None:
        """Has what waits written. A lone caller writes by itself, and concurrent callers share a write."""
        # The end of a write starts the next one.
        if (sender := self.sender) is not None and sender.is_writing:
            return
        with self.lock:
            if self.sender is None:
                return
            if self._sent or self._has_company:
                self.sender.write_soon()
            else:
                self.sender.write_now()

    def is_large_sent(self) -> bool:
        return bool(self._sent) and self._sent[0].size > LARGE_BYTES

    def fill(self, sender: Sender) -> None:
        """Gives the sender the next batch, which counts as sent. The caller holds the lock."""
        unanswered = len(self._sent)
        # There is no call from here on, so no signal handler runs in between.
        if sender is not self.sender or not self._waiting or unanswered >= _WINDOW:
            return
        batch = self._waiting[0]
        # A large message travels alone, so that it fails alone if the daemon ends the stream because of it.
        if self._sent and (self._sent[0].size > LARGE_BYTES or batch.size > LARGE_BYTES):
            return
        del self._waiting[0]
        batch.is_sent = True
        self._sent += (batch,)
        sender.queue += (batch.elements,)

    def answer(self, responses: Sequence[pb.PublishResponse]) -> None:
        with self.lock:
            if self._sent:
                self._has_company = len(self._sent[0].awaited) > 1
                self._settle(self._sent.popleft(), responses)
                if self._waiting:
                    self.send()

    def put_back(self, may_be_published: bool) -> None:
        """Has the sent batches sent again, before the others."""
        with self.lock:
            while self._sent:
                if not (batch := self._sent.pop()).is_done:
                    batch.is_sent = batch.is_in_doubt = batch.is_in_doubt or may_be_published
                    batch.open_until = -math.inf
                    self._waiting.appendleft(batch)

    def fail_sent(self, error: NexusdError) -> None:
        with self.lock:
            while self._sent:
                self._settle(self._sent.popleft(), error)

    def fail_waiting(self, error: NexusdError, due_by: float = math.inf) -> None:
        with self.lock:
            while self._waiting and self._waiting[0].deadline <= due_by:
                self._settle(self._waiting.popleft(), error)

    def expire(self, reason: NexusdError) -> float:
        """Gives up what is overdue, and returns the time until the next message can be."""
        now = monotonic()
        with self.lock:
            # They stay in line for their answers, which come in order.
            for batch in self._sent:
                if batch.deadline <= now:
                    self._settle(batch, UnconfirmedError(f"no answer within {self.timeout_s:g} s; {_MAYBE}"))
            self.fail_waiting(reason, now)
            deadlines = (batch.deadline for batch in (*self._sent, *self._waiting) if not batch.is_done)
            return next(deadlines, now + self.timeout_s) - now

    def close(self) -> None:
        with self.lock:
            self.refusal = ClosedError("the client is closed")
            self.fail_sent(_unconfirmed("the client was closed before the daemon answered"))
            self.fail_waiting(ClosedError("the client was closed before the message was sent"))
            self._room.wake_all()
            self.sendable.wake_all()

    def _start(self) -> None:
        if self._on_first_use is not None:
            _host.prepare()
        with self.lock:
            start, self._on_first_use = self._on_first_use, None
        if start is not None:
            start()

    def _is_full_for(self, size: int) -> bool:
        # A message that is larger than the limit is accepted alone.
        return self._messages >= self._max_messages or (self._bytes + size > self._max_bytes and self._messages > 0)

    def _begin_batch(self, now: float) -> None:
        batch = Batch(self.lock, now, self.timeout_s)
        if self.refusal is None:
            self._waiting.append(batch)
            if self.sender is None:
                self.sendable.wake_all()

    def _announce(self, batch: Batch) -> None:
        if (sender := self.sender) is not None:
            sender.write_soon()
        batch.is_announced = True

    def _settle(self, batch: Batch, outcome: Sequence[pb.PublishResponse] | NexusdError) -> None:
        if batch.is_done:
            return
        self._messages -= batch.count
        self._bytes -= batch.size
        self._room.wake_all()
        failures = batch.settle(outcome)
        self._statistics.confirmed += batch.confirmed
        self._statistics.failed += batch.count - batch.confirmed
        if failures:
            self._unreported = self._unreported or failures[0]
            _log.warn("%d enqueued messages have failed: %s", len(failures), failures[0])


_MAYBE = "the message may have been published"


def _unconfirmed(reason: object) -> UnconfirmedError:
    return UnconfirmedError(f"{reason}; {_MAYBE}")
