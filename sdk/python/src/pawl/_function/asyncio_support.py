"""Everything that depends on how asyncio is implemented.

asyncio does not tell a loop that a task is shielded, and it orders two kinds of objects by their
addresses: the futures of `gather`, and the coroutines that `as_completed` receives.
"""

import asyncio
import functools
import sys
import typing
from collections.abc import Callable
from typing import Any

from pawl._declared.guards import caller
from pawl._logs import log

_GatheringFuture: Any = vars(asyncio.tasks)["_GatheringFuture"]


class Numbered:
    """asyncio iterates over sets of futures, so their hashes must not depend on addresses."""

    number: int

    def __hash__(self) -> int:
        return self.number


class NumberingLoop(asyncio.AbstractEventLoop):
    last_number = 0
    is_timing_out = False
    """Any cancel that the running callback sends is that of a timeout."""

    def create_future(self) -> asyncio.Future[Any]:
        future = _Future(loop=self)
        future.number = self.last_number = self.last_number + 1
        return future

    def get_debug(self) -> bool:
        return False


class _Future(Numbered, asyncio.Future[Any]):
    pass


class Scope(asyncio.Future[Any]):
    """A task, or the tasks of one `gather`."""

    def shield(self) -> None:
        """Keep the cancel of the run away from it."""
        raise NotImplementedError

    def discard(self) -> None:
        """Note that the `gather` which holds its result is cancelled."""
        raise NotImplementedError

    def add_done_callback(self, callback: Callable[[Any], object], /, **options: Any) -> None:
        super().add_done_callback(callback, **options)
        if getattr(callback, "__code__", None) in _SHIELD_CALLBACKS:
            self.shield()
        elif _is_from_wait_for(callback):
            typing.cast(NumberingLoop, self.get_loop()).is_timing_out = True
            _warn_of_wait_for(caller())


def _probe_shield() -> list[object]:
    """Return the code of the callbacks that `asyncio.shield` adds to its argument."""
    found: list[object] = []

    class Probe(asyncio.Future[Any]):
        def add_done_callback(self, callback: Any, /, **_options: Any) -> None:
            found.append(callback.__code__)

    asyncio.shield(Probe(loop=NumberingLoop()))  # type: ignore[abstract]
    return found


_SHIELD_CALLBACKS = _probe_shield()


class _Gathering(Numbered, Scope, _GatheringFuture):  # type: ignore[misc]
    def __init__(self, children: list[object], *, loop: NumberingLoop) -> None:
        _GatheringFuture.__init__(self, children, loop=loop)
        self.number = loop.last_number
        self._members = [child for child in children if isinstance(child, Scope)]

    def shield(self) -> None:
        for member in self._members:
            member.shield()

    def discard(self) -> None:
        for member in self._members:
            member.discard()

    def cancel(self, msg: Any = None) -> bool:
        if is_cancelled := super().cancel(msg):
            self.discard()
        return is_cancelled


@functools.cache
def number_gathers() -> None:
    """`gather` does not ask the loop for its future. On other loops, it keeps its own class.

    Without this, a function that passes gathers to `asyncio.wait` could not be replayed.
    """
    def create(kind: Any, *_arguments: Any, **options: Any) -> Any:
        is_numbered = isinstance(options.get("loop"), NumberingLoop)
        return asyncio.Future.__new__(_Gathering if is_numbered else kind)

    _GatheringFuture.__new__ = staticmethod(create)


@functools.cache
def _warn_of_wait_for(source: str) -> None:
    log.warning("%s: asyncio.wait_for orders tasks differently from Python 3.12 on, so open runs "
                "may not replay after an upgrade; use asyncio.timeout", source)


def _is_from_wait_for(callback: object) -> bool:
    """Python 3.11 runs the argument of `wait_for` in a task. Later versions use `timeout`."""
    return (sys.version_info < (3, 12) and isinstance(callback, functools.partial)
            and getattr(callback.func, "__module__", "") == "asyncio.tasks")


def is_called_by_as_completed() -> bool:
    """Only the check that rejects such a call may use this."""
    name, frame = "", sys._getframe(1).f_back
    while frame and frame.f_globals.get("__name__") == "asyncio.tasks":
        name, frame = frame.f_code.co_qualname, frame.f_back
    return name.startswith(("as_completed", "_AsCompletedIterator"))
