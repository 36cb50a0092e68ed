"""Reads from a handler's signature how to call it.

A handler takes the Step unless it is marked as `plain`. Its annotation cannot decide that, because
an adapter that takes the Step often copies the annotations of the function that it wraps.
"""

import functools
import inspect
import types
import typing
from collections.abc import Callable
from typing import Any, Literal, NamedTuple, TypeVar, cast

from pawl import _annotations
from pawl._step import Step
from pawl._values.records import aliased, parts

_PLAIN_MARK = "_pawl_takes_input"
_UNINFORMATIVE = (Any, object, types.NoneType, inspect.Parameter.empty, typing.Annotated,
                  types.UnionType)


class Signature(NamedTuple):
    takes: Literal["step", "input"]
    input_type: Any = Any
    step_keyword: str | None = None
    """The further parameter of a plain function that receives the Step."""
    expects_input: bool = False
    """The handler gets the Step, but its annotation describes data."""


def plain[F: Callable[..., Any]](function: F) -> F:
    """Return a handler that receives the step's input, converted to its annotated type.

    A further parameter that is annotated as `Step` receives the step.
    """
    def call(*arguments: Any, **named: Any) -> Any:
        return function(*arguments, **named)

    async def call_async(*arguments: Any, **named: Any) -> Any:
        return await function(*arguments, **named)

    # The mark needs a wrapper, because a bound method takes no attributes.
    is_async = any(map(inspect.iscoroutinefunction, (function, type(function).__call__)))
    handler = functools.wraps(function)(call_async if is_async else call)
    setattr(handler, _PLAIN_MARK, True)
    return cast(F, handler)


def needs_instance(function: Callable[..., Any]) -> bool:
    """Whether the function is a method that is not bound."""
    names = list(_annotations.signature(function).parameters)
    return len(names) > 1 and names[0] == "self"


def signature_of(function: Callable[..., Any]) -> Signature:
    """Raises TypeError if a worker cannot call the function."""
    signature = _annotations.signature(function)
    parameters = list(signature.parameters.values())
    found = _first_parameter(function, parameters[0]) if parameters else Signature("step")

    keywords = [each.name for each in parameters[1:]
                if found.takes == "input" and _origin(_hint(function, each)) is Step][:1]
    try:
        signature.bind(None, **dict.fromkeys(keywords))
    except TypeError:
        remedy = ("take the method from an instance" if needs_instance(function) else
                  "put several values into a dataclass")
        raise TypeError(f"the handler {function!r} must take one argument, the step, or with "
                        f"pawl.plain its input; {remedy}") from None
    return found._replace(step_keyword=next(iter(keywords), None))


def _first_parameter(function: Callable[..., Any], parameter: inspect.Parameter) -> Signature:
    hint = _hint(function, parameter)
    if getattr(function, _PLAIN_MARK, False):
        if isinstance(hint, str):
            raise TypeError(f"cannot convert the input of {function!r}; import {hint} at run time")
        return Signature("input", Any if hint is parameter.empty else hint)

    if _origin(hint) is Step:
        return Signature("step", *typing.get_args(hint))

    # An adapter may pass the input on, and a name that exists only for mypy may be a Step.
    is_unknown = hasattr(function, "__wrapped__") or isinstance(hint, str)
    is_unused = parameter.name.startswith("_")
    return Signature("step", expects_input=not (is_unknown or is_unused or _can_be_step(hint)))


def _origin(hint: Any) -> Any:
    return typing.get_origin(hint) or hint


def _hint(function: Callable[..., Any], parameter: inspect.Parameter) -> Any:
    """Return an annotation, or its text if it names a type that exists only for mypy."""
    text = parameter.annotation
    try:
        hint = inner = _annotations.hint(function, text) if isinstance(text, str) else text
    except Exception:
        if "Step[" in text:  # Its input would stay unconverted.
            raise
        return Step if text.rpartition(".")[2] == "Step" else text

    while named := aliased(inner):
        inner = named
    return inner if _origin(inner) is Step else hint


def _can_be_step(hint: Any) -> bool:
    kinds = [kind for kind in map(_origin, parts(hint)) if kind not in _UNINFORMATIVE]
    if not kinds or isinstance(kinds[0], TypeVar):
        return True
    is_protocol = typing.Protocol in getattr(kinds[0], "__bases__", ())
    return is_protocol or any(isinstance(kind, type) and issubclass(kind, Step) for kind in kinds)
