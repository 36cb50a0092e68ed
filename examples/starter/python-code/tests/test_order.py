from pawl import Worker
from pawl.testing import run
from worker import order

CART = {"item": "book", "amount": 20, "address": "1 Main St"}


def test_an_order_that_is_never_approved_is_refunded():
    mocks = {"reserve": lambda item: None, "charge": lambda amount: "p-1"}
    finished = run(order, CART | {"amount": 900}, mocks)  # in memory, without waiting
    assert finished.output == {"expired": True}
    assert [name for name, _ in finished.calls] == ["reserve", "charge", "refund", "release"]


def test_an_order_ships(pawl_namespace):
    with Worker(workflows=[order]):
        assert pawl_namespace.client.execute(order, CART) == {"shippedTo": "1 Main St"}
