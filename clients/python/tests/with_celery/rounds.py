"""A worker and a client that cost little: they are forked from a process that has imported this module."""

import importlib
import os
import signal
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

import shop
from celery import signals
from celery_support import LIMIT_S

# What Celery would import in each process. None of it connects.
for module in (
    "billiard.pool",
    "celery.app.amqp",
    "celery.app.control",
    "celery.app.events",
    "celery.app.log",
    "celery.apps.worker",
    "celery.backends.rpc",
    "celery.concurrency.solo",
    "celery.events.state",
    "celery.fixups.django",
    "celery.worker.autoscale",
    "celery.worker.components",
    "celery.worker.consumer",
    "celery.worker.strategy",
    "nexusd.celery.transport",
):
    importlib.import_module(module)


def work(settings: dict[str, Any], directory: Path, name: str, ready: Connection[None, None]) -> None:
    signals.worker_ready.connect(lambda **_: ready.send(None), weak=False)
    app: Any = shop.create(settings, directory)
    app.set_current()
    app.Worker(hostname=name, pool="solo", without_mingle=True, quiet=True, redirect_stdouts=False).start()


def call(settings: dict[str, Any], directory: Path, name: str, is_killed: bool) -> None:
    with shop.create(settings, directory) as app:
        assert app.tasks["add"].delay(name, "!").get(LIMIT_S) == f"{name}!"
        assert app.control.ping([name], timeout=LIMIT_S) == [{name: {"ok": "pong"}}]
        if is_killed:
            os.kill(os.getpid(), signal.SIGKILL)
