"""Describes the exceptions that escape from a function."""

import traceback

from pawl._declared.guards import is_application, is_library, source_line
from pawl._declared.operations import Json, StepFailed, WorkflowCodeError, given
from pawl._errors import StepError
from pawl._function.runtime import RUNTIME
from pawl._problems import data_members

CODE_ERROR_TYPE = "https://pawl.dev/errors/function-code"
"""Marks an inline step that failed because its function could not be replayed."""

_DETAIL_BYTES_MAX = 8000
_MESSAGE_CHARACTERS_MAX = 1500
_FRAMES_MAX = 20


class Uncaught(Exception):
    """The error of an operation has ended the function."""

    def __init__(self, id: int) -> None:
        self.id = id


def leaves(error: BaseException) -> list[BaseException]:
    """Return the exceptions within the groups that a TaskGroup raises."""
    if isinstance(error, BaseExceptionGroup):
        return [leaf for member in error.exceptions for leaf in leaves(member)]
    return [error]


def _own_frames(error: BaseException) -> list[traceback.FrameSummary]:
    frames = traceback.extract_tb(error.__traceback__)
    return [frame for frame in frames if not is_library(frame.filename)][-_FRAMES_MAX:]


def _text(value: object, size: int) -> str:
    return str(value).encode(errors="backslashreplace")[:size].decode(errors="ignore")


def defect(
    error: BaseException, source: str, remedy: str = "", group: BaseException | None = None
) -> WorkflowCodeError:
    """Return the error for an incident. `source` applies if the traceback has no user's line.

    The traceback of the error's `group` leads to the task group in which the error was raised.
    """
    frames = _own_frames(group or error) + _own_frames(error)
    for frame in ([each for each in frames if is_application(each.filename)] or frames)[-1:]:
        source = source_line(frame.filename, frame.lineno or 0)
    message = f"{type(error).__name__}: {error}"[:_MESSAGE_CHARACTERS_MAX].removesuffix(": ")
    described = WorkflowCodeError(f"{source}: {message}{remedy}")
    described.__cause__ = error
    return described


def late_failure(error: StepFailed, source: str) -> WorkflowCodeError:
    """Return the error for a step's failure that escapes after further operations."""
    title = f"; the step's error is {error.title}" if error.title and error.detail else ""
    return defect(error, source, f"{title}; retry does not repeat the step, because other "
                  "operations followed it: correct the function or cancel the run; with "
                  "pause_on_error=True, a run pauses at the step")


def incident(error: WorkflowCodeError) -> StepError:
    """Return the error of a step that cannot run because of a defect. It ends in a traceback."""
    lines, cause = [str(error)], error.__cause__
    if cause and (frames := _own_frames(cause)):
        lines += ["\n\nTraceback (most recent call last):\n", *traceback.format_list(frames)]
    return StepError(
        _text("".join(lines).rstrip(), _DETAIL_BYTES_MAX), type=CODE_ERROR_TYPE, status=500,
        title="Error in workflow code", retryable=False, effect="none",
        data={**(error._pawl_data or {}), "runtime": RUNTIME},
    )


def problem_of(error: BaseException) -> Json:
    """Return the error with which a run fails."""
    if isinstance(error, StepError | StepFailed):
        carried = data_members(error._pawl_data) if isinstance(error, StepError) else {
            key: error.problem.get(key) for key in ("data", "dataOmitted", "message")
        }
        return given(type=error.type, status=error.status, title=error.title or None,
                     detail=_text(error.detail, _DETAIL_BYTES_MAX) or None, **carried)
    return {"type": "runtime", "status": 500, "title": type(error).__name__,
            "detail": _text(error, _DETAIL_BYTES_MAX)}
