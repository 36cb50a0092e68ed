"""The fixtures that pytest loads through the package's entry point."""

from collections.abc import Iterator

import pytest

from pawl.testing import DevCluster, Namespace, dev_cluster


@pytest.fixture(scope="session")
def pawl_dev() -> Iterator[DevCluster]:
    """A private `pawl dev` for the test session. Sets `PAWL_URL` and `PAWL_TOKEN`."""
    with dev_cluster() as cluster, pytest.MonkeyPatch.context() as patch:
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
