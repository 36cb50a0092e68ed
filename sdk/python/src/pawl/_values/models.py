"""Lets Pydantic read what Pydantic wrote."""

import contextlib
import datetime
import decimal
import functools
import importlib
import types
import typing
from itertools import chain
from typing import Any

from pawl._values.encoding import write_data
from pawl._values.records import aliased, fields, hints, is_model, is_record, parts
from pawl._values.traits import is_closed, per_type

# Pydantic reads these differently from Python data: a float keeps its notation, as in 1E+16, and
# true is a duration.
_READ_DIFFERENTLY = {decimal.Decimal: float, datetime.timedelta: bool}


@functools.lru_cache(maxsize=1024)
def _needs_renaming(model: Any) -> bool:
    return any(
        getattr(part, "model_computed_fields", None)
        or any(field.written_key != field.read_key for field in fields(part))
        for part in parts(model) if is_model(part)
    )


def _renamed_members(value: dict[str, Any], model: Any) -> dict[str, Any]:
    members = dict(value)
    if model.model_config.get("extra") == "forbid":
        for name, info in model.model_computed_fields.items():
            members.pop(info.alias or name, None)

    read_keys = {field.read_key for field in fields(model)}
    for field in fields(model):
        key = field.read_key
        if key not in value and field.written_key not in read_keys:
            key = field.written_key
        if key in members:
            members[field.read_key] = _renamed(members.pop(key), hints(model)[field.name])
    return members


def _renamed(value: Any, target: Any) -> Any:
    """Return JSON with the members that models read, in place of their serialization aliases."""
    kind, arguments = typing.get_origin(target) or target, typing.get_args(target)
    if kind is typing.Annotated:
        return _renamed(value, arguments[0])
    if inner := aliased(target):
        return _renamed(value, inner)
    if kind is types.UnionType:
        return functools.reduce(_renamed, arguments, value)
    if getattr(kind, "__pydantic_root_model__", False):
        return _renamed(value, hints(kind)["root"])
    if is_model(kind):
        return _renamed_members(value, kind) if isinstance(value, dict) else value
    if isinstance(value, dict) and len(arguments) == 2:
        return {key: _renamed(item, arguments[1]) for key, item in value.items()}
    if isinstance(value, list) and arguments:
        is_fixed = kind is tuple and len(arguments) == len(value) and ... not in arguments
        return [_renamed(item, arguments[i if is_fixed else 0]) for i, item in enumerate(value)]
    return value


@per_type
def _reads_parsed_data(model: Any) -> bool:
    """Whether a model can be large, and has no rule that tells JSON from Python data."""
    kinds = [typing.get_origin(part) or part for part in parts(model)]
    return is_closed(model) and (list in kinds or dict in kinds) and all(
        is_model(kind) and not kind.model_config.get("strict") for kind in filter(is_record, kinds))


@per_type
def _may_be_read_differently(target: Any) -> bool:
    return any(part in _READ_DIFFERENTLY for part in parts(target))


def _is_read_differently(column: list[Any], target: Any) -> bool:
    """Examine the values of one place in a closed type."""
    if not (column and _may_be_read_differently(target)):
        return False
    if target in _READ_DIFFERENTLY:
        return _READ_DIFFERENTLY[target] in set(map(type, column))
    if inner := aliased(target):
        return _is_read_differently(column, inner)

    kind, arguments = typing.get_origin(target), typing.get_args(target)
    if kind is types.UnionType:
        return any(_is_read_differently(column, each) for each in arguments)
    containers = [part for part in column if type(part) is (kind or dict)]
    if kind:
        items = chain.from_iterable(containers if kind is list else map(dict.values, containers))
        return _is_read_differently(list(items), arguments[-1])
    return any(_is_read_differently([part.get(key) for part in containers], hint)
               for field in fields(target)
               if _may_be_read_differently(hint := hints(target)[field.name])
               for key in {field.name, field.read_key})


def to_model(value: Any, model: Any) -> Any:
    if _reads_parsed_data(model) and not _is_read_differently([value], model):
        with contextlib.suppress(ValueError):  # JSON may still fit, and decides the message.
            return model.__pydantic_validator__.validate_python(value)

    readable = _renamed(value, model) if _needs_renaming(model) else value
    return model.model_validate_json(write_data(readable))


def is_pydantic_type(target: Any) -> bool:
    """Whether a type that is no model needs Pydantic, as `HttpUrl` and a discriminator do."""
    if typing.get_origin(target) is typing.Annotated:
        return any(type(each).__module__.startswith(("pydantic", "annotated_types"))
                   for each in target.__metadata__)
    return hasattr(target, "__get_pydantic_core_schema__")


@functools.lru_cache(maxsize=1024)
def _adapter(target: Any) -> Any:
    return importlib.import_module("pydantic").TypeAdapter(target)


def to_pydantic_type(value: Any, target: Any) -> Any:
    return _adapter(target).validate_json(write_data(_renamed(value, target)))
