"""Runs functions on the real engine in virtual time."""

import asyncio
import collections
import datetime
import functools
import inspect
import json
import shutil
import subprocess
import warnings
from collections.abc import Awaitable, Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Self

from pawl._baggage import write_baggage
from pawl._declared.declarations import (
    DeclaredEvent,
    DeclaredSignal,
    DeclaredStep,
    DeclaredUpdate,
    signal_of,
)
from pawl._declared.delivery import Warnings
from pawl._declared.operations import Duration, Json, WorkflowCodeError, given, milliseconds
from pawl._errors import PawlError, WorkflowFailed
from pawl._function.declaration import Function
from pawl._function.errors import incident
from pawl._function.execution import RULES, Execution, read_turns
from pawl._function.registry import Registry
from pawl._handlers import Handler, completed, failed
from pawl._held import HeldSteps, Job
from pawl._instants import write_start_time
from pawl._problems import problem
from pawl._responses import error_class
from pawl._step import Step
from pawl._typed import Definition, name_of, types_of
from pawl._values import convert, encode, to_json
from pawl._values.classes import to_checked_json
from pawl._values.encoding import to_text

_STEPS_MAX = 100_000  # for one call, after which the run counts as endless
_ALWAYS_REPLAYED_OPERATIONS = 100
_FINISHED = ("completed", "faulted", "cancelled", "terminated")


def runtime_warnings() -> Warnings:
    return Warnings(lambda message: warnings.warn(message, RuntimeWarning, stacklevel=1))


def _wait(awaitable: Awaitable[Any]) -> Any:
    async def wait() -> Any:
        return await awaitable

    with ThreadPoolExecutor(1) as thread:  # The test itself may be running on a loop.
        return thread.submit(asyncio.run, wait()).result()


class Sandbox:
    """Runs `workflows` on the engine of the `pawl` program, without a cluster and without waiting.

    A workflow is a function, or the text of a definition in the namespace `default`. `mocks` maps
    steps, or their names, to functions that receive the step's input. The declared `steps` run
    their real handlers, as do inline steps without a mock. A compensation needs neither.

    Time passes only in `skip`, and while a call waits for a result or a reply. A defect in a
    function raises WorkflowCodeError. `calls` has the name and input of each attempt of a step,
    `chunks` the step's name and the value of each streamed chunk, and `tasks` the human tasks that
    have opened.
    """

    def __init__(
        self, *workflows: Function[Any, Any] | str, steps: Sequence[DeclaredStep[Any, Any]] = (),
        mocks: Mapping[Any, Callable[[Any], Any]] | None = None, program: str = "pawl",
    ) -> None:
        self.calls: list[tuple[str, Any]] = []
        self.tasks: list[dict[str, Any]] = []
        self.chunks: list[tuple[str, Any]] = []
        self._mocks = dict(mocks or {})
        self._handlers: dict[str, Handler] = {}
        functions = [each for each in workflows if isinstance(each, Function)]
        self._registry = Registry(functions, steps, self._handlers, runtime_warnings())
        self._held = HeldSteps(lambda: None)
        self._assignments: collections.deque[Json] = collections.deque()
        self._revoked: list[Json] = []
        self._undecided: list[Json] = []
        self._commands: dict[tuple[str, int], Json] = {}
        self._compensations: set[str] = set()
        self._executions: dict[str, Execution] = {}
        self._defects: dict[str, WorkflowCodeError] = {}  # from between turns, by their run
        self._count = self._steps_left = self._now = 0

        path = shutil.which(program)
        if path is None:
            raise FileNotFoundError(f"cannot find {program!r}; install pawl or add it to PATH")
        self._engine = subprocess.Popen([path, "def", "simulate"], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE)
        try:
            for workflow in workflows:
                self._deploy(workflow)
        except BaseException:
            self.close()
            raise
        self._started_at = self._now

    def _deploy(self, workflow: Function[Any, Any] | str) -> None:
        if isinstance(workflow, str):
            self._ask("deploy", definition=workflow)
            return
        for step in workflow._calls.values():
            if step._compensation:
                self._compensations.add(step._compensation._use["type"])
        for version in reversed(workflow._versions):
            definition = json.loads(workflow.definition())
            definition["document"]["version"] = version
            self._ask("deploy", definition=definition)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_exception: object) -> None:
        self.close()

    def close(self) -> None:
        while self._executions:
            self._executions.popitem()[1].close()
        self._engine.communicate()

    @property
    def now(self) -> datetime.datetime:
        """The virtual time, which starts on 1 January 2026."""
        return datetime.datetime.fromtimestamp(self._now / 1000, datetime.UTC)

    @property
    def elapsed(self) -> datetime.timedelta:
        return datetime.timedelta(milliseconds=self._now - self._started_at)

    def start[Input, Output](
        self, workflow: Definition[Input, Output] | str, input: Input | None = None, *,
        id: str | None = None, version: str | None = None,
        baggage: Mapping[str, str] | None = None, start_at: datetime.datetime | None = None,
    ) -> SandboxWorkflow[Output]:
        """Start a workflow, and run it until it waits."""
        self._count += 1
        id = id or f"test-{self._count}"
        input_type, output_type = types_of(workflow)
        self._do("start", definition=name_of(workflow), workflowId=id,
                 input=to_checked_json(input, input_type, "the input"),
                 **given(version=version or getattr(workflow, "version", None),
                         baggage=write_baggage(baggage), startAt=write_start_time(start_at)))
        return SandboxWorkflow(self, id, output_type)

    def skip(self, duration: Duration) -> None:
        """Let time pass, and run everything that becomes due."""
        until = self._now + milliseconds(duration)
        self._steps_left = _STEPS_MAX
        self._serve_all()  # An exception may have left steps behind.
        while self._now < until:
            self._report_defects()
            self._ask("advance", until=until)
            self._serve_all()

    def publish(
        self, event: DeclaredEvent[Any] | str, data: Any = None, *, subject: str | None = None
    ) -> None:
        type = event if isinstance(event, str) else event._use["type"]
        self._do("publish", event=given(type=type, data=to_json(data, object), subject=subject))

    def decide(self, value: Any, *, task: Mapping[str, Any] | None = None) -> None:
        """Complete one of `tasks`, by default the last that is not decided."""
        if not (task or self._undecided):
            raise PawlError("no human task has opened", code="NOT_FOUND")
        id = (task or self._undecided[-1])["id"]
        self._undecided = [each for each in self._undecided if each["id"] != id]
        self._do("decide", task=id, output=to_json(value, object))

    def complete_step(self, key: str, output: Any = None) -> None:
        """Complete the detached step whose `Step.idempotency_key` is `key`."""
        self._do("finish", key=key, output=to_json(output, object))

    def _ask(self, request: str, **members: Any) -> Any:
        assert self._engine.stdin and self._engine.stdout
        self._engine.stdin.write(encode({"request": request, **members}) + b"\n")
        self._engine.stdin.flush()
        if not (line := self._engine.stdout.readline()):
            raise RuntimeError(f"`pawl def simulate` has exited with status {self._engine.wait()}; "
                               "it needs pawl 0.5.0 or later")

        response = json.loads(line)
        self._now = response["now"]
        self.tasks += response["tasks"]
        self._undecided += response["tasks"]
        self._assignments += response["steps"]
        if revoked := response["revoked"]:
            self._revoked += [step for step in self._assignments if step["fence"] in revoked]
            self._assignments = collections.deque(
                step for step in self._assignments if step["fence"] not in revoked
            )
        for warning in response.get("warnings", ()):
            self._registry.warnings.add_suspicion(warning["source"], warning["message"])
        if error := response.get("error"):
            raise error_class(error)(error.get("detail", ""), code=error["code"], response=error)
        return response.get("answer")

    def _do(self, request: str, **members: Any) -> Any:
        answer = self._ask(request, **members)
        self._steps_left = _STEPS_MAX
        self._serve_all()
        return answer

    def _wait_for(self, look: Callable[[], Json | None], id: str) -> Json:
        """Skip time until `look` finds something."""
        self._steps_left = _STEPS_MAX
        while (found := look()) is None:
            if self._ask("result", workflowId=id)["status"] == "paused":
                raise PawlError(f"workflow {id!r} is paused: {self._why(id)}", code="INCIDENT_OPEN")
            self._report_defects()
            before = self._now
            is_idle = self._ask("advance")["idle"] and not self._assignments and before == self._now
            self._serve_all()
            if is_idle and look() is None:
                raise PawlError(f"workflow {id!r} would wait forever: {self._why(id)}",
                                code="TIMEOUT")
        return found

    def _report_defects(self) -> None:
        """Raise the defect of an idle function, before the clock moves."""
        for execution in self._executions.values():
            execution.unrecorded.await_quiet(lambda: self._defects)

        for run in list(self._defects):
            try:
                self._do("turns", run=run, fence=self._executions[run].fence, step=0)
            except PawlError as error:
                if error.code != "STALE":
                    raise
                del self._defects[run]

    def _why(self, id: str) -> str:
        return "; ".join(wait["says"] for wait in self._ask("why", workflowId=id).get("waits", []))

    def _serve_all(self) -> None:
        while self._assignments or self._revoked:
            if self._revoked:
                self._report_stopped(Job(self._held, self._revoked.pop()))
                continue

            self._steps_left -= 1
            job = Job(self._held, self._assignments.popleft())
            if self._steps_left < 0:
                raise PawlError(f"workflow {job.step.workflow_id!r} is still running after "
                                f"{_STEPS_MAX} steps", code="TIMEOUT")
            is_turn = job.step.type in self._registry.functions and job.operation is None
            report = self._take_turn(job) if is_turn else self._run_step(job)
            assert report
            self._ask("report", report=json.loads(report))

    def _report_stopped(self, job: Job) -> None:
        try:
            if job.reports_its_stop:
                self._ask("report", report=json.loads(job.encode_report("returned")))
            else:  # A worker would stop listing the step, which frees its places.
                self._ask("lose", fence=job.step.fence)
        except PawlError as error:
            if error.code != "STALE":
                raise

    def _replayed(self, job: Job) -> Execution:
        """Replay from the start, to expose nondeterminism. A long run does so only at times."""
        step, number = job.step, job.step.input["turn"]
        execution = self._executions.pop(step.run, None)
        if execution and (max(execution.last_id, number) <= _ALWAYS_REPLAYED_OPERATIONS
                          or number.bit_count() == 1 or not execution.is_usable):
            execution.unrecorded.on_defect = None
            execution.close()
            execution = None

        function, version = self._registry.functions[step.type]
        replayed = execution or Execution(function, version, self._registry.warnings)
        self._executions[step.run] = replayed
        if not execution:
            replayed.unrecorded.on_defect = functools.partial(self._defects.__setitem__, step.run)
            read = functools.partial(self._ask, "turns", fence=step.fence, run=step.run,
                                     step=job.number, rules=RULES)
            replayed.replay(*read_turns(lambda after: read(after=after), 0))
        return replayed

    def _take_turn(self, job: Job) -> bytes:
        offer = job.step.input
        try:
            if noted := self._defects.get(job.step.run):
                raise noted
            turn = self._replayed(job).take_turn(offer["turn"], offer["inputs"], job.step.fence)
        except WorkflowCodeError as error:  # The test can then retry or cancel the paused run.
            spent = self._executions.pop(job.step.run)
            spent.unrecorded.on_defect = None
            spent.close()
            self._defects.pop(job.step.run, None)
            report = job.encode_report("failed", error=problem(incident(error)))
            self._ask("report", report=json.loads(report))
            raise

        for event in turn["events"] if turn else ():
            if event.get("command") == "step":
                self._commands[job.step.run, event["id"]] = event
                self._compensations.add(event.get("compensate", ""))
        return job.encode_report("completed", **given(turn=turn))

    def _run_step(self, job: Job) -> bytes | None:
        step = job.step
        command = self._commands.get((step.run, job.operation or 0), {})
        name = command.get("name", step.type)
        handler = self._mock(name) or self._mock(step.type) or self._handlers.get(step.type)
        if step.type in self._registry.functions:
            if not handler and (inline := self._replayed(job).inline(step.input["inline"])):
                handler = inline.handler(_wait, self._registry.warnings)
            step.input = to_json(command.get("arguments"))
        elif not handler and job.operation is None and step.type in self._compensations:
            handler = Handler(lambda _step: None)
        if not handler:
            raise LookupError(f"the step {name!r} has no mock; add it to mocks= or steps=")

        self.calls.append((name, to_json(step.input)))
        step._pawl_streams = None
        try:
            output = handler.call(step)
            return completed(job, handler, _wait(output) if inspect.isawaitable(output) else output)
        except AssertionError:
            raise
        except Exception as error:
            return failed(job, error)
        finally:
            self.chunks += [(name, chunk) for chunk in step._reports().chunks]

    def _mock(self, name: str) -> Handler | None:
        for key, mock in self._mocks.items():
            if getattr(key, "name", key) == name:
                return _mock_handler(mock, getattr(key, "_input_type", Any))
        return None


def _mock_handler(mock: Callable[[Any], Any], input_type: Any) -> Handler:
    def call(step: Step[Any]) -> Any:
        return mock(step.input)

    handler = Handler(call, input_type)
    handler.deliver = lambda _step, result: to_text(result, object)
    return handler


class SandboxWorkflow[Output]:
    """A workflow in a Sandbox. Each method runs it until it waits again."""

    def __init__(self, sandbox: Sandbox, id: str, output_type: Any) -> None:
        self.id = id
        self._sandbox = sandbox
        self._output_type = output_type

    @property
    def status(self) -> str:
        return str(self._sandbox._ask("result", workflowId=self.id)["status"])

    def result(self) -> Output:
        """Skip time until the workflow finishes, and return its output.

        Raises WorkflowFailed if it failed or was stopped. Raises PawlError with the code
        `INCIDENT_OPEN` if it is paused, and with `TIMEOUT` if it would never finish.
        """
        def look() -> Json | None:
            answer: Json = self._sandbox._ask("result", workflowId=self.id)
            return answer if answer["status"] in _FINISHED else None

        answer = self._sandbox._wait_for(look, self.id)
        if answer["status"] != "completed":
            error = answer.get("fault") or {}
            reason = error.get("detail") or error.get("title")
            raise WorkflowFailed(
                f"workflow {self.id!r} is {answer['status']}" + (f": {reason}" if reason else ""),
                code="WORKFLOW_FAILED", response={"error": error},
            )
        output: Output = convert(answer.get("output"), self._output_type, "output")
        return output

    def state(self, type: Any = Any) -> Any:
        shown = self._sandbox._ask("show", workflowId=self.id)
        if size := shown.get("oversizedState"):
            raise PawlError(f"the state of workflow {self.id!r} has {size} bytes, and the limit is "
                            "16 KiB; expose less", code="LIMIT")
        state = shown.get("state")
        return None if state is None else convert(state, type, "state")

    def signal(self, signal: DeclaredSignal[Any] | str, data: Any = None) -> None:
        self._sandbox._do("signal", workflowId=self.id, event=signal_of(signal, data))

    def update[Input, T](self, update: DeclaredUpdate[Input, T], data: Input) -> T:
        """Skip time until the handler replies. Raises Rejected if it rejects the update."""
        return self.start_update(update, data)()

    def start_update[Input, T](
        self, update: DeclaredUpdate[Input, T], data: Input
    ) -> Callable[[], T]:
        """Send an update, and return a function that waits for its reply as `update` does.

        In between, the test can give what the handler waits for, such as a decision.
        """
        sent = self._sandbox._do("signal", workflowId=self.id, event=signal_of(update, data),
                                 reply=True)

        def look() -> Json | None:
            answer: Json = self._sandbox._ask("reply", run=sent["run"], id=sent["id"],
                                              source=sent["source"])
            return answer if answer["replied"] else None

        def wait() -> T:
            answer = self._sandbox._wait_for(look, self.id)
            reply: T = convert(answer.get("reply"), update._reply_type, "reply")
            return reply

        return wait

    def cancel(self) -> None:
        self._sandbox._do("control", workflowId=self.id, action="cancel")

    def retry(
        self, *, accept_arguments: bool | None = None, accept: bool | None = None,
        renew_deadline: bool | None = None,
    ) -> None:
        """Resolve an incident as `pawl wf retry` does."""
        self._sandbox._do("control", workflowId=self.id, action="retry",
                          **given(acceptArguments=accept_arguments, accept=accept,
                                  renewDeadline=renew_deadline))

    def skip(self, output: Any = None) -> None:
        """Resolve an incident as `pawl wf skip` does."""
        self._sandbox._do("control", workflowId=self.id, action="skip",
                          output=to_json(output, object))
