from datetime import timedelta

import pytest
from billing import billing, cancelled, change_plan, charge, notify

import pawl
from pawl.testing import Sandbox

ACCOUNT = {"customer": "ada", "plan": "basic"}


def decline(_account: object) -> None:
    raise pawl.StepError("insufficient funds", status=402)


def test_a_declined_card_is_tried_four_times() -> None:
    with Sandbox(billing, mocks={charge: decline, notify: print}) as box:
        assert box.start(billing, ACCOUNT).result() == "suspended"
    assert box.elapsed == timedelta(days=11)
    assert [name for name, _ in box.calls] == ["card.charge", "customer.notify"] * 4


def test_a_new_plan_applies_from_the_next_charge() -> None:
    with Sandbox(billing, mocks={charge: print}) as box:
        subscription = box.start(billing, ACCOUNT)
        with pytest.raises(pawl.Rejected, match="no plan 'gold'"):
            subscription.update(change_plan, "gold")
        assert subscription.update(change_plan, "pro") == "basic"
        box.skip(timedelta(days=45))
        subscription.signal(cancelled)
        assert subscription.result() == "cancelled"
    assert [account["plan"] for _, account in box.calls] == ["basic", "pro"]


def test_another_error_waits_for_an_operator() -> None:
    def reject(_account: object) -> None:
        raise pawl.StepError("wrong API key", status=401)

    with Sandbox(billing, mocks={charge: reject}) as box:
        with pytest.raises(pawl.PawlError, match="wrong API key"):
            box.start(billing, ACCOUNT).result()
