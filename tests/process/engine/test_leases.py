"""A worker keeps its steps for one lease, whatever happens to connections and leaders."""
import re
import time
from pathlib import Path

import pytest
from cluster import SHIPPED, SUPPORT, free_ports, wait_until
from network import CUT, TEST, machines
from relay import Relay

OUTAGE_S = 3
EXPIRY = "a worker's lease has expired"
# Notes its start, waits for a file with the name of its workflow, and returns its attempt.
SCRIPT = """cd "$0"; touch $PAWL_WORKFLOW_ID.started
until [ -e $PAWL_WORKFLOW_ID.go ]; do kill -0 $PPID || exit; sleep 0.1; done; echo $PAWL_ATTEMPT"""


def relayed_node(test, lease):
    cluster = test.cluster(1, worker_lease=lease, **SHIPPED)
    [node] = cluster.nodes
    relay = Relay(free_ports(1)[0], node.client)
    test.defer(relay.close)
    node.listen, node.client = [node.peer, node.client], relay.address
    cluster.form()
    return node, relay


def serve(test, name):
    return test.spawn(name, test.words('run', '--type', 'payment.charge', '--concurrency', 4,
                                       '--grace', '1ms', '--', 'sh', '-c', SCRIPT, test.directory,
                                       namespace='shop'))


def hold(test, definition, *workflows):
    test.pawl_ok('def', 'deploy', Path(SUPPORT, f'{definition}.yaml'))
    for workflow in workflows:
        test.pawl_ok('wf', 'start', definition, '--id', workflow, namespace='shop')
        wait_until('the step to start', Path(test.path(f'{workflow}.started')).exists)


def finish(test, workflow):
    test.write(f'{workflow}.go', '')
    return test.pawl_ok('-o', 'json', 'wf', 'result', workflow, namespace='shop').json


def case_closed_connections_cost_no_step(test):
    node, relay = relayed_node(test, '10m')
    worker = serve(test, 'worker')
    hold(test, 'hold', 'running', 'finished')
    hold(test, 'once', 'once')

    with relay.interrupted():
        test.write('finished.go', '')
        time.sleep(OUTAGE_S)

    assert [finish(test, name) for name in ('running', 'finished', 'once')] == [1, 1, 1]
    assert EXPIRY not in node.log()
    assert 'lost the lease' not in worker.log()


def case_a_new_leader_waits_for_a_paused_worker(test):
    cluster = test.cluster(3, worker_lease='10m', **SHIPPED).form()
    worker = serve(test, 'worker')
    hold(test, 'hold', 'running')
    hold(test, 'once', 'once')

    worker.pause()
    cluster.leader().kill()
    cluster.leader()
    time.sleep(OUTAGE_S)
    worker.resume()

    assert [finish(test, name) for name in ('running', 'once')] == [1, 1]


def case_a_worker_that_stops_does_not_wait_for_its_lease(test):
    [node] = test.cluster(1, worker_lease='10m').form().nodes
    first = serve(test, 'first')
    hold(test, 'hold', 'running')

    first.terminate()
    first.wait()
    serve(test, 'second')

    assert finish(test, 'running') == 1
    assert EXPIRY not in node.log()


def case_a_lost_lease_is_logged_on_both_sides(test):
    node, relay = relayed_node(test, '5s')
    worker = serve(test, 'worker')
    hold(test, 'hold', 'running', 'finished')

    with relay.interrupted():
        test.write('finished.go', '')
        wait_until('the expiry', lambda: re.search(f'{EXPIRY}.* pid={worker.pid} steps=2 ',
                                                   node.log()))

    line = r'lost the lease on the step payment.charge of the workflow (\w+) after \d+ s'
    wait_until('both losses', lambda: len(set(re.findall(line, worker.log()))) == 2)
    assert all(finish(test, name) > 1 for name in ('running', 'finished'))


@pytest.mark.slow
def case_the_shortest_lease_survives_a_cut_between_worker_and_leader(test):
    if not test.is_isolated:
        pytest.skip('needs the permission to create namespaces')
    network, cluster = machines(test, 3, worker_lease='5s', election_timeout='2s')
    cluster.form()
    serve(test, 'worker')
    hold(test, 'once', 'once')

    leader = cluster.leader()
    network.set_both(CUT, [TEST], [leader.host])
    time.sleep(7)

    assert finish(test, 'once') == 1
    assert EXPIRY not in leader.log()
