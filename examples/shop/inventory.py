"""The inventory service. A real one would keep its stock and reservations in a database."""

import threading

from order_types import INVENTORY_RELEASE, INVENTORY_RESERVE, Item, Reservation
from pawl import Step, StepError, Worker

worker = Worker(name="inventory")
lock = threading.Lock()
stock = {"lamp": 100, "piano": 3}
reserved: dict[str, Item] = {}


def describe(item: Item) -> str:
    return f"{item['quantity']} {item['sku']} for {item['orderId']}"


@worker.step(INVENTORY_RESERVE)
def reserve(step: Step[Item]) -> Reservation:
    item = step.input
    with lock:
        # A step can arrive twice. Its idempotency key is the same each time.
        if step.idempotency_key not in reserved:
            if stock.get(item["sku"], 0) < item["quantity"]:
                raise StepError(
                    type="https://example.com/errors/out-of-stock",
                    status=409,
                    title="Out of stock",
                    retryable=False,
                )
            stock[item["sku"]] -= item["quantity"]
            reserved[step.idempotency_key] = item
            print(f"reserved {describe(item)}", flush=True)
    return Reservation(reservationId=step.idempotency_key)


@worker.step(INVENTORY_RELEASE)
def release(step: Step[Reservation]) -> None:
    with lock:
        if item := reserved.pop(step.input["reservationId"], None):
            stock[item["sku"]] += item["quantity"]
            print(f"released {describe(item)}", flush=True)


if __name__ == "__main__":
    worker.run()
