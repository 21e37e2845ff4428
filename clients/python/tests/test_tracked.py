"""What the shared scenarios of tracked jobs leave out: arguments, time limits, loops, and the end of waits."""

import asyncio
import copy
import threading
import unittest
from datetime import timedelta

from support import LIMIT_S, new_topic, until

import nexusd


def has_stream() -> bool:
    return any(thread.name == "nexusd-jobs" for thread in threading.enumerate())


class BlockingTest(unittest.TestCase):
    def setUp(self) -> None:
        self.topic = new_topic()
        self.client = self.enterContext(nexusd.Client())
        self.jobs = self.client.subscribe(self.topic, group="workers", acknowledge=True)

    def test_takes_the_result_of_a_reader(self) -> None:
        job = self.client.submit(self.topic, "a", keep=timedelta(hours=1))
        self.jobs.receive(LIMIT_S).ack(result='{"n": 1}', content_type="application/json")
        result = job.result(LIMIT_S)
        self.assertEqual((result.json(), result.content_type), ({"n": 1}, "application/json"))
        self.assertEqual(self.client.job_result(job.id.upper()), result)
        state = self.client.job(job.id)
        assert state.kept_until is not None and state.ended_at is not None
        self.assertEqual(state.kept_until - state.ended_at, timedelta(hours=1))
        self.assertEqual((state.topic, state.group, state.attempts), (self.topic, f"workers/{self.topic}", 1))

    def test_cancels_the_job_of_a_loop(self) -> None:
        job = self.client.submit(self.topic, "a")
        for message in self.jobs:
            self.assertTrue(self.client.cancel(job.id).stopping)
            until(lambda: message.is_cancelled)  # noqa: B023
            break
        with self.assertRaisesRegex(nexusd.JobFailedError, "its state is cancelled") as caught:
            job.result(LIMIT_S)
        self.assertEqual(copy.copy(caught.exception).state, caught.exception.state)

    def test_tracks_a_job_with_copied_headers_only_if_it_is_submitted(self) -> None:
        self.client.submit(self.topic, "first")
        (first := self.jobs.receive(LIMIT_S)).ack()
        with self.assertRaises(nexusd.JobNotFoundError):
            self.client.job(self.client.publish(self.topic, "copy", headers=first.headers).message_id)
        self.client.job(self.client.submit(self.topic, "copy", headers=first.headers).id)

    def test_ends_a_wait_at_its_timeout_and_then_the_stream(self) -> None:
        job = self.client.submit(self.topic, "a", delay=3600)
        with self.assertRaisesRegex(TimeoutError, "has no result within 0.2 s"):
            job.result(0.2)
        until(lambda: not has_stream())
        self.assertEqual(next(self.client.watch_job(job.id)).state, "delayed")

    def test_ends_a_watch_with_the_client(self) -> None:
        states = self.client.watch_job(self.client.submit(self.topic, "a", delay=3600).id)
        next(states)
        self.client.close()
        self.assertRaises(nexusd.ClosedError, next, states)

    def test_tells_with_a_timeout_of_zero_whether_a_job_has_its_result(self) -> None:
        done, delayed = self.client.submit(self.topic, "a"), self.client.submit(self.topic, "b", delay=3600)
        self.jobs.receive(LIMIT_S).ack(result="there")
        done.result(LIMIT_S)
        self.assertEqual(done.result(0).text(), "there")
        self.assertRaisesRegex(TimeoutError, "it is delayed$", delayed.result, 0)

    def test_refuses_wrong_arguments(self) -> None:
        for keep in (0, timedelta(days=15)):
            with self.assertRaisesRegex(ValueError, "keep is .* from 0.001 to 1209600 seconds"):
                self.client.submit(self.topic, "a", keep=keep)
        with self.assertRaisesRegex(TypeError, "'retain' is unknown"):
            self.client.submit(self.topic, "a", retain=True)  # type: ignore[call-arg]


class AsyncTest(unittest.IsolatedAsyncioTestCase):
    async def test_leaves_the_job_and_other_waits_alone_when_a_wait_is_cancelled(self) -> None:
        topic = new_topic()
        async with nexusd.AsyncClient() as client:
            jobs = await client.subscribe(topic, group="workers", acknowledge=True)
            job = await client.submit(topic, "a")
            first, second = (asyncio.create_task(job.result()) for _ in range(2))
            message = await jobs.receive(LIMIT_S)
            first.cancel()
            await asyncio.wait([first])
            message.ack(result="done")
            self.assertEqual((await second).text(), "done")
