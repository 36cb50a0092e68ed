"""Nodes restart from older copies of their directories, at their old addresses (P16)."""

import os
import shutil

import pytest

from cluster import SUPPORT, Failed, copy_directory, free_ports, stored_bound, wait_until

ROLLED_BACK = 'less than it once acknowledged'


def begin(test, election_timeout='1s'):
    cluster = test.cluster(3, election_timeout=election_timeout)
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


def reasons_in(status):
    return {problem['reason'] for problem in status['problemReasons']}


def reasons(test, node):
    return reasons_in(report(test, node))


def wait_report(test, node, what, holds):
    """A report takes a node that answers late for one that is down, so one look is not enough."""

    def look():
        status = report(test, node)
        if not holds(status):
            raise Failed(str(status))
        return status

    return wait_until(what, look)


def count_up(status):
    return sum(node['up'] for node in status['nodes'])


def leader_first(cluster):
    """Returns each node once, even if the leader changes."""
    leader = cluster.leader()
    return [leader, *(node for node in cluster.nodes if node is not leader)]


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


def outdate_copies(test, cluster, workflow):
    """Starts one workflow, and waits until every node has stored that all others have it."""
    start(test, workflow)
    index = cluster.leader().status()['commitIndex']
    cluster.wait_level()
    ids = [node.status()['node'] for node in cluster.nodes]
    wait_until(
        'the bounds to be stored',
        lambda: all(stored_bound(at.data, of) >= index for at in cluster.nodes for of in ids),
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
    informed, copied, absent = leader_first(cluster)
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
    wait_until('its readiness', lambda: 'non-voting' in copied.get('/readyz?exclude=leader')[1])

    absent.start()
    informed.start()
    wait_healed(test, cluster)
    assert exists(test, 'order')


def test_the_only_complete_log_is_elected(test):
    """The leader goes back, and so does a follower, to a later copy."""
    cluster = begin(test)
    victims = leader_first(cluster)[:2]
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
    cluster.wait_level()
    leader, stalled, _ = leader_first(cluster)
    stalled.failpoints.pause_at('log-append')
    start(test, 'missed')

    def has_noticed(status):
        return count_up(status) == 3 and 'node-stalled' in reasons_in(status)

    status = wait_report(test, leader, 'the status to notice', has_noticed)
    assert (status['failureTolerance'], status['restartNext']) == (0, None)
    wait_until('it not to be ready', lambda: 'accepts no entries' in stalled.get('/readyz')[1])
    wait_until('its log line', lambda: 'accepts no entries' in stalled.said())
    series = f'pawl_raft_peer_lag_seconds{{peer="{stalled.status()["node"]}"}} '

    def lag_s():
        """Only the current leader has the series."""
        rest = cluster.leader().metrics().partition(series)[2]
        return float(rest.split()[0]) if rest else 0

    wait_until('the metric to notice', lambda: lag_s() > 2)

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

    expected = 2, {'node-down', 'node-waiting', 'no-leader'}
    wait_report(test, early[0], 'both', lambda it: (count_up(it), reasons_in(it)) == expected)
    late.start()
    wait_healed(test, cluster)


def test_all_have_moved_and_the_most_recent_log_has_lost_its_store(test):
    cluster = begin(test, '5s')  # The leader has to take a start after its followers have gone.
    start(test, 'kept')
    cluster.wait_level()
    cluster.compact_logs(lambda: start(test, 'compacted'))
    damaged, *intact = leader_first(cluster)
    for node in intact:
        node.kill()
    shared_index = damaged.status()['lastIndex']
    client = test.spawn('client', test.words('wf', 'start', 'hold', namespace='shop', at=damaged))
    wait_until('a further entry', lambda: damaged.status()['syncedIndex'] > shared_index)
    client.kill()
    damaged.kill()
    with open(damaged.path('store', 'data.mdb'), 'r+b') as store:
        store.write(b'x' * 16384)

    move_all(cluster)
    for node in cluster.nodes:
        node.timing['election_timeout'] = '1s'
    cluster.start()

    def is_lost(status):
        return count_up(status) == 3 and 'quorum-lost' in reasons_in(status)

    for asked in cluster.nodes:
        problems = '\n'.join(wait_report(test, asked, 'the lost quorum', is_lost)['problems'])
        assert f'{damaged.name} has the most recent log but a corrupt store' in problems
        assert 'does not answer' not in problems
        assert 'permanently lost' not in problems

    for node in cluster.nodes:
        node.kill()
    survivor = intact[0]
    survivor.join = None
    test.pawl_ok('offline', 'recover', '--resume', '--data', survivor.data, '--yes')
    survivor.start()
    cluster.leader(among=[survivor])
    test.pawl_ok('wf', 'show', 'kept', namespace='shop', at=survivor)
