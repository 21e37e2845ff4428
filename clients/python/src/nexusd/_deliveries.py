"""The inbox of an acknowledged subscription."""

import math
import random
import time
from collections.abc import Callable, Sequence
from time import monotonic
from typing import cast

from . import _checks as checks
from . import _log, _time_limit
from ._claims import Claims, Returned
from ._delivery import Delivery
from ._errors import NexusdError
from ._inbox import Inbox
from ._job_outputs import PROGRESS_INTERVAL_S, Acknowledged
from ._message import Message, Outcome, Received
from ._options import SubscribeOptions
from ._prefetch import Prefetch
from ._reports import Reports
from ._steps import StepRunner
from ._time_limit import GRACE_S, TimeLimit
from ._waiting import Latch, Signal, start_thread
from .generated import sidecar_pb2 as pb

# The wait after which another member of the group would probably start a delivery earlier.
_STALE_S = 0.1

# The work after which outcomes are written before the next handler starts, which may keep the interpreter's lock.
_MAX_UNWRITTEN_S = 0.0005

# The number of waiting deliveries from which a second call for acknowledgements pays.
_BURST_DELIVERIES = 4

# The longest wait of a message whose earlier handler is still running here.
_MAX_TWIN_DELAY_S = 5.0


def retry_delay_s(deliveries: int) -> float:
    """The four waits between five deliveries take at least 1.5 s."""
    return min(30.0, 0.2 * 2.0 ** min(max(deliveries - 1, 0), 10)) * random.uniform(0.5, 1)


def _delivery(message: Message) -> Delivery:
    return cast(Delivery, message._lease)


def _rejection(delivery: Delivery, gives_up: bool, delay_s: float | None, error: str) -> pb.AckRequest:
    raw = delivery.raw
    return pb.AckRequest(
        rejected=[raw.delivery_id],
        redelivery_delay_ms=checks.milliseconds(retry_delay_s(raw.delivery_count) if delay_s is None else delay_s),
        give_up=gives_up,
        error=error,
        timed_out=bool(error) and error == delivery.timeout,
    )


class Deliveries(Inbox):
    """Decides which deliveries start, which go back to the daemon, and how many it may send."""

    def __init__(self, name: str, request: pb.SubscribeRequest, options: SubscribeOptions) -> None:
        super().__init__(name, options.get("on_event"))
        # A name without `acknowledge`: the next step of a loop acknowledges a message.
        self.is_implicit = not options.get("acknowledge")
        self._concurrency = request.concurrency
        self.is_in_group = bool(request.group)
        self._prefetch = Prefetch()
        self.time_limit = TimeLimit(options)
        self._running: set[Delivery] = set()
        # By message id, those that a handler or the step of a loop has.
        self._held: dict[str, Delivery] = {}
        # By reader, the unreported one that `receive` has returned last.
        self._received: dict[object, Delivery] = {}
        self._overdue = 0
        self._claims: Claims[Delivery] = Claims(request.concurrency)
        self._acknowledged = Acknowledged()
        self.timer = StepRunner(2 * PROGRESS_INTERVAL_S)
        self._reports: Reports | None = None
        # Those of the current stream, and of draining daemons, which still take the outcomes of running handlers.
        self._open_reports: list[Reports] = []
        self._stated = 0
        # The part of the prefetch that the daemon is not to fill yet.
        self._withheld = 0
        self._unwritten_s = 0.0
        self._is_stopped = False
        self._has_arrivals = False
        self._arrived = Signal(self.lock)
        self._finished = Signal(self.lock)
        self._over = Latch()
        self._on_ready: Callable[[], object] | None = None
        start_thread("leases", self._watch)
        if self.time_limit.limit_s < math.inf or self.time_limit.lease_s < math.inf:
            start_thread("limits", self._keep_leases)

    def attach(self, info: pb.SubscriptionInfo) -> Reports:
        """A stream has begun."""
        with self.lock:
            reports = self._reports = Reports(self.lock, info.subscription_id, self._on_written)
            self._open_reports = [*(other for other in self._open_reports if not other.is_over), reports]
            self._prefetch.restart_at(0)
            self._state(self._concurrency)
            running = (
                (delivery.raw, delivery)
                for delivery in self._running
                if not (delivery.is_reported or delivery.is_overdue)
            )
            if self.is_in_group and (claims := self._claims.renew(running)):
                reports.send(pb.AckRequest(claims=claims))
            self._count_overdue(0)
            return reports

    def detach(self, is_draining: bool) -> None:
        """The stream has ended. Its unstarted deliveries are discarded."""
        with self.lock:
            if self._reports is not None:
                self._release(self._waiting(), 0)
                if not is_draining:
                    self._reports.close()
                self._reports = None

    def add(self, messages: Sequence[pb.Message], size: int) -> None:
        """Does not block: the daemon limits the deliveries, and those that are not read cannot be released."""
        now = monotonic()
        with self.lock:
            if (reports := self._reports) is None:
                return
            if self._claims.are_awaited:
                messages = [raw for raw in messages if not self._continues(raw, reports)]
            if self._is_stopped:
                self._state(0, [raw.delivery_id for raw in messages])
            else:
                self._items.extend([Received(raw, Delivery(self, raw, reports, now)) for raw in messages])
                self._available.wake_one()
                self._has_arrivals = True
                self._arrived.wake_all()
                self._tell_poller()

    def poll_with(self, on_ready: Callable[[], object]) -> None:
        """For a reader that only polls. `on_ready` says that it may get a message or the end, and must not block.

        Such a reader may be busy although it has free places, so the leases of waiting deliveries are renewed too.
        """
        self._on_ready = on_ready

    def _tell_poller(self) -> None:
        if self._on_ready is not None:
            self._on_ready()

    def set_concurrency(self, concurrency: int) -> None:
        """Changes the number of deliveries that may be running. With 0, the daemon sends no more."""
        with self.lock:
            if concurrency != self._concurrency:
                self._concurrency = concurrency
                self._state(self._slots())

    def _continues(self, raw: pb.Message, reports: Reports) -> bool:
        """Whether a delivery answers a claim. If so, it gets the last report about its job, and all later ones."""
        claimed = self._claims.adopt(raw)
        if isinstance(claimed, Delivery):
            claimed.raw, claimed.reports = raw, reports
            claimed.renew(claimed.lease_left_s())
            claimed.send_progress()
            self._state(self._slots())
        elif claimed is not None:
            reports.send(claimed)
        return claimed is not None

    def cancel(self, delivery_ids: set[int]) -> None:
        """The jobs of these deliveries of the current stream are cancelled."""

        def is_named(delivery: Delivery) -> bool:
            return delivery.reports is self._reports and delivery.raw.delivery_id in delivery_ids

        with self.lock:
            if unstarted := [message for message in self._waiting() if is_named(_delivery(message))]:
                self._release(unstarted, self._slots())
            for delivery in list(filter(is_named, self._running)):
                if not (delivery.is_reported or delivery.is_job_cancelled):
                    delivery.is_job_cancelled = True
                    if delivery.stop is not None and not delivery.timeout:
                        delivery.stop(delivery)

    def poll(self) -> Message | None:
        while True:
            with self.lock:
                if self._items and self._awaits_write():
                    return None
                if not self._items:
                    self._on_empty()
                    return None
                item = self._items.popleft()
                if isinstance(item, Message):
                    if self._start(_delivery(item)):
                        return item
                    continue
            self._pass_on(item)

    def hold(self, message: Message, stop: Callable[[Delivery], object] | None = None) -> None:
        """A handler or the step of a loop begins. Closing waits for `finish`. `stop` must not block."""
        delivery = _delivery(message)
        delivery.is_held, delivery.stop = True, stop
        self._held[delivery.message_id] = delivery
        if delivery.is_job_cancelled and stop is not None:
            stop(delivery)

    def on_received(self, message: Message, reader: object) -> None:
        """`receive` returns a delivery."""
        delivery = _delivery(message)
        delivery.reader = reader if self._concurrency > 1 else None
        self._received[delivery.reader] = delivery

    def on_asked(self, reader: object) -> None:
        """A reader asks for the next message. It has passed over an unreported one, or has handed it to other code."""
        if (delivery := self._received.pop(reader if self._concurrency > 1 else None, None)) is not None:
            delivery.left_at = monotonic()

    def is_held(self, message: Message) -> bool:
        return message._lease in self._running and _delivery(message).is_held

    def finish(self, message: Message, outcome: Outcome | None, error: str = "") -> None:
        """Reports the outcome, if there is one, unless the application has done so."""
        delivery = _delivery(message)
        with self.lock:
            delivery.is_held = False
            self._held.pop(delivery.message_id, None)
            if delivery.is_reported:
                self._on_finished(delivery)
            elif delivery.is_job_cancelled and not delivery.timeout and outcome != "acknowledged":
                # Unlike a rejection, a release never makes a dead letter.
                self.report(delivery, "postponed", 0)
            elif delivery.timeout and (delivery.was_stopped or outcome != "acknowledged"):
                self.report(delivery, "given_up" if delivery.gives_up else "rejected", None, delivery.timeout)
            elif outcome is None:
                self._finished.wake_all()
            else:
                self.report(delivery, outcome, None, error)

    def acknowledge(self, message: Message) -> None:
        self.report(_delivery(message), "acknowledged", None)

    def acknowledge_in_burst(self, delivery: Delivery) -> bool:
        """Writes an acknowledgement on this thread. Returns False, without an effect, if that is not possible now."""
        reports = delivery.reports
        with self.lock:
            if delivery.is_reported or reports is not self._reports or reports.burst is None:
                return False
            if (call := reports.burst.call) is None:
                if len(self._items) >= _BURST_DELIVERIES:
                    reports.burst.want()
                return False
            delivery.is_reported = True
            delivery.outcome = "acknowledged"
            reports.acknowledge_later(delivery.raw.delivery_id)
            self._remember(delivery)
            if not delivery.is_held:
                self._on_finished(delivery)
            # Otherwise the daemon would send the next messages one by one, which costs far more than batches.
            self._withheld = (self._withheld + 1) % (self._prefetch.messages // 2 + 1)
            prefetch = self._prefetch.messages - self._withheld
        reports.write_directly(call, delivery.raw.delivery_id, prefetch)
        return True

    def _remember(self, delivery: Delivery) -> None:
        self._claims.on_reported(delivery.raw, delivery.result)
        self._acknowledged.add(delivery.message_id, delivery.result)

    def await_written(self) -> None:
        for reports in self._open_reports:
            reports.await_written()

    def report(self, delivery: Delivery, outcome: Outcome, retry_after_s: float | None, error: str = "") -> None:
        with self.lock:
            raw = delivery.raw
            if delivery.is_reported:
                if outcome == "acknowledged" and delivery.timeout and delivery.left_at < math.inf:
                    # It was done after all, so its next delivery here starts no work.
                    self._remember(delivery)
                return
            delivery.is_reported = True
            delivery.outcome = outcome
            is_last = not self._items
            if outcome == "acknowledged":
                delivery.reports.acknowledge(raw.delivery_id, delivery.result, is_last)
                self._remember(delivery)
            elif outcome == "postponed":
                delay_ms = checks.milliseconds(retry_after_s)
                self._return(delivery, pb.AckRequest(released=[raw.delivery_id], release_delay_ms=delay_ms))
            else:
                self._return(delivery, _rejection(delivery, outcome == "given_up", retry_after_s, error))
            if not delivery.is_held:
                self._on_finished(delivery)
            # A write can take long on a busy machine. As part of the handler's time, it would keep the prefetch low.
            if is_last:
                delivery.reports.write_now()

    def _return(self, delivery: Delivery, request: pb.AckRequest) -> None:
        delivery.reports.send(request)
        self._claims.on_reported(delivery.raw, Returned(request, monotonic()))

    def end(self, reason: NexusdError) -> None:
        """Starts no further delivery."""
        with self.lock:
            if not self._is_stopped:
                self._is_stopped = True
                self._release(self._waiting(), 0)
                self._arrived.wake_all()
            super().end(reason)
            self._tell_poller()

    def stop(self, reason: NexusdError) -> None:
        with self.lock:
            self.end(reason)
            super().stop(reason)

    def await_held(self, deadline: float) -> bool:
        return self._finished.block(lambda: not any(delivery.is_held for delivery in self._running), deadline)

    def close_reports(self, deadline: float) -> None:
        self._over.set()
        for reports in self._open_reports:
            with self.lock:
                reports.close()
        for reports in self._open_reports:
            reports.await_end(deadline)

    def _is_ready(self) -> bool:
        return not self._awaits_write() if self._items else self._end is not None

    def _awaits_write(self) -> bool:
        return self._unwritten_s >= _MAX_UNWRITTEN_S and self._reports is not None and not self._reports.is_written

    def _on_written(self) -> None:
        self._unwritten_s = 0
        if self._items:
            self._available.wake_one()
            self._tell_poller()

    def _start(self, delivery: Delivery) -> bool:
        if delivery.message_id in self._acknowledged.ids:
            # The acknowledgement was lost or late.
            delivery.reports.acknowledge(delivery.raw.delivery_id, self._acknowledged.result_of(delivery.message_id))
            return False
        if (earlier := self._held.get(delivery.message_id)) is not None:
            # Another worker can take it, or this one when that handler has ended.
            delay_ms = checks.milliseconds(min(_MAX_TWIN_DELAY_S, _STALE_S + (monotonic() - earlier.since) / 4))
            delivery.reports.send(pb.AckRequest(released=[delivery.raw.delivery_id], release_delay_ms=delay_ms))
            return False
        delivery.since = monotonic()
        self._running.add(delivery)
        return True

    def _on_finished(self, delivery: Delivery) -> None:
        self._running.discard(delivery)
        if self._received and self._received.get(delivery.reader) is delivery:
            del self._received[delivery.reader]
        if delivery.is_overdue:
            delivery.is_overdue = False
            self._count_overdue(-1)
        if self._is_stopped:
            self._finished.wake_all()
            return
        duration_s = monotonic() - delivery.since
        self._unwritten_s += duration_s
        before = self._prefetch.messages
        self._prefetch.measure(duration_s, len(delivery.raw.payload), self._concurrency)
        slots = self._stated if self._stated == self._concurrency else self._slots()
        if slots != self._stated or self._prefetch.messages != before:
            self._state(slots)

    def _watch(self) -> None:
        """Pauses also if the deliveries have started already, so that not each of them wakes this thread."""
        while self._arrived.block(lambda: self._has_arrivals or self._is_stopped) and not self._is_stopped:
            time.sleep(_STALE_S / 4)
            with self.lock:
                self._release_stale()
                self._has_arrivals = bool(self._items)

    def _keep_leases(self) -> None:
        while not self._over.sleep(self.time_limit.check_s):
            with self.lock:
                now = monotonic()
                for delivery in [delivery for delivery in self._running if not delivery.is_reported]:
                    self._check(delivery, now)
                if self._on_ready is not None:
                    for message in self._waiting():
                        self._renew_if_due(_delivery(message))

    def _check(self, delivery: Delivery, now: float) -> None:
        """Renews the lease of a running delivery, or takes the next step after its time limit."""
        rules = self.time_limit
        is_left = delivery.left_at < math.inf
        # Nothing shows that anybody works on a message that its reader has left, so the default is one lease.
        usual = delivery.left_at + rules.lease_s if is_left and rules.is_default else delivery.since + rules.limit_s
        deadline = max(usual, delivery.extended_until)
        # The handler of a cancelled job was told to stop already, and keeps its lease until it has ended.
        if now >= deadline and not delivery.timeout and (is_left or not delivery.is_job_cancelled):
            delivery.gives_up = rules.is_default and not is_left and deadline == usual
            delivery.timeout = _time_limit.reason(deadline - delivery.since, delivery.gives_up)
            delivery.cancelled_at = now
            if delivery.stop is not None:
                delivery.stop(delivery)
        if delivery.timeout and is_left:
            text = "message %s for %s was not reported in time, and is delivered again; call ack(), or set time_limit"
            _log.warn(text, delivery.message_id, self.name)
            self.report(delivery, "rejected", None, delivery.timeout)
        elif delivery.is_overdue:
            return
        elif now >= delivery.cancelled_at + GRACE_S:
            text = "the handler of message %s for %s ignores its time limit, and takes no other message until it ends"
            _log.warn(text, delivery.message_id, self.name)
            request = _rejection(delivery, delivery.gives_up, None, delivery.timeout)
            request.still_running = delivery.is_overdue = True
            self._return(delivery, request)
            self._count_overdue(1)
        else:
            self._renew_if_due(delivery)

    def _renew_if_due(self, delivery: Delivery) -> None:
        rules = self.time_limit
        if rules.lease_s < math.inf and delivery.lease_left_s() < rules.lease_s - rules.renewal_s:
            delivery.renew()

    def _count_overdue(self, change: int) -> None:
        self._overdue += change
        if self._reports is not None and (change or self._overdue):
            self._reports.send(pb.AckRequest(overdue_handlers=self._overdue))

    def _release_stale(self) -> None:
        if self._reports is None or not self._items:
            return
        # Without a group nobody else can start them, but their time must not run while they wait.
        if self.is_in_group or (self._prefetch.messages == 0 and self._slots() < self._stated):
            surplus = self._waiting()[max(0, self._concurrency - len(self._running)) :]
            if surplus and monotonic() - _delivery(surplus[0]).since >= _STALE_S:
                self._release(surplus, self._slots())

    def _slots(self) -> int:
        """The concurrency without the work that the daemon does not see: of an earlier stream, or reported early."""
        unseen = sum(delivery.is_reported or delivery.reports is not self._reports for delivery in self._running)
        return max(0, self._concurrency - unseen)

    def _waiting(self) -> list[Message]:
        return [item for item in self._items if isinstance(item, Message)]

    def _release(self, messages: list[Message], slots: int) -> None:
        released = {id(message) for message in messages}
        kept = [item for item in self._items if id(item) not in released]
        self._items.clear()
        self._items.extend(kept)
        self._prefetch.restart_at(0)
        own = (delivery for delivery in map(_delivery, messages) if delivery.reports is self._reports)
        self._state(slots, [delivery.raw.delivery_id for delivery in own])

    def _state(self, slots: int, released: Sequence[int] = ()) -> None:
        """States the limits with the released deliveries in one request, so that these do not come back."""
        self._stated = 0 if self._is_stopped else slots
        self._withheld = 0
        if self._reports is not None:
            prefetch = self._prefetch.messages
            self._reports.send(pb.AckRequest(concurrency=self._stated, prefetch=prefetch, released=released))
