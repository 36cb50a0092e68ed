"""Functions at the limits of a turn, at zero and forever, and after long histories."""
import asyncio
import collections
import contextlib
import hashlib
import json
import math
import queue
import random
import types

import pytest

import pawl
from pawl._declared.delivery import Warnings
from pawl._function import errors
from pawl._function.commands import Command, shown
from pawl._function.execution import Execution, read_turns
from pawl._function.host import Host, _as_recorded
from pawl._function.registry import Registry
from pawl._function.replay import replay_open_runs
from pawl._values import encode, to_json
from pawl.testing import Sandbox

work, go = pawl.step("work"), pawl.signal("go")
hold = pawl.step("hold", compensate=pawl.step("undo"))
START = {"input": "start", "at": 1000, "value": None, "run": "run", "workflowId": "id"}


def declared(body, **options):
    return pawl.function("flow", "1.0.0", **options)(body)


def sandbox(body, **options):
    return Sandbox(declared(body, **options), mocks={work: lambda n: n, hold: lambda n: n})


class Turns:
    """Offers inputs to a function, and records its turns as the cluster does."""

    def __init__(self, body):
        self.execution = Execution(declared(body), "1.0.0", Warnings(pytest.fail))
        self.recorded = []

    def take(self, *inputs):
        fence = f"f{self.execution.number + 1}"
        turn = to_json(self.execution.take_turn(self.execution.number, inputs, fence))
        whole = {each.get("id"): each for each in inputs}
        events = [whole[each.get("id")] if "input" in each else each for each in turn["events"]]
        self.recorded.append(turn | {"fence": fence, "events": events})
        return turn


@pytest.fixture
def turns():
    with contextlib.ExitStack() as stack:
        def make(body):
            made = Turns(body)
            stack.callback(made.execution.close)
            return made
        yield make


def result(id, value=None, at=1000):
    return {"input": "result", "id": id, "value": value, "at": at}


def commands(turn):
    return [each for each in turn["events"] if "command" in each]


@pytest.mark.parametrize("seed", range(2))
def test_turns_hold_their_limits_and_lose_no_command(turns, seed):
    choose = random.Random(seed)
    bursts = [[""] * count for count in (1, 511, 512, 513)]
    bursts += [["€" * choose.randrange(150_000) for _ in range(4)] for _ in range(3)]
    choose.shuffle(bursts)

    async def branch(burst):
        await work("first")
        await asyncio.gather(*map(work, burst))

    async def flow(ctx, _):
        await asyncio.gather(*map(branch, bursts))

    run, sent = turns(flow), []
    turn = run.take(START)
    pending = [each["id"] for each in commands(turn)]
    while pending or turn.get("more"):
        turn = run.take(*map(result, pending))
        consumed = [each["id"] for each in turn["events"] if "input" in each]
        assert consumed == pending[:len(consumed)]
        assert len(commands(turn)) <= 512
        assert len(json.dumps(turn, ensure_ascii=False).encode()) < 1 << 20
        pending = pending[len(consumed):]
        sent += [len(each["arguments"]) for each in commands(turn)]

    assert sent == [len(each) for burst in bursts for each in burst]
    turns(flow).execution.replay(run.recorded)


def test_a_replay_resumes_a_half_sent_fan_out(turns):
    async def flow(ctx, _):
        await asyncio.gather(*map(work, range(1100)))

    first, second = turns(flow), turns(flow)
    first.take(START)
    second.execution.replay(first.recorded)
    assert not second.execution.can_carry(1)
    assert second.take(result(1))["events"] == first.take()["events"]
    turns(flow).execution.replay(first.recorded)


@pytest.mark.parametrize("count", [0, 1, 255, 256, 257, 513, 800])
def test_all_pages_of_turns_are_read_from_any_position(count):
    stored = list(range(count))
    for after in (0, 1, 256, 300, count):
        pages = (min(at, count) for at in range(after, 2000, 256))

        def read(at, pages=pages):
            assert min(at, count) == next(pages)
            return {"turns": stored[at:at + 256], "count": count}

        assert read_turns(read, after) == (stored[after:], [])


def test_the_state_is_sent_whenever_it_differs_from_the_last_one(turns):
    async def flow(ctx, _):
        state = "first"
        ctx.expose(lambda: state)
        while True:
            state = await work(None)

    run, other = turns(flow), turns(flow)
    last = run.take(START)["state"]
    states = [1, 1, True, 1, 0, False, None, "", [], "first", "x" * 16382, 1]
    for id, state in enumerate(states, 1):
        turn = run.take(result(id, state))
        assert ("state" in turn) == (repr(state) != repr(last))
        last = turn.get("state", last)
        assert repr(last) == repr(state)

    # Another worker changes it in between.
    other.execution.replay(run.recorded)
    other.take(result(13, 2))
    run.execution.replay(other.recorded)
    assert run.take(result(14, 1))["state"] == 1


def test_the_clock_never_runs_backwards_and_random_values_keep_their_formula(turns):
    async def flow(ctx, _):
        await work(None)
        await work(None)
        return ctx.now.timestamp(), [ctx.random() for _ in range(300)], ctx.uuid().hex[:12]

    run = turns(flow)
    run.take(START)
    run.take(result(1, at=5000))
    *digests, last = (hashlib.sha256(b"run:%d" % n).hexdigest()[:12] for n in range(1, 302))
    assert commands(run.take(result(2, at=3000)))[0]["value"] == [
        5, [int(digest, 16) / 2**48 for digest in digests], last]


def test_hundreds_of_timers_fire_on_time_while_others_come_and_go(turns):
    choose, delays = random.Random(1), []

    async def sleeper(ctx):
        for _ in range(2):
            began, nap, limit = ctx.now, choose.randrange(1, 500), choose.randrange(1, 900)
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(limit):
                    await ctx.sleep(nap)
            delays.append((ctx.now - began).total_seconds() - min(nap, limit))

    async def flow(ctx, _):
        await asyncio.gather(*(sleeper(ctx) for _ in range(250)))

    run, armed = turns(flow), {}
    turn = run.take(START)
    while not run.execution.is_finished:
        for command in commands(turn):
            if command["command"] == "cancel":
                del armed[command["id"]]
            else:
                armed[command["id"]] = command["until"]
            assert len(armed) <= 128
        id = min(armed, key=armed.get)
        turn = run.take(result(id, at=armed.pop(id)))
    assert delays == [0] * 500


def test_a_timeout_of_zero_expires_and_an_infinite_sleep_does_not():
    paid, review = pawl.event("paid"), pawl.human("review")

    async def flow(ctx, _):
        forever = asyncio.create_task(asyncio.sleep(math.inf))
        seen = [await ctx.until(lambda: False, 0), await ctx.until(lambda: True, 0),
                await go(timeout=0), await ctx.sleep(0), await paid({"subject": "a"}, timeout=0),
                await review("t", users=["u"], timeout=0)]
        began = ctx.now
        await asyncio.sleep(0.0001)
        seen.append((ctx.now - began).microseconds)
        await ctx.sleep(99 * 365 * 86400)
        return [*seen, forever.done()]

    with sandbox(flow) as box:
        assert box.start("flow").result() == [False, True, None, None, None, None, 1000, False]
        assert box.elapsed.days == 99 * 365


def test_zero_is_an_option_like_any_other(turns):
    async def flow(ctx, _):
        await asyncio.gather(pawl.step("a", retries=0)(0), ctx.step("é" * 64, int, retries=0))

    first, second = commands(turns(flow).take(START))
    assert first["retry"] == second["retry"] == {"retries": 0} and first["arguments"] == 0

    schedule = pawl.Schedule(every=60, catch_up=0, input={})
    document = json.loads(declared(flow, schedule=schedule).definition())["document"]
    assert document["metadata"]["pawl"]["schedule"] == {"catchUp": {"milliseconds": 0}, "input": {}}


def test_malformed_events_do_not_extend_a_deadline():
    paid = pawl.event("paid", int)

    async def flow(ctx, _):
        return await paid({"subject": "a"}, timeout=100)

    with sandbox(flow) as box:
        run = box.start("flow")
        for _ in range(3):
            box.skip(30)
            box.publish("paid", "many", subject="a")
        assert run.result() is None and box.elapsed.total_seconds() == 100


def test_waiters_get_signals_in_order_after_some_have_left():
    async def flow(ctx, _):
        return await asyncio.gather(*(go(timeout=5 if n % 3 == 1 else None) for n in range(7)))

    with sandbox(flow) as box:
        run = box.start("flow")
        box.skip(5)
        for n in range(1, 6):
            run.signal(go, n)
        assert run.result() == [1, None, 2, 3, None, 4, 5]


def test_one_input_wakes_a_whole_chain_of_conditions(turns):
    async def flow(ctx, _):
        order = []

        async def link(n):
            await ctx.until(lambda: len(order) == n)
            order.append(n)

        await asyncio.gather(*map(link, range(149, -1, -1)))
        return order

    assert commands(turns(flow).take(START))[0]["value"] == list(range(150))


def test_a_timer_from_before_a_cancel_still_ends_the_clean_up():
    async def flow(ctx, _):
        timer = asyncio.create_task(asyncio.sleep(60))
        try:
            await go()
        finally:
            await timer
            await work("cleaned")

    with sandbox(flow) as box:
        box.start("flow").cancel()
        box.skip(60)
        assert box.calls == [("work", "cleaned")]


@pytest.mark.parametrize("outlives", [False, True])
def test_late_work_is_judged_by_the_last_of_many_compensations(outlives):
    async def branch(ctx):
        await ctx.sleep(5)
        await hold("late")

    async def flow(ctx, _):
        for n in range(4):
            await hold(n)
            if outlives and n == 3:
                task = asyncio.create_task(branch(ctx))
                await ctx.sleep(1)
            await ctx.compensate()
        await (task if outlives else branch(ctx))

    expected = pytest.raises(pawl.WorkflowCodeError) if outlives else contextlib.nullcontext()
    with sandbox(flow) as box, expected:
        box.start("flow").result()


def test_the_budget_of_callbacks_is_for_each_input(turns, monkeypatch):
    monkeypatch.setattr("pawl._function.loop._CALLBACKS_MAX", 100)

    async def flow(ctx, _):
        while True:
            for _ in range(await work(None)):
                await asyncio.sleep(0)

    run = turns(flow)
    run.take(START)
    for id in range(1, 10):
        run.take(result(id, 90))
    with pytest.raises(pawl.WorkflowCodeError):
        run.take(result(10, 101))


def test_an_eviction_unwinds_nested_clean_ups_and_every_generator(turns):
    closed = []

    async def source(n):
        try:
            yield n
        finally:
            closed.append(n)

    async def nest(depth):
        try:
            await (nest(depth - 1) if depth else go())
        finally:
            await work(depth)

    async def flow(ctx, _):
        sources = [source(n) for n in range(5)]
        for each in sources:
            await anext(each)
        await nest(40)

    run = turns(flow)
    run.take(START)
    run.execution.close()
    assert closed == list(range(5))


def test_a_sandbox_still_replays_a_long_run():
    replays = []

    async def flow(ctx, _):
        replays.append(None)
        for n in range(130):
            await work(len(replays) if n == 110 else n)

    with sandbox(flow) as box, pytest.raises(pawl.WorkflowCodeError):
        box.start("flow").result()


def test_every_older_version_and_every_listed_exception_counts():
    async def flow(ctx, _):
        raise KeyError(ctx.version)

    versions = ["0.1.0", "0.2.0+build", "0.3.0"]
    with sandbox(flow, also=versions, fail_on=[OSError, ValueError, KeyError]) as box:
        for version in versions:
            with pytest.raises(pawl.WorkflowFailed, match=version[:5]):
                box.start("flow", version=version).result()


def test_a_replay_compares_each_member_that_identifies_a_command():
    for key in ("command", "id", "name", "type", "call", "workflow", "workflowId", "signal",
                "arguments", "value", "values", "correlate"):
        assert Command({key: 0}).compare({key: 0, "timeoutMs": 1}) == []
        found = Command({key: 0}).compare({key: 1})
        assert (found == []) == (key in ("value", "values"))

    now, before = ({"command": "step", "arguments": "x" * 5000 + word + "y" * 5000}
                   for word in ("NEW", "OLD"))
    assert "NEW" in shown(now, before) and len(shown(now, before)) < 220


def test_a_carried_number_is_what_a_replay_will_read():
    for text, expected in [("0.0", "0"), ("-3.0", "-3"), ("0.5", "0.5"), (f"{2**53}.0", str(2**53)),
                           (f"{2**53 + 2}.0", "None"), ("-1e17", "None"), ("-0.0", "None")]:
        assert repr(_as_recorded(b'{"output":%b}' % text.encode()).get("output")) == expected


def test_a_long_error_keeps_its_innermost_frames_and_fits_a_report():
    def innermost():
        raise ValueError("€" * 9000)

    def descend(depth):
        return descend(depth - 1) if depth else innermost()

    with pytest.raises(ValueError, match="€") as caught:
        descend(50)

    detail = errors.incident(errors.defect(caught.value, "")).detail
    assert "in innermost" in detail and len(detail.encode()) <= 8000
    assert errors.problem_of(caught.value)["detail"] == "€" * 2666

    first, last = KeyError(), OSError()
    nested = ExceptionGroup("", [first, ExceptionGroup("", [ExceptionGroup("", [last])])])
    assert errors.leaves(nested) == [first, last]


def test_the_replay_check_counts_all_runs_and_shows_20():
    async def flow(ctx, _):
        pass

    runs = [{"workflowId": f"w{n}", "run": n, "version": "1.0.0+b" if n < 30 else "0.1.0"}
            for n in range(55)]
    client = types.SimpleNamespace(search=lambda _: runs,
                                   workflow=lambda id, run: types.SimpleNamespace(history=list))
    with pytest.raises(pawl.WorkflowCodeError, match="25 of 55") as caught:
        replay_open_runs(client, declared(flow))
    assert len(str(caught.value).splitlines()) == 21


class Held:
    """Stands in for the cluster of a host. It returns turns in pages of three."""

    wake = None

    def __init__(self):
        self.turns, self.reads = collections.defaultdict(list), []
        self._reports, self._watchers = queue.SimpleQueue(), []

    def take(self, host, run, input, verdict):
        turns = self.turns[run]
        offer = {"turn": len(turns), "fence": f"f{len(turns)}", "inputs": [input]}
        step = types.SimpleNamespace(type="flow:1.0.0", run=run, input=offer,
                                     fence=f"f{len(turns) + 1}")
        host.submit([types.SimpleNamespace(
            held=self, step=step, operation=None, answer={"turn": verdict},
            encode_report=lambda _outcome, **members: encode(members))])

        turn = json.loads(self._reports.get(timeout=120))["turn"]
        if verdict == "accepted":
            turns.append(turn | {"fence": step.fence, "events": [input, *commands(turn)]})
        self._watchers.pop()()
        return turn

    def begin(self, job):
        return True

    def watch(self, job, watcher):
        self._watchers.append(watcher)

    def finish(self, job, report):
        self._reports.put(report)

    def read_turns(self, step, after):
        self.reads.append(after)
        return {"turns": self.turns[step.run][after:after + 3], "count": len(self.turns[step.run])}


@pytest.mark.parametrize("size", [0, 1, 3])
def test_two_workers_read_only_the_turns_that_their_caches_miss(size, request):
    async def flow(ctx, _):
        total = 0
        while True:
            total += await work(total)

    # The model of a cache has the number of turns of each run, least recently used first.
    choose, held = random.Random(size), Held()
    workers = [(Host(Registry([declared(flow)], [], {}), size, list, None), {}) for _ in range(2)]
    for host, _ in workers:
        request.addfinalizer(host.close)
        request.addfinalizer(host.flush_results)

    for _ in range(120):
        (host, cache), run = choose.choice(workers), choose.choice("aaabbcde")
        count, known = len(held.turns[run]), cache.pop(run, 0)
        verdict = "stale" if choose.random() < 0.1 else "accepted"
        input = result(count, 1 if verdict == "accepted" else 1000) if count else START

        held.reads.clear()
        turn = held.take(host, run, input, verdict)
        assert held.reads == (list(range(max(known - 1, 0), count, 3)) if known < count else [])
        if verdict == "accepted":
            assert commands(turn)[0]["arguments"] == count
            cache[run] = count + 1
        if len(cache) > size:
            del cache[next(iter(cache))]
