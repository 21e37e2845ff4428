"""What a subscription has received and the application has not taken yet."""

import contextlib
import logging
import math
from collections import deque
from collections.abc import Callable, Sequence

from . import _log
from ._errors import NexusdError, fresh
from ._events import Event, Resumed
from ._message import Message, Received
from ._waiting import Signal, Steps, Wait, new_lock
from .generated import sidecar_pb2 as pb

log = logging.getLogger("nexusd")

# After this much, the stream is not read until the application has taken everything. The rest waits in the daemon.
_FULL_BYTES = 1024 * 1024
_ITEM_BYTES = 200


class Inbox:
    """Messages and events in order. One thread adds them, and any number of threads or tasks take them."""

    def __init__(self, name: str, on_event: Callable[[Event], object] | None) -> None:
        self.name = name
        self.lock = new_lock()
        self._on_event = on_event
        self._items: deque[Message | Event] = deque()
        self._available = Signal(self.lock)
        self._room = Signal(self.lock)
        self._added_bytes = 0
        self.divert: Callable[[Sequence[Message]], object] | None = None
        """Takes the messages as they arrive, in place of a reader. It must not block."""
        self.discarded = 0
        """The messages that the application did not get because the inbox was stopped."""
        self._end: NexusdError | None = None

    def add(self, messages: Sequence[pb.Message], size: int) -> None:
        """Does not block. The caller adds no more while the inbox `is_full`."""
        received = [Received(raw) for raw in messages]
        if self.divert is None:
            self._append(received, size)
        else:
            self.divert(received)

    @property
    def is_full(self) -> bool:
        return self._added_bytes >= _FULL_BYTES and self._end is None

    def await_room(self) -> None:
        self._room.block(lambda: not self.is_full)

    def add_event(self, event: Event) -> None:
        if self._on_event is not None:
            self._append([event], 0)
        elif not isinstance(event, Resumed):
            _log.warn("the subscription to %s reports %s", self.name, event)

    def poll(self) -> Message | None:
        """Returns the next message if there is one, after passing on the events before it."""
        while True:
            try:
                item = self._items.popleft()
            except IndexError:
                self._on_empty()
                return None
            if isinstance(item, Message):
                return item
            self._pass_on(item)

    def take(self, deadline: float = math.inf) -> Steps[Message | None]:
        """Returns the next message, or None at the deadline. Raises the reason if the subscription has ended."""
        while (message := self.poll()) is None:
            if self._end is not None and not self._items:
                raise fresh(self._end)
            if not (yield Wait(self._available, self._is_ready, deadline)):
                return None
        if self._items:
            with self.lock:
                self._available.wake_one()
        return message

    def end(self, reason: NexusdError) -> None:
        """Takes nothing more. What is there can still be taken."""
        with self.lock:
            self._end = self._end or reason
            self._available.wake_all()
            self._room.wake_all()

    def stop(self, reason: NexusdError) -> None:
        """As `end`, and gives up what is there."""
        with self.lock:
            self.end(reason)
            # Readers take items without the lock.
            with contextlib.suppress(IndexError):
                while True:
                    self.discarded += isinstance(self._items.popleft(), Message)

    def await_empty(self, deadline: float) -> None:
        """Waits until the readers of an ended inbox have asked for more than it had."""
        self._room.block(lambda: not self._items and not self._added_bytes, deadline)

    def _is_ready(self) -> bool:
        return bool(self._items) or self._end is not None

    def _append(self, items: Sequence[Message | Event], size: int) -> None:
        with self.lock:
            if self._end is not None or not items:
                self.discarded += sum(isinstance(item, Message) for item in items)
                return
            self._items.extend(items)
            self._added_bytes += size + _ITEM_BYTES * len(items)
            self._available.wake_one()

    def _on_empty(self) -> None:
        with self.lock:
            if not self._items:
                self._added_bytes = 0
                self._room.wake_all()

    def _pass_on(self, event: Event) -> None:
        try:
            if self._on_event is not None:
                self._on_event(event)
        except Exception:
            log.exception("on_event of the subscription to %s has failed", self.name)
