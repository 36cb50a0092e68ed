from pawl.testing import Sandbox
from worker import new_worker, order, payments

CART = {"item": "book", "amount": 20, "address": "1 Main St"}


def test_an_order_that_is_never_approved_is_refunded():
    mocks = {"reserve": lambda item: None, "charge": lambda amount: "p-1"}
    with Sandbox(order, mocks=mocks) as box:  # the real engine, without waiting
        assert box.start(order, CART | {"amount": 900}).result() == {"expired": True}
    assert [name for name, _ in box.calls] == ["reserve", "charge", "refund", "release"]


def test_an_order_ships_and_is_charged_once(pawl_namespace):
    payments.clear()
    with new_worker():
        assert pawl_namespace.client.execute(order, CART) == {"shippedTo": "1 Main St"}
    assert list(payments.values()) == [20]
