"""Typed handles of definitions and step types, which `pawl def types` generates."""

import typing
from collections.abc import Callable, Coroutine
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Protocol, overload

from pawl._step import Step


class Invariant[Input, Output]:
    """Makes a type checker hold a handle to exactly its types.

    It would otherwise infer that a `Definition[str, int]` is also a `Definition[object, object]`,
    and accept any input for it.
    """

    if TYPE_CHECKING:

        def _pawl_types(self, input: Input, output: Output) -> tuple[Input, Output]: ...


@dataclass
class Definition[Input, Output](Invariant[Input, Output]):
    """A definition with its input and output types: `Definition[Order, Receipt]("order")`."""

    name: str


@dataclass
class StepType[Input, Output](Invariant[Input, Output]):
    """A step type with the types of its arguments and result."""

    name: str


class Registration[Input, Output](Protocol):
    """The decorator for the handler of a StepType."""

    @overload
    def __call__(  # type: ignore[overload-overlap]
        self, handler: Callable[[Step[Input]], Coroutine[Any, Any, Output]], /
    ) -> Callable[[Step[Input]], Coroutine[Any, Any, Output]]: ...

    @overload
    def __call__(
        self, handler: Callable[[Step[Input]], Output], /
    ) -> Callable[[Step[Input]], Output]: ...

    @overload
    def __call__(
        self, handler: Callable[[Input], Coroutine[Any, Any, Output]], /
    ) -> Callable[[Input], Coroutine[Any, Any, Output]]: ...

    @overload
    def __call__(
        self, handler: Callable[[Input], Output], /
    ) -> Callable[[Input], Output]: ...

    @overload
    def __call__(
        self, handler: Callable[[Input, Step[Input]], Coroutine[Any, Any, Output]], /
    ) -> Callable[[Input, Step[Input]], Coroutine[Any, Any, Output]]: ...

    @overload
    def __call__(
        self, handler: Callable[[Input, Step[Input]], Output], /
    ) -> Callable[[Input, Step[Input]], Output]: ...


def name_of(handle: str | Definition[Any, Any] | StepType[Any, Any]) -> str:
    return handle.name if isinstance(handle, Definition | StepType) else handle


def types_of(handle: object) -> tuple[Any, ...]:
    """Return the input and output type of a handle, or Any for a plain name."""
    return typing.get_args(getattr(handle, "__orig_class__", None)) or (Any, Any)
