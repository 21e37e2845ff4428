"""Client for NexusD, a publish/subscribe daemon without a broker: `Client` blocks, `AsyncClient` is for asyncio."""

from . import _host  # noqa: F401
from ._async_client import AsyncClient, AsyncJob, AsyncPendingPublish, AsyncSubscription
from ._backlog import Backlog
from ._client import Client, Job, PendingPublish, Subscription
from ._errors import (
    ClosedError,
    DeniedError,
    JobNotFoundError,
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
from ._job_state import JobFailedError, JobOutput, JobStage, JobState
from ._message import Message, NodeReceipt, Payload, Receipt
from ._options import ClientOptions, JobOptions, PublishOptions, RequestOptions, SubscribeOptions, Tls
from ._presence import AsyncPresence, Presence
from ._retained import AsyncRetainedMap, Change, RetainedMap
from ._status import ConnectionState, Statistics

__all__ = [
    "AsyncClient",
    "AsyncJob",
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
    "Job",
    "JobFailedError",
    "JobNotFoundError",
    "JobOptions",
    "JobOutput",
    "JobStage",
    "JobState",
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
