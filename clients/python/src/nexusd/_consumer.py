"""The life of a subscription in the application: its start, its handlers and its end."""

import asyncio
import inspect
import logging
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from time import monotonic

from . import _log, _tracing
from ._connector import Connector
from ._deliveries import Deliveries
from ._delivery import Delivery
from ._errors import ClosedError, UnavailableError, fresh
from ._feed import Feed
from ._inbox import Inbox
from ._message import Message, Outcome, error_text, is_unreadable
from ._options import SubscribeOptions
from ._replies import Replies
from ._waiting import Latch, Signal, Steps, run, start_closing
from .generated import sidecar_pb2 as pb

log = logging.getLogger("nexusd")

_UNSUBSCRIBE_S = 2.0

# The time that workers without a message get to end, also after the limit.
_IDLE_END_S = 0.05

# The time for the last calls when handlers have used up the limit.
LAST_CALL_S = 0.2

# The number of deliveries after which a loop that has reported none is taken for one that never will.
_MAX_PASSED = 10

# The subscription whose handler is the caller, and the delivery whose loop it is.
_handling: ContextVar[Consumer | None] = ContextVar("nexusd_handling", default=None)
_stepping: ContextVar[Message | None] = ContextVar("nexusd_stepping", default=None)


class Consumer:
    """What the subscriptions of both clients have in common."""

    def __init__(
        self,
        connector: Connector,
        request: pb.SubscribeRequest,
        options: SubscribeOptions,
        on_closed: Callable[[Consumer], None],
    ) -> None:
        self.filters = tuple(request.topics)
        self.concurrency = options.get("concurrency") or 1
        name = ", ".join(self.filters)
        self._deliveries = Deliveries(name, request, options) if request.ack_mode == pb.ACK_EXPLICIT else None
        self._is_implicit = self._deliveries is not None and self._deliveries.is_implicit
        # With implicit acknowledgements, the message that a loop or `receive` has returned last.
        self._taken: Message | None = None
        self.is_acknowledged = self._deliveries is not None
        self.inbox = self._deliveries or Inbox(name, options.get("on_event"))
        # Those of a responder. It handles the requests that it has received when it closes, since nobody else would.
        self.replies: Replies | None = None
        self.has_handler = False
        self.reports_discards = True
        # The thread or task that reads a subscription without a handler.
        self._reader: object = None
        self._is_draining = False
        self.on_overdue: Callable[[], object] = lambda: None
        self.closed = Latch()
        self._sends_errors = options.get("send_errors") is not False
        # A durable subscription has no failed state, so giving up without a dead letter would drop the message.
        self._has_only_copy = bool(request.durable) and not request.dead_letter_topic
        self._connector = connector
        self._interest_s = request.await_interest_ms / 1000
        self._on_closed = on_closed
        self._workers = 0
        # The deliveries that loops have passed over; None once they have reported one.
        self._passed: int | None = 0
        self._idle = Signal(self.inbox.lock)
        self._closing = Latch()
        self.feed = Feed(connector, request, self.inbox)

    def begin(self, timeout_s: float) -> Steps[None]:
        """Waits until the daemon knows the subscription. Otherwise, also after a cancellation, it is closed."""
        has_begun = False
        try:
            limit_s = timeout_s + self._interest_s
            if not (yield from self.feed.begun.wait(monotonic() + limit_s)):
                reason = self._connector.explain()
                raise UnavailableError(f"the subscription did not begin within {limit_s:g} s; {reason}")
            if not self.feed.id:
                raise fresh(self.feed.failure or ClosedError("the client is closed"))
            has_begun = True
        finally:
            if not has_begun:
                self.begin_closing(monotonic() + _UNSUBSCRIBE_S)

    def check_readable(self) -> None:
        if self.has_handler:
            raise RuntimeError("the handler gets the messages of this subscription; subscribe without one to read them")
        self._reader = _caller()
        self._acknowledge_taken()
        if self._deliveries is not None:
            self._deliveries.on_asked(self._reader)

    def received(self, message: Message) -> Message:
        """Notes a message that `receive` returns."""
        if self._deliveries is not None:
            self._deliveries.on_received(message, _caller())
        return self.taken(message)

    def taken(self, message: Message) -> Message:
        """Notes a message that counts as processed when the application asks for the next one."""
        if self._is_implicit:
            self._taken = message
        return message

    def _acknowledge_taken(self) -> None:
        message, self._taken = self._taken, None
        if message is not None and self._deliveries is not None:
            self._deliveries.acknowledge(message)

    def expect_workers(self) -> None:
        self.has_handler = True
        self._workers = self.concurrency

    def enter_worker(self) -> None:
        _handling.set(self)

    def leave_worker(self) -> bool:
        """Returns whether it was the last one."""
        with self.inbox.lock:
            self._workers -= 1
            self._idle.wake_all()
            is_last = self._workers == 0
        if is_last:
            self.begin_closing(monotonic() + _UNSUBSCRIBE_S)
        return is_last

    def hold(self, message: Message, stop: Callable[[Delivery], object] | None = None) -> None:
        if self._deliveries is not None:
            self._deliveries.hold(message, stop)
            _stepping.set(message)

    def finish(self, message: Message, outcome: Outcome | None, error: str = "") -> None:
        """Ends the work on a message. Without an outcome it was interrupted, and the message has to come again."""
        if self._deliveries is not None:
            self._deliveries.finish(message, outcome if self._is_implicit else outcome or "rejected", error)

    def complete(self, message: Message, result: object) -> None:
        """Ends the work of a handler that has returned."""
        if result is not None and message._lease is not None and (problem := message._lease.set_result(result, "")):
            self.finish(message, "given_up", problem)
        else:
            self.finish(message, "acknowledged")

    @contextmanager
    def step(self, message: Message) -> Iterator[None]:
        """One step of a loop over deliveries. Its normal end acknowledges only for a name without `acknowledge`."""
        outcome: Outcome | None = None
        error = ""
        self.hold(self.taken(message))
        try:
            yield
            if self._is_implicit:
                outcome = "acknowledged"
            elif message.outcome is None and not _is_job_cancelled(message):
                error = "the loop has passed over it without ack()"
                _log.warn("the loop has passed over message %s without ack(), so it is delivered again", message.id)
        finally:
            if message.outcome is not None:
                self._passed = None
            self.finish(message, outcome, error)
        if error and self._passed is not None:
            self._passed += 1
            if self._passed >= _MAX_PASSED:
                raise RuntimeError(
                    f"the loop over {self.inbox.name} has reported none of its first {_MAX_PASSED} deliveries;"
                    " call message.ack() when the work is done, and message.reject() when it has failed"
                )

    def fail(self, message: Message, error: BaseException) -> None:
        """Ends the work of a handler that has raised an error. The report comes first, since a logger may block."""
        text = error_text(error) if self._sends_errors else ""
        gives_up = is_unreadable(message, error) and not self._has_only_copy
        self.finish(message, "given_up" if gives_up else "rejected", text)
        if not _is_job_cancelled(message):
            log.error("the handler of %r has failed for message %s", message.topic, message.id, exc_info=error)

    def is_read_by_caller(self) -> bool:
        """Whether a drain needs the calling code to read on."""
        is_read = self._is_draining and not self.has_handler and not self.closed.is_set
        return is_read and self._reader in (None, _caller())

    def waits_for_caller(self) -> bool:
        """Whether closing waits for the calling code, which therefore cannot wait for it."""
        if _handling.get() is self:
            return self._workers > 0
        if self.is_read_by_caller():
            return True
        step = _stepping.get()
        return step is not None and self._deliveries is not None and self._deliveries.is_held(step)

    def close(self, timeout_s: float, always_waits: bool, drains: bool = False) -> Steps[None]:
        deadline = monotonic() + timeout_s
        self.begin_closing(deadline, drains)
        if always_waits or not self.waits_for_caller():
            yield from self.closed.wait(deadline + 2 * LAST_CALL_S)

    def wait(self) -> Steps[None]:
        yield from self.feed.ended.wait()
        if self.has_handler or self._closing.is_set:
            yield from self.closed.wait()
        if self.feed.failure is not None:
            raise fresh(self.feed.failure)

    def begin_closing(self, deadline: float, drains: bool = False) -> None:
        if self._closing.set():
            self._is_draining = drains and not self.is_acknowledged
            if self.is_acknowledged or not (self.replies or drains):
                self.inbox.stop(self.feed.failure or ClosedError("the subscription is closed"))
            is_reader_done = self._reader == _caller() and sys.exc_info()[1] is None
            start_closing(lambda: self._close(deadline, is_reader_done))

    def _close(self, deadline: float, is_reader_done: bool) -> None:
        deliveries = self._deliveries
        if deliveries is None:
            if self._is_draining:
                self.feed.drain(deadline)
                if not self.feed.ended.is_set and monotonic() >= deadline:
                    self.inbox.stop(ClosedError("the subscription is closed"))
            self.feed.close(self._call_deadline(deadline))
            self.inbox.end(ClosedError("the subscription is closed"))
            if self._is_draining and not self.has_handler:
                self.inbox.await_empty(deadline)
        is_idle = self._idle.block(lambda: self._workers == 0, max(deadline, monotonic() + _IDLE_END_S))
        if not is_idle or not (deliveries is None or deliveries.await_held(deadline)):
            _log.warn("a handler for %s was still running at the time limit of close", self.inbox.name)
            self.on_overdue()
        elif is_reader_done:
            self._acknowledge_taken()
        if self.replies is not None:
            self.replies.await_answers(deadline)
        self.inbox.stop(ClosedError("the subscription is closed"))
        if deliveries is not None:
            # The daemon gives what is not acknowledged at the end of the subscription to others.
            last_deadline = self._call_deadline(deadline)
            deliveries.close_reports(last_deadline)
            self.feed.close(last_deadline)
        elif self.reports_discards and (discarded := self.inbox.discarded):
            self._connector.statistics.dropped += discarded
            remedy = "give drain more time" if self._is_draining else "call drain to handle them first"
            _log.warn("closing has discarded %d received messages for %s; %s", discarded, self.inbox.name, remedy)
        _log.flush()
        self._on_closed(self)
        self.closed.set()

    def await_reports(self) -> None:
        if self._deliveries is not None:
            self._deliveries.await_written()

    def await_closed(self, deadline: float) -> None:
        run(self.closed.wait(deadline + 2 * LAST_CALL_S))

    @staticmethod
    def _call_deadline(deadline: float) -> float:
        now = monotonic()
        return min(now + _UNSUBSCRIBE_S, max(deadline, now + LAST_CALL_S))


def _is_job_cancelled(message: Message) -> bool:
    return isinstance(message._lease, Delivery) and message._lease.is_job_cancelled


def _caller() -> object:
    loop = asyncio._get_running_loop()
    return threading.get_ident() if loop is None else asyncio.current_task(loop)


def check_result(result: object) -> None:
    """Refuses what a handler returns in place of doing its work."""
    if inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
        if inspect.iscoroutine(result):
            result.close()
        raise TypeError(
            f"the handler has returned a {type(result).__name__}, which nobody runs, so its work is not done;"
            " await it in a handler of AsyncClient, and do not yield in a handler"
        )


def enter_trace(message: Message) -> Callable[[], None] | None:
    """Continues the trace of a message. Returns the function that ends this."""
    if message._raw.headers:
        return _tracing.enter(message.headers)
    return None
