"""A function shares its process with libraries, loggers and other functions."""
import asyncio
import logging
import queue
import threading

import anyio
import pytest

import pawl
from pawl.testing import Sandbox


def test_the_task_groups_and_timeouts_of_anyio_work():
    @pawl.function("tools", "1.0.0")
    async def tools(ctx, _):
        results = []

        async def call(number):
            results.append(await ctx.step("tool", lambda step: step.input, input=number))
            await anyio.sleep(3600)

        with anyio.move_on_after(60):
            async with anyio.create_task_group() as group:
                for number in range(3):
                    group.start_soon(call, number)
        return results

    with Sandbox(tools) as box:
        assert (box.start(tools).result(), box.elapsed.seconds) == ([0, 1, 2], 60)


def test_the_logger_writes_each_line_once_and_an_eviction_is_no_cancel(caplog):
    cancels = []

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        async def branch():
            try:
                await ctx.step("work", lambda: ctx.logger.info("in the step"))
            except asyncio.CancelledError:
                cancels.append(None)
                raise
            finally:
                ctx.logger.info("%d done", 1)

        async with asyncio.TaskGroup() as group:
            group.create_task(branch())
        await ctx.sleep(1)

    with caplog.at_level(logging.INFO), Sandbox(flow) as box:
        box.start(flow, id="5%").result()

    assert caplog.messages == ["workflow '5%': in the step", "workflow '5%': 1 done"]
    assert {(each.workflowId, each.pathname) for each in caplog.records} == {("5%", __file__)}
    assert cancels == []


def test_stuck_turns_are_reported_and_stop_no_other_function(client, caplog, wait_until):
    entered, proceed = queue.SimpleQueue(), threading.Event()

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, blocks):
        if blocks:
            entered.put(None)
            proceed.wait()

    with pawl.Worker(workflows=[flow], turn_timeout=0.05) as worker:
        try:
            handles = [client.start(flow, True, id=f"stuck-{number}") for number in range(5)]
            for _ in handles:
                entered.get()
            client.execute(flow, False)

            wait_until(lambda: worker.state == "stalled" and "'stuck-4' has run" in caplog.text)
            assert isinstance(worker.error, pawl.WorkflowCodeError)
        finally:
            proceed.set()

        for handle in handles:
            handle.result()
        wait_until(lambda: worker.state == "serving")


def test_a_clean_up_starts_after_the_cancelled_handler_has_stopped(client):
    events = queue.SimpleQueue()

    def work(step):
        if step.checkpoint != "half":
            step.save("half")
            raise ConnectionError("lost")

        events.put("started")
        try:
            step.sleep(600)
        finally:
            events.put("stopped")

    @pawl.function("job", "1.0.0", clean_up=3600)
    async def job(ctx, _):
        try:
            await ctx.step("work", work, wait_for_stop=3000, retries=1)
        finally:
            await ctx.shield(ctx.step("tidy", lambda: events.put("tidied")))

    with pawl.Worker(workflows=[job]):
        handle = client.start(job, None)
        assert events.get() == "started"
        handle.cancel()
        assert (events.get(), events.get()) == ("stopped", "tidied")
        with pytest.raises(pawl.WorkflowFailed):
            handle.result()
    assert not handle.show().get("unknownOutcomes")
