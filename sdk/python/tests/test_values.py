import collections
import datetime
import decimal
import enum
import json
import math
import uuid
from dataclasses import InitVar, dataclass, field
from typing import Any, Literal, TypedDict

import pydantic
import pytest

from pawl import register_shapes
from pawl._values import convert, encode, parse, to_json
from pawl._values.encoding import stable_text
from pawl._values.sets import SortedSet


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
CYCLE += [CYCLE] * 100
DEEP = json.loads("[" * 40 + "1" + "]" * 40)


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
    ([Line(1, 1), Line(1, 1, math.nan)], "NaN"), ([1, {1: (-math.inf,)}], "NaN"),
    ([Line({1}, 1)], "type set"), (datetime.time(1), "type time"), ({1: "\ud800"}, "surrogate"),
    ([2**64], "64 bits"), (-(2**63) - 1, "64 bits"), (CYCLE, "Circular"), ({(1, 2): 3}, "keys"),
], ids=lambda value: ascii(value)[:20])
def test_what_pawl_cannot_store_is_rejected(value, message):
    with pytest.raises(ValueError, match=f"cannot be serialised: .*{message}"):
        encode(value)


class Coded(int, enum.Enum):
    def __new__(cls, number, code):
        member = int.__new__(cls, number)
        member._value_ = code
        return member

    ONE = 1, 100


@pytest.mark.parametrize("part", [
    ORDER, ORDER.placed, ORDER.lines, (), (1, (2, Size.SMALL)), {1: ORDER, None: 2}, {"a": ORDER},
    {}, DEEP, Coded.ONE, enum.StrEnum("Colour", "RED").RED, frozendict(a=(1,)), 0.5,
    "é\x00\x7f", collections.OrderedDict(a=b"a"), collections.namedtuple("Point", "x")(Size.SMALL),
], ids=lambda part: ascii(part)[:20])
def test_each_part_is_written_as_json_would_write_it(part):
    value = [part, 1, {"a": part, "b": None}, [part, part], {"c": [2.5]}, Line(part, [part])]
    before = repr(value)
    assert encode(value) == stable_text(value) and repr(value) == before


def test_a_model_is_dumped_once():
    model = pydantic.create_model("Lazy", items=(collections.abc.Iterable[int], ...))
    assert to_json([model(items=iter([1])), {1: 2}]) == [{"items": [1]}, {"1": 2}]


@pytest.mark.parametrize("text", [
    b"[18446744073709551615,-9223372036854775808,100000000000000000001]", b"[1e23,-0.0,-0,3.0]",
    b'"\\ud800"', b'{"a":1,"a":2}', b"[5e-324,0.1,1.7976931348623157e308]",
])
def test_parsing_changes_no_value(text):
    assert repr(parse(text)) == repr(json.loads(text))


def test_the_order_of_a_set_does_not_follow_the_notation_of_numbers():
    assert list(SortedSet({(1e-05,), (0.5,)})) == [(0.5,), (1e-05,)]


@dataclass
class Item:
    price: decimal.Decimal | None
    size: Size
    weight: float = 0.0
    tags: list[str] = field(default_factory=list)


@dataclass(kw_only=True)
class Named(Item):
    count: int = 0


@dataclass
class Scaled:
    factor: InitVar[int] = 1
    weight: float = 0.0


@pytest.mark.parametrize("kind", [Item, Named, Scaled])
@pytest.mark.parametrize("last", [
    {"price": None, "size": "s", "weight": 1, "tags": [], "count": 1, "extra": 1},
    {"price": 2, "size": "s", "weight": 1.5, "tags": ["b"], "count": 1},
    {"price": "3", "size": "s"},
])
def test_a_long_list_is_read_like_its_items(kind, last):
    items = [{"price": "1.50", "size": "s", "weight": 0.5, "tags": ["a"], "count": 2}] * 9 + [last]
    expected = [convert(item, kind, "input") for item in items]
    assert repr(convert(items, list[kind], "input")) == repr(expected)


@pytest.mark.parametrize("change", [{"price": "free"}, {"size": None}, {"weight": True}])
def test_a_mismatch_in_a_long_list_names_its_item(change):
    item = {"price": "1", "size": "s", "weight": 0.5, "tags": []}
    with pytest.raises(ValueError, match=rf"input\[9\].{next(iter(change))} must be"):
        convert([item] * 9 + [item | change], list[Item], "input")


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
