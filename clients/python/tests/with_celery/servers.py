"""Two servers with disks, which the tests may kill. Their only principal has the rights that the manual names."""

import hashlib
import os
import re
import subprocess
from pathlib import Path

from celery_support import until

TOKEN = "secret-of-the-shop"


class Server:
    def __init__(self, directory: Path, name: str, *flags: str) -> None:
        self._log = directory / f"{name}.log"
        environment = {name: value for name, value in os.environ.items() if not name.startswith("NEXUSD_")}
        ports = ("--bind=127.0.0.1", "--app-port=0", "--mesh-port=0", "--admin-port=0", "--multicast=false")
        files = (f"--config={directory / 'nexusd.yaml'}", f"--data-dir={directory / name}")
        with self._log.open("wb") as log:
            self._process = subprocess.Popen(
                ["java", "-XX:TieredStopAtLevel=1", "-jar", os.environ["NEXUSD_JAR"], *ports, *files, *flags],
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def address(self, listener: str) -> str:
        until(lambda: "started id=" in self._log.read_text() or self._process.poll() is not None)
        found = re.search(rf"listener={listener} address=([\d.:]+)", self._log.read_text())
        assert found is not None, self._log.read_text()
        return found[1]

    def kill(self) -> None:
        self._process.kill()
        self._process.wait()


def configure(directory: Path) -> None:
    (directory / "tokens.yaml").write_text(f'shop: ["sha256:{hashlib.sha256(TOKEN.encode()).hexdigest()}"]')
    (directory / "acl.yaml").write_text(
        'rules: [{who: [shop], allow: [publish, subscribe, retain], topics: ["celery/#"]}]'
    )
    (directory / "nexusd.yaml").write_text(
        f"{{auth.required: true, auth.tokens: {directory / 'tokens.yaml'}, acl.file: {directory / 'acl.yaml'}}}"
    )
