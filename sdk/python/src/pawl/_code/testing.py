"""Runs and replays workflow functions without a cluster."""

import contextlib
import datetime
import math
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Generic

from pawl._code.declarations import Declaration, DeclaredChild, WorkflowFunction
from pawl._code.definition import Json
from pawl._code.execution import Execution, journal, problem_of
from pawl._code.operations import Operation, StepFailed, WorkflowCodeError, copied
from pawl._errors import StepError
from pawl._typed import Input, Output, types_of
from pawl._values import convert

_OPERATIONS_MAX = 100_000
_START = datetime.datetime(2030, 1, 1, tzinfo=datetime.UTC)
_Function = WorkflowFunction[Any, Any]


@dataclass(frozen=True)
class FinishedRun(Generic[Output]):
    """`calls` has the name and arguments of each step, compensation and child, in order."""

    output: Output
    calls: list[tuple[str, Any]]
    elapsed: datetime.timedelta


def _may_have_effect(error: StepError) -> bool:
    if error.effect or error.temporary:
        return error.effect != "none"
    return error.type.rpartition("/")[2] in ("timeout", "communication", "outcome-unknown")


class _Uncaught(Exception):
    """Carries an incident past the parents of its run, which cannot catch it."""


class _Driver:
    """Does the cluster's part for one run. `time` is infinite after a wait that never ends."""

    def __init__(
        self, workflow: _Function, version: str, mocks: Mapping[str, Callable[[Any], Any]],
        calls: list[tuple[str, Any]], time: float,
    ) -> None:
        self.workflow, self.version = workflow, version
        self.mocks, self.calls, self.time = mocks, calls, time
        self.compensations: list[tuple[str, Any]] = []
        self._entries: list[Json] = []

    def run(self, input: Any) -> Any:
        start = {"value": copied(input), "workflowId": "test", "seed": str(len(self.calls))}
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
        with contextlib.closing(Execution(self.workflow, self.version)) as execution:
            execution.replay(self._entries)
            yield execution

    def _perform(self, operation: Operation[Any]) -> Json:
        try:
            return {"completed": operation.name, "value": copied(self._value(operation))}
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
            case "compensate":
                while self.compensations:
                    name, arguments = self.compensations.pop()
                    self.calls.append((name, arguments))
                    self.mocks.get(name, copied)(copied(arguments))
            case "all" | "race":
                return self._concurrently(operation)
            case "signal" | "human" as kind:
                mock = self.mocks.get(operation.name)
                if mock and (data := mock(copied(operation.arguments))) is not None:
                    at = datetime.datetime.fromtimestamp(self.time, datetime.UTC)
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
            return outcomes
        self.time = min(ends)
        return [ends.index(self.time), outcomes[ends.index(self.time)]]

    def _call(self, operation: Operation[Any]) -> Any:
        name, arguments = operation.name, operation.arguments
        declared = self.workflow._uses[name]
        self.calls.append((name, arguments))
        if name in self.mocks:
            other = declared._use.get("compensate", {})
            try:
                output = copied(self.mocks[name](copied(arguments)))
            except StepError as error:
                if "compensateUnknown" in declared._use and _may_have_effect(error):
                    self.compensations.append((other["name"], {"input": arguments, "output": None}))
                raise
            if other:
                self.compensations.append((other["name"], {"input": arguments, "output": output}))
            return output
        if declared._use.get("wait") is False:
            return None
        if isinstance(declared, DeclaredChild) and isinstance(declared._workflow, WorkflowFunction):
            target = declared._workflow
            child = _Driver(target, target.version, self.mocks, self.calls, self.time)
            try:
                return child.run(arguments)
            finally:
                self.time = child.time
                self.compensations += child.compensations
        raise WorkflowCodeError(f"{operation.source}: {name} has no mock")


def run(
    workflow: WorkflowFunction[Input, Output], input: Input,
    mocks: Mapping[Any, Callable[[Any], Any]] | None = None, *, version: str | None = None,
    now: datetime.datetime = _START,
) -> FinishedRun[Output]:
    """Run a function in memory without sleeping, and then replay it to expose nondeterminism.

    `mocks` maps items of `uses`, or their names, to functions of the arguments as JSON data. A mock
    fails its step, without retries, by raising StepError. A signal or a decision does not arrive if
    its mock is missing or returns None. Raises the error that would stop or fail the run.
    """
    named = {k.name if isinstance(k, Declaration) else k: mock for k, mock in (mocks or {}).items()}
    driver = _Driver(workflow, version or workflow.version, named, [], now.timestamp())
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
    events = list(history)
    scheduled = [event["type"] for event in events
                 if event["event"] == "step-scheduled" and event["task"].endswith("/pawl-code")]
    name, _, recorded = (scheduled or [""])[-1].partition(":")
    if name != workflow.name:
        raise ValueError(f"the history has no code step of the workflow {workflow.name!r}")
    with contextlib.closing(Execution(workflow, version or recorded)) as execution:
        execution.replay(journal(events))
