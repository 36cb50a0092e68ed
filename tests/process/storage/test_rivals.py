"""Restores and recoveries on the wrong nodes: at most one cluster serves."""
import shutil

import pytest

from cluster import Cluster, wait_until

DEFINITION = """
document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0' }
do: [ { only: { call: work } } ]
"""


def backed_up(test):
    cluster = test.cluster(3).form()
    test.pawl_ok('def', 'deploy', '-', stdin=DEFINITION)
    test.pawl_ok('backup', 'create', test.path('backup'))
    return cluster


def restore(test, node):
    shutil.rmtree(node.data, ignore_errors=True)
    printed = test.pawl_ok('backup', 'restore', '--resume', test.path('backup'),
                           '--data', node.data, '--name', node.name, '--peer', node.peer,
                           '--client', node.client).out
    assert 'on this node only' in printed
    return node


def why_stopped(node):
    return wait_until(f'{node.name} to stop', lambda: node.status().get('stoppedBecause'))


@pytest.mark.parametrize('command', ['restore', 'recover'])
def case_of_three_new_clusters_the_first_to_start_serves(test, command):
    cluster = backed_up(test)
    cluster.wait_level()
    old = cluster.leader().status()['cluster']
    for node in cluster.nodes:
        node.kill()
    for node in cluster.nodes:
        if command == 'restore':
            restore(test, node)
        else:
            test.pawl_ok('offline', 'recover', '--resume', '--data', node.data, '--abandon', old)
    earlier, first, later = cluster.nodes
    first.start()
    test.pawl_ok('wf', 'start', 'one')
    for node in (earlier, later):
        node.start()
    for _ in range(6):
        test.pawl_ok('wf', 'start', 'one')
    for node in (earlier, later):
        assert 'more than one node' in why_stopped(node)
    first.kill()
    first.start()
    assert test.pawl_ok('-o', 'json', 'wf', 'count').json['count'] == 7

    for node in (earlier, later):
        node.kill()
        shutil.rmtree(node.data)
        test.pawl_ok('cluster', 'join', first.token(), at=node.start())
    test.pawl_ok('cluster', 'voters', 3)
    cluster.wait_voters(3)


def case_a_restore_beside_the_running_cluster_stops_only_at_a_members_address(test):
    cluster = backed_up(test)
    copy = restore(test, Cluster(test, 1).nodes[0]).start()
    test.pawl_ok('wf', 'start', 'one', at=copy)
    member = cluster.followers()[0]
    member.kill()
    assert 'found the running cluster' in why_stopped(restore(test, member).start())
    test.pawl_ok('wf', 'start', 'one', at=copy)
    test.pawl_ok('wf', 'start', 'one')
    assert test.pawl_ok('-o', 'json', 'wf', 'count').json['count'] == 1
    assert [node for node in cluster.nodes if 'stoppedBecause' in node.status()] == [member]


def case_a_backup_cannot_stop_its_source(test):
    """It has the cluster key, but not the key of the member whose address it takes."""
    cluster = backed_up(test)
    leader, (member, _) = cluster.leader(), cluster.followers()
    member.kill()
    shutil.move(restore(test, member).path('source'), test.path('unused'))
    member.start()
    wait_until('the error', lambda: 'another cluster serves the same workflows' in leader.said())
    assert 'stoppedBecause' not in leader.status()


def case_the_learner_of_a_later_restore_does_not_stop_the_first(test):
    cluster = backed_up(test)
    for node in cluster.nodes:
        node.kill()
    first, later, learner = cluster.nodes
    cluster.leader([restore(test, first).start()]).kill()
    shutil.rmtree(learner.data)
    test.pawl_ok('cluster', 'join', restore(test, later).start().token(), at=learner.start())
    cluster.wait_level([later, learner])
    first.start()
    assert 'more than one node' in why_stopped(later)
    test.pawl_ok('wf', 'start', 'one', at=first)
