"""Client and worker for the pawl workflow engine."""

import importlib
from typing import TYPE_CHECKING

from pawl._async_client import AsyncClient, AsyncEventFeed, AsyncScheduleHandle, AsyncWorkflow
from pawl._client import Client, EventFeed, ScheduleHandle, Workflow
from pawl._declared.declarations import (
    Decision,
    DeclaredChild,
    DeclaredEvent,
    DeclaredHuman,
    DeclaredSignal,
    DeclaredStep,
    DeclaredUpdate,
    Retry,
    child,
    event,
    human,
    signal,
    step,
    update,
)
from pawl._declared.operations import Operation, StepFailed, WorkflowCodeError
from pawl._errors import (
    Effect,
    FeedGap,
    PawlError,
    Rejected,
    StepCancelled,
    StepError,
    WorkflowFailed,
)
from pawl._files import FileReference
from pawl._function.context import Context
from pawl._function.declaration import Function, RunLimit, Schedule, function
from pawl._logs import add_log_fields, log_fields
from pawl._middleware import Call
from pawl._once import once
from pawl._shapes import register_shapes
from pawl._signature import plain
from pawl._step import Step
from pawl._typed import Definition, StepType
from pawl._worker import Worker

__version__ = "0.9.0"
__all__ = [
    "AsyncClient",
    "AsyncEventFeed",
    "AsyncScheduleHandle",
    "AsyncWorkflow",
    "Call",
    "Client",
    "Context",
    "Decision",
    "DeclaredChild",
    "DeclaredEvent",
    "DeclaredHuman",
    "DeclaredSignal",
    "DeclaredStep",
    "DeclaredUpdate",
    "Definition",
    "Effect",
    "EventFeed",
    "FeedGap",
    "FileReference",
    "Function",
    "Operation",
    "PawlError",
    "Rejected",
    "Retry",
    "RunLimit",
    "Schedule",
    "ScheduleHandle",
    "Step",
    "StepCancelled",
    "StepError",
    "StepFailed",
    "StepType",
    "Worker",
    "Workflow",
    "WorkflowCodeError",
    "WorkflowFailed",
    "add_log_fields",
    "child",
    "event",
    "function",
    "human",
    "log_fields",
    "once",
    "plain",
    "register_shapes",
    "signal",
    "step",
    "update",
]

if TYPE_CHECKING:
    from pawl import otel as otel
else:

    def __getattr__(name: str) -> object:
        """Import `pawl.otel` on first use, because its dependency is optional."""
        if name == "otel":
            return importlib.import_module("pawl.otel")
        if name == "workflow":  # Python would suggest `Workflow`.
            raise AttributeError("pawl.workflow was removed; declare a new version with "
                                 "pawl.function, and let a worker with the SDK of 0.8.0 finish the "
                                 "open runs")
        raise AttributeError(f"module 'pawl' has no attribute {name!r}")
