"""A check is skipped only where the type rules its finding out."""

import datetime
import decimal
import enum
import json
import math
import uuid
import zoneinfo
from dataclasses import dataclass, field
from typing import Annotated, Any, Literal

import pydantic
import pytest

from pawl._declared import delivery
from pawl._values import convert, models, to_json
from pawl._values.differences import Origin
from pawl._values.encoding import CutText
from pawl._values.renames import renames
from pawl._values.traits import is_closed, is_restored, writes_own_json


class Line(pydantic.BaseModel):
    price: decimal.Decimal
    quantity: int = pydantic.Field(1, gt=0)
    note: str | None = None


class Order(pydantic.BaseModel):
    lines: list[Line]
    placed: datetime.datetime
    extra: dict[str, Any] = {}


@dataclass
class Parcel:
    lines: list[Line] = field(default_factory=list)


class Validated(Line):
    @pydantic.field_validator("note")
    @classmethod
    def shout(cls, note):
        return note and note + "!"


class Annotation(pydantic.BaseModel):
    note: Annotated[str, pydantic.AfterValidator(lambda note: note + "!")]


class Stripped(Line, str_strip_whitespace=True):
    pass


class Private(Line):
    _seen: int = 0


class Excluded(Line):
    secret: str = pydantic.Field("", exclude=True)


class Open(Line, extra="allow"):
    pass


class Weights(pydantic.BaseModel):
    one: float = 0
    optional: float | None = None
    many: list[float] = []
    named: dict[str, float] = {}


def warnings_of(value):
    found = []
    delivery.delivered(value, type(value), "it", delivery.Warnings(found.append))
    return found


def order(zone=datetime.UTC, **members):
    placed = datetime.datetime(2030, 1, 1, tzinfo=zone)
    return Order(lines=[Line(price=1)], placed=placed, **members)


def test_an_ordinary_value_is_not_read_back(monkeypatch):
    read = []
    monkeypatch.setattr(delivery, "convert", lambda *words: read.append(words))
    assert warnings_of(order(extra={"a": [1]})) == warnings_of(Parcel([Line(price=1)])) == []
    assert read == []


@pytest.mark.parametrize("kind", [Validated, Annotation, Stripped, Private, Excluded, Open])
def test_a_model_with_rules_of_its_own_keeps_every_check(kind):
    assert is_restored(Line) and not is_restored(kind) and not is_closed(list[kind])


@pytest.mark.parametrize(("value", "path"), [
    (order(zoneinfo.ZoneInfo("Europe/Paris")), "value.placed.tzinfo"),
    (order(extra={"a": (1,)}), "value.extra.a"),
    (Validated(price=1, note="a"), "value.note"),
])
def test_a_change_is_still_found(value, path):
    [warning] = warnings_of(value)
    assert path in warning


@pytest.mark.filterwarnings("ignore:Pydantic serializer warnings")
@pytest.mark.parametrize("value", [
    Weights(one=math.nan), Weights(optional=math.inf), Weights(many=[math.nan]),
    Weights(named={"a": math.nan}), Line.model_construct(price=decimal.Decimal(1), note=math.nan),
])
def test_nan_never_becomes_null(value):
    with pytest.raises(ValueError, match="NaN"):
        to_json(value)


class Stock(pydantic.BaseModel):
    counts: dict[str, int]


@pytest.mark.parametrize(("value", "problem"), [
    (Line(price=1, quantity=2**64), "64 bits"), (Line(price=1, note="\ud83d"), "surrogate"),
    (Stock(counts={"a": -(2**70)}), "64 bits"),
])
def test_a_model_that_writes_its_own_json_is_still_checked(value, problem):
    assert writes_own_json(type(value))
    with pytest.raises(ValueError, match=problem):
        to_json(value)


class Basket(pydantic.BaseModel, frozen=True):
    pairs: Any


class Shelf(pydantic.BaseModel):
    baskets: set[Basket] = set()
    stock: Stock


@pytest.mark.parametrize("target", [Any, object])
@pytest.mark.parametrize("holding", [
    lambda key: Stock(counts={key: 1}),
    lambda key: [Parcel([Stock(counts={key: 1})])],
    lambda key: order(extra={"a": [{key: 1}]}),
    lambda key: Basket(pairs={(key, 1): 1}),
    lambda key: Shelf(baskets={Basket(pairs=1)}, stock=Stock(counts={key: 1})),
])
def test_a_lone_surrogate_in_a_key_of_a_model_is_rejected(holding, target):
    assert "a\ufffd" in repr(to_json(holding("a\ufffd"), target))
    with pytest.raises(CutText, match="lone surrogate"):
        to_json(holding("a\ud83d"), target)
    with pytest.raises(CutText, match="lone surrogate"):
        to_json([{1}, holding("a\ud83d")], object)


def test_a_renamed_field_is_found_in_any_item():
    recorded = {"lines": [{"price": "1"}, {"price": "1", "notes": "fragile"}]}
    origin = Origin(convert(recorded, Parcel, "value"), Parcel)
    assert [each.lost for each in renames(None, recorded, origin)] == [("notes",)]


class Level(enum.IntEnum):
    LOW = 1


type Amount = decimal.Decimal | None
JSON_VALUES = [
    None, True, 0, 1, 2**63, -0.0, 1.0, 1.5, 1e-7, 1e16, "", "1", "1.50", "nan", "yes", "P1D",
    "2030-01-31", "2030-01-31T10:00:00Z", str(uuid.UUID(int=1)), [], [1], {}, {"price": 1e16},
]


def outcome(read, *arguments):
    try:
        return repr(read(*arguments))
    except ValueError as error:
        return str(error)


@pytest.mark.parametrize("kind", [
    str, int, float, bool, bytes, decimal.Decimal, uuid.UUID, datetime.date, datetime.datetime,
    datetime.timedelta, Level, Literal["1", 1], Amount, Line,
], ids=str)
@pytest.mark.parametrize("settings", [{}, {"strict": True}, {"validate_by_name": True}], ids=str)
def test_a_model_reads_parsed_data_as_it_reads_json(kind, settings):
    model = pydantic.create_model("Holder", __config__=settings,
                                  items=(list[kind], pydantic.Field([], alias="all")),
                                  named=(dict[str, kind | None], {}))
    for value in JSON_VALUES:
        for data in ({"all": [value]}, {"items": [value]}, {"named": {"a": value}}, {"all": value}):
            expected = outcome(model.model_validate_json, json.dumps(data))
            assert outcome(convert, data, model, "value") == expected


def test_an_ordinary_model_is_read_without_writing_its_json_again(monkeypatch):
    class Cart(pydantic.BaseModel):
        lines: list[Line]
        tags: list[str]

    monkeypatch.delattr(models, "write_data")
    data = {"lines": [{"price": "1.50"}], "tags": ["a"]}
    cart = convert(data, Cart, "value")
    assert cart == Cart(lines=[Line(price="1.50")], tags=["a"]) and cart.tags is not data["tags"]
