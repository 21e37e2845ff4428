"""The queues as one process sees them, and the routing of its messages."""

import contextlib
import os
import threading
from time import monotonic, sleep

from kombu.exceptions import ChannelError, OperationalError

from .._backlog import Backlog
from .._errors import DeniedError, RefusedError, UnavailableError
from ._bindings import Bindings
from ._envelope import CONTENT_TYPE, Envelope
from ._settings import Settings
from ._temporary import TemporaryQueue
from ._topics import Binding, Topics, level

_CONNECT_POLL_S = 0.005

_brokers: dict[Settings, Broker] = {}
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_brokers.clear)


class Broker:
    """Serves all connections of a process, since Celery declares a queue on one connection and reads it on another."""

    def __init__(self, settings: Settings) -> None:
        self.client = settings.new_client()
        self.topics = Topics(settings.prefix)
        self.bindings = Bindings(self.client, self.topics, settings.timeout_s)
        self.exchange_kinds: dict[str, str] = {}
        self._lock = threading.Lock()
        self._temporary: dict[str, TemporaryQueue] = {}

    @staticmethod
    def of(settings: Settings) -> Broker:
        # A client that loses the race was never used, and so holds nothing.
        return _brokers.get(settings) or _brokers.setdefault(settings, Broker(settings))

    def await_connection(self, timeout_s: float) -> None:
        deadline = monotonic() + timeout_s
        while not (state := self.client.connection).is_connected:
            if monotonic() >= deadline:
                raise UnavailableError(f"{state.address} was not reached in {timeout_s:g} s: {state.reason}")
            sleep(_CONNECT_POLL_S)

    def temporary(self, name: str) -> TemporaryQueue | None:
        return self._temporary.get(name)

    def declare_durable(self, name: str) -> Backlog:
        # A declaration comes before each first publish, which must not depend on a complete count.
        backlog = self.estimate(name)
        if not (backlog.workers or backlog.waiting or backlog.delayed or backlog.running or backlog.failed):
            # A publish is not refused for lack of this group if the filter of another group matches. It does report
            # whatever else keeps the group from beginning.
            with contextlib.suppress(RefusedError):
                self._begin_group(name)
        self.bindings.add(Binding.by_name(name))
        return backlog

    def _begin_group(self, queue: str) -> None:
        """A group begins with its first worker, and outlasts it."""
        self.client.subscribe(self.topics.queue(queue), group=level(queue), acknowledge=True).close()

    def declare_temporary(self, name: str) -> TemporaryQueue:
        for over in [each for each in self._temporary.copy().values() if each.is_over]:
            self.delete_temporary(over)
        with self._lock:
            if (queue := self._temporary.get(name)) is None:
                queue = self._temporary[name] = TemporaryQueue(self.client, self.topics, name)
            queue.touch()
        queue.bind(Binding.by_name(name))
        return queue

    def delete_temporary(self, queue: TemporaryQueue) -> None:
        with self._lock:
            if self._temporary.get(queue.name) is queue:
                del self._temporary[queue.name]
        queue.close()

    def delete_exclusive(self, owner: object) -> None:
        for queue in [each for each in self._temporary.copy().values() if each.owner is owner]:
            self.delete_temporary(queue)

    def backlog(self, queue: str, *, purges: bool = False) -> Backlog:
        call = self.client.purge_backlog if purges else self.client.get_backlog
        backlog = call(level(queue), self.topics.queue(queue))
        if backlog.is_partial:
            raise UnavailableError(f"a server that may have messages of the queue {queue} does not answer; try again")
        return backlog

    def estimate(self, queue: str) -> Backlog:
        """As `backlog`, with a partial result instead of an error. A sidecar with its certificate counts nothing."""
        try:
            return self.client.get_backlog(level(queue), self.topics.queue(queue))
        except DeniedError:
            return Backlog(0, 0, 0, 0, 0, is_partial=True)

    def publish(self, envelope: Envelope) -> None:
        """Returns when each durable queue has the message. A task that no queue has taken is an error."""
        taken_by: list[str] = []
        try:
            self._route(envelope, taken_by)
        except RefusedError as error:
            if not taken_by:
                raise
            # Kombu repeats a publish after an error of the client, so these queues would get a second copy.
            raise OperationalError(f"{error}; only these queues have the message: {', '.join(taken_by)}") from error

    def _route(self, envelope: Envelope, taken_by: list[str]) -> None:
        payload = envelope.encode()
        if envelope.exchange:
            queues = self.bindings.queues(envelope.exchange, envelope.routing_key)
            topic = self.topics.exchange(envelope.exchange, envelope.routing_key)
        else:
            queues = {envelope.routing_key} if self.bindings.has_queue(envelope.routing_key) else set()
            topic = self.topics.queue(envelope.routing_key)
        for queue in queues:
            self._publish_job(queue, payload, envelope)
            taken_by.append(queue)
        if queues and not envelope.exchange:
            return
        needs_receiver = envelope.is_task and not queues and self.exchange_kinds.get(envelope.exchange) != "fanout"
        if envelope.is_task:
            topic = self.topics.of_task(topic)
        receipt = self.client.publish(topic, payload, content_type=CONTENT_TYPE, ttl=envelope.ttl_s)
        if needs_receiver and not (receipt.receivers or receipt.copies):
            raise ChannelError(
                f"no queue takes the task with the exchange {envelope.exchange!r} and the routing key"
                f" {envelope.routing_key!r}; declare a durable queue, or start the worker of the temporary one"
            )

    def _publish_job(self, queue: str, payload: bytes, envelope: Envelope) -> None:
        topic = self.topics.queue(queue)

        def send() -> None:
            delay_s, ttl_s = envelope.delay_s, envelope.ttl_s
            self.client.publish(topic, payload, content_type=CONTENT_TYPE, require_job=True, delay=delay_s, ttl=ttl_s)

        try:
            send()
        except DeniedError, UnavailableError:
            raise
        except RefusedError:
            # An operator may have deleted the group. Any other refusal is repeated.
            self._begin_group(queue)
            send()
