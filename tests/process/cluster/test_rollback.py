"""Nodes restart from older copies of their directories, at their old addresses (P16)."""

import os
import shutil

import pytest

from cluster import SUPPORT, copy_directory, free_ports, wait_until

ROLLED_BACK = 'less than it once acknowledged'


def begin(test):
    cluster = test.cluster(3, election_timeout='1s')
    for node in cluster.nodes:
        node.http = f'127.0.0.1:{free_ports(1)[0]}'
        node.more += ['--http', node.http]
    cluster.form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    return cluster


def start(test, workflow):
    test.pawl_ok('wf', 'start', 'hold', '--id', workflow, namespace='shop')


def exists(test, workflow):
    return test.pawl('wf', 'show', workflow, namespace='shop').code == 0


def report(test, node):
    return test.pawl('-o', 'json', 'cluster', 'status', at=node).json


def reasons(test, node):
    return {problem['reason'] for problem in report(test, node)['problemReasons']}


def copy(cluster, node):
    """Returns the last index of the copy."""
    cluster.wait_level()
    index = cluster.leader().status()['lastIndex']
    node.kill()
    copy_directory(node.data, node.data + '.old')
    node.start()
    return index


def put_back(node):
    shutil.rmtree(node.data)
    copy_directory(node.data + '.old', node.data)


def stored_bound(holder, of):
    """Reads the file as docs/internals/log-format.md describes it."""
    with open(holder.path('log', 'bounds'), 'rb') as file:
        sector = file.read()
    words = [int.from_bytes(sector[at : at + 8], 'little') for at in range(24, 504, 8)]
    return dict(zip(words[1::3], words[2::3][: words[0]], strict=False)).get(of, 0)


def outdate_copies(test, cluster, workflow):
    """Starts one workflow, and waits until every node has stored that all others have it."""
    start(test, workflow)
    index = cluster.leader().status()['commitIndex']
    cluster.wait_level()
    ids = [node.status()['node'] for node in cluster.nodes]
    wait_until(
        'the bounds to be stored',
        lambda: all(stored_bound(node, of) >= index for node in cluster.nodes for of in ids),
    )


def wait_healed(test, cluster):
    cluster.leader()
    cluster.wait_level()
    wait_until('a clean status', lambda: not reasons(test, cluster.nodes[0]))


@pytest.mark.parametrize('needs_snapshot', [False, True])
def test_a_follower_is_refilled_under_the_same_leader(test, needs_snapshot):
    cluster = begin(test)
    copied, other = cluster.followers()
    copy(cluster, copied)
    outdate_copies(test, cluster, 'before')
    if needs_snapshot:
        cluster.compact_logs(lambda: start(test, 'compacted'))

    copied.kill()
    put_back(copied)
    copied.start()
    wait_until('it to notice', lambda: ROLLED_BACK in copied.said())
    wait_healed(test, cluster)

    other.kill()
    start(test, 'after')
    assert exists(test, 'before')


def test_a_copy_cannot_elect_a_node_that_missed_a_start(test):
    cluster = begin(test)
    informed = cluster.leader()
    copied, absent = cluster.followers()
    copy(cluster, copied)
    outdate_copies(test, cluster, 'before')
    absent.kill()
    start(test, 'order')
    informed.kill()
    copied.kill()

    put_back(copied)
    copied.start()
    absent.start()
    wait_until('it to notice', lambda: copied.status().get('recoveryCause') == 'rolled-back')
    assert 'quorum-lost' not in reasons(test, absent)
    assert test.pawl_expiring('wf', 'start', 'hold', '--id', 'order', namespace='shop').code != 0

    # Its own log says so too, also when no other node runs.
    absent.kill()
    copied.kill()
    os.remove(copied.path('log', 'bounds'))
    copied.start()
    assert wait_until('it to run', lambda: copied.status().get('recoveryCause')) == 'rolled-back'
    assert 'non-voting' in copied.get('/readyz?exclude=leader')[1]

    absent.start()
    informed.start()
    wait_healed(test, cluster)
    assert exists(test, 'order')


def test_the_only_complete_log_is_elected(test):
    """The leader goes back, and so does a follower, to a later copy."""
    cluster = begin(test)
    victims = [cluster.leader(), *cluster.followers()[1:]]
    for node in victims:
        copy(cluster, node)
        outdate_copies(test, cluster, node.name)

    for node in cluster.nodes:
        node.kill()
    for node in victims:
        put_back(node)
    cluster.start()
    wait_healed(test, cluster)
    assert all(ROLLED_BACK in node.said() and exists(test, node.name) for node in victims)


def test_copies_of_all_stopped_nodes_raise_no_alarm(test):
    cluster = begin(test)
    outdate_copies(test, cluster, 'kept')
    for node in cluster.nodes:
        node.kill()
        copy_directory(node.data, node.data + '.old')
    cluster.start()
    outdate_copies(test, cluster, 'undone')

    for node in cluster.nodes:
        node.kill()
    for node in cluster.nodes:
        put_back(node)
    cluster.start()
    wait_healed(test, cluster)
    assert exists(test, 'kept')
    assert not exists(test, 'undone')
    assert not any(ROLLED_BACK in node.said() for node in cluster.nodes)


def test_a_follower_that_accepts_no_entries_does_not_count(test):
    cluster = begin(test)
    leader = cluster.leader()
    stalled = cluster.followers()[0]
    cluster.wait_level()
    stalled.failpoints.pause_at('log-append')
    start(test, 'missed')

    wait_until('the status to notice', lambda: 'node-stalled' in reasons(test, leader))
    status = report(test, leader)
    assert (status['failureTolerance'], status['restartNext']) == (0, None)
    wait_until('it not to be ready', lambda: 'accepts no entries' in stalled.get('/readyz')[1])
    assert 'accepts no entries' in stalled.said()
    series = f'pawl_raft_peer_lag_seconds{{peer="{stalled.status()["node"]}"}} '
    assert float(leader.metrics().split(series)[1].split()[0]) > 2

    stalled.failpoints.resume('log-append')
    wait_healed(test, cluster)
    wait_until('it to be ready', lambda: stalled.get('/readyz')[0] == 200)


def move_all(cluster):
    for node in cluster.nodes:
        node.peer = f'127.0.0.1:{free_ports(1)[0]}'
    for node in cluster.nodes:
        node.join = ','.join(other.peer for other in cluster.nodes if other is not node)


def test_moved_nodes_that_wait_for_the_third_are_not_lost(test):
    cluster = begin(test)
    cluster.wait_level()
    for node in cluster.nodes:
        node.kill()
    move_all(cluster)
    late, *early = cluster.nodes
    for node in early:
        node.start()

    wait_until('both to answer', lambda: sum(n['up'] for n in report(test, early[0])['nodes']) == 2)
    assert reasons(test, early[0]) == {'node-down', 'node-waiting', 'no-leader'}
    late.start()
    wait_healed(test, cluster)


def test_all_have_moved_and_the_most_recent_log_has_lost_its_store(test):
    cluster = begin(test)
    start(test, 'kept')
    cluster.wait_level()
    cluster.compact_logs(lambda: start(test, 'compacted'))
    damaged = cluster.leader()
    intact = cluster.followers()
    for node in intact:
        node.kill()
    test.pawl('--timeout', '500ms', 'wf', 'start', 'hold', namespace='shop', at=damaged)
    damaged.kill()
    with open(damaged.path('store', 'data.mdb'), 'r+b') as store:
        store.write(b'x' * 16384)

    move_all(cluster)
    cluster.start()
    for asked in cluster.nodes:
        wait_until('the stall to be reported', lambda at=asked: 'quorum-lost' in reasons(test, at))
        problems = '\n'.join(report(test, asked)['problems'])
        assert f'{damaged.name} has the most recent log but a corrupt store' in problems
        assert 'does not answer' not in problems
        assert 'permanently lost' not in problems

    for node in cluster.nodes:
        node.kill()
    survivor = intact[0]
    survivor.join = None
    test.pawl_ok('offline', 'recover', '--data', survivor.data, '--yes')
    survivor.start()
    cluster.leader(among=[survivor])
    test.pawl_ok('wf', 'show', 'kept', namespace='shop', at=survivor)
