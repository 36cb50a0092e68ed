"""Serves the code steps of a worker: deployment, the cache of suspended functions, and replay."""

import collections
import functools
import json
import threading
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from pawl._client import Client
from pawl._code.declarations import DeclaredStep, WorkflowFunction
from pawl._code.definition import Json
from pawl._code.execution import Execution, journal
from pawl._code.operations import StepFailed, WorkflowCodeError
from pawl._errors import PawlError, StepError
from pawl._gateways import segment
from pawl._logs import log
from pawl._problems import unexpected
from pawl._step import Step

_LONG_RUN = 10_000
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
        self._cache_size = cache_size
        self._connect = connect
        self._client = connect()
        self._cache: collections.OrderedDict[str, Execution] = collections.OrderedDict()
        self._lock = threading.Lock()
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

    def deploy(self) -> None:
        """Deploy the missing versions, and check that the others have the same `uses`."""
        for workflow in self.workflows:
            text = workflow.definition(self._client.namespace)
            path = f"definitions/{segment(workflow.name)}/versions/{segment(workflow.version)}"
            try:
                document = self._client.request("GET", path)["definition"]["document"]
            except PawlError as error:
                if error.code != "NOT_FOUND":
                    raise
                self._client.deploy(text)
                continue
            own = json.loads(text)["document"]["metadata"]["pawl-code"]
            if document.get("metadata", {}).get("pawl-code") != own:
                raise PawlError(
                    f"{workflow.name} {workflow.version} is already deployed with other uses; "
                    "nothing was changed; raise the version", code="CONFLICT",
                )

    def close(self) -> None:
        self._evict(0)
        self._client.close()
        self._client = self._connect()  # The next start reads the environment again.

    def _serve(self, workflow: WorkflowFunction[Any, Any], version: str, step: Step) -> Json:
        members = step.input["context"] | step.input
        key, sequence = f"{step.run}:{version}", members.get("sequence", 0)
        received = {name: members[name] for name in _RECEIVED if name in members}
        if not sequence:
            received |= {"workflowId": step.workflow_id, "seed": step.run}
        with self._lock:
            execution = self._cache.pop(key, None) or Execution(workflow, version)
        is_kept = False
        try:
            if not self._catch_up(execution, step):
                execution.close()
                execution = Execution(workflow, version)
                if not self._catch_up(execution, step):
                    raise WorkflowCodeError(f"{workflow._source}: the run's variables do not match "
                                            "its history; restore them, or fork the run")
            is_question = execution.pending and execution.pending.name != received.get("completed")
            entry = execution.advance(received, step.fence)
            if is_question:  # The function catches the error, once the other parts have finished.
                return {}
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
