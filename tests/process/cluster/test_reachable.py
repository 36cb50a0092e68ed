"""The cluster stays reachable: contexts, draining, and waits that time out."""
import os

from cluster import STALL_S, SUPPORT, wait_until


def _use_contexts(test):
    del test.environment['PAWL_CONNECTION']


def case_the_administrator_survives_the_first_node_without_prior_use(test):
    cluster = test.cluster(3).form()  # through sockets only
    _use_contexts(test)
    cluster.nodes[0].kill()
    assert test.pawl_ok('-o', 'json', 'auth', 'whoami').json['name'] == 'administrator'
    test.pawl_ok('cluster', 'status')


def case_a_context_remembers_the_members_that_it_has_seen(test):
    cluster = test.cluster(3).form()
    first = cluster.nodes[0]
    with open(test.environment['PAWL_CONNECTION']) as file:
        line = file.read().replace(cluster.addresses, first.client)
    _use_contexts(test)
    test.pawl_ok('context', 'add', 'remote', '-', stdin=line)
    test.pawl_ok('--context', 'remote', 'auth', 'whoami')
    first.kill()
    test.pawl_ok('--context', 'remote', 'auth', 'whoami')

    named = test.pawl_expiring('--context', 'remote', 'node', 'status', nodes=first.client)
    assert 'PAWL_NO_LEADER' in named.err, '--nodes has no fallback'
    test.pawl_ok('context', 'rm', 'remote')
    assert not [name for name in os.listdir(test.path('config', 'pawl', 'contexts'))
                if 'remote' in name]


def case_a_restarted_leader_can_be_drained(test):
    cluster = test.cluster(3).form()
    cluster.wait_level()
    for node in cluster.nodes:
        node.kill()
    leader = cluster.start().leader()
    cluster.wait_level()
    assert test.pawl_ok('-o', 'json', 'node', 'drain', leader.name).json['drained']


def case_a_result_that_timed_out_leaves_the_node(test):
    node = test.cluster(1, worker_lease='10m').form().nodes[0]  # the session must not expire
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    test.pawl_ok('wf', 'start', 'hold', '--id', 'one', namespace='shop')
    waiter = test.spawn('waiter', test.words('--timeout', f'{2 * STALL_S}s', 'wf', 'result', 'one',
                                             namespace='shop'))
    wait_until('the result to wait', lambda: node.status()['resultsWaiting'] == 1)
    waiter.pause()  # keeps its connection open
    wait_until('the node to drop it', lambda: node.status()['resultsWaiting'] == 0)
    waiter.resume()
    assert waiter.wait() != 0
    assert 'PAWL_TIMEOUT' in waiter.log()
