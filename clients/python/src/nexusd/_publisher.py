"""The stream on which the outbox is sent."""

import contextlib
from time import monotonic

from grpc import StatusCode

from ._connector import Connector
from ._credentials import Metadata
from ._errors import DeniedError, NexusdError, UnavailableError, UnconfirmedError
from ._link import CALL_ERRORS, OK, Link, Status
from ._options import ClientOptions
from ._outbox import Outbox
from ._sender import Sender
from ._waiting import Latch, start_thread
from .generated import sidecar_pb2 as pb

_TOKEN_CHECK_S = 1.0
_RETRY_S = 0.5


class Publisher:
    """Sends batches over one stream after the other. Its threads begin with the first message."""

    def __init__(self, connector: Connector, options: ClientOptions, timeout_s: float) -> None:
        self.outbox = Outbox(options, timeout_s, connector.statistics, self._start)
        self._connector = connector
        self._closed = Latch()
        # Whether a daemon has answered on the present stream, and on any.
        self._is_served = self._was_served = False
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
                self._is_served = False
                try:
                    self._on_end(link, self._exchange(link))
                finally:
                    link.release()

    def _exchange(self, link: Link) -> Status:
        outbox = self.outbox
        sender = None
        try:
            metadata = self._connector.credentials.of_call()
            sender = self._new_sender(metadata)
            # Messages wait for the answer to an empty batch, so a stream that is refused leaves none of them in doubt.
            sender.queue.append(())
            for response in link.exchange("PublishBatchStream", sender, metadata).read(self._answer):
                if self._is_served:
                    self._answer(response)
                    continue
                self._connector.confirm(link)
                self._is_served = self._was_served = True
                self._denial = None
                with outbox.lock:
                    outbox.sender = sender
                    outbox.send()
            return OK
        except CALL_ERRORS as error:
            return Status.of(error)
        finally:
            with outbox.lock:
                outbox.sender = None
                if sender is not None:
                    sender.abandon()

    def _answer(self, response: bytes) -> bool:
        if self._is_served:
            responses = pb.PublishBatchResponse.FromString(response).responses[:]
            # Each missed group has a slash, which spares most batches the search.
            if b"/" in response:
                self._connector.missed.note(responses)
            self.outbox.answer(responses)
        return self._is_served

    def _new_sender(self, metadata: Metadata) -> Sender:
        outbox, credentials = self.outbox, self._connector.credentials
        checked, is_outdated = monotonic(), False

        def fill(sender: Sender) -> None:
            nonlocal checked, is_outdated
            if not is_outdated and outbox.has_waiting and monotonic() - checked > _TOKEN_CHECK_S:
                checked = monotonic()
                # The stream ends in order before the daemon revokes its token, and cuts it off.
                with contextlib.suppress(ValueError):
                    if is_outdated := credentials.of_call() != metadata:
                        sender.end()
            if not is_outdated:
                outbox.fill(sender)

        return Sender(outbox.lock, fill if credentials.can_change else outbox.fill)

    def _on_end(self, link: Link, status: Status) -> None:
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
        elif not self._is_served:
            self._on_refusal(status)

    def _on_refusal(self, status: Status) -> None:
        # The file and the daemon get a new token at different times.
        if status.code is StatusCode.UNAUTHENTICATED and self._was_served and self._connector.credentials.can_change:
            self._denial = status
            self._closed.sleep(_RETRY_S)
        else:
            self.outbox.fail_waiting(status.error())
