"""The stream on which the outbox is sent."""

import contextlib
from collections.abc import Iterator
from time import monotonic

from grpc import StatusCode

from ._connector import Connector
from ._credentials import Metadata
from ._errors import DeniedError, NexusdError, UnavailableError, UnconfirmedError
from ._link import CALL_ERRORS, OK, Link, Status
from ._options import ClientOptions
from ._outbox import Outbox
from ._waiting import Latch, start_thread
from .generated import sidecar_pb2 as pb

_TOKEN_CHECK_S = 1.0
_RETRY_S = 0.5


class _Call:
    """The state of one stream, which two threads share under the lock of the outbox."""

    def __init__(self) -> None:
        self.is_served = False
        self.is_over = False


class Publisher:
    """Sends batches over one stream after the other. Its threads begin with the first message."""

    def __init__(self, connector: Connector, options: ClientOptions, timeout_s: float) -> None:
        self.outbox = Outbox(options, timeout_s, connector.statistics, self._start)
        self._connector = connector
        self._closed = Latch()
        self._was_served = False
        self._denial: Status | None = None

    def close(self) -> None:
        self._closed.set()
        self.outbox.close()

    def _start(self) -> None:
        self._connector.is_used = True
        start_thread("publish", self._run)
        start_thread("expiry", self._expire)

    def _expire(self) -> None:
        while not self._closed.sleep(self.outbox.expire(self._why_unsent())):
            pass

    def _why_unsent(self) -> NexusdError:
        if (denial := self._denial) is not None:
            return DeniedError(str(denial))
        limit_s = self.outbox.timeout_s
        return UnavailableError(f"the message was not sent within {limit_s:g} s; {self._connector.explain()}")

    def _run(self) -> None:
        outbox = self.outbox
        while outbox.sendable.block(lambda: outbox.has_waiting or self._closed.is_set) and not self._closed.is_set:
            if link := self._connector.acquire(lambda: outbox.has_waiting):
                call = _Call()
                try:
                    status = self._exchange(link, call)
                    self._on_end(link, call, status)
                finally:
                    link.release()

    def _exchange(self, link: Link, call: _Call) -> Status:
        try:
            metadata = self._connector.credentials.of_call()
            for response in link.exchange("PublishBatchStream", self._requests(call, metadata), metadata):
                if call.is_served:
                    responses = pb.PublishBatchResponse.FromString(response).responses
                    # Each missed group has a slash, which spares most batches the search.
                    if b"/" in response:
                        self._connector.missed.note(responses)
                    self.outbox.answer(responses)
                    continue
                self._connector.confirm(link)
                self._was_served = True
                self._denial = None
                with self.outbox.lock:
                    call.is_served = True
                    self.outbox.sendable.wake_all()
            return OK
        except CALL_ERRORS as error:
            return Status.of(error)
        finally:
            with self.outbox.lock:
                call.is_over = True
                self.outbox.sendable.wake_all()

    def _requests(self, call: _Call, metadata: Metadata) -> Iterator[bytes]:
        outbox = self.outbox
        credentials = self._connector.credentials
        # Messages wait for the answer to an empty batch, so a stream that is refused leaves none of them in doubt.
        yield b""
        checked = monotonic()
        while outbox.sendable.block(lambda: call.is_over or (call.is_served and outbox.may_send())):
            if credentials.can_change and monotonic() - checked > _TOKEN_CHECK_S:
                checked = monotonic()
                # The stream ends in order before the daemon revokes its token, and cuts it off.
                with contextlib.suppress(ValueError):
                    if credentials.of_call() != metadata:
                        return
            with outbox.lock:
                if call.is_over:
                    return
                batch = outbox.take() if outbox.may_send() else None
            if batch is not None:
                yield batch

    def _on_end(self, link: Link, call: _Call, status: Status) -> None:
        outbox = self.outbox
        if status.is_unprocessed:
            # The daemon has answered what it accepted.
            outbox.put_back(may_be_published=False)
        elif status.code is StatusCode.RESOURCE_EXHAUSTED and outbox.is_large_sent():
            outbox.fail_sent(status.error())
        elif outbox.resends:
            outbox.put_back(may_be_published=True)
        else:
            text = f"no answer from {link.address}: {status}; the message may have been published"
            outbox.fail_sent(UnconfirmedError(text))
        if status.is_passing:
            self._denial = None
            self._connector.retire(link, status)
        elif not call.is_served:
            self._on_refusal(status)

    def _on_refusal(self, status: Status) -> None:
        # The file and the daemon get a new token at different times.
        if status.code is StatusCode.UNAUTHENTICATED and self._was_served and self._connector.credentials.can_change:
            self._denial = status
            self._closed.sleep(_RETRY_S)
        else:
            self.outbox.fail_waiting(status.error())
