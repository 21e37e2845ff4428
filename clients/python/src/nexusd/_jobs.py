"""What a publisher learns about its jobs."""

import math
from collections.abc import Iterable
from time import monotonic

from . import _log
from .generated import sidecar_pb2 as pb

_WARNING_INTERVAL_S = 10.0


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
