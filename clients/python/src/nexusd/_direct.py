"""A call that the application's thread writes by itself.

The end of any other write is reported through the thread of its channel, and the writer has to wait for that thread.
This call needs about ten microseconds for one. Where the binding differs from what is expected here, no such call
opens, and reports take the usual way.
"""

import os
import sys
import threading
from typing import Any

from ._credentials import Metadata

# The wait for another writer, which may be the code that a signal handler has interrupted.
_TURN_S = 0.05
_STATUS, _STEP = "status", "step"


class DirectCall:
    """Only its first response is read. Whoever opens it has to close it."""

    def __init__(self, channel: Any, path: str, metadata: Metadata) -> None:  # noqa: ANN401
        """Raises AttributeError or TypeError for an unknown binding, and ValueError for a closed channel."""
        binding: Any = sys.modules.get("grpc._cython.cygrpc")
        self._send, self._cancelled = binding.SendMessageOperation, binding.StatusCode.cancelled
        self._opening = (
            binding.SendInitialMetadataOperation(metadata, 0),
            binding.ReceiveInitialMetadataOperation(0),
            binding.ReceiveMessageOperation(0),
        )
        self._lock = threading.Lock()
        self._process = os.getpid()
        self._is_open = True
        status = ((binding.ReceiveStatusOnClientOperation(0),), _STATUS)
        self._call = channel._channel.segregated_call(0, path.encode(), None, None, metadata, None, (status,))

    def begin(self, request: bytes) -> bytes | None:
        """Returns the response to a first request, if there is one."""
        return self._opening[-1].message() if self._step((*self._opening, self._send(request, 0))) else None

    def write(self, request: bytes) -> bool:
        """Returns whether the request is written."""
        if self._process != os.getpid() or not self._lock.acquire(timeout=_TURN_S):
            return False
        try:
            return self._step((self._send(request, 0),))
        finally:
            self._lock.release()

    def close(self, within_s: float) -> None:
        """Ends the call, and a write that takes longer than this."""
        is_idle = self._lock.acquire(timeout=within_s)
        self._call.cancel(self._cancelled, "the burst has ended")
        if is_idle or self._lock.acquire(timeout=within_s):
            if self._is_open:
                self._is_open = False
                # The binding frees a call with its last event.
                self._call.next_event()
            self._lock.release()

    def _step(self, operations: tuple[object, ...]) -> bool:
        # After the status or an exception, the binding may have freed the call.
        is_open, self._is_open = self._is_open, False
        if not is_open or not self._call.operate(operations, _STEP):
            return False
        while (event := self._call.next_event()).tag == _STATUS:
            is_open = False
        self._is_open = is_open
        return is_open and bool(event.success)
