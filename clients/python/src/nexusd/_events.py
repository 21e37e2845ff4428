"""What happens to a subscription besides messages."""

from dataclasses import dataclass
from datetime import datetime

from ._errors import NexusdError


@dataclass(frozen=True)
class Gap:
    """Messages are missing and will not come. `missed` is their number, or None if no daemon can know it."""

    missed: int | None
    reason: str = ""
    source_node: str = ""
    """The node on which they were published; empty if it is unknown, or there are several."""
    since: datetime | None = None
    """They were published between `since` and `until`; None if a time is unknown."""
    until: datetime | None = None


@dataclass(frozen=True)
class Dropped:
    """The daemon has dropped messages, because its queue was full or they had expired."""

    dropped: int
    expired: int
    reason: str


@dataclass(frozen=True)
class Resumed:
    """The subscription continues after an interruption, at the daemon with this address."""

    address: str


@dataclass(frozen=True)
class Ended:
    """The subscription cannot continue."""

    error: NexusdError


Event = Gap | Dropped | Resumed | Ended
