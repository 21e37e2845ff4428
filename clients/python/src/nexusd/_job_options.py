"""The options of a job on the wire."""

import os
from datetime import UTC, timedelta

from . import _checks as checks
from ._options import PublishOptions

_JOB_HEADERS = frozenset(("nexusd-delay-ms", "nexusd-deliver-at", "nexusd-dedup-id", "nexusd-order-key"))
# A received message repeats each of its options in a marker.
_MARKERS = {name.replace("nexusd-", "nexusd-applied-"): name for name in _JOB_HEADERS}


def headers_of(options: PublishOptions) -> dict[str, str]:
    headers = dict(options.get("headers") or {})
    for marker in _MARKERS.keys() & headers.keys():
        if headers.pop(marker) == headers.get(_MARKERS[marker]):
            del headers[_MARKERS[marker]]
    if (delay := options.get("delay")) is not None:
        delay_s = delay.total_seconds() if isinstance(delay, timedelta) else delay
        headers["nexusd-delay-ms"] = str(checks.milliseconds(delay_s))
    if (due := options.get("deliver_at")) is not None:
        headers["nexusd-deliver-at"] = due.astimezone(UTC).isoformat()
    if (dedup_id := options.get("dedup_id")) is not None:
        headers["nexusd-dedup-id"] = dedup_id
    if (order_key := options.get("order_key")) is not None:
        headers["nexusd-order-key"] = order_key
    return headers


def new_resend_id() -> bytes:
    """It is random as a whole, because a forked process would repeat the values of a counter."""
    return os.urandom(16).hex().encode()
