"""The result backend of Celery for the schemes `nexusd` and `nexusds`. Each result is a retained message."""

import math
import threading
from collections.abc import Callable, Iterable
from functools import cached_property
from time import monotonic
from typing import Any
from weakref import WeakKeyDictionary

from celery import Celery, states
from celery.backends.base import KeyValueStoreBackend
from celery.exceptions import BackendStoreError
from celery.exceptions import TimeoutError as ResultTimeoutError
from kombu import Connection
from kombu.utils.url import maybe_sanitize_url

from .._errors import RefusedError, UnavailableError, UnconfirmedError
from ._broker import Broker
from ._room import Room, Size
from ._settings import Settings

# A quarter of what a daemon retains by default.
_MAX_RESULTS = 25_000
_MAX_BYTES = 16 * 1024 * 1024

# Failures may exceed the capacity, so that the caller of a task whose result does not fit learns the reason.
_WITH_RESERVE = 1.25

# Celery has a backend for each thread, and a forked process has brokers of its own.
_rooms: WeakKeyDictionary[Broker, Room] = WeakKeyDictionary()


class Backend(KeyValueStoreBackend):
    """With the URL `nexusd://`, it uses the daemons and the credentials of the broker."""

    supports_autoexpire = True
    key_t: Any = str

    # Of the base class, whose stubs lack them.
    app: Celery
    url: str | None
    expires: float | None
    _ensure_not_eager: Callable[[], None]

    def __init__(self, *arguments: Any, **options: Any) -> None:  # noqa: ANN401
        super().__init__(*arguments, **options)
        self._options = self.app.conf.result_backend_transport_options or {}
        self._capacity = Size(
            self._options.get("max_results", _MAX_RESULTS), self._options.get("max_bytes", _MAX_BYTES)
        )

    @cached_property
    def _settings(self) -> Settings:
        url = self.url or "nexusd://"
        if url == "nexusd://" and (broker := self.app.connection_for_write()).transport.driver_type == "nexusd":
            return Settings.of(broker)
        return Settings.of(Connection(url, transport_options=self._options))

    @property
    def _broker(self) -> Broker:
        return Broker.of(self._settings)

    @property
    def _room(self) -> Room:
        broker = self._broker
        return _rooms.get(broker) or _rooms.setdefault(broker, Room(broker.client, broker.topics.results()))

    def get(self, key: str) -> bytes | None:
        message = self._broker.client.get_retained(self._topic(key))
        return None if message is None else message.payload

    def mget(self, keys: Iterable[str]) -> list[bytes | None]:
        return [self.get(key) for key in keys]

    def set(self, key: str, value: bytes | str) -> None:
        self._set_with_state(key, value, states.SUCCESS)

    def _set_with_state(self, key: str, value: bytes | str, state: str) -> None:
        payload = value.encode() if isinstance(value, str) else value
        self._claim(payload, self._capacity * _WITH_RESERVE if state in states.EXCEPTION_STATES else self._capacity)
        try:
            self._broker.client.publish(self._topic(key), payload, retain=True, ttl=self.expires or None)
        except RefusedError as error:
            if self.exception_safe_to_retry(error):
                raise
            raise BackendStoreError(f"the daemon has refused the result: {error}") from error

    def delete(self, key: str) -> None:
        self._broker.client.publish(self._topic(key), b"", retain=True)
        self._room.on_freed()

    def on_task_call(self, producer: object, task_id: str) -> None:
        """Refuses a task whose result would have no room, before it runs."""
        self._claim(b"", self._capacity)

    def exception_safe_to_retry(self, exc: Exception) -> bool:
        return isinstance(exc, UnavailableError | UnconfirmedError)

    def wait_for(
        self,
        task_id: str,
        timeout: float | None = None,
        interval: float = 0.5,
        no_ack: bool = True,
        on_interval: Callable[[], object] | None = None,
    ) -> dict[str, Any]:
        """Watches the result, so it returns without the delay of polling."""
        self._ensure_not_eager()
        deadline = monotonic() + (math.inf if timeout is None else timeout)
        topic, changed = self._topic(self.get_key_for_task(task_id)), threading.Event()
        with self._broker.client.watch_retained(topic, lambda _: changed.set()) as stored:
            while True:
                changed.clear()
                # Unlike the map, a read raises the reason for which the daemon does not answer.
                payload = stored[topic].payload if topic in stored else None
                if not stored.is_live:
                    payload = self.get(self.get_key_for_task(task_id))
                if payload and (meta := self.decode_result(payload))["status"] in states.READY_STATES:
                    return dict(meta)
                if on_interval is not None:
                    on_interval()
                if (left_s := deadline - monotonic()) <= 0:
                    raise ResultTimeoutError(f"the task {task_id} has no result after {timeout:g} s")
                changed.wait(min(interval, left_s))

    def as_uri(self, include_password: bool = False) -> str:
        urls: list[str] = (self.url or "nexusd://").split(";")
        return ";".join(url if include_password or "@" not in url else maybe_sanitize_url(url) for url in urls)

    def __reduce__(self) -> str | tuple[Any, ...]:
        reduce: Callable[..., str | tuple[Any, ...]] = super().__reduce__
        return reduce(kwargs={"url": self.url, "expires": self.expires})

    def _topic(self, key: str) -> str:
        return self._broker.topics.result(key)

    def _claim(self, payload: bytes, capacity: Size) -> None:
        if not self._room.claim(Size.of(payload), capacity):
            raise BackendStoreError(
                f"the result backend has no room for a result of {len(payload)} bytes: it holds at most"
                f" {self._capacity.results} results and {self._capacity.total_bytes} bytes; lower result_expires,"
                " set ignore_result, or raise max_results and max_bytes in result_backend_transport_options"
            )
