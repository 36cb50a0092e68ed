"""Finds the fields that a release has probably renamed, whose recorded values are then lost.

A replay accepts a removed field and an added one. One object with both looks like a rename if the
removed field had a value, and the added one is empty:

    recorded {"amount": 4900}, now {"amount_cents": 0}

That alone counts only if the function has written both objects. A sender may always have had an
extra member, and an omitted field may always have been declared, so the names must then be similar.
"""

import contextlib
import re
import typing
from collections.abc import Iterator, Mapping, Sequence, Set
from typing import Any, NamedTuple

from pawl._values.differences import Origin, bare, field_hints
from pawl._values.records import fields, is_record, is_typed_dict, item_hints, unwrapped

_SIMILAR_CHARACTERS_MIN = 3


class Rename(NamedTuple):
    prefix: str
    """The path of the object, such as `items[].`. It has no index or key, which are data."""
    lost: tuple[str, ...]
    gained: tuple[str, ...]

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
    members = _members(origin) or {}
    gained = [key for key in members.keys() - recorded.keys() if _is_empty(members[key].value)]
    if not gained:
        return

    kind = type(origin.value)
    computed = getattr(kind, "model_computed_fields", {})
    known = {*members, *(info.alias or name for name, info in computed.items())}
    if is_record(kind):
        known |= {each.read_key for each in fields(kind)}
    lost = [key for key in recorded.keys() - known if not _is_empty(recorded[key])]

    now = written if isinstance(written, dict) else {}
    pairs = [(old, new) for old in lost for new in gained
             if (new in now and old not in now) or _are_similar(old, new)]
    if pairs:
        yield Rename(prefix, tuple(sorted({old for old, _ in pairs})),
                     tuple(sorted({new for _, new in pairs})))


def _member(written: Any, key: str) -> Any:
    return written.get(key) if isinstance(written, dict) else None


def _within_object(
    written: Any, recorded: dict[str, Any], origin: Origin, path: str
) -> Iterator[Rename]:
    if (members := _members(origin)) is not None:
        prefix = path and f"{path}."
        yield from _of_object(written, recorded, origin, prefix)
        for key in sorted(members.keys() & recorded.keys()):
            yield from renames(_member(written, key), recorded[key], members[key], prefix + key)
    elif isinstance(origin.value, Mapping):
        # JSON has turned the keys into strings, and has kept their order.
        keys = written if isinstance(written, dict) else recorded
        target = (Any, *typing.get_args(origin.target))[-1]
        for key, item in zip(keys, origin.value.values(), strict=False):
            yield from renames(_member(written, key), recorded.get(key), Origin(item, target),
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
            yield from renames(now, old, Origin(item, target), f"{path}[]")
    elif len({type(item) for item in origin.value}) == 1:
        # The items of a set can have any order, so only their own fields are known to correspond.
        for now, old, item in rows:
            if isinstance(old, dict):
                yield from _of_object(now, old, Origin(item), f"{path}[].")


def renames(written: Any, recorded: Any, origin: Origin, path: str = "") -> Iterator[Rename]:
    """`written` is the JSON of an argument, or None if `origin` was read from `recorded`."""
    if not isinstance(recorded, dict | list) or written == recorded:
        return

    origin = Origin(unwrapped(origin.value), bare(origin.target))
    if isinstance(recorded, dict):
        yield from _within_object(written, recorded, origin, path)
    else:
        yield from _within_array(written, recorded, origin, path)
