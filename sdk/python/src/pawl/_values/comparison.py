"""Compares a value with what arrives, and arguments with those that a history has recorded."""

import collections
import datetime
import enum
import json
import types
import typing
from collections.abc import Iterator, Mapping, Set
from dataclasses import dataclass
from typing import Any

from pawl._values.records import fields, is_model, is_record, parts, unwrapped

SEQUENCES = (list, tuple, collections.deque)


@dataclass(frozen=True)
class Change:
    """A part of a value that arrives as something else. Its text has no data, only types."""

    path: str
    sent: type
    arrived: type

    def __str__(self) -> str:
        if self.sent is self.arrived:
            return f"{self.path} arrives with another value"
        sent, arrived = self.sent.__name__, self.arrived.__name__
        return f"{self.path} is of type {sent}, but arrives as {arrived}"

    def is_swap(self, target: Any) -> bool:
        """Whether one class of a union within `target` has become another."""
        return self.sent is not self.arrived and is_record(self.sent) and any(
            {self.sent, self.arrived} <= set(typing.get_args(part))
            for part in parts(target) if typing.get_origin(part) is types.UnionType
        )


def _hidden_changes(sent: Any, arrived: Any, path: str) -> Iterator[Change]:
    if isinstance(sent, datetime.datetime):
        # Only a zone with one fixed offset has an offset without a date.
        if sent.tzinfo and sent.tzinfo.utcoffset(None) is None:
            yield Change(f"{path}.tzinfo", type(sent.tzinfo), type(arrived.tzinfo))
    elif is_model(type(sent)):
        for name, member in (getattr(sent, "__pydantic_private__", None) or {}).items():
            yield from changes(member, getattr(arrived, name, None), f"{path}.{name}")


def changes(sent: Any, arrived: Any, path: str, is_exact: bool = False) -> Iterator[Change]:
    """With `is_exact`, the rules of a time zone and the private attributes of a model count too."""
    kind = type(sent)
    if is_exact and type(arrived) is kind:
        yield from _hidden_changes(sent, arrived, path)

    if kind is dict and is_record(type(arrived)):
        return  # The sender has spelled out the declared class.
    if is_record(kind) and type(arrived) is kind:
        for field in fields(kind):
            pair = getattr(sent, field.name, None), getattr(arrived, field.name, None)
            yield from changes(*pair, f"{path}.{field.name}", is_exact)
    elif isinstance(sent, Mapping) and isinstance(arrived, Mapping) and len(sent) == len(arrived):
        for (key, item), (other_key, other) in zip(sent.items(), arrived.items(), strict=True):
            if key in arrived:
                yield from changes(item, arrived[key], f"{path}.{key}", is_exact)
            else:
                yield Change(f"a key of {path}", type(key), type(other_key))
                yield from changes(item, other, f"{path}.{key}", is_exact)
    elif isinstance(sent, SEQUENCES) and isinstance(arrived, SEQUENCES):
        if type(arrived) is not kind:
            yield Change(path, kind, type(arrived))
        for i, pair in enumerate(zip(sent, arrived, strict=False)):
            yield from changes(*pair, f"{path}[{i}]", is_exact)
    elif sent != arrived or (isinstance(sent, enum.Enum) and sent is not arrived):
        yield Change(path, kind, type(arrived))


def _has_same_members(now: dict[str, Any], recorded: dict[str, Any], source: Any) -> bool:
    declared = fields(type(source)) if is_record(type(source)) else None
    optional = {field.written_key for field in declared or () if not field.is_required}
    if any(now[key] is not None for key in now.keys() - recorded.keys() - optional):
        return False
    # After a rollback, the history has fields that the class no longer declares.
    if declared is None and any(recorded[key] is not None for key in recorded.keys() - now.keys()):
        return False

    sources = source if isinstance(source, Mapping) else {
        field.written_key: getattr(source, field.name, None) for field in declared or ()
    }
    if len(sources) == len(now) and declared is None:  # JSON has turned the keys into strings.
        sources = dict(zip(now, sources.values(), strict=True))
    return all(is_compatible(now[key], recorded[key], sources.get(key))
               for key in now.keys() & recorded.keys())


def _sorted(items: list[Any]) -> list[Any]:
    return sorted(items, key=json.dumps)


def is_compatible(now: Any, recorded: Any, source: Any) -> bool:
    """Whether the JSON `now`, which was written from `source`, repeats the JSON `recorded`.

    A record may have gained an optional field or lost a field, and null equals a missing member.
    This is the frozen rule of `pawl.workflow`; functions use `differences`.
    """
    if now == recorded:
        return True
    source = unwrapped(source)
    if isinstance(now, dict) and isinstance(recorded, dict):
        return _has_same_members(now, recorded, source)
    if isinstance(now, list) and isinstance(recorded, list) and len(now) == len(recorded):
        if isinstance(source, Set) and _sorted(now) == _sorted(recorded):
            return True  # Pydantic writes a set in the order of its process.
        is_ordered = isinstance(source, SEQUENCES) and len(source) == len(now)
        sources = source if is_ordered else [None] * len(now)
        return all(map(is_compatible, now, recorded, sources, strict=True))
    return False
