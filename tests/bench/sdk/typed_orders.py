"""The orders of scripts/bench code --only typed, for pawl and for DBOS."""

import dataclasses
import datetime
import decimal
import json
import sys
from collections.abc import Callable

import pydantic


@dataclasses.dataclass
class Line:
    sku: str
    title: str
    quantity: int
    price: decimal.Decimal
    note: str | None = None


@dataclasses.dataclass
class Order:
    stage: int
    placed_at: datetime.datetime
    lines: list[Line]
    tags: list[str] = dataclasses.field(default_factory=list)


class LineModel(pydantic.BaseModel):
    sku: str
    title: str
    quantity: int = pydantic.Field(gt=0)
    price: decimal.Decimal
    note: str | None = None


class OrderModel(pydantic.BaseModel):
    stage: int
    placed_at: datetime.datetime
    lines: list[LineModel]
    tags: list[str] = pydantic.Field(default_factory=list)


KINDS = {'dicts': dict, 'dataclasses': Order, 'pydantic': OrderModel}


def stage_of(order):
    return order['stage'] if isinstance(order, dict) else order.stage


def advance(order):
    if isinstance(order, dict):
        order['stage'] += 1
    else:
        order.stage += 1
    return order


def serve(execute: Callable[[str, object], int]) -> None:
    """For each line [KIND, COUNT, ORDER] of the input, runs the workflows and prints a line."""
    for line in sys.stdin:
        kind, count, data = json.loads(line)
        order = pydantic.TypeAdapter(KINDS[kind]).validate_python(data)
        for _ in range(count):
            before = stage_of(order)
            assert execute(kind, order) == before + 3
        print(flush=True)
