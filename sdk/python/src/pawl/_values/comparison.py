"""Compares a value with what arrives."""

import collections
import datetime
import decimal
import enum
import functools
import types
import typing
import uuid
from collections.abc import Iterator, Mapping, Set
from dataclasses import dataclass
from typing import Any

from pawl._values.records import aliased, fields, is_model, is_named_tuple, is_record, parts

SEQUENCES = (list, tuple, collections.deque)
_RESTORED = (str, int, float, bool, types.NoneType, bytes, decimal.Decimal, uuid.UUID,
             datetime.date, datetime.timedelta, typing.Literal)


def is_own_class(kind: Any) -> bool:
    """Whether a program defines the class to give its data a meaning."""
    return is_record(kind) or is_named_tuple(kind) or isinstance(kind, enum.EnumType)


def class_of(kind: Any) -> Any:
    """Pydantic makes a subclass of a generic model for each of its type arguments."""
    return getattr(kind, "__pydantic_generic_metadata__", {}).get("origin") or kind


def _is_restored(part: Any) -> bool:
    kind, arguments = typing.get_origin(part) or part, typing.get_args(part)
    if kind is types.UnionType:
        return len(arguments) == 2 and types.NoneType in arguments
    if kind in (list, dict):
        return bool(arguments)
    if is_record(kind):  # A model can also have validators, serializers and private attributes.
        return (not is_model(kind) and not hasattr(kind, "__post_init__")
                and all(field.is_argument for field in fields(kind)))
    return kind in _RESTORED or isinstance(kind, enum.EnumType) or bool(aliased(part))


@functools.lru_cache(maxsize=4096)
def is_restored(target: Any) -> bool:
    """Whether every value of a type arrives as it was sent, so that none needs a comparison."""
    return all(map(_is_restored, parts(target)))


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
        """Whether one class has become another. A dict counts only as a choice of a union."""
        if class_of(self.sent) is class_of(self.arrived) or not is_own_class(self.sent):
            return False
        return is_own_class(self.arrived) or (is_record(self.sent) and any(
            {self.sent, self.arrived} <= set(typing.get_args(part))
            for part in parts(target) if typing.get_origin(part) is types.UnionType
        ))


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
    if is_record(kind) and class_of(type(arrived)) is class_of(kind):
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
    elif isinstance(sent, Set) and isinstance(arrived, Set) and sent != arrived:
        # Their items have no order, so only the classes can be compared.
        before, after = ({class_of(type(item)) for item in each} for each in (sent, arrived))
        lost = min(before - after, key=str, default=None)
        yield (Change(f"an item of {path}", lost, min(after, key=str)) if lost
               else Change(path, kind, type(arrived)))
    elif sent != arrived or (is_own_class(kind) and type(arrived) is not kind):
        yield Change(path, kind, type(arrived))
