"""Sets that have the same order in every process. Python seeds its hashes at each start."""

import collections
import functools
import typing
from collections import abc
from collections.abc import Callable, Iterator
from typing import Any

from pawl._values.encoding import stable_text, to_json
from pawl._values.records import fields, is_named_tuple, is_record, parts

_SET_TYPES = (set, frozenset, abc.Set, abc.MutableSet)
_DERIVING_METHODS = (
    "copy", "difference", "intersection", "symmetric_difference", "union",
    "__and__", "__or__", "__sub__", "__xor__", "__rand__", "__ror__", "__rsub__", "__rxor__",
)


def _rank(item: Any) -> tuple[int, Any]:
    """Open runs depend on this order."""
    if isinstance(item, int | float):
        return 0, item
    if isinstance(item, str):
        return 1, item

    try:
        return 2, stable_text(to_json(item, object))
    except ValueError:  # The function has added this item itself.
        return 3, repr(item)


class SortedSet(set[Any]):
    def __iter__(self) -> Iterator[Any]:
        return iter(sorted(super().__iter__(), key=_rank))

    def __repr__(self) -> str:
        return f"{{{', '.join(map(repr, self))}}}" if self else "set()"

    def pop(self) -> Any:
        if not self:
            raise KeyError("pop from an empty set")
        first = min(super().__iter__(), key=_rank)
        self.remove(first)
        return first


class SortedFrozenSet(frozenset[Any]):
    def __iter__(self) -> Iterator[Any]:
        return iter(sorted(super().__iter__(), key=_rank))

    def __repr__(self) -> str:
        return f"frozenset({SortedSet(self) or ''})"


def _keeping_order(method: Callable[..., Any]) -> Callable[..., Any]:
    def derive(*sets: Any) -> Any:
        result = method(*sets)
        if result is NotImplemented:
            return result
        return SortedSet(result) if isinstance(result, set) else SortedFrozenSet(result)

    return derive


# The built-in methods return plain sets, also for a subclass.
for _kind in (SortedSet, SortedFrozenSet):
    for _name in _DERIVING_METHODS:
        setattr(_kind, _name, _keeping_order(getattr(_kind, _name)))


@functools.lru_cache(maxsize=1024)
def has_sets(target: Any) -> bool:
    return any((typing.get_origin(part) or part) in _SET_TYPES for part in parts(target))


def with_sorted_sets(value: Any) -> Any:
    """Replace the sets within a newly converted value. Records and dicts change in place."""
    kind: Any = type(value)
    if kind in (set, frozenset):
        return (SortedSet if kind is set else SortedFrozenSet)(map(with_sorted_sets, value))
    if kind in (list, tuple):
        return kind(map(with_sorted_sets, value))
    if kind is collections.deque:
        return kind(map(with_sorted_sets, value), value.maxlen)
    if kind is frozendict:
        return kind({key: with_sorted_sets(item) for key, item in value.items()})
    if is_named_tuple(kind):
        return kind._make(map(with_sorted_sets, value))

    if isinstance(value, dict):
        for key, item in value.items():
            value[key] = with_sorted_sets(item)
    elif is_record(kind):
        for field in fields(kind):
            # The constructor has computed any other field, which can refer back to its record.
            if field.is_argument or field.has_factory:
                object.__setattr__(value, field.name, with_sorted_sets(getattr(value, field.name)))
    return value
