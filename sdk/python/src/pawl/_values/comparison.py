"""Compares a value with what arrives."""

import collections
import datetime
import enum
import types
import typing
from collections.abc import Iterator, Mapping, Set
from dataclasses import dataclass
from typing import Any

from pawl._values.encoding import is_plain
from pawl._values.records import fields, hints, is_model, is_named_tuple, is_record, parts
from pawl._values.traits import is_plain_record, is_restored, per_type

SEQUENCES = (list, tuple, collections.deque)


def is_own_class(kind: Any) -> bool:
    """Whether a program defines the class to give its data a meaning."""
    return is_record(kind) or is_named_tuple(kind) or isinstance(kind, enum.EnumType)


def class_of(kind: Any) -> Any:
    """Pydantic makes a subclass of a generic model for each of its type arguments."""
    return getattr(kind, "__pydantic_generic_metadata__", {}).get("origin") or kind


def _has_zone_rules(time: datetime.datetime) -> bool:
    """Only a zone with one fixed offset has an offset without a date."""
    return time.tzinfo is not None and time.tzinfo.utcoffset(None) is None


@per_type
def _unrestored_fields(record: Any) -> list[tuple[str, Any]]:
    return [(name, hint) for name, hint in hints(record).items() if not is_restored(hint)]


def may_differ(value: Any, target: Any) -> bool:
    """Return False if a value is known to arrive as it is, without reading it back."""
    if value is None or is_restored(target):
        return False

    sent = type(value)
    if sent is target and is_plain_record(sent):
        return any(may_differ(getattr(value, name), hint)
                   for name, hint in _unrestored_fields(sent))
    if sent is target is datetime.datetime:
        return _has_zone_rules(value)
    if target in (Any, object) or (sent is target and sent in (list, dict)):
        return not is_plain(value)

    kind, arguments = typing.get_origin(target), typing.get_args(target)
    if kind is types.UnionType and len(arguments) == 2 and arguments[1] is types.NoneType:
        return may_differ(value, arguments[0])
    if sent is kind is list and arguments:
        return any(may_differ(item, arguments[0]) for item in value)
    if sent is kind is dict and arguments and arguments[0] is str:
        return any(type(key) is not str or may_differ(item, arguments[1])
                   for key, item in value.items())
    return True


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
        if _has_zone_rules(sent):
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
