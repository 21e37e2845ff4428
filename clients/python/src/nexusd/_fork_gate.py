"""Keeps the requests of streams out of gRPC while the process forks.

gRPC pauses its threads for a fork. One that is sending a request pauses with the lock of its call, so the thread that
reports the end of the send cannot pause. gRPC then gives up after 5 s, and leaves the child unable to use streams.
"""

import functools
import os
import sys
import threading
from collections.abc import Iterator
from time import monotonic, sleep
from typing import Any

_POLL_S = 0.001

# A send to a daemon that does not read may never end.
_MAX_WAIT_S = 2.0

# The threads that are forking, and the streams that are sending. Each side enters its set before it reads the other.
_forking: set[int] = set()
_sending: set[object] = set()


def gated(requests: Iterator[bytes]) -> Iterator[bytes]:
    """gRPC asks for the next request when it has sent the last one."""
    stream = object()
    for request in requests:
        _sending.add(stream)
        while _forking:
            _sending.discard(stream)
            sleep(_POLL_S)
            _sending.add(stream)
        try:
            yield request
        finally:
            _sending.discard(stream)


def enter(writer: object) -> bool:
    """Returns whether the caller may write. In any case it has to `leave`."""
    _sending.add(writer)
    return not _forking


leave = _sending.discard


def await_open() -> None:
    while _forking:
        sleep(_POLL_S)


@functools.cache
def install() -> None:
    """Call it when a channel exists, so that these hooks enclose those that gRPC has registered with its first."""
    if hasattr(os, "register_at_fork"):
        os.register_at_fork(before=_close, after_in_parent=_open_in_parent, after_in_child=_open_in_child)


def _close() -> None:
    _forking.add(threading.get_ident())
    deadline = monotonic() + _MAX_WAIT_S
    while _sending and monotonic() < deadline:
        sleep(_POLL_S)


def _open_in_parent() -> None:
    _forking.discard(threading.get_ident())


def _open_in_child() -> None:
    """If gRPC has given up all the same, each new thread of it would wait for the end of this fork for ever."""
    _forking.clear()
    _sending.clear()
    state: Any = getattr(sys.modules.get("grpc._cython.cygrpc"), "_fork_state", None)
    if getattr(state, "fork_in_progress", False):
        state.fork_in_progress_condition = threading.Condition()
        state.active_thread_count = type(state.active_thread_count)()
        state.fork_in_progress = False
