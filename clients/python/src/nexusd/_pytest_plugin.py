"""The fixtures that pytest loads by the entry point of this package."""

import importlib
from collections.abc import Iterator
from typing import Any

from ._client import Client
from .testing import Daemon

_pytest = importlib.import_module("pytest")

_running: list[Daemon] = []


def _daemon() -> Iterator[Daemon]:
    """A NexusD daemon with one address for all tests. Each test finds it empty."""
    with Daemon() as daemon:
        _running.append(daemon)
        yield daemon
        _running.remove(daemon)


def _client(nexusd_daemon: Daemon, monkeypatch: Any) -> Iterator[Client]:  # noqa: ANN401
    """A client of that daemon. During the test, NEXUSD_ADDRESS leads the application's clients there too."""
    monkeypatch.setenv("NEXUSD_ADDRESS", nexusd_daemon.address)
    with Client(nexusd_daemon.address) as client:
        yield client


def _emptied(request: Any) -> Iterator[None]:  # noqa: ANN401
    """Empties the daemon after each test that has used it, when the other fixtures of that test have ended."""
    yield
    if "nexusd_daemon" in request.fixturenames:
        for daemon in _running:
            daemon.reset()


nexusd_emptied = _pytest.fixture(autouse=True, name="_nexusd_emptied")(_emptied)
nexusd_daemon = _pytest.fixture(scope="session", name="nexusd_daemon")(_daemon)
nexusd_client = _pytest.fixture(name="nexusd_client")(_client)
