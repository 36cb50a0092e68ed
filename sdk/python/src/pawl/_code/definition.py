"""Generates the definition of a function. The TypeScript SDK generates the same one."""

from collections.abc import Sequence

from pawl._declared.operations import Json, given

PROTOCOL = 1
PREFIX = "pawl-"
RESERVED = ("all", "commit", "compensate", "continue", "end", "exit", "fail", "race", "return",
            "sleep")

_IS_ENTRY = "(.received?.time? // false)"
_POSITION = "{sequence, fence, source}"
_OUTCOME = "{completed: $context.completed, error: $context.error, value: .}"
_PAUSE = {"pawl": {"onFault": "pause"}}


def call_task(use: Json) -> Json:
    task = {"call": use["type"]}
    if "arguments" in use:
        task["with"] = use["arguments"]
    if "timeoutMs" in use:
        task["timeout"] = {"after": {"milliseconds": use["timeoutMs"]}}
    options = given(atMostOnce=use.get("atMostOnce"), harmless=use.get("harmless"),
                    commit=use.get("commit"))
    if "repeatable" in use:
        options["atMostOnce"] = False
    if other := use.get("compensate"):
        arguments = other.get("arguments", {"input": "${ $input }", "output": "${ $output }"})
        options["compensate"] = {"call": other["type"], "with": arguments}
        if "retries" in other:
            options["compensate"]["retry"] = _retry(other["retries"])
    if "compensateUnknown" in use:
        options["compensateOn"] = ["completed", "unknown"]
    return task | ({"metadata": {"pawl": options}} if options else {})


def _retry(count: int) -> Json:
    return {
        "delay": "PT0.5S",
        "backoff": {"exponential": {"factor": 2, "maxDelay": "PT1M"}},
        "limit": {"attempt": {"count": count}},
    }


def _fallible(use: Json, namespace: str, code: str, is_nested: bool) -> Json:
    """Return a step or a child. If the function does not catch its error, `pawl-catch` fails."""
    name = use["name"]
    ask = {
        "call": code,
        "with": {
            "context": f'${{ $context + {{completed: "{name}", error: $error}} }}',
            "time": "${ now }",
        },
        "export": {
            "as": f"if {_IS_ENTRY} then {_POSITION} + {{caught: true}} "
            "else $context + {error: $error} end"
        },
    }
    catch: Json = {"do": [{"pawl-catch": ask}]} | ({} if is_nested else {"then": "pawl-next"})
    # Where a retry of the incident must not repeat the work, it only asks the function again.
    ask_only = {"try": [{"pawl-catch": ask}], "catch": {"when": "false"}, "metadata": _PAUSE}
    if use["kind"] == "child":
        target = {"namespace": namespace, "name": use["workflow"], "version": use["version"]}
        task = {
            "try": [{name: {"run": {"workflow": target, "await": use["wait"]}}}],
            "catch": catch | {"do": [{name: ask_only}]},
        }
    else:
        if "atMostOnce" in use:
            catch["do"].insert(0, {name: ask_only | {"if": "$error.status == 408", "then": "exit"}})
        if "retries" in use:
            transient = ".status == 408 or .status == 429 or .status >= 500"
            catch["retry"] = {"when": transient} | _retry(use["retries"])
        task = {"try": [{name: call_task(use)}], "catch": catch, "metadata": _PAUSE}
    completed = f'$context + {{completed: "{name}"}}'
    return task | {
        "export": {"as": f"if $context.caught then $context | {_POSITION} else {completed} end"}
    }


def _wait(use: Json) -> Json:
    if use["kind"] == "signal":
        return {
            "listen": {"to": {"one": {"with": {"type": use["type"]}}}},
            "metadata": {"pawl": {"since": "run"}},
        }
    arguments = {key: f"${{ .{key} }}" for key in ("title", "users", "groups", "except", "show")}
    if use.get("exceptStarter"):
        arguments["except"] = "${ .except + [$workflow.startedBy] }"
    return {"call": "pawl.human", "with": arguments | given(form=use.get("form"))}


def _timed(name: str, task: Json) -> Json:
    return {
        "try": [{name: task | {"timeout": {"after": {"milliseconds": "${ .timeoutMs }"}}}}],
        "catch": {
            "errors": {"with": {"type": "timeout"}},
            "do": [{"pawl-expired": {"set": "${ null }"}}],
        },
    }


class _Choices:
    """A list of tasks, of which a `switch` runs the one that its input names."""

    def __init__(self, uses: Sequence[Json], namespace: str, code: str, is_nested: bool) -> None:
        self._then = "exit" if is_nested else "pawl-code"
        self._cases: list[Json] = []
        self._tasks: list[Json] = []
        for use in uses:
            name = use["name"]
            if use["kind"] in ("step", "child"):
                self.add(name, name, _fallible(use, namespace, code, is_nested))
            else:
                timed = _timed(name, _wait(use))
                self.add(f"pawl-timed-{name}", name, timed, " and .arguments.timeoutMs != null")
                self.add(name, name, _wait(use))
        self.add("sleep", "sleep", {"wait": {"milliseconds": "${ . }"}})

    def add(self, name: str, operation: str, task: Json, condition: str = "") -> None:
        when = f'.operation? == "{operation}"{condition}'
        self._cases.append({name: {"when": when, "then": name}})
        # The `if` keeps a move from starting an operation that the function has not chosen.
        common = {
            "if": f"{when} and $context.completed == null",
            "input": {"from": ".arguments"},
            "export": {"as": f'$context + {{completed: "{operation}"}}'},
            "then": self._then,
        }
        self._tasks.append({name: common | task})

    def tasks(self) -> list[Json]:
        otherwise = {"pawl-other": {"then": self._then}}
        return [{"pawl-next": {"switch": [*self._cases, otherwise]}}, *self._tasks]


def _loop(uses: Sequence[Json], namespace: str, code: str) -> list[Json]:
    def nested(allowed: Sequence[Json], source: str) -> Json:
        return {"input": {"from": source}, "do": _Choices(allowed, namespace, code, True).tasks()}

    choices = _Choices(uses, namespace, code, False)
    choices.add("pawl-return", "return", {"set": "${ . }", "then": "end"})
    choices.add("pawl-all", "all", {
        "for": {"in": "."},
        "metadata": {"pawl": {"concurrency": 64, "collect": _OUTCOME}},
        "do": [{"pawl-item": nested([use for use in uses if use["kind"] != "signal"], "$item")}],
    })
    branches = [
        {f"pawl-{name}": nested(uses, f".[{i}]") | {"output": {"as": f"[{i}, {_OUTCOME}]"}}}
        for i, name in enumerate(("first", "second"))
    ]
    choices.add("pawl-race", "race", {
        "fork": {"compete": True, "branches": branches},
        "export": {"as": f'$context | {_POSITION} + {{completed: "race"}}'},
    })
    choices.add("compensate", "compensate", {"call": "pawl.compensate"})
    choices.add("commit", "commit", {"call": "pawl.commit"})
    error = {key: f"${{ .{key} }}" for key in ("type", "status", "title", "detail")}
    choices.add("fail", "fail", {"raise": {"error": error}})
    # A code step that an operator skips keeps its input, and runs again.
    step = {
        "call": code,
        "with": {"context": "${ $context }", "value": "${ . }", "time": "${ now }"},
        "output": {"as": f"if {_IS_ENTRY} then . else $input end"},
        "export": {"as": f"if {_IS_ENTRY} then {_POSITION} else $context end"},
    }
    moved = {"set": "${ . }", "then": "pawl-code"}
    return [{"pawl-code": step}, *choices.tasks(), {"pawl-moved": moved}]


def generate(
    namespace: str, name: str, version: str, uses: Sequence[Json], secrets: Sequence[str]
) -> Json:
    uses = sorted(uses, key=lambda use: use["name"])
    marker = {"protocol": PROTOCOL, "uses": uses, "secrets": sorted(secrets)}
    return given(
        document={
            "dsl": "1.0.3", "namespace": namespace, "name": name, "version": version,
            "metadata": {"pawl": {"defaults": "safe"}, "pawl-code": marker},
        },
        use={"secrets": sorted(secrets)} if secrets else None,
        do=_loop(uses, namespace, f"{name}:{version}"),
    )
