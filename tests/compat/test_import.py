"""`pawl offline import` turns a data directory of store format 4 into a backup."""

from pathlib import Path

import format_4
import pytest
from answers import lost_values
from cluster import wait_until
from releases import FORMAT_4
from scenario import ask, events_of, serve, write_definitions

pytestmark = pytest.mark.part(FORMAT_4.part)


def test_runs_continue_after_import(test, today):
    cluster = format_4.old_cluster(test)
    workers = format_4.make_runs(test)
    runs = ask(test, 'wf ls', None)['instances']
    before, definitions = format_4.read_runs(test, runs), ask(test, 'def ls', None)
    format_4.start(test, 'sleep', 'dozing', {'duration': 'PT1S'})
    for process in (*cluster.nodes, *workers):
        process.kill()

    today.use(test)
    format_4.restore(test, cluster, format_4.import_node(test, cluster.nodes[0]))
    assert lost_values(definitions, ask(test, 'def ls', None)) == []
    assert lost_values(before, format_4.read_runs(test, runs)) == []
    format_4.finish_runs(test)
    ask(test, 'wf start plain --id new --wait -i {}')
    faulted = ask(test, 'wf ls --status faulted')['instances']
    assert [row['workflowId'] for row in faulted] == ['bad']
    ask(test, 'wf fork good --from look --id forked')
    assert ask(test, 'wf result forked') == {'item': 1}
    ask(test, 'wf delete big-1')
    test.pawl_ok('backup', 'create', test.path('later.pawl'))
    test.pawl_ok('backup', 'verify', test.path('later.pawl'))


def test_only_imported_definitions_keep_the_old_rules(test, today):
    cluster = format_4.old_cluster(test)
    cluster.nodes[0].stop()
    today.use(test)
    format_4.restore(test, cluster, format_4.import_node(test, cluster.nodes[0]))
    format_4.serve_common(test)
    serve(test, 'later', 'cat')
    paths = write_definitions(test, 'format_4.yaml')
    test.pawl_ok('def', 'deploy', *paths)  # deploying them again changes nothing
    assert ask(test, 'wf start saga --wait') == {'compensated': True}

    def outcome(name):
        format_4.start(test, 'retry', name, {'retries': True, 'delay': 'PT0S'})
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
    cluster = format_4.old_cluster(test, 3)
    cluster.nodes[0].kill()
    format_4.start(test, 'ready', 'late')
    for node in cluster.nodes[1:]:
        node.kill()
    today.use(test)
    imports = []
    for node in cluster.nodes:
        backup = test.path(f'{node.name}.pawl')
        outcome = test.pawl('-o', 'json', 'offline', 'import', backup, '--data', node.data)
        if node is not cluster.nodes[0] or outcome.code != 3:  # it may have received nothing yet
            imports.append((outcome.json['lastTerm'], outcome.json['lastEntry'], backup))
    format_4.restore(test, cluster, max(imports)[2])
    assert ask(test, 'wf show late')['status'] == 'running'


def test_format_4_directory_is_rejected_with_the_remedy(test, today):
    node = format_4.old_cluster(test).nodes[0]
    node.stop()
    before = format_4.digests(node.data)
    node.pawld = today.pawld
    assert node.start(wait=False).wait() == 1
    assert 'pawl offline import' in node.said()
    assert format_4.digests(node.data) == before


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
    cluster = test.cluster(1).form() if fault == 'current format' else format_4.old_cluster(test)
    (node,) = cluster.nodes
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
    before = format_4.digests(tmp_path)
    today.use(test)
    outcome = test.pawl('offline', 'import', backup, '--data', data)
    assert outcome.code != 0
    assert f'PAWL_{error}' in outcome.err
    assert format_4.digests(tmp_path) == before
