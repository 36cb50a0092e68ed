"""Collects the operations of a replay whose arguments have changed, for an operator to accept."""

import hashlib
import json
from collections.abc import Container, Sequence
from typing import Any

from pawl._declared.operations import Json, WorkflowCodeError
from pawl._values.differences import ABSENT, Difference
from pawl._values.renames import Rename

_OPERATIONS_MAX = 64
_FIELDS_MAX = 8
_SHOWN_CHARACTERS_MAX = 80
_ENTRY_BYTES_MAX = 250  # All entries must fit into the data of one error.


def _canonical(value: Any) -> str:
    """Return a text that is the same in every process. Any array may have been a set."""
    if isinstance(value, dict):
        members = (f"{json.dumps(key)}:{_canonical(item)}" for key, item in value.items())
        return f"{{{','.join(sorted(members))}}}"
    if isinstance(value, list):
        return f"[{','.join(sorted(map(_canonical, value)))}]"
    return "absent" if value is ABSENT else json.dumps(value)


def _cut(text: str) -> str:
    return text[:_SHOWN_CHARACTERS_MAX] + "..." * (len(text) > _SHOWN_CHARACTERS_MAX)


def _shown(value: Any) -> str:
    return "absent" if value is ABSENT else _cut(json.dumps(value, ensure_ascii=False))


def rename_digest(subject: str, rename: Rename) -> str:
    """Open runs hold these digests, so the formula must not change."""
    gained = () if rename.is_by_type else rename.gained
    text = json.dumps([subject, rename.prefix, rename.lost, gained])
    return hashlib.sha256(text.encode()).hexdigest()[:16]


class Changes:
    """`accepted` has the digests of the changes that an operator has accepted for this run."""

    def __init__(self, accepted: Container[str]) -> None:
        self._accepted = accepted
        self._entries: list[Json] = []
        self._paths: dict[str, None] = {}
        self._message = ""

    def add(self, command: Json, found: Sequence[Difference], message: str) -> None:
        """Note a change. Those that one incident cannot hold are left to the next."""
        text = f"{command['id']}:{_canonical([{each.path: each.now} for each in found])}"
        digest = hashlib.sha256(text.encode()).hexdigest()[:16]
        if digest in self._accepted or len(self._entries) == _OPERATIONS_MAX:
            return

        if not self._entries:
            path, now, recorded = found[0]
            field = f"; the field {_cut(path)} is now {_shown(now)}, but was {_shown(recorded)}"
            self._message = message + field if path else message

        self._append({"operation": command["id"], "name": command["name"], "digest": digest},
                     [each.path for each in found])

    def add_rename(self, subject: str, rename: Rename, message: str) -> None:
        digest = rename_digest(subject, rename)
        if digest in self._accepted or len(self._entries) == _OPERATIONS_MAX:
            return

        self._message = self._message or message
        self._append({"name": _cut(subject), "digest": digest},
                     [rename.prefix + name for name in rename.lost])

    def _append(self, entry: Json, fields: Sequence[str]) -> None:
        paths = entry["fields"] = [_cut(path) for path in fields[:_FIELDS_MAX] if path]
        self._paths |= dict.fromkeys(paths)
        while paths and len(json.dumps(entry)) > _ENTRY_BYTES_MAX:
            paths.pop()

        self._entries.append(entry)

    def followed_by(self, error: WorkflowCodeError) -> WorkflowCodeError:
        """Return the error of a replay that accepting cannot repair, from its first difference."""
        return WorkflowCodeError(f"{self._message}; later, {error}") if self._entries else error

    def check(self) -> None:
        """Raise WorkflowCodeError if any change is not accepted."""
        if not self._entries:
            return

        parts = [self._message]
        if len(self._entries) > 1:
            parts.append(f"{len(self._entries)} operations differ")
        if len(self._paths) > 1:
            parts.append(f"the changed fields include {', '.join(list(self._paths)[:_FIELDS_MAX])}")
        parts.append("restore the code or make it deterministic, and retry, or accept the recorded "
                     "arguments")

        error = WorkflowCodeError("; ".join(parts))
        error._pawl_data = {"changedArguments": self._entries}
        raise error
