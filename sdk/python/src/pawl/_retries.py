"""When to try again, and what a call that was tried several times reports."""

import random
import time
import uuid

from pawl._errors import PawlError
from pawl._gateways import Gateway, Gateways, Request

TIMED_KEY_PREFIX = "pawl.timed."


def timed_key() -> str:
    """Return a new idempotency key for a start. The cluster stores such keys in time order."""
    return f"{TIMED_KEY_PREFIX}{time.time_ns() // 1_000_000:012x}-{uuid.uuid4()}"


def backoff(failures: int, gateways: Gateways) -> float:
    """Return the seconds to wait after consecutive failures: none until all gateways were tried."""
    rounds, position = divmod(failures, len(gateways.all))
    return 0.0 if position else min(0.025 * 2.0 ** min(rounds, 6), 1.0) * random.uniform(0.5, 1)


class Retries:
    """The attempts of one call. The server may hold each of them for `wait` seconds."""

    def __init__(self, gateways: Gateways, request: Request, timeout: float, wait: float) -> None:
        self._gateways = gateways
        self._request = request
        self._timeout = timeout
        self._wait = wait
        self._deadline = time.monotonic() + timeout + wait
        self._failures = 0
        self._may_have_effect = False

    def attempt_timeout(self) -> float:
        """Return the limit of the next attempt, which leaves time to try another gateway."""
        return max(min(self._timeout / 3 + self._wait, self._deadline - time.monotonic()), 0.05)

    def failed(self, gateway: Gateway, error: PawlError) -> float:
        """Return the delay before the next attempt, or raise the final error of the call."""
        self._failures += 1
        self._may_have_effect |= error.outcome == "unknown" and self._request.method != "GET"
        is_unreachable = error.status is None and self._failures < len(self._gateways.all)
        # A quota can stay exhausted for hours; the caller decides whether to wait.
        if (error.retryable and error.code != "QUOTA") or is_unreachable:
            self._gateways.fail_over(gateway)
            delay = backoff(self._failures, self._gateways)
            if time.monotonic() + delay < self._deadline:
                return delay
        if error.outcome != "accepted":
            error.outcome = "unknown" if self._may_have_effect else "none"
        error.idempotency_key = self._request.headers.get("Idempotency-Key")
        raise error
