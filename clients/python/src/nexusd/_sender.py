"""The requests of a stream, which are written without a change of threads where that is possible."""

import threading
from collections import deque
from collections.abc import Callable, Iterator, Sequence

from . import _fork_gate
from ._binding import Operations
from ._waiting import Signal


class Sender:
    """Writes one request at a time. Callers hold the lock of its owner.

    `fill` is called whenever a request could be written, and adds those that are ready to `queue`, each as its parts.
    It may run on the application's thread, so it moves them there without a call, at which a signal handler could run.
    """

    def __init__(
        self, lock: threading.RLock, fill: Callable[[Sender], object], on_written: Callable[[], object] | None = None
    ) -> None:
        self.queue: deque[Sequence[bytes]] = deque()
        self.operations: Operations | None = None
        self._lock = lock
        self._fill = fill
        self._on_written = on_written
        self._changed = Signal(lock)
        self.is_writing = self._is_ending = self._is_over = False
        self._is_wanted = True

    @property
    def is_busy(self) -> bool:
        return self.is_writing or bool(self.queue)

    def write_now(self) -> None:
        """Writes on this thread, or after the request that is being written. It does not wait."""
        if self.is_writing or self._is_over:
            return
        try:
            if (operations := self.operations) is None or not _fork_gate.enter(self):
                self.write_soon()
                return
            if not self.queue:
                self._fill(self)
            if not operations.is_inherited and self.queue:
                parts = self.queue[0]
                sending = operations.sending(b"".join(parts), self._on_sent)
                with operations.call_lock, operations.channel_lock:
                    # A signal handler may have written it meanwhile.
                    if self.queue and self.queue[0] is parts and not (self.is_writing or self._is_over):
                        del self.queue[0]
                        self.is_writing = True
                        operations.due.update(sending)
        except BaseException:
            self.write_soon()
            raise
        finally:
            _fork_gate.leave(self)

    def write_soon(self) -> None:
        """Leaves the write to another thread, so that further requests can join it."""
        if not self.is_writing:
            self._is_wanted = True
            self._changed.wake_all()

    def end(self) -> None:
        """Ends the requests when `fill` has no more."""
        self._is_ending = True
        self.write_soon()

    def abandon(self) -> None:
        """The call is over."""
        self._is_over = True
        self._changed.wake_all()

    def requests(self) -> Iterator[bytes]:
        """For the thread of gRPC that takes the requests of the call. With `operations`, it only gets their end."""
        while self._changed.block(lambda: self._is_wanted or self._is_over):
            _fork_gate.await_open()
            with self._lock:
                self._is_wanted = False
                if self._is_over:
                    return
                if self.is_writing:
                    continue
                if not self.queue:
                    self._fill(self)
                if not self.queue:
                    if self._is_ending:
                        self._is_over = True
                    continue
                request = self._take() if self.operations is None else None
            if request is None:
                self._write_unlocked()
            else:
                yield request
                self._on_sent(True)

    def _take(self) -> bytes:
        self.is_writing = True
        return b"".join(self.queue.popleft())

    def _write_unlocked(self) -> None:
        """As `write_now`, for a thread of the client that does not hold the lock.

        Other threads run while gRPC writes, and would all queue for the lock.
        """
        writer = object()
        try:
            with self._lock:
                if self.is_writing or self._is_over:
                    return
                if (operations := self.operations) is None or not _fork_gate.enter(writer):
                    self.write_soon()
                    return
                if not self.queue:
                    self._fill(self)
                if not self.queue:
                    return
                sending = operations.sending(self._take(), self._on_sent)
            with operations.call_lock, operations.channel_lock:
                operations.due.update(sending)
        finally:
            _fork_gate.leave(writer)

    def _on_sent(self, is_written: bool) -> None:
        with self._lock:
            self.is_writing = False
            if not is_written:
                self.abandon()
                return
            if not self.queue and self._on_written is not None:
                self._on_written()
            if self._is_ending:
                self.write_soon()
        self._write_unlocked()
