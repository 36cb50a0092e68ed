"""The tasks of a function. Each records whether it was awaited, cancelled or shielded."""

import asyncio
import contextvars
import sys
from collections.abc import Callable, Generator
from dataclasses import dataclass
from types import FrameType
from typing import TYPE_CHECKING, Any

from pawl._declared.guards import is_application, own_line, source_line
from pawl._declared.operations import Operation
from pawl._function.asyncio_support import Numbered, Shieldable, is_in_task_group

if TYPE_CHECKING:
    from pawl._function.loop import Loop

_RUN_CALLBACK = asyncio.Handle._run.__code__  # The frames outside it belong to the worker.


@dataclass(eq=False, slots=True)
class Branch:
    """What remains of a task after its end. It keeps no task or result alive."""

    parent: Branch | None
    is_unread: bool = False
    """The task's last waiter has left it, or it is one operation that was cancelled unawaited."""
    is_cancelled: bool = False
    """The function has cancelled the task in the middle of its work, and it has ended that way."""
    is_shielded: bool = False
    is_finished: bool = False
    waits: int = 0
    """The open operations and timers of the task, and of the tasks that it has started."""

    @property
    def is_abandoned(self) -> bool:
        """Whether the function has cancelled the task, or has left it running or unread."""
        is_left = not self.is_finished and self.waits > 0
        return self.is_cancelled or self.is_unread or is_left

    def lineage(self) -> list[Branch]:
        """Return this branch, and those of the running or cancelled tasks that have led to it."""
        found = [self]
        while parent := found[-1].parent:
            if parent.is_finished and not parent.is_cancelled:
                # Tasks that each start the next one would form an endless chain.
                found[-1].parent = parent.parent
            else:
                found.append(parent)
        return found


def current_lineage() -> list[Branch]:
    task = asyncio.current_task()
    return task.branch.lineage() if isinstance(task, Task) else []


def _line_in_task(frame: FrameType | None) -> str | None:
    while frame and frame.f_code is not _RUN_CALLBACK:
        if is_application(frame.f_code.co_filename):
            return source_line(frame.f_code.co_filename, frame.f_lineno)
        frame = frame.f_back

    task = asyncio.current_task() if frame else None
    return task.origin if isinstance(task, Task) else None


def application_line(frame: FrameType) -> str:
    """Return the line that has called a library, also if the library has started a task since."""
    return _line_in_task(frame) or own_line(frame)


def count_wait() -> Callable[[], None]:
    """Count a wait of the current task, until the first call of the returned function."""
    branches = current_lineage()
    for branch in branches:
        branch.waits += 1

    def uncount() -> None:
        while branches:
            branches.pop().waits -= 1

    return uncount


class Task(Numbered, Shieldable, asyncio.Task[Any]):
    waiters = 0
    is_error_read = False
    has_open_operation = False
    is_polled = False  # It is one operation, which the function has only checked with `done`.
    has_met_cancel = False  # Unlike `cancelling`, it stays set after `uncancel`.
    _is_error_owed = False
    _is_interrupted = False
    _ignores_next_cancel = False
    _last_number_at_cancel = 0
    _must_cancel: bool  # asyncio has yet to raise a requested cancel in the task.

    def __init__(
        self, loop: Loop, coroutine: Any, name: str | None, variables: contextvars.Context,
        is_eager: bool,
    ) -> None:
        self.number = loop.last_number  # The constructor already adds the task to a set.
        self.variables = variables
        self.origin: str | None = None
        if asyncio.current_task(loop):
            self.origin = _line_in_task(sys._getframe(1))
        self.branch = Branch(next(iter(current_lineage()), None))
        self._is_unawaited_operation = isinstance(coroutine, Operation)
        self._own_loop = loop
        super().__init__(coroutine, loop=loop, name=name, context=variables, eager_start=is_eager)

    @property
    def is_protected(self) -> bool:
        return any(branch.is_shielded for branch in self.branch.lineage())

    def shield(self) -> None:
        self.branch.is_shielded = True

    def cancel(self, msg: Any = None) -> bool:
        # The function does not want this effect, even if the cancel comes too late.
        self.branch.is_unread |= self._is_unawaited_operation
        if self.done():
            return False
        is_timeout = self._own_loop.note_cancel()
        if self._ignores_next_cancel and not is_timeout:
            self._ignores_next_cancel = False
            return True

        sender = asyncio.current_task(self._own_loop)
        is_passed_on = isinstance(sender, Task) and sender._passes_cancel_to(self)
        # An idle consumer of a queue has no open wait, and the function has used all of its work.
        is_at_work = self.branch.waits or self.branch.is_unread
        if is_at_work and not (is_timeout or is_passed_on or sender is self):
            self._is_interrupted = True

        self.has_met_cancel = True
        self._last_number_at_cancel = self._own_loop.last_number
        return super().cancel(msg)

    def _passes_cancel_to(self, other: Task) -> bool:
        """Whether this task only reacts to a cancel of its own, which accounts for `other` too.

        It cannot react to one that it has not received, as when `TaskGroup.cancel` has begun with
        its caller. That cancel also says nothing about the tasks that were started after it.
        """
        has_received = self.cancelling() > 0 and not self._must_cancel
        return has_received and other.number <= self._last_number_at_cancel

    def cancelling(self) -> int:
        count = super().cancelling()
        # A group asks only to decide whether it cancels the task a second time.
        if count and is_in_task_group(sys._getframe(1)) and self._own_loop.departs_from_0_8():
            return 0
        return count

    def uncancel(self) -> int:
        count = super().uncancel()
        if not count:  # The task continues, as the parent of a cancelled group does.
            self._is_interrupted = False
        return count

    def cancel_once(self) -> None:
        """Cancel the task before its owner does. A second error would interrupt its clean-up."""
        self.cancel()
        self._ignores_next_cancel = True

    def note_run_cancelled(self) -> None:
        self.has_met_cancel = self.cancelling() > 0

        # A cancelled `gather` or `shield` discards errors, so from now on a task must read them.
        self._is_error_owed = not any(each.is_shielded for each in self.branch.lineage()[1:])

    def finish(self) -> BaseException | None:
        """Note the end of the task, and return its error."""
        self.branch.is_finished = True
        if self.cancelled():
            self.branch.is_cancelled = self._is_interrupted
            return None
        return super().exception()

    def add_done_callback(self, callback: Callable[[Any], object], /, **options: Any) -> None:
        super().add_done_callback(callback, **options)
        self.waiters += 1
        self._note_awaited()

    def remove_done_callback(self, callback: Callable[[Any], object], /) -> int:
        count = super().remove_done_callback(callback)
        self.waiters -= count
        if count and not self.waiters and not self.branch.is_shielded:
            self.branch.is_unread = True
        return count

    def done(self) -> bool:
        if self._is_unawaited_operation and is_application(sys._getframe(1).f_code.co_filename):
            self.is_polled = True
        return super().done()

    def result(self) -> Any:
        self._note_read()
        return super().result()

    def exception(self) -> BaseException | None:
        if is_in_task_group(sys._getframe(1)):  # Unlike `gather`, it always raises the error.
            self._is_error_owed = False
        self._note_read()
        return super().exception()

    def __await__(self) -> Generator[Any, None, Any]:
        self._note_read()
        return super().__await__()

    def _note_awaited(self) -> None:
        self.branch.is_unread = self._is_unawaited_operation = self.is_polled = False

    def _note_read(self) -> None:
        self._note_awaited()
        if not self._is_error_owed or asyncio.current_task(self._own_loop):
            self.is_error_read = True
            self._own_loop.unread_errors.pop(self.number, None)


async def outlast_cancels(future: asyncio.Future[Any]) -> asyncio.CancelledError | None:
    """Wait until the future is done. Return the cancellation that has arrived meanwhile."""
    cancellation = None
    while not future.done():
        try:
            await asyncio.wait([future])
        except asyncio.CancelledError as error:
            cancellation = error
    return cancellation
