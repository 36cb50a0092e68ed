from datetime import timedelta

import pytest
from billing import billing, cancelled, changed, charge, notify

import pawl
from pawl.testing import run

ACCOUNT = {"customer": "ada", "plan": "basic"}


def decline(_account: object) -> None:
    raise pawl.StepError("insufficient funds", status=402)


def test_a_declined_card_is_tried_four_times() -> None:
    result = run(billing, ACCOUNT, {charge: decline, notify: print})
    assert (result.output, result.elapsed) == ("suspended", timedelta(days=11))
    assert [name for name, _ in result.calls] == ["card.charge", "customer.notify"] * 4


def test_a_new_plan_applies_from_the_next_charge() -> None:
    plans, cancellations = iter(["pro", None]), iter([None, None, True])
    result = run(billing, ACCOUNT, {
        charge: print, changed: lambda _: next(plans), cancelled: lambda _: next(cancellations),
    })
    assert (result.output, result.elapsed) == ("cancelled", timedelta(days=30))
    assert [account["plan"] for _, account in result.calls] == ["basic", "pro"]


def test_another_error_waits_for_an_operator() -> None:
    def reject(_account: object) -> None:
        raise pawl.StepError("wrong API key", status=401)

    with pytest.raises(pawl.StepFailed, match="wrong API key"):
        run(billing, ACCOUNT, {charge: reject})
