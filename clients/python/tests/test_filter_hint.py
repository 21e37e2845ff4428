"""Filters with the wildcards of another system."""

import unittest

from support import until

import nexusd


class FilterHintTest(unittest.TestCase):
    def test_warns_with_the_filter_that_was_meant(self) -> None:
        with nexusd.Client() as client, self.assertLogs("nexusd", "WARNING") as log:
            client.subscribe(["orders/+", "a>b", "orders.*", "orders.>", "orders/eu*"]).close()
            until(lambda: len(log.output) >= 3)
        self.assertEqual(
            [line.rpartition(" ")[2] for line in log.output],
            ["'orders/+'?", "'orders/#'?", "rest"],
        )
