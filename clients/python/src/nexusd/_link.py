"""One connection to a daemon, and the ways in which its calls end."""

import threading
import weakref
from collections.abc import Iterator
from typing import NamedTuple, Protocol, cast

import grpc
from grpc import StatusCode

from . import _fork_gate, _host
from ._binding import Operations, lock_of
from ._credentials import Credentials, Metadata
from ._direct import DirectCall
from ._errors import DeniedError, NexusdError, RefusedError, UnavailableError
from ._heartbeats import HEARTBEATS, StreamWatch, WatchedStream
from ._renewal import Renewal
from ._sender import Sender

_SERVICE = "/nexusd.sidecar.SidecarService/"

_CHANNEL_OPTIONS: list[tuple[str, int | str]] = [
    # A new connection does not wait for the backoff of an earlier one, and the daemon is not behind a proxy.
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.enable_http_proxy", 0),
    ("grpc.enable_retries", 0),
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 10_000),
    ("grpc.http2.ping_timeout_ms", 10_000),
    ("grpc.http2.max_pings_without_data", 0),
    # A fixed window bounds what an unread stream holds. The pings that would measure the link also wait behind its
    # data, and end a slow one by their timeout; those above are sent only when nothing arrives.
    ("grpc.http2.bdp_probe", 0),
    ("grpc.http2.lookahead_bytes", 4 * 1024 * 1024),
    # The daemon limits the size of messages.
    ("grpc.max_receive_message_length", -1),
]

# Without the pings that measure the link, gRPC before 1.76 stops the whole connection once a stream is not read.
_UNREAD_STOPS_ALL = _host.grpc_version() < (1, 76)

_PASSING = (
    StatusCode.UNAVAILABLE,
    StatusCode.DEADLINE_EXCEEDED,
    StatusCode.CANCELLED,
    StatusCode.INTERNAL,
    StatusCode.UNKNOWN,
)

_IDLE_WAIT_S = 5.0

# gRPC raises ValueError for a call on a closed channel, and so do credentials that cannot be read.
CALL_ERRORS = (grpc.RpcError, ValueError)


class Status(NamedTuple):
    """The end of a call."""

    code: StatusCode
    text: str = ""
    refusal_code: str = ""
    """The code with which a daemon has refused the call; empty for none."""

    @staticmethod
    def of(error: Exception) -> Status:
        if isinstance(error, grpc.Call):
            stated = (str(value) for key, value in error.trailing_metadata() or () if key == "nexusd-refusal")
            return Status(error.code(), error.details() or "", next(stated, ""))
        return Status(StatusCode.UNAVAILABLE, str(error))

    @property
    def is_passing(self) -> bool:
        """Whether the cause is the connection or the state of the daemon, not the request."""
        return self.code in _PASSING

    @property
    def is_draining(self) -> bool:
        return self.refusal_code == "draining"

    @property
    def is_postponed(self) -> bool:
        """Whether a daemon that is in order has not published a message, which may be repeated."""
        return self.refusal_code == "postponed"

    @property
    def is_unprocessed(self) -> bool:
        """Whether the daemon states that the unanswered part of the call had no effect."""
        return self.code is StatusCode.UNAVAILABLE and bool(self.refusal_code)

    def error(self) -> NexusdError:
        if self.code in (StatusCode.UNAUTHENTICATED, StatusCode.PERMISSION_DENIED):
            return DeniedError(str(self))
        return UnavailableError(str(self)) if self.is_passing else RefusedError(str(self))

    def __str__(self) -> str:
        return f"{self.text or 'the call has ended'} ({self.code.name})"


OK = Status(StatusCode.OK)


class Stream(Protocol):
    """The encoded responses of a call."""

    def __iter__(self) -> Iterator[bytes]: ...

    def cancel(self) -> object: ...

    def done(self) -> bool: ...


def _without_polling(call: object) -> Stream:
    """gRPC wakes the reader of a call ten times a second, for signals, which only the main thread gets.

    It also notifies the reader of each change. So a thread of the client, which has begun the call, can wait longer.
    """
    condition = getattr(getattr(call, "_state", None), "condition", None)
    if isinstance(condition, threading.Condition):
        reader, own = threading.get_ident(), weakref.ref(condition)

        def wait(timeout: float | None = None) -> bool:
            is_reader = timeout is not None and threading.get_ident() == reader
            return threading.Condition.wait(cast(threading.Condition, own()), _IDLE_WAIT_S if is_reader else timeout)

        condition.wait = wait  # type: ignore[method-assign]
    return cast(Stream, call)


class Link:
    """A connection, which is closed when its last user has released it: a draining daemon still serves open calls."""

    def __init__(self, address: str, credentials: Credentials, resolved: str | None = None) -> None:
        """`resolved` is the one to use among the IP addresses of a name, with its port."""
        self.address = address
        self.is_closed = False
        self._credentials = credentials
        self._lock = threading.Lock()
        self._users = 1
        self._renewal = Renewal(credentials, self.call)
        self._resolved = resolved
        self._siblings: list[Link] = []
        options = list(_CHANNEL_OPTIONS)
        if credentials.server_name:
            options.append(("grpc.ssl_target_name_override", credentials.server_name))
        if address.startswith("unix:"):
            options.append(("grpc.default_authority", credentials.server_name or "localhost"))
        elif resolved and not credentials.server_name:
            options.append(("grpc.default_authority", address))
            options.append(("grpc.ssl_target_name_override", address.rpartition(":")[0]))
        tls = credentials.of_channel()
        target = resolved or address
        self._channel = (
            grpc.insecure_channel(target, options) if tls is None else grpc.secure_channel(target, tls, options)
        )
        self._channel_lock = lock_of(self._channel)
        self._streams = StreamWatch(self._channel)
        _host.add_link(self)

    def connect(self, timeout_s: float) -> None:
        """Raises the reason unless the daemon answers. Only a call learns why a channel cannot connect."""
        try:
            self._call("/grpc.health.v1.Health/Check", b"", timeout_s)
        except grpc.RpcError as error:
            if Status.of(error).is_passing:
                raise

    def call(self, method: str, request: bytes, timeout_s: float) -> bytes:
        return self._call(_SERVICE + method, request, timeout_s)

    def begin(self, method: str, request: bytes, timeout_s: float) -> grpc.Future[bytes]:
        """As `call`, without waiting."""
        call: grpc.UnaryUnaryMultiCallable[bytes, bytes] = self._channel.unary_unary(_SERVICE + method)
        return call.future(request, timeout=timeout_s, metadata=self._credentials.of_call())

    def watch(self) -> Stream:
        """Begins a call that lasts as long as the daemon serves this connection."""
        begin: grpc.UnaryStreamMultiCallable[bytes, bytes] = self._channel.unary_stream("/grpc.health.v1.Health/Watch")
        return _without_polling(begin(b"", metadata=self._credentials.of_call()))

    def read(self, method: str, request: bytes) -> WatchedStream:
        begin: grpc.UnaryStreamMultiCallable[bytes, bytes] = self._channel.unary_stream(_SERVICE + method)
        return self._renewal.open(lambda named: self._watched(begin(request, metadata=(*named, HEARTBEATS))))

    def exchange(self, method: str, sender: Sender, metadata: Metadata | None = None) -> WatchedStream:
        """Begins a call with a stream of requests. The caller abandons the sender when the call is over."""
        begin: grpc.StreamStreamMultiCallable[bytes, bytes] = self._channel.stream_stream(_SERVICE + method)
        gated = _fork_gate.gated(sender.requests())
        stream = self._renewal.open(lambda named: self._watched(begin(gated, metadata=(*named, HEARTBEATS))), metadata)
        sender.operations = stream.operations
        return stream

    def direct(self, method: str) -> DirectCall:
        return DirectCall(self._channel, _SERVICE + method, self._credentials.of_call())

    def acquire(self) -> Link:
        with self._lock:
            self._users += 1
        return self

    def acquire_for_slow_reader(self) -> Link:
        """As `acquire`, for a stream that may stay unread. With an old gRPC it is another connection to the address."""
        if not _UNREAD_STOPS_ALL:
            return self.acquire()
        sibling = Link(self.address, self._credentials, self._resolved)
        with self._lock:
            self._siblings = [*(other for other in self._siblings if not other.is_closed), sibling]
        if self.is_closed:
            sibling.close()
        return sibling

    def release(self) -> None:
        with self._lock:
            self._users -= 1
            is_unused = self._users == 0
        if is_unused:
            self.close()

    def close(self) -> None:
        """Ends all calls."""
        self.is_closed = True
        with self._lock:
            siblings, self._siblings = self._siblings, []
        for sibling in siblings:
            sibling.close()
        self._streams.close()
        self._channel.close()
        _host.links.discard(self)

    def _watched(self, call: object) -> WatchedStream:
        return self._streams.add(WatchedStream(_without_polling(call), Operations.of(call, self._channel_lock)))

    def _call(self, path: str, request: bytes, timeout_s: float) -> bytes:
        call: grpc.UnaryUnaryMultiCallable[bytes, bytes] = self._channel.unary_unary(path)
        return call(request, timeout=timeout_s, metadata=self._credentials.of_call())
