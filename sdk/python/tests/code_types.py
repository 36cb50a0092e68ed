"""scripts/lint checks this program with mypy, which also reports an unused `ignore`."""
from typing import assert_type

import pawl
from pawl.testing import run

remote = pawl.step(pawl.StepType[str, float]("remote"))
go = pawl.signal("go", str)
review = pawl.human("review", bool)


@pawl.step("count")
def count(step: pawl.Step[str]) -> int:
    return len(step.input)


@pawl.step("show", compensate=count)
async def show(step: pawl.Step[int]) -> str:
    return str(step.input)


@pawl.workflow("flow", "1.0.0", uses=[remote, go, review, count, show])
async def flow(ctx: pawl.Context, name: str) -> int:
    assert_type(await ctx.all(count(name), show(1), remote(name)), tuple[int, str, float])
    assert_type(await go(), str)
    assert_type(await go(timeout=1), str | None)
    assert_type((await review("Check", groups=["staff"])).value, bool)
    first = await ctx.race(count(name), go())
    if first[0] == 1:
        assert_type(first[1], str)
    await count(1)  # type: ignore[arg-type]
    return 1


async def parent() -> None:
    assert_type(await pawl.child(flow)("Ada"), int)
    assert_type(pawl.Client().execute(flow, "Ada"), int)
    assert_type(run(flow, "Ada", {count: len}).output, int)
