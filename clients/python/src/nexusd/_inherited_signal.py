"""The handler of SIGTERM that a forked child inherits.

A worker's handler drains its client, and the process ends because its subscriptions do. A child has no subscriptions,
so the same handler would make it ignore the signal, and `Process.terminate` or `Pool` would wait for it for ever.
"""

import contextlib
import signal
import threading
from types import FrameType

_closings = 0
_forking = threading.local()


def before_fork() -> None:
    _forking.is_main = threading.current_thread() is threading.main_thread()


def on_closing() -> None:
    """A client that was in use before the fork is being closed."""
    global _closings
    _closings += 1


def after_fork() -> None:
    """Lets the signal end this process if the inherited handler closes such a client, or might never run."""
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
        # In the child of another thread, Python runs a handler only if the signal interrupts a system call.
        signal.signal(signal.SIGTERM, handle if _forking.is_main else signal.SIG_DFL)
