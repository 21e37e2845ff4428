"""What gRPC needs from a process that forks or runs greenlets. This module is imported before gRPC."""

import gc
import importlib
import os
import sys
import warnings
from time import sleep
from types import ModuleType
from typing import Any

from . import _fork_gate
from ._errors import ClosedError

_FORK_SUPPORT = "GRPC_ENABLE_FORK_SUPPORT"


def _turn_on_fork_support() -> None:
    """Without it, a connected process and its child may hang or crash."""
    if not hasattr(os, "fork") or _FORK_SUPPORT in os.environ:
        return
    # The core of gRPC reads the variable when it starts, and its binding has read it if it is imported.
    binding: Any = sys.modules.get("grpc._cython.cygrpc")
    if binding is not None:
        # A binding that expects the support ends each child if the core has started without it.
        if _has_grpc_started(binding):
            return
        binding._GRPC_ENABLE_FORK_SUPPORT = True
    os.environ[_FORK_SUPPORT] = "1"


def _has_grpc_started(binding: ModuleType) -> bool:
    """The first blocking channel or server imports its module. Those for asyncio leave no such trace."""
    if "grpc._channel" in sys.modules or "grpc._server" in sys.modules:
        return True
    users = {getattr(binding, name, None) for name in ("AioChannel", "AioServer")}
    return any(type(each) in users for each in gc.get_objects())


_turn_on_fork_support()

# The first version of grpcio that needs no variable.
_FORKS_BY_DEFAULT = (1, 81)
_CRASHES_CHILDREN = (1, 80)
_SWITCH_INTERVAL_IN_FORK_S = 1.0
_WAITERS_PASS_S = 0.001
_NO_FORK_SUPPORT = (
    "the parent was connected, and gRPC was started without its fork support;"
    f" set {_FORK_SUPPORT}=1, or import nexusd before the first use of grpc"
)

# With gevent, each open channel and each blocking call occupies a thread of the hub's pool.
_THREADS_PER_LINK = 3
_OWN_THREADS = 10

links: set[object] = set()
"""The open connections of the process."""

_is_fork_broken = False
_has_gevent = False
# Those from before the forks in progress.
_switch_intervals: list[float] = []


def prepare() -> None:
    """Raises the reason if gRPC cannot work in this process. To be called on the application's thread before a use."""
    global _has_gevent
    if _is_fork_broken:
        raise ClosedError(f"gRPC cannot be used after this fork: {_NO_FORK_SUPPORT}")
    eventlet: Any = sys.modules.get("eventlet.patcher")
    if eventlet is not None and eventlet.is_monkey_patched("thread"):
        raise ClosedError("gRPC would freeze this process, whose threads eventlet has patched; use gevent or threads")
    gevent: Any = sys.modules.get("gevent.monkey")
    if gevent is not None and not _has_gevent and gevent.is_module_patched("threading"):
        _has_gevent = True
        importlib.import_module("grpc.experimental.gevent").init_gevent()


def has_gevent() -> bool:
    return _has_gevent


def grpc_version() -> tuple[int, ...]:
    return tuple(int(part) for part in importlib.import_module("grpc").__version__.split(".")[:2])


def add_link(link: object) -> None:
    links.add(link)
    if _has_gevent:
        pool = importlib.import_module("gevent").get_hub().threadpool
        pool.maxsize = max(pool.maxsize, _OWN_THREADS + _THREADS_PER_LINK * len(links))
    else:
        _fork_gate.install()


def _breaks_children() -> bool:
    if not links:
        return False
    grpc: Any = sys.modules["grpc"]
    is_default = grpc_version() >= _FORKS_BY_DEFAULT and _FORK_SUPPORT not in os.environ
    return not (is_default or grpc._cython.cygrpc.is_fork_support_enabled())


def before_fork() -> None:
    """Keeps other threads from asking for the interpreter's lock during a fork.

    In the child, gRPC runs Python code before the interpreter has reset that lock. It would wait for ever for the
    thread that has asked, which does not exist there.
    """
    if links and not _has_gevent and not _breaks_children():
        _switch_intervals.append(sys.getswitchinterval())
        sys.setswitchinterval(_SWITCH_INTERVAL_IN_FORK_S)
        # Threads that already wait do so with the previous interval.
        sleep(_WAITERS_PASS_S)


def _restore_switch_interval() -> None:
    if _switch_intervals:
        sys.setswitchinterval(_switch_intervals.pop())


def after_fork_in_parent() -> None:
    _restore_switch_interval()
    # The child cannot name the cause: it may crash before any of its Python code runs.
    if _breaks_children() and grpc_version() == _CRASHES_CHILDREN:
        warnings.warn(f"grpcio 1.80 may crash the child of this fork: {_NO_FORK_SUPPORT}", RuntimeWarning, stacklevel=1)


def after_fork() -> None:
    global _is_fork_broken
    while _switch_intervals:
        _restore_switch_interval()
    _is_fork_broken |= _breaks_children()
    links.clear()
