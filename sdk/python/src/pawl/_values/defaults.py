"""Keeps the defaults that classes generate, such as IDs, so that a replay gets the same ones."""

import contextlib
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from pawl._values.comparison import SEQUENCES, changes
from pawl._values.encoding import to_json
from pawl._values.records import Field, fields, is_model, is_record, unwrapped
from pawl._values.traits import is_closed, may_generate


@dataclass(frozen=True)
class _Omission:
    """A field of `record` that its factory has filled, because the JSON `members` lack it."""

    path: str
    members: dict[str, Any]
    record: Any
    field: Field


def _omissions(value: Any, result: Any, path: str) -> Iterator[_Omission]:
    """Walk JSON and the result of its conversion together."""
    if not may_generate(type(result)):
        return
    result = unwrapped(result)
    if result is value:
        return
    if isinstance(value, dict) and is_record(type(result)):
        for field in fields(type(result)):
            key = next((k for k in (field.read_key, field.written_key) if k in value), None)
            inner = f"{path}.{field.name}"
            if key is not None:
                yield from _omissions(value[key], getattr(result, field.name, None), inner)
            elif field.has_factory:
                yield _Omission(inner, value, result, field)
    elif isinstance(value, dict) and isinstance(result, Mapping):
        for (key, item), converted in zip(value.items(), result.values(), strict=False):
            yield from _omissions(item, converted, f"{path}[{key!r}]")
    elif isinstance(value, list) and isinstance(result, SEQUENCES):
        if not any(map(may_generate, set(map(type, result)))):
            return
        for i, pair in enumerate(zip(value, result, strict=False)):
            yield from _omissions(*pair, f"{path}[{i}]")


def _generated(omissions: list[_Omission]) -> dict[str, Any]:
    """Return the defaults as JSON, except for empty ones and those that JSON cannot hold."""
    found = {}
    for each in omissions:
        with contextlib.suppress(ValueError):
            found[each.path] = to_json(getattr(each.record, each.field.name), object)
    return {path: default for path, default in found.items() if default not in (None, [], {})}


def _with_defaults(
    value: Any, read: Callable[[Any], Any], result: Any, path: str, defaults: Mapping[str, Any]
) -> Any:
    """Convert `value` again, as if it had the defaults that its first `result` has generated."""
    filled = to_json(value)
    for each in list(_omissions(filled, result, path)):
        if each.path in defaults:
            each.members[each.field.read_key] = to_json(defaults[each.path])
    result = read(filled)

    for each in _omissions(value, result, path):
        if each.path in defaults and is_model(each.record):
            each.record.model_fields_set.discard(each.field.name)  # for `exclude_unset`
    return result


class Defaults:
    """The generated defaults of one run, by the path of their field."""

    def __init__(self) -> None:
        self._recorded: dict[str, Any] = {}
        self._fresh: dict[str, Any] = {}

    def load(self, recorded: Mapping[str, Any]) -> None:
        self._recorded |= recorded

    def take_unrecorded(self) -> dict[str, Any]:
        """Return the defaults that the history lacks. The caller must record them."""
        unrecorded = self._fresh
        self._recorded, self._fresh = {}, {}
        return unrecorded

    def read(self, value: Any, target: Any, read: Callable[[Any], Any], path: str) -> Any:
        """Return `read` of a copy of `value`, with the defaults that it had before.

        `path` identifies the value within its run.
        """
        copy = value if is_closed(target) else to_json(value)
        result = read(copy)
        omissions = list(_omissions(copy, result, path))
        generated = _generated(omissions)
        known = {each.path: self._recorded[each.path] for each in omissions
                 if each.path in self._recorded}

        fresh = {key: default for key, default in generated.items() if key not in known}
        if fresh and self._survives(value, read, result, path, generated):
            self._fresh |= fresh
            known |= fresh if known else {}
        return _with_defaults(value, read, result, path, known) if known else result

    @staticmethod
    def _survives(
        value: Any, read: Callable[[Any], Any], result: Any, path: str, generated: dict[str, Any]
    ) -> bool:
        """Whether a replay would read the defaults as they were generated."""
        try:
            replayed = _with_defaults(value, read, result, path, generated)
        except (ValueError, TypeError):
            return False
        return not any(changes(result, replayed, path))
