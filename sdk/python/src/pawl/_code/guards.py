"""Detects a function that uses asyncio, even if it catches the exception."""

import asyncio
from collections.abc import Callable
from typing import Any, NoReturn

from pawl._declared.guards import CoroutineWatch, Guarded, caller

FOREIGN = ("a workflow function can await only its operations; use ctx.all, ctx.race or "
           "ctx.sleep instead of asyncio, and do I/O in a step; asyncio works with @pawl.function")


class _Loop(Guarded):
    def __init__(self, defects: list[str]) -> None:
        self.defects = defects

    def __getattr__(self, _name: str) -> NoReturn:
        self.defects.append(f"{caller()}: {FOREIGN}")
        raise RuntimeError(FOREIGN)


def guarded(resume: Callable[[Any], Any], result: Any, defects: list[str]) -> Any:
    """Resume a function. Append to `defects` if it uses asyncio or discards a coroutine."""
    loop: Any = _Loop(defects)
    outer = asyncio._get_running_loop()
    asyncio._set_running_loop(loop)
    try:
        with CoroutineWatch():
            return resume(result)
    finally:
        asyncio._set_running_loop(outer)
