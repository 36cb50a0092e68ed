"""A node whose missing entries are gone from the others' logs is filled with rows: who joins late,
who has lost its disk, who joins a cluster made of a backup, and whoever is killed meanwhile."""
import json
import os
import shutil

import pytest

from cluster import SUPPORT, free_ports, wait_until

HOLD = os.path.join(SUPPORT, 'hold.yaml')
INPUT_BYTES = 900_000
FILLED = 'snapshot received'


class Record:
    """Runs whose start was acknowledged, with so large inputs that the log is soon cut."""

    def __init__(self, test):
        self.test, self.ids = test, []
        self.input = test.write('input.json', json.dumps({'note': 'x' * INPUT_BYTES}))
        test.pawl_ok('def', 'deploy', HOLD)

    def add(self, count, is_large=True):
        options = ('-i', f'@{self.input}') if is_large else ()
        for _ in range(count):
            workflow = f'kept-{len(self.ids)}'
            self.test.pawl_ok('wf', 'start', 'hold', '--id', workflow, *options, namespace='shop')
            self.ids.append(workflow)
        return self

    def cut_logs(self, cluster, count, **named):
        """named: as wait_cut() has it."""
        self.add(count)
        cluster.wait_cut(lambda: self.add(1, is_large=False), **named)
        return self

    def cut_logs_now(self, cluster):
        """With rows for a snapshot of several chunks, and more than the 8 MiB that a leader may
        have queued for a follower before it compacts. The first segment must be deleted too: a
        restarted node reads it again, and would send its entries instead of a snapshot."""
        self.add(20)
        cluster.compact_logs(lambda: self.add(1, is_large=False))
        wait_until('the first segments to be deleted', lambda: not any(
            os.path.exists(node.path('log', f'segment-{1:020}')) for node in cluster.running()))
        return self

    def check(self, what):
        listed = self.test.pawl_ok('-o', 'json', 'wf', 'ls', '--limit', 1000,
                                   namespace='shop').json['workflows']
        missing = set(self.ids) - {instance['workflowId'] for instance in listed}
        self.test.check(f'{what}: nothing acknowledged is lost', not missing, missing)


def _join(test, node, member):
    wait_until(f'{node.name} to be let in', lambda: test.pawl(
        'cluster', 'join', member.token(), at=node).code == 0)


def _votes(test, member):
    """Names of the nodes that vote and are up, as a member tells."""
    outcome = test.pawl('-o', 'json', '--timeout', '3s', 'cluster', 'status', nodes=member.client)
    nodes = outcome.json.get('nodes', []) if outcome.code == 0 else []
    return sorted(node['name'] for node in nodes
                  if node['role'] in ('leader', 'follower') and node['up'])


def _has_been_filled(node):
    return FILLED in node.log()


def _wipe(node, keep=()):
    node.kill()
    for name in set(os.listdir(node.data)) - set(keep):
        path = node.path(name)
        shutil.rmtree(path) if os.path.isdir(path) else os.remove(path)


@pytest.mark.slow
def case_late(test):
    """A fourth joins when the log no longer goes back to the first entry, and votes when another
    one has left. Then a disk is lost."""
    cluster = test.cluster(4).start()
    *founders, fourth = cluster.nodes
    test.pawl_ok('cluster', 'init', at=founders[0])
    cluster.enter(founders[0])
    for node in founders[1:]:
        _join(test, node, founders[0])
    wait_until('three voters', lambda: len(_votes(test, founders[0])) == 3)
    record = Record(test).cut_logs(cluster, 30, among=founders)
    _join(test, fourth, founders[0])
    wait_until('the fourth to be filled', lambda: _has_been_filled(fourth))
    cluster.wait_level()
    leaver = next(node for node in cluster.followers() if node is not fourth)
    wait_until('one to leave', lambda: test.pawl('cluster', 'remove', leaver.name).code == 0)
    leaver.kill()
    cluster.nodes.remove(leaver)
    leader = cluster.leader()
    wait_until('the fourth to vote', lambda: fourth.name in _votes(test, leader))
    test.check('who has joined late votes', len(_votes(test, leader)) == 3)
    record.add(2)
    lost = cluster.followers()[0]
    _wipe(lost, keep=('identity.json',))
    lost.start()
    wait_until('it to be filled', lambda: _has_been_filled(lost))
    cluster.wait_level()
    test.check('a lost disk is filled, and its vote is back', not lost.status()['voteWithheld'])
    lost = cluster.followers()[0]
    _wipe(lost)
    lost.join = cluster.leader().token()
    before = lost.log().count(FILLED)
    lost.start()
    wait_until('a node without anything to take the place of the one that it was',
               lambda: lost.log().count(FILLED) > before
               and lost.name in _votes(test, cluster.leader()), deadline_s=120)
    cluster.wait_voters(3)
    cluster.wait_level()
    others = [node for node in cluster.nodes if node is not lost]
    others[0].kill()
    record.add(1)
    record.check('with those that were filled alone')


@pytest.mark.quick
def case_restored(test):
    """A cluster made of a backup begins with one node, and others join it."""
    old = test.cluster(1).form().nodes[0]
    record = Record(test).add(3)
    test.pawl_ok('backup', 'create', test.path('monday.pawl'))
    old.stop()
    shutil.rmtree(old.data)
    cluster = test.cluster(3)
    first = cluster.nodes[0]
    restored = test.spawn('restore', [test.pawld, '--restore', test.path('monday.pawl'),
                                      *first.words()[1:]])
    test.check('it is restored', restored.wait() == 0, restored.log())
    cluster.start().enter(first)
    for node in cluster.nodes[1:]:
        _join(test, node, first)
    test.pawl_ok('cluster', 'voters', 3)
    cluster.wait_voters(3)
    cluster.wait_level()
    test.check_soon('both were filled', lambda: all(map(_has_been_filled, cluster.nodes[1:])))
    first.kill()
    record.add(1).check('without the node that was restored')


def case_killed(test):
    """Who is filled and who fills are killed at each stage of it."""
    cluster = test.cluster(3).form()
    record = Record(test).cut_logs_now(cluster)
    lost = cluster.followers()[0]
    _wipe(lost, keep=('identity.json',))
    midway = 'snapshot-between-chunks'
    lost.failpoints.pause_at(midway)
    lost.start()
    wait_until('a part of the snapshot', lambda: lost.failpoints.is_reached(midway))
    sender = cluster.leader()
    sender.kill()
    sender.start()
    lost.failpoints.exit_at(midway)
    lost.failpoints.resume(midway)
    lost.wait_exit_at(midway)
    for failpoint in ('snapshot-written', 'snapshot-installing'):
        lost.failpoints.exit_at(failpoint)
        lost.start(wait=False).wait_exit_at(failpoint)
    lost.start()
    record.add(1)
    wait_until('it to be filled', lambda: _has_been_filled(lost)
               or not lost.status()['voteWithheld'])
    cluster.wait_level()
    test.check('nothing is left beside its store',
               not {'filling', 'filled'} & set(os.listdir(lost.data)), os.listdir(lost.data))
    next(node for node in cluster.nodes if node is not lost).kill()
    record.add(1).check('after any number of kills')


def case_moved(test):
    """Who comes back at another address, and too late for the log, is filled and then votes."""
    cluster = test.cluster(3).form()
    record = Record(test).add(1)
    moved = cluster.followers()[0]
    moved.stop()
    record.cut_logs_now(cluster)
    peer, client = free_ports(2)
    moved.peer, moved.client = f'127.0.0.1:{peer}', f'127.0.0.1:{client}'
    moved.start()
    wait_until('it to be filled', lambda: _has_been_filled(moved), deadline_s=120)
    cluster.wait_level()
    wait_until('its vote to be back', lambda: not moved.status()['voteWithheld'])
    next(node for node in cluster.nodes if node is not moved).kill()
    record.add(1).check('with one that was filled where it has moved to')
