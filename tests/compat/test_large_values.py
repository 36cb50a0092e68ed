"""Large values beside the nodes and the workers of release 0.8.0, which do not know them."""
import json

import pytest
from cluster import wait_until
from large import definition, digest, rows
from releases import LAST

pytestmark = pytest.mark.skipif(LAST.name != '0.8.0', reason='later releases have large values')

VALUE = {'rows': rows(2)}
COPY = definition('copy', {'copy': {'call': 'copy', 'with': {'rows': '${ .rows }'}}})


def start(test, workflow, value):
    return test.pawl('wf', 'start', 'copy', '--id', workflow, '-i', '-', stdin=json.dumps(value),
                     namespace='shop')


def serve(test, name):
    return test.spawn(name, test.words('run', '--type', 'copy', '--', 'cat', namespace='shop'))


def result_of(test, workflow):
    return test.pawl_ok('-o', 'json', 'wf', 'result', workflow, namespace='shop').json


def test_one_released_node_keeps_large_values_out(test, today):
    LAST.programs().use(test)
    cluster = test.cluster(3).form()
    today.use(test)
    test.pawl_ok('def', 'deploy', '-', stdin=COPY)
    *upgraded, old = cluster.nodes

    def upgrade(node):
        node.stop()
        node.pawld = today.pawld
        node.start()
        cluster.wait_level()

    for node in upgraded:
        upgrade(node)
    for leader in (old, upgraded[0]):
        if cluster.leader() is not leader:
            test.pawl_ok('cluster', 'transfer', leader.name)
        rejected = start(test, 'large', VALUE)
        assert 'PAWL_VERSION' in rejected.err and 'upgrade all nodes first' in rejected.err
        assert test.pawl('wf', 'show', 'large', namespace='shop').code == 3
        assert start(test, f'small-{leader.name}', {'rows': []}).code == 0
        cluster.wait_level()

    upgrade(old)
    wait_until('the cluster version to rise', lambda: start(test, 'large', VALUE).code == 0)
    test.pawl_ok('cluster', 'transfer', old.name)
    serve(test, 'worker')
    assert digest(result_of(test, 'large')) == digest(VALUE)


def test_a_released_program_gets_only_small_values(test, today):
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', '-', stdin=COPY)
    assert [start(test, 'large', VALUE).code, start(test, 'small', {'rows': [1]}).code] == [0, 0]

    LAST.programs().use(test)
    serve(test, 'released')
    today.use(test)
    assert result_of(test, 'small') == {'rows': [1]}
    why = test.pawl_ok('-o', 'json', 'wf', 'why', 'large', namespace='shop').json
    assert why['waits'][0]['reason'] == 'workers-too-old'

    serve(test, 'current')
    assert digest(result_of(test, 'large')) == digest(VALUE)

    LAST.programs().use(test)
    for command in ('result', 'show', 'history'):
        rejected = test.pawl('--timeout', '20s', 'wf', command, 'large', namespace='shop')
        assert 'PAWL_VERSION' in rejected.err and 'upgrade it' in rejected.err
    assert result_of(test, 'small') == {'rows': [1]}
