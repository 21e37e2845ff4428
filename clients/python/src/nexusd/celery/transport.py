"""The transport of kombu for the schemes `nexusd` and `nexusds`."""

import itertools
import os
import sys
from collections.abc import Callable
from functools import cached_property
from importlib.metadata import version
from time import monotonic

from kombu import Connection
from kombu.asynchronous import Hub
from kombu.exceptions import ChannelError
from kombu.transport import base

from .._errors import NexusdError
from ._broker import Broker
from ._channel import EXCHANGE_KINDS, Channel
from ._settings import Settings
from ._wakeup import Wakeup

_LEASE_S = 30.0
_CONNECT_S = 5.0

# After this many messages, the other work of the event loop has a turn.
_MESSAGES_PER_TURN = 32

_WORKER_STEPS = {"celery.worker.consumer.mingle": "Mingle", "celery.worker.consumer.gossip": "Gossip"}


class Transport(base.Transport):
    """One connection of kombu. The client behind it reconnects by itself, so a worker keeps its tasks meanwhile."""

    driver_type = driver_name = "nexusd"
    connection_errors = (NexusdError,)
    channel_errors = (ChannelError,)
    implements = base.Transport.implements.extend(asynchronous=True, exchange_type=EXCHANGE_KINDS)

    def __init__(self, client: Connection, **options: object) -> None:
        super().__init__(client, **options)
        self._stated = client
        self.lease_s: float = (client.transport_options or {}).get("lease", _LEASE_S)
        self._pid = os.getpid()
        self._channel_ids = itertools.count(1)
        self._channels: list[Channel] = []
        # Most connections only publish, and need none.
        self._wakeup: Wakeup | None = None
        self._hub: Hub | None = None
        _enable_worker_steps()

    @cached_property
    def _settings(self) -> Settings:
        return Settings.of(self._stated)

    @property
    def broker(self) -> Broker:
        """It is looked up for each use, so that a forked process publishes with a client of its own."""
        return Broker.of(self._settings)

    def driver_version(self) -> str:
        return version("nexusd")

    def establish_connection(self) -> Transport:
        self.broker.await_connection(self._stated.connect_timeout or _CONNECT_S)
        return self

    def close_connection(self, connection: Transport) -> None:
        for channel in list(self._channels):
            channel.close()
        if self._pid != os.getpid():
            # The pool may have closed the descriptors of the parent, and the child may have reused their numbers.
            return
        self.broker.delete_exclusive(self)
        if self._hub is not None:
            self.unregister_from_event_loop(self, self._hub)
        if self._wakeup is not None:
            self._wakeup.close()
            self._wakeup = None

    def create_channel(self, connection: Transport) -> Channel:
        channel = Channel(self, next(self._channel_ids))
        self._channels.append(channel)
        return channel

    def close_channel(self, connection: Channel) -> None:
        if connection in self._channels:
            self._channels.remove(connection)

    def listen(self) -> Callable[[], None]:
        """Returns the function with which a consumer reports that it may have a message."""
        return self._opened_wakeup().set

    def wake(self) -> None:
        if (wakeup := self._wakeup) is not None:
            wakeup.set()

    def drain_events(self, connection: Transport, timeout: float | None = None, **_: object) -> None:
        """Delivers one message, or raises TimeoutError."""
        wakeup = self._opened_wakeup()
        start = monotonic()
        while True:
            wakeup.clear()
            if self._deliver_one():
                # An event loop on the same connection has to look for further messages.
                wakeup.set()
                return
            left_s = None if timeout is None else start + timeout - monotonic()
            if left_s is not None and left_s <= 0:
                raise TimeoutError("no message has arrived")
            wakeup.wait(left_s)

    def register_with_event_loop(self, connection: Transport, loop: Hub) -> None:
        self._hub = loop
        loop.add_reader(self._opened_wakeup().fileno(), self._on_wakeup)

    def unregister_from_event_loop(self, connection: Transport, loop: Hub) -> None:
        self._hub = None
        if self._wakeup is not None:
            loop.remove(self._wakeup.fileno())

    def _on_wakeup(self) -> None:
        self._opened_wakeup().clear()
        has_more = True
        try:
            has_more = all(self._deliver_one() for _ in range(_MESSAGES_PER_TURN))
        finally:
            if has_more:
                self.wake()

    def _deliver_one(self) -> bool:
        for channel in list(self._channels):
            if channel.consumers.deliver_one():
                # The other channels come first next time.
                if channel in self._channels:
                    self._channels.remove(channel)
                    self._channels.append(channel)
                return True
        return False

    def _opened_wakeup(self) -> Wakeup:
        if self._wakeup is None:
            self._wakeup = Wakeup()
        return self._wakeup


def _enable_worker_steps() -> None:
    """Celery lists the brokers on which a new worker asks the others for revoked tasks, and follows their events."""
    for module, step in _WORKER_STEPS.items():
        if (found := getattr(sys.modules.get(module), step, None)) is not None:
            found.compatible_transports.add(Transport.driver_type)
