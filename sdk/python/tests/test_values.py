import datetime
import decimal
import enum
import json
import math
import uuid
from dataclasses import dataclass, field
from typing import Any, Literal, TypedDict

import pydantic
import pytest

from pawl import register_shapes
from pawl._values import convert, encode, to_json


class Size(enum.Enum):
    SMALL = "s"


class Customer(pydantic.BaseModel):
    full_name: str = pydantic.Field(alias="fullName")


@dataclass
class Line:
    price: decimal.Decimal
    size: Size
    weight: float = 0.0


@dataclass
class Order:
    id: uuid.UUID
    customer: Customer
    lines: list[Line]
    placed: datetime.datetime
    position: tuple[int, int]
    channel: Literal["web", "phone"]
    parent: Order | None = None
    counts: dict[str, int] = field(default_factory=dict)
    scan: bytes = b"\xfb\xff"


ORDER = Order(uuid.uuid4(), Customer(fullName="Ada"), [Line(decimal.Decimal("0.10"), Size.SMALL)],
              datetime.datetime(2030, 1, 2, tzinfo=datetime.UTC), (1, 2), "web")
CYCLE = []
CYCLE.append(CYCLE)


def test_a_typed_value_survives_the_round_trip():
    value = json.loads(encode(ORDER))
    assert convert(value, Order, "input") == ORDER
    assert convert(value | {"parent": value, "added": 1}, Order, "input").parent == ORDER


@pytest.mark.parametrize(("change", "message"), [
    ({"lines": [{"size": "s"}]}, r"input.lines\[0\].price is missing"),
    ({"lines": [{"price": "free", "size": "s"}]}, "price must be Decimal, not 'free'"),
    ({"lines": [{"price": 1, "size": "xl"}]}, "size must be Size, not 'xl'"),
    ({"lines": "none"}, "input.lines must be list"),
    ({"counts": {"a": True}}, "input.counts.a must be int, not True"),
    ({"counts": {"a": 1.5}}, "input.counts.a must be int, not 1.5"),
    ({"position": [1]}, "input.position must have 2 items"),
    ({"channel": "fax"}, "input.channel must be"),
    ({"parent": 3}, "input.parent must be Order, not 3"),
    ({"placed": None}, "input.placed must be datetime, not None"),
    ({"scan": "-_8="}, "input.scan must be base64"),
    ({"scan": 7}, "input.scan must be base64"),
    ({"customer": {}}, "fullName"),
])
def test_a_mismatch_names_its_place(change, message):
    with pytest.raises(ValueError, match=message):
        convert(json.loads(encode(ORDER)) | change, Order, "input")


@pytest.mark.parametrize(("value", "message"), [
    (float("nan"), "NaN"), ([float("inf")], "infinity"), ({"a": {1}}, "type set"),
    (object(), "type object"), ("\ud800", "lone surrogate"), ({"\udfff": 1}, "lone surrogate"),
    ([2**64], "64 bits"), (-(2**63) - 1, "64 bits"), (CYCLE, "Circular"), ({(1, 2): 3}, "keys"),
], ids=lambda value: ascii(value)[:20])
def test_what_pawl_cannot_store_is_rejected(value, message):
    with pytest.raises(ValueError, match=f"cannot be serialised: .*{message}"):
        encode(value)


def test_all_kinds_of_bytes_become_base64():
    assert encode([b"\xfb\xff", bytearray(b"a"), memoryview(b"")]) == b'["+/8=","YQ==",""]'


@pytest.mark.parametrize("kind", [float, Any, list[float], dict[str, Any]])
def test_nan_in_a_model_is_rejected(kind):
    value = {list[float]: [math.nan], dict[str, Any]: {"a": math.inf}}.get(kind, math.nan)
    with pytest.raises(ValueError, match="NaN"):
        encode(pydantic.create_model("Reading", value=(kind, ...))(value=value))


def test_a_model_keeps_its_nulls_and_its_sets():
    item = pydantic.create_model("Item", __config__={"frozen": True}, note=(Any, None))
    box = pydantic.create_model("Box", items=(set[item], ...))
    assert encode(box(items={item()})) == b'{"items":[{"note":null}]}'


def test_long_numbers_that_fit_are_kept():
    value = [2**64 - 1, -(2**63), "9" * 30, 1e300, 0.00012345678901234567]
    assert json.loads(encode(value)) == value


def test_a_handwritten_typed_dict_is_not_checked():
    class Price(TypedDict):
        cents: int

    assert convert({"euros": 1.5}, Price, "input") == {"euros": 1.5}


def test_an_integer_with_an_exponent_keeps_its_digits():
    class Balance(TypedDict):
        wei: int

    register_shapes({Balance: {"wei": "integer"}})
    assert convert({"wei": 1e23}, Balance, "input") == {"wei": 10**23}
    assert convert(-1e23, int, "input") == -(10**23)


@pytest.mark.parametrize("part", [
    "é😀", "\ud800", {"\ud800": 1}, {"é": 1}, {1: True}, (1, None), -0.0, 3.0, math.nan, math.inf,
    2**64 - 1, 2**64, -(2**63), -(2**63) - 1, enum.IntEnum("Level", "LOW").LOW, Size.SMALL,
    json.loads("[" * 40 + "]" * 40),
], ids=ascii)
def test_a_copy_equals_one_through_the_text(part):
    value = {"parts": [part]}
    try:
        expected = json.loads(encode(value))
    except ValueError:
        with pytest.raises(ValueError, match="cannot be serialised"):
            to_json(value)
    else:
        copy = to_json(value)
        assert repr(copy) == repr(expected) and copy["parts"] is not value["parts"]
