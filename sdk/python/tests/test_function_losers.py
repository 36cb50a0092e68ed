"""A run lists the loser of a race, but no work that its function waits for."""
import asyncio

import pytest

import pawl
from pawl.testing import Sandbox

hold = pawl.step("hold", compensate="free")


async def race(tasks):
    await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)


async def take_first(tasks):
    await next(iter(asyncio.as_completed(tasks)))


async def take_all(tasks):
    for each in asyncio.as_completed(tasks):
        await each


async def gather(tasks):
    await asyncio.gather(*tasks)


async def await_each(tasks):
    for task in tasks:
        await task


async def ignore(_tasks):
    pass


@pytest.mark.parametrize(("before", "after", "listed"), [
    (race, ignore, 2),
    (take_first, ignore, 3),
    (race, await_each, 0),
    (race, gather, 0),
    (race, asyncio.wait, 0),
    (take_all, ignore, 0),
    (asyncio.wait, ignore, 0),
    (gather, ignore, 0),
    (ignore, await_each, 0),
    (ignore, ignore, 0),
])
def test_only_the_work_of_a_forgotten_loser_is_listed(before, after, listed):
    async def fast():
        await asyncio.sleep(1)
        await hold(1)

    async def slow():
        await hold(2)
        await asyncio.sleep(2)
        await asyncio.gather(hold(3), hold(4))

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        tasks = [asyncio.create_task(fast()), asyncio.create_task(slow())]
        await before(tasks)
        await ctx.sleep(60)
        await after(tasks)

    with Sandbox(flow, mocks={hold: lambda value: value}) as box:
        run = box.start("flow")
        run.result()
        assert box._ask("show", workflowId=run.id).get("unknownOutcomes", 0) == listed
