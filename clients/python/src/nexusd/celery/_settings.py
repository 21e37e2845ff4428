"""What the URL and the options of a kombu connection mean for a client."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from kombu import Connection
from kombu.utils.url import parse_url

from .._client import Client
from .._options import Tls

_PORT = 5672
_TLS_NAMES = {"ca_certs": "ca_file", "certfile": "cert_file", "keyfile": "key_file", "server_hostname": "server_name"}


@dataclass(frozen=True, repr=False)
class Settings:
    """Connections with equal settings share a client."""

    addresses: tuple[str, ...]
    """Empty for the default of the client."""
    prefix: str
    """The first level of all topics."""
    tls: Tls | None
    token: str | None
    token_file: str | None
    timeout_s: float

    @staticmethod
    def of(connection: Connection) -> Settings:
        """The client gets all alternative URLs, since only its own failover keeps the running tasks of a worker."""
        stated: Any = connection
        hosts = [(url["hostname"], url["port"]) for url in map(_parse, stated.alt)] or [(stated.hostname, stated.port)]
        options = stated.transport_options
        return Settings(
            addresses=tuple(dict.fromkeys(_address(host, port) for host, port in hosts if host)),
            prefix=stated.virtual_host.strip("/") or "celery",
            tls=_tls(stated.ssl or stated.transport_cls == "nexusds"),
            token=stated.password or None,
            token_file=options.get("token_file"),
            timeout_s=options.get("timeout", 30.0),
        )

    def new_client(self) -> Client:
        return Client(
            self.addresses or None,
            tls=self.tls,
            token=self.token,
            token_file=self.token_file,
            timeout=self.timeout_s,
            client_id="celery",
            resend_unconfirmed=True,
            # Celery has its own instrumentation, whose context travels in the headers of a task.
            tracing=False,
        )


def _parse(url: str) -> Mapping[str, Any]:
    return parse_url(url if "://" in url else f"nexusd://{url}")


def _address(host: str, port: int | None) -> str:
    return f"[{host}]:{port or _PORT}" if ":" in host else f"{host}:{port or _PORT}"


def _tls(stated: bool | Mapping[str, Any]) -> Tls | None:
    """Takes the names of `broker_use_ssl` for RabbitMQ, and those with `ssl_` for Redis and in URLs."""
    if not isinstance(stated, Mapping):
        return Tls() if stated else None
    values = {name.removeprefix("ssl_"): value for name, value in stated.items()}
    return Tls(**{own: values[name] for name, own in _TLS_NAMES.items() if name in values})
