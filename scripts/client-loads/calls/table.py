"""Times each feature through each interface, beside a peer, and prints a table in Markdown.

A driver reads lines `URL FEATURE BYTES IN_FLIGHT SECONDS`. It answers each with the calls a second and their median in
ms, or with an empty line if the system at that URL lacks the feature. It closes its clients at the end, or the daemon
would keep queues for them during the measurements of others. All drivers mean the same by a feature:

publish  until the server has accepted a message without subscribers; for the bridge, until JetStream has it
request  until the reply has come, which repeats the payload
job      until it is confirmed and a worker has started it
tracked  until its result has come
get      reads a retained value, or one of a key-value bucket
"""

import asyncio
import contextlib
import itertools
import select
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

import nats
from servers import JVM, WORK, daemon_command, free_port, server

PYTHON = f"{WORK}/venv/bin/python -B scripts/client-loads/calls/calls.py"
NODE = f"node {WORK}/calls.mjs"

# The command of each driver, and the scheme of its peer.
INTERFACES = {
    "go": (f"{WORK}/calls", "nats"),
    "java": (f"{JVM} scripts/client-loads/calls/Calls.java", "nats"),
    "javascript": (f"{NODE} client", "nats"),
    "python": (f"{PYTHON} blocking", "nats"),
    "asyncio": (f"{PYTHON} asyncio", "nats"),
    "http": (f"{NODE} http", None),
    "websocket": (f"{NODE} websocket", None),
    "mqtt": (f"{NODE} mqtt", "mqtt"),
    "cli": (f"{PYTHON} cli", None),
    "bridge": (f"{PYTHON} bridge", None),
}
FEATURES = ("publish", "request", "job", "tracked", "get")
MANY = 32
WORST = 10
SILENCE_S = 60

# Feature, bytes, and calls in flight.
type Cell = tuple[str, int, int]


class Figures(NamedTuple):
    per_second: float
    median_ms: float


type Results = dict[Cell, Figures]
type Driver = Callable[[str, float], Results]


@contextlib.contextmanager
def driver(interface: str, sizes: list[int]) -> Iterator[Driver]:
    """Yields the function that measures all cells at a URL, for some seconds each."""
    command = INTERFACES[interface][0].split()
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:

        def measure(url: str, seconds: float) -> Results:
            results = {}
            for cell in itertools.product(FEATURES, sizes, (1, MANY)):
                print(url, *cell, seconds, file=process.stdin, flush=True)
                if not select.select([process.stdout], [], [], seconds + SILENCE_S)[0]:
                    process.kill()
                    sys.exit(f"the driver of {interface} has not answered within {SILENCE_S} s at {url} with {cell}")
                if not (line := process.stdout.readline()):
                    sys.exit(f"the driver of {interface} has ended at {url} with {cell}")
                if line.strip():
                    results[cell] = Figures(*map(float, line.split()))
            return results

        try:
            yield measure
        finally:
            process.stdin.close()


@contextlib.contextmanager
def daemon(work: Path, engine: str) -> Iterator[dict[str, str]]:
    """Yields the URL of a new daemon for each interface."""
    mqtt_port = free_port()
    with (
        tempfile.TemporaryDirectory(dir=work) as data,
        server(f"{daemon_command(data)} --mqtt-port {mqtt_port}", free_port(), mqtt_port) as address,
    ):
        special = {"mqtt": f"mqtt://127.0.0.1:{mqtt_port}", "bridge": f"nexusd://{address},{engine}"}
        yield dict.fromkeys(INTERFACES, f"nexusd://{address}") | special


async def prepare_jetstream(url: str) -> None:
    connection = await nats.connect(url)
    streams = connection.jetstream()
    await streams.add_stream(name="jobs", subjects=["job"], retention="workqueue")
    await streams.add_consumer("jobs", durable_name="workers", ack_policy="explicit")
    await streams.add_stream(name="bridged", subjects=["bridged"], max_msgs=100)
    await streams.create_key_value(bucket="values")
    await connection.close()


@contextlib.contextmanager
def peers(work: Path) -> Iterator[dict[str | None, str]]:
    """Yields the URL of each peer. JetStream syncs each write, as the daemon does."""
    (work / "nats.conf").write_text(f'jetstream {{ store_dir: "{work}/nats", sync_interval: always }}')
    with contextlib.ExitStack() as running:
        address = running.enter_context(
            server(f"nats-server -c {work}/nats.conf -l /dev/null -a 127.0.0.1 -p {{port}}")
        )
        urls: dict[str | None, str] = {"nats": f"nats://{address}"}
        asyncio.run(prepare_jetstream(urls["nats"]))
        if mosquitto := shutil.which("mosquitto") or shutil.which("/usr/sbin/mosquitto"):
            port = free_port()
            settings = f"listener {port} 127.0.0.1\nallow_anonymous true\nset_tcp_nodelay true\nlog_dest none\n"
            (work / "mosquitto.conf").write_text(settings)
            urls["mqtt"] = "mqtt://" + running.enter_context(server(f"{mosquitto} -c {work}/mosquitto.conf", port))
        yield urls


def speed(cell: Cell, own: Results, peer: Results) -> float:
    if cell[2] == 1:
        return peer[cell].median_ms / own[cell].median_ms
    return own[cell].per_second / peer[cell].per_second


def columns(cell: Cell, new: Results, warm: Results, peer: Results) -> Iterator[str]:
    for results in (new, warm, peer):
        if (figures := results.get(cell)) is None:
            yield ""
        else:
            yield f"{figures.median_ms:.2f}" if cell[2] == 1 else f"{figures.per_second:,.0f}"
    yield f"**{speed(cell, warm, peer):.2f}**" if cell in warm and cell in peer else ""


def main(interfaces: list[str], sizes: list[int], seconds: float, settle_s: float) -> None:
    speeds = []
    with (
        tempfile.TemporaryDirectory(dir=WORK) as directory,
        peers(work := Path(directory).resolve()) as peer_urls,
        daemon(work, peer_urls["nats"]) as warm_urls,
    ):
        with driver("go", sizes) as measure:
            measure(warm_urls["go"], settle_s / (2 * len(FEATURES) * len(sizes)))
        print(
            f"| interface | feature | bytes | one at a time, ms: new node | warm | peer | speed | {MANY} at a time,",
            end="",
        )
        print(f" calls/s: new node | warm | peer | speed |\n|---|---|{'---:|' * 9}")
        for name in interfaces:
            with contextlib.ExitStack() as new_node, driver(name, sizes) as measure:
                urls = (warm_urls[name], peer_urls.get(INTERFACES[name][1]))
                # For the compiler of the driver. The command line starts a process for each call.
                for url in filter(None, urls if name != "cli" else ()):
                    measure(url, seconds if name == "java" else seconds / 4)
                warm, peer = (measure(url, seconds) if url else {} for url in urls)
                new = measure(new_node.enter_context(daemon(work, peer_urls["nats"]))[name], seconds)
            for feature, size in dict.fromkeys(cell[:2] for cell in warm):
                figures = (text for many in (1, MANY) for text in columns((feature, size, many), new, warm, peer))
                print(f"| {name} | {feature} | {size:,} | {' | '.join(figures)} |", flush=True)
            speeds += [(speed(cell, warm, peer), name, *cell) for cell in warm.keys() & peer.keys()]
    print("\nThe lowest speeds beside a peer:\n")
    for ratio, name, feature, size, in_flight in sorted(speeds)[:WORST]:
        print(f"- {ratio:.2f}: {name}, {feature}, {size:,} bytes, {in_flight} at a time")
