"""A cluster that is older than the last release is upgraded only after all nodes have stopped.

The last release behaves as such a cluster while it is held at an older cluster version.
"""

import os

import pytest
from cluster import SUPPORT, wait_until
from population import restore
from releases import LAST
from scenario import ask, hold_version, serve

OLDEST, OUTDATED = 16, 15  # cluster versions


@pytest.fixture
def cluster(test):
    LAST.programs().use(test)
    cluster = test.cluster(3)
    for node in cluster.nodes:
        hold_version(node, OUTDATED)
    cluster.form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    _start(test, 'before')
    return cluster


def _start(test, name):
    ask(test, f'wf start hold --id {name} -i {{}}')


def _install(node, programs):
    node.pawld, node.environment = programs.pawld, None


def _version(test):
    return ask(test, 'cluster status')['clusterVersion']


def _finish(test, *names):
    serve(test, 'payment.charge', 'echo 7')
    assert [ask(test, f'wf result {name}') for name in names] == [7] * len(names)


@pytest.mark.parametrize('count', [1, 2])
def test_a_rolling_upgrade_changes_nothing(test, today, cluster, count):
    """Two new nodes are a majority, which could raise the version without the third."""
    rolled, held = cluster.nodes[:count], cluster.nodes[0].environment
    for node in rolled:
        node.stop()
        _install(node, today)
        node.start(wait=False)
        wait_until('the remedy', lambda node=node: 'stop all nodes' in node.said())
        assert 'no rolling upgrade is possible' in node.said()
    _start(test, 'during')
    assert _version(test) == OUTDATED

    for node in rolled:
        node.stop()
        node.pawld, node.environment = LAST.programs().pawld, held
        node.start()
    cluster.nodes[2].kill()
    _finish(test, 'before', 'during')
    assert _version(test) == OUTDATED


def test_a_majority_raises_the_version_without_an_absent_member(test, today, cluster):
    first, second, absent = cluster.nodes
    for node in cluster.nodes:
        node.kill()
        _install(node, today)
    today.use(test)
    test.pawl_ok('offline', 'check', '--data', first.data)

    first.start(wait=False)
    assert test.pawl('wf', 'show', 'before', '--timeout', '1s', namespace='shop').code != 0
    second.start(wait=False)
    _finish(test, 'before')
    assert _version(test) == OLDEST

    absent.start()
    wait_until('the newest version', lambda: _version(test) == today.cluster_version)


def test_a_restore_raises_the_version(test, today, cluster):
    backup = test.path('backup')
    test.pawl_ok('backup', 'create', backup)
    for node in cluster.nodes:
        node.kill()
    today.use(test)
    assert ask(test, f'backup inspect {backup}')['clusterVersion'] == OUTDATED

    node = restore(test, backup, cluster.nodes[0])
    hold_version(node, OLDEST)
    node.start()
    _finish(test, 'before')
    assert _version(test) == OLDEST
