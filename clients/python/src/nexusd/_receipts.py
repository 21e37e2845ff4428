"""Publishes that wait for their delivery. Each has a call of its own, since a stream answers in order."""

from time import monotonic

from grpc import StatusCode

from ._connector import Connector
from ._errors import (
    ClosedError,
    NexusdError,
    TemporaryRefusalError,
    UnavailableError,
    UnconfirmedError,
    fresh,
)
from ._link import CALL_ERRORS, Status
from ._message import Receipt, receipt_of
from ._waiting import Latch, Steps, start_thread
from .generated import sidecar_pb2 as pb


class AwaitedPublish:
    def __init__(self, connector: Connector, element: bytes, timeout_s: float) -> None:
        self._connector = connector
        self._request = pb.PublishBatch.FromString(element).requests[0]
        self._timeout_s = timeout_s
        self._outcome: Receipt | NexusdError = ClosedError("the client was closed before the message was sent")
        self._ended = Latch()

    def publish(self) -> Steps[Receipt]:
        start_thread("receipt", self._run)
        try:
            yield from self._ended.wait()
        finally:
            # After a cancellation, a message that still waits for a connection is not sent.
            self._ended.set()
        if isinstance(self._outcome, NexusdError):
            self._connector.statistics.failed += 1
            raise fresh(self._outcome)
        self._connector.statistics.confirmed += 1
        return self._outcome

    def _run(self) -> None:
        deadline = monotonic() + self._timeout_s
        try:
            while link := self._connector.acquire(lambda: not self._ended.is_set and monotonic() < deadline):
                try:
                    limit_s = self._timeout_s + self._request.wait_timeout_ms / 1000
                    response = link.call("Publish", self._request.SerializeToString(), limit_s)
                    answer = pb.PublishResponse.FromString(response)
                    self._connector.missed.note([answer])
                    self._outcome = receipt_of(answer)
                    return
                except CALL_ERRORS as error:
                    status = Status.of(error)
                    if status.is_postponed:
                        self._outcome = TemporaryRefusalError(status.text)
                        return
                    if status.code is StatusCode.UNAVAILABLE:
                        self._connector.retire(link, status)
                    if not status.is_unprocessed:
                        unanswered = UnconfirmedError(f"{status}; the message may have been published")
                        self._outcome = unanswered if status.is_passing else status.error()
                        return
                finally:
                    link.release()
            if monotonic() >= deadline:
                reason = self._connector.explain()
                self._outcome = UnavailableError(f"the message was not sent within {self._timeout_s:g} s; {reason}")
        finally:
            self._ended.set()
