"""Finds the work of a branch that has outlived a `ctx.compensate()`.

The cluster cannot tell such work from an alternative that the function starts on purpose. Here,
running code has a generation: the number of compensations that it follows. A wait passes its
generation on to the code that it resumes, so a branch that was already waiting keeps an older one.
A task that has compensated is never behind that compensation, whatever resumes it. The function is
no branch of its handlers, so it also follows their compensations that finish while it waits.

Work of an older generation is late if the compensation is still open, or if an older task starts
it. The function and its handlers cannot await each other, so their work is only doubtful. So is the
work of an older task that newer code wakes, as through a queue or a lock. Late work stops the
return, and doubtful work is listed.
"""

import asyncio
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from typing import Any

from pawl._declared.operations import Operation, WorkflowCodeError
from pawl._function.tasks import Branch, current_lineage

_is_in_handler = ContextVar("is_in_handler", default=False)
_task_generation = ContextVar("task_generation", default=0)


def is_reversible(operation: Operation[Any]) -> bool:
    use = operation.use or {}
    return bool(use.get("compensate") or (use.get("kind") == "child" and use["wait"]))


class LateWork:
    def __init__(self) -> None:
        self._generation = 0
        self._compensations = 0
        self._last_finished = 0
        self._last_outside_handlers = 0
        self._first: Operation[Any] | None = None
        self._open: list[asyncio.Future[Any]] = []
        self._older: set[Branch] = set()

    def begin_input(self) -> None:
        """Code follows all compensations, unless a wait then restores its own generation."""
        self._generation = self._compensations

    def bind[**Parameters, Result](
        self, resume: Callable[Parameters, Result]
    ) -> Callable[Parameters, Result]:
        """Return a function that restores the current generation before it calls `resume`."""
        generation = self._current()
        follows_handlers = generation == self._compensations and not _is_in_handler.get()

        def bound(*args: Parameters.args, **kwargs: Parameters.kwargs) -> Result:
            self._generation = generation
            if follows_handlers and self._last_outside_handlers <= generation:
                self._generation = max(generation, self._last_finished)
            return resume(*args, **kwargs)

        return bound

    def begin_wait(self) -> Callable[[], None]:
        """Return a function to call when the wait ends.

        A timeout from before a compensation can end a later wait, whose code is still not late.
        """
        generation = self._generation

        def end_wait() -> None:
            self._generation = max(self._generation, generation)

        return end_wait

    def _current(self) -> int:
        return max(self._generation, _task_generation.get())

    def note_handler(self) -> None:
        """Note that the current task runs a handler."""
        _is_in_handler.set(True)

    def note_compensation(self, running: Iterable[Branch]) -> None:
        self._compensations += 1
        self._first = None
        self._older = set(running).difference(current_lineage())
        _task_generation.set(self._compensations)
        if not _is_in_handler.get():
            self._last_outside_handlers = self._compensations

    def note_open(self, compensation: asyncio.Future[Any]) -> None:
        self._open = [each for each in self._open if not each.done()] + [compensation]

    def note_compensated(self) -> None:
        """Note that the compensation of the current task has finished."""
        self._last_finished = max(self._last_finished, _task_generation.get())

    def note_commit(self) -> None:
        self._first = None

    def note_operation(self, operation: Operation[Any]) -> bool:
        """Return whether the operation may be late."""
        if not (self._compensations and is_reversible(operation)):
            return False

        is_behind = self._current() < self._compensations
        is_in_older_task = not self._older.isdisjoint(current_lineage())
        has_handler = _is_in_handler.get() or self._last_outside_handlers < self._compensations
        is_open = not all(each.done() for each in self._open)
        if is_behind and (is_open or (is_in_older_task and not has_handler)):
            self._first = self._first or operation
        return is_behind or is_in_older_task

    def check_return(self) -> None:
        """A return discards the pending compensations, and would keep late work in silence."""
        if self._first is not None:
            raise WorkflowCodeError(
                f"{self._first.source}: a branch that outlived ctx.compensate() has started "
                f"{self._first.name}; before the return, wait for all branches and call "
                "ctx.compensate() to reverse that work, or ctx.commit() to keep it"
            )
