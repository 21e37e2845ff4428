"""The fixtures that pytest loads by the entry point of this package."""

import importlib
from collections.abc import Iterator
from typing import Any

from ._client import Client
from .testing import Daemon

_pytest = importlib.import_module("pytest")


def _daemon() -> Iterator[Daemon]:
    """A NexusD daemon for all tests."""
    with Daemon() as daemon:
        yield daemon


def _client(nexusd_daemon: Daemon, monkeypatch: Any) -> Iterator[Client]:  # noqa: ANN401
    """A client of that daemon. During the test, NEXUSD_ADDRESS leads the application's clients there too."""
    monkeypatch.setenv("NEXUSD_ADDRESS", nexusd_daemon.address)
    with Client(nexusd_daemon.address) as client:
        yield client


nexusd_daemon = _pytest.fixture(scope="session", name="nexusd_daemon")(_daemon)
nexusd_client = _pytest.fixture(name="nexusd_client")(_client)
