"""What gRPC needs from a process that forks or runs greenlets. This module is imported before gRPC."""

import importlib
import os
import sys
from typing import Any

from ._errors import ClosedError

_FORK_SUPPORT = "GRPC_ENABLE_FORK_SUPPORT"

# gRPC reads the variable when it is imported. Without it, a connected process and its child may hang or crash.
if hasattr(os, "fork") and "grpc" not in sys.modules:
    os.environ.setdefault(_FORK_SUPPORT, "1")

# The first version of grpcio that needs no variable.
_FORKS_BY_DEFAULT = (1, 81)

# With gevent, each open channel and each blocking call occupies a thread of the hub's pool.
_THREADS_PER_LINK = 3
_OWN_THREADS = 10

# Python 3.12.0 to 3.12.2 start no thread once the main program has ended.
THREADS_END_EARLY = (3, 12, 0) <= sys.version_info[:3] < (3, 12, 3)

links: set[object] = set()
"""The open connections of the process."""

_is_fork_broken = False
_has_gevent = False


def prepare() -> None:
    """Raises the reason if gRPC cannot work in this process. To be called on the application's thread before a use."""
    global _has_gevent
    if _is_fork_broken:
        raise ClosedError(
            "gRPC cannot be used after this fork: the parent was connected, and gRPC was loaded without its fork"
            f" support; set {_FORK_SUPPORT}=1, or import nexusd before grpc"
        )
    eventlet: Any = sys.modules.get("eventlet.patcher")
    if eventlet is not None and eventlet.is_monkey_patched("thread"):
        raise ClosedError("gRPC would freeze this process, whose threads eventlet has patched; use gevent or threads")
    gevent: Any = sys.modules.get("gevent.monkey")
    if gevent is not None and not _has_gevent and gevent.is_module_patched("threading"):
        _has_gevent = True
        importlib.import_module("grpc.experimental.gevent").init_gevent()


def grpc_version() -> tuple[int, ...]:
    return tuple(int(part) for part in importlib.import_module("grpc").__version__.split(".")[:2])


def add_link(link: object) -> None:
    links.add(link)
    if _has_gevent:
        pool = importlib.import_module("gevent").get_hub().threadpool
        pool.maxsize = max(pool.maxsize, _OWN_THREADS + _THREADS_PER_LINK * len(links))


def after_fork() -> None:
    global _is_fork_broken
    if links:
        grpc: Any = sys.modules["grpc"]
        is_default = grpc_version() >= _FORKS_BY_DEFAULT and _FORK_SUPPORT not in os.environ
        _is_fork_broken |= not (is_default or grpc._cython.cygrpc.is_fork_support_enabled())
    links.clear()
