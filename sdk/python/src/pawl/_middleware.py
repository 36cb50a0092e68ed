"""Middleware: generator functions that run around a handler or a call."""

import inspect
from collections.abc import Awaitable, Callable, Generator, Sequence
from dataclasses import dataclass, field
from typing import Any

type Middleware[Subject] = Callable[[Subject], Generator[None, Any, Any]]


@dataclass(frozen=True)
class Call:
    """What the middleware of a client receives. It can change the items of `headers`."""

    operation: str
    """The client's method, such as `start`, `result` or `give-up`."""
    namespace: str
    method: str
    path: str
    headers: dict[str, str] = field(repr=False)


def check(middleware: object) -> None:
    if not any(map(inspect.isgeneratorfunction, (middleware, type(middleware).__call__))):
        raise TypeError(f"the middleware {middleware!r} must be a `def` function that yields once, "
                        "also around `async def` code")


def _resume(generator: Generator[None, Any, Any], result: Any, error: BaseException | None) -> Any:
    try:
        generator.send(result) if error is None else generator.throw(error)
    except StopIteration as stop:
        # A middleware that only observes must not lose the result by omitting `return`.
        return result if stop.value is None else stop.value
    generator.close()
    raise RuntimeError(f"the middleware {generator!r} yielded twice")


def around[Subject](
    chain: Sequence[Middleware[Subject]], subject: Subject, action: Callable[[Subject], Any]
) -> Any:
    if not chain:
        return action(subject)
    generator = chain[0](subject)
    try:
        next(generator)
    except StopIteration as stop:
        return stop.value
    try:
        result = around(chain[1:], subject, action)
    except BaseException as error:
        return _resume(generator, None, error)
    return _resume(generator, result, None)


async def around_async[Subject](
    chain: Sequence[Middleware[Subject]],
    subject: Subject,
    action: Callable[[Subject], Awaitable[Any]],
) -> Any:
    if not chain:
        return await action(subject)
    generator = chain[0](subject)
    try:
        next(generator)
    except StopIteration as stop:
        return stop.value
    try:
        result = await around_async(chain[1:], subject, action)
    except BaseException as error:
        return _resume(generator, None, error)
    return _resume(generator, result, None)
