"""The driver of table.py in Python: calls.py blocking|asyncio|cli|bridge."""

import asyncio
import contextlib
import functools
import itertools
import json
import os
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor

import nats
import nexusd

WORKERS = {"group": "workers", "acknowledge": True, "concurrency": 32}
LIMIT_S = 60

# The call of each feature. `retain` stores the value that `get` reads.
type Calls = dict[str, Callable[[bytes], object]]
type AsyncCalls = dict[str, Callable[[bytes], Awaitable[object]]]

resources, async_resources = contextlib.ExitStack(), contextlib.AsyncExitStack()


def blocking_calls(address: str) -> Calls:
    web, worker = (resources.enter_context(nexusd.Client(address)) for _ in range(2))
    started = threading.Semaphore(0)
    worker.respond("request", lambda request: request.payload, concurrency=32)
    worker.subscribe("job", lambda _: started.release(), **WORKERS)
    worker.subscribe("tracked", lambda _: b"done", **WORKERS)
    return {
        "publish": lambda payload: web.publish("publish", payload),
        "request": lambda payload: web.request("request", payload),
        "job": lambda payload: (web.publish("job", payload), started.acquire()),
        "tracked": lambda payload: web.submit("tracked", payload).result(),
        "retain": lambda payload: web.publish("value", payload, retain=True),
        "get": lambda _: web.get_retained("value").payload,
    }


def command_line_calls(address: str) -> Calls:
    """The responder and the workers are those of the client."""
    retain = blocking_calls(address)["retain"]

    def run(*words: str, payload: bytes = b"") -> str:
        environment = {**os.environ, "NEXUSD_ADDRESS": address}
        command = ("bin/nexusd-cli", *words)
        return subprocess.run(
            command, input=payload, stdout=subprocess.PIPE, env=environment, check=True
        ).stdout.decode()

    return {
        "publish": lambda payload: run("PUB", "publish", "-", payload=payload),
        "request": lambda payload: run("REQUEST", "request", "-", payload=payload),
        "job": lambda payload: run("PUB", "job", "-", payload=payload),
        "tracked": lambda payload: run(
            "JOBS", "WAIT", run("PUB", "--keep", "1h", "tracked", "-", payload=payload).strip()
        ),
        "retain": retain,
        "get": lambda _: run("GET", "value", "--raw"),
    }


async def async_calls(address: str) -> AsyncCalls:
    web, worker = [await async_resources.enter_async_context(nexusd.AsyncClient(address)) for _ in range(2)]
    started = asyncio.Semaphore(0)
    await worker.respond("request", lambda request: request.payload, concurrency=32)
    await worker.subscribe("job", lambda _: started.release(), **WORKERS)
    await worker.subscribe("tracked", lambda _: b"done", **WORKERS)

    async def job(payload: bytes) -> None:
        await web.publish("job", payload)
        await started.acquire()

    async def tracked(payload: bytes) -> None:
        await (await web.submit("tracked", payload)).result()

    return {
        "publish": lambda payload: web.publish("publish", payload),
        "request": lambda payload: web.request("request", payload),
        "job": job,
        "tracked": tracked,
        "retain": lambda payload: web.publish("value", payload, retain=True),
        "get": lambda _: web.get_retained("value"),
    }


async def nats_calls(url: str) -> AsyncCalls:
    web, worker = await nats.connect(url), await nats.connect(url)
    streams, started = web.jetstream(), asyncio.Semaphore(0)
    values = await streams.key_value("values")
    jobs = await worker.jetstream().pull_subscribe_bind("workers", "jobs")

    async def respond(request: nats.aio.msg.Msg) -> None:
        await request.respond(request.data)

    async def work() -> None:
        while True:
            with contextlib.suppress(TimeoutError):
                for message in await jobs.fetch(32, timeout=LIMIT_S):
                    started.release()
                    await message.ack()

    async def publish(payload: bytes) -> None:
        await web.publish("publish", payload)
        await web.flush()

    async def job(payload: bytes) -> None:
        await streams.publish("job", payload, timeout=LIMIT_S)
        await started.acquire()

    await worker.subscribe("request", cb=respond)
    await worker.flush()
    resources.callback(asyncio.create_task(work()).cancel)
    return {
        "publish": publish,
        "request": lambda payload: web.request("request", payload, timeout=LIMIT_S),
        "job": job,
        "retain": lambda payload: values.put("value", payload),
        "get": lambda _: values.get("value"),
    }


def start_bridge(address: str, engine: str) -> None:
    settings = {
        "daemon": {"addresses": address},
        "admin": {"port": 0},
        "log": {"level": "ERROR"},
        "engines": {"nats": {"servers": engine.removeprefix("nats://")}},
        "routes": {"out": {"topics": [{"from": "bridged", "to": "bridged"}]}},
    }
    file = resources.enter_context(tempfile.NamedTemporaryFile("w", suffix=".yaml"))  # noqa: SIM115
    print(json.dumps(settings), file=file, flush=True)
    resources.callback(subprocess.Popen(("bin/nexusd-bridge", "--config", file.name), stdout=sys.stderr).kill)


async def bridge_calls(addresses: str) -> AsyncCalls:
    address, engine = addresses.split(",")
    start_bridge(address, engine)
    web, arrived = nexusd.AsyncClient(address), asyncio.Queue()
    await (
        (await nats.connect(engine))
        .jetstream()
        .subscribe("bridged", cb=arrived.put, ordered_consumer=True, deliver_policy="new", headers_only=True)
    )
    async with asyncio.timeout(LIMIT_S):
        while not (await web.publish("bridged", b"")).receivers:
            await asyncio.sleep(0.1)
        await arrived.get()
    return {"publish": lambda payload: asyncio.gather(web.publish("bridged", payload), arrived.get())}


def time_threads(call: Callable[[], object], in_flight: int, end: float) -> list[float]:
    def repeat(_: int) -> list[float]:
        times = [time.perf_counter()]
        while len(times) == 1 or times[-1] < end:
            call()
            times.append(time.perf_counter())
        return times

    with ThreadPoolExecutor(in_flight) as threads:
        return durations(list(threads.map(repeat, range(in_flight))))


async def time_tasks(call: Callable[[], Awaitable[object]], in_flight: int, end: float) -> list[float]:
    async def repeat() -> list[float]:
        times = [time.perf_counter()]
        while len(times) == 1 or times[-1] < end:
            await call()
            times.append(time.perf_counter())
        return times

    return durations(await asyncio.gather(*(repeat() for _ in range(in_flight))))


def durations(series: list[list[float]]) -> list[float]:
    return [later - earlier for times in series for earlier, later in itertools.pairwise(times)]


def main(interface: str, runner: asyncio.Runner) -> None:
    @functools.cache
    def connect(url: str) -> tuple[Calls | AsyncCalls, bool]:
        """Returns the calls, and whether they are coroutines."""
        scheme, _, address = url.partition("://")
        if scheme == "nats":
            return runner.run(nats_calls(url)), True
        if interface in ("asyncio", "bridge"):
            return runner.run((async_calls if interface == "asyncio" else bridge_calls)(address)), True
        return (blocking_calls if interface == "blocking" else command_line_calls)(address), False

    for line in sys.stdin:
        url, feature, size, in_flight, seconds = line.split()
        calls, is_async = connect(url)
        if feature not in calls or (interface == "cli" and in_flight != "1"):
            print(flush=True)
            continue
        payload = b"x" * int(size)
        if feature == "get" and (storing := calls["retain"](payload)) and is_async:
            runner.run(storing)
        start = time.perf_counter()
        arguments = (functools.partial(calls[feature], payload), int(in_flight), start + float(seconds))
        times = runner.run(time_tasks(*arguments)) if is_async else time_threads(*arguments)
        print(len(times) / (time.perf_counter() - start), 1000 * statistics.median(times), flush=True)
    runner.run(async_resources.aclose())


if __name__ == "__main__":
    with resources:
        main(sys.argv[1], asyncio.Runner())
    os._exit(0)
