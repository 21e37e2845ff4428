"""The options of a job on the wire."""

import os
from collections.abc import Mapping
from datetime import UTC, timedelta
from typing import cast

from . import _checks as checks
from ._options import JOB_RULES, JobOptions, PublishOptions

DEFAULT_KEEP = timedelta(days=1)

_check_keep = checks.seconds(0.001, timedelta(days=14).total_seconds())

_JOB_HEADERS = frozenset(
    f"nexusd-{name}" for name in ("delay-ms", "deliver-at", "dedup-id", "order-key", "keep-ms", "keep-group")
)
# A received message repeats each of its options in a marker.
_MARKERS = {name.replace("nexusd-", "nexusd-applied-"): name for name in _JOB_HEADERS}


def _without_copied_options(given: Mapping[str, str] | None) -> dict[str, str]:
    if not given:
        return {}
    headers = dict(given)
    for marker in _MARKERS.keys() & headers.keys():
        if headers.pop(marker) == headers.get(_MARKERS[marker]):
            del headers[_MARKERS[marker]]
    return headers


def tracked(options: JobOptions, keep: float | timedelta | None, group: str | None) -> PublishOptions:
    """Returns the options of the publish that makes a tracked job."""
    checks.options({**options, "group": group}, {**JOB_RULES, "group": checks.text})
    keep = DEFAULT_KEEP if keep is None else keep
    keep_s = keep.total_seconds() if isinstance(keep, timedelta) else keep
    _check_keep("keep", keep_s)
    headers = _without_copied_options(options.get("headers"))
    headers["nexusd-keep-ms"] = str(checks.milliseconds(keep_s))
    if group is not None:
        headers["nexusd-keep-group"] = group
    return cast(PublishOptions, {**options, "headers": headers})


def headers_of(options: PublishOptions) -> dict[str, str]:
    headers = _without_copied_options(options.get("headers"))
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
