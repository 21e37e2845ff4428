"""The choice of a daemon."""

import contextlib
import logging
import os
import random
import re
import socket
from collections.abc import Callable
from time import monotonic

from grpc import StatusCode

from . import _checks as checks
from . import _log
from ._credentials import Credentials
from ._jobs import MissedLog
from ._link import CALL_ERRORS, Link, Status
from ._status import ConnectionState, Statistics
from ._waiting import Latch, Signal, new_lock, start_thread

_FIRST_BACKOFF_S = 0.1
_MAX_BACKOFF_S = 5.0
_OUTAGE_PER_WAIT = 8
_CHECK_NEED_S = 0.1
_WATCH_AGAIN_S = 1.0

# A shorter outage is the ordinary effect of a rollout, and causes no warning.
_QUIET_OUTAGE_S = 2.0


def parse_addresses(given: object) -> list[str]:
    name = "NEXUSD_ADDRESS" if given is None else "the address"
    if given is None:
        given = os.environ.get("NEXUSD_ADDRESS", "").strip() or "localhost:5672"
    addresses = [part.strip() for item in checks.texts(name, given) for part in item.split(",")]
    for address in addresses:
        match = re.fullmatch(r"unix:.+|(?:[^\s:/@\[\]]+|\[[^\s\]]+\]):([0-9]{1,5})", address)
        if match is None or not 0 < int(match[1] or 1) < 65536:
            raise ValueError(f"{name} has {address!r}; write host:port or unix:/path, with commas between several")
    return addresses


class Connector:
    """The connection of a client. While somebody needs one, it dials the addresses in turn."""

    def __init__(self, addresses: list[str], credentials: Credentials, timeout_s: float) -> None:
        self.credentials = credentials
        self.is_used = False
        self.statistics = Statistics()
        self.missed = MissedLog()
        self._is_watching = False
        # The addresses at which a daemon has accepted a connection and stayed silent, and how often.
        self._stalls: dict[str, int] = {}
        self._addresses = addresses
        self._timeout_s = timeout_s
        self._lock = new_lock()
        self._changed = Signal(self._lock)
        self._closed = Latch()
        self._current: Link | None = None
        self._links: list[Link] = []
        self._is_dialing = False
        self._next = 0
        self._failures = 0
        self._outage_start = 0.0
        self._last_failure = ""
        self._was_served = False
        self._has_warned = False

    @property
    def is_connected(self) -> bool:
        return self._current is not None

    def state(self) -> ConnectionState:
        """From the first call on, there is a connection also while no call needs one."""
        with self._lock:
            was_watching, self._is_watching = self._is_watching, True
            if self._closed.is_set:
                return ConnectionState(False, self._addresses[self._next], "the client is closed")
            link = self._current
            reason = "" if link else self._last_failure or "not connected yet"
            state = ConnectionState(link is not None, link.address if link else self._addresses[self._next], reason)
        if not was_watching:
            self.is_used = True
            start_thread("watch", self._watch)
        return state

    def _watch(self) -> None:
        while link := self.acquire(lambda: True):
            try:
                for _ in link.watch():
                    pass
            except CALL_ERRORS as error:
                if Status.of(error).is_passing:
                    self.retire(link, Status.of(error))
            finally:
                link.release()
            self._closed.sleep(_WATCH_AGAIN_S)

    def explain(self) -> str:
        """Returns why calls make no progress."""
        with self._lock:
            if self._current is None and self._failures:
                return self._last_failure
            return f"the daemon at {self._addresses[self._next]} does not answer"

    def acquire(self, is_needed: Callable[[], object]) -> Link | None:
        """Waits for the connection, which the caller has to release. None if it is closed or no longer needed."""
        self.is_used = True
        while is_needed() and not self.is_closed:
            if link := self.try_acquire():
                return link
            self._changed.block(lambda: not self._is_dialing, monotonic() + _CHECK_NEED_S)
        return None

    @property
    def is_closed(self) -> bool:
        return self._closed.is_set

    def try_acquire(self) -> Link | None:
        """As `acquire`. Without a connection it begins to dial, and returns None at once."""
        self.is_used = True
        with self._lock:
            if self._current is not None:
                return self._current.acquire()
            was_dialing, self._is_dialing = self._is_dialing, True
        if not was_dialing:
            start_thread("dial", self._dial)
        return None

    def confirm(self, link: Link) -> None:
        """Notes that a daemon serves calls. Only this ends the backoff: a stopping one accepts connections too."""
        with self._lock:
            if link is self._current:
                self._failures = 0
                self._was_served = True
                if self._has_warned:
                    self._has_warned = False
                    _log.log(logging.INFO, "connected to the daemon at %s", link.address)

    def retire(self, link: Link, reason: Status) -> None:
        """Replaces a connection for new calls. Open ones are not disturbed."""
        with self._lock:
            if link is not self._current:
                return
            self._current = None
            self._note_failure(link.address, reason)
        link.release()

    def close(self) -> None:
        with self._lock:
            self._closed.set()
            self._current = None
            links, self._links = self._links, []
        for link in links:
            link.close()

    def _dial(self) -> None:
        address = self._addresses[self._next]
        link = None
        try:
            if self._closed.sleep(self._backoff_s()):
                return
            link = Link(address, self.credentials, self._other_host(address))
            with self._lock:
                if self._closed.is_set:
                    return
                self._links = [*(other for other in self._links if not other.is_closed), link]
            link.connect(self._timeout_s)
            with self._lock:
                if not self._closed.is_set:
                    self._current, link = link, None
                    self.statistics.connections += 1
        except CALL_ERRORS as error:
            with self._lock:
                if Status.of(error).code is StatusCode.DEADLINE_EXCEEDED or address in self._stalls:
                    self._stalls[address] = self._stalls.get(address, 0) + 1
                self._note_failure(address, Status.of(error))
        finally:
            if link is not None:
                link.close()
            with self._lock:
                self._is_dialing = False
                self._changed.wake_all()

    def _other_host(self, address: str) -> str | None:
        """Takes the hosts of a name in turn once one was silent. Old versions of gRPC would wait for it again."""
        if address in self._stalls and not address.startswith("unix:"):
            host, _, port = address.rpartition(":")
            with contextlib.suppress(OSError, UnicodeError):
                hosts = sorted({str(info[4][0]) for info in socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)})
                if len(hosts) > 1:
                    chosen = hosts[self._stalls[address] % len(hosts)]
                    return f"[{chosen}]:{port}" if ":" in chosen else f"{chosen}:{port}"
        return None

    def _backoff_s(self) -> float:
        """Waits only between rounds, and briefly in a short outage: a balancer may have led to a stopping daemon."""
        rounds, rest = divmod(self._failures, len(self._addresses))
        if rest or not rounds:
            return 0
        by_outage = max(_FIRST_BACKOFF_S, (monotonic() - self._outage_start) / _OUTAGE_PER_WAIT)
        return random.uniform(0, min(_MAX_BACKOFF_S, by_outage, _FIRST_BACKOFF_S * 2 ** min(rounds - 1, 30)))

    def _note_failure(self, address: str, reason: Status) -> None:
        text = "the daemon does not answer" if reason.code is StatusCode.DEADLINE_EXCEEDED else reason.text
        self._last_failure = f"no connection to {address}: {text}"
        self._next = (self._next + 1) % len(self._addresses)
        self._failures += 1
        if self._failures == 1:
            self._outage_start = monotonic()
        is_notable = not self._was_served or monotonic() - self._outage_start >= _QUIET_OUTAGE_S
        if is_notable and not self._has_warned and not self._closed.is_set:
            self._has_warned = True
            _log.warn("%s; trying again", self._last_failure)
