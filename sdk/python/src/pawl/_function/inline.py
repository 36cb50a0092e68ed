"""Steps whose handler is a closure of the function."""

import copy
import functools
import inspect
import re
import types
from collections.abc import Awaitable, Callable
from typing import Any

from pawl._annotations import hint, signature
from pawl._declared.declarations import Declaration, InlineOptions, step
from pawl._declared.delivery import Warnings, delivered
from pawl._handlers import Handler
from pawl._step import Step
from pawl._values import encode, to_json
from pawl._values.comparison import changes
from pawl._values.encoding import NotPlain, is_plain, plain_copy

_NAME = re.compile(r"[^/~\x00-\x1f\x7f]+")
_NAME_BYTES_MAX = 128
NO_INPUT: Any = ...


def annotated_result(closure: Callable[..., Any]) -> Any:
    while isinstance(closure, functools.partial):
        closure = closure.func
    # Most closures are lambdas, whose signature is not worth its cost. A class annotates fields.
    is_annotated = getattr(closure, "__annotate__", None) or getattr(closure, "__annotations__", {})
    if not is_annotated or isinstance(closure, type):
        return Any
    return hint(closure, signature(closure).return_annotation)


def _copy(value: Any) -> Any:
    try:
        return plain_copy(value)
    except NotPlain:
        return copy.deepcopy(value)


def _takes_step(closure: Callable[..., Any]) -> bool:
    try:
        signature(closure).bind()
    except ValueError:  # Some builtins, such as `time.time`, have no signature.
        return False
    except TypeError:
        return True
    return False


class Inline(Declaration):
    def __init__(
        self, name: str, closure: Callable[..., Any], returns: Any, input: Any,
        options: InlineOptions,
    ) -> None:
        if not _NAME.fullmatch(name) or len(name.encode()) > _NAME_BYTES_MAX:
            raise ValueError(f"a step cannot be named {name!r}; use 1 to {_NAME_BYTES_MAX} bytes "
                             "without / and ~")
        if not callable(closure):
            raise TypeError(f"the step {name!r} needs a function, not a {type(closure).__name__}; "
                            "put `lambda:` before the call")
        self.name = name
        self.has_input = input is not NO_INPUT
        # The function can change its value before an attempt, and so can an earlier attempt.
        self._input = _copy(input) if self.has_input else None
        self.closure = closure
        self._use = (step("inline", **options)._use if options else {}) | {"kind": "inline"}
        self._result_type = annotated_result(closure) if returns is Any else hint(closure, returns)

    def handler(self, wait: Callable[[Awaitable[Any]], Any], warnings: Warnings) -> Handler:
        """`wait` runs an awaitable. Only its result shows that a lambda is asynchronous."""
        def call(step: Step[Any]) -> Any:
            step.input = _copy(self._input)
            result = self.closure(step) if _takes_step(self.closure) else self.closure()
            return wait(result) if inspect.isawaitable(result) else result

        handler = Handler(call)
        handler.deliver = lambda _step, result: self._delivered(result, warnings)
        return handler

    def _delivered(self, result: Any, warnings: Warnings) -> bytes:
        if self._result_type is types.NoneType:
            return encode(None)
        if self._result_type is Any:
            if is_plain(result):
                return encode(result)
            for change in changes(result, to_json(result), "value"):
                if change.sent is not tuple:
                    raise ValueError(f"cannot be delivered: {change}; pass its type as returns=")
        return delivered(result, self._result_type, f"the result of {self.name}", warnings)
