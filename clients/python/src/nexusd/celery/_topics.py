"""The topics, filters and groups that stand for queues, exchanges and results."""

import functools
import hashlib
from dataclasses import dataclass
from urllib.parse import quote

# A group has at most 128 characters, and a topic 256 bytes.
_MAX_NAME_CHARS = 100
_DIGEST_CHARS = 32


@functools.lru_cache(maxsize=256)
def level(name: str) -> str:
    """Returns a name as one level of a topic. Different names stay different."""
    quoted = quote(name, safe="@:") or "%"
    if len(quoted) <= _MAX_NAME_CHARS:
        return quoted
    return f"{quoted[: _MAX_NAME_CHARS - _DIGEST_CHARS - 1]}={_digest(name)}"


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:_DIGEST_CHARS]


@dataclass(frozen=True)
class Binding:
    """Leads messages from an exchange to a queue. Each queue is bound to the nameless exchange by its own name."""

    queue: str
    exchange: str
    kind: str
    """The type of the exchange: `direct`, `topic` or `fanout`."""
    key: str

    @staticmethod
    def by_name(queue: str) -> Binding:
        return Binding(queue, "", "direct", queue)

    def matches(self, routing_key: str) -> bool:
        if self.kind == "topic":
            return _matches(self.key.split("."), routing_key.split("."))
        return self.kind == "fanout" or self.key == routing_key


def _matches(pattern: list[str], words: list[str]) -> bool:
    """`*` stands for one word, and `#` for any number of them."""
    # The numbers of words that the pattern so far can have covered.
    covered = {0}
    for part in pattern:
        if part == "#":
            covered = set(range(min(covered), len(words) + 1))
        else:
            covered = {count + 1 for count in covered if count < len(words) and part in ("*", words[count])}
        if not covered:
            return False
    return len(words) in covered


@dataclass(frozen=True)
class Topics:
    prefix: str

    def queue(self, name: str) -> str:
        return f"{self.prefix}/queues/{level(name)}"

    def exchange(self, name: str, routing_key: str) -> str:
        """Only the first word of the key is in the topic. It separates the events of workers from those of tasks."""
        return f"{self.prefix}/exchanges/{level(name)}/{level(routing_key.partition('.')[0])}"

    def of_task(self, topic: str) -> str:
        """The topic of a task for temporary queues, which only their workers get."""
        return f"{topic}/task"

    def filter(self, binding: Binding, with_tasks: bool) -> str:
        """Covers all messages that match the binding, and maybe others."""
        return f"{self._filter(binding)}/#" if with_tasks else self._filter(binding)

    def _filter(self, binding: Binding) -> str:
        if not binding.exchange:
            return self.queue(binding.queue)
        if binding.kind == "fanout" or (binding.kind == "topic" and binding.key.partition(".")[0] in ("*", "#")):
            return f"{self.prefix}/exchanges/{level(binding.exchange)}/+"
        return self.exchange(binding.exchange, binding.key)

    def binding(self, binding: Binding) -> str:
        return f"{self.prefix}/bindings/{level(binding.queue)}/{_digest(repr((binding.exchange, binding.key)))}"

    def bindings(self) -> str:
        return f"{self.prefix}/bindings/#"

    def result(self, key: str) -> str:
        return f"{self.prefix}/results/{level(key)}"

    def results(self) -> str:
        return f"{self.prefix}/results/#"


@functools.lru_cache(maxsize=256)
def own_binding(topics: Topics, queue: str) -> str:
    """The topic of the binding of a queue by its name, which each task looks up."""
    return topics.binding(Binding.by_name(queue))
