"""Runs short steps of many calls on one thread, which exists only while there are steps."""

import contextlib
import heapq
import itertools
import threading
from collections.abc import Callable
from time import monotonic

from ._waiting import start_thread


class StepRunner:
    def __init__(self, linger_s: float) -> None:
        self._linger_s = linger_s
        self._changed = threading.Condition()
        self._steps: list[tuple[float, int, Callable[[], object]]] = []
        self._numbers = itertools.count()
        self._is_running = False

    def submit(self, step: Callable[[], object], delay_s: float = 0.0) -> None:
        """A step must raise no exception."""
        with self._changed:
            heapq.heappush(self._steps, (monotonic() + delay_s, next(self._numbers), step))
            self._changed.notify()
            if not self._is_running:
                # An interpreter that is ending starts no thread.
                with contextlib.suppress(RuntimeError):
                    start_thread("state", self._run)
                    self._is_running = True

    def _run(self) -> None:
        while step := self._next():
            step()

    def _next(self) -> Callable[[], object] | None:
        with self._changed:
            if not self._changed.wait_for(lambda: self._steps, self._linger_s):
                self._is_running = False
                return None
            while (left_s := self._steps[0][0] - monotonic()) > 0:
                self._changed.wait(left_s)
            return heapq.heappop(self._steps)[2]
