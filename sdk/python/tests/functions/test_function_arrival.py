"""The values of workflow functions: what arrives, and which changes of a class still replay."""
import asyncio
import collections.abc
import contextlib
import copy
import dataclasses
import datetime
import decimal
import enum
import pathlib
import uuid
from dataclasses import dataclass, field
from typing import Annotated, Any, Literal, NamedTuple, NotRequired, TypedDict

import pydantic
import pytest
from test_function_turns import Run as Turns
from test_function_turns import execution_of

import pawl
from pawl._values import conversion, convert, to_json
from pawl.testing import Sandbox

pytestmark = pytest.mark.filterwarnings("error::RuntimeWarning")
DAY = datetime.date(2030, 1, 31)
save = pawl.step("save")


@dataclass
class Paid:
    reference: str


@dataclass
class Refunded:
    reference: str


@dataclass
class Declined:
    reference: str
    reason: str | None = None


@dataclass
class Stamped:
    id: uuid.UUID = field(init=False, default_factory=uuid.uuid4)


class Kind(enum.Enum):
    CARD = "card"


class Point(NamedTuple):
    day: datetime.date
    count: int = 0


class Price(TypedDict):
    amount: decimal.Decimal
    until: NotRequired[datetime.date]


class Line(pydantic.BaseModel):
    kind: Literal["line"] = "line"
    quantity: int = pydantic.Field(0, serialization_alias="qty")
    unit: str = pydantic.Field("", validation_alias="unitName")


class Cart(pydantic.BaseModel, extra="forbid"):
    kind: Literal["cart"] = "cart"
    lines: dict[str, list[Line | None]]

    @pydantic.computed_field
    def size(self) -> int:
        return len(self.lines)


PaidModel = pydantic.create_model("PaidModel", reference=(str, ...))
DeclinedModel = pydantic.create_model("DeclinedModel", reference=(str, ...), reason=(str, ...))
LINE = Line(quantity=4, unitName="kg")


def arrival(target, value):
    """Return what a function receives from a step that declares `target` and returns `value`."""
    load, seen = pawl.step(pawl.StepType[None, target]("load"))(lambda step: value), []

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        seen.append(await load(None))

    with Sandbox(flow, steps=[load]) as box:
        box.start(flow, None).result()
    return seen[0]


@pytest.mark.parametrize(("target", "value"), [
    (Paid | Declined, Declined("r", "no funds")),
    (Paid | Declined, Declined("r")),
    (Declined | Paid, Paid("r")),
    (Paid | Declined | None, None),
    (list[Paid] | list[Declined], [Declined("r")]),
    (Paid | dict[str, str], {"reference": "r", "error": "no funds"}),
    (Price | Declined, Declined("r")),
    (PaidModel | DeclinedModel, DeclinedModel(reference="r", reason="no funds")),
    (datetime.datetime | datetime.date, DAY),
    (decimal.Decimal | int, 3),
    (Line, LINE),
    (Cart, Cart(lines={"a": [None, LINE]})),
    (Annotated[Cart | Line, pydantic.Field(discriminator="kind")], LINE),
    (Annotated[datetime.date, "a note"], DAY),
    (Price, {"amount": decimal.Decimal("0.10"), "until": DAY}),
    (dict[int, str], {1: "a"}),
    (dict[datetime.date, bool], {DAY: True}),
    (dict[Kind, int], {Kind.CARD: 1}),
    (Literal[Kind.CARD], Kind.CARD),
    (collections.abc.Sequence[datetime.date], [DAY]),
    (collections.abc.Mapping[str, datetime.date], {"a": DAY}),
    (Point, Point(DAY, 2)),
    (set[datetime.date], {DAY, DAY.replace(day=1)}),
    (frozenset[str], frozenset("abc")),
    (datetime.timedelta, datetime.timedelta(days=400, seconds=10, microseconds=1)),
    (list[datetime.timedelta], [-datetime.timedelta(seconds=1.5), datetime.timedelta()]),
    (datetime.time, datetime.time(9, 30)),
    (Stamped, Stamped()),
], ids=lambda each: str(each)[:20].partition("(")[0])
def test_a_value_arrives_as_it_was_returned(target, value):
    arrived = arrival(target, value)
    assert arrived == value
    assert type(arrived) is type(value) or isinstance(value, collections.abc.Set)


@pytest.mark.parametrize(("target", "value", "message"), [
    (Any, {"a": 1, "b": [DAY]}, r"value.b\[0\] is of type date, but arrives as str"),
    (Any, {1: "a"}, "a key of value is of type int, but arrives as str"),
])
def test_a_value_that_changes_is_reported(target, value, message):
    with pytest.warns(RuntimeWarning, match=message):
        arrival(target, value)


def test_classes_that_json_cannot_tell_apart_are_rejected(caplog):
    conversion._warn_of_tie.cache_clear()  # It warns once in each process.
    assert arrival(Paid | Refunded, Paid("r")) == Paid("r")
    assert "a value fits both Paid and Refunded" in caplog.text
    with pytest.raises(pawl.PawlError, match=r"\[1\] is of type Refunded, but arrives as Paid"):
        arrival(list[Paid | Refunded], [Paid("r"), Refunded("r"), Paid("r")])

    book = pawl.step(pawl.StepType[Paid | Refunded, None]("book"))

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, is_output) -> Paid | Refunded:
        return Refunded("r") if is_output else await book(Refunded("r"))

    for is_output, subject in ((False, "input of book"), (True, "output of flow")):
        message = f"the {subject} cannot be delivered"
        with Sandbox(flow) as box, pytest.raises(pawl.WorkflowCodeError, match=message):
            box.start(flow, is_output).result()


def test_an_unsupported_type_is_reported_before_any_step():
    with pytest.raises(TypeError, match="the result of load has the type Path"):
        arrival(dict[str, pathlib.Path], {})


def test_a_class_with_defaults_is_preferred_to_a_later_dict():
    assert convert({"reference": "r"}, Declined | dict, "value") == Declined("r")


def test_a_set_has_one_order_and_needs_a_type():
    assert to_json({"b", "c", "a"}, set[str]) == ["a", "b", "c"]
    with pytest.raises(ValueError, match="type set"):
        to_json({"a"})


def test_the_durations_of_pydantic_are_read():
    duration = -datetime.timedelta(days=400, seconds=3725.5)
    text = pydantic.TypeAdapter(datetime.timedelta).dump_python(duration, mode="json")
    assert convert(text, datetime.timedelta, "value") == duration


class Run:
    """A run whose every turn is taken by a new worker, which may have other classes."""

    def __init__(self):
        self.turns = None

    def advance(self, target, value=None, passed=lambda given: given):
        async def flow(ctx, given: target):
            while True:
                await save(passed(given))

        if self.turns is None:
            self.turns = Turns(flow, value)
            self.turns.execution.close()
        else:
            with contextlib.closing(execution_of(flow)) as self.turns.execution:
                self.turns.execution.replay(copy.deepcopy(self.turns.turns))
                self.turns.finish(len(self.turns.turns))
        return self.turns.commands[0]["arguments"]


def as_dataclass(**fields):
    return dataclasses.make_dataclass("Receipt", [("id", str), *(
        (name, hint, field(**options)) for name, (hint, options) in fields.items())])


def as_model(**fields):
    return pydantic.create_model("Receipt", id=(str, ...), **{
        name: (hint, pydantic.Field(**options)) for name, (hint, options) in fields.items()})


each_kind = pytest.mark.parametrize("make", [as_dataclass, as_model])
GENERATED = (uuid.UUID, {"default_factory": uuid.uuid4})


@each_kind
@pytest.mark.parametrize("value", [{"id": "a"}, {"id": "a", "count": 7}])
def test_an_optional_field_is_added_and_rolled_back(make, value):
    old, new = dict[str, list[make()]], dict[str, list[make(count=(int, {"default": 3}))]]
    history = Run()
    assert history.advance(old, {"all": [value]}) == {"all": [{"id": "a"}]}
    assert history.advance(new) == {"all": [{"count": 3} | value]}
    assert history.advance(old) == {"all": [{"id": "a"}]}


@each_kind
@pytest.mark.parametrize("start", ["current", "added later"])
def test_a_generated_default_stays_the_same(make, start):
    history, target = Run(), list[make(key=GENERATED)]
    value = [{"id": "a"}, {"id": "b", "key": str(uuid.UUID(int=1))}, {"id": "c"}]
    first = history.advance(list[make()] if start == "added later" else target, value)
    if start == "added later":
        first = history.advance(target)

    assert len({item["key"] for item in first}) == 3 and first[1] == value[1]
    assert [history.advance(target) for _ in range(2)] == [first, first]
    assert history.advance(list[make()]) == [{"id": name} for name in "abc"]
    assert history.advance(target) == first


def test_a_generated_default_hides_no_other_change():
    history, target = Run(), as_dataclass(key=GENERATED)
    history.advance(target, {"id": "a"})
    with pytest.raises(pawl.WorkflowCodeError, match="now issues save"):
        history.advance(target, passed=lambda given: dataclasses.replace(given, id="b"))


def test_a_generated_default_remains_unset_for_pydantic():
    history, target = Run(), as_model(key=GENERATED)
    for _ in range(2):
        passed = history.advance(target, {"id": "a"}, lambda m: m.model_dump(exclude_unset=True))
        assert passed == {"id": "a"}


def test_concurrent_results_and_signals_keep_their_generated_defaults():
    receipt = as_dataclass(key=GENERATED)
    load, go = pawl.step(pawl.StepType[int, receipt]("load")), pawl.signal("go", receipt)

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, _):
        return [str(each.key) for each in await asyncio.gather(load(1), load(2), go(), go())]

    with Sandbox(flow, mocks={load: lambda _: {"id": "a"}}) as box:
        run = box.start(flow, None)
        for _ in range(2):
            run.signal("go", {"id": "a"})
        assert len(set(run.result())) == 4
