"""Warns of values that cannot reach a function with `uses`."""

from typing import Any

from pawl._code.workflow import WorkflowFunction
from pawl._declared.delivery import Warnings
from pawl._declared.operations import Operation
from pawl._values.conversion import unsupported

COLLECTED_BYTES_MAX = 1 << 20


def check_types(workflow: WorkflowFunction[Any, Any], warnings: Warnings) -> None:
    """Warn of the types that would raise an incident only after their step has run."""
    declared = {f"the result of {name}": use._result_type for name, use in workflow._uses.items()}
    declared[f"the input of {workflow.name}"] = workflow._input_type
    for subject, target in declared.items():
        if name := unsupported(target):
            warnings.add(f"the type of {subject}",
                         f"JSON cannot be converted to {name}; use a dataclass or a Pydantic model")


def check_collected(operation: Operation[Any], size: int, warnings: Warnings) -> None:
    """Warn if the results of `all`, of about `size` bytes, cannot reach the function."""
    if size > COLLECTED_BYTES_MAX:
        warnings.add(f"the results of ctx.all at {operation.source}",
                     f"about {size} bytes exceed the 1 MiB that they share, which raises incidents "
                     "that the function cannot catch; return references, or pass fewer operations "
                     "at once")
