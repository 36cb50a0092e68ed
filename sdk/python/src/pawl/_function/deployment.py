"""Deploys a function, and checks the versions that the cluster already has."""

import json
from typing import Any

from pawl._client import Client
from pawl._declared.operations import Json
from pawl._declared.versions import fetch
from pawl._errors import PawlError
from pawl._function.declaration import Function

_OLD_WORKER = "let a worker with the SDK of 0.8.0 finish its open runs"


def _has_uses(definition: Json) -> bool:
    return "pawl-code" in definition["document"].get("metadata", {})


def _is_unsafe_function(definition: Json) -> bool:
    first: Json = next(iter(definition.get("do", ())), {})
    task: Json = first.get("function", {})
    return task.get("call") == "pawl.code" and task.get("with", {}).get("defaults") != "safe"


def deploy(client: Client, function: Function[Any, Any]) -> None:
    """Deploy a missing version, or check that the deployed one has the same definition."""
    name, version = function.name, function.version
    text = function.definition(client.namespace)
    deployed = fetch(client, name, version)
    if deployed is None:
        client.deploy(text)
    elif deployed["definition"] != json.loads(text):
        difference, remedy = "with other options, or as another kind of workflow", ""
        if _is_unsafe_function(deployed["definition"]):
            difference, remedy = "without safe defaults", f", and list {version} in also="
        elif _has_uses(deployed["definition"]):
            difference, remedy = "with uses", f", and {_OLD_WORKER}"
        raise PawlError(f"{name} {version} is already deployed {difference}; nothing was changed; "
                        f"raise the version{remedy}", code="CONFLICT")


def check_older_versions(client: Client, function: Function[Any, Any]) -> None:
    """Raise PawlError if `also` has a version whose runs no function can serve."""
    for version in function._versions[1:]:
        deployed = fetch(client, function.name, version)
        if deployed and _has_uses(deployed["definition"]):
            raise PawlError(f"{function.name} {version} is deployed with uses, which this SDK "
                            f"cannot serve; remove it from also=, and {_OLD_WORKER}",
                            code="CONFLICT")
