"""Workflow functions. tests/sdk/test_code.py covers what Python and TypeScript share."""
import asyncio
import contextlib
import dataclasses
import datetime
import gc
import linecache
import re
import uuid

import pytest

import pawl
from pawl._code.host import Host
from pawl.testing import make_step, replay, run

a, b, go = pawl.step("a"), pawl.step("b", compensate="undo"), pawl.signal("go")
MOCKS = {a: lambda value: value, "b": lambda value: value}


def declared(function, version="1.0.0"):
    return pawl.workflow("flow", version, uses=[a, b, go])(function)


async def missing_await(ctx, _):
    a(1)  # a is not awaited
    await b(2)


async def returned(ctx, _):
    return a(1)  # a is not awaited


async def gathered(ctx, _):
    await asyncio.gather(a(1), b(2))  # use ctx.all


async def swallowed(ctx, _):
    with contextlib.suppress(Exception):
        await asyncio.sleep(60)  # only its operations


async def forgotten(ctx, _):
    adding(ctx, 1)  # adding is not awaited


async def foreign(ctx, _):
    await asyncio.sleep(0)  # only its operations


async def repeated(ctx, _):
    await ctx.all(*[a(1)] * 2)  # a is awaited twice


async def undeclared(ctx, _):
    with contextlib.suppress(Exception):
        await pawl.step("a", retries=1)(1)  # not in the workflow's uses


async def signal_in_all(ctx, _):
    await ctx.all(a(1), go())  # cannot contain signal


async def list_in_all(ctx, _):
    await ctx.all([a(1)])  # takes single operations


async def nondeterministic(ctx, _):
    await a(uuid.uuid4())  # operation 1 is now a(


async def unserialisable(ctx, _):
    await a({1})  # cannot be serialised


async def endless(ctx, _):
    await go()  # never finishes


@pytest.mark.parametrize("function", [
    missing_await, returned, gathered, foreign, repeated, undeclared, signal_in_all, list_in_all,
    nondeterministic, unserialisable, endless, swallowed, forgotten,
])
def test_a_defect_is_reported_at_the_line_whose_comment_quotes_it(function):
    with pytest.raises(pawl.WorkflowCodeError) as caught:
        asyncio.run(asyncio.to_thread(run, declared(function), None, MOCKS))
    line = int(re.match(r"test_code\.py:(\d+): ", str(caught.value))[1])
    assert linecache.getline(__file__, line).split("# ")[1].strip() in str(caught.value)


def test_the_coroutines_and_the_loop_of_the_application_are_unaffected():
    async def main():
        loop = asyncio.get_running_loop()
        garbage = [adding(None, 1)]

        async def flow(ctx, _):
            garbage.clear()

        with pytest.warns(RuntimeWarning, match="never awaited"):
            run(declared(flow), None)
        assert asyncio.get_running_loop() is loop

    asyncio.run(main())


def test_every_error_of_all_must_be_caught():
    async def flow(ctx, statuses):
        try:
            await ctx.all(b(0), ctx.sleep(60), *map(a, statuses))
        except pawl.StepFailed as error:
            if error.status == 400:
                raise
            await ctx.compensate()
            return error.status

    def fail(status):
        raise pawl.StepError(status=status)

    result = run(declared(flow), [402, 409], MOCKS | {a: fail})
    assert (result.output, result.elapsed.seconds) == (402, 60)
    assert result.calls[-1] == ("undo", {"input": 0, "output": 0})
    with pytest.raises(pawl.StepFailed):
        run(declared(flow), [402, 400], MOCKS | {a: fail})


class Cluster:
    """Delivers the code steps of one run to hosts, and serves its history in pages of two."""

    def __init__(self, function, *cache_sizes):
        self.hosts = [Host([declared(function)], size, lambda: self) for size in cache_sizes]
        self.entries, self.read = [], 0

    def request(self, _method, _path, query):
        first, end = query["after"] or 0, query.get("before", len(self.entries))
        start = max(first, end - 2)
        self.read += end - start
        events = [{"event": "step-completed", "task": "/pawl-code", "value": entry}
                  for entry in self.entries[start:end]]
        return {"events": events, "next": end, "previous": start > first and start}

    def deliver(self, host, value, is_lost=False):
        context = self.entries[-1] | {"completed": "a"} if self.entries else {}
        step = make_step({"context": context, "value": value, "time": 1}, fence=str(uuid.uuid4()))
        step.run = "run"
        entry = next(self.hosts[host].handlers())[1](step)
        self.entries += [] if is_lost else [entry]
        return entry["arguments"]


async def adding(ctx, total):
    while True:
        total += await a(total)


@pytest.mark.parametrize(("sizes", "read"), [((1,), 0), ((1, 1, 1), 84), ((0,), 435)])
def test_a_worker_reads_only_the_history_that_it_has_missed(sizes, read):
    cluster = Cluster(adding, *sizes)
    assert [cluster.deliver(i % len(sizes), 1) for i in range(30)] == list(range(1, 31))
    assert cluster.read == read


@pytest.mark.parametrize("others", [0, 1, 2])
def test_a_state_that_the_cluster_did_not_accept_is_discarded(others):
    cluster = Cluster(adding, 1, 1)
    cluster.deliver(0, 1)
    cluster.deliver(0, 100, is_lost=True)
    assert [cluster.deliver(host, 1) for host in [1] * others + [0]][-1] == others + 2


def test_an_evicted_function_cannot_affect_another():
    async def stubborn(ctx, _):
        while True:
            with contextlib.suppress(BaseException):
                await a(1)

    async def other(ctx, _):
        gc.collect()
        return await a(2)

    assert Cluster(stubborn, 0).deliver(0, None) == 1
    assert run(declared(other), None, MOCKS).calls == [("a", 2)]


@dataclasses.dataclass
class Stay:
    day: datetime.date


@pawl.step("extend")
async def extend(step: pawl.Step[Stay]) -> Stay:
    return Stay(step.input.day + datetime.timedelta(1))


def test_values_are_converted_and_a_history_is_replayed(client):
    @pawl.workflow("stay", "1.0.0", uses=[extend])
    async def stay(ctx, first: Stay) -> Stay:
        return Stay(max(first.day, (await extend(first)).day))

    worker, seen = pawl.Worker(workflows=[stay]), set()
    worker.use(lambda step: (yield seen.add(step.type)))

    async def start():
        async with worker:
            workflow = client.start(stay, Stay(datetime.date(2030, 1, 31)))
            assert await asyncio.to_thread(workflow.result) == Stay(datetime.date(2030, 2, 1))
            return workflow.history()

    history = asyncio.run(start())
    assert seen == {"extend"}
    replay(stay, history)
    changed = pawl.workflow("stay", "1.0.0", uses=[a])(adding)
    with pytest.raises(pawl.WorkflowCodeError, match=r"is now a\(.* has extend\("):
        replay(changed, history)
    with pytest.raises(ValueError, match="no code step"):
        replay(stay, [])
    worker = pawl.Worker(workflows=[changed])
    with pytest.raises(pawl.PawlError, match="already deployed with other uses"), worker:
        pass
    assert worker.state == "failed"


def test_a_step_that_returns_the_wrong_class_of_a_union_stops_the_run(client):
    paid = dataclasses.make_dataclass("Paid", [("id", int)])
    refunded = dataclasses.make_dataclass("Refunded", [("id", int)])

    @pawl.step("charge")
    def charge(step: pawl.Step[set[int]]) -> paid | refunded:
        return (paid if step.input == {1} else refunded)(1)

    @pawl.workflow("sale", "1.0.0", uses=[charge])
    async def sale(ctx, items: set[int]) -> set[int]:
        return {(await charge(items)).id}

    with pawl.Worker(workflows=[sale]):
        assert client.execute(sale, {1}) == {1}
        with pytest.raises(pawl.PawlError, match="is of type Refunded, but arrives as Paid"):
            client.execute(sale, {1, 2})


def test_an_application_is_rolled_back(client, caplog):
    thank = pawl.step("thank")(lambda step: None)

    @pawl.workflow("contract", "1.0.0", uses=[go])
    async def old(ctx, _):
        await go()
        return ctx.version

    @pawl.workflow("contract", "1.1.0", uses=[go, thank], also=["1.0.0"])
    async def new(ctx, _):
        await go()
        await ctx.all(ctx.sleep(0), thank(1))
        return ctx.version

    client.deploy(old.definition(client.namespace))
    restored, migrated = client.start(old, None), client.start(new, None, idempotency_key="early")
    with pawl.Worker(workflows=[new]):
        assert "also serves 1.0.0, whose runs cannot await thank" in caplog.text
        assert client.start(new, None, idempotency_key="early").run == migrated.run
        for workflow in (restored, migrated):
            workflow.signal("go")
            with pytest.raises(pawl.PawlError, match=r"thank is not in the uses of version 1\.0"):
                workflow.result()
        migrated.migrate("1.1.0")
        migrated.retry()
        assert migrated.result() == "1.1.0"
    assert "does not serve" not in caplog.text

    with pawl.Worker(workflows=[old]):
        assert "run `pawl def withdraw contract@1.1.0`" in caplog.text
        restored.retry()
        started = client.start(old, None)
        started.signal("go")
        assert (restored.result(), started.result()) == ("1.0.0", "1.0.0")

    client.request("POST", "definitions/contract/versions/1.1.0/withdraw")
    alone = pawl.workflow("contract", "1.1.0", uses=[go, thank])(new.function)
    with pawl.Worker(workflows=[alone]):
        assert "run `pawl def restore contract@1.1.0`" in caplog.text


def test_a_worker_warns_of_a_large_all(caplog):
    fetch = pawl.step("fetch")(lambda step: None)

    @pawl.workflow("crawl", "1.0.0", uses=[fetch])
    async def crawl(ctx, _):
        with contextlib.suppress(pawl.StepFailed):
            await ctx.all(*map(fetch, range(100)))

    host = Host([crawl], 1, lambda: None)
    (_, serve), (_, deliver) = next(host.handlers()), next(host.deliveries())
    step = make_step({"context": {}, "value": None, "time": 1})
    entry = serve(step)
    deliver(step, "x" * 10_000)
    assert not caplog.text
    deliver(step, "x" * 11_000)
    assert "exceed the 1 MiB that they share" in caplog.text

    step.input = {"context": entry | {"completed": "fetch", "error": {"status": 404}}, "time": 1}
    assert serve(step) == {}
    assert "each failed part replays the whole function" in caplog.text


def time_out(_):
    raise pawl.StepError(type="timeout")


async def saga(ctx, _):
    with contextlib.suppress(pawl.StepFailed):
        await b(1)
    await ctx.compensate()


async def racing(ctx, _):
    await ctx.race(a(1), b(2))


async def collecting(ctx, _):
    await ctx.all(*map(a, range(30)))


@pytest.mark.parametrize(("function", "mocks", "message"), [
    (saga, {"b": time_out}, "b may have taken effect, so a cluster pauses"),
    (racing, MOCKS, "a cluster starts the loser b"),
    (collecting, {a: lambda _: "x" * 50_000}, "exceed the 1 MiB"),
])
def test_a_test_warns_where_a_cluster_behaves_differently(function, mocks, message):
    with pytest.warns(RuntimeWarning, match=message):
        run(declared(function), None, mocks)


def test_the_exception_of_a_mock_states_what_a_cluster_does():
    with pytest.raises(ZeroDivisionError) as caught:
        run(declared(saga), None, {"b": lambda _: 1 / 0})
    assert "can catch StepFailed" in caught.value.__notes__[0]


@pytest.mark.parametrize(("declare", "message"), [
    (lambda: pawl.workflow("w", "1.0.0", uses=[pawl.step("sleep")])(adding), "cannot be named"),
    (lambda: pawl.step(adding), "name the step"),
    (lambda: pawl.workflow("w", "1.0.0", uses=[a, pawl.signal("a")])(adding), "two items"),
    (lambda: pawl.workflow("w", "1.0.0", uses=[declared(adding)])(adding), "which is no step"),
    (lambda: declared(lambda ctx, _: 1), "async def"),
    (lambda: a(1), "only by a workflow function"),
])
def test_a_wrong_declaration_is_rejected(declare, message):
    with pytest.raises(Exception, match=message):
        declare()
