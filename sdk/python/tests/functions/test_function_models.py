"""Compares the runtime of `pawl.function` with simple models, over many short sequences.

`Run` stands for the cluster. It gives each turn to a worker that is current, behind or new, so
every case also checks that a replay arrives at the same state.
"""
import asyncio
import contextlib
import copy
import itertools
import json
import random
from dataclasses import dataclass

import pytest

import pawl
from pawl._declared.delivery import Warnings
from pawl._function.commands import Command
from pawl._function.execution import Execution, read_turns
from pawl._values import to_json
from pawl._values.differences import Origin, differences

work, stoppable = pawl.step("work"), pawl.step("work", wait_for_stop=5)
SIGNALS = {type: pawl.signal(type, int) for type in "ab"}
SEEDS = range(60)


def result(id, at=0):
    return {"input": "result", "id": id, "value": id, "at": at}


def error(id, at=0):
    return {"input": "error", "id": id, "error": {"type": "runtime", "status": 500}, "at": at}


def message(type, number, value):
    return {"input": "signal", "type": type, "signal": f"m{number}", "value": value, "at": 0}


def identity(input):
    return input["input"], input.get("id"), input.get("signal")


class Run(contextlib.ExitStack):
    def __init__(self, body, seed, value=None):
        super().__init__()
        self.function, self.random = pawl.function("flow", "1.0.0")(body), random.Random(seed)
        self.workers = [self.new_worker(), self.new_worker()]
        self.turns, self.pending, self.commands, self.signals, self.open = [], [], [], [], {}
        self.give({"input": "start", "value": value, "run": "r", "workflowId": "w", "at": 0})

    def new_worker(self):
        execution = Execution(self.function, "1.0.0", Warnings(lambda _: None))
        return self.enter_context(contextlib.closing(execution))

    def give(self, *inputs):
        self.pending += inputs
        while turn := self.offer():
            self.record(json.loads(json.dumps(turn)))
            if "uncaught" in turn:
                return

    def offer(self):
        inputs = [each for each in self.pending if each.get("type") in (None, *self.signals)]
        if not (inputs or self.turns[-1].get("more")):
            return None

        index = self.random.randrange(2)
        if self.random.random() < 0.1:
            self.workers[index] = self.new_worker()
        worker, count = self.workers[index], len(self.turns)
        worker.replay(*read_turns(self.page, worker.number))
        return to_json(worker.take_turn(count, copy.deepcopy(inputs), f"f{count + 1}"))

    def page(self, after):
        return {"turns": self.turns[after:after + 2], "count": len(self.turns)}

    def record(self, turn):
        count = len(self.turns)
        assert (turn["number"], turn["previous"]) == (count + 1, f"f{count}" if count else "")
        assert turn.get("rules") == (None if count else 2)
        self.turns.append(turn | {"fence": f"f{count + 1}"})
        self.signals = turn.get("signals", self.signals)

        for event in turn["events"]:
            if "input" in event:
                event |= self.pending.pop([*map(identity, self.pending)].index(identity(event)))
            else:
                self.commands.append(event)

            if event.get("command") == "stop":
                del self.open[event["operation"]]
            if event.get("command") in ("step", "sleep", "stop"):
                self.open[event["id"]] = event
            elif "id" in event:
                del self.open[event["id"]]

    def steps(self):
        """Return the IDs of the open steps by their input, and that of a stop."""
        return {each.get("arguments", "stop"): id for id, each in self.open.items()
                if each["command"] != "sleep"}

    def timers(self):
        return {each["until"]: id for id, each in self.open.items() if "until" in each}

    def output(self):
        assert (self.commands[-1]["command"], self.signals) == ("return", [])
        return self.commands[-1]["value"]


def test_a_turn_has_as_many_commands_as_fit():
    async def flow(ctx, sizes):
        await asyncio.gather(*(work("x" * size) for size in sizes))

    for seed, sizes in enumerate([[0] * 512, [0] * 513, [950_000, 0],
                                  *itertools.product((290_000, 600_000), repeat=3)]):
        expected = [[]]
        for size in sizes:
            if len(expected[-1]) == 512 or (expected[-1] and sum(expected[-1]) + size > 900_000):
                expected.append([])
            expected[-1].append(size)

        with Run(flow, seed, list(sizes)) as run:
            assert [[len(each["arguments"]) for each in turn["events"] if "command" in each]
                    for turn in run.turns] == expected
            assert list(run.open) == list(range(1, len(sizes) + 1))
            assert "more" not in run.turns[-1]


def test_an_input_waits_for_the_commands_of_the_previous_one():
    async def flow(ctx, _):
        other = asyncio.create_task(work("other"))
        await work("first")
        await asyncio.gather(other, *(work("x" * 500_000) for _ in range(3)))

    with Run(flow, 0) as run:
        run.give(result(run.steps()["first"]), result(run.steps()["other"]))
        assert [[each.get("input", "step") for each in turn["events"]]
                for turn in run.turns[1:]] == [["result", "step"], ["step"], ["step", "result"]]


def test_a_cancel_discards_no_unsent_command():
    async def flow(ctx, _):
        await work("first")
        await asyncio.gather(*(work("x" * 500_000) for _ in range(3)))

    with Run(flow, 0) as run:
        run.pending.append(result(1))
        run.record(run.offer())
        run.give({"input": "cancel", "at": 0})
        rest = ["step"] * 2 + ["cancel"] * 3
        assert [each["command"] for each in run.commands] == ["step", "step", *rest, "return"]
        run.new_worker().replay(run.turns)


def test_each_part_of_a_function_runs_once_outside_a_replay():
    async def flow(ctx, _):
        for number in range(20):
            if not ctx.is_replaying:
                live.append(number)
            await ctx.step(str(number), int)

    live = []
    with Run(flow, 0) as run:
        for id in range(1, 21):
            current = max(run.workers, key=lambda worker: worker.number)
            assert (current.inline(id).name, current.inline(id - 1)) == (str(id - 1), None)
            assert current.can_carry(id) and not current.can_carry(id - 1)
            run.give(result(id))
    assert live == list(range(20))


def test_the_cluster_always_has_the_current_state():
    async def flow(ctx, states):
        state = None
        ctx.expose(lambda: state)
        for state in states:  # noqa: B007
            await work("next")

    largest = "x" * (16384 - len('""'))
    for seed in SEEDS:
        states = random.Random(seed).choices([1, True, largest, largest + "x"], k=6)
        with Run(flow, seed, states) as run:
            for id, state in enumerate(states, 1):
                sent = [(key, turn[key]) for turn in run.turns
                        for key in ("state", "oversizedState") if key in turn]
                expected = ("oversizedState", 16385) if state == largest + "x" else ("state", state)
                assert repr(sent[-1]) == repr(expected), seed
                run.give(result(id))


def test_outcomes_arrive_in_their_order_and_time_never_goes_back():
    async def flow(ctx, _):
        seen = []

        async def branch(id):
            try:
                seen.append([await work(id), ctx.now.timestamp()])
            except pawl.StepFailed:
                seen.append([-id, ctx.now.timestamp()])

        await asyncio.gather(*map(branch, (1, 2, 3)))
        return seen

    cases = itertools.product(itertools.permutations((1, 2, 3)), range(4), range(3))
    for seed, (order, failing, split) in enumerate(cases):
        inputs = [(error if id == failing else result)(id, id * 1000) for id in order]
        with Run(flow, seed) as run:
            run.give(*inputs[:split], result(99))
            run.give(*inputs[split:])
            assert run.output() == [[-id if id == failing else id, max(order[:i + 1])]
                                    for i, id in enumerate(order)]
            assert run.pending == [result(99)]


def test_a_turn_ends_before_an_uncaught_error():
    async def flow(ctx, pauses):
        step = pawl.step("work", pause_on_error=pauses)
        await asyncio.gather(*map(step, range(3)), return_exceptions=pauses)

    orders = itertools.permutations((1, 2, 3))
    for order, position, pauses in itertools.product(orders, range(3), (False, True)):
        inputs = [error(id) if id == order[position] else result(id) for id in order]
        with Run(flow, position, pauses) as run:
            run.give(*inputs)
            assert (run.turns[-1]["uncaught"], run.pending) == (order[position], inputs[position:])


def test_only_a_new_type_of_message_ends_a_turn_or_outdates_an_offer():
    async def flow(ctx, types):
        for type in types:
            await work("next")
            ctx.on(SIGNALS[type], lambda: None)
        await work("last")

    for seed, types in enumerate(itertools.product("ab", repeat=3)):
        with Run(flow, seed, list(types)) as run:
            run.give(*map(result, (1, 2, 3)))
            ends = sorted({types.index(type) + 1 for type in types} | {3})
            assert [turn["events"][-2]["id"] for turn in run.turns[1:]] == ends

            worker, last_gain = run.new_worker(), 1 + len(set(types))
            worker.replay(run.turns)
            assert worker.take_turn(last_gain - 1, [result(4)], "old") is None
            assert worker.take_turn(last_gain, [result(4)], "new") and worker.is_finished


def test_the_earliest_timers_are_armed():
    async def flow(ctx, seconds):
        await asyncio.gather(*map(ctx.sleep, seconds))

    with Run(flow, 0, random.Random(0).sample(range(1, 132), 131)) as run:
        for first in range(1, 6):
            assert sorted(run.timers()) == [each * 1000 for each in range(first, 132)][:128]
            run.give(result(run.timers()[first * 1000]))


def test_a_wait_takes_the_oldest_message_of_its_types():
    async def flow(ctx, plan):
        taken = []
        for types in plan:
            waits = [asyncio.create_task(SIGNALS[type]()) for type in types]
            done, others = await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
            taken += [each.result() for each in done]
            for each in others:
                each.cancel()
        return taken

    for seed in SEEDS:
        choose = random.Random(seed)
        plan, sent = choose.choices(["a", "b", "ab"], k=4), choose.sample("ab" * 4, 8)
        expected = []
        for types in plan:
            expected.append(min(i for i in range(8) if sent[i] in types and i not in expected))

        with Run(flow, seed, plan) as run:
            run.give(*(message(type, i, i) for i, type in enumerate(sent)))
            assert (run.output(), len(run.pending)) == (expected, 4), seed


def test_a_message_goes_to_the_oldest_open_wait():
    async def flow(ctx, types):
        return await asyncio.gather(*(SIGNALS[type](timeout=i + 1) for i, type in enumerate(types)))

    for seed in SEEDS:
        choose, numbers = random.Random(seed), itertools.count()
        types, waiting, expected = choose.choices("ab", k=4), [0, 1, 2, 3], [None] * 4
        with Run(flow, seed, types) as run:
            while waiting:
                assert run.signals == sorted({types[i] for i in waiting}), seed
                assert sorted(run.timers()) == [(i + 1) * 1000 for i in waiting], seed
                index, number = choose.choice(waiting), next(numbers)
                match choose.randrange(4):
                    case 0:
                        run.give(result(run.timers()[(index + 1) * 1000]))
                        waiting.remove(index)
                    case 1:
                        run.give(message(types[index], number, "malformed"))
                        last = run.commands[-1]
                        assert (last["command"], last["signal"]) == ("reject", f"m{number}")
                    case _:
                        run.give(message(types[index], number, number))
                        oldest = min(i for i in waiting if types[i] == types[index])
                        waiting.remove(oldest)
                        expected[oldest] = number
            assert run.output() == expected, seed


def test_handlers_pass_a_condition_one_at_a_time_and_delay_the_end():
    async def flow(ctx, _):
        holders = []

        async def serve(number):
            await ctx.until(lambda: not holders)
            holders.append(number)
            await work(number)
            return holders.pop()

        ctx.on(pawl.update("serve"), serve)
        await SIGNALS["a"]()

    for seed, arrivals in enumerate(itertools.product((True, False), repeat=5)):
        with Run(flow, seed) as run:
            queue = []
            for number, is_arrival in enumerate(arrivals):
                if is_arrival:
                    queue.append(number)
                    run.give(message("serve", number, number))
                elif queue:
                    run.give(result(run.steps()[queue.pop(0)]))
                assert list(run.steps()) == queue[:1]

            run.give(message("a", 8, 0), message("serve", 9, 9))
            for number in queue:
                run.give(result(run.steps()[number]))
            assert run.output() is None
            assert [(each["signal"], each["value"]) for each in run.commands if "signal" in each
                    ] == [(f"m{i}", i) for i in range(5) if arrivals[i]]


async def staged(ctx, kinds):
    """Runs two steps in each stage, next to a step in the background."""
    async def stage(name, kind):
        step = stoppable if kind == "stoppable" else work
        await (ctx.shield(step(f"{name}0")) if kind == "nested" else step(f"{name}0"))
        await step(f"{name}1")

    background = asyncio.create_task(work("background"))
    try:
        async with asyncio.timeout(1):
            for name, kind in zip("xy", kinds, strict=True):
                is_shielded = kind in ("shielded", "nested")
                await (ctx.shield(stage(name, kind)) if is_shielded else stage(name, kind))
    except TimeoutError:
        return "late"
    finally:
        await ctx.shield(work("clean-up"))
    return await background


@pytest.mark.parametrize("cause", ["cancel", "timeout"])
def test_a_cancellation_ends_all_work_outside_shields(cause):
    names = ["x0", "x1", "y0", "y1"]
    stages = itertools.product(("plain", "stoppable", "shielded", "nested"), repeat=2)
    for seed, (kinds, position) in enumerate(itertools.product(stages, range(4))):
        rest_of_stage = names[position:position // 2 * 2 + 2]
        remaining = {"plain": [], "stoppable": ["stop"]}.get(kinds[position // 2], rest_of_stage)
        survivors = ["background"] if cause == "timeout" else []

        with Run(staged, seed, list(kinds)) as run:
            for name in names[:position]:
                run.give(result(run.steps()[name]))
            run.give(result(run.timers()[1000]) if survivors else {"input": "cancel", "at": 0})
            for name in (*remaining, "clean-up"):
                assert sorted(run.steps()) == [*survivors, name], (kinds, position)
                run.give(result(run.steps()[name]))
            assert run.output() == ("late" if survivors else None)


def test_a_replay_notices_each_missing_or_repeated_event():
    with Run(staged, 0, ["plain", "stoppable"]) as run:
        for name in ("x0", "x1"):
            run.give(result(run.steps()[name]))
        run.give({"input": "cancel", "at": 0})
        run.new_worker().replay(run.turns)

        with pytest.raises(pawl.WorkflowCodeError, match="turn 2$"):
            run.new_worker().replay(run.turns[::2])
        for number, turn in enumerate(run.turns):
            for index, count in itertools.product(range(len(turn["events"])), (0, 2)):
                events = turn["events"][:]
                events[index:index + 1] *= count
                with pytest.raises(pawl.WorkflowCodeError, match=f"in turn {number + 1},"):
                    run.new_worker().replay([*run.turns[:number], turn | {"events": events}])


def test_a_replay_compares_the_identity_and_the_arguments_of_a_command():
    compared = "command id name type call workflow workflowId signal operation arguments correlate"
    free = "source until timeoutMs retry version message"
    command = dict.fromkeys(f"{compared} {free} value values".split(), "same")
    for key in command:
        may_change = key in free.split() or key.startswith("value")
        assert (Command(command).compare(command | {key: "other"}) == []) == may_change, key

    for now, recorded, signal in itertools.product(("reply", "reject"), ("reply", "reject"), "mn"):
        answer = Command({"command": now, "signal": "m"})
        found = answer.compare({"command": recorded, "signal": signal})
        assert found == ([] if signal == "m" else None)


def is_compatible(now, recorded, source):
    return not any(differences(now, recorded, Origin(source)))


def without_nulls(value):
    if isinstance(value, dict):
        return {key: without_nulls(item) for key, item in value.items() if item is not None}
    return [*map(without_nulls, value)] if isinstance(value, list) else value


def test_untyped_arguments_are_equal_apart_from_null_members():
    values = [None, 0, 2, "", "2", [], {}]
    for _ in range(2):
        values += [wrapped for each in values for wrapped in (
            [each], [each, 2], [2, each], {"a": each}, {"b": each, "a": 2})]

    pairs = [(each, without_nulls(each)) for each in values]
    for (now, left), (recorded, right) in itertools.product(pairs, repeat=2):
        assert is_compatible(now, recorded, now) == (left == right), (now, recorded)


@dataclass
class Order:
    id: int
    note: int = 0


def test_a_record_can_lose_or_gain_a_field():
    wrappers = (lambda x: x), (lambda x: [0, x]), (lambda x: {"a": 0, "b": x}), (lambda x: {7: x})
    for wrap, id, note, lost in itertools.product(wrappers, *[(None, 1, 2)] * 3):
        recorded = to_json(wrap(without_nulls({"id": id, "note": note, "lost": lost})))
        now = wrap(Order(1, 1))
        assert is_compatible(to_json(now), recorded, now) == (id != 2 and note != 2), recorded
