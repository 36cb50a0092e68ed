"""Checks what a function is about to do. A replay skips these checks."""

import functools
from collections.abc import Callable
from typing import Any

from pawl._declared.declarations import check_supported
from pawl._declared.operations import Operation
from pawl._function.inline import Inline
from pawl._function.losers import Work
from pawl._logs import log
from pawl._values.losses import SECRET_REMEDY, certain_losses, has_mask, masked_secrets


@functools.lru_cache(maxsize=4096)
def _check_result(target: Any, name: str) -> None:
    check_supported(target, f"the result of {name}")


@functools.lru_cache(maxsize=4096)
def _certain_loss(target: Any) -> str | None:
    return next(certain_losses(target, "value"), None)


def check_losses(operation: Operation[Any]) -> None:
    """Raise ValueError if the result of an operation cannot arrive."""
    declaration = operation.declaration

    # A handler in another program may send the plain string that a SecretStr reads.
    has_handler = isinstance(declaration, Inline) or getattr(declaration, "handler", None)
    if has_handler and (loss := _certain_loss(declaration._result_type)):
        raise ValueError(f"{operation.name} has not run, because in its result, {loss}")


def check_secrets(operation: Operation[Any]) -> None:
    """Raise ValueError if an operation would receive asterisks in place of a secret."""
    if isinstance(operation.declaration, Inline):  # A closure receives the value itself.
        return
    if operation.written.is_plain or not has_mask(operation.written.text):
        return
    if path := next(masked_secrets(operation.value, operation.arguments, "value"), None):
        raise ValueError(f"{operation.name} has not run, because it would receive asterisks for "
                         f"the secret {path}; {SECRET_REMEDY}")


class Checks:
    """`check_served` receives each declared step that the function calls."""

    def __init__(self, check_served: Callable[[Any], None]) -> None:
        self.workflow_id = ""
        self._check_served = check_served
        self._has_warned_of_clean_up = False

    def check_declaration(self, operation: Operation[Any]) -> None:
        _check_result(operation.declaration._result_type, operation.name)
        self._check_served(operation.declaration)

    def warn_of_unshielded(self, source: str) -> None:
        if self._has_warned_of_clean_up:
            return
        self._has_warned_of_clean_up = True
        self.warn(f"has a clean-up that waits outside ctx.shield ({source}); in a finally block, a "
                  "cancel that arrives during this wait ends the clean-up, and the run does not "
                  "list that; wrap the clean-up in ctx.shield")

    def check_timeout(self, operation: Operation[Any]) -> None:
        """Explain why a step that has timed out got no further attempt."""
        use = operation.use or {}
        is_limited = use.get("kind") in ("step", "inline") and "timeoutMs" in use
        if is_limited and not use.keys() & {"retry", "retries", "atMostOnce", "attemptTimeoutMs"}:
            self.warn(f"has a timeout in {operation.name} ({operation.source}), whose timeout= "
                      "covers all attempts together; use attempt_timeout= to limit each attempt")

    def warn_of_committed(self, work: Work) -> None:
        self.warn(f"keeps the effect of {work.name} ({work.source}, operation {work.id}), which "
                  "is abandoned: ctx.commit() has discarded its compensation; await the "
                  "task's result, or race children and cancel the loser")

    def warn(self, message: str) -> None:
        """Log what concerns this run. A warning about the code appears only once."""
        log.warning("workflow %r %s", self.workflow_id, message)
