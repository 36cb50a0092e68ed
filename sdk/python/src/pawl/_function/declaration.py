"""The declaration of a function, and the definition that stands for it in the cluster."""

import functools
import inspect
import json
import types
from collections.abc import Callable, Coroutine, Sequence
from dataclasses import dataclass
from typing import Any, Literal, Protocol

from pawl._annotations import hint, signature
from pawl._declared.declarations import DeclaredStep, check_supported
from pawl._declared.guards import source_line
from pawl._declared.operations import Duration, Json, given, milliseconds
from pawl._function.context import Context
from pawl._typed import Definition
from pawl._values.classes import to_checked_json


def _duration(duration: Duration | None) -> Json | None:
    return None if duration is None else {"milliseconds": milliseconds(duration)}


def _call_task(use: Json) -> Json:
    """Return a step as a member of `calls`. Its commands have its timeouts and retries."""
    options = given(atMostOnce=use.get("atMostOnce"), harmless=use.get("harmless"),
                    commit=use.get("commit"))
    if "repeatable" in use:
        options["atMostOnce"] = False
    if other := use.get("compensate"):
        arguments = other.get("arguments", {"input": "${ $input }", "output": "${ $output }"})
        options["compensate"] = {"call": other["type"], "with": arguments}
        if "retries" in other:
            options["compensate"]["retry"] = {
                "delay": "PT0.5S",
                "backoff": {"exponential": {"factor": 2, "maxDelay": "PT1M"}},
                "limit": {"attempt": {"count": other["retries"]}},
            }
    if "compensateUnknown" in use:
        options["compensateOn"] = ["completed", "unknown"]

    task = {"call": use["type"]} | ({"with": use["arguments"]} if "arguments" in use else {})
    return task | ({"metadata": {"pawl": options}} if options else {})


@dataclass(frozen=True, kw_only=True)
class Schedule:
    """Starts a function with `input`, at the times of `cron` or at the interval `every`.

    In a function's own schedule, `input` must be a dict or a record. A start that is later than
    `catch_up` is omitted. Without `catch_up`, the newest missed time starts.
    """

    cron: str | None = None
    every: Duration | None = None
    time_zone: str | None = None
    overlap: Literal["allow", "skip"] | None = None
    catch_up: Duration | None = None
    input: Any = None

    def __post_init__(self) -> None:
        if (self.cron is None) == (self.every is None):
            raise ValueError("a schedule needs either cron or every")


@dataclass(frozen=True, kw_only=True)
class RunLimit:
    """Limits the runs of a function that execute at a time. Further runs wait.

    `key` is a jq expression on the input, such as `.team`. `each_running` limits each key, and
    `running` all together. With the expression `each_running_from`, the input of a key's newest
    start has its limit.
    """

    running: int | None = None
    key: str | None = None
    each_running: int | None = None
    each_running_from: str | None = None


class Function[Input, Output](Definition[Input, Output]):
    """A workflow that is written as code. Pass it to `Worker`, `Client.start` or `child`."""

    _can_continue = True

    def __init__(
        self, function: Callable[[Context, Input], Coroutine[Any, Any, Output]], *, name: str,
        version: str, also: Sequence[str], schedule: Schedule | None,
        fail_on: Sequence[type[Exception]], calls: Sequence[DeclaredStep[Any, Any]],
        secrets: Sequence[str], clean_up: Duration | None,
        defaults: Literal["safe"] | None = None, run_limit: RunLimit | None = None,
        may_fail: bool = False,
    ) -> None:
        super().__init__(name)
        declared, inner = signature(function), inspect.unwrap(function)
        if not inspect.iscoroutinefunction(inner) or len(declared.parameters) != 2:
            raise TypeError(f"the function {name!r} must be an `async def` of (ctx, input)")
        if isinstance(also, str) or isinstance(secrets, str):
            raise TypeError(f"also and secrets of the function {name!r} must be lists")
        if defaults not in (None, "safe"):
            raise ValueError(f'defaults of the function {name!r} must be "safe", not {defaults!r}')
        if not isinstance(may_fail, bool):
            raise TypeError(f"may_fail of the function {name!r} must be True or False")

        self.version = self._start_version = version
        self.function = function
        self._versions = (version, *also)
        self._schedule = schedule
        self._run_limit = run_limit
        self._fail_on = tuple(fail_on)
        self._calls = {step.name: step for step in calls}
        self._secrets = sorted(secrets)
        self._clean_up = clean_up
        self._may_fail = may_fail
        self._source = source_line(inner.__code__.co_filename, inner.__code__.co_firstlineno)
        if len(self._calls) < len(calls):
            raise ValueError(f"two calls of {name!r} have the same name; pass name= to one")

        self._input_type = hint(function, list(declared.parameters.values())[1].annotation)
        self._output_type = hint(function, declared.return_annotation)
        self.__orig_class__ = types.GenericAlias(Definition, (self._input_type, self._output_type))
        check_supported(self._input_type, f"the input of {name}")
        check_supported(self._output_type, f"the output of {name}")

    def definition(self, namespace: str = "default") -> str:
        """Return the definition as JSON, for `Client.deploy` or `pawl def deploy`."""
        calls = {name: _call_task(step._use) for name, step in sorted(self._calls.items())}
        clean_up_ms = None if self._clean_up is None else milliseconds(self._clean_up)
        arguments = given(calls=calls or None, cleanUpMs=clean_up_ms, defaults="safe",
                          mayFail=self._may_fail or None)

        settings: Json = {"defaults": "safe"}
        timing = None
        if schedule := self._schedule:
            timing = given(cron=schedule.cron, every=_duration(schedule.every))
            input = to_checked_json(schedule.input, self._input_type, "the schedule's input")
            if not isinstance(input, dict | None):
                raise TypeError(
                    f"{self._source}: the input in the schedule of the function {self.name!r} must "
                    f"be a dict or a record, not {type(schedule.input).__name__}; make the value a "
                    "member of one"
                )
            settings["schedule"] = given(
                timeZone=schedule.time_zone, overlap=schedule.overlap,
                catchUp=_duration(schedule.catch_up), input=input,
            )

        if limit := self._run_limit:
            each = given(running=limit.each_running, runningFrom=limit.each_running_from)
            settings["runLimit"] = given(running=limit.running, key=limit.key, each=each or None)

        document = given(
            document={"dsl": "1.0.3", "namespace": namespace, "name": self.name,
                      "version": self.version, "metadata": {"pawl": settings}},
            use={"secrets": self._secrets} if self._secrets else None,
            schedule=timing,
            do=[{"function": {"call": "pawl.code", "with": arguments}}],
        )
        return json.dumps(document, separators=(",", ":"))


class _Decorator(Protocol):
    def __call__[A, B](
        self, function: Callable[[Context, A], Coroutine[Any, Any, B]], /
    ) -> Function[A, B]: ...


def function(
    name: str, version: str, *, also: Sequence[str] = (), schedule: Schedule | None = None,
    fail_on: Sequence[type[Exception]] = (), calls: Sequence[DeclaredStep[Any, Any]] = (),
    secrets: Sequence[str] = (), clean_up: Duration | None = None,
    defaults: Literal["safe"] | None = None, run_limit: RunLimit | None = None,
    may_fail: bool = False,
) -> _Decorator:
    """Declare an `async def` function as a workflow.

    `may_fail` makes it a job that needs no operator: a failed step compensates and fails the run,
    and an unknown outcome is only a note. Steps with `compensate`, `at_most_once` or `commit` are
    excepted.

    The function also serves the runs of the older versions in `also`. The exceptions in `fail_on`
    fail the run, as StepError does; any other pauses it with an incident. `calls` lists the steps
    that the deployed definition must describe, such as those of connectors, and `secrets` names the
    secrets in their `arguments`. After a cancel, the function can run for the time `clean_up`, five
    minutes by default. `defaults` has no effect.
    """
    return functools.partial(
        Function, name=name, version=version, also=also, schedule=schedule, fail_on=fail_on,
        calls=calls, secrets=secrets, clean_up=clean_up, defaults=defaults, run_limit=run_limit,
        may_fail=may_fail,
    )
