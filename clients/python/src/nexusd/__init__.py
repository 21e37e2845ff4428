"""Client for NexusD, a publish/subscribe daemon without a broker: `Client` blocks, `AsyncClient` is for asyncio."""

from ._async_client import AsyncClient, AsyncPendingPublish, AsyncSubscription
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
    UnavailableError,
    UnconfirmedError,
)
from ._events import Dropped, Ended, Event, Gap, Resumed
from ._message import Message, Payload, Receipt
from ._options import ClientOptions, PublishOptions, RequestOptions, SubscribeOptions, Tls

__all__ = [
    "AsyncClient",
    "AsyncPendingPublish",
    "AsyncSubscription",
    "Client",
    "ClientOptions",
    "ClosedError",
    "DeniedError",
    "Dropped",
    "Ended",
    "Event",
    "Gap",
    "Message",
    "NexusdError",
    "NoReplyError",
    "NoRespondersError",
    "OutboxFullError",
    "Payload",
    "PendingPublish",
    "PublishOptions",
    "Receipt",
    "RefusedError",
    "RequestOptions",
    "ResponderFailedError",
    "Resumed",
    "SubscribeOptions",
    "Subscription",
    "Tls",
    "UnavailableError",
    "UnconfirmedError",
]
