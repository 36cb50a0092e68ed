"""Runs handlers, on threads or on an event loop, and turns what they do into reports."""

import asyncio
import contextlib
import inspect
import logging
import math
import queue
import threading
import typing
from collections.abc import Callable
from typing import Any

from pawl._errors import StepError
from pawl._held import REPORT_BYTES_MAX, HeldSteps, Job
from pawl._step import Step
from pawl._values import convert

log = logging.getLogger("pawl")
_ERROR_STRING_BYTES_MAX = 8192


def _input_type(function: Callable[..., Any]) -> Any:
    """Return X if the function's parameter is annotated as `Step[X]`."""
    signature = inspect.signature(function)
    try:
        parameter = next(iter(signature.bind(None).arguments))
    except TypeError:
        raise TypeError(f"the handler {function!r} must take one argument, the step") from None
    hint = signature.parameters[parameter].annotation
    if isinstance(hint, str) and "[" in hint:
        # Only this annotation is evaluated; the others may name types that exist only for mypy.
        hint = eval(hint, getattr(inspect.unwrap(function), "__globals__", {}))
    return typing.get_args(hint)[0] if typing.get_origin(hint) is Step else Any


class Handler:
    def __init__(self, function: Callable[[Step[Any]], Any]) -> None:
        self.function = function
        self.input_type = _input_type(function)
        self.is_async = any(
            inspect.iscoroutinefunction(candidate)
            for candidate in (function, inspect.unwrap(function), type(function).__call__)
        )

    def call(self, step: Step[Any]) -> Any:
        if self.input_type is not Any:
            try:
                step.input = convert(step.input, self.input_type, "input")
            except ValueError as error:
                raise StepError(
                    str(error), type="validation", status=400, title="Invalid input",
                    retryable=False,
                ) from None
        return self.function(step)


def _printable(value: object) -> str:
    text = str(value).encode(errors="backslashreplace")
    return text[:_ERROR_STRING_BYTES_MAX].decode(errors="ignore")


def _problem(error: BaseException) -> dict[str, Any]:
    if not isinstance(error, StepError):
        error = StepError(str(error), status=500, title=type(error).__name__)
    problem: dict[str, Any] = {"type": _printable(error.type), "retryable": bool(error.retryable)}
    if error.title:
        problem["title"] = _printable(error.title)
    if error.detail:
        problem["detail"] = _printable(error.detail)
    if error.status is not None:
        problem["status"] = error.status
    if error.retry_after is not None:
        problem["retryAfterMs"] = max(math.ceil(error.retry_after * 1000), 0)
    return problem


def invalid_result(job: Job, reason: str) -> bytes:
    """Return a report that fails the step permanently: a retry would repeat its effect in vain."""
    step = job.step
    log.error("step %s of workflow %r failed: its result %s", step.type, step.workflow_id, reason)
    error = StepError(f"the result {reason}", status=500, title="Invalid result", retryable=False)
    return job.encode_report("failed", error=_problem(error))


def _completed(job: Job, output: Any) -> bytes:
    try:
        report = job.encode_report("completed", output=output)
    except ValueError as error:
        return invalid_result(job, str(error))
    if len(report) > REPORT_BYTES_MAX:
        return invalid_result(job, f"is too large ({len(report)} bytes); return a reference to it")
    return report


def _failed(job: Job, error: BaseException) -> bytes | None:
    step = job.step
    if step.cancelled:
        return None
    level = logging.INFO if isinstance(error, StepError) else logging.ERROR
    log.log(level, "step %s of workflow %r failed in attempt %d", step.type, step.workflow_id,
            step.attempt, exc_info=error)
    try:
        return job.encode_report("failed", error=_problem(error))
    except Exception as cause:
        return invalid_result(job, f"is a malformed {type(error).__name__}: {cause}")


class Executor:
    """Runs up to `concurrency` functions on threads, and as many coroutines on `loop`.

    The threads are daemons, so that a handler that never returns cannot keep the process alive.
    """

    def __init__(
        self,
        handlers: dict[str, Handler],
        held: HeldSteps,
        concurrency: int,
        loop: asyncio.AbstractEventLoop | None,
    ) -> None:
        self._handlers = handlers
        self._held = held
        self._concurrency = concurrency
        self._loop = loop
        self._queue: queue.SimpleQueue[Job | None] = queue.SimpleQueue()
        self._lock = threading.Lock()
        self._thread_count = 0
        self._slots = asyncio.Semaphore(concurrency)
        self._tasks: set[asyncio.Task[None]] = set()

    def submit(self, jobs: list[Job]) -> None:
        coroutines = []
        for job in jobs:
            if self._handlers[job.step.type].is_async:
                coroutines.append(job)
            else:
                self._queue.put(job)
        if coroutines:
            assert self._loop
            self._loop.call_soon_threadsafe(self._create_tasks, coroutines)
        if len(coroutines) < len(jobs):
            self._add_thread()

    def close(self) -> None:
        self._queue.put(None)

    def _add_thread(self) -> None:
        """Start a thread if one is missing. That thread starts the next one.

        Among CPU-bound handlers, starting them all here would delay the next poll past the lease.
        """
        with self._lock:
            if self._thread_count >= min(len(self._held), self._concurrency):
                return
            self._thread_count += 1
        threading.Thread(target=self._run_functions, name="pawl-step", daemon=True).start()

    def _run_functions(self) -> None:
        with contextlib.suppress(RuntimeError):  # At the thread limit, `submit` reports the error.
            self._add_thread()
        while job := self._queue.get():
            if self._held.begin(job):
                report: bytes | None
                try:
                    report = _completed(job, self._handlers[job.step.type].call(job.step))
                except BaseException as error:
                    report = _failed(job, error)
                self._held.finish(job, report)
            job = report = None  # An idle thread must not keep a large payload alive.
        self._queue.put(None)

    def _create_tasks(self, jobs: list[Job]) -> None:
        for job in jobs:
            task = asyncio.create_task(self._run_coroutine(job))
            self._tasks.add(task)
            task.add_done_callback(self._tasks.discard)

    async def _run_coroutine(self, job: Job) -> None:
        task = asyncio.current_task()
        assert task
        job.interrupt = lambda: task.get_loop().call_soon_threadsafe(task.cancel)
        async with self._slots:
            if self._held.begin(job):
                report: bytes | None
                try:
                    report = _completed(job, await self._handlers[job.step.type].call(job.step))
                except BaseException as error:
                    if task.cancelling() and self._held.is_draining and not job.step.cancelled:
                        job.step._cancellation.set()  # The application is closing its loop.
                    report = _failed(job, error)
                self._held.finish(job, report)
