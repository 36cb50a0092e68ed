"""Describes declared types. A record is a dataclass or a Pydantic model."""

import annotationlib
import dataclasses
import functools
import types
import typing
from collections.abc import Callable, Iterable
from typing import Any


@dataclasses.dataclass(frozen=True)
class Field:
    name: str
    written_key: str
    """The member that `encode` writes."""
    read_key: str
    """The member that `convert` reads."""
    is_required: bool
    has_factory: bool
    is_argument: bool = True


def is_model(kind: Any) -> bool:
    return hasattr(kind, "model_validate_json")


def is_record(kind: Any) -> bool:
    return isinstance(kind, type) and (dataclasses.is_dataclass(kind) or is_model(kind))


def unwrapped(value: Any) -> Any:
    """Return the content of a Pydantic RootModel, which JSON does not show as a field."""
    return value.root if getattr(type(value), "__pydantic_root_model__", False) else value


def _model_field(model: Any, name: str, info: Any) -> Field:
    aliases = getattr(info.validation_alias, "choices", [info.validation_alias])
    if model.model_config.get("validate_by_alias") is False:
        aliases = []
    read_key = next((alias for alias in aliases if isinstance(alias, str)), name)
    return Field(name, info.serialization_alias or name, read_key, info.is_required(),
                 info.default_factory is not None)


@functools.lru_cache(maxsize=1024)
def _fields(record: Any) -> list[Field]:
    if is_model(record):
        return [_model_field(record, *item) for item in getattr(record, "model_fields", {}).items()]
    return [
        Field(each.name, each.name, each.name, each.init and each.default is each.default_factory,
              each.default_factory is not dataclasses.MISSING, each.init)
        for each in dataclasses.fields(record)
    ]


fields: Callable[[Any], list[Field]] = _fields  # mypy does not know that a class is hashable


def _origin(target: Any) -> Any:
    return typing.get_origin(target) or target


def is_unresolved(hint: Any, aliases: tuple[Any, ...] = ()) -> bool:
    """Whether an annotation names a type that does not exist at run time, or not yet."""
    inner, kind = typing.get_args(hint), _origin(hint)
    if isinstance(kind, typing.TypeAliasType) and kind not in aliases:
        inner, aliases = (*inner, aliased(kind)), (*aliases, kind)
    return isinstance(hint, annotationlib.ForwardRef) or any(
        is_unresolved(each, aliases) for each in inner)


def _arguments(target: Any) -> dict[Any, Any]:
    """Return the type for each parameter of a generic class or alias."""
    parameters, given = getattr(_origin(target), "__parameters__", ()), typing.get_args(target)
    found = dict(zip(parameters, given, strict=False))
    for each in parameters[len(given):]:
        found[each] = _substituted(each.__default__, found) if each.has_default() else Any
    return found


def _substituted(hint: Any, arguments: dict[Any, Any]) -> Any:
    if not arguments:
        return hint
    if isinstance(hint, typing.TypeVar):
        return arguments.get(hint, hint)

    kind, inner = typing.get_origin(hint), typing.get_args(hint)
    if generic := getattr(hint, "__pydantic_generic_metadata__", None):
        kind, inner = generic["origin"] or hint, generic["args"] or generic["parameters"]
    changed = tuple(_substituted(each, arguments) for each in inner)
    return hint if changed == inner or kind is None else kind[changed]


def _bases(target: Any) -> list[Any]:
    """Return the base classes, with the type arguments that `target` passes on to them."""
    return [_substituted(base, _arguments(target))
            for base in types.get_original_bases(_origin(target))
            if isinstance(_origin(base), type) and _origin(base) not in (object, typing.Generic)]


def _written_hints(target: Any) -> dict[str, Any]:
    return typing.get_type_hints(_origin(target), format=annotationlib.Format.FORWARDREF)


def _member_hints(target: Any) -> dict[str, Any]:
    written, arguments = _written_hints(target), _arguments(target)
    found = {name: _substituted(hint, arguments) for name, hint in written.items()}
    for base in reversed(_bases(target)):
        inherited = _member_hints(base)
        found |= {name: inherited[name] for name, hint in _written_hints(base).items()
                  if written.get(name) == hint}
    return found


def _hints(target: Any) -> dict[str, Any]:
    kind = _origin(target)
    if is_model(kind):
        return {name: info.annotation for name, info in getattr(kind, "model_fields", {}).items()}
    found = _member_hints(target)
    if dataclasses.is_dataclass(kind):
        return {each.name: found[each.name] for each in fields(kind)}
    return found


@functools.lru_cache(maxsize=1024)
def _final_hints(target: Any) -> dict[str, Any] | None:
    found = _hints(target)
    return None if any(map(is_unresolved, found.values())) else found


def hints(target: Any) -> dict[str, Any]:
    """Return the types of the members of a record, a TypedDict or a NamedTuple.

    An unresolved type is looked up again each time, because its module may define it later.
    """
    found = _final_hints(target)
    return _hints(target) if found is None else found


def is_typed_dict(target: Any) -> bool:
    return typing.is_typeddict(_origin(target))


@functools.lru_cache(maxsize=1024)
def extra_items(typed_dict: Any) -> Any:
    """Return the type of the members that a TypedDict does not name, or None."""
    kind = _origin(typed_dict)
    hint = kind.__extra_items__
    if hint is typing.NoExtraItems:
        return next(filter(None, map(extra_items, filter(is_typed_dict, _bases(typed_dict)))), None)

    if isinstance(hint, str):
        reference = annotationlib.ForwardRef(hint, module=kind.__module__, owner=kind)
        hint = reference.evaluate(format=annotationlib.Format.FORWARDREF)
    if typing.get_origin(hint) is typing.ReadOnly:
        [hint] = typing.get_args(hint)
    return None if hint is typing.Never else _substituted(hint, _arguments(typed_dict))


def item_hints(typed_dict: Any, keys: Iterable[str]) -> dict[str, Any]:
    """Return the types of a TypedDict's named members, and of the extra items among `keys`."""
    extra = extra_items(typed_dict)
    return (dict.fromkeys(keys, extra) if extra else {}) | hints(typed_dict)


def is_named_tuple(kind: Any) -> bool:
    return isinstance(kind, type) and issubclass(kind, tuple) and hasattr(kind, "_fields")


def aliased(target: Any) -> Any:
    """Return the type behind a NewType or a `type` statement, or None."""
    kind = _origin(target)
    try:
        value = getattr(kind, "__supertype__", None) or getattr(kind, "__value__", None)
    except NameError:
        value = annotationlib.call_evaluate_function(kind.evaluate_value,
                                                     annotationlib.Format.FORWARDREF)
    return value and _substituted(value, _arguments(target))


def _children(target: Any) -> list[Any]:
    kind, arguments = typing.get_origin(target) or target, typing.get_args(target)
    if kind is typing.Literal:
        return [type(each) for each in arguments]
    if kind is typing.Annotated:
        return [arguments[0]]
    if inner := aliased(target):
        return [inner]
    if is_record(kind) or is_named_tuple(kind) or typing.is_typeddict(kind):
        extra = [extra_items(target)] if typing.is_typeddict(kind) else []
        return [each for each in (*hints(target).values(), *extra)
                if each is not None and not is_unresolved(each)]
    return [each for each in arguments if each is not ...]


def parts(target: Any, *, enters_models: bool = True) -> list[Any]:
    """Return a type and all the types within it."""
    found = [target]
    for each in found:
        if enters_models or not is_model(each):
            found += [child for child in _children(each) if child not in found]
    return found
