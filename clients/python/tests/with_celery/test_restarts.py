"""Workers and clients that come and go. NEXUSD_TEST_RESTARTS sets their number, such as 1000."""

import itertools
import multiprocessing
import os
import signal
import unittest
from collections.abc import Callable
from multiprocessing.process import BaseProcess

import rounds
from celery_support import LIMIT_S, Shop, count_groups, until

RESTARTS = int(os.environ.get("NEXUSD_TEST_RESTARTS", "8"))
AT_A_TIME = 4

FORKS = multiprocessing.get_context("forkserver")
FORKS.set_forkserver_preload(["rounds"])


class RestartsTest(unittest.TestCase):
    def test_leaves_only_the_group_of_the_task_queue(self) -> None:
        self.shop = Shop(self)
        # Each round has new queues for results, for commands, for their replies, and for the events of gossip.
        for numbers in itertools.batched(range(RESTARTS), AT_A_TIME, strict=False):
            # Every other worker and client is killed.
            is_killed = {f"worker-{number}@test": number % 2 == 1 for number in numbers}
            self.run_rounds(is_killed)
        until(lambda: count_groups(self.shop.prefix) == 1)

    def run_rounds(self, is_killed: dict[str, bool]) -> None:
        expected = [-signal.SIGKILL if killed else 0 for killed in is_killed.values()]
        pipes = {name: FORKS.Pipe(duplex=False) for name in is_killed}
        workers = [self.fork(rounds.work, name, sender) for name, (_, sender) in pipes.items()]
        for ready, sender in pipes.values():
            sender.close()
            self.assertTrue(ready.poll(LIMIT_S))
            ready.recv()
        self.assertEqual(exit_codes([self.fork(rounds.call, *client) for client in is_killed.items()]), expected)
        for worker, killed in zip(workers, is_killed.values(), strict=True):
            (worker.kill if killed else worker.terminate)()
        self.assertEqual(exit_codes(workers), expected)

    def fork(self, target: Callable[..., None], *arguments: object) -> BaseProcess:
        settings = {"broker_url": self.shop.app.conf.broker_url, "result_backend": "rpc://"}
        process = FORKS.Process(target=target, args=(settings, self.shop.directory, *arguments))
        process.start()
        return process

    def tearDown(self) -> None:
        for process in multiprocessing.active_children():
            process.kill()


def exit_codes(processes: list[BaseProcess]) -> list[int | None]:
    for process in processes:
        process.join(LIMIT_S)
    return [process.exitcode for process in processes]
