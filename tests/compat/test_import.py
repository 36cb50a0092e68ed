"""`pawl offline import` turns a data directory of store format 4 into a backup."""

import hashlib
import json
from pathlib import Path

import pytest
from answers import lost_values
from cluster import Node, wait_until
from releases import FORMAT_4
from scenario import ask, events_of, serve, wait_for_event, write_definitions

pytestmark = pytest.mark.part(FORMAT_4.part)

BIG = {'item': 'x' * 400_000}  # a few of these make a backup of several chunks


def _start(test, definition, name, data=None, namespace='shop'):
    words = ('wf', 'start', definition, '--id', name, '-i', '-')
    test.pawl_ok(*words, stdin=json.dumps(data or {}), namespace=namespace)


def _serve_common(test):
    return [
        serve(test, 'echo', 'cat'),
        serve(test, 'fail', 'exit 1'),
        serve(test, 'second.try', 'test "$PAWL_ATTEMPT" = 2 && echo 1'),
    ]


def _old_cluster(test, count=1):
    FORMAT_4.programs().use(test)
    cluster = test.cluster(count).start()
    test.environment['PAWL_NODES'] = cluster.addresses
    test.pawl_ok('cluster', 'init', '--peers', cluster.peers)
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'format_4.yaml'))
    return cluster


def _digests(directory):
    return {
        path: (path.stat().st_mtime_ns, path.is_file() and hashlib.sha1(path.read_bytes()).digest())
        for path in Path(directory).rglob('*')
    }


def _import(test, node):
    """Returns the path of the backup."""
    before, backup = _digests(node.data), test.path(f'{node.name}.pawl')
    ask(test, f'offline import {backup} --data {node.data}')
    assert _digests(node.data) == before
    return backup


def _restore(test, cluster, backup):
    """Starts today's node at the addresses of the old cluster's first node."""
    old = cluster.nodes[0]
    ports = (int(address.split(':')[1]) for address in (old.peer, old.client))
    node = Node(test, 'restored', test.path('restored'), *ports)
    test.pawl_ok('backup', 'verify', backup)
    ask(test, f'backup restore {backup} --data {node.data} --peer {node.peer} '
         f'--client {node.client} --name {node.name}')
    cluster.enter(node.start())


def _make_runs(test):
    """Leaves runs in every state that format 4 has, and returns the processes of the workers."""
    workers = [
        *_serve_common(test),
        serve(test, 'broken', 'exit 1'),
        # Holds its step until the worker is gone and the pipe closes.
        serve(test, 'stuck', f'echo "$PAWL_IDEMPOTENCY_KEY" > {test.path("key")}; '
               'while echo; do sleep 0.1; done'),
    ]
    for name, data in {'good': {'item': 1}, 'big-1': BIG, 'big-2': BIG}.items():
        _start(test, 'plain', name, data)
        test.pawl_ok('wf', 'result', name, namespace='shop')
    _start(test, 'ready', 'ready')
    _start(test, 'ready', 'ready', namespace='other')
    for definition, name, data, event in (
        ('plain', 'bad', {'item': 'bad'}, 'workflow-faulted'),
        ('assigned', 'assigned', None, 'step-handed-out'),
        ('sleep', 'asleep', {'duration': 'PT1H'}, 'wait-started'),
        ('retry', 'retrying', {'retries': True, 'delay': 'PT1H'}, 'retry-scheduled'),
        ('saga', 'compensating', None, 'undo-completed'),
        ('incident', 'paused', None, 'workflow-paused'),
        ('incident', 'replaced', None, 'workflow-paused'),
    ):
        _start(test, definition, name, data)
        wait_for_event(test, name, event)
    ask(test, 'wf start plain --id replaced --on-conflict terminate --wait -i {}')
    wait_until('the step to begin', lambda: Path(test.path('key')).read_text().endswith('\n'))
    return workers


def _read_runs(test, runs):
    return {
        (run['run'], command): ask(test, f'wf {command} {run["workflowId"]}', run['namespace'])
        for run in runs
        if run['workflowId'] != 'assigned'  # a restore revokes its assignment
        for command in ('show', 'history')
    }


def _finish_runs(test):
    _serve_common(test)
    serve(test, 'broken', 'echo 1')
    serve(test, 'stuck', f'test "$PAWL_IDEMPOTENCY_KEY" = "$(cat {test.path("key")})" && cat')
    for namespace in ('shop', 'other'):
        serve(test, 'later', 'cat', namespace)
        assert ask(test, 'wf result ready', namespace) == {'from': namespace}
    (incident,) = ask(test, 'incident ls')['incidents']
    assert (incident['workflowId'], incident['count']) == ('paused', 1)
    test.pawl_ok('incident', 'resolve', incident['cause'], 'retry', namespace='shop')
    ask(test, 'wf skip asleep')
    ask(test, 'wf retry retrying')
    for name, output in {
        'assigned': {'resumed': True},
        'asleep': {'awake': True},
        'dozing': {'awake': True},
        'retrying': {'continued': True},
        'compensating': {'compensated': True},
        'paused': {'compensated': True},
    }.items():
        assert ask(test, f'wf result {name}') == output
    assert ask(test, 'incident ls')['incidents'] == []


def test_runs_continue_after_import(test, today):
    cluster = _old_cluster(test)
    Path(test.path('key')).touch()
    workers = _make_runs(test)
    runs = ask(test, 'wf ls', None)['instances']
    before, definitions = _read_runs(test, runs), ask(test, 'def ls', None)
    _start(test, 'sleep', 'dozing', {'duration': 'PT1S'})
    for process in (*cluster.nodes, *workers):
        process.kill()

    today.use(test)
    _restore(test, cluster, _import(test, cluster.nodes[0]))
    assert lost_values(definitions, ask(test, 'def ls', None)) == []
    assert lost_values(before, _read_runs(test, runs)) == []
    _finish_runs(test)
    ask(test, 'wf start plain --id new --wait -i {}')
    faulted = ask(test, 'wf ls --status faulted')['instances']
    assert [row['workflowId'] for row in faulted] == ['bad']
    ask(test, 'wf fork good --from look --id forked')
    assert ask(test, 'wf result forked') == {'item': 1}
    ask(test, 'wf delete big-1')
    test.pawl_ok('backup', 'create', test.path('later.pawl'))
    test.pawl_ok('backup', 'verify', test.path('later.pawl'))


def test_only_imported_definitions_keep_the_old_rules(test, today):
    cluster = _old_cluster(test)
    cluster.nodes[0].stop()
    today.use(test)
    _restore(test, cluster, _import(test, cluster.nodes[0]))
    _serve_common(test)
    serve(test, 'later', 'cat')
    paths = write_definitions(test, 'format_4.yaml')
    test.pawl_ok('def', 'deploy', *paths)  # deploying them again changes nothing
    assert ask(test, 'wf start saga --wait') == {'compensated': True}

    def outcome(name):
        _start(test, 'retry', name, {'retries': True, 'delay': 'PT0S'})
        code = test.pawl('wf', 'result', name, namespace='shop').code
        return code, events_of(test, name).count('retry-scheduled')

    assert outcome('imported') == (0, 1)
    (text,) = (text for path in paths if 'name: retry' in (text := Path(path).read_text()))
    for version, old, new, expected in (
        ('1.0.1', '', '', (7, 0)),  # `.` is the error now
        ('1.0.2', '.retries', '$input.retries', (7, 1)),  # the last error is no longer ignored
    ):
        changed = text.replace("'1.0.0'", f"'{version}'").replace(old, new)
        test.pawl_ok('def', 'deploy', test.write('changed.yaml', changed))
        assert outcome(version) == expected


def test_answer_identifies_the_node_with_the_newest_data(test, today):
    cluster = _old_cluster(test, 3)
    cluster.nodes[0].kill()
    _start(test, 'ready', 'late')
    for node in cluster.nodes[1:]:
        node.kill()
    today.use(test)
    imports = []
    for node in cluster.nodes:
        backup = test.path(f'{node.name}.pawl')
        outcome = test.pawl('-o', 'json', 'offline', 'import', backup, '--data', node.data)
        if node is not cluster.nodes[0] or outcome.code != 3:  # it may have received nothing yet
            imports.append((outcome.json['lastTerm'], outcome.json['lastEntry'], backup))
    _restore(test, cluster, max(imports)[2])
    assert ask(test, 'wf show late')['status'] == 'running'


def test_format_4_directory_is_rejected_with_the_remedy(test, today):
    node = _old_cluster(test).nodes[0]
    node.stop()
    before = _digests(node.data)
    node.pawld = today.pawld
    assert node.start(wait=False).wait() == 1
    assert 'pawl offline import' in node.said()
    assert _digests(node.data) == before


@pytest.mark.parametrize(
    ('fault', 'error'),
    [
        ('running', 'LOCKED'),
        ('existing file', 'EXISTS'),
        ('current format', 'VERSION'),
        ('empty directory', 'NOT_FOUND'),
        ('lost log', 'CORRUPT'),
        ('changed row', 'CORRUPT'),
    ],
)
def test_import_fails_without_writing_a_file(test, today, fault, error, tmp_path):
    node = (test.cluster(1).form() if fault == 'current format' else _old_cluster(test)).nodes[0]
    data, backup, store = node.data, tmp_path / 'backup', Path(node.path('store', 'data.mdb'))
    if fault == 'changed row':
        wait_until('a flush', lambda: b'compensated' in store.read_bytes())
    if fault != 'running':
        node.stop()
    if fault == 'existing file':
        backup.write_text('keep')
    elif fault == 'empty directory':
        data = tmp_path
    elif fault == 'lost log':
        for segment in Path(node.path('log')).glob('segment-*'):
            segment.unlink()
    elif fault == 'changed row':
        store.write_bytes(store.read_bytes().replace(b'compensated', b'compensatee'))
    before = _digests(tmp_path)
    today.use(test)
    outcome = test.pawl('offline', 'import', backup, '--data', data)
    assert outcome.code != 0
    assert f'PAWL_{error}' in outcome.err
    assert _digests(tmp_path) == before
