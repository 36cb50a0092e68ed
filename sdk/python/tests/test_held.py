"""The rules of the poll protocol that depend on a moment which a real cluster rarely offers."""
import json
import time

from pawl._held import HeldSteps


def poll(held, *fences, revoked=(), age=0):
    steps = [{"fence": fence, "run": "r", "step": 1, "attempt": 1, "type": "t", "namespace": "n",
              "workflowId": "w", "idempotencyKey": "k"} for fence in fences]
    answer = {"steps": steps, "revoked": revoked, "leaseMs": 600_000}
    return held.polled(answer, time.monotonic() - age)


def outcomes(held):
    return [json.loads(job.report)["outcome"] for job in held.take_reports()]


def test_a_step_that_is_sent_again_runs_once():
    held = HeldSteps(lambda: None)
    (job,) = poll(held, "a", "a")
    assert held.begin(job)
    assert poll(held, "a") == []
    assert held.next_poll() == (1, ["a"])
    held.finish(job, b"{}")
    held.reported(held.take_reports(), [])
    assert poll(held, "a") == []
    assert held.next_poll() == (2, [])


def test_no_step_starts_after_the_lease():
    held = HeldSteps(lambda: None)
    late, renewed = poll(held, "a", "b", age=601)
    assert not held.begin(late)
    assert outcomes(held) == ["returned"]
    poll(held)
    assert held.begin(renewed)


def test_a_revoked_step_is_held_only_while_its_handler_runs():
    held = HeldSteps(lambda: None)
    running, queued = poll(held, "a", "b")
    held.begin(running)
    poll(held, revoked=["a", "b", "unknown"])
    assert running.step.cancelled
    assert not held.begin(queued)
    assert held.next_poll() == (1, ["a"])
    held.finish(running, b"{}")
    assert held.next_poll() == (2, [])


def test_a_lost_lease_is_logged_once_and_a_late_result_is_reported(caplog):
    held = HeldSteps(lambda: None)
    timed_out, lost = poll(held, "a", "b")
    assert held.begin(timed_out) and held.begin(lost)
    for revoked, count in ((["a"], 0), (["a", "b"], 1), (["a", "b"], 1)):
        poll(held, revoked=revoked, age=601)
        assert caplog.text.count("lost the lease on the step t of the workflow w") == count

    held.finish(timed_out, timed_out.encode_report("failed"))
    lost.has_succeeded = True
    held.finish(lost, lost.encode_report("completed"))
    assert held.next_poll() == (1, ["b"])
    assert outcomes(held) == ["completed"]


def test_leaving_names_every_step_that_may_have_had_an_effect():
    held = HeldSteps(lambda: None)
    running, unacknowledged, queued = poll(held, "a", "b", "c")
    held.begin(running)
    held.begin(unacknowledged)
    held.finish(unacknowledged, b'{"outcome": "completed"}')
    held.drain()
    assert poll(held, "d") == []
    assert not held.begin(queued)
    assert outcomes(held) == ["completed", "returned", "returned"]
    assert held.close() == (1, ["a", "b"])
    assert held.next_poll() is None
