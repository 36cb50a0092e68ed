"""Notices that a function waits for work that its history does not record.

A worker can open an incident only while it holds a turn step. If a thread resumes the function
later, the run may never get another input, so the defect must be found before the turn is sent:

1. A future of `wrap_future`, or of AnyIO's threads, is certainly such work.
2. An event, a queue or a plain future may be set by a handler, or by a thread. The turn waits
   briefly to see which. A line that has stayed quiet never delays a turn of this process again.
3. A thread that comes even later is logged, and its line is no longer taken for quiet.
"""

import asyncio
import threading
from types import FrameType
from typing import Any

from pawl._declared.operations import WorkflowCodeError
from pawl._function.asyncio_support import Completer, completer_of
from pawl._function.tasks import application_line
from pawl._logs import log

NO_IO = "a function cannot do I/O or use threads; move this into ctx.step"

_PATIENCE_SECONDS = 2.0
_quiet_lines: set[str] = set()


def _has_foreign_thread() -> bool:
    return any(each is not threading.main_thread() and not each.name.startswith("pawl-")
               for each in threading.enumerate())


class Unrecorded:
    """The waits of one call of a function that something outside it could end."""

    __slots__ = ("_lines", "_open", "_woken", "_woken_at", "workflow_id")

    def __init__(self) -> None:
        self.workflow_id = ""
        self._lines: dict[str, None] = {}  # of all such waits, the latest last
        self._open: dict[tuple[str, Completer], asyncio.Future[Any] | None] = {}  # not yet checked
        self._woken: threading.Event | None = None  # while a turn waits
        self._woken_at: str | None = None

    def begin_input(self) -> None:
        self._woken_at = None

    def note_future(self, creator: FrameType, future: "asyncio.Future[Any] | None") -> None:
        """`future` is None if its constructor is still running."""
        completer = completer_of(creator)
        if completer is Completer.TASK:
            return

        line = application_line(creator)
        self._lines.pop(line, None)
        self._lines[line] = None
        self._open[line, completer] = future

    def note_outside_call(self, caller: FrameType) -> str:
        """Note that other code has called the idle function's loop. Return the line to blame."""
        if self._woken_at:
            return self._woken_at

        lines = list(self._lines)
        self._woken_at = lines[-1] if lines else application_line(caller)
        _quiet_lines.difference_update(lines)
        if woken := self._woken:
            woken.set()
        else:
            log.error("workflow %r cannot continue before its next input: %s: %s",
                      self.workflow_id, self._woken_at, NO_IO)
        return self._woken_at

    def check(self, expects_input: bool) -> None:
        """Raise WorkflowCodeError if the idle function waits for a thread.

        `expects_input` means that another turn will follow, which can report a defect.
        """
        self._open = {key: future for key, future in self._open.items()
                      if not (future and future.done())}
        for line, completer in self._open:
            if completer is Completer.THREAD:
                self._woken_at = line  # The incident says it, so the thread need not log it.
                raise WorkflowCodeError(f"{line}: {NO_IO}")
        if expects_input or not self._open:
            return

        lines = {line for line, _ in self._open} - _quiet_lines
        self._open = {}
        if lines:
            self._await_thread(lines)

    def _await_thread(self, lines: set[str]) -> None:
        self._woken = threading.Event()
        has_waited = _has_foreign_thread() and not self._woken_at
        if has_waited:
            self._woken.wait(_PATIENCE_SECONDS)
        self._woken = None

        if self._woken_at:
            raise WorkflowCodeError(f"{self._woken_at}: {NO_IO}")
        if has_waited:
            _quiet_lines.update(lines)
