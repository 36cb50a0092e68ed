"""The tests need `pawl` and `pawld` on PATH. The conformance suite covers what all SDKs share."""
import json
import time

import pytest

from pawl._pytest_plugin import pawl_dev, pawl_namespace  # noqa: F401


@pytest.fixture
def client(pawl_namespace):  # noqa: F811
    """A client in a new namespace, which is also the default of workers."""
    return pawl_namespace.client


@pytest.fixture
def deploy(client):
    """Deploys a definition with the given tasks, by default one call of the step type `name`."""
    def deploy(name, version="1.0.0", **tasks):
        document = {"dsl": "1.0.3", "namespace": client.namespace, "name": name, "version": version,
                    "metadata": {"pawl": {"defaults": "standard"}}}
        tasks = [{key: task} for key, task in (tasks or {"only": {"call": name}}).items()]
        return client.deploy(json.dumps({"document": document, "do": tasks}))
    return deploy


@pytest.fixture
def wait_until():
    def wait_until(look):
        while not (found := look()):
            time.sleep(0.01)
        return found
    return wait_until
