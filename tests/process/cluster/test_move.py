"""Members come back at other addresses, and copies of their directories do too: never do two have
one vote."""
import os
import shutil

import pytest

from cluster import SUPPORT, Node, copy_directory, free_ports, wait_until

HOLD = os.path.join(SUPPORT, 'hold.yaml')


def _begin(test):
    cluster = test.cluster(3).form()
    test.pawl_ok('def', 'deploy', HOLD)
    _start(test, cluster, 'before')
    return cluster


def _start(test, cluster, workflow):
    test.pawl_ok('wf', 'start', 'hold', '--id', workflow, namespace='shop',
                 nodes=cluster.addresses)


def _move(node):
    peer, client = free_ports(2)
    node.peer, node.client = f'127.0.0.1:{peer}', f'127.0.0.1:{client}'


def _knows(node, cluster):
    """It votes, and has the addresses of all."""
    status = node.status()
    return not status['voteWithheld'] and {m['peerAddress'] for m in status['members']} == {
        n.peer for n in cluster.nodes} and {m['clientAddress'] for m in status['members']} == {
        n.client for n in cluster.nodes}


def _check_moved(test, cluster, what):
    for node in cluster.nodes:
        wait_until(f'{node.name} to know where all are', lambda: _knows(node, cluster))
    cluster.wait_level()
    _start(test, cluster, what)
    test.note(f'{what}: all vote, and know where the others are')


@pytest.mark.slow
def case_moved(test):
    cluster = _begin(test)
    moved = cluster.followers()[0]
    moved.stop()
    _move(moved)
    moved.start()
    _check_moved(test, cluster, 'one')
    leader = cluster.leader()
    leader.stop()
    leader.peer, leader.client = leader.client, leader.peer
    leader.start()
    _check_moved(test, cluster, 'with-its-ports-changed')
    for node in cluster.nodes:
        node.stop()
    for node in cluster.nodes[1:]:
        _move(node)
    cluster.start()
    _check_moved(test, cluster, 'two-at-once')
    for node in cluster.nodes:
        node.stop()
        _move(node)
    for node in cluster.nodes[1:]:
        node.join = cluster.nodes[0].peer
    cluster.start()
    _check_moved(test, cluster, 'all-where-one-is-named')


def case_moved_while_one_is_down(test):
    """Nobody can know then whether the one that is missing hears another one."""
    cluster = _begin(test)
    stays, moved, down = cluster.nodes
    for node in cluster.nodes:
        node.stop()
    _move(moved)
    stays.start()
    moved.start()
    waits = wait_until('it to say what it waits for',
                       lambda: 'new address' in moved.status().get('waitingFor', '')
                       and moved.status())
    test.check('its vote is withheld', waits['voteWithheld'], waits)
    down.start()
    _check_moved(test, cluster, 'when-all-are-there')


def _ends(test, node, what):
    test.check(f'{what} ends and says why', node.wait() == 1 and 'PAWL_LOCKED' in node.said()
               and 'copy' in node.said(), node.said())


@pytest.mark.slow
def case_copies(test):
    cluster = _begin(test)
    original = cluster.followers()[0]
    original.stop()
    copy = Node(test, 'copy', test.path('copied'), *free_ports(2))
    copy_directory(original.data, copy.data)
    original.start()
    cluster.wait_level()
    copy.start()
    _ends(test, copy, 'a copy beside the running original')
    test.check('the original goes on', original.is_running())
    shutil.rmtree(copy.data)
    original.stop()
    copy_directory(original.data, copy.data)
    _move(original)
    original.start()
    _check_moved(test, cluster, 'moved')
    original.stop()
    copy.start()
    wait_until('a copy to take its place', lambda: not copy.status()['voteWithheld'])
    original.start()
    _ends(test, original, 'who comes back after another has taken its place')


def case_copy_of_the_only_node(test):
    cluster = test.cluster(1).form()
    original = cluster.nodes[0]
    original.stop()
    copy = Node(test, 'copy', test.path('copied'), *free_ports(2))
    copy_directory(original.data, copy.data)
    original.start()
    copy.start()
    _ends(test, copy, 'a copy of the only node')
    original.stop()
    copy.start()
    wait_until('it to lead where the original is gone', lambda: copy.status()['role'] == 'leader')
    test.note('alone it moves')
