"""A type can gain and lose fields while runs are open."""
import json
import pathlib
from dataclasses import dataclass, field, make_dataclass
from typing import Any, NotRequired, TypedDict

import pydantic
import pytest

import pawl
from pawl._values import convert, to_json
from pawl._values.differences import Origin, differences
from pawl.testing import Sandbox

CASES = pathlib.Path(__file__).parents[4] / "tests/sdk/functions/fields.json"
go = pawl.signal("go")


@dataclass(frozen=True)
class Item:
    sku: str = ""
    count: int = 0
    gift: bool = False


@dataclass
class Order:
    main: Item | None = None
    items: list[Item] = field(default_factory=list)
    byName: dict[str, Item] = field(default_factory=dict)
    extra: Any = None


class ItemModel(pydantic.BaseModel):
    sku: str = ""
    count: int = 0
    is_gift: bool = pydantic.Field(False, alias="gift")


class OrderModel(pydantic.BaseModel):
    main: ItemModel | None = None
    items: list[ItemModel] = []
    by_name: dict[str, ItemModel] = pydantic.Field({}, alias="byName")
    extra: Any = None


class Sparse(pydantic.BaseModel):
    id: str = ""
    note: str = pydantic.Field("", exclude_if=lambda note: not note)


class ItemDict(TypedDict, total=False):
    sku: str
    count: int
    gift: bool


class OrderDict(TypedDict):
    main: NotRequired[ItemDict | None]
    items: list[ItemDict]
    byName: dict[str, ItemDict]
    extra: NotRequired[Any]


TYPES = {"Item": [Item, ItemModel, ItemDict], "Order": [Order, OrderModel, OrderDict],
         "Sparse": [Sparse], "untyped": [Any]}


def first_difference(value: Any, recorded: Any, target: Any = object) -> str | None:
    found = differences(to_json(value, target), recorded, Origin(value, target))
    return next((each.path for each in found), None)


def test_the_shared_cases() -> None:
    for case in json.loads(CASES.read_text()):
        for target in TYPES[case["type"]]:
            value = convert(case["value"], target, "value")
            assert first_difference(value, case["recorded"], target) == case["differs"], case
            if case["differs"] is None:
                convert(case["recorded"], target, "value")


def test_a_computed_field_is_declared_but_an_extra_or_excluded_one_is_not() -> None:
    class Open(pydantic.BaseModel, extra="allow"):
        hidden: int = pydantic.Field(0, exclude=True)

        @pydantic.computed_field(alias="isValid")
        def is_valid(self) -> bool:
            return True

    assert first_difference(Open(), {"hidden": 1}) is None
    assert first_difference(Open(), {"isValid": False}) == "isValid"
    assert first_difference(Open(colour="red"), {}) == "colour"


def test_the_records_of_a_set_can_gain_a_field() -> None:
    items = {Item("a", 2), Item("b", 1)}
    assert first_difference(items, [{"sku": "b"}, {"sku": "a"}]) is None
    assert first_difference(items, [{"sku": "a"}, {"sku": "a"}]) == ""


def test_a_number_that_has_become_a_boolean_replays() -> None:
    assert first_difference({"gift": True}, {"gift": 1}) is None
    assert first_difference({"gift": True}, {"gift": 0}) == "gift"


def test_old_and_new_workers_serve_a_run_by_turns(client: pawl.Client) -> None:
    def release(kind: Any, **members: Any) -> pawl.Worker:
        @pawl.function("flow", "1.0.0")
        async def flow(ctx: pawl.Context, _: None) -> None:
            async def pack() -> Any:
                made = await ctx.step("make", lambda: kind("a", **members), returns=kind)
                await ctx.signal(ctx.workflow_id, "packed", made)
                return await ctx.step("pack", lambda step: step.input.sku, input=made)

            ctx.on(ask, pack)
            await go()

        return pawl.Worker(workflows=[flow])

    ask = pawl.update("ask")
    old = make_dataclass("Old", [("sku", str)])
    for kind, members in [(old, {}), (Item, {"gift": True})] * 2:
        with release(kind, **members):
            assert client.workflow("one").update_with_start(ask, None, definition="flow") == "a"


def test_a_step_can_declare_its_fields_with_a_typed_dict() -> None:
    item: ItemDict = {"sku": "a"}

    @pawl.step("pack")
    def pack(step: pawl.Step[ItemDict]) -> None:
        item["gift"] = True

    @pawl.function("flow", "1.0.0")
    async def flow(ctx: pawl.Context, _: None) -> None:
        await pack(item)
        await go()

    with Sandbox(flow, steps=[pack]) as box:
        run = box.start(flow)
        item["sku"] = "b"
        with pytest.raises(pawl.WorkflowCodeError, match='the field sku is now "b", but was "a"'):
            run.signal(go)


class Strict(pydantic.BaseModel, extra="forbid"):
    sku: str


@pytest.mark.parametrize(("result", "name"), [({}, "sku"), ({"sku": "a", "size": 1}, "size")])
def test_a_result_that_its_type_cannot_read_names_the_field(result: Any, name: str) -> None:
    @pawl.function("flow", "1.0.0")
    async def flow(ctx: pawl.Context, _: None) -> None:
        await ctx.step("load", lambda: result, returns=Strict)

    with Sandbox(flow) as box, pytest.raises(pawl.WorkflowCodeError, match=f"\n{name}\n"):
        box.start(flow)


def test_a_number_that_has_become_a_boolean_is_no_difference():
    assert not any(differences({"on": True, "off": False}, {"on": 1, "off": 0}, Origin()))
    assert [each.path for each in differences({"on": True}, {"on": 2}, Origin())] == ["on"]
