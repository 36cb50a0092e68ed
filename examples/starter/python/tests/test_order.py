import pathlib

import pytest
from pawl import StepError
from pawl.testing import make_step
from worker import payments, ship, worker


def test_shipping_needs_an_address():
    with pytest.raises(StepError, match="no address"):
        ship(make_step({"address": None}))


def test_an_order_ships_and_is_charged_once(pawl_namespace):
    payments.clear()
    pawl_namespace.deploy(pathlib.Path(__file__).parents[1] / "workflows/order.yaml")
    order = {"item": "book", "amount": 20, "address": "1 Main St"}
    with worker:
        assert pawl_namespace.client.execute("order", order) == {"shippedTo": "1 Main St"}
    assert list(payments.values()) == [20]
