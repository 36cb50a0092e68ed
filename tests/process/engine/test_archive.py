"""What has ended long ago goes into files, and only then from the cluster, whoever is killed."""
import json
import os
import subprocess
from pathlib import Path

from cluster import wait_until

FLOW = '''
document: { dsl: '1.0.3', namespace: shop, name: NAME, version: '1.0.0' }
do:
  - first: { wait: PT1H }
'''
OLD = ('--older-than', '1s')


def _lines(folder):
    """All that stands in the files that have a name."""
    paths = [os.path.join(folder, name) for name in sorted(os.listdir(folder))
             if not name.startswith('unfinished')]
    text = subprocess.run(['zstdcat', *paths], stdout=subprocess.PIPE, check=True).stdout
    return [json.loads(line) for line in text.splitlines()]


def _open(test, count=1):
    cluster = test.cluster(count).form()
    for name in ('order', 'refund'):
        test.pawl_ok('def', 'deploy', test.write(f'{name}.yaml', FLOW.replace('NAME', name)))
    return cluster


def _start(test, definition, *names):
    for name in names:
        test.pawl_ok('wf', 'start', definition, '--id', name, '-i', json.dumps({'of': name}),
                     namespace='shop')


def _end(test, *names):
    for name in names:
        test.pawl_ok('wf', 'terminate', name, namespace='shop')


def _there(test):
    rows = test.pawl_ok('-o', 'json', 'wf', 'ls', '--limit', 1000, namespace='shop').json
    return {row['workflowId'] for row in rows['workflows']}


def _histories(test, names):
    return {name: test.pawl_ok('-o', 'json', 'wf', 'history', name, namespace='shop').json['events']
            for name in names}


def case_what_is_written(test):
    _open(test)
    _start(test, 'order', 'one', 'two', 'open')
    _start(test, 'refund', 'other')
    _end(test, 'other', 'one', 'two')  # old enough when they are: --follow looks once a minute
    before, folder = _histories(test, ('one', 'two', 'other')), test.path('archive')

    def is_archived(left):
        test.pawl_ok('archive', folder, *OLD, '--definition', 'order', namespace='shop')
        return _there(test) == left

    wait_until('them to be old enough', lambda: is_archived({'open', 'other'}))
    lines = _lines(folder)
    test.check('each is there once, whole, with its history',
               {line['workflow']['workflowId']: line['events'] for line in lines} ==
               {name: before[name] for name in ('one', 'two')} and len(lines) == 2
               and all(line['isWhole'] for line in lines), lines)
    test.check('and with its input', {line['workflow']['input']['of'] for line in lines} ==
               {'one', 'two'}, lines)
    test.check('nobody else reads them', all(os.stat(os.path.join(folder, name)).st_mode & 0o077 ==
                                             0 for name in os.listdir(folder)))
    young = test.pawl_ok('archive', folder, '--older-than', '1d', namespace='shop')
    test.check('what has ended today stays', not young.out and _there(test) == {'open', 'other'},
               young)
    for words, what in (((folder,), '--older-than'), ((folder, *OLD), 'missing namespace')):
        wrong = test.pawl('archive', *words)
        test.check(f'{what} is needed', wrong.code == 2 and what in wrong.err, wrong)
    wrong = test.pawl('archive', folder, '--older-than', 'long', namespace='shop')
    test.check('a time that is none', wrong.code == 2, wrong)
    test.spawn('archiver', test.words('archive', folder, *OLD, '--follow', namespace='shop'))
    wait_until('it to go on by itself', lambda: _there(test) == {'open'})
    second = test.pawl('archive', folder, *OLD, namespace='shop')
    test.check('one at a time', second.code != 0 and 'another pawl archive' in second.err, second)
    records = test.pawl_ok('-o', 'json', 'audit').json['records']
    assert [(record['operation'], record['count']) for record in records
            if record['operation'] in ('workflows-archived', 'workflow-deleted')] == [
        ('workflows-archived', 3)]


def case_a_retention_rule_that_comes_first(test):
    _open(test)

    def keep(*words):
        test.pawl_ok('retention', 'set', *words, namespace='shop')

    def warning(age, *words):
        return test.pawl_ok('archive', test.path('archive'), '--older-than', age, *words,
                            namespace='shop').err

    assert warning('30d') == ''
    keep('30d')
    assert 'retention rule of the namespace' in warning('30d') and warning('29d') == ''
    keep('1d', '--definition', 'refund')
    assert 'retention rule of refund' in warning('7d')
    assert warning('7d', '--definition', 'order') == ''
    assert 'of the namespace' in warning('40d', '--definition', 'order')
    keep('forever', '--definition', 'order')
    assert warning('40d', '--definition', 'order') == ''
    test.pawl_ok('retention', 'suspend', namespace='shop')
    assert warning('40d') == ''


def _has_file(folder, prefix):
    return os.path.exists(folder) and any(name.startswith(prefix) for name in os.listdir(folder))


def case_killed_at_any_moment(test):
    cluster, folder = _open(test, 3), test.path('archive')
    names = [f'w-{i}' for i in range(20)]
    _start(test, 'order', *names)
    _end(test, *names)
    before = _histories(test, names)
    wait_until('them to be old enough', lambda: test.pawl_ok(
        'wf', 'count', '@finishedAt < 1s ago', namespace='shop').out == f'{len(names)}\n')
    words = ('archive', folder, *OLD)
    test.pawl_killed_at('archive-unfinished', *words, namespace='shop')
    test.check('it is killed while it writes', _has_file(folder, 'unfinished'))
    test.pawl_killed_at('archive-finished', *words, namespace='shop')
    test.check('then before it deletes', _has_file(folder, '2') and _there(test) == set(names))
    test.pawl_killed_at('archive-deleted-one', *words, namespace='shop')
    test.check('then while it deletes', len(_there(test)) < len(names))
    cluster.leader().kill()
    test.pawl_ok('archive', folder, *OLD, namespace='shop')
    test.check('all are deleted in the end', not _there(test))
    lines = _lines(folder)
    test.check('nobody is lost', {line['workflow']['workflowId'] for line in lines} == set(names),
               len(lines))
    test.check('whoever is there twice is the same', all(
        line['events'] == before[line['workflow']['workflowId']] for line in lines), len(lines))
    test.check('some are there twice', len(lines) > len(names), len(lines))


PART = '''
document: { dsl: '1.0.3', namespace: shop, name: part, version: '1.0.0' }
do: [ { book: { call: room.book, metadata: { pawl: { compensate: { call: room.cancel } } } } } ]
'''
WHOLE = '''
document: { dsl: '1.0.3', namespace: shop, name: whole, version: '1.0.0' }
do:
  - part: { run: { workflow: { namespace: shop, name: part, version: '1.0.0' } } }
  - rest: { wait: PT1H }
'''


def case_what_is_still_needed(test):
    _open(test)
    for name, text in (('part', PART), ('whole', WHOLE)):
        test.pawl_ok('def', 'deploy', test.write(f'{name}.yaml', text))
    test.spawn('worker', test.words('run', '--type', 'room.book', '--', 'echo', 'true',
                                    namespace='shop'))
    _start(test, 'whole', 'trip')
    wait_until('the child to be old enough', lambda: test.pawl_ok(
        'wf', 'count', '@finishedAt < 1s ago', namespace='shop').out == '1\n')
    folder = test.path('archive')
    early = test.pawl_ok('archive', folder, *OLD, namespace='shop')
    test.check('it is not written, and why is said', not early.out
               and '1 postponed' in early.err and 'compensate' in early.err, early)
    _end(test, 'trip')
    late = test.pawl_ok('archive', folder, *OLD, '--definition', 'part', namespace='shop')
    test.check('it goes once nobody needs it', '1 workflows archived, 1 deleted' in late.out
               and len(_lines(folder)) == 1, late)


FAILING = '''
document: { dsl: '1.0.3', namespace: shop, name: failing, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - book: { call: room.book, metadata: { pawl: { compensate: { call: room.cancel } } } }
  - stop: { raise: { error: { type: runtime, status: 500 } } }
'''
DOUBTFUL = '''
document: { dsl: '1.0.3', namespace: shop, name: doubtful, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [ { charge: { call: bank.charge } } ]
'''


def _count(test, query):
    return int(test.pawl_ok('wf', 'count', query, namespace='shop').out)


def _open_unsettled(test):
    _open(test)
    parent = WHOLE.replace('name: part', 'name: failing').replace(
        'name: whole', 'name: whole, metadata: { pawl: { defaults: standard } }')
    for name, text in (('failing', FAILING), ('doubtful', DOUBTFUL), ('whole', parent)):
        test.pawl_ok('def', 'deploy', test.write(f'{name}.yaml', text))
    for kind, script in (('room.book', 'echo true'), ('bank.charge', 'kill -9 $$')):
        test.spawn(kind, test.words('run', '--type', kind, '--', 'sh', '-c', script,
                                    namespace='shop'))


def case_unsettled_runs_are_kept(test):
    _open_unsettled(test)
    for definition, name in (('failing', 'owes'), ('order', 'plain'), ('doubtful', 'unknown')):
        _start(test, definition, name)
    _end(test, 'plain')
    wait_until('them to be old enough', lambda: _count(test, '@finishedAt < 1s ago') == 3)

    folder = test.path('archive')
    first = test.pawl_ok('archive', folder, *OLD, namespace='shop')
    assert '2 kept with pending compensations or unknown outcomes' in first.err, first
    assert (_there(test), len(_lines(folder))) == ({'owes', 'unknown'}, 1)

    test.pawl_ok('wf', 'settle', 'unknown', '--effect', 'none', namespace='shop')
    assert '1 kept' in test.pawl_ok('archive', folder, *OLD, namespace='shop').err
    assert (_there(test), len(_lines(folder))) == ({'owes'}, 2)


def case_a_deletion_reports_what_it_discards(test):
    def run(*words):
        return test.pawl(*words, namespace='shop')

    _open_unsettled(test)
    _start(test, 'doubtful', 'one', 'two')
    _start(test, 'order', 'plain')
    _start(test, 'whole', 'parent', 'other')
    _end(test, 'plain')
    wait_until('them to fail', lambda: _count(test, 'status = faulted') == 6)

    assert '1 unknown outcome is discarded' in run('wf', 'delete', 'one').out
    assert 'unknown outcomes of 1 child workflow\n' in run('wf', 'delete', 'parent',
                                                           '--children').out

    batch = ('batch', 'delete', '--query', 'status in (faulted, terminated)', '--children')
    assert 'has pending compensations or unknown outcomes' in run(*batch, '--evaluate').out
    kept = run(*batch, '--yes')
    assert kept.code == 4 and '2 unsettled workflow(s) remain' in kept.err
    assert run(*batch, '--yes', '--wait', '--only-these').code == 0
    assert _count(test, 'status in (faulted, terminated)') == 3

    batch = ('batch', 'delete', '--query', '@unsettled = true', '--children')
    assert 'are discarded' in run(*batch, '--evaluate').out
    assert 'unknown outcomes of 3 workflows' in run(*batch, '--yes').out
    assert not _there(test)


def case_archived_runs_read_as_they_did_in_the_cluster(test):
    def read(*words):
        forms = [(), ('-o', 'json')]
        return [test.pawl_ok('wf', verb, *words, *form, namespace='shop').out
                for verb in ('show', 'history') for form in forms]

    _open_unsettled(test)
    test.pawl_ok('def', 'deploy', test.write('part.yaml', PART))
    test.environment['XDG_CACHE_HOME'] = test.path('cache')
    folder, name, answers = Path(test.path('archive')), 'Zoë "1"', []
    for _ in range(2):
        _start(test, 'part', name)
        wait_until('it to be old enough', lambda: _count(test, '@finishedAt < 1s ago') == 1)
        answers.append(read(name))
        test.pawl_ok('archive', folder, *OLD, namespace='shop')
        assert read(name, '--archive', folder) == answers[-1]

    older, newer = sorted(folder.iterdir())
    run = json.loads(answers[0][1])['run']
    joined = Path(test.path('joined'))
    joined.write_bytes(older.read_bytes() + newer.read_bytes())
    for archive in (folder, joined):
        assert read(run, '--archive', archive) == answers[0]
    assert test.pawl('wf', 'show', name, '--archive', folder, namespace='other').code == 3
    assert test.pawl('wf', 'history', name, '--archive', folder, '--follow').code == 2

    newer.write_bytes(newer.read_bytes()[:100])
    words = ('--archive', folder, '-n', 'shop')
    assert 'may have a newer run' in test.pawl_ok('wf', 'show', name, *words).err
    absent = test.pawl('wf', 'show', 'absent', *words)
    assert absent.code not in (0, 3) and newer.name in absent.err


def case_the_audit_log_is_merged_into_its_copy(test):
    def copy():
        assert not test.pawl_ok('audit', '--archive', folder).err
        return [json.loads(line) for path in sorted(folder.iterdir())
                for line in path.read_text().splitlines()]

    _open(test)
    folder = Path(test.path('audit'))
    test.pawl_ok('retention', 'set', '1d')
    first = copy()[0]
    day = min(folder.iterdir())
    lost = {**first, 'time': first['time'][:10], 'detail': 'from before a restore'}
    day.write_text(json.dumps(lost) + '\n' + json.dumps({**first, 'count': 0}))

    for days in range(2, 14):
        test.pawl_ok('retention', 'set', f'{days}d')
    records = test.pawl_ok('audit', '-o', 'json').json['records']
    assert copy() == copy() == [lost, *reversed(records)]
