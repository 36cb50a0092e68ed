"""The logger of a function."""

import logging
from collections.abc import Callable
from typing import Any

_logger = logging.getLogger("pawl.function")


class FunctionLogger(logging.LoggerAdapter[logging.Logger]):
    """Names the workflow in each message, and sets the attributes `workflowId` and `run`."""

    def __init__(self, workflow_id: str, run: str, is_replaying: Callable[[], bool]) -> None:
        super().__init__(_logger)
        self._fields = {"workflowId": workflow_id, "run": run}
        self._is_replaying = is_replaying

    def isEnabledFor(self, level: int) -> bool:  # noqa: N802
        return not self._is_replaying() and super().isEnabledFor(level)

    def log(self, level: int, msg: object, *args: object, **options: Any) -> None:
        if not self.isEnabledFor(level):
            return

        prefix = f"workflow {self._fields['workflowId']!r}"
        if args:  # Only then is the message a format.
            prefix = prefix.replace("%", "%%")
        options["extra"] = {**self._fields, **(options.get("extra") or {})}
        options["stacklevel"] = options.get("stacklevel", 1) + 1
        self.logger.log(level, f"{prefix}: {msg}", *args, **options)
