"""The client where it meets its host: signals, forks, loggers, the interpreter's lock and test runners."""

import asyncio
import contextlib
import importlib.util
import itertools
import logging
import math
import pickle
import subprocess
import sys
import tempfile
import textwrap
import threading
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any, NoReturn
from unittest import mock

from google.protobuf import descriptor_pool
from support import LIMIT_S, Relay, new_topic, until

import nexusd
from nexusd import _waiting

_FORKING = """
    import multiprocessing, nexusd
    def child():
        try:
            with nexusd.Client() as client:
                client.publish("python/child", "")
            print("published", flush=True)
        except nexusd.ClosedError as error:
            print(error, flush=True)
    with nexusd.Client() as parent:
        messages = parent.subscribe("python/parent")
        process = multiprocessing.get_context("fork").Process(target=child)
        process.start()
        process.join()
        parent.publish("python/parent", "goes on")
        print(messages.receive().text())
"""


def needs(module: str) -> bool:
    """PythonClientIT installs the optional libraries in one of its two runs."""
    return importlib.util.find_spec(module) is not None


type _Tracer = Callable[[object, str, object], _Tracer]


def _signal_with_waiters(count: int) -> tuple[_waiting.Signal, list[threading.Lock]]:
    changed, waiters = _waiting.Signal(threading.RLock()), [threading.Lock() for _ in range(count)]
    for waiter in waiters:
        waiter.acquire()
        changed._waiters[waiter] = None
    return changed, waiters


def _run_with_intruder(work: Callable[[], object], line: int, intruder: Callable[[], object]) -> bool:
    """Calls the intruder after so many lines of the work. Returns whether the work was long enough for that."""
    lines = itertools.count()

    def trace(_frame: object, event: str, _argument: object) -> _Tracer:
        if event == "line" and next(lines) == line:
            intruder()
        return trace

    earlier = sys.gettrace()
    sys.settrace(trace)
    try:
        work()
    finally:
        sys.settrace(earlier)
    return next(lines) > line


class HostTest(unittest.TestCase):
    def setUp(self) -> None:
        self.topic = new_topic()
        self.client = nexusd.Client()
        self.addCleanup(self.client.close)

    def run_program(self, program: str) -> str:
        command = [sys.executable, "-B", "-c", textwrap.dedent(program), self.topic]
        ended = subprocess.run(command, capture_output=True, text=True, timeout=2 * LIMIT_S)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        return ended.stdout

    def test_publishes_in_the_child_of_a_connected_parent(self) -> None:
        self.assertEqual(self.run_program(_FORKING), "published\ngoes on\n")

    def test_ends_a_child_whose_inherited_handler_drains_and_no_other_child(self) -> None:
        output = self.run_program("""
            import os, signal, sys, nexusd
            client = nexusd.Client()
            client.publish(sys.argv[1], "in use")
            for handler in (lambda *_: client.drain(), lambda *_: None):
                signal.signal(signal.SIGTERM, handler)
                if os.fork() == 0:
                    signal.raise_signal(signal.SIGTERM)
                    os._exit(7)
                print(os.waitstatus_to_exitcode(os.wait()[1]))
        """)
        self.assertEqual(output, "-15\n7\n")

    def test_lets_sigterm_end_a_busy_child_of_a_handler(self) -> None:
        output = self.run_program("""
            import os, signal, sys, nexusd
            def work(job):
                reader, writer = os.pipe()
                if (child := os.fork()) == 0:
                    signal.alarm(30)
                    os.write(writer, b"started")
                    while True:
                        pass
                os.read(reader, 7)
                os.kill(child, signal.SIGTERM)
                print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
                client.drain()
            with nexusd.Client() as client:
                signal.signal(signal.SIGTERM, lambda *_: client.drain())
                jobs = client.subscribe(sys.argv[1], work, acknowledge=True)
                client.publish(sys.argv[1], "job")
                jobs.wait()
        """)
        self.assertEqual(output, "-15\n")

    def test_publishes_in_a_child_if_grpc_was_imported_first(self) -> None:
        first = "\n    import os; os.environ.pop('GRPC_ENABLE_FORK_SUPPORT', None); import grpc"
        self.assertEqual(self.run_program(first + _FORKING), "published\ngoes on\n")

    def test_forks_while_another_thread_waits_for_the_interpreter(self) -> None:
        output = self.run_program("""
            import os, sys, threading, time, nexusd
            # A large process takes longer to copy than a thread waits before it asks for the lock.
            ballast = b"x" * 200_000_000
            sys.setswitchinterval(0.0001)
            def tick():
                while True:
                    time.sleep(0.0005)
            threading.Thread(target=tick, daemon=True).start()
            with nexusd.Client() as client:
                client.publish(sys.argv[1], "")
                if os.fork() == 0:
                    os._exit(0)
                print(os.wait()[1], sys.getswitchinterval() < 0.001)
        """)
        self.assertEqual(output, "0 True\n")

    def test_leaves_grpc_usable_in_the_children_of_a_parent_that_is_sending(self) -> None:
        output = self.run_program("""
            import os, sys, threading, time, nexusd
            def send():
                while True:
                    parent.enqueue(sys.argv[1], "")
                    time.sleep(0.0002)
            parent = nexusd.Client()
            parent.publish(sys.argv[1], "")
            threading.Thread(target=send, daemon=True).start()
            for _ in range(8):
                if os.fork() == 0:
                    nexusd.Client().publish(sys.argv[1], "")
                    os._exit(0)
                print(os.wait()[1], end="", flush=True)
        """)
        self.assertEqual(output, "0" * 8)

    def test_holds_little_of_an_unread_subscription_and_serves_others(self) -> None:
        # A burst that is read lets gRPC enlarge its windows, unless they are fixed.
        read = self.client.subscribe(f"read/{self.topic}")
        for _ in range(5):
            for _ in range(20):
                self.client.enqueue(f"read/{self.topic}", bytes(200_000))
            for _ in range(20):
                read.receive(LIMIT_S)
        self.client.subscribe(self.topic, max_queued=1)
        self.assertTrue(any(self.client.publish(self.topic, bytes(200_000)).dropped for _ in range(75)))
        self.client.publish(f"read/{self.topic}", "other")
        self.assertEqual(read.receive(LIMIT_S).text(), "other")

    def test_has_written_each_acknowledgement_of_a_burst_unless_told_not_to_wait(self) -> None:
        jobs = self.client.subscribe(self.topic, acknowledge=True)
        for _ in range(400):
            self.client.enqueue(self.topic, "")
        for _ in range(300):
            jobs.receive(LIMIT_S).ack(wait=False)
        for _ in range(100):
            job = jobs.receive(LIMIT_S)
            job.ack()
            self.assertEqual(job._lease.reports._acknowledged, [])  # type: ignore[union-attr]
        self.assertRaisesRegex(TypeError, "wait", job.ack, wait=1)

    def test_keeps_the_acknowledgements_of_a_burst_although_no_other_thread_runs_again(self) -> None:
        output = self.run_program("""
            import ctypes, os, sys, nexusd
            libc = ctypes.PyDLL(None)
            client = nexusd.Client()
            jobs = client.subscribe(sys.argv[1], group="workers", acknowledge=True)
            for number in range(5000):
                client.enqueue(sys.argv[1], str(number), require_job=True)
            client.flush()
            for done in range(1, 5000):
                job = jobs.receive(60)
                job.ack()
                # These have left only from this thread.
                if len(job._lease.reports._repeated) >= 20:
                    line = b"%d" % done
                    libc.write(1, line, len(line))
                    libc.sleep(3)
                    libc._exit(0)
        """)
        rest = self.client.subscribe(self.topic, group="workers", acknowledge=True)
        numbers = []
        for _ in range(int(output), 5000):
            job = rest.receive(LIMIT_S)
            numbers.append(int(job.text()))
            job.ack()
        self.assertEqual(min(numbers), int(output))

    def test_writes_an_acknowledgement_without_a_wait_before_the_program_ends(self) -> None:
        self.run_program("""
            import sys, nexusd
            client = nexusd.Client()
            jobs = client.subscribe(sys.argv[1], acknowledge=True, durable=sys.argv[1].replace("/", "-"))
            client.publish(sys.argv[1], "done")
            jobs.receive().ack(wait=False)
        """)
        successor = self.client.subscribe(self.topic, acknowledge=True, durable=self.topic.replace("/", "-"))
        self.client.publish(self.topic, "next")
        self.assertEqual(successor.receive(LIMIT_S).text(), "next")

    def test_names_the_fork_if_grpc_does_not_support_it(self) -> None:
        output = self.run_program(f"\n    import os; os.environ['GRPC_ENABLE_FORK_SUPPORT'] = '0'{_FORKING}")
        self.assertRegex(output, "after this fork.*\ngoes on")

    @unittest.skipUnless(needs("gevent"), "it needs gevent")
    def test_serves_many_clients_under_gevent(self) -> None:
        output = self.run_program("""
            from gevent import monkey; monkey.patch_all()
            import sys, gevent, nexusd
            def ask(number):
                with nexusd.Client() as client:
                    return client.request(sys.argv[1], str(number)).text()
            with nexusd.Client() as server:
                server.respond(sys.argv[1], lambda request: request.payload, acknowledge=True)
                print(*(each.get() for each in [gevent.spawn(ask, number) for number in range(12)]))
        """)
        self.assertEqual(output.split(), [str(number) for number in range(12)])

    def test_lets_a_signal_handler_publish_and_close_while_a_lock_is_held(self) -> None:
        messages = self.client.subscribe(self.topic)
        self.run_program("""
            import os, signal, sys, nexusd
            client = nexusd.Client()
            def stop(*_):
                client.publish(sys.argv[1], "from the handler")
                client.enqueue(sys.argv[1], "last")
                client.close()
                os._exit(0)
            signal.signal(signal.SIGTERM, stop)
            client.enqueue(sys.argv[1], "first")
            with client._outbox.lock:
                signal.raise_signal(signal.SIGTERM)
        """)
        self.assertEqual([messages.receive(LIMIT_S).text() for _ in range(3)], ["first", "from the handler", "last"])

    def test_gives_each_message_its_own_answer_while_signals_interrupt_and_publish(self) -> None:
        output = self.run_program("""
            import random, signal, sys, nexusd
            client = nexusd.Client()
            messages = client.subscribe(sys.argv[1])
            ids = {}
            def publish(text):
                ids[text] = client.publish(sys.argv[1], text).message_id
            def interrupt(*_):
                if number % 2:
                    raise KeyboardInterrupt
                publish(f"inner {number}")
            publish("first")
            signal.signal(signal.SIGALRM, interrupt)
            for number in range(400):
                try:
                    signal.setitimer(signal.ITIMER_REAL, random.uniform(1e-6, 1e-4))
                    publish(f"outer {number}")
                    while number % 2 or f"inner {number}" not in ids:
                        pass
                except KeyboardInterrupt:
                    pass
            publish("last")
            received = []
            while (message := messages.receive(60)).text() != "last":
                received.append((message.text(), message.id))
            print(len(dict(received)) == len(received), set(ids.items()) - set(received) == {("last", ids["last"])})
        """)
        self.assertEqual(output, "True True\n")

    def test_sends_after_an_interruption_of_the_call_that_wakes_the_sender(self) -> None:
        output = self.run_program("""
            import sys, threading, time, nexusd
            from nexusd import _waiting
            client = nexusd.Client(timeout=10)
            client.publish(sys.argv[1], "first")
            while not client._outbox.sender._changed._waiters:
                time.sleep(0.001)
            wake = _waiting._wake
            def interrupt(waiters):
                if threading.current_thread() is threading.main_thread():
                    _waiting._wake = wake
                    raise KeyboardInterrupt
                wake(waiters)
            _waiting._wake = interrupt
            try:
                client.enqueue(sys.argv[1], "interrupted")
            except KeyboardInterrupt:
                client.flush()
                print(client.statistics.confirmed)
        """)
        self.assertEqual(output, "2\n")

    def test_wakes_a_waiter_also_if_a_signal_handler_interrupts_that(self) -> None:
        for wake in (_waiting.Signal.wake_one, _waiting.Signal.wake_all, lambda each: each.wake_together([each])):
            with self.subTest(wake.__name__):
                self.assert_wakes_despite_an_interruption(wake)

    def assert_wakes_despite_an_interruption(self, wake: Callable[[_waiting.Signal], object]) -> None:
        lock, is_ready = threading.RLock(), threading.Event()
        changed = _waiting.Signal(lock)
        waiter = threading.Thread(target=changed.block, args=(is_ready.is_set,), daemon=True)
        waiter.start()
        until(lambda: changed._waiters)
        interruptions = [KeyboardInterrupt()]

        def interrupt(*_: object) -> object:
            if interruptions and threading.current_thread() is threading.main_thread():
                raise interruptions.pop()
            return mock.DEFAULT

        with lock, mock.patch.object(_waiting, "_wake", wraps=_waiting._wake, side_effect=interrupt):
            is_ready.set()
            self.assertRaises(KeyboardInterrupt, wake, changed)
        waiter.join(LIMIT_S)
        self.assertFalse(waiter.is_alive())

    def test_wakes_one_waiter_without_reading_the_others(self) -> None:
        class Unreadable(dict[Any, None]):
            def __iter__(self) -> NoReturn:
                raise AssertionError("all waiters are read")

        changed, waiters = _signal_with_waiters(3)
        changed._waiters = Unreadable.fromkeys(waiters)
        changed.wake_one()
        self.assertEqual([waiter.locked() for waiter in waiters], [True, True, False])

    def test_wakes_two_waiters_wherever_two_wake_ups_cross(self) -> None:
        for line in itertools.count():
            changed, waiters = _signal_with_waiters(2)
            if not _run_with_intruder(changed.wake_one, line, changed.wake_one):
                break
            self.assertEqual([waiter.locked() for waiter in waiters], [False, False], line)

    def test_does_not_count_the_write_of_a_report_as_the_time_of_its_handler(self) -> None:
        jobs = self.client.subscribe(self.topic, acknowledge=True)
        self.client.publish(self.topic, "")
        job = jobs.receive(LIMIT_S)
        prefetch = jobs._consumer.inbox._prefetch  # type: ignore[attr-defined]
        measured = []
        with mock.patch.object(job._lease.reports, "write_now", lambda: measured.append(prefetch._samples)):  # type: ignore[union-attr]
            job.ack()
        self.assertEqual(measured, [1])

    def test_knows_the_binding_of_the_installed_grpcio(self) -> None:
        self.client.publish(self.topic, "")
        sender = self.client._outbox.sender
        assert sender is not None
        self.assertIsNotNone(sender.operations, "the binding of this grpcio differs, so calls take the slow way")

    def test_has_written_a_report_when_its_call_returns(self) -> None:
        dead = self.client.subscribe(f"dead/{self.topic}")
        self.run_program("""
            import ctypes, os, sys, nexusd
            def work(job):
                job.give_up()
                # Keeps the interpreter's lock to the end of the process.
                libc = ctypes.PyDLL(None)
                libc._exit(0)
            client = nexusd.Client()
            jobs = client.subscribe(sys.argv[1], work, acknowledge=True, dead_letter_topic="dead/" + sys.argv[1])
            client.enqueue(sys.argv[1], "job")
            jobs.wait()
        """)
        self.assertEqual(dead.receive(LIMIT_S).text(), "job")

    def test_lets_a_logger_call_the_client(self) -> None:
        client, topic = self.client, self.topic

        class Publishing(logging.Handler):
            def emit(self, record: logging.LogRecord) -> None:
                client.publish(topic, record.getMessage())

        records = client.subscribe(topic)
        handler = Publishing()
        logging.getLogger("nexusd").addHandler(handler)
        self.addCleanup(logging.getLogger("nexusd").removeHandler, handler)
        client.enqueue("wild/#", b"")
        until(lambda: "wildcard" in records.receive(LIMIT_S).text())

    def test_lets_a_loop_drain_its_own_subscription(self) -> None:
        numbers = self.client.subscribe(self.topic)
        for number in range(100):
            self.client.enqueue(self.topic, str(number))
        self.client.flush()
        seen = []
        for message in numbers:
            numbers.drain(LIMIT_S)
            seen.append(int(message.payload))
        self.assertEqual(seen, list(range(100)))

    def test_follows_the_connection_of_an_idle_client(self) -> None:
        relay = Relay()
        with nexusd.Client(relay.address) as client:
            until(lambda: client.connection.is_connected)
            relay.close()
            until(lambda: not client.connection.is_connected)
            self.assertIn(relay.address, client.connection.reason)

    def test_counts_messages_and_returns_receipts(self) -> None:
        self.client.subscribe(self.topic, lambda _: None, acknowledge=True)
        (node,) = self.client.publish(self.topic, b"", await_delivery=LIMIT_S).nodes
        self.assertEqual((node.outcome, node.subscribers), ("delivered", 1))
        self.client.publish(new_topic(), b"")
        self.assertRaises(nexusd.RefusedError, self.client.publish, "wild/#", b"")
        self.assertEqual(self.client.statistics, nexusd.Statistics(confirmed=2, failed=1, received=1, connections=1))

    @unittest.skipUnless(needs("opentelemetry"), "it needs OpenTelemetry")
    def test_continues_a_trace_in_the_handler(self) -> None:
        output = self.run_program("""
            import sys, nexusd
            from opentelemetry import trace
            span = trace.NonRecordingSpan(trace.SpanContext(0xABC, 1, is_remote=False))
            with nexusd.Client() as client:
                client.respond(sys.argv[1], lambda _: hex(trace.get_current_span().get_span_context().trace_id))
                with trace.use_span(span):
                    print(client.request(sys.argv[1], b"").text())
                print(client.request(sys.argv[1], b"").text())
        """)
        self.assertEqual(output.split(), ["0xabc", "0x0"])

    def test_leaves_the_names_of_the_protocol_to_the_stubs_of_the_application(self) -> None:
        self.assertRaises(KeyError, descriptor_pool.Default().FindMessageTypeByName, "nexusd.sidecar.Message")

    def test_tells_an_abandoned_request_by_its_deadline(self) -> None:
        self.client.respond(self.topic, lambda request: str(request.deadline))
        self.assertEqual(self.client.request(self.topic, "", timeout=math.inf).text(), "None")
        self.assertTrue(nexusd.Message("t", headers={"reply-deadline": "1000"}).is_abandoned)
        for text in ("", "soon", "-1", "9" * 15):
            self.assertFalse(nexusd.Message("t", headers={"reply-deadline": text}).is_abandoned)

    def test_creates_and_pickles_a_message(self) -> None:
        message = nexusd.Message(topic="orders/1", payload='{"a": 1}', headers={"h": "v"})
        self.assertIsNone(message.outcome)
        message.reject()
        message.ack()
        self.assertEqual(message.outcome, "rejected")
        copy = pickle.loads(pickle.dumps(message))
        self.assertEqual((copy.id, copy.json(), copy.headers), (message.id, {"a": 1}, {"h": "v"}))

    @unittest.skipUnless(needs("pytest"), "it needs pytest")
    def test_runs_the_test_of_the_readme(self) -> None:
        readme = (Path(__file__).parents[1] / "README.md").read_text()
        with tempfile.TemporaryDirectory() as project:
            Path(project, "test_orders.py").write_text(
                readme.split("## Tests")[1].split("```")[1].removeprefix("python")
            )
            ended = subprocess.run([sys.executable, "-m", "pytest", "-q"], cwd=project, capture_output=True, text=True)
        self.assertIn("3 passed", ended.stdout)


class EventLoopTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.topic = new_topic()
        self.client = nexusd.AsyncClient()
        self.addAsyncCleanup(self.client.close)

    async def test_lets_other_tasks_run_between_messages(self) -> None:
        messages = await self.client.subscribe(self.topic)
        for _ in range(50):
            await self.client.enqueue(self.topic, b"")
        until(lambda: self.client.statistics.received == 50)
        has_run = threading.Event()
        asyncio.get_running_loop().call_soon(has_run.set)
        count = 0
        async for _ in messages:
            time.sleep(0.005)
            count += 1
            if has_run.is_set() or count == 50:
                break
        self.assertLess(count, 50)

    async def test_continues_a_loop_after_a_timeout(self) -> None:
        for acknowledge in (False, True):
            async with await self.client.subscribe(self.topic, acknowledge=acknowledge) as subscription:
                messages = aiter(subscription)
                with contextlib.suppress(asyncio.TimeoutError):
                    await asyncio.wait_for(anext(messages), 0.01)
                await self.client.publish(self.topic, "later")
                self.assertEqual((await anext(messages)).text(), "later")
                del messages
