"""Turns and replays of `pawl.function`. The tests choose each input, so they need no engine."""
import asyncio
import contextlib
import gc
import hashlib
import itertools
import json
import math
import random
import uuid
import weakref
from dataclasses import dataclass, field
from typing import Any

import pytest

import pawl
from pawl._declared.delivery import Warnings
from pawl._function.execution import Execution
from pawl._values import to_json

work, other, go = pawl.step("work"), pawl.step("other"), pawl.signal("go")
PROBLEM = {"type": "validation", "status": 402, "detail": "no"}


def declared(body):
    return body if isinstance(body, pawl.Function) else pawl.function("flow", "1.0.0")(body)


def execution_of(body):
    return Execution(declared(body), "1.0.0", Warnings(pytest.fail))


class Run:
    """Records the turns of a function as the cluster does."""

    def __init__(self, body, value=None, is_of_0_8=False):
        self.execution, self.turns, self.open, self.now = execution_of(body), [], {}, 1000
        self.execution._program.loop.follows_0_8 = is_of_0_8
        self.give(input="start", value=value, run="run", workflowId="id")

    def give(self, **input):
        input["at"] = self.now
        self.take([input])
        return self.commands

    def take(self, inputs):
        number = len(self.turns)
        self.turn = to_json(self.execution.take_turn(number, inputs, f"f{number}"))
        turn = json.loads(json.dumps(self.turn)) | {"fence": f"f{len(self.turns)}"}
        turn["events"] = [inputs[0] if "input" in each else each for each in turn["events"]]
        self.turns.append(turn)
        self.signals = turn["signals"] if "signals" in turn else self.signals
        self.commands = [each for each in turn["events"] if "command" in each]
        for command in self.commands:
            if command["command"] == "cancel":
                self.open.pop(command["id"], None)
            elif "id" in command:
                self.open[command["id"]] = command

    def finish(self, id, value=None, error=None):
        self.now = max(self.now, self.open.pop(id).get("until", 0))
        return self.give(input="error" if error else "result", id=id, value=value, error=error)

    def replay(self, body):
        with contextlib.closing(execution_of(body)) as execution:
            execution.replay(self.turns)
            return execution.is_finished


@pytest.fixture
def start():
    with contextlib.ExitStack() as runs:
        def start(*arguments):
            run = Run(*arguments)
            runs.callback(run.execution.close)
            return run
        yield start


def names(commands):
    return [command.get("name", command["command"]) for command in commands]


async def newer_branch(ctx, kind, children, choose, trace, condition):
    """Conditions, failing clean-ups, eager starts, and groups that their tasks cancel."""
    async def fail_in_clean_up(child):
        try:
            await child()
        except asyncio.CancelledError:
            await other(len(trace))
            raise TimeoutError from None

    if kind == 10:
        async with asyncio.timeout(choose.randrange(1, 4)), condition:
            await condition.wait()
        await work(len(trace))
    elif kind == 11:
        await children[0]()
        async with condition:
            condition.notify(choose.randrange(1, 3))
    elif kind == 12:
        try:
            async with asyncio.TaskGroup() as group:
                for child in children:
                    group.create_task(fail_in_clean_up(child))
        finally:
            await ctx.shield(other(len(trace)))
            await ctx.shield(other(len(trace)))
    else:
        async with asyncio.TaskGroup() as group:
            for child in children:
                task = group.create_task(child(), eager_start=choose.random() < 0.5)
                task.add_done_callback(lambda _: group.cancel())


def random_program(seed, kinds):
    """Every step receives the shared trace's length, so any other order changes the commands."""
    async def flow(ctx, _):
        choose, trace = random.Random(seed), []
        gate, lock, event = asyncio.Semaphore(2), asyncio.Lock(), asyncio.Event()
        condition = asyncio.Condition()
        ctx.on(go, lambda data: (trace.append(data), event.set()))

        async def node(depth):
            kind = choose.randrange(kinds if depth else 4)
            children = [lambda: node(depth - 1)] * choose.randrange(1, 4)
            with contextlib.suppress(pawl.StepFailed, TimeoutError, ExceptionGroup):
                try:
                    await branch(kind, children)
                finally:
                    trace.append(kind)

        async def branch(kind, children):
            if kind == 0:
                await asyncio.sleep(choose.randrange(3))
            elif kind == 1:
                async with gate:
                    await work([len(trace), ctx.random()])
            elif kind == 2:
                async with lock:
                    await other(trace[-3:])
            elif kind == 3:
                async with asyncio.timeout(2):
                    await event.wait()
            elif kind == 4:
                await asyncio.gather(*(child() for child in children))
            elif kind == 5:
                async with asyncio.TaskGroup() as group:
                    for child in children:
                        group.create_task(child())
                    group.create_task(work(len(trace)))
            elif kind == 6:
                tasks = [asyncio.create_task(child()) for child in children]
                _, pending = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
                for task in pending:
                    task.cancel()
            elif kind == 7:
                async with asyncio.timeout(choose.randrange(1, 4)):
                    await children[0]()
            elif kind == 8:
                for each in asyncio.as_completed([asyncio.create_task(c()) for c in children]):
                    await each
            elif kind == 9:
                try:
                    await children[0]()
                finally:
                    await other(len(trace))
            else:
                await newer_branch(ctx, kind, children, choose, trace, condition)

        for _ in range(3):
            await asyncio.gather(node(3), node(3))
        return trace
    return flow


def test_random_programs_replay_in_the_recorded_order(start):
    turns, digest = 0, hashlib.sha256()
    for seed in range(100):
        program = random_program(seed, 14)
        choose, run, is_cancelled = random.Random(seed), start(program), False
        while not run.execution.is_finished:
            chance = choose.random()
            if chance < 0.02 and not is_cancelled:
                is_cancelled = True
                run.give(input="cancel")
            elif chance < 0.1 and run.signals:
                run.give(input="signal", type="go", signal=f"s{len(run.turns)}", value=1)
            else:
                id = choose.choice(list(run.open))
                fails = run.open[id]["command"] == "step" and chance > 0.8
                run.finish(id, error=PROBLEM if fails else None)
        assert run.replay(program), seed
        turns += len(run.turns)
        digest.update(repr([
            (event.get("command") or event["input"], event.get("id"), event.get("arguments"))
            for turn in run.turns for event in turn["events"]
        ]).encode())
    assert turns > 1000
    # Open runs depend on this order, in every release and in every version of Python.
    assert digest.hexdigest()[:16] == "d81235df30a39c25"


@pytest.mark.parametrize(("members", "needed"), [({}, "SDK of 0.8.0"), ({"rules": 3}, "newer SDK")])
def test_a_run_with_other_rules_is_not_replayed(start, members, needed):
    async def flow(ctx, _):
        await work(1)

    run = start(flow)
    assert run.turns[0].pop("rules") == 2
    run.turns[0] |= members
    with pytest.raises(pawl.WorkflowCodeError, match=f"follows rules .*{needed}"):
        run.replay(flow)


def test_an_evicted_function_sends_nothing_to_another_run(start):
    unwound = []

    async def numbers():
        try:
            yield 1
        finally:
            unwound.append("generator")
            await other("leak")

    async def stubborn(ctx, _):
        while True:
            with contextlib.suppress(BaseException):
                await other("leak")

    async def evicted(ctx, _):
        await anext(numbers())
        try:
            async with asyncio.TaskGroup() as group:
                group.create_task(work(1))
        finally:
            unwound.append("function")
            await other("leak")

    async def collecting(ctx, _):
        gc.collect()
        await work(2)

    Run(evicted).execution.close()
    Run(stubborn).execution.close()
    assert unwound == ["function", "generator"]
    assert names(start(collecting).commands) == ["work"]


def test_a_large_fan_out_takes_several_turns(start):
    async def flow(ctx, _):
        await asyncio.gather(*map(work, range(600)), *(other("x" * 400_000) for _ in range(3)))

    run = start(flow)
    while run.turn.get("more"):
        run.take([])
    assert [len(turn["events"]) for turn in run.turns] == [513, 90, 1]
    assert list(run.open) == list(range(1, 604)) and not run.replay(flow)


def test_only_the_earliest_timers_are_open(start):
    async def flow(ctx, _):
        woken = []

        async def sleep(seconds):
            await asyncio.sleep(seconds)
            woken.append(seconds)

        await asyncio.gather(*map(sleep, range(300, 0, -1)))
        return woken

    run = start(flow)
    while run.open:
        assert len(run.open) <= 128
        run.finish(min(run.open, key=lambda id: run.open[id]["until"]))
    assert run.commands[-1]["value"] == list(range(1, 301)) and run.replay(flow)


def test_a_turn_ends_when_the_function_wants_another_signal(start):
    async def flow(ctx, _):
        timer = asyncio.create_task(ctx.sleep(5))
        await work(1)
        await asyncio.wait([timer, asyncio.create_task(go())], return_when="FIRST_COMPLETED")

    run = start(flow)
    step, timer = ({"input": "result", "id": id, "at": 9000} for id in run.open)
    turn = run.execution.take_turn(1, [step, timer], "f1")
    assert (turn["events"], turn["signals"]) == ([step], ["go"])
    assert run.execution.take_turn(1, [step, timer], "f2") is None


def test_an_uncaught_error_keeps_the_state_but_no_command(start):
    async def flow(ctx, _):
        stage = ["before"]
        ctx.expose(lambda: stage)
        try:
            async with asyncio.TaskGroup() as group:
                group.create_task(work(1))
                group.create_task(other(2))
        finally:
            stage[0] = "after"

    run = start(flow)
    run.finish(2, error=PROBLEM)
    del run.turn["memo"]
    assert run.turn == {"number": 2, "previous": "f0", "events": [], "uncaught": 2,
                        "state": ["after"]}
    assert not run.execution.is_usable and not run.replay(flow)


def test_a_generated_default_is_the_same_in_a_replay(start):
    @dataclass
    class Cart:
        id: uuid.UUID = field(default_factory=uuid.uuid4)

    async def flow(ctx, cart: Cart):
        await work(1)
        await other(cart.id)

    run = start(flow, {})
    run.finish(1)
    assert not run.replay(flow)


async def recorded(ctx, _):
    await work({"total": 1})
    await asyncio.sleep(5)
    await other(2)


async def with_other_arguments(ctx, _):
    await work({"total": 2})


async def without_the_timer(ctx, _):
    await work({"total": 1})
    await go()


async def with_another_step(ctx, _):
    await asyncio.gather(work({"total": 1}), other(3))


@pytest.mark.parametrize(("changed", "message"), [
    (with_other_arguments, r'issues work\({"total": 2}\), but the history has work\({"total": 1}'),
    (without_the_timer, r"in turn 2, the function now waits, but the history has sleep\(\) from "),
    (with_another_step, r"turn 1, the function now issues other\(3\), which the history lacks"),
])
def test_a_changed_function_does_not_replay(start, changed, message):
    run = start(recorded)
    run.finish(1)
    with pytest.raises(pawl.WorkflowCodeError, match=rf"^test_function_turns.py:\d+: .*{message}"):
        run.replay(changed)


def test_options_durations_and_later_steps_can_change(start):
    async def changed(ctx, _):
        await pawl.step("work", retries=1, timeout=3)({"total": 1, "note": None})
        await ctx.sleep(60)
        await work("new")

    run = start(recorded)
    run.finish(1)
    assert not run.replay(changed)


async def forgets_await(ctx, _):
    work(1)
    await other(1)


async def forgets_a_helper(ctx, _):
    recorded(ctx, None)
    await other(1)


async def uses_a_thread(ctx, _):
    with contextlib.suppress(RuntimeError):
        await asyncio.to_thread(print)
    await other(1)


async def orders_randomly(ctx, _):
    for each in asyncio.as_completed([work(1)]):
        await each


async def pays_in_a_random_order(ctx, _):
    async def pay():
        await ctx.step("pay", lambda: 1)

    with contextlib.suppress(RuntimeError):
        for each in asyncio.as_completed([pay()]):
            await each


async def needs_calls(ctx, _):
    await pawl.step("http", arguments={"method": "get"})(1)


async def has_an_unsupported_result(ctx, _):
    await ctx.step("count", itertools.count, returns=itertools.count)


async def continues_with_a_stale_state(ctx, _):
    async def handle(_):
        await work(1)

    ctx.on(go, handle)
    ctx.continue_with(1)


async def divides(ctx, _):
    return 1 / 0


@pytest.mark.parametrize(("mistake", "message"), [
    (forgets_await, "work is not awaited"),
    (forgets_a_helper, "recorded is not awaited"),
    (uses_a_thread, "cannot do I/O or use threads"),
    (orders_randomly, "pass it tasks"),
    (pays_in_a_random_order, "pass it tasks"),
    (needs_calls, "list it in calls="),
    (has_an_unsupported_result, "the result of count has the type count"),
    (continues_with_a_stale_state, "a handler could still change the state"),
    (divides, "ZeroDivisionError"),
])
def test_a_mistake_names_its_line(mistake, message):
    start = {"input": "start", "at": 1, "run": "run", "workflowId": "id"}
    with contextlib.closing(execution_of(mistake)) as execution:
        with pytest.raises(pawl.WorkflowCodeError, match=rf"^test_function_turns.py:.*{message}"):
            execution.take_turn(0, [start], "f")


async def takes_a_list(ctx, names: list[str]):
    pass


async def takes_a_lock(ctx, _: asyncio.Lock):
    pass


@pytest.mark.parametrize(("declare", "message"), [
    (lambda: declared(takes_a_lock), "the input of flow has the type Lock"),
    (lambda: declared(lambda ctx, _: 1), "async def"),
    (lambda: pawl.update("u", int, asyncio.Lock), "the reply to u has the type Lock"),
    (lambda: pawl.Schedule(), "either cron or every"),
    (lambda: pawl.function("flow", "1.0.0", schedule=pawl.Schedule(every=1, input=["a"]))(
        takes_a_list).definition(),
     "schedule of the function 'flow' must be a dict or a record, not list"),
    (lambda: pawl.step("s", retries=1, retry=pawl.Retry()), "keep one"),
    (lambda: pawl.Worker(workflows=[recorded]), "no pawl.function"),
    (lambda: pawl.Worker(workflows=[declared(recorded), declared(divides)]), "two functions"),
    (lambda: pawl.Worker(steps=[work]), "no pawl.step with a handler"),
])
def test_a_wrong_declaration_is_rejected(declare, message):
    with pytest.raises((TypeError, ValueError), match=message):
        declare()


def test_a_finished_function_is_freed_without_the_collector():
    async def flow(ctx, _):
        return await work(1)

    gc.disable()
    try:
        run = Run(flow)
        run.finish(1)
        run.execution.close()
        program = weakref.ref(run.execution._program)
        del run
        assert program() is None
    finally:
        gc.enable()


def test_a_handler_starts_at_the_time_of_its_message_and_a_cancel_rejects_it(start):
    bid = pawl.update("bid", int, str)

    async def flow(ctx, _):
        async def on_bid(amount):
            return await work([amount, ctx.now.timestamp()])

        ctx.on(bid, on_bid)
        await asyncio.sleep(60)

    run = start(flow)
    for amount in (1, 2):
        run.now += 4000
        [step] = run.give(input="signal", type="bid", signal=f"s{amount}", value=amount, reply=True)
        assert step["arguments"] == [amount, run.now / 1000]

    replies = [each for each in run.give(input="cancel") if each["command"] == "reject"]
    assert sorted(each["signal"] for each in replies) == ["s1", "s2"]


async def with_a_failing_clean_up(ctx, _):
    async def child():
        try:
            await go()
        finally:
            raise KeyError

    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(1):
            try:
                async with asyncio.TaskGroup() as group:
                    group.create_task(child())
            except* KeyError:
                pass
            finally:
                await ctx.shield(work(1))
                await ctx.shield(work(2))
    await other(3)
    await other(4)


async def with_an_eager_task(ctx, _):
    task = asyncio.create_task(work(1), eager_start=True)
    await other(2)
    await task
    await other(3)


def finish_steps(run, count=math.inf):
    """Finish the oldest operations. Return the arguments of all steps so far."""
    while run.open and count > 0:
        run.finish(min(run.open))
        count -= 1
    return [event["arguments"] for turn in run.turns for event in turn["events"]
            if event.get("command") == "step"]


@pytest.mark.parametrize(("flow", "now", "earlier"), [
    (with_a_failing_clean_up, [1, 2, 3, 4], [1, 3, 4]),
    (with_an_eager_task, [1, 2, 3], [2, 1, 3]),
])
def test_a_run_of_0_8_continues_as_it_was_recorded(start, flow, now, earlier):
    run = start(flow)
    assert finish_steps(run) == now and run.replay(flow)

    run = start(flow, None, True)
    finish_steps(run, 2)
    run.execution.close()
    with contextlib.closing(execution_of(flow)) as run.execution:
        run.execution.replay(run.turns)
        assert finish_steps(run) == earlier and run.replay(flow)

    run.turns[-1]["events"].append({"command": "commit"})
    with pytest.raises(pawl.WorkflowCodeError, match="the history has"):
        run.replay(flow)


@pytest.mark.parametrize("kind", [Any, dict])
def test_a_run_of_0_8_replays_although_it_changes_its_input(start, kind):
    async def flow(ctx, order: kind):
        order["stage"] += 1
        task = asyncio.create_task(work(order), eager_start=True)
        await other(2)
        await task

    run = start(flow, {"stage": 0}, True)
    run.turns[0]["events"][0]["value"] = {"stage": 0}
    del run.turns[0]["memo"]
    run.replay(flow)


def test_an_eager_task_runs_before_its_creator_continues(start):
    async def flow(ctx, _):
        async def note(number):
            seen.append(number)

        seen = []
        finished = asyncio.create_task(note(1), eager_start=True)
        async with asyncio.TaskGroup() as group:
            group.create_task(note(4))
            group.create_task(note(2), eager_start=True)
            seen.append(3 if finished.done() else None)
        return seen

    assert start(flow).commands[-1]["value"] == [1, 2, 3, 4]


@pytest.mark.filterwarnings("error")
def test_a_mismatch_shows_the_part_of_long_arguments_that_differs(start):
    def flow_with(middle):
        async def flow(ctx, _):
            await work("a" * 500 + middle + "z" * 500)
        return flow

    with pytest.raises(pawl.WorkflowCodeError, match=r"issues work\(\.\.\.a{100}Nz{99}\.\.\.\)"):
        start(flow_with("O")).replay(flow_with("N"))
