"""scripts/lint checks this program with mypy, which also reports an unused `ignore`."""
import asyncio
from typing import assert_type

import pawl
from pawl.testing import Sandbox

remote = pawl.step(pawl.StepType[str, float]("remote"))
go = pawl.signal("go", str)
review = pawl.human("review", bool)


@pawl.step("count")
def count(step: pawl.Step[str]) -> int:
    return len(step.input)


@pawl.step("show", compensate=count)
async def show(step: pawl.Step[int]) -> str:
    return str(step.input)


@pawl.function("flow", "1.0.0")
async def flow(ctx: pawl.Context, name: str) -> int:
    assert_type(await remote(name), float)
    assert_type(await go(), str)
    assert_type(await go(timeout=1), str | None)
    assert_type((await review("Check", groups=["staff"])).value, bool)
    await count(1)  # type: ignore[arg-type]
    return 1


async def parent() -> None:
    assert_type(await pawl.child(flow)("Ada"), int)
    assert_type(pawl.Client().execute(flow, "Ada"), int)


rename = pawl.update("rename", str, int)


async def fetch() -> bytes:
    return b""


@pawl.function("modern", "1.0.0")
async def modern(ctx: pawl.Context, name: str) -> int:
    assert_type(await asyncio.gather(count(name), show(1)), tuple[int, str])
    assert_type(await asyncio.create_task(go()), str)
    assert_type(await ctx.step("length", lambda: len(name)), int)
    assert_type(await ctx.step("fetch", fetch), bytes)
    assert_type(await pawl.event("paid", float)({"subject": name}, timeout=1), float | None)
    ctx.on(rename, len)
    ctx.on(rename, str.upper)  # type: ignore[arg-type]
    ctx.continue_with(name)


def caller(client: pawl.Client, box: Sandbox) -> None:
    assert_type(client.start(modern, "Ada").update(rename, "Grace"), int)
    assert_type(box.start(modern, "Ada").result(), int)
    client.start(modern, 1)  # type: ignore[misc]
    client.start(modern, "Ada").update(rename, 1)  # type: ignore[misc]
    box.start(modern, 1)  # type: ignore[misc]


@pawl.step("measure")
@pawl.plain
def measure(name: str) -> int:
    return len(name)


@pawl.step("keyed")
@pawl.plain
async def keyed(number: int, step: pawl.Step[int]) -> str:
    return step.idempotency_key


class Service:
    @pawl.step("plain")
    @pawl.plain
    async def plain(self, name: str) -> int:
        return len(name)

    @pawl.step("whole")
    def whole(self, step: pawl.Step[str]) -> int:
        return step.attempt

    @pawl.step("both")
    @pawl.plain
    def both(self, name: str, step: pawl.Step[str]) -> int:
        return pawl.once(None, step, lambda _: len(name))

    @pawl.plain
    def weigh(self, name: str) -> float:
        return 1


def serve(worker: pawl.Worker) -> None:
    assert_type(measure, pawl.DeclaredStep[str, int])
    assert_type(keyed, pawl.DeclaredStep[int, str])
    assert_type(Service.plain, pawl.DeclaredStep[str, int])
    assert_type(Service().whole, pawl.DeclaredStep[str, int])
    assert_type(Service.both, pawl.DeclaredStep[str, int])
    worker.step(remote)(Service().weigh)
    worker.step(keyed)(Service().weigh)  # type: ignore[arg-type]
