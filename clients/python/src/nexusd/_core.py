"""The parts of a client, which are the same for threads and for asyncio."""

import atexit
import dataclasses
import os
import sys
import threading
from time import monotonic

from . import _checks as checks
from . import _host, _inherited_signal, _log, _tracing, _waiting
from ._connector import Connector, parse_addresses
from ._consumer import LAST_CALL_S, Consumer
from ._credentials import Credentials
from ._errors import ClosedError, fresh
from ._filter_hint import filter_hint
from ._message import Message, Payload, Receipt, encode
from ._options import (
    CLIENT_RULES,
    PUBLISH_RULES,
    REQUEST_RULES,
    ClientOptions,
    PublishOptions,
    RequestOptions,
    SubscribeOptions,
    subscribe_request,
)
from ._presence import Hold
from ._publisher import Publisher
from ._receipts import AwaitedPublish
from ._requests import Requests
from ._standing import StandingCalls
from ._status import ConnectionState, Statistics
from ._tracked_jobs import TrackedJobs
from ._waiting import Latch, Steps, new_lock, run, start_closing

_FLUSH_S = 5.0
_LONGEST_CALL_S = 86_400.0

# The longest wait of the first request until all nodes know where its reply goes.
_REPLY_INTEREST_S = 2.0

_open: set[Core] = set()


class Core:
    def __init__(self, addresses: object, options: ClientOptions) -> None:
        checks.options(options, CLIENT_RULES)
        self._timeout_s = options.get("timeout") or 30.0
        close_timeout_s = options.get("close_timeout")
        self._close_timeout_s = 20.0 if close_timeout_s is None else close_timeout_s
        self.traces = options.get("tracing") is not False
        self._client_id = options.get("client_id") or ""
        self._connector = Connector(
            parse_addresses(addresses), Credentials(options), options.get("connect_timeout") or 5
        )
        self._publisher = Publisher(self._connector, options, self._timeout_s)
        self.outbox = self._publisher.outbox
        reply_topic = options.get("reply_topic") or "replies"
        self._requests = Requests(self._connector, self.outbox, reply_topic, self._subscribe_to_replies)
        self.standing = StandingCalls(self._connector, self._timeout_s, self._check_open)
        self.jobs = TrackedJobs(self.standing, self._timeout_s, self._check_open)
        self._lock = new_lock()
        self._consumers: set[Consumer] = set()
        self._closing = Latch()
        self.is_inherited = False
        self._closed = Latch()
        _open.add(self)

    def encode(self, topic: str, payload: Payload, options: PublishOptions) -> bytes:
        """For a message without options and without a trace, `encode` alone is faster."""
        if self.traces and _tracing.MODULE in sys.modules:
            checks.options(options, PUBLISH_RULES)
            if headers := _tracing.with_context(options.get("headers")):
                options = {**options, "headers": headers}
        return encode(topic, payload, options, self.outbox.resends)

    def encode_enqueued(self, topic: str, payload: Payload, options: PublishOptions) -> bytes:
        if options.get("await_delivery") is not None:
            raise ValueError("await_delivery has no effect on enqueue; call publish")
        return self.encode(topic, payload, options)

    def publish(self, topic: str, payload: Payload, options: PublishOptions) -> Steps[Receipt]:
        element = self.encode(topic, payload, options)
        if options.get("await_delivery") is None:
            return self.outbox.publish(element)
        self._check_open()
        return AwaitedPublish(self._connector, element, min(self._timeout_s, _LONGEST_CALL_S)).publish()

    def connection(self) -> ConnectionState:
        try:
            self._check_open()
        except ClosedError as error:
            return ConnectionState(False, "", str(error))
        return self._connector.state()

    def statistics(self) -> Statistics:
        with self.outbox.lock:
            return dataclasses.replace(self._connector.statistics, pending=self.outbox.pending)

    def subscribe(self, filters: object, options: SubscribeOptions, has_handler: bool) -> Steps[Consumer]:
        request = subscribe_request(filters, options, self._client_id)
        for hint in filter(None, map(filter_hint, request.topics)):
            _log.warn("the subscription may get no messages: %s", hint)
        if (options.get("concurrency") or 1) > 1 and not has_handler and not options.get("acknowledge"):
            raise ValueError("concurrency has no effect on a loop without acknowledgements; pass a handler")
        self._check_open()
        with self._lock:
            if self._closing.is_set:
                raise ClosedError("the client is closed")
            consumer = Consumer(self._connector, request, options, self._forget)
            self._consumers.add(consumer)
        yield from consumer.begin(self._timeout_s)
        return consumer

    def request(self, topic: str, payload: Payload, timeout_s: float | None, options: RequestOptions) -> Steps[Message]:
        self._check_open()
        if self.traces and _tracing.MODULE in sys.modules:
            checks.options(options, REQUEST_RULES)
            options = {**options, "headers": _tracing.with_context(options.get("headers"))}
        return self._requests.send(topic, payload, self._timeout_s if timeout_s is None else timeout_s, options)

    def hold(self, topic: str) -> Hold:
        if self._closing.is_set:
            raise ClosedError("the client is closed")
        return Hold(self.standing, topic, self._client_id)

    def close_timeout_s(self, given: float | None) -> float:
        checks.options({"timeout": given}, {"timeout": checks.limit})
        return self._close_timeout_s if given is None else given

    def close(self, timeout_s: float | None, always_waits: bool, drains: bool = False) -> Steps[None]:
        deadline = monotonic() + self.close_timeout_s(timeout_s)
        if self.is_inherited:
            _inherited_signal.on_closing()
        with self._lock:
            consumers = list(self._consumers)
            is_first = self._closing.set()
        if is_first:
            # Watchers should stop sending work to this client before its handlers end.
            self.standing.cancel("Announce")
            for consumer in consumers:
                consumer.begin_closing(deadline, drains)
            start_closing(lambda: self._close(consumers, deadline))
        if not always_waits and any(consumer.is_read_by_caller() for consumer in consumers):
            for consumer in consumers:
                if not consumer.waits_for_caller() and _is_no_handler(consumers):
                    yield from consumer.closed.wait(deadline + 2 * LAST_CALL_S)
        waits = always_waits or not any(consumer.waits_for_caller() for consumer in consumers)
        # The limit of a later call may be shorter than that of the first.
        if waits and not (yield from self._closed.wait(deadline + 4 * LAST_CALL_S)):
            self._disconnect()

    def at_exit(self) -> None:
        """Sends what was enqueued or reported. No thread can be started any more; the daemon ends subscriptions."""
        if self._closing.is_set:
            self._closed.sleep(self._close_timeout_s)
        for consumer in list(self._consumers):
            consumer.await_reports()
        run(self.outbox.answered(monotonic() + _FLUSH_S))
        self._disconnect()

    def after_fork(self) -> None:
        if self._connector.is_used or self.outbox.has_waiting:
            self.outbox.lock = threading.RLock()
            self.outbox.refusal = ClosedError("the client was in use before a fork; create one in each process")
            self.standing.after_fork(self.outbox.refusal)
            self._closing.is_set = self._closed.is_set = self.is_inherited = True
            _open.discard(self)

    def _check_open(self) -> None:
        if self.outbox.refusal is not None:
            raise fresh(self.outbox.refusal)
        _host.prepare()

    def _subscribe_to_replies(self, topic: str, timeout_s: float) -> Consumer:
        # A node that has failed confirms nothing.
        interest_s = min(_REPLY_INTEREST_S, timeout_s / 4)
        # Not among the others, since handlers still make requests while those are closing.
        options: SubscribeOptions = {"await_interest": interest_s, "on_event": lambda _: None}
        replies = Consumer(self._connector, subscribe_request(topic, options, self._client_id), options, self._forget)
        replies.reports_discards = False
        return replies

    def _forget(self, consumer: Consumer) -> None:
        with self._lock:
            self._consumers.discard(consumer)

    def _close(self, consumers: list[Consumer], deadline: float) -> None:
        for consumer in consumers:
            consumer.await_closed(deadline)
        self.outbox.refusal = ClosedError("the client is closed")
        self._requests.close(deadline)
        now = monotonic()
        run(self.outbox.answered(min(now + _FLUSH_S, max(deadline, now + LAST_CALL_S))))
        self._disconnect()

    def _disconnect(self) -> None:
        self.standing.cancel()
        self._publisher.close()
        self._connector.close()
        if not self.is_inherited:
            self.jobs.close()
        _log.flush()
        _open.discard(self)
        self._closed.set()


def _is_no_handler(consumers: list[Consumer]) -> bool:
    return not any(consumer.has_handler and consumer.waits_for_caller() for consumer in consumers)


@atexit.register
def _at_exit() -> None:
    for core in list(_open):
        core.at_exit()


def _before_fork() -> None:
    _inherited_signal.before_fork()
    _host.before_fork()


def _after_fork() -> None:
    _host.after_fork()
    _log.after_fork()
    _waiting.after_fork()
    cores = list(_open)
    for core in cores:
        core.after_fork()
    if any(core.is_inherited for core in cores):
        _inherited_signal.after_fork()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork, after_in_child=_after_fork, after_in_parent=_host.after_fork_in_parent)
