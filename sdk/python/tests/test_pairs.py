"""Which steps hold back a poll. tests/sdk/test_pairs.py has the requests."""
import time

import pytest

from pawl import _pairs
from pawl._held import HeldSteps, Job

STEP = {"run": "r", "step": 1, "type": "t", "attempt": 1, "idempotencyKey": "k", "namespace": "n",
        "workflowId": "w"}


def receive(held: HeldSteps, fence: str) -> Job:
    held.next_poll()
    answer = {"steps": [STEP | {"fence": fence}], "revoked": [], "leaseMs": 600_000}
    (job,) = held.polled(answer, time.monotonic())
    held.expect_report(job)
    return job


def is_paired(held: HeldSteps, seconds: float = 0) -> bool:
    job = receive(held, "f")
    job.received_at -= seconds
    held.finish(job, b"{}")

    paired = held.take_expected()
    held.reported([paired] if paired else held.take_reports(), [])
    return paired is job


def test_only_a_lone_step_after_quick_ones_is_paired(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_pairs, "QUICK_STEP_SECONDS", 600)
    held = HeldSteps(lambda: None)
    for _ in range(2):
        assert [is_paired(held) for _ in range(9)] == [False] * 8 + [True]
        is_paired(held, seconds=601)


def test_a_step_that_takes_longer_is_reported_alone(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_pairs, "QUICK_STEPS_MIN", 0)
    held = HeldSteps(lambda: None)
    slow = receive(held, "slow")
    assert held.take_expected() is None
    assert not is_paired(held)

    held.finish(slow, b"{}")
    assert held.take_reports() == [slow]
