"""What `defaults="safe"` means for a function.

The definition of each version records the choice, so code that also serves an older version gives
the runs of that version their original behaviour.
"""

from dataclasses import dataclass

from pawl._declared.operations import Json


@dataclass(frozen=True)
class Behaviour:
    pauses_at_rename: bool = False
    """A replay that finds a probable rename opens an incident, instead of logging a warning."""
    rejects_masked_secrets: bool = False
    """A step or a child does not start if its input would have asterisks for a secret."""


SAFE = Behaviour(pauses_at_rename=True, rejects_masked_secrets=True)


def behaviour_of(defaults: str | None) -> Behaviour:
    return SAFE if defaults == "safe" else Behaviour()


def stored_defaults(definition: Json) -> str | None:
    """Return the choice in a deployed definition, which can also be of another kind."""
    first: Json = next(iter(definition.get("do", ())), {})
    task: Json = first.get("function", {})
    return task.get("with", {}).get("defaults") if task.get("call") == "pawl.code" else None
