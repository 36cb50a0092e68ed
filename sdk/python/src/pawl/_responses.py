"""Whether a response is pawl's, and what it means. This module does no I/O."""

import datetime
import email.utils
import ssl
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from pawl._errors import PawlError, Rejected, WorkflowFailed
from pawl._values import parse

Form = Callable[[dict[str, Any]], bool]
"""Recognises the answer to a request."""

EXCERPT_BYTES = 200
LARGE_BODY_BYTES = 1 << 20  # a larger report travels alone, and many proxies reject it
STREAM_TYPE = "application/x-ndjson"
EVENTS_TYPE = "text/event-stream"


def having(*names: str) -> Form:
    """Return the form of an answer that has these members."""
    required = frozenset(names)
    return lambda answer: answer.keys() >= required


def _chain(error: BaseException | None) -> Iterator[BaseException]:
    seen: list[BaseException] = []
    while error is not None and error not in seen:
        seen.append(error)
        yield error
        error = error.__cause__ or error.__context__


def is_untrusted(error: BaseException) -> bool:
    """Return whether the error comes from the verification of a certificate."""
    return any(isinstance(cause, ssl.SSLCertVerificationError) for cause in _chain(error))


def _retry_after(headers: Mapping[str, str]) -> float | None:
    text = headers.get("Retry-After", "")
    if text.isascii() and text.isdigit():
        return float(text)
    try:
        date = email.utils.parsedate_to_datetime(text)
    except (ValueError, OverflowError):
        return None
    return max(date.replace(tzinfo=date.tzinfo or datetime.UTC).timestamp() - time.time(), 0)


def _is_problem(value: Any) -> bool:
    kinds = {"code": str, "outcome": str, "retryable": bool}
    return isinstance(value, dict) and all(isinstance(value.get(k), kinds[k]) for k in kinds)


def error_class(problem: dict[str, Any]) -> type[PawlError]:
    if problem.get("reason") == "signal-rejected":
        return Rejected
    return WorkflowFailed if problem["code"] == "WORKFLOW_FAILED" else PawlError


def decode(
    url: str, form: Form | None, status: int, headers: Mapping[str, str], body: bytes | bytearray,
    sent_bytes: int = 0,
) -> Any:
    """Return the value of a response, or raise its error. `form` is None for any route."""
    try:
        value = parse(body)
    except (ValueError, RecursionError):
        value = None
    is_success = 200 <= status < 300
    if is_success and isinstance(value, dict) and form and form(value):
        return value
    if is_success and not form and "Pawl-Api" in headers:
        if status == 204 or isinstance(value, dict):
            return value
        if "json" not in (kind := headers.get("Content-Type", "json")):
            raise PawlError(f"{url} answered with {kind}, and request() returns only JSON",
                            code="NETWORK", outcome="unknown", status=status)
    if status >= 400 and _is_problem(value):
        raise error_class(value)(
            value.get("detail") or value.get("title", ""),
            code=value["code"],
            outcome=value["outcome"] if value["outcome"] in ("none", "accepted") else "unknown",
            retryable=value["retryable"],
            status=status,
            response=value,
            retry_after=_retry_after(headers),
        )
    if status == 413 and sent_bytes > LARGE_BODY_BYTES:
        raise PawlError(f"a proxy before {url} rejects a request of {sent_bytes} bytes with HTTP "
                        "413; raise its limit on the size of a body", code="LIMIT", status=status)
    # Not even a 404 proves that the request had no effect: a proxy may have tried two backends.
    location = f" (Location: {headers['Location']})" if "Location" in headers else ""
    raise PawlError(
        f"{url} returned HTTP {status}{location} without an answer of the pawl API: "
        f"{body[:EXCERPT_BYTES].decode(errors='replace')!r}",
        code="NETWORK",
        outcome="unknown",
        retryable=True,
        status=status,
        retry_after=_retry_after(headers),
    )
