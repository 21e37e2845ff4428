"""Workers and clients that come and go. NEXUSD_TEST_RESTARTS sets their number, such as 1000."""

import os
import unittest

import shop
from celery_support import LIMIT_S, Shop, count_groups, kill, until

RESTARTS = int(os.environ.get("NEXUSD_TEST_RESTARTS", "4"))


class RestartsTest(unittest.TestCase):
    def test_leaves_only_the_group_of_the_task_queue(self) -> None:
        workers = Shop(self, result_backend="rpc://")
        settings = {"broker_url": workers.app.conf.broker_url, "result_backend": "rpc://"}
        for number in range(RESTARTS):
            # Each round has new queues for results, for commands, for their replies, and for the events of gossip.
            name = f"worker-{number}"
            worker = workers.worker(name, "--pool=solo")
            with shop.create(settings, workers.directory) as client:
                self.assertEqual(client.tasks["add"].delay(number, 1).get(LIMIT_S), number + 1)
                self.assertTrue(client.control.ping([f"{name}@test"], timeout=LIMIT_S))
            if number % 2:
                kill(worker)
            else:
                worker.terminate()
                worker.wait(LIMIT_S)
        until(lambda: count_groups(workers.prefix) == 1)
