"""A worker's requests: polls, reports and the final leave.

Polls and reports have threads of their own, so that busy handlers do not delay them.
"""

import contextlib
import functools
import math
import os
import socket
import threading
import time
import uuid
from collections.abc import Callable
from typing import Any

from pawl import _pairs
from pawl._errors import PawlError, StepError
from pawl._function.execution import RULES
from pawl._gateways import Attempt, Gateways, Request, segment
from pawl._handlers import failed, invalid_result
from pawl._held import HeldSteps, Job
from pawl._logs import log
from pawl._progress import SEND_INTERVAL, STEPS_MAX
from pawl._responses import Form, having
from pawl._retries import Backoff, Retries
from pawl._step import Step
from pawl._streams import RETRY_SECONDS
from pawl._transport import Reader, Transport
from pawl._values import encode

_DEFAULT_LEASE = 10.0
_REQUEST_TIMEOUT = 30.0
_INPUT_SILENCE = 30.0  # a gateway reads the whole value before it answers
_STEP_MEMBERS = frozenset(
    ("fence", "run", "step", "type", "attempt", "idempotencyKey", "namespace", "workflowId")
)


def _is_poll_answer(answer: dict[str, Any]) -> bool:
    steps, lease = answer.get("steps"), answer.get("leaseMs")
    return (
        isinstance(steps, list) and isinstance(answer.get("revoked"), list)
        and isinstance(lease, int) and lease > 0
        and all(isinstance(step, dict) and step.keys() >= _STEP_MEMBERS for step in steps)
    )


def _answers(batch: list[Job], answer: dict[str, Any]) -> bool:
    results = answer.get("results")
    return isinstance(results, list) and len(results) == len(batch) and all(
        isinstance(result, dict) and result.get("fence") == job.step.fence and "code" in result
        for job, result in zip(batch, results, strict=True)
    )


def _has_next(count: int, answer: dict[str, Any]) -> bool:
    numbers = answer.get("next")
    return isinstance(numbers, list) and [type(each) for each in numbers] == [int] * count


def _sort_results(batch: list[Job], results: list[Any]) -> tuple[list[Job], list[Job]]:
    """Return the jobs whose reports have a final answer, and those to report again."""
    acknowledged: list[Job] = []
    again: list[Job] = []
    for job, result in zip(batch, results, strict=True):
        job.answer = result
        (again if result.get("retryable") else acknowledged).append(job)
        if result["code"] not in ("OK", "STALE") and not result.get("retryable"):
            log.error("the report of step %s of workflow %r was rejected: %s", job.step.type,
                      job.step.workflow_id, result.get("detail") or result["code"])
        elif result["code"] == "OK" and result.get("detail"):
            log.error("step %s of workflow %r failed: %s", job.step.type, job.step.workflow_id,
                      result["detail"])
    return acknowledged, again


def _is_rejection(error: PawlError) -> bool:
    """Return whether the cluster has rejected the token."""
    return bool(error.response) and error.status in (401, 403)


def _is_invalid(error: PawlError) -> bool:
    """Return whether the cluster has rejected the request's content, or a proxy its size."""
    return error.status in (400, 413, 422) and error.code != "NETWORK"


class Session:
    """One worker ID under one token, because the cluster identifies a worker by both."""

    def __init__(
        self,
        gateways: Gateways,
        token: str,
        held: HeldSteps,
        submit: Callable[[list[Job]], None],
        description: dict[str, Any],
        on_failure: Callable[[Exception], object],
    ) -> None:
        """`description` has the members of a poll that describe the worker."""
        self.token = token
        self.held = held
        self.has_served = False
        self.is_rejected = False  # the cluster has rejected the token since the last answer
        self.error: PawlError | None = None  # of the last poll, if it failed on every gateway
        self._gateways = gateways
        self._transport = Transport(gateways)
        self._submit = submit
        self._description = description | {"host": socket.gethostname(), "pid": os.getpid()}
        self._on_failure = on_failure
        self._path = f"/v1/namespaces/{segment(gateways.namespace)}/workers/{uuid.uuid4()}"
        self._lease = _DEFAULT_LEASE
        self._poll_failed_at = -math.inf
        held.save, held.read_turns, held.wake = self._save, self._read_turns, self._wake

    def start(self) -> None:
        self._spawn("pawl-poll", self._poll)
        for take in (self.held.take_reports, self.held.take_large_report):
            self._spawn("pawl-report", functools.partial(self._report, take))
        self._spawn("pawl-progress", self._send_progress)
        self._spawn("pawl-stream", self._send_chunks)

    def _spawn(self, name: str, work: Callable[[], None]) -> None:
        threading.Thread(target=self._guard, args=(work,), name=name, daemon=True).start()

    def leave(self, timeout: float) -> None:
        """Hand over the unfinished steps. If that fails, they are reassigned after the lease."""
        sequence, started = self.held.close()
        body = encode({"sequence": sequence, "started": started})
        request = Request("POST", f"{self._path}/leave", body)
        retries = Retries(self._gateways, request, self.token, timeout)
        try:
            while True:
                attempt = retries.attempt()
                try:
                    self._transport.send(request, attempt)
                    return
                except PawlError as error:
                    if _is_rejection(error):
                        raise  # Under a newer token, the ID would name another worker.
                    time.sleep(retries.failed(attempt, error))
        except PawlError as error:
            if started and error.code != "STALE":
                log.warning("cannot hand over %d steps: %s", len(started), error)
        finally:
            self._transport.close()

    def _save(self, step: Step[Any], sequence: int, value: Any) -> None:
        body = encode({"fence": step.fence, "run": step.run, "step": step._number,
                       "sequence": sequence, "value": value})
        self._request("checkpoint", body)

    def _read_turns(self, step: Step[Any], after: int) -> Any:
        body = encode({"fence": step.fence, "run": step.run, "step": step._number, "after": after,
                       "rules": RULES})
        return self._request("turns", body, having("turns", "count"))

    def _wake(self, run: str, fence: str) -> None:
        """Ask for a turn step. If that fails, the run's next input brings one."""
        try:
            self._request("turns", encode({"fence": fence, "run": run, "step": 0}))
        except PawlError as error:
            log.debug("cannot ask for a turn of run %s: %s", run, error)

    def _request(self, route: str, body: bytes, form: Form | None = None) -> Any:
        request = Request("POST", f"{self._path}/{route}", body, form=form)
        retries = Retries(self._gateways, request, self.token, _REQUEST_TIMEOUT)
        while True:
            attempt = retries.attempt()
            try:
                return self._transport.send(request, attempt)
            except PawlError as error:
                if _is_rejection(error) or self.held.is_closed:
                    raise
                time.sleep(retries.failed(attempt, error))

    def _send_progress(self) -> None:
        """An update that fails is repeated with the others. It does not change the gateway."""
        warned = None
        while not self.held.is_closed:
            due = [{"fence": step.fence, **members} for step in self.held.with_progress()
                   if (members := step._reports().take_due())]
            for first in range(0, len(due), STEPS_MAX):
                body = encode({"steps": due[first:first + STEPS_MAX]})
                attempt = Attempt(self._gateways.current, self.token, 0.45 * self._lease, 0,
                                  time.monotonic())
                try:
                    self._transport.send(Request("POST", f"{self._path}/progress", body), attempt)
                except PawlError as error:
                    if error.response and error.code != warned:
                        log.warning("cannot report progress: %s", error)
                        warned = error.code
            self.held.pause(SEND_INTERVAL)

    def _send_chunks(self) -> None:
        streams, warned = self.held.streams, None
        while parts := streams.take():
            body = b'{"streams":[%b]}' % b",".join(part.text for part in parts)
            try:
                answer = self._send("progress", body, functools.partial(_has_next, len(parts)))
                streams.acknowledge(parts, answer["next"])
            except PawlError as error:
                if error.retryable or not error.response:
                    self.held.pause(RETRY_SECONDS)
                    continue
                streams.reject(parts)
                if len(parts) == 1 and error.code != warned:
                    log.warning("a step continues without streaming: %s", error)
                    warned = error.code

    def _guard(self, loop: Callable[[], None]) -> None:
        try:
            loop()
        except Exception as error:
            self._on_failure(error)
        finally:
            if self.held.is_closed:
                self._transport.close()

    def _send(self, route: str, body: bytes, form: Form) -> Any:
        return self._attempt(Request("POST", f"{self._path}/{route}", body, form=form))

    def _send_poll(self, body: bytes) -> Any:
        return self._attempt(Request("POST", f"{self._path}/poll", body, _pairs.POLL_HEADERS,
                                     _is_poll_answer, is_heartbeat=True))

    def _attempt(
        self, request: Request, reader: Reader | None = None, timeout: float | None = None
    ) -> Any:
        # Two attempts fit into a lease, so a silent gateway does not cost the worker its steps.
        timeout = timeout or 0.45 * self._lease
        attempt = Attempt(self._gateways.current, self.token, timeout, 0, time.monotonic())
        try:
            return self._transport.send(request, attempt, reader)
        except PawlError as error:
            self._gateways.failed(attempt, error)
            raise

    def _is_transient(self, error: PawlError, backoff: Backoff) -> bool:
        if _is_rejection(error):
            return self._gateways.token.can_change
        if error.status is None and (self.has_served or not backoff.has_tried_all):
            return True  # Only this gateway may have a bad certificate, or only for a while.
        # STALE: the leader has seen this poll twice.
        return error.retryable or error.outcome == "unknown" or error.code == "STALE"

    def _poll(self) -> None:
        backoff, may_wait, was_stale = Backoff(self._gateways), False, False
        paired: Job | None = None
        while poll := self.held.next_poll():
            # Until a poll has been answered, none waits, so that the worker's state is current.
            wait = self._gateways.limit_wait(self._lease / 5) if may_wait else 0
            if paired:
                wait = min(wait, _pairs.POLL_WAIT_SECONDS)
            body = self._description | {
                "sequence": poll[0], "held": poll[1], "waitMs": int(wait * 1000)
            }
            if self.held.is_draining:
                body["slots"] = 0
            sent_at = time.monotonic()
            try:
                answer = (self._send_pair(paired, encode(body)) if paired
                          else self._send_poll(encode(body)))
            except PawlError as error:
                # The leader sees a poll twice if a gateway or a proxy has repeated it.
                if error.code != "STALE" or was_stale:
                    self._poll_failed(error, backoff)
                may_wait, was_stale = False, error.code == "STALE"
                continue
            if answer is None:
                paired, may_wait = None, False
                continue

            if self.error:
                log.info("polling for steps again")
            backoff.reset()
            was_stale = False
            self.has_served, self.is_rejected, self.error, may_wait = True, False, None, True
            self._lease = answer["leaseMs"] / 1000
            paired = self._serve(self.held.polled(answer, sent_at))

    def _serve(self, jobs: list[Job]) -> Job | None:
        """Start the steps of a poll. Returns one whose report is to go with the next poll."""
        for job in jobs:
            if job.input_reference:
                self._spawn("pawl-input", functools.partial(self._fetch_input, job))
        jobs = [job for job in jobs if not job.input_reference]

        is_healthy = time.monotonic() - self._poll_failed_at >= _pairs.PAUSE_SECONDS
        # The caller's own HTTP client may observe or route requests by their paths.
        if jobs and is_healthy and self._gateways.http_client is None:
            self.held.expect_report(jobs[0])
        self._submit(jobs)
        return self.held.take_expected()

    def _fetch_input(self, job: Job) -> None:
        """Start a step once its input has arrived. Until then, it counts as not started."""
        step, backoff = job.step, Backoff(self._gateways)
        is_wanted = functools.partial(self.held.is_waiting, job)
        body = encode({"fence": step.fence, "run": step.run, "step": job.number,
                       "reference": job.input_reference})
        request = Request("POST", f"{self._path}/input", body, form=having("input"),
                          is_wanted=is_wanted)

        while is_wanted():
            try:
                step.input = self._attempt(request, timeout=_INPUT_SILENCE)["input"]
                return self._submit([job])
            except PawlError as error:
                if not error.retryable:
                    return self._end_without_input(job, error)
                delay = backoff.failed(error.retry_after)
                if backoff.has_just_tried_all and is_wanted():
                    log.warning("cannot fetch the input of step %s of workflow %r, retrying: %s",
                                step.type, step.workflow_id, error)
                self.held.pause(delay)

    def _end_without_input(self, job: Job, error: PawlError) -> None:
        if error.code == "STALE":
            self.held.give_back(job)
        elif self.held.begin(job):
            cause = StepError(f"cannot fetch the input: {error}", status=503, effect="none",
                              title="Undeliverable input", temporary=True)
            self.held.finish(job, failed(job, cause))

    def _send_pair(self, job: Job, poll: bytes) -> Any:
        """Return the answer to the poll, or None after any failure of it."""
        pair = _pairs.Pair(self._path, job.report, poll)
        with contextlib.suppress(PawlError):  # The lines that have arrived still count.
            self._attempt(pair.request, pair.wants_more_after)
        reported, polled = pair.answers(functools.partial(_answers, [job]), _is_poll_answer)

        if reported:
            self.held.reported(*_sort_results([job], reported["results"]))
        else:
            self.held.reported([], [job])

        if polled is None:
            self._poll_failed_at = time.monotonic()
        return polled

    def _poll_failed(self, error: PawlError, backoff: Backoff) -> None:
        if self.held.is_closed:
            return
        self._poll_failed_at = time.monotonic()
        delay = backoff.failed(error.retry_after)
        if not self._is_transient(error, backoff):
            raise error
        if backoff.has_tried_all:
            if self.error is None or (_is_rejection(error) and not self.is_rejected):
                log.warning("cannot poll for steps, retrying: %s", error)
            self.error = error
            self.is_rejected |= _is_rejection(error)
        self.held.pause(min(delay, self._lease / 3) if len(self.held) else delay)

    def _report(self, take: Callable[[], list[Job]]) -> None:
        backoff = Backoff(self._gateways)
        while batch := take():
            failure = None
            try:
                acknowledged, again = self._send_reports(batch)
            except PawlError as error:
                is_final = _is_rejection(error) and not self._gateways.token.can_change
                if is_final or _is_invalid(error):
                    raise
                acknowledged, again, failure = [], batch, error
                if not error.response and 400 <= (error.status or 0) < 500:
                    for job in batch:  # A proxy may reject the size, or the content of one report.
                        job.batch_max = max(len(batch) // 2, 1)
            self.held.reported(acknowledged, again)
            if acknowledged:
                backoff.reset()
                continue
            delay = backoff.failed(failure.retry_after if failure else None)
            if failure and backoff.has_just_tried_all:
                log.warning("cannot report %d steps, retrying: %s", len(batch), failure)
            self.held.pause(delay)

    def _send_reports(self, batch: list[Job]) -> tuple[list[Job], list[Job]]:
        """Return the jobs whose reports have a final answer, and those to report again."""
        body = b'{"reports":[%b]}' % b",".join([job.report for job in batch])
        try:
            results = self._send("reports", body, functools.partial(_answers, batch))["results"]
        except PawlError as error:
            if _is_invalid(error):
                return self._isolate_rejected(batch, error)
            raise
        return _sort_results(batch, results)

    def _isolate_rejected(self, batch: list[Job], error: PawlError) -> tuple[list[Job], list[Job]]:
        """Find the report that spoils the request, and fail its step instead.

        If the worker only dropped the step, the leader would send it again.
        """
        if half := len(batch) // 2:
            first, second = self._send_reports(batch[:half]), self._send_reports(batch[half:])
            return first[0] + second[0], first[1] + second[1]
        job = batch[0]
        if job.report_alone:  # The turn may be at fault, and the result must count in any case.
            job.report, job.report_alone = job.report_alone, b""
            return self._send_reports(batch)

        if job.is_rejected:
            raise error
        job.is_rejected = True
        job.report = invalid_result(job, f"was rejected: {error.detail}")
        return self._send_reports(batch)
