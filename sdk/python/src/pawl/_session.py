"""A worker's requests: polls, reports and the final leave.

Polls and reports have threads of their own, so that busy handlers do not delay them.
"""

import os
import socket
import threading
import time
import uuid
from collections.abc import Callable
from typing import Any

from pawl._errors import PawlError
from pawl._gateways import Gateways, Request, segment
from pawl._handlers import Executor, invalid_result, log
from pawl._held import HeldSteps, Job
from pawl._retries import Retries, backoff
from pawl._transport import Transport
from pawl._values import encode

_DEFAULT_LEASE = 10.0


class Session:
    def __init__(
        self,
        gateways: Gateways,
        held: HeldSteps,
        executor: Executor,
        description: dict[str, Any],
        on_failure: Callable[[Exception], object],
    ) -> None:
        """`description` has the members of a poll that describe the worker."""
        self._gateways = gateways
        self._transport = Transport(gateways)
        self._held = held
        self._executor = executor
        self._description = description | {"host": socket.gethostname(), "pid": os.getpid()}
        self._on_failure = on_failure
        self._path = f"/v1/namespaces/{segment(gateways.namespace)}/workers/{uuid.uuid4()}"
        self._lease = _DEFAULT_LEASE

    def start(self) -> None:
        for name, loop in (("pawl-poll", self._poll), ("pawl-report", self._report)):
            threading.Thread(target=self._guard, args=(loop,), name=name, daemon=True).start()

    def leave(self, timeout: float) -> None:
        """Hand over the unfinished steps. If that fails, they are reassigned after the lease."""
        sequence, started = self._held.close()
        body = encode({"sequence": sequence, "started": started})
        request = Request("POST", f"{self._path}/leave", body)
        retries = Retries(self._gateways, request, timeout, 0)
        try:
            while True:
                gateway = self._gateways.current
                try:
                    self._transport.send(gateway, request, retries.attempt_timeout())
                    return
                except PawlError as error:
                    time.sleep(retries.failed(gateway, error))
        except PawlError as error:
            if started and error.code != "STALE":
                log.warning("cannot hand over %d steps: %s", len(started), error)
        finally:
            self._transport.close()

    def _guard(self, loop: Callable[[], None]) -> None:
        try:
            loop()
        except Exception as error:
            self._on_failure(error)
        finally:
            self._transport.close()

    def _send(self, route: str, body: bytes) -> Any:
        # Two attempts fit into a lease, so a silent gateway does not cost the worker its steps.
        gateway, request = self._gateways.current, Request("POST", f"{self._path}/{route}", body)
        try:
            return self._transport.send(gateway, request, 0.45 * self._lease)
        except PawlError:
            self._gateways.fail_over(gateway)
            raise

    def _is_transient(self, error: PawlError, failures: int) -> bool:
        if error.status is None and failures < len(self._gateways.all):
            return True  # Only this gateway may have a bad certificate.
        # STALE: the leader has seen this poll twice.
        return error.retryable or error.outcome == "unknown" or error.code == "STALE"

    def _poll(self) -> None:
        failures = 0
        while poll := self._held.next_poll():
            body = self._description | {
                "sequence": poll[0], "held": poll[1], "waitMs": int(self._lease * 200)
            }
            if self._held.is_draining:
                body["slots"] = 0
            sent_at = time.monotonic()
            try:
                answer = self._send("poll", encode(body))
            except PawlError as error:
                if self._held.is_closed:
                    return
                failures += 1
                if not self._is_transient(error, failures):
                    raise
                if failures == len(self._gateways.all):
                    log.warning("cannot poll for steps, retrying: %s", error)
                time.sleep(backoff(failures, self._gateways))
                continue
            if failures >= len(self._gateways.all):
                log.info("polling for steps again")
            failures, self._lease = 0, answer["leaseMs"] / 1000
            self._executor.submit(self._held.polled(answer, sent_at))

    def _report(self) -> None:
        failures = 0
        while batch := self._held.take_reports():
            acknowledged, again = self._send_reports(batch)
            self._held.reported(acknowledged, again)
            failures = 0 if acknowledged else failures + 1
            if failures:
                time.sleep(backoff(failures, self._gateways))

    def _send_reports(self, batch: list[Job]) -> tuple[list[Job], list[Job]]:
        """Return the jobs whose reports have a final answer, and those to report again."""
        body = b'{"reports":[%b]}' % b",".join([job.report for job in batch])
        try:
            results = self._send("reports", body)["results"]
        except PawlError as error:
            if error.status in (401, 403):
                raise
            if error.status in (400, 413, 422):
                return self._isolate_rejected(batch, error)
            return [], batch
        acknowledged: list[Job] = []
        again: list[Job] = []
        for job, result in zip(batch, results, strict=True):
            (again if result.get("retryable") else acknowledged).append(job)
            if result["code"] not in ("OK", "STALE") and not result.get("retryable"):
                log.error("the report of step %s of workflow %r was rejected: %s", job.step.type,
                          job.step.workflow_id, result.get("detail") or result["code"])
        return acknowledged, again

    def _isolate_rejected(self, batch: list[Job], error: PawlError) -> tuple[list[Job], list[Job]]:
        """Find the report that spoils the request, and fail its step instead.

        If the worker only dropped the step, the leader would send it again.
        """
        if half := len(batch) // 2:
            first, second = self._send_reports(batch[:half]), self._send_reports(batch[half:])
            return first[0] + second[0], first[1] + second[1]
        job = batch[0]
        if job.is_rejected:
            raise error
        job.is_rejected = True
        job.report = invalid_result(job, f"was rejected: {error.detail}")
        return self._send_reports(batch)
