"""A message of kombu as a payload: one line of JSON with its headers and properties, and then its body."""

from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from kombu.utils import json

CONTENT_TYPE = "application/x-kombu"

# The daemon delays a job for at most 366 days. The worker waits for the rest.
_MAX_DELAY_S = 365 * 86_400.0


@dataclass
class Envelope:
    body: bytes
    content_type: str | None
    content_encoding: str | None
    headers: dict[str, Any]
    properties: dict[str, Any]
    exchange: str = ""
    routing_key: str = ""

    def encode(self) -> bytes:
        head: str = json.dumps({name: value for name, value in vars(self).items() if name != "body"})
        return head.encode() + b"\n" + self.body

    @staticmethod
    def decode(payload: bytes) -> Envelope:
        """Raises ValueError for the message of another publisher."""
        head, _, body = payload.partition(b"\n")
        try:
            envelope = Envelope(body, **json.loads(head))
        except Exception:
            # The decoders that kombu and the application have registered for their types may raise anything.
            raise ValueError("the payload does not begin with the line of JSON that the transport writes") from None
        texts, maps = (envelope.exchange, envelope.routing_key), (envelope.headers, envelope.properties)
        if not all(isinstance(each, str) for each in texts) or not all(isinstance(each, dict) for each in maps):
            raise ValueError("the first line of the payload has a value of the wrong type")
        return envelope

    @property
    def is_task(self) -> bool:
        return "task" in self.headers and "id" in self.headers

    @property
    def delay_s(self) -> float | None:
        """The time until the ETA of a task. In the daemon, the task then takes no room of a worker."""
        if not self.is_task or not isinstance(eta := self.headers.get("eta"), str):
            return None
        due = datetime.fromisoformat(eta)
        # Only the worker knows the zone of a time without one.
        left_s = 0.0 if due.tzinfo is None else (due - datetime.now(UTC)).total_seconds()
        return min(left_s, _MAX_DELAY_S) if left_s > 0 else None

    @property
    def ttl_s(self) -> float | None:
        """An expired task is still delivered, so that its worker records it as revoked."""
        expiration_ms = None if self.is_task else self.properties.get("expiration")
        return None if expiration_ms is None else max(1, int(expiration_ms)) / 1000
