"""Gives the open streams of one connection each new token of the token file."""

import contextlib
import threading
import uuid
from collections.abc import Callable
from dataclasses import dataclass
from time import sleep
from typing import Protocol

import grpc
from grpc import StatusCode

from . import _log
from ._credentials import Credentials, Metadata
from ._waiting import start_thread
from .generated import sidecar_pb2 as pb

_CHECK_S = 1.0
_CALL_S = 15.0
_MAX_STREAMS = 1000


class _Call(Protocol):
    def done(self) -> bool: ...


@dataclass
class _Stream:
    call: _Call
    token: Metadata


class Renewal:
    """Has a thread while streams with the token of a file are open."""

    def __init__(self, credentials: Credentials, call: Callable[[str, bytes, float], bytes]) -> None:
        self._credentials = credentials
        self._call = call
        self._lock = threading.Lock()
        self._streams: dict[str, _Stream] = {}
        self._token: Metadata = ()
        self._failures = self._checks_to_skip = self._next_pause = 0

    def open[C: _Call](self, begin: Callable[[Metadata], C], token: Metadata | None = None) -> C:
        """Begins a stream with a token, by default the present one."""
        token = token or self._credentials.of_call()
        if not self._credentials.can_change:
            return begin(token)
        stream_id = str(uuid.uuid4())
        call = begin((*token, ("nexusd-stream-id", stream_id)))
        with self._lock:
            is_first = not self._streams
            self._streams[stream_id] = _Stream(call, token)
        if is_first:
            # An interpreter that is ending starts no thread.
            with contextlib.suppress(RuntimeError):
                start_thread("token", self._run)
        return call

    def _run(self) -> None:
        while streams := self._open_after(_CHECK_S):
            try:
                self._renew(streams, self._credentials.of_call())
            except grpc.RpcError as error:
                is_refused = error.code() not in (StatusCode.UNAVAILABLE, StatusCode.DEADLINE_EXCEEDED)
                self._on_failure(error.details(), is_refused)
            except ValueError as error:
                self._on_failure(str(error), is_refused=False)

    def _open_after(self, seconds: float) -> dict[str, _Stream]:
        sleep(seconds)
        with self._lock:
            self._streams = {key: stream for key, stream in self._streams.items() if not stream.call.done()}
            return dict(self._streams)

    def _renew(self, streams: dict[str, _Stream], token: Metadata) -> None:
        if token != self._token:
            self._token = token
            self._failures = self._checks_to_skip = self._next_pause = 0
        stale = [key for key, stream in streams.items() if stream.token != token][:_MAX_STREAMS]
        self._checks_to_skip -= 1
        if not stale or self._checks_to_skip >= 0:
            return
        answer = self._call("RenewToken", pb.RenewTokenRequest(stream_ids=stale).SerializeToString(), _CALL_S)
        left = set(pb.RenewTokenResponse.FromString(answer).not_renewed)
        for key in set(stale) - left:
            streams[key].token = token
        if left:
            self._on_failure("the daemon has not found them; is the new token for the same principal?", is_refused=True)

    def _on_failure(self, reason: str | None, is_refused: bool) -> None:
        if is_refused:
            # A daemon closes a connection after 100 invalid credentials.
            self._checks_to_skip, self._next_pause = self._next_pause, 2 * self._next_pause + 1
        self._failures += 1
        # The first attempt may have met a stream that was just beginning or ending.
        if self._failures == 2:
            _log.warn("open streams keep their previous token: %s", reason)
