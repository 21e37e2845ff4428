"""Recognizes a valid filter that was probably written with the wildcards of another system."""

import re


def filter_hint(topic_filter: str) -> str | None:
    """Returns advice for a filter with the wildcards of NATS, Redis or a shell."""
    if not re.search(r"\*|(^|[./])>$", topic_filter):
        return None
    levels = topic_filter if "/" in topic_filter else topic_filter.replace(".", "/")
    meant = re.sub(r"(>|\*\*)$", "#", levels).replace("*", "+")
    is_valid = all(level in ("+", "#") or not set(level) & {"+", "#"} for level in meant.split("/"))
    return (
        f"'*' and '>' are not wildcards in '{topic_filter}': "
        "levels are separated by '/', '+' matches one, and a final '#' the rest"
        + (f"; did you mean '{meant}'?" if is_valid else "")
    )
