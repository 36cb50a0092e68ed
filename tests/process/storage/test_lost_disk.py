"""A node that has lost its data, whole or in part, has no say under the identity it had, whatever
it is told to do."""
import itertools
import os
import shutil

import pytest

from cluster import SUPPORT, copy_directory, wait_until

PARTS = ('identity.json', 'begun', 'log', 'store')


class Record:
    """Runs whose start was acknowledged."""

    def __init__(self, test):
        self.test, self.ids = test, []
        test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))

    def add(self, count, nodes=None):
        for _ in range(count):
            workflow = f'kept-{len(self.ids)}'
            self.test.pawl_ok('wf', 'start', 'hold', '--id', workflow, namespace='shop',
                              nodes=nodes)
            self.ids.append(workflow)

    def check(self, what):
        listed = self.test.pawl_ok('-o', 'json', '--timeout', '30s', 'wf', 'ls', '--limit', 1000,
                                   namespace='shop').json['workflows']
        missing = set(self.ids) - {instance['workflowId'] for instance in listed}
        self.test.check(f'{what}: nothing acknowledged is lost', not missing, missing)


def _is_refused(test, node, *words):
    outcome = test.pawl('--timeout', '12s', 'cluster', *words, at=node)
    test.check(f'{node.name} does not {words[0]}', outcome.code == 4, outcome)
    return outcome


def _knows_loss(node):
    status = node.status()
    return status['role'] == 'waiting' and 'member of a running cluster' in status['waitingFor']


def case_wiped_node(test):
    """By every command that there is, at whichever node, while any member runs."""
    cluster = test.cluster(3).form()
    record = Record(test)
    late, wiped = cluster.followers()
    late.kill()
    record.add(4)
    wiped.kill()
    shutil.copy(wiped.path('identity.json'), test.path('identity.json'))
    shutil.rmtree(wiped.data)
    wiped.start()
    member = next(node for node in cluster.nodes if node not in (late, wiped))
    wait_until('the wiped node to say that its data is lost', lambda: _knows_loss(wiped))
    refused = _is_refused(test, wiped, 'init')
    test.check('a wiped node makes no cluster of its own',
               'does not have its data' in refused.err, refused)
    late.start()
    for node in (member, late):
        _is_refused(test, wiped, 'join', node.token())  # its name is a member's, heard just now
    _is_refused(test, wiped, 'init', '--voters', 1)
    member.kill()
    wait_until('the wiped node to wait', lambda: wiped.status()['role'] == 'waiting')
    alone = test.pawl('--timeout', '3s', 'wf', 'ls', nodes=f'{wiped.client},{late.client}')
    test.check('a member that was late makes no quorum with it', alone.code == 5, alone)
    member.start()
    cluster.leader([member, late])
    record.check('with a wiped node beside them')
    wiped.stop()
    shutil.copy(test.path('identity.json'), wiped.path('identity.json'))
    wiped.start()
    test.check_soon('with its identity alone it knows that its log is lost',
                    lambda: wiped.status()['voteWithheld'] or 'no log was found' in wiped.said())
    cluster.wait_level()
    late.kill()
    record.add(1, f'{wiped.client},{member.client}')
    late.start()
    record.check('and counts again once it is filled')


def _lose(node, parts):
    for part in parts:
        if os.path.isdir(node.path(part)):
            shutil.rmtree(node.path(part))
        else:
            os.remove(node.path(part))


def _outcome(node):
    """What a node that has lost something comes to: refused, waiting, withheld or whole."""
    if not node.is_running():
        if 'PAWL_CORRUPT' not in node.said():
            raise RuntimeError(f'{node.name} ended without saying why: {node.said()[-500:]}')
        return 'refused'
    status = node.status()
    if status['role'] == 'waiting':
        return 'waiting'
    return 'withheld' if status['voteWithheld'] else 'whole'


@pytest.mark.slow
def case_wiped_parts(test):
    """Any of the files of a node, in every combination, beside a member that has missed what was
    acknowledged."""
    cluster = test.cluster(3).form()
    cluster.wait_level()  # until then, the founder without its log knows only itself
    record = Record(test)
    for count in range(1, len(PARTS) + 1):
        for parts in itertools.combinations(PARTS, count):
            late, victim = cluster.followers()
            witness = next(node for node in cluster.nodes if node not in (late, victim))
            late.kill()
            record.add(1, f'{victim.client},{witness.client}')
            witness.kill()
            victim.kill()
            copy = test.path('copy')
            copy_directory(victim.data, copy)
            _lose(victim, parts)
            victim.start(wait=False)
            late.start()
            outcome = wait_until('the node to have made up its mind', lambda: _outcome(victim))
            allowed = ('refused' if 'identity.json' in parts else 'withheld' if 'log' in parts
                       else 'whole')
            if parts == PARTS:
                allowed = 'waiting'
            test.check(f'without {", ".join(parts)} it is {outcome}', outcome == allowed, allowed)
            if outcome != 'whole':  # it has promised nothing since
                victim.kill()
                shutil.rmtree(victim.data)
                copy_directory(copy, victim.data)
                victim.start()
            shutil.rmtree(copy)
            witness.start()
            cluster.wait_level()
            record.check(', '.join(parts))


def case_only_member(test):
    """Who is alone can be filled by nobody: it says so instead of beginning anew."""
    cluster = test.cluster(1).form()
    node = cluster.nodes[0]
    record = Record(test)
    record.add(2)
    node.kill()
    copy = test.path('copy')
    copy_directory(node.data, copy)
    for parts in (('log',), ('log', 'store'), ('log', 'store', 'begun')):
        _lose(node, parts)
        for start in range(2):
            node.start(wait=False)
            code = node.wait()
            test.check(f'start {start} without {", ".join(parts)} is refused',
                       code == 1 and 'no other node' in node.said(), node.said())
        shutil.rmtree(node.data)
        copy_directory(copy, node.data)
    node.start()
    cluster.leader()
    record.check('with its directory back')


def case_log_lost_while_the_store_lists_one_voter(test):
    """A node that has just joined is not the only voter, although its store lists only one."""
    cluster = test.cluster(3).start()
    founder, joined, last = cluster.nodes
    test.pawl_ok('cluster', 'init', '--voters', 3, at=founder)
    test.pawl_ok('cluster', 'join', founder.token(), at=joined)
    cluster.wait_level([founder, joined])
    joined.kill()
    _lose(joined, ['log'])
    joined.start()
    test.pawl_ok('cluster', 'join', founder.token(), at=last)
    wait_until('all to vote', lambda: founder.status()['formed'])
    cluster.wait_level()


def case_founder(test):
    """Of the node that began the cluster, and was its only member then, a copy of identity.json is
    enough too, from whichever day."""
    cluster = test.cluster(3)
    founder = cluster.nodes[0]
    cluster.start()
    test.pawl_ok('cluster', 'init', '--voters', 3, at=founder)
    shutil.copy(founder.path('identity.json'), test.path('first.json'))
    cluster.init()
    cluster.wait_level()
    shutil.copy(founder.path('identity.json'), test.path('later.json'))
    record = Record(test)
    for copy in ('first.json', 'later.json'):
        record.add(2)
        founder.kill()
        shutil.rmtree(founder.data)
        os.makedirs(founder.data, 0o700)
        shutil.copy(test.path(copy), founder.path('identity.json'))
        founder.start()
        cluster.wait_level()
        other = cluster.nodes[1]
        other.kill()
        record.add(1)
        other.start()
        record.check(f'and with {copy} alone it is filled, and counts')


def _replace(node, copy):
    shutil.rmtree(node.data)
    copy_directory(copy, node.data)


@pytest.mark.slow
def case_older_copies(test):
    """Two of three get yesterday's data back and go on from there: the third has what they lack,
    stops, says so and keeps it."""
    cluster = test.cluster(3).form()
    record = Record(test)
    record.add(2)
    cluster.wait_level()
    keeper, others = cluster.nodes[0], cluster.nodes[1:]
    for node in cluster.nodes:
        node.stop()
    for node in others:
        copy_directory(node.data, test.path(f'old-{node.name}'))
    cluster.start()
    record.add(6)
    cluster.wait_level()
    term = keeper.status()['term']
    for node in cluster.nodes:
        node.kill()
    for node in others:
        copy_directory(node.data, test.path(f'new-{node.name}'))
        _replace(node, test.path(f'old-{node.name}'))
        node.start()
    known = ','.join(node.client for node in others)

    def has_reached_the_term():
        """Else the third deposes their leader, and chance decides who leads and who stops."""
        if cluster.leader(others).status()['term'] >= term:
            return True
        test.pawl('cluster', 'transfer', nodes=known)
        return False

    wait_until('the two to be in the term of the third', has_reached_the_term)
    leader = cluster.leader(others)
    test.pawl_ok('wf', 'start', 'hold', '--id', 'since', namespace='shop', nodes=known)
    keeper.start()
    status = wait_until('the node that has more to stop',
                        lambda: keeper.status()['role'] == 'stopped' and keeper.status())
    test.check('its status names the leader that lacks something',
               f'node {leader.status()["node"]} is the leader' in status['stoppedBecause'], status)
    test.check_soon('its log says so',
                    lambda: 'this node has stopped; its data is preserved' in keeper.said())
    keeper.kill()
    keeper.start()
    again = wait_until('the status', keeper.status)
    test.check('a restart does not forget it',
               again['role'] == 'stopped' and again['lastIndex'] == status['lastIndex'], again)
    others[0].kill()
    alone = test.pawl('--timeout', '3s', 'wf', 'ls', nodes=f'{keeper.client},{others[1].client}')
    test.check('it makes no quorum', alone.code == 5, alone)
    others[1].kill()
    for node in others:
        _replace(node, test.path(f'new-{node.name}'))
        node.start()
    keeper.stop()
    os.remove(keeper.path('stopped'))
    keeper.start()
    cluster.wait_level()
    record.check('with the right data back')
