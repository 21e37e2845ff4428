"""Retained messages that last as long as their client is connected."""

from __future__ import annotations

import contextlib
import socket
import uuid
from collections.abc import Mapping
from typing import TYPE_CHECKING

from . import _checks as checks
from . import _log
from ._errors import ClosedError, NexusdError, fresh
from ._message import Payload
from ._standing import StandingCall, StandingCalls
from ._waiting import Latch, Signal, Steps, Wait, new_lock, run, run_async
from .generated import sidecar_pb2 as pb

if TYPE_CHECKING:
    from typing import Self


class Hold:
    """One present value, with the call that holds it."""

    def __init__(self, calls: StandingCalls, topic: str, client_id: str) -> None:
        checks.text("the topic", topic)
        self.topic = topic
        self._calls = calls
        self._holder = f"{client_id or 'python'}@{socket.gethostname()}"
        self._holder_id = str(uuid.uuid4())
        self._held: StandingCall | None = None
        self._ended = Latch()
        self._lock = new_lock()
        self._idle = Signal(self._lock)
        self._is_changing = False

    def set(self, payload: Payload, content_type: str, headers: Mapping[str, str] | None) -> Steps[None]:
        rules = {"content_type": checks.text, "headers": checks.texts_by_name}
        checks.options({"content_type": content_type, "headers": headers}, rules)
        request = self._request()
        request.payload = checks.payload("the payload", payload)
        if not request.payload:
            raise ValueError("the payload is empty; a present value needs a payload")
        request.content_type = content_type or ""
        request.headers.update(headers or {})
        return self._in_turn(self._replace(request.SerializeToString()))

    def withdraw(self) -> Steps[None]:
        return self._in_turn(self._withdraw())

    def wait(self) -> Steps[None]:
        yield from self._ended.wait()
        if self._held is not None and self._held.failure is not None:
            raise fresh(self._held.failure)

    def _request(self) -> pb.AnnounceRequest:
        return pb.AnnounceRequest(topic=self.topic, holder=self._holder, holder_id=self._holder_id)

    def _in_turn(self, change: Steps[None]) -> Steps[None]:
        while True:
            with self._lock:
                was_changing, self._is_changing = self._is_changing, True
            if not was_changing:
                break
            yield Wait(self._idle, lambda: not self._is_changing)
        try:
            yield from change
        finally:
            with self._lock:
                self._is_changing = False
                self._idle.wake_all()

    def _replace(self, request: bytes) -> Steps[None]:
        """The earlier call stays open until the daemon has the new value, so watchers see no departure."""
        earlier = self._held
        if earlier is not None and (earlier.is_cancelled or self._ended.is_set):
            raise ClosedError("the presence has ended")
        call = StandingCall(self._calls.connector, "Announce", request, lambda _response, _is_first: None)
        call.on_end = lambda: self._on_end(call)
        if earlier is not None:
            earlier.suspend(True)
        try:
            yield from self._calls.start(call)
            self._held = call
            if call.failure is not None or call.is_cancelled:
                self._on_end(call)
        finally:
            if earlier is not None and self._held is call:
                earlier.cancel()
            elif earlier is not None:
                earlier.suspend(False)

    def _on_end(self, call: StandingCall) -> None:
        if call is self._held and self._ended.set() and call.failure is not None:
            _log.warn("the present value of %s has ended: %s", self.topic, call.failure)

    def _withdraw(self) -> Steps[None]:
        held = self._held
        if held is None or held.is_cancelled or self._ended.is_set:
            return
        held.suspend(True)
        try:
            # The end of the call withdraws the value too, only without a confirmation.
            if self._calls.connector.is_connected:
                with contextlib.suppress(NexusdError):
                    yield from self._calls.ask("Announce", self._request().SerializeToString())
        finally:
            held.cancel()


class Presence:
    """A retained message that lasts as long as its client is connected. It is no lock: the newest value wins."""

    def __init__(self, hold: Hold) -> None:
        self._hold = hold

    @property
    def topic(self) -> str:
        return self._hold.topic

    def update(self, payload: Payload, *, content_type: str = "", headers: Mapping[str, str] | None = None) -> None:
        """Replaces the value. After a failure the earlier value stays."""
        run(self._hold.set(payload, content_type, headers))

    def withdraw(self) -> None:
        run(self._hold.withdraw())

    def wait(self) -> None:
        """Returns when the value is withdrawn or the client is closed. Raises the reason if the daemon has ended it."""
        run(self._hold.wait())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.withdraw()


class AsyncPresence:
    """As `Presence`, for asyncio."""

    def __init__(self, hold: Hold) -> None:
        self._hold = hold

    @property
    def topic(self) -> str:
        return self._hold.topic

    async def update(
        self, payload: Payload, *, content_type: str = "", headers: Mapping[str, str] | None = None
    ) -> None:
        """Replaces the value. After a failure the earlier value stays."""
        await run_async(self._hold.set(payload, content_type, headers))

    async def withdraw(self) -> None:
        await run_async(self._hold.withdraw())

    async def wait(self) -> None:
        """Returns when the value is withdrawn or the client is closed. Raises the reason if the daemon has ended it."""
        await run_async(self._hold.wait())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.withdraw()
