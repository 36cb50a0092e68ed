"""The fixtures that pytest loads through the package's entry point."""

import contextlib
import os
from collections.abc import Iterator

import pytest

from pawl.testing import DevCluster, Namespace, dev_cluster


def _cluster() -> contextlib.AbstractContextManager[DevCluster]:
    if not (url := os.environ.get("PAWL_TEST_URL")):
        return dev_cluster()
    if not (token := os.environ.get("PAWL_TEST_TOKEN")):
        pytest.fail("PAWL_TEST_URL is set; also set PAWL_TEST_TOKEN to an administrator's token")
    return contextlib.nullcontext(DevCluster(url, token))


@pytest.fixture(scope="session")
def pawl_dev() -> Iterator[DevCluster]:
    """The cluster at `PAWL_TEST_URL`, or else a private `pawl dev` for the test session.
    Sets `PAWL_URL` and `PAWL_TOKEN`."""
    with _cluster() as cluster, pytest.MonkeyPatch.context() as patch:
        patch.setenv("PAWL_URL", cluster.url)
        patch.setenv("PAWL_TOKEN", cluster.token)
        yield cluster


@pytest.fixture
def pawl_namespace(pawl_dev: DevCluster, monkeypatch: pytest.MonkeyPatch) -> Iterator[Namespace]:
    """A new namespace in `pawl_dev` for this test. Sets `PAWL_NAMESPACE`."""
    namespace = Namespace(pawl_dev)
    monkeypatch.setenv("PAWL_NAMESPACE", namespace.name)
    with namespace.client:
        yield namespace
