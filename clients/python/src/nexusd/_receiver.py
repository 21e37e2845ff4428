"""The responses of a stream, most of which need no thread of their own."""

import threading
from collections import deque
from collections.abc import Callable, Iterator
from typing import Any

import grpc

from ._binding import Operations
from ._waiting import Signal

Shortcut = Callable[[bytes], bool]
"""Handles a response without blocking, on the thread that all calls of a channel share. False leaves it to the loop."""


class Receiver:
    """Offers each response to a shortcut, and yields the others. Both get them in order, and never at the same time."""

    def __init__(self, call: Any, operations: Operations, shortcut: Shortcut) -> None:  # noqa: ANN401
        self._call = call
        self._operations = operations
        self._shortcut = shortcut
        self._lock = threading.RLock()
        self._changed = Signal(self._lock)
        # At most two, of which the loop has the first.
        self._left: deque[bytes | Exception] = deque()
        self._is_reading = self._is_exhausted = False

    def __iter__(self) -> Iterator[bytes]:
        while True:
            with self._lock:
                if not (self._left or self._is_reading or self._is_exhausted):
                    self._read()
            self._changed.block(lambda: self._left or self._is_exhausted)
            if not self._left:
                break
            if isinstance(response := self._left[0], Exception):
                raise response
            yield response
            self._left.popleft()
        ended = threading.Event()
        self._call.add_done_callback(lambda _: ended.set())
        ended.wait()
        if self._call.code() is not grpc.StatusCode.OK:
            raise self._call

    def _read(self) -> None:
        self._is_reading = self._operations.receive(self._on_received)
        self._is_exhausted = not self._is_reading

    def _on_received(self, response: bytes | None) -> None:
        with self._lock:
            self._is_reading = False
            if response is None:
                self._is_exhausted = True
            elif self._left:
                self._left.append(response)
            else:
                # First, so that this thread has nothing more to do when the shortcut has woken another.
                self._read()
                try:
                    if not self._shortcut(response):
                        self._left.append(response)
                except Exception as error:
                    self._left.append(error)
            if self._left or self._is_exhausted:
                self._changed.wake_all()
