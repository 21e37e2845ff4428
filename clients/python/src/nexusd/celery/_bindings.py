"""The durable queues and their bindings, which all processes share as retained messages."""

import json
import logging
import threading
from dataclasses import asdict

from .._client import Client
from .._errors import UnavailableError
from .._retained import Change, RetainedMap
from ._topics import Binding, Topics, own_binding

log = logging.getLogger("nexusd")


class Bindings:
    """Follows the bindings from their first use on. For any number of threads."""

    def __init__(self, client: Client, topics: Topics, timeout_s: float) -> None:
        self._client = client
        self._topics = topics
        self._timeout_s = timeout_s
        self._opening = threading.Lock()
        self._watch: RetainedMap | None = None
        self._changed = threading.Condition()
        self._by_topic: dict[str, Binding] = {}

    def has_queue(self, queue: str) -> bool:
        return own_binding(self._topics, queue) in self._current()

    def all(self) -> list[Binding]:
        current = self._current()
        with self._changed:
            return list(current.values())

    def queues(self, exchange: str, routing_key: str) -> set[str]:
        return {each.queue for each in self.all() if each.exchange == exchange and each.matches(routing_key)}

    def add(self, binding: Binding) -> None:
        self._store(self._topics.binding(binding), binding)

    def remove(self, binding: Binding) -> None:
        self._store(self._topics.binding(binding), None)

    def _store(self, topic: str, binding: Binding | None) -> None:
        """Returns when the next publish of this process follows the change."""
        if self._current().get(topic) == binding:
            return
        self._client.publish(topic, "" if binding is None else json.dumps(asdict(binding)), retain=True)
        with self._changed:
            if not self._changed.wait_for(lambda: self._by_topic.get(topic) == binding, self._timeout_s):
                raise UnavailableError(f"the daemon has not reported the change of {topic} in {self._timeout_s:g} s")

    def _current(self) -> dict[str, Binding]:
        with self._opening:
            if self._watch is None or self._watch._call.ended.is_set:
                self._by_topic = {}
                self._watch = self._client.watch_retained(self._topics.bindings(), self._on_change)
            return self._by_topic

    def _on_change(self, change: Change) -> None:
        with self._changed:
            self._by_topic.pop(change.topic, None)
            if change.value is not None:
                try:
                    self._by_topic[change.topic] = Binding(**change.value.json())
                except TypeError, ValueError:
                    log.warning("the retained message of %s is no binding, and is ignored; clear it", change.topic)
            self._changed.notify_all()
