"""Reads JSON as the type that a program declares."""

import base64
import collections
import contextlib
import dataclasses
import datetime
import decimal
import enum
import functools
import json
import logging
import operator
import re
import reprlib
import types
import typing
import uuid
from collections import abc
from collections.abc import Callable
from typing import Any

from pawl._shapes import as_integer, check_record
from pawl._values.encoding import to_json
from pawl._values.models import is_pydantic_type, to_model, to_pydantic_type
from pawl._values.records import (
    Field,
    aliased,
    extra_items,
    fields,
    hints,
    is_model,
    is_named_tuple,
    is_record,
    is_typed_dict,
    is_unresolved,
    parts,
)
from pawl._values.traits import per_type

_DURATION = re.compile(
    r"(-?)P(?=.)(?:(\d+)Y)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?"
)
_DURATION_SECONDS = (365 * 86400, 7 * 86400, 86400, 3600, 60, 1)


def _to_duration(text: str) -> datetime.timedelta:
    if match := _DURATION.fullmatch(text):
        pairs = zip(match.groups("0")[1:], _DURATION_SECONDS, strict=True)
        seconds = sum(decimal.Decimal(count) * unit for count, unit in pairs)
    else:
        seconds = decimal.Decimal(text)
    duration = datetime.timedelta(microseconds=round(seconds * 1_000_000))
    return -duration if match and match[1] else duration


_SCALARS = (str, int, float, bool, types.NoneType)
_FROM_STRING: dict[Any, Any] = {
    datetime.datetime: datetime.datetime.fromisoformat,
    datetime.date: datetime.date.fromisoformat,
    datetime.time: datetime.time.fromisoformat,
    datetime.timedelta: _to_duration,
    decimal.Decimal: decimal.Decimal,
    uuid.UUID: uuid.UUID,
}
_FROM_ARRAY: dict[Any, Any] = {
    list: list, tuple: tuple, set: set, frozenset: frozenset, collections.deque: collections.deque,
    abc.Sequence: list, abc.MutableSequence: list, abc.Collection: list, abc.Iterable: list,
    abc.Set: set, abc.MutableSet: set,
}
_FROM_OBJECT: dict[Any, Any] = {
    dict: dict, frozendict: frozendict, abc.Mapping: dict, abc.MutableMapping: dict,
    collections.OrderedDict: collections.OrderedDict,
}
_COLUMN_ITEMS_MIN = 8
_PLAIN = (*_SCALARS, Any, object, list, dict, typing.Literal, types.UnionType)


def _name(target: Any) -> str:
    return target.__name__ if isinstance(target, type) else str(target)


def unsupported(target: Any) -> str | None:
    """Return the name of a type within `target` to which `convert` cannot convert."""
    known = (*_PLAIN, *_FROM_STRING, *_FROM_ARRAY, *_FROM_OBJECT, bytes, bytearray,
             typing.Annotated)
    for part in parts(target, enters_models=False):
        kind = typing.get_origin(part) or part
        if not (kind in known or is_record(kind) or is_named_tuple(kind) or aliased(part)
                or typing.is_typeddict(kind) or isinstance(kind, enum.EnumType)
                or is_pydantic_type(part)):
            return _name(part)
    return None


@functools.lru_cache(maxsize=1024)
def _converted_items(typed_dict: Any) -> tuple[dict[str, Any], Any]:
    """Return the types to which a TypedDict's named members and its other items are converted.

    Only the types that JSON lacks are converted, so the others are not checked.
    """
    def is_plain(part: Any) -> bool:
        return ((typing.get_origin(part) or part) in _PLAIN or is_typed_dict(part)
                or is_unresolved(part))

    def target_of(hint: Any) -> Any:
        is_converted = hint and not (all(map(is_plain, parts(hint))) or unsupported(hint))
        return hint if is_converted else Any

    named = {name: target_of(hint) for name, hint in hints(typed_dict).items()}
    return named, target_of(extra_items(typed_dict))


def _count_missing(value: Any, other: Any) -> int:
    """Return the number of parts of a JSON value that `other` lacks, or has with another type."""
    if isinstance(value, dict) and isinstance(other, dict):
        return sum(_count_missing(item, other[key]) if key in other else 1
                   for key, item in value.items())
    if isinstance(value, list) and isinstance(other, list):
        return sum(map(_count_missing, value, other, strict=False))
    return int(isinstance(value, str) != isinstance(other, str))


def _misfit(value: Any, result: Any, choice: Any) -> tuple[int, int]:
    """Return how many members a choice of a union has dropped, and how many it has added."""
    if is_typed_dict(choice):
        required = (typing.get_origin(choice) or choice).__required_keys__
        unknown = () if extra_items(choice) else value.keys() - hints(choice).keys()
        return len(unknown), len(required - value.keys())
    if isinstance(result, datetime.datetime):
        return 0, int(len(str(value)) <= len("2030-01-31"))  # It has added the time of day.
    try:
        written = to_json(result, choice)
    except ValueError:
        return 0, 0
    return _count_missing(value, written), _count_missing(written, value)


@functools.lru_cache(maxsize=1024)
def _warn_of_tie(first: str, second: str) -> None:
    logging.getLogger("pawl").warning(
        "a value fits both %s and %s, and is read as %s; give each class a field of its own "
        "Literal type", first, second, first,
    )


def _mismatch(value: Any, target: Any, path: str) -> ValueError:
    return ValueError(f"{path} must be {_name(target)}, not {reprlib.repr(value)}")


def convert(value: Any, target: Any, path: str) -> Any:
    """Return a JSON value as a `target`, ignoring members that a dataclass does not declare.

    Raises ValueError, naming `path`, if the value does not match, and TypeError if `target` is not
    a supported type.
    """
    if target is Any or target is object or type(value) is target:
        return value
    if type(target) is type:  # The most frequent types come before the general analysis.
        if type(value) is dict and _final_plan(target):
            return _to_dataclass(value, target, path)
        if type(value) is str and target in _FROM_STRING:
            try:
                return _FROM_STRING[target](value)
            except (ValueError, ArithmeticError):
                raise _mismatch(value, target, path) from None
    if is_model(target):
        return to_model(value, target)

    kind, arguments = typing.get_origin(target) or target, typing.get_args(target)
    if kind is types.UnionType:
        return _to_union(value, arguments, path)
    if inner := aliased(target):
        return convert(value, inner, path)
    if dataclasses.is_dataclass(kind):
        if isinstance(value, dict):
            return _to_dataclass(value, target, path)
    elif typing.is_typeddict(kind):
        return _to_typed_dict(convert(value, dict, path), target, path)
    elif kind in _FROM_OBJECT:
        if isinstance(value, dict):
            return _FROM_OBJECT[kind](_to_dict(value, arguments, path))
    elif kind in _FROM_ARRAY:
        if isinstance(value, list):
            return _FROM_ARRAY[kind](_to_items(value, kind, arguments, path))
    elif is_named_tuple(kind):
        if isinstance(value, list):
            return _to_named_tuple(value, target, path)
    elif kind is typing.Literal:
        for choice in arguments:
            if isinstance(choice, enum.Enum) and choice.value == value:
                return choice
        if value in arguments:
            return value
    elif kind in _FROM_STRING or isinstance(kind, enum.EnumType):
        with contextlib.suppress(ValueError, ArithmeticError):
            return _FROM_STRING[kind](str(value)) if kind in _FROM_STRING else kind(value)
    elif kind in (bytes, bytearray):
        try:
            return kind(base64.b64decode(value, validate=True))
        except (TypeError, ValueError):
            raise ValueError(f"{path} must be base64, not {reprlib.repr(value)}") from None
    elif kind is float and type(value) is int:
        return float(value)
    elif kind is int and type(value) is float and value.is_integer():
        return as_integer(value)
    elif is_pydantic_type(target):
        return to_pydantic_type(value, target)
    elif kind is typing.Annotated:
        return convert(value, arguments[0], path)
    elif isinstance(target, typing.ForwardRef):
        raise TypeError(f"cannot convert {path}; import {target.__forward_arg__} at run time")
    elif kind not in _SCALARS:
        raise TypeError(f"cannot convert {path} to {target!r}; use a Pydantic model")
    raise _mismatch(value, target, path)


def _to_union(value: Any, choices: tuple[Any, ...], path: str) -> Any:
    """Return the value as the choice that fits it best, or as the first of several."""
    errors: list[str] = []
    fits: list[tuple[Any, Any]] = []
    for choice in choices:
        if choice is types.NoneType and value is not None:
            continue
        try:
            fits.append((convert(value, choice, path), choice))
        except Exception as error:
            if not (fits or isinstance(error, ValueError)):
                raise
            errors.append(str(error))
    if not fits:
        raise ValueError(", or ".join(errors))
    if len(fits) == 1:
        return fits[0][0]

    misfits = [_misfit(value, *fit) for fit in fits]
    if any(type(result) is dict and not is_typed_dict(choice) for result, choice in fits):
        misfits = [(dropped, 0) for dropped, _ in misfits]  # A class may still use defaults.
    best = [fit[0] for fit, each in zip(fits, misfits, strict=True) if each == min(misfits)]
    if len(best) > 1 and is_record(type(best[0])) and is_record(type(best[1])):
        _warn_of_tie(type(best[0]).__name__, type(best[1]).__name__)
    return best[0]


class _Member(typing.NamedTuple):
    """How one field of a dataclass is read. `convert` would decide that again for each value."""

    name: str
    unchanged: frozenset[Any]
    """The JSON types that need no conversion."""
    parse: Callable[[str], Any] | None
    """Converts a string. If it fails, `convert` names the problem."""
    hint: Any
    field: Field


def _member(field: Field, hint: Any) -> _Member:
    choices = typing.get_args(hint) if typing.get_origin(hint) is types.UnionType else ()
    if len(choices) != 2 or types.NoneType not in choices:
        choices = (hint,)

    classes = [each for each in choices if isinstance(each, type) and field.is_argument]
    unchanged = frozenset(each for each in classes if each in _SCALARS)
    parsers = (each if isinstance(each, enum.EnumType) else _FROM_STRING.get(each)
               for each in classes)
    return _Member(field.name, unchanged, next((each for each in parsers if each), None), hint,
                   field)


def _plan(target: Any) -> list[tuple[Any, ...]]:
    # The interpreter unpacks a plain tuple faster.
    return [tuple(_member(field, hints(target)[field.name]))
            for field in fields(typing.get_origin(target) or target)]


@per_type
def _final_plan(target: Any) -> list[tuple[Any, ...]] | None:
    """Return None unless the type is a dataclass whose annotations are all resolved."""
    is_final = (dataclasses.is_dataclass(target) and not is_model(target)
                and not any(map(is_unresolved, hints(target).values())))
    return _plan(target) if is_final else None


def _to_dataclass(value: dict[str, Any], target: Any, path: str) -> Any:
    kind = target if type(target) is type else typing.get_origin(target) or target
    arguments: dict[str, Any] = {}
    generated: dict[str, Any] = {}
    for name, unchanged, parse, hint, field in _final_plan(target) or _plan(target):
        if name not in value:
            if field.is_required:
                raise ValueError(f"{path}.{name} is missing")
        elif type(item := value[name]) in unchanged:
            arguments[name] = item
        elif parse and type(item) is str:
            try:
                arguments[name] = parse(item)
            except (ValueError, ArithmeticError):
                arguments[name] = convert(item, hint, f"{path}.{name}")
        elif field.is_argument:
            arguments[name] = convert(item, hint, f"{path}.{name}")
        elif field.has_factory and not unsupported(hint):
            generated[name] = convert(item, hint, f"{path}.{name}")

    result = kind(**arguments)
    for name, member in generated.items():  # The constructor has generated another value.
        object.__setattr__(result, name, member)
    return result


@per_type
def _positional_plan(target: Any) -> list[_Member] | None:
    """Return the plan of a dataclass whose constructor takes exactly its fields, by position."""
    plan, code = _final_plan(target), getattr(target.__init__, "__code__", None)
    if not (plan and code and target.__new__ is object.__new__):
        return None
    names = [field.name if field.is_argument else None for field in fields(target)]
    is_exact = names == list(code.co_varnames[1:code.co_argcount])
    return list(map(_Member._make, plan)) if is_exact else None


def _to_column(items: list[Any], member: _Member, path: str) -> list[Any]:
    """Convert one field of all dataclasses in the list at `path`."""
    kinds, parse = set(map(type, items)), member.parse
    if kinds <= member.unchanged:
        return items
    if parse and kinds - member.unchanged == {str}:
        with contextlib.suppress(ValueError, ArithmeticError):
            return [item if item is None else parse(item) for item in items]
    return [convert(item, member.hint, f"{path}[{i}].{member.name}")
            for i, item in enumerate(items)]


def _to_dataclasses(value: list[Any], target: Any, path: str) -> list[Any] | None:
    """Convert a long list field by field, which is faster. Return None if it is irregular."""
    plan = len(value) >= _COLUMN_ITEMS_MIN and type(target) is type and _positional_plan(target)
    if not plan or set(map(type, value)) != {dict}:
        return None
    try:
        columns = [list(map(operator.itemgetter(member.name), value)) for member in plan]
    except KeyError:
        return None

    columns = [_to_column(*pair, path) for pair in zip(columns, plan, strict=True)]
    return [target(*row) for row in zip(*columns, strict=True)]


def _to_typed_dict(value: dict[str, Any], target: Any, path: str) -> dict[str, Any]:
    result = check_record(value, target, path)
    named, extra = _converted_items(target)
    for name, item in result.items():
        if item is not None and (hint := named.get(name, extra)) is not Any:
            result[name] = convert(item, hint, f"{path}.{name}")
    return result


def _to_named_tuple(value: list[Any], target: Any, path: str) -> Any:
    kind, members = typing.get_origin(target) or target, hints(target)
    names = kind._fields
    if not len(names) - len(kind._field_defaults) <= len(value) <= len(names):
        raise ValueError(f"{path} must have {len(names)} items, not {len(value)}")
    return kind(*(convert(item, members.get(name, Any), f"{path}.{name}")
                  for name, item in zip(names, value, strict=False)))


def _to_key(key: str, target: Any, path: str) -> Any:
    """JSON writes a number or a boolean as a string if it is a key."""
    try:
        return convert(key, target, path)
    except ValueError:
        with contextlib.suppress(ValueError):
            return convert(json.loads(key), target, path)
        raise


def _to_dict(value: dict[str, Any], arguments: tuple[Any, ...], path: str) -> Any:
    key_type, item_type = arguments or (Any, Any)
    return {
        _to_key(key, key_type, f"a key of {path}"):
            convert(item, item_type, f"{path}.{key}")
        for key, item in value.items()
    }


def _to_items(
    value: list[Any], kind: Any, arguments: tuple[Any, ...], path: str
) -> list[Any]:
    if kind is not tuple or not arguments or arguments[-1] is ...:
        if arguments and (records := _to_dataclasses(value, arguments[0], path)):
            return records
        arguments = (arguments or (Any,))[:1] * len(value)
    if len(arguments) != len(value):
        raise ValueError(f"{path} must have {len(arguments)} items, not {len(value)}")
    return [convert(item, arguments[i], f"{path}[{i}]") for i, item in enumerate(value)]
