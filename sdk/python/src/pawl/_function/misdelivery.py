"""Notices the messages that cannot reach the wait for which they are meant.

The oldest open wait takes a signal, even if it has lost a race. The memo of a turn reports a wait
that starts behind such a one, and the cluster then pauses the run. It also reports the types of the
messages whose data did not fit, which the cluster lists.
"""

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any

from pawl._declared.operations import Json, Operation, given
from pawl._function.tasks import Branch, Task, current_lineage


@dataclass(eq=False, slots=True)
class Waiter:
    """The current task's wait for a signal."""

    future: asyncio.Future[Any]
    operation: Operation[Any]
    resume: Callable[[Any], None]
    place: str
    """Identifies the input during which the wait started."""
    task: asyncio.Task[Any] | None = field(default_factory=asyncio.current_task)
    lineage: list[Branch] = field(default_factory=current_lineage)

    def hides_from(self, later: Waiter) -> bool:
        """Whether it is open, although the code that has started `later` has stopped waiting."""
        if self.future.done() or later.future.done() or self.place == later.place:
            return False
        if isinstance(self.task, Task) and self.task.is_polled:
            return self.operation.source == later.operation.source
        return any(branch.is_unread and branch not in later.lineage for branch in self.lineage)


class Misdelivery:
    def __init__(self) -> None:
        self._pairs: list[tuple[Waiter, Waiter]] = []
        self._repeated: Json | None = None
        self._unfit: set[str] = set()

    def note_wait(self, queue: Sequence[Waiter], later: Waiter) -> None:
        """Comparing only the ends of the queue keeps the time for many waits linear."""
        if queue:
            self._pairs += (queue[0], later), (queue[-1], later)

    def note_unfit(self, type: str) -> None:
        self._unfit.add(type)

    def end_input(self) -> None:
        """Until it is idle, the function may still cancel or await the earlier wait."""
        for earlier, later in self._pairs:
            if not self._repeated and earlier.hides_from(later):
                self._repeated = {"type": later.operation.declaration._use["type"],
                                  "source": later.operation.source}
        self._pairs.clear()

    def take_memo(self) -> Json:
        memo = given(repeatedWait=self._repeated, unfitMessages=sorted(self._unfit) or None)
        self._repeated = None
        self._unfit.clear()
        return memo
