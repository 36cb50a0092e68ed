"""Runs and replays workflow functions without a cluster."""

import contextlib
import datetime
import math
import types
import warnings
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from pawl._code.delivery import check_collected, check_types
from pawl._code.execution import Execution, journal, problem_of
from pawl._code.workflow import WorkflowFunction
from pawl._declared.declarations import Declaration, DeclaredChild
from pawl._declared.delivery import Warnings, delivered
from pawl._declared.operations import Json, Operation, StepFailed, WorkflowCodeError
from pawl._errors import StepError
from pawl._typed import types_of
from pawl._values import convert, encode, to_json

_OPERATIONS_MAX = 100_000
_START = datetime.datetime(2030, 1, 1, tzinfo=datetime.UTC)
_Function = WorkflowFunction[Any, Any]


@dataclass(frozen=True)
class FinishedRun[Output]:
    """`calls` has the name and arguments of each step, compensation and child, in order."""

    output: Output
    calls: list[tuple[str, Any]]
    elapsed: datetime.timedelta


def _may_have_effect(error: StepError) -> bool:
    if error.effect or error.temporary:
        return error.effect != "none"
    return error.type.rpartition("/")[2] in ("timeout", "communication", "outcome-unknown")


def _warnings() -> Warnings:
    return Warnings(lambda message: warnings.warn(message, RuntimeWarning, stacklevel=1))


def _check_kind(workflow: object, replacement: str) -> None:
    if not isinstance(workflow, WorkflowFunction):
        raise TypeError(f"this is only for @pawl.workflow; test a function with {replacement}")


class _Uncaught(Exception):
    """Carries an incident past the parents of its run, which cannot catch it."""


class _Driver:
    """Does the cluster's part for one run. `time` is infinite after a wait that never ends."""

    def __init__(
        self, workflow: _Function, version: str, mocks: Mapping[str, Callable[[Any], Any]],
        calls: list[tuple[str, Any]], time: float, warnings: Warnings,
    ) -> None:
        self.workflow, self.version = workflow, version
        self.mocks, self.calls, self.time = mocks, calls, time
        self.compensations: list[tuple[str, Any]] = []
        self.unknown: list[str] = []  # the steps whose compensation needs an operator
        self._warnings = warnings
        self._entries: list[Json] = []

    def run(self, input: Any) -> Any:
        check_types(self.workflow, self._warnings)
        value = to_json(input, self.workflow._input_type)
        start = {"value": value, "workflowId": "test", "seed": str(len(self.calls))}
        with self._replayed() as execution:
            self._entries.append(self._advance(execution, start))
            while pending := execution.pending:
                outcome = self._perform(pending)
                if math.isinf(self.time) or len(self._entries) > _OPERATIONS_MAX:
                    raise WorkflowCodeError(f"{pending.source}: the run never finishes with these "
                                            f"mocks; it is waiting for {pending.name}")
                self._entries.append(self._advance(execution, outcome))
        with self._replayed():
            if execution.failure:
                raise execution.failure
        return self._entries[-1]["arguments"]

    def _advance(self, execution: Execution, outcome: Json) -> Json:
        try:
            return execution.advance(outcome | {"time": self.time}, "test")
        except StepFailed as error:
            raise _Uncaught(error) from None

    @contextlib.contextmanager
    def _replayed(self) -> Iterator[Execution]:
        execution = Execution(self.workflow, self.version, self._warnings)
        with contextlib.closing(execution):
            execution.replay(self._entries)
            yield execution

    def _perform(self, operation: Operation[Any]) -> Json:
        try:
            return {"completed": operation.name, "value": to_json(self._value(operation))}
        except (StepError, StepFailed) as error:
            if not operation.use:
                raise _Uncaught(error) from None
            return {"completed": operation.name, "error": problem_of(error)}

    def _value(self, operation: Operation[Any]) -> Any:
        match operation.use["kind"] if operation.use else operation.name:
            case "sleep":
                self.time += operation.arguments / 1000
            case "commit":
                self.compensations.clear()
                self.unknown.clear()
            case "compensate":
                for name in self.unknown:
                    self._warnings.add(
                        f"ctx.compensate at {operation.source}",
                        f"{name} may have taken effect, so a cluster pauses here for an operator; "
                        "declare it with compensate_unknown",
                    )
                self.unknown.clear()
                while self.compensations:
                    name, arguments = self.compensations.pop()
                    self.calls.append((name, arguments))
                    self.mocks.get(name, to_json)(to_json(arguments))
            case "all" | "race":
                return self._concurrently(operation)
            case "signal" | "human" as kind:
                mock = self.mocks.get(operation.name)
                if mock and (data := mock(to_json(operation.arguments))) is not None:
                    at = datetime.datetime.fromtimestamp(self.time, datetime.UTC)
                    data = self._delivered(operation, data) if self._is_typed(operation) else data
                    decision = {"value": data, "by": "approver", "at": f"{at:%FT%T}Z"}
                    return [data] if kind == "signal" else decision
                self.time += operation.arguments.get("timeoutMs", math.inf) / 1000
            case _:
                return self._call(operation)
        return None

    def _concurrently(self, operation: Operation[Any]) -> Any:
        start, ends, outcomes = self.time, [], []
        for part in operation.parts:
            self.time = start
            outcomes.append(self._perform(part))
            if "error" in outcomes[-1] and operation.name == "all":
                with self._replayed() as execution:
                    self._advance(execution, outcomes[-1])
            ends.append(self.time)
            if operation.name == "race" and self.time == start:
                break
        if operation.name == "all":
            self.time = max(ends, default=start)
            check_collected(operation, len(encode(outcomes)), self._warnings)
            return outcomes
        self.time = min(ends)
        winner = ends.index(self.time)
        loser = operation.parts[1 - winner]
        if loser.use and loser.use["kind"] in ("step", "child"):
            self._warnings.add(
                f"ctx.race at {operation.source}", f"a cluster starts the loser {loser.name} and "
                "ends it when the race is decided, but this test runs all of it or none; test its "
                "effects on a cluster"
            )
        return [winner, outcomes[winner]]

    def _is_typed(self, operation: Operation[Any]) -> bool:
        return self.workflow._uses[operation.name]._result_type is not Any

    def _delivered(self, operation: Operation[Any], result: Any) -> Any:
        subject = f"the result of {operation.name}"
        target = self.workflow._uses[operation.name]._result_type
        if target is types.NoneType:
            return to_json(result)
        try:
            return delivered(result, target, subject, self._warnings)
        except ValueError as error:
            raise ValueError(f"{subject} {error}") from None

    def _call(self, operation: Operation[Any]) -> Any:
        name, arguments = operation.name, operation.arguments
        declared = self.workflow._uses[name]
        self.calls.append((name, arguments))
        if name in self.mocks:
            other = declared._use.get("compensate", {})
            try:
                result = self.mocks[name](to_json(arguments))
            except StepError as error:
                if "compensateUnknown" in declared._use and _may_have_effect(error):
                    self.compensations.append((other["name"], {"input": arguments, "output": None}))
                elif other and _may_have_effect(error) and error.effect != "done":
                    self.unknown.append(name)
                raise
            except Exception as error:
                if not isinstance(error, AssertionError | StepFailed):
                    error.add_note(f"On a cluster, this exception fails {name}, and the function "
                                   "can catch StepFailed. To test that, raise pawl.StepError.")
                raise
            output = self._delivered(operation, result)
            if other:
                self.compensations.append((other["name"], {"input": arguments, "output": output}))
            return output
        if declared._use.get("wait") is False:
            return None
        if isinstance(declared, DeclaredChild) and isinstance(declared._workflow, WorkflowFunction):
            target = declared._workflow
            child = _Driver(target, target.version, self.mocks, self.calls, self.time,
                            self._warnings)
            try:
                return child.run(arguments)
            finally:
                self.time = child.time
                self.compensations += child.compensations
                self.unknown += child.unknown
        raise WorkflowCodeError(f"{operation.source}: {name} has no mock")


def run[Input, Output](
    workflow: WorkflowFunction[Input, Output], input: Input,
    mocks: Mapping[Any, Callable[[Any], Any]] | None = None, *, version: str | None = None,
    now: datetime.datetime = _START,
) -> FinishedRun[Output]:
    """Run a function in memory without sleeping, and then replay it to expose nondeterminism.

    `mocks` maps items of `uses`, or their names, to functions of the arguments as JSON data. A mock
    fails its step, without retries, by raising StepError. A signal or a decision does not arrive if
    its mock is missing or returns None. Raises the error that would stop or fail the run. Issues
    a RuntimeWarning where a value changes on its way, or a cluster would behave differently.
    """
    _check_kind(workflow, "Sandbox")
    named = {k.name if isinstance(k, Declaration) else k: mock for k, mock in (mocks or {}).items()}
    driver = _Driver(workflow, version or workflow.version, named, [], now.timestamp(), _warnings())
    try:
        output = driver.run(input)
    except _Uncaught as uncaught:
        raise uncaught.args[0] from None
    elapsed = datetime.timedelta(seconds=round(driver.time - now.timestamp(), 3))
    return FinishedRun(convert(output, types_of(workflow)[1], "output"), driver.calls, elapsed)


def replay(
    workflow: _Function, history: Iterable[Mapping[str, Any]], *, version: str | None = None
) -> None:
    """Raise WorkflowCodeError unless the function repeats the operations in a run's history.

    `ctx.version` is that of the run. Pass `version` to check a migration instead.
    """
    _check_kind(workflow, "replay_open_runs")
    events = list(history)
    scheduled = [event["type"] for event in events
                 if event["event"] == "step-scheduled" and event["task"].endswith("/pawl-code")]
    if not scheduled and any(event["event"] == "workflow-queued" for event in events):
        return  # The run waits behind another with its ID, and has not called the function yet.
    name, _, recorded = (scheduled or [""])[-1].partition(":")
    if name != workflow.name:
        raise ValueError(f"the history has no code step of the workflow {workflow.name!r}")

    found = _warnings()
    if version is None and recorded not in workflow._versions:
        found.add(f"{name} {workflow.version}",
                  f"it does not serve this run of version {recorded}; declare also=, or keep the "
                  "older function registered")
    with contextlib.closing(Execution(workflow, version or recorded, found)) as execution:
        execution.replay(journal(events))
