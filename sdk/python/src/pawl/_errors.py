"""The exceptions of the package.

Programs extend them, so their private names start with `_pawl_`, and each member can be assigned.
"""

import functools
import logging
from typing import Any, Literal, get_args

Effect = Literal["none", "unknown", "done"]


def message_of(problem: dict[str, Any]) -> str:
    return problem.get("message") or problem.get("detail") or problem.get("title") or ""


def _attach(error: StepError | Rejected, data: Any) -> None:
    """A subclass may have an attribute `data` of its own, which is neither replaced nor sent."""
    error._pawl_data = data
    if not hasattr(type(error), "data"):
        vars(error).setdefault("data", data)


class PawlError(Exception):
    """A request failed.

    `code` is an error code of the API, such as `NOT_FOUND`. If `outcome` is `"none"`, the request
    had no effect. If it is `"unknown"`, the request may have taken effect: repeat the call with
    `idempotency_key=error.idempotency_key`, and it is applied at most once. `"accepted"` means
    that the cluster stored the start or the update, and then it or the wait for it failed.
    `response` is the gateway's problem document, if one was received. `retry_after` is the
    response's `Retry-After`, in seconds.

    `reason` is a stable refinement of the code, such as `run-finished`, or else the code in the
    same spelling, such as `not-found`. `values` holds its details. Decide by these, because any
    release may reword `detail`.
    """

    def __init__(
        self,
        detail: str,
        *,
        code: str = "INTERNAL",
        outcome: Literal["none", "unknown", "accepted"] = "none",
        retryable: bool = False,
        status: int | None = None,
        response: dict[str, Any] | None = None,
        retry_after: float | None = None,
    ) -> None:
        super().__init__(detail)
        self.detail = detail
        self.code = code
        self.outcome = outcome
        self.retryable = retryable
        self.status = status
        self.response = response or {}
        self.reason: str = self.response.get("reason") or code.lower().replace("_", "-")
        self.values: dict[str, Any] = self.response.get("values") or {}
        self.retry_after = retry_after
        self.idempotency_key: str | None = None

    def __str__(self) -> str:
        text = f"{self.code}: {self.detail}"
        if self.outcome == "unknown" and self.idempotency_key:
            text += f" (outcome unknown; repeat with idempotency_key={self.idempotency_key!r})"
        return text


class WorkflowFailed(PawlError):
    """The workflow finished without a result."""

    @property
    def problem(self) -> dict[str, Any]:
        """The error that ended the workflow: `type`, `status`, `title`, `detail`, `instance`."""
        return self.response.get("error") or {}

    @functools.cached_property
    def message(self) -> str:
        """The text of that error, without causes and a traceback."""
        return message_of(self.problem) or self.detail

    @functools.cached_property
    def data(self) -> Any:
        """The JSON data of that error, or None."""
        return self.problem.get("data")


class Rejected(PawlError):
    """Raise this in the handler of an update to reject it. Its sender gets the same exception.

    `data` reaches the sender as JSON data, if it has at most 16 KiB.
    """

    data: Any
    _pawl_data: Any = None

    def __init__(
        self,
        detail: str,
        *,
        code: str = "INTERNAL",
        outcome: Literal["none", "unknown", "accepted"] = "none",
        retryable: bool = False,
        status: int | None = None,
        response: dict[str, Any] | None = None,
        retry_after: float | None = None,
        data: Any = None,
    ) -> None:
        super().__init__(detail, code=code, outcome=outcome, retryable=retryable, status=status,
                         response=response, retry_after=retry_after)
        _attach(self, self.values.get("data") if data is None else data)


class FeedGap(PawlError):
    """The event feed is not continuous at the cursor. Iterate again to continue after the gap.

    `response` is the page that reported the gap.
    """


class _DefaultTrue:
    """A default of true that differs from an explicit one. Signatures show it as True."""

    def __repr__(self) -> str:
        return "True"


_UNSTATED: Any = _DefaultTrue()
# The standard types whose default status is not retried.
_REJECTIONS = {"configuration": 400, "validation": 400, "expression": 400, "authentication": 401,
               "authorization": 403}


@functools.cache  # warns once for each status
def _warn_not_retried(status: int) -> None:
    logging.getLogger("pawl").warning(
        "StepError: retryable=True only permits a retry, and by default the status %d gets none; "
        "pass temporary=True to request one", status)


class StepError(Exception):
    """Raise this in a handler to fail the step with an error that a `catch` can match.

    `type` is a URI or the name of a standard type, such as `communication`. No retry policy
    applies if `retryable` is false; true is the default, and requests no retry. `retry_after` is
    the minimum delay of a retry, in seconds.

    `effect` states whether this attempt did its work; a step that is `"done"` is not retried. By
    default, the cluster infers it from the type and the status. `temporary` states that another
    attempt can help whatever the status, and makes `"unknown"` the default effect.

    `data` reaches the function, the `catch` or the client as JSON data, if it has at most 16 KiB.
    """

    effect: Effect | None = None
    temporary: bool = False
    data: Any
    _pawl_data: Any = None
    _pawl_message: str | None = None  # if `detail` has a traceback

    def __init__(
        self,
        detail: str = "",
        *,
        type: str = "runtime",
        status: int | None = None,
        title: str | None = None,
        retryable: bool = _UNSTATED,
        retry_after: float | None = None,
        effect: Effect | None = None,
        temporary: bool = False,
        data: Any = None,
    ) -> None:
        if effect not in (None, *get_args(Effect)):
            raise ValueError(f'effect must be "none", "unknown" or "done", but is {effect!r}')
        super().__init__(detail)
        _attach(self, data)
        self.effect = effect
        self.temporary = temporary
        self.detail = detail
        self.type = type
        self.status = status
        self.title = title
        self.retryable = retryable is _UNSTATED or retryable
        self.retry_after = retry_after

        if retryable is True and not temporary:
            code = status or _REJECTIONS.get(str(type).rpartition("/errors/")[2])
            if isinstance(code, int) and code < 500 and code not in (408, 429):
                _warn_not_retried(code)


class StepCancelled(BaseException):
    """Raised by `Step.sleep` when the step is cancelled. `except Exception` does not catch it."""
