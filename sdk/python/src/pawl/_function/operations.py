"""The open operations and timers of one call of a function, and the commands that announce them."""

import collections
import functools
import heapq
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from pawl._declared.operations import Json, Operation
from pawl._function.commands import Command
from pawl._function.runtime import wait_for_depth

# Later timers stay here until earlier ones have fired. Open runs depend on this number.
_ARMED_TIMERS_MAX = 128


@dataclass(slots=True)
class Open:
    """`finish` receives the input that ends the operation. A timer has no `operation`."""

    finish: Callable[[Json], None]
    operation: Operation[Any] | None = None


@dataclass(eq=False, slots=True)
class _Timer:
    until_ms: int
    action: Callable[[], None]
    source: str


class Operations:
    def __init__(self) -> None:
        self.outbox: collections.deque[Command] = collections.deque()
        """The commands that no turn has recorded yet."""
        self.open: dict[int, Open] = {}
        self.last_id = 0
        self._timers: dict[_Timer, None] = {}
        self._armed: dict[_Timer, int] = {}
        self._have_timers_changed = False

    @property
    def has_open(self) -> bool:
        """Whether a result or a timer is still to come."""
        return bool(self._timers) or any(entry.operation for entry in self.open.values())

    @property
    def has_open_work(self) -> bool:
        """Whether an operation is open that does work, instead of only waiting."""
        uses = (entry.operation.use or {} for entry in self.open.values() if entry.operation)
        return any(use.get("kind") not in ("event", "human") for use in uses)

    def send(self, members: Json, passed: Any = None, target: Any = Any) -> None:
        self.outbox.append(Command(members, passed, target, wait_for_depth(members)))

    def start(self, members: Json, entry: Open) -> int:
        self.last_id += 1
        self.open[self.last_id] = entry
        origin = (entry.operation.value, entry.operation.target) if entry.operation else ()
        self.send(members | {"id": self.last_id}, *origin)
        return self.last_id

    def cancel(self, id: int) -> None:
        """End an operation, unless it has ended."""
        if self.open.pop(id, None):
            self.send({"command": "cancel", "id": id})

    def stop(self, id: int, timeout_ms: int, finish: Callable[[Json], None]) -> None:
        """End an open step, and call `finish` when its handler has stopped."""
        operation = self.open.pop(id).operation
        assert operation
        command = {"command": "stop", "operation": id, "timeoutMs": timeout_ms,
                   "source": operation.source}
        self.start(command, Open(finish, operation))

    def start_timer(
        self, until_ms: int, action: Callable[[], None], source: str
    ) -> Callable[[], None]:
        """Return a function that stops the timer."""
        timer = _Timer(until_ms, action, source)
        self._timers[timer] = None
        self._have_timers_changed = True
        return functools.partial(self._stop_timer, timer)

    def arm_timers(self) -> None:
        """Send the commands for the earliest timers. One that has stopped meanwhile costs none."""
        if not self._have_timers_changed:
            return
        self._have_timers_changed = False

        wanted = self._timers
        if len(wanted) > _ARMED_TIMERS_MAX:
            wanted = dict.fromkeys(heapq.nsmallest(_ARMED_TIMERS_MAX, wanted, lambda t: t.until_ms))
        for timer in [timer for timer in self._armed if timer not in wanted]:
            self.cancel(self._armed.pop(timer))
        for timer in wanted:
            if timer not in self._armed:
                command = {"command": "sleep", "until": timer.until_ms, "source": timer.source}
                self._armed[timer] = self.start(command, Open(functools.partial(self._fire, timer)))

    def _stop_timer(self, timer: _Timer) -> None:
        self._timers.pop(timer, None)
        self._have_timers_changed = True

    def _fire(self, timer: _Timer, _input: Json) -> None:
        del self._armed[timer]
        self._stop_timer(timer)
        timer.action()
