"""The servers of the comparisons of clients."""

import contextlib
import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator

WORK = "target/client-loads"
JVM = "java -Xmx768m -cp target/test-classes:target/nexusd.jar:target/nexusd-bridge.jar"


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


def is_open(port: int) -> bool:
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
        return True
    return False


@contextlib.contextmanager
def server(command: str, *ports: int) -> Iterator[str]:
    """Waits for all ports, and yields the address of the first, which `{port}` stands for. By default it is a free one."""
    ports = ports or (free_port(),)
    with subprocess.Popen(command.format(port=ports[0]).split()) as process:
        try:
            while not all(map(is_open, ports)):
                if process.poll() is not None:
                    sys.exit(f"the server has ended: {command}")
                time.sleep(0.1)
            yield f"127.0.0.1:{ports[0]}"
        finally:
            process.kill()


def daemon_command(data: str) -> str:
    return (
        f"bin/nexusd --bind 127.0.0.1 --advertise 127.0.0.1 --multicast false --admin-port 0 --data-dir {data}"
        f" --cluster bench-{os.getpid()} --log-level WARN --mesh-port {free_port()} --app-port {{port}}"
    )
