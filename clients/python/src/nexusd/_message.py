"""Messages as they are published and received."""

import json
import time as clock
import traceback
import uuid
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any, Literal, Protocol

from . import _checks as checks
from ._job_options import headers_of, new_resend_id
from ._options import PUBLISH_RULES, PublishOptions
from .generated import sidecar_pb2 as pb

Payload = bytes | bytearray | memoryview | str

REPLY_DEADLINE = "reply-deadline"
DEADLINE_DIGITS = 14
_MAX_ERROR_BYTES = 1024

# The options that are fields of a request under the same name.
_PLAIN_OPTIONS = frozenset(("content_type", "correlation_id", "retain", "require_job"))

Outcome = Literal["acknowledged", "rejected", "given_up", "postponed"]


@dataclass(frozen=True, slots=True)
class NodeReceipt:
    """What became of a message on one node."""

    node_id: str
    node_name: str
    outcome: str
    """`delivered`, `dropped` (a subscriber will not get it), `unreachable` or `timed-out`."""
    subscribers: int
    dropped: int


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
    nodes: tuple[NodeReceipt, ...] = ()
    """The outcome on each node with receivers; only with `await_delivery`."""
    copies: int = 0
    """The nodes that had the job when it was confirmed, 1 or 2; 0 for other messages."""
    missed_groups: tuple[str, ...] = ()
    """The groups, as name/filter, that did not get the message because they are full."""
    duplicate: bool = False
    """Whether an earlier publish has made this job already. `message_id` is then the id of that one."""
    disks: int = 0
    """The data directories that had the job when it was confirmed, from 0 to 2."""


_NODE_OUTCOMES = {
    pb.RECEIPT_DELIVERED: "delivered",
    pb.RECEIPT_DROPPED: "dropped",
    pb.RECEIPT_UNREACHABLE: "unreachable",
}


def _node_receipt(node: pb.NodeReceipt) -> NodeReceipt:
    outcome = _NODE_OUTCOMES.get(node.outcome, "timed-out")
    return NodeReceipt(node.node_id, node.node_name, outcome, node.subscribers, node.dropped)


def receipt_of(answer: pb.PublishResponse) -> Receipt:
    # Iterating over an empty field of protobuf is slow.
    nodes, missed = answer.receipts, answer.missed_groups
    return Receipt(
        answer.message_id,
        answer.subscriber_count,
        answer.subscribers_waiting,
        answer.subscribers_dropped,
        tuple(map(_node_receipt, nodes)) if nodes else (),
        answer.copies,
        tuple(missed) if missed else (),
        answer.duplicate,
        answer.disks,
    )


class Lease(Protocol):
    """The outstanding delivery of a message that has to be acknowledged."""

    outcome: Outcome | None

    def settle(self, outcome: Outcome, delay_s: float | None, waits: bool = True, error: str = "") -> None: ...

    def extend(self, limit_s: float | None) -> None: ...

    def is_cancelled(self) -> bool: ...

    def set_result(self, value: object, content_type: str) -> str: ...

    def set_progress(self, value: object) -> None: ...


class _RecordingLease:
    outcome: Outcome | None = None

    def settle(self, outcome: Outcome, delay_s: float | None, waits: bool = True, error: str = "") -> None:
        self.outcome = self.outcome or outcome

    def extend(self, limit_s: float | None) -> None:
        """There is no time limit."""

    def is_cancelled(self) -> bool:
        return False

    def set_result(self, value: object, content_type: str) -> str:
        return ""

    def set_progress(self, value: object) -> None:
        """Nobody reads it."""


class Message:
    """A message that was received. The test of a handler creates one, and finds in `outcome` what that has reported."""

    __slots__ = ("_lease", "_raw")

    def __init__(
        self,
        topic: str | pb.Message,
        payload: Payload = b"",
        *,
        headers: Mapping[str, str] | None = None,
        content_type: str = "",
        correlation_id: str = "",
        retained: bool = False,
        delivery_count: int = 1,
    ) -> None:
        self._lease: Lease | None = _RecordingLease()
        self._raw = (
            topic
            if isinstance(topic, pb.Message)
            else pb.Message(
                message_id=str(uuid.uuid4()),
                timestamp_ms=clock.time_ns() // 1_000_000,
                topic=topic,
                payload=checks.payload("the payload", payload),
                headers=dict(headers or {}),
                content_type=content_type,
                correlation_id=correlation_id,
                retained=retained,
                delivery_count=delivery_count,
            )
        )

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
        headers = self._raw.headers
        return {name: headers[name] for name in headers}

    @property
    def time(self) -> datetime:
        """When it was published."""
        return datetime.fromtimestamp(self._raw.timestamp_ms / 1000, UTC)

    @property
    def deadline(self) -> datetime | None:
        """When the sender of a request stops waiting, by its own clock. None if it has not stated that."""
        text = self._raw.headers.get(REPLY_DEADLINE, "")
        if not (text.isascii() and text.isdigit() and len(text) <= DEADLINE_DIGITS):
            return None
        return datetime.fromtimestamp(int(text) / 1000, UTC)

    @property
    def is_abandoned(self) -> bool:
        """Whether the `deadline` has passed, so that nobody waits for the reply."""
        return (deadline := self.deadline) is not None and deadline < datetime.now(UTC)

    @property
    def retained(self) -> bool:
        """Whether it is, or was published as, the retained message of its topic."""
        return self._raw.retained

    @property
    def holder(self) -> str:
        """The name of the client that holds this present value; empty for another message."""
        # The id of a present value has this letter at the place of the variant of a UUID.
        return self._raw.headers.get("nexusd-holder", "") if self._raw.message_id[19:20] == "e" else ""

    @property
    def delivery_count(self) -> int:
        """How often an acknowledged subscription has had it, this time included; otherwise 0."""
        return self._raw.delivery_count

    def text(self) -> str:
        return self._raw.payload.decode()

    def json(self) -> Any:  # noqa: ANN401
        """If the error for a payload that is not JSON ends a handler, the message is given up.

        A durable subscription without a dead letter topic delivers it again instead.
        """
        try:
            return json.loads(self._raw.payload)
        except (json.JSONDecodeError, UnicodeDecodeError) as error:
            error._nexusd_unreadable = self.id  # type: ignore[union-attr]
            raise

    @property
    def outcome(self) -> Outcome | None:
        """What was reported about a delivery, or about a message that a test has created."""
        return None if self._lease is None else self._lease.outcome

    def ack(self, *, wait: bool = True, result: Payload | None = None, content_type: str = "") -> None:
        """Acknowledges the message. Only the first outcome counts, and only in an acknowledged subscription.

        Without `wait` it is much faster, but the acknowledgement leaves only when other threads get to run.
        A tracked job keeps the `result` with its `content_type`, and fails if that is above 65,536 bytes.
        """
        if type(wait) is not bool:
            checks.flag("wait", wait)
        if self._lease is None:
            return
        if result is not None and (problem := self._lease.set_result(result, content_type)):
            self._lease.settle("given_up", None, wait, problem)
        else:
            self._lease.settle("acknowledged", None, wait)

    def progress(self, value: object) -> None:
        """States the progress of a tracked job: bytes, a str, or another value as JSON, of up to 1,024 bytes.

        It neither blocks nor raises an error, and has no effect on other messages.
        """
        if self._lease is not None:
            self._lease.set_progress(value)

    def reject(self, delay: float | None = None, *, error: BaseException | str | None = None) -> None:
        """Has the message delivered again after `delay` seconds; by default, a time that grows with each delivery.

        A job and its dead letter keep the `error`.
        """
        checks.options({"delay": delay}, {"delay": checks.duration})
        if self._lease is not None:
            self._lease.settle("rejected", delay, error=error_text(error))

    def postpone(self, delay: float) -> None:
        """Has the message delivered again after `delay` seconds, without using an attempt."""
        checks.duration("delay", delay)
        if self._lease is not None:
            self._lease.settle("postponed", delay)

    @property
    def is_cancelled(self) -> bool:
        """Whether the handler is to stop, because it has reached its time limit or its job is cancelled.

        A handler that has seen its time limit fails, unless it calls `ack`. A cancelled job is done if its handler
        returns, and cancelled if the handler raises an exception or calls `reject`.
        """
        return self._lease is not None and self._lease.is_cancelled()

    def give_up(self) -> None:
        """Makes the message a dead letter at once, because no further delivery could succeed."""
        if self._lease is not None:
            self._lease.settle("given_up", None)

    def extend(self, limit: float | None = None) -> None:
        """Gives the handler at least `limit` seconds from now; by default `time_limit`, or else `ack_timeout`."""
        checks.options({"limit": limit}, {"limit": checks.seconds(0.001)})
        if self._lease is not None:
            self._lease.extend(limit)

    def __repr__(self) -> str:
        return f"<Message {self.id} on {self.topic!r}, {len(self.payload)} bytes>"

    def __reduce__(self) -> tuple[object, ...]:
        """A copy for another process has no lease; the original is still to be acknowledged."""
        return _unpickle, (self._raw.SerializeToString(),)


class Received(Message):
    """A message from a daemon, with a constructor that is fast."""

    __slots__ = ()

    def __init__(self, raw: pb.Message, lease: Lease | None = None) -> None:
        self._raw = raw
        self._lease = lease


def _unpickle(encoded: bytes) -> Message:
    return Received(pb.Message.FromString(encoded))


def error_text(error: BaseException | str | None) -> str:
    """Returns the reason that a rejection carries: the whole characters that fit into the limit."""
    if isinstance(error, BaseException):
        error = "".join(traceback.format_exception_only(error)).strip()
    elif not isinstance(error, str | None):
        raise checks.wrong_type("error", error, "an exception or a str")
    return (error or "").encode(errors="replace")[:_MAX_ERROR_BYTES].decode(errors="ignore")


def is_unreadable(message: Message, error: BaseException) -> bool:
    """Whether the error is that of `json` for this message."""
    return getattr(error, "_nexusd_unreadable", None) == message.id


def encode(
    topic: str, payload: Payload, options: PublishOptions, resends: bool = False, is_checked: bool = False
) -> bytes:
    """Checks a message, and returns it as an element of a PublishBatch. Joined elements are a batch.

    `is_checked` says that the options are known to be valid.
    """
    if type(topic) is not str or not topic.isascii():
        checks.text("the topic", topic)
    if type(payload) is not bytes:
        payload = checks.payload("the payload", payload)
    if not options:
        # Creating a message of protobuf takes several times as long.
        name = topic.encode()
        if len(name) + len(payload) < _SHORT_BYTES:
            start = _FIRST_HEADS[len(name)] + name + _SECOND_HEADS[len(payload)]
            if resends:
                start = _RESEND_ID_HEAD + new_resend_id() + start
            return _FIRST_HEADS[len(start) + len(payload)] + start + payload
    if not is_checked:
        checks.options(options, PUBLISH_RULES)
    request = pb.PublishRequest(topic=topic)
    if resends:
        request.resend_id = new_resend_id().decode()
    for option, value in options.items():
        if value and option in _PLAIN_OPTIONS:
            setattr(request, option, value)
    for header, text in headers_of(options).items():
        request.headers[header] = text
    if ttl_s := options.get("ttl"):
        request.ttl_ms = checks.milliseconds(ttl_s)
    if wait_s := options.get("await_delivery"):
        request.wait_for, request.wait_timeout_ms = pb.WAIT_DELIVERED, checks.milliseconds(wait_s)
    # Protobuf would copy the payload three times.
    size = len(payload)
    start = request.SerializeToString() + (_SECOND_HEADS[size] if size < _SHORT_BYTES else _head(2, size))
    size += len(start)
    return (_FIRST_HEADS[size] if size < _SHORT_BYTES else _head(1, size)) + start + payload


def _head(field: int, size: int) -> bytes:
    """Returns the tag of a field with a length, followed by that as a varint."""
    return bytes([field << 3 | 2]) + varint(size)


def varint(number: int) -> bytes:
    encoded = bytearray()
    while number >= 0x80:
        encoded.append(number & 0x7F | 0x80)
        number >>= 7
    encoded.append(number)
    return bytes(encoded)


# Field 1 is the topic of a request, and a request of a batch. Field 2 is the payload. Their heads add up to 6 bytes.
_SHORT_BYTES = 4096
_RESEND_ID_BYTES = len(new_resend_id())
_RESEND_ID_HEAD = _head(12, _RESEND_ID_BYTES)
_FIRST_HEADS = [_head(1, size) for size in range(_SHORT_BYTES + 6 + len(_RESEND_ID_HEAD) + _RESEND_ID_BYTES)]
_SECOND_HEADS = [_head(2, size) for size in range(_SHORT_BYTES)]
