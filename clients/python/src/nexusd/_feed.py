"""The streams of one subscription."""

import contextlib
import logging
from collections.abc import Sequence
from datetime import UTC, datetime
from time import monotonic

from grpc import StatusCode

from . import _log
from ._connector import Connector
from ._deliveries import Deliveries
from ._errors import ClosedError, NexusdError, RefusedError
from ._events import Dropped, Ended, Gap, Resumed
from ._heartbeats import WatchedStream
from ._inbox import Inbox
from ._link import CALL_ERRORS, OK, Link, Status, Stream
from ._position import Position
from ._waiting import Latch, start_thread
from .generated import sidecar_pb2 as pb

log = logging.getLogger("nexusd")

_RETRY_S = 0.5
_LONGEST_CALL_S = 60.0

# The time in which the stream of a subscription that was removed or revoked ends with its own status.
_OWN_END_S = 0.25


def _gap(missed: int | None, parts: Sequence[pb.Gap]) -> Gap:
    """Returns one event that covers all parts, since their number of messages is known only as a whole."""
    sources = {part.source_node_id for part in parts}
    ends = [part.until_ms for part in parts]
    return Gap(
        missed,
        ",".join(dict.fromkeys(part.reason for part in parts)),
        sources.pop() if len(sources) == 1 else "",
        _time(min((part.from_ms for part in parts), default=0)),
        _time(max(ends, default=0) if all(ends) else 0),
    )


def _time(milliseconds: int) -> datetime | None:
    return datetime.fromtimestamp(milliseconds / 1000, UTC) if milliseconds else None


class Feed:
    """Reads one stream after the other into the inbox: when one breaks, the subscription is resumed where it was."""

    def __init__(self, connector: Connector, request: pb.SubscribeRequest, inbox: Inbox) -> None:
        self.id = ""
        self.failure: NexusdError | None = None
        # Set when the daemon knows the subscription, or it has ended.
        self.begun = Latch()
        self.ended = Latch()
        self._connector = connector
        self._request = request
        self._inbox = inbox
        self._deliveries = inbox if isinstance(inbox, Deliveries) else None
        self._position = Position()
        self._closing = Latch()
        self._is_draining = False
        self._statistics = connector.statistics
        self._current: tuple[Link, Stream] | None = None
        self._cancelled: Stream | None = None
        start_thread("subscription", self._run)

    def close(self, deadline: float) -> None:
        """Ends the subscription in the daemon, which would keep it for a while after a cancellation alone.

        Its name stays for a successor.
        """
        self._closing.set()
        if (current := self._current) is None:
            return
        link, stream = current
        if self.id:
            with contextlib.suppress(*CALL_ERRORS):
                request = pb.UnsubscribeRequest(subscription_id=self.id, pause=bool(self._request.durable))
                link.call("Unsubscribe", request.SerializeToString(), max(0.001, deadline - monotonic()))
                self.ended.sleep(deadline - monotonic())
        stream.cancel()

    def drain(self, deadline: float) -> None:
        """Has the daemon queue nothing more, and reads what it has queued."""
        self._is_draining = True
        request = pb.UnsubscribeRequest(subscription_id=self.id, drain=True).SerializeToString()
        while self.id and (current := self._current) and (left_s := deadline - monotonic()) > 0:
            try:
                current[0].call("Unsubscribe", request, min(left_s, _LONGEST_CALL_S))
                self.ended.sleep(deadline - monotonic())
                return
            except CALL_ERRORS:
                self.ended.sleep(min(_RETRY_S, deadline - monotonic()))

    def _run(self) -> None:
        try:
            self._read_all()
        except NexusdError as error:
            self.failure = error
        except Exception as error:
            log.exception("the subscription to %s has failed", self._inbox.name)
            self.failure = NexusdError(f"the subscription has failed: {error!r}")
        if self.failure is not None and self.id:
            self._inbox.add_event(Ended(self.failure))
        self._inbox.end(self.failure or ClosedError("the subscription is closed"))
        self.ended.set()
        self.begun.set()

    def _read_all(self) -> None:
        while link := self._connector.acquire(lambda: not self._closing.is_set):
            start = monotonic()
            try:
                status = self._read(link)
            finally:
                self._current = None
                link.release()
            if self._closing.is_set or self._is_draining:
                return
            if status.is_passing:
                self._connector.retire(link, status)
            elif status.code is StatusCode.OK:
                raise RefusedError("the subscription was removed at the daemon")
            elif self._is_position_refused(status):
                # It belongs to another mesh. Without it, the daemon reports a gap.
                self._position.move_to("")
            elif self._may_pass_later(status):
                self._closing.sleep(start + _RETRY_S - monotonic())
            else:
                raise status.error()

    def _is_position_refused(self, status: Status) -> bool:
        return status.refusal_code == "position" and bool(self._position.token)

    def _may_pass_later(self, status: Status) -> bool:
        """A subscription that has begun waits for limits, and for a token that file and daemon get at other times."""
        if status.code is StatusCode.UNAUTHENTICATED:
            return bool(self.id) and self._connector.credentials.can_change
        return bool(self.id) and status.code in (StatusCode.RESOURCE_EXHAUSTED, StatusCode.ABORTED)

    def _read(self, link: Link) -> Status:
        status = OK
        carrier = stream = None
        try:
            # Deliveries are always read, since the daemon limits them.
            carrier = link.acquire() if self._deliveries else link.acquire_for_slow_reader()
            stream = self._open(carrier)
            self._current = (carrier, stream)
            if self._closing.is_set:
                stream.cancel()
            for encoded in stream.read(self._take_live):
                self._on_event(link, stream, pb.MessageEvent.FromString(encoded), len(encoded))
                if self._deliveries is None:
                    self._inbox.await_room()
        except CALL_ERRORS as error:
            status = Status.of(error)
            if status.code is StatusCode.CANCELLED and stream is self._cancelled:
                status = Status(StatusCode.ABORTED, "the stream of acknowledgements has ended")
        finally:
            if stream is not None:
                stream.cancel()
            if carrier is not None:
                carrier.release()
            if self._deliveries is not None:
                self._deliveries.detach(status.is_draining)
        return status

    def _open(self, link: Link) -> WatchedStream:
        if not self.id:
            return link.read("Subscribe", self._request.SerializeToString())
        request = self._position.resume_request(self.id, self._request)
        return link.read("ResumeSubscribe", request.SerializeToString())

    def _take_live(self, encoded: bytes) -> bool:
        """The shortcut for live messages, while there is room for them."""
        if self._deliveries is None and self._inbox.is_full:
            return False
        return self._on_messages(pb.MessageEvent.FromString(encoded), len(encoded))

    def _on_messages(self, event: pb.MessageEvent, size: int) -> bool:
        match event.WhichOneof("event"):
            case "message_batch":
                self._on_live(event.message_batch.messages[:], size)
            case "message":
                self._on_live([event.message], size)
            case _:
                return False
        return True

    def _on_event(self, link: Link, stream: Stream, event: pb.MessageEvent, size: int) -> None:
        match event.WhichOneof("event"):
            case "message_batch" | "message":
                self._on_messages(event, size)
            case "replay_message":
                self._on_earlier(event.replay_message, size, is_retained=False)
            case "retained_message":
                event.retained_message.retained = True
                self._on_earlier(event.retained_message, size, is_retained=True)
            case "subscription_info":
                self._on_info(link, stream, event.subscription_info)
            case "heartbeat" if event.heartbeat.position:
                self._position.move_to(event.heartbeat.position)
            case "cancelled_jobs" if self._deliveries is not None:
                self._deliveries.cancel(set(event.cancelled_jobs.delivery_ids))
            case "gap":
                self._inbox.add_event(_gap(None, [event.gap]))
            case "backpressure_warning":
                warning = event.backpressure_warning
                self._statistics.dropped += warning.messages_dropped + warning.messages_expired
                self._inbox.add_event(Dropped(warning.messages_dropped, warning.messages_expired, warning.reason))

    def _on_live(self, messages: list[pb.Message], size: int) -> None:
        # With acknowledgements, the positions of the daemon cover what is done.
        if self._deliveries is None:
            self._position.pass_messages(messages)
        count = len(messages)
        self._statistics.received += count
        self._inbox.add(messages, size)

    def _on_earlier(self, message: pb.Message, size: int, is_retained: bool) -> None:
        if self._deliveries is None:
            if self._position.is_repeated(message):
                return
            if is_retained:
                self._position.pass_retained(message)
            else:
                self._position.pass_messages([message])
        self._statistics.received += 1
        self._inbox.add([message], size)

    def _on_info(self, link: Link, stream: Stream, info: pb.SubscriptionInfo) -> None:
        self._connector.confirm(link)
        self.id = info.subscription_id
        self._position.begin(info.position)
        if self._deliveries is not None:
            self._deliveries.attach(info).start(link, lambda status: self._on_reports_broken(link, stream, status))
        if not self.begun.set():
            self._inbox.add_event(Resumed(link.address))
        if info.gap_detected:
            missed = max(0, info.missed_message_count)
            self._statistics.missed += missed
            self._inbox.add_event(_gap(None if info.missed_message_count < 0 else missed, info.gaps))

    def _on_reports_broken(self, link: Link, stream: Stream, status: Status) -> None:
        """A lost report would occupy its place for ever, so the subscription needs a new stream."""
        if status.is_passing:
            self._connector.retire(link, status)
        if not self._closing.sleep(_OWN_END_S) and self._current == (link, stream):
            level = logging.DEBUG if status.is_passing else logging.WARNING
            _log.log(level, "acknowledgements for %s have failed, resuming: %s", self._inbox.name, status)
            self._cancelled = stream
            stream.cancel()
