"""The timing settings of pawld take effect. Only lower bounds are asserted, which hold on a machine
of any speed, and which the default values would violate."""
import os
import time

import pytest

from cluster import SUPPORT, wait_until

HOLD = os.path.join(SUPPORT, 'hold.yaml')


@pytest.mark.quick
def case_contradicting_settings_are_rejected(test):
    config = test.write('pawld.yaml', f'data: {test.path("data")}\nelection-timeout: 8s\n')
    rejected = test.spawn('rejected', [test.pawld, '--config', config, '--check-config'])
    assert rejected.wait() == 2
    assert 'set worker-lease to at least 16000ms' in rejected.log()
    accepted = test.spawn('accepted', [test.pawld, '--config', config, '--check-config',
                                       '--worker-lease', '1m'])
    assert accepted.wait() == 0
    assert 'worker-lease: "60000ms"' in accepted.log()


def case_an_empty_node_listens_for_members_before_it_creates_a_cluster(test):
    """Otherwise a wiped member would create one before its peers have dialled it."""
    begin = time.monotonic()
    test.pawl_ok('cluster', 'init', at=test.cluster(1).start().nodes[0])
    assert time.monotonic() - begin >= 0.4


def case_election_timeout(test):
    cluster = test.cluster(3, election_timeout='4s', heartbeat_interval='20ms').form()
    leader, followers = cluster.leader(), cluster.followers()
    begin = time.monotonic()
    test.pawl_ok('def', 'deploy', HOLD)
    cluster.wait_level()  # every follower has heard from the leader since `begin`
    leader.pause()
    cluster.leader(followers)
    assert time.monotonic() - begin >= 3.9


def case_flush_interval(test):
    node = test.cluster(1, flush_interval='2s').form().nodes[0]
    test.pawl_ok('def', 'deploy', HOLD)

    def time_before_a_clean_status():
        now, status = time.monotonic(), node.status()
        return status['flushedIndex'] == status['lastIndex'] and now
    begin = wait_until('the first flush', time_before_a_clean_status)
    test.pawl_ok('wf', 'start', 'hold', namespace='shop')
    committed = node.status()['commitIndex']
    wait_until('the flush', lambda: node.status()['flushedIndex'] >= committed)
    assert time.monotonic() - begin >= 1.5


@pytest.mark.slow
def case_worker_lease(test):
    test.cluster(1, worker_lease='14s').form()
    test.pawl_ok('def', 'deploy', HOLD)
    test.pawl_ok('wf', 'start', 'hold', '--id', 'one', namespace='shop')
    serve, begun = ('run', '--type', 'payment.charge', '--'), test.path('begun')
    begin = time.monotonic()
    script = f'touch {begun}; while kill -0 $PPID; do sleep 0.2; done'
    silent = test.spawn('silent', test.words(*serve, 'sh', '-c', script, namespace='shop'))
    wait_until('the step to start', lambda: os.path.exists(begun))
    silent.pause()
    test.spawn('healthy', test.words(*serve, 'echo', '2', namespace='shop'))
    assert test.pawl_ok('--timeout', '50s', 'wf', 'result', 'one', namespace='shop').json == 2
    assert time.monotonic() - begin >= 14
