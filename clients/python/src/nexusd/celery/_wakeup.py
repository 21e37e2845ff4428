"""Lets the threads of the client wake the thread that delivers messages, also in an event loop."""

import contextlib
import selectors
import socket


class Wakeup:
    """A socket that is readable from `set` until `clear`."""

    def __init__(self) -> None:
        self._reader, self._writer = socket.socketpair()
        self._reader.setblocking(False)
        self._writer.setblocking(False)

    def fileno(self) -> int:
        return self._reader.fileno()

    def set(self) -> None:
        # A full socket is readable already, and nobody waits for a closed one.
        with contextlib.suppress(OSError):
            self._writer.send(b"!")

    def clear(self) -> None:
        with contextlib.suppress(BlockingIOError):
            self._reader.recv(65536)

    def wait(self, timeout_s: float | None) -> None:
        with selectors.DefaultSelector() as selector:
            selector.register(self._reader, selectors.EVENT_READ)
            selector.select(timeout_s)

    def close(self) -> None:
        self._writer.close()
        self._reader.close()
