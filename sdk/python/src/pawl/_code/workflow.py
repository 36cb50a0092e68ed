"""The declaration of a workflow with `uses`."""

import functools
import inspect
import json
import types
from collections.abc import Callable, Coroutine, Sequence
from typing import TYPE_CHECKING, Any, Protocol

from pawl._annotations import hint, signature
from pawl._code.definition import PREFIX, RESERVED, generate
from pawl._declared.declarations import Declaration
from pawl._declared.guards import source_line
from pawl._declared.operations import USE_FUNCTION
from pawl._function.context import Context
from pawl._typed import Definition

if TYPE_CHECKING:
    from warnings import deprecated
else:

    def deprecated(_message: str) -> Callable[[Any], Any]:
        """Only type checkers and editors report the deprecation."""
        return lambda function: function

_FUNCTION_OPTIONS = {"retry", "waitForStopMs", "pauseOnError", "workflowId", "harmless",
                     "attemptTimeoutMs", "commit"}


def _check(declaration: Declaration) -> None:
    for use in filter(None, (declaration._use, declaration._use.get("compensate"))):
        kind, name = use["kind"], use["name"]
        if name in RESERVED or name.startswith(PREFIX):
            raise ValueError(f"a {kind} cannot be named {name!r}; pass another name as name=")
        if kind in ("update", "event") or use.keys() & _FUNCTION_OPTIONS:
            raise ValueError(f"the {kind} {name!r} {USE_FUNCTION}")


class WorkflowFunction[Input, Output](Definition[Input, Output]):
    """A workflow that is written as code. Pass it to `Worker`, `Client.start` or `child`."""

    def __init__(
        self, name: str, version: str, uses: Sequence[Declaration], also: Sequence[str],
        secrets: Sequence[str], function: Callable[[Context, Input], Coroutine[Any, Any, Output]],
    ) -> None:
        super().__init__(name)
        declared, inner = signature(function), inspect.unwrap(function)
        if not inspect.iscoroutinefunction(inner) or len(declared.parameters) != 2:
            raise TypeError(f"the workflow {name!r} must be an `async def` of (ctx, input)")
        self.version = self._start_version = version
        self.function = function
        self._versions = (version, *also)
        self._secrets = secrets
        self._source = source_line(inner.__code__.co_filename, inner.__code__.co_firstlineno)
        self._input_type = hint(function, list(declared.parameters.values())[1].annotation)
        self._output_type = hint(function, declared.return_annotation)
        self.__orig_class__ = types.GenericAlias(Definition, (self._input_type, self._output_type))
        self._uses: dict[str, Declaration] = {}
        for use in uses:
            if not isinstance(use, Declaration):
                raise TypeError(f"uses has {use!r}, which is no step, signal, human or child")
            _check(use)
            if self._uses.setdefault(use.name, use) is not use:
                raise ValueError(f"uses has two items named {use.name!r}; pass name= to one")

    def definition(self, namespace: str = "default") -> str:
        """Return the generated definition as JSON, for `Client.deploy` or `pawl def deploy`."""
        uses = [use._use for use in self._uses.values()]
        document = generate(namespace, self.name, self.version, uses, self._secrets)
        return json.dumps(document, separators=(",", ":"))


class _Decorator(Protocol):
    def __call__[A, B](
        self, function: Callable[[Context, A], Coroutine[Any, Any, B]], /
    ) -> WorkflowFunction[A, B]: ...


@deprecated("use pawl.function, which needs no uses=")
def workflow(
    name: str, version: str, *, uses: Sequence[Declaration] = (), also: Sequence[str] = (),
    secrets: Sequence[str] = (),
) -> _Decorator:
    """Declare an `async def` function as a workflow that can await the items of `uses`.

    Deprecated: use `pawl.function`. Existing workflows keep working.

    The function also serves the runs of the older versions in `also`. `secrets` names the secrets
    in the `arguments` of its steps.
    """
    return functools.partial(WorkflowFunction, name, version, uses, also, secrets)
