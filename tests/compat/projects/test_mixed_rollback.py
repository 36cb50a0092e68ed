"""A node starts from an older copy of its directory while the cluster has nodes of the last release
(P16). tests/process/cluster/test_rollback.py covers a cluster that has none."""

import os
import shutil

import pytest
from cluster import SHIPPED, STALL_S, SUPPORT, copy_directory, wait_until
from releases import LAST
from scenario import hold_version

ROLLED_BACK = 'less than it once acknowledged'


class Mixed:
    """Three nodes of the last release. Its cluster version is held, so each can return to it."""

    def __init__(self, test, today):
        self.test, self.builds = test, {'old': LAST.programs(), 'new': today}
        self.builds['old'].use(test)
        self.cluster = test.cluster(3, **SHIPPED)
        for node in self.cluster.nodes:  # In both releases, a stall must not depose the leader.
            node.more += ['--election-timeout', f'{STALL_S}s']
        self.cluster.form()
        test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
        today.use(test)
        self.nodes, self.started = self.cluster.nodes, []
        for node in self.nodes:
            hold_version(node, self.builds['old'].cluster_version)

    def restart(self, node, release):
        node.kill()
        node.pawld = self.builds[release].pawld
        node.start()

    def lead(self, node):
        def is_leader():
            return self.test.pawl('cluster', 'transfer', node.name).code == 0

        self.cluster.wait_level()
        wait_until(f'{node.name} to be the leader', is_leader)

    def start(self):
        self.started.append(f'w{len(self.started)}')
        self.test.pawl_ok('wf', 'start', 'hold', '--id', self.started[-1], namespace='shop')

    def try_start(self):
        if self.test.pawl_expiring('wf', 'start', 'hold', '--id', 'x', namespace='shop').code == 0:
            self.started.append('x')

    def assert_no_start_is_acknowledged(self):
        outcome = self.test.pawl_expiring('wf', 'start', 'hold', namespace='shop')
        assert outcome.code != 0, outcome

    def copy(self, node):
        self.cluster.wait_level()
        node.kill()
        copy_directory(node.data, node.data + '.old')

    def put_back(self, node):
        node.kill()
        shutil.rmtree(node.data)
        copy_directory(node.data + '.old', node.data)

    def assert_nothing_is_lost(self):
        self.cluster.leader()
        self.cluster.wait_level()
        for workflow in self.started:
            self.test.pawl_ok('wf', 'show', workflow, namespace='shop')


def test_an_upgrade_and_its_rollback_raise_no_alarm(test, today):
    """The second upgrade finds the bounds of the first, which the last release has left alone."""
    mixed = Mixed(test, today)
    for release in ('new', 'old', 'new'):
        for node in mixed.nodes:
            mixed.restart(node, release)
            mixed.start()
            mixed.lead(mixed.nodes[0])  # so that each release is the leader of the other
            mixed.start()

        if release == 'new':
            wait_until('the bounds to be stored',
                       lambda: all(os.path.exists(it.path('log', 'bounds')) for it in mixed.nodes))

    mixed.assert_nothing_is_lost()
    assert not any(ROLLED_BACK in node.log() for node in mixed.nodes)


@pytest.mark.parametrize('release', ['old', 'new'])
def test_under_an_old_leader_a_copy_acknowledges_nothing_that_it_lacks(test, today, release):
    """Such a leader cannot tell the follower, which catches up after the next election. That can
    come before the start expires, so the start may succeed, but must then outlive the leader."""
    mixed = Mixed(test, today)
    leader, copied, other = mixed.nodes
    mixed.copy(copied)
    mixed.restart(copied, release)
    mixed.lead(leader)
    mixed.start()
    mixed.cluster.wait_level()

    other.kill()
    mixed.put_back(copied)
    copied.start()
    mixed.try_start()

    leader.kill()
    other.start()
    mixed.cluster.leader()  # whose log replaces that of the killed one
    leader.start()
    mixed.assert_nothing_is_lost()


def test_a_new_leader_refills_a_copy_from_before_the_upgrade(test, today):
    mixed = Mixed(test, today)
    leader, copied, _ = mixed.nodes
    mixed.copy(copied)
    for node in (copied, leader):
        mixed.restart(node, 'new')
    mixed.lead(leader)
    mixed.start()
    mixed.cluster.wait_level()

    mixed.put_back(copied)
    copied.start()
    wait_until('it to notice', lambda: ROLLED_BACK in copied.said())
    mixed.cluster.wait_level()

    leader.kill()
    mixed.start()  # which needs the votes of the copy and of the old node
    leader.start()
    mixed.assert_nothing_is_lost()


@pytest.mark.parametrize('release', ['old', 'new'])
def test_a_copy_that_has_noticed_stays_non_voting_among_old_nodes(test, today, release):
    """It would elect a node that has missed a start. With `old`, the upgrade is rolled back."""
    mixed = Mixed(test, today)
    informed, copied, absent = mixed.nodes
    mixed.copy(copied)
    for node in (copied, informed):
        mixed.restart(node, 'new')
    mixed.lead(informed)
    absent.kill()
    mixed.start()

    mixed.put_back(copied)
    copied.start()
    wait_until('it to notice', lambda: ROLLED_BACK in copied.said())
    informed.kill()
    copied.stop()  # The log line can precede the record of the rollback, which a kill would lose.
    mixed.restart(copied, release)
    absent.start()
    mixed.assert_no_start_is_acknowledged()

    mixed.restart(informed, 'old')
    mixed.assert_nothing_is_lost()
