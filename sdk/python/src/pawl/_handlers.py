"""Runs handlers, on threads or on an event loop, and turns what they do into reports."""

import asyncio
import contextlib
import contextvars
import inspect
import logging
import queue
import threading
from collections.abc import Callable, Sequence
from typing import Any

from pawl._errors import StepError
from pawl._held import Job
from pawl._logs import current_step, log
from pawl._middleware import Middleware, around, around_async
from pawl._once_connections import renew_django_connections
from pawl._problems import problem
from pawl._signature import signature_of
from pawl._step import Step
from pawl._values import convert, encode

_STOP_DELAY_MAX = 5.0


class Handler:
    def __init__(self, function: Callable[..., Any], input_type: Any = Any) -> None:
        self.function = function
        self.deliver: Callable[[Step[Any], Any], bytes] | None = None
        """Turns a result into the JSON output of the step, or raises ValueError."""
        self._signature = signature_of(function)
        if self._signature.expects_input:
            log.warning("the handler %s receives the Step, and not its input; decorate it with "
                        "pawl.plain, or annotate its parameter as Step[...]",
                        getattr(function, "__qualname__", function))
        annotated = self._signature.input_type
        self.input_type = input_type if annotated is Any else annotated
        self.is_async = any(
            inspect.iscoroutinefunction(candidate)
            for candidate in (function, inspect.unwrap(function), type(function).__call__)
        )

    def call(self, step: Step[Any]) -> Any:
        if self.input_type is not Any:
            step._pawl_arguments = (step.input,)
            try:
                step.input = convert(step.input, self.input_type, "input")
            except ValueError as error:
                raise StepError(
                    str(error), type="validation", status=400, title="Invalid input",
                    retryable=False, effect="none",
                ) from None

        if self._signature.takes == "step":
            return self.function(step)
        keyword = self._signature.step_keyword
        return self.function(step.input, **({keyword: step} if keyword else {}))


def invalid_result(job: Job, reason: str) -> bytes:
    """Return a report that fails the step permanently: a retry would repeat its effect in vain."""
    step = job.step
    log.error("step %s of workflow %r failed: its result %s", step.type, step.workflow_id, reason)
    # The first title makes an older cluster store the step's compensation.
    title = "Undeliverable result" if job.has_succeeded else "Invalid result"
    error = StepError(f"the result {reason}", status=500, title=title, retryable=False,
                      effect="done" if job.has_succeeded else "unknown")
    return job.encode_report("failed", error=problem(error))


def completed(job: Job, handler: Handler, output: Any) -> bytes:
    """Return the report of a result. Raises StepError if the handler has seen its cancellation."""
    if not job.step.detached:
        job.step._cancellation.check_result()
    job.has_succeeded = True
    if job.step.detached:
        return job.encode_report("detached")
    try:
        text = handler.deliver(job.step, output) if handler.deliver else encode(output)
        return b'%b,"output":%b}' % (job.encode_report("completed")[:-1], text)
    except ValueError as error:
        return invalid_result(job, str(error))


def _log_failure(step: Step[Any], error: BaseException) -> None:
    message = "step %s of workflow %r failed in attempt %d"
    values = step.type, step.workflow_id, step.attempt
    if not isinstance(error, StepError):
        log.error(message, *values, exc_info=error)
    elif error.__cause__ or error.__context__ or log.isEnabledFor(logging.DEBUG):
        log.warning(message, *values, exc_info=error)
    else:  # The failure is deliberate, and its traceback would cost several times the whole step.
        log.warning(message + ": %s", *values, error.detail or error.title or error.type)


def failed(job: Job, error: BaseException) -> bytes | None:
    step = job.step
    job.proves_effect = isinstance(error, StepError) and error.effect in ("none", "done")
    if step.cancelled and not (job.is_revoked and job.proves_effect):
        return None

    _log_failure(step, error)
    try:
        return job.encode_report("failed", error=problem(error))
    except Exception as cause:
        return invalid_result(job, f"is a malformed {type(error).__name__}: {cause}")


def _finish(job: Job, report: bytes | None) -> None:
    """Followers get the last chunk of a step before whatever its report causes."""
    if report is None or job.is_revoked:
        _report(job, report)
    else:
        job.held.streams.end(job.step.fence, lambda: _report(job, report))


def _report(job: Job, report: bytes | None) -> None:
    if job.on_result and report and job.has_succeeded:
        job.on_result(job, report)
    else:
        job.held.finish(job, report)


def _fail_cancelled(job: Job, error: BaseException) -> None:
    """Fail a step whose task was cancelled, unless the worker is stopping and hands it over."""
    if not job.held.is_draining and job.held.reclaim(job):
        job.held.finish(job, failed(job, error))


class Executor:
    """Runs up to `concurrency` functions on threads, and as many coroutines on `loop`.

    The threads are daemons, so that a handler that never returns cannot keep the process alive.
    """

    def __init__(
        self,
        handlers: dict[str, Handler],
        middleware: Sequence[Middleware[Step[Any]]],
        count_held: Callable[[], int],
        concurrency: int,
        loop: asyncio.AbstractEventLoop | None,
    ) -> None:
        self._handlers = handlers
        self._middleware = middleware
        self._count_held = count_held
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
            if (job.handler or self._handlers[job.step.type]).is_async:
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
            if self._thread_count >= min(self._count_held(), self._concurrency):
                return
            self._thread_count += 1
        threading.Thread(target=self._run_functions, name="pawl-step", daemon=True).start()

    def _run_functions(self) -> None:
        with contextlib.suppress(RuntimeError):  # At the thread limit, `submit` reports the error.
            self._add_thread()
        while job := self._queue.get():
            contextvars.Context().run(self._run_function, job)
            job = None  # An idle thread must not keep a large payload alive.
        self._queue.put(None)

    def _run_function(self, job: Job) -> None:
        if job.held.begin(job):
            current_step.set(job.step)
            handler = job.handler or self._handlers[job.step.type]
            report: bytes | None
            try:
                renew_django_connections()
                report = completed(job, handler, around(self._middleware, job.step, handler.call))
            except BaseException as error:
                report = failed(job, error)
            _finish(job, report)

    def _create_tasks(self, jobs: list[Job]) -> None:
        for job in jobs:
            task = asyncio.create_task(self._run_coroutine(job), context=contextvars.Context())
            self._tasks.add(task)
            task.add_done_callback(self._tasks.discard)

    async def _run_coroutine(self, job: Job) -> None:
        task = asyncio.current_task()
        assert task
        job.cancel_with(task)
        async with self._slots:
            if job.held.begin(job):
                current_step.set(job.step)
                handler = self._handlers[job.step.type]
                report: bytes | None
                try:
                    output = await around_async(self._middleware, job.step, handler.call)
                    report = completed(job, handler, output)
                except BaseException as error:
                    is_external = task.cancelling() and not job.step.cancelled
                    if is_external and job.held.is_draining:
                        job.step._cancellation.set()  # The application is closing its loop.
                    elif is_external and isinstance(error, asyncio.CancelledError):
                        # An application that cancels all of its tasks stops the worker next.
                        job.held.finish(job, None)
                        task.get_loop().call_later(_STOP_DELAY_MAX, _fail_cancelled, job, error)
                        return
                    report = failed(job, error)
                _finish(job, report)
