"""Handlers that are plain functions or methods, next to those that take the Step."""
import contextlib
import functools
import pathlib
import re
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Annotated, Any, Protocol, TypeVar

import pytest

import pawl
from pawl._handlers import Handler
from pawl.testing import Sandbox, make_step


@dataclass
class Order:
    total: Decimal


class HasInput(Protocol):
    input: Any


DATA, ORDER = {"total": "1.50"}, Order(Decimal("1.50"))


def annotated(hint):
    def handler(value):
        return value

    handler.__annotations__["value"] = hint
    return handler


def received(handler, input=DATA):
    return Handler(handler).call(make_step(input))


def test_a_plain_handler_receives_the_converted_input(caplog):
    passing = contextlib.contextmanager(lambda: (yield))()  # like Django's transaction.atomic
    for hint in (Order, "Order", Order | None, Annotated[Order, "note"]):
        for wrap in (lambda handler: handler), passing, functools.partial:
            assert received(pawl.plain(wrap(annotated(hint)))) == ORDER
    assert received(pawl.plain(annotated("list[Order]")), [DATA]) == [ORDER]
    assert received(pawl.plain(annotated(dict[str, Any]))) == DATA
    assert received(pawl.plain("hello".__add__), "!") == "hello!"
    assert not caplog.text

    with pytest.raises(pawl.StepError) as rejection:
        received(pawl.plain(annotated(str)))
    assert (rejection.value.type, rejection.value.effect) == ("validation", "none")


def test_other_handlers_still_receive_the_step(caplog):
    def unused(_: str):
        return _

    hints = (Any, object, pawl.Step, pawl.Step[Order], "pawl.Step[Order]", "Step", pawl.Step | None,
             Annotated[pawl.Step, "note"], HasInput, HasInput | None, TypeVar("T"))
    adapter = functools.wraps(annotated(Order))(lambda *arguments: arguments[0])
    for handler in (*map(annotated, hints), lambda value: value, unused, adapter):
        assert isinstance(received(handler), pawl.Step), handler.__annotations__
    assert not caplog.text


def test_an_annotation_alone_only_causes_a_warning(caplog):
    for hint in (dict, Order, "Order"):
        caplog.clear()
        assert isinstance(received(annotated(hint)), pawl.Step)
        assert "pawl.plain" in caplog.text


@dataclass
class Billing:
    books: list = field(default_factory=list)

    @pawl.step("refund")
    def refund(self, step: pawl.Step) -> None:
        self.books.append(step.input["output"])

    @pawl.step("charge", compensate=refund)
    @pawl.plain
    async def charge(self, order: Order, step: pawl.Step[Order]) -> Decimal:
        self.books.append((order, step.attempt))
        return 2 * order.total


class Stingy(Billing):
    def refund(self, step: pawl.Step) -> None:
        self.books.append("voucher")


@pawl.function("pay", "1.0.0", calls=[Billing.charge])
async def pay(ctx, order: Order) -> Decimal:
    paid = await Billing.charge(order)
    await ctx.compensate()
    return paid + 1


def test_each_instance_serves_its_methods_and_their_compensations():
    first, second = Billing(), Stingy()
    for steps in ([first.charge, first.refund], [second.charge]):
        with Sandbox(pay, steps=steps) as box:
            assert box.start(pay, ORDER).result() == 4
    assert (first.books, second.books) == ([(ORDER, 1), "3.00"], [(ORDER, 1), "voucher"])

    with Sandbox(pay, mocks={Billing.charge: lambda order: order.total, "refund": str}) as box:
        assert box.start(pay, ORDER).result() == Decimal("2.50")


def test_wrong_handlers_are_rejected():
    def transfer(source: str, amount: int): ...

    with pytest.raises(TypeError, match="into a dataclass"):
        pawl.Worker().step("transfer")(transfer)
    with pytest.raises(TypeError, match="import Missing"):
        Handler(pawl.plain(annotated("Missing")))
    with pytest.raises(TypeError, match="from an instance"):
        pawl.Worker(steps=[Billing.charge])
    with pytest.raises(ValueError, match="already has a handler"):
        pawl.Worker(steps=[Billing().charge, Billing().charge])


def test_each_worker_binds_a_declaration_with_its_types(client):
    prices = pawl.step(pawl.StepType[Order, set[Decimal]]("prices"))

    @pawl.function("quote", "1.0.0")
    async def quote(ctx, order: Order) -> Decimal:
        return sum(await prices(order))

    for factor in (2, 4):
        worker = pawl.Worker(workflows=[quote])
        worker.step(prices)(lambda step, factor=factor: {step.input.total * factor})
        with worker:
            assert client.execute(quote, ORDER) == ORDER.total * factor


def test_the_example_of_the_manual(client):
    page = (pathlib.Path(__file__).parents[3] / "docs/reference/sdk-rules.md").read_text()
    names = {"pawl": pawl, "dataclass": dataclass}
    exec(re.search(r"## Plain functions.*?```python\n(.*?)```", page, re.S)[1], names)
    with names["worker"]:
        assert client.execute(names["welcome"], "Ada") == "hello Ada"
