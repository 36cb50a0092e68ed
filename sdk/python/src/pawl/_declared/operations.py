"""What a function awaits, and the errors that it can meet."""

import contextvars
import datetime
import functools
import math
import re
import sys
from collections.abc import Callable, Coroutine, Generator
from typing import Any, Protocol

from pawl._declared.guards import source_line
from pawl._errors import message_of
from pawl._values.encoding import parse, written

Json = dict[str, Any]
Duration = float | datetime.timedelta

_STANDARD_TYPE = re.compile(
    r"^https://(serverlessworkflow\.io/spec/1\.0\.0/errors/"
    r"|pawl\.dev/errors/(?=outcome-unknown$|breaker-open$|quota-exceeded$))"
)

converter: contextvars.ContextVar[Callable[[Any, Any], Any]] = contextvars.ContextVar("pawl.read")
"""While an operation reads its result, returns JSON as a value of the given type."""


class StepFailed(Exception):
    """A step or a child workflow has failed, after its retries.

    `step` is its name. `type` is a URI, or the name of a standard type such as `timeout`.
    """

    def __init__(self, step: str, problem: Json) -> None:
        self.step = step
        self.problem = dict(problem)
        self.type = _STANDARD_TYPE.sub("", problem.get("type") or "runtime")
        self.status: int = problem.get("status") or 500
        self.title: str | None = problem.get("title")
        self.detail: str = problem.get("detail") or ""
        super().__init__(f"{step} failed: {self.detail or self.title or self.type}")

    @functools.cached_property
    def message(self) -> str:
        """The text of the error, without the causes and the traceback that `detail` can have."""
        return message_of(self.problem)

    @functools.cached_property
    def data(self) -> Any:
        """The JSON data of the error, or None."""
        return self.problem.get("data")


class WorkflowCodeError(Exception):
    """A function has a defect, or does not match its history. A worker raises an incident."""

    _pawl_data: Json | None = None  # for the incident's error


def given(**members: Any) -> Json:
    return {name: value for name, value in members.items() if value is not None}


def milliseconds(duration: Duration) -> int:
    seconds = duration.total_seconds() if isinstance(duration, datetime.timedelta) else duration
    return max(math.ceil(round(seconds * 1000, 3)), 0)


class Performer(Protocol):
    """Runs the operations of a `pawl.function`."""

    async def perform(self, operation: Operation[Any]) -> Any: ...

    def report_unawaited(self, operation: Operation[Any]) -> None: ...


performer: contextvars.ContextVar[Performer] = contextvars.ContextVar("pawl.performer")


class Operation[Result](Coroutine[Any, Any, Result]):
    """A step, a wait or a child workflow. It starts when it is awaited, or when its task starts."""

    __slots__ = ("_coroutine", "_performer", "declaration", "name", "read", "source", "target",
                 "use", "value", "written")

    def __init__(
        self, name: str, arguments: Any, read: Callable[[Any], Result], use: Json | None = None,
        target: Any = Any, declaration: Any = None,
    ) -> None:
        self._performer: Performer | None = None
        self._coroutine: Coroutine[Any, Any, Result] | None = None
        caller = sys._getframe(2)
        self.name = name
        self.written = written(arguments, target)
        self.value = arguments  # as the function passed them
        self.target = target  # the type that their receiver declares
        self.read = read
        self.use = use
        self.declaration = declaration
        self.source = source_line(caller.f_code.co_filename, caller.f_lineno)
        self._performer = performer.get(None)
        if not (self._performer or sys.is_finalizing()):
            raise RuntimeError(f"{name} can be called only by a workflow function")

    @property
    def arguments(self) -> Any:
        """A new copy of the arguments, as JSON data."""
        return parse(self.written.text)

    def __await__(self) -> Generator[Any, Any, Result]:
        return (yield from self._started().__await__())

    def send(self, value: Any, /) -> Any:
        return self._started().send(value)

    def throw(self, *error: Any) -> Any:
        return self._started().throw(*error)

    def close(self) -> None:
        if self._performer:
            self._started().close()

    def __del__(self) -> None:
        if self._performer and not self._coroutine:
            self._performer.report_unawaited(self)

    def _started(self) -> Coroutine[Any, Any, Result]:
        if not self._performer:
            raise RuntimeError(f"{self.name} cannot start while the interpreter exits")
        self._coroutine = self._coroutine or self._performer.perform(self)
        return self._coroutine
