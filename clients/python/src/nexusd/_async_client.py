"""The client for asyncio. Its connection runs on threads, so leases and pings do not depend on the event loop."""

from __future__ import annotations

import asyncio
import contextlib
import math
import sys
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Generator, Mapping, Sequence
from datetime import timedelta
from time import monotonic
from typing import TYPE_CHECKING

from . import _backlog, _retained, _tracing
from . import _checks as checks
from ._async_workers import Turn, Workers
from ._backlog import Backlog
from ._consumer import Consumer
from ._core import Core
from ._errors import ClosedError, NexusdError
from ._inbox import Inbox
from ._job_options import tracked
from ._job_state import JobOutput, JobState
from ._message import Message, Payload, Receipt, encode
from ._options import ClientOptions, JobOptions, PublishOptions, RequestOptions, SubscribeOptions
from ._outbox import Place
from ._presence import AsyncPresence
from ._replies import REPLY_TO, Replies
from ._retained import AsyncRetainedMap, Change
from ._status import ConnectionState, Statistics
from ._waiting import run_async

if TYPE_CHECKING:
    from typing import Self, Unpack

# The number of messages after which a task that never had to wait lets the others run.
_TURN = 512


class AsyncClient:
    """As `Client`, for asyncio. If a call is cancelled, a message that was not sent yet is withdrawn."""

    def __init__(self, addresses: str | Sequence[str] | None = None, **options: Unpack[ClientOptions]) -> None:
        self._core = Core(addresses, options)
        self._outbox = self._core.outbox
        self._enqueued = 0

    @property
    def connection(self) -> ConnectionState:
        """The state for a readiness probe. From the first look on, the client stays connected also while it is idle."""
        return self._core.connection()

    @property
    def statistics(self) -> Statistics:
        return self._core.statistics()

    async def publish(self, topic: str, payload: Payload, **options: Unpack[PublishOptions]) -> Receipt:
        """Publishes a message, and returns when the daemon has accepted it."""
        return await run_async(self._core.publish(topic, payload, options))

    async def enqueue(self, topic: str, payload: Payload, **options: Unpack[PublishOptions]) -> AsyncPendingPublish:
        """As `publish`, but waits only for room in the outbox. This is the fast way."""
        is_plain = not options and _tracing.MODULE not in sys.modules
        element = (encode if is_plain else self._core.encode_enqueued)(topic, payload, options)
        self._enqueued += 1
        if self._enqueued % _TURN == 0:
            await asyncio.sleep(0)
        return AsyncPendingPublish(self._outbox.offer(element) or await run_async(self._outbox.add(element)))

    async def flush(self) -> None:
        """Waits for the enqueued messages, and raises the first failure among them since the last call."""
        await run_async(self._outbox.flush())

    async def subscribe(
        self,
        filters: str | Sequence[str],
        handler: Callable[[Message], object] | None = None,
        **options: Unpack[SubscribeOptions],
    ) -> AsyncSubscription:
        """Returns when the daemon knows the subscription. A handler runs in `concurrency` tasks, and is awaited."""
        if handler is not None:
            checks.function("the handler", handler)
        consumer = await run_async(self._core.subscribe(filters, options, handler is not None))
        if handler is not None:
            Workers(consumer, handler, self._core.traces).start()
        return AsyncSubscription(self._core, consumer)

    async def request(
        self, topic: str, payload: Payload, *, timeout: float | None = None, **options: Unpack[RequestOptions]
    ) -> Message:
        """Publishes a request, and returns the first reply."""
        return await run_async(self._core.request(topic, payload, timeout, options))

    async def respond(
        self,
        filters: str | Sequence[str],
        responder: Callable[[Message], Awaitable[Payload | None] | Payload | None],
        **options: Unpack[SubscribeOptions],
    ) -> AsyncSubscription:
        """Answers requests with what the responder returns. Its exception fails the request."""
        checks.function("the responder", responder)
        replies = Replies(self._outbox)

        async def answer(request: Message) -> None:
            if REPLY_TO in request._raw.headers:
                outcome: Payload | Exception | None
                try:
                    result = responder(request)
                    outcome = await result if isinstance(result, Awaitable) else result
                except Exception as error:
                    outcome = error
                except asyncio.CancelledError:
                    if request.is_cancelled:
                        reason = TimeoutError("the responder has reached its time limit, or its job is cancelled")
                        with contextlib.suppress(NexusdError):
                            await run_async(replies.send(request, reason))
                    raise
                await run_async(replies.send(request, outcome))

        consumer = await run_async(self._core.subscribe(filters, options, True))
        consumer.replies = replies
        Workers(consumer, answer, self._core.traces).start()
        return AsyncSubscription(self._core, consumer)

    async def submit(
        self,
        topic: str,
        payload: Payload,
        *,
        keep: float | timedelta | None = None,
        group: str | None = None,
        **options: Unpack[JobOptions],
    ) -> AsyncJob:
        """Publishes a tracked job. Its outcome is kept for `keep` after its end: a day by default, and 14 at most.

        If the topic has several groups, `group` names the one whose job is tracked.
        """
        return AsyncJob(self._core, await run_async(self._core.publish(topic, payload, tracked(options, keep, group))))

    async def job(self, job_id: str) -> JobState:
        """Returns the state of a tracked job, or raises JobNotFoundError."""
        return await run_async(self._core.jobs.ask("GetJob", job_id))

    async def watch_job(self, job_id: str) -> AsyncGenerator[JobState]:
        """Yields the present state of a tracked job and its changes, until it has ended or failed.

        A slow reader gets only the latest state.
        """
        with self._core.jobs.watch(job_id) as watch:
            while not watch.is_over:
                yield await run_async(watch.next())

    async def job_result(self, job_id: str, timeout: float | None = None) -> JobOutput:
        """Waits for the result of a tracked job. Raises JobFailedError, JobNotFoundError or TimeoutError."""
        return await run_async(self._core.jobs.result(job_id, timeout))

    async def cancel(self, job_id: str) -> JobState:
        """Cancels a tracked job. Returns its state: `cancelled`, one with `stopping`, or the one it had ended in."""
        return await run_async(self._core.jobs.ask("CancelJob", job_id))

    async def get_backlog(self, group: str, topic_filter: str) -> Backlog:
        """Counts the jobs of a group in the mesh. It needs the right of a worker of that group."""
        return await run_async(_backlog.ask(self._core.standing, "GetBacklog", group, topic_filter))

    async def purge_backlog(self, group: str, topic_filter: str) -> Backlog:
        """Deletes the waiting and the delayed jobs of a group, and returns the counts from before."""
        return await run_async(_backlog.ask(self._core.standing, "PurgeBacklog", group, topic_filter))

    async def get_retained(self, topic: str) -> Message | None:
        """Returns the retained message of a topic, or None if the mesh has none."""
        return await run_async(_retained.get(self._core.standing, topic))

    async def list_retained(self, topic_filter: str, *, after: str = "", limit: int | None = None) -> list[Message]:
        """Returns retained messages in the order of their topics. `after` is the last topic of the previous page."""
        return await run_async(_retained.list_all(self._core.standing, topic_filter, after, limit))

    async def watch_retained(
        self, topic_filter: str, on_change: Callable[[Change], object] | None = None
    ) -> AsyncRetainedMap:
        """Loads retained messages into a map that follows their changes.

        `on_change` gets the current values, `caught_up`, and then each change. It may be a coroutine function.
        """
        if on_change is not None:
            checks.function("on_change", on_change)
        values = AsyncRetainedMap(self._core.standing, topic_filter, on_change)
        await run_async(values._load())
        return values

    async def announce(
        self, topic: str, payload: Payload, *, content_type: str = "", headers: Mapping[str, str] | None = None
    ) -> AsyncPresence:
        """Sets a retained message that lasts as long as this client is connected."""
        hold = self._core.hold(topic)
        await run_async(hold.set(payload, content_type, headers))
        return AsyncPresence(hold)

    async def close(self, timeout: float | None = None) -> None:
        """As `Client.close`. Handlers that exceed the time are cancelled."""
        await run_async(self._core.close(timeout, always_waits=False))

    async def drain(self, timeout: float | None = None) -> None:
        """As `close`, after the messages that were received or wait in the daemon have been handled or read."""
        await run_async(self._core.close(timeout, always_waits=False, drains=True))

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await run_async(self._core.close(None, always_waits=True))


class AsyncJob:
    """A tracked job that was submitted. Its `id` serves any process of the same principal."""

    __slots__ = ("_core", "id", "receipt")

    def __init__(self, core: Core, receipt: Receipt) -> None:
        self._core = core
        self.id = receipt.message_id
        self.receipt = receipt

    async def result(self, timeout: float | None = None) -> JobOutput:
        """As `AsyncClient.job_result`."""
        return await run_async(self._core.jobs.result(self.id, timeout))

    def __repr__(self) -> str:
        return f"<AsyncJob {self.id}>"


class AsyncPendingPublish:
    """An enqueued message. Awaiting it returns or raises the outcome."""

    __slots__ = ("_place",)

    def __init__(self, place: Place) -> None:
        self._place = place

    def done(self) -> bool:
        return self._place[0].is_done

    def __await__(self) -> Generator[object, None, Receipt]:
        batch, index = self._place
        yield from run_async(batch.wait(math.inf)).__await__()
        return batch.receipt(index)


class AsyncSubscription:
    """As `Subscription`, for `async for`."""

    def __init__(self, core: Core, consumer: Consumer) -> None:
        self._core = core
        self._consumer = consumer

    @property
    def id(self) -> str:
        return self._consumer.feed.id

    def __aiter__(self) -> AsyncIterator[Message]:
        """Ends when the subscription is closed. A delivery without `ack` is delivered again."""
        self._consumer.check_readable()
        return _Deliveries(self._consumer) if self._consumer.is_acknowledged else _Messages(self._consumer.inbox)

    async def receive(self, timeout: float | None = None) -> Message:
        """Returns the next message, or raises TimeoutError. A delivery needs `ack` or `reject`."""
        self._consumer.check_readable()
        checks.options({"timeout": timeout}, {"timeout": checks.limit})
        message = await run_async(self._consumer.inbox.take(math.inf if timeout is None else monotonic() + timeout))
        if message is None:
            raise TimeoutError(f"no message for {self._consumer.inbox.name} within {timeout} s")
        return self._consumer.received(message)

    async def wait(self) -> None:
        """Returns when the subscription is closed. Raises the reason if the daemon has ended it."""
        await run_async(self._consumer.wait())

    async def close(self, timeout: float | None = None) -> None:
        """Ends the subscription as `AsyncClient.close` does."""
        await run_async(self._consumer.close(self._core.close_timeout_s(timeout), always_waits=False))

    async def drain(self, timeout: float | None = None) -> None:
        """Takes no new message, and ends after the backlog. The code that reads it does not wait here, and reads on."""
        await run_async(self._consumer.close(self._core.close_timeout_s(timeout), always_waits=False, drains=True))

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await run_async(self._consumer.close(self._core.close_timeout_s(None), always_waits=True))


class _Messages:
    """The loop over a subscription without acknowledgements. Unlike a generator, it survives a cancelled step."""

    def __init__(self, inbox: Inbox) -> None:
        self._inbox = inbox
        self._turn = Turn()

    def __aiter__(self) -> _Messages:
        return self

    async def __anext__(self) -> Message:
        if monotonic() > self._turn.end:
            await self._turn.give_way()
        try:
            if message := self._inbox.poll() or await run_async(self._inbox.take()):
                return message
        except ClosedError:
            pass
        raise StopAsyncIteration

    async def aclose(self) -> None:
        """There is nothing to release."""


class _Deliveries:
    """As `_Messages`, with acknowledgements. Each step is a generator, which asyncio closes when the loop is left."""

    def __init__(self, consumer: Consumer) -> None:
        self._consumer = consumer
        self._messages = _Messages(consumer.inbox)
        self._step: AsyncGenerator[Message] | None = None

    def __aiter__(self) -> _Deliveries:
        return self

    async def __anext__(self) -> Message:
        finished, self._step = self._step, None
        if finished is not None:
            await anext(finished, None)
        self._step = _step(self._consumer, await anext(self._messages))
        return await anext(self._step)

    async def aclose(self) -> None:
        if self._step is not None:
            await self._step.aclose()


async def _step(consumer: Consumer, message: Message) -> AsyncGenerator[Message]:
    with consumer.step(message):
        yield message
