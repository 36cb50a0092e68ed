"""Open runs of workflows as code finish, and repeat no step. Each sample has the program that
started its runs. A run that today's SDKs cannot serve waits for the SDK of 0.8.0."""

import functools
import itertools
import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from cluster import wait_until
from code_programs import Programs
from java_steps import apply_steps
from releases import (
    JAVA_DRIVER,
    JVM_QUICK_START,
    ROOT,
    WITH_FUNCTIONS,
    WITH_INDEXED_ARCHIVES,
    WITH_RUN_LIMITS,
    WITH_SERVE,
)
from scenario import ask, hold_version, serve
from stored.sample import NODE_FILES, Kind, each_sample, stored_node

INTERPRETERS = 'tests/sdk/code'  # they import the SDK by a relative path
INTERPRETED = {'python': 'program.py', 'typescript': 'program.mjs'}
OLD_SDK = WITH_RUN_LIMITS[0]  # the last one with `uses`, rules 1 and unsafe functions
DAY_MS = 86_400_000
# The step of CHANGELOG.md for a function that had no safe defaults.
RAISED_VERSIONS = {
    'python': ("'1.0.0'", "'1.1.0', also=['1.0.0']"),
    'go': ('Version: "1.0.0"', 'Version: "1.1.0", Also: []string{"1.0.0"}')}
TRIPS = {'python': 'trip.py', 'typescript': 'trip.mjs', 'go': 'trip.go', 'java': 'Trip.java'}
STAYS = {'python': 'stay.py', 'typescript': 'stay.mjs'}
GUESTS = ('cleaning', 'unanswered', 'waiting')  # how far the cancel of each run has come
WIDTH = 30  # of wide.py
SUCCESSORS = {
    'python': '''import pawl
async def program(ctx, _): pass
pawl.Worker(workflows=[pawl.function('program', '2.0.0', also=['1.0.0'])(program)]).run()''',
    'typescript': '''import { Worker, workflow } from 'pawl-sdk';
const program = workflow('program', '2.0.0', async () => null, { also: ['1.0.0'] });
await new Worker({ workflows: [program] }).run();'''}
GO_MODULE = '''module trip
go 1.27
require pawl.example/pawl v0.0.0
replace pawl.example/pawl => %s/sdk/go
'''


def _launcher(folder: Path, tree: Path, language: str, program: str) -> list[str | Path]:
    if language == 'go':
        (folder / 'go.mod').write_text(GO_MODULE % tree)
        subprocess.run(['go', 'build', '-o', 'trip', program], cwd=folder, check=True)
        return ['./trip']
    if language == 'java':
        if tree == ROOT:
            apply_steps([folder / program])
        return ['java', *JVM_QUICK_START, '-cp', tree / JAVA_DRIVER, program]
    return [sys.executable if language == 'python' else 'node', program]


def _worker(programs, tree, language, program, *words):
    """Starts a program in the test's directory, with the SDKs of a source tree."""
    folder = Path(programs.test.directory)
    (folder / 'node_modules').mkdir(exist_ok=True)
    for link, target in (('sdk', 'sdk'), ('node_modules/pawl-sdk', 'sdk/typescript')):
        (folder / link).unlink(missing_ok=True)
        (folder / link).symlink_to(tree / target)

    launcher = _launcher(folder, tree, language, program)
    return programs.test.spawn(f'worker-{next(programs.numbers)}',
                               ['env', '-C', folder, *launcher, *words],
                               programs.environment | {'PYTHONPATH': f'{tree}/sdk/python/src'})


def _record_uses(language, test, release):
    program = f'{INTERPRETERS}/{INTERPRETED[language]}'
    Path(test.path(INTERPRETERS)).mkdir(parents=True)
    shutil.copy(release.build() / program, test.path(program))
    test.cluster(1).form()
    old, command = Programs(test), [language, program, 'worker', 'ledger', 100]
    worker = _worker(old, release.build(), *command)
    wait_until('the definition', lambda: 'version' in old.get('definitions/program'))

    for name, instructions in {
        'saga': [['all', [['book', {'id': 'a'}], ['nested', [['book', {'id': 'b'}]]]]],
                 ['try', ['note', {'id': 'c', 'fails': True}]], ['go'], ['compensate']],
        'race': [['note', {'id': 'd'}], ['race', [['sleep', 36500 * DAY_MS], ['go']]]],
        'stuck': [['book', {'id': 'e', 'failsUntil': 'fixed'}]],
    }.items():
        old.post('workflows', definition='program', version='1.0.0', workflowId=name,
                 input=instructions)
    for name in ('saga', 'race'):
        old.wait_event(name, 'listen-started', '/go')
    old.incident('stuck')
    worker.terminate()
    worker.wait()
    return {'command': command}


def _effects(test):
    return [json.loads(line) for line in Path(test.path('ledger')).read_text().splitlines()]


def _record_function(language, test, release):
    shutil.copy(Path(__file__).with_name('programs') / TRIPS[language], test.directory)
    test.cluster(1).form()
    old, command = Programs(test), [language, TRIPS[language], 'ledger']
    worker = _worker(old, release.build(), *command)
    wait_until('the functions', lambda: all(
        'version' in old.get(f'definitions/{name}') for name in ('trip', 'double')))

    old.post('workflows', definition='trip', workflowId='trip')
    if release in WITH_INDEXED_ARCHIVES:
        # The stored program differs from its history, and replays only with the acceptance.
        old.wait_event('trip', 'step-completed', '')
        worker.terminate()
        worker.wait()
        source = Path(test.path(TRIPS[language]))
        source.write_text(source.read_text().replace('room', 'suite'))
        worker = _worker(old, release.build(), *command)

    old.post('workflows/trip/signals', type='go', data='first')
    if release in WITH_INDEXED_ARCHIVES:
        assert 'suite' in old.incident('trip')
        old.post('workflows/trip/retry', acceptArguments=True)

    test.pawl_ok('auth', 'create', 'clerk', '--can', 'default/work', '--out', test.path('clerk'))
    inbox = f'--connection {test.path("clerk")} task ls'
    (task,) = wait_until('the human task', lambda: ask(test, inbox, 'default')['tasks'])
    worker.terminate()
    worker.wait()
    return {'command': command, 'task': task['id'], 'seen': dict(_effects(test))['note']}


def _leaves(test):
    runs = ask(test, "wf ls 'definition = leaf' --limit 100", 'default')['workflows']
    return [run['workflowId'] for run in runs if run['status'] == 'waiting']


def _record_pages(test, release):
    shutil.copy(Path(__file__).with_name('programs') / 'wide.py', test.directory)
    test.cluster(1).form()
    old, command = Programs(test), ['python', 'wide.py']
    worker = _worker(old, release.build(), *command)
    wait_until('the functions', lambda: all(
        'version' in old.get(f'definitions/{name}') for name in ('wide', 'leaf')))

    old.post('workflows', definition='wide', workflowId='wide')
    wait_until('the children', lambda: len(_leaves(test)) == WIDTH)
    old.post('workflows/wide/signals', type='go-0', data=0)  # one page has lost an operation
    worker.terminate()
    worker.wait()
    return {'command': command}


def _turns(programs, name):
    return [each['value'] for each in programs.history(name) if each['event'] == 'turn-accepted']


def _record_rules_1(language, test, release):
    """Cluster version 13 offers only rules 1, and a run keeps its rules after the upgrade."""
    shutil.copy(Path(__file__).with_name('programs') / STAYS[language], test.directory)
    cluster = test.cluster(1)
    (node,) = cluster.nodes
    hold_version(node, 13)
    cluster.form()
    old, command = Programs(test), [language, STAYS[language], 'ledger']
    worker = _worker(old, release.build(), *command)
    wait_until('the function', lambda: 'version' in old.get('definitions/stay'))

    for guest in GUESTS:
        old.post('workflows', definition='stay', workflowId=guest, input=guest)
    wait_until('the bookings', lambda: all(len(_turns(old, guest)) > 1 for guest in GUESTS))
    assert not any('rules' in _turns(old, guest)[0] for guest in GUESTS)
    old.post('workflows/cleaning/cancel')
    wait_until('the clean-up', lambda: 'notify' in str(_turns(old, 'cleaning')))
    worker.terminate()
    worker.wait()

    node.stop()
    node.environment = None
    node.start()
    wait_until('the upgrade', lambda: ask(test, 'cluster status')['clusterVersion'] > 13)
    old.post('workflows/unanswered/cancel')
    return {'command': command}


USES = [Kind(f'uses-{language}', WITH_SERVE, functools.partial(_record_uses, language),
             (*NODE_FILES, 'tests')) for language in INTERPRETED]
FUNCTIONS = [Kind(f'function-{language}', WITH_FUNCTIONS[language],
                  functools.partial(_record_function, language), (*NODE_FILES, 'clerk', program))
             for language, program in TRIPS.items()]
PAGES = Kind('pages', WITH_INDEXED_ARCHIVES, _record_pages, (*NODE_FILES, 'wide.py'))
RULES_1 = [Kind(f'rules-1-{language}', WITH_RUN_LIMITS[:1],
                functools.partial(_record_rules_1, language), (*NODE_FILES, 'ledger', program))
           for language, program in STAYS.items()]
KINDS = [*USES, *FUNCTIONS, PAGES, *RULES_1]


def _resume(test):
    stored_node(test).start()
    return Programs(test, itertools.count(1000))  # for unused idempotency keys


def _raised_worker(programs, language, program, *words):
    """Serves the stored version with today's SDK, through `also`."""
    source = Path(programs.test.path(program))
    stored = source.read_text()
    raised = source.with_stem('raised')
    raised.write_text(stored.replace(*RAISED_VERSIONS[language]))
    return _worker(programs, ROOT, language, raised.name, *words)


def _wait_for_old_sdk(programs, name, reason):
    """Returns what the run has that needs the SDK of 0.8.0, once it waits for that reason."""
    wait = wait_until(f'{name} to wait', lambda: next((
        each for each in programs.get(f'workflows/{name}/why')['waits']
        if each['reason'] == reason and 'removedApi' in each['values']), None))
    assert 'the SDK of 0.8.0' in programs.test.pawl_ok('wf', 'why', name).out
    return wait['values']['removedApi']


@each_sample(*USES)
def test_workflows_with_uses_finish(test, sample):
    stored, new = sample.unpack(test), _resume(test)
    test.write('fixed', '')
    new.post('workflows/stuck/retry')
    for name in ('saga', 'race'):
        new.post(f'workflows/{name}/signals', type='go', data=7)
    assert _wait_for_old_sdk(new, 'saga', 'no-worker') == 'uses'

    _worker(new, OLD_SDK.build(), *stored['command'])
    assert new.output('saga') == [
        [{'id': 'a'}, [{'id': 'b'}]], ['note', 'validation', 402], 7, None]
    assert new.output('race') == [{'id': 'd!'}, [1, 7]]
    assert new.output('stuck') == [{'id': 'e'}]
    steps = [(name, given.get('output', given)['id']) for name, given in new.effects()]
    assert sorted(steps) == [('book', 'e'), ('release', 'a'), ('release', 'b')]

    shown = test.pawl_ok('wf', 'history', 'saga').out
    events = [event for event in new.history('saga') if event['event'] == 'step-completed']
    assert shown.count('step-completed') >= len(events) > 5 and '/do/0/pawl-code' in shown


@pytest.mark.parametrize('sample', [kind.samples[-1] for kind in USES], ids=str)
def test_nothing_new_gets_uses(test, sample):
    stored, new = sample.unpack(test), _resume(test)
    language = stored['command'][0]
    definition = new.get('definitions/program/versions/1.0.0')['definition']
    assert new.post('definitions', **definition)['existing']

    definition['document']['version'] = '9.0.0'
    assert new.request('POST', 'definitions', definition).json['reason'] == 'uses-removed'

    test.write('new.py', SUCCESSORS['python'])
    test.write('new.mjs', SUCCESSORS['typescript'])
    successor = _worker(new, ROOT, language, 'new.py' if language == 'python' else 'new.mjs')
    assert successor.wait(60) != 0 and 'is deployed with uses' in successor.log()


@each_sample(*FUNCTIONS)
def test_function_finishes(test, sample):
    stored, new = sample.unpack(test), _resume(test)
    has_rules_1 = 'rules' not in _turns(new, 'trip')[0]
    new.post('workflows/trip/signals', type='go', data='second')
    assert _wait_for_old_sdk(new, 'trip', 'no-worker') == (
        'rules-1' if has_rules_1 else 'unsafe-defaults')

    if stored['command'][0] in RAISED_VERSIONS and not has_rules_1:
        _raised_worker(new, *stored['command'])
    else:
        _worker(new, OLD_SDK.build(), *stored['command'])
    test.pawl_ok('task', 'complete', stored['task'], '--data', 'true', '--connection',
                 test.path('clerk'), nodes=test.nodes[0].client, namespace='default')

    assert new.output('trip') == [stored['seen'], 'second', True]
    assert _effects(test) == [['release', 'car'], ['release', 'room']]


@each_sample(PAGES)
def test_paged_operations_finish(test, sample):
    stored, new = sample.unpack(test), _resume(test)
    _raised_worker(new, *stored['command'])
    for number in reversed(range(1, WIDTH)):
        new.post('workflows/wide/signals', type=f'go-{number}', data=number)
    for child in wait_until('the children', lambda: len(found := _leaves(test)) == WIDTH and found):
        ask(test, f"wf signal '{child}' go --data true", 'default')

    assert new.output('wide') == [*([number, True] for number in range(WIDTH)), *range(WIDTH)]


@each_sample(*RULES_1)
def test_a_cancel_under_rules_1_finishes(test, sample):
    stored, new = sample.unpack(test), _resume(test)
    script = f"""printf '["notify", %s]\\n' "$(cat)" >>{test.path('ledger')}; echo null"""
    serve(test, 'notify', script, 'default')
    new.post('workflows/waiting/cancel')

    # Today's worker can serve this version, but not these runs.
    if stored['command'][0] in RAISED_VERSIONS:
        _raised_worker(new, *stored['command'])
        assert {_wait_for_old_sdk(new, guest, 'incident') for guest in GUESTS} == {'rules-1'}
        assert [effect for effect in _effects(test) if effect[0] == 'release'] == []

    _worker(new, OLD_SDK.build(), *stored['command'])
    if stored['command'][0] in RAISED_VERSIONS:
        wait_until('both workers', lambda: 2 == len([
            each for each in ask(test, 'worker ls', 'default')['workers']
            if 'stay:1.0.0' in each['types']]))
        for guest in GUESTS:
            new.post(f'workflows/{guest}/retry')

    for guest in GUESTS:
        assert test.pawl('wf', 'result', guest).code == 7
        assert new.get(f'workflows/{guest}')['status'] == 'cancelled'
        assert [name for name, value in _effects(test) if value == guest] == [
            'book', 'notify', 'release']
