"""A sender rejects a value that would arrive as another class."""
import contextlib
import enum
from dataclasses import dataclass
from typing import Any, Literal, TypedDict

import pydantic
import pytest
from test_function_turns import Run

import pawl
from pawl._values import classes
from pawl._values.classes import to_checked_json
from pawl.testing import Sandbox


@dataclass(frozen=True)
class Deposit:
    amount: int


@dataclass(frozen=True)
class Withdrawal:
    amount: int


class Fee(Deposit):
    pass


@dataclass
class Credit:
    amount: int
    kind: Literal["credit"] = "credit"


@dataclass
class Debit:
    amount: int
    kind: Literal["debit"] = "debit"


class Page[Item](pydantic.BaseModel):
    items: list[Item]


class Account(pydantic.BaseModel):
    name: str


class Admin(Account):
    rights: list[str]


class Batch(TypedDict):
    first: Deposit


Size, Sex = enum.Enum("Size", {"M": "m"}), enum.Enum("Sex", {"M": "m"})
Move = Deposit | Withdrawal


@pytest.mark.parametrize(("target", "value"), [
    (Move, Withdrawal(50)),
    (Deposit, Fee(1)),
    (Deposit | None, Withdrawal(1)),
    (Account, Admin(name="a", rights=[])),
    (Size | Sex, Sex.M),
    (dict[str, list[Deposit]], {"a": [Deposit(1), Fee(1)]}),
    (tuple[int, Move], (1, Withdrawal(1))),
    (set[Deposit], {Fee(1)}),
    (Batch, {"first": Fee(1)}),
    (Page[Move], Page(items=[Withdrawal(1)])),
], ids=lambda each: type(each).__name__)
def test_a_value_that_would_change_its_class_is_rejected(target, value):
    with pytest.raises(ValueError, match=r"the input cannot be delivered: .* but arrives as"):
        to_checked_json(value, target, "the input")


@pytest.mark.parametrize(("target", "value"), [
    (Move, Deposit(50)),
    (Move, {"amount": 50}),
    (list[Deposit], (Deposit(1),)),
    (Account | Admin, Admin(name="a", rights=[])),
    (Page[Deposit], Page(items=[Deposit(1)])),
    (str | Size, Size.M),
    (dict[str, Any], {"a": Fee(1)}),
], ids=lambda each: type(each).__name__)
def test_any_other_value_is_sent(target, value):
    assert to_checked_json(value, target, "the input")


@pytest.mark.parametrize(("target", "value"), [
    (list[int], [1, 2]),
    (list[Deposit], [Deposit(1)]),
    (list[Credit | Debit], [Debit(1), Credit(1)]),
    (Page[Deposit], Page[Deposit](items=[Deposit(1)])),
])
def test_a_value_that_cannot_change_is_not_read_back(monkeypatch, target, value):
    monkeypatch.setattr(classes, "changes", lambda *_: pytest.fail("it was compared"))
    assert to_checked_json(value, target, "the input")


moved, asked = pawl.signal("moved", Move), pawl.update("asked", Move)


@pawl.function("move", "1.0.0")
async def move(ctx, order: Move) -> None:
    await ctx.signal("other", moved, Withdrawal(1))


def test_a_client_sends_no_such_value(client):
    wrong, handle = Withdrawal(50), client.workflow("a")
    for send in (lambda: client.start(move, wrong), lambda: handle.signal(moved, wrong),
                 lambda: handle.update(asked, wrong),
                 lambda: handle.signal_with_start("go", definition=move, input=wrong)):
        with pytest.raises(ValueError, match="Withdrawal, but arrives as Deposit"):
            send()


def test_a_sandbox_and_a_function_send_none_either():
    with Sandbox(move) as box:
        with pytest.raises(ValueError, match="arrives as Deposit"):
            box.start(move, Withdrawal(50))
        with pytest.raises(pawl.WorkflowCodeError, match="the data of moved cannot be delivered"):
            box.start(move, Deposit(50)).result()


def test_a_value_that_was_sent_before_still_replays():
    def sending(value):
        async def flow(ctx, _):
            await ctx.signal("other", moved, value)
        return flow

    run = Run(sending(Deposit(1)))
    with contextlib.closing(run.execution):
        run.replay(sending(Withdrawal(1)))
