"""The Python worker of scripts/bench code --only typed: one function for each way to type an order.

Each passes the order through three steps.
"""

import dataclasses
import datetime
import decimal

import pydantic

import pawl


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


def declare(name, kind):
    @pawl.step(f'bench.{name}')
    def advance(step: pawl.Step[kind]) -> kind:
        if kind is dict:
            step.input['stage'] += 1
        else:
            step.input.stage += 1
        return step.input

    @pawl.function(name, '1.0.0')
    async def function(ctx, order: kind) -> int:
        order = await advance(await advance(await advance(order)))
        return order['stage'] if kind is dict else order.stage

    return function, advance


KINDS = {'dicts': dict, 'dataclasses': Order, 'pydantic': OrderModel}
workflows, steps = zip(*(declare(*item) for item in KINDS.items()), strict=True)
pawl.Worker(workflows=workflows, steps=steps).run()
