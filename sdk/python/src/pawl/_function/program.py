"""One call of a function: it receives an input, runs until it is idle, and issues commands."""

import asyncio
import collections
import contextvars
import functools
import hashlib
import inspect
import typing
import weakref
from collections.abc import Awaitable, Callable, Mapping
from typing import Any, NoReturn

from pawl._annotations import signature
from pawl._declared.declarations import Declaration, DeclaredUpdate, check_supported
from pawl._declared.delivery import Warnings, check_delivery, delivered
from pawl._declared.guards import caller
from pawl._declared.operations import (
    Json,
    Operation,
    StepFailed,
    WorkflowCodeError,
    converter,
    performer,
)
from pawl._errors import Rejected, StepError
from pawl._function.asyncio_support import Shieldable
from pawl._function.checks import Checks, check_losses, check_secrets
from pawl._function.commands import describe
from pawl._function.context import Context
from pawl._function.declaration import Function
from pawl._function.errors import (
    CODE_ERROR_TYPE,
    Uncaught,
    defect,
    late_failure,
    leaves,
    problem_of,
)
from pawl._function.excess import CUT_OUTPUT, check_job_input, output_members, undeliverable_input
from pawl._function.late_work import LateWork, is_reversible
from pawl._function.loop import Loop
from pawl._function.losers import Losers, Work
from pawl._function.misdelivery import Misdelivery, Waiter
from pawl._function.operations import Open, Operations
from pawl._function.tasks import Task, count_wait, current_lineage, outlast_cancels
from pawl._function.twins import Twins
from pawl._problems import data_members
from pawl._values import convert, parse, to_json
from pawl._values.defaults import Defaults
from pawl._values.differences import Origin
from pawl._values.encoding import CutText
from pawl._values.renames import Rename, renames
from pawl._values.sets import has_sets, with_sorted_sets

_CONVERSION_ERRORS = (ValueError, TypeError, LookupError, AttributeError, ArithmeticError)
_MESSAGE_CHARACTERS_MAX = 256
_MALFORMED = object()


class _Continuation(BaseException):
    def __init__(self, input: Any) -> None:
        self.input = input
        self.source = caller()


def _resolve(future: asyncio.Future[Any], value: Any = None) -> None:
    if not future.done():
        future.set_result(value)


async def _reject_input(error: Exception) -> Any:
    raise StepError(f"the input is invalid: {error}", type="validation", status=400)


def _takes_data(handler: Callable[..., Any]) -> bool:
    try:
        return bool(signature(handler).parameters)
    except ValueError:  # Some builtins, such as `set.add`, have no signature.
        return True


class Program:
    """Close it after any error. `check_served` receives each declared step that it calls."""

    def __init__(
        self, function: Function[Any, Any], version: str, warnings: Warnings,
        check_served: Callable[[Any], None],
    ) -> None:
        self.checks = Checks(check_served)
        self.operations = Operations()
        self.defaults = Defaults()
        self.twins = Twins()
        self.misdelivery = Misdelivery()
        self.renames: list[Rename] = []  # in the values of the current input
        self.exposed: Callable[[], object] | None = None
        self.exposed_at = ""  # the source line
        self.is_replaying = False
        self.has_accepted_input = False  # The recorded run got past its input.
        self.is_finished = False
        self.loop = Loop(self._start_timer)  # type: ignore[abstract]
        self._function = function
        self._version = version
        self._warnings = warnings
        self._context = Context(version, "", "")
        self._started_by = ""
        self._is_job = False
        self._place = ""  # identifies the current input, for its generated defaults

        self._root: Task | None = None
        self._handlers: dict[str, tuple[Declaration, Callable[..., Any]]] = {}
        self._running_handlers: dict[Task, None] = {}
        self._waiters: dict[str, collections.deque[Waiter]] = {}
        self._conditions: dict[asyncio.Future[Any], Callable[[], object]] = {}

        self._is_cancelled = False
        self._handler_error: BaseException | None = None
        self._delivered_error: tuple[StepFailed, int] | None = None  # by the current input
        self._failed_ids: weakref.WeakKeyDictionary[StepFailed, int] = weakref.WeakKeyDictionary()
        self._uncompensated: weakref.WeakSet[StepFailed] = weakref.WeakSet()
        self._tolerated: weakref.WeakSet[StepFailed] = weakref.WeakSet()  # by `may_fail`
        self._harmless: weakref.WeakSet[StepFailed] = weakref.WeakSet()
        self._late_work = LateWork()
        self._losers = Losers()

        self._variables = contextvars.Context()
        self._variables.run(performer.set, self)
        self._variables.run(converter.set, self._convert)

    def close(self) -> None:
        self.loop.unrecorded.close()
        self.loop.evict()

        # These refer back to the program. Collecting such cycles takes a tenth of a worker's time.
        self._root = None
        self._context = Context(self._version, "", "")
        self._variables = contextvars.Context()

    # Inputs

    def wanted_signals(self) -> set[str]:
        if not (self._waiters or self._handlers) or self._is_cancelled or self.is_finished:
            return set()
        is_open = self._root and not self._root.done() and not self._handler_error
        return self._waiters.keys() | (self._handlers.keys() if is_open else ())

    def accepts(self, input: Json) -> bool:
        match input["input"]:
            case "start":
                return self._root is None
            case "cancel":
                return not (self._is_cancelled or self.is_finished)
            case "signal":
                return input["type"] in self.wanted_signals()
        return input["id"] in self.operations.open and not self.is_finished

    def deliver(self, input: Json) -> None:
        """Raises Uncaught or WorkflowCodeError if the function cannot continue.

        The function receives the input's value itself, and may change it.
        """
        self.loop.now_ms = max(self.loop.now_ms, input["at"])
        self._place = str(input.get("id") or input.get("signal") or "")
        self._delivered_error = None
        self._late_work.begin_input()
        self.loop.unrecorded.begin_input()
        if input["input"] == "start":
            self._context = Context(self._version, input["workflowId"], input["run"])
        self._context._time = self.loop.time()

        self.loop.run_inside(self._apply, input)
        if self.loop.defects:
            raise WorkflowCodeError(self.loop.defects[0])
        if not self.is_finished:
            self.operations.arm_timers()
            self.loop.unrecorded.end_input(expects_input=self.operations.has_open_work)

    def _apply(self, input: Json) -> None:
        match input["input"]:
            case "start":
                self._start(input)
            case "cancel":
                self._cancel()
            case "signal":
                self._receive(input)
            case _:
                self.operations.open.pop(input["id"]).finish(input)

        self._run_until_idle()
        self.misdelivery.end_input()
        self._finish_if_done()

    def _start(self, input: Json) -> None:
        self._context._program = self
        self._context._pawl_baggage = input.get("baggage")
        self._context._pawl_parent_id = input.get("parentWorkflowId")
        self.checks.workflow_id = self.loop.unrecorded.workflow_id = input["workflowId"]
        self._started_by = input.get("startedBy", "")
        self._is_job = input.get("mayFail", False)
        self.loop.seed(int.from_bytes(hashlib.sha256(input["run"].encode()).digest()[:4]))
        target = self._function._input_type
        try:
            # A schedule and the command line send {} for a missing input.
            value = None if target is type(None) else self._convert(input.get("value"), target)
        except _CONVERSION_ERRORS as error:
            # If the run has accepted this input before, the function's type has changed.
            if self.has_accepted_input or not self._function._may_fail:
                raise WorkflowCodeError(
                    f"{self._function._source}: the input is invalid: {error}; correct the "
                    "function's type and retry, or cancel the run"
                ) from None
            coroutine = _reject_input(error)
        else:
            coroutine = self._function.function(self._context, value)
        self._root = self.loop.create_task(coroutine, context=self._variables.copy())
        self._root.is_error_read = True  # `_finish_if_done` reads it.

    def _cancel(self) -> None:
        """Cancel every task outside a shield once. Each task then cancels its own operation."""
        assert self._root
        self._is_cancelled = True
        waiters = {task: task.waiters for task in self.loop.tasks()}
        for task in waiters:
            task.note_run_cancelled()

        for task in (self._root, *self._running_handlers):
            task.cancel()
        self._run_until_idle()

        # The cancellation has not reached the tasks in the background.
        for task, before in waiters.items():
            is_part_of_clean_up = task.waiters > before and not task.has_open_operation
            if not (task.done() or task.has_met_cancel or task.is_protected or is_part_of_clean_up):
                task.cancel_once()
                self._run_until_idle()

    def _receive(self, input: Json) -> None:
        queue = self._waiters.get(input["type"])
        declaration = queue[0].operation.declaration if queue else self._handlers[input["type"]][0]
        is_update = isinstance(declaration, DeclaredUpdate)
        try:
            value = input.get("value")
            data = self._variables.run(declaration._read, value if is_update else [value])
        except _CONVERSION_ERRORS as error:
            self._refuse(input, f"the data of {input['type']} is invalid: {error}")
            if not self.is_replaying:
                self.checks.warn(f"has rejected a message {input['type']}: {error}")
                if not is_update:  # The sender of an update gets the rejection.
                    self.misdelivery.note_unfit(input["type"])
            return

        if queue:
            queue[0].resume(data)
            return
        task = self.loop.create_task(self._handle(input, data), context=self._variables.copy())
        self._running_handlers[task] = None
        task.add_done_callback(self._running_handlers.pop)

    async def _handle(self, input: Json, data: Any) -> None:
        declaration, handler = self._handlers[input["type"]]
        self._late_work.note_handler()
        try:
            reply = handler(data) if _takes_data(handler) else handler()
            reply = await reply if inspect.isawaitable(reply) else reply
            if isinstance(declaration, DeclaredUpdate):
                value = self._sent(reply, declaration._reply_type, f"the reply to {input['type']}")
                command = {"command": "reply", "signal": input["signal"], "value": value}
                self.operations.send(command, reply)
        except asyncio.CancelledError:
            self._refuse(input, "the handler was cancelled")
        except Exception as error:
            if isinstance(rejection := leaves(error)[0], Rejected) and len(leaves(error)) == 1:
                self._refuse(input, rejection.detail, rejection._pawl_data)
            else:
                self._handler_error = self._handler_error or error

    def _refuse(self, input: Json, message: str, data: Any = None) -> None:
        carried = {} if self.is_replaying else data_members(data)
        self.operations.send({"command": "reject", "signal": input["signal"], **carried,
                              "message": str(message)[:_MESSAGE_CHARACTERS_MAX] or "rejected"})

    def _run_until_idle(self) -> None:
        """Wake one condition at a time, so that it is still true when its task resumes."""
        self.loop.run_until_idle()
        while self._conditions and not self.loop.defects:
            if not any(map(self._wake_if_true, list(self._conditions))):
                break
            self.loop.run_until_idle()

    def _wake_if_true(self, future: asyncio.Future[Any]) -> bool:
        try:
            if self._conditions[future]():
                future.set_result(True)
        except Exception as error:
            future.set_exception(error)
        return future.done()

    # The end

    def _finish_if_done(self) -> None:
        assert self._root
        root = self._root
        if not (root.done() or self._handler_error) or self.is_finished:
            return
        error = self._handler_error or (None if root.cancelled() else root.exception())
        if error and all(isinstance(leaf, _Continuation) for leaf in leaves(error)):
            error = leaves(error)[0]  # A TaskGroup wraps it.
        if error and not isinstance(error, _Continuation):
            self._check_failure(error)
        elif root.cancelled() and not self._is_cancelled:
            raise WorkflowCodeError(f"{self._function._source}: the function has raised "
                                    "CancelledError, but its run is not cancelled")

        if not self._wind_down():
            return
        if not self.is_replaying:
            self._check_end(error)

        self.is_finished = True
        try:
            self._send_end(error)
        except Exception as cause:
            raise defect(cause, self._function._source) from cause

    def _wind_down(self) -> bool:
        """Cancel the tasks that must not outlive the function. Return whether all have ended."""
        assert self._root
        is_interrupted = self._is_cancelled or not self._root.done()

        def is_spared(task: Task) -> bool:
            return is_interrupted and task.is_protected

        if is_interrupted:  # As in asyncio.run, the remaining tasks may clean up.
            for task in self._tasks_to_cancel():
                if not (task.cancelling() or task in self._running_handlers or is_spared(task)):
                    task.cancel()
            self._run_until_idle()
        if self._running_handlers and not (self.operations.has_open or self._waiters):
            # No further input arrives, so the conditions of these handlers cannot come true.
            for task in self._running_handlers:
                task.cancel()
            self._run_until_idle()

        return not (self._running_handlers
                    or any(task.cancelling() or is_spared(task) for task in self.loop.tasks()))

    def _tasks_to_cancel(self) -> list[Task]:
        tasks = self.loop.tasks()

        # The tasks that a clean-up starts are part of that clean-up.
        cleaning = {task.branch for task in tasks if task.cancelling()}
        return [task for task in tasks if cleaning.isdisjoint(task.branch.lineage())]

    def _check_end(self, error: BaseException | None) -> None:
        if not error or isinstance(error, _Continuation):
            self._check_unread_errors()
        if self._is_cancelled:
            return

        if not error:
            self._late_work.check_return()
        else:  # Only a return can name its losers.
            for work in self._losers.committed():
                self.checks.warn_of_committed(work)

    def _check_unread_errors(self) -> None:
        """After a cancel, the error may be that of a failed clean-up."""
        for error in self.loop.unread_errors.values():
            described = defect(error, self._function._source, "; nothing has awaited the task "
                               "that raised this; await it before the end")
            if not self._is_cancelled or self._may_fail(error):
                if not isinstance(error, StepFailed):  # The history shows only those of steps.
                    self.checks.warn(f"ends with an unread error: {described}")
            elif self._delivered_error and self._delivered_error[0] is error:
                raise Uncaught(self._delivered_error[1])
            else:
                raise described

    def _unread_members(self) -> Json:
        """Name the first unread error that matters, for which the cluster stops the run."""
        for error in (leaf for each in self.loop.unread_errors.values() for leaf in leaves(each)):
            if not isinstance(error, StepFailed):
                return {"unread": "branch"}
            if error not in self._harmless:
                return {"unread": error.step}
        return {}

    def _send_end(self, error: BaseException | None) -> None:
        assert self._root
        function = self._function
        has_failed = error and not isinstance(error, _Continuation) and not self._may_fail(error)
        if self._is_cancelled and not has_failed:
            self.operations.send({"command": "return", "value": None})
        elif isinstance(error, _Continuation):
            input = error.input() if callable(error.input) else error.input
            self.operations.send(self._continuation_command(input, error.source), input)
        elif error:
            error = leaves(error)[0]
            if self._is_cut_in_job(error):
                error = undeliverable_input(str(defect(error, function._source)))
            self.operations.send({"command": "fail", "error": problem_of(error)})
        else:
            output = self._root.result()
            command = {"command": "return", **self._output_members(output)}
            self.operations.send(command | self._losers.members() | self._unread_members(), output)

    def _continuation_command(self, input: Any, source: str) -> Json:
        subject = f"the next input of {self._function.name}"
        try:
            value = self._sent(input, self._function._input_type, subject)
        except CutText as error:
            if not self._is_job:
                raise
            return {"command": "fail", "error": problem_of(undeliverable_input(str(error)))}
        return {"command": "continue", "value": value, "source": source} | self._unread_members()

    def _output_members(self, output: Any) -> Json:
        subject = f"the output of {self._function.name}"
        try:
            return output_members(self._sent(output, self._function._output_type, subject))
        except CutText:
            return CUT_OUTPUT

    def _may_fail(self, group: BaseException) -> bool:
        return all(isinstance(error, StepFailed) and error in self._tolerated
                   for error in leaves(group))

    def _is_cut_in_job(self, error: BaseException) -> bool:
        return self._is_job and isinstance(error, CutText)

    def _check_failure(self, group: BaseException) -> None:
        """Raise an error unless the function means to fail its run."""
        for error in leaves(group):
            if isinstance(error, (StepError, *self._function._fail_on)) or self._may_fail(error):
                continue
            if self._is_cut_in_job(error):
                continue
            if not isinstance(error, StepFailed):
                raise defect(error, self._function._source, group=group)
            if self._delivered_error and self._delivered_error[0] is error:
                raise Uncaught(self._delivered_error[1])
            if error in self._uncompensated:
                raise late_failure(error, self._function._source)

    # Operations

    async def perform(self, operation: Operation[Any]) -> Any:
        use = operation.use or {}
        if self.loop.is_evicted:
            await self.loop.create_future()
        if use.get("kind") == "signal":
            return await self._wait_for_signal(operation)
        if not use and operation.name == "sleep":
            return await self._wait(self.loop.create_future(), operation.arguments,
                                    operation.source)
        if not use and operation.name == "sleep_until":
            return await self._wait(self.loop.create_future(),
                                    operation.arguments - self.loop.now_ms, operation.source)
        if not use and operation.name == "commit":
            self._late_work.note_commit()
            self._losers.note_commit(current_lineage())
            return self.operations.send({"command": "commit"})

        is_compensation = not use and operation.name == "compensate"
        if is_compensation:
            self._uncompensated.clear()
            self._late_work.note_compensation(
                task.branch for task in self.loop.tasks() if task is not self._root
            )
            self._losers.note_compensation()
        may_be_late = self._late_work.note_operation(operation)
        if use.get("kind") in ("child", "event", "human"):
            self._check_shielded(operation.source)

        command, deadline = self._checked_command(operation), None
        if use.get("kind") in ("event", "human") and "timeoutMs" in operation.arguments:
            deadline = self.loop.now_ms + operation.arguments["timeoutMs"]
        while True:
            future = self.loop.create_future()
            complete = functools.partial(self._complete, operation, future)
            finish = complete if is_compensation else self._late_work.bind(complete)
            id = self.operations.start(command, Open(finish, operation))
            if is_compensation:
                self._late_work.note_open(future)
            timeout_ms = deadline and deadline - self.loop.now_ms
            result = await self._await_operation(id, operation, future, timeout_ms)
            if is_compensation:
                self._late_work.note_compensated()
            elif is_reversible(operation):
                work = Work(id, operation.name, operation.source, current_lineage(), may_be_late)
                self._losers.note_result(work)
            if result is not _MALFORMED:
                return result

    async def _await_operation(
        self, id: int, operation: Operation[Any], future: asyncio.Future[Any],
        timeout_ms: int | None,
    ) -> Any:
        use, task = operation.use or {}, typing.cast(Task, asyncio.current_task())
        lacks_input = use.get("kind") == "inline" and not operation.declaration.has_input
        if lacks_input:
            self.twins.note_open(id, operation)

        task.has_open_operation = True
        try:
            return await self._wait(future, timeout_ms, operation.source)
        except asyncio.CancelledError:
            if "waitForStopMs" in use and id in self.operations.open:
                stopped = self.loop.create_future()
                finish = self._late_work.bind(stopped.set_result)
                self.operations.stop(id, use["waitForStopMs"], finish)
                await outlast_cancels(stopped)
            raise
        finally:
            self.operations.cancel(id)
            task.has_open_operation = False
            if lacks_input:
                self.twins.note_closed(id, operation)

    def _check_shielded(self, source: str) -> None:
        """Check a wait. Only one that follows a cancel is known to be part of a clean-up."""
        is_live = not (self.is_replaying or self.loop.is_evicted)
        if self._is_cancelled and is_live:
            task = asyncio.current_task()
            if isinstance(task, Task) and not task.is_protected:
                self.checks.warn_of_unshielded(source)

    def _checked_command(self, operation: Operation[Any]) -> Json:
        try:
            command = describe(operation, self._function._calls, self._started_by)
            if operation.declaration and not self.is_replaying:
                check_losses(operation)
                check_secrets(operation)
                self.checks.check_declaration(operation)
                self._check_input(operation)
        except (ValueError, TypeError) as error:
            self.loop.defects.append(f"{operation.source}: {error}")
            raise
        if self._is_job:
            check_job_input(command)
        return command

    def _complete(
        self, operation: Operation[Any], future: asyncio.Future[Any], input: Json
    ) -> None:
        if input["input"] == "error":
            error = StepFailed(operation.name, input["error"])
            if error.type == "timeout" and not self.is_replaying:
                self.checks.check_timeout(operation)

            pauses = "pauseOnError" in (operation.use or {}) and not self.is_replaying
            if pauses or input["error"].get("type") == CODE_ERROR_TYPE:
                raise Uncaught(input["id"])
            self._delivered_error = error, input["id"]
            self._failed_ids[error] = input["id"]
            self._uncompensated.add(error)
            if input.get("mayFail"):
                self._tolerated.add(error)
            if "harmless" in (operation.use or {}):
                self._harmless.add(error)
            future.set_exception(error)
        else:
            future.set_result(self._read(operation, input.get("value")))

    def _read(self, operation: Operation[Any], value: Any) -> Any:
        use = operation.use or {}
        if use.get("wait") is False:  # An operator who skips the start can give any value.
            return value.get("workflowId") if isinstance(value, dict) else None

        try:
            return self._variables.run(operation.read, value)
        except _CONVERSION_ERRORS as error:
            if use.get("kind") != "event":
                raise WorkflowCodeError(
                    f"{operation.source}: the result of {operation.name} is invalid: {error}; "
                    "correct its declared type and retry, or fork the run"
                ) from None
            if not self.is_replaying:
                self.checks.warn(f"has ignored an event {operation.name}: {error}")
                self.misdelivery.note_unfit(use["type"])
            return _MALFORMED

    async def _wait_for_signal(self, operation: Operation[Any]) -> Any:
        type = operation.declaration._use["type"]
        if type in self._handlers:
            self.loop.reject(f"{type} has a handler, so the function cannot also await it")
        future = self.loop.create_future()
        waiter = Waiter(future, operation, self._late_work.bind(future.set_result), self._place)
        queue = self._waiters.setdefault(type, collections.deque())
        if not self.is_replaying:
            self.misdelivery.note_wait(queue, waiter)
        queue.append(waiter)
        try:
            return await self._wait(future, operation.arguments.get("timeoutMs"), operation.source)
        finally:
            queue.remove(waiter)
            if not queue:
                del self._waiters[type]

    async def _wait(
        self, future: asyncio.Future[Any], timeout_ms: int | None, source: str | None = None
    ) -> Any:
        """Return the result of the future, or None after the timeout."""
        if timeout_ms is None:
            stop = self._late_work.begin_wait()
        else:
            stop = self._start_timer(timeout_ms, functools.partial(_resolve, future), source)
        uncount = count_wait()
        try:
            return await future
        finally:
            stop()
            uncount()

    def _start_timer(
        self, duration_ms: int, action: Callable[[], None], source: str | None = None
    ) -> Callable[[], None]:
        source = source or caller()
        self._check_shielded(source)

        until_ms = self.loop.now_ms + max(duration_ms, 0)
        resume, uncount = self._late_work.bind(action), count_wait()

        def fire() -> None:
            uncount()  # `asyncio.timeout` does not stop a timer that has fired.
            resume()

        stop_timer = self.operations.start_timer(until_ms, fire, source)
        end_wait = self._late_work.begin_wait()

        def stop() -> None:
            stop_timer()
            end_wait()
            uncount()

        return stop

    def report_unawaited(self, operation: Operation[Any]) -> None:
        self.loop.defects.append(f"{operation.source}: {operation.name} is not awaited; add await, "
                                 "or pass it to asyncio.create_task")

    # The other methods of Context

    async def shield(self, work: Awaitable[Any]) -> Any:
        inner = asyncio.ensure_future(work)
        if isinstance(inner, Shieldable):
            inner.shield()

        cancellation = await outlast_cancels(inner)
        result = inner.result()
        if cancellation:
            raise cancellation
        return result

    async def until(self, condition: Callable[[], object], timeout_ms: int | None) -> bool:
        if condition():
            return True
        future = self.loop.create_future()
        self._conditions[future] = self._late_work.bind(condition)
        try:
            return bool(await self._wait(future, timeout_ms))
        finally:
            del self._conditions[future]

    def add_handler(self, message: Declaration, handler: Callable[..., Any]) -> None:
        type = message._use["type"]
        if type in self._waiters:
            self.loop.reject(f"the function awaits {type}, so it cannot also have a handler for it")
        check_supported(message._result_type, f"the data of {type}")
        self._handlers[type] = message, handler

    def set_attributes(self, attributes: Mapping[str, Any]) -> None:
        self.operations.send({"command": "attributes", "values": to_json(dict(attributes))})

    def settle(self, error: StepFailed, effect: str) -> None:
        if not isinstance(error, StepFailed) or error not in self._failed_ids:
            raise TypeError("ctx.settle takes the StepFailed that a step of this run has raised")
        self.operations.send({"command": "settle", "operation": self._failed_ids[error],
                              "effect": effect, "source": caller()})

    def continue_with(self, input: Any) -> NoReturn:
        if asyncio.current_task() is not self._root:
            self.loop.reject("only the function itself can call ctx.continue_with, not a handler "
                             "or another task")
        can_wait = any(inspect.iscoroutinefunction(each) for _, each in self._handlers.values())
        is_waiting = not all(task.done() for task in self._running_handlers)
        if (can_wait or is_waiting) and not callable(input):
            self.loop.reject("a handler could still change the state; pass ctx.continue_with a "
                             "function, as in ctx.continue_with(lambda: state)")
        raise _Continuation(input)

    # Values

    def _convert(self, value: Any, target: Any) -> Any:
        if target is Any or type(value) is target:
            return value
        read = functools.partial(convert, target=target, path="value")
        result = self.defaults.read(value, target, read, self._place)
        self.renames += renames(None, value, Origin(result, target))
        return with_sorted_sets(result) if has_sets(target) else result

    def _check_input(self, operation: Operation[Any]) -> None:
        target, subject = operation.target, f"the input of {operation.name}"
        if target in (Any, object):
            return
        try:
            check_delivery(operation.value, operation.written, target, subject, self._warnings)
        except ValueError as error:
            raise ValueError(f"{subject} {error}") from None

    def _sent(self, value: Any, target: Any, subject: str) -> Any:
        try:
            if self.is_replaying or target is Any:
                return to_json(value, target)
            return parse(delivered(value, target, subject, self._warnings))
        except ValueError as error:
            kind = CutText if isinstance(error, CutText) else ValueError
            raise kind(f"{subject} {error}") from None
