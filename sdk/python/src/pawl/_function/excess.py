"""Names a value that is too large. The cluster does so for a turn that a request can carry."""

from pawl._declared.operations import Json, WorkflowCodeError
from pawl._errors import StepError
from pawl._values import encode

# A report has up to 4 MiB, and the turn has other members too.
_OUTPUT_BYTES_MAX = (4 << 20) - (64 << 10)
_VALUE_BYTES_MAX = 1 << 20
_VALUE_PARTS_MAX = 131_072
CUT_OUTPUT = {"undeliverable": "the output of the function has a string that is cut inside a "
                               "character; cut text between characters"}

_SUBJECTS = {
    "continue": "the input of the continuation",
    "reply": "the reply to an update",
    "attributes": "the change of the attributes",
}


def output_members(output: object) -> Json:
    """Return the members of a `return`. The cluster fails a job, and stops any other function."""
    size = len(encode(output))
    if size <= _OUTPUT_BYTES_MAX:
        return {"value": output}
    return {"undeliverable": f"the output of the function has {size} bytes, and the limit is "
                             "1 MiB; pass large data by reference"}


def undeliverable_input(detail: str) -> StepError:
    return StepError(detail, type="validation", status=400, title="Undeliverable input")


def _is_too_large(value: object) -> bool:
    """Compare a lower bound, because a replay must repeat every value that a cluster has stored."""
    parts, size = [value], 0
    for part in parts:
        if isinstance(part, str):
            size += len(part.encode())
        elif isinstance(part, dict):
            parts += [*part, *part.values()]
        elif isinstance(part, list):
            parts += part
        if len(parts) > _VALUE_PARTS_MAX or size + len(parts) > _VALUE_BYTES_MAX:
            return True
    return False


def check_job_input(command: Json) -> None:
    """Raise the error that fails a job if the cluster cannot store the input of its operation."""
    is_work = command["command"] in ("step", "child", "signal")
    if is_work and _is_too_large(command.get("arguments")):
        raise undeliverable_input(
            f"{command['source']}: the input of {command['name']} has more than 1 MiB or 131,072 "
            "values; pass large data by reference"
        )


def oversized_turn(turn: Json) -> WorkflowCodeError:
    command = max(turn["events"], key=lambda event: len(encode(event)))
    if len(encode(command)) < len(encode(turn)) / 2:
        command = turn

    subject = f"the input of {command['name']}" if "name" in command else "the function's turn"
    place = f"{command['source']}: " if "source" in command else ""
    return WorkflowCodeError(
        f"{place}{_SUBJECTS.get(command.get('command'), subject)} has {len(encode(command))} "
        "bytes, and the limit is 1 MiB; pass large data by reference, and retry"
    )


def oversized_state(source: str, size: int) -> str:
    return (f"exposes too much at {source}: the state of ctx.expose has {size} bytes, and the "
            "limit is 16 KiB; clients cannot read it until it fits")
