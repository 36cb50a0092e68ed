"""The tools of asyncio in a cancel. The conformance suite covers the rules that all SDKs share."""
import asyncio
import contextlib

import pytest

import pawl
from pawl._function.asyncio_support import shield_callbacks
from pawl.testing import Sandbox

note = pawl.step("note")


def cancelled(body):
    """Cancel a function after a second. Return its notes, and whether the run is unsettled."""
    notes = []
    with Sandbox(pawl.function("flow", "1.0.0")(body), mocks={note: notes.append}) as box:
        run = box.start("flow")
        box.skip(1)
        run.cancel()
        box.skip(120)
        assert run.status == "cancelled"
        return notes, "unknownSteps" in box._ask("show", workflowId=run.id)


async def transfer():
    await note("debit")
    await asyncio.gather(asyncio.sleep(10))
    await note("credit")


async def tidy_worker():
    try:
        await asyncio.sleep(3600)
    finally:
        await asyncio.gather(asyncio.sleep(30))
        await note("tidied")


@pytest.mark.parametrize("wrap", [lambda work: work, asyncio.gather, asyncio.create_task])
def test_the_shield_of_asyncio_holds(wrap):
    async def flow(ctx, _):
        await asyncio.shield(wrap(transfer()))
        await note("never")

    assert cancelled(flow) == (["debit", "credit"], False)


def test_an_unknown_shield_stops_every_function(monkeypatch):
    async def flow(ctx, _):
        pass

    shield_callbacks.cache_clear()
    monkeypatch.setattr(asyncio, "shield", lambda inner: inner)
    with pytest.raises(RuntimeError, match="cannot recognise asyncio.shield"):
        cancelled(flow)


def test_a_task_without_a_shield_stops_during_the_clean_up():
    async def flow(ctx, _):
        try:
            await asyncio.wait([asyncio.create_task(transfer())])
        finally:
            await asyncio.sleep(60)

    assert cancelled(flow) == (["debit"], False)


def test_a_task_group_does_not_cancel_a_clean_up_again():
    async def flow(ctx, _):
        async with asyncio.TaskGroup() as group:
            group.create_task(tidy_worker())
            await ctx.shield(transfer())

    assert cancelled(flow) == (["debit", "credit", "tidied"], False)


def test_a_clean_up_keeps_its_tasks_after_the_function_has_ended():
    async def flow(ctx, _):
        await asyncio.gather(asyncio.sleep(3600), tidy_worker())

    assert cancelled(flow) == (["tidied"], False)


@pytest.mark.parametrize("wrap", [
    asyncio.shield, lambda work: asyncio.gather(asyncio.sleep(3600), work),
], ids=["shield", "gather"])
def test_an_error_that_asyncio_discards_is_reported(wrap):
    async def broken():
        try:
            await asyncio.sleep(10)
        finally:
            await note("tidying")
            raise KeyError("machine")

    async def flow(ctx, _):
        await wrap(broken())

    with pytest.raises(pawl.WorkflowCodeError, match="KeyError"):
        cancelled(flow)


def test_an_error_that_a_shield_catches_is_none():
    async def broken():
        await asyncio.sleep(10)
        raise KeyError

    async def careful():
        with contextlib.suppress(KeyError):
            await asyncio.gather(broken())

    async def flow(ctx, _):
        await ctx.shield(careful())

    assert cancelled(flow) == ([], False)


def test_work_of_an_older_task_that_newer_code_wakes_is_listed():
    hold = pawl.step("hold", compensate="free")

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        async def older():
            await gate.wait()
            await hold(1)

        gate, task = asyncio.Event(), asyncio.create_task(older())
        await ctx.compensate()
        gate.set()
        await task

    with Sandbox(flow, mocks={hold: str}) as box:
        run = box.start(flow)
        run.result()
        [listed] = box._ask("show", workflowId=run.id)["unknownSteps"]
    assert (listed["type"], listed["cause"]) == ("hold", "abandoned")


async def failing_worker():
    try:
        await asyncio.sleep(3600)
    finally:
        raise KeyError


async def alone(work):
    await work


async def in_a_group(work):
    async with asyncio.TaskGroup() as group:
        group.create_task(work)


async def until_a_timeout(work):
    with contextlib.suppress(TimeoutError):
        await asyncio.wait_for(work, 0.5)
    await asyncio.sleep(3600)


async def as_a_loser(work):
    task = asyncio.create_task(work)
    await asyncio.sleep(0.5)
    task.cancel()
    await asyncio.sleep(3600)


@pytest.mark.parametrize("run", [alone, in_a_group, until_a_timeout, as_a_loser])
@pytest.mark.parametrize("is_shielded", [True, False])
def test_a_group_whose_task_fails_in_its_clean_up_raises_no_second_cancel(run, is_shielded):
    async def flow(ctx, _):
        async def job():
            try:
                await in_a_group(failing_worker())
            except* KeyError:
                pass
            finally:
                for each in ("disk", "machine"):
                    await (ctx.shield(note(each)) if is_shielded else note(each))

        await run(job())

    assert cancelled(flow) == (["disk", "machine"], False)


@pytest.mark.parametrize("wrap", [lambda work: work, asyncio.shield, asyncio.gather])
def test_a_failed_clean_up_in_a_group_is_reported_unless_it_is_caught(wrap):
    async def broken():
        try:
            await asyncio.sleep(10)
        finally:
            await note("tidying")
            raise KeyError("machine")

    async def flow(ctx, _):
        await wrap(in_a_group(broken()))

    with pytest.raises(pawl.WorkflowCodeError, match="KeyError|TaskGroup"):
        cancelled(flow)
