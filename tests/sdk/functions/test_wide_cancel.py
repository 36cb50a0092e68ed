"""The largest log entry of a function reaches every node, and is read again after a crash."""

import sys
from urllib.parse import urlencode

import pytest
from cluster import wait_until
from code_programs import Programs

CALLBACKS, CHILDREN = 500, 1024  # together, their end takes more than 4,096 writes
WORKER = f"""
import asyncio
import pawl

@pawl.step("ask", timeout=3600, attempt_timeout=3000)
def ask(step):
    step.save(1)
    step.detach()
    print("detached", flush=True)

@pawl.function("wide", "1.0.0")
async def wide(ctx, _):
    child = pawl.child("idle")
    await asyncio.gather(*(ask(f"{{n:600}}") for n in range({CALLBACKS})),
                         *(child(n) for n in range({CHILDREN})))

pawl.Worker(workflows=[wide], steps=[ask], concurrency=64).run()
"""


@pytest.mark.slow
def test_three_nodes_end_the_widest_function(test):
    cluster = test.cluster(3, worker_lease="60s").form()
    programs = Programs(test)
    document = {"dsl": "1.0.3", "namespace": test.namespace, "name": "idle", "version": "1.0.0"}
    programs.post("definitions", document=document, do=[{"rest": {"wait": "P1D"}}])
    script = test.write("wide.py", WORKER)
    worker = test.spawn("worker", [sys.executable, script], programs.environment)
    wait_until("the function", lambda: "version" in programs.get("definitions/wide"))

    def count_children():
        query = urlencode({"q": "definition = idle and status = waiting"})
        return programs.get(f"workflow-count?{query}")["count"]

    programs.post("workflows", definition="wide", workflowId="w")
    wait_until("the children", lambda: count_children() == CHILDREN, 180)
    wait_until("the callbacks", lambda: worker.log().count("detached") == CALLBACKS, 180)
    programs.post("workflows/w/terminate")

    for node in cluster.nodes:
        node.kill()
    cluster.start()
    wait_until("the end of the children", lambda: count_children() == 0, 180)
    assert programs.get("workflows/w")["status"] == "terminated"
    cluster.wait_level()
