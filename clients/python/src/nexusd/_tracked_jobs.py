"""The calls about tracked jobs, which are the same for threads and for asyncio."""

import math
from collections.abc import Callable
from time import monotonic

from grpc import StatusCode

from . import _checks as checks
from ._errors import ClosedError, JobNotFoundError, NexusdError, UnavailableError, fresh
from ._job_state import LAST_STAGES, JobFailedError, JobOutput, JobState, state_of
from ._job_watches import JobWatches, refusal
from ._link import Status
from ._standing import StandingCalls
from ._waiting import Steps, Wait
from .generated import sidecar_pb2 as pb

# No job has a longer id. One that is far longer would end the stream of all watches.
_MAX_ID_CHARACTERS = 64


def _not_found(job_id: str) -> JobNotFoundError:
    return JobNotFoundError(
        f"no tracked job has the id {job_id[:_MAX_ID_CHARACTERS]!r};"
        " it was not submitted, or by another principal, or its outcome has expired"
    )


def _checked(job_id: str) -> str:
    checks.text("the id of the job", job_id)
    if len(job_id) > _MAX_ID_CHARACTERS:
        raise _not_found(job_id)
    return job_id.lower()


class Watch:
    """The states of one job, for a `with` block."""

    def __init__(self, watches: JobWatches, job_id: str, explain: Callable[[], str], timeout_s: float) -> None:
        self._watches = watches
        self._watcher = watches.add(job_id)
        self._explain = explain
        self._timeout_s = timeout_s
        self.is_over = False

    def __enter__(self) -> Watch:
        return self

    def __exit__(self, *exception: object) -> None:
        self._watches.remove(self._watcher)

    def next(self) -> Steps[JobState]:
        """Only the wait for the first state has a limit."""
        deadline = monotonic() + self._timeout_s if self._watcher.latest is None else math.inf
        if (state := (yield from self.next_by(deadline))) is None:
            raise UnavailableError(f"no state of job {self._watcher.id} within {self._timeout_s:g} s; {self.silence()}")
        return state

    def next_by(self, deadline: float) -> Steps[JobState | None]:
        watcher = self._watcher
        yield Wait(watcher.changed, lambda: watcher.is_unread or watcher.failure, deadline)
        with self._watches.lock:
            job = watcher.latest if watcher.is_unread else None
            watcher.is_unread = False
        if job is None:
            if watcher.failure is not None:
                raise fresh(watcher.failure)
            return None
        if job.state == pb.JOB_NOT_FOUND:
            raise _not_found(watcher.id)
        self.is_over = job.state in LAST_STAGES
        return state_of(job)

    def silence(self) -> str:
        return f"{self._explain()}, or a server that may have the job is out of reach"


class TrackedJobs:
    def __init__(self, calls: StandingCalls, timeout_s: float, check_open: Callable[[], None]) -> None:
        self._calls = calls
        self._timeout_s = timeout_s
        self._check_open = check_open
        self._watches = JobWatches(calls.connector)

    def ask(self, method: str, job_id: str) -> Steps[JobState]:
        def error_of(status: Status) -> NexusdError:
            return _not_found(job_id) if status.code is StatusCode.NOT_FOUND else refusal(status)

        request = pb.JobRequest(id=_checked(job_id)).SerializeToString()
        return state_of(pb.TrackedJob.FromString((yield from self._calls.ask(method, request, error_of))))

    def watch(self, job_id: str) -> Watch:
        self._check_open()
        return Watch(self._watches, _checked(job_id), self._calls.connector.explain, self._timeout_s)

    def result(self, job_id: str, timeout_s: float | None) -> Steps[JobOutput]:
        checks.options({"timeout": timeout_s}, {"timeout": checks.limit})
        deadline = monotonic() + (timeout_s or 0)
        with self.watch(job_id) as watch:
            last: JobState | None = None
            while state := (yield from (watch.next_by(deadline) if timeout_s else watch.next())):
                if state.result is not None:
                    return state.result
                if watch.is_over:
                    raise JobFailedError(state)
                last = state
                if timeout_s == 0:
                    # It has asked for the present state only.
                    break
            reason = watch.silence() if last is None else f"it is {last.state}"
            raise TimeoutError(f"job {job_id} has no result within {timeout_s} s; {reason}")

    def close(self) -> None:
        self._watches.fail(ClosedError("the client is closed"))
