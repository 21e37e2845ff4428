"""What one consumer reads: a durable queue as a worker of its group, or a temporary queue."""

from collections.abc import Callable
from typing import Protocol, cast

from .._deliveries import Deliveries
from .._errors import NexusdError, fresh
from .._message import Lease, Message
from ._broker import Broker
from ._temporary import TemporaryQueue
from ._topics import level

MAX_UNSETTLED = 10_000


class Reader(Protocol):
    """No method waits for a message. The reader calls its `on_ready`, on any thread, when it may have one."""

    def take(self) -> Message | None:
        """Raises the reason if the daemon has ended the subscription."""

    def limit(self, unsettled: int) -> None:
        """States how many messages the consumer may have, including those that it has taken."""

    def acknowledge(self, message: Message) -> None: ...

    def requeue(self, message: Message) -> None: ...

    def discard(self, message: Message, reason: str) -> None: ...

    def close(self, unsettled: list[Message]) -> None:
        """Returns the unsettled messages to the queue."""


class JobReader:
    """The client renews the lease of each message that was taken, without a time limit: Celery has its own."""

    def __init__(self, broker: Broker, queue: str, lease_s: float, on_ready: Callable[[], object]) -> None:
        self._subscription = broker.client.subscribe(
            broker.topics.queue(queue),
            group=level(queue),
            acknowledge=True,
            ack_timeout=lease_s,
            time_limit=0,
            max_in_flight=MAX_UNSETTLED,
        )
        self._feed = self._subscription._consumer.feed
        self._deliveries = cast(Deliveries, self._subscription._consumer.inbox)
        self._deliveries.poll_with(on_ready)

    def take(self) -> Message | None:
        if self._feed.failure is not None:
            raise fresh(self._feed.failure)
        return self._deliveries.poll()

    def limit(self, unsettled: int) -> None:
        self._deliveries.set_concurrency(min(unsettled, MAX_UNSETTLED))

    def acknowledge(self, message: Message) -> None:
        message.ack()

    def requeue(self, message: Message) -> None:
        message.reject(0)

    def discard(self, message: Message, reason: str) -> None:
        """The group keeps the message as a failed job."""
        cast(Lease, message._lease).settle("given_up", None, error=reason)

    def close(self, unsettled: list[Message]) -> None:
        # The daemon gives them to other workers when the subscription ends.
        self._subscription.close()


class TemporaryReader:
    def __init__(self, broker: Broker, queue: TemporaryQueue, on_ready: Callable[[], object] | None) -> None:
        """Without `on_ready`, the reader is no consumer, whose end would delete an auto-delete queue."""
        self._broker = broker
        self._queue = queue
        self._on_ready = on_ready
        if on_ready is not None:
            queue.listen(on_ready)

    def take(self) -> Message | None:
        return self._queue.take()

    def limit(self, unsettled: int) -> None:
        """The messages are in this process already."""

    def acknowledge(self, message: Message) -> None:
        """The queue has forgotten the message already."""

    def requeue(self, message: Message) -> None:
        self._queue.put_back(message)

    def discard(self, message: Message, reason: str) -> None:
        """The queue has forgotten the message already."""

    def close(self, unsettled: list[Message]) -> None:
        for message in reversed(unsettled):
            self._queue.put_back(message)
        if self._on_ready is not None:
            self._queue.leave(self._on_ready)
            if not self._queue.consumers:
                self._on_unused()

    def _on_unused(self) -> None:
        if self._queue.is_auto_delete:
            self._broker.delete_temporary(self._queue)
        elif self._queue.owner is None:
            try:
                self._queue.set_working(False)
            except NexusdError:
                # It would go on taking the tasks of other workers.
                self._broker.delete_temporary(self._queue)
