"""Larger patterns that users of other engines bring along, on the engine in virtual time."""
import asyncio
from dataclasses import dataclass, field

import pytest

import pawl
from pawl.testing import Sandbox


@dataclass
class Tray:
    number: int
    bakery: str


@dataclass
class Shift:
    remaining: int
    in_oven: set[int] = field(default_factory=set)
    baked: int = 0


def test_a_window_of_children_slides_across_continuations():
    done = pawl.signal("done", int)

    @pawl.function("bake", "1.0.0")
    async def bake(ctx, tray: Tray) -> None:
        await asyncio.sleep(600)
        await ctx.signal(tray.bakery, done, tray.number)

    put_in = pawl.child(bake, wait=False)

    @pawl.function("bakery", "1.0.0")
    async def bakery(ctx, shift: Shift) -> int:
        def take_out(number: int) -> None:
            shift.in_oven.remove(number)
            shift.baked += 1

        ctx.on(done, take_out)
        ctx.expose(lambda: shift)
        for _ in range(min(shift.remaining, 4)):
            await ctx.until(lambda: len(shift.in_oven) < 3)
            await put_in(Tray(shift.remaining, ctx.workflow_id))
            shift.in_oven.add(shift.remaining)
            shift.remaining -= 1

        if shift.remaining:
            ctx.continue_with(shift)
        await ctx.until(lambda: not shift.in_oven)
        return shift.baked

    @pawl.function("chain", "1.0.0")
    async def chain(ctx, orders: list[int]) -> list[int]:
        return await asyncio.gather(*(pawl.child(bakery)(Shift(trays)) for trays in orders))

    with Sandbox(chain, bakery, bake) as box:
        assert box.start(chain, [10, 5]).result() == [10, 5]
    assert box.elapsed.seconds == 4 * 600


def test_a_parent_signals_its_independent_child():
    greet, note = pawl.signal("greet", str), pawl.step("note")

    @pawl.function("listener", "1.0.0")
    async def listener(ctx, _):
        await note(await greet())

    @pawl.function("speaker", "1.0.0")
    async def speaker(ctx, _):
        await ctx.signal(await pawl.child(listener, wait=False)(None), greet, "hello")

    with Sandbox(speaker, listener, mocks={note: len}) as box:
        box.start(speaker).result()
    assert box.calls == [("note", "hello")]


@dataclass
class Depot:
    free: set[str]
    rented: dict[str, set[str]] = field(default_factory=dict)


rent, give_back = pawl.update("rent", str, set[str]), pawl.update("give-back", str, None)
close = pawl.signal("close")


@pawl.step("inspect", retries=0)
def inspect_vans(step: pawl.Step[set[str]]) -> set[str]:
    if not step.input:
        raise ConnectionError("the workshop is closed")
    return step.input & {"rusty"}


class Rental:
    """Its handlers and its inspection wait while they change the depot, so they share a lock."""

    def __init__(self, ctx: pawl.Context, depot: Depot) -> None:
        self.ctx, self.depot, self.lock, self.is_closed = ctx, depot, asyncio.Lock(), False

    async def rent(self, customer: str) -> set[str]:
        async with self.lock:
            vans = set(sorted(self.depot.free)[:2])
            if not vans:
                raise pawl.Rejected("no van is free")
            await self.ctx.sleep(5000)
            self.depot.free -= vans
            self.depot.rented[customer] = vans
            return vans

    async def give_back(self, customer: str) -> None:
        async with self.lock:
            await self.ctx.step("wash", lambda: None)
            self.depot.free |= self.depot.rented.pop(customer)

    def close(self) -> None:
        self.is_closed = True

    async def inspect(self) -> None:
        async with self.lock:
            try:
                self.depot.free -= await inspect_vans(self.depot.free)
            except pawl.StepFailed:
                return


def test_handlers_share_a_lock_across_continuations():
    @pawl.function("rental", "1.0.0")
    async def rental(ctx, depot: Depot) -> Depot:
        desk = Rental(ctx, depot)
        ctx.on(rent, desk.rent)
        ctx.on(give_back, desk.give_back)
        ctx.on(close, desk.close)

        await desk.inspect()
        if not await ctx.until(lambda: desk.is_closed, timeout=3600):
            ctx.continue_with(lambda: depot)
        return depot

    with Sandbox(rental, steps=[inspect_vans]) as box:
        run = box.start(rental, Depot({"a", "b", "c", "rusty"}))
        assert [run.update(rent, name) for name in ("ada", "lin")] == [{"a", "b"}, {"c"}]
        with pytest.raises(pawl.Rejected, match="no van"):
            run.update(rent, "max")

        assert run.update(give_back, "ada") is None
        run.signal(close)
        assert run.result() == Depot({"a", "b"}, {"lin": {"c"}})
