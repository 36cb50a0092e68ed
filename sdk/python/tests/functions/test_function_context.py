"""Attempt timeouts, accepted arguments, fresh reads, baggage and errors' data, on a cluster."""
import datetime
import decimal
import threading
import time
from typing import Any

import pytest

import pawl
from pawl._baggage import read_baggage
from pawl._problems import problem
from pawl.testing import Sandbox, make_step, replay_open_runs

go, ask = pawl.signal("go"), pawl.update("ask")
BAGGAGE = {"tenant": "acme", "user": " Zoë, a=b;c+100% ", "empty": ""}


@pytest.mark.parametrize("kind", ["declared", "call", "inline"])
def test_an_attempt_that_hangs_is_retried(client: pawl.Client, kind: str) -> None:
    def hang(step: pawl.Step[Any]) -> None:
        step.sleep(600)

    options: Any = {"attempt_timeout": 0.05, "retry": pawl.Retry(retries=1, delay=0.01)}
    declared = pawl.step("hang", **options)(hang)

    @pawl.function("flow", "1.0.0", calls=[declared] if kind == "call" else [])
    async def flow(ctx: pawl.Context, _: None) -> Any:
        try:
            await (ctx.step("hang", hang, **options) if kind == "inline" else declared(None))
        except pawl.StepFailed as error:
            return [error.type, error.status]

    with pawl.Worker(workflows=[flow], steps=[declared]):
        handle = client.start(flow, None)
        assert handle.result() == ["timeout", 408]
    assert sum(each["event"] == "step-dispatched" and "hang" in each["task"]
               for each in handle.history()) == 2


def test_the_wait_for_a_worker_is_no_part_of_an_attempt(client: pawl.Client) -> None:
    @pawl.function("flow", "1.0.0")
    async def flow(ctx: pawl.Context, _: None) -> None:
        await pawl.step("unserved", attempt_timeout=0.001, retries=0)(None)

    with pawl.Worker(workflows=[flow]):
        handle = client.start(flow, None)
        handle.state(fresh=True)
        time.sleep(0.2)
        assert [wait["reason"] for wait in handle.why()["waits"]] == ["no-worker"]


def test_an_attempt_timeout_that_cannot_apply_is_rejected() -> None:
    with pytest.raises(ValueError, match="must be positive"):
        pawl.step("work", attempt_timeout=0)
    with pytest.raises(ValueError, match="the compensation"):
        pawl.step("work", compensate=pawl.step("undo", attempt_timeout=1))


def test_an_operator_accepts_exactly_the_reported_arguments(client: pawl.Client) -> None:
    subject, sent = "Helo", []

    @pawl.function("flow", "1.0.0")
    async def flow(ctx: pawl.Context, _: None) -> None:
        for to in range(3):
            await ctx.step("mail", lambda step: sent.append(step.input["subject"]),
                           input={"to": to, "subject": subject})
        ctx.on(ask, lambda: None)
        await go()

    with pawl.Worker(workflows=[flow], cache_size=0):
        handle = client.start(flow, None)
        handle.update(ask, None)

        for subject in ("Hello", "Hi"):
            handle.signal("ask")
            message = f'the field subject is now "{subject}", but was "Helo"; 3 operations differ'
            with pytest.raises(pawl.PawlError, match=message):
                handle.result()
            with pytest.raises(pawl.WorkflowCodeError, match=message):
                replay_open_runs(client, flow)

            handle.retry(accept_arguments=True)
            handle.update(ask, None)
            assert replay_open_runs(client, flow) == 1
    assert sent == ["Helo"] * 3


def test_more_changes_than_one_incident_holds_are_accepted_in_parts() -> None:
    value, mail = 1, pawl.step("mail")

    @pawl.function("flow", "1.0.0")
    async def flow(ctx: pawl.Context, _: None) -> None:
        for _ in range(70):
            await mail({"é" * 100 + str(i): value for i in range(3)})
        await (ctx.sleep(1) if value == 2 else go())

    with Sandbox(flow, mocks={mail: len}) as box:
        run, value = box.start(flow), 2
        with pytest.raises(pawl.WorkflowCodeError, match=r"but was 1; later, .* issues sleep"):
            run.signal(go)
        with pytest.raises(pawl.PawlError) as caught:
            run.retry(accept_arguments=True)
        assert caught.value.reason == "no-changed-arguments"

        value = 3
        with pytest.raises(pawl.WorkflowCodeError, match="; 64 operations differ"):
            run.retry()
        with pytest.raises(pawl.WorkflowCodeError, match="; 6 operations differ"):
            run.retry(accept_arguments=True)
        run.retry(accept_arguments=True)
        assert (run.status, len(box.calls)) == ("completed", 70)


def test_a_fresh_read_waits_for_signals_but_not_for_steps(client: pawl.Client) -> None:
    proceed = threading.Event()

    @pawl.function("flow", "1.0.0")
    async def flow(ctx: pawl.Context, _: None) -> None:
        seen: list[int] = []
        ctx.on(go, seen.append)
        ctx.expose(lambda: len(seen))
        await ctx.step("long", proceed.wait)

    client.deploy(flow.definition(client.namespace))
    handle = client.start(flow, None)
    with pytest.raises(pawl.PawlError) as caught:
        handle.state(fresh=True, timeout=0.1)
    assert (caught.value.code, caught.value.reason) == ("TIMEOUT", "no-worker")

    with pawl.Worker(workflows=[flow]):
        try:
            for count in range(1, 20):
                handle.signal(go)
                assert handle.state(int, fresh=True) == count
        finally:
            proceed.set()


def test_baggage_reaches_functions_children_and_steps(client: pawl.Client) -> None:
    @pawl.function("flow", "1.0.0")
    async def flow(ctx: pawl.Context, is_parent: bool) -> Any:
        ctx.on(ask, lambda: None)
        of_step = await ctx.step("read", lambda step: dict(step.baggage))
        own = [ctx.parent_id, dict(ctx.baggage), of_step]
        return own + await pawl.child("flow")(False) if is_parent else own

    options: Any = {"definition": flow, "input": True, "baggage": BAGGAGE}
    with pawl.Worker(workflows=[flow], cache_size=0):
        client.start(id="a", **options)
        client.workflow("b").signal_with_start("ask", **options)
        client.workflow("c").update_with_start(ask, None, **options)
        for id in "abc":
            assert client.workflow(id).result() == [None, BAGGAGE, BAGGAGE, id, BAGGAGE, BAGGAGE]
        assert client.execute(flow, False) == [None, {}, {}]

    with Sandbox(flow) as box:
        assert box.start(flow, False, baggage=BAGGAGE).result() == [None, BAGGAGE, BAGGAGE]
    assert make_step(None, baggage=BAGGAGE).baggage == BAGGAGE
    assert read_baggage("a = 1=2 ;p=3, b=%ff") == {"a": "1=2", "b": "\ufffd"}

    with pytest.raises(pawl.PawlError, match=r"INVALID.*baggage"):
        client.start(flow, False, baggage={"a": "x" * 2047})
    for malformed in ({"a,b": "1"}, {"a": 1}):
        with pytest.raises(ValueError, match="baggage"):
            client.start(flow, False, baggage=malformed)


@pytest.mark.parametrize(("error", "data", "is_omitted"), [
    (pawl.StepError("no", data={"due": decimal.Decimal("1.50")}), {"due": "1.50"}, False),
    (pawl.StepError("no", data=0), 0, False),
    (pawl.StepError("no", data="x" * 16384), None, True),
    (pawl.StepError("no", data=object()), None, True),
    (RuntimeError("no"), None, False),
])
def test_an_error_carries_its_data_and_its_message(
    client: pawl.Client, error: Exception, data: Any, is_omitted: bool
) -> None:
    def fail() -> None:
        raise error

    @pawl.function("flow", "1.0.0", fail_on=[pawl.StepFailed])
    async def flow(ctx: pawl.Context, _: None) -> None:
        def reject(failed: pawl.StepFailed) -> None:
            raise pawl.Rejected(failed.message, data=failed.data)

        try:
            await ctx.step("fail", fail, retries=0)
        except pawl.StepFailed as failed:
            ctx.on(ask, lambda _, cause=failed: reject(cause))
            await go()
            raise

    with pawl.Worker(workflows=[flow]):
        handle = client.start(flow, None)
        with pytest.raises(pawl.Rejected) as rejected:
            handle.update(ask, None)
        handle.signal(go)
        with pytest.raises(pawl.WorkflowFailed) as ended:
            handle.result()

    assert (rejected.value.detail, rejected.value.data) == ("no", data)
    assert (ended.value.message, ended.value.data) == ("no", data)
    assert ended.value.problem.get("dataOmitted", False) == is_omitted
    assert ("Traceback" in ended.value.problem["detail"]) == isinstance(error, RuntimeError)


def test_the_data_of_a_subclass_stays_its_own() -> None:
    class Declined(pawl.StepError):
        def __init__(self) -> None:
            self.data = "a card number"
            super().__init__("no")

    assert Declined().data == "a card number" and "data" not in problem(Declined())


def test_a_signal_beyond_the_mailbox_can_be_repeated(client: pawl.Client) -> None:
    item = pawl.signal("item")

    @pawl.function("flow", "1.0.0")
    async def flow(ctx: pawl.Context, count: int) -> list[Any]:
        return [await item() for _ in range(count)]

    with pawl.Worker(workflows=[flow]):
        handle = client.start(flow, 257)
    for number in range(256):
        handle.signal(item, number)
    for number in range(64):  # The signals behind those can have no more types.
        handle.signal(pawl.signal(f"other{number}"), 0)

    with pytest.raises(pawl.PawlError, match="send it again later") as rejected:
        handle.signal(item, 256, idempotency_key="last")
    error = rejected.value
    assert (error.code, error.reason, error.outcome) == ("QUOTA", "mailbox-full", "none")

    with pawl.Worker(workflows=[flow]):
        handle.state(fresh=True)
        handle.signal(item, 256, idempotency_key="last")
        assert handle.result() == list(range(257))


def test_a_sandbox_delays_a_start() -> None:
    @pawl.function("flow", "1.0.0")
    async def flow(ctx: pawl.Context, _input: None) -> str:
        return ctx.now.isoformat()

    with Sandbox(flow) as box:
        at = box.now + datetime.timedelta(days=2)
        local = at.astimezone(datetime.timezone(datetime.timedelta(hours=5)))
        assert box.start(flow, start_at=local).result() == at.isoformat()
        with pytest.raises(TypeError, match="time zone"):
            box.start(flow, start_at=at.replace(tzinfo=None))
