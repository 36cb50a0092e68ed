"""Finds the fields that a release has probably renamed, whose recorded values are then lost.

A replay accepts a removed field and an added one. One object with both looks like a rename if the
removed field had a value, and the added one is empty:

    recorded {"amount": 4900}, now {"amount_cents": 0}

That alone counts if the function has written both objects. A sender may always have had an extra
member, and an omitted field may always have been declared, so otherwise the two must also have
similar names or the same type.

Many extra members have the type of some empty field. Each is therefore found when it arrives, even
without such a field, so that its turn can record that it was never read.
"""

import contextlib
import enum
import functools
import re
import types
import typing
from collections.abc import Collection, Iterator, Mapping, Sequence, Set
from decimal import Decimal
from typing import Any, NamedTuple

from pawl._values.differences import Origin, bare, field_hints
from pawl._values.records import (
    fields,
    hints,
    is_record,
    is_typed_dict,
    item_hints,
    parts,
    unwrapped,
)
from pawl._values.traits import is_plain_record, per_type

_SIMILAR_CHARACTERS_MIN = 3
_EXTRA_MEMBERS_MAX = 256  # in one value. More are data, and would fill its turn.


class Rename(NamedTuple):
    prefix: str
    """The path of the object, such as `items[].`. It has no index or key, which are data."""
    lost: tuple[str, ...]
    gained: tuple[str, ...]
    is_by_type: bool = False
    """One member is lost, and `gained` has the fields of its type, if there are any."""

    def __str__(self) -> str:
        lost, gained = (", ".join(self.prefix + name for name in names)
                        for names in (self.lost, self.gained))
        return f"the history has a value in {lost}, but the type now has the empty {gained}"


def _is_empty(value: Any) -> bool:
    if is_record(type(value)):
        return all(_is_empty(getattr(value, each.name, None)) for each in fields(type(value))
                   if each.is_argument)
    if isinstance(value, Mapping):
        return all(map(_is_empty, value.values()))
    with contextlib.suppress(Exception):  # An array of NumPy has no truth value.
        return not value
    return False


def _are_similar(*names: str) -> bool:
    short, long = sorted((re.sub(r"[\W_]", "", name.lower()) for name in names), key=len)
    return short == long or (len(short) >= _SIMILAR_CHARACTERS_MIN and short in long)


@functools.lru_cache(maxsize=4096)
def _json_types(target: Any) -> tuple[type, ...]:
    """Return the types that the JSON of a declared type can have. An untyped field has none."""
    target = bare(target)
    kind, arguments = typing.get_origin(target) or target, typing.get_args(target)
    if kind is types.UnionType:
        return tuple(each for choice in arguments for each in _json_types(choice))
    if kind is typing.Literal or isinstance(kind, enum.EnumType):
        choices: Any = arguments or kind
        return tuple({type(getattr(each, "value", each)) for each in choices})
    if kind in (Any, object, types.NoneType) or not isinstance(kind, type):
        return ()
    if kind is bool:
        return (bool,)
    if issubclass(kind, int | float | Decimal):
        return (int, float, str) if kind is Decimal else (int, float)
    if is_record(kind) or issubclass(kind, Mapping):
        return (dict,)
    is_array = issubclass(kind, Collection) and not issubclass(kind, str | bytes | bytearray)
    return (list,) if is_array else (str,)


@functools.lru_cache(maxsize=4096)
def _has_fields(target: Any) -> bool:
    return any(is_record(typing.get_origin(part) or part) or is_typed_dict(part)
               for part in parts(target))


def _members(origin: Origin) -> dict[str, Origin] | None:
    """Return the declared members, or None if the object is untyped. It computes no field."""
    value, kind = origin.value, type(origin.value)
    if is_record(kind):
        hints = field_hints(origin)
        return {each.written_key: Origin(getattr(value, each.name, None), hints.get(each.name, Any))
                for each in fields(kind)}
    if isinstance(value, Mapping) and is_typed_dict(origin.target):
        return {key: Origin(value.get(key), hint)
                for key, hint in item_hints(origin.target, origin.value).items()}
    return None


def _of_object(
    written: Any, recorded: dict[str, Any], origin: Origin, prefix: str
) -> Iterator[Rename]:
    members = _members(origin)
    if not members or recorded.keys() <= members.keys():
        return

    kind = type(origin.value)
    computed = getattr(kind, "model_computed_fields", {})
    known = {*members, *(info.alias or name for name, info in computed.items())}
    if is_record(kind):
        known |= {each.read_key for each in fields(kind)}
    lost = sorted(key for key in recorded.keys() - known if not _is_empty(recorded[key]))
    gained = sorted(key for key in members.keys() - recorded.keys()
                    if _is_empty(members[key].value))

    now = written if isinstance(written, dict) else {}
    pairs = [(old, new) for old in lost for new in gained
             if (new in now and old not in now) or _are_similar(old, new)]
    paired = {old for old, _ in pairs}
    if pairs:
        yield Rename(prefix, tuple(sorted(paired)), tuple(sorted({new for _, new in pairs})))

    for old in lost:
        if old not in paired and old not in now:
            same = (new for new in gained
                    if type(recorded[old]) in _json_types(members[new].target))
            yield Rename(prefix, (old,), tuple(same), is_by_type=True)


def _member(written: Any, key: str) -> Any:
    return written.get(key) if isinstance(written, dict) else None


def _within_object(
    written: Any, recorded: dict[str, Any], origin: Origin, path: str
) -> Iterator[Rename]:
    if (members := _members(origin)) is not None:
        prefix = path and f"{path}."
        yield from _of_object(written, recorded, origin, prefix)
        for key in sorted(members.keys() & recorded.keys()):
            target = members[key].target
            if written is not None or target is Any or _has_fields(target):
                yield from _within(_member(written, key), recorded[key], members[key], prefix + key)
    elif isinstance(origin.value, Mapping):
        # JSON has turned the keys into strings, and has kept their order.
        keys = written if isinstance(written, dict) else recorded
        target = (Any, *typing.get_args(origin.target))[-1]
        for key, item in zip(keys, origin.value.values(), strict=False):
            yield from _within(_member(written, key), recorded.get(key), Origin(item, target),
                               f"{path}[]")


def _within_array(written: Any, recorded: list[Any], origin: Origin, path: str) -> Iterator[Rename]:
    if not isinstance(origin.value, Sequence | Set) or len(origin.value) != len(recorded):
        return
    is_written = isinstance(written, list) and len(written) == len(recorded)
    rows = zip(written if is_written else [None] * len(recorded), recorded, origin.value,
               strict=True)

    if isinstance(origin.value, Sequence):
        targets = [each for each in typing.get_args(origin.target) if each is not ...] or [Any]
        for i, (now, old, item) in enumerate(rows):
            target = targets[min(i, len(targets) - 1)]
            yield from _within(now, old, Origin(item, target), f"{path}[]")
    elif len({type(item) for item in origin.value}) == 1:
        # The items of a set can have any order, so only their own fields are known to correspond.
        for now, old, item in rows:
            if isinstance(old, dict):
                yield from _of_object(now, old, Origin(item), f"{path}[].")


@per_type
def _known_keys(record: Any) -> tuple[frozenset[str], list[tuple[str, Any]]]:
    """Return the members of a record's JSON, and the types of those that have fields."""
    members = {each.written_key: hints(record)[each.name] for each in fields(record)}
    inner = [(key, bare(hint)) for key, hint in members.items() if hint is Any or _has_fields(hint)]
    return frozenset(members), inner


def _may_have_extras(recorded: Any, target: Any) -> bool:
    """Return False if each object is known to have only the members that its type declares."""
    if type(recorded) is dict and is_plain_record(target):
        keys, inner = _known_keys(target)
        return not keys.issuperset(recorded) or any(
            _may_have_extras(recorded.get(key), hint) for key, hint in inner)
    if type(recorded) is list and typing.get_origin(target) is list:
        [item] = map(bare, typing.get_args(target) or [Any])
        if is_plain_record(item) and not _known_keys(item)[1]:
            return not _known_keys(item)[0] >= set().union(*filter(None, recorded))
        return any(_may_have_extras(each, item) for each in recorded)
    return isinstance(recorded, dict | list)


def _within(written: Any, recorded: Any, origin: Origin, path: str) -> Iterator[Rename]:
    if not isinstance(recorded, dict | list) or written == recorded:
        return

    origin = Origin(unwrapped(origin.value), bare(origin.target))
    if isinstance(recorded, dict):
        yield from _within_object(written, recorded, origin, path)
    else:
        yield from _within_array(written, recorded, origin, path)


def renames(written: Any, recorded: Any, origin: Origin) -> list[Rename]:
    """`written` is the JSON of an argument, or None if `origin` was read from `recorded`."""
    if written is None and not (_has_fields(origin.target) or is_record(type(origin.value))):
        return []
    if written is None and not _may_have_extras(recorded, bare(origin.target)):
        return []

    found = list(dict.fromkeys(_within(written, recorded, origin, "")))
    extras = {(each.prefix, each.lost) for each in found if each.is_by_type}
    return [each for each in found if not each.is_by_type or len(extras) <= _EXTRA_MEMBERS_MAX]
