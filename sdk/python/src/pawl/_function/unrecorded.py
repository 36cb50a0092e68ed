"""Notices that a function waits for work that its history does not record.

1. A future of `wrap_future`, or of AnyIO's threads, is certainly such work. It fails its turn.
2. An event, a queue or a plain future may be set by a handler, or by a thread. Only the thread does
   so while the function is idle, and the worker then asks for a turn step to report it.
"""

import asyncio
import threading
import time
from collections.abc import Callable
from types import FrameType
from typing import Any

from pawl._declared.operations import WorkflowCodeError
from pawl._function.asyncio_support import Completer, completer_of
from pawl._function.tasks import application_line
from pawl._logs import log

NO_IO = "a function cannot do I/O or use threads; move this into ctx.step"

_TICK_SECONDS = 0.01
_SANDBOX_PATIENCE_SECONDS = 1.0
_quiet_lines: set[str] = set()


class Unrecorded:
    """The waits of one call of a function that something outside it could end."""

    __slots__ = ("_is_stranded", "_line", "_threads", "_woken_at", "on_defect", "workflow_id")

    def __init__(self) -> None:
        self.workflow_id = ""
        self.on_defect: Callable[[WorkflowCodeError], None] | None = None  # called by any thread
        self._line: str | None = None  # of the latest such wait
        self._threads: dict[str, asyncio.Future[Any] | None] = {}  # by line; not yet checked
        self._woken_at: str | None = None
        self._is_stranded = False  # It is idle, and no open work will bring another input.

    def begin_input(self) -> None:
        self._is_stranded, self._woken_at = False, None

    def end_input(self, expects_input: bool) -> None:
        self._is_stranded = not expects_input
        if self._is_stranded and self._woken_at:
            self._report()

    def close(self) -> None:
        """Work that outlives an evicted function can still be reported."""
        self._is_stranded = False
        if not self._line:
            self.on_defect = None  # It refers back to the function.

    def note_future(self, creator: FrameType, future: asyncio.Future[Any] | None) -> None:
        """`future` is None if its constructor is still running."""
        completer = completer_of(creator)
        if completer is Completer.TASK:
            return

        self._line = application_line(creator)
        if completer is Completer.THREAD:
            self._threads[self._line] = future

    def note_outside_call(self, caller: FrameType, *, is_rejected: bool = False) -> str:
        """Note that other code has called the function's loop. Return the line to blame."""
        line = self._woken_at = self._line or application_line(caller)
        if is_rejected or self._is_stranded:
            self._report()
        return line

    def _report(self) -> None:
        on_defect, self.on_defect = self.on_defect, None
        if on_defect:
            defect = WorkflowCodeError(f"{self._woken_at}: {NO_IO}")
            log.error("workflow %r cannot continue: %s", self.workflow_id, defect)
            on_defect(defect)

    def check(self) -> None:
        """Raise WorkflowCodeError if the idle function certainly waits for a thread."""
        threads, self._threads = self._threads, {}
        lines = [line for line, future in threads.items() if not (future and future.done())]
        if self._is_stranded and self._woken_at:
            lines.append(self._woken_at)
        if lines:
            raise WorkflowCodeError(f"{lines[0]}: {NO_IO}")

    def await_quiet(self, has_failed: Callable[[], object]) -> None:
        """Wait briefly for a thread, which a sandbox's clock would overtake; once for each line."""
        if not self._line or self._line in _quiet_lines or threading.active_count() == 1:
            return

        deadline = time.monotonic() + _SANDBOX_PATIENCE_SECONDS
        while self._is_stranded and not has_failed():
            if time.monotonic() > deadline:
                return _quiet_lines.add(self._line)
            time.sleep(_TICK_SECONDS)
