"""Checks changed code against the runs that it will have to continue."""

import contextlib
import json
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from pawl._client import Client
from pawl._code.testing import replay as replay_with_uses
from pawl._code.workflow import WorkflowFunction
from pawl._declared.delivery import Warnings
from pawl._declared.operations import Json, WorkflowCodeError
from pawl._function.behaviour import Behaviour
from pawl._function.declaration import Function
from pawl._function.deployment import deployed_behaviour
from pawl._function.execution import Execution
from pawl._function.testing import runtime_warnings

_OPEN_RUNS = "definition = {} and status in (running, waiting, paused)"
_SHOWN_PROBLEMS_MAX = 20
_AnyFunction = Function[Any, Any] | WorkflowFunction[Any, Any]


def turns_of(history: Iterable[Mapping[str, Any]]) -> list[Json]:
    return [event["value"] for event in history if event["event"] == "turn-accepted"]


def replay_turns(
    function: Function[Any, Any], version: str, turns: Sequence[Json], accepted: Sequence[str] = (),
    warnings: Warnings | None = None, behaviour: Behaviour | None = None,
) -> None:
    execution = Execution(function, version, warnings or runtime_warnings(), behaviour=behaviour)
    with contextlib.closing(execution):
        execution.replay(turns, accepted)


def _replay_run(
    client: Client, function: _AnyFunction, found: Mapping[str, Any], warnings: Warnings,
    behaviours: dict[str, Behaviour],
) -> None:
    handle = client.workflow(found["workflowId"], run=found["run"])
    history = handle.history()
    if not isinstance(function, Function):
        return replay_with_uses(function, history)

    # Such a run has no turns, so it would pass without being checked.
    if any((event.get("task") or "").endswith("/pawl-code") for event in history):
        raise WorkflowCodeError(f"version {found['version']} is of the other kind; keep its "
                                "pawl.workflow registered, and do not list it in also=")

    turns = turns_of(history)
    shown: Mapping[str, Any] = handle.show() if turns else {}
    accepted = shown.get("acceptedArguments", ())

    version = found["version"]
    if version not in behaviours:
        behaviours[version] = deployed_behaviour(client, function, version)
    return replay_turns(function, version, turns, accepted, warnings, behaviours[version])


def replay_open_runs(client: Client, *functions: _AnyFunction) -> int:
    """Replay every open run of these functions, and return their number. Changes nothing.

    Raises WorkflowCodeError if the code does not repeat a history, or if none of the functions
    serves the version of a run. They can be declared with `pawl.function` or `pawl.workflow`.
    """
    # A worker ignores the build metadata of a version.
    served = {(each.name, version.partition("+")[0]): each
              for each in functions for version in each._versions}

    count, problems, warnings = 0, [], runtime_warnings()
    for name in dict.fromkeys(each.name for each in functions):
        behaviours: dict[str, Behaviour] = {}  # by version
        for found in client.search(_OPEN_RUNS.format(json.dumps(name))):
            count += 1
            version = found["version"]
            try:
                if not (function := served.get((name, version.partition("+")[0]))):
                    raise WorkflowCodeError(f"no function serves {name} {version}; list that "
                                            "version in also=, or keep its function")
                _replay_run(client, function, found, warnings, behaviours)
            except WorkflowCodeError as error:
                problems.append(f"workflow {found['workflowId']!r}: {error}")

    if problems:
        raise WorkflowCodeError("\n".join([f"{len(problems)} of {count} open runs do not replay",
                                           *problems[:_SHOWN_PROBLEMS_MAX]]))
    return count
