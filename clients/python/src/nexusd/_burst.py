"""The fast way for explicit acknowledgements, while further deliveries wait."""

import contextlib
from collections.abc import Callable

from . import _host, _log
from ._direct import DirectCall
from ._link import Link
from ._waiting import Latch, start_thread
from .generated import sidecar_pb2 as pb

# The time for which a call is used, and for its last write. It is too short to need a renewed token.
CALL_S = 0.5


class Burst:
    """Opens a second call for the reports of a stream when it is wanted."""

    def __init__(self, link: Link, subscription_id: str, on_ended: Callable[[], None]) -> None:
        self.call: DirectCall | None = None
        self._link = link
        # A process that ends with unread responses resets its connection, which discards its last requests.
        self._probe = pb.AckRequest(subscription_id=subscription_id, stop_responses=True).SerializeToString()
        self._on_ended = on_ended
        self._closed = Latch()
        self._may_open = not _host.has_gevent()

    def want(self) -> None:
        if self._may_open:
            self._may_open = False
            # An interpreter that is ending starts no thread.
            with contextlib.suppress(RuntimeError):
                start_thread("burst", self._run)

    def close(self) -> None:
        self._closed.set()

    def _run(self) -> None:
        try:
            self._serve(self._link.direct("AcknowledgeStream"))
        except (AttributeError, TypeError) as error:
            _log.warn("ack() is slow with this version of grpcio (%s); upgrade nexusd, or pass wait=False", error)
        except ValueError:
            # The channel is closed, or the token cannot be read.
            self._may_open = not self._closed.sleep(CALL_S)

    def _serve(self, call: DirectCall) -> None:
        is_served = pb.AckResponse.FromString(call.begin(self._probe) or b"").last
        if is_served:
            self.call = call
            self._closed.sleep(CALL_S)
            self.call = None
            self._on_ended()
        call.close(CALL_S)
        # A daemon that has refused the call is not asked again.
        self._may_open = is_served and not self._closed.is_set
