"""A real daemon for the tests of an application. pytest has it as the fixtures `nexusd_daemon` and `nexusd_client`."""

import contextlib
import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Sequence
from http.client import HTTPConnection, HTTPException
from pathlib import Path

_FLAGS = ("--bind=127.0.0.1", "--mesh-port=0", "--admin-port=0", "--multicast=false")
_START_S = 120.0
# The subscriptions of closed clients, such as durable ones, never return.
_RETURN_S = 3.0
_POLL_S = 0.02


class Daemon:
    """A daemon without peers on free ports of the loopback interface. It is ready when the constructor returns.

    It is started from `jar`, or else from the jar in the variable NEXUSD_JAR, or else as `nexusd` on the PATH.
    `configuration` is the content of a file `nexusd.yaml`.
    """

    def __init__(self, *, jar: str | os.PathLike[str] | None = None, configuration: str = "") -> None:
        self._command = _command(jar or os.environ.get("NEXUSD_JAR"))
        self._directory = tempfile.TemporaryDirectory(prefix="nexusd-")
        self._home = Path(self._directory.name)
        (self._home / "nexusd.yaml").write_text(configuration or "{}", encoding="utf-8")
        self._log = self._home / "log"
        self.address = self._start("--app-port=0")
        """The address for clients."""

    def reset(self) -> None:
        """Replaces the daemon by an empty one at the same address, and waits until open subscriptions have returned."""
        before = self._filters()
        self._process.kill()
        self._process.wait()
        # On a fixed port, it would otherwise have a directory in the home of the user.
        self._start(f"--app-port={self.address.rpartition(':')[2]}", "--data-dir=memory")
        deadline = time.monotonic() + _RETURN_S
        while self._filters() != before and time.monotonic() < deadline:
            time.sleep(_POLL_S)

    def _start(self, *flags: str) -> str:
        environment = {name: value for name, value in os.environ.items() if not name.startswith("NEXUSD_")}
        with self._log.open("wb") as log:
            self._process = subprocess.Popen(
                [*self._command, f"--config={self._home / 'nexusd.yaml'}", *flags, *_FLAGS],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=environment,
            )
        try:
            return self._await_address()
        except BaseException:
            self.close()
            raise

    def _filters(self) -> bytes:
        """The filters of the subscriptions with their numbers; empty if the configuration demands TLS."""
        call = HTTPConnection(self.address, timeout=_START_S)
        with contextlib.suppress(OSError, HTTPException), contextlib.closing(call):
            call.request("GET", "/v1/topics")
            return call.getresponse().read()
        return b""

    def log(self) -> str:
        return self._log.read_text(encoding="utf-8", errors="replace")

    def close(self) -> None:
        self._process.kill()
        self._process.wait()
        self._directory.cleanup()

    def __enter__(self) -> Daemon:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _await_address(self) -> str:
        deadline = time.monotonic() + _START_S
        while self._process.poll() is None and time.monotonic() < deadline:
            if match := re.search(r"(?s)listener=app address=([\d.:]+).*\bstarted id=", self.log()):
                return match[1]
            time.sleep(_POLL_S)
        raise RuntimeError(f"the daemon did not start; it must log at the level info, as text:\n{self.log()}")


def _command(jar: str | os.PathLike[str] | None) -> Sequence[str]:
    if jar:
        if not os.path.isfile(jar):
            raise FileNotFoundError(f"{os.fspath(jar)} is not a file; it must be the jar of the daemon")
        home = os.environ.get("JAVA_HOME")
        return [os.path.join(home, "bin", "java") if home else "java", "-XX:TieredStopAtLevel=1", "-jar", str(jar)]
    if program := shutil.which("nexusd"):
        return [program]
    raise FileNotFoundError("no daemon was found; put nexusd on the PATH, or name its jar in NEXUSD_JAR")
