"""When to try again, and what a call that was tried several times reports."""

import random
import time
import uuid

from pawl._errors import PawlError
from pawl._gateways import Attempt, Gateways, Request
from pawl._logs import log

TIMED_KEY_PREFIX = "pawl.timed."
_RETRY_AFTER_MAX = 60.0
_LAST_ATTEMPT = 5.0
_MAILBOX_WAIT = 5.0  # for a run to take a burst of signals from its full mailbox


def timed_key() -> str:
    """Return a new idempotency key for a start. The cluster stores such keys in time order."""
    return f"{TIMED_KEY_PREFIX}{time.time_ns() // 1_000_000:012x}-{uuid.uuid4()}"


def is_transient(error: PawlError) -> bool:
    # A quota can stay exhausted for hours; the caller decides whether to wait.
    return error.retryable and error.code != "QUOTA"


class Backoff:
    """Counts consecutive failures, in rounds that try each gateway once."""

    def __init__(self, gateways: Gateways) -> None:
        self._round = len(gateways.all)
        self._retry_after = 0.0
        self.failures = 0

    @property
    def has_tried_all(self) -> bool:
        return self.failures >= self._round

    @property
    def has_just_tried_all(self) -> bool:
        return self.failures == self._round

    def failed(self, retry_after: float | None) -> float:
        """Return the seconds to wait, which are 0 within a round."""
        self.failures += 1
        self._retry_after = max(self._retry_after, retry_after or 0)
        rounds, position = divmod(self.failures, self._round)
        if position:
            return 0.0
        asked, self._retry_after = min(self._retry_after, _RETRY_AFTER_MAX), 0.0
        return max(min(0.025 * 2.0 ** min(rounds, 6), 1.0) * random.uniform(0.5, 1), asked)

    def reset(self) -> None:
        self.failures, self._retry_after = 0, 0.0


class Pacer:
    """Spaces out waits that return early without news, as behind a proxy that removes `Prefer`."""

    _interval = 0.0
    _earliest = 0.0

    def pause(self) -> float:
        """Return the seconds until the next request: 0 the first time, and after a full wait."""
        now = time.monotonic()
        pause = max(self._earliest - now, 0)
        self._interval = min(max(2 * self._interval, 0.05), 1.0)
        self._earliest = now + pause + self._interval
        return pause


class Retries:
    """The attempts of one call. The server may hold each of them for `request.wait` seconds.

    They end after `timeout` seconds and one wait, or at the monotonic time `until` if one is given.
    """

    def __init__(
        self, gateways: Gateways, request: Request, token: str, timeout: float,
        until: float | None = None,
    ) -> None:
        self._gateways = gateways
        self._request = request
        self._token = token
        self._timeout = timeout
        self._until = until
        self._deadline = time.monotonic() + timeout + request.wait
        self._burst_end = time.monotonic() + min(timeout, _MAILBOX_WAIT)
        self._backoff = Backoff(gateways)
        self._may_have_effect = False
        self._has_renewed = False
        self._has_warned = False

    def attempt(self) -> Attempt:
        """Return the next attempt, whose timeout leaves time to try another gateway."""
        now, wait = time.monotonic(), self._request.wait
        wait = min(wait, max(int(self._gateways.limit_wait(wait)), 1))
        if self._until is None:
            remaining = self._deadline - now
        else:
            wait = int(min(wait, max(self._until - now + 0.01, 0)))
            remaining = max(self._until - now, 0) + _LAST_ATTEMPT
        timeout = max(min(self._timeout / 3 + wait, remaining), 0.05)
        return Attempt(self._gateways.current, self._token, timeout, wait, now)

    def failed(self, attempt: Attempt, error: PawlError) -> float:
        """Return the delay before the next attempt, or raise the final error of the call."""
        self._may_have_effect |= error.outcome == "unknown" and self._request.method != "GET"
        if error.code == "UNAUTHENTICATED" and self._renew_token():
            return 0.0
        delay = self._backoff.failed(error.retry_after)
        is_burst = error.code == "QUOTA" and error.reason == "mailbox-full"
        if is_burst and time.monotonic() + delay < self._burst_end:
            return delay
        is_first_round = not self._backoff.has_tried_all
        if is_transient(error) or (error.status is None and is_first_round):
            self._gateways.failed(attempt, error)
            end = self._deadline if self._until is None else self._until
            if time.monotonic() + delay < end or (self._until is not None and is_first_round):
                self._warn_of_outage(error)
                return delay
        if error.outcome != "accepted":
            error.outcome = "unknown" if self._may_have_effect else "none"
        error.idempotency_key = self._request.headers.get("Idempotency-Key")
        raise error

    def _renew_token(self) -> bool:
        # An idempotency key belongs to a credential; under another one, the call could act twice.
        if self._may_have_effect or self._has_renewed:
            return False
        rejected, self._token = self._token, self._gateways.token.read()
        self._has_renewed = True
        return self._token != rejected

    def _warn_of_outage(self, error: PawlError) -> None:
        is_long = time.monotonic() > self._deadline - self._request.wait
        if is_long and self._until is not None and not self._has_warned:
            self._has_warned = True
            log.warning("cannot wait for a result, retrying: %s", error)
