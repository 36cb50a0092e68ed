"""The limits on the requests of a client to one gateway. There is no I/O here."""

import asyncio
import contextlib
import threading
import time
from collections.abc import Iterator

from pawl._gateways import Attempt, Request

_CONNECTIONS_MAX = {"writes": 64, "polls": 16, "waits": 256}
_CROWDED_REQUESTS = 128
_DELAY_PER_REQUEST = 0.004
_EXTRA_DELAY_MAX = 0.25
_PAUSE = 60.0


def kind_of(request: Request, attempt: Attempt) -> str:
    """A poll asks for a result or a reply without waiting for it."""
    if attempt.wait:
        return "waits"
    return "polls" if request.method == "GET" or "?reply=true" in request.path else "writes"


class Lane:
    """The requests of one kind to one gateway.

    Lanes share no limit, so that waits hold back neither starts nor the calls of another client.
    Each attempt that is sent alone needs a slot.
    """

    def __init__(self, kind: str) -> None:
        self.kind = kind
        self._size = _CONNECTIONS_MAX[kind]
        self.slots = threading.Semaphore(self._size)
        self.async_slots = asyncio.Semaphore(self._size)
        self._lock = threading.RLock()  # A signal handler may use the client too.
        self._requests: dict[object, int] = {}  # with the number of this lane's calls in each
        self._paused_until = 0.0

    @contextlib.contextmanager
    def request(self, group: object = None) -> Iterator[bool]:
        """Count a call's own request, or that of its group. Yield whether it is within the limit.

        A group stops counting with this lane's last call, even if those of other lanes still wait.
        """
        entry = group or object()
        with self._lock:
            self._requests[entry] = self._requests.get(entry, 0) + 1
        try:
            yield len(self._requests) <= self._size
        finally:
            with self._lock:
                if others := self._requests.pop(entry) - 1:
                    self._requests[entry] = others

    @property
    def extra_delay(self) -> float:
        """A crowded lane keeps its groups open for longer, for the calls that arrive one by one."""
        excess = len(self._requests) - _CROWDED_REQUESTS
        return min(excess * _DELAY_PER_REQUEST, _EXTRA_DELAY_MAX) if excess > 0 else 0.0

    @property
    def is_paused(self) -> bool:
        return time.monotonic() < self._paused_until

    def pause(self) -> None:
        self._paused_until = time.monotonic() + _PAUSE
