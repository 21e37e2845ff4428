"""Passes the context of OpenTelemetry in headers, if the application has imported that library."""

import importlib
import sys
from collections.abc import Callable, Mapping
from typing import Any

MODULE = "opentelemetry.trace"


def with_context(headers: Mapping[str, str] | None) -> Mapping[str, str] | None:
    """Adds the headers of the current span. Those of the application take precedence."""
    trace: Any = sys.modules.get(MODULE)
    if not hasattr(trace, "get_current_span") or not trace.get_current_span().get_span_context().is_valid:
        return headers
    carrier: dict[str, str] = {}
    importlib.import_module("opentelemetry.propagate").inject(carrier)
    return {**carrier, **(headers or {})}


def enter(headers: Mapping[str, str]) -> Callable[[], None]:
    """Makes the context in the headers the current one. Returns the function that restores the previous one."""
    context = importlib.import_module("opentelemetry.context")
    token = context.attach(importlib.import_module("opentelemetry.propagate").extract(headers))
    return lambda: context.detach(token)
