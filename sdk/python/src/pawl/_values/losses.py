"""Finds what Pydantic leaves out of JSON: secrets and excluded fields. No text has a value."""

import importlib
import typing
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from pawl._values.records import aliased, fields, hints, is_model, is_record, unwrapped

SECRET_REMEDY = "pass the name of the secret, and look it up in the step that needs it"
_MASK = "**********"


def _is_secret(kind: Any) -> bool:
    return hasattr(kind, "get_secret_value")


def has_mask(text: bytes) -> bool:
    """Whether JSON may have asterisks in place of a secret."""
    return _MASK.encode() in text


def masked_secrets(value: Any, written: Any, path: str) -> Iterator[str]:
    """Yield the paths of the secrets within `value` for which its JSON has only asterisks."""
    # Few values have any, and a walk through each would take a twelfth of a worker's time.
    if _MASK in repr(written):
        yield from _masked(value, written, path)


def _masked(value: Any, written: Any, path: str) -> Iterator[str]:
    value = unwrapped(value)
    if isinstance(written, str):
        if written == _MASK and _is_secret(type(value)):
            yield path
    elif isinstance(written, dict) and is_record(type(value)):
        for field in fields(type(value)):
            yield from _masked(getattr(value, field.name, None),
                               written.get(field.written_key), f"{path}.{field.name}")
    elif isinstance(written, dict) and isinstance(value, Mapping):
        yield from _masked(value.values(), list(written.values()), path)
    elif isinstance(written, list) and isinstance(value, Collection):
        for item, written_item in zip(value, written, strict=False):
            yield from _masked(item, written_item, f"{path}[]")


def _changes_schema(annotation: object) -> bool:
    return hasattr(annotation, "__get_pydantic_core_schema__")


def _accepts_mask(secret: Any) -> bool:
    """Whether asterisks are a value of the type, as they are of `SecretStr`."""
    try:
        importlib.import_module("pydantic").TypeAdapter(secret).validate_python(_MASK)
    except (ValueError, TypeError):
        return False
    return True


def _lost_fields(model: Any, path: str, outer: tuple[Any, ...]) -> Iterator[str]:
    """A serializer of the user's, as one that encrypts, may keep a secret."""
    decorators = model.__pydantic_decorators__
    if decorators.model_serializers or model.model_config.get("json_encoders"):
        return
    serialized = {name for each in decorators.field_serializers.values()
                  for name in each.info.fields}

    for name, info in model.model_fields.items():
        if not info.is_required():
            continue
        if info.exclude:
            if not decorators.model_validators:  # A validator could supply the field.
                yield f"{path}.{name} is required, but excluded from JSON; give it a default"
        elif not (serialized & {name, "*"} or any(map(_changes_schema, info.metadata))):
            yield from certain_losses(info.annotation, f"{path}.{name}", outer)


def certain_losses(target: Any, path: str, outer: tuple[Any, ...] = ()) -> Iterator[str]:
    """Describe the parts with which no value of a type arrives, except an empty collection.

    A secret in a model arrives masked, which does no harm unless the receiver reads it.
    """
    kind = typing.get_origin(target) or target
    if target in outer:
        return
    outer = (*outer, target)

    if is_model(kind):
        yield from _lost_fields(kind, path, outer)
    elif _is_secret(kind) and kind.__module__.startswith("pydantic"):
        if not (any(map(is_model, outer)) and _accepts_mask(target)):
            yield f"{path} is a {kind.__name__}, which JSON cannot carry; {SECRET_REMEDY}"
    elif is_record(kind):
        members = hints(target)
        for field in fields(kind):
            if field.is_required:
                yield from certain_losses(members[field.name], f"{path}.{field.name}", outer)
    elif inner := aliased(target):
        yield from certain_losses(inner, path, outer)
    elif isinstance(kind, type) and issubclass(kind, Collection):
        for item in typing.get_args(target):
            yield from certain_losses(item, f"{path}[]", outer)
