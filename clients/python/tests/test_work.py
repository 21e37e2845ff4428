"""Jobs and requests, with both clients."""

import asyncio
import gc
import threading
import tracemalloc
import unittest
from unittest import mock

from support import LIMIT_S, Relay, new_topic, until

import nexusd


class BlockingTest(unittest.TestCase):
    def setUp(self) -> None:
        self.topic = new_topic()
        self.client = nexusd.Client()
        self.addCleanup(self.client.close)

    def test_rejects_by_leaving_the_loop(self) -> None:
        jobs = self.client.subscribe(self.topic, acknowledge=True)
        for text in ("a", "b"):
            self.client.publish(self.topic, text)
        for job in jobs:
            if job.text() == "b":
                break
            job.ack()
        again = jobs.receive(LIMIT_S)
        self.assertEqual((again.text(), again.delivery_count), ("b", 2))
        again.reject(0)
        self.assertEqual(jobs.receive(LIMIT_S).delivery_count, 3)

    def test_ends_a_loop_that_reports_none_of_its_first_ten_deliveries(self) -> None:
        jobs = self.client.subscribe(self.topic, acknowledge=True)
        for number in range(10):
            self.client.publish(self.topic, str(number))
        seen: list[nexusd.Message] = []
        with self.assertLogs("nexusd") as logs:
            self.assertRaisesRegex(RuntimeError, r"call message\.ack\(\)", seen.extend, jobs)
            until(lambda: any("passed over" in line for line in logs.output))
        self.assertEqual([job.outcome for job in seen], ["rejected"] * 10)

    def test_fails_the_attempt_of_a_handler_that_returns_its_work(self) -> None:
        def work(job: nexusd.Message) -> object:
            return asyncio.sleep(0) if job.text() == "coroutine" else (step for step in "ab")

        dead = f"dead/{self.topic}"
        letters = self.client.subscribe(dead)
        self.client.subscribe(self.topic, work, acknowledge=True, max_deliveries=1, dead_letter_topic=dead)
        for kind in ("coroutine", "generator"):
            self.client.publish(self.topic, kind)
            self.assertIn(f"returned a {kind}", letters.receive(LIMIT_S).headers["nexusd-dead-letter-error"])

    def test_keeps_a_job_as_failed_at_the_default_time_limit(self) -> None:
        dead = f"dead/{self.topic}"
        letters = self.client.subscribe(dead)
        with mock.patch("nexusd._time_limit._DEFAULT_LIMIT_S", 0.05):
            self.client.subscribe(
                self.topic, lambda job: until(lambda: job.is_cancelled), acknowledge=True, dead_letter_topic=dead
            )
        self.client.publish(self.topic, "job")
        headers = letters.receive(LIMIT_S).headers
        self.assertIn("raise it with the option time_limit", headers["nexusd-dead-letter-error"])
        self.assertEqual(headers["nexusd-dead-letter-deliveries"], "1")

    def test_finishes_the_job_of_a_handler_or_loop_that_closes_its_client(self) -> None:
        with nexusd.Client() as first:
            jobs = first.subscribe(self.topic, lambda _: first.close(), group="g", acknowledge=True)
            for text in ("a", "b", "c"):
                self.client.publish(self.topic, text)
            jobs.wait()
        with nexusd.Client() as second:
            for job in second.subscribe(self.topic, group="g", acknowledge=True):
                second.close()
                self.assertEqual(job.text(), "b")
                second.publish(new_topic(), "while closing")
                job.ack()
        last = self.client.subscribe(self.topic, group="g", acknowledge=True).receive(LIMIT_S)
        self.assertEqual((last.text(), last.delivery_count), ("c", 1))

    def test_closes_although_a_handler_never_returns(self) -> None:
        started, ended = threading.Event(), threading.Event()
        self.addCleanup(ended.set)

        def hang(_: nexusd.Message) -> None:
            started.set()
            ended.wait()

        self.client.subscribe(self.topic, hang, acknowledge=True)
        self.client.publish(self.topic, b"")
        until(started.is_set)
        with self.assertLogs("nexusd") as logs:
            self.client.close(0.05)
            until(lambda: any("still running" in line for line in logs.output))

    def test_ends_each_request_with_its_reason(self) -> None:
        replies: dict[str, object] = {"large": bytes(4_500_000), "number": 5, "none": None}
        self.assertRaises(nexusd.NoRespondersError, self.client.request, self.topic, b"")
        self.client.respond(self.topic, lambda request: replies[request.text()])  # type: ignore[arg-type, return-value]
        self.assertEqual(self.client.request(self.topic, "none").payload, b"")
        for text, reason in (("large", "refused"), ("number", "type int"), ("other", "'other'")):
            self.assertRaisesRegex(nexusd.ResponderFailedError, reason, self.client.request, self.topic, text)
        self.client.subscribe(f"{self.topic}/silent")
        self.assertRaises(nexusd.NoReplyError, self.client.request, f"{self.topic}/silent", b"", timeout=1)

    def test_answers_further_requests_while_a_reply_is_unconfirmed_and_closes_after_it(self) -> None:
        relay, handled = Relay(), []
        self.addCleanup(relay.close)
        with nexusd.Client(relay.address) as responder:
            responder.publish(f"{self.topic}/first", b"")
            subscription = responder.respond(self.topic, lambda request: handled.append(request.text()))
            relay.hold()
            for text in "abc":
                self.client.publish(self.topic, text, headers={"reply-to": f"{self.topic}/replies"})
            until(lambda: handled == list("abc"))
            self.assertEqual(responder.statistics.confirmed, 1)
            relay.cut()
            subscription.close()
            self.assertEqual(responder.statistics.confirmed + responder.statistics.failed, 4)

    def test_keeps_nothing_of_answered_requests_or_closed_clients(self) -> None:
        threads = set(threading.enumerate())
        with nexusd.Client() as client:
            client.respond(self.topic, lambda request: request.payload, acknowledge=True)
            tracemalloc.start()
            self.addCleanup(tracemalloc.stop)
            for _ in range(100):
                client.request(self.topic, bytes(50_000))
            gc.collect()
            self.assertLess(tracemalloc.get_traced_memory()[0], 1_500_000)
        until(lambda: set(threading.enumerate()) <= threads)


class AsyncTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.topic = new_topic()
        self.client = nexusd.AsyncClient()
        self.addAsyncCleanup(self.client.close)

    async def test_answers_many_requests_at_a_time(self) -> None:
        async def double(request: nexusd.Message) -> str:
            await asyncio.sleep(0)
            return str(2 * int(request.payload))

        await self.client.respond(self.topic, double, concurrency=16)
        replies = await asyncio.gather(*(self.client.request(self.topic, str(number)) for number in range(200)))
        self.assertEqual([int(reply.payload) for reply in replies], list(range(0, 400, 2)))

    async def test_withdraws_a_cancelled_publish(self) -> None:
        relay = Relay()
        self.addCleanup(relay.close)
        relay.is_refusing = True
        subscription = await self.client.subscribe(self.topic)
        async with nexusd.AsyncClient(relay.address) as client:
            await client.enqueue(self.topic, "first")
            cancelled = asyncio.create_task(client.publish(self.topic, "cancelled"))
            await asyncio.sleep(0)
            last = await client.enqueue(self.topic, "last")
            cancelled.cancel()
            await asyncio.wait([cancelled])
            relay.is_refusing = False
            receipt = await last
        self.assertEqual((await subscription.receive(LIMIT_S)).text(), "first")
        self.assertEqual((await subscription.receive(LIMIT_S)).id, receipt.message_id)

    async def test_cancels_a_handler_that_outlasts_closing(self) -> None:
        started, cancelled = asyncio.Event(), asyncio.Event()

        async def hang(_: nexusd.Message) -> None:
            started.set()
            try:
                await asyncio.Event().wait()
            finally:
                cancelled.set()

        jobs = await self.client.subscribe(self.topic, hang, group="g", acknowledge=True)
        await self.client.publish(self.topic, "job")
        await asyncio.wait_for(started.wait(), LIMIT_S)
        await jobs.close(0.05)
        await asyncio.wait_for(cancelled.wait(), LIMIT_S)
        async for job in await self.client.subscribe(self.topic, group="g", acknowledge=True):
            self.assertEqual(job.text(), "job")
            break
