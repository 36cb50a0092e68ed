"""What a background job needs. The conformance suite has the rules that all SDKs share."""
import asyncio
import contextlib
import datetime
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

import pawl
from pawl._function import orphans
from pawl.testing import Sandbox

POST = {"method": "post", "path": "/orders"}


def in_doubt(_input):
    raise pawl.StepError("lost", status=503, effect="unknown")


@pytest.mark.parametrize(("step", "input", "is_listed", "is_excepted"), [
    (pawl.step("work"), None, False, False),
    (pawl.step("work"), None, True, False),
    (pawl.step("work", at_most_once=True), None, False, True),
    (pawl.step("work", at_most_once=True), None, True, True),
    (pawl.step("work", compensate="undo"), None, True, True),
    (pawl.step("work", commit="workflow"), None, True, True),
    (pawl.step("api.shop"), POST, False, True),
    (pawl.step("api.shop"), POST, True, True),
    (pawl.step("api.shop"), {"operation": "create"}, False, True),
    (pawl.step("api.shop", arguments={"method": "${ .method }", "path": "/"}), POST, True, True),
    (pawl.step("api.shop"), POST | {"repeatable": True}, False, False),
    (pawl.step("api.shop"), POST | {"method": "PUT"}, False, False),
    (pawl.step("api.shop", harmless=True), POST, False, False),
    (pawl.step("api.shop"), "for a worker", False, False),
])
def test_a_job_may_fail_unless_the_effect_matters(step, input, is_listed, is_excepted):
    @pawl.function("job", "1.0.0", may_fail=True, calls=[step] * is_listed)
    async def job(ctx, _):
        await step(input)

    with Sandbox(job, mocks={step: in_doubt}) as box:
        run = box.start(job)
        box.skip(3600)
        (listed,) = box._ask("show", workflowId=run.id)["unknownSteps"]
        assert (run.status, listed.get("note")) == (
            ("paused", None) if is_excepted else ("faulted", "harmless"))


def test_a_step_that_succeeds_after_the_cancel_of_its_job_is_a_note(client, wait_until):
    started = []

    def work(step):
        started.append(1)
        return wait_until(step._cancellation.is_set)  # The handler itself has not looked.

    @pawl.function("job", "1.0.0", may_fail=True)
    async def job(ctx, _):
        await ctx.step("work", work)

    with pawl.Worker(workflows=[job]):
        handle = client.start(job, None)
        wait_until(lambda: started)
        handle.cancel()
        wait_until(lambda: handle.show()["status"] == "cancelled")

    (listed,) = handle.show()["unknownSteps"]  # The worker has reported before it stopped.
    assert (listed["lateReport"]["effect"], listed["note"]) == ("done", "harmless")


@pytest.mark.parametrize("is_async", [False, True])
def test_an_inline_step_that_stops_at_its_cancel_has_not_happened(client, wait_until, is_async):
    started, stopped = [], []

    def sleep(step):
        started.append(1)
        with contextlib.suppress(pawl.StepCancelled):
            step.sleep(3600)
        stopped.append(1)

    async def wait():
        started.append(1)
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.Event().wait()
        stopped.append(1)

    @pawl.function("job", "1.0.0", may_fail=True)
    async def job(ctx, _):
        await ctx.step("work", wait if is_async else sleep)

    with pawl.Worker(workflows=[job]):
        handle = client.start(job, None)
        wait_until(lambda: started)
        handle.cancel()
        wait_until(lambda: stopped)

    (listed,) = handle.show()["unknownSteps"]
    assert listed.get("lateReport", {}).get("effect") != "done"


def test_a_mistyped_input_fails_a_job_and_frees_its_slot(client, wait_until):
    @pawl.function("job", "1.0.0", may_fail=True,
                   run_limit=pawl.RunLimit(running=1))
    async def job(ctx, pages: int):
        await ctx.sleep(3600)

    with pawl.Worker(workflows=[job]):
        mistyped, following = client.start("job", "seven"), client.start(job, 7)
        with pytest.raises(pawl.WorkflowFailed, match="the input is invalid") as caught:
            mistyped.result()
        assert caught.value.problem["status"] == 400
        wait_until(lambda: following.why()["waits"][0]["reason"] == "timer")
        assert mistyped.cancel()["status"] == "cancelled"

    with Sandbox(job) as box, pytest.raises(pawl.WorkflowFailed, match="the input is invalid"):
        box.start(job, "seven").result()  # The sandbox also replays the run.


def test_set_corrects_a_mistyped_input(client, wait_until):
    @pawl.function("job", "1.0.0")
    async def job(ctx, pages: dict[str, int]):
        return pages

    with pawl.Worker(workflows=[job]):
        handle = client.start("job", {"first": 1, "last": "7"})
        wait_until(lambda: handle.show()["status"] == "paused")
        handle.set(input={"last": 7})
        handle.retry()
        assert handle.result() == {"first": 1, "last": 7}


def test_a_changed_input_type_pauses_an_open_job(client, wait_until):
    go = pawl.signal("go", int)

    def serving(input_type):
        async def job(ctx, pages: input_type):
            await go()
        declared = pawl.function("job", "1.0.0", may_fail=True)(job)
        return pawl.Worker(workflows=[declared])

    with serving(str):
        handle = client.start("job", "seven")
        handle.state(fresh=True)
    with serving(int):
        handle.signal(go, 1)
        with pytest.raises(pawl.PawlError, match="correct the function's type") as caught:
            handle.result()
        assert caught.value.code == "INCIDENT_OPEN"


def test_a_cancelled_run_keeps_its_slot_while_it_waits_for_a_handler(client, wait_until):
    started, may_stop = [], threading.Event()

    def convert():
        started.append(1)
        may_stop.wait(60)

    @pawl.function("job", "1.0.0", may_fail=True,
                   run_limit=pawl.RunLimit(running=1))
    async def job(ctx, _):
        await ctx.step("convert", convert, wait_for_stop=60)

    with pawl.Worker(workflows=[job]):
        first, second = client.start(job, None), client.start(job, None)
        wait_until(lambda: started)
        first.cancel()
        first.state(fresh=True)
        assert second.why()["waits"][0]["reason"] == "run-limit"

        may_stop.set()
        second.result()


def test_a_handle_spares_the_other_starts_of_its_id(client, wait_until):
    @pawl.function("job", "1.0.0")
    async def job(ctx, rounds: int):
        if rounds:
            ctx.continue_with(rounds - 1)
        await ctx.sleep(3600)

    with pawl.Worker(workflows=[job]):
        first = client.start(job, 2, id="team")
        wait_until(lambda: first.show()["input"] == 0)
        second, third = (client.start(job, 0, id="team", on_conflict="queue") for _ in range(2))

        assert third.cancel()["run"] == third.run
        assert {third.show()["status"], third.why()["status"]} == {"cancelled"}
        assert third.history()[-1]["event"] == "workflow-cancelled"
        third.delete()

        assert first.terminate()["run"] not in (first.run, second.run)
        with pytest.raises(pawl.PawlError) as caught:
            first.cancel()
        assert caught.value.reason == "run-finished"
        with pytest.raises(pawl.PawlError) as caught:
            first.signal("note")
        assert caught.value.reason == "run-finished"
        assert first.state(fresh=True) is None
        assert second.signal("note")["run"] == second.run
        assert client.workflow("team").terminate()["run"] == second.run


def test_a_function_sleeps_until_a_time():
    end = datetime.datetime(2026, 1, 3, 1, tzinfo=datetime.timezone(datetime.timedelta(hours=1)))

    @pawl.function("pause", "1.0.0")
    async def pause(ctx, _):
        later = ctx.sleep_until(end)
        await ctx.sleep(3600)
        await later
        await ctx.sleep_until(end - datetime.timedelta(days=9))
        with pytest.raises(TypeError, match="with a time zone"):
            ctx.sleep_until(end.replace(tzinfo=None))

    with Sandbox(pause) as box:
        box.start(pause).result()
        assert box.elapsed == datetime.timedelta(days=2)


def test_an_update_awaits_an_approval_in_the_sandbox():
    refund, approve = pawl.update("refund", str, bool), pawl.human("approve", bool)

    @pawl.function("chat", "1.0.0")
    async def chat(ctx, _):
        async def ask(title):
            return (await approve(title, groups=["support"])).value

        ctx.on(refund, ask)
        await ctx.until(lambda: False)

    with Sandbox(chat) as box:
        run = box.start(chat)
        first, second = run.start_update(refund, "first"), run.start_update(refund, "second")
        assert [task["arguments"]["title"] for task in box.tasks] == ["first", "second"]
        box.decide(True, task=box.tasks[0])
        box.decide(False)
        assert (first(), second()) == (True, False)


def test_a_signal_waits_for_room_in_the_mailbox(client, wait_until, monkeypatch):
    item = pawl.signal("item", int)

    @pawl.function("flow", "1.0.0")
    async def flow(ctx, count: int) -> int:
        return len({await item() for _ in range(count)})

    with pawl.Worker(workflows=[flow]):
        handle = client.start(flow, 257)
    with ThreadPoolExecutor(16) as threads:
        list(threads.map(lambda number: handle.signal(item, number), range(256)))
    for number in range(64):  # The signals behind those can have no more types.
        handle.signal(pawl.signal(f"other{number}", int), 0)

    # The worker starts during the first pause of the signal, however slow the machine is.
    worker, failed = pawl.Worker(workflows=[flow]), pawl._retries.Retries.failed

    def start_worker(retries, attempt, error):
        delay = failed(retries, attempt, error)
        if error.reason == "mailbox-full":
            worker.__enter__()
            handle.state(fresh=True)
        return delay

    monkeypatch.setattr(pawl._retries.Retries, "failed", start_worker)
    handle.signal(item, 256)
    assert handle.result() == 257
    worker.__exit__(None, None, None)


def sleeper(name, version, **options):
    async def body(ctx, _):
        await ctx.sleep(86400)
    return pawl.function(name, version, **options)(body)


def test_a_release_says_what_it_orphans(client, deploy, wait_until, monkeypatch, caplog):
    nightly = pawl.Schedule(cron="0 2 1 1 *")
    old = [sleeper("trial", "1.0.0+a"), sleeper("report", "1.0.0", schedule=nightly),
           sleeper("paused", "1.0.0", schedule=nightly), sleeper("unused", "1.0.0")]
    split = sleeper("split", "1.0.0", schedule=nightly)
    deploy("yaml")
    client.start("yaml")

    def listed():
        return {(each["definition"], each["openRuns"], each["schedules"])
                for each in client.request("GET", "orphans")["orphans"]}

    # Each check of the new worker waits for the test, and the next pause shows its end.
    checks, fetch = [], orphans._fetch

    def gated_fetch(connect):
        checks.append("waiting")
        wait_until(lambda: checks[-1] == "open")
        return fetch(connect)

    def check():
        count = len(wait_until(lambda: checks))
        checks[-1] = "open"
        wait_until(lambda: len(checks) > count)
        return [each.message for each in caplog.records if "no worker serves" in each.message]

    monkeypatch.setattr(orphans, "PAUSES", ())
    old_worker, split_worker = pawl.Worker(workflows=old), pawl.Worker(workflows=[split])
    with split_worker:
        old_worker.__enter__()
        client.start(old[0], None)
        client.request("POST", "schedules/paused/pause")
        wait_until(lambda: old_worker.state == split_worker.state == "serving")

        monkeypatch.setattr(orphans, "PAUSES", (0,) * 6)
        monkeypatch.setattr(orphans, "_fetch", gated_fetch)
        new_worker = pawl.Worker(workflows=[sleeper("trial", "1.1.0")]).__enter__()
        assert check() == check() == []  # a rolling restart
        monkeypatch.setattr(orphans, "PAUSES", ())

    old_worker.__exit__(None, None, None)
    assert listed() == {("trial", 1, 0), ("report", 0, 1), ("split", 0, 1)}
    assert check() == []

    with pawl.Worker(workflows=[split]) as restarted:
        wait_until(lambda: restarted.state == "serving")
        assert [each.partition(";")[0] for each in check()] == [
            "no worker serves report 1.0.0, which has 1 active schedule",
            "no worker serves trial 1.0.0+a, which has 1 open run"]
        assert len(check()) == 2
    checks[-1] = "open"
    new_worker.__exit__(None, None, None)


def test_a_client_needs_its_settings_only_for_a_call(monkeypatch):
    monkeypatch.delenv("PAWL_URL", raising=False)
    client = pawl.Client()
    with pytest.raises(ValueError, match="set PAWL_URL"):
        client.start("job")


def test_why_asks_nothing_about_a_harmless_step(client, wait_until):
    @pawl.function("quote", "1.0.0")
    async def quote(ctx, harmless: bool):
        await ctx.step("ask", lambda: in_doubt(None), harmless=harmless, retries=0)

    def why(harmless):
        handle = client.start(quote, harmless)
        wait_until(lambda: handle.show()["status"] == "paused")
        (wait,) = handle.why()["waits"]
        return wait.get("harmless"), wait["choices"][0]["operation"], "settle" in wait["message"]

    with pawl.Worker(workflows=[quote]):
        assert why(True) == (True, "retry", False)
        assert why(False)[0] is None
