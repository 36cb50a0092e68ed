"""What large values cost a node, and whether every copy of the store has their chunks."""
import base64
import json
import os
import pathlib
import random
import re
import threading

import pytest
from cluster import SHIPPED, Node, wait_until
from contract import Api
from gateway import Gateway
from large import MIB, definition, digest, rows
from small_disk import free_bytes, mount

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


def restore(test, old, path):
    test.pawl_ok('backup', 'verify', path, '--boot')
    old.kill()
    ports = (int(address.split(':')[1]) for address in (old.peer, old.client))
    node = Node(test, 'new', test.path('new'), *ports)
    test.pawl_ok('backup', 'restore', '--resume', path, *node.words()[1:])
    return node.start()


def test_a_backup_has_the_chunks(test):
    old, = test.cluster(1).form().nodes
    value, path = {'rows': rows(3)}, test.path('backup.pawl')
    open_shop(test).start('pass', 'a', value)
    test.pawl_ok('backup', 'create', path)
    assert_restores(test, restore(test, old, path), value)


def start_words(test, workflow, value):
    path = test.write(f'{workflow}.json', json.dumps(value))
    return 'wf', 'start', 'pass', '--id', workflow, '-i', f'@{path}', '-n', 'shop'


def test_an_upload_continues_after_the_restore_of_a_backup_from_its_middle(test):
    old, = test.cluster(1).form().nodes
    test.pawl_ok('def', 'deploy', '-', stdin=PASS)
    value, path = {'rows': rows(3)}, test.path('backup.pawl')
    words = start_words(test, 'a', value)
    test.failpoints.pause_at('chunk-uploaded')
    uploader = test.spawn('uploader', test.words(*words))
    wait_until('the first chunk', lambda: test.failpoints.is_reached('chunk-uploaded'))
    test.pawl_ok('backup', 'create', path)
    uploader.kill()
    assert MIB / 5 < os.path.getsize(path) < MIB / 2

    node = restore(test, old, path)
    assert test.pawl('wf', 'show', 'a', at=node, namespace='shop').code == 3
    test.pawl_ok(*words, at=node)
    assert_restores(test, node, value)


def test_no_chunk_outlives_the_deletion_of_its_last_run(test):
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', '-', stdin=PASS)
    value, path = {'rows': rows(3)}, pathlib.Path(test.path('backup.pawl'))
    for workflow in 'ab':
        test.pawl_ok(*start_words(test, workflow, value))

    def backup_bytes():
        path.unlink(missing_ok=True)
        test.pawl_ok('backup', 'create', path)
        return path.stat().st_size

    test.pawl_ok('wf', 'delete', 'b', namespace='shop')
    assert MIB < backup_bytes() < 2 * MIB
    assert_restores(test, None, value)
    test.pawl_ok('wf', 'delete', 'a', namespace='shop')
    wait_until('the chunks to be deleted', lambda: backup_bytes() < 50_000)


@pytest.mark.parametrize('short', ['leader', 'follower'])
def test_a_nearly_full_disk_rejects_a_start_and_delays_a_result(test, short):
    directory = pathlib.Path(test.path('small'))
    directory.mkdir()
    try:
        test.defer(mount(str(directory), 1024 * MIB))
    except PermissionError as error:
        pytest.skip(f'cannot mount a small file system: {error}')
    cluster = test.cluster(1 if short == 'leader' else 3, worker_lease='10m')
    node = cluster.nodes[-1]
    node.data = str(directory / 'data')
    if cluster.form().leader() is node and short == 'follower':
        test.pawl_ok('cluster', 'transfer', cluster.nodes[0].name)
    for text in (PASS, definition('load', {'load': {'call': 'load'}})):
        test.pawl_ok('def', 'deploy', '-', stdin=text)

    with (directory / 'ballast').open('wb') as ballast:
        os.posix_fallocate(ballast.fileno(), 0, free_bytes(directory) - 450 * MIB)
    value, result = {'rows': rows(2, seed=1)}, {'rows': rows(2, seed=2)}
    test.pawl_ok('wf', 'start', 'load', '--id', 'loaded', namespace='shop')
    node.flush()
    wait_until('the leader to know', lambda: node.status()['freeBytes'] < 512 * MIB and
               'PAWL_DISK_FULL' in test.pawl(*start_words(
                   test, f'probe-{random.random()}', {'text': str(random.random()) * 70_000})).err)

    rejected = test.pawl('-o', 'json', *start_words(test, 'a', value))
    assert json.loads(rejected.err)['reason'] == 'no-space-for-large-values'
    assert test.pawl('wf', 'show', 'a', namespace='shop').code == 3
    path, attempts = test.write('result.json', json.dumps(result)), test.write('attempts', '')
    test.spawn('worker', test.words('run', '--type', 'load', '--', 'sh', '-c',
                                    f'cat {path}; echo >> {attempts}', namespace='shop'))
    wait_until('the result', lambda: os.path.getsize(attempts))
    test.pawl_ok(*start_words(test, 'small', {'rows': rows(0.5)}), '--wait')
    assert test.pawl('--timeout', '1500ms', 'wf', 'result', 'loaded', namespace='shop').code != 0
    assert not node.status()['outOfSpace']

    (directory / 'ballast').unlink()
    loaded = test.pawl_ok('-o', 'json', 'wf', 'result', 'loaded', namespace='shop').json
    assert (digest(loaded), os.path.getsize(attempts)) == (digest(result), 1)
    test.pawl_ok(*start_words(test, 'a', value))
    assert_restores(test, None, value)


@pytest.mark.slow
def test_a_node_that_is_more_than_the_kept_log_behind_gets_the_chunks(test):
    cluster = test.cluster(3).form()
    api = open_shop(test)
    behind = next(node for node in cluster.nodes if node is not cluster.leader())
    last = behind.status()['lastIndex']
    behind.stop()

    digests = []
    while cluster.leader().status()['cutIndex'] <= last + 100:
        assert len(digests) < 20, 'the log is never compacted'
        value = {'text': base64.b64encode(os.urandom(45 * MIB)).decode()}
        api.start('pass', f'run-{len(digests)}', value)
        digests.append(digest(value))

    behind.start()
    cluster.wait_level()
    wait_until('the leader to see that it has caught up',
               lambda: test.pawl('cluster', 'transfer', behind.name).code == 0)
    for number, expected in enumerate(digests):
        assert digest(api.getWorkflowResult(workflowId=f'run-{number}')['output']) == expected
    assert cluster.leader() is behind
