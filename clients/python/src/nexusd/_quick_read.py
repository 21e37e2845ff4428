"""The first attempt of a read, as a plain call. It takes half of the time of a call that stands."""

import contextlib
from time import monotonic

import grpc

from ._connector import Connector
from ._link import CALL_ERRORS, Link, Status
from ._steps import StepRunner
from ._waiting import Latch, Steps

# It has no heartbeats, so it soon leaves the read to a call that has them.
_LIMIT_S = 1.0


class QuickRead:
    def __init__(self, connector: Connector, method: str, request: bytes, timeout_s: float) -> None:
        self._connector = connector
        self._method = method
        self._request = request
        self._limit_s = min(_LIMIT_S, timeout_s / 4)
        self._begun: tuple[Link, grpc.Future[bytes]] | None = None
        self._ended = Latch()

    def outcome(self, runner: StepRunner) -> Steps[bytes | Status | None]:
        """Returns the response or a final refusal. None if another attempt has to follow."""
        # An exception of a signal handler could leave gRPC with a call that it has not counted.
        runner.submit(self._begin)
        yield from self._ended.wait(monotonic() + self._limit_s)
        if self._begun is None or not self._ended.is_set:
            return None
        link, call = self._begun
        try:
            response = call.result()
        except grpc.RpcError as error:
            status = Status.of(error)
            return None if status.is_passing else status
        self._connector.confirm(link)
        return response

    def _begin(self) -> None:
        if link := self._connector.try_acquire():
            with contextlib.suppress(*CALL_ERRORS):
                self._begun = link, link.begin(self._method, self._request, self._limit_s)
            link.release()
        if self._begun is None:
            self._ended.set()
        else:
            self._begun[1].add_done_callback(self._on_done)

    def _on_done(self, _: object) -> None:
        self._ended.set()
