"""Rejects a value that its receiver would read as another class.

JSON has no classes, so the receiver takes them from its declared type. `Withdrawal(50)` then
becomes the `Deposit` of `Deposit | Withdrawal`, and an instance of a subclass becomes its base.

Only reading the value back shows that, and it costs as much as the conversion. Each type therefore
has a plan, which leads only to the places that declare a class. The value is read back only if one
of them has another class, or has a union whose choices no tag tells apart.
"""

import functools
import types
import typing
from collections.abc import Collection, Mapping
from typing import Any

from pawl._values.comparison import changes, class_of, is_own_class
from pawl._values.conversion import convert
from pawl._values.differences import bare
from pawl._values.encoding import CutText, to_json
from pawl._values.records import hints, is_record, is_typed_dict, item_hints, parts

_REMEDY = "declare a union of the classes, and give each a field of its own Literal type"


def _origin(target: Any) -> Any:
    return class_of(typing.get_origin(target) or target)


@functools.lru_cache(maxsize=4096)
def _declares_class(target: Any) -> bool:
    return any(is_own_class(_origin(part)) for part in parts(target))


@functools.lru_cache(maxsize=4096)
def _fields_with_classes(target: Any) -> list[tuple[str, Any]]:
    return [(name, hint) for name, hint in hints(target).items() if _declares_class(hint)]


def _tags(record: Any) -> dict[str, set[Any]]:
    return {name: set(typing.get_args(hint)) for name, hint in hints(record).items()
            if typing.get_origin(hint) is typing.Literal}


@functools.lru_cache(maxsize=4096)
def _tagged_choices(union: Any) -> dict[Any, Any]:
    """Return the choices by their class, or none unless one field tells all of them apart."""
    choices = [bare(each) for each in typing.get_args(union) if each is not types.NoneType]
    if not all(is_record(_origin(each)) for each in choices):
        return {}

    tags = [_tags(each) for each in choices]
    for name in set(tags[0]).intersection(*tags):
        values = [value for each in tags for value in each[name]]
        if len(values) == len(set(values)):
            return {_origin(each): each for each in choices}
    return {}


@functools.lru_cache(maxsize=4096)
def _layout(target: Any) -> tuple[Any, Any, tuple[Any, ...]]:
    inner = bare(target)
    return inner, _origin(inner), typing.get_args(inner)


def _has_only_leaves(items: Collection[Any], target: Any) -> bool:
    """Whether all items have the declared class, which declares no further class."""
    return (is_own_class(target) and not _fields_with_classes(target)
            and set(map(type, items)) == {target})


def may_change(value: Any, target: Any) -> bool:
    if value is None or not _declares_class(target):
        return False

    sent = class_of(type(value))
    target, kind, arguments = _layout(target)
    if kind is types.UnionType:
        choice = _tagged_choices(target).get(sent)
        return choice is None or may_change(value, choice)
    if is_typed_dict(target) and isinstance(value, Mapping):
        return any(may_change(value.get(key), hint)
                   for key, hint in item_hints(target, value).items())
    if is_own_class(kind):
        return sent is not kind or any(may_change(getattr(value, name, None), hint)
                                       for name, hint in _fields_with_classes(target))
    if isinstance(value, Mapping) and len(arguments) == 2:
        return any(may_change(key, arguments[0]) or may_change(item, arguments[1])
                   for key, item in value.items())
    if isinstance(value, Collection) and (len(arguments) == 1 or ... in arguments):
        return not _has_only_leaves(value, arguments[0]) and any(
            may_change(item, arguments[0]) for item in value)
    return True


def check_classes(value: Any, data: Any, target: Any) -> None:
    """Raise ValueError if `data`, the JSON of a value, would be read as another class."""
    if not may_change(value, target):
        return

    try:
        found = list(changes(value, convert(to_json(data), target, "value"), "value"))
    except Exception:
        return  # The receiver reports a value that it cannot convert.
    for change in found:
        if change.is_swap(target):
            raise ValueError(f"cannot be delivered: {change}; {_REMEDY}")


def to_checked_json(value: Any, target: Any, subject: str) -> Any:
    """Return a value as JSON for a receiver that declares `target`. Raises ValueError."""
    try:
        data = to_json(value, target)
        check_classes(value, data, target)
    except ValueError as error:
        kind = CutText if isinstance(error, CutText) else ValueError
        raise kind(f"{subject} {error}") from None
    return data
