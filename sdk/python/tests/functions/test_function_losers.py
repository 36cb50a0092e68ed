"""A run lists the work of the tasks that its function has cancelled or left unread."""
import asyncio
import contextlib
import gc
import itertools

import pytest

import pawl
from pawl._function.tasks import Branch, Task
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


async def time_out(tasks):
    with contextlib.suppress(TimeoutError):
        await asyncio.wait_for(tasks[-1], 1)
    await tasks[0]


async def only_cancel(tasks):
    for task in tasks:
        task.cancel()


async def cancel(tasks):
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)


async def hold_after(seconds):
    await asyncio.sleep(seconds)
    await hold(seconds)


def count_listed(flow):
    with Sandbox(flow, mocks={hold: lambda value: value}) as box:
        run = box.start("flow")
        run.result()
        return box._ask("show", workflowId=run.id).get("unknownOutcomes", 0)


@pytest.mark.parametrize(("before", "after", "listed"), [
    (race, ignore, 3),
    (take_first, ignore, 0),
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

    assert count_listed(flow) == listed


@pytest.mark.parametrize(("after", "listed"), [
    (ignore, 0), (gather, 0), (await_each, 0), (only_cancel, 1),
])
def test_a_background_operation_is_listed_only_if_it_is_cancelled_too_late(after, listed):
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        tasks = [asyncio.create_task(hold(1))]
        await ctx.sleep(60)
        await after(tasks)

    assert count_listed(flow) == listed


async def within_timeout(work, seconds):
    async with asyncio.timeout(seconds):
        await work


@pytest.mark.parametrize("limit", [asyncio.wait_for, within_timeout])
def test_a_timeout_makes_no_loser_but_a_cancel_after_it_does(limit):
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        other = asyncio.create_task(hold_and_sleep())
        with contextlib.suppress(TimeoutError):
            await limit(hold_and_sleep(), 1)
        other.cancel()

    assert count_listed(flow) == 2


@pytest.mark.parametrize(("compensates", "after", "listed"), [
    (False, ignore, 3),
    (False, gather, 0),
    (True, ignore, 0),
])
def test_a_commit_does_not_hide_a_loser(compensates, after, listed):
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        tasks = [asyncio.create_task(hold_after(seconds)) for seconds in (1, 2, 3, 90)]
        await race(tasks)
        await ctx.sleep(60)
        if compensates:
            await cancel(tasks[-1:])
            await ctx.compensate()
        await ctx.commit()
        await ctx.sleep(60)
        await after(tasks)

    assert count_listed(flow) == listed


def test_a_task_that_commits_its_own_work_is_no_loser():
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        async def bill():
            while True:
                await hold(1)
                await ctx.commit()
                await ctx.sleep(25)

        task = asyncio.create_task(bill())
        await ctx.sleep(60)
        await cancel([task])

    assert count_listed(flow) == 0


async def hold_and_sleep():
    await hold(1)
    await asyncio.create_task(hold_after(0))
    await asyncio.sleep(30)


async def catch_cancellation():
    with contextlib.suppress(asyncio.CancelledError):
        await hold_and_sleep()


async def cancel_and_await_each(tasks):
    await cancel(tasks)
    with contextlib.suppress(asyncio.CancelledError):
        await await_each(tasks)


@pytest.mark.parametrize(("branch", "before", "after", "lost"), [
    (hold_and_sleep, race, ignore, 2),
    (hold_and_sleep, race, only_cancel, 2),
    (hold_and_sleep, race, cancel, 2),
    (hold_and_sleep, race, cancel_and_await_each, 2),
    (hold_and_sleep, take_first, cancel, 2),
    (hold_and_sleep, time_out, ignore, 0),
    (hold_and_sleep, race, gather, 0),
    (hold_and_sleep, ignore, cancel, 2),
    (catch_cancellation, race, cancel, 0),
    (catch_cancellation, race, only_cancel, 2),
])
@pytest.mark.parametrize("commits", [False, True])
def test_a_loser_includes_its_earlier_work(branch, before, after, lost, commits):
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        tasks = [asyncio.create_task(hold_after(1)), asyncio.create_task(branch())]
        await before(tasks)
        await ctx.sleep(2)
        await after(tasks)
        if commits:
            await ctx.commit()

    assert count_listed(flow) == lost


def test_an_idle_consumer_is_no_loser_after_a_timeout_of_its_own():
    async def consume():
        with contextlib.suppress(TimeoutError):
            await within_timeout(hold_and_sleep(), 1)
        await asyncio.Queue().get()

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        consumer = asyncio.create_task(consume())
        await ctx.sleep(60)
        consumer.cancel()

    assert count_listed(flow) == 0


def test_a_cancelled_run_does_not_warn_of_its_committed_branches(caplog):
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        task = asyncio.create_task(hold_and_sleep())
        await ctx.sleep(1)
        await ctx.commit()
        await task

    with Sandbox(flow, mocks={hold: lambda value: value}) as box:
        run = box.start(flow)
        box.skip(10)
        run.cancel()
        box.skip(60)
    assert "keeps the effect" not in caplog.text


@pytest.mark.parametrize("cancels_run", [False, True])
def test_a_cancelled_child_reverses_only_its_own_work(cancels_run):
    freed = []

    @pawl.step("free")
    def free(step):
        freed.append(step.input["input"])

    @pawl.function("offer", "1.0.0")
    async def offer(ctx, seconds):
        await hold(seconds)
        await ctx.sleep(seconds)

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        tasks = [asyncio.ensure_future(pawl.child(offer)(seconds)) for seconds in (20, 1, 30)]
        await race(tasks)
        await only_cancel(tasks)
        await ctx.sleep(60)

    with Sandbox(flow, offer, steps=[free], mocks={hold: lambda value: value}) as box:
        run = box.start(flow)
        box.skip(10)
        assert sorted(freed) == [20, 30]

        if cancels_run:
            run.cancel()
        box.skip(120)
        shown = box._ask("show", workflowId=run.id)

    assert shown["status"] == ("cancelled" if cancels_run else "completed")
    assert shown.get("unknownOutcomes", 0) == 0
    assert freed[2:] == ([1] if cancels_run else [])


def test_pending_gathers_have_the_same_order_in_every_replay():
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        groups = [asyncio.gather(asyncio.sleep(2, number)) for number in range(12)]
        _, pending = await asyncio.wait(groups, timeout=1)
        for group in pending:
            await hold(await group)

    assert count_listed(flow) == 0


def test_a_task_does_not_keep_the_tasks_that_led_to_it():
    def count_alive():
        gc.collect()
        return sum(type(each) is Branch or issubclass(type(each), Task)
                   for each in gc.get_objects())

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        async def relay(left):
            if left:
                asyncio.create_task(relay(left - 1))
            else:
                growth.set_result(count_alive() - before)

        before, growth = count_alive(), asyncio.Future()
        await relay(200)
        return await growth

    with Sandbox(flow) as box:
        assert box.start(flow).result() < 10


async def cancel_group(delays, around=contextlib.nullcontext):
    async def book(delay):
        async with around():
            await hold(delay)
            await asyncio.sleep(delay)
            group.cancel()

    async with asyncio.TaskGroup() as group:
        for delay in delays:
            group.create_task(book(delay))


async def cancel_all_tasks(delays):
    async def book(delay):
        await hold(delay)
        await asyncio.sleep(delay)
        for task in tasks:
            task.cancel()

    tasks = [asyncio.create_task(book(delay)) for delay in delays]
    await asyncio.wait(tasks)


async def cancel_group_within_timeouts(delays):
    await cancel_group(delays, lambda: asyncio.timeout(60))


async def race_after_a_caught_cancel(delays):
    async def book(delay):
        await hold(delay)
        await asyncio.sleep(delay)

    asyncio.current_task().cancel()
    with contextlib.suppress(asyncio.CancelledError):
        await asyncio.sleep(1)
    tasks = [asyncio.create_task(book(delay)) for delay in delays]
    await race(tasks)
    await cancel(tasks)


async def cancel_group_and_time_out(delays):
    async def parent():
        await cancel_group(delays)
        await asyncio.sleep(3600)

    with contextlib.suppress(TimeoutError):
        await asyncio.wait_for(asyncio.create_task(parent()), 60)


@pytest.mark.parametrize("delays", list(itertools.permutations((1, 8, 9))), ids=str)
@pytest.mark.parametrize("compete", [
    cancel_group, cancel_all_tasks, cancel_group_within_timeouts, race_after_a_caught_cancel,
    cancel_group_and_time_out,
])
def test_a_winner_that_cancels_the_others_lists_exactly_their_work(compete, delays):
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        await asyncio.create_task(compete(delays))

    assert count_listed(flow) == 2
