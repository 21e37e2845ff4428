"""The load of nexusd-compare-clients in Python: load.py nats|blocking|asyncio ADDRESS WARM_UP_S DURATION_S TOPICS."""

import asyncio
import itertools
import json
import os
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Iterator

import nats
import nexusd

PAYLOAD = bytes(256)
PREFIX = f"load{os.getpid()}"
STEP = 512
WINDOW = 8192

received = 0


def measure(warm_up_s: float, duration_s: float) -> None:
    time.sleep(warm_up_s)
    start, cpu, before = time.monotonic(), time.process_time(), received
    time.sleep(duration_s)
    count = received - before
    rate = count / (time.monotonic() - start)
    print(json.dumps({"received": count, "received_per_second": rate, "client_cpu_seconds": time.process_time() - cpu}))
    sys.stdout.flush()
    os._exit(0)


def run_blocking(address: str, topics: Iterator[str]) -> None:
    room = threading.Semaphore(WINDOW // STEP)

    def on_message(message: nexusd.Message) -> None:
        global received
        received += len(message.payload) // len(PAYLOAD)
        if received % STEP == 0:
            room.release()

    nexusd.Client(address).subscribe(f"{PREFIX}/+", on_message)
    publisher = nexusd.Client(address)
    while room.acquire():
        for topic in itertools.islice(topics, STEP):
            publisher.enqueue(topic, PAYLOAD)


async def run_async(client: str, address: str, topics: Iterator[str]) -> None:
    room = asyncio.Semaphore(WINDOW // STEP)

    def count(payload: bytes) -> None:
        global received
        received += len(payload) // len(PAYLOAD)
        if received % STEP == 0:
            room.release()

    async def on_nats(message: nats.aio.msg.Msg) -> None:
        count(message.data)

    async def on_nexusd(message: nexusd.Message) -> None:
        count(message.payload)

    publish: Callable[[str, bytes], Awaitable[object]]
    if client == "nats":
        subscriber = await nats.connect(address)
        await subscriber.subscribe(f"{PREFIX}.*", cb=on_nats)
        await subscriber.flush()
        publish = (await nats.connect(address)).publish
    else:
        await nexusd.AsyncClient(address).subscribe(f"{PREFIX}/+", on_nexusd)
        publish = nexusd.AsyncClient(address).enqueue
    while await room.acquire():
        for topic in itertools.islice(topics, STEP):
            await publish(topic, PAYLOAD)


def main(client: str, address: str, warm_up_s: str, duration_s: str, count: str) -> None:
    separator = "." if client == "nats" else "/"
    topics = itertools.cycle([f"{PREFIX}{separator}{index}" for index in range(int(count))])
    threading.Thread(target=measure, args=(float(warm_up_s), float(duration_s)), daemon=True).start()
    if client == "blocking":
        run_blocking(address, topics)
    else:
        asyncio.run(run_async(client, address, topics))


if __name__ == "__main__":
    main(*sys.argv[1:])
