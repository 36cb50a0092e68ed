"""Turns operations into the commands of a turn, and compares commands with recorded ones."""

import json
from collections.abc import Container
from dataclasses import dataclass
from typing import Any

from pawl._declared.operations import Json, Operation, given
from pawl._values.differences import Difference, Origin, differences, excerpt
from pawl._values.encoding import Written, parse
from pawl._values.renames import Rename, renames

# Options, durations, messages and source lines can change while a run is open.
_IDENTIFYING = ("command", "id", "name", "type", "call", "workflow", "workflowId", "signal",
                "operation")
_DATA = ("arguments", "value", "values", "correlate")
_ANSWERS = ("reply", "reject")


@dataclass(slots=True)
class Command:
    members: Json
    passed: Any = None
    """Its data as the function passed it."""
    target: Any = Any
    """The type that the receiver declares for that data."""
    wait_for_depth: int = 0

    def for_replay(self) -> Command:
        """Parse the arguments. A new turn needs only their text."""
        if isinstance(arguments := self.members.get("arguments"), Written):
            self.members["arguments"] = parse(arguments.text)
        return self

    def compare(self, recorded: Json) -> list[Difference] | None:
        """Return the differences in the data, or None if `recorded` is another command."""
        now = self.members
        if now.get("command") in _ANSWERS and recorded.get("command") in _ANSWERS:
            return [] if now["signal"] == recorded["signal"] else None
        if any(now.get(key) != recorded.get(key) for key in _IDENTIFYING):
            return None

        data = () if now.get("command") == "human" else ("arguments", "correlate")
        origin = Origin(self.passed, self.target)
        return [each for key in data
                for each in differences(now.get(key), recorded.get(key), origin)]

    def renames(self, recorded: Json) -> list[Rename]:
        origin = Origin(self.passed, self.target)
        return renames(self.members.get("arguments"), recorded.get("arguments"), origin)


def _data(command: Json) -> str:
    return "".join(json.dumps(command[key], sort_keys=True) for key in _DATA if key in command)


def shown(command: Json, other: Json | None = None) -> str:
    """Return a command as a call, with the part of its data that differs from `other`."""
    name = command.get("name", command["command"])
    return f"{name}({excerpt(_data(command), _data(other or {}))})"


def _step(operation: Operation[Any], use: Json, calls: Container[str]) -> Json:
    retry = {"retries": use["retries"]} if "retries" in use else use.get("retry")
    command = given(command="step", timeoutMs=use.get("timeoutMs"), retry=retry,
                    attemptTimeoutMs=use.get("attemptTimeoutMs"))
    is_declared = use["kind"] == "step"
    if is_declared and operation.name in calls:
        return command | {"call": operation.name, "arguments": operation.written}

    compensation = use.get("compensate", {})
    if "arguments" in use or compensation.keys() & {"arguments", "retries"}:
        raise ValueError(f"{operation.name} has arguments, or a compensation with options; declare "
                         "it with pawl.step, and list it in calls= of a new version")
    if is_declared:
        command |= {"type": use["type"], "arguments": operation.written}
    elif operation.declaration.has_input:
        command["arguments"] = operation.written
    return command | given(atMostOnce=use.get("atMostOnce"), compensate=compensation.get("type"),
                           compensateUnknown=use.get("compensateUnknown"),
                           harmless=use.get("harmless"), commit=use.get("commit"))


def describe(operation: Operation[Any], calls: Container[str], started_by: str) -> Json:
    """Return the members of an operation's command, without `id`. Raises ValueError."""
    use = operation.use or {}
    command: Json
    match use.get("kind"), operation.name:
        case "step" | "inline", _:
            command = _step(operation, use, calls)
        case "child", _:
            version = None if use["version"] == "latest" else use["version"]
            command = {"command": "child", "workflow": use["workflow"],
                       "arguments": operation.written}
            command |= given(version=version, detach=not use["wait"] or None,
                             workflowId=use.get("workflowId"), commit=use.get("commit"))
        case "event", _:
            command = {"command": "listen", "type": use["type"],
                       "correlate": operation.arguments["correlate"],
                       **given(since=use.get("since"))}
        case "human", _:
            task = given(**operation.arguments, form=use.get("form"))
            task.pop("timeoutMs", None)
            if use.get("exceptStarter") and started_by:
                task["except"] = [*task["except"], started_by]
            command = {"command": "human", "arguments": task}
        case None, "signal":
            arguments = operation.arguments
            command = {"command": "signal", "workflowId": arguments["workflowId"],
                       "type": arguments["type"], "arguments": arguments.get("data")}
        case _:
            assert operation.name == "compensate"
            command = {"command": "compensate"}
    return command | {"name": operation.name, "source": operation.source}
