"""What the tests with Celery need. CeleryIT starts a daemon, and names it in NEXUSD_ADDRESS and NEXUSD_TEST_FILES."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

import grpc
import shop
from celery.result import AsyncResult

LIMIT_S = 90
ADDRESS = os.environ["NEXUSD_ADDRESS"]
FILES = Path(os.environ["NEXUSD_TEST_FILES"])


def count_groups(prefix: str) -> int:
    """The number of groups whose filters begin with a prefix."""
    method = "/nexusd.admin.AdminService/GetGroups"
    with grpc.insecure_channel(ADDRESS) as channel:
        call: grpc.UnaryUnaryMultiCallable[bytes, bytes] = channel.unary_unary(method)
        return call(b"", timeout=LIMIT_S).count(f"{prefix}/".encode())


def new_prefix() -> str:
    return f"celery-{uuid.uuid4().hex}"


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + LIMIT_S
    while not condition():
        assert time.monotonic() < deadline, "the condition does not hold in time"
        time.sleep(0.02)


class Shop:
    """The application in this process, and its workers. It ends with the test, and shows their logs."""

    def __init__(self, test: unittest.TestCase, **settings: object) -> None:
        self.prefix = new_prefix()
        self.directory = Path(test.enterContext(tempfile.TemporaryDirectory()))
        self._test = test
        self._settings = {"broker_url": f"nexusd://{ADDRESS}/{self.prefix}", "result_backend": "nexusd://", **settings}
        self.app = test.enterContext(shop.create(self._settings, self.directory))

    def send(self, task: str, *arguments: object, **options: Any) -> AsyncResult[Any]:  # noqa: ANN401
        return self.app.tasks[task].apply_async(arguments, **options)

    def starts(self) -> list[str]:
        file = self.directory / "starts"
        return file.read_text().split() if file.exists() else []

    def release(self, name: str) -> None:
        (self.directory / name).touch()

    def length(self, queue: str = "celery") -> int:
        with self.app.connection_for_write() as connection:
            channel: Any = connection.default_channel
            return int(channel.queue_declare(queue, passive=True).message_count)

    def worker(self, name: str, *options: str, mingles: bool = False) -> subprocess.Popen[bytes]:
        """Returns when the worker is ready."""
        quick = () if mingles else ("--without-mingle",)
        process = self.run(name, "worker", f"--hostname={name}@test", "--loglevel=info", *quick, *options)
        until(lambda: f"{name}@test ready" in self.log(name) or process.poll() is not None)
        assert process.poll() is None, self.log(name)
        return process

    def run(self, name: str, *arguments: str) -> subprocess.Popen[bytes]:
        variables = {"SHOP_SETTINGS": json.dumps(self._settings), "SHOP_DIRECTORY": str(self.directory)}
        with (self.directory / f"{name}.log").open("wb") as log:
            process = subprocess.Popen(
                [sys.executable, "-B", "-m", "celery", "--quiet", "--app=shop", *arguments],
                cwd=Path(__file__).parent,
                env={**os.environ, **variables},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                process_group=0,
            )
        self._test.addCleanup(lambda: print(*self.log(name).splitlines()[-30:], sep="\n"))
        self._test.addCleanup(kill, process)
        return process

    def log(self, name: str) -> str:
        return (self.directory / f"{name}.log").read_text()


def kill(process: subprocess.Popen[bytes]) -> None:
    """Kills a process with its pool."""
    if process.returncode is None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
