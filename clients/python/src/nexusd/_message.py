"""Messages as they are published and received."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, Protocol

from . import _checks as checks
from ._options import PUBLISH_RULES, PublishOptions
from .generated import sidecar_pb2 as pb

Payload = bytes | bytearray | memoryview | str


@dataclass(frozen=True, slots=True)
class Receipt:
    """The answer of a daemon that has accepted a message."""

    message_id: str
    receivers: int
    """The connected subscribers on this node, and the other nodes with subscribers."""
    waiting: int
    """The subscribers on this node that get the message when they resume."""
    dropped: int
    """The receivers whose full queue lost a message."""


class Lease(Protocol):
    """The outstanding delivery of a message that has to be acknowledged."""

    def acknowledge(self) -> None: ...

    def reject(self, delay_s: float | None) -> None: ...

    def extend(self, limit_s: float | None) -> None: ...


class Message:
    """A message that was received."""

    __slots__ = ("_lease", "_raw")

    def __init__(self, raw: pb.Message, lease: Lease | None = None) -> None:
        self._raw = raw
        self._lease = lease

    @property
    def id(self) -> str:
        return self._raw.message_id

    @property
    def topic(self) -> str:
        return self._raw.topic

    @property
    def payload(self) -> bytes:
        return self._raw.payload

    @property
    def content_type(self) -> str:
        return self._raw.content_type

    @property
    def correlation_id(self) -> str:
        return self._raw.correlation_id

    @property
    def headers(self) -> Mapping[str, str]:
        # The map of protobuf would answer an unknown name with an empty text.
        return dict(self._raw.headers)

    @property
    def time(self) -> datetime:
        """When it was published."""
        return datetime.fromtimestamp(self._raw.timestamp_ms / 1000, timezone.utc)

    @property
    def retained(self) -> bool:
        """Whether it is, or was published as, the retained message of its topic."""
        return self._raw.retained

    @property
    def delivery_count(self) -> int:
        """How often an acknowledged subscription has had it, this time included; otherwise 0."""
        return self._raw.delivery_count

    def text(self) -> str:
        return self._raw.payload.decode()

    def json(self) -> Any:  # noqa: ANN401
        return json.loads(self._raw.payload)

    def ack(self) -> None:
        """Acknowledges the message. Only the first outcome counts, and only in an acknowledged subscription."""
        if self._lease is not None:
            self._lease.acknowledge()

    def reject(self, delay: float | None = None) -> None:
        """Has the message delivered again after `delay` seconds; by default, a time that grows with each delivery."""
        checks.options({"delay": delay}, {"delay": checks.duration})
        if self._lease is not None:
            self._lease.reject(delay)

    def extend(self, limit: float | None = None) -> None:
        """Restarts the time for the acknowledgement: `limit` seconds from now, by default the `ack_timeout`."""
        checks.options({"limit": limit}, {"limit": checks.seconds(0.001)})
        if self._lease is not None:
            self._lease.extend(limit)

    def __repr__(self) -> str:
        return f"<Message {self.id} on {self.topic!r}, {len(self.payload)} bytes>"


def encode(topic: str, payload: Payload, options: PublishOptions) -> bytes:
    """Checks a message, and returns it as an element of a PublishBatch. Joined elements are a batch."""
    if type(topic) is not str or not topic.isascii():
        checks.text("the topic", topic)
    if type(payload) is not bytes:
        payload = _to_bytes(payload)
    if not options:
        # Creating a message of protobuf takes several times as long.
        name = topic.encode()
        if len(name) + len(payload) < _SHORT_BYTES:
            start = _FIRST_HEADS[len(name)] + name + _SECOND_HEADS[len(payload)]
            return _FIRST_HEADS[len(start) + len(payload)] + start + payload
    checks.options(options, PUBLISH_RULES)
    body = pb.PublishRequest(
        topic=topic,
        payload=payload,
        content_type=options.get("content_type"),
        correlation_id=options.get("correlation_id"),
        headers=dict(options.get("headers") or {}),
        retain=bool(options.get("retain")),
        ttl_ms=checks.milliseconds(options.get("ttl")),
    ).SerializeToString()
    return _head(1, len(body)) + body


def _to_bytes(payload: object) -> bytes:
    if isinstance(payload, str):
        checks.text("the payload", payload)
        return payload.encode()
    if isinstance(payload, bytes | bytearray | memoryview):
        return bytes(payload)
    raise checks.wrong_type("the payload", payload, "bytes or a str; encode other values, for example with json.dumps")


def _head(field: int, size: int) -> bytes:
    """Returns the tag of a field with a length, followed by that as a varint."""
    head = bytearray([field << 3 | 2])
    while size >= 0x80:
        head.append(size & 0x7F | 0x80)
        size >>= 7
    head.append(size)
    return bytes(head)


# Field 1 is the topic of a request, and a request of a batch. Field 2 is the payload. Their heads add up to 6 bytes.
_SHORT_BYTES = 4096
_FIRST_HEADS = [_head(1, size) for size in range(_SHORT_BYTES + 6)]
_SECOND_HEADS = [_head(2, size) for size in range(_SHORT_BYTES)]
