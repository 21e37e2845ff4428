"""Ends the streams whose heartbeats have stopped behind a proxy, which answers pings itself."""

import contextlib
from collections.abc import Callable, Iterator
from typing import cast

import grpc

from ._binding import Operations
from ._polling import poll
from ._receiver import Receiver, Shortcut
from ._waiting import Latch, start_thread

HEARTBEATS = ("nexusd-heartbeats", "1")

_INTERVAL_S = 5.0
_MAX_SILENT_CHECKS = 3

# A heartbeat is this tag, of field 110, and the number of further intervals that the next message may take.
_TAG = b"\xf0\x06"
_HEARTBEAT_BYTES = len(_TAG) + 1


def _node_of(call: grpc.Call) -> str:
    return str(dict(call.initial_metadata() or ()).get("nexusd-node", ""))


class WatchedStream:
    """The responses of a call without its heartbeats."""

    def __init__(self, call: object, operations: Operations | None) -> None:
        self.operations = operations
        self._call = cast(grpc.Call, call)
        # None before the first response, and empty for a daemon without heartbeats.
        self._node: str | None = None
        self._is_receiving = self._is_given_up = False
        self._silent_checks = 0

    def __iter__(self) -> Iterator[bytes]:
        return cast(Iterator[bytes], self._filtered(cast(Iterator[bytes], self._call)))

    def read(self, shortcut: Shortcut) -> Iterator[bytes]:
        """Yields the responses that the shortcut has not taken. It is not asked for each."""
        if self.operations is None:
            return iter(self)

        def take(response: bytes) -> bool:
            # Asking for the node may block.
            if self._node is None:
                return False
            return self._is_heartbeat(response) or shortcut(response)

        return cast(Iterator[bytes], self._filtered(iter(Receiver(self._call, self.operations, take))))

    def _is_heartbeat(self, response: bytes) -> bool:
        """Also notes the sign of life."""
        is_heartbeat = len(response) == _HEARTBEAT_BYTES and response.startswith(_TAG)
        self._silent_checks = -response[-1] if is_heartbeat else 0
        return is_heartbeat

    def poll(self, wake: Callable[[], object]) -> Iterator[bytes | None]:
        """Yields None instead of waiting, and calls `wake` when it can continue."""
        return self._filtered(poll(self._call, wake))

    def _filtered(self, responses: Iterator[bytes | None]) -> Iterator[bytes | None]:
        self._is_receiving = True
        try:
            for response in responses:
                if response is None:
                    yield None
                    continue
                if self._node is None:
                    self._node = _node_of(self._call)
                if self._is_heartbeat(response):
                    continue
                self._is_receiving = False
                yield response
                self._is_receiving = True
        except grpc.RpcError as error:
            if self._is_given_up:
                raise ValueError("the daemon behind the proxy does not answer") from error
            raise

    def cancel(self) -> object:
        return self._call.cancel()

    def done(self) -> bool:
        return not self._call.is_active()

    def count_check(self) -> bool:
        """Returns whether heartbeats are overdue."""
        if self._is_receiving and self._node != "":
            self._silent_checks += 1
        return self._silent_checks > _MAX_SILENT_CHECKS

    def give_up_unless_at(self, node: str) -> None:
        if self._silent_checks > _MAX_SILENT_CHECKS and node != (self._node or ""):
            self._is_given_up = True
            self.cancel()


class StreamWatch:
    """Has a thread from the first stream of a connection until it is closed."""

    def __init__(self, channel: grpc.Channel) -> None:
        self._channel = channel
        self._streams: set[WatchedStream] = set()
        self._started, self._closed = Latch(), Latch()

    def add(self, stream: WatchedStream) -> WatchedStream:
        self._streams.add(stream)
        if self._started.set():
            # An interpreter that is ending starts no thread.
            with contextlib.suppress(RuntimeError):
                start_thread("heartbeats", self._run)
        return stream

    def close(self) -> None:
        self._closed.set()

    def _run(self) -> None:
        while not self._closed.sleep(_INTERVAL_S):
            self._streams.difference_update([stream for stream in self._streams.copy() if stream.done()])
            if silent := [stream for stream in self._streams.copy() if stream.count_check()]:
                # They stay if nobody or their own daemon answers, since the link may only be slow.
                with contextlib.suppress(grpc.RpcError, ValueError):
                    node = self._ask_node()
                    for stream in silent:
                        stream.give_up_unless_at(node)

    def _ask_node(self) -> str:
        check: grpc.UnaryUnaryMultiCallable[bytes, bytes] = self._channel.unary_unary("/grpc.health.v1.Health/Check")
        return _node_of(check.with_call(b"", timeout=_INTERVAL_S, metadata=(HEARTBEATS,))[1])
