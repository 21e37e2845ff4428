"""When a message of a subscription with a name counts as processed."""

import contextlib
import unittest

from support import LIMIT_S, new_topic, until

import nexusd


class BlockingTest(unittest.TestCase):
    def setUp(self) -> None:
        self.topic = new_topic()
        self.client = nexusd.Client()
        self.addCleanup(self.client.close)
        self.subscribe().close()
        for text in "abcd":
            self.client.publish(self.topic, text)

    def subscribe(self) -> nexusd.Subscription:
        return self.client.subscribe(self.topic, durable=self.topic)

    def test_continues_after_what_a_reader_has_had(self) -> None:
        with self.subscribe() as first:
            self.assertEqual(next(iter(first)).text(), "a")
            self.assertEqual(first.receive(LIMIT_S).text(), "b")
        with self.subscribe() as second:
            self.assertEqual(second.receive(LIMIT_S).text(), "c")

    def test_leaves_the_message_of_a_failed_loop_to_the_successor(self) -> None:
        with contextlib.suppress(KeyError), self.subscribe() as first:
            for message in first:
                if message.text() == "b":
                    raise KeyError
        with self.subscribe() as second:
            self.assertEqual(second.receive(LIMIT_S).text(), "b")

    def test_leaves_the_messages_of_a_failed_handler_to_the_successor(self) -> None:
        seen: list[str] = []

        def fail(message: nexusd.Message) -> None:
            seen.append(message.text())
            raise KeyError

        with self.client.subscribe(self.topic, fail, durable=self.topic):
            until(lambda: "d" in seen)
        self.client.publish(self.topic, "e")
        with self.subscribe() as second:
            self.assertEqual(sorted(second.receive(LIMIT_S).text() for _ in range(5)), list("abcde"))

    def test_refuses_an_empty_name(self) -> None:
        with self.assertRaisesRegex(ValueError, "durable is empty"):
            self.client.subscribe(self.topic, durable="")


class AsyncTest(unittest.IsolatedAsyncioTestCase):
    async def test_continues_after_what_a_reader_has_had(self) -> None:
        topic, seen = new_topic(), []
        async with nexusd.AsyncClient() as client:
            async with await client.subscribe(topic, durable=topic) as first:
                for text in "abcd":
                    await client.publish(topic, text)
                seen.append((await first.receive(LIMIT_S)).text())
                for _ in range(2):
                    async for message in first:
                        seen.append(message.text())
                        break
            async with await client.subscribe(topic, durable=topic) as second:
                seen.append((await second.receive(LIMIT_S)).text())
        self.assertEqual(seen, list("abcd"))
