"""Writes Python values as JSON, and parses JSON.

msgspec is several times faster than `json`, but has other rules: it writes a NaN as null, a set in
any order, and UTC as Z. It therefore writes only plain data, and `json` decides the rare cases.
"""

import base64
import collections
import contextlib
import dataclasses
import datetime
import decimal
import enum
import functools
import itertools
import json
import logging
import math
import operator
import re
import uuid
from collections.abc import Collection, Mapping, Set
from typing import Any

import msgspec

from pawl._values.columns import DEPTH_MAX, Column, with_replacements
from pawl._values.losses import SECRET_REMEDY, masked_secrets
from pawl._values.traits import is_closed, per_type, writes_own_json

_INTEGERS = range(-(2**63), 2**64)
# Together, these find 19 digits in a row several times faster than a regular expression.
_DIGITS_TO_ZEROS = bytes.maketrans(b"123456789", b"0" * 9)
_LONG_NUMBER = b"0" * 19
_NOT_FINITE = "JSON has no NaN or infinity"
_KNOWN_TO_JSON = (float, list, tuple, dict, frozendict)  # also their subclasses
_REPLACEMENT_CHARACTER = "\ufffd".encode()
_CUT = "cannot be serialised: a string contains a lone surrogate"
_SURROGATE = re.compile("[\ud800-\udfff]")


class CutText(ValueError):
    """A string has half of a character."""


@dataclasses.dataclass(slots=True)
class Written:
    """A value as checked JSON. Within another value, `encode` inserts its text."""

    text: bytes
    is_plain: bool


def _check_nulls(dumped: Any, original: Any) -> None:
    """Pydantic dumps NaN and infinity as null if their field has no type."""
    if dumped is None and isinstance(original, float) and not math.isfinite(original):
        raise ValueError(_NOT_FINITE)
    if isinstance(dumped, dict) and isinstance(original, dict):
        dumped, original = list(dumped.values()), list(original.values())
    if isinstance(dumped, list) and isinstance(original, Collection):
        for pair in zip(dumped, original, strict=False):
            _check_nulls(*pair)


@functools.lru_cache(maxsize=1024)
def _warn_of_mask(path: str) -> None:
    logging.getLogger("pawl").warning("the secret %s is sent as asterisks; %s", path, SECRET_REMEDY)


@per_type
def _dataclass_members(kind: Any) -> tuple[str, ...]:
    is_dataclass = dataclasses.is_dataclass(kind) and not hasattr(kind, "model_dump")
    return tuple(field.name for field in dataclasses.fields(kind)) if is_dataclass else ()


def _replacement(value: Any) -> Any:
    if type(value) is decimal.Decimal:
        return str(value)
    if names := _dataclass_members(type(value)):
        return {name: getattr(value, name) for name in names}
    if hasattr(value, "model_dump"):
        if is_closed(type(value)):
            with contextlib.suppress(ValueError):  # An assignment has put another type in a field.
                return value.model_dump(mode="json", by_alias=True, warnings="error")
        dumped = value.model_dump(mode="json", by_alias=True)
        with contextlib.suppress(TypeError):  # A set of models can be dumped only as JSON.
            _check_nulls(dumped, value.model_dump(by_alias=True, warnings=False))
        for path in masked_secrets(value, dumped, type(value).__name__):
            _warn_of_mask(path)
        return dumped
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, enum.Enum):
        return value.value
    if isinstance(value, datetime.date):
        return value.isoformat()
    if isinstance(value, decimal.Decimal | uuid.UUID):
        return str(value)
    if isinstance(value, bytes | bytearray | memoryview):
        return base64.b64encode(bytes(value)).decode()
    raise TypeError(f"JSON has no value of type {type(value).__name__}")


def _check_integer(digits: str) -> None:
    if int(digits) not in _INTEGERS:
        raise ValueError(f"the integer {digits} does not fit into 64 bits; send it as a string")


def _check_integers(text: bytes) -> None:
    if _LONG_NUMBER in text.translate(_DIGITS_TO_ZEROS):
        json.loads(text, parse_int=_check_integer)


_encode = json.JSONEncoder(
    ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_replacement
).encode
_parse = msgspec.json.Decoder().decode
write_data = msgspec.json.Encoder().encode
"""Writes JSON data that needs none of the checks of `encode`, such as data that has arrived."""


def parse(text: bytes | bytearray) -> Any:
    """Like `json.loads`."""
    try:
        return _parse(text)
    except ValueError:  # A lone surrogate, for example, must not spoil a whole poll.
        return json.loads(text)


def stable_text(data: Any) -> bytes:
    """Return JSON data in a notation that no release changes. That of `encode` can change."""
    return _encode(data).encode()


def _replacements(column: Column, depth: int) -> Column:
    kind = type(column[0])
    if kind is decimal.Decimal:
        return list(map(str, column))
    if kind is Written:
        return [msgspec.Raw(part.text) for part in column]
    if issubclass(kind, str | int):
        return list(map(str.__str__ if issubclass(kind, str) else int.__int__, column))
    if kind is tuple and depth < DEPTH_MAX:
        return with_replacements(list(map(list, column)), _replacements, depth)
    if issubclass(kind, _KNOWN_TO_JSON) or depth >= DEPTH_MAX:
        return [msgspec.Raw(_encode(part).encode()) for part in column]

    if names := _dataclass_members(kind):
        members = (list(map(operator.attrgetter(name), column)) for name in names)
        rows = zip(*[with_replacements(each, _replacements, depth + 1) for each in members],
                   strict=True)
        return list(map(dict, map(zip, itertools.repeat(names), rows, strict=False)))
    return with_replacements([_replacement(part) for part in column], _replacements, depth + 1)


def _text(value: Any) -> bytes:
    if writes_own_json(type(value)):
        with contextlib.suppress(ValueError):  # The general way then finds the reason.
            text: bytes = value.__pydantic_serializer__.to_json(value, by_alias=True,
                                                                warnings="error")
            return text
    return write_data(with_replacements([value], _replacements)[0])


def _has_cut_key(value: Any, is_key: bool = False) -> bool:
    if isinstance(value, str):
        return is_key and bool(_SURROGATE.search(value))
    if hasattr(value, "model_dump"):
        try:
            value = value.model_dump(warnings=False)
        except TypeError:  # A set of models can be dumped only as JSON.
            value = dict(value)
    elif _dataclass_members(type(value)):
        value = _replacement(value)

    if isinstance(value, Mapping):
        return any(_has_cut_key(key, True) or _has_cut_key(item) for key, item in value.items())
    return isinstance(value, list | tuple | collections.deque | Set) and any(
        _has_cut_key(item, is_key) for item in value)


def _with_intact_keys(text: bytes, value: Any) -> bytes:
    """Pydantic rejects a lone surrogate, except in a key, where it writes U+FFFD instead."""
    # The search for one byte is many times faster, and fails in most texts.
    if _REPLACEMENT_CHARACTER[0] in text and _REPLACEMENT_CHARACTER in text and _has_cut_key(value):
        raise CutText(_CUT)
    return text


def encode(value: Any) -> bytes:
    """Return `value` as JSON. Raises ValueError if pawl could not store it unchanged."""
    try:
        text = _with_intact_keys(_text(value), value)
        _check_integers(text)
        return text
    except (UnicodeEncodeError, CutText):
        raise CutText(_CUT) from None
    except (TypeError, ValueError, RecursionError) as error:
        reason = str(error)
        if reason.startswith("Out of range float"):
            reason = _NOT_FINITE
    raise ValueError(f"cannot be serialised: {reason}")


def repair_text(text: str) -> str:
    """Join the halves of each surrogate pair, and replace a lone one with U+FFFD."""
    return text.encode("utf-16-le", "surrogatepass").decode("utf-16-le", "replace")


def repaired(value: Any) -> Any:
    """Return a value that is only displayed as JSON data, with `repair_text` applied."""
    return json.loads(repair_text(_encode(_flattened(value))))


def _duration(value: datetime.timedelta) -> str:
    """Return an ISO 8601 duration, which definitions and Pydantic also read."""
    size = abs(value)
    seconds = f"{size.seconds}.{size.microseconds:06}".rstrip("0").removesuffix(".")
    return f"{'-' * (value.days < 0)}P{size.days}DT{seconds}S"


def _flattened(value: Any) -> Any:
    """Return a value without the sets, durations and keys that `encode` rejects."""
    if value is None or isinstance(value, str | int | float):
        return value
    if isinstance(value, Mapping):
        return {_flattened(key): _flattened(item) for key, item in value.items()}
    if isinstance(value, list | tuple | collections.deque):
        return [_flattened(item) for item in value]
    if isinstance(value, Set):
        return sorted(map(_flattened, value), key=_encode)  # A set's order differs by process.
    if isinstance(value, datetime.timedelta):
        return _duration(value)
    if isinstance(value, datetime.time):
        return value.isoformat()
    return _flattened(_replacement(value))


class NotPlain(Exception):
    """JSON could change or reject a part of a value."""


def _reject(_column: Column, _depth: int) -> Column:
    raise NotPlain


def is_plain(value: Any) -> bool:
    """Whether a value arrives as it is without a declared type, provided that `encode` takes it."""
    try:
        with_replacements([value], _reject)
    except NotPlain:
        return False
    return True


def _plain_text(value: Any) -> bytes:
    with_replacements([value], _reject)
    try:
        _check_integers(text := write_data(value))
    except ValueError:
        raise NotPlain from None
    return text


def plain_copy(value: Any) -> Any:
    """Copy JSON data, and share only its strings. Raises NotPlain."""
    _plain_text(value)
    return msgspec.to_builtins(value)


def to_text(value: Any, target: Any) -> bytes:
    """Like `encode`, for a receiver that declares `target`.

    Sets, durations and times of day need such a type, because nothing else could restore them.
    """
    try:
        return encode(value)
    except ValueError:
        if target is Any:
            raise

    try:
        flat = _flattened(value)
    except UnicodeEncodeError:
        raise CutText(_CUT) from None
    except (TypeError, ValueError, RecursionError) as error:
        raise ValueError(f"cannot be serialised: {error}") from None
    return _with_intact_keys(encode(flat), value)


def written(value: Any, target: Any) -> Written:
    """Raises ValueError as `to_text`."""
    try:
        return Written(_plain_text(value), is_plain=True)
    except NotPlain:
        pass
    return Written(to_text(value, target), is_plain=False)


def to_json(value: Any, target: Any = Any) -> Any:
    """Return a value as JSON data that shares nothing with it. Raises ValueError as `to_text`."""
    try:
        return plain_copy(value)
    except NotPlain:
        pass
    return parse(to_text(value, target))
