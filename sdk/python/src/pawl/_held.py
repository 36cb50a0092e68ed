"""The steps that a worker holds, from the poll that brings one to the acknowledgement of its
report. All threads of a worker meet here; this module sends no requests."""

import asyncio
import collections
import datetime
import enum
import math
import threading
import time
from collections.abc import Callable
from typing import Any

from pawl import _pairs
from pawl._logs import log
from pawl._responses import LARGE_BODY_BYTES
from pawl._step import Step
from pawl._streams import Streams
from pawl._values import encode

REPORTS_MAX = 256
_BATCH_BYTES_MAX = LARGE_BODY_BYTES - (64 << 10)
_STOPPED = {"type": "runtime", "status": 500, "title": "Step cancelled"}


class State(enum.Enum):
    QUEUED = enum.auto()
    RUNNING = enum.auto()
    REPORTING = enum.auto()
    RETURNING = enum.auto()  # reported as not started
    ABANDONED = enum.auto()  # cancelled by a shutdown; the next worker starts it again


class Job:
    """A step with the worker's bookkeeping."""

    __slots__ = (
        "answer", "batch_max", "expires_at", "handler", "has_succeeded", "held", "input_reference",
        "interrupt", "is_rejected", "is_revoked", "now", "number", "on_release", "on_result",
        "operation", "proves_effect", "received_at", "report", "report_alone", "reports_its_stop",
        "state", "step",
    )

    def __init__(self, held: HeldSteps, step: dict[str, Any]) -> None:
        self.held = held
        deadline = step.get("deadline")
        self.step: Step[Any] = Step(
            step.get("input"), step["type"], step["attempt"], step["idempotencyKey"],
            step["fence"], step["namespace"], step["workflowId"], step["run"],
            datetime.datetime.fromisoformat(deadline) if deadline else None,
            step.get("traceparent"), step.get("checkpoint"),
        )
        self.number = self.step._number = step["step"]
        self.step._save = held.save
        self.step._pawl_streams = held.streams
        self.step._pawl_baggage = step.get("baggage")
        self.step._pawl_timeout_ms = step.get("timeoutMs")
        self.step._pawl_is_repeatable = not step.get("atMostOnce")
        self.state = State.QUEUED
        # The poll has omitted a large input, which is fetched while the step is QUEUED.
        self.input_reference: str | None = step.get("inputReference")
        self.report = b""
        self.batch_max = REPORTS_MAX  # the most reports in a request that has this one
        self.has_succeeded = False  # the handler has returned a result
        self.proves_effect = False  # its error states the effect "none" or "done"
        self.is_revoked = False
        self.is_rejected = False  # the gateway has rejected a report of this step
        self.interrupt: Callable[[], object] | None = None  # cancels a coroutine
        self.answer: dict[str, Any] = {}  # to the report

        # These concern only the steps of a function.
        self.operation: int | None = step.get("operation")
        # A function may wait until this step has stopped, which any report tells the cluster.
        self.reports_its_stop = self.operation is not None and "rules" in step
        self.now: int = step.get("now", 0)  # the cluster's milliseconds at `received_at`
        self.received_at = time.monotonic()
        timeout_ms = step.get("timeoutMs")
        self.expires_at = math.inf if timeout_ms is None else self.received_at + timeout_ms / 1000
        self.handler: Any = None  # replaces the handler of the step type
        self.report_alone = b""  # `report` without its turn
        self.on_result: Callable[[Job, bytes], None] | None = None  # must call `finish`
        self.on_release: list[Callable[[], None]] = []  # must not call HeldSteps

    def encode_report(self, outcome: str, **members: Any) -> bytes:
        step = self.step
        return encode(
            {"fence": step.fence, "run": step.run, "step": self.number, "outcome": outcome,
             **members}
        )

    def cancel_with(self, task: asyncio.Task[Any]) -> None:
        """Let `cancel` reach the coroutine of the handler."""
        def interrupt() -> None:
            if task.cancel():  # The handler can catch the error, and return.
                self.step._cancellation.is_seen = True

        self.interrupt = lambda: task.get_loop().call_soon_threadsafe(interrupt)

    def cancel(self) -> None:
        self.step._cancellation.set()
        if self.interrupt:
            self.interrupt()


class HeldSteps:
    def __init__(self, on_idle: Callable[[], object]) -> None:
        """`on_idle` is called when a draining worker may have nothing left to wait for."""
        self._on_idle = on_idle
        self.save: Callable[[Step[Any], int, Any], None] | None = None  # set by the session
        self.read_turns: Callable[[Step[Any], int], Any] | None = None  # likewise
        self.wake: Callable[[str, str], None] | None = None  # likewise
        self._lock = threading.Lock()
        self._has_reports = threading.Condition(self._lock)
        self._jobs: dict[str, Job] = {}
        self.streams = Streams(self._jobs)
        self._reports: collections.deque[Job] = collections.deque()
        # These have a sender of their own, so that an upload does not delay other reports.
        self._large_reports: collections.deque[Job] = collections.deque()
        self._has_large_reports = threading.Condition(self._lock)
        self._released: set[str] = set()  # since the current poll was sent
        self._quick_count = 0  # of the latest steps in a row
        self._expected: Job | None = None  # its report goes to the next poll, not to `_reports`
        self._has_expected = threading.Condition(self._lock)
        self._sequence = 0
        self._lease_end = 0.0
        self.is_draining = False
        self.is_closed = False
        self._closing = threading.Event()

    def __len__(self) -> int:
        return len(self._jobs)

    def pause(self, seconds: float) -> None:
        """Sleep, but not beyond `close`."""
        self._closing.wait(seconds)

    def with_progress(self) -> list[Step[Any]]:
        with self._lock:
            return [job.step for job in self._jobs.values()
                    if job.step._progress and job.state is State.RUNNING]

    def next_poll(self) -> tuple[int, list[str]] | None:
        """Return the sequence number and the fences for a poll, or None after `close`."""
        with self._lock:
            if self.is_closed:
                return None
            self._sequence += 1
            self._released.clear()
            return self._sequence, list(self._jobs)

    def polled(self, answer: dict[str, Any], sent_at: float) -> list[Job]:
        """Apply the answer to the current poll. Returns the steps to run."""
        received = [Job(self, step) for step in answer["steps"]]
        lease, interrupted = answer["leaseMs"] / 1000, []
        with self._lock:
            overdue = time.monotonic() - self._lease_end
            self._lease_end = sent_at + lease
            for job in received:
                if job.step.fence in self._released:
                    job.is_revoked = True
                elif self._jobs.setdefault(job.step.fence, job) is not job:
                    job.is_revoked = True
                elif self.is_draining:
                    self._return(job)
            for fence in answer["revoked"]:
                if (held := self._jobs.get(fence)) and not held.is_revoked:
                    held.is_revoked = True
                    if held.state is State.RUNNING:
                        held.cancel()
                        interrupted.append(held.step)
                    elif held.state is State.QUEUED and (held.reports_its_stop
                                                         or held.input_reference):
                        self._return(held)
                    elif held.state in (State.QUEUED, State.ABANDONED):
                        self._release(held)
            ready = [job for job in received if job.state is State.QUEUED and not job.is_revoked]

        for step in interrupted if overdue >= 0 else ():
            log.warning("lost the lease on the step %s of the workflow %s after %.0f s without "
                        "contact with the leader", step.type, step.workflow_id, lease + overdue)
        return ready

    def is_waiting(self, job: Job) -> bool:
        """Return whether the step may still start."""
        return job.state is State.QUEUED and not (job.is_revoked or self.is_closed)

    def give_back(self, job: Job) -> None:
        """Report that a waiting step will not start."""
        with self._lock:
            if self.is_waiting(job):
                self._return(job)

    def begin(self, job: Job) -> bool:
        """Return whether the handler may start."""
        with self._lock:
            if job.state is not State.QUEUED or job.is_revoked:
                return False
            if time.monotonic() >= self._lease_end:
                self._return(job)  # Another worker may have the step by now.
                return False
            job.state = State.RUNNING
            return True

    def watch(self, job: Job, on_release: Callable[[], None]) -> None:
        """Call `on_release` once the worker no longer holds the step, which may be now."""
        with self._lock:
            job.on_release.append(on_release)
            if self.is_closed or self._jobs.get(job.step.fence) is not job:
                self._notify_release(job)

    def finish(self, job: Job, report: bytes | None) -> None:
        """Record that the handler has returned. `report` is None if it was cancelled."""
        with self._lock:
            job.interrupt = None
            is_quick = time.monotonic() - job.received_at < _pairs.QUICK_STEP_SECONDS
            self._quick_count = self._quick_count + 1 if is_quick else 0

            # The cluster rejects a late report, but keeps it as evidence.
            has_result = job.has_succeeded and not job.step.detached
            is_evidence = report is not None and (has_result or job.proves_effect)
            if job.is_revoked and job.reports_its_stop and report is None:
                report = job.encode_report("failed", error=_STOPPED)

            if self.is_closed:
                self._notify_release(job)
            elif job.is_revoked and not (is_evidence or job.reports_its_stop):
                self._release(job)
            elif report is None:
                job.state = State.ABANDONED
                self._on_idle()
            else:
                job.state, job.report = State.REPORTING, report
                self._offer_report(job)

    def _offer_report(self, job: Job) -> None:
        if job is self._expected:
            self._has_expected.notify()
            if len(job.report) <= _pairs.REPORT_BYTES_MAX:
                return
            self._expected = None
        self._queue_report(job)

    def _queue_report(self, job: Job) -> None:
        if len(job.report) > LARGE_BODY_BYTES:
            self._large_reports.append(job)
            self._has_large_reports.notify()
        else:
            self._reports.append(job)
            self._has_reports.notify()

    def expect_report(self, job: Job) -> None:
        """Reserve the report of a new step if it is likely to be quick. `take_expected` follows."""
        with self._lock:
            if len(self._jobs) == 1 and self._quick_count >= _pairs.QUICK_STEPS_MIN:
                self._expected = job

    def take_expected(self) -> Job | None:
        """Wait briefly for the reserved report. If there is one, `reported` must follow."""
        with self._lock:
            if self._expected and self._expected.state is not State.REPORTING:
                self._has_expected.wait(_pairs.QUICK_STEP_SECONDS)

            job, self._expected = self._expected, None
            return job if job and job.state is State.REPORTING else None

    def reclaim(self, job: Job) -> bool:
        """Return whether an abandoned step is still held. If so, `finish` must follow again."""
        with self._lock:
            if not job.is_revoked:
                job.state = State.RUNNING
            return not job.is_revoked

    def take_reports(self) -> list[Job]:
        """Wait for reports and return as many as one request can carry; none after `close`."""
        with self._lock:
            self._has_reports.wait_for(lambda: self._reports or self.is_closed)
            batch: list[Job] = []
            size, count_max = 0, REPORTS_MAX
            while self._reports and not self.is_closed:
                size += len(self._reports[0].report)
                count_max = min(count_max, self._reports[0].batch_max)
                if batch and (size > _BATCH_BYTES_MAX or len(batch) >= count_max):
                    break
                batch.append(self._reports.popleft())
            return batch

    def take_large_report(self) -> list[Job]:
        """Like `take_reports`, but returns one."""
        with self._lock:
            self._has_large_reports.wait_for(lambda: self._large_reports or self.is_closed)
            return [] if self.is_closed else [self._large_reports.popleft()]

    def reported(self, acknowledged: list[Job], again: list[Job]) -> None:
        with self._lock:
            for job in acknowledged:
                self._release(job)
            if again:
                self._quick_count = 0
            for job in again:
                self._queue_report(job)

    def drain(self) -> None:
        """Start no more handlers, and return the steps that wait for one."""
        with self._lock:
            self.is_draining = True
            for job in self._jobs.values():
                if job.state is State.QUEUED:
                    self._return(job)

    def cancel_handlers(self) -> None:
        with self._lock:
            for job in self._jobs.values():
                if job.state is State.RUNNING and not job.is_revoked:
                    job.cancel()

    def is_idle(self) -> bool:
        with self._lock:
            return all(job.state is State.ABANDONED for job in self._jobs.values())

    def close(self) -> tuple[int, list[str]]:
        """Return the last sequence number, and the fences of steps that may have had an effect."""
        self.streams.close()
        with self._lock:
            self.is_closed = True
            self._closing.set()
            self._has_reports.notify_all()
            self._has_large_reports.notify_all()
            for job in self._jobs.values():
                self._notify_release(job)
            started = [
                fence for fence, job in self._jobs.items() if job.state is not State.RETURNING
            ]
            return self._sequence + 1, started

    def _return(self, job: Job) -> None:
        job.state, job.report = State.RETURNING, job.encode_report("returned")
        self._queue_report(job)

    @staticmethod
    def _notify_release(job: Job) -> None:
        while job.on_release:
            job.on_release.pop()()

    def _release(self, job: Job) -> None:
        del self._jobs[job.step.fence]
        self._released.add(job.step.fence)
        self._notify_release(job)
        if self.is_draining:
            self._on_idle()
