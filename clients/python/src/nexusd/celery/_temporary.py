"""Exclusive, auto-delete and expiring queues. They live in the memory of a process, and so end with it."""

import math
import threading
from collections import OrderedDict, deque
from collections.abc import Callable
from functools import partial
from time import monotonic

from .. import _log
from .._client import Client, Subscription
from .._errors import ClosedError, fresh
from .._events import Ended, Event, Resumed
from .._message import Message
from ._envelope import Envelope
from ._topics import Binding, Topics, level

_MAX_BYTES = 64 * 1024 * 1024
_REMEMBERED_IDS = 4096


class TemporaryQueue:
    """Collects the messages of one plain subscription for each binding. For any number of threads.

    Every process that declares a queue has its own copy of it. So tasks arrive only while the process works on the
    queue: an earlier task would run here and on another worker, and a sender of tasks would swallow them.
    """

    def __init__(self, client: Client, topics: Topics, name: str) -> None:
        self.name = name
        self.owner: object = None
        """The connection with which an exclusive queue ends."""
        self.is_auto_delete = False
        self.expires_s = math.inf
        self.message_ttl_s = math.inf
        self._client = client
        self._topics = topics
        self._is_working = False
        self._subscribing = threading.RLock()
        self._subscriptions: dict[Binding, Subscription] = {}
        self._lock = threading.Lock()
        # Each with the time at which it expires.
        self._messages: deque[tuple[Message, float]] = deque()
        self._bytes = 0
        # Several bindings may match one message.
        self._seen: OrderedDict[str, None] = OrderedDict()
        self._listeners: list[Callable[[], object]] = []
        self._used_at = monotonic()
        self._end: Ended | None = None

    @property
    def consumers(self) -> int:
        return len(self._listeners)

    @property
    def is_over(self) -> bool:
        return self._end is not None or (not self._listeners and monotonic() - self._used_at > self.expires_s)

    def touch(self) -> None:
        self._used_at = monotonic()

    def bind(self, binding: Binding) -> None:
        with self._subscribing:
            if binding not in self._subscriptions:
                self._subscriptions[binding] = self._subscribe(binding)

    def unbind(self, exchange: str, key: str) -> None:
        with self._subscribing:
            for binding in [each for each in self._subscriptions if (each.exchange, each.key) == (exchange, key)]:
                self._subscriptions.pop(binding).close()

    def set_working(self, is_working: bool) -> None:
        """A working process gets tasks too, in turns with the other workers of a queue of this name."""
        with self._subscribing:
            if is_working != self._is_working:
                self._is_working = is_working
                for binding, earlier in list(self._subscriptions.items()):
                    self._subscriptions[binding] = self._subscribe(binding)
                    earlier.drain()

    def listen(self, on_ready: Callable[[], object]) -> None:
        with self._lock:
            self._listeners.append(on_ready)

    def leave(self, on_ready: Callable[[], object]) -> None:
        with self._lock:
            self._listeners.remove(on_ready)
        self.touch()

    def take(self) -> Message | None:
        self.touch()
        with self._lock:
            while self._messages:
                message, expires_at = self._messages.popleft()
                self._bytes -= len(message.payload)
                if monotonic() < expires_at:
                    return message
        if self._end is not None:
            raise fresh(self._end.error)
        return None

    def put_back(self, message: Message) -> None:
        with self._lock:
            self._messages.appendleft((message, math.inf))
            self._bytes += len(message.payload)
            self._notify()

    def size(self) -> int:
        return len(self._messages)

    def purge(self) -> int:
        with self._lock:
            count = len(self._messages)
            self._messages.clear()
            self._bytes = 0
            return count

    def close(self) -> None:
        self._end = self._end or Ended(ClosedError(f"the queue {self.name} was deleted"))
        with self._subscribing:
            while self._subscriptions:
                self._subscriptions.popitem()[1].close()
        self.purge()

    def _subscribe(self, binding: Binding) -> Subscription:
        handler = partial(self._on_message, binding)
        topic_filter = self._topics.filter(binding, with_tasks=self._is_working)
        group = level(self.name) if self._is_working and self.owner is None else None
        subscription = self._client.subscribe(topic_filter, handler, group=group, on_event=self._on_event)
        # A queue that ends discards its messages in any case.
        subscription._consumer.reports_discards = False
        return subscription

    def _on_message(self, binding: Binding, message: Message) -> None:
        envelope = Envelope.decode(message.payload)
        if binding.exchange and not binding.matches(envelope.routing_key):
            return
        with self._lock:
            if message.id in self._seen:
                return
            self._seen[message.id] = None
            if len(self._seen) > _REMEMBERED_IDS:
                self._seen.popitem(last=False)
            self._messages.append((message, monotonic() + min(self.message_ttl_s, envelope.ttl_s or math.inf)))
            self._bytes += len(message.payload)
            while self._bytes > _MAX_BYTES:
                self._bytes -= len(self._messages.popleft()[0].payload)
                _log.warn("the queue %s has 64 MiB of unread messages, and drops the oldest; read it", self.name)
            self._notify()

    def _on_event(self, event: Event) -> None:
        if isinstance(event, Ended):
            with self._lock:
                self._end = event
                self._notify()
        elif not isinstance(event, Resumed):
            _log.warn("the temporary queue %s may have missed messages: %s", self.name, event.reason)

    def _notify(self) -> None:
        for listener in self._listeners:
            listener()
