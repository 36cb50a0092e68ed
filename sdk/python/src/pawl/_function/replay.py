"""Checks changed code against the runs that it will have to continue."""

import contextlib
import json
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from pawl._client import Client
from pawl._declared.delivery import Warnings
from pawl._declared.operations import Json, WorkflowCodeError
from pawl._function.declaration import Function
from pawl._function.execution import Execution
from pawl._function.testing import runtime_warnings

_OPEN_RUNS = "definition = {} and status in (running, waiting, paused)"
_SHOWN_PROBLEMS_MAX = 20


def turns_of(history: Iterable[Mapping[str, Any]]) -> list[Json]:
    return [event["value"] for event in history if event["event"] == "turn-accepted"]


def replay_turns(
    function: Function[Any, Any], version: str, turns: Sequence[Json], accepted: Sequence[str] = (),
    warnings: Warnings | None = None,
) -> None:
    execution = Execution(function, version, warnings or runtime_warnings())
    with contextlib.closing(execution):
        execution.replay(turns, accepted)


def _replay_run(
    client: Client, function: Function[Any, Any], found: Mapping[str, Any], warnings: Warnings
) -> None:
    handle = client.workflow(found["workflowId"], run=found["run"])
    history = handle.history()

    # Such a run has no turns, so it would pass without being checked.
    if any((event.get("task") or "").endswith("/pawl-code") for event in history):
        raise WorkflowCodeError(f"version {found['version']} is deployed with uses, which this SDK "
                                "cannot serve; let a worker with the SDK of 0.8.0 finish the run")

    turns = turns_of(history)
    shown: Mapping[str, Any] = handle.show() if turns else {}
    replay_turns(function, found["version"], turns, shown.get("acceptedArguments", ()), warnings)


def replay_open_runs(client: Client, *functions: Function[Any, Any]) -> int:
    """Replay every open run of these functions, and return their number. Changes nothing.

    Raises WorkflowCodeError if the code does not repeat a history, or if none of the functions
    serves the version of a run.
    """
    # A worker ignores the build metadata of a version.
    served = {(each.name, version.partition("+")[0]): each
              for each in functions for version in each._versions}

    count, problems, warnings = 0, [], runtime_warnings()
    for name in dict.fromkeys(each.name for each in functions):
        for found in client.search(_OPEN_RUNS.format(json.dumps(name))):
            count += 1
            version = found["version"]
            try:
                if not (function := served.get((name, version.partition("+")[0]))):
                    raise WorkflowCodeError(f"no function serves {name} {version}; list that "
                                            "version in also=, or keep its function")
                _replay_run(client, function, found, warnings)
            except WorkflowCodeError as error:
                problems.append(f"workflow {found['workflowId']!r}: {error}")

    if problems:
        raise WorkflowCodeError("\n".join([f"{len(problems)} of {count} open runs do not replay",
                                           *problems[:_SHOWN_PROBLEMS_MAX]]))
    return count
