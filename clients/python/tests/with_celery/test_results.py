"""The result backend and its capacity."""

import pickle
import unittest

from celery import states
from celery.exceptions import BackendStoreError
from celery.exceptions import TimeoutError as ResultTimeoutError
from celery_support import ADDRESS, LIMIT_S, Shop, new_prefix, until

import nexusd


class ResultsTest(unittest.TestCase):
    def test_stores_forgets_and_expires_results_beside_another_broker(self) -> None:
        url = f"nexusd://:first@{ADDRESS}/{new_prefix()}"
        lasting, brief = (Shop(self, broker_url="memory://", result_backend=url, result_expires=s).app for s in (0, 1))
        lasting.backend.store_result("a/#", {"n": 1}, states.SUCCESS)
        self.assertEqual(pickle.loads(pickle.dumps(brief.backend)).get_result("a/#"), {"n": 1})
        brief.backend.store_result("b", 2, states.STARTED)
        until(lambda: brief.AsyncResult("b").state == states.PENDING)
        result = lasting.AsyncResult("a/#")
        self.assertEqual(result.get(LIMIT_S), {"n": 1})
        result.forget()
        with self.assertRaises(ResultTimeoutError):
            lasting.AsyncResult("a/#").get(0.05)
        self.assertNotIn("first", lasting.backend.as_uri())

    def test_refuses_results_and_tasks_beyond_the_capacity(self) -> None:
        shop = Shop(self, result_backend_transport_options={"max_results": 100})
        backend = shop.app.backend
        for number in range(100):
            backend.store_result(str(number), number, states.SUCCESS)
        with self.assertRaisesRegex(BackendStoreError, "at most 100 results"):
            backend.store_result("more", 0, states.SUCCESS)
        with self.assertRaisesRegex(BackendStoreError, "lower result_expires"):
            shop.send("add", 1, 1)
        shop.send("add", 1, 1, ignore_result=True)
        self.assertEqual(shop.length(), 1)
        with nexusd.Client() as client:
            self.assertEqual(len(client.list_retained(f"{shop.prefix}/results/#")), 100)
        backend.forget("0")
        backend.store_result("more", 7, states.SUCCESS)
        self.assertEqual(shop.app.AsyncResult("more").get(LIMIT_S), 7)

    def test_tells_the_caller_that_a_result_is_too_large(self) -> None:
        shop = Shop(self, result_backend_transport_options={"max_bytes": 50_000})
        shop.worker("one", "--pool=solo")
        with self.assertRaisesRegex(BackendStoreError, "no room for a result"):
            shop.send("text", 60_000).get(LIMIT_S)
        self.assertEqual(shop.send("text", 3).get(LIMIT_S), "xxx")
