"""What large values cost a node, and whether every copy of the store has their chunks."""
import base64
import pathlib
import random
import re
import threading

import pytest
from cluster import SHIPPED, Node, wait_until
from contract import Api
from gateway import Gateway
from large import definition, digest, rows

PASS = definition('pass', {'keep': {'set': '${ . }'}})


def open_shop(test):
    api = Api(Gateway(test).start())
    api.deploy(PASS)
    return api


def own_bytes(node):
    status = pathlib.Path(f'/proc/{node.pid}/status').read_text()
    return int(re.search(r'RssAnon:\s+(\d+)', status)[1]) * 1024


@pytest.mark.slow
@pytest.mark.unsanitized
def test_a_stream_takes_little_memory_and_causes_no_election(test):
    cluster = test.cluster(3, **SHIPPED).form()
    api = open_shop(test)
    term = cluster.leader().status()['term']
    idle = {node: own_bytes(node) for node in cluster.nodes}
    grown, is_over = dict.fromkeys(idle, 0), threading.Event()

    def watch():
        while not is_over.wait(0.02):
            for node in idle:
                grown[node] = max(grown[node], own_bytes(node) - idle[node])
    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        for number in range(8):
            text = base64.b64encode(random.Random(number).randbytes(37_500_000)).decode()
            api.start('pass', f'run-{number}', {'text': text})
        assert api.getWorkflowResult(workflowId='run-7')['output'] == {'text': text}
        cluster.wait_level()
    finally:
        is_over.set()
        watcher.join()

    test.note(f'the nodes grew by {[size // 10**6 for size in grown.values()]} MB')
    assert cluster.leader().status()['term'] == term
    assert max(grown.values()) <= 128e6


def assert_restores(test, node, value):
    result = test.pawl_ok('-o', 'json', 'wf', 'result', 'a', at=node, namespace='shop').json
    assert digest(result) == digest(value)


def test_a_standby_gets_the_chunks_from_a_snapshot_and_from_the_log(test):
    cluster = test.cluster(2)
    far = cluster.nodes.pop()
    near, = cluster.form().nodes
    api, value = open_shop(test), {'early': rows(2, seed=1), 'late': rows(2, seed=2)}
    api.start('pass', 'early', {'early': value['early']})
    cluster.compact_logs(lambda: api.start('pass', 'small'))

    test.pawl_ok('cluster', 'join', near.token(), at=far.start())
    test.pawl_ok('cluster', 'standby', far.name)
    api.start('pass', 'a', value)  # uploads only the second member
    status = near.status()
    wait_until('the standby to catch up',
               lambda: far.status()['commitIndex'] >= status['commitIndex'])

    far.flush()
    near.kill()
    far.kill()
    test.pawl_ok('offline', 'recover', '--resume', '--data', far.data, '--abandon',
                 status['cluster'])
    assert_restores(test, far.start(), value)


def test_a_backup_has_the_chunks(test):
    old, = test.cluster(1).form().nodes
    value, path = {'rows': rows(3)}, test.path('backup.pawl')
    open_shop(test).start('pass', 'a', value)
    test.pawl_ok('backup', 'create', path)
    test.pawl_ok('backup', 'verify', path, '--boot')
    old.kill()

    ports = (int(address.split(':')[1]) for address in (old.peer, old.client))
    node = Node(test, 'new', test.path('new'), *ports)
    test.pawl_ok('backup', 'restore', '--resume', path, *node.words()[1:])
    assert_restores(test, node.start(), value)
