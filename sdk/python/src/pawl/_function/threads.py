"""The threads that take the turns of functions."""

import math
import queue
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass

from pawl._logs import log

_THREADS = 4
_STALL_SECONDS = 0.05


@dataclass(slots=True)
class _Shift:
    """The period for which one thread takes the queued work."""

    stalls_at: float = math.inf


class TurnThreads:
    """One thread works, and a spare one takes over when that thread blocks.

    Turns need the GIL, so further threads gain nothing. But a poll or a report would wait for each
    of them after every system call, and the cluster would be idle until all turns had finished.
    """

    def __init__(self) -> None:
        self._work: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        self._shift = _Shift()
        self._is_vacant = threading.Event()
        self._next_in_line = threading.Lock()
        self._is_closed = False
        self._count = 0

    def start(self) -> None:
        self._is_vacant.set()
        self.replace_stuck(0)

    def replace_stuck(self, stuck: int) -> None:
        """Keep enough threads in addition to this number of stuck ones."""
        while self._count < _THREADS + stuck:
            self._count += 1
            threading.Thread(target=self._serve, name="pawl-turn", daemon=True).start()

    def post(self, work: Callable[[], None]) -> None:
        if self._is_closed:  # A function that is left to the collector could unwind in another one.
            threading.Thread(target=work, name="pawl-turn", daemon=True).start()
        else:
            self._work.put(work)

    def hand_over(self) -> None:
        """Let another thread take the queued work, because the caller is about to block."""
        self._is_vacant.set()

    def close(self) -> None:
        """End the threads after the queued work. It must not run concurrently with `post`."""
        self._is_closed = True
        self._work.put(None)

    def _serve(self) -> None:
        shift = self._wait_for_shift()
        while work := self._work.get():
            shift.stalls_at = time.monotonic() + _STALL_SECONDS
            try:
                work()
            except Exception:
                log.exception("cannot serve a function")
            work = None  # An idle thread must not keep an execution alive.
            shift.stalls_at = math.inf

            if shift is not self._shift:
                shift = self._wait_for_shift()

        self._work.put(None)
        self.hand_over()

    def _wait_for_shift(self) -> _Shift:
        with self._next_in_line:
            while time.monotonic() < self._shift.stalls_at:
                if self._is_vacant.wait(_STALL_SECONDS):
                    break

            self._is_vacant.clear()
            self._shift = _Shift()
            return self._shift
