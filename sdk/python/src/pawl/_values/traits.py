"""What a declared type rules out.

A check that walks a value costs more than its conversion. Each trait is therefore decided once for
a type, and a check skips the parts whose type cannot fail it. A type that is not known to be
harmless has no trait, and gets the whole check.
"""

import datetime
import decimal
import enum
import functools
import types
import typing
import uuid
from collections.abc import Callable
from typing import Any

from pawl._values.records import aliased, fields, hints, is_model, is_record, is_unresolved, parts

_RESTORED = (str, int, float, bool, types.NoneType, bytes, decimal.Decimal, uuid.UUID,
             datetime.date, datetime.timedelta, typing.Literal)
_DECORATORS = ("validators", "field_validators", "root_validators", "model_validators",
               "field_serializers", "model_serializers", "computed_fields")
_MODEL_METHODS = {"model_dump", "model_validate_json", "__get_pydantic_core_schema__"}
_HARMLESS_SETTINGS = {
    "alias_generator", "extra", "from_attributes", "frozen", "json_schema_extra",
    "populate_by_name", "strict", "title", "validate_assignment", "validate_by_alias",
    "validate_by_name",
}


def per_type[Result](decide: Callable[[Any], Result]) -> Callable[[Any], Result]:
    return functools.lru_cache(maxsize=4096)(decide)


def _runs_own_code(model: Any) -> bool:
    own_classes = (each for each in model.__mro__ if not each.__module__.startswith("pydantic."))
    return bool(
        any(getattr(model.__pydantic_decorators__, name) for name in _DECORATORS)
        or model.__pydantic_custom_init__
        or model.__pydantic_post_init__  # Private attributes have one too.
        or any(_MODEL_METHODS & vars(each).keys() for each in own_classes)
    )


def _is_plain_field(info: Any) -> bool:
    only_checks = all(type(each).__module__ == "annotated_types" for each in info.metadata)
    return only_checks and not info.exclude and not getattr(info, "exclude_if", None)


@per_type
def is_plain_record(kind: Any) -> bool:
    """Whether a class is a record that writes each field, and reads it back, by its type alone."""
    if not is_record(kind) or not all(field.is_argument for field in fields(kind)):
        return False
    if any(map(is_unresolved, hints(kind).values())):
        return False
    if not is_model(kind):
        return not hasattr(kind, "__post_init__") and not hasattr(kind, "__pydantic_validator__")
    if not getattr(kind, "__pydantic_complete__", False) or kind.__pydantic_root_model__:
        return False

    settings = kind.model_config
    return (
        settings.keys() <= _HARMLESS_SETTINGS
        and settings.get("extra") != "allow"
        and not _runs_own_code(kind)
        and all(map(_is_plain_field, kind.model_fields.values()))
        and all(field.written_key == field.read_key for field in fields(kind))
    )


def _is_restored(part: Any) -> bool:
    kind, arguments = typing.get_origin(part) or part, typing.get_args(part)
    if kind is types.UnionType:
        return len(arguments) == 2 and types.NoneType in arguments
    if kind in (list, dict):
        return bool(arguments)
    if is_record(kind):
        return is_plain_record(kind)
    return kind in _RESTORED or isinstance(kind, enum.EnumType) or bool(aliased(part))


@per_type
def is_restored(target: Any) -> bool:
    """Whether every value of a type arrives as it was sent, so that none needs a comparison."""
    return all(map(_is_restored, parts(target)))


@per_type
def is_closed(target: Any) -> bool:
    """Whether a type states all that it holds, so that it hides no secret and no untyped NaN.

    The conversion to such a type also shares no list or dict with its JSON.
    """
    return all(part is datetime.datetime or _is_restored(part) for part in parts(target))


@per_type
def writes_own_json(kind: Any) -> bool:
    """Whether Pydantic's JSON of a class needs no check. It would write a NaN as null."""
    return is_model(kind) and is_closed(kind) and float not in parts(kind)


@per_type
def may_generate(target: Any) -> bool:
    """Whether reading a value can call the default factory of a field."""
    records = filter(is_record, (typing.get_origin(part) or part for part in parts(target)))
    return not is_closed(target) or any(
        field.has_factory for record in records for field in fields(record))
