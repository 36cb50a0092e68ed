"""Names a value that is too large. The cluster does so for a turn that a request can carry."""

from pawl._declared.operations import Json, WorkflowCodeError
from pawl._errors import StepError
from pawl._values import encode

_VALUE_BYTES_MAX = 64 << 20
_TURN_BYTES_MAX = _VALUE_BYTES_MAX + (1 << 20)
CUT_OUTPUT = {"undeliverable": "the output of the function has a string that is cut inside a "
                               "character; cut text between characters"}

_SUBJECTS = {
    "continue": "the input of the continuation",
    "reply": "the reply to an update",
    "attributes": "the change of the attributes",
}


def _excess(subject: str, size: int) -> str:
    return f"{subject} has {size} bytes, and the limit is 64 MiB; store the data in a file"


def output_members(output: object) -> Json:
    """Return the members of a `return`. The cluster fails a job, and stops any other function."""
    size = len(encode(output))
    if size <= _VALUE_BYTES_MAX:
        return {"value": output}
    return {"undeliverable": _excess("the output of the function", size)}


def undeliverable_input(detail: str) -> StepError:
    return StepError(detail, type="validation", status=400, title="Undeliverable input")


def check_job_input(command: Json) -> None:
    """Raise the error that fails a job if the cluster cannot store the input of its operation."""
    is_work = command["command"] in ("step", "child", "signal")
    if is_work and (size := len(encode(command.get("arguments")))) > _VALUE_BYTES_MAX:
        raise undeliverable_input(
            _excess(f"{command['source']}: the input of {command['name']}", size)
        )


def check_turn(turn: Json, size: int) -> None:
    """Raise an error if no request can carry a turn of this size."""
    if size <= _TURN_BYTES_MAX:
        return

    size, index = max((len(encode(event)), index) for index, event in enumerate(turn["events"]))
    command = turn["events"][index]
    subject = _SUBJECTS.get(command.get("command"), f"the input of {command.get('name')}")
    place = f"{command['source']}: " if "source" in command else ""
    raise WorkflowCodeError(f"{_excess(place + subject, size)}, and retry")


def oversized_state(source: str, size: int) -> str:
    return (f"exposes too much at {source}: the state of ctx.expose has {size} bytes, and the "
            "limit is 16 KiB; clients cannot read it until it fits")
