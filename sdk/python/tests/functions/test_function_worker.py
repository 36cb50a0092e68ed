"""How a worker serves `pawl.function`, on a real cluster."""
import asyncio
import collections
import contextlib
import decimal
import queue
import threading
import types

import pytest

import pawl
from pawl._function.host import _LateTurn, _Result
from pawl._function.replay import replay_turns, turns_of
from pawl._held import HeldSteps, Job
from pawl._session import Session

go = pawl.signal("go")


@pawl.step("echo")
def echo(step):
    return step.input


def incident_of(handle):
    with pytest.raises(pawl.PawlError) as caught:
        handle.result()
    assert caught.value.code == "INCIDENT_OPEN"
    return caught.value.detail


@pytest.fixture
def reads(monkeypatch):
    """The runs whose turns a worker has read."""
    runs, read = [], Session._read_turns

    def counted(self, step, after):
        runs.append(step.workflow_id)
        return read(self, step, after)

    monkeypatch.setattr(Session, "_read_turns", counted)
    return runs


def test_an_oversized_state_fails_only_its_reader(client):
    resize = pawl.update("resize", int)

    @pawl.function("chat", "1.0.0")
    async def chat(ctx, _):
        ctx.on(resize, lambda size: ctx.expose(lambda: "x" * size))
        await go()

    with pawl.Worker(workflows=[chat]):
        handle = client.start(chat, None)
        handle.update(resize, 20_000)
        with pytest.raises(pawl.PawlError, match="has 20002 bytes") as caught:
            handle.state()
        assert caught.value.code == "LIMIT"

        handle.update(resize, 2)
        assert handle.state() == "xx"


def test_the_report_of_a_step_carries_the_next_turn(client, reads, monkeypatch):
    monkeypatch.setattr("pawl._function.host._CARRY_SECONDS_MAX", 60)
    value = {"z": 3.0, "a": [2**63 - 1, 1e-7, 0.1, 1 / 3, "é\u2028😀", "${ . }", None], "m": 1e15}

    @pawl.function("chain", "1.0.0")
    async def chain(ctx, _):
        seen = []
        for _ in range(3):
            seen.append(repr(await echo(value)))
            seen.append(await ctx.step("copy", lambda: value))
        await echo([seen, repr(seen)])
        ctx.expose(lambda: "waiting")
        await go()

    with pawl.Worker(workflows=[chain], steps=[echo]):
        handle = client.start(chain, None)
        handle.signal(go)
        handle.result()
    events = [event["event"] for event in handle.history()]
    assert (events.count("step-dispatched"), reads) == (1 + 7 + 1, [])

    # A carried result must equal the recorded one, even in its order and its types of number.
    replay_turns(chain, "1.0.0", turns_of(handle.history()))


@pytest.mark.parametrize("number", [-0.0, 2.0**53, 1e17, 1e19, 1e300])
def test_an_unusual_number_replays(client, number):
    @pawl.function("number", "1.0.0+build.7")
    async def flow(ctx, _):
        return repr(await ctx.step("make", lambda: number))

    with pawl.Worker(workflows=[flow]):
        handle = client.start(flow, None)
        handle.result()
    replay_turns(flow, flow.version, turns_of(handle.history()))


def test_each_of_several_workers_executes_a_function_about_once(client):
    executions, whole_page = [], threading.Barrier(6)  # A page needs the slots of all workers.

    @pawl.function("pages", "1.0.0")
    async def pages(ctx, count):
        executions.append(None)
        for _ in range(count):
            await asyncio.gather(*(ctx.step("send", whole_page.wait, input=i) for i in range(6)))

    with contextlib.ExitStack() as workers:
        for _ in range(3):
            workers.enter_context(pawl.Worker(workflows=[pages], concurrency=2))
        client.execute(pages, 20)
    assert 3 <= len(executions) <= 9


def test_a_late_turn_answers_only_the_offer_of_its_own_result():
    late = _LateTurn({"previous": "0-1-5-0"}, 2, b'{"output":1}')
    own = {"input": "result", "id": 2, "value": 1}

    assert late.answers({"fence": "0-1-5-0", "inputs": [own]})
    assert not late.answers({"fence": "0-1-6-0", "inputs": [own]})
    for inputs in ([], [{"input": "cancel"}, own], [own | {"id": 3}], [own | {"value": True}]):
        assert not late.answers({"fence": "0-1-5-0", "inputs": inputs})


def test_a_slow_turn_neither_delays_the_result_nor_causes_a_replay(client, reads, wait_until):
    proceed = threading.Event()

    @pawl.function("busy", "1.0.0")
    async def busy(ctx, _):
        result = await echo("kept")
        proceed.wait()
        return await echo(result)

    with pawl.Worker(workflows=[busy], steps=[echo]):
        handle = client.start(busy, None)
        try:
            wait_until(lambda: any(each["event"] == "step-completed" and each.get("value") == "kept"
                                   for each in handle.history()))
        finally:
            proceed.set()
        assert (handle.result(), reads) == ("kept", [])
    replay_turns(busy, "1.0.0", turns_of(handle.history()))


@pytest.mark.parametrize(("timeout_ms", "seconds"), [(None, 1), (60_000, 1), (400, 0.1), (0, 0)])
def test_a_result_waits_for_a_busy_worker_within_its_timeout(monkeypatch, timeout_ms, seconds):
    for module in ("pawl._held", "pawl._function.host"):
        monkeypatch.setattr(f"{module}.time", types.SimpleNamespace(monotonic=lambda: 0))

    job = Job(HeldSteps(lambda: None), collections.defaultdict(str, timeoutMs=timeout_ms))
    assert _Result(job, b"").deadline == seconds


def test_a_worker_serves_100_functions(client):
    async def body(ctx, number):
        return await ctx.step("double", lambda: number * 2)

    functions = [pawl.function(f"f{i}", "1.0.0")(body) for i in range(100)]
    with pawl.Worker(workflows=functions):
        assert [client.execute(functions[i], i) for i in (0, 64, 99)] == [0, 128, 198]


def test_slow_handlers_do_not_stall_functions(client):
    started, proceed, ping = queue.SimpleQueue(), threading.Event(), pawl.update("ping")

    def hold():
        started.put(None)
        proceed.wait()

    @pawl.function("slow", "1.0.0")
    async def slow(ctx, _):
        ctx.on(ping, lambda _: "pong")
        await asyncio.gather(*(ctx.step("hold", hold) for _ in range(8)))

    with pawl.Worker(workflows=[slow], concurrency=2):
        handle = client.start(slow, None)
        try:
            started.get(), started.get()
            assert handle.update(ping, None, timeout=30) == "pong"
        finally:
            proceed.set()
        handle.result()


def test_an_update_that_timed_out_is_still_handled(client):
    bid = pawl.update("bid")

    @pawl.function("auction", "1.0.0")
    async def auction(ctx, _):
        bids = []
        ctx.on(bid, bids.append)
        await go()
        return bids

    with pawl.Worker(workflows=[auction]):
        handle = client.start(auction, None)
        handle.update(bid, 1)

    with pytest.raises(pawl.PawlError) as caught:
        handle.update(bid, 2, timeout=2)
    assert (caught.value.code, caught.value.outcome) == ("TIMEOUT", "accepted")

    with pawl.Worker(workflows=[auction]):
        handle.update(bid, 3)
        handle.signal(go)
        assert handle.result() == [1, 2, 3]


def test_the_cache_is_bounded(client, reads, wait_until):
    alive = []

    @pawl.function("wait", "1.0.0")
    async def wait(ctx, _):
        alive.append(ctx.workflow_id)
        ctx.expose(lambda: "waiting")
        try:
            await go()
        finally:
            alive.remove(ctx.workflow_id)

    with pawl.Worker(workflows=[wait], cache_size=2):
        for id in "abc":
            wait_until(client.start(wait, None, id=id).state)
        wait_until(lambda: len(alive) == 2)
        evicted, = set("abc") - set(alive)
        for id in [*alive, evicted]:
            client.workflow(id).signal(go)
            client.workflow(id).result()
    assert reads == [evicted]


def test_an_edit_needs_no_new_version_and_a_bug_shows_its_traceback(client):
    def release(prices):
        def price(item):
            return prices[item]

        @pawl.function("sell", "1.0.0")
        async def sell(ctx, item):
            total = price(await echo(item))
            return await ctx.step("book", lambda: total)
        return sell

    with pawl.Worker(workflows=[release({})], steps=[echo]):
        handle = client.start("sell", "tea")
        assert "KeyError: 'tea'" in incident_of(handle)
    failure, = [str(each) for each in handle.history() if each["event"] == "step-failed"]
    assert failure.index("in sell") < failure.index("return prices[item]")

    with pawl.Worker(workflows=[release({"tea": 3})], steps=[echo]):
        handle.retry()
        assert handle.result() == 3


def test_another_schedule_needs_a_new_version(client):
    async def body(ctx, _):
        pass

    with pawl.Worker(workflows=[pawl.function("tick", "1.0.0")(body)]):
        pass
    changed = pawl.function("tick", "1.0.0", schedule=pawl.Schedule(every=3600))(body)
    with pytest.raises(pawl.PawlError, match="raise the version"):
        pawl.Worker(workflows=[changed]).run()


def test_a_mismatch_at_an_inline_step_is_no_error_of_that_step(client):
    first = ["a"]

    @pawl.function("shaky", "1.0.0")
    async def shaky(ctx, _):
        await echo(first[0])
        try:
            return await ctx.step("work", work)
        except pawl.StepFailed:
            return "caught"

    def work(step):
        if step.attempt == 1 and len(first) == 1:
            first.insert(0, "b")
            raise ConnectionError
        return "done"

    with pawl.Worker(workflows=[shaky], steps=[echo], cache_size=0):
        handle = client.start(shaky, None)
        assert 'now issues echo("b")' in incident_of(handle)
        first[0] = "a"
        handle.retry()
        incident_of(handle)
        handle.retry()
        assert handle.result() == "done"


def test_a_value_without_a_type_does_not_change_silently(client):
    @pawl.function("price", "1.0.0")
    async def price(ctx, is_typed):
        options = {"returns": decimal.Decimal} if is_typed else {}
        return repr(await ctx.step("quote", lambda: decimal.Decimal("1.10"), **options))

    with pawl.Worker(workflows=[price]):
        assert client.execute(price, True) == "Decimal('1.10')"
        assert "pass its type as returns=" in incident_of(client.start(price, False))


def test_one_worker_serves_a_child_and_warns_of_a_missing_handler(client, caplog, wait_until):
    @pawl.step("forgotten")
    def forgotten(step):
        pass

    @pawl.function("inner", "1.0.0")
    async def inner(ctx, value):
        return await (echo(value) if value else forgotten(None))

    call = pawl.child(inner)

    @pawl.function("outer", "1.0.0")
    async def outer(ctx, value):
        return await call(await echo(value))

    with pawl.Worker(workflows=[outer, inner], steps=[echo]):
        assert client.execute(outer, 7) == 7
        client.start(inner, 0)
        wait_until(lambda: "the step forgotten: it has a handler that this worker" in caplog.text)


def test_a_worker_that_stops_sends_the_results_that_wait_for_a_turn(client, monkeypatch):
    monkeypatch.setattr("pawl._function.host._CARRY_SECONDS_MAX", 3600)
    monkeypatch.setattr("pawl._worker._CANCEL_TIMEOUT", 30)
    resumed, proceed = queue.SimpleQueue(), threading.Event()

    @pawl.function("busy", "1.0.0")
    async def busy(ctx, value):
        resumed.put(await echo(value))
        proceed.wait()

    try:
        with pawl.Worker(workflows=[busy], steps=[echo], drain_timeout=0):
            handles = {value: client.start(busy, value) for value in "ab"}
            resumed.get(), resumed.get()
    finally:
        proceed.set()

    for value, handle in handles.items():
        assert value in [each.get("value") for each in handle.history()
                         if each["event"] == "step-completed"]
