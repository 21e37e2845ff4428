"""Publishing and subscribing with the blocking client."""

import contextlib
import os
import subprocess
import sys
import time
import unittest
from typing import Any
from unittest import mock

from support import ADDRESS, FILES, LIMIT_S, Relay, new_topic, until

import nexusd
from nexusd._connector import parse_addresses


class ClientTest(unittest.TestCase):
    def setUp(self) -> None:
        self.topic = new_topic()
        self.client = nexusd.Client()
        self.addCleanup(self.client.close)
        self.relay = Relay()
        self.addCleanup(self.relay.close)


class MessagesTest(ClientTest):
    def test_delivers_all_properties_and_keeps_a_retained_message(self) -> None:
        receipt = self.client.publish(
            self.topic, '{"ä": 1}', content_type="application/json", correlation_id="7", headers={"a": "b"}, retain=True
        )
        message = self.client.subscribe([self.topic], retained=True).receive(LIMIT_S)
        self.assertEqual(
            (
                message.id,
                message.json(),
                message.content_type,
                message.correlation_id,
                message.headers,
                message.retained,
            ),
            (receipt.message_id, {"ä": 1}, "application/json", "7", {"a": "b"}, True),
        )

    def test_keeps_the_order_and_copies_a_buffer(self) -> None:
        subscription = self.client.subscribe(self.topic)
        buffer = bytearray(2)
        for number in range(5000):
            buffer[:] = number.to_bytes(2, "big")
            last = self.client.enqueue(self.topic, buffer)
        self.client.flush()
        self.assertEqual(last.result().receivers, 1)
        numbers = [int.from_bytes(subscription.receive(LIMIT_S).payload, "big") for _ in range(5000)]
        self.assertEqual(numbers, list(range(5000)))
        self.assertRaises(TimeoutError, subscription.receive, 0)

    def test_delivers_payloads_of_all_sizes(self) -> None:
        topic = f"{self.topic}/{'ä' * 60}"
        subscription = self.client.subscribe(topic)
        payloads = [bytes([size % 256]) * size for size in (*range(140), *range(3900, 4100), 20_000)]
        for payload in payloads:
            self.client.enqueue(topic, payload)
        self.assertEqual([subscription.receive(LIMIT_S).payload for _ in payloads], payloads)

    def test_refuses_wrong_arguments(self) -> None:
        async def coroutine(_: object) -> None: ...

        client: Any = self.client
        for payload in (5, None, {"a": 1}, [1]):
            self.assertRaisesRegex(TypeError, "payload", client.publish, self.topic, payload)
        self.assertRaisesRegex(TypeError, "topic", client.publish, None, b"")
        self.assertRaisesRegex(ValueError, "surrogate", client.publish, "\ud800", b"")
        self.assertRaisesRegex(TypeError, "headers", client.publish, self.topic, b"", headers={"a": 1})
        self.assertRaisesRegex(TypeError, "'retained' is unknown", client.publish, self.topic, b"", retained=True)
        self.assertRaisesRegex(ValueError, "ttl", client.publish, self.topic, b"", ttl=float("nan"))
        self.assertRaisesRegex(TypeError, "coroutine", client.subscribe, self.topic, coroutine)
        self.assertRaisesRegex(ValueError, "acknowledge=True", client.subscribe, self.topic, max_deliveries=3)
        self.assertRaisesRegex(ValueError, "empty", client.subscribe, [])
        for address in ("http://localhost:5672", "localhost", "a:1,", "a:70000"):
            self.assertRaisesRegex(ValueError, "host:port", nexusd.Client, address)

    def test_takes_its_address_from_the_environment_or_else_localhost(self) -> None:
        for variable, address in (("node-2:1", "node-2:1"), ("", "localhost:5672")):
            with mock.patch.dict(os.environ, NEXUSD_ADDRESS=variable):
                self.assertEqual(parse_addresses(None), [address])

    def test_fails_only_what_the_daemon_refuses(self) -> None:
        payloads = [b"a", bytes(4_500_000), b"b", bytes(9_000_000), b"c"]
        pending = [self.client.enqueue("wild/#", b""), *(self.client.enqueue(self.topic, each) for each in payloads)]
        self.assertRaisesRegex(nexusd.RefusedError, "wildcard", self.client.flush)
        self.client.flush()
        for refused, accepted in zip(pending[::2], pending[1::2], strict=True):
            self.assertRaises(nexusd.RefusedError, refused.result)
            self.assertTrue(accepted.result().message_id)
        self.assertRaises(nexusd.RefusedError, self.client.subscribe, "a/#/b")

    def test_reports_what_is_dropped_for_a_slow_subscription(self) -> None:
        events: list[nexusd.Event] = []
        slow = self.client.subscribe(self.topic, max_queued=1, on_event=events.append)
        until(lambda: self.client.publish(self.topic, bytes(500_000)).dropped)

        def is_reported() -> bool:
            with contextlib.suppress(TimeoutError):
                slow.receive(0.01)
            return bool(events)

        until(is_reported)
        self.assertIsInstance(events[0], nexusd.Dropped)

    def test_sends_the_outbox_at_exit_and_refuses_after_a_fork(self) -> None:
        subscription = self.client.subscribe(self.topic)
        program = f"""if True:
            import os, nexusd
            client = nexusd.Client()
            if os.fork() == 0:
                client.publish({self.topic!r}, "unused before the fork")
                client.enqueue({self.topic!r}, "at exit")
                raise SystemExit
            os.wait()
            client.publish("python/parent", "")
            if os.fork() == 0:
                try:
                    client.publish("python/child", "")
                except nexusd.ClosedError as error:
                    print(error, flush=True)
                os._exit(0)
            os.wait()
        """
        ended = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=LIMIT_S)
        self.assertIn("in use before a fork", ended.stdout, ended.stderr)
        self.assertEqual(
            [subscription.receive(LIMIT_S).text() for _ in range(2)], ["unused before the fork", "at exit"]
        )


class OutagesTest(ClientTest):
    def test_ends_calls_without_a_daemon(self) -> None:
        self.relay.is_refusing = True
        with nexusd.Client(self.relay.address, timeout=0.2) as client:
            self.assertRaisesRegex(nexusd.UnavailableError, self.relay.address, client.publish, self.topic, b"")
            self.assertRaisesRegex(nexusd.UnavailableError, self.relay.address, client.subscribe, self.topic)
            self.assertRaisesRegex(nexusd.UnavailableError, self.relay.address, client.request, self.topic, b"")
        self.assertRaises(nexusd.ClosedError, client.publish, self.topic, b"")
        self.assertRaises(nexusd.ClosedError, client.subscribe, self.topic)
        self.assertRaises(nexusd.ClosedError, client.request, self.topic, b"")

    def test_bounds_the_outbox(self) -> None:
        self.relay.is_refusing = True
        client = nexusd.Client(self.relay.address, max_outbox_messages=1, when_outbox_full="fail")
        first = client.enqueue(self.topic, b"")
        self.assertRaises(nexusd.OutboxFullError, client.enqueue, self.topic, b"")
        client.close(0)
        self.assertRaises(nexusd.ClosedError, first.result)

    def test_sends_what_has_waited_in_one_batch(self) -> None:
        self.relay.is_refusing = True
        with nexusd.Client(self.relay.address, timeout=600) as client:
            first = client.enqueue(self.topic, b"")
            time.sleep(0.1)
            self.assertIs(client.enqueue(self.topic, b"")._place[0], first._place[0])
            client.close(0)

    def test_names_or_resends_a_message_without_an_answer(self) -> None:
        for resends in (False, True):
            with nexusd.Client(self.relay.address, resend_unconfirmed=resends) as client:
                client.publish(self.topic, b"")
                self.relay.held = b""
                self.relay.hold()
                pending = client.enqueue(self.topic, b"in doubt")
                until(lambda: b"in doubt" in self.relay.held)
                self.relay.cut()
                if resends:
                    self.assertTrue(pending.result().message_id)
                else:
                    self.assertRaises(nexusd.UnconfirmedError, pending.result)

    def test_closes_at_a_silent_daemon(self) -> None:
        client = nexusd.Client(self.relay.address)
        subscription = client.subscribe(self.topic, acknowledge=True)
        client.publish(new_topic(), b"")
        self.relay.hold()
        pending = client.enqueue(self.topic, b"in doubt")
        until(lambda: b"in doubt" in self.relay.held)
        client.close(0.1)
        self.assertRaisesRegex(nexusd.UnconfirmedError, "closed", pending.result)
        self.assertEqual(list(subscription), [])

    def test_resumes_at_the_next_address(self) -> None:
        events: list[nexusd.Event] = []
        with nexusd.Client([self.relay.address, ADDRESS]) as client:
            subscription = client.subscribe(self.topic, on_event=events.append)
            for number in range(2000):
                self.client.enqueue(self.topic, str(number))
                if number == 1000:
                    self.relay.close()
            self.assertEqual([int(subscription.receive(LIMIT_S).payload) for _ in range(2000)], list(range(2000)))
        self.assertEqual(events, [nexusd.Resumed(ADDRESS)])


class SecurityTest(ClientTest):
    def test_connects_with_a_certificate_a_token_or_a_socket(self) -> None:
        saved = FILES / f"{self.topic[-8:]}.pem"
        saved.write_text((FILES / "ca.crt").read_text().replace("\n", "\r\n  "), encoding="utf-16")
        tls = nexusd.Tls(
            ca_file=saved, cert_file=FILES / "app.crt", key_file=FILES / "app.key", server_name="localhost"
        )
        socket = f"unix:{FILES / 'nexusd.sock'}"
        for client in (nexusd.Client(tls=tls), nexusd.Client(token="first\n"), nexusd.Client(socket)):
            with client:
                self.assertEqual(client.publish(self.topic, b"").receivers, 0)

    def test_names_what_is_wrong_with_credentials(self) -> None:
        with nexusd.Client(token="unknown") as client:
            self.assertRaises(nexusd.DeniedError, client.publish, self.topic, b"")
            self.assertRaises(nexusd.DeniedError, client.subscribe, self.topic)
            self.assertRaises(nexusd.DeniedError, client.request, self.topic, b"")
        with self.assertLogs("nexusd") as logs, nexusd.Client(tls=True) as client:
            client.enqueue(self.topic, b"")
            until(lambda: logs.output)
            client.close(0)
        self.assertRegex(logs.output[0], "(?i)ssl|tls")
        mistakes: list[nexusd.ClientOptions] = [{"token": "s3cret\x01"}, {"token_file": "s3cret"}]
        for options in mistakes:
            with self.assertRaises(ValueError) as raised:
                nexusd.Client(**options)
            self.assertNotIn("s3cret", str(raised.exception))
