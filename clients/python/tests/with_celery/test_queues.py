"""Queues, exchanges and consumers, through kombu alone."""

import asyncio
import socket
import subprocess
import sys
import unittest
from typing import Any
from unittest.mock import patch

from celery_support import ADDRESS, LIMIT_S, Shop, new_prefix, until
from kombu import Connection, Consumer, Exchange, Producer, Queue
from kombu.exceptions import ChannelError, OperationalError

import nexusd
import nexusd.celery


class QueuesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.prefix = new_prefix()
        self.url = f"nexusd://{ADDRESS}/{self.prefix}"
        self.connection = self.enterContext(Connection(self.url))
        self.producer = Producer(self.connection)
        self.client = self.enterContext(nexusd.Client())
        self.received: list[Any] = []

    def consume(self, *queues: Queue, prefetch: int | None = None) -> Consumer:
        consumer = Consumer(self.connection, list(queues), on_message=self.received.append, prefetch_count=prefetch)
        consumer.consume()
        return consumer

    def bodies(self, count: int) -> list[object]:
        while len(self.received) < count:
            self.connection.drain_events(timeout=LIMIT_S)
        return [message.payload for message in self.received]

    def backlog(self, queue: str) -> nexusd.Backlog:
        return self.client.get_backlog(queue, f"{self.prefix}/queues/{queue}")

    def in_other_process(self, code: str) -> None:
        start = f"import nexusd.celery; from kombu import *; connection = Connection({self.url!r}).default_channel"
        subprocess.run([sys.executable, "-B", "-c", f"{start}\n{code}"], check=True, timeout=LIMIT_S)

    def test_routes_by_the_bindings_of_another_process(self) -> None:
        self.in_other_process(
            "Queue('eu', Exchange('orders', 'topic'), '#.eu.*')(connection).declare()\n"
            "Queue('all', Exchange('orders', 'topic'), '#')(connection).declare()"
        )
        for key in ("eu.new", "shop.1.eu.paid", "eu", "us.new", "eu.new.late"):
            self.producer.publish(key, exchange="orders", routing_key=key)
        self.assertEqual((self.backlog("eu").waiting, self.backlog("all").waiting), (2, 5))
        Queue("all")(self.connection).delete()
        self.producer.publish("eu.last", exchange="orders", routing_key="eu.last")
        self.assertEqual(self.backlog("all").waiting, 0)
        self.consume(Queue("eu"))
        self.assertEqual(self.bodies(3), ["eu.new", "shop.1.eu.paid", "eu.last"])

    def test_carries_any_name_and_any_body(self) -> None:
        queue = Queue("$a/+/#é " + "x" * 200)
        body = bytes(range(256))
        self.producer.publish(body, routing_key=queue.name, declare=[queue], headers={"n": [1]}, compression="zlib")
        self.consume(queue)
        self.assertEqual(self.bodies(1), [body])
        self.assertEqual(self.received[0].headers["n"], [1])

    def test_shares_the_prefetch_count_among_queues_and_returns_the_rest(self) -> None:
        queues = [Queue("a"), Queue("b")]
        for name in "aaabbb":
            self.producer.publish(name, routing_key=name, declare=list(queues))
        consumer = self.consume(*queues, prefetch=2)
        self.bodies(2)
        until(lambda: self.backlog("a").waiting + self.backlog("b").waiting == 4)
        with self.assertRaises(TimeoutError):
            self.connection.drain_events(timeout=0)
        self.received[0].ack()
        self.bodies(3)
        consumer.qos(prefetch_count=5)
        self.assertCountEqual(self.bodies(6), "aaabbb")
        self.connection.close()
        until(lambda: self.backlog("a").waiting + self.backlog("b").waiting == 5)

    def test_requeues_and_keeps_what_is_rejected_or_unreadable(self) -> None:
        self.consume(Queue("work"))
        self.client.publish(f"{self.prefix}/queues/work", "of another publisher")
        self.producer.publish("again", routing_key="work")
        with self.assertLogs("nexusd", "WARNING") as logs:
            self.bodies(1)
            until(lambda: logs.output)
        self.received[0].requeue()
        self.assertEqual(self.bodies(2), ["again", "again"])
        self.assertEqual([message.delivery_info["redelivered"] for message in self.received], [False, True])
        self.received[1].reject()
        until(lambda: self.backlog("work").failed == 2)

    def test_passes_a_message_whose_first_line_fails_in_a_decoder_of_kombu(self) -> None:
        self.consume(Queue("work"))
        for head in ('{"__type__": "decimal", "__value__": "x"}', '{"__type__": "bytes", "__value__": 1}'):
            self.client.publish(f"{self.prefix}/queues/work", head)
        self.producer.publish("next", routing_key="work")
        self.assertEqual(self.bodies(1), ["next"])
        until(lambda: self.backlog("work").failed == 2)

    def test_keeps_a_task_without_a_worker_although_another_group_takes_it(self) -> None:
        self.client.subscribe(f"{self.prefix}/queues/#", group="audit", acknowledge=True).close()
        Shop(self, broker_url=self.url).send("add", 1, 1)
        self.assertEqual(self.backlog("celery").waiting, 1)

    def test_gives_a_queue_no_second_copy_when_another_queue_is_full(self) -> None:
        exchange = Exchange("both", "fanout")
        queues: list[Any] = [Queue("a", exchange), Queue("b", exchange)]
        publish, accepted = nexusd.Client.publish, list[str]()

        def refuse_one(client: nexusd.Client, topic: str, payload: bytes, **options: Any) -> object:  # noqa: ANN401
            if "/queues/" in topic:
                if accepted and topic != accepted[0]:
                    raise nexusd.RefusedError("the group is full")
                accepted.append(topic)
            return publish(client, topic, payload, **options)

        self.consume(*queues)
        with patch.object(nexusd.Client, "publish", refuse_one), self.assertRaisesRegex(OperationalError, "is full"):
            self.producer.publish("once", exchange=exchange, retry=True)
        self.assertEqual(len(accepted), 1)

    def test_gets_single_messages(self) -> None:
        queue = Queue("single")(self.connection)
        self.producer.publish("one", routing_key="single", declare=[queue])
        # A call gives up if the daemon is slow to send the message.
        message = next(filter(None, (queue.get() for _ in range(LIMIT_S))))
        self.assertEqual(message.payload, "one")
        message.ack()
        self.assertIsNone(queue.get())
        until(lambda: self.backlog("single") == nexusd.Backlog(0, 0, 0, 0, 0, is_partial=False))

    def test_delivers_once_to_a_temporary_queue_with_overlapping_bindings(self) -> None:
        exchange = Exchange("events", "topic")
        queue = Queue("mine", exchange, "task.#", exclusive=True)
        self.consume(queue)
        queue(self.connection).bind_to(exchange, "*.sent")
        for key in ("task.sent", "worker.online", "mail.sent", "task.last"):
            self.producer.publish(key, exchange=exchange, routing_key=key)
        self.assertCountEqual(self.bodies(3), ["task.sent", "mail.sent", "task.last"])
        with self.assertRaises(TimeoutError):
            self.connection.drain_events(timeout=0.2)

    def test_leaves_nothing_of_temporary_queues(self) -> None:
        kinds: list[dict[str, Any]] = [{"exclusive": True}, {"auto_delete": True}, {"expires": 0.001}]
        for number in range(30):
            with Connection(self.url) as connection:
                Consumer(connection, [Queue(f"q{number}", Exchange("x", "fanout"), **kinds[number % 3])]).consume()
            self.assertEqual(self.client.publish(f"{self.prefix}/queues/q{number}", b"").copies, 0)

        def count_receivers() -> int:
            # A declaration ends the queues that have expired by then.
            Queue("last", exclusive=True)(self.connection).declare()
            return self.client.publish(f"{self.prefix}/exchanges/x/key", b"").receivers

        until(lambda: count_receivers() == 0)
        self.assertEqual(self.client.list_retained(f"{self.prefix}/#"), [])

    def test_makes_no_group_of_a_temporary_queue_that_has_ended(self) -> None:
        consumer = self.consume(Queue("brief", auto_delete=True))
        consumer.cancel()
        with self.assertRaisesRegex(ChannelError, "NOT_FOUND"):
            consumer.consume()

    def test_gives_a_task_once_although_a_second_worker_is_just_starting(self) -> None:
        queue = Queue("shared", Exchange("x", "fanout"), auto_delete=True)
        self.consume(queue)
        # Other options make another client, as in another process.
        other = self.enterContext(Connection(self.url, transport_options={"timeout": LIMIT_S}))
        late: list[Any] = []
        starting = Consumer(other, [queue], on_message=late.append)
        self.producer.publish("first", exchange="x", headers={"task": "add", "id": "1"})
        self.assertEqual(self.bodies(1), ["first"])
        self.producer.publish("notice", exchange="x")
        declared: Any = queue(other)
        until(lambda: declared.queue_declare(passive=True).message_count)
        starting.consume()
        other.drain_events(timeout=LIMIT_S)
        self.assertEqual([message.payload for message in late], ["notice"])

    def test_refuses_a_task_for_a_temporary_queue_whose_worker_has_left(self) -> None:
        self.consume(Queue("brief", expires=LIMIT_S)).cancel()
        other = self.enterContext(Connection(self.url, transport_options={"timeout": LIMIT_S}))
        with self.assertRaisesRegex(ChannelError, "no queue takes the task"):
            Producer(other).publish("", routing_key="brief", headers={"task": "add", "id": "1"})

    def test_refuses_a_task_that_no_queue_takes(self) -> None:
        shop = Shop(self)
        with self.assertRaisesRegex(OperationalError, "no queue takes the task"):
            shop.send("add", 1, 1, queue=Queue("gone", auto_delete=True))
        with self.assertRaisesRegex(OperationalError, "no queue takes the task"):
            shop.send("add", 1, 1, exchange="celery", routing_key="unbound")

    def test_counts_and_purges_tasks(self) -> None:
        shop = Shop(self)
        with self.assertRaisesRegex(ChannelError, "NOT_FOUND"):
            shop.length()
        for countdown in (None, None, 3600):
            shop.send("add", 1, 1, countdown=countdown)
        shop.send("add", 1, 1, queue="other")
        self.assertEqual(shop.length(), 2)

        async def purge_other() -> list[int]:
            async with nexusd.AsyncClient() as client:
                calls = (client.get_backlog, client.purge_backlog, client.get_backlog)
                return [(await call("other", f"{shop.prefix}/queues/other")).waiting for call in calls]

        self.assertEqual(asyncio.run(purge_other()), [1, 1, 0])
        for group, topic_filter in (("", f"{shop.prefix}/queues/celery"), ("celery", "")):
            with self.assertRaisesRegex(nexusd.RefusedError, "INVALID_ARGUMENT"):
                self.client.purge_backlog(group, topic_filter)
        self.assertEqual(shop.app.control.purge(), 3)
        self.assertEqual(shop.length(), 0)

    def test_names_the_address_that_does_not_answer(self) -> None:
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{unused.getsockname()[1]}"
            with self.assertRaisesRegex(OperationalError, address):
                Connection(f"nexusd://{address}", connect_timeout=0.5).ensure_connection(max_retries=0)

    def test_refuses_an_exchange_for_headers(self) -> None:
        with self.assertRaisesRegex(ChannelError, "use direct, topic or fanout"):
            Exchange("by-headers", "headers")(self.connection).declare()
