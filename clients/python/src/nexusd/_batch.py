"""Messages that are sent and answered together."""

import bisect
import threading
from collections.abc import Callable, Sequence

from ._errors import DeniedError, NexusdError, RefusedError, TemporaryRefusalError, UnconfirmedError, fresh
from ._message import Receipt, receipt_of
from ._waiting import Signal, Steps, Wait
from .generated import sidecar_pb2 as pb

MAX_MESSAGES = 1000

# Such a batch stays in the caches of the processor. A larger message has a batch of its own.
MAX_BYTES = 256 * 1024

# Every daemon takes a batch of this size.
LARGE_BYTES = 1024 * 1024

# The messages of a batch share its deadline, so it takes them only for this part of the time limit.
# With a much shorter time, batches would stay too small to keep up with a daemon that answers slowly.
_OPEN_SHARE = 0.1

# By the codes of PERMISSION_DENIED and UNAVAILABLE.
_REFUSALS: dict[int, type[RefusedError]] = {7: DeniedError, 14: TemporaryRefusalError}
_RESOURCE_EXHAUSTED = 8


class Batch:
    """Guarded by the lock of its outbox."""

    def __init__(self, lock: threading.RLock, now: float, timeout_s: float) -> None:
        self.elements: list[bytes] = []
        self.count = 0
        self.size = 0
        self.open_until = now + timeout_s * _OPEN_SHARE
        self.deadline = now + timeout_s
        self.is_announced = False
        """Whether the sender was told to write it. Whoever awaits a message writes its batch instead."""
        self.is_sent = False
        self.is_in_doubt = False
        """Whether an earlier attempt got no answer, so that no failure proves that its messages are not published."""
        self.is_done = False
        self.confirmed = 0
        self.awaited: set[int] = set()
        self.listeners: tuple[Callable[[], object], ...] = ()
        """Called with the outcome, under the lock."""
        self._lock = lock
        self._done = Signal(lock, is_final=True)
        self._withdrawn: list[int] = []
        self._outcome: Sequence[pb.PublishResponse] | NexusdError = ()

    def withdraw(self, index: int) -> bool:
        """Takes a message out if it was not sent. Returns whether that is so."""
        with self._lock:
            if self.is_sent:
                return False
            if not self.is_done and self.elements[index]:
                self.elements[index] = b""
                bisect.insort(self._withdrawn, index)
            return True

    def settle(self, outcome: Sequence[pb.PublishResponse] | NexusdError) -> list[NexusdError]:
        """Sets the outcome, and returns the failures for which no caller waits."""
        self.elements = []
        self._outcome = outcome
        self.is_done = True
        self._done.wake_all()
        for listener in self.listeners:
            listener()
        self.listeners = ()
        if not isinstance(outcome, NexusdError):
            self.confirmed = sum([response.success for response in outcome])
            if self.confirmed == len(outcome):
                return []
        answers = (self._answer(index) for index in range(self.count) if index not in self.awaited)
        return [answer for answer in answers if isinstance(answer, NexusdError)]

    def wait(self, deadline: float) -> Steps[bool]:
        return (yield self.outcome_by(deadline))

    def outcome_by(self, deadline: float) -> Wait:
        return Wait(self._done, lambda: self.is_done, deadline)

    def receipt(self, index: int) -> Receipt:
        """Returns or raises the outcome of a message."""
        return receipt_of(self.accepted(index))

    def accepted(self, index: int) -> pb.PublishResponse:
        answer = self._answer(index)
        if isinstance(answer, NexusdError):
            raise fresh(answer)
        return answer

    def _answer(self, index: int) -> pb.PublishResponse | NexusdError:
        answer = self._last_answer(index)
        if self.is_in_doubt and isinstance(answer, NexusdError) and not isinstance(answer, UnconfirmedError):
            return UnconfirmedError(f"{answer}; the message may have been published by an earlier attempt")
        return answer

    def _last_answer(self, index: int) -> pb.PublishResponse | NexusdError:
        if isinstance(self._outcome, NexusdError):
            return self._outcome
        response = self._outcome[index - bisect.bisect_left(self._withdrawn, index)]
        if response.success:
            return response
        if response.unconfirmed:
            return UnconfirmedError(response.error_message)
        refusal = _REFUSALS.get(response.error_code, RefusedError)(response.error_message)
        refusal._is_over_limit = response.error_code == _RESOURCE_EXHAUSTED
        return refusal
