"""What a handler receives."""

import datetime
import threading
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from pawl._errors import StepCancelled

if TYPE_CHECKING:
    import typing_extensions

    Input = typing_extensions.TypeVar("Input", default=Any)
else:
    Input = TypeVar("Input")


@dataclass(eq=False, slots=True)
class Step(Generic[Input]):
    """One attempt of a step. Annotate the parameter as `Step[Order]` to convert the input."""

    input: Input
    type: str
    attempt: int
    """Starts at 1."""
    idempotency_key: str
    """The same for all attempts of this step. Pass it to the services that the handler calls."""
    fence: str
    """`partition-term-index-ordinal`; increases with every dispatch."""
    namespace: str
    workflow_id: str
    run: str
    deadline: datetime.datetime | None
    """When the enclosing timeouts expire, by the cluster clock."""
    traceparent: str | None
    """The W3C trace context of the step."""
    _cancellation: threading.Event = field(default_factory=threading.Event, init=False, repr=False)
    _is_detached: bool = field(default=False, init=False, repr=False)

    @property
    def detached(self) -> bool:
        """Whether the handler has called `detach`."""
        return self._is_detached

    def detach(self) -> None:
        """Leave the step open when the handler returns, and ignore the handler's result.

        Any process can then finish it with `Client.complete_step` or `Client.fail_step`.
        """
        self._is_detached = True

    @property
    def cancelled(self) -> bool:
        """Whether the step was revoked, or the worker has stopped waiting for it."""
        return self._cancellation.is_set()

    def sleep(self, seconds: float) -> None:
        """Block like `time.sleep`, but raise StepCancelled as soon as the step is cancelled."""
        if self._cancellation.wait(seconds):
            raise StepCancelled
