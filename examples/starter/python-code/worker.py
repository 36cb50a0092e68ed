"""An order as a function. Replace the log lines with calls to your services."""
import logging
from typing import Any

import pawl

log = logging.getLogger(__name__)
payments: dict[str, float] = {}  # stands in for the bank, which charges once for each key


def record(step: pawl.Step[Any]) -> None:
    log.info("%s: %s %s", step.workflow_id, step.type, step.input)


@pawl.step("release")
def release(step: pawl.Step[Any]) -> None:
    record(step)


# An attempt that hangs for 30 seconds is retried. The wait for a worker does not count.
@pawl.step("reserve", compensate=release, attempt_timeout=30)
def reserve(step: pawl.Step[str]) -> None:
    record(step)


@pawl.step("refund")
def refund(step: pawl.Step[Any]) -> None:
    record(step)  # a compensation receives the `input` and `output` of its step


@pawl.step("charge", compensate=refund, attempt_timeout=30)
def charge(step: pawl.Step[float]) -> str:
    # A step can arrive twice with the same key, so the bank charges once. An order that is
    # placed again has another key, and is paid again.
    key = step.idempotency_key
    payments.setdefault(key, step.input)
    record(step)
    return key


# The point of no return: a cancel waits for the shipment, which makes the order final.
@pawl.step("ship", attempt_timeout=30, commit="workflow")
def ship(step: pawl.Step[str]) -> dict[str, str]:
    record(step)
    return {"shippedTo": step.input}


approved = pawl.signal("approved")


# The function is replayed, so effects and clocks belong in steps.
@pawl.function("order", "1.0.0")
async def order(ctx: pawl.Context, cart: dict[str, Any]) -> dict[str, Any]:
    await reserve(cart["item"])
    await charge(cart["amount"])
    if cart["amount"] > 40 and await approved(timeout=2 * 86400) is None:
        await ctx.compensate()
        return {"expired": True}

    return await ship(cart["address"])


def new_worker() -> pawl.Worker:
    return pawl.Worker(workflows=[order], steps=[reserve, charge, ship])


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    new_worker().run()  # reads PAWL_URL and PAWL_TOKEN
