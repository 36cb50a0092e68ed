"""Finds the work that a task completes after it has lost a race, if nothing awaits it later."""

import asyncio
from collections.abc import Callable, Generator
from typing import Any

AS_COMPLETED = ("as_completed", "_AsCompletedIterator")
_LOSERS_MAX = 1024  # A run holds no more compensations.


class Contender(asyncio.Task[Any]):
    """A task that knows whether the function has stopped waiting for it.

    `asyncio.wait` removes its callback from the tasks that it leaves pending. `as_completed` leaves
    its callback, and reads a result only when the function asks for the next one.
    """

    parent: "asyncio.Task[Any] | None" = None
    is_abandoned = False
    uses = 0
    _waiters = 0

    def add_done_callback(self, callback: Callable[[Any], object], /, **options: Any) -> None:
        super().add_done_callback(callback, **options)
        self._note_use()
        if getattr(callback, "__qualname__", "").startswith(AS_COMPLETED):
            self.is_abandoned = self._waiters == 0
        else:
            self._waiters += 1

    def remove_done_callback(self, callback: Callable[[Any], object], /) -> int:
        count = super().remove_done_callback(callback)
        self._waiters -= count
        if count > 0 and self._waiters == 0:
            self.is_abandoned = True
        return count

    def result(self) -> Any:
        self._note_use()
        return super().result()

    def __await__(self) -> Generator[Any, None, Any]:
        self._note_use()
        return super().__await__()

    def _note_use(self) -> None:
        self.is_abandoned = False
        self.uses += 1


class Losers:
    def __init__(self) -> None:
        self._found: dict[int, tuple[Contender, int]] = {}

    def note_result(self, id: int) -> None:
        """Note that the current task has received the result of a reversible operation."""
        task = asyncio.current_task()
        while isinstance(task, Contender) and not task.done():
            if task.is_abandoned:
                self._found[id] = task, task.uses
                return
            task = task.parent

    def members(self) -> dict[str, list[int]]:
        """Return what the command `return` says about them."""
        ids = [id for id, (task, uses) in self._found.items() if task.uses == uses]
        return {"losers": ids[-_LOSERS_MAX:]} if ids else {}
