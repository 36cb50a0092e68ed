"""Tells the user if a value would not arrive as it was sent."""

import threading
from collections.abc import Callable
from typing import Any
from warnings import showwarning

from pawl._values import convert, parse, to_json
from pawl._values.classes import check_classes, may_change
from pawl._values.comparison import changes, may_differ
from pawl._values.encoding import Written, written
from pawl._values.losses import SECRET_REMEDY, masked_secrets


class Warnings:
    """Reports each subject once, so that a busy worker does not fill its log."""

    def __init__(self, report: Callable[[str], object]) -> None:
        self._report = report
        self._subjects: set[str] = set()
        self._lock = threading.Lock()

    def add(self, subject: str, message: str) -> None:
        with self._lock:
            if subject in self._subjects:
                return
            self._subjects.add(subject)
        self._report(f"{subject}: {message}")

    def add_suspicion(self, subject: str, message: str) -> None:
        """Add a warning that correct code can get too, and that therefore never fails a test."""
        try:
            self.add(subject, message)
        except RuntimeWarning as raised:  # by a filter such as `-W error`
            showwarning(raised, RuntimeWarning, __file__, 0)


def _warn_of_secret(value: Any, data: Any, subject: str, warnings: Warnings) -> None:
    """Warn if `data`, the JSON of a value, has asterisks in place of a secret."""
    if path := next(masked_secrets(value, data, "value"), None):
        warnings.add(subject, f"{path} arrives with another value, because a secret is sent as "
                              f"asterisks; if the receiver reads it, {SECRET_REMEDY}")


def delivered(value: Any, target: Any, subject: str, warnings: Warnings) -> bytes:
    """Return a value as JSON for a receiver that declares `target`, and warn if it changes.

    Raises ValueError if JSON cannot hold it, or if it would arrive as another class.
    """
    sent = written(value, target)
    check_delivery(value, sent, target, subject, warnings)
    return sent.text


def check_delivery(
    value: Any, sent: Written, target: Any, subject: str, warnings: Warnings
) -> None:
    """The checks of `delivered`, for a value whose JSON is `sent`."""
    if sent.is_plain and target in (Any, object, type(value)):
        return
    if not (may_change(value, target) or may_differ(value, target)):
        return

    data = parse(sent.text)
    check_classes(value, data, target)
    if not may_differ(value, target):
        return

    try:
        arrived = convert(data if target is Any else to_json(data), target, "value")
        found = list(changes(value, arrived, "value", is_exact=True))
    except Exception:
        return  # The receiver reports a value that it cannot convert.

    if found:
        _warn_of_secret(value, data, subject, warnings)  # A subject gets only its first warning.
        warnings.add(subject, f"{found[0]}; declare a type that restores it, or send JSON data")
