"""The handler of SIGTERM that a forked child inherits.

A worker's handler drains its client, and the process ends because its subscriptions do. A child has no subscriptions,
so the same handler would make it ignore the signal, and `Process.terminate` or `Pool` would wait for it for ever.
"""

import contextlib
import signal
from types import FrameType

_closings = 0


def on_closing() -> None:
    """A client that was in use before the fork is being closed."""
    global _closings
    _closings += 1


def after_fork() -> None:
    """Lets the signal end this process if the inherited handler closes such a client and returns."""
    inherited = signal.getsignal(signal.SIGTERM)
    if not callable(inherited):
        return

    def handle(number: int, frame: FrameType | None) -> None:
        earlier = _closings
        inherited(number, frame)
        if _closings > earlier:
            signal.signal(number, signal.SIG_DFL)
            signal.raise_signal(number)

    # A thread that Python has not started is not the main thread of the child.
    with contextlib.suppress(ValueError):
        signal.signal(signal.SIGTERM, handle)
