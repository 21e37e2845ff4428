"""An ordinary application of Celery, which does not import NexusD. Its tasks note their starts in files."""

import json
import os
import time
from pathlib import Path
from typing import Any

from celery import Celery, Task


def create(settings: dict[str, Any], directory: Path) -> Celery:
    app = Celery("shop", set_as_current=False)
    app.conf.update(settings)

    def note(name: str) -> None:
        with (directory / "starts").open("a") as starts:
            starts.write(f"{name}\n")

    @app.task(name="add", shared=False)
    def add(first: int, second: int) -> int:
        return first + second

    @app.task(name="total", shared=False)
    def total(numbers: list[int]) -> int:
        return sum(numbers)

    @app.task(name="text", shared=False)
    def text(length: int) -> str:
        return "x" * length

    @app.task(name="mark", shared=False)
    def mark(name: str) -> float:
        note(name)
        return time.time()

    @app.task(name="limited", rate_limit="4/s", shared=False)
    def limited() -> float:
        return time.time()

    @app.task(name="flaky", bind=True, shared=False)
    def flaky(task: Task[[], int]) -> int:
        if task.request.retries < 2:
            raise task.retry(countdown=0.1)
        return task.request.retries

    @app.task(name="hold", bind=True, acks_late=True, shared=False)
    def hold(task: Task[[str], bool], name: str) -> bool:
        """Runs until the test creates the file of its name. Returns whether it was redelivered."""
        task.update_state(state="HOLDING")
        note(name)
        while not (directory / name).exists():
            time.sleep(0.02)
        return bool((task.request.delivery_info or {})["redelivered"])

    return app


if "SHOP_DIRECTORY" in os.environ:
    app = create(json.loads(os.environ["SHOP_SETTINGS"]), Path(os.environ["SHOP_DIRECTORY"]))
