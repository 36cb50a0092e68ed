"""The methods of `Context` that only a workflow with `uses` has."""

from collections.abc import Sequence
from typing import Any, Literal, overload

from pawl._declared.operations import Json, Operation


def _described(name: str, parts: Sequence[Operation[Any]]) -> list[Json]:
    for part in parts:
        if not isinstance(part, Operation):
            raise TypeError(f"ctx.{name} takes single operations, not a {type(part).__name__}; "
                            "put a sequence of steps into a child workflow")
    return [{"operation": part.name, "arguments": part.arguments} for part in parts]


class Combinators:
    @overload
    def all[A, B](self, a: Operation[A], b: Operation[B], /) -> Operation[tuple[A, B]]: ...

    @overload
    def all[A, B, C](
        self, a: Operation[A], b: Operation[B], c: Operation[C], /
    ) -> Operation[tuple[A, B, C]]: ...

    @overload
    def all[A](self, *parts: Operation[A]) -> Operation[tuple[A, ...]]: ...

    def all(self, *parts: Operation[Any]) -> Operation[tuple[Any, ...]]:
        """Run operations, 64 at a time, until all have finished. Raises the leftmost error."""
        return Operation("all", _described("all", parts), tuple, parts=parts)

    def race[A, B](
        self, a: Operation[A], b: Operation[B], /
    ) -> Operation[tuple[Literal[0], A] | tuple[Literal[1], B]]:
        """Return the position and result of the first to finish, and end the other operation."""
        race: Operation[Any] = Operation("race", _described("race", (a, b)), tuple, parts=(a, b))
        return race
