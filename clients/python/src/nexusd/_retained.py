"""Reading retained messages, and maps that follow them."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import inspect
import logging
import time
from collections.abc import Callable, ItemsView, Iterator, Mapping, ValuesView
from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal

from . import _checks as checks
from . import _log
from ._errors import ClosedError, fresh
from ._message import Message, Received
from ._standing import StandingCall, StandingCalls
from ._waiting import Latch, Steps, run, run_async
from .generated import sidecar_pb2 as pb

if TYPE_CHECKING:
    from typing import Self

log = logging.getLogger("nexusd")

ChangeKind = Literal["current", "caught_up", "set", "cleared", "expired", "evicted", "left"]

_REMOVALS: dict[int, ChangeKind] = {pb.CHANGE_EXPIRED: "expired", pb.CHANGE_EVICTED: "evicted", pb.CHANGE_LEFT: "left"}
_MAX_CLEARED = 10_000
_CHECK_CLOSED_S = 1.0

_Version = tuple[int, str, str]


@dataclass(frozen=True, slots=True)
class Change:
    """What has happened to a map of retained messages."""

    kind: ChangeKind
    """`caught_up` follows the `current` values of the first load, and again each reconnect."""
    topic: str = ""
    value: Message | None = None
    """The new value; None for a removal."""
    previous: Message | None = None


def get(calls: StandingCalls, topic: str) -> Steps[Message | None]:
    checks.text("the topic", topic)
    encoded = yield from calls.ask("GetRetained", pb.GetRetainedRequest(topic=topic).SerializeToString())
    response = pb.GetRetainedResponse.FromString(encoded)
    return Received(response.message) if response.HasField("message") else None


def list_all(calls: StandingCalls, topic_filter: str, after: str, limit: int | None) -> Steps[list[Message]]:
    checks.text("the filter", topic_filter)
    checks.options({"after": after, "limit": limit}, {"after": checks.text, "limit": checks.integer(1)})
    request = pb.ListRetainedRequest(filter=topic_filter, after=after, limit=limit or checks.MAX_INT32)
    found: list[Message] = []
    while True:
        page = pb.ListRetainedResponse.FromString((yield from calls.ask("ListRetained", request.SerializeToString())))
        found.extend(map(Received, page.messages))
        request.limit -= len(page.messages)
        if not page.more or request.limit == 0:
            return found
        request.after = found[-1].topic


def _version(raw: pb.Message) -> _Version:
    return raw.timestamp_ms, raw.source_node_id, raw.message_id


def _repeats(message: Message, known: Message) -> bool:
    """Whether a present value is only announced again."""
    content = (message.payload, message.content_type, message.headers)
    return bool(known.holder) and content == (known.payload, known.content_type, known.headers)


class Values:
    """Applies the responses of successive watches to one dict."""

    def __init__(self) -> None:
        self.by_topic: dict[str, Message] = {}
        self.is_live = False
        self._was_loaded = False
        # When the last load ended, or the last change arrived.
        self._changed_ms = 0.0
        # What that time was when the present watch began. Its node may lag, and send older values as changes too.
        self._outdated_ms = 0.0
        # The last removals, which a node that lags may not know yet.
        self._cleared: dict[str, _Version] = {}
        # The topics that the present watch has not named yet.
        self._unconfirmed: set[str] = set()

    def apply(self, response: pb.WatchRetainedResponse, is_first: bool) -> Iterator[Change]:
        """Yields each change when the dict has it."""
        if is_first:
            self._unconfirmed = set(self.by_topic)
            self._outdated_ms = self._changed_ms
        for change in response.changes:
            if (applied := self._apply(change)) is not None:
                yield applied
        if response.caught_up:
            for topic in sorted(self._unconfirmed):
                previous = self.by_topic.pop(topic)
                yield Change("left" if previous.holder else "cleared", topic, None, previous)
            self._unconfirmed = set()
            self._was_loaded = self.is_live = True
            self._changed_ms = time.time() * 1000
            yield Change("caught_up")

    def _apply(self, change: pb.RetainedChange) -> Change | None:
        raw = change.message
        topic = raw.topic
        self._unconfirmed.discard(topic)
        known = self.by_topic.get(topic)
        # A present value can end with its node, and no newer version follows then.
        floor = self._cleared.get(topic) if known is None else None if known.holder else _version(known._raw)
        # Timestamps of a hot topic run ahead of the clock, so only a value from before this watch is outdated.
        if floor and _version(raw) < floor and raw.timestamp_ms > self._outdated_ms:
            floor = None
        if change.kind != pb.CHANGE_CURRENT:
            self._changed_ms = time.time() * 1000
        if not raw.payload:
            return self._remove(_REMOVALS.get(change.kind, "cleared"), raw)
        if floor and _version(raw) <= floor:
            return None
        self._cleared.pop(topic, None)
        # Without a copy, each value would keep its whole response in memory.
        value = self.by_topic[topic] = Received(pb.Message.FromString(raw.SerializeToString()))
        if known is not None and _repeats(value, known):
            return None
        return Change("set" if self._was_loaded or change.kind != pb.CHANGE_CURRENT else "current", topic, value, known)

    def _remove(self, kind: ChangeKind, raw: pb.Message) -> Change | None:
        if kind in ("cleared", "expired"):
            self._cleared[raw.topic] = _version(raw)
            if len(self._cleared) > _MAX_CLEARED:
                del self._cleared[next(iter(self._cleared))]
        previous = self.by_topic.pop(raw.topic, None)
        return None if previous is None else Change(kind, raw.topic, None, previous)


class _Map(Mapping[str, Message]):
    def __init__(self, calls: StandingCalls, topic_filter: str, on_change: Callable[[Change], object] | None) -> None:
        checks.text("the filter", topic_filter)
        self._calls = calls
        self._filter = topic_filter
        self._on_change = on_change
        self._values = Values()
        self._loaded = Latch()
        request = pb.WatchRetainedRequest(filter=topic_filter).SerializeToString()
        self._call = StandingCall(calls.connector, "WatchRetained", request, self._on_response)
        self._call.on_break = self._on_break
        self._call.on_end = self._on_end

    @property
    def is_live(self) -> bool:
        """Whether the map follows the changes at this moment. Otherwise it has the values from before."""
        return self._values.is_live and not self._call.is_cancelled

    @property
    def _by_topic(self) -> dict[str, Message]:
        if self._call.is_forked:
            raise ClosedError(
                f"the map of {self._filter} was opened before a fork, and follows no changes in this process; "
                "create the client and the map in each process"
            )
        return self._values.by_topic

    def __getitem__(self, topic: str) -> Message:
        return self._by_topic[topic]

    def __len__(self) -> int:
        return len(self._by_topic)

    def __iter__(self) -> Iterator[str]:
        return iter(self._by_topic.copy())

    def items(self) -> ItemsView[str, Message]:
        """The items of this moment."""
        return self._by_topic.copy().items()

    def values(self) -> ValuesView[Message]:
        """The values of this moment."""
        return self._by_topic.copy().values()

    def __repr__(self) -> str:
        return f"<{type(self).__name__} of {self._filter!r}, {len(self._values.by_topic)} values>"

    def _load(self) -> Steps[None]:
        is_loaded = False
        try:
            yield from self._calls.start(self._call)
            yield from self._loaded.wait()
            if self._call.failure is not None or self._call.is_cancelled:
                raise fresh(self._call.failure or ClosedError("the client is closed"))
            is_loaded = True
        finally:
            if not is_loaded:
                self._call.cancel()

    def _wait(self) -> Steps[None]:
        yield from self._call.ended.wait()
        if self._call.failure is not None:
            raise fresh(self._call.failure)

    def _on_response(self, encoded: bytes, is_first: bool) -> None:
        response = pb.WatchRetainedResponse.FromString(encoded)
        self._tell(self._values.apply(response, is_first))
        if response.caught_up:
            self._loaded.set()

    def _tell(self, changes: Iterator[Change]) -> None:
        for change in changes:
            if self._on_change is not None and not self._call.is_cancelled:
                try:
                    self._on_change(change)
                except Exception, asyncio.CancelledError:
                    log.exception("the listener of the map of %s has failed", self._filter)

    def _on_break(self) -> None:
        self._values.is_live = False
        has_presence = any(value.holder for value in self._values.by_topic.copy().values())
        request = pb.WatchRetainedRequest(filter=self._filter, expects_presence=has_presence)
        self._call.request = request.SerializeToString()

    def _on_end(self) -> None:
        if not self._loaded.set() and self._call.failure is not None:
            _log.warn("the map of %s follows no more changes: %s", self._filter, self._call.failure)


class RetainedMap(_Map):
    """The retained messages of a filter by topic, which follow their changes. Any thread may read them."""

    def wait(self) -> None:
        """Returns when the map is closed. Raises the reason if the daemon has ended it."""
        run(self._wait())

    def close(self) -> None:
        """Stops following the changes. The map keeps its values."""
        self._call.cancel()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()


async def _listen(listener: Callable[[Change], object], change: Change) -> None:
    """A listener that awaits a cancelled task has failed, whereas the cancellation of this task ends the map."""
    try:
        result = listener(change)
    except asyncio.CancelledError as error:
        raise RuntimeError("the listener was cancelled") from error
    if inspect.isawaitable(result):
        (outcome,) = await asyncio.gather(result, return_exceptions=True)
        if isinstance(outcome, BaseException):
            raise outcome if isinstance(outcome, Exception) else RuntimeError("the listener was cancelled")


class AsyncRetainedMap(_Map):
    """As `RetainedMap`. It changes only on its event loop, so it is stable between two `await`s."""

    def __init__(self, calls: StandingCalls, topic_filter: str, on_change: Callable[[Change], object] | None) -> None:
        super().__init__(calls, topic_filter, on_change)
        self._loop = asyncio.get_running_loop()

    async def wait(self) -> None:
        """Returns when the map is closed. Raises the reason if the daemon has ended it."""
        await run_async(self._wait())

    async def close(self) -> None:
        """Stops following the changes. The map keeps its values."""
        self._call.cancel()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()

    def _tell(self, changes: Iterator[Change]) -> None:
        telling = self._tell_on_loop(changes)
        try:
            told = asyncio.run_coroutine_threadsafe(telling, self._loop)
            while not (self._call.is_cancelled or self._loop.is_closed()):
                with contextlib.suppress(concurrent.futures.TimeoutError):
                    return told.result(_CHECK_CLOSED_S)
        except concurrent.futures.CancelledError:
            pass
        except RuntimeError:
            telling.close()
        # The event loop has ended.
        return self._call.cancel()

    async def _tell_on_loop(self, changes: Iterator[Change]) -> None:
        for change in changes:
            if self._on_change is not None and not self._call.is_cancelled:
                try:
                    await _listen(self._on_change, change)
                except Exception:
                    log.exception("the listener of the map of %s has failed", self._filter)
