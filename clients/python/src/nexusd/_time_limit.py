"""How long a handler may take, and the lease that the client renews meanwhile."""

import math

from ._options import SubscribeOptions

_DEFAULT_LEASE_S = 30.0
_DEFAULT_LIMIT_S = 3600.0
_RENEWALS_PER_LEASE = 3

# The time that a cancelled handler has to end, before its message is delivered again and it counts as overdue.
GRACE_S = 1.0


class TimeLimit:
    """The rules of one subscription. A time that never ends is infinite."""

    def __init__(self, options: SubscribeOptions) -> None:
        lease_s = options.get("ack_timeout") if options.get("acknowledge") else 0
        stated_s, extension_s = options.get("time_limit"), options.get("auto_extend")
        self.lease_s = _DEFAULT_LEASE_S if lease_s is None else lease_s or math.inf
        self.renewal_s = self.lease_s / _RENEWALS_PER_LEASE
        # What `extend` grants by default.
        self.restart_s = self.lease_s if stated_s is None else stated_s or math.inf
        self.is_default = lease_s is None and stated_s is None and not extension_s
        self.limit_s = _DEFAULT_LIMIT_S if self.is_default else self.restart_s
        if extension_s:
            self.limit_s = max(self.limit_s, extension_s + self.lease_s)
        self.check_s = max(0.005, min(GRACE_S / 4, self.renewal_s / 2, self.limit_s / 4))


def reason(allowed_s: float, is_default: bool) -> str:
    if is_default:
        return f"the handler has reached the default time limit of {allowed_s:g} s; raise it with the option time_limit"
    return f"the handler has reached its time limit of {round(allowed_s, 3):g} s; raise time_limit, or call extend()"
