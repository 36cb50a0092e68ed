"""`sensitive` in models, MCP, programs and files. The same step without it is the control."""

import json
from typing import Any

import pytest
from cluster import Test
from connector import Shop, only
from model_provider import ModelProvider, failure, text
from named_services import call, connect, history, serve
from stored_files import StoredFiles

pytestmark = pytest.mark.shared

CUSTOMER = {"plan": "gold", "card": "VISA-42"}


def outcome(shop: Shop, task: dict[str, Any], program: str) -> Any:
    """Returns the output or the error of the task as a sensitive one."""
    key = "run" if "run" in task else "with"
    for is_sensitive in (False, True):
        arguments = {**task[key], "sensitive": is_sensitive}
        answer = shop.run(only({**task, key: arguments, "output": {"as": program}})).json
        assert ("VISA" in history(shop)) != is_sensitive, answer

    assert "VISA" not in shop.connector.log()
    return answer


def case_a_model(test: Test) -> None:
    with ModelProvider() as provider:
        shop = Shop(test, {}, "--resources", provider.resources(test.path("r.yaml")), types=())
        ask: Any = {
            "call": "model.small",
            "with": {"messages": [{"role": "user", "content": "Hi"}]},
        }

        provider.script(*[text(json.dumps(CUSTOMER))] * 2, *[failure(400, "VISA-42")] * 2)
        assert outcome(shop, ask, ".text | fromjson.plan") == "gold"
        assert outcome(shop, ask, ".text")["status"] == 400

        provider.script(*[text("VISA-42")] * 4)
        ask["with"]["schema"] = {"type": "object"}
        assert outcome(shop, ask, ".value")["type"].endswith("validation")

        for value, cause in ((True, "needs an 'output.as'"), ("yes", "true or false")):
            ask["with"]["sensitive"] = value
            assert cause in shop.error(only(ask))["detail"]
        assert len(provider.requests) == 8


def case_a_tool(test: Test) -> None:
    def respond(asked: Any) -> Any:
        result = {"content": [], "structuredContent": CUSTOMER, "isError": asked.path == "/bad"}
        return 200, {}, {"jsonrpc": "2.0", "id": json.loads(asked.body)["id"], "result": result}

    def call(path: str) -> Any:
        arguments = {
            "method": "tools/call",
            "parameters": {"name": "find"},
            "protocolVersion": "2026-07-28",
            "transport": {"http": {"endpoint": stub.at(path)}},
        }
        return outcome(shop, {"call": "mcp", "with": arguments}, ".structuredContent.plan")

    stub, shop = serve(test, {"*": respond}), Shop(test, {}, "--allow", "127.0.0.1", types=("mcp",))
    assert call("/good") == "gold"
    assert "is 'sensitive'" in call("/bad")["detail"]


def case_a_program_and_a_file(test: Test) -> None:
    def shell(command: str, program: str = "fromjson.plan") -> Any:
        return outcome(shop, {"run": {"shell": {"command": command}}}, program)

    files = StoredFiles(test)
    shop = Shop(test, {}, "--allow", "127.0.0.1", types=("shell", "pawl.file.read"))
    assert shell(f"echo '{json.dumps(CUSTOMER)}'") == "gold"
    assert shell("echo VISA-42", "error")["type"].endswith("expression")
    assert shell("echo VISA-42 >&2; exit 3")["detail"].startswith("exit code 3; ")
    problem = json.dumps({"status": 402, "title": "VISA-42", "detail": "VISA-42"})
    assert shell(f"echo '{problem}'; exit 1")["status"] == 402

    file = files.put("customer.json", json.dumps(CUSTOMER).encode())
    read = {"call": "pawl.file.read", "with": {"file": file, "format": "json"}}
    assert outcome(shop, read, ".plan") == "gold"
    assert outcome(shop, read, "error(.card)")["type"].endswith("expression")


@pytest.mark.parametrize(
    "task",
    [
        "run: { shell: { command: ls }, await: false, sensitive: true }",
        "run: { container: { image: a }, await: false, sensitive: true }",
        "call: pawl.file.rows, with: { file: '${ . }', sensitive: true }",
        "call: pawl.file.write, with: { name: a, text: b, sensitive: true }",
        "call: a2a, with: { method: tasks/list, sensitive: true }",
    ],
)
def case_other_steps_reject_the_argument(test: Test, task: str) -> None:
    head = "document: { dsl: 1.0.3, namespace: default, name: a, version: 1.0.0 }"
    linted = test.pawl("def", "lint", test.write("a.yaml", f"{head}\ndo: [ a: {{ {task} }} ]"))
    assert linted.code != 0 and "'sensitive'" in linted.out + linted.err


def case_a_resource_of_its_own_reads_the_code_of_a_rejection(test: Test) -> None:
    stub = serve(test, {"*": lambda _: (402, {}, {"code": "declined", "name": "Ada Private"})})
    classify = "select(.status == 402) | { success: true }"
    shop = connect(test, {"billing": {"url": stub.at("")},
                          "checks": {"url": stub.at(""), "classify": classify}})

    def charge(resource: str) -> Any:
        [task] = call(resource, "post", "/charges", sensitive=True)
        return only(task["only"] | {"output": {"as": "{ code }"}})

    error = shop.error(charge("billing"))
    assert (error["status"], error.get("data")) == (402, None)
    assert shop.result(charge("checks")) == {"code": "declined"}
    assert "Private" not in history(shop)
