"""Starts single operations of a call in the binding of gRPC.

The public API passes each message of a stream through two more threads, which takes longer than the daemon needs for
it. Here any thread starts an operation, and the one thread that has the events of the channel reports its end. Where
the binding differs from what is expected here, and with gevent, calls take the public way.
"""

import gc
import itertools
import os
import sys
import threading
from collections.abc import Callable, Iterator
from typing import Any

from . import _host
from ._waiting import add_lock


def lock_of(channel: Any) -> threading.RLock | None:  # noqa: ANN401
    """Returns the lock that the binding holds while it starts an operation, if the binding is as expected.

    The binding takes that lock through Python code, where a signal handler would run, and its exception would leave the
    lock held for ever. From now on it takes the lock itself.
    """
    if _host.has_gevent():
        return None
    try:
        (state,) = (each for each in gc.get_referents(channel._channel) if type(each).__name__ == "_ChannelState")
        condition: Any
        (condition,) = (each for each in gc.get_referents(state) if type(each) is threading.Condition)
        lock: threading.RLock = condition._lock
        methods = {"__enter__": lock.__enter__, "__exit__": lock.__exit__}
        condition.__class__ = type("Condition", (threading.Condition,), methods)
    except AttributeError, TypeError, ValueError:
        return None
    return add_lock(lock, rank=2)


class Operations:
    """The sends and receives of one call. It is active while gRPC expects any event of it."""

    def __init__(self, call: Any, channel_lock: threading.RLock) -> None:  # noqa: ANN401
        binding: Any = sys.modules["grpc._cython.cygrpc"]
        self._send, self._receive = binding.SendMessageOperation, binding.ReceiveMessageOperation
        self._operate = call._call.operate
        self._state = call._state
        self._process = os.getpid()
        self.call_lock = add_lock(self._state.condition._lock, rank=1)
        self.channel_lock = channel_lock
        self.due: set[object] = self._state.due
        """The operations whose events gRPC expects. Its thread ends when no call has any."""

    @staticmethod
    def of(call: object, channel_lock: threading.RLock | None) -> Operations | None:
        try:
            return None if channel_lock is None else Operations(call, channel_lock)
        except AttributeError, KeyError:
            return None

    @property
    def is_inherited(self) -> bool:
        return self._process != os.getpid()

    def sending(self, request: bytes, on_sent: Callable[[bool], object]) -> Iterator[object]:
        """Returns a send that `due.update` starts, under both locks. No signal handler can interrupt that call."""

        def on_event(event: Any) -> bool:  # noqa: ANN401
            return self._end("send", on_sent, event.success)

        return itertools.compress(("send",), map(self._operate, [(self._send(request, 0),)], [on_event], strict=True))

    def receive(self, on_received: Callable[[bytes | None], object]) -> bool:
        """Returns whether `on_received` will get the next response, or None for the end of the responses."""
        operation = self._receive(0)

        def on_event(_: object) -> bool:
            return self._end("receive", on_received, operation.message())

        with self.call_lock:
            if is_started := self._state.code is None and self._operate((operation,), on_event):
                self.due.add("receive")
            return bool(is_started)

    def _end[T](self, kind: str, report: Callable[[T], object], outcome: T) -> bool:
        """Returns whether this was the last event of the call. `report` must neither block nor raise an exception."""
        # In the child of a fork, gRPC ends the calls of the parent. Locks may belong to threads that are gone.
        if self.is_inherited:
            return False
        with self.call_lock:
            self.due.remove(kind)
            is_last = not self.due
        report(outcome)
        return is_last
