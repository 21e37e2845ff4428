"""Writes an invoice for each order, and schedules a reminder. Any number of these workers share the jobs."""

import json
import logging
import signal
import time

import nexusd

REMINDER_DELAY_S = 5
# These stand for work that takes a while.
STEPS = ("checking the customer", "writing the invoice")
STEP_S = 1


def bill(client: nexusd.Client, job: nexusd.Message) -> str:
    """Returns the result of the job. After an exception the job comes again, and bad JSON is a dead letter at once."""
    order = job.json()
    for number, step in enumerate(STEPS):
        job.progress({"percent": 100 * number // len(STEPS), "step": step})
        time.sleep(STEP_S)
        if job.is_cancelled:
            # A handler that returned would make the job done.
            raise InterruptedError("the order is cancelled")
    invoice = {"cents": order["cents"], "text": f"{order['quantity']} x {order['item']}"}
    order_id = str(order["id"])
    client.publish("reminders/due", order_id, delay=REMINDER_DELAY_S, dedup_id=order_id)
    # A job can run twice after a failure. The id of the order lets receivers recognize a repeated invoice.
    client.publish(f"invoices/{order['id']}", json.dumps(invoice), content_type="application/json")
    return json.dumps(invoice)


def main() -> None:
    logging.basicConfig()
    with nexusd.Client(client_id="billing") as client:
        signal.signal(signal.SIGTERM, lambda *_: client.drain())
        jobs = client.subscribe(
            "orders/placed",
            lambda job: bill(client, job),
            group="billing",
            acknowledge=True,
            concurrency=4,
            max_deliveries=5,
            dead_letter_topic="failed/orders",
        )
        jobs.wait()


if __name__ == "__main__":
    main()
