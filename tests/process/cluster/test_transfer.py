"""Leadership moves on purpose: for the asking, before a node ends, from one that is drained."""
import os
import re

import pytest

from cluster import DEADLINE_S, SUPPORT, wait_until

STEPS = 4


def _open(test, count=3):
    """Whoever has not looked through its store yet is not given the leadership."""
    cluster = test.cluster(count).form()
    wait_until('all to have looked through their stores',
               lambda: all(node.status()['scrubs'] > 0 for node in cluster.nodes))
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'once.yaml'))
    cluster.wait_level()  # nor is whoever is behind
    return cluster


def _transfer(test, *words, **named):
    return test.pawl('-o', 'json', 'cluster', 'transfer', *words, **named)


class Held:
    """Steps that may run at most once, begun by a worker that ends them when it is told."""

    def __init__(self, test):
        self.test, self.gate, begun = test, test.path('gate'), test.path('begun')
        self.ids = [f'held-{i}' for i in range(STEPS)]
        script = f'echo >>{begun}; until [ -e {self.gate} ]; do sleep 0.05; done; echo 1'
        test.spawn('worker', test.words('run', '--type', 'payment.charge', '--concurrency', STEPS,
                                        '--', 'sh', '-c', script, namespace='shop'))
        for workflow in self.ids:
            test.pawl_ok('wf', 'start', 'once', '--id', workflow, namespace='shop')
        wait_until('the steps to begin',
                   lambda: os.path.exists(begun) and os.path.getsize(begun) == STEPS)

    def finish(self):
        open(self.gate, 'w').close()
        results = [self.test.pawl_ok('-o', 'json', 'wf', 'result', workflow,
                                     namespace='shop').json for workflow in self.ids]
        self.test.check('steps that run at most once did not become unknown',
                        results == [1] * STEPS, results)


def _stop_and_start(leader):
    """Whether it knew the next leader when it ended."""
    leader.stop()
    roles = re.findall(r'role=(\S+) term=\d+ leader=(\d+)', leader.said())
    leader.start()
    return roles[-1][0] == 'follower' and roles[-1][1] != '0'


def case_asked_for(test):
    cluster = _open(test)
    leader = cluster.leader()
    target, other = cluster.followers()
    moved = _transfer(test, target.name)
    test.check('the new leader answers', moved.code == 0 and moved.json['leader'] == target.name
               and cluster.leader() is target, moved)
    again = _transfer(test, target.name)
    test.check('again is harmless', again.code == 0 and again.json == moved.json, again)
    best = _transfer(test)
    test.check('without a name somebody else leads, once', best.code == 0
               and best.json['leader'] != target.name
               and best.json['term'] == moved.json['term'] + 1, best)
    unknown = _transfer(test, 'n9')
    test.check('a stranger is none', unknown.code == 3 and 'pawl cluster status' in unknown.err,
               unknown)
    wait_until('the first one to lead again', lambda: _transfer(test, leader.name).code == 0)
    other.kill()
    down = wait_until('it to be missed', lambda: [o for o in [_transfer(test, other.name)]
                                                  if 'is not responding' in o.err])[0]
    test.check('nor one that is down', down.code == 4
               and f'{leader.name} remains the leader' in down.err, down)


def case_rolling_restart(test):
    cluster = _open(test)
    held = Held(test)
    for node in cluster.nodes:
        node.stop()
        node.start()
        cluster.wait_level()
    wait_until('all to be fit to lead',
               lambda: all(node.status()['scrubs'] > 0 for node in cluster.nodes)
               and not test.pawl_ok('-o', 'json', 'cluster', 'status').json['problems'])
    test.check('a leader that is told to stop hands over first', _stop_and_start(cluster.leader()))
    held.finish()
    leader = cluster.leader()
    followers = cluster.followers()
    for node in followers:
        node.pause()
    test.check('it ends where nobody can take over', leader.stop() == 0, leader.said())
    for node in followers:
        node.resume()


@pytest.mark.quick
def case_drain(test):
    cluster = _open(test)
    held = Held(test)
    leader = cluster.leader()
    drained = test.pawl('-o', 'json', 'node', 'drain', leader.name)
    test.check('a drained node leads no more', drained.code == 0 and drained.json['drained']
               and cluster.leader() is not leader, drained)
    held.finish()
    again = test.pawl('-o', 'json', 'node', 'drain', leader.name)
    test.check('again is harmless', again.code == 0 and again.json == drained.json, again)
    cluster.wait_level()  # otherwise the reason may be that it has not caught up
    refused = _transfer(test, leader.name)
    test.check('nor is it given the leadership', refused.code == 4 and 'drained' in refused.err,
               refused)
    test.check_soon('the status says so', lambda: leader.status()['drained'] and
                    'hint: pawl node resume' in test.pawl_ok('cluster', 'status').out)
    resumed = test.pawl('-o', 'json', 'node', 'resume', leader.name)
    test.check('until it is resumed', resumed.code == 0 and not resumed.json['drained']
               and not leader.status()['drained'], resumed)


def case_drain_all(test):
    """What was forgotten on one node after the other must not stop the cluster."""
    cluster = _open(test)
    last = cluster.leader()
    for node in cluster.followers():
        test.pawl_ok('node', 'drain', node.name)
    # A leader that has not yet heard of those drains attempts a transfer, and answers only when
    # that expires, after two election timeouts.
    stuck = test.pawl('--timeout', f'{DEADLINE_S}s', 'node', 'drain', last.name)
    test.check('the last one is told that it leads on', stuck.code == 4
               and f'{last.name} remains the leader' in stuck.err, stuck)
    last.kill()
    test.check('a drained node leads when nobody else can', cluster.leader() is not last)
    missing = test.pawl_expiring('node', 'drain', last.name)
    test.check('a node that is down is not drained', missing.code == 5
               and 'does not answer' in missing.err and 'nothing changed' in missing.err, missing)
    last.start()
    wait_until('whoever was restarted to lead', lambda: cluster.leader() is last)
    test.check('a restart ends it', not last.status()['drained'])


def case_remove_the_leader(test):
    cluster = _open(test, 5)
    leader = cluster.leader()
    other = cluster.followers()[0]
    removed = test.pawl('-o', 'json', 'cluster', 'remove', leader.name, other.name, '--voters', '3')
    test.check('who leads may be removed', removed.code == 0 and len(removed.json['members']) == 3,
               removed)
    test.check('and another one leads', cluster.leader() not in (leader, other))
    wait_until('it to know that it has left',
               lambda: 'was removed from the cluster' in leader.status().get('stoppedBecause', ''))
