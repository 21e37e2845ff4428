"""Runs each client beside the NATS client of its language, and prints a table in Markdown."""

import argparse
import json
import statistics
import subprocess

from calls import table
from servers import JVM, WORK, daemon_command, server

ARGUMENTS = "{client} {address} {warm_up} {duration} {topics}"
PYTHON = f"{WORK}/venv/bin/python scripts/client-loads/load.py {ARGUMENTS}"
NODE = f"node {WORK}/load.mjs {ARGUMENTS}"
GO = f"{WORK}/load {ARGUMENTS}"
JAVA_OPTIONS = "--size 256 --warm-up {java_warm_up} --duration {duration} --topics {topics}"
JAVA = f"{JVM} io.nexusd.bench.Loads java-client --target {{address}} {JAVA_OPTIONS}"
JNATS = f"{JVM} io.nexusd.bench.Loads nats --target nats://{{address}} {JAVA_OPTIONS}"

# The command of each client, the name of its counterpart, and the command of that.
CLIENTS = {
    "go": (GO.replace("{client}", "nexusd"), "nats.go", GO),
    "java": (JAVA, "jnats", JNATS),
    "javascript": (NODE.replace("{client}", "nexusd"), "nats.js", NODE),
    "python": (PYTHON.replace("{client}", "blocking"), "nats-py", PYTHON),
    "asyncio": (PYTHON.replace("{client}", "asyncio"), "nats-py", PYTHON),
}


def run(command: str, address: str, duration_s: float, options: argparse.Namespace) -> tuple[float, float]:
    """Returns messages per second, and the microseconds of CPU that the client takes for one."""
    settings = {"topics": options.topics, "java_warm_up": options.java_warm_up}
    words = command.format(client="nats", address=address, warm_up=1.5, duration=duration_s, **settings).split()
    output = subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout
    result = json.loads(output[output.index("{") :])
    return result["received_per_second"], 1e6 * result["client_cpu_seconds"] / max(1, result["received"])


def row(name: str, rounds: list[tuple[tuple[float, float], tuple[float, float]]]) -> str:
    ratios = [own[0] / other[0] for own, other in rounds]
    own_rate, other_rate, own_cpu, other_cpu = (
        statistics.median(pair[side][figure] for pair in rounds) for figure in (0, 1) for side in (0, 1)
    )
    return (
        f"| {name} | {own_rate:,.0f} | {CLIENTS[name][1]} | {other_rate:,.0f} | **{statistics.median(ratios):.2f}**"
        f" ({min(ratios):.2f} to {max(ratios):.2f}) | {own_cpu:.2f} and {other_cpu:.2f} |"
    )


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/nexusd-compare-clients", description=__doc__)
    parser.add_argument("--clients", nargs="+", choices=CLIENTS, default=list(CLIENTS))
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--duration", type=float, default=2.5, help="seconds of each measurement")
    parser.add_argument("--settle", type=float, default=15, help="seconds of load for the daemon's compiler")
    parser.add_argument("--java-warm-up", type=float, default=10, help="seconds of load for a Java client's compiler")
    parser.add_argument("--topics", type=int, default=1000, help="topics in turn, which one wildcard matches; 1000")
    parser.add_argument("--calls", nargs="*", choices=table.INTERFACES, help="time each feature instead of floods")
    parser.add_argument(
        "--sizes", nargs="+", type=int, default=[100, 256 * 1024], help="bytes of a payload, for --calls"
    )
    parser.add_argument("--cell", type=float, default=0.3, help="seconds of each measurement, for --calls")
    options = parser.parse_args()
    if options.topics < 1:
        parser.error(f"--topics is {options.topics}; it must be 1 or more")
    if options.calls is not None:
        table.main(options.calls or list(table.INTERFACES), options.sizes, options.cell, options.settle)
        return
    with server(daemon_command("memory")) as daemon, server("nats-server -l /dev/null -a 127.0.0.1 -p {port}") as nats:
        run(CLIENTS["go"][0], daemon, options.settle, options)
        print("| client | messages/s | beside | messages/s | ratio | µs of the clients' CPU for a message |")
        print("|---|---:|---|---:|---|---|")
        for name in options.clients:
            own, _, other = CLIENTS[name]
            rounds = [
                (run(own, daemon, options.duration, options), run(other, nats, options.duration, options))
                for _ in range(options.rounds)
            ]
            print(row(name, rounds), flush=True)


if __name__ == "__main__":
    main()
