"""Rules for arguments. A rule raises TypeError or ValueError. Texts may be secrets, so only their type is named."""

import inspect
import math
import os
from collections.abc import Callable, Mapping
from datetime import datetime, timedelta

Rule = Callable[[str, object], None]

MAX_INT32 = 2**31 - 1


def wrong_type(name: str, value: object, rule: str) -> TypeError:
    return TypeError(f"{name} is of type {type(value).__name__}; it must be {rule}")


def flag(name: str, value: object) -> None:
    if not isinstance(value, bool):
        raise wrong_type(name, value, "True or False")


def text(name: str, value: object) -> None:
    if not isinstance(value, str):
        raise wrong_type(name, value, "a str")
    try:
        value.encode()
    except UnicodeEncodeError as error:
        raise ValueError(f"{name} has a surrogate at position {error.start}; it must be valid Unicode") from None


def payload(name: str, value: object) -> bytes:
    """Returns a copy in bytes."""
    if isinstance(value, str):
        text(name, value)
        return value.encode()
    if isinstance(value, bytes | bytearray | memoryview):
        return bytes(value)
    raise wrong_type(name, value, "bytes or a str; encode other values, for example with json.dumps")


def texts_by_name(name: str, value: object) -> None:
    if not isinstance(value, Mapping):
        raise wrong_type(name, value, "a mapping from str to str")
    for key, item in value.items():
        text(f"a name in {name}", key)
        text(f"{name}[{key!r}]", item)


def texts(name: str, value: object) -> list[str]:
    """Returns one text or several as a list."""
    items = [value] if isinstance(value, str) else value
    if not isinstance(items, list | tuple | set | frozenset):
        raise wrong_type(name, value, "a str or a list of them")
    if not items:
        raise ValueError(f"{name} is empty; name at least one")
    for item in items:
        text(f"an item of {name}", item)
    return list(items)


def path(name: str, value: object) -> None:
    if not isinstance(value, str | os.PathLike):
        raise wrong_type(name, value, "the path of a file")


def function(name: str, value: object) -> None:
    if not callable(value):
        raise wrong_type(name, value, "a function")


def plain_function(name: str, value: object) -> None:
    function(name, value)
    if inspect.iscoroutinefunction(value):
        raise TypeError(f"{name} is a coroutine function, which would never be awaited; define it without async")


def integer(low: int, high: int = MAX_INT32) -> Rule:
    def check(name: str, value: object) -> None:
        if not isinstance(value, int) or isinstance(value, bool):
            raise wrong_type(name, value, "an int")
        if not low <= value <= high:
            raise ValueError(f"{name} is {value}; it must be from {low} to {high}")

    return check


def seconds(low: float, high: float = 1e12) -> Rule:
    def check(name: str, value: object) -> None:
        if not isinstance(value, int | float) or isinstance(value, bool):
            raise wrong_type(name, value, "a number of seconds")
        if not low <= value <= high:
            raise ValueError(f"{name} is {value}; it must be from {low:.10g} to {high:.10g} seconds")

    return check


# A time that the daemon measures, and one that the client applies itself.
duration = seconds(0)
limit = seconds(0, math.inf)


def delay(name: str, value: object) -> None:
    duration(name, value.total_seconds() if isinstance(value, timedelta) else value)


def aware_time(name: str, value: object) -> None:
    if not isinstance(value, datetime):
        raise wrong_type(name, value, "a datetime")
    if value.utcoffset() is None:
        raise ValueError(f"{name} is {value}, which has no time zone; set tzinfo, or call astimezone() for local time")


def one_of(*choices: str) -> Rule:
    def check(name: str, value: object) -> None:
        if value not in choices:
            raise ValueError(f"{name} is {value!r}; it must be one of {', '.join(choices)}")

    return check


def options(given: Mapping[str, object], rules: Mapping[str, Rule]) -> None:
    """Checks keyword arguments. None stands for the default."""
    for name, value in given.items():
        if name not in rules:
            raise TypeError(f"the option {name!r} is unknown; known are {', '.join(rules)}")
        if value is not None:
            rules[name](name, value)


def milliseconds(time_s: float | None) -> int:
    return math.ceil((time_s or 0) * 1000)
