"""What a publisher learns about its jobs."""

import math
from collections.abc import Iterable
from time import monotonic

from . import _log
from .generated import sidecar_pb2 as pb

_WARNING_INTERVAL_S = 10.0

NO_JOB = (
    "the message was not confirmed as a job, though subscribers may have it;"
    " declare its group, and upgrade the daemon, which ignores require_job"
)


class RequiredJob(bytes):
    """An encoded message with `require_job`."""

    __slots__ = ()


def refuse_plain(elements: list[bytes], responses: Iterable[pb.PublishResponse]) -> None:
    """Turns the confirmations of required jobs that have no copy into refusals. Empty elements were not sent."""
    if RequiredJob in map(type, elements):
        for element, response in zip(filter(None, elements), responses, strict=False):
            if type(element) is RequiredJob and response.success and not (response.copies or response.duplicate):
                response.success, response.error_message = False, NO_JOB


class MissedLog:
    """Warns of messages that full groups have missed."""

    def __init__(self) -> None:
        self._warned = -math.inf
        self._messages = 0

    def note(self, responses: Iterable[pb.PublishResponse]) -> None:
        missed = [response.missed_groups for response in responses if response.missed_groups]
        self._messages += len(missed)
        if missed and monotonic() - self._warned >= _WARNING_INTERVAL_S:
            text = "full groups have missed messages (%d): %s; start their workers, or publish with require_job"
            _log.warn(text, self._messages, ", ".join(missed[0]))
            self._warned, self._messages = monotonic(), 0
