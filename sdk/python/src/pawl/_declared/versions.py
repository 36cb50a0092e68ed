"""Looks up the versions of a function that the cluster has."""

from collections.abc import Container

from pawl._client import Client
from pawl._declared.operations import Json
from pawl._errors import PawlError
from pawl._gateways import segment
from pawl._logs import log


def fetch(client: Client, name: str, version: str | None = None) -> Json | None:
    path = f"definitions/{segment(name)}" + (f"/versions/{segment(version)}" if version else "")
    try:
        deployed: Json = client.request("GET", path)
    except PawlError as error:
        if error.code != "NOT_FOUND":
            raise
        return None
    return deployed


def check_latest(client: Client, name: str, version: str, served_types: Container[str]) -> None:
    """Warn if a start by name gets a version that this worker does not serve."""
    if "-" in version:  # A prerelease never becomes the latest version.
        return
    latest = fetch(client, name)
    if latest is None or f"{name}:{latest['version']}" in served_types:
        return

    if (fetch(client, name, version) or {}).get("withdrawn"):
        remedy = f"to release {version} again, run `pawl def restore {name}@{version}`"
    else:
        remedy = f"after a rollback, run `pawl def withdraw {name}@{latest['version']}`"
    log.warning("new starts of %s use version %s, which this worker does not serve; %s",
                name, latest["version"], remedy)
