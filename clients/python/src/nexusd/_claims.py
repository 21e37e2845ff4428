"""The jobs that a worker has started, so that it keeps them when it moves to another node."""

from collections import deque
from collections.abc import Iterable
from time import monotonic
from typing import NamedTuple

from . import _checks as checks
from ._job_outputs import acknowledgements
from .generated import sidecar_pb2 as pb

_MAX_CLAIMS = 10_000
# The reports beyond one for each handler that may be lost with a stream.
_UNANSWERED_REPORTS = 256

# A returned job may run again with the same attempt, also elsewhere: when its postponement is over, or after the
# retry of an operator. So a postponed job is claimed until it is due, and a rejected one for this time.
_REJECTED_CLAIM_S = 30.0


class Returned(NamedTuple):
    """The rejection or the postponement of a job, and its time of `monotonic`."""

    request: pb.AckRequest
    at: float

    @property
    def is_over(self) -> bool:
        claim_s = self.request.release_delay_ms / 1000 if self.request.released else _REJECTED_CLAIM_S
        return monotonic() - self.at > claim_s

    def repeated_for(self, delivery_id: int) -> pb.AckRequest:
        report = pb.AckRequest()
        report.CopyFrom(self.request)
        (report.rejected or report.released)[:] = [delivery_id]
        report.release_delay_ms = max(0, report.release_delay_ms - checks.milliseconds(monotonic() - self.at))
        # Nothing follows for the new delivery.
        report.still_running = False
        report.ClearField("delivery_ids")
        return report


_Job = tuple[str, int, int]
# The rejection of a job, or the result with which it was acknowledged. None stands for no result.
_Report = Returned | pb.JobOutput | None


def _job(raw: pb.Message) -> _Job:
    return raw.source_node_id, raw.source_sequence, raw.delivery_count


class Claims[D]:
    """The daemon answers a claim with a new delivery, which takes the place of the first. Callers hold the lock."""

    def __init__(self, concurrency: int) -> None:
        self._reported: deque[tuple[_Job, _Report]] = deque(maxlen=concurrency + _UNANSWERED_REPORTS)
        # Those that the present stream has claimed, each with its running delivery or its report.
        self._awaited: dict[_Job, D | _Report] = {}

    def on_reported(self, raw: pb.Message, report: _Report) -> None:
        job = _job(raw)
        self._reported.append((job, report))
        if self._awaited and job in self._awaited:
            self._awaited[job] = report

    def renew(self, running: Iterable[tuple[pb.Message, D]]) -> list[pb.JobClaim]:
        """Returns the claims for a new stream."""
        last = dict(self._reported).items()
        self._awaited = {job: report for job, report in last if not (isinstance(report, Returned) and report.is_over)}
        self._awaited.update((_job(raw), delivery) for raw, delivery in running)
        return [
            pb.JobClaim(
                source_node_id=source,
                source_sequence=sequence,
                delivery_count=attempt,
                rejected=isinstance(state, Returned),
            )
            for (source, sequence, attempt), state in self._awaited.items()
        ][-_MAX_CLAIMS:]

    @property
    def are_awaited(self) -> bool:
        return bool(self._awaited)

    def adopt(self, raw: pb.Message) -> D | pb.AckRequest | None:
        """Returns the running delivery that a new one continues, or the report to send for it. None for a new job."""
        if (job := _job(raw)) not in self._awaited:
            return None
        state = self._awaited.pop(job)
        if state is None:
            return pb.AckRequest(delivery_ids=[raw.delivery_id])
        if isinstance(state, pb.JobOutput):
            return next(acknowledgements([(raw.delivery_id, state)]))
        if isinstance(state, Returned):
            return None if state.request.rejected and state.is_over else state.repeated_for(raw.delivery_id)
        return state
