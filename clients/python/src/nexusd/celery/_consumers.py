"""The consumers of one channel, and the messages that they have not settled."""

import itertools
import threading
from collections.abc import Callable
from dataclasses import dataclass, field

from .. import _log
from .._message import Message
from ._envelope import Envelope
from ._readers import MAX_UNSETTLED, Reader

# What a consumer without a prefetch count may have beyond its unsettled messages. It grows in steps of this size.
_WINDOW = 256


@dataclass(eq=False)
class Consumer:
    reader: Reader
    no_ack: bool
    callback: Callable[[Delivered], object] | None = None
    """None after a cancellation. The reader then stays open until its messages are settled."""
    unsettled: dict[int, Message] = field(default_factory=dict)


@dataclass(frozen=True)
class Delivered:
    tag: int
    envelope: Envelope
    is_redelivered: bool


class Consumers:
    """Shares one prefetch count among the consumers. One thread takes messages, and any thread may settle them."""

    def __init__(self, on_room: Callable[[], object]) -> None:
        self._on_room = on_room
        self._lock = threading.RLock()
        self._prefetch = 0
        self._tags = itertools.count(1)
        # In the order of their next turns.
        self._active: dict[str, Consumer] = {}
        self._by_delivery: dict[int, Consumer] = {}

    def set_prefetch(self, count: int) -> None:
        with self._lock:
            self._prefetch = count
            self._state_limits()
        self._on_room()

    def add(self, name: str, consumer: Consumer) -> None:
        self.cancel(name)
        with self._lock:
            self._active[name] = consumer
            self._state_limits()
        self._on_room()

    def cancel(self, name: str) -> None:
        with self._lock:
            consumer = self._active.pop(name, None)
        if consumer is not None:
            self.retire(consumer)

    def retire(self, consumer: Consumer) -> None:
        """A worker that shuts down cancels its consumers first, and acknowledges its running tasks afterwards."""
        with self._lock:
            consumer.callback = None
            consumer.reader.limit(0)
            is_done = not consumer.unsettled
        if is_done:
            consumer.reader.close([])

    def deliver_one(self) -> bool:
        """Calls the next consumer that has a message and room for it. Returns whether there was one."""
        for name, consumer in list(self._active.items()):
            callback = consumer.callback
            if callback is not None and (consumer.no_ack or self._room() > 0) and (delivered := self.take(consumer)):
                with self._lock:
                    if name in self._active:
                        self._active[name] = self._active.pop(name)
                callback(delivered)
                return True
        return False

    def take(self, consumer: Consumer) -> Delivered | None:
        while (message := consumer.reader.take()) is not None:
            try:
                envelope = Envelope.decode(message.payload)
            except ValueError as error:
                _log.warn("message %s on %s is kept as failed: %s", message.id, message.topic, error)
                consumer.reader.discard(message, str(error))
                continue
            tag = next(self._tags)
            if consumer.no_ack:
                consumer.reader.acknowledge(message)
            else:
                with self._lock:
                    consumer.unsettled[tag] = message
                    self._by_delivery[tag] = consumer
                    self._state_limits()
            return Delivered(tag, envelope, message.delivery_count > 1)
        return None

    def unsettled_tags(self) -> list[int]:
        with self._lock:
            return list(self._by_delivery)

    def settle(self, tag: int, report: Callable[[Reader, Message], object]) -> None:
        """Ignores a message that is settled, or was returned when the channel closed."""
        with self._lock:
            if (consumer := self._by_delivery.pop(tag, None)) is None:
                return
            report(consumer.reader, consumer.unsettled.pop(tag))
            is_done = consumer.callback is None and not consumer.unsettled
            was_full = self._room() == 1
            self._state_limits()
        if is_done:
            consumer.reader.close([])
        if was_full:
            self._on_room()

    def close(self) -> None:
        with self._lock:
            consumers = {*self._active.values(), *self._by_delivery.values()}
            self._active.clear()
            self._by_delivery.clear()
        for consumer in consumers:
            consumer.callback = None
            consumer.reader.close(list(consumer.unsettled.values()))

    def _room(self) -> int:
        return (self._prefetch or MAX_UNSETTLED) - len(self._by_delivery)

    def _state_limits(self) -> None:
        """Any queue may fill the room. What has arrived beyond it returns to the daemon, for other workers."""
        for consumer in self._active.values():
            own = len(consumer.unsettled)
            if self._prefetch and not consumer.no_ack:
                consumer.reader.limit(max(0, own + self._room()))
            else:
                consumer.reader.limit((own // _WINDOW + 1) * _WINDOW)
