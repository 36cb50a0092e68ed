import asyncio
import concurrent.futures
import multiprocessing
import pickle

import pytest

from pawl import AsyncClient, Client, FeedGap, PawlError, StepError, Worker, WorkflowFailed

HOUR = {"wait": "PT1H"}


@pytest.mark.parametrize(("settings", "message"), [
    ({"url": " , "}, "set PAWL_URL"),
    ({"url": "localhost:7400"}, "http://"),
    ({"url": "pawl://host:1?secret=hidden"}, "http://"),
    ({"url": "http://user:hidden@host"}, "only a host"),
    ({"url": "http://a http://b"}, "commas"),
    ({"token": ""}, "set PAWL_TOKEN"),
    ({"token": "hidden\nHeader: 1"}, "set PAWL_TOKEN"),
])
def test_wrong_settings_are_explained_without_their_secrets(settings, message):
    with pytest.raises(ValueError, match=message) as failure:
        Client(**{"url": "http://127.0.0.1:1", "token": "t"} | settings).count()
    assert "hidden" not in str(failure.value)


def test_wrong_arguments_send_nothing(client, deploy):
    deploy("wait", rest=HOUR)
    for arguments in ({"input": 2**64}, {"input": {1}}, {"idempotency_key": "a\r\nb: c"}):
        with pytest.raises(ValueError):
            client.start("wait", **arguments)
    with pytest.raises(ValueError, match="pathlib.Path"):
        client.deploy("order.yaml")
    with pytest.raises(ValueError, match="empty"):
        client.workflow("")
    with pytest.raises(TypeError, match="dryrun"):
        client.workflow("any").cancel(dryrun=True)
    assert client.count() == 0


def test_start_options_and_results(client, deploy):
    deploy("wait", rest=HOUR)
    deploy("copy", copy={"set": "${ . }"})
    first = client.start("wait", id="one", attributes={"vip": True}, priority=1, version="1.0.0")
    again = client.start("wait", id="one", on_conflict="use-existing")
    assert (first.existing, again.existing, again.run) == (False, True, first.run)
    assert first.show()["priority"] == 1
    assert client.count("vip = true") == 1
    with pytest.raises(PawlError, match="TIMEOUT: workflow 'one' is still waiting"):
        first.result(timeout=0.05)

    ahead = client.start("wait", id="queue")
    queued = [client.start("copy", n, id="queue", on_conflict="queue") for n in (1, 2)]
    ahead.cancel()
    assert [(handle.status, handle.result()) for handle in queued] == [
        ("waiting", 1),
        ("waiting", 2),
    ]

    client.start("wait", id="one", on_conflict="terminate")
    with pytest.raises(WorkflowFailed) as failure:
        first.result()
    assert vars(pickle.loads(pickle.dumps(failure.value))) == vars(failure.value)
    assert client.start("copy", [2**64 - 1, -(2**63)]).result() == [2**64 - 1, -(2**63)]
    receipts = [client.publish("news", id="1", source="/test", ttl=60) for _ in range(2)]
    assert [receipt["duplicate"] for receipt in receipts] == [False, True]


def test_execute(client, deploy):
    deploy("copy", copy={"set": "${ . }"})
    deploy("wait", rest=HOUR)
    deploy("fail", fail={"raise": {"error": {"type": "https://example.com/no", "status": 400}}})
    operations = []

    @client.use
    def record(call):
        operations.append(call.operation)
        yield

    assert client.execute("copy", [1, 2], id="one", type=tuple[int, int]) == (1, 2)
    assert operations == ["execute"]
    assert client.execute("copy", [3], timeout=0.5) == [3]
    assert asyncio.run(AsyncClient().execute("copy", b"a", type=bytes)) == b"a"
    with pytest.raises(WorkflowFailed) as failure:
        client.execute("fail")
    assert failure.value.problem["type"] == "https://example.com/no"
    with pytest.raises(PawlError, match="TIMEOUT: workflow 'slow' is still waiting") as timeout:
        client.execute("wait", id="slow", timeout=1.05)
    assert operations[-1] == "result"
    assert failure.value.outcome == timeout.value.outcome == "accepted"
    with pytest.raises(TypeError, match="on_conflikt"):
        client.execute("copy", on_conflikt="fail")


def test_a_body_beyond_the_gateways_limit_is_rejected(client):
    with pytest.raises(PawlError, match="LIMIT"):
        client.start("any", "x" * (64 << 20))
    with pytest.raises(PawlError, match="LIMIT"):
        asyncio.run(AsyncClient().start("any", "x" * (64 << 20)))


def test_a_namespace_takes_the_definition_and_its_children(pawl_namespace, tmp_path):
    pawl_namespace.deploy("""{"do": [{"a": {"set": {"namespace": "shop"}}}],
        "document": {"dsl": "1.0.3", "title": "a } \\" b", "tags": {"namespace": "other"},
                     "namespace": "shop", "name": "child", "version": "1.0.0"}}""")
    (tmp_path / "parent.yaml").write_text("""
document:
  # namespace: old
  dsl: '1.0.3'
  tags:
    namespace: other
  namespace: 'shop'
  name: parent
  version: '1.0.0'
input:
  schema:
    document:
      type: object
do:
  - data: { set: { namespace: production }, export: { as: '${ . }' } }
  - flow: { run: { workflow: { name: child, namespace: shop, version: '1.0.0' } } }
  - block:
      run:
        workflow:  # the child
          name: child
          namespace: "shop"
          version: '1.0.0'
      output: { as: '${ [.namespace, $context.namespace] }' }
""")
    assert pawl_namespace.deploy(tmp_path / "parent.yaml")["namespace"] == pawl_namespace.name
    assert Client().execute("parent", {}) == ["shop", "production"]


def test_operator_commands(client, deploy):
    tasks = {"first": {"call": "absent"}, "rest": HOUR, "last": {"set": "${ $context }"}}
    deploy("repair", **tasks)
    deploy("repair", "1.1.0", **tasks)
    workflow = client.start("repair", version="1.0.0")
    workflow.cancel(dry_run=True)
    workflow.set(variables={"fixed": True}, reason="a typo", actor="test")
    assert workflow.migrate("1.1.0", repeat=True)["version"] == "1.1.0"
    workflow.skip("first", output={})
    workflow.move("last")
    assert workflow.result() == {"fixed": True}
    assert "'repeat': True" in str(workflow.history())
    assert "a typo" in [event.get("detail") for event in workflow.history()]
    assert workflow.fork("first", id="copy").why()["waits"][0]["reason"] == "no-worker"
    workflow.delete()
    assert [found["workflowId"] for found in client.search()] == ["copy"]
    assert client.request("POST", "limits/absent/pause")["paused"]
    assert client.request("GET", "/v1/whoami")["name"]


def test_incidents(client, deploy):
    deploy("stuck", guard={"try": [{"step": {"call": "fail"}}],
                           "catch": {"errors": {"with": {"type": "timeout"}}},
                           "metadata": {"pawl": {"onFault": "pause"}}})
    worker = Worker()

    @worker.step("fail")
    def fail(step):
        raise StepError("broken")

    with worker, pytest.raises(PawlError, match="INCIDENT_OPEN"):
        client.start("stuck", id="one").result()
    assert [cause["workflowId"] for cause in client.incidents()] == ["one"]
    with pytest.raises(PawlError, match="TIMEOUT"):
        client.workflow("one").result(timeout=0, wait_through_incidents=True)
    client.workflow("one").give_up()
    with pytest.raises(WorkflowFailed, match="broken"):
        client.workflow("one").result()


def test_the_feed_reports_a_gap_and_continues(client, deploy):
    deploy("instant", done={"set": {"done": True}})
    client.start("instant", id="read")
    feed = client.events(types=["workflow-completed"])
    assert next(feed)["workflowId"] == "read"
    client.start("instant", id="deleted").delete()
    client.start("instant", id="kept")
    resumed = client.events(types=["workflow-completed"], after=feed.cursor)
    with pytest.raises(FeedGap):
        next(resumed)
    assert next(resumed)["workflowId"] == "kept"
    assert next(client.events(types=["workflow-completed"]))["workflowId"] == "read"


def test_one_client_serves_threads_and_forked_children(client, deploy):
    deploy("copy", copy={"set": "${ . }"})

    def use(name):
        for number in range(20):
            assert client.start("copy", [name, number]).result() == [name, number]

    use("parent")
    children = [multiprocessing.get_context("fork").Process(target=use, args=(i,)) for i in (1, 2)]
    for child in children:
        child.start()
    with concurrent.futures.ThreadPoolExecutor() as threads:
        list(threads.map(use, "abc"))
    for child in children:
        child.join()
        assert child.exitcode == 0


def test_a_cancelled_call_does_not_answer_the_next_one(client, deploy):
    deploy("wait", rest=HOUR)
    shared = AsyncClient()

    async def main(name):
        workflow = await shared.start("wait", id=name)
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(workflow.result(), 0.05)
        await workflow.terminate()
        assert (await workflow.show())["workflowId"] == name

    asyncio.run(main("one"))
    asyncio.run(main("another loop"))


def test_a_timeout_states_what_the_run_is_waiting_for(client, deploy, monkeypatch):
    monkeypatch.setattr("pawl._client._EXPLAINED_TIMEOUT_MIN", 0)
    monkeypatch.setattr("pawl._client._EXPLANATION_TIMEOUT", 60)
    branches = [{f"b{i}": {"call": f"unserved{i}"}} for i in range(5)]
    deploy("stuck", all={"fork": {"branches": branches}},
           ask={"listen": {"to": {"one": {"with": {"type": "ask"}}}}}, reply={"call": "pawl.reply"})
    with pytest.raises(PawlError, match=r"TIMEOUT: .* serves 'unserved0'.*; and 2 more$"):
        client.execute("stuck", id="stuck", timeout=0)
    with pytest.raises(PawlError, match=r"TIMEOUT: .* no reply .* serves 'unserved0'"):
        client.workflow("stuck").signal_and_wait("ask", timeout=0)


@pytest.mark.parametrize(("timeout", "expected"), [(0.1, []), (2, [0.25])])
def test_only_a_long_wait_asks_why_and_only_briefly(monkeypatch, timeout, expected):
    client, limits = Client(url="http://a.invalid,http://b.invalid", token="t"), []

    def send(request, attempt):
        if not request.path.endswith("/why"):
            return {"status": "running", "run": "r"}
        limits.append(attempt.timeout)
        raise PawlError("no answer", code="TIMEOUT", retryable=True)

    monkeypatch.setattr(client._open(), "send", send)
    with pytest.raises(PawlError, match=rf"TIMEOUT: .* still running after {timeout} s$"):
        client.workflow("stuck").result(timeout=timeout)
    assert limits == expected
