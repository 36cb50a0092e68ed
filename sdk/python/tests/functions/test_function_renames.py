"""A replay names a field that a release has probably renamed."""
import contextlib
import json
from dataclasses import dataclass, field, make_dataclass
from decimal import Decimal

import pydantic
import pytest
from test_function_fields import CASES, TYPES, Item, ItemDict, OrderDict
from test_function_turns import Run

import pawl
from pawl._values import convert, to_json
from pawl._values.differences import Origin
from pawl._values.renames import renames
from pawl.testing import replay_open_runs

ask = pawl.update("ask")
Before = make_dataclass("Before", [("amount", int, 0)])
After = make_dataclass("After", [("amount_cents", int, 0)])
Unrelated = make_dataclass("Unrelated", [("cents", int, 0)])
OLD = {"amount": 4900}


def named(written, recorded, value, target=object):
    found = [" > ".join(", ".join(each.prefix + name for name in names) for names in each[1:3])
             for each in renames(written, recorded, Origin(value, target)) if each.gained]
    return "; ".join(found) or None


@pytest.mark.parametrize("case", json.loads(CASES.with_name("renames.json").read_text()),
                         ids=lambda case: case["name"])
def test_the_shared_cases(case):
    for target in TYPES[case["type"]]:
        value, recorded = convert(case["value"], target, "value"), case["recorded"]
        assert named(to_json(value, target), recorded, value, target) == case["passed"], target
        assert named(None, recorded, value, target) == case["received"], target


def test_a_typed_dict_is_missing_its_new_field():
    recorded = {"main": {"count_total": 2}, "items": [], "byName": {}}
    assert named(None, recorded, recorded, OrderDict) == "main.count_total > main.count"
    assert named(None, {"size": [2]}, {"size": [2]}, ItemDict) is None


@pytest.mark.parametrize("empty", [Decimal(0), Item(), (), frozenset()])
def test_any_empty_default_counts(empty):
    kind = make_dataclass("Sale", [("amount_due", object, empty)])
    assert named(None, OLD, kind()) == "amount > amount_due"


def test_a_derived_field_needs_no_truth_value():
    class Matrix:
        def __bool__(self):
            raise ValueError("ambiguous, as for an array of NumPy or a frame of pandas")

    @dataclass
    class Samples:
        rows: list[int]
        matrix: Matrix = field(init=False, default_factory=Matrix)

    assert named(None, {"rows": [1, 2]}, Samples([1, 2])) is None


def test_an_alias_that_reads_the_old_name_loses_nothing():
    class Sale(pydantic.BaseModel):
        amount_cents: int = pydantic.Field(
            0, validation_alias=pydantic.AliasChoices("amount_cents", "amount"))

        @pydantic.computed_field
        def share(self) -> float:
            raise AssertionError("a replay must not run the application's code")

    assert named(None, OLD, convert(OLD, Sale, "value")) is None


def test_the_items_of_a_set_are_not_mistaken_for_each_other():
    @dataclass(frozen=True)
    class Card:
        pin: int = 0

    @dataclass(frozen=True)
    class Cash:
        coins: int = field(default=2)

    items = {Card(), Cash()}
    written = [to_json(each) for each in items]
    assert named(written, written[::-1], items) is None
    assert named([{"pin": 0}], [{"code": 7}], {Card()}) == "[].code > [].pin"


def release(kind, place):
    """The type has only one use, and a received value reaches no operation as a whole."""
    def typed(name):
        return kind if place == name else dict

    paid = pawl.signal("paid", typed("the message paid"))

    async def order(ctx, input):
        await ctx.step("load", lambda: OLD, returns=typed("the result of load"))
        await paid()
        passed = convert(OLD, typed("the arguments of reserve"), "value")
        await ctx.step("reserve", lambda _step: None, input=passed)
        ctx.on(ask, lambda: None)
        await pawl.signal("end")()

    order.__annotations__["input"] = typed("the input")
    return pawl.function("order", "1.0.0")(order)


each_place = pytest.mark.parametrize(("place", "kind", "name"), [
    ("the input", After, "amount_cents"),
    ("the result of load", After, "amount_cents"),
    ("the message paid", After, "amount_cents"),
    ("the arguments of reserve", Unrelated, "cents"),
    ("the input", Unrelated, "cents"),
])


@pytest.mark.parametrize("place", ["the input", "the arguments of reserve"])
def test_a_field_that_is_only_added_or_only_removed_replays(client, place):
    def version(*members):
        return release(make_dataclass("Sale", [("note", str | None, None), *members]), place)

    old = version(("amount", int, 0))
    with pawl.Worker(workflows=[old]):
        run = client.start(old, OLD)
        run.signal("paid", OLD)
        run.update(ask, None)

    assert replay_open_runs(client, version()) == 1
    assert replay_open_runs(client, version(("amount", int, 0), ("amount_cents", int, 0))) == 1


def begin(client, function):
    run = client.start(function, OLD)
    run.signal("paid", OLD)
    run.update(ask, None)
    return run


@each_place
def test_a_rename_pauses_the_run_until_an_operator_accepts(client, place, kind, name):
    old, new = (release(each, place) for each in (Before, kind))
    with pawl.Worker(workflows=[old]):
        run = begin(client, old)

    message = rf"renames.py:\d+: order has probably renamed amount to {name} in {place}"
    with pytest.raises(pawl.WorkflowCodeError, match=message):
        replay_open_runs(client, new)
    with pawl.Worker(workflows=[new], cache_size=0):
        run.signal("ask")
        with pytest.raises(pawl.PawlError, match=message):
            run.result()

        run.retry(accept_arguments=True)
        run.update(ask, None)
    assert replay_open_runs(client, new) == 1


@each_place
def test_a_senders_extra_member_pauses_no_run_of_unchanged_code(client, place, kind, name):
    function = release(kind, place)
    with pawl.Worker(workflows=[function], cache_size=0):
        begin(client, function).update(ask, None)
    assert replay_open_runs(client, function) == 1


def waiting_with(*members):
    async def order(ctx, input):
        await ctx.sleep(1)

    order.__annotations__["input"] = make_dataclass("Order", [(name, int, 0) for name in members])
    return order


def test_a_member_that_was_never_read_is_not_lost():
    run = Run(waiting_with("total"), {"total": 100, "discount": 30, "visits": 7})
    with contextlib.closing(run.execution):
        run.replay(waiting_with("total", "rebate"))
        run.replay(waiting_with("total", "visits", "rebate"))
        with pytest.raises(pawl.WorkflowCodeError, match="renamed total to sum in the input"):
            run.replay(waiting_with("sum"))


def test_a_turn_of_0_8_replays_although_it_has_recorded_no_extra_member():
    function = waiting_with("total", "rebate")
    run = Run(function, {"total": 100, "visits": 7})
    with contextlib.closing(run.execution):
        del run.turns[0]["memo"]
        run.replay(function)


def test_members_that_are_data_do_not_fill_the_turn():
    function = waiting_with("total")
    run = Run(function, {f"key{i}": 1 for i in range(1000)})
    with contextlib.closing(run.execution):
        assert "extraMembers" not in run.turn["memo"]
        run.replay(function)
