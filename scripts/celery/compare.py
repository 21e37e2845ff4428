"""compare.py DIRECTORY TASKS ROUNDS: measures Celery on NexusD and on Redis in turns. Its workers import this module.

The tasks have late acknowledgements and no results. Each reports to a pipe, so that only the broker is measured.
"""

import contextlib
import os
import signal
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from celery import Celery

app = Celery("compare")
app.conf.update(task_acks_late=True, task_ignore_result=True)

START_S = 120
SETTLE_S = 1


@app.task(name="report")
def report(pipe: str) -> None:
    with open(pipe, "wb", buffering=0) as done:
        done.write(b".")


@contextlib.contextmanager
def running(log: Path, *command: str) -> Iterator[None]:
    with log.open("ab") as output:
        process = subprocess.Popen(command, stdout=output, stderr=output, cwd=Path(__file__).parent, process_group=0)
    try:
        yield
    finally:
        # In an orderly shutdown, the pool of Celery may wait 30 s for the result of its last task.
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def measure(url: str, directory: Path, tasks: int) -> tuple[float, float, float]:
    """Returns the tasks a second, and the median and the 99th percentile in ms from sending a task to its run."""
    pipe = str(directory / "pipe")
    worker = (sys.executable, "-B", "-m", "celery", "--app=compare", f"--broker={url}", "worker", "--concurrency=2")
    with Celery(broker=url) as sender, open(pipe, "r+b", buffering=0) as done:
        sender.connection_for_write().ensure_connection(timeout=START_S).release()

        def run(count: int) -> float:
            start = time.perf_counter()
            for _ in range(count):
                sender.send_task("report", [pipe], ignore_result=True)
            while count:
                count -= len(done.read(count))
            return time.perf_counter() - start

        with running(directory / "worker.log", *worker):
            run(tasks // 5 + 1)
            rate = tasks / run(tasks)
            latencies_ms = [1000 * run(1) for _ in range(tasks // 10 + 2)]
            # An unacknowledged task would run again in the next round.
            time.sleep(SETTLE_S)
    return rate, statistics.median(latencies_ms), statistics.quantiles(latencies_ms, n=100, method="inclusive")[-1]


def main(directory: Path, tasks: int, rounds: int) -> None:
    os.mkfifo(directory / "pipe")
    own, other = free_port(), free_port()
    nexusd = (str(Path(__file__).resolve().parents[2] / "bin/nexusd"), "--multicast=false", "--mesh-port=0")
    nexusd += ("--admin-port=0", f"--app-port={own}", f"--data-dir={directory / 'data'}")
    redis = ("redis-server", "--bind", "127.0.0.1", "--port", str(other), "--dir", str(directory), "--save", "")
    redis += ("--appendonly", "yes", "--appendfsync", "always")
    urls = {"NexusD": f"nexusd://127.0.0.1:{own}", "Redis": f"redis://127.0.0.1:{other}"}
    with running(directory / "nexusd.log", *nexusd), running(directory / "redis.log", *redis):
        results = [{name: measure(url, directory, tasks) for name, url in urls.items()} for _ in range(rounds)]
    print("| broker | tasks/s | median ms | p99 ms |\n|---|---:|---:|---:|")
    for name in urls:
        rate, median_ms, p99_ms = map(statistics.median, zip(*(each[name] for each in results), strict=True))
        print(f"| {name} | {rate:,.0f} | {median_ms:.2f} | {p99_ms:.2f} |")


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
