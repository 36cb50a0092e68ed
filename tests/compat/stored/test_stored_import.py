"""`pawl offline import` turns a data directory of store format 4 into a backup."""

from pathlib import Path

import format_4
import pytest
from scenario import ask, events_of, serve, write_definitions
from stored.test_stored_node import IMPORT

KINDS = ()


@pytest.fixture
def cluster(test):
    """A stopped cluster whose only node has the sample's directory."""
    IMPORT.samples[0].unpack(test)
    return test.cluster(1)


def test_the_imported_cluster_takes_new_work(test, cluster):
    format_4.restore(test, cluster, format_4.import_node(test, cluster.nodes[0]))
    format_4.serve_common(test)
    ask(test, 'wf start plain --id new --wait -i {}')
    faulted = ask(test, 'wf ls --status faulted')['workflows']
    assert [row['workflowId'] for row in faulted] == ['bad']
    ask(test, 'wf fork good --from look --id forked')
    assert ask(test, 'wf result forked') == {'item': 1}
    ask(test, 'wf delete big-1')
    test.pawl_ok('backup', 'create', test.path('later.pawl'))
    test.pawl_ok('backup', 'verify', test.path('later.pawl'))


def test_only_imported_definitions_keep_the_old_rules(test, cluster):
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
        head = f"'{version}', metadata: {{ pawl: {{ defaults: standard }} }}"
        changed = text.replace("'1.0.0'", head).replace(old, new)
        test.pawl_ok('def', 'deploy', test.write('changed.yaml', changed))
        assert outcome(version) == expected


def test_format_4_directory_is_rejected_with_the_remedy(cluster):
    (node,) = cluster.nodes
    before = format_4.digests(node.data)
    assert node.start(wait=False).wait() == 1
    assert 'pawl offline import' in node.said()
    assert format_4.digests(node.data) == before


@pytest.mark.parametrize(
    ('fault', 'error'),
    [
        ('existing file', 'EXISTS'),
        ('current format', 'VERSION'),
        ('empty directory', 'NOT_FOUND'),
        ('lost log', 'CORRUPT'),
        ('changed row', 'CORRUPT'),
    ],
)
def test_import_fails_without_writing_a_file(test, request, fault, error, tmp_path):
    if fault == 'current format':
        (node,) = test.cluster(1).form().nodes
        node.stop()
    else:
        (node,) = request.getfixturevalue('cluster').nodes
    data, backup, store = node.data, tmp_path / 'backup', Path(node.path('store', 'data.mdb'))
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
    outcome = test.pawl('offline', 'import', backup, '--data', data)
    assert outcome.code != 0
    assert f'PAWL_{error}' in outcome.err
    assert format_4.digests(tmp_path) == before
