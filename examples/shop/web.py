"""The shop's web service. It keeps no state: an order is the workflow with the same ID.

POST /orders               {"orderId", "sku", "quantity", "card", "address"}
GET  /orders/ID            the result, or what the order is waiting for
POST /orders/ID/approval   {"approved": true}

Usage: web.py [[HOST:]PORT]
"""

import json
import signal
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import unquote

from order_types import ORDER, OrderInput
from pawl import Client, PawlError

PRICES = {"lamp": 40, "piano": 4000}
client = Client()


def create_order(order: dict[str, Any]) -> dict[str, Any]:
    for name in ("orderId", "sku", "card", "address"):
        if not isinstance(order.get(name), str):
            raise ValueError(f"{name} must be a string")
    if order["sku"] not in PRICES:
        raise ValueError(f"sku must be one of {', '.join(PRICES)}")
    if type(order.get("quantity")) is not int or order["quantity"] < 1:
        raise ValueError("quantity must be a positive integer")
    priced = OrderInput(
        orderId=order["orderId"], sku=order["sku"], quantity=order["quantity"], card=order["card"],
        address=order["address"], total=PRICES[order["sku"]] * order["quantity"],
    )
    # With these policies, a customer who submits the form twice still gets one order.
    client.start(ORDER, priced, id=priced["orderId"], on_conflict="use-existing", on_reuse="reject")
    return {"orderId": priced["orderId"], "total": priced["total"]}


def show_order(order_id: str) -> Any:
    workflow = client.workflow(order_id)
    why = workflow.why()
    if why["status"] == "completed":
        return workflow.result()
    return {"status": why["status"], "waitingFor": [wait["message"] for wait in why["waits"]]}


def approve_order(order_id: str, approval: dict[str, Any]) -> dict[str, Any]:
    if not isinstance(approval.get("approved"), bool):
        raise ValueError("approved must be true or false")
    client.workflow(order_id).signal("order.approval", approval)
    return approval


class Routes(BaseHTTPRequestHandler):
    def route(self) -> tuple[int, Any]:
        match [self.command, *map(unquote, self.path.split("/")[1:])]:
            case ["POST", "orders"]:
                return 202, create_order(self.read_object())
            case ["GET", "orders", order_id]:
                return 200, show_order(order_id)
            case ["POST", "orders", order_id, "approval"]:
                return 202, approve_order(order_id, self.read_object())
        return 404, {"error": "no such route"}

    def read_object(self) -> dict[str, Any]:
        value = json.loads(self.rfile.read(max(int(self.headers.get("Content-Length", 0)), 0)))
        if not isinstance(value, dict):
            raise ValueError("the body must be a JSON object")
        return value

    def respond(self) -> None:
        try:
            status, answer = self.route()
        except ValueError as error:
            status, answer = 400, {"error": str(error)}
        except PawlError as error:
            status, answer = error.status or 503, {"error": error.detail}
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode() + b"\n")

    do_GET = do_POST = respond

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        pass


if __name__ == "__main__":
    # In a container this is process 1, which ignores signals that have no handler.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    host, _, port = (sys.argv[1] if sys.argv[1:] else "0").rpartition(":")
    server = ThreadingHTTPServer((host or "127.0.0.1", int(port)), Routes)
    print(f"http://127.0.0.1:{server.server_port}", flush=True)
    server.serve_forever()
