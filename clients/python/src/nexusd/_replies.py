"""The replies of a responder."""

import logging
from functools import partial

from . import _log
from ._errors import NexusdError, RefusedError, UnavailableError
from ._message import Message, Payload, encode
from ._options import PublishOptions
from ._outbox import Outbox, Place
from ._waiting import Signal, Steps

log = logging.getLogger("nexusd")

REPLY_TO = "reply-to"
REPLY_ERROR = "reply-error"

# Keeps the reason within the limit for headers.
_MAX_ERROR_BYTES = 1000


class Replies:
    """The next request does not wait for the receipt of a reply. An acknowledgement and closing do."""

    def __init__(self, outbox: Outbox) -> None:
        self._outbox = outbox
        self._unanswered = 0
        self._answered = Signal(outbox.lock)

    def send(self, request: Message, outcome: Payload | Exception | None) -> Steps[None]:
        """Publishes what a responder has returned, or the reason why there is no reply."""
        is_reply = False
        if isinstance(outcome, Exception):
            log.error("the responder of %r has failed", request.topic, exc_info=outcome)
            element = _failure(request, str(outcome) or type(outcome).__name__)
        else:
            try:
                element, is_reply = _reply(request, b"" if outcome is None else outcome, {}), True
            except (TypeError, ValueError) as error:
                _warn(request, True, error)
                element = _refusal(request, error)
        if request._lease is not None:
            yield from self._send_confirmed(request, is_reply, element)
            return
        try:
            place = self._outbox.offer(element, is_awaited=True) or (yield from self._outbox.add(element, True))
        except NexusdError as error:
            _warn(request, is_reply, error)
            return
        self._watch(request, is_reply, place)

    def await_answers(self, deadline: float) -> None:
        self._answered.block(lambda: not self._unanswered, deadline)

    def _send_confirmed(self, request: Message, is_reply: bool, element: bytes) -> Steps[None]:
        """Raises the failure after which the request has to come again."""
        try:
            yield from self._outbox.publish(element)
        except NexusdError as error:
            _warn(request, is_reply, error)
            if is_reply and isinstance(error, RefusedError):
                yield from self._send_confirmed(request, False, _refusal(request, error))
            elif _may_pass(error) and not request.is_abandoned:
                raise

    def _watch(self, request: Message, is_reply: bool, place: Place) -> None:
        with self._outbox.lock:
            self._unanswered += 1
            self._outbox.send_and_tell(place[0], partial(self._on_answer, request, is_reply, place))

    def _on_answer(self, request: Message, is_reply: bool, place: Place) -> None:
        try:
            place[0].accepted(place[1])
        except NexusdError as error:
            _warn(request, is_reply, error)
            if is_reply and isinstance(error, RefusedError):
                self._send_refusal(request, error)
        self._unanswered -= 1
        if not self._unanswered:
            self._answered.wake_all()

    def _send_refusal(self, request: Message, refusal: RefusedError) -> None:
        """It takes the room that the reply has left."""
        try:
            if place := self._outbox.offer(_refusal(request, refusal), is_awaited=True):
                self._watch(request, False, place)
            else:
                _warn(request, False, "the outbox is full")
        except NexusdError as error:
            _warn(request, False, error)


def _may_pass(failure: NexusdError) -> bool:
    """Whether the answer of a further attempt may be published."""
    return not isinstance(failure, RefusedError) or failure._is_over_limit or isinstance(failure, UnavailableError)


def _reply(request: Message, payload: Payload, headers: dict[str, str]) -> bytes:
    options: PublishOptions = {"correlation_id": request.correlation_id, "headers": headers}
    return encode(request._raw.headers[REPLY_TO], payload, options, is_checked=True)


def _failure(request: Message, reason: str) -> bytes:
    text = reason.encode(errors="replace")[:_MAX_ERROR_BYTES].decode(errors="ignore")
    return _reply(request, b"", {REPLY_ERROR: text})


def _refusal(request: Message, error: Exception) -> bytes:
    return _failure(request, f"the reply was refused: {error}")


def _warn(request: Message, is_reply: bool, reason: object) -> None:
    if is_reply:
        _log.warn("the reply to a request on %r has failed: %s", request.topic, reason)
    else:
        _log.warn("the failure of a request on %r was not published: %s", request.topic, reason)
