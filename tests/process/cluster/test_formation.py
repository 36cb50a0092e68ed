"""Clusters that form and repair themselves from the files of `pawl cluster prepare`."""
import json
import os
import pathlib
import shutil
import uuid

import pytest

from cluster import DEADLINE_S, SUPPORT, wait_until
from stranger import HELLO, WELCOME, Stranger

HOLD = os.path.join(SUPPORT, 'hold.yaml')
SILENT = 'msg="waiting for an initial member to answer" member="{}"'
EMPTY = 'msg="an initial member has no cluster yet" member="{}"'
MEMBER = 'msg="waiting to join the existing cluster" member="{}"'


def _prepare(test, cluster, *more):
    members = [f'{node.name}={node.client}' for node in cluster.nodes]
    test.pawl_ok('cluster', 'prepare', *members, '--out', test.path('secrets'), *more)
    test.environment['PAWL_CONNECTION'] = test.path('secrets', 'admin.pawl')
    for node in cluster.nodes:
        node.more = ['--formation', test.path('secrets', 'formation.json')]
    return cluster


def _wait_formed(cluster):
    """Returns the cluster's ID, once exactly the running nodes are its voters."""
    def look():
        states = [node.status() for node in cluster.nodes]
        voters = sorted((state.get('node', 0), 'voter') for state in states)
        return all(state.get('formed') and not state['voteWithheld'] and voters == sorted(
            (member['node'], member['role']) for member in state['members'])
            for state in states) and states
    ids = {state['cluster'] for state in wait_until('all nodes to vote', look, deadline_s=120)}
    assert len(ids) == 1
    return ids.pop()


def _wait_said(node, line):
    wait_until(f'{node.name} to log {line}', lambda: line in node.said())


def _wait_status(node, text):
    wait_until(f'{node.name} to wait for {text}', lambda: text in node.status()['waitingFor'])


def _wipe(*nodes):
    for node in nodes:
        node.kill()
    for node in nodes:
        shutil.rmtree(node.data)


def _start_workflow(test, workflow, **where):
    test.pawl_ok('def', 'deploy', HOLD, **where)
    test.pawl_ok('wf', 'start', 'hold', '--id', workflow, namespace='shop', **where)


def _has_workflow(test, workflow, **where):
    return test.pawl('wf', 'show', workflow, namespace='shop', **where).code == 0


def _problems(test):
    return test.pawl('-o', 'json', 'cluster', 'status').json['problems']


def _credentials(test):
    listed = test.pawl_ok('-o', 'json', 'auth', 'ls').json['credentials']
    return {credential['name']: credential['kind'] for credential in listed}


@pytest.mark.quick
def case_one_node_installs_its_credentials_once(test):
    cluster = _prepare(test, test.cluster(1), '--credential', 'stats=*/read',
                       '--credential', 'till=shop/start,shop/serve:*').start()
    node = cluster.nodes[0]
    first = _wait_formed(cluster)
    assert _credentials(test) == {'admin': 'user', 'stats': 'service', 'till': 'worker',
                                  'formation': 'join-token'}
    records = test.pawl_ok('-o', 'json', 'audit').json['records']
    assert [(record['operation'], record['detail']) for record in records
            ] == [('token-created', 'formation'),
                  *(('credential-created', name) for name in ('till', 'stats', 'admin'))]
    till = ['--connection', test.path('secrets', 'till.pawl')]
    test.pawl_ok('def', 'deploy', HOLD)
    test.pawl_ok(*till, 'wf', 'start', 'hold', '--id', 'one')  # in its own namespace
    assert test.pawl(*till, 'wf', 'ls').code == 6

    test.pawl_ok('auth', 'delete', 'till')
    node.kill()
    node.start()
    assert _wait_formed(cluster) == first
    assert _has_workflow(test, 'one')
    assert 'till' not in _credentials(test)

    worker = test.spawn('worker', test.words('run', '--type', 'any', '--', 'true'))
    wait_until('the worker', lambda: test.pawl_ok('-o', 'json', 'worker', 'ls').json['workers'])
    _wipe(node)
    node.start()
    assert _wait_formed(cluster) != first
    assert not _has_workflow(test, 'one')
    with Stranger(node.socket, DEADLINE_S) as client:  # as the worker greets the new cluster
        client.send(HELLO, {1: 1, 2: 1, 3: uuid.UUID(first).bytes, 4: client.session})
        assert 'the node belongs to another cluster' in client.read_until(WELCOME).values()
    assert worker.is_running()
    assert not test.pawl_ok('-o', 'json', 'worker', 'ls').json['workers']


@pytest.mark.parametrize('order', ['123', '321', '213'])
def case_the_last_member_is_awaited(test, order):
    cluster = _prepare(test, test.cluster(3))
    first, second, last = (cluster.nodes[int(digit) - 1] for digit in order)
    first.start()
    _wait_said(first, SILENT.format(second.name))
    second.start()
    for node, other in ((first, second), (second, first)):
        _wait_said(node, EMPTY.format(other.name))
        _wait_said(node, SILENT.format(last.name))
        _wait_status(node, f'every initial member to answer; {last.name}: ')
    assert test.pawl('cluster', 'init', at=first).code == 4
    early = [test.spawn(f'early-{number}', test.words('--timeout', f'{DEADLINE_S}s', *words))
             for number, words in enumerate(3 * [('auth', 'whoami'), ('node', 'status')])]
    last.start()
    _wait_formed(cluster)
    assert [client.wait() for client in early] == [0] * len(early)
    _start_workflow(test, 'one')


def case_a_kill_at_each_moment(test):
    """Each node dies once at each of its failpoints, and is restarted."""
    cluster = _prepare(test, test.cluster(3))
    founder = cluster.nodes[0]
    moments = ['membership-decided', 'membership-written', 'log-opened']
    armed = {node: ['join-begun', *moments] for node in cluster.nodes}
    for node in cluster.nodes:
        if node is not founder:
            armed[node].insert(1, 'founding-confirmed')
        node.failpoints.exit_at(armed[node][0])
        node.start(wait=False)

    def restart_the_dead():
        for node, names in armed.items():
            if names and not node.is_running():
                node.wait_exit_at(names.pop(0))
                if names:
                    node.failpoints.exit_at(names[0])
                node.start(wait=False)
        return not any(armed.values())
    wait_until('every failpoint to be reached', restart_the_dead, deadline_s=120)
    _wait_formed(cluster)
    assert set(_credentials(test)) == {'admin', 'formation'}


def case_a_founder_that_is_wiped_before_anyone_joins_founds_again(test):
    cluster = _prepare(test, test.cluster(3))
    founder = cluster.nodes[0]
    founder.failpoints.exit_at('membership-started')
    for node in cluster.nodes:
        node.start(wait=False)
    founder.wait_exit_at('membership-started')
    abandoned = json.loads(pathlib.Path(founder.path('identity.json')).read_text())['cluster']
    _wipe(founder)
    founder.start()
    assert _wait_formed(cluster) != abandoned


@pytest.mark.slow
def case_the_wiped_founder_replaces_itself(test):
    cluster = _prepare(test, test.cluster(3)).start()
    founded = _wait_formed(cluster)
    _start_workflow(test, 'kept')
    node = cluster.nodes[0]
    _wipe(node)
    node.start()
    _wait_said(node, 'msg="waiting to join the existing cluster"')
    _start_workflow(test, 'meanwhile')  # the waiting node is the first address of the connection
    assert _wait_formed(cluster) == founded
    assert node.status()['node'] == 4
    cluster.nodes[1].kill()
    assert _has_workflow(test, 'kept') and _has_workflow(test, 'meanwhile')


def case_two_wiped_nodes_wait_for_the_third(test):
    cluster = _prepare(test, test.cluster(3)).start()
    founded = _wait_formed(cluster)
    _start_workflow(test, 'kept')
    cluster.wait_level()
    founder, second, survivor = cluster.nodes
    survivor.kill()
    _wipe(founder, second)
    founder.start()
    second.start()
    for _ in range(4):  # twice the confirmations that a founding needs
        second.failpoints.pause_at('founding-confirmed')
        wait_until('a confirmation', lambda: second.failpoints.is_reached('founding-confirmed'))
        second.failpoints.resume('founding-confirmed')
    _wait_said(founder, SILENT.format(survivor.name))
    assert [node.status()['role'] for node in (founder, second)] == ['waiting'] * 2

    survivor.start()
    for node in (founder, second):
        _wait_said(node, MEMBER.format(survivor.name))
        _wait_status(node, f'{survivor.name}: no leader')

    for node in cluster.nodes:
        node.stop()
    test.pawl_ok('offline', 'recover', '--resume', '--data', survivor.data, '--abandon', founded)
    cluster.start()
    wait_until('all nodes to join', lambda: len(survivor.status().get('members', ())) == 3)
    assert any(problem.startswith('1 of 3 intended voters') for problem in _problems(test))
    test.pawl_ok('cluster', 'voters', 3)
    _wait_formed(cluster)
    wait_until('no problem to remain', lambda: not _problems(test))
    assert _has_workflow(test, 'kept')


def _prepare_first(test, cluster, count):
    """Returns the initial members and the others. Only the former have the formation file."""
    initial, added = cluster.nodes[:count], cluster.nodes[count:]
    cluster.nodes = initial
    _prepare(test, cluster).start()
    _wait_formed(cluster)
    return initial, added


def _change_formation(test, nodes):
    test.pawl_ok('cluster', 'prepare', *(f'{node.name}={node.client}' for node in nodes),
                 '--from', test.path('secrets', 'formation.json'), '--out', test.path('changed'))
    return ['--formation', test.path('changed', 'formation.json')]


def case_a_grown_cluster_is_not_founded_again(test):
    cluster = test.cluster(3)
    (founder,), added = _prepare_first(test, cluster, 1)
    founded, original = founder.status()['cluster'], founder.more
    cluster.nodes = [founder, *added]
    changed = _change_formation(test, cluster.nodes)
    for node in cluster.nodes:
        node.more = changed
    added[0].start()
    _wait_status(added[0], 'this token is not valid')  # the leader still has the original file
    founder.stop()
    founder.start()
    added[1].start()
    wait_until('all nodes to join', lambda: len(founder.status().get('members', ())) == 3)
    assert any(problem.startswith('1 of 3 intended voters') for problem in _problems(test))
    test.pawl_ok('cluster', 'voters', 3)
    assert _wait_formed(cluster) == founded

    _wipe(founder)
    founder.more = original
    founder.start()
    wait_until('the claim', lambda: os.path.exists(founder.path('claimed')))
    _wipe(*added)
    founder.kill()
    founder.start()
    _wait_status(founder, 'delete the file claimed')

    founder.kill()
    os.remove(founder.path('claimed'))
    founder.more = changed
    cluster.start()
    _wait_status(founder, 'founds no cluster')
    founder.kill()
    founder.more = original
    founder.start()
    wait_until('a new cluster', lambda: founder.status().get('cluster', founded) != founded)


def case_a_moved_cluster_is_not_founded_again(test):
    """The new members have no formation file, and the old one is emptied after its removal."""
    cluster = test.cluster(4)
    (founder,), added = _prepare_first(test, cluster, 1)
    for node in added:
        node.more = ['--join', founder.token()]
        node.start()
    wait_until('all nodes to join', lambda: len(founder.status()['members']) == 4)
    test.pawl_ok('cluster', 'voters', 3)
    wait_until('the removal', lambda: test.pawl(
        'cluster', 'remove', founder.name, nodes=','.join(node.client for node in added)).code == 0)
    cluster.nodes = added
    _wait_formed(cluster)
    _wipe(founder)
    founder.start()
    _wait_status(founder, 'a running cluster has called this node')

    _wipe(founder)  # another formation may use the address
    test.pawl_ok('cluster', 'prepare', f'{founder.name}={founder.client}', '--out',
                 test.path('other'))
    founder.more = ['--formation', test.path('other', 'formation.json')]
    founder.start()
    wait_until('its own cluster', lambda: founder.status()['role'] == 'leader')


def case_a_node_of_another_cluster_only_delays_a_founding(test):
    cluster = test.cluster(2)
    stranger, reused = cluster.nodes
    cluster.start()
    test.pawl_ok('cluster', 'init', '--voters', '1', at=stranger)
    test.pawl_ok('cluster', 'join', stranger.token(), at=reused)
    _wipe(reused)
    cluster.nodes = [reused]
    _prepare(test, cluster).start()
    _wait_status(reused, 'to stop dialling its peer port')
    stranger.kill()
    assert not os.path.exists(reused.path('claimed'))
    _wait_formed(cluster)


def _resolve(test, addresses):
    """Rewrites the file in place, because the nodes have it mounted."""
    test.write('hosts', ''.join(f'{address} {node.name}.pawl.test\n'
                                for node, address in addresses.items()))


def _place(cluster, subnet):
    for number, node in enumerate(cluster.nodes, 1):
        node.listen = (f'127.0.{subnet}.{number}:4771', f'127.0.{subnet}.{number}:4770')
    return {node: node.listen[0].split(':')[0] for node in cluster.nodes}


def case_names_appear_late_and_change(test):
    if not test.is_isolated:
        pytest.skip('needs the permission to create namespaces')
    cluster = test.cluster(3)
    founder, second, third = cluster.nodes
    for node in cluster.nodes:
        node.peer, node.client = f'{node.name}.pawl.test:4771', f'{node.name}.pawl.test:4770'
        node.within = ['unshare', '--mount', 'sh', '-c',
                       'mount --bind "$0" /etc/hosts && exec "$@"', test.path('hosts')]
    addresses = _place(cluster, 1)
    _resolve(test, {})
    _prepare(test, cluster).start()
    _wait_said(founder, SILENT.format(third.name))
    _resolve(test, {**addresses, third: addresses[second]})
    _wait_said(founder, f'the address leads to {second.name}')
    assert founder.status()['role'] == 'waiting'
    _resolve(test, addresses)
    founded = _wait_formed(cluster)
    _start_workflow(test, 'kept', at=cluster.leader())

    for subnet, advertises_names in ((2, True), (3, False)):
        for node in cluster.nodes:
            node.kill()
        addresses = _place(cluster, subnet)
        for node in cluster.nodes:
            if not advertises_names:
                node.peer, node.client = node.listen
        cluster.start()
        _resolve(test, addresses)
        assert _wait_formed(cluster) == founded
        assert _has_workflow(test, 'kept', at=cluster.leader())
