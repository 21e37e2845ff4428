"""The program of the shared scenarios for nexusd.Client."""

import contextlib
import itertools
import os
import queue
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from scenario import PUBLISH_INTERVAL_S, BaseRole

import nexusd


class Role(BaseRole):
    def __init__(self, name: str, words: list[str]) -> None:
        super().__init__(name, words)
        self._client = nexusd.Client(
            self.options["at"], token_file=self.options.get("token"), resend_unconfirmed="resends" in self.options
        )
        self._pending: queue.SimpleQueue[nexusd.PendingPublish | None] = queue.SimpleQueue()
        self._confirming: threading.Thread | None = None

    def run(self, command: str) -> None:
        getattr(self, command)()
        self.print("did", command)

    def listen(self) -> None:
        subscription = self._client.subscribe(self.topic, **self.subscribe_options())
        threading.Thread(target=self._read, args=[subscription]).start()

    def work(self) -> None:
        self._client.subscribe(self.topic, self._work, **self.subscribe_options())

    def loop(self) -> None:
        jobs = self._client.subscribe(self.topic, **self.subscribe_options())
        threading.Thread(target=self._loop, args=[jobs], daemon=True).start()

    def respond(self) -> None:
        self._client.respond(self.topic, self._work, **self.subscribe_options())

    def request(self) -> None:
        try:
            self.print("reply", self._client.request(self.topic, f"0 {self.options['action']} 0").text())
        except nexusd.NexusdError as error:
            self.on_failed_request(error)

    def job(self) -> None:
        try:
            receipt = self._client.publish(self.topic, self.job_text, **self.job_options())
            self.on_job(receipt)
        except nexusd.NexusdError as error:
            self.on_failed_job(error)

    def publish(self) -> None:
        self._confirming = threading.Thread(target=self._confirm)
        self._confirming.start()
        threading.Thread(target=self._publish).start()

    def get(self) -> None:
        self.on_value(self._client.get_retained(self.topic))

    def page(self) -> None:
        for value in self._client.list_retained(self.topic, after=self.after, limit=self.limit):
            self.print("listed", value.topic)

    def watch(self) -> None:
        self._map = self._client.watch_retained(self.topic, self.on_change)

    def show(self) -> None:
        self.print_entries(self._map)

    def live(self) -> None:
        self.print("live", str(self._map.is_live).lower())

    def follow(self) -> None:
        try:
            (self._map if hasattr(self, "_map") else self._presence).wait()
        except nexusd.NexusdError as error:
            self.print("ended", error)

    def announce(self) -> None:
        self._presence = self._client.announce(self.topic, "first")

    def update(self) -> None:
        self._presence.update("second")

    def withdraw(self) -> None:
        self._presence.withdraw()

    def submit(self) -> None:
        for _ in range(self.count):
            job = self._client.submit(self.topic, self.job_text, group=self.options.get("group"), delay=self.delay_s())
            self.print("submitted", job.id)
            if "waits" in self.options:
                with self.failing_as("result"):
                    self.on_result(job.result(timeout=120))

    def perform(self) -> None:
        self._client.subscribe(self.topic, self._perform, **self.subscribe_options())

    def proceed(self) -> None:
        self.may_proceed = True

    def state(self) -> None:
        with self.failing_as("state"):
            self.on_state(self._client.job(self.job_id))

    def cancel(self) -> None:
        with self.failing_as("state"):
            self.on_state(self._client.cancel(self.job_id))

    def track(self) -> None:
        with self.failing_as("state"):
            for state in self._client.watch_job(self.job_id):
                self.on_state(state)

    def result(self) -> None:
        def await_one(job_id: str) -> None:
            with self.failing_as("result"):
                self.on_result(self._client.job_result(job_id))

        ids = self.job_id.split(",")
        with ThreadPoolExecutor(len(ids)) as threads:
            list(threads.map(await_one, ids))

    def close(self) -> None:
        self.is_closing = True
        if self._confirming is not None:
            self._confirming.join()
        self._client.close()

    def drain(self) -> None:
        self._client.drain(120)

    def _read(self, subscription: nexusd.Subscription) -> None:
        for message in subscription:
            self.on_message(message)

    def _work(self, message: nexusd.Message) -> str:
        job, time_s = self.begin_job(message)
        if " quit " in message.text() and message.delivery_count == 1:
            sys.exit("a fault")
        if " stop " in message.text():
            while not message.is_cancelled:
                time.sleep(0.01)
        else:
            time.sleep(time_s)
        self.end_job(message, job)
        return "reply"

    def _perform(self, job: nexusd.Message) -> object:
        action = self.begin_tracked(job)
        if action in ("obey", "finish"):
            while not job.is_cancelled:
                time.sleep(0.01)
            self.print("stopped", job.text().split()[0])
        if action == "obey":
            raise InterruptedError
        while action in ("gate", "finish") and not self.may_proceed:
            time.sleep(0.01)
        return self.end_tracked(job)

    def _loop(self, jobs: nexusd.Subscription) -> None:
        for job in jobs:
            with contextlib.suppress(RuntimeError):
                self._work(job)
                job.ack()

    def _publish(self) -> None:
        start, number = time.monotonic(), 0
        while not self.is_closing:
            self._pending.put(self._client.enqueue(self.topic, f"{self.name} {number}"))
            number += 1
            time.sleep(max(0, start + number * PUBLISH_INTERVAL_S - time.monotonic()))
        self._pending.put(None)

    def _confirm(self) -> None:
        numbers = itertools.count()
        while pending := self._pending.get():
            try:
                pending.result()
                self.print("confirmed", next(numbers))
            except nexusd.NexusdError as error:
                self.print("problem", repr(error))


def main() -> None:
    roles: dict[str, Role] = {}
    for line in sys.stdin:
        name, command, *words = line.split()
        roles[name] = roles.get(name) or Role(name, words)
        threading.Thread(target=roles[name].run, args=[command]).start()
    os._exit(0)


if __name__ == "__main__":
    main()
