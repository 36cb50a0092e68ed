"""Reads from a handler's signature whether it takes the Step or the step's input.

A handler takes the Step unless its annotation describes data. Whenever that is in doubt, it gets
the Step, because programs of earlier releases rely on it.
"""

import functools
import inspect
import types
import typing
from collections.abc import Callable
from typing import Any, Literal, NamedTuple

from pawl._step import Step
from pawl._values.conversion import unsupported
from pawl._values.records import UNIONS, parts

_UNINFORMATIVE = (Any, object, types.NoneType, inspect.Parameter.empty, typing.Annotated, *UNIONS)


class Signature(NamedTuple):
    takes: Literal["step", "input"]
    input_type: Any = Any
    step_keyword: str | None = None
    """The further parameter of a plain function that receives the Step."""
    doubt: str | None = None
    """Why a handler gets the Step although its annotation says otherwise."""


def needs_instance(function: Callable[..., Any]) -> bool:
    """Whether the function is a method that is not bound."""
    names = list(inspect.signature(function).parameters)
    return len(names) > 1 and names[0] == "self"


def signature_of(function: Callable[..., Any]) -> Signature:
    """Raises TypeError if a worker cannot call the function."""
    signature = inspect.signature(function)
    parameters = list(signature.parameters.values())
    found = _first_parameter(function, parameters[0]) if parameters else Signature("step")

    keywords = [each.name for each in parameters[1:]
                if found.takes == "input" and _origin(_hint(function, each)) is Step][:1]
    try:
        signature.bind(None, **dict.fromkeys(keywords))
    except TypeError:
        remedy = ("take the method from an instance" if needs_instance(function) else
                  found.doubt or "put several values into a dataclass")
        raise TypeError(f"the handler {function!r} must take one argument, the step or its "
                        f"annotated input; {remedy}") from None
    return found._replace(step_keyword=next(iter(keywords), None))


def _first_parameter(function: Callable[..., Any], parameter: inspect.Parameter) -> Signature:
    hint = _hint(function, parameter)
    if _origin(hint) is Step:
        return Signature("step", *typing.get_args(hint))

    is_unused = parameter.name.startswith("_") or parameter.kind is parameter.VAR_POSITIONAL
    if is_unused or _can_be_step(hint):
        return Signature("step")

    if name := _wrapper_parameter(function):  # The wrapper may pass `step.input` on.
        doubt = None if name == "step" else "let its decorator take *args, or a parameter `step`"
    elif isinstance(hint, str):
        doubt = None if parameter.name == "step" else f"define or import {hint} at run time"
    elif parameter.name == "step":
        doubt = "rename its parameter `step`, or annotate it as Step[...]"
    elif name := unsupported(hint):
        doubt = f"JSON cannot be converted to {name}, so use a dataclass or a Pydantic model"
    else:
        return Signature("input", hint)
    return Signature("step", doubt=doubt)


def _origin(hint: Any) -> Any:
    return typing.get_origin(hint) or hint


def _hint(function: Callable[..., Any], parameter: inspect.Parameter) -> Any:
    """Return an annotation, or its text if it names a type that exists only for mypy."""
    text = parameter.annotation
    if not isinstance(text, str):
        return text

    while isinstance(function, functools.partial):
        function = function.func
    inner = inspect.unwrap(function)
    source = inner if inspect.isroutine(inner) else type(inner).__call__
    try:
        return eval(text, getattr(source, "__globals__", {}))
    except Exception:
        if "Step[" in text:  # Its input would stay unconverted.
            raise
        return Step if text.rpartition(".")[2] == "Step" else text


def _can_be_step(hint: Any) -> bool:
    kinds = [kind for kind in map(_origin, parts(hint)) if kind not in _UNINFORMATIVE]
    if not kinds or isinstance(kinds[0], typing.TypeVar):
        return True
    is_protocol = typing.Protocol in getattr(kinds[0], "__bases__", ())
    return is_protocol or any(isinstance(kind, type) and issubclass(kind, Step) for kind in kinds)


def _wrapper_parameter(function: Any) -> str | None:
    """Return the parameter of the first decorator that takes more than `self` and `*args`."""
    while hasattr(function, "__wrapped__"):
        code = getattr(function, "__code__", None)
        for name in code.co_varnames[:code.co_argcount] if code else ():
            if name != "self":
                return str(name)
        function = function.__wrapped__
    return None
