"""Detects mistakes that raise no exception, or one that the function could catch."""

import asyncio
import functools
import os
import sys
import sysconfig
import traceback
import warnings
from collections.abc import Callable
from typing import Any, NoReturn

from pawl._code.operations import source_line

FOREIGN = ("a workflow function can await only its operations; use ctx.all, ctx.race or "
           "ctx.sleep instead of asyncio, and do I/O in a step")
_STDLIB = sysconfig.get_path("stdlib")
_PACKAGE = os.path.dirname(os.path.dirname(__file__)) + os.sep


def is_library(path: str) -> bool:
    return path.startswith(_PACKAGE) or (path.startswith(_STDLIB) and "-packages" not in path)


class _Loop:
    """Replaces the event loop while a function runs, and collects its defects."""

    def __init__(self, defects: list[str]) -> None:
        self.defects = defects

    def __getattr__(self, _name: str) -> NoReturn:
        frames = ((f.f_code.co_filename, n) for f, n in traceback.walk_stack(sys._getframe()))
        own = (source_line(*frame) for frame in frames if not is_library(frame[0]))
        self.defects.append(f"{next(own, 'unknown:0')}: {FOREIGN}")
        raise RuntimeError(FOREIGN)


@functools.cache
def _watch_coroutines() -> None:
    """Wrap CPython's hook for "never awaited". Filters can hide the warning itself."""
    name = "_warn_unawaited_coroutine"
    warn: Any = getattr(warnings, name, None)

    def discarded(coroutine: Any) -> None:
        loop: object = asyncio._get_running_loop()
        if isinstance(loop, _Loop) and coroutine.cr_origin:
            frame, (path, line, _) = sys._getframe(1), coroutine.cr_origin[0]
            # On any other line, the collector may have found the coroutine of another run.
            if (frame.f_code.co_filename, frame.f_lineno) == (path, line):
                message = f"{coroutine.__name__} is not awaited; add await"
                loop.defects.append(f"{source_line(path, line)}: {message}")
                return
        warn(coroutine)

    if warn:
        setattr(warnings, name, discarded)


def guarded(resume: Callable[[Any], Any], result: Any, defects: list[str]) -> Any:
    """Resume a function. Append to `defects` if it uses asyncio or discards a coroutine."""
    _watch_coroutines()
    loop: Any = _Loop(defects)
    outer, depth = asyncio._get_running_loop(), sys.get_coroutine_origin_tracking_depth()
    asyncio._set_running_loop(loop)
    sys.set_coroutine_origin_tracking_depth(1)
    try:
        return resume(result)
    finally:
        sys.set_coroutine_origin_tracking_depth(depth)
        asyncio._set_running_loop(outer)
