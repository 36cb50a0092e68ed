"""Serves the code steps of a worker: deployment, the cache of suspended functions, and replay."""

import collections
import datetime
import functools
import math
import threading
import time
import types
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from pawl._client import Client
from pawl._code.delivery import COLLECTED_BYTES_MAX, check_collected, check_types
from pawl._code.execution import Execution, journal
from pawl._code.timers import durations, shortened
from pawl._code.versions import Versions
from pawl._code.workflow import WorkflowFunction
from pawl._declared.declarations import Declaration, DeclaredStep
from pawl._declared.delivery import Warnings, delivered
from pawl._declared.operations import Json, Operation, StepFailed, WorkflowCodeError
from pawl._declared.versions import check_latest
from pawl._errors import PawlError, StepError
from pawl._logs import log
from pawl._problems import unexpected
from pawl._step import Step
from pawl._values import encode

_LONG_RUN = 10_000
_LARGE_ALL = 100
_LATE_SECONDS = 1.0
_RECEIVED = ("completed", "value", "error", "time")


class Host:
    def __init__(
        self, workflows: Sequence[WorkflowFunction[Any, Any]], cache_size: int,
        connect: Callable[[], Client],
    ) -> None:
        if cache_size < 0:
            raise ValueError(f"cache_size must not be negative, but is {cache_size}")
        self.workflows = tuple(workflows)
        self.code_types = {f"{w.name}:{v}" for w in self.workflows for v in w._versions}
        self._served_versions = {v for w in self.workflows for v in w._versions}
        self._cache_size = cache_size
        self._connect = connect
        self._client = connect()
        self._cache: collections.OrderedDict[str, Execution] = collections.OrderedDict()
        self._lock = threading.Lock()
        self._versions = Versions()
        self._warnings = Warnings(functools.partial(log.warning, "%s"))
        # Each failed part of an `all` needs the same journal.
        self._last_read: tuple[object, list[Json], str | None] = (None, [], None)

    def handlers(self) -> Iterator[tuple[Any, Callable[[Step[Any]], Any]]]:
        """Yield the types and handlers of the code steps, and of the steps that they use."""
        steps = {}
        for workflow in self.workflows:
            for version in workflow._versions:
                serve = functools.partial(self._serve, workflow, version)
                yield f"{workflow.name}:{version}", serve
            for use in workflow._uses.values():
                for step in (use, use._compensation) if isinstance(use, DeclaredStep) else ():
                    if step and step.handler:
                        steps[step._use["type"], step.handler] = (step._type, step.handler)
        yield from steps.values()

    def deliveries(self) -> Iterator[tuple[str, Callable[[Step[Any], Any], Any]]]:
        """Yield the step types whose results the functions read, and their `Handler.deliver`."""
        for workflow in self.workflows:
            for use in workflow._uses.values():
                is_local = isinstance(use, DeclaredStep) and use.handler
                if is_local and use._result_type is not types.NoneType:
                    yield use._use["type"], functools.partial(self._deliver, use)

    def deploy(self) -> None:
        """Deploy the missing versions, and check that the others have the same `uses`."""
        for workflow in self.workflows:
            check_types(workflow, self._warnings)
            self._versions.deploy(self._client, workflow)
        for workflow in {workflow.name: workflow for workflow in self.workflows}.values():
            check_latest(self._client, workflow.name, workflow.version, self.code_types)

    def close(self) -> None:
        self._evict(0)
        self._client.close()
        self._client = self._connect()  # The next start reads the environment again.

    def _deliver(self, use: Declaration, step: Step[Any], result: Any) -> Any:
        output = delivered(result, use._result_type, f"the result of {use.name}", self._warnings)
        for version in self._served_versions:
            execution = self._cache.get(f"{step.run}:{version}")
            pending = execution.pending if execution else None
            if pending and pending.name == "all":
                size = len(encode(output))
                if size * len(pending.parts) > COLLECTED_BYTES_MAX:
                    count = sum(part.name == use.name for part in pending.parts)
                    check_collected(pending, size * count, self._warnings)
        return output

    def _serve(self, workflow: WorkflowFunction[Any, Any], version: str, step: Step) -> Json:
        members = step.input["context"] | step.input
        key, sequence = f"{step.run}:{version}", members.get("sequence", 0)
        received = {name: members[name] for name in _RECEIVED if name in members}
        if not sequence:
            received |= {"workflowId": step.workflow_id, "seed": step.run}
        with self._lock:
            execution = self._cache.pop(key, None) or Execution(workflow, version, self._warnings)
        is_kept, cursor = False, execution.cursor
        try:
            if not self._catch_up(execution, step):
                execution.close()
                execution = Execution(workflow, version, self._warnings)
                if not self._catch_up(execution, step):
                    raise WorkflowCodeError(f"{workflow._source}: the run's variables do not match "
                                            "its history; restore them, or fork the run")
            is_question = execution.pending and execution.pending.name != received.get("completed")
            if is_question and execution.pending and len(execution.pending.parts) >= _LARGE_ALL:
                self._warnings.add(f"the failures of ctx.all at {execution.source}",
                                   "each failed part replays the whole function; return expected "
                                   "failures as results, or pass fewer operations at once")
            entry = execution.advance(received, step.fence)
            if is_question:  # The function catches the error, once the other parts have finished.
                return {}
            if pending := execution.pending:
                self._versions.check_operation(self._client, workflow, version, pending)
                if late_ms := self._delay(execution, pending, step, cursor):
                    entry |= {"arguments": shortened(pending, late_ms), "lateMs": late_ms}
            if sequence == _LONG_RUN:
                log.warning("workflow %r has %d operations, which slows its replay; continue in a "
                            "new workflow", step.workflow_id, sequence)
            is_kept = execution.pending is not None
            return entry
        except StepFailed as error:
            detail = f"{execution.source}: {error.detail or error.title or error.type}"
            use = workflow._uses[error.step]._use
            if execution.is_late:
                detail += (f"; retry does not repeat {error.step}, because other operations "
                           "followed it: fork or cancel the run")
            elif (use["kind"] == "child" or "effect" in error.problem
                  or ("atMostOnce" in use and error.status == 408)):
                detail += "; retry does not repeat it: skip it with a result, or fork the run"
            raise StepError(detail, type=error.type, status=error.status, title=error.title,
                            retryable=False, effect="none") from None
        except WorkflowCodeError as error:
            raise StepError(str(error), title="Error in workflow code", retryable=False,
                            effect="none") from error
        except PawlError as error:  # The history could not be read.
            raise unexpected(error, "none") from error
        finally:
            self._release(key, execution, is_kept)

    def _delay(
        self, execution: Execution, pending: Operation[Any], step: Step, cursor: str | None
    ) -> int:
        """Return the milliseconds since `ctx.now`, if an operation with a timer starts late."""
        now = step.input["time"]
        if time.time() - now < _LATE_SECONDS or not durations(pending):
            return 0

        # This machine's clock can be wrong, and must not make a timer fire early.
        page = self._client.request("GET", f"runs/{step.run}/history", query={"after": cursor})
        execution.cursor = page["next"]
        times = [datetime.datetime.fromisoformat(event["time"]).timestamp()
                 for event in page["events"][-1:]]
        late = max(times, default=now) - now
        return math.floor(late * 1000) if late >= _LATE_SECONDS else 0

    def _release(self, key: str, execution: Execution, is_kept: bool) -> None:
        with self._lock:
            is_kept = is_kept and self._cache.setdefault(key, execution) is execution
        if not is_kept:
            execution.close()
        self._evict(self._cache_size)

    def _evict(self, size: int) -> None:
        with self._lock:
            evicted = [self._cache.popitem(last=False)[1] for _ in range(len(self._cache) - size)]
        for execution in evicted:
            execution.close()

    def _catch_up(self, execution: Execution, step: Step) -> bool:
        """Replay up to the step. Return False if the cluster did not accept the cached state."""
        context = step.input["context"]
        sequence, fence = context.get("sequence", 0), context.get("fence")
        if execution.sequence < sequence:
            entries, execution.cursor = self._read(step.run, fence, execution.cursor)
            if execution.sequence and all(entry["fence"] != execution.fence for entry in entries):
                return False
            execution.replay([e for e in entries if execution.sequence < e["sequence"] <= sequence])
        return (execution.sequence, execution.fence) == (sequence, fence)

    def _read(self, run: str, fence: str, after: str | None) -> tuple[list[Json], str | None]:
        key, entries, cursor = self._last_read
        if key != (run, fence, after):
            path = f"runs/{run}/history"
            page = self._client.request("GET", path, query={"after": after})
            entries, cursor = journal(page["events"]), page["next"]
            while before := page["previous"]:
                page = self._client.request("GET", path, query={"after": after, "before": before})
                entries[:0] = journal(page["events"])
            self._last_read = ((run, fence, after), entries, cursor)
        return entries, cursor
