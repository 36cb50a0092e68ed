"""Serves the steps of workflows/order.yaml. Replace the log lines with calls to your services."""
import logging
from typing import Any

from pawl import Step, StepError, Worker

log = logging.getLogger(__name__)
worker = Worker()  # reads PAWL_URL and PAWL_TOKEN
payments: dict[str, float] = {}  # stands in for the bank, which charges once for each key


@worker.step("reserve")
@worker.step("release")
@worker.step("refund")
def record(step: Step[Any]) -> None:
    log.info("%s: %s %s", step.workflow_id, step.type, step.input)


@worker.step("charge")
def charge(step: Step[Any]) -> dict[str, str]:
    # A step can arrive twice with the same key, so the bank charges once. An order that is
    # placed again has another key, and is paid again.
    key = step.idempotency_key
    payments.setdefault(key, step.input["amount"])
    record(step)
    return {"paymentId": key}


@worker.step("ship")
def ship(step: Step[Any]) -> dict[str, str]:
    if not step.input["address"]:
        raise StepError("the order has no address", type="validation", retryable=False)
    record(step)
    return {"shippedTo": step.input["address"]}


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    worker.run()
