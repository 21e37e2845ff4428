"""Calls with one request that are made again whenever they break."""

import logging
import random
from collections.abc import Callable, Generator, Iterator
from time import monotonic

from grpc import StatusCode

from ._connector import Connector
from ._errors import ClosedError, NexusdError, UnavailableError, fresh
from ._link import CALL_ERRORS, OK, Link, Status, Stream
from ._quick_read import QuickRead
from ._steps import StepRunner
from ._waiting import Latch, Steps

log = logging.getLogger("nexusd")

_FIRST_DELAY_S = 0.05
_MAX_DELAY_S = 2.0

# The pauses between two looks for a connection.
_FIRST_POLL_S = 0.002
_MAX_POLL_S = 0.2

_SHARED_LINGER_S = 1.0
_OWN_LINGER_S = 0.005

# After an answer these may pass: a limit, or a renewed token.
_LATER = (StatusCode.RESOURCE_EXHAUSTED, StatusCode.ABORTED, StatusCode.UNAUTHENTICATED)

# Reads that may be made twice, and have small responses.
_QUICK_READS = ("GetRetained", "GetJob")

Receiver = Callable[[bytes, bool], object]
"""Gets a response, and whether it is the first one of its attempt."""


class StandingCall:
    """Lasts from `start` until it is cancelled or refused for good, and has no thread while it waits.

    Its steps are a generator, which yields the seconds after which it continues, or None to wait until it is woken.
    It may always be woken earlier.
    """

    def __init__(self, connector: Connector, method: str, request: bytes, receiver: Receiver) -> None:
        self.method = method
        self.failure: NexusdError | None = None
        self.ended = Latch()
        self.on_break: Callable[[], object] = lambda: None
        self.on_end: Callable[[], object] = lambda: None
        self.is_forked = False
        self.is_single = False
        """Whether the call has one response, and ends with it."""
        self.error_of: Callable[[Status], NexusdError] = Status.error
        self._connector = connector
        self.request = request
        self._receiver = receiver
        self._is_answered = False
        self._settled = Latch()
        self._closing = Latch()
        # A listener may block, and make other calls, so it has a runner of its own.
        self._runner = self._timer = StepRunner(_OWN_LINGER_S)
        self._steps: Iterator[float | None] = self._run()
        self._is_suspended = False
        self._stream: Stream | None = None
        self._delay_s = 0.0
        self._problem = ""

    @property
    def is_cancelled(self) -> bool:
        return self._closing.is_set or self.is_forked

    def start(self, timeout_s: float, shared: StepRunner, spent_s: float) -> Steps[None]:
        """Waits for the first response. The call ends without one, also if the wait is interrupted."""
        self._timer = shared
        if self.method != "WatchRetained":
            self._runner = shared
        self._wake()
        is_confirmed = False
        try:
            if not (yield from self._settled.wait(monotonic() + timeout_s - spent_s)):
                waits = "the daemon has not caught up with its mesh" if self._stream else self._connector.explain()
                raise UnavailableError(f"no answer within {timeout_s} s: {self._problem or waits}")
            if not self._is_answered:
                raise fresh(self.failure or ClosedError("the client is closed"))
            is_confirmed = True
        finally:
            if not is_confirmed:
                self.cancel()

    def suspend(self, suspends: bool) -> None:
        """While the call is suspended, an attempt that ends is not replaced."""
        self._is_suspended = suspends
        self._wake()

    def cancel(self) -> None:
        if self.is_forked:
            return
        self._closing.set()
        self.suspend(False)
        if (stream := self._stream) is not None:
            stream.cancel()

    def _wake(self) -> None:
        if not self.ended.is_set:
            self._runner.submit(self._step)

    def _step(self) -> None:
        if (delay_s := next(self._steps, None)) is not None:
            self._timer.submit(self._wake, delay_s)

    def _run(self) -> Iterator[float | None]:
        try:
            yield from self._repeat()
        except NexusdError as error:
            self.failure = error
        except (Exception, SystemExit) as error:
            log.exception("the call %s has failed", self.method)
            self.failure = NexusdError(f"the call has failed: {error!r}")
        self.on_end()
        self.ended.set()
        self._settled.set()

    def _repeat(self) -> Iterator[float | None]:
        while link := (yield from self._acquire()):
            try:
                status = None if self._is_suspended else (yield from self._attempt(link))
            finally:
                link.release()
            if self._closing.is_set or (self.is_single and self._is_answered):
                return
            if status is not None:
                self._judge(link, status)
                yield from self._sleep(random.uniform(self._delay_s / 2, self._delay_s))
                self._delay_s = min(_MAX_DELAY_S, max(_FIRST_DELAY_S, 2 * self._delay_s))
            while self._is_suspended and not self._closing.is_set:
                yield None

    def _acquire(self) -> Generator[float | None, None, Link | None]:
        pause_s = _FIRST_POLL_S
        while not (self._closing.is_set or self._connector.is_closed):
            if link := self._connector.try_acquire():
                return link
            yield from self._sleep(pause_s)
            pause_s = min(_MAX_POLL_S, 1.5 * pause_s)
        return None

    def _sleep(self, seconds: float) -> Iterator[float | None]:
        until = monotonic() + seconds
        yield seconds
        while monotonic() < until and not self._closing.is_set:
            yield None

    def _judge(self, link: Link, status: Status) -> None:
        """Raises the reason unless another attempt may succeed."""
        self._problem = status.text
        if status.is_passing:
            self._connector.retire(link, status)
        elif not (self._is_answered and status.code in _LATER):
            raise self.error_of(status)

    def _attempt(self, link: Link) -> Generator[None, None, Status]:
        carrier = None
        is_first = True
        try:
            carrier = link.acquire_for_slow_reader() if self.method == "WatchRetained" else link.acquire()
            self._stream = stream = carrier.read(self.method, self.request)
            if self._closing.is_set:
                stream.cancel()
            for response in stream.poll(self._wake):
                if response is None:
                    yield None
                    continue
                if is_first:
                    self._connector.confirm(link)
                    self._delay_s = 0.0
                if not self.is_single:
                    # The time limit is that of the daemon, not that of a listener.
                    self._confirm()
                self._receiver(response, is_first)
                self._confirm()
                is_first = False
        except CALL_ERRORS as error:
            return Status.of(error)
        finally:
            if self._stream is not None:
                self._stream.cancel()
            self._stream = None
            if carrier is not None:
                carrier.release()
            self.on_break()
        return OK

    def _confirm(self) -> None:
        self._is_answered = True
        self._settled.set()


class StandingCalls:
    """The open calls of a client, which end with it."""

    def __init__(self, connector: Connector, timeout_s: float, check_open: Callable[[], None]) -> None:
        self.connector = connector
        self._timeout_s = timeout_s
        self._check_open = check_open
        self._open: set[StandingCall] = set()
        self._runner = StepRunner(_SHARED_LINGER_S)

    def after_fork(self, reason: NexusdError) -> None:
        """The threads of the calls are gone, and may have held their locks."""
        for call in self._open:
            call.failure = reason
            call.is_forked = call.ended.is_set = True

    def start(self, call: StandingCall, spent_s: float = 0) -> Steps[None]:
        self._check_open()
        on_end = call.on_end

        def forget() -> None:
            self._open.discard(call)
            on_end()

        call.on_end = forget
        self._open.add(call)
        yield from call.start(self._timeout_s, self._runner, spent_s)

    def ask(
        self, method: str, request: bytes, error_of: Callable[[Status], NexusdError] = Status.error
    ) -> Steps[bytes]:
        """Makes a call with one response."""
        start = monotonic()
        if method in _QUICK_READS and self.connector.is_connected:
            self._check_open()
            outcome = yield from QuickRead(self.connector, method, request, self._timeout_s).outcome(self._runner)
            if isinstance(outcome, Status):
                raise error_of(outcome)
            if outcome is not None:
                return outcome
        responses: list[bytes] = []
        call = StandingCall(self.connector, method, request, lambda response, _: responses.append(response))
        call.is_single, call.error_of = True, error_of
        yield from self.start(call, monotonic() - start)
        return responses[0]

    def cancel(self, method: str | None = None) -> None:
        """Ends the calls of a method, or all."""
        for call in self._open.copy():
            if method in (None, call.method):
                call.cancel()
