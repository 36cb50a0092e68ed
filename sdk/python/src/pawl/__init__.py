"""Client and worker for the pawl workflow engine."""

from pawl._async_client import AsyncClient, AsyncEventFeed, AsyncWorkflow
from pawl._client import Client, EventFeed, Workflow
from pawl._errors import FeedGap, PawlError, StepCancelled, StepError, WorkflowFailed
from pawl._step import Step
from pawl._worker import Worker

__version__ = "0.3.0"
__all__ = [
    "AsyncClient",
    "AsyncEventFeed",
    "AsyncWorkflow",
    "Client",
    "EventFeed",
    "FeedGap",
    "PawlError",
    "Step",
    "StepCancelled",
    "StepError",
    "Worker",
    "Workflow",
    "WorkflowFailed",
]
