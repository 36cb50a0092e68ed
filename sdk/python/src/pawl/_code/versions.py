"""Deploys functions, and compares them with the versions that the cluster has."""

import json
from typing import Any

from pawl._client import Client
from pawl._code.workflow import WorkflowFunction
from pawl._declared.operations import Json, Operation, WorkflowCodeError
from pawl._declared.versions import fetch
from pawl._errors import PawlError
from pawl._logs import log

_Function = WorkflowFunction[Any, Any]


def _marker(definition: Json) -> Any:
    return definition["document"].get("metadata", {}).get("pawl-code")


class Versions:
    def __init__(self) -> None:
        self._kinds: dict[tuple[str, str], dict[str, str]] = {}

    def deploy(self, client: Client, workflow: _Function) -> None:
        """Deploy a missing version, or check that it has the same `uses`."""
        name, version = workflow.name, workflow.version
        text = workflow.definition(client.namespace)
        deployed = fetch(client, name, version)
        if deployed is None:
            client.deploy(text)
        elif _marker(deployed["definition"]) != _marker(json.loads(text)):
            raise PawlError(f"{name} {version} is already deployed with other uses; nothing was "
                            "changed; raise the version", code="CONFLICT")

        for older in workflow._versions[1:]:
            self._kinds.pop((name, older), None)
            if added := self._added(client, workflow, older):
                log.warning(
                    "%s %s also serves %s, whose runs cannot await %s; branch on ctx.version, or "
                    "migrate those runs", name, version, older, ", ".join(added),
                )

    def check_operation(
        self, client: Client, workflow: _Function, version: str, operation: Operation[Any]
    ) -> None:
        """Raise WorkflowCodeError if the definition of a run has no task for its next operation.

        The history then stays as it is, so that the older code can still continue the run.
        """
        if version == workflow.version:
            return
        added = self._added(client, workflow, version)
        for part in operation.parts or [operation]:
            if part.name in added:
                raise WorkflowCodeError(
                    f"{part.source}: {part.name} is not in the uses of version {version}, which "
                    "this run has; branch on ctx.version, restore the code, or migrate the run to "
                    f"{workflow.version}, and then retry"
                )

    def _added(self, client: Client, workflow: _Function, older: str) -> list[str]:
        """Return the names in `uses` that an older version lacks, if that version is deployed."""
        key = (workflow.name, older)
        if key not in self._kinds:
            deployed = fetch(client, workflow.name, older)
            marker = deployed and _marker(deployed["definition"])
            if not marker:
                return []
            self._kinds[key] = {use["name"]: use["kind"] for use in marker["uses"]}
        return [name for name, use in workflow._uses.items()
                if self._kinds[key].get(name) != use._use["kind"]]
