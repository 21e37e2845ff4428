"""Measures the explicit ack() of the Python client, at the daemon of NEXUSD_ADDRESS."""

import statistics
import time
import uuid

import nexusd

JOBS = 30_000
WARM_UP_ROUNDS = 2
ROUNDS = 5


def measure(client: nexusd.Client, topic: str) -> float:
    """Returns the jobs a second that one thread takes from a backlog and acknowledges."""
    jobs = client.subscribe(topic, group="acknowledge", acknowledge=True)
    for _ in range(JOBS):
        client.enqueue(topic, bytes(256), require_job=True)
    client.flush()
    start = time.monotonic()
    for _ in range(JOBS):
        jobs.receive(60).ack()
    rate = JOBS / (time.monotonic() - start)
    jobs.close()
    return rate


def main() -> None:
    topic = f"acknowledge/{uuid.uuid4()}"
    with nexusd.Client() as client:
        rates = [round(measure(client, topic)) for _ in range(WARM_UP_ROUNDS + ROUNDS)]
    print(f"jobs a second: median {statistics.median(rates[WARM_UP_ROUNDS:])}, all rounds {rates}")


if __name__ == "__main__":
    main()
