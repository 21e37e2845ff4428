"""The log of the client's own threads.

A logging handler is code of the application, which may block or call the client. So it runs on a thread of its own, and
never under a lock.
"""

import logging
import threading
from collections import deque
from time import monotonic

from ._waiting import Signal, start_thread

_MAX_WAITING = 1000
_FLUSH_S = 1.0

logger = logging.getLogger("nexusd")


class _Writer:
    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._idle = Signal(self._lock)
        self._records: deque[tuple[int, str, tuple[object, ...]]] = deque(maxlen=_MAX_WAITING)
        self._is_writing = False
        self._thread = 0

    def add(self, level: int, text: str, arguments: tuple[object, ...]) -> None:
        with self._lock:
            self._records.append((level, text, arguments))
            was_writing, self._is_writing = self._is_writing, True
        if not was_writing:
            try:
                start_thread("log", self._write)
            except RuntimeError:
                # The interpreter is ending.
                self._write()

    def flush(self) -> None:
        if self._thread != threading.get_ident():
            self._idle.block(lambda: not self._is_writing, monotonic() + _FLUSH_S)

    def _write(self) -> None:
        self._thread = threading.get_ident()
        while True:
            with self._lock:
                if not self._records:
                    self._is_writing, self._thread = False, 0
                    self._idle.wake_all()
                    return
                level, text, arguments = self._records.popleft()
            try:
                logger.log(level, text, *arguments)
            except Exception:
                # A filter or a handler of the application has failed; later records may pass.
                continue


_writer = _Writer()


def log(level: int, text: str, *arguments: object) -> None:
    _writer.add(level, text, arguments)


def warn(text: str, *arguments: object) -> None:
    log(logging.WARNING, text, *arguments)


def flush() -> None:
    """Waits briefly for the records so far."""
    _writer.flush()


def after_fork() -> None:
    global _writer
    _writer = _Writer()
