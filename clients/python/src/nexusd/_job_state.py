"""The state of a tracked job, as an application reads it."""

import json
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any, Literal

from ._errors import NexusdError
from .generated import sidecar_pb2 as pb

JobStage = Literal["delayed", "waiting", "running", "failed", "done", "cancelled", "deleted", "expired", "unknown"]

_STAGES: dict[int, JobStage] = {
    pb.JOB_DELAYED: "delayed",
    pb.JOB_WAITING: "waiting",
    pb.JOB_RUNNING: "running",
    pb.JOB_FAILED: "failed",
    pb.JOB_DONE: "done",
    pb.JOB_CANCELLED: "cancelled",
    pb.JOB_DELETED: "deleted",
    pb.JOB_EXPIRED: "expired",
}

LAST_STAGES = frozenset(
    (pb.JOB_NOT_FOUND, pb.JOB_FAILED, pb.JOB_DONE, pb.JOB_CANCELLED, pb.JOB_DELETED, pb.JOB_EXPIRED)
)
"""A job leaves a watch with these."""


@dataclass(frozen=True, slots=True)
class JobOutput:
    """The result or the progress of a job."""

    payload: bytes = field(default=b"", repr=False)
    content_type: str = ""

    def text(self) -> str:
        return self.payload.decode()

    def json(self) -> Any:  # noqa: ANN401
        return json.loads(self.payload)


@dataclass(frozen=True, slots=True, kw_only=True)
class JobState:
    """A tracked job at one moment. A time is None where it does not apply."""

    id: str
    state: JobStage
    """`unknown` stands for a state that only a newer client knows."""
    topic: str
    group: str
    """As name/filter."""
    attempts: int
    """The attempts that have begun, a running one included."""
    error: str
    """Why the last unsuccessful attempt has failed."""
    stopping: bool
    """Whether the job is cancelled while a handler may be running. If that returns normally, the job is `done`."""
    progress: JobOutput | None
    result: JobOutput | None
    published_at: datetime | None
    due_at: datetime | None
    started_at: datetime | None
    ended_at: datetime | None
    kept_until: datetime | None


class JobFailedError(NexusdError):
    """A tracked job has no result: its `state` is failed, cancelled, expired or deleted."""

    def __init__(self, state: JobState) -> None:
        super().__init__(state)
        self.state = state

    def __str__(self) -> str:
        job = self.state
        return f"job {job.id} has no result, because its state is {job.state}" + (f": {job.error}" if job.error else "")


def state_of(job: pb.TrackedJob) -> JobState:
    return JobState(
        id=job.id,
        state=_STAGES.get(job.state, "unknown"),
        topic=job.topic,
        group=job.group,
        attempts=job.attempts,
        error=job.error,
        stopping=job.stopping,
        progress=_output(job.progress) if job.HasField("progress") else None,
        result=_output(job.result) if job.state == pb.JOB_DONE else None,
        published_at=_time(job.published_ms),
        due_at=_time(job.due_ms),
        started_at=_time(job.started_ms),
        ended_at=_time(job.ended_ms),
        kept_until=_time(job.kept_until_ms),
    )


def _output(output: pb.JobOutput) -> JobOutput:
    return JobOutput(output.payload, output.content_type)


def _time(milliseconds: int) -> datetime | None:
    return datetime.fromtimestamp(milliseconds / 1000, UTC) if milliseconds else None
