"""A real daemon for the tests of an application. pytest has it as the fixtures `nexusd_daemon` and `nexusd_client`."""

import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

_FLAGS = ("--bind=127.0.0.1", "--app-port=0", "--mesh-port=0", "--admin-port=0", "--multicast=false")
_START_S = 120.0


class Daemon:
    """A daemon without peers on free ports of the loopback interface. It is ready when the constructor returns.

    It is started from `jar`, or else from the jar in the variable NEXUSD_JAR, or else as `nexusd` on the PATH.
    `configuration` is the content of a file `nexusd.yaml`.
    """

    def __init__(self, *, jar: str | os.PathLike[str] | None = None, configuration: str = "") -> None:
        command = _command(jar or os.environ.get("NEXUSD_JAR"))
        self._directory = tempfile.TemporaryDirectory(prefix="nexusd-")
        home = Path(self._directory.name)
        (home / "nexusd.yaml").write_text(configuration or "{}", encoding="utf-8")
        self._log = home / "log"
        environment = {name: value for name, value in os.environ.items() if not name.startswith("NEXUSD_")}
        with self._log.open("wb") as log:
            self._process = subprocess.Popen(
                [*command, f"--config={home / 'nexusd.yaml'}", *_FLAGS],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=environment,
            )
        try:
            self.address = self._await_address()
            """The address for clients."""
        except BaseException:
            self.close()
            raise

    def log(self) -> str:
        return self._log.read_text(encoding="utf-8", errors="replace")

    def close(self) -> None:
        self._process.kill()
        self._process.wait()
        self._directory.cleanup()

    def __enter__(self) -> "Daemon":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _await_address(self) -> str:
        deadline = time.monotonic() + _START_S
        while self._process.poll() is None and time.monotonic() < deadline:
            if match := re.search(r"(?s)listener=app address=([\d.:]+).*\bstarted id=", self.log()):
                return match[1]
            time.sleep(0.02)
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
