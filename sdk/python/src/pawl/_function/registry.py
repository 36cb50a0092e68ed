"""The functions and declared steps that a worker serves, and their deployment."""

import functools
import types
from collections.abc import Callable, Sequence
from typing import Any

from pawl._client import Client
from pawl._declared.declarations import DeclaredStep, check_supported
from pawl._declared.delivery import Warnings, delivered
from pawl._declared.versions import check_latest
from pawl._function.declaration import Function
from pawl._function.deployment import check_older_versions, deploy
from pawl._function.execution import Execution
from pawl._handlers import Handler
from pawl._logs import log
from pawl._step import Step
from pawl._typed import types_of


class Registry:
    """Adds the handlers of `steps`, of `calls` and of their compensations to `handlers`."""

    def __init__(
        self, functions: Sequence[Function[Any, Any]], steps: Sequence[DeclaredStep[Any, Any]],
        handlers: dict[str, Handler], warnings: Warnings | None = None,
    ) -> None:
        self.warnings = warnings or Warnings(functools.partial(log.warning, "%s"))
        self.functions: dict[str, tuple[Function[Any, Any], str]] = {}
        """The function and its version for each step type."""
        self._handlers = handlers
        for step in steps:
            if not isinstance(step, DeclaredStep) or not (step.handler or step._compensation):
                name = getattr(step, "name", step)
                raise TypeError(f"steps has {name!r}, which is no pawl.step with a handler")
            if step._attribute:
                raise TypeError(f"steps has the method {step.name!r} of a class; take it from an "
                                "instance")
            self._add_step(step)

        for function in functions:
            if not isinstance(function, Function):
                raise TypeError(f"workflows has {function!r}, which is no pawl.function")
            for step in function._calls.values():
                self._add_step(step)
            for version in function._versions:
                type = f"{function.name}:{version.partition('+')[0]}"
                if type in self.functions or type in handlers:
                    raise ValueError(f"the worker has two functions for {type}")
                self.functions[type] = function, version

    def _add_step(self, step: DeclaredStep[Any, Any]) -> None:
        if step._compensation:
            self._add_step(step._compensation)
        if step.handler and not step._attribute:
            self.add_handler(step, types_of(step._type)[0])

    def add_handler(self, step: DeclaredStep[Any, Any], input_type: Any) -> None:
        """Serve a step without its compensation."""
        assert step.handler
        type, handler = step._use["type"], Handler(step.handler, input_type)
        check_supported(handler.input_type, f"the input of {step.name}")
        check_supported(step._result_type, f"the result of {step.name}")
        if step._result_type is not types.NoneType:
            handler.deliver = functools.partial(self._deliver, step)
        if self._handlers.setdefault(type, handler).function != step.handler:
            raise ValueError(f"the step type {type!r} already has a handler")

    def _deliver(self, declared: DeclaredStep[Any, Any], _step: Step[Any], result: Any) -> bytes:
        subject = f"the result of {declared.name}"
        return delivered(result, declared._result_type, subject, self.warnings)

    def execution(self, type: str) -> Execution:
        return Execution(*self.functions[type], self.warnings, self._check_served)

    def _check_served(self, step: object) -> None:
        if not isinstance(step, DeclaredStep):
            return
        if step.handler and step._use["type"] not in self._handlers:
            self.warnings.add(f"the step {step.name}", "it has a handler that this worker does not "
                              "serve; add it to steps=, unless another worker has it")
        self._check_served(step._compensation)

    def own_functions(self) -> list[Function[Any, Any]]:
        return [each for each, version in self.functions.values() if version == each.version]

    def deploy(self, connect: Callable[[], Client]) -> None:
        """Deploy the missing versions, and check that the others have the same definition."""
        if not self.functions:
            return
        with connect() as client:
            for function in self.own_functions():
                check_older_versions(client, function)
            for function in self.own_functions():
                deploy(client, function)
            for function in {each.name: each for each in self.own_functions()}.values():
                check_latest(client, function.name, function.version, self.functions)
