"""Client for NexusD, a publish/subscribe daemon without a broker: `Client` blocks, `AsyncClient` is for asyncio."""

from . import _host  # noqa: F401
from ._async_client import AsyncClient, AsyncPendingPublish, AsyncSubscription
from ._backlog import Backlog
from ._client import Client, PendingPublish, Subscription
from ._errors import (
    ClosedError,
    DeniedError,
    NexusdError,
    NoReplyError,
    NoRespondersError,
    OutboxFullError,
    RefusedError,
    ResponderFailedError,
    TemporaryRefusalError,
    UnavailableError,
    UnconfirmedError,
)
from ._events import Dropped, Ended, Event, Gap, Resumed
from ._message import Message, NodeReceipt, Payload, Receipt
from ._options import ClientOptions, PublishOptions, RequestOptions, SubscribeOptions, Tls
from ._presence import AsyncPresence, Presence
from ._retained import AsyncRetainedMap, Change, RetainedMap
from ._status import ConnectionState, Statistics

__all__ = [
    "AsyncClient",
    "AsyncPendingPublish",
    "AsyncPresence",
    "AsyncRetainedMap",
    "AsyncSubscription",
    "Backlog",
    "Change",
    "Client",
    "ClientOptions",
    "ClosedError",
    "ConnectionState",
    "DeniedError",
    "Dropped",
    "Ended",
    "Event",
    "Gap",
    "Message",
    "NexusdError",
    "NoReplyError",
    "NoRespondersError",
    "NodeReceipt",
    "OutboxFullError",
    "Payload",
    "PendingPublish",
    "Presence",
    "PublishOptions",
    "Receipt",
    "RefusedError",
    "RequestOptions",
    "ResponderFailedError",
    "Resumed",
    "RetainedMap",
    "Statistics",
    "SubscribeOptions",
    "Subscription",
    "TemporaryRefusalError",
    "Tls",
    "UnavailableError",
    "UnconfirmedError",
]


def __getattr__(name: str) -> str:
    if name != "__version__":
        raise AttributeError(f"module 'nexusd' has no attribute {name!r}")
    # Not at the top: it takes longer to import than this package.
    from importlib import metadata

    try:
        return metadata.version("nexusd")
    except metadata.PackageNotFoundError:
        return "unknown"
