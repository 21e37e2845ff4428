"""Keeps results within their capacity, since they share the store of retained messages with other applications."""

import threading
from dataclasses import dataclass
from time import monotonic

from .._client import Client
from .._message import Message

# What the daemon charges for a retained message besides its payload.
_OVERHEAD_BYTES = 300

# A process uses this part of the free room before it counts again. Other processes write meanwhile.
_SHARE = 1 / 32

# How long a process refuses results before it counts again.
_FULL_S = 1.0

_PAGE = 1000


@dataclass(frozen=True)
class Size:
    results: float
    total_bytes: float

    @staticmethod
    def of(payload: bytes) -> Size:
        return Size(1, len(payload) + _OVERHEAD_BYTES)

    def __add__(self, other: Size) -> Size:
        return Size(self.results + other.results, self.total_bytes + other.total_bytes)

    def __mul__(self, factor: float) -> Size:
        return Size(self.results * factor, self.total_bytes * factor)

    def fits(self, limit: Size) -> bool:
        return self.results <= limit.results and self.total_bytes <= limit.total_bytes


class Room:
    """An estimate of what is stored, for the threads of one process. The less is free, the more often it counts."""

    def __init__(self, client: Client, topic_filter: str) -> None:
        self._client = client
        self._filter = topic_filter
        self._lock = threading.Lock()
        self._counted: Size | None = None
        self._added = Size(0, 0)
        self._full_until = 0.0

    def claim(self, size: Size, capacity: Size) -> bool:
        """Returns whether a value fits, and if so counts it as stored."""
        with self._lock:
            if self._counted is None or not (self._is_within_share(self._counted, size, capacity) or self._is_full()):
                self._counted, self._added = self._count(), Size(0, 0)
                self._full_until = 0 if (self._counted + size).fits(capacity) else monotonic() + _FULL_S
            if not (self._counted + self._added + size).fits(capacity):
                return False
            self._added += size
            return True

    def on_freed(self) -> None:
        self._full_until = 0

    def _is_within_share(self, counted: Size, size: Size, capacity: Size) -> bool:
        return (self._added + size).fits((capacity + counted * -1) * _SHARE)

    def _is_full(self) -> bool:
        return monotonic() < self._full_until

    def _count(self) -> Size:
        results = size = 0
        page: list[Message] = []
        while page := self._client.list_retained(self._filter, after=page[-1].topic if page else "", limit=_PAGE):
            results += len(page)
            size += sum(len(message.payload) + _OVERHEAD_BYTES for message in page)
        return Size(results, size)
