"""Everything that depends on how asyncio is implemented.

asyncio has no interface for these five needs. Each has a test that uses the real asyncio.

- It does not tell a loop that a task is shielded, so a cancel would end shielded work.
- The loop never sees the future of `gather`. Its tasks would miss a shield around it, and its hash
  would give the sets of `wait` another order in each replay.
- `as_completed` starts coroutines in the order of their addresses. Unless the call is rejected, the
  run has effects, and then fails its first replay.
- It does not tell a loop what will complete a future, so a wait for a thread would go unnoticed.
- A `TaskGroup` whose tasks fail cancels its cancelled parent again, which would end a clean-up.
"""

import asyncio
import enum
import functools
from collections.abc import Callable
from types import FrameType
from typing import Any

_GatheringFuture: Any = vars(asyncio.tasks)["_GatheringFuture"]


class Numbered:
    """asyncio iterates over sets of futures, so their hashes must not depend on addresses."""

    number: int

    def __hash__(self) -> int:
        return self.number


class NumberingLoop(asyncio.AbstractEventLoop):
    last_number = 0

    def create_future(self) -> asyncio.Future[Any]:
        future = _Future(loop=self)
        future.number = self.last_number = self.last_number + 1
        return future

    def get_debug(self) -> bool:
        return False


class _Future(Numbered, asyncio.Future[Any]):
    pass


class Shieldable(asyncio.Future[Any]):
    """A task, or the tasks of one `gather`."""

    def shield(self) -> None:
        """Keep the cancel of the run away from it."""
        raise NotImplementedError

    def add_done_callback(self, callback: Callable[[Any], object], /, **options: Any) -> None:
        super().add_done_callback(callback, **options)
        if getattr(callback, "__code__", None) in shield_callbacks():
            self.shield()


@functools.cache
def shield_callbacks() -> list[object]:
    """Return the code of the callbacks that `asyncio.shield` adds to its argument."""
    found: list[object] = []

    class Probe(asyncio.Future[Any]):
        def add_done_callback(self, callback: Any, /, **_options: Any) -> None:
            if hasattr(callback, "__code__"):
                found.append(callback.__code__)

    asyncio.shield(Probe(loop=NumberingLoop()))  # type: ignore[abstract]
    if not found:
        raise RuntimeError("pawl cannot recognise asyncio.shield in this version of Python, so it "
                           "runs no function; upgrade the SDK")
    return found


def is_in_as_completed(frame: FrameType | None) -> bool:
    """Return whether the frame that creates a task belongs to `asyncio.as_completed`.

    The order is lost before the loop sees a coroutine, and only the stack identifies that caller.
    """
    while frame and frame.f_globals is vars(asyncio.tasks):
        if frame.f_code.co_name == "as_completed":
            return True
        frame = frame.f_back
    return False


def is_in_task_group(frame: FrameType) -> bool:
    return frame.f_globals is vars(asyncio.taskgroups)


class Completer(enum.Enum):
    """What completes a future."""

    TASK = enum.auto()
    """The function itself, or one of its inputs."""
    THREAD = enum.auto()
    UNKNOWN = enum.auto()


def _package_of(frame: FrameType | None) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0] if frame else ""


def completer_of(creator: FrameType) -> Completer:
    """Return what completes a future, by the frame that creates it."""
    match _package_of(creator), creator.f_code.co_qualname:
        case "asyncio", "wrap_future":
            return Completer.THREAD
        case "asyncio", "Event.wait" | "Queue.get":
            return Completer.UNKNOWN
        case "asyncio" | "pawl", _:
            return Completer.TASK
        case "anyio", _:
            return Completer.THREAD if _is_in_anyio_thread_call(creator) else Completer.TASK
    return Completer.UNKNOWN


def _is_in_anyio_thread_call(frame: FrameType | None) -> bool:
    while frame and _package_of(frame) == "anyio":
        if frame.f_globals["__name__"] == "anyio.to_thread":
            return True
        frame = frame.f_back
    return False


class _Gathering(Numbered, Shieldable, _GatheringFuture):  # type: ignore[misc]
    def __init__(self, children: list[object], *, loop: NumberingLoop) -> None:
        _GatheringFuture.__init__(self, children, loop=loop)
        self.number = loop.last_number
        self._members = [child for child in children if isinstance(child, Shieldable)]

    def shield(self) -> None:
        for member in self._members:
            member.shield()


@functools.cache
def number_gathers() -> None:
    """`gather` does not ask the loop for its future. On other loops, it keeps its own class.

    Without this, a function that passes gathers to `asyncio.wait` could not be replayed.
    """
    def create(kind: Any, *_arguments: Any, **options: Any) -> Any:
        is_numbered = isinstance(options.get("loop"), NumberingLoop)
        return asyncio.Future.__new__(_Gathering if is_numbered else kind)

    _GatheringFuture.__new__ = staticmethod(create)
