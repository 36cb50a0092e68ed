"""The choice of the cluster behind the pytest fixtures."""
import pytest

from pawl._pytest_plugin import _cluster


def test_only_the_variables_for_tests_select_a_running_cluster(pawl_dev, monkeypatch):
    monkeypatch.setenv("PATH", "/nonexistent")
    with pytest.raises(FileNotFoundError), _cluster():  # pawl_dev has set PAWL_URL and PAWL_TOKEN
        pass
    monkeypatch.setenv("PAWL_TEST_URL", pawl_dev.url)
    with pytest.raises(pytest.fail.Exception, match="also set PAWL_TEST_TOKEN"):
        _cluster()
    monkeypatch.setenv("PAWL_TEST_TOKEN", pawl_dev.token)
    with _cluster() as cluster:
        assert cluster == pawl_dev
