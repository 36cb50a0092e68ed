"""Data directories, backups, archives, credentials and contexts, and store format 4."""

import hashlib
import json
import re
from pathlib import Path

import format_4
from answers import fields, lost_values, with_standard_names
from cluster import wait_until
from gateway import Gateway
from population import archive, assert_whole, populate, read_everything, restore
from releases import FORMAT_4, RELEASES
from scenario import ask, write_definitions
from stored.sample import NODE_FILES, Kind, each_sample, stored_node

# From 0.5.0 on, the first is compressed into its head, and the second into several parts.
LARGE = {'compressed': {'text': 'pawl ' * 4000},
         'split': {'text': hashlib.shake_128(b'pawl').hexdigest(10_000)}}
ECHO = """
document: { dsl: '1.0.3', namespace: large, name: echo, version: '1.0.0' }
do: [all: { set: '${ . }' }]
"""
INDEXED = {'status = completed': {'quick'}, 'status = faulted': {'bad'},
           'definition = hear and status = waiting': {'hear'}}


def _record_node(test, release):
    node = populate(test)
    test.deploy(ECHO)
    for name, value in LARGE.items():
        ask(test, f"wf start echo --id {name} -i '{json.dumps(value)}' --wait", 'large')
    if release.has_files:
        _wait_for_index(test)
    answers = read_everything(test)
    test.pawl_ok('backup', 'create', test.path('backup'))

    # Only the store has encoded values, and only the log has the last run.
    index = node.status()['commitIndex']
    wait_until('a flush', lambda: node.status()['flushedIndex'] >= index)
    ask(test, 'wf start echo --id last -i [7]', 'large')
    node.kill()
    return answers


def _record_archive(test, _):
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'shop.yaml'))
    files = archive(test, Path(test.path('archive')), 'old')
    return {path.name: text.decode() for path, text in files.items()}


def _record_format_4(test, _):
    format_4.form(test)
    format_4.make_runs(test)
    runs = ask(test, 'wf ls', None)['workflows']
    expected = {'runs': runs, 'answers': format_4.read_runs(test, runs),
                'definitions': ask(test, 'def ls', None)}
    format_4.start(test, 'sleep', 'dozing', {'duration': 'PT1H'})
    return expected


KINDS = NODE, ARCHIVE, IMPORT = (
    Kind('node', RELEASES, _record_node, (*NODE_FILES, 'backup', 'config')),
    Kind('archive', RELEASES, _record_archive, (*NODE_FILES, 'archive')),
    Kind('format-4', (FORMAT_4,), _record_format_4, ('n1', 'key')),
)


def _wait_for_index(test):
    gateway = Gateway(test).start()
    path = f'{gateway.shop}/workflows?q=status%3Dcompleted'
    wait_until('the run index', lambda: gateway.get(path).json.get('fullScan') is False)


def _check(test, node, answers):
    for path in Path(test.path('config')).rglob('*'):  # the context has the recorded address
        if path.is_file():
            path.write_text(re.sub(r'127\.0\.0\.1:\d+', node.client, path.read_text()))
    node.start()

    for name, value in LARGE.items():
        assert ask(test, f'wf result {name}', 'large') == value

    _wait_for_index(test)
    for query, names in INDEXED.items():
        assert {row['workflowId'] for row in ask(test, f"wf ls '{query}'")['workflows']} == names

    assert_whole(test, {line: with_standard_names(line, each) for line, each in answers.items()})


def _archived(text):
    line = json.loads(text)
    return line | {'workflow': with_standard_names('wf show', line['workflow']),
                   'events': with_standard_names('wf history', line)['events']}


@each_sample(NODE)
def test_directory_opens(test, sample):
    answers, node = sample.unpack(test), stored_node(test)
    test.pawl_ok('offline', 'check', '--data', node.data)
    _check(test, node, answers)
    assert ask(test, 'wf result last', 'large') == [7]


@each_sample(NODE)
def test_backup_is_restored(test, sample):
    answers = sample.unpack(test)
    _check(test, restore(test, test.path('backup'), stored_node(test)), answers)


def test_only_the_callers_that_had_legacy_names_are_warned(test):
    NODE.samples[-1].unpack(test)
    node, new = stored_node(test).start(), test.path('new')
    ask(test, f'auth create new --can read --out {new}')
    del test.environment['PAWL_NAMES']

    def is_warned(*words, **named):
        outcome = test.pawl('-o', 'json', *words, namespace='shop', **named)
        if outcome.code != 0:
            return 'warning' in json.loads(outcome.err)
        return outcome.err.count('had legacy names') == 1

    for words in (('wf', 'ls'), ('wf', 'history', 'hold'), ('wf', 'show', 'missing')):
        assert is_warned(*words)
        assert is_warned(*words, at=node)
        assert not is_warned(*words, '--names', 'standard')
        assert not is_warned(*words, '--connection', new)
    assert not is_warned('def', 'ls'), 'this answer is the same'
    assert not is_warned('wf', 'ls', '-o', 'table')


@each_sample(ARCHIVE)
def test_archive_is_continued(test, sample):
    ((name, old),), folder = sample.unpack(test).items(), Path(test.path('archive'))
    stored_node(test).start()
    files = archive(test, folder, 'new')

    assert files.pop(folder / name).decode() == old
    (new,) = map(json.loads, files.values())
    assert new['workflow']['workflowId'] == 'new'
    assert fields(_archived(old)) - fields(new) == set()


@each_sample(ARCHIVE)
def test_archive_is_read_without_a_cluster(test, sample):
    (line,) = map(_archived, sample.unpack(test).values())
    test.environment['XDG_CACHE_HOME'] = test.path('cache')
    words = ('old', '-n', line['workflow']['namespace'], '--archive', test.path('archive'))

    assert test.pawl_ok('wf', 'show', *words, '-o', 'json').json == line['workflow']
    assert test.pawl_ok('wf', 'history', *words, '-o', 'json').json['events'] == line['events']
    assert line['workflow']['run'] in test.pawl_ok('wf', 'show', *words).out
    assert 'workflow-started' in test.pawl_ok('wf', 'history', *words).out

    del test.environment['PAWL_NAMES']
    assert 'had legacy names' in test.pawl_ok('wf', 'show', *words, '-o', 'json').err


@each_sample(ARCHIVE)
def test_archive_is_expired(test, sample):
    ((name, old),), folder = sample.unpack(test).items(), Path(test.path('archive'))
    stored_node(test).start()
    new = archive(test, folder, 'new').keys() - {folder / name}

    finished = _archived(old)['workflow']['finishedAt']
    query = f'@finishedAt <= "{finished}" and definition = report and status = completed'
    words = ('batch', 'delete', '--archive', folder, '--query', query, '--yes', '-o', 'json')
    wait_until('the upgrade', lambda: test.pawl(*words, namespace='shop').code == 0)
    assert set(folder.iterdir()) == new


@each_sample(IMPORT)
def test_format_4_is_imported(test, sample):
    expected, cluster = sample.unpack(test), test.cluster(1)
    format_4.restore(test, cluster, format_4.import_node(test, cluster.nodes[0]))

    assert lost_values(expected['definitions'], ask(test, 'def ls', None)) == []
    answers = {line: with_standard_names(f'wf {line}', each)
               for line, each in expected['answers'].items()}
    assert lost_values(answers, format_4.read_runs(test, expected['runs'])) == []
    format_4.finish_runs(test)
