"""Makes timers count from `ctx.now`, although the cluster starts them when a worker reports."""

from typing import Any

from pawl._declared.operations import Operation


def _duration(operation: Operation[Any]) -> int | None:
    if operation.use and operation.use["kind"] in ("signal", "human"):
        timeout: int | None = operation.arguments.get("timeoutMs")
        return timeout
    return operation.arguments if operation.name == "sleep" else None


def durations(operation: Operation[Any]) -> list[int]:
    """Return the milliseconds of the sleeps and timeouts that an operation starts."""
    found = map(_duration, operation.parts or [operation])
    return [duration for duration in found if duration is not None]


def shortened(operation: Operation[Any], late_ms: int) -> Any:
    """Return the arguments of an operation that starts `late_ms` after `ctx.now`."""
    if operation.name == "race":  # Of two timers that have expired, the earlier must still win.
        late_ms = min([late_ms, *durations(operation)])
    if operation.parts:
        return [{"operation": part.name, "arguments": shortened(part, late_ms)}
                for part in operation.parts]

    duration = _duration(operation)
    if duration is None:
        return operation.arguments
    if operation.name == "sleep":
        return max(duration - late_ms, 0)
    return operation.arguments | {"timeoutMs": max(duration - late_ms, 1)}
