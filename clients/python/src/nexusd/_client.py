"""The client whose methods block."""

from __future__ import annotations

import math
import sys
from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from concurrent.futures import Future
from datetime import timedelta
from time import monotonic
from typing import TYPE_CHECKING

from . import _backlog, _retained, _tracing
from . import _checks as checks
from ._backlog import Backlog
from ._consumer import Consumer, check_result, enter_trace
from ._core import Core
from ._errors import ClosedError, NexusdError
from ._job_options import tracked
from ._job_state import JobOutput, JobState
from ._message import Message, Payload, Receipt, encode
from ._options import ClientOptions, JobOptions, PublishOptions, RequestOptions, SubscribeOptions
from ._outbox import Place
from ._presence import Presence
from ._replies import REPLY_TO, Replies
from ._retained import Change, RetainedMap
from ._status import ConnectionState, Statistics
from ._waiting import run, start_thread

if TYPE_CHECKING:
    from typing import Self, Unpack


class Client:
    """The connection of an application to its daemon, for any number of threads.

    It connects when it is first used, and again whenever the connection is lost. An address is `host:port` or
    `unix:/path`. The default is the variable NEXUSD_ADDRESS, or else `localhost:5672`.
    """

    def __init__(self, addresses: str | Sequence[str] | None = None, **options: Unpack[ClientOptions]) -> None:
        self._core = Core(addresses, options)
        self._outbox = self._core.outbox

    @property
    def connection(self) -> ConnectionState:
        """The state for a readiness probe. From the first look on, the client stays connected also while it is idle."""
        return self._core.connection()

    @property
    def statistics(self) -> Statistics:
        return self._core.statistics()

    def publish(self, topic: str, payload: Payload, **options: Unpack[PublishOptions]) -> Receipt:
        """Publishes a message, and returns when the daemon has accepted it."""
        return run(self._core.publish(topic, payload, options))

    def enqueue(self, topic: str, payload: Payload, **options: Unpack[PublishOptions]) -> PendingPublish:
        """As `publish`, but waits only for room in the outbox. This is the fast way."""
        is_plain = not options and _tracing.MODULE not in sys.modules
        element = (encode if is_plain else self._core.encode_enqueued)(topic, payload, options)
        return PendingPublish(self._outbox.offer(element) or run(self._outbox.add(element)))

    def flush(self) -> None:
        """Waits for the enqueued messages, and raises the first failure among them since the last call."""
        run(self._outbox.flush())

    def subscribe(
        self,
        filters: str | Sequence[str],
        handler: Callable[[Message], object] | None = None,
        **options: Unpack[SubscribeOptions],
    ) -> Subscription:
        """Returns when the daemon knows the subscription. A handler runs on `concurrency` threads of its own."""
        if handler is not None:
            checks.plain_function("the handler", handler)
        consumer = run(self._core.subscribe(filters, options, handler is not None))
        if handler is not None:
            _serve(consumer, handler, self._core.traces)
        return Subscription(self._core, consumer)

    def request(
        self, topic: str, payload: Payload, *, timeout: float | None = None, **options: Unpack[RequestOptions]
    ) -> Message:
        """Publishes a request, and returns the first reply."""
        return run(self._core.request(topic, payload, timeout, options))

    def respond(
        self,
        filters: str | Sequence[str],
        responder: Callable[[Message], Payload | None],
        **options: Unpack[SubscribeOptions],
    ) -> Subscription:
        """Answers requests with what the responder returns. Its exception fails the request."""
        checks.plain_function("the responder", responder)
        replies = Replies(self._outbox)

        def answer(request: Message) -> None:
            if REPLY_TO in request._raw.headers:
                outcome: Payload | Exception | None
                try:
                    outcome = responder(request)
                except Exception as error:
                    outcome = error
                run(replies.send(request, outcome))

        consumer = run(self._core.subscribe(filters, options, True))
        consumer.replies = replies
        _serve(consumer, answer, self._core.traces)
        return Subscription(self._core, consumer)

    def submit(
        self,
        topic: str,
        payload: Payload,
        *,
        keep: float | timedelta | None = None,
        group: str | None = None,
        **options: Unpack[JobOptions],
    ) -> Job:
        """Publishes a tracked job. Its outcome is kept for `keep` after its end: a day by default, and 14 at most.

        If the topic has several groups, `group` names the one whose job is tracked.
        """
        return Job(self._core, run(self._core.publish(topic, payload, tracked(options, keep, group))))

    def job(self, job_id: str) -> JobState:
        """Returns the state of a tracked job, or raises JobNotFoundError."""
        return run(self._core.jobs.ask("GetJob", job_id))

    def watch_job(self, job_id: str) -> Generator[JobState]:
        """Yields the present state of a tracked job and its changes, until it has ended or failed.

        A slow reader gets only the latest state.
        """
        with self._core.jobs.watch(job_id) as watch:
            while not watch.is_over:
                yield run(watch.next())

    def job_result(self, job_id: str, timeout: float | None = None) -> JobOutput:
        """Waits for the result of a tracked job. Raises JobFailedError, JobNotFoundError or TimeoutError."""
        return run(self._core.jobs.result(job_id, timeout))

    def cancel(self, job_id: str) -> JobState:
        """Cancels a tracked job. Returns its state: `cancelled`, one with `stopping`, or the one it had ended in."""
        return run(self._core.jobs.ask("CancelJob", job_id))

    def get_backlog(self, group: str, topic_filter: str) -> Backlog:
        """Counts the jobs of a group in the mesh. It needs the right of a worker of that group."""
        return run(_backlog.ask(self._core.standing, "GetBacklog", group, topic_filter))

    def purge_backlog(self, group: str, topic_filter: str) -> Backlog:
        """Deletes the waiting and the delayed jobs of a group, and returns the counts from before."""
        return run(_backlog.ask(self._core.standing, "PurgeBacklog", group, topic_filter))

    def get_retained(self, topic: str) -> Message | None:
        """Returns the retained message of a topic, or None if the mesh has none."""
        return run(_retained.get(self._core.standing, topic))

    def list_retained(self, topic_filter: str, *, after: str = "", limit: int | None = None) -> list[Message]:
        """Returns retained messages in the order of their topics. `after` is the last topic of the previous page."""
        return run(_retained.list_all(self._core.standing, topic_filter, after, limit))

    def watch_retained(self, topic_filter: str, on_change: Callable[[Change], object] | None = None) -> RetainedMap:
        """Loads retained messages into a map that follows their changes.

        `on_change` gets the current values, `caught_up`, and then each change. It runs on a thread of the map.
        """
        if on_change is not None:
            checks.plain_function("on_change", on_change)
        values = RetainedMap(self._core.standing, topic_filter, on_change)
        run(values._load())
        return values

    def announce(
        self, topic: str, payload: Payload, *, content_type: str = "", headers: Mapping[str, str] | None = None
    ) -> Presence:
        """Sets a retained message that lasts as long as this client is connected."""
        hold = self._core.hold(topic)
        run(hold.set(payload, content_type, headers))
        return Presence(hold)

    def close(self, timeout: float | None = None) -> None:
        """Ends all subscriptions, lets running handlers finish, sends the outbox, and disconnects.

        Called by a handler, or by a loop that has a delivery, it returns at once and completes after that work.
        """
        run(self._core.close(timeout, always_waits=False))

    def drain(self, timeout: float | None = None) -> None:
        """As `close`, after the messages that were received or wait in the daemon have been handled or read."""
        run(self._core.close(timeout, always_waits=False, drains=True))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        run(self._core.close(None, always_waits=True))


class Job:
    """A tracked job that was submitted. Its `id` serves any process of the same principal."""

    __slots__ = ("_core", "id", "receipt")

    def __init__(self, core: Core, receipt: Receipt) -> None:
        self._core = core
        self.id = receipt.message_id
        self.receipt = receipt

    def result(self, timeout: float | None = None) -> JobOutput:
        """As `Client.job_result`."""
        return run(self._core.jobs.result(self.id, timeout))

    def __repr__(self) -> str:
        return f"<Job {self.id}>"


class PendingPublish:
    """An enqueued message."""

    __slots__ = ("_place",)

    def __init__(self, place: Place) -> None:
        self._place = place

    def done(self) -> bool:
        return self._place[0].is_done

    def result(self) -> Receipt:
        """Waits for the outcome, which comes within the `timeout` of the client, and returns or raises it."""
        batch, index = self._place
        run(batch.wait(math.inf))
        return batch.receipt(index)


class Subscription:
    """Messages for a loop or for `receive`. What the application does not take waits in the daemon."""

    def __init__(self, core: Core, consumer: Consumer) -> None:
        self._core = core
        self._consumer = consumer

    @property
    def id(self) -> str:
        return self._consumer.feed.id

    def __iter__(self) -> Iterator[Message]:
        """Ends when the subscription is closed. A delivery without `ack` is delivered again."""
        consumer = self._consumer
        consumer.check_readable()
        for message in _messages(consumer):
            if consumer.is_acknowledged:
                with consumer.step(message):
                    yield message
            else:
                yield message

    def receive(self, timeout: float | None = None) -> Message:
        """Returns the next message, or raises TimeoutError. A delivery needs `ack` or `reject`."""
        self._consumer.check_readable()
        if timeout is not None:
            checks.limit("timeout", timeout)
        inbox = self._consumer.inbox
        message = inbox.poll() or run(inbox.take(math.inf if timeout is None else monotonic() + timeout))
        if message is None:
            raise TimeoutError(f"no message for {self._consumer.inbox.name} within {timeout} s")
        return self._consumer.received(message)

    def wait(self) -> None:
        """Returns when the subscription is closed. Raises the reason if the daemon has ended it."""
        run(self._consumer.wait())

    def close(self, timeout: float | None = None) -> None:
        """Ends the subscription as `Client.close` does."""
        run(self._consumer.close(self._core.close_timeout_s(timeout), always_waits=False))

    def drain(self, timeout: float | None = None) -> None:
        """Takes no new message, and ends after the backlog. The code that reads it does not wait here, and reads on."""
        run(self._consumer.close(self._core.close_timeout_s(timeout), always_waits=False, drains=True))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        run(self._consumer.close(self._core.close_timeout_s(None), always_waits=True))


def _messages(consumer: Consumer) -> Iterator[Message]:
    inbox = consumer.inbox
    try:
        while message := inbox.poll() or run(inbox.take()):
            yield message
    except ClosedError:
        return


def _serve(consumer: Consumer, handler: Callable[[Message], object], traces: bool) -> None:
    consumer.expect_workers()
    for _ in range(consumer.concurrency):
        start_thread("handler", lambda: _work(consumer, handler, traces))


def _work(consumer: Consumer, handler: Callable[[Message], object], traces: bool) -> None:
    consumer.enter_worker()
    is_acknowledged = consumer.is_acknowledged
    try:
        for message in _messages(consumer):
            if is_acknowledged:
                consumer.hold(message)
            leave_trace = enter_trace(message) if traces and _tracing.MODULE in sys.modules else None
            try:
                if (result := handler(message)) is not None:
                    if is_acknowledged and isinstance(result, Future):
                        result = result.result()
                    check_result(result)
            except BaseException as error:
                # Also SystemExit, which would end only this thread.
                consumer.fail(message, error)
            else:
                if is_acknowledged:
                    consumer.complete(message, result)
            if leave_trace is not None:
                leave_trace()
    except NexusdError:
        # It was reported as the event Ended.
        pass
    finally:
        consumer.leave_worker()
