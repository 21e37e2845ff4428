"""One delivery of an acknowledged subscription."""

import logging
import math
from collections.abc import Callable
from time import monotonic
from typing import TYPE_CHECKING

from . import _checks as checks
from . import _log
from ._job_outputs import PROGRESS_INTERVAL_S, Progress, encode_progress, encode_result, is_tracked
from ._message import Outcome, error_text
from ._reports import Reports
from .generated import sidecar_pb2 as pb

if TYPE_CHECKING:
    from ._deliveries import Deliveries


class Delivery:
    """The lease of one message. Its reports go to the stream that has delivered it."""

    # The state of the time limit. Most deliveries keep these defaults.
    extended_until = renewed_until = 0.0
    cancelled_at = math.inf
    timeout = ""
    """The reason, once the limit is reached."""
    gives_up = False
    was_stopped = False
    """Whether the handler has learned of its cancellation, so that its return does not mean that the work is done."""
    is_overdue = False
    """Whether its timeout was reported while it is running. The daemon then waits for a second report."""
    left_at = math.inf
    """When the reader that has it asked for the next message."""
    reader: object = None
    stop: Callable[[Delivery], object] | None = None
    is_reported = False
    outcome: Outcome | None = None
    is_held = False
    """Whether a handler or the step of a loop has it. Otherwise its work ends with its report."""

    # The state of a tracked job.
    result: pb.JobOutput | None = None
    progress: Progress | None = None
    is_job_cancelled = False

    def __init__(self, owner: Deliveries, raw: pb.Message, reports: Reports, now: float) -> None:
        self._owner = owner
        self.raw = raw
        self.message_id = raw.message_id
        self.reports = reports
        # Its arrival, and later its start.
        self.since = now

    def is_cancelled(self) -> bool:
        self.was_stopped = bool(self.timeout)
        return self.was_stopped or self.is_job_cancelled

    def _is_tracked(self) -> bool:
        return self._owner.is_in_group and is_tracked(self.raw)

    def set_result(self, value: object, content_type: str) -> str:
        """Keeps the result of a tracked job for its acknowledgement. Returns why the job fails instead, if it does."""
        # A reader may acknowledge a job after its timeout. The next delivery here then takes the result.
        if self._is_tracked() and (not self.is_reported or self.left_at < math.inf):
            try:
                self.result = encode_result(value, content_type)
            except (TypeError, ValueError) as error:
                _log.log(logging.ERROR, "job %s for %s has failed: %s", self.message_id, self._owner.name, str(error))
                return error_text(str(error))
        return ""

    def set_progress(self, value: object) -> None:
        if self.is_reported or not self._is_tracked():
            return
        progress = self.progress = self.progress or Progress()
        try:
            progress.latest = encode_progress(value)
        except Exception as error:
            if not progress.has_warned:
                progress.has_warned = True
                _log.warn("a progress of job %s is dropped: %s", self.message_id, str(error))
            return
        with self._owner.lock:
            if progress.is_scheduled:
                return
            if (wait_s := progress.sent_at + PROGRESS_INTERVAL_S - monotonic()) > 0:
                progress.is_scheduled = True
                self._owner.timer.submit(self.send_progress, wait_s)
            else:
                self.send_progress()

    def send_progress(self) -> None:
        with self._owner.lock:
            if (progress := self.progress) is not None and progress.latest is not None and not self.is_reported:
                progress.is_scheduled, progress.sent_at = False, monotonic()
                request = pb.AckRequest(progress=[progress.latest])
                request.progress[0].delivery_id = self.raw.delivery_id
                self.reports.send(request)

    def settle(self, outcome: Outcome, delay_s: float | None, waits: bool = True, error: str = "") -> None:
        if waits and outcome == "acknowledged" and self.result is None and self._owner.acknowledge_in_burst(self):
            return
        self._owner.report(self, outcome, delay_s, error)
        if waits:
            self.reports.await_written()

    def extend(self, limit_s: float | None) -> None:
        with self._owner.lock:
            if not self.is_reported and not self.timeout:
                rules = self._owner.time_limit
                self.extended_until = max(self.extended_until, monotonic() + (limit_s or rules.restart_s))
                # The daemon gets a longer time too, since the handler may keep the client from renewing.
                self.renew(max(limit_s or 0, self.lease_left_s()))
        self.reports.await_written()

    def lease_left_s(self) -> float:
        return (self.renewed_until or self.since + self._owner.time_limit.lease_s) - monotonic()

    def renew(self, at_least_s: float = 0) -> None:
        lease_s = self._owner.time_limit.lease_s
        extension_ms = checks.milliseconds(at_least_s) if at_least_s > lease_s else 0
        self.renewed_until = monotonic() + max(at_least_s, lease_s)
        if lease_s < math.inf:
            self.reports.send(pb.AckRequest(extended=[self.raw.delivery_id], extension_ms=extension_ms))
