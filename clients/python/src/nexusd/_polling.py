"""Reads the responses of a call without a thread that waits for them.

The public API of gRPC only has a read that blocks. Its channel has one thread for the events of all calls, which can
report a response too. Where the library differs from what is expected here, each read gets a thread.
"""

import sys
from collections.abc import Callable, Iterator
from typing import Any

import grpc

from ._waiting import start_thread


def poll(call: Any, wake: Callable[[], object]) -> Iterator[bytes | None]:  # noqa: ANN401
    """Yields each response. After it has yielded None, it calls `wake` when it can continue."""
    try:
        binding: Any = sys.modules["grpc._cython.cygrpc"]
        handle = sys.modules["grpc._channel"]._event_handler(call._state, None)
        return _by_events(call, binding, call._call.operate, handle, wake)
    except AttributeError, KeyError, TypeError:
        return _by_threads(call, wake)


def _by_events(
    call: Any,  # noqa: ANN401
    binding: Any,  # noqa: ANN401
    operate: Callable[[object, object], bool],
    handle: Callable[[object], object],
    wake: Callable[[], object],
) -> Iterator[bytes | None]:
    def on_event(event: object) -> object:
        is_done = handle(event)
        wake()
        return is_done

    state, receiving = call._state, binding.OperationType.receive_message
    call.add_done_callback(lambda _: wake())
    while True:
        with state.condition:
            if state.code is None and operate((binding.ReceiveMessageOperation(0),), on_event):
                state.due.add(receiving)
        while True:
            with state.condition:
                response, state.response = state.response, None
                has_ended = state.code is not None and receiving not in state.due
            if response is not None or has_ended:
                break
            yield None
        if response is not None:
            yield response
        elif state.code is grpc.StatusCode.OK:
            return
        else:
            raise call


def _by_threads(call: Iterator[bytes], wake: Callable[[], object]) -> Iterator[bytes | None]:
    outcomes: list[bytes | Exception] = []

    def read() -> None:
        try:
            outcomes.append(next(call))
        except Exception as error:
            outcomes.append(error)
        wake()

    while True:
        start_thread("read", read)
        while not outcomes:
            yield None
        if isinstance(outcome := outcomes.pop(), StopIteration):
            return
        if isinstance(outcome, Exception):
            raise outcome
        yield outcome
