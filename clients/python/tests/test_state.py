"""Maps and present values."""

import asyncio
import subprocess
import sys
import threading
import unittest

from support import LIMIT_S, Relay, new_topic, until

import nexusd
from nexusd._retained import Values
from nexusd.generated import sidecar_pb2 as pb

_FORKING = """
import os, sys, nexusd
with nexusd.Client() as client:
    flags = client.watch_retained(sys.argv[1])
    if os.fork() == 0:
        try:
            flags.get("any")
        except nexusd.ClosedError as error:
            print(flags.is_live, error, flush=True)
        os._exit(0)
    os.wait()
"""


def state_threads() -> int:
    return sum(thread.name == "nexusd-state" for thread in threading.enumerate())


class ValuesTest(unittest.TestCase):
    def test_should_not_go_back_while_a_new_node_catches_up(self) -> None:
        values = Values()
        for kind, timestamp_ms in ((pb.CHANGE_CURRENT, 3), (pb.CHANGE_CURRENT, 1), (pb.CHANGE_SET, 2)):
            is_load = kind == pb.CHANGE_CURRENT
            message = pb.Message(topic="t", payload=b"%d" % timestamp_ms, timestamp_ms=timestamp_ms)
            changes = [pb.RetainedChange(kind=kind, message=message)]
            list(values.apply(pb.WatchRetainedResponse(changes=changes, caught_up=is_load), is_load))
            self.assertEqual(values.by_topic["t"].payload, b"3")


class StateTest(unittest.TestCase):
    def test_holds_many_values_and_maps_through_a_reconnect_without_a_thread_each(self) -> None:
        topic, relay = new_topic(), Relay()
        self.addCleanup(relay.close)
        with nexusd.Client(relay.address) as client:
            maps = [client.watch_retained(f"{topic}/#") for _ in range(10)]
            values = [client.announce(f"{topic}/{number}", "here") for number in range(30)]
            until(lambda: state_threads() < 5 and all(len(each) == 30 for each in maps))
            relay.is_refusing = True
            relay.cut()
            until(lambda: state_threads() < 5 and not any(each.is_live for each in maps))
            relay.is_refusing = False
            values[0].withdraw()
            until(lambda: all(each.is_live and len(each) == 29 for each in maps))

    def test_refuses_to_read_a_map_after_a_fork(self) -> None:
        command = [sys.executable, "-B", "-c", _FORKING, new_topic()]
        ended = subprocess.run(command, capture_output=True, text=True, timeout=LIMIT_S)
        self.assertRegex(ended.stdout, "False .* before a fork")


class AsyncStateTest(unittest.IsolatedAsyncioTestCase):
    async def test_continues_after_its_listener_has_awaited_a_cancelled_task(self) -> None:
        topic = new_topic()
        topics: asyncio.Queue[str] = asyncio.Queue()

        async def listen(change: nexusd.Change) -> None:
            topics.put_nowait(change.topic)
            task = asyncio.create_task(asyncio.sleep(LIMIT_S))
            task.cancel()
            await task

        async with nexusd.AsyncClient() as client:
            await client.watch_retained(topic, listen)
            await client.announce(topic, "here")
            self.assertEqual([await asyncio.wait_for(topics.get(), LIMIT_S) for _ in range(2)], ["", topic])
