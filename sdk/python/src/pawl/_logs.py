"""The package's logger, and the log fields of the current step."""

import contextvars
import logging
from typing import Any

from pawl._step import Step

current_step: contextvars.ContextVar[Step[Any]] = contextvars.ContextVar("pawl.step")


def log_fields() -> dict[str, str | int]:
    """Return `workflowId`, `run`, `stepType` and `attempt`, or nothing outside a step."""
    step = current_step.get(None)
    if step is None:
        return {}
    return {"workflowId": step.workflow_id, "run": step.run, "stepType": step.type,
            "attempt": step.attempt}


def add_log_fields(record: logging.LogRecord) -> bool:
    """Set the log fields as attributes of a record. Pass this function to `addFilter`."""
    vars(record).update(log_fields())
    return True


log = logging.getLogger("pawl")
log.addFilter(add_log_fields)
