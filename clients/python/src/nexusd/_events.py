"""What happens to a subscription besides messages."""

from dataclasses import dataclass

from ._errors import NexusdError


@dataclass(frozen=True)
class Gap:
    """Messages are missing and will not come. `missed` is their number, or None if no daemon can know it."""

    missed: int | None
    reason: str = ""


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
