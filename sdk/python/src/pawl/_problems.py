"""Turns the exception of a handler into the error of its step."""

import itertools
import math
import os
import traceback
from collections.abc import Iterator
from typing import Any

from pawl._errors import Effect, StepError
from pawl._logs import log
from pawl._values import encode, to_json

_DATA_BYTES_MAX = 16384
_STRING_BYTES_MAX = 8192
_MESSAGE_BYTES_MAX = 2048
_CAUSE_BYTES_MAX = 256
_CAUSES_MAX = 8
_FRAMES_MAX = 20
_PACKAGE = os.path.dirname(__file__)


def _printable(value: object, size: int = _STRING_BYTES_MAX) -> str:
    return str(value).encode(errors="backslashreplace")[:size].decode(errors="ignore")


def _causes(error: BaseException) -> Iterator[BaseException]:
    found = [error]
    for effect in found:
        direct = effect.__cause__ or (None if effect.__suppress_context__ else effect.__context__)
        members = effect.exceptions if isinstance(effect, BaseExceptionGroup) else ()
        for cause in (*members, direct):
            if cause is not None and not any(cause is known for known in found):
                found.append(cause)
                yield cause


def _message(error: BaseException) -> str:
    return _printable(error, _MESSAGE_BYTES_MAX) or type(error).__name__


def _detail(error: BaseException) -> str:
    lines = [_message(error)]
    for cause in itertools.islice(_causes(error), _CAUSES_MAX):
        lines.append(_printable(f"Caused by: {type(cause).__name__}: {cause}", _CAUSE_BYTES_MAX))
    # Innermost first, so that the size limit cuts the outer frames.
    frames = [
        f'  File "{frame.f_code.co_filename}", line {line}, in {frame.f_code.co_name}'
        for frame, line in traceback.walk_tb(error.__traceback__)
        if os.path.dirname(frame.f_code.co_filename) != _PACKAGE
    ][::-1]
    return "\n".join([*lines, "", "Traceback (most recent call first):", *frames[:_FRAMES_MAX]])


def unexpected(error: BaseException, effect: Effect) -> StepError:
    """Return the step error that describes any other exception."""
    described = StepError(_detail(error), status=500, title=type(error).__name__, effect=effect)
    described._pawl_message = _message(error)
    return described


def data_members(data: Any) -> dict[str, Any]:
    """Return the members for an error's data. Data that cannot be sent must not hide the error."""
    if data is None:
        return {}

    try:
        written = to_json(data, object)
        if (size := len(encode(written))) <= _DATA_BYTES_MAX:
            return {"data": written}
        reason = f"has {size} bytes, and the limit is 16 KiB"
    except ValueError as error:
        reason = str(error)

    log.warning("the data of an error is omitted: it %s", reason)
    return {"dataOmitted": True}


def problem(error: BaseException) -> dict[str, Any]:
    """Return the `error` of a report."""
    if not isinstance(error, StepError):
        error = unexpected(error, "unknown")

    members: dict[str, Any] = {"type": _printable(error.type)}
    if error.effect or error.temporary:
        members["effect"] = error.effect or "unknown"
    # An older cluster ignores the effect, but must not repeat work that is done either.
    if not error.retryable or error.effect == "done":
        members["retryable"] = False
    elif error.temporary:
        members["retryable"] = True

    if error.title:
        members["title"] = _printable(error.title)
    if error.detail:
        members["detail"] = _printable(error.detail)
    if error._pawl_message:
        members["message"] = error._pawl_message
    if error.status is not None:
        members["status"] = error.status
    if error.retry_after is not None:
        members["retryAfterMs"] = max(math.ceil(error.retry_after * 1000), 0)
    return members | data_members(error._pawl_data)
