import asyncio
import gc
import multiprocessing
import os
import re
import signal
import threading
from dataclasses import dataclass

import pytest

from pawl import PawlError, Step, StepCancelled, StepError, Worker, WorkflowFailed
from pawl._worker import _Run
from pawl.testing import make_step


@dataclass
class Sum:
    terms: list[int]


def problem_of(workflow):
    with pytest.raises(WorkflowFailed) as failure:
        workflow.result()
    return failure.value.problem


def test_mistakes_are_reported_before_the_worker_starts(monkeypatch):
    monkeypatch.delenv("PAWL_URL", raising=False)
    worker = Worker()
    with pytest.raises(ValueError, match="no handlers"):
        worker.run()
    with pytest.raises(TypeError, match="name the step type"):
        worker.step(lambda step: None)
    with pytest.raises(TypeError, match="one argument"):
        worker.step("a")(lambda: None)
    worker.step("a")(lambda step: None)
    with pytest.raises(ValueError, match="already has a handler"):
        worker.step("a")(lambda step: None)
    with pytest.raises(ValueError, match="set PAWL_URL"):
        worker.run()


def test_a_handler_is_a_plain_function():
    @Worker().step("wait")
    def wait(step):
        step.sleep(step.input)
        return step.attempt

    assert wait(make_step(0, attempt=3)) == 3
    with pytest.raises(StepCancelled):
        wait(make_step(3600, cancelled=True))


def test_typed_input_and_output(client, deploy):
    worker = Worker()

    @worker.step("double")
    async def double(step: Step[Sum]) -> Sum:
        return Sum([2 * term for term in step.input.terms])

    deploy("double")
    with worker:
        assert client.start("double", input=Sum([1, 2**62])).result(Sum) == Sum([2, 2**63])
        problem = problem_of(client.start("double", input={"terms": ["1"]}))
    assert problem["type"].endswith("/validation")
    assert problem["detail"] == "input.terms[0] must be int, not '1'"


@pytest.mark.parametrize(("cause", "level", "has_traceback"), [
    (None, "WARNING", False), (OSError("reset"), "WARNING", True), (None, "DEBUG", True),
])
def test_a_step_error_is_logged_with_a_traceback_only_if_that_helps(
    client, deploy, caplog, cause, level, has_traceback
):
    worker = Worker()

    @worker.step("charge")
    def charge(step):
        raise StepError("declined", status=402) from cause

    deploy("charge")
    with caplog.at_level(level, "pawl"), worker:
        problem_of(client.start("charge"))
    assert "failed in attempt 1" in caplog.text and "declined" in caplog.text
    assert ("Traceback" in caplog.text) == has_traceback


def test_each_bad_result_fails_only_its_own_step(client, deploy):
    nested = []
    for _ in range(200):
        nested = [nested]
    outcomes = {
        "type set": {1}, "lone surrogate": "\ud800", "64 bits": 2**64, "64 levels": nested,
        r"bad \\ud800": ValueError("bad \ud800"), "^3\n": SystemExit(3),
        "status": StepError("odd", status="not a number"),
    }
    worker = Worker()

    @worker.step("bad")
    def bad(step):
        outcome = outcomes.get(step.input["name"], "fine")
        if isinstance(outcome, BaseException):
            raise outcome
        return outcome

    deploy("bad")
    workflows = {name: client.start("bad", input={"name": name}) for name in [*outcomes, "good"]}
    with worker:
        assert workflows.pop("good").result() == "fine"
        for pattern, workflow in workflows.items():
            assert re.search(pattern, problem_of(workflow)["detail"])


def test_coroutines_share_the_callers_loop_and_are_cancelled(client, deploy):
    deploy("wait")
    worker = Worker(drain_timeout=0)

    async def main():
        events = asyncio.Queue()

        @worker.step("wait")
        async def wait(step):
            events.put_nowait(("started", step.attempt))
            try:
                await asyncio.Event().wait()
            except asyncio.CancelledError:
                events.put_nowait(("cancelled", step.cancelled))
                raise

        serving = asyncio.create_task(worker.run_async(handle_signals=False))
        revoked = client.start("wait")
        assert await events.get() == ("started", 1)
        revoked.terminate()
        assert await events.get() == ("cancelled", True)

        client.start("wait")
        assert await events.get() == ("started", 1)
        serving.cancel()
        assert await events.get() == ("cancelled", True)
        with pytest.raises(asyncio.CancelledError):
            await serving

        serving = asyncio.create_task(worker.run_async())
        assert await events.get() == ("started", 1)
        worker.stop()
        await serving

    asyncio.run(main())


def test_signals(client, deploy):
    """A second signal ends the drain, and a forked child does not inherit the handler."""
    deploy("fork")
    worker, exit_codes = Worker(drain_timeout=3600), []

    def child():
        signal.raise_signal(signal.SIGTERM)

    @worker.step("fork")
    def fork(step):
        process = multiprocessing.get_context("fork").Process(target=child)
        process.start()
        process.join()
        exit_codes.append(process.exitcode)
        os.kill(os.getpid(), signal.SIGTERM)
        os.kill(os.getpid(), signal.SIGINT)
        step.sleep(3600)

    client.start("fork")
    worker.run()
    assert exit_codes == [-signal.SIGTERM]
    assert signal.getsignal(signal.SIGTERM) == signal.SIG_DFL


def test_signals_during_the_start_are_counted(client, deploy, monkeypatch):
    deploy("early")
    worker, is_running = Worker(drain_timeout=3600), threading.Event()

    @worker.step("early")
    def early(step):
        is_running.set()
        step.sleep(3600)

    def start_slowly(*arguments):
        run = _Run(*arguments)
        is_running.wait()
        signal.raise_signal(signal.SIGTERM)
        signal.raise_signal(signal.SIGINT)
        return run

    monkeypatch.setattr("pawl._worker._Run", start_slowly)
    client.start("early")
    worker.run()
    assert worker.state == "stopped"


def test_a_rejected_worker_ends_with_the_error(pawl_dev):
    worker = Worker(token="wrong")
    worker.step("a")(lambda step: None)
    with pytest.raises(PawlError, match="UNAUTHENTICATED"):
        worker.run()


def test_nothing_is_kept_of_finished_steps(client, deploy, wait_until):
    deploy("loop", loop={"for": {"in": "${ [range(100)] }"}, "do": [{"step": {"call": "echo"}}]})
    worker = Worker(concurrency=4)
    worker.step("echo")(lambda step: None)
    before = set(threading.enumerate())
    with worker:
        for workflow in [client.start("loop") for _ in range(8)]:
            workflow.result()
        gc.collect()
        assert sum(isinstance(item, Step) and item.type == "echo" for item in gc.get_objects()) < 20
    wait_until(lambda: set(threading.enumerate()) <= before)


def test_functions_run_concurrently(client, deploy):
    deploy("meet")
    worker, barrier = Worker(concurrency=40), threading.Barrier(40)
    worker.step("meet")(lambda step: barrier.wait())
    workflows = [client.start("meet") for _ in range(40)]
    with worker:
        assert sorted(workflow.result() for workflow in workflows) == list(range(40))
