"""A replay notices operations of one name that another runtime has started in a different order."""
import asyncio
import contextlib

import pytest

import pawl
from pawl._function.execution import Execution
from pawl._function.replay import replay_turns
from pawl._function.testing import runtime_warnings
from pawl._values import to_json

START = {"input": "start", "at": 0, "value": None, "run": "r", "workflowId": "w", "startedBy": ""}


def first_turn(function):
    with contextlib.closing(Execution(function, "1.0.0", runtime_warnings())) as execution:
        turn = to_json(execution.take_turn(0, [START], "fence"))
    return turn | {"fence": "fence", "events": [START, *turn["events"][1:]]}


def two_charges(timeouts, **options):
    @pawl.function("charges", "1.0.0")
    async def charges(ctx, _):
        async def charge():
            return await ctx.step("charge", lambda: None, **options)
        await asyncio.gather(*(asyncio.wait_for(charge(), each) for each in timeouts))
    return charges


def test_closures_that_wait_for_may_have_swapped_need_a_recorded_runtime():
    function = two_charges([60, None])
    turn = first_turn(function)
    replay_turns(function, "1.0.0", [turn])

    with pytest.raises(pawl.WorkflowCodeError, match="without input="):
        replay_turns(function, "1.0.0", [turn | {"memo": None}])


@pytest.mark.parametrize("function", [
    two_charges([None, 60]), two_charges([60, 60]), two_charges([60, None], input=1),
])
def test_other_closures_replay_without_one(function):
    replay_turns(function, "1.0.0", [first_turn(function) | {"memo": None}])


def test_closures_on_two_lines_replay_only_in_their_order():
    @pawl.function("lines", "1.0.0")
    async def lines(ctx, _):
        first = asyncio.wait_for(ctx.step("charge", lambda: 1), 60)
        await asyncio.gather(first, ctx.step("charge", lambda: 2))

    turn = first_turn(lines) | {"memo": None}
    replay_turns(lines, "1.0.0", [turn])

    one, other = turn["events"][1:3]
    one["source"], other["source"] = other["source"], one["source"]
    with pytest.raises(pawl.WorkflowCodeError, match="in another order"):
        replay_turns(lines, "1.0.0", [turn])
