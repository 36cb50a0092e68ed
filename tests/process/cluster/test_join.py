"""A cluster begins with one node, others join it, leave it and take each other's place."""
import base64
import hashlib
import os
import shutil
import time

import pytest

from cluster import SUPPORT, Failed, wait_until

HOLD = os.path.join(SUPPORT, 'hold.yaml')


def _report(test, node):
    """What a node tells of the cluster; Failed while it cannot."""
    outcome = test.pawl('-o', 'json', '--timeout', '3s', 'cluster', 'status', nodes=node.client)
    if outcome.code != 0 or 'nodes' not in outcome.json:
        raise Failed(str(outcome))
    return outcome.json


def _voters(test, node):
    return sorted(n['name'] for n in _report(test, node)['nodes']
                  if n['role'] in ('leader', 'follower') and n['up'])


def _join(test, node, member, **named):
    return test.pawl('-o', 'json', 'cluster', 'join', member.token(), at=node, **named)


def _at(token, address):
    """The same token, for who shall ask there alone (proto/messages/join_token.c)."""
    text = token.removeprefix('pawl1')
    content = base64.urlsafe_b64decode(text + '=' * (-len(text) % 4))[:64] + address.encode()
    content += hashlib.blake2b(content, digest_size=16).digest()[:4]
    return 'pawl1' + base64.urlsafe_b64encode(content).decode().rstrip('=')


def _begin(test, count):
    """The first node of a cluster, and the others that wait."""
    cluster = test.cluster(count).start()
    test.pawl_ok('cluster', 'init', at=cluster.nodes[0])
    return cluster.enter(cluster.nodes[0])


def _grow(test, cluster, voters):
    for node in cluster.nodes[1:]:
        outcome = _join(test, node, cluster.nodes[0])
        if outcome.code != 0:
            raise Failed(str(outcome))
    wait_until('all to vote', lambda: len(_voters(test, cluster.nodes[0])) == voters)


def case_three_join(test):
    cluster = _begin(test, 3)
    first, second, third = cluster.nodes
    early = test.pawl_expiring('def', 'deploy', HOLD, at=first)
    test.check('one disk of three acknowledges nothing',
               early.code == 5 and '1 of 3 voters' in early.err, early)
    again = test.pawl('-o', 'json', 'cluster', 'init', at=first)
    test.check('init again says that it is so', again.code == 0 and again.json['existing'], again)
    others = test.pawl('cluster', 'init', '--voters', 5, at=first)
    test.check('with another number of voters it says how to change that',
               others.code == 4 and 'pawl cluster voters 5' in others.err, others)
    joined = _join(test, second, first)
    test.check('the second joins', joined.code == 0 and joined.json['nodeId'] == '2', joined)
    again = _join(test, second, first)
    test.check('join again says that it is so', again.code == 0 and again.json['existing'], again)
    by_another = test.pawl('-o', 'json', 'cluster', 'join', second.token(), at=third)
    test.check('the third joins with a token that another member made', by_another.code == 0,
               by_another)
    deployed = test.pawl('def', 'deploy', HOLD)
    test.check('the next command finds a cluster that takes work', deployed.code == 0, deployed)
    test.pawl_ok('wf', 'start', 'hold', '--id', 'kept', namespace='shop')
    for node in cluster.nodes:
        node.kill()
    for node in cluster.nodes:
        node.start(wait=False)
    cluster.wait_level()
    wait_until('all to vote again', lambda: _voters(test, first) == ['n1', 'n2', 'n3'])
    test.check('it comes back from its directories',
               test.pawl('wf', 'show', 'kept', namespace='shop').code == 0)


@pytest.mark.slow
def case_refusals(test):
    early = test.cluster(1).start().nodes[0]
    outcome = test.pawl('cluster', 'token', 'create', at=early)
    test.check('where no cluster is, the hint is to begin one', outcome.code == 5
               and 'pawl cluster init' in outcome.err.split('hint')[-1], outcome)
    cluster = _begin(test, 3)
    first, second, third = cluster.nodes
    test.pawl_ok('cluster', 'init', at=second)
    other = _join(test, second, first)
    test.check('a node of another cluster does not join', other.code == 4
               and 'WRONG_CLUSTER' in other.err and 'empty data directory' in other.err, other)
    token = first.token()
    for who, address in (('one without a cluster', early.client), ('itself', third.client),
                         ('one of another cluster', second.client),
                         ('nobody', test.unused_address())):
        outcome = test.pawl('cluster', 'join', _at(token, address), at=third)
        test.check(f'a node that asks {who} does not join, and says where it has asked',
                   outcome.code == 5 and address in outcome.err, outcome)
    typo = test.pawl('cluster', 'join', token[:-1], at=third)
    test.check('what is no token is told at once', typo.code == 1
               and 'join token is invalid' in typo.err, typo)
    test.check('and then it joins the right one', _join(test, third, first).code == 0)
    member = test.pawl('cluster', 'init', at=third)
    test.check('a member makes no cluster', member.code == 4, member)
    even = test.pawl('cluster', 'voters', '2', at=first)
    test.check('an even number of voters is refused',
               even.code != 0 and '1, 3, 5' in even.err, even)


def case_join_cut_short(test):
    """The new node is killed at each stage of its joining: the same command finishes it, and it is
    one member."""
    cluster = _begin(test, 3)
    first, second, third = cluster.nodes
    for node, failpoints in ((second, ('join-begun', 'membership-decided', 'membership-written')),
                             (third, ('membership-decided', 'log-opened'))):
        for failpoint in failpoints:
            node.failpoints.exit_at(failpoint)
            join = test.spawn(f'join-{node.name}-{failpoint}',
                              test.words('cluster', 'join', first.token(), at=node))
            node.wait_exit_at(failpoint)
            join.kill()
            node.start()
        wait_until('it to be in', lambda: _join(test, node, first).code == 0)
    wait_until('three voters', lambda: _voters(test, first) == ['n1', 'n2', 'n3'])
    test.check('nobody is a member twice', len(_report(test, first)['nodes']) == 3)


def case_grow_and_shrink(test):
    """1 -> 3 -> 5 -> 3, and nothing that was acknowledged is lost."""
    cluster = _begin(test, 5)
    first = cluster.nodes[0]
    _grow(test, cluster, 3)
    test.pawl_ok('def', 'deploy', HOLD)
    test.pawl_ok('wf', 'start', 'hold', '--id', 'with-three', namespace='shop')
    test.pawl_ok('cluster', 'voters', '5')
    wait_until('five voters', lambda: len(_voters(test, first)) == 5)
    test.pawl_ok('wf', 'start', 'hold', '--id', 'with-five', namespace='shop')
    leader = cluster.leader()
    leaving = [node for node in cluster.nodes if node is not leader][:2]
    names = [node.name for node in leaving]
    refused = test.pawl('cluster', 'remove', *names)
    test.check('what costs safety is refused with a plan', refused.code == 4
               and '5 -> 3 voters, which tolerates only one failure' in refused.err, refused)
    test.pawl_ok('cluster', 'remove', *names, '--voters', '3')
    wait_until('three voters', lambda: len(_voters(test, leader)) == 3)
    for node in leaving:
        wait_until(f'{node.name} to know it',
                   lambda: 'removed from the cluster' in node.status().get('stoppedBecause', ''))
    left = leaving[0].status()['node']
    moment = time.monotonic() + 2
    wait_until('them to have called the others again', lambda: time.monotonic() > moment)
    for node in leaving:
        said = node.said().count('rejected this node')
        test.check(f'{node.name} says it once of each peer', said <= 4, said)
        node.kill()
    by_name = test.pawl('cluster', 'remove', names[0], at=leader)
    test.check('who has left is not known by name any more',
               by_name.code != 0 and 'no other member is named' in by_name.err, by_name)
    test.pawl_ok('cluster', 'remove', left, at=leader)
    for name in ('with-three', 'with-five'):
        test.check(f'{name} is still there',
                   test.pawl('wf', 'show', name, namespace='shop', at=leader).code == 0)


@pytest.mark.slow
def case_replaced(test):
    """A disk is lost. What comes back under its name is another node, and takes its place."""
    cluster = _begin(test, 3)
    _grow(test, cluster, 3)
    test.pawl_ok('def', 'deploy', HOLD)
    test.pawl_ok('wf', 'start', 'hold', '--id', 'kept', namespace='shop')
    lost = cluster.followers()[0]
    member = next(node for node in cluster.nodes if node is not lost)
    lost.kill()
    shutil.rmtree(lost.data)
    lost.start()
    wait_until('it to see that it is missed',
               lambda: 'is a member of a running cluster' in lost.status()['waitingFor'])
    alone = test.pawl('cluster', 'init', at=lost)
    test.check('an empty disk makes no cluster in its place', alone.code == 4, alone)
    early = _join(test, lost, member)
    test.check('its name is kept for a while', early.code == 4 and 'has a member' not in early.out
               and 'already exists at' in early.err, early)
    lost.stop()
    lost.join = member.token()
    lost.start()
    wait_until('it to have joined by itself, and to vote',
               lambda: _voters(test, member) == ['n1', 'n2', 'n3']
               and len(_report(test, member)['nodes']) == 3 and lost.status().get('node') == 4,
               deadline_s=90)
    cluster.wait_level()
    test.check('it has what was acknowledged',
               test.pawl('wf', 'show', 'kept', namespace='shop').code == 0)


def case_down_together(test):
    """Two nodes are down while all others are replaced: they know each other, and nobody else."""
    cluster = _begin(test, 8)
    first, early, late = cluster.nodes[0], cluster.nodes[:5], cluster.nodes[5:]
    for node in early[1:]:
        test.check(f'{node.name} joins', _join(test, node, first).code == 0)
    test.pawl_ok('cluster', 'voters', '5')
    cluster.wait_voters(5)
    down = cluster.followers()[:2]
    leaving = [node for node in early if node not in down]
    for node in down:
        node.kill()
    for node in late:
        test.check(f'{node.name} joins', _join(test, node, leaving[0]).code == 0)
    for names in ([node.name for node in leaving[1:]], [leaving[0].name]):
        wait_until(f'{names} to leave',
                   lambda: test.pawl('--timeout', '5s', 'cluster', 'remove', *names,
                                     nodes=','.join(node.client for node in late)).code == 0)
    for node in leaving:
        node.kill()
    for node in down:
        node.start()
    for node in down:
        wait_until(f'{node.name} to follow the new ones',
                   lambda: len(_voters(test, node)) == 5 and node.status()['role'] == 'follower')
