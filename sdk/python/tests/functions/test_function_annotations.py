"""Lazy annotations, generic types, and the other newer forms of a declaration."""
import asyncio
import functools
import inspect
import uuid
from dataclasses import dataclass, field
from decimal import Decimal
from typing import TYPE_CHECKING, Any, ClassVar, Generic, NamedTuple, ReadOnly, TypedDict, TypeVar

import pydantic
import pytest

import pawl
from pawl._values import convert, to_json
from pawl._values.conversion import unsupported
from pawl._values.differences import Origin, differences
from pawl._values.renames import renames
from pawl.testing import Sandbox

if TYPE_CHECKING:
    from fractions import Fraction

    from pawl import Context, Step

lazy from ipaddress import IPv4Address  # noqa: E402
lazy from uuid import UUID  # noqa: E402

pytestmark = pytest.mark.filterwarnings("error::RuntimeWarning")
ONE = Decimal("1.10")
note = pawl.signal("note")


def result_of(body, input=None, **options):
    with Sandbox(pawl.function("flow", "1.0.0")(body), **options) as box:
        return box.start("flow", input).result()


def test_a_declaration_needs_only_the_types_that_it_converts():
    @pawl.step("whole")
    def whole(step: Step, scale: Fraction | None = None) -> Decimal:
        return ONE

    class Service:
        @pawl.step("plain")
        @pawl.plain
        def plain(self, id: UUID, step: Step, unused: list[Fraction] = ()) -> int:
            return id.int + step.attempt

    async def flow(ctx: Context, amount: Decimal) -> Decimal:
        return amount + await whole(None) + await Service.plain(uuid.UUID(int=1))

    assert result_of(flow, "1", steps=[whole, Service().plain]) == "4.10"


def test_a_handler_can_name_a_type_of_the_type_checker():
    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        def handle(data: Fraction) -> IPv4Address | Fraction:
            seen.append(data)

        seen = []
        ctx.on(note, handle)
        await ctx.until(lambda: seen)
        return seen

    with Sandbox(flow) as box:
        run = box.start(flow)
        run.signal(note, 1)
        assert run.result() == [1]


def test_a_closure_can_name_a_type_of_the_type_checker():
    async def flow(ctx, _):
        Local = Decimal

        def typed(step: Step) -> list[Local]:
            return [ONE]

        def unknown(scale: Fraction = 1) -> Fraction:
            return ONE

        return [await ctx.step("typed", typed) == [ONE],
                await ctx.step("partial", functools.partial(typed, None)) == [ONE],
                await ctx.step("unknown", unknown, returns=Decimal) == ONE]

    assert result_of(flow) == [True] * 3


async def takes_a_fraction(ctx, _: list[Fraction]):
    pass


def takes_a_step(step: pawl.Step[Fraction]):
    pass


def returns_a_fraction(step) -> Fraction:
    pass


@pytest.mark.parametrize("declare", [
    lambda: pawl.function("flow", "1.0.0")(takes_a_fraction),
    lambda: pawl.step("step")(returns_a_fraction),
    lambda: pawl.Worker().step("step")(takes_a_step),
    lambda: pawl.Worker().step("step")(pawl.plain(functools.partial(takes_a_fraction, None))),
    lambda: convert({"share": 1}, Share, "value"),
])
def test_a_type_that_a_conversion_needs_must_exist(declare):
    with pytest.raises((NameError, TypeError), match=r"Fraction.* at run time"):
        declare()


type Ratio = Fraction


class Priced(TypedDict):
    price: Decimal
    share: Fraction
    ratios: list[Ratio]


@dataclass
class Share:
    whole: ClassVar[Fraction]
    amount: Decimal = ONE
    share: Fraction | None = None


def test_a_member_that_is_unknown_at_run_time_does_not_affect_the_others():
    echo = pawl.step(pawl.StepType[Priced, Priced]("echo"))

    async def flow(ctx, priced: Priced):
        answer = await echo(priced)
        await asyncio.sleep(1)
        return answer == priced == {"price": ONE, "share": 1, "ratios": [2]}

    given = {"price": "1.10", "share": 1, "ratios": [2]}
    assert result_of(flow, given, mocks={echo: lambda value: value})
    assert not any(differences(given, given | {"gone": 1}, Origin(given, Priced)))
    assert convert({"amount": "2"}, Share, "value") == Share(Decimal(2))


@dataclass
class Early:
    later: Later


unsupported(Early)  # as a declaration at this place does


@dataclass
class Later:
    amount: Decimal


type Pair[T] = tuple[T, T]
type Tree[T] = list[Tree[T]] | T
type Keyed[K, V = Decimal] = dict[K, V]
Old = TypeVar("Old")


@dataclass
class Page[T]:
    items: list[T]
    next: Page[T] | None = None


@dataclass
class Prices(Page[Decimal]):
    pass


@dataclass
class OldBase(Generic[Old]):  # noqa: UP046
    inner: Old


@dataclass
class OldDerived(OldBase[list[Old]], Generic[Old]):  # noqa: UP046
    outer: Old


class Model[T](pydantic.BaseModel):
    value: T


@dataclass
class Models[T = Decimal]:
    models: list[Model[T]] = field(default_factory=list)


class Box[T](TypedDict):
    value: T


class PriceBox(Box[Decimal]):
    pass


class Span[T](NamedTuple):
    low: T
    high: T


class Totals(TypedDict, extra_items=Decimal):
    currency: str


class DatedTotals(Totals):
    day: str


class Extras[T](TypedDict, extra_items=ReadOnly[T]):
    pass


class Quoted(TypedDict, extra_items="Later"):
    pass


@pytest.mark.parametrize(("target", "value"), [
    (Early, Early(Later(ONE))),
    (Pair[Decimal], (ONE, ONE)),
    (Pair[Pair[bytes]], ((b"a", b"b"),) * 2),
    (Tree[Decimal], [ONE, [[ONE]]]),
    (Keyed[int], {1: ONE}),
    (Page[Later], Page([Later(ONE)], Page([Later(ONE)]))),
    (Page, Page([1])),
    (Prices, Prices([ONE])),
    (OldDerived[Decimal], OldDerived([ONE], ONE)),
    (Models, Models([Model[Decimal](value=ONE)])),
    (Box[Decimal], {"value": ONE}),
    (Box[Decimal] | Totals, {"currency": "EUR", "net": ONE}),
    (PriceBox, {"value": ONE}),
    (Span[Decimal], Span(ONE, ONE)),
    (Totals, {"currency": "EUR", "net": ONE}),
    (DatedTotals, {"currency": "EUR", "day": "1", "net": ONE}),
    (Box[Totals], {"value": {"currency": "EUR", "net": ONE}}),
    (Extras[Decimal], {"net": ONE}),
    (Quoted, {"net": Later(ONE)}),
    (frozendict[int, Decimal], frozendict({1: ONE})),
    (frozendict, frozendict(a=1)),
], ids=str)
def test_a_value_arrives_as_its_declared_type(target, value):
    async def flow(ctx, _):
        arrived = await ctx.step("load", lambda: value, returns=target)
        await asyncio.sleep(1)
        return repr(arrived)

    assert result_of(flow) == repr(value)


@pytest.mark.parametrize("target", [
    Pair[asyncio.Lock], Page[asyncio.Lock], Extras[asyncio.Lock], frozendict[str, asyncio.Lock],
])
def test_an_unsupported_type_argument_is_found(target):
    assert unsupported(target) == "Lock"


def test_the_sets_within_newer_types_are_sorted():
    names = [f"seller {number:02}" for number in range(30)]

    async def flow(ctx, page: Page[frozendict[str, set[str]]]):
        return list(page.items[0]["a"])

    assert result_of(flow, {"items": [{"a": names[::-1]}]}) == names


def test_an_extra_item_is_data_and_no_removed_field():
    totals = {"currency": "EUR"}
    assert any(differences(totals, totals | {"net": "1"}, Origin(totals, Totals)))
    assert not any(renames(None, {"currency_2": "1"}, Origin({"currency_2": ONE}, Totals)))

    page = Page([{"value": 1}])
    recorded = {"items": [{"value": 1, "removed": 2}]}
    assert not any(differences(to_json(page), recorded, Origin(page, Page[Box[int]])))


type Job[T] = pawl.Step[T]


def test_the_alias_of_a_step_converts_its_input():
    @pawl.step("double")
    def double(step: Job[Decimal]) -> Any:
        return str(step.input * 2)

    async def flow(ctx, _):
        return await double(ONE)

    assert result_of(flow, steps=[double]) == "2.20"


@pytest.mark.parametrize("name", pawl.__all__)
def test_tools_can_read_the_signatures_of_the_sdk(name):
    public = getattr(pawl, name)
    members = vars(public).items() if inspect.isclass(public) else [("", public)]
    for key, member in members:
        if inspect.isfunction(member) and not key.startswith("_"):
            assert inspect.signature(member) is not None
