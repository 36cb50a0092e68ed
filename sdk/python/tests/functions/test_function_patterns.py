"""Larger patterns that users of other engines bring along, on the engine in virtual time."""
import asyncio
import contextlib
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


@pawl.step("inspect", retries=0, harmless=True)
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


@pytest.mark.parametrize(("ending", "status", "notes"), [
    ("sold", "completed", ["bid checked"]),
    ("withdrawn", "faulted", ["deposit returned", "lot removed"]),
    ("open", "cancelled", ["deposit returned", "lot removed"]),
])
def test_a_handler_cleans_up_before_its_function_does(ending, status, notes):
    bid, note = pawl.update("bid", int, str), pawl.step("note")

    @pawl.function("auction", "1.0.0")
    async def auction(ctx, _):
        closed, bids = asyncio.Future(), []

        async def check():
            await asyncio.sleep(60)
            await note("bid checked")
            return "accepted"

        async def on_bid(amount):
            bids.append(amount)
            checking = asyncio.create_task(check())
            try:
                await asyncio.wait([checking, closed], return_when=asyncio.FIRST_EXCEPTION)
                if not checking.done():
                    raise pawl.Rejected("the auction is over")
                return await checking
            except (pawl.Rejected, asyncio.CancelledError):
                await note("deposit returned")
                raise
            finally:
                bids.remove(amount)

        ctx.on(bid, on_bid)
        try:
            await ctx.until(lambda: bids)
            if ending == "withdrawn":
                raise pawl.StepError("the seller has withdrawn")
            if ending == "open":
                await asyncio.Future()
            closed.set_result(None)
        except (pawl.StepError, asyncio.CancelledError) as error:
            closed.set_exception(error)
            await ctx.until(lambda: not bids)
            await note("lot removed")
            raise

    seen = []
    with Sandbox(auction, mocks={note: seen.append}) as box:
        run = box.start(auction)
        if ending == "sold":
            assert run.update(bid, 5) == "accepted"
        elif ending == "withdrawn":
            with pytest.raises(pawl.Rejected, match="is over"):
                run.update(bid, 5)
        else:
            run.signal("bid", 5)
            run.cancel()
        assert (run.status, seen) == (status, notes)

        with pytest.raises(pawl.PawlError) as late:
            run.update(bid, 6)
        assert (late.value.reason, late.value.values) == (
            ("run-faulted", {}) if status == "faulted" else ("run-finished", {"status": status}))


@dataclass
class Fleet:
    drivers: dict[str, str | None]
    waiting: list[str] = field(default_factory=list)


@dataclass
class Tour:
    days: int
    breaks_down: bool = False
    van: str | None = None


def test_workflows_borrow_from_a_pool_and_keep_a_loan_across_continuations():
    ask, grant, give_back = (pawl.signal(name, str) for name in ("ask", "grant", "give-back"))
    drive = pawl.step("drive")

    @pawl.function("depot", "1.0.0")
    async def depot(ctx, state: Fleet):
        def free():
            return [van for van, driver in state.drivers.items() if driver is None]

        ctx.on(ask, state.waiting.append)
        ctx.on(give_back, lambda van: state.drivers.update({van: None}))
        ctx.expose(lambda: state)
        for _ in range(2):
            await ctx.until(lambda: state.waiting and free())
            van, driver = free()[0], state.waiting.pop(0)
            state.drivers[van] = driver
            try:
                await ctx.signal(driver, grant, van)
            except pawl.StepFailed:
                state.drivers[van] = None
        ctx.continue_with(state)

    @contextlib.asynccontextmanager
    async def borrowed(ctx, plan):
        if not plan.van:
            await ctx.signal("depot", ask, ctx.workflow_id)
        van, plan.van = plan.van or await grant(), None
        try:
            yield van
        finally:
            if not plan.van:
                await ctx.signal("depot", give_back, van)

    @pawl.function("tour", "1.0.0")
    async def tour(ctx, plan: Tour):
        async with borrowed(ctx, plan) as van:
            await drive(f"{ctx.workflow_id} {van}")
            await asyncio.sleep(86400)
            if plan.breaks_down:
                raise pawl.StepError("flat tyre")
            if plan.days > 1:
                plan.days, plan.van = plan.days - 1, van
                ctx.continue_with(plan)

    seen, empty = [], Fleet({"red": None, "blue": None})
    plans = {"a": Tour(3), "b": Tour(1), "c": Tour(1), "d": Tour(1, True), "e": Tour(1)}
    with Sandbox(depot, tour, mocks={drive: seen.append}) as box:
        pool = box.start(depot, empty, id="depot")
        runs = {id: box.start(tour, plan, id=id) for id, plan in plans.items()}
        runs["c"].cancel()  # while it waits for a van
        runs["b"].cancel()  # while it has one
        runs["a"].result()
        assert pool.state(Fleet) == empty
    assert sorted(seen) == ["a red"] * 3 + ["b blue", "d blue", "e blue"]
