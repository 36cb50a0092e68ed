"""Compares a value with what arrives."""

import collections
import datetime
import enum
import types
import typing
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from pawl._values.records import fields, is_model, is_record, parts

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
