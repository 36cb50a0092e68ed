"""An event loop without I/O or a clock, on which asyncio behaves the same in every replay."""

import asyncio
import collections
import contextvars
import sys
from collections.abc import Callable
from types import AsyncGeneratorType
from typing import Any, NoReturn

from pawl._declared.guards import CoroutineWatch, Guarded
from pawl._function.asyncio_support import (
    NumberingLoop,
    is_in_as_completed,
    number_gathers,
    shield_callbacks,
)
from pawl._function.tasks import Task, application_line
from pawl._function.unrecorded import NO_IO, Unrecorded
from pawl._logs import log

_CALLBACKS_MAX = 1_000_000
_THROWS_MAX = 100
# The coroutines that catch every exception. The collector would resume them inside another run.
_unclosable: list[object] = []


class _Evicted(BaseException):
    """Unwinds a function that leaves the cache. Its run is not cancelled."""


class _Timer(asyncio.TimerHandle):
    stop: Callable[[], None] | None = None
    has_cancelled = False


def _unwind_coroutine(coroutine: Any) -> None:
    for _ in range(_THROWS_MAX):  # Each `await` in a `finally` suspends it again.
        try:
            coroutine.throw(_Evicted())
        except BaseException:  # The run has not met this error, so it is not logged.
            return
    _unclosable.append(coroutine)


def _ignore_timer(_duration_ms: int, _action: Callable[[], None]) -> Callable[[], None]:
    return lambda: None


class Loop(Guarded, NumberingLoop):
    """Runs the tasks of one call of a function.

    `start_timer` receives the milliseconds and an action, and returns a way to stop the timer.
    """

    def __init__(
        self, start_timer: Callable[[int, Callable[[], None]], Callable[[], None]]
    ) -> None:
        number_gathers()
        shield_callbacks()  # If this fails, no function may start.
        self.defects = []
        self.unread_errors: dict[int, BaseException] = {}  # by the number of their task
        self.unrecorded = Unrecorded()
        self.now_ms = 0
        self.is_evicted = False
        self.follows_0_8 = False
        self.has_departed_from_0_8 = False
        self._start_timer = start_timer
        self._budget = 0
        self._expired: _Timer | None = None
        self._ready: collections.deque[asyncio.Handle] = collections.deque()
        # These references keep the collector from running a `finally` at a time of its choice.
        self._tasks: dict[Task, None] = {}
        self._generators: list[AsyncGeneratorType[Any, Any]] = []

    def seed(self, salt: int) -> None:
        """`salt` should differ between runs: asyncio keeps the tasks of all loops in one set."""
        self.last_number = salt << 20

    def tasks(self) -> list[Task]:
        return list(self._tasks)

    def run_inside(self, action: Callable[..., None], *args: Any) -> None:
        """Call `action` with this loop as the running one."""
        outer, hooks = asyncio._get_running_loop(), sys.get_asyncgen_hooks()
        self._budget = _CALLBACKS_MAX
        asyncio._set_running_loop(self)
        sys.set_asyncgen_hooks(self._keep_generator, None)
        try:
            with CoroutineWatch():
                action(*args)
        finally:
            sys.set_asyncgen_hooks(*hooks)
            asyncio._set_running_loop(outer)

    def run_until_idle(self) -> None:
        while self._ready:
            self._budget -= 1
            if self._budget < 0:
                self.defects.append("the function never waits; it must await a step or a timer")
                return
            handle = self._ready.popleft()
            if not handle.cancelled():
                self._run(handle)
        self._expired = None

    def _run(self, handle: asyncio.Handle) -> None:
        if isinstance(handle, _Timer):
            self._expired = handle
        handle._run()
        if self._expired and self._expired.has_cancelled:
            self._expired = None

    def note_cancel(self) -> bool:
        """Return whether a cancel is a timeout: the first after a timer that its owner still holds.

        A sleep is none, because it releases its timer before it returns.
        """
        if self._expired is None or self._expired.cancelled():
            return False
        self._expired.has_cancelled = True
        return True

    def departs_from_0_8(self) -> bool:
        """Return whether to start a task eagerly, or to keep a group from cancelling twice.

        Release 0.8.0 did neither, and the runs that it has recorded on Python 3.15 can show that.
        """
        self.has_departed_from_0_8 = not self.follows_0_8
        return self.has_departed_from_0_8

    def evict(self) -> None:
        """Unwind every task. The caller must discard what they ask for meanwhile."""
        self.is_evicted = True
        self._start_timer = _ignore_timer
        if self._tasks or self._generators:
            self.run_inside(self._unwind)

    def _unwind(self) -> None:
        """Throw into the coroutines themselves: a task can raise only CancelledError in its own."""
        for _ in range(_THROWS_MAX):  # A `finally` can start further tasks.
            if not self._tasks:
                self._ready.clear()
                generators, self._generators = self._generators, []
                if not generators:
                    return
                for generator in generators:
                    self.create_task(generator.aclose())
                self.run_until_idle()

            tasks, self._tasks = self._tasks, {}
            for task in reversed(tasks):
                asyncio._enter_task(self, task)
                task.variables.run(_unwind_coroutine, task.get_coro())
                asyncio._leave_task(self, task)
        _unclosable.append(self)

    def _keep_generator(self, generator: Any) -> None:
        self._generators = [each for each in self._generators if each.ag_frame] + [generator]

    def time(self) -> float:
        return self.now_ms / 1000

    def call_soon(  # type: ignore[override]
        self, callback: Callable[..., object], *args: Any,
        context: contextvars.Context | None = None,
    ) -> asyncio.Handle:
        handle = asyncio.Handle(callback, args, self, context)
        self._ready.append(handle)
        if self._is_called_from_outside() and not self.is_evicted:
            self.unrecorded.note_outside_call(sys._getframe(1))
        return handle

    def call_later(  # type: ignore[override]
        self, delay: float, callback: Callable[..., object], *args: Any,
        context: contextvars.Context | None = None,
    ) -> asyncio.TimerHandle:
        return self.call_at(self.time() + delay, callback, *args, context=context)

    def call_at(  # type: ignore[override]
        self, when: float, callback: Callable[..., object], *args: Any,
        context: contextvars.Context | None = None,
    ) -> asyncio.TimerHandle:
        timer = _Timer(when, callback, args, self, context)
        if when <= self.time():
            self._ready.append(timer)
        elif when != float("inf"):
            duration_ms = max(round(when * 1000) - self.now_ms, 1)
            timer.stop = self._start_timer(duration_ms, lambda: self._ready.append(timer))
        return timer

    def _timer_handle_cancelled(self, timer: _Timer) -> None:
        if timer.stop:
            timer.stop()
            timer.stop = None

    def create_future(self) -> asyncio.Future[Any]:
        future = super().create_future()
        self.unrecorded.note_future(sys._getframe(1), future)
        return future

    def get_debug(self) -> bool:
        # This call is all that a loop sees of `asyncio.Future()`.
        self.unrecorded.note_future(sys._getframe(1), None)
        return False

    def create_task(self, coro: Any, **options: Any) -> Task:
        if is_in_as_completed(sys._getframe(1)):
            coro.close()
            self.reject("asyncio.as_completed starts coroutines in a random order; pass it tasks "
                        "from asyncio.create_task")

        self.last_number += 1
        variables = options.get("context")
        is_eager = bool(options.get("eager_start")) and self.departs_from_0_8()
        task = Task(self, coro, options.get("name"),
                    contextvars.copy_context() if variables is None else variables, is_eager)
        self._tasks[task] = None
        asyncio.Task.add_done_callback(task, self._remove)  # The loop is not one of its waiters.
        return task

    def _remove(self, task: Task) -> None:
        self._tasks.pop(task, None)
        error = task.finish()
        if isinstance(error, Exception) and not task.is_error_read:
            self.unread_errors[task.number] = error

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        if "handle" in context:  # A callback has raised an error.
            self.defects.append(f"{context['message']}: {context.get('exception')!r}")
        elif "exception" in context:
            log.warning("%s", context["message"], exc_info=context["exception"])

    def get_task_factory(self) -> None:
        return None

    def get_exception_handler(self) -> None:
        return None

    def is_running(self) -> bool:
        return True

    def is_closed(self) -> bool:
        return False

    def reject(self, message: str) -> NoReturn:
        """Raise an error, and report the defect even if the function catches that."""
        frame = sys._getframe(1)
        if self._is_called_from_outside():
            line = self.unrecorded.note_outside_call(frame, is_rejected=True)
        else:
            line = application_line(frame)
        self.defects.append(f"{line}: {message}")
        raise RuntimeError(message)

    def _is_called_from_outside(self) -> bool:
        return asyncio._get_running_loop() is not self

    def _reject_io(self, *_arguments: Any, **_options: Any) -> NoReturn:
        self.reject(NO_IO)


for _name in vars(asyncio.AbstractEventLoop):
    if _name not in {*vars(Loop), *vars(NumberingLoop)} and not _name.startswith("_"):
        setattr(Loop, _name, Loop._reject_io)
