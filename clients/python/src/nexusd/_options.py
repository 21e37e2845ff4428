"""The keyword arguments of both clients, and their rules. Times are in seconds, and None stands for the default."""

import math
import os
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Literal, TypedDict

from . import _checks as checks
from ._events import Event
from .generated import sidecar_pb2 as pb

Path = str | os.PathLike[str]

_INTEREST_S = 1.0


@dataclass(frozen=True, kw_only=True)
class Tls:
    """Files in PEM with which connections are encrypted. They are read again for each connection."""

    ca_file: Path | None = None
    """The authorities of the daemons; by default those of gRPC."""
    cert_file: Path | None = None
    """The certificate of this application, with its key in `key_file`."""
    key_file: Path | None = None
    server_name: str | None = None
    """The name in the certificates of the daemons, if it is not the host of the address."""


class ClientOptions(TypedDict, total=False):
    tls: Tls | bool | None
    """Encrypts connections. True is the same as `Tls()`."""
    token: str | None
    token_file: Path | None
    """A file with the token, which may change."""
    client_id: str | None
    """The name of the application, for operators."""
    timeout: float | None
    """The longest wait for the answer to a publish, the start of a subscription, or a reply; 30."""
    connect_timeout: float | None
    """The longest wait for one connection; 5."""
    close_timeout: float | None
    """The longest wait for running handlers when closing; 20."""
    max_outbox_messages: int | None
    """The largest number of messages without an answer; 10,000."""
    max_outbox_bytes: int | None
    """Their largest size; 32 MiB."""
    when_outbox_full: Literal["wait", "fail"] | None
    """Whether a further message waits for up to `timeout` (the default), or fails at once."""
    resend_unconfirmed: bool | None
    """Sends messages again whose connection broke before the answer. Subscribers may get them twice.

    A job that reaches the same node again runs once; across nodes that takes `dedup_id`.
    """
    reply_topic: str | None
    """The topic below which replies come; `replies`."""
    tracing: bool | None
    """Whether headers carry the context of OpenTelemetry, if the application has imported it; True."""


class RequestOptions(TypedDict, total=False):
    content_type: str | None
    headers: Mapping[str, str] | None
    ttl: float | None
    """The time after which the message is not delivered any more."""


class _JobFields(TypedDict, total=False):
    correlation_id: str | None
    delay: float | timedelta | None
    """The job starts no earlier than this, at most 366 days from now. The topic must have a consumer group."""
    deliver_at: datetime | None
    """As `delay`, with a time on the clock of the daemon. It needs a time zone."""
    dedup_id: str | None
    """Publishes with this id, topic and principal within the daemon's window, by default five minutes, are one job."""
    order_key: str | None
    """The jobs with this key run one at a time, in order. It cannot be combined with a delay."""


class JobOptions(RequestOptions, _JobFields, total=False):
    """The options of `publish` that `submit` takes too."""


class PublishOptions(RequestOptions, _JobFields, total=False):
    retain: bool | None
    """Keeps the message for later subscriptions. An empty payload removes the kept one."""
    require_job: bool | None
    """Fails the publish unless the message becomes a job: if its topic has no group of workers, or if one is full."""
    await_delivery: float | None
    """For `publish`: the longest wait until each receiver has the message. `nodes` of the receipt has the outcome."""


class SubscribeOptions(TypedDict, total=False):
    group: str | None
    """Each message goes to one of the subscriptions with the same group and filter."""
    durable: str | None
    """A name by which a later process continues, on any node, after the last message that this one has processed."""
    retained: bool | None
    """The retained message of each topic comes first."""
    concurrency: int | None
    """The number of messages that are processed at a time; 1, which keeps their order."""
    await_interest: float | None
    """The longest wait until all nodes know the subscription; 1."""
    max_queued: int | None
    """The limit of the queue in the daemon."""
    when_full: Literal["drop-oldest", "drop-newest", "block"] | None
    on_event: Callable[[Event], object] | None
    """Gets events in order with the messages. Without it, losses are logged."""
    acknowledge: bool | None
    """Messages are delivered until they are acknowledged. The following options need it."""
    ack_timeout: float | None
    """The lease, which the client renews; 30. If it is set, it is also the default of `time_limit`. 0 for none."""
    time_limit: float | None
    """The time after which a handler is cancelled and its attempt fails. 0 for none.

    By default it is an hour, after which the job is kept as failed.
    """
    auto_extend: float | None
    """Makes the time limit at least this time and one lease."""
    max_in_flight: int | None
    max_deliveries: int | None
    dead_letter_topic: str | None
    """Gets the messages whose last delivery has failed, or that were given up."""
    send_errors: bool | None
    """Whether the exception of a handler is sent with its rejection, for operators and dead letters; True."""


def _tls(name: str, value: object) -> None:
    if isinstance(value, Tls):
        files = dict.fromkeys(("ca_file", "cert_file", "key_file"), checks.path)
        checks.options(vars(value), {**files, "server_name": checks.text})
        if (value.cert_file is None) != (value.key_file is None):
            raise ValueError("only one of cert_file and key_file is set; set both, or neither")
    elif not isinstance(value, bool):
        raise checks.wrong_type(name, value, "a nexusd.Tls, or True")


def _name(name: str, value: object) -> None:
    checks.text(name, value)
    if not value:
        raise ValueError(f"{name} is empty; pass a name, or None")


CLIENT_RULES: dict[str, checks.Rule] = {
    "tls": _tls,
    "token": checks.text,
    "token_file": checks.path,
    "client_id": checks.text,
    "timeout": checks.seconds(0.001, math.inf),
    "connect_timeout": checks.seconds(0.001, 3600),
    "close_timeout": checks.limit,
    "max_outbox_messages": checks.integer(1),
    "max_outbox_bytes": checks.integer(1, 2**63),
    "when_outbox_full": checks.one_of("wait", "fail"),
    "resend_unconfirmed": checks.flag,
    "reply_topic": checks.text,
    "tracing": checks.flag,
}

REQUEST_RULES: dict[str, checks.Rule] = {
    "content_type": checks.text,
    "headers": checks.texts_by_name,
    "ttl": checks.duration,
}

JOB_RULES: dict[str, checks.Rule] = {
    **REQUEST_RULES,
    "correlation_id": checks.text,
    "delay": checks.delay,
    "deliver_at": checks.aware_time,
    "dedup_id": checks.text,
    "order_key": checks.text,
}

PUBLISH_RULES: dict[str, checks.Rule] = {
    **JOB_RULES,
    "retain": checks.flag,
    "require_job": checks.flag,
    "await_delivery": checks.seconds(0.001, 600),
}

_POLICIES = {
    "drop-oldest": pb.BACKPRESSURE_DROP_OLDEST,
    "drop-newest": pb.BACKPRESSURE_DROP_NEWEST,
    "block": pb.BACKPRESSURE_BLOCK,
}

_ACKNOWLEDGE_RULES: dict[str, checks.Rule] = {
    "ack_timeout": checks.duration,
    "time_limit": checks.limit,
    "auto_extend": checks.limit,
    "max_in_flight": checks.integer(1, 10_000),
    "max_deliveries": checks.integer(0),
    "dead_letter_topic": checks.text,
    "send_errors": checks.flag,
}

_SUBSCRIBE_RULES: dict[str, checks.Rule] = {
    "group": checks.text,
    "durable": _name,
    "retained": checks.flag,
    "concurrency": checks.integer(1, 10_000),
    "await_interest": checks.seconds(0, 60),
    "max_queued": checks.integer(0),
    "when_full": checks.one_of(*_POLICIES),
    "on_event": checks.plain_function,
    "acknowledge": checks.flag,
    **_ACKNOWLEDGE_RULES,
}


def subscribe_request(filters: object, options: SubscribeOptions, client_id: str) -> pb.SubscribeRequest:
    checks.options(options, _SUBSCRIBE_RULES)
    interest_s = options.get("await_interest")
    request = pb.SubscribeRequest(
        topics=checks.texts("filters", filters),
        client_id=client_id,
        group=options.get("group"),
        durable=options.get("durable"),
        receive_retained=bool(options.get("retained")),
        max_buffer_size=options.get("max_queued"),
        backpressure=_POLICIES.get(options.get("when_full") or ""),
        await_interest_ms=checks.milliseconds(_INTEREST_S if interest_s is None else interest_s),
        accept_batches=True,
        accept_positions=True,
    )
    if not options.get("acknowledge"):
        for name in _ACKNOWLEDGE_RULES:
            if options.get(name) is not None:
                raise ValueError(f"{name} has no effect without acknowledgements; add acknowledge=True")
        if not request.durable:
            return request
        # The client acknowledges what the application has processed, however long that takes.
        request.ack_timeout_ms = 0
    request.ack_mode = pb.ACK_EXPLICIT
    request.claims_jobs = bool(request.group)
    request.concurrency = options.get("concurrency") or 1
    request.max_in_flight = options.get("max_in_flight") or 0
    request.max_deliveries = options.get("max_deliveries") or 0
    request.dead_letter_topic = options.get("dead_letter_topic") or ""
    if options.get("ack_timeout") is not None:
        request.ack_timeout_ms = checks.milliseconds(options.get("ack_timeout"))
    return request
