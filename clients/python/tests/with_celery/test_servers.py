"""An application without the right to administer, on two servers."""

import tempfile
import unittest
from pathlib import Path

from celery_support import LIMIT_S, Shop, until
from kombu.exceptions import OperationalError
from servers import TOKEN, Server, configure

import nexusd


class ServersTest(unittest.TestCase):
    def setUp(self) -> None:
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        configure(directory)
        self.first = Server(directory, "first")
        self.addCleanup(self.first.kill)
        self.second = Server(directory, "second", f"--peers={self.first.address('mesh')}")
        self.addCleanup(self.second.kill)

    def url(self, token: str) -> str:
        return ";".join(f"nexusd://:{token}@{server.address('app')}" for server in (self.first, self.second))

    def test_needs_only_its_own_rights_and_survives_a_killed_server(self) -> None:
        with self.assertRaisesRegex(OperationalError, "UNAUTHENTICATED"):
            Shop(self, broker_url=self.url("wrong"), task_ignore_result=True).send("add", 1, 1)
        token_file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "token"
        token_file.write_text(TOKEN)
        by_file = Shop(self, broker_url=self.url(""), broker_transport_options={"token_file": str(token_file)})
        by_file.send("mark", "purged")
        shop = Shop(self, broker_url=self.url(TOKEN))
        with nexusd.Client(self.first.address("app"), token=TOKEN) as client:
            for call in (client.get_backlog, client.purge_backlog):
                with self.assertRaises(nexusd.DeniedError):
                    call("celery", "payroll/queues/celery")
            until(lambda: client.publish("celery/queues/celery", "probe", require_job=True).disks == 2)
        self.assertGreaterEqual(length := shop.length(), 2)
        self.assertEqual(shop.app.control.purge(), length)

        shop.worker("one", "--pool=prefork", "--concurrency=2")
        held = shop.send("hold", "held")
        until(lambda: shop.starts() == ["held"])
        names = [f"task-{number}" for number in range(60)]
        for number, name in enumerate(names[:40]):
            shop.send("mark", name, countdown=2 if number < 20 else None)
        self.first.kill()
        # The last results before the kill may be only on the disk of that server, so those tasks count by starts.
        for result in [shop.send("mark", name) for name in names[40:]]:
            self.assertIsInstance(result.get(LIMIT_S), float)
        until(lambda: set(shop.starts()) == {"held", *names})
        shop.release("held")
        self.assertIs(held.get(LIMIT_S), False)
        self.assertEqual(shop.starts().count("held"), 1)
        self.assertEqual(shop.app.control.ping(limit=1, timeout=LIMIT_S), [{"one@test": {"ok": "pong"}}])
