"""Finds where the arguments of a replayed operation differ from the recorded ones.

A release may add a field to a class, or remove one, while runs are open. JSON alone cannot tell
that from a changed value, so the comparison also walks the Python value behind the JSON. Only a
member that one side lacks can be excused, and only by the fields that a type declares. With

    class Item: sku: str; gift: bool

`{"sku": "a", "gift": true}` repeats `{"sku": "a", "size": 4}`, but the same two dicts differ.
"""

import contextlib
import json
import types
import typing
from collections.abc import Iterator, Mapping, Sequence, Set
from typing import Any, NamedTuple

from pawl._values.encoding import to_json
from pawl._values.records import (
    aliased,
    fields,
    hints,
    is_record,
    is_typed_dict,
    item_hints,
    unwrapped,
)

ABSENT: Any = ...
_EXCERPT_CHARACTERS_MAX = 200


class Difference(NamedTuple):
    path: str
    now: Any
    recorded: Any


class Origin(NamedTuple):
    """The value from which JSON was written, and its annotation, which identifies a TypedDict."""

    value: Any = None
    target: Any = Any


def bare(target: Any) -> Any:
    """Return a type without its aliases, its metadata and `| None`."""
    kind = typing.get_origin(target)
    choices = [each for each in typing.get_args(target) if each is not types.NoneType]
    if choices and (kind is typing.Annotated or (kind is types.UnionType and len(choices) == 1)):
        return bare(choices[0])
    return bare(inner) if (inner := aliased(target)) else target


def field_hints(origin: Origin) -> dict[str, Any]:
    """Only the annotation of a generic record has its type arguments."""
    kind = type(origin.value)
    return hints(origin.target if typing.get_origin(origin.target) is kind else kind)


def _declared(origin: Origin, recorded: dict[str, Any]) -> dict[str, Origin] | None:
    """Return the members that the object's type can write, or None if it is untyped."""
    value, kind = origin.value, type(origin.value)
    if is_record(kind):
        annotations, infos = field_hints(origin), getattr(kind, "model_fields", {})
        names = {field.written_key: field.name for field in fields(kind)
                 if not (field.name in infos and infos[field.name].exclude)}
        names |= {info.alias or name: name
                  for name, info in getattr(kind, "model_computed_fields", {}).items()}
        return {key: Origin(getattr(value, name, None), annotations.get(name, Any))
                for key, name in names.items()}

    if isinstance(value, Mapping) and is_typed_dict(origin.target):
        return {key: Origin(value.get(key), hint)
                for key, hint in item_hints(origin.target, recorded).items()}
    return None


def _entries(now: dict[str, Any], origin: Origin) -> dict[str, Origin]:
    if not isinstance(origin.value, Mapping):
        return {}

    # JSON has turned the keys into strings.
    keys = now if len(now) == len(origin.value) else origin.value
    target = (Any, *typing.get_args(origin.target))[-1]
    return {key: Origin(item, target)
            for key, item in zip(keys, origin.value.values(), strict=True)}


def _was_only_omitted(recorded: Any, origin: Origin) -> bool:
    with contextlib.suppress(ValueError):
        return not any(differences(to_json(origin.value, object), recorded, origin))
    return False


def _of_objects(
    now: dict[str, Any], recorded: dict[str, Any], origin: Origin, path: str
) -> Iterator[Difference]:
    declared = _declared(origin, recorded)
    origins = _entries(now, origin) | (declared or {})

    for key in sorted(now.keys() | recorded.keys()):
        inner = f"{path}.{key}" if path else key
        if key in now and key in recorded:
            yield from differences(now[key], recorded[key], origins.get(key, Origin()), inner)
        elif now.get(key) is not None:
            if key not in (declared or ()):
                yield Difference(inner, now[key], ABSENT)
        elif recorded.get(key) is not None:
            is_excused = declared is not None and (
                key not in declared or _was_only_omitted(recorded[key], declared[key])
            )
            if not is_excused:
                yield Difference(inner, ABSENT, recorded[key])


def _is_same_set(now: list[Any], recorded: list[Any], items: Set[Any]) -> bool:
    """Pydantic writes a set in the order of its process, and a new field can change any order."""
    now, unmatched = sorted(now, key=json.dumps), sorted(recorded, key=json.dumps)
    origins = {type(item): Origin(item) for item in items}.values() or [Origin()]
    for item in now:
        for i, other in enumerate(unmatched):
            if any(not any(differences(item, other, origin)) for origin in origins):
                del unmatched[i]
                break
        else:
            return False
    return not unmatched


def _of_arrays(
    now: list[Any], recorded: list[Any], origin: Origin, path: str
) -> Iterator[Difference]:
    if isinstance(origin.value, Set):
        if not _is_same_set(now, recorded, origin.value):
            yield Difference(path, now, recorded)
        return

    is_ordered = isinstance(origin.value, Sequence) and len(origin.value) == len(now)
    targets = [each for each in typing.get_args(origin.target) if each is not ...] or [Any]
    for i, item in enumerate(origin.value if is_ordered else [None] * len(now)):
        inner = Origin(item, targets[min(i, len(targets) - 1)])
        yield from differences(now[i], recorded[i], inner, f"{path}[{i}]")


def differences(now: Any, recorded: Any, origin: Origin, path: str = "") -> Iterator[Difference]:
    """Yield the differences between two JSON values, by name. Null equals an absent member."""
    # This takes 1 for true. Open runs depend on that if their code has changed an int to a bool.
    if now == recorded:
        return

    origin = Origin(unwrapped(origin.value), bare(origin.target))
    if isinstance(now, dict) and isinstance(recorded, dict):
        yield from _of_objects(now, recorded, origin, path)
    elif isinstance(now, list) and isinstance(recorded, list) and len(now) == len(recorded):
        yield from _of_arrays(now, recorded, origin, path)
    else:
        yield Difference(path, now, recorded)


def excerpt(text: str, other: str) -> str:
    """Return the part of a text around its first difference from another."""
    pairs = enumerate(zip(text, other, strict=False))
    first = next((i for i, (mine, theirs) in pairs if mine != theirs), min(len(text), len(other)))
    start = max(first - _EXCERPT_CHARACTERS_MAX // 2, 0)
    end = start + _EXCERPT_CHARACTERS_MAX
    return f"{'...' * (start > 0)}{text[start:end]}{'...' * (len(text) > end)}"
