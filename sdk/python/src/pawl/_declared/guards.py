"""Finds the user's source lines, and coroutines that a function forgets to await."""

import asyncio
import functools
import os
import sys
import sysconfig
import warnings
from types import FrameType
from typing import Any

_STDLIB = sysconfig.get_path("stdlib")
_PACKAGE = os.path.dirname(os.path.dirname(__file__)) + os.sep


class Guarded:
    """Stands for the event loop while a function runs, and collects its defects."""

    defects: list[str]


def source_line(path: str, line: int) -> str:
    return f"{path.rpartition(os.sep)[2]}:{line}"


def is_library(path: str) -> bool:
    return path.startswith(_PACKAGE) or (path.startswith(_STDLIB) and "-packages" not in path)


def is_application(path: str) -> bool:
    """Return whether a file is outside pawl, the standard library and the installed packages."""
    return not (is_library(path) or "-packages" in path)


def caller() -> str:
    """Return the innermost line of the stack that is outside pawl and the standard library."""
    return own_line(sys._getframe(1))


def own_line(frame: FrameType | None) -> str:
    while frame and is_library(frame.f_code.co_filename):
        frame = frame.f_back
    return source_line(frame.f_code.co_filename, frame.f_lineno) if frame else "unknown:0"


@functools.cache
def _watch_coroutines() -> None:
    """Wrap CPython's hook for "never awaited". Filters can hide the warning itself."""
    name = "_warn_unawaited_coroutine"
    warn: Any = getattr(warnings, name, None)

    def discarded(coroutine: Any) -> None:
        loop: object = asyncio._get_running_loop()
        if isinstance(loop, Guarded) and coroutine.cr_origin:
            frame, (path, line, _) = sys._getframe(1), coroutine.cr_origin[0]
            # On any other line, the collector may have found the coroutine of another run.
            if (frame.f_code.co_filename, frame.f_lineno) == (path, line):
                message = f"{coroutine.__name__} is not awaited; add await"
                loop.defects.append(f"{source_line(path, line)}: {message}")
                return
        warn(coroutine)

    if warn:
        setattr(warnings, name, discarded)


class CoroutineWatch:
    """Within its block, a coroutine that is not awaited is a defect of the running function."""

    def __enter__(self) -> None:
        _watch_coroutines()
        self._outer_depth = sys.get_coroutine_origin_tracking_depth()
        sys.set_coroutine_origin_tracking_depth(1)

    def __exit__(self, *_exception: object) -> None:
        sys.set_coroutine_origin_tracking_depth(self._outer_depth)
