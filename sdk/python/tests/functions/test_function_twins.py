"""A replay notices that concurrent inline steps without an input have changed places."""
import asyncio
import contextlib
import functools

import pytest
from test_function_turns import Run, execution_of

import pawl

SWAPPED = r"twins.py:\d+: the function now starts its steps pay in another order"


def paying(names, closure_of=lambda name: lambda: name, slots=100):
    """`names` stands for a set, whose order differs by process."""
    async def payroll(ctx, _):
        limit = asyncio.Semaphore(slots)

        async def pay(name):
            async with limit:
                await ctx.step("pay", closure_of(name))

        await asyncio.gather(*map(pay, names))
    return payroll


@pytest.fixture
def record():
    with contextlib.ExitStack() as stack:
        def record(body):
            run = Run(body)
            stack.callback(run.execution.close)
            run.finish(1)
            return run
        yield record


@pytest.mark.parametrize("closure_of", [
    lambda name: lambda: name,
    lambda name: lambda payee=name: payee,
    lambda name: functools.partial(print, {"to": name}),
], ids=["cell", "default", "partial"])
def test_another_order_is_a_defect(record, closure_of):
    run = record(paying("abc", closure_of))
    run.replay(paying("abc", closure_of))
    for order in ("bac", "acb", "cab"):
        with pytest.raises(pawl.WorkflowCodeError, match=SWAPPED):
            run.replay(paying(order, closure_of))


def test_a_release_can_change_what_the_closures_capture(record):
    run = record(paying("abc"))
    run.replay(paying("abc", lambda name: lambda currency="EUR": (name, currency)))


def test_a_pool_stops_before_it_repeats_a_step(record):
    run = record(paying("abcdef", slots=2))
    with contextlib.closing(execution_of(paying("defabc", slots=2))) as execution:
        execution.replay(run.turns)
        with pytest.raises(pawl.WorkflowCodeError, match=SWAPPED):
            execution.take_turn(2, [{"input": "result", "id": 2, "at": 0, "value": None}], "f")


def test_steps_in_sequence_record_nothing(record):
    run = record(paying("abc", slots=1))
    assert not any("twins" in turn["memo"] for turn in run.turns)
