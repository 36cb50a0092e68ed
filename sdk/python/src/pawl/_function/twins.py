"""Notices that a replay has swapped concurrent inline steps that have one name and no input.

A replay matches steps by their position, and the commands of such *twins* are equal. If a loop over
a set starts them, another process has another order, and would run one closure twice and another
never. Each twin therefore has a *mark*, a digest of the data that its closure has captured, and the
turns record the marks.

A mark that merely differs proves nothing, because a release can change a closure. Only a twin that
has the recorded mark of another operation is a defect.
"""

import contextlib
import datetime
import decimal
import enum
import functools
import hashlib
import inspect
import itertools
import pathlib
import uuid
from collections.abc import Iterator, Mapping
from typing import Any

from pawl._declared.operations import Operation, WorkflowCodeError
from pawl._values.records import fields, is_record

_SCALARS = (str, bytes, int, float, decimal.Decimal, uuid.UUID, datetime.date, enum.Enum,
            pathlib.PurePath)
# These keep a mark cheap, whatever a closure has captured.
_DEPTH_MAX = 3
_MEMBERS_MAX = 16
_CHARACTERS_MAX = 256
_MARKS_PER_TURN_MAX = 1024  # twice its commands


def _captured(closure: Any) -> tuple[Any, ...]:
    if isinstance(closure, functools.partial):
        return *closure.args, *closure.keywords.values(), *_captured(closure.func)
    if inspect.ismethod(closure):
        return (closure.__self__,)
    if not inspect.isfunction(closure):
        return (closure,)

    found = [*(closure.__defaults__ or ()), *(closure.__kwdefaults__ or {}).values()]
    for cell in closure.__closure__ or ():
        with contextlib.suppress(ValueError):  # The variable has no value yet.
            found.append(cell.cell_contents)
    return tuple(found)


def _texts(value: Any, depth: int) -> Iterator[str]:
    """Yield the scalars of a value. Other objects, such as connections, differ by process."""
    members: Any = ()
    if isinstance(value, _SCALARS):
        yield repr(value[:_CHARACTERS_MAX] if isinstance(value, str | bytes) else value)
    elif is_record(type(value)):
        members = (getattr(value, each.name, None) for each in fields(type(value)))
    elif isinstance(value, tuple | dict):
        members = value.values() if isinstance(value, dict) else value

    for member in itertools.islice(members, _MEMBERS_MAX if depth < _DEPTH_MAX else 0):
        yield from _texts(member, depth + 1)


def _mark(operation: Operation[Any]) -> str:
    text = "\0".join([operation.name, *_texts(_captured(operation.declaration.closure), 0)])
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:12]


class Twins:
    def __init__(self) -> None:
        self._open: dict[str, dict[int, Operation[Any] | None]] = {}  # None: it has a mark
        self._unrecorded: dict[int, tuple[str, Operation[Any]]] = {}
        self._displaced: set[str] = set()  # recorded marks that their operations no longer have
        self._strays: dict[str, Operation[Any]] = {}  # the marks that those have instead

    def note_open(self, id: int, operation: Operation[Any]) -> None:
        """Mark a step if another one with its name is open, and mark that one too."""
        others = self._open.setdefault(operation.name, {})
        others[id] = operation
        if len(others) == 1:
            return

        for each in (next(iter(others)), id):  # Only the oldest can have been alone.
            if unmarked := others[each]:
                self._unrecorded[each] = _mark(unmarked), unmarked
                others[each] = None

    def note_closed(self, id: int, operation: Operation[Any]) -> None:
        del self._open[operation.name][id]
        if not self._open[operation.name]:
            del self._open[operation.name]

    def take_unrecorded(self) -> dict[str, str]:
        """Return the marks for a new turn. Raises WorkflowCodeError."""
        taken = {}
        for id in list(itertools.islice(self._unrecorded, _MARKS_PER_TURN_MAX)):
            mark, operation = self._unrecorded.pop(id)
            if mark in self._displaced:
                raise _swapped(operation)
            taken[str(id)] = mark
        return taken

    def compare(self, recorded: Mapping[str, str]) -> None:
        """Check the marks of a turn that was just replayed. Raises WorkflowCodeError."""
        for id, before in recorded.items():
            mark, operation = self._unrecorded.pop(int(id), (before, None))
            if operation and mark != before:
                self._displaced.add(before)
                self._strays[mark] = operation
                if swapped := self._strays.get(before) or (mark in self._displaced and operation):
                    raise _swapped(swapped)


def _swapped(operation: Operation[Any]) -> WorkflowCodeError:
    return WorkflowCodeError(
        f"{operation.source}: the function now starts its steps {operation.name} in another order, "
        "so one would run twice and another never; restore the order, and retry; loop over "
        "sorted(items) instead of a set"
    )
