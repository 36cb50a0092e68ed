"""Declarations of the steps, signals and children that functions use."""

import contextlib
import copy
import functools
import re
import types
import typing
from collections.abc import Callable, Coroutine, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, Self, overload

from pawl._annotations import hint, signature
from pawl._declared.operations import Duration, Json, Operation, converter, given, milliseconds
from pawl._signature import needs_instance, signature_of
from pawl._step import Step
from pawl._typed import Definition, Invariant, StepType, name_of, types_of
from pawl._values import to_json
from pawl._values.classes import to_checked_json
from pawl._values.conversion import unsupported


class Declaration:
    """Something that a function can await."""

    def __init__(self, kind: str, name: str, result_type: Any, **options: Any) -> None:
        if not isinstance(name, str):
            raise TypeError(f'name the {kind}, as in pawl.{kind}("NAME")')
        if not re.fullmatch(r"(?a)[\w.:-]+", name):
            raise ValueError(f"a {kind} cannot be named {name!r}; pass another name as name=")
        self.name = name
        self._use: Json = to_json(given(kind=kind, name=name, **options))
        self._result_type = result_type

    def _read(self, value: Any) -> Any:
        if self._result_type is types.NoneType:
            return None
        return converter.get()(value, self._result_type)


class DeclaredStep[Input, Output](Declaration, Invariant[Input, Output]):
    """Call it in a workflow function to run the step, or use it to decorate the step's handler.

    If the handler is a method, functions call `Class.method`, and workers serve `instance.method`.
    """

    handler: Callable[[Step[Input]], Any] | Callable[..., Any] | None = None
    _type: str | StepType[Input, Output]
    _compensation: DeclaredStep[Any, Any] | None
    _attribute: tuple[type, str] | None = None  # where a method is declared

    def __set_name__(self, owner: type, name: str) -> None:
        if self.handler and needs_instance(self.handler):
            self._attribute = self._attribute or (owner, name)

    def __get__(self, instance: object, _owner: type | None = None) -> Self:
        if not (self.handler and self._attribute and isinstance(instance, self._attribute[0])):
            return self

        bound = self._with_handler(types.MethodType(self.handler, instance))
        if self._compensation and self._compensation._attribute:
            owner, name = self._compensation._attribute
            if isinstance(instance, owner):  # A subclass may have overridden the compensation.
                own = getattr(instance, name)
                bound._compensation = self._compensation._with_handler(getattr(own, "handler", own))
        return bound

    def _with_handler(self, handler: Callable[..., Any]) -> Self:
        bound = copy.copy(self)
        bound.handler, bound._attribute = handler, None
        return bound

    @functools.cached_property
    def _input_type(self) -> Any:
        if "arguments" in self._use:  # The handler receives the result of the template.
            return Any
        handler = self.handler
        if handler and self._attribute:
            handler = types.MethodType(handler, object())  # Only its signature is needed.
        with contextlib.suppress(NameError, TypeError):  # A worker reports a wrong handler.
            if handler and (annotated := signature_of(handler).input_type) is not Any:
                return annotated
        return types_of(self._type)[0]

    def __call__(self, arguments: Input, /) -> Operation[Output]:
        if not callable(arguments):
            return Operation(self.name, arguments, self._read, self._use, self._input_type, self)
        if self.handler:
            raise ValueError(f"the step {self.name!r} already has a handler")
        self.handler = arguments
        if self._result_type is Any:
            self._result_type = hint(arguments, signature(arguments).return_annotation)
        return typing.cast(Operation[Output], self)  # `_UntypedStep` has the true type.


if typing.TYPE_CHECKING:

    class _UntypedStep(DeclaredStep[Any, Any]):
        """As a decorator, it takes its types from the handler."""

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[Step[A]], Coroutine[Any, Any, B]], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[Step[A]], B], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[Any, Step[A]], Coroutine[Any, Any, B]], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[Any, Step[A]], B], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[A], Coroutine[Any, Any, B]], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[A], B], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[Any, A], Coroutine[Any, Any, B]], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[Any, A], B], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[Any, A, Step[Any]], Coroutine[Any, Any, B]], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__[A, B](  # type: ignore[overload-overlap]
            self, handler: Callable[[Any, A, Step[Any]], B], /
        ) -> DeclaredStep[A, B]: ...

        @overload
        def __call__(self, arguments: object, /) -> Operation[Any]: ...

        def __call__(self, arguments: Any, /) -> Any: ...


@dataclass(frozen=True, kw_only=True)
class Retry:
    """A retry policy. The delay grows by `factor`, up to `max_delay`, and gains up to `jitter`.

    The retries end after `retries` of them, or after the time `total`. By default they never end.
    """

    retries: int | None = None
    delay: Duration = 0.5
    factor: float = 2
    max_delay: Duration | None = None
    """By default one minute, or `delay` if that is longer."""
    jitter: Duration = 0
    total: Duration | None = None

    def __post_init__(self) -> None:
        if (self.retries or 0) < 0 or self.factor < 1:
            raise ValueError(f"retries must be at least 0 and factor at least 1, in {self}")

    def _policy(self) -> Json:
        delay_ms = milliseconds(self.delay)
        longest = max(delay_ms, 60_000) if self.max_delay is None else milliseconds(self.max_delay)
        return given(
            retries=self.retries, delayMs=delay_ms, factor=self.factor, maxDelayMs=longest,
            jitterMs=milliseconds(self.jitter),
            totalMs=None if self.total is None else milliseconds(self.total),
        )


class InlineOptions(typing.TypedDict, total=False):
    retries: int | None
    retry: Retry | None
    timeout: Duration | None
    attempt_timeout: Duration | None
    compensate: str | DeclaredStep[Any, Any] | None
    compensate_unknown: bool
    at_most_once: bool | None
    wait_for_stop: Duration | None
    pause_on_error: bool
    harmless: bool
    commit: typing.Literal["workflow"] | None


class _StepOptions(InlineOptions, total=False):
    name: str | None
    arguments: Mapping[str, Any] | None


@overload
def step(type: str, **options: typing.Unpack[_StepOptions]) -> _UntypedStep: ...


@overload
def step[A, B](
    type: StepType[A, B], **options: typing.Unpack[_StepOptions]
) -> DeclaredStep[A, B]: ...


def step(
    type: str | StepType[Any, Any], *, name: str | None = None, retries: int | None = None,
    timeout: Duration | None = None, compensate: str | DeclaredStep[Any, Any] | None = None,
    at_most_once: bool | None = None, arguments: Mapping[str, Any] | None = None,
    compensate_unknown: bool = False, retry: Retry | None = None,
    wait_for_stop: Duration | None = None, pause_on_error: bool = False, harmless: bool = False,
    attempt_timeout: Duration | None = None, commit: typing.Literal["workflow"] | None = None,
) -> DeclaredStep[Any, Any]:
    """Declare a step. Any worker can serve one that has no handler.

    `attempt_timeout` limits each attempt from its dispatch to a worker. `timeout` also counts the
    wait for a worker.

    The step `compensate` receives `{"input": ..., "output": ...}`. `arguments` is the `with` of the
    task, in whose expressions `.` is the value that the function passes. With
    `compensate_unknown`, a step that may have taken effect is compensated too, with output None.

    With `wait_for_stop`, a cancelled call waits up to that long for the handler to stop before it
    raises CancelledError. With `pause_on_error`, the step's error pauses the run at the step, and
    does not reach the function.

    A connector's write that may have happened is repeated only with `at_most_once=False`.

    Declare a step `harmless` if it does not matter whether it has run, as for a read. An unknown
    outcome of such a step is only a note, and needs no operator.

    `commit="workflow"` marks the point of no return. Once the step has succeeded, nothing reverses
    the earlier work, and a cancel comes too late.
    """
    if retry and retries is not None:
        raise ValueError(f"the step {name_of(type)!r} has both retry and retries; keep one")
    if isinstance(wait_for_stop, bool):
        raise TypeError(f"wait_for_stop of the step {name_of(type)!r} must be a duration")
    attempt_ms = None if attempt_timeout is None else milliseconds(attempt_timeout)
    if attempt_ms == 0:
        raise ValueError(f"attempt_timeout of the step {name_of(type)!r} must be positive")
    if compensate_unknown and not compensate:
        raise ValueError(f"the step {name_of(type)!r} has compensate_unknown, but no compensate")
    if not isinstance(harmless, bool):
        raise TypeError(f"harmless of the step {name_of(type)!r} must be True or False")
    if harmless and (compensate or at_most_once):
        raise ValueError(f"the step {name_of(type)!r} is harmless, so it cannot have compensate or "
                         "at_most_once")
    _check_commit(f"step {name_of(type)!r}", commit, compensate=bool(compensate), harmless=harmless)
    other = step(compensate) if isinstance(compensate, str) else compensate
    if other and other._use.keys() & {"timeoutMs", "atMostOnce", "compensate", "retry", "harmless",
                                      "waitForStopMs", "pauseOnError", "attemptTimeoutMs",
                                      "commit"}:
        raise ValueError(f"the compensation {other.name!r} can have only retries and arguments")
    declared: DeclaredStep[Any, Any] = DeclaredStep(
        "step", name or name_of(type), types_of(type)[1], type=name_of(type), retries=retries,
        **_timeout(timeout), arguments=arguments,
        compensate=other and other._use, atMostOnce=at_most_once or None,
        compensateUnknown=compensate_unknown or None, retry=retry and retry._policy(),
        waitForStopMs=None if wait_for_stop is None else max(milliseconds(wait_for_stop), 1),
        pauseOnError=pause_on_error or None, harmless=harmless or None, attemptTimeoutMs=attempt_ms,
        commit=commit, repeatable=at_most_once is False or None,
    )
    declared._type, declared._compensation = type, other
    return declared


def _check_commit(what: str, commit: object, **excluded: bool) -> None:
    if commit not in (None, "workflow"):
        raise ValueError(f"commit of the {what} can only be 'workflow'")
    if commit and any(excluded.values()):
        raise ValueError(f"the {what} commits, so it cannot have {' or '.join(excluded)}")


def _timeout(timeout: Duration | None) -> Json:
    return {} if timeout is None else {"timeoutMs": max(milliseconds(timeout), 1)}


class DeclaredSignal[Output](Declaration, Invariant[Output, Output]):
    """Call it in a workflow function to wait for the signal.

    The result is the signal's data, or True if it has none. With `timeout`, it is None on expiry.
    """

    @overload
    def __call__(self) -> Operation[Output]: ...

    @overload
    def __call__(self, *, timeout: Duration) -> Operation[Output | None]: ...

    def __call__(self, *, timeout: Duration | None = None) -> Operation[Any]:
        """Wait for the signal. Return its data, True if it has none, or None after the timeout."""
        return Operation(self.name, _timeout(timeout), self._read, self._use, declaration=self)

    def _read(self, value: Any) -> Any:
        if value is None:
            return None
        if not isinstance(value, list) or len(value) != 1:
            raise ValueError("value must be an array with the data of one signal")
        return super()._read(True if value[0] is None else value[0])


@overload
def signal(type: str, *, name: str | None = None) -> DeclaredSignal[Any]: ...


@overload
def signal[A](type: str, data: type[A], *, name: str | None = None) -> DeclaredSignal[A]: ...


def signal(type: str, data: Any = Any, *, name: str | None = None) -> DeclaredSignal[Any]:
    """Declare a signal, and the type to which its data is converted."""
    return DeclaredSignal("signal", name or type, data, type=type)


def check_supported(target: Any, subject: str) -> None:
    if name := unsupported(target):
        raise TypeError(f"{subject} has the type {name}, to which JSON cannot be converted; use a "
                        "dataclass or a Pydantic model")


class DeclaredUpdate[Input, Output](Declaration, Invariant[Input, Output]):
    """A signal whose sender waits for the reply of a handler. See `Context.on`."""

    _reply_type: Any


@overload
def update(type: str) -> DeclaredUpdate[Any, Any]: ...


@overload
def update[A](type: str, data: type[A]) -> DeclaredUpdate[A, Any]: ...


@overload
def update[A, B](type: str, data: type[A], reply: type[B]) -> DeclaredUpdate[A, B]: ...


@overload
def update[A](type: str, data: type[A], reply: None) -> DeclaredUpdate[A, None]: ...


@overload
def update[B](type: str, data: None, reply: type[B]) -> DeclaredUpdate[None, B]: ...


def update(type: str, data: Any = Any, reply: Any = Any) -> DeclaredUpdate[Any, Any]:
    """Declare an update, and the types of its data and its reply. None stands for no value."""
    data, reply = (types.NoneType if each is None else each for each in (data, reply))
    declared: DeclaredUpdate[Any, Any] = DeclaredUpdate("update", type, data, type=type)
    check_supported(data, f"the data of {type}")
    check_supported(reply, f"the reply to {type}")
    declared._reply_type = reply
    return declared


class DeclaredEvent[Output](Declaration):
    """Call it in a workflow function with a correlation, to wait for a published event."""

    @overload
    def __call__(self, correlation: Mapping[str, str | float], /) -> Operation[Output]: ...

    @overload
    def __call__(
        self, correlation: Mapping[str, str | float], /, *, timeout: Duration
    ) -> Operation[Output | None]: ...

    def __call__(
        self, correlation: Mapping[str, str | float], /, *, timeout: Duration | None = None
    ) -> Operation[Any]:
        """Wait for an event that has these values, such as `{"data.order": 17}`.

        Return its data, True if it has none, or None after the timeout. `{}` matches every event.
        """
        arguments = {"correlate": dict(correlation)} | _timeout(timeout)
        return Operation(self.name, arguments, self._read, self._use, declaration=self)

    def _read(self, value: Any) -> Any:
        return super()._read(True if value.get("data") is None else value["data"])


@overload
def event(type: str, *, since: Literal["any", "run"] | None = None) -> DeclaredEvent[Any]: ...


@overload
def event[A](
    type: str, data: type[A], *, since: Literal["any", "run"] | None = None
) -> DeclaredEvent[A]: ...


def event(
    type: str, data: Any = Any, *, since: Literal["any", "run"] | None = None
) -> DeclaredEvent[Any]:
    """Declare a published event, and the type to which its data is converted.

    A wait pauses its run at an event that an earlier run of the function has taken. With
    `since="any"` it takes such an event, and with `"run"` it ignores all from before its run.
    """
    check_supported(data, f"the data of {type}")
    if since not in (None, "any", "run"):
        raise ValueError(f"since of the event {type} must be 'any' or 'run', not {since!r}")
    return DeclaredEvent("event", type, data, type=type, since=since)


def signal_of(
    signal: str | DeclaredSignal[Any] | DeclaredUpdate[Any, Any], data: Any, *,
    checks_classes: bool = True,
) -> Json:
    """Return the `type` and the `data` of a signal that is to be sent."""
    if isinstance(signal, str):
        return given(type=signal, data=data)
    type, target = signal._use["type"], signal._result_type
    if checks_classes:
        return given(type=type, data=to_checked_json(data, target, f"the data of {type}"))
    return given(type=type, data=to_json(data, target))


@dataclass(frozen=True)
class Decision[Output]:
    """The result of a human task. `by` is None if an operator skipped the task."""

    value: Output
    by: str | None
    at: str | None


class _HumanOptions(typing.TypedDict, total=False):
    users: Sequence[str]
    groups: Sequence[str]
    except_users: Sequence[str]
    show: Any


class DeclaredHuman[Output](Declaration):
    """Call it in a workflow function with a title, to wait for the answer of a person."""

    @overload
    def __call__(
        self, title: str, **options: typing.Unpack[_HumanOptions]
    ) -> Operation[Decision[Output]]: ...

    @overload
    def __call__(
        self, title: str, *, timeout: Duration, **options: typing.Unpack[_HumanOptions]
    ) -> Operation[Decision[Output] | None]: ...

    def __call__(
        self, title: str, *, users: Sequence[str] = (), groups: Sequence[str] = (),
        except_users: Sequence[str] = (), show: Any = None, timeout: Duration | None = None,
    ) -> Operation[Any]:
        """Open the task. Return the decision, or None after the timeout."""
        arguments = {
            "title": title, "users": users, "groups": groups, "except": except_users, "show": show,
        }
        arguments |= _timeout(timeout)
        return Operation(self.name, arguments, self._read, self._use, declaration=self)

    def _read(self, value: Any) -> Any:
        if value is None:
            return None
        return Decision(super()._read(value["value"]), value.get("by"), value.get("at"))


@overload
def human(
    name: str, *, form: Mapping[str, Any] | None = None, except_starter: bool = False
) -> DeclaredHuman[Any]: ...


@overload
def human[A](
    name: str, data: type[A], *, form: Mapping[str, Any] | None = None, except_starter: bool = False
) -> DeclaredHuman[A]: ...


def human(
    name: str, data: Any = Any, *, form: Mapping[str, Any] | None = None,
    except_starter: bool = False,
) -> DeclaredHuman[Any]:
    """Declare a human task. `form` is the JSON Schema of its decision."""
    return DeclaredHuman("human", name, data, form=form, exceptStarter=except_starter or None)


class DeclaredChild[Input, Output](Declaration):
    """Call it in a workflow function with an input, to run the child workflow."""

    _workflow: str | Definition[Input, Output]

    def __call__(self, input: Input, /) -> Operation[Output]:
        target = types_of(self._workflow)[0]
        return Operation(self.name, input, self._read, self._use, target, self)


@overload
def child[A, B](
    workflow: Definition[A, B], *, name: str | None = None, version: str = "latest",
    id: str | None = None, commit: typing.Literal["workflow"] | None = None,
) -> DeclaredChild[A, B]: ...


@overload
def child(
    workflow: str | Definition[Any, Any], *, name: str | None = None, version: str = "latest",
    wait: bool = True, id: str | None = None, commit: typing.Literal["workflow"] | None = None,
) -> DeclaredChild[Any, Any]: ...


def child(
    workflow: str | Definition[Any, Any], *, name: str | None = None, version: str = "latest",
    wait: bool = True, id: str | None = None, commit: typing.Literal["workflow"] | None = None,
) -> DeclaredChild[Any, Any]:
    """Declare a child workflow. Without `wait`, it is independent.

    Starting an independent child returns its workflow ID. `id` chooses that ID; if an open run has
    it, the call raises StepFailed with the status 409.

    With `commit="workflow"`, the child's point of no return is that of its parent too.
    """
    _check_commit(f"child {name_of(workflow)!r}", commit, **{"wait=False": not wait})
    declared: DeclaredChild[Any, Any] = DeclaredChild(
        "child", name or name_of(workflow), types_of(workflow)[1] if wait else types.NoneType,
        workflow=name_of(workflow), version=version, wait=wait, workflowId=id, commit=commit,
    )
    declared._workflow = workflow
    return declared
