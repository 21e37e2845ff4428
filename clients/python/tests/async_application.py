"""The program of the shared scenarios for nexusd.AsyncClient."""

import asyncio
import contextlib
import itertools
import os
import sys
import time

from scenario import PUBLISH_INTERVAL_S, BaseRole

import nexusd


class Role(BaseRole):
    def __init__(self, name: str, words: list[str]) -> None:
        super().__init__(name, words)
        self._client = nexusd.AsyncClient(
            self.options["at"], token_file=self.options.get("token"), resend_unconfirmed="resends" in self.options
        )
        self._pending: asyncio.Queue[nexusd.AsyncPendingPublish | None] = asyncio.Queue()
        self._publishing: list[asyncio.Task[None]] = []

    async def run(self, command: str) -> None:
        try:
            await getattr(self, command)()
        except nexusd.NexusdError as error:
            # Nobody awaits this task.
            self.print("problem", repr(error))
            raise
        self.print("did", command)

    async def listen(self) -> None:
        self._reading = asyncio.create_task(
            self._read(await self._client.subscribe(self.topic, **self.subscribe_options()))
        )

    async def work(self) -> None:
        await self._client.subscribe(self.topic, self._work, **self.subscribe_options())

    async def loop(self) -> None:
        jobs = await self._client.subscribe(self.topic, **self.subscribe_options())
        self._reading = asyncio.create_task(self._loop(jobs))

    async def respond(self) -> None:
        await self._client.respond(self.topic, self._work, **self.subscribe_options())

    async def request(self) -> None:
        try:
            self.print("reply", (await self._client.request(self.topic, f"0 {self.options['action']} 0")).text())
        except nexusd.NexusdError as error:
            self.on_failed_request(error)

    async def job(self) -> None:
        try:
            receipt = await self._client.publish(self.topic, self.job_text, **self.job_options())
            self.on_job(receipt)
        except nexusd.NexusdError as error:
            self.on_failed_job(error)

    async def publish(self) -> None:
        self._publishing = [asyncio.create_task(self._publish()), asyncio.create_task(self._confirm())]

    async def get(self) -> None:
        self.on_value(await self._client.get_retained(self.topic))

    async def page(self) -> None:
        for value in await self._client.list_retained(self.topic, after=self.after, limit=self.limit):
            self.print("listed", value.topic)

    async def watch(self) -> None:
        self._map = await self._client.watch_retained(self.topic, self.on_change)

    async def show(self) -> None:
        self.print_entries(self._map)

    async def live(self) -> None:
        self.print("live", str(self._map.is_live).lower())

    async def follow(self) -> None:
        try:
            await (self._map if hasattr(self, "_map") else self._presence).wait()
        except nexusd.NexusdError as error:
            self.print("ended", error)

    async def announce(self) -> None:
        self._presence = await self._client.announce(self.topic, "first")

    async def update(self) -> None:
        await self._presence.update("second")

    async def withdraw(self) -> None:
        await self._presence.withdraw()

    async def submit(self) -> None:
        for _ in range(self.count):
            job = await self._client.submit(
                self.topic, self.job_text, group=self.options.get("group"), delay=self.delay_s()
            )
            self.print("submitted", job.id)
            if "waits" in self.options:
                with self.failing_as("result"):
                    self.on_result(await job.result(timeout=120))

    async def perform(self) -> None:
        await self._client.subscribe(self.topic, self._perform, **self.subscribe_options())

    async def proceed(self) -> None:
        self.may_proceed = True

    async def state(self) -> None:
        with self.failing_as("state"):
            self.on_state(await self._client.job(self.job_id))

    async def cancel(self) -> None:
        with self.failing_as("state"):
            self.on_state(await self._client.cancel(self.job_id))

    async def track(self) -> None:
        with self.failing_as("state"):
            async for state in self._client.watch_job(self.job_id):
                self.on_state(state)

    async def result(self) -> None:
        async def await_one(job_id: str) -> None:
            with self.failing_as("result"):
                self.on_result(await self._client.job_result(job_id))

        await asyncio.gather(*map(await_one, self.job_id.split(",")))

    async def close(self) -> None:
        self.is_closing = True
        await asyncio.gather(*self._publishing)
        await self._client.close()

    async def drain(self) -> None:
        await self._client.drain(120)

    async def _read(self, subscription: nexusd.AsyncSubscription) -> None:
        async for message in subscription:
            self.on_message(message)

    async def _work(self, message: nexusd.Message) -> str:
        job, time_s = self.begin_job(message)
        if " quit " in message.text() and message.delivery_count == 1 and (task := asyncio.current_task()):
            task.cancel()
        try:
            await asyncio.sleep(time_s)
        except asyncio.CancelledError:
            if " deaf " in message.text():
                await asyncio.sleep(time_s)
            elif " stop " not in message.text():
                raise
        self.end_job(message, job)
        return "reply"

    async def _perform(self, job: nexusd.Message) -> object:
        action = self.begin_tracked(job)
        if action in ("obey", "finish"):
            try:
                await asyncio.Event().wait()
            except asyncio.CancelledError:
                self.print("stopped", job.text().split()[0])
                if action == "obey":
                    raise
        while action in ("gate", "finish") and not self.may_proceed:
            await asyncio.sleep(0.01)
        return self.end_tracked(job)

    async def _loop(self, jobs: nexusd.AsyncSubscription) -> None:
        async for job in jobs:
            with contextlib.suppress(RuntimeError):
                await self._work(job)
                job.ack()

    async def _publish(self) -> None:
        start, number = time.monotonic(), 0
        while not self.is_closing:
            self._pending.put_nowait(await self._client.enqueue(self.topic, f"{self.name} {number}"))
            number += 1
            await asyncio.sleep(start + number * PUBLISH_INTERVAL_S - time.monotonic())
        self._pending.put_nowait(None)

    async def _confirm(self) -> None:
        numbers = itertools.count()
        while pending := await self._pending.get():
            try:
                await pending
                self.print("confirmed", next(numbers))
            except nexusd.NexusdError as error:
                self.print("problem", repr(error))


async def main() -> None:
    roles: dict[str, Role] = {}
    commands = []
    while line := await asyncio.to_thread(sys.stdin.readline):
        name, command, *words = line.split()
        roles[name] = roles.get(name) or Role(name, words)
        commands.append(asyncio.create_task(roles[name].run(command)))
    os._exit(0)


if __name__ == "__main__":
    asyncio.run(main())
