"""Tasks on real workers."""

import time
import unittest
from typing import Any

from celery import chain, chord
from celery.exceptions import TaskRevokedError
from celery_support import FILES, LIMIT_S, Shop, count_groups, kill, until
from kombu import Consumer, Message, Queue
from kombu.common import Broadcast

import nexusd


class PoolsTest(unittest.TestCase):
    def test_runs_workflows_with_prefork_and_new_children(self) -> None:
        shop = Shop(self)
        early = shop.send("add", 1, 2)
        shop.worker("one", "--pool=prefork", "--concurrency=2", "--max-tasks-per-child=3")
        self.assertEqual(early.get(LIMIT_S), 3)
        add, total = shop.app.tasks["add"], shop.app.tasks["total"]
        self.assertEqual(chain(add.s(1, 2), add.s(3), add.s(4))().get(LIMIT_S), 10)
        self.assertEqual(chord([add.s(n, n) for n in range(8)])(total.s()).get(LIMIT_S), 56)
        self.assertEqual(shop.send("flaky").get(LIMIT_S), 2)
        with self.assertRaises(TypeError):
            shop.send("add", 1, "2").get(LIMIT_S)

    def test_answers_by_rpc_with_threads_over_tls(self) -> None:
        files = {"ca_certs": FILES / "ca.crt", "certfile": FILES / "app.crt", "keyfile": FILES / "app.key"}
        tls = {name: str(file) for name, file in files.items()}
        shop = Shop(self, result_backend="rpc://", broker_use_ssl=tls)
        shop.worker("one", "--pool=threads", "--concurrency=3")
        results = [shop.send("add", n, 1) for n in range(300)]
        self.assertEqual([result.get(LIMIT_S) for result in results], list(range(1, 301)))
        polled = shop.send("add", 2, 2)
        until(polled.ready)
        self.assertEqual(polled.result, 4)

    def test_keeps_times_with_solo(self) -> None:
        shop = Shop(self, beat_schedule={"tick": {"task": "mark", "schedule": 0.2, "args": ["tick"]}})
        start = time.time()
        shop.send("mark", "tomorrow", countdown=86_400)
        soon, expired = shop.send("mark", "soon", countdown=3), shop.send("mark", "expired", expires=0.001)
        shop.run("beat", "beat", f"--schedule={shop.directory / 'schedule'}")
        shop.worker("one", "--pool=solo")
        self.assertGreaterEqual(soon.get(LIMIT_S), start + 3)
        with self.assertRaises(TaskRevokedError):
            expired.get(LIMIT_S)
        start = time.time()
        limited = [shop.send("limited") for _ in range(5)]
        self.assertGreaterEqual(max(result.get(LIMIT_S) for result in limited), start + 0.9)
        until(lambda: shop.starts().count("tick") >= 2)
        self.assertEqual(set(shop.starts()), {"soon", "tick"})
        with nexusd.Client() as client:
            self.assertEqual(client.get_backlog("celery", f"{shop.prefix}/queues/celery").delayed, 1)


class ControlTest(unittest.TestCase):
    def test_controls_and_monitors_workers_and_leaves_no_group(self) -> None:
        shop = Shop(self, worker_send_task_events=True)
        control = shop.app.control
        first = shop.worker("one", "--pool=solo")
        revoked = shop.send("mark", "revoked", queue="later")
        control.revoke(revoked.id, reply=True, limit=1, timeout=LIMIT_S)
        second = shop.worker("two", "--pool=solo", mingles=True)
        self.assertIn("mingle: searching for neighbors", shop.log("two"))
        pongs = control.ping(limit=2, timeout=LIMIT_S)
        self.assertCountEqual(pongs or [], [{"one@test": {"ok": "pong"}}, {"two@test": {"ok": "pong"}}])
        control.add_consumer("later", destination=["one@test"], reply=True, timeout=LIMIT_S)
        with self.assertRaises(TaskRevokedError):
            revoked.get(LIMIT_S)

        # Auto-delete queues: one of each worker on a fanout exchange, and one that both share.
        for name in ("one", "two"):
            for queue, exchange in ((f"all-{name}", "all"), ("shared", "shared")):
                options: dict[str, Any] = {
                    "exchange": exchange,
                    "exchange_type": "fanout",
                    "options": {"auto_delete": True},
                }
                control.add_consumer(queue, destination=[f"{name}@test"], reply=True, timeout=LIMIT_S, **options)
        # A worker replies before it consumes.
        until(lambda: all("Started consuming from shared" in shop.log(name) for name in ("one", "two")))
        shop.send("mark", "all", queue=Broadcast("all"))
        shop.send("mark", "shared", queue=Queue("shared", auto_delete=True))
        until(lambda: len(shop.starts()) >= 3)

        events: list[dict[str, Any]] = []
        with shop.app.connection_for_read() as connection:
            receiver = shop.app.events.Receiver(connection, handlers={"*": events.append})
            with receiver.consumer_context(wakeup=False) as (reading, _, _):
                task = shop.send("add", 1, 1)
                awaited = {("task-succeeded", task.id), ("worker-heartbeat", None)}
                while not awaited <= {(event["type"], event.get("uuid")) for event in events}:
                    reading.drain_events(timeout=LIMIT_S)
        kinds = [event["type"] for event in events if event.get("uuid") == task.id]
        self.assertEqual(kinds, ["task-received", "task-started", "task-succeeded"])

        kill(first)
        control.shutdown()
        self.assertEqual(second.wait(LIMIT_S), 0)
        self.assertCountEqual(shop.starts(), ["all", "all", "shared"])
        # Those of the queues `celery` and `later`.
        self.assertEqual(count_groups(shop.prefix), 2)


class LongTasksTest(unittest.TestCase):
    def test_keeps_a_task_beyond_its_lease_and_redelivers_it_after_a_kill(self) -> None:
        lease_s = 8
        shop = Shop(self, broker_transport_options={"lease": lease_s}, worker_prefetch_multiplier=1)
        first = shop.worker("one", "--pool=prefork", "--concurrency=1")
        # As the solo pool during a task, this consumer has a message and does not look at it.
        connection = self.enterContext(shop.app.connection_for_read())
        unread: list[Message] = []
        Consumer(connection, [Queue("unread")], on_message=unread.append, prefetch_count=2).consume()
        shop.send("add", 1, 1, queue="unread")
        held = shop.send("hold", "long")
        until(lambda: shop.starts() == ["long"])
        end = time.monotonic() + 1.5 * lease_s
        self.assertEqual(held.state, "HOLDING")
        waiting = shop.send("add", 1, 1)
        self.assertEqual(shop.length(), 1)
        second = shop.worker("two", "--pool=threads", "--concurrency=2", "--loglevel=debug")
        self.assertEqual(waiting.get(LIMIT_S), 2)
        until(lambda: time.monotonic() > end)
        self.assertEqual(shop.starts(), ["long"])
        connection.drain_events(timeout=LIMIT_S)
        with self.assertRaises(TimeoutError):
            connection.drain_events(timeout=0)
        self.assertEqual(len(unread), 1)

        kill(first)
        until(lambda: shop.starts() == ["long", "long"])

        second.terminate()
        until(lambda: "Canceling task consumer" in shop.log("two"))
        shop.release("long")
        self.assertIs(held.get(LIMIT_S), True)
        self.assertEqual(second.wait(LIMIT_S), 0)
        with nexusd.Client() as client:
            done = nexusd.Backlog(0, 0, 0, 0, 0, is_partial=False)
            until(lambda: client.get_backlog("celery", f"{shop.prefix}/queues/celery") == done)
