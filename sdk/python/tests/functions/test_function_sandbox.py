"""What `pawl.function` does over time and on failure paths, on the engine in virtual time."""
import asyncio
import gc
import random
import warnings
from datetime import date, timedelta

import pytest

import pawl
from pawl.testing import Sandbox

hold = pawl.step("hold", compensate="free")
book = pawl.step("book", compensate="unbook", compensate_unknown=True, retries=1)
note, go, ask = pawl.step("note"), pawl.signal("go", int), pawl.update("ask", int, int)


def same(value):
    return value


def failing(**options):
    def fail(_input):
        raise pawl.StepError("no", **options)
    return fail


def sandbox(body, *others, mocks=(), **options):
    function = pawl.function("flow", "1.0.0", **options)(body)
    return Sandbox(function, *others, mocks={hold: same, book: same, note: same} | dict(mocks))


def names(box):
    return [name for name, _ in box.calls]


def test_time_passes_only_on_request():
    async def flow(ctx, _):
        try:
            async with asyncio.timeout(86400):
                return await go()
        except TimeoutError:
            return "late"

    with sandbox(flow) as box:
        early, late = box.start("flow"), box.start("flow")
        box.skip(timedelta(hours=23))
        early.signal(go, 1)
        assert (early.result(), box.elapsed) == (1, timedelta(hours=23))
        assert (late.result(), box.elapsed) == ("late", timedelta(days=1))


def test_a_wait_without_an_end_is_an_error():
    async def flow(ctx, _):
        await go()

    with sandbox(flow) as box, pytest.raises(pawl.PawlError, match="would wait forever"):
        box.start("flow").result()


@pytest.mark.parametrize("cancels", [False, True])
def test_a_wait_behind_one_that_has_lost_a_race_pauses_the_run(cancels):
    async def approval():
        return await go()

    async def flow(ctx, _):
        lost = asyncio.ensure_future(approval())
        await asyncio.wait([lost], timeout=1)
        if cancels:
            lost.cancel()
        return await asyncio.gather(go(timeout=60), go(timeout=60))

    with sandbox(flow) as box:
        run = box.start("flow")
        box.skip(timedelta(seconds=2))
        run.signal(go, 1)
        if not cancels:
            with pytest.raises(pawl.PawlError, match="an earlier wait is still open"):
                run.result()
            run.retry(accept=True)
        assert run.result() == [1 if cancels else None, None]


def test_waits_that_the_function_still_uses_take_signals_in_order():
    async def branch(ctx, delay):
        await ctx.sleep(delay)
        return await go()

    async def flow(ctx, _):
        kept = []
        for number in range(2):
            kept.append(asyncio.create_task(go()))
            await note(number)
        return await asyncio.gather(*kept, branch(ctx, 1), branch(ctx, 2))

    with sandbox(flow) as box:
        run = box.start("flow")
        box.skip(timedelta(seconds=3))
        for number in range(4):
            run.signal(go, number)
        assert run.result() == [0, 1, 2, 3]


@pytest.mark.parametrize("since", [None, "any", "run"])
def test_an_event_that_an_earlier_run_has_taken(since):
    approved = pawl.event("approved", int, since=since)

    async def flow(ctx, _):
        return await approved({"subject": "trip"}, timeout=60)

    with sandbox(flow) as box:
        first = box.start("flow")
        box.publish(approved, 20, subject="trip")
        assert first.result() == 20

        second = box.start("flow")
        if since is None:
            with pytest.raises(pawl.PawlError, match="has already taken the event"):
                second.result()
            second.retry()
        assert second.result() == (20 if since == "any" else None)


def test_polling_takes_every_signal(caplog):
    async def flow(ctx, _):
        seen = [await go(timeout=0)]
        await ctx.sleep(60)
        return seen + [await go(timeout=0) for _ in range(4)]

    with sandbox(flow) as box:
        run = box.start("flow")
        box.skip(1)
        for number in range(3):
            run.signal(go, number)
        assert (run.result(), caplog.text) == ([None, 0, 1, 2, None], "")


def test_polling_with_new_tasks_pauses_the_run_without_any_signal():
    async def flow(ctx, _):
        for number in range(3):
            if not asyncio.create_task(go()).done():
                await note(number)

    with sandbox(flow) as box, pytest.raises(pawl.PawlError, match="an earlier wait is still open"):
        box.start("flow").result()


@pytest.mark.parametrize("options", [{}, {"retries": 0}, {"at_most_once": True}])
def test_a_timeout_of_all_attempts_is_explained(caplog, options):
    slow = pawl.step("slow", timeout=1, **options)

    async def flow(ctx, _):
        try:
            await slow(None)
        except pawl.StepFailed as error:
            return error.type

    with sandbox(flow, mocks={slow: failing(type="timeout", effect="none")}) as box:
        assert box.start("flow").result() == "timeout"
    assert caplog.text.count("covers all attempts together") == (not options)


def test_the_definition_declares_a_repeatable_call():
    async def flow(ctx, _):
        pass

    function = pawl.function("flow", "1.0.0", calls=[pawl.step("http", at_most_once=False)])(flow)
    assert '"metadata":{"pawl":{"atMostOnce":false}}' in function.definition("default")


def test_the_definition_declares_a_harmless_call():
    async def flow(ctx, _):
        pass

    function = pawl.function("flow", "1.0.0", calls=[pawl.step("ask", harmless=True)])(flow)
    assert '"metadata":{"pawl":{"harmless":true}}' in function.definition("default")


@pytest.mark.parametrize(("options", "message"), [
    ({"harmless": True, "at_most_once": True}, "is harmless"),
    ({"compensate": pawl.step("undo", harmless=True)}, "can have only"),
])
def test_a_step_whose_effect_matters_cannot_be_harmless(options, message):
    with pytest.raises(ValueError, match=message):
        pawl.step("book", **options)


def test_harmless_must_be_a_boolean():
    with pytest.raises(TypeError, match="must be True or False"):
        pawl.step("book", harmless="false")


def test_a_retry_policy_sets_the_delays():
    slow = pawl.step("slow", retry=pawl.Retry(retries=4, delay=10, factor=3, max_delay=100))

    async def flow(ctx, _):
        try:
            await slow(None)
        except pawl.StepFailed as error:
            return error.status

    with sandbox(flow, mocks={slow: lambda _: 1 / 0}) as box:
        assert box.start("flow").result() == 500
        assert (len(box.calls), box.elapsed.total_seconds()) == (5, 10 + 30 + 90 + 100)


@pytest.mark.parametrize("position", range(3))
def test_an_uncaught_error_waits_for_a_retry_or_a_skip(position):
    broken = {position}

    def check(number):
        return failing(status=400)(number) if number in broken else number

    async def flow(ctx, _):
        return await asyncio.gather(*map(note, range(3)))

    with sandbox(flow, mocks={note: check}) as box:
        retried, skipped = box.start("flow"), box.start("flow")
        with pytest.raises(pawl.PawlError, match="is paused"):
            retried.result()
        skipped.skip(position + 10)
        broken.clear()
        retried.retry()
        assert retried.result() == [0, 1, 2] and skipped.result()[position] == position + 10
        assert len(box.calls) == 7


def test_a_saga_compensates_an_unknown_outcome_and_fails():
    async def flow(ctx, _):
        try:
            await hold(1)
            await book(2)
        except pawl.StepFailed:
            await ctx.compensate()
            raise

    with sandbox(flow, mocks={book: failing(type="timeout")}) as box:
        with pytest.raises(pawl.WorkflowFailed, match="faulted"):
            box.start("flow").result()
        assert names(box) == ["hold", "book", "book", "unbook", "free"]
        assert box.calls[-2:] == [("unbook", {"input": 2, "output": None}),
                                  ("free", {"input": 1, "output": 1})]


def test_a_task_group_stops_its_branches_before_the_compensation(caplog):
    async def branch():
        for number in range(3):
            await hold(number)

    async def flow(ctx, _):
        try:
            async with asyncio.TaskGroup() as group:
                group.create_task(note(None))
                group.create_task(branch())
        except* pawl.StepFailed:
            await ctx.compensate()
            raise

    with sandbox(flow, mocks={note: failing(status=402)}) as box:
        with pytest.raises(pawl.WorkflowFailed):
            box.start("flow").result()
        assert names(box) == ["note", "hold", "free"]
    gc.collect()
    assert "never retrieved" not in caplog.text


def outliving(wait, remedy=None):
    """Return a function with a branch that holds something after the compensation."""
    async def flow(ctx, _):
        compensated = []

        async def branch():
            await wait(ctx, compensated)
            await hold(1)

        try:
            await asyncio.gather(branch(), note(None))
        except pawl.StepFailed:
            await ctx.compensate()
        compensated.append(True)

        await ctx.sleep(60)
        if remedy:
            await getattr(ctx, remedy)()

    return flow


@pytest.mark.parametrize("wait", [
    lambda ctx, _: asyncio.sleep(1),
    lambda ctx, _: go(),
    lambda ctx, _: book(0),
    lambda ctx, compensated: ctx.until(lambda: compensated),
], ids=["timer", "signal", "step", "condition"])
def test_a_branch_that_outlives_the_compensation_stops_the_return(wait):
    async def after_the_failure(ctx, compensated):
        await wait(ctx, compensated)
        await ctx.sleep(1)

    with sandbox(outliving(after_the_failure), mocks={note: failing(status=402)}) as box:
        run = box.start("flow")
        run.signal(go, 1)
        with pytest.raises(pawl.WorkflowCodeError, match=r"outlived.*has started hold"):
            run.result()

        run.cancel()
        assert names(box)[-2:] == ["hold", "free"]


@pytest.mark.parametrize(("remedy", "last"), [("compensate", "free"), ("commit", "hold")])
def test_a_corrected_function_decides_about_late_work(remedy, last):
    flow = outliving(lambda ctx, _: ctx.sleep(1), remedy)

    with sandbox(flow, mocks={note: failing(status=402)}) as box:
        box.start("flow").result()
        assert names(box)[-1] == last


@pytest.mark.parametrize("last", [note, hold])
def test_awaiting_an_older_task_leaves_only_its_own_work_late(last):
    async def older():
        await asyncio.sleep(60)
        await last(1)

    async def flow(ctx, _):
        task = asyncio.create_task(older())
        await ctx.compensate()
        await task
        return await book(2)

    with sandbox(flow) as box:
        run = box.start("flow")
        if last is note:
            assert run.result() == 2
        else:
            with pytest.raises(pawl.WorkflowCodeError, match=r"outlived.*has started hold"):
                run.result()


@pytest.mark.parametrize("stage", ["started", "finished"])
def test_a_function_follows_only_a_finished_compensation_of_its_handler(stage):
    async def flow(ctx, _):
        stages = []

        async def change(_):
            stages.append("started")
            await ctx.compensate()
            stages.append("finished")

        await hold(1)
        ctx.on(go, change)
        await ctx.until(lambda: stage in stages)
        return await hold(2)

    with sandbox(flow) as box:
        run = box.start("flow")
        if stage == "finished":
            run.signal(go, 1)
            assert run.result() == 2
        else:
            with pytest.raises(pawl.WorkflowCodeError, match="outlived"):
                run.signal(go, 1)


def test_an_alternative_after_the_compensation_is_kept():
    async def flow(ctx, _):
        try:
            await asyncio.gather(note(None), hold(1), ctx.sleep(1))
        except pawl.StepFailed:
            await ctx.compensate()
        await ctx.sleep(60)
        return await hold(2)

    with sandbox(flow, mocks={note: failing(status=402)}) as box:
        assert box.start("flow").result() == 2
        assert names(box) == ["note", "hold", "free", "hold"]


@pytest.mark.parametrize("wait", [go, lambda: asyncio.sleep(120)], ids=["signal", "timer"])
def test_a_timeout_around_the_compensation_is_no_late_branch(wait):
    async def flow(ctx, _):
        try:
            async with asyncio.timeout(60):
                await hold(1)
                await ctx.compensate()
                await wait()
        except TimeoutError:
            return await hold(2)

    with sandbox(flow) as box:
        assert box.start("flow").result() == 2


def test_an_error_that_escapes_after_finally_names_the_remedy():
    async def flow(ctx, _):
        try:
            await book(1)
        finally:
            await note(2)

    with sandbox(flow, mocks={book: failing(status=400)}) as box:
        with pytest.raises(pawl.WorkflowCodeError, match="book failed: no; .* pause_on_error"):
            box.start("flow")


@pytest.mark.parametrize("combine", ["gather", "group"])
def test_a_cancel_lets_every_branch_clean_up_and_then_compensates(combine):
    async def branch(number):
        await hold(number)
        try:
            await asyncio.sleep(3600)
        finally:
            for _ in range(number):
                await note(number)

    async def flow(ctx, _):
        await hold(9)
        await ctx.commit()
        if combine == "gather":
            await asyncio.gather(*map(branch, range(3)))
        async with asyncio.TaskGroup() as group:
            for number in range(3):
                group.create_task(branch(number))

    with sandbox(flow) as box:
        run = box.start("flow")
        run.cancel()
        assert run.status == "cancelled" and not box.elapsed
        assert names(box) == ["hold"] * 4 + ["note"] * 3 + ["free"] * 3


def test_a_clean_up_has_a_deadline():
    async def flow(ctx, _):
        await hold(1)
        try:
            await go()
        finally:
            await asyncio.sleep(3600)

    with sandbox(flow, clean_up=60) as box:
        run = box.start("flow")
        run.cancel()
        with pytest.raises(pawl.WorkflowFailed, match="cancelled"):
            run.result()
        assert (names(box), box.elapsed.total_seconds()) == (["hold", "free"], 60)


def test_a_run_waits_for_its_handlers_before_it_continues():
    async def flow(ctx, total: int):
        async def add(amount):
            nonlocal total
            await asyncio.sleep(10)
            total += amount

        ctx.on(go, add)
        if await ctx.until(lambda: total >= 3, timeout=1):
            return total
        ctx.continue_with(lambda: total)

    with sandbox(flow) as box:
        run = box.start("flow", 0)
        run.signal(go, 1)
        box.skip(5)
        run.signal(go, 2)  # The first run no longer takes it.
        assert run.result() == 3


def test_a_function_continues_from_within_a_task_group():
    async def flow(ctx, lap: int):
        async with asyncio.TaskGroup() as group:
            waiting = group.create_task(go())
            await note(lap)
            if lap < 2:
                ctx.continue_with(lap + 1)
            waiting.cancel()
        return lap

    with sandbox(flow) as box:
        assert box.start("flow", 0).result() == 2


def test_a_handler_whose_condition_cannot_come_true_does_not_block_the_end():
    async def flow(ctx, _):
        async def answer(number):
            await ctx.until(lambda: False)
            return number

        ctx.on(ask, answer)
        await ctx.sleep(60)
        return "expired"

    with sandbox(flow) as box:
        run = box.start("flow")
        with pytest.raises(pawl.Rejected, match="cancelled"):
            run.update(ask, 1)
        assert run.result() == "expired"


def test_a_handler_can_feed_a_queue_across_runs():
    async def flow(ctx, total: int):
        numbers = asyncio.Queue()
        ctx.on(go, numbers.put_nowait)
        if number := await numbers.get():
            ctx.continue_with(total + number)
        return total

    with sandbox(flow) as box:
        run = box.start("flow", 0)
        for number in (1, 2, 0):
            run.signal(go, number)
        assert run.result() == 3


def test_a_handler_replies_or_rejects_and_the_run_continues():
    async def flow(ctx, _):
        asked = []

        async def halve(number):
            if number % 2:
                raise pawl.Rejected("odd")
            asked.append(await note(number))
            return number // 2

        ctx.on(ask, halve)
        ctx.expose(lambda: asked)
        await ctx.until(lambda: len(asked) == 2)

    with sandbox(flow) as box:
        run = box.start("flow")
        assert run.update(ask, 4) == 2
        with pytest.raises(pawl.Rejected, match="odd"):
            run.update(ask, 5)
        assert (run.update(ask, 6), run.result(), run.state()) == (3, None, [4, 6])


def test_an_event_reaches_only_the_run_that_it_names():
    paid = pawl.event("go", int)

    async def flow(ctx, _):
        return await asyncio.gather(paid({"subject": ctx.workflow_id}, timeout=60), go(timeout=60))

    with sandbox(flow) as box:
        runs = [box.start("flow", id=id) for id in "abc"]
        box.publish(paid, "malformed", subject="b")
        box.publish(paid, 7, subject="b")
        assert [run.result() for run in runs] == [[None, None], [7, None], [None, None]]


def test_a_function_signals_another_and_awaits_a_child_and_a_person():
    review = pawl.human("review", bool, form={"type": "boolean"})

    @pawl.function("other", "1.0.0")
    async def other(ctx, number: int) -> int:
        return number or await go()

    async def flow(ctx, _):
        await ctx.signal("waiting", go, await pawl.child(other)(5))
        with pytest.raises(pawl.StepFailed) as caught:
            await ctx.signal("missing", go, 1)
        expired = await review("First", groups=["staff"], timeout=60)
        return caught.value.status, expired, (await review("Second", groups=["staff"])).value

    with sandbox(flow, other) as box:
        waiting, run = box.start(other, 0, id="waiting"), box.start("flow")
        box.skip(60)
        box.decide(True)
        assert (waiting.result(), run.result()) == (5, [404, None, True])


def test_a_connector_step_is_described_by_the_definition():
    fetch = pawl.step("http", name="fetch", arguments={"method": "get", "endpoint": "${ .url }"})

    async def flow(ctx, url):
        return await fetch({"url": url})

    with sandbox(flow, calls=[fetch], mocks={fetch: lambda call: call["endpoint"]}) as box:
        assert "https://shop.test/" in str(box.start("flow", "https://shop.test/").result())


def test_hundreds_of_steps_and_timers_run_side_by_side():
    async def branch(number):
        await asyncio.sleep(number % 3)
        return await note(number)

    async def flow(ctx, _):
        return sum(await asyncio.gather(*map(branch, range(300))))

    with sandbox(flow) as box:
        assert box.start("flow").result() == 44_850 and box.elapsed.total_seconds() == 2


def test_real_handlers_and_definitions_take_part():
    keys, greet = [], pawl.child("greet")

    @pawl.step("sign")
    async def sign(step):
        step.detach()
        keys.append(step.idempotency_key)

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        return await greet({"name": await sign(None)})

    definition = """
      document: { dsl: '1.0.3', namespace: default, name: greet, version: '1.0.0' }
      do: [ hello: { set: '${ "hello " + .name }' } ]"""
    with Sandbox(flow, definition, steps=[sign]) as box:
        run = box.start(flow)
        box.complete_step(keys[0], "Ada")
        assert run.result() == "hello Ada"


def test_nondeterminism_and_a_missing_mock_fail_the_test():
    async def flow(ctx, is_random):
        await (note(random.random()) if is_random else pawl.step("unknown")(1))

    with sandbox(flow) as box:
        with pytest.raises(pawl.WorkflowCodeError, match="make it deterministic"):
            box.start("flow", True)
        with pytest.raises(LookupError, match="'unknown' has no mock"):
            box.start("flow", False)


def test_the_systems_date_in_an_argument_is_reported_once_with_its_line():
    async def flow(ctx, _):
        await note(f"since {ctx.now:%d %B %Y}")
        await note(f"since {today:%d %B %Y}")

    today = date.today()
    with sandbox(flow, mocks={note: len}) as box, pytest.warns(RuntimeWarning) as warned:
        warnings.simplefilter("error", RuntimeWarning)  # A constant can be today's date.
        box.start("flow").result()
        box.start("flow").result()

    line = flow.__code__.co_firstlineno + 2
    [message] = [str(each.message) for each in warned]
    assert f"sandbox.py:{line}: an operation has the system's date" in message
