"""What a handler receives."""

import asyncio
import datetime
import functools
import json
import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from pawl._baggage import read_baggage
from pawl._errors import PawlError, StepCancelled, StepError
from pawl._progress import Progress
from pawl._streams import Chunker, Streams

_creating = threading.Lock()


class _Cancellation:
    """Creates its `threading.Event` on demand: an event is expensive, and few handlers wait."""

    _is_set = False
    _event: threading.Event | None = None
    is_seen = False
    """The handler has learned that it is cancelled, or has lost its step."""

    def check_result(self) -> None:
        """Raise if the handler may have returned early because of its cancellation."""
        if self.is_seen:
            raise StepError("the handler has seen its cancellation, so its work may be incomplete",
                            status=500, title="Step cancelled", effect="unknown")

    def is_set(self) -> bool:
        return self._is_set

    def set(self) -> None:
        with _creating:
            self._is_set = True
        if self._event:
            self._event.set()

    def wait(self, seconds: float) -> bool:
        with _creating:
            self._event = self._event or threading.Event()
        return self._is_set or self._event.wait(seconds)


class _Baggage:
    """Unlike a property, this lets a subclass assign an attribute of the same name."""

    def __get__(self, step: Step[Any] | None, _owner: object = None) -> Mapping[str, str]:
        return read_baggage(step._pawl_baggage if step else None)


@dataclass(eq=False, slots=True)
class Step[Input = Any]:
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
    checkpoint: Any = None
    """The value that an earlier attempt saved last, or None."""
    _progress: Progress | None = field(default=None, init=False, repr=False)
    _save: Callable[[Step[Any], int, Any], None] | None = field(
        default=None, init=False, repr=False
    )
    _pawl_streams: Streams | None = field(default=None, init=False, repr=False)  # None in a test
    _pawl_chunker: Chunker | None = field(default=None, init=False, repr=False)
    _pawl_arguments: tuple[Any] | None = field(default=None, init=False, repr=False)  # as JSON
    _pawl_baggage: str | None = field(default=None, init=False, repr=False)
    _number: int = field(default=0, init=False, repr=False)
    _pawl_timeout_ms: int | None = field(default=None, init=False, repr=False)  # at arrival
    _pawl_is_repeatable: bool = field(default=False, init=False, repr=False)
    _cancellation: _Cancellation = field(default_factory=_Cancellation, init=False, repr=False)
    _is_detached: bool = field(default=False, init=False, repr=False)

    baggage = _Baggage()
    """The context that the caller has passed to the start of the run, or of its ancestor."""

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
        """Whether the step was revoked, or the worker has stopped waiting for it.

        Once the handler has read True, its result no longer completes the step.
        """
        if is_set := self._cancellation.is_set():
            self._cancellation.is_seen = True
        return is_set

    def sleep(self, seconds: float) -> None:
        """Block like `time.sleep`, but raise StepCancelled as soon as the step is cancelled."""
        if self._cancellation.wait(seconds):
            self._cancellation.is_seen = True
            raise StepCancelled

    def progress(self, value: Any) -> None:
        """Set the value that `why` shows. Does not block. Raises PawlError beyond 1 KiB of JSON."""
        self._reports().set(value)

    def log(self, text: str) -> None:
        """Append a line to the log, of which `why` shows the last 8 KiB. Does not block."""
        self._reports().log(str(text))

    def stream(self, chunk: Any) -> None:
        """Send text or another JSON value to the followers of the workflow. Does not block.

        Beyond 64 KiB of JSON, a text is split, and followers get a gap for any other value.
        """
        self._pawl_chunker = self._pawl_chunker or Chunker()
        for text in self._pawl_chunker.encode(chunk):
            if self._pawl_streams:
                self._pawl_streams.append(self.fence, text)
            else:
                self._reports().chunks.append(json.loads(text))

    def save(self, value: Any) -> None:
        """Save a checkpoint for the next attempt, and block until it is committed.

        Raises PawlError: `LIMIT` beyond 16 KiB of JSON, `STALE` if the worker has lost the step.
        """
        try:
            self._reports().save(value, functools.partial(self._save, self) if self._save else None)
        except PawlError as error:
            if error.code == "STALE":
                self._cancellation.is_seen = True
            raise

    async def save_async(self, value: Any) -> None:
        """Like `save`, for `async def` handlers."""
        await asyncio.to_thread(self.save, value)

    def _reports(self) -> Progress:
        with _creating:
            self._progress = self._progress or Progress()
            return self._progress
