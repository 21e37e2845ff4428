"""The shared integration tests of kombu, which nexusd-kombu-test puts on the path as the module `common`.

BasePriority is left out, since jobs have no priorities.
"""

import socket
import uuid
from collections.abc import Iterator

import common
import kombu
import nexusd.celery
import nexusd.testing
import pytest


@pytest.fixture(scope="module")
def address() -> Iterator[str]:
    with nexusd.testing.Daemon() as daemon:
        yield daemon.address


@pytest.fixture
def closed_address() -> Iterator[str]:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{unused.getsockname()[1]}"


@pytest.fixture
def connection(address: str) -> kombu.Connection:
    return kombu.Connection(f"nexusd://{address}/{uuid.uuid4()}")


@pytest.fixture
def invalid_connection(closed_address: str) -> kombu.Connection:
    return kombu.Connection(f"nexusd://{closed_address}", connect_timeout=0.5)


@pytest.fixture
def failover_connection(closed_address: str, address: str) -> kombu.Connection:
    return kombu.Connection(f"nexusd://{closed_address}/{uuid.uuid4()};nexusd://{address}")


class TestBasics(common.BasicFunctionality):
    pass


class TestExchangeTypes(common.BaseExchangeTypes):
    pass


class TestTimeToLive(common.BaseTimeToLive):
    pass


class TestMessage(common.BaseMessage):
    pass


class TestEventLoop(common.BaseEventLoop):
    pass


class TestFailover(common.BaseFailover):
    @pytest.mark.xfail(strict=True, reason="the client changes the address, so the port of kombu stays the first one")
    def test_failover_switches_to_alternate_url(self, failover_connection: kombu.Connection) -> None:
        super().test_failover_switches_to_alternate_url(failover_connection)
