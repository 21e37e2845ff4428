"""What the tests need. PythonClientIT starts their daemon, and names it in NEXUSD_ADDRESS and NEXUSD_TEST_FILES."""

import contextlib
import logging
import os
import socket
import threading
import time
import uuid
from collections.abc import Callable
from pathlib import Path

LIMIT_S = 60
ADDRESS = os.environ["NEXUSD_ADDRESS"]
FILES = Path(os.environ["NEXUSD_TEST_FILES"])

logging.getLogger("nexusd").addHandler(logging.NullHandler())


def new_topic() -> str:
    return f"python/{uuid.uuid4()}"


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + LIMIT_S
    while not condition():
        assert time.monotonic() < deadline, "the condition does not hold in time"
        time.sleep(0.01)


class Relay:
    """A port that leads to the daemon. It can hold back what clients send, and cut their connections."""

    def __init__(self) -> None:
        self.is_refusing = False
        self.held = b""
        self._passes = threading.Event()
        self._passes.set()
        self._server = socket.create_server(("127.0.0.1", 0))
        self._sockets: list[socket.socket] = []
        self.address = f"127.0.0.1:{self._server.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def hold(self) -> None:
        self._passes.clear()

    def cut(self) -> None:
        while self._sockets:
            with self._sockets.pop() as connection, contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)
        self._passes.set()

    def close(self) -> None:
        self.is_refusing = True
        self.cut()
        self._server.close()

    def _accept(self) -> None:
        host, port = ADDRESS.split(":")
        with contextlib.suppress(OSError):
            while client := self._server.accept()[0]:
                if self.is_refusing:
                    client.close()
                    continue
                daemon = socket.create_connection((host, int(port)))
                self._sockets += [client, daemon]
                threading.Thread(target=self._copy, args=(client, daemon, True), daemon=True).start()
                threading.Thread(target=self._copy, args=(daemon, client, False), daemon=True).start()

    def _copy(self, source: socket.socket, target: socket.socket, can_hold: bool) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                if can_hold and not self._passes.is_set():
                    self.held += data
                else:
                    target.sendall(data)
