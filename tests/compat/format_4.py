"""Makes runs with the release that has store format 4, imports them, and finishes them."""

import hashlib
import json
from pathlib import Path

from cluster import Node, wait_until
from scenario import ask, serve, wait_for_event, write_definitions

BIG = {'item': 'x' * 400_000}  # a few of these make a backup of several chunks


def start(test, definition, name, data=None, namespace='shop'):
    words = ('wf', 'start', definition, '--id', name, '-i', '-')
    test.pawl_ok(*words, stdin=json.dumps(data or {}), namespace=namespace)


def serve_common(test):
    return [
        serve(test, 'echo', 'cat'),
        serve(test, 'fail', 'exit 1'),
        serve(test, 'second.try', 'test "$PAWL_ATTEMPT" = 2 && echo 1'),
    ]


def form(test, count=1):
    cluster = test.cluster(count).start()
    test.environment['PAWL_NODES'] = cluster.addresses
    test.pawl_ok('cluster', 'init', '--peers', cluster.peers)
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'format_4.yaml'))
    return cluster


def digests(directory):
    return {
        path: (path.stat().st_mtime_ns, path.is_file() and hashlib.sha1(path.read_bytes()).digest())
        for path in Path(directory).rglob('*')
    }


def import_node(test, node):
    """Returns the path of the backup."""
    before, backup = digests(node.data), test.path(f'{node.name}.pawl')
    ask(test, f'offline import {backup} --data {node.data}')
    assert digests(node.data) == before
    return backup


def restore(test, cluster, backup):
    """Starts today's node at the addresses of the old cluster's first node."""
    old = cluster.nodes[0]
    ports = (int(address.split(':')[1]) for address in (old.peer, old.client))
    node = Node(test, 'restored', test.path('restored'), *ports)
    test.pawl_ok('backup', 'verify', backup)
    ask(test, f'backup restore --resume {backup} --data {node.data} --peer {node.peer} '
         f'--client {node.client} --name {node.name}')
    cluster.enter(node.start())


def make_runs(test):
    """Leaves runs in every state that format 4 has, and returns the processes of the workers."""
    Path(test.path('key')).touch()
    workers = [
        *serve_common(test),
        serve(test, 'broken', 'exit 1'),
        # Holds its step until the worker is gone and the pipe closes.
        serve(test, 'stuck', f'echo "$PAWL_IDEMPOTENCY_KEY" > {test.path("key")}; '
               'while echo; do sleep 0.1; done'),
    ]
    for name, data in {'good': {'item': 1}, 'big-1': BIG, 'big-2': BIG}.items():
        start(test, 'plain', name, data)
        test.pawl_ok('wf', 'result', name, namespace='shop')
    start(test, 'ready', 'ready')
    start(test, 'ready', 'ready', namespace='other')
    for definition, name, data, event in (
        ('plain', 'bad', {'item': 'bad'}, 'workflow-faulted'),
        ('assigned', 'assigned', None, 'step-dispatched'),
        ('sleep', 'asleep', {'duration': 'P36500D'}, 'wait-started'),
        ('retry', 'retrying', {'retries': True, 'delay': 'P36500D'}, 'retry-scheduled'),
        ('saga', 'compensating', None, 'compensation-step-completed'),
        ('incident', 'paused', None, 'workflow-paused'),
        ('incident', 'replaced', None, 'workflow-paused'),
    ):
        start(test, definition, name, data)
        wait_for_event(test, name, event)
    ask(test, 'wf start plain --id replaced --on-conflict terminate --wait -i {}')
    wait_until('the step to begin', lambda: Path(test.path('key')).read_text().endswith('\n'))
    return workers


def read_runs(test, runs):
    return {
        f'{command} {run["run"]}': ask(test, f'wf {command} {run["workflowId"]}', run['namespace'])
        for run in runs
        if run['workflowId'] != 'assigned'  # a restore revokes its assignment
        for command in ('show', 'history')
    }


def finish_runs(test):
    serve_common(test)
    serve(test, 'broken', 'echo 1')
    serve(test, 'stuck', f'test "$PAWL_IDEMPOTENCY_KEY" = "$(cat {test.path("key")})" && cat')
    for namespace in ('shop', 'other'):
        serve(test, 'later', 'cat', namespace)
        assert ask(test, 'wf result ready', namespace) == {'from': namespace}
    (incident,) = ask(test, 'incident ls')['causes']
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
    assert ask(test, 'incident ls')['causes'] == []
