"""Writes and reads W3C baggage, the context that a caller gives to a run."""

import re
import types
import urllib.parse
from collections.abc import Mapping

_KEY = re.compile(r"[A-Za-z0-9!#$%&'*+.^_`|~-]+")


def write_baggage(entries: Mapping[str, str] | None) -> str | None:
    """Raises ValueError. The cluster checks the size."""
    members = []
    for key, value in (entries or {}).items():
        if not (isinstance(key, str) and _KEY.fullmatch(key)):
            raise ValueError(f"baggage cannot have the key {key!r}; use ASCII letters, digits, "
                             "dots, hyphens and underscores")
        if not isinstance(value, str):
            raise ValueError(f"the baggage {key!r} must be a string, not {type(value).__name__}")
        members.append(f"{key}={urllib.parse.quote(value, safe='')}")
    return ",".join(members) or None


def read_baggage(text: str | None) -> Mapping[str, str]:
    """Return the decoded values, without their properties."""
    pairs = (member.partition(";")[0].partition("=") for member in (text or "").split(","))
    return types.MappingProxyType({key.strip(): urllib.parse.unquote(value.strip())
                                   for key, separator, value in pairs if separator})
