"""Requests, and the wait for their replies."""

import itertools
import threading
import uuid
from collections.abc import Callable, Sequence
from time import monotonic, time
from typing import cast

from . import _checks as checks
from ._batch import Batch
from ._connector import Connector
from ._consumer import Consumer
from ._errors import (
    ClosedError,
    NexusdError,
    NoReplyError,
    NoRespondersError,
    ResponderFailedError,
    UnavailableError,
    UnconfirmedError,
    fresh,
)
from ._message import DEADLINE_DIGITS, REPLY_DEADLINE, Message, Payload, encode
from ._options import REQUEST_RULES, PublishOptions, RequestOptions
from ._outbox import Outbox
from ._replies import REPLY_ERROR, REPLY_TO
from ._waiting import Signal, Steps, Wait, new_lock, run, start_thread


class _Call:
    """Ends with the reply, or with an answer of the daemon after which no reply can come."""

    def __init__(self, lock: threading.RLock) -> None:
        self.outcome: Message | NexusdError | None = None
        self.ended = Signal(lock, is_final=True)
        self._lock = lock

    def end(self, outcome: Message | NexusdError) -> None:
        with self._lock:
            if self.outcome is None:
                self.outcome = outcome
                self.ended.wake_all()

    def judge(self, topic: str, batch: Batch, index: int) -> None:
        try:
            answer = batch.accepted(index)
            if answer.subscriber_count + answer.subscribers_waiting == 0:
                self.end(NoRespondersError(f"nobody receives requests on {topic!r}"))
        except UnconfirmedError:
            # The reply may still come.
            pass
        except NexusdError as error:
            self.end(error)


def _outcome_of(reply: Message) -> Message | NexusdError:
    error = reply._raw.headers.get(REPLY_ERROR)
    return reply if error is None else ResponderFailedError(f"the responder has failed: {error}")


class Requests:
    """The requests of a client. All replies come to one topic, to which the first request subscribes."""

    def __init__(
        self, connector: Connector, outbox: Outbox, reply_topic: str, subscribe: Callable[[str, float], Consumer]
    ) -> None:
        self._connector = connector
        self._outbox = outbox
        self._reply_topic = reply_topic
        self._subscribe = subscribe
        self._lock = new_lock()
        self._calls: dict[str, _Call] = {}
        self._topic = self._id_prefix = ""
        self._numbers = itertools.count()
        self._replies: Consumer | None = None
        self._is_closed = False

    def send(self, topic: str, payload: Payload, timeout_s: float, options: RequestOptions) -> Steps[Message]:
        checks.limit("timeout", timeout_s)
        checks.options(options, REQUEST_RULES)
        deadline = monotonic() + timeout_s
        with self._lock:
            # Not before the first request: an unused client may be copied by a fork.
            self._topic = self._topic or f"{self._reply_topic}/{uuid.uuid4()}"
            self._id_prefix = self._id_prefix or f"{uuid.uuid4().hex}-"
        call_id, call = f"{self._id_prefix}{next(self._numbers)}", _Call(self._outbox.lock)
        headers = {**(options.get("headers") or {}), REPLY_TO: self._topic}
        if (deadline_ms := (time() + timeout_s) * 1000) < 10**DEADLINE_DIGITS:
            headers[REPLY_DEADLINE] = str(int(deadline_ms))
        addressed = cast(PublishOptions, {**options, "headers": headers, "correlation_id": call_id})
        element = encode(topic, payload, addressed, self._outbox.resends, is_checked=True)
        try:
            replies = self._register(call_id, call, timeout_s)
            if not (replies.feed.begun.is_set or (yield from replies.feed.begun.wait(deadline))):
                raise self._unsent(timeout_s)
            if not replies.feed.id:
                raise fresh(replies.feed.failure or ClosedError("the client is closed"))
            yield from self._publish(topic, element, call, deadline, timeout_s)
        finally:
            with self._lock:
                self._calls.pop(call_id, None)
        if call.outcome is None:
            suffix = "" if self._connector.is_connected else f"; {self._connector.explain()}"
            raise NoReplyError(f"no reply on {topic!r} within {timeout_s:g} s{suffix}")
        if isinstance(call.outcome, NexusdError):
            raise fresh(call.outcome)
        return call.outcome

    def close(self, deadline: float) -> None:
        with self._lock:
            self._is_closed = True
            replies = self._replies
            self._fail_all(ClosedError("the client was closed before the reply"))
        if replies is not None:
            replies.begin_closing(deadline)
            replies.await_closed(deadline)

    def _register(self, call_id: str, call: _Call, timeout_s: float) -> Consumer:
        with self._lock:
            if self._is_closed:
                raise ClosedError("the client is closed")
            if self._replies is None:
                replies = self._replies = self._subscribe(self._topic, timeout_s)
                replies.inbox.divert = self._on_replies
                start_thread("replies", lambda: self._listen(replies))
            self._calls[call_id] = call
            return self._replies

    def _publish(self, topic: str, element: bytes, call: _Call, deadline: float, timeout_s: float) -> Steps[None]:
        """Returns with the outcome, or at the deadline. The confirmation of the request wakes nobody."""
        outbox = self._outbox
        batch, index = outbox.offer(element, is_awaited=True) or (yield from outbox.add(element, True, deadline))

        def judge() -> None:
            call.judge(topic, batch, index)

        try:
            outbox.send_and_tell(batch, judge)
            yield Wait(call.ended, lambda: call.outcome is not None, deadline)
        finally:
            is_unsent = not isinstance(call.outcome, Message) and self._withdraw(batch, index, judge)
        if call.outcome is None and is_unsent:
            raise self._unsent(timeout_s)

    def _withdraw(self, batch: Batch, index: int, listener: Callable[[], object]) -> bool:
        with self._outbox.lock:
            # A withdrawn message has no answer.
            batch.listeners = tuple([other for other in batch.listeners if other is not listener])
            return batch.withdraw(index)

    def _unsent(self, timeout_s: float) -> UnavailableError:
        return UnavailableError(f"the request was not sent within {timeout_s:g} s; {self._connector.explain()}")

    def _on_replies(self, replies: Sequence[Message]) -> None:
        ended = []
        with self._outbox.lock:
            for reply in replies:
                # Otherwise it is late, or the second reply of a topic with several responders.
                if (call := self._calls.get(reply.correlation_id)) is not None and call.outcome is None:
                    call.outcome = _outcome_of(reply)
                    ended.append(call.ended)
            Signal.wake_together(ended)

    def _listen(self, replies: Consumer) -> None:
        """Passes over the events of the subscription, and waits for its end."""
        try:
            while reply := run(replies.inbox.take()):
                self._on_replies([reply])
        except NexusdError as error:
            with self._lock:
                self._replies = None
                self._fail_all(error)

    def _fail_all(self, error: NexusdError) -> None:
        while self._calls:
            self._calls.popitem()[1].end(error)
