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


@pytest.mark.parametrize(("declare", "message"), [
    (lambda: pawl.step("sleep"), "cannot be named"),
    (lambda: pawl.step(adding), "name the step"),
    (lambda: pawl.workflow("w", "1.0.0", uses=[a, pawl.signal("a")])(adding), "two items"),
    (lambda: pawl.workflow("w", "1.0.0", uses=[declared(adding)])(adding), "which is no step"),
    (lambda: declared(lambda ctx, _: 1), "async def"),
    (lambda: a(1), "only by a workflow function"),
])
def test_a_wrong_declaration_is_rejected(declare, message):
    with pytest.raises(Exception, match=message):
        declare()
