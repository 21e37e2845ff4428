"""What a client tells probes and metrics."""

from dataclasses import dataclass


@dataclass(frozen=True)
class ConnectionState:
    is_connected: bool
    address: str
    """The daemon that is connected, or is tried next."""
    reason: str
    """Why there is no connection; empty if there is one."""


@dataclass
class Statistics:
    """The numbers of messages and connections since the start of a client."""

    confirmed: int = 0
    failed: int = 0
    pending: int = 0
    """Published messages without an outcome."""
    received: int = 0
    missed: int = 0
    """Messages in gaps of a known size."""
    dropped: int = 0
    """Messages that a daemon has dropped, that have expired, or that closing has discarded."""
    connections: int = 0

    @property
    def published(self) -> int:
        return self.confirmed + self.failed + self.pending
