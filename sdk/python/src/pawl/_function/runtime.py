"""Names this runtime, and finds operations that another one has started in a different order.

A replay compares neither closures nor the arguments of human tasks. If two such operations have the
same name and swap their places, each gets the other's result: one closure runs twice, or a
decision counts for the wrong item.
"""

import asyncio
import collections
import itertools
import json
import sys
from collections.abc import Iterable
from types import FrameType
from typing import TYPE_CHECKING

from pawl._declared.operations import Json

if TYPE_CHECKING:
    from pawl._function.commands import Command

RUNTIME = f"Python {sys.version_info.major}.{sys.version_info.minor}"


def _is_bare_closure(command: Json) -> bool:
    return command["command"] == "step" and not command.keys() & {"type", "call", "arguments"}


def wait_for_depth(command: Json) -> int:
    """Count the calls of `asyncio.wait_for` around a closure that is being started.

    Up to Python 3.11, each of them started a task, which delayed the closure.
    """
    depth = 0
    frame: FrameType | None = sys._getframe(1) if _is_bare_closure(command) else None
    while frame:
        if frame.f_code is asyncio.wait_for.__code__:
            depth += frame.f_locals["timeout"] is not None
        frame = frame.f_back
    return depth


def _mark(command: Json) -> str:
    """Return what tells the operation from others of its name, unless the code has changed."""
    if command["command"] == "human":
        return json.dumps(command.get("arguments"), sort_keys=True)
    return str(command.get("source"))


def find_reordering(issued: Iterable[Command], turn: Json, first: int) -> tuple[Json, str] | None:
    """Compare the commands of one input with the turn's events from the index `first` on.

    Return a command whose place is wrong or uncertain, and the end of a sentence about it.
    """
    recorded = itertools.takewhile(lambda event: "command" in event, turn["events"][first:])
    namesakes: dict[str, list[tuple[Command, Json]]] = collections.defaultdict(list)
    for command, event in zip(issued, recorded, strict=False):
        now = command.members
        is_opaque = now["command"] == "human" or _is_bare_closure(now)
        if is_opaque and now["name"] == event.get("name"):
            namesakes[now["name"]].append((command, event))

    for name, pairs in namesakes.items():
        marks = [_mark(command.members) for command, _ in pairs]
        earlier = [_mark(event) for _, event in pairs]
        if marks != earlier and sorted(marks) == sorted(earlier):
            return pairs[0][0].members, f"now starts its operations {name} in another order"

        is_confirmed = marks == earlier and len(set(marks)) == len(marks)
        if is_confirmed or "runtime" in (turn.get("memo") or {}):
            continue
        for (command, _), (following, _) in itertools.pairwise(pairs):
            if command.wait_for_depth > following.wait_for_depth:
                return command.members, (
                    f"starts several steps {name} without input=, whose order under "
                    "asyncio.wait_for depends on a version of Python that the history lacks")
    return None
