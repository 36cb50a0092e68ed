"""Reports the functions that block or compute instead of awaiting an operation."""

import sys
import threading
import time
from collections.abc import Callable

from pawl._declared.guards import own_line
from pawl._declared.operations import WorkflowCodeError
from pawl._function.execution import Activity
from pawl._logs import log

_CHECK_SECONDS_MAX = 1.0


class Watchdog:
    """Python cannot stop a thread, so a stuck turn continues, and counts if it ever finishes.

    `on_stuck` receives the number of stuck turns after each check.
    """

    def __init__(
        self, timeout: float, activities: Callable[[], list[Activity]],
        on_stuck: Callable[[int], None],
    ) -> None:
        self._timeout = timeout
        self._activities = activities
        self._on_stuck = on_stuck
        self._stuck: dict[Activity, WorkflowCodeError] = {}
        self._is_closed = threading.Event()

    @property
    def error(self) -> WorkflowCodeError | None:
        return next(iter(self._stuck.values()), None)

    def start(self) -> None:
        threading.Thread(target=self._watch, name="pawl-watchdog", daemon=True).start()

    def close(self) -> None:
        self._is_closed.set()

    def _watch(self) -> None:
        while not self._is_closed.wait(min(self._timeout, _CHECK_SECONDS_MAX)):
            overdue = time.monotonic() - self._timeout
            self._stuck = {each: self._stuck.get(each) or self._report(each)
                           for each in self._activities() if each.started_at <= overdue}
            self._on_stuck(len(self._stuck))

    def _report(self, activity: Activity) -> WorkflowCodeError:
        source = own_line(sys._current_frames().get(activity.thread))
        error = WorkflowCodeError(
            f"{source}: the function of workflow {activity.workflow_id!r} has run for more than "
            f"{self._timeout:g} s without waiting; the worker is not ready until the function "
            "waits; move blocking or long work into a step"
        )
        log.error("%s", error, extra={"workflowId": activity.workflow_id})
        return error
