"""Counting and purging the jobs of a group."""

from dataclasses import dataclass

from . import _checks as checks
from ._standing import StandingCalls
from ._waiting import Steps
from .generated import sidecar_pb2 as pb


@dataclass(frozen=True, slots=True)
class Backlog:
    """The jobs of a group in the mesh. All counts are 0 for a group that does not exist."""

    waiting: int
    """The jobs that a free worker would get."""
    delayed: int
    running: int
    """The jobs that workers have, prefetched ones included."""
    failed: int
    workers: int
    is_partial: bool
    """Whether a node did not answer. Its jobs are not counted, and may not be purged."""


def ask(calls: StandingCalls, method: str, group: str, topic_filter: str) -> Steps[Backlog]:
    checks.text("the group", group)
    checks.text("the filter", topic_filter)
    request = pb.BacklogRequest(group=group, filter=topic_filter).SerializeToString()
    counts = pb.BacklogResponse.FromString((yield from calls.ask(method, request)))
    return Backlog(counts.waiting, counts.delayed, counts.running, counts.failed, counts.workers, counts.partial)
