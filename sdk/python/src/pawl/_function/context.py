"""The first argument of a function."""

import asyncio
import datetime
import functools
import hashlib
import logging
import typing
from collections.abc import Awaitable, Callable, Mapping
from typing import Any, NoReturn, Unpack, overload
from uuid import UUID

from pawl._baggage import read_baggage
from pawl._declared.declarations import DeclaredSignal, DeclaredUpdate, InlineOptions, signal_of
from pawl._declared.guards import caller
from pawl._declared.operations import Duration, Operation, StepFailed, milliseconds
from pawl._errors import Effect
from pawl._function.inline import NO_INPUT, Inline
from pawl._function.logger import FunctionLogger
from pawl._step import Step

lazy from pawl._function.program import Program

_EPOCH = datetime.datetime.fromtimestamp(0, datetime.UTC)
_MILLISECOND = datetime.timedelta(milliseconds=1)


def _nothing(_value: Any) -> None:
    return None


class Context:
    """Gives a function steps, timers, handlers and values that are the same in every replay."""

    _program: Program | None = None
    _pawl_baggage: str | None = None
    _pawl_parent_id: str | None = None

    def __init__(self, version: str, workflow_id: str, seed: str) -> None:
        self.version = version
        self.workflow_id = workflow_id
        self._seed = seed
        self._count = 0
        self._time = 0.0

    @property
    def now(self) -> datetime.datetime:
        """When the last result or signal arrived, or the run started, by the cluster clock."""
        return datetime.datetime.fromtimestamp(self._time, datetime.UTC)

    def random(self) -> float:
        """Return a number from 0 to less than 1. It is not secret."""
        return int.from_bytes(self._random_bytes("random")[:6]) / (1 << 48)

    def uuid(self) -> UUID:
        """Return a new UUID. It is not secret."""
        return UUID(bytes=self._random_bytes("uuid")[:16], version=4)

    def sleep(self, duration: Duration) -> Operation[None]:
        """Wait for a number of seconds or a timedelta."""
        return Operation("sleep", milliseconds(duration), _nothing)

    def sleep_until(self, time: datetime.datetime) -> Operation[None]:
        """Wait until a time. One in the past ends the wait as soon as possible."""
        self._running("sleep_until")
        if not isinstance(time, datetime.datetime) or time.utcoffset() is None:
            raise TypeError(f"ctx.sleep_until takes a datetime with a time zone, not {time!r}")
        return Operation("sleep_until", -((_EPOCH - time) // _MILLISECOND), _nothing)  # rounded up

    def compensate(self) -> Operation[None]:
        """Run the pending compensations, in reverse order of completion."""
        return Operation("compensate", None, _nothing)

    def commit(self) -> Operation[None]:
        """Discard the pending compensations."""
        return Operation("commit", None, _nothing)

    def settle(self, error: StepFailed, effect: Effect) -> None:
        """State what the step of a caught error has done, so that no operator has to.

        `"unknown"` declares that the function has dealt with the doubt.
        """
        if effect not in typing.get_args(Effect):
            raise ValueError(f"the effect must be 'done', 'none' or 'unknown', not {effect!r}")
        self._running("settle").settle(error, effect)

    @overload
    def step[A](
        self, name: str, closure: Callable[[], Awaitable[A]] | Callable[[Step[None]], Awaitable[A]],
        *, returns: Any = ..., **options: Unpack[InlineOptions],
    ) -> Operation[A]: ...

    @overload
    def step[A](
        self, name: str, closure: Callable[[], A] | Callable[[Step[None]], A], *,
        returns: Any = ..., **options: Unpack[InlineOptions],
    ) -> Operation[A]: ...

    @overload
    def step[A, B](
        self, name: str, closure: Callable[[], Awaitable[A]] | Callable[[Step[B]], Awaitable[A]], *,
        input: B, returns: Any = ..., **options: Unpack[InlineOptions],
    ) -> Operation[A]: ...

    @overload
    def step[A, B](
        self, name: str, closure: Callable[[], A] | Callable[[Step[B]], A], *, input: B,
        returns: Any = ..., **options: Unpack[InlineOptions],
    ) -> Operation[A]: ...

    def step(
        self, name: str, closure: Callable[..., Any], *, input: Any = NO_INPUT, returns: Any = Any,
        **options: Unpack[InlineOptions],
    ) -> Operation[Any]:
        """Run a closure as a step. It takes no argument, or the `Step`.

        The result is converted to `returns`, or else to the closure's return annotation. A replay
        skips the closure, so it must not change the function's variables.

        The closure receives a copy of `input` as `Step.input`. The history records the input, so a
        replay can tell the step from others with its name.

        The options are those of `pawl.step`, except for `name` and `arguments`.
        """
        self._running("step")
        inline = Inline(name, closure, returns, input, options)
        return Operation(name, input if inline.has_input else None, inline._read, inline._use,
                         target=object, declaration=inline)

    @functools.cached_property
    def baggage(self) -> Mapping[str, str]:
        """The context that the caller has passed to the start of this run, or of its ancestor."""
        self._own_program("baggage")
        return read_baggage(self._pawl_baggage)

    @functools.cached_property
    def parent_id(self) -> str | None:
        """The ID of the workflow that has started this one as its child."""
        self._own_program("parent_id")
        return self._pawl_parent_id

    @property
    def is_replaying(self) -> bool:
        """Whether this code has run before, or is leaving the cache. Use it only for telemetry."""
        program = self._own_program("is_replaying")
        is_in_function = typing.cast(object, asyncio._get_running_loop()) is program.loop
        return is_in_function and (program.is_replaying or program.loop.is_evicted)

    @property
    def logger(self) -> logging.LoggerAdapter[logging.Logger]:
        """Writes to the logger `pawl.function`, names the workflow, and is silent in replays."""
        self._own_program("logger")
        return FunctionLogger(self.workflow_id, self._seed, lambda: self.is_replaying)

    async def shield[A](self, work: Awaitable[A]) -> A:
        """Await work that no cancel or timeout interrupts. A cancellation is raised after it."""
        result: A = await self._running("shield").shield(work)
        return result

    async def until(self, condition: Callable[[], object], timeout: Duration | None = None) -> bool:
        """Wait until a handler or another task makes the condition true. False means a timeout."""
        timeout_ms = None if timeout is None else milliseconds(timeout)
        return await self._running("until").until(condition, timeout_ms)

    @overload
    def on[A](self, message: DeclaredSignal[A], handler: Callable[[A], object]) -> None: ...

    @overload
    def on[A, B](
        self, message: DeclaredUpdate[A, B], handler: Callable[[A], B | Awaitable[B]]
    ) -> None: ...

    @overload
    def on(self, message: DeclaredSignal[Any], handler: Callable[[], object]) -> None: ...

    @overload
    def on[B](
        self, message: DeclaredUpdate[Any, B], handler: Callable[[], B | Awaitable[B]]
    ) -> None: ...

    def on(self, message: Any, handler: Callable[..., Any]) -> None:
        """Call a handler, in a task of its own, with the data of each such signal or update.

        The handler of an update returns the reply, or raises Rejected. The run does not finish
        while a handler is running. A handler that needs no data can omit its parameter.
        """
        if not isinstance(message, DeclaredSignal | DeclaredUpdate):
            raise TypeError(f"ctx.on takes a pawl.signal or a pawl.update, not {message!r}")
        self._running("on").add_handler(message, handler)

    def expose(self, state: Callable[[], object]) -> None:
        """Store the result of `state`, up to 16 KiB, whenever the function waits or finishes.

        While the state is larger, reading it fails, and the run continues.
        """
        if not callable(state):
            raise TypeError("ctx.expose takes a function, as in ctx.expose(lambda: total)")
        program = self._running("expose")
        program.exposed, program.exposed_at = state, caller()

    def set_attributes(self, attributes: Mapping[str, str | float | bool | None]) -> None:
        """Change the attributes by which searches find the run. None removes one."""
        self._running("set_attributes").set_attributes(attributes)

    def signal(
        self, workflow_id: str, signal: str | DeclaredSignal[Any], data: Any = None
    ) -> Operation[None]:
        """Send a signal to another workflow. Raises StepFailed if that is missing or finished."""
        is_live = not self._running("signal").is_replaying
        members = signal_of(signal, data, checks_classes=is_live) | {"workflowId": workflow_id}
        sent = Operation("signal", members, _nothing)
        # A replay compares only the data, by the fields of its type.
        sent.value, sent.target = data, getattr(signal, "_result_type", Any)
        return sent

    def continue_with(self, input: Any) -> NoReturn:
        """Finish this run, and start the latest version with the same ID and the unread signals.

        `input` can be a function, which is called after the running handlers have finished.
        """
        self._running("continue_with").continue_with(input)

    def _random_bytes(self, method: str) -> bytes:
        if self._program:
            self._running(method)
        self._count += 1
        return hashlib.sha256(f"{self._seed}:{self._count}".encode()).digest()

    def _own_program(self, method: str) -> Program:
        if self._program is None:
            raise RuntimeError(f"ctx.{method} needs the context of a running function")
        return self._program

    def _running(self, method: str) -> Program:
        program = self._own_program(method)
        if typing.cast(object, asyncio._get_running_loop()) is not program.loop:
            raise RuntimeError(f"a step cannot call ctx.{method}; call it in the function")
        return program
