"""Names a value that is too large. The cluster does so for a turn that a request can carry."""

from pawl._declared.operations import Json, WorkflowCodeError
from pawl._values import encode

# A report has up to 4 MiB, and the turn has other members too.
_OUTPUT_BYTES_MAX = (4 << 20) - (64 << 10)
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
