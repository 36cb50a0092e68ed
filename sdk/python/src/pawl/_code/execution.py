"""Drives a function from one operation to the next. This module does no I/O."""

import contextlib
import contextvars
import functools
import json
import os
import traceback
import weakref
from collections.abc import Coroutine, Iterable, Mapping, Sequence
from typing import Any

from pawl._code.guards import FOREIGN, guarded
from pawl._code.timers import shortened
from pawl._code.workflow import WorkflowFunction
from pawl._declared.delivery import Warnings, delivered
from pawl._declared.guards import is_library, source_line
from pawl._declared.operations import (
    Json,
    Operation,
    StepFailed,
    WorkflowCodeError,
    converter,
    created,
    given,
)
from pawl._errors import StepError
from pawl._function.context import Context
from pawl._values import convert, to_json
from pawl._values.comparison import changes, is_compatible
from pawl._values.differences import excerpt
from pawl._values.defaults import Defaults

# Entries without a revision are from release 0.4.0, which converted values differently.
_REVISION = 2
_STATUSES = {"configuration": 400, "validation": 400, "expression": 400, "authentication": 401,
             "authorization": 403, "timeout": 408}
_DETAIL_CHARACTERS_MAX = 2048
_CLOSES_MAX = 100
# Functions that catch GeneratorExit forever. The collector would resume them inside another run.
_unclosable: list[object] = []


def journal(history: Iterable[Mapping[str, Any]]) -> list[Json]:
    """Return the outputs of the code steps that resumed the function."""
    return [
        event["value"] for event in history
        if event["event"] == "step-completed"
        and event["task"].endswith(("/pawl-code", "/pawl-catch"))
        and isinstance(event.get("value"), dict) and "received" in event["value"]
    ]


def problem_of(error: StepError | StepFailed) -> Json:
    status = error.status or _STATUSES.get(error.type, 500)
    detail = str(error.detail)[:_DETAIL_CHARACTERS_MAX]
    return given(type=error.type, status=status, title=error.title or None, detail=detail)


def _shown(entry: Json, other: Json) -> str:
    """Return an operation as a call, with the part of its arguments that differs from `other`."""
    texts = [json.dumps(each["arguments"], sort_keys=True) for each in (entry, other)]
    return f"{entry['operation']}({excerpt(*texts)})"


def _passed(operation: Operation[Any]) -> Any:
    """Return the arguments of an operation as the function passed them."""
    return [{"operation": part.name, "arguments": part.value}
            for part in operation.parts] or operation.value


class Execution:
    """One call of a function. Close it after any error."""

    def __init__(
        self, workflow: WorkflowFunction[Any, Any], version: str, warnings: Warnings
    ) -> None:
        self.cursor: str | None = None
        self._workflow = workflow
        self._version = version
        self._warnings = warnings
        self._defaults = Defaults()
        self._reset()

    def _reset(self) -> None:
        self.sequence = 0
        self.fence: str | None = None
        self.source = self._workflow._source
        self.pending: Operation[Any] | None = None
        self.failure: Exception | None = None
        self.is_late = False  # The uncaught error is that of an earlier operation.
        self._uncompensated: list[weakref.ref[StepFailed]] = []  # since the last `compensate`
        self._defects: list[str] = []
        self._output: Any = None
        self._is_legacy = False
        self._created: list[Operation[Any]] = []
        self._variables = contextvars.copy_context()
        self._variables.run(created.set, self._created)
        self._coroutine: Coroutine[Any, Any, Any] | None = None

    def advance(self, received: Json, fence: str) -> Json:
        """Give the function its input or a result, and return the next entry of the journal.

        Raises StepFailed if the function neither catches nor compensates the error of a step.
        """
        self._is_legacy = False
        entry = self._advance(received, fence)
        self._check_delivery(entry["operation"])
        return entry | given(revision=_REVISION, defaults=self._defaults.take_unrecorded() or None)

    def _advance(self, received: Json, fence: str) -> Json:
        result = None
        try:
            if self.sequence:
                result = self._result(received)
            else:
                self._start(received)
        except (ValueError, TypeError, LookupError, AttributeError) as error:
            subject = f"result of {self.pending.name}" if self.pending else "input"
            raise self._defect(
                f"the {subject} is invalid: {error}; correct it with "
                """`pawl wf set ID --input '{"value": ...}'`, and retry"""
            ) from error
        self._context._time = received["time"]
        name, arguments = self._resume(result)
        self.sequence, self.fence = self.sequence + 1, fence
        return {"sequence": self.sequence, "fence": fence, "source": self.source,
                "operation": name, "arguments": arguments, "received": received}

    def replay(self, entries: Sequence[Json]) -> None:
        """Advance through recorded entries, and check that the function repeats each of them."""
        for recorded in entries:  # An entry can have the defaults of earlier results.
            self._defaults.load(recorded.get("defaults", {}))

        can_restart = self.sequence == 0
        while mismatch := self._find_mismatch(entries):
            entry, recorded = mismatch
            # Release 0.4.0 recorded a generated default only as an argument.
            if not (can_restart and entry["operation"] == recorded["operation"]
                    and self._defaults.adopt(entry["arguments"], recorded["arguments"])):
                raise self._defect(
                    f"operation {recorded['sequence']} is now {_shown(entry, recorded)}, but the "
                    f"history has {_shown(recorded, entry)} from {recorded['source']}; restore the "
                    "code or make it deterministic, and retry"
                )
            self.close()
            self._reset()

    def _find_mismatch(self, entries: Sequence[Json]) -> tuple[Json, Json] | None:
        for recorded in entries:
            if recorded["sequence"] != self.sequence + 1:
                raise self._defect(f"the history is missing operation {self.sequence + 1}")
            self._is_legacy = "revision" not in recorded
            try:
                entry = self._advance(recorded["received"], recorded["fence"])
            except StepFailed as error:
                entry = {"operation": "fail", "arguments": str(error)}
            if self.pending and "lateMs" in recorded:
                entry["arguments"] = shortened(self.pending, recorded["lateMs"])

            source = _passed(self.pending) if self.pending else self._output
            if entry["operation"] != recorded["operation"] or not is_compatible(
                entry["arguments"], recorded["arguments"], source
            ):
                return entry, recorded
        return None

    def close(self) -> None:
        if self._coroutine:
            for _ in range(_CLOSES_MAX):  # Each `await` in a `finally` suspends it again.
                with contextlib.suppress(Exception):
                    return self._variables.run(self._coroutine.close)
            _unclosable.append(self._coroutine)

    def _defect(self, message: str, source: str | None = None) -> WorkflowCodeError:
        return WorkflowCodeError(f"{source or self.source}: {message}")

    def _check_delivery(self, name: str) -> None:
        """Check the values that the function sends to receivers with declared types."""
        workflow, pending = self._workflow, self.pending
        sent = [(f"the input of {part.name}", part.value, part.target, part.source)
                for part in (pending.parts or [pending] if pending else [])]
        if name == "return":
            sent = [(f"the output of {workflow.name}", self._output, workflow._output_type,
                     workflow._source)]

        for subject, value, target, source in sent:
            try:
                if target is not Any:
                    delivered(value, target, subject, self._warnings)
            except ValueError as error:
                raise self._defect(f"{subject} {error}", source) from None

    def _convert(self, place: str, value: Any, target: Any) -> Any:
        """Return a copy of an input or a result as a `target`. `place` is its part of the entry."""
        if target is Any:
            return to_json(value)
        read = functools.partial(convert, target=target, path="value", is_legacy=self._is_legacy)
        result = self._defaults.read(value, read, f"{self.sequence + 1}{place}")

        if self._is_legacy:
            with contextlib.suppress(ValueError, TypeError):
                found = changes(convert(to_json(value), target, "value"), result, "value")
                if swap := next((change for change in found if change.is_swap(target)), None):
                    self._warnings.add(
                        f"run {self._seed}", f"{swap} at {self.source}, because release 0.4.0 read "
                        "it so; check what the run did, and fork it from that operation"
                    )
        return result

    def _start(self, received: Json) -> None:
        self._seed = received["seed"]
        value = self._convert("", received["value"], self._workflow._input_type)
        self._context = Context(self._version, received["workflowId"], received["seed"])
        self._coroutine = self._workflow.function(self._context, value)

    def _result(self, received: Json) -> Any:
        if self.pending is None:
            raise self._defect("the function has already finished; fork the run to repeat a step")
        if received.get("error"):  # One part of `all` or `race` can ask whether it is caught.
            for part in self.pending.parts:
                if part.name == received.get("completed"):
                    return self._outcome(part, received)
        return self._outcome(self.pending, received)

    def _outcome(self, operation: Operation[Any], received: Json, place: str = "") -> Any:
        """Return the result of an operation, or its StepFailed."""
        name, value = operation.name, received.get("value")
        if received.get("completed") != name:
            raise self._defect(
                f"{name} has no result, because the run was moved or version {self._version} does "
                "not use it; fork or cancel the run", operation.source,
            )
        if received.get("error"):
            return StepFailed(name, received["error"])
        if name == "all":
            pairs = zip(operation.parts, received["value"], strict=True)
            results = [self._outcome(part, each, f"/{i}") for i, (part, each) in enumerate(pairs)]
        elif name == "race":
            index, outcome = received["value"]
            results = [index, self._outcome(operation.parts[index], outcome)]
        else:
            variables = contextvars.copy_context()
            variables.run(converter.set, functools.partial(self._convert, place))
            return variables.run(operation.read, value)
        failure = next((result for result in results if isinstance(result, StepFailed)), None)
        return failure or operation.read(results)

    def _resume(self, result: Any) -> tuple[str, Any]:
        assert self._coroutine
        self.pending = None
        self._created.clear()
        resume: Any = self._coroutine.send
        if isinstance(result, StepFailed):
            resume = self._coroutine.throw
            self._uncompensated.append(weakref.ref(result))
        try:
            awaited = self._variables.run(guarded, resume, result, self._defects)
        except StopIteration as stop:
            self._check_awaited([])
            self._output = stop.value
            try:
                return "return", to_json(stop.value, self._workflow._output_type)
            except ValueError as error:
                raise self._defect(f"the output {error}", self._workflow._source) from None
        except Exception as error:
            if error is result:
                self._check_awaited([])
                raise
            return "fail", self._failed(error)
        if not isinstance(awaited, Operation):
            raise self._defect(FOREIGN, self._suspended_at())
        self.source = awaited.source
        self._check_awaited([*awaited.parts, awaited])
        for part in awaited.parts:
            kind = part.use["kind"] if part.use else part.name
            if not (part.use or kind == "sleep") or (awaited.name, kind) == ("all", "signal"):
                raise self._defect(f"ctx.{awaited.name} cannot contain {kind}; await it separately")
        self.pending = awaited
        if awaited.name == "compensate":
            self._uncompensated.clear()
        return awaited.name, awaited.arguments

    def _failed(self, error: Exception) -> Json:
        frames = [(f.f_code.co_filename, n) for f, n in traceback.walk_tb(error.__traceback__)]
        own = [source_line(*frame) for frame in frames if not is_library(frame[0])]
        self.source = own[-1] if own else self.source
        if not isinstance(error, StepError | StepFailed):
            is_foreign = f"{os.sep}asyncio{os.sep}" in frames[-1][0] or str(error) == FOREIGN
            message = FOREIGN if is_foreign else f"{type(error).__name__}: {error}"
            callers = "".join(f", called from {source}" for source in reversed(own[:-1]))
            raise self._defect(message + callers) from error
        self._check_awaited([])
        if any(reference() is error for reference in self._uncompensated):
            self.is_late = True
            raise error
        self.failure = error
        return problem_of(error)

    def _suspended_at(self) -> str | None:
        source, coroutine = None, self._coroutine
        while frame := getattr(coroutine, "cr_frame", None):
            if not is_library(frame.f_code.co_filename):
                source = source_line(frame.f_code.co_filename, frame.f_lineno)
            coroutine = getattr(coroutine, "cr_await", None)
        return source

    def _check_awaited(self, awaited: list[Operation[Any]]) -> None:
        if self._defects:
            raise WorkflowCodeError(self._defects[0])
        unused = dict.fromkeys(self._created, True)
        for operation in awaited:
            name, declared = operation.name, self._workflow._uses.get(operation.name)
            if not unused.pop(operation, False):
                raise self._defect(f"{name} is awaited twice; call it again", operation.source)
            if operation.use and not (declared and declared._use == operation.use):
                raise self._defect(f"{name} is not in the workflow's uses; add it in a new "
                                   "version, or use @pawl.function", operation.source)
        for operation in unused:
            raise self._defect(f"{operation.name} is not awaited; add await, or pass it to ctx.all",
                               operation.source)
