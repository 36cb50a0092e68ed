"""Workflows as code, in Python and TypeScript, on real clusters."""
import datetime
import functools
import http.server
import itertools
import json
import os
import pathlib
import re
import sys
import threading
import time

import pytest

from cluster import ROOT, SHIPPED, wait_until
from code_programs import COMMANDS, DAY_MS, HERE, Programs, offline
from gateway import token_of

each_language = pytest.mark.parametrize('language', COMMANDS)
PYTEST = (sys.executable, '-B', '-m', 'pytest', '-p', 'no:cacheprovider', '-o', 'addopts=')
SOURCE = r'program\.(py|mjs):\d+: '
VALUES = [2**63 - 1, 0.1, 1e300, 3.0, 'é\u2028😀', '${ . }', {'received': {'time': 1}, '1': None}]
TOUR = [  # instructions with their results
    (['book', {'id': VALUES}], {'id': VALUES}),
    (['commit'], None),
    (['note', {'id': 'a'}], {'id': 'a!'}),
    (['try', ['twice', {'fails': True, 'status': 503}]], ['twice', 'validation', 503]),
    (['try', ['unserved', {}]], ['unserved', 'timeout', 408]),
    (['all', []], []),
    (['all', [['book', {'id': 'b'}], ['sleep', 1], ['review', 1], ['nested', []]]],
     [{'id': 'b'}, None, None, []]),
    (['try', ['all', [['note', {'fails': True}], ['book', {'fails': True}]]]],
     ['note', 'validation', 402]),
    (['try', ['race', [['review'], ['note', {'fails': True}]]]], ['note', 'validation', 402]),
    (['race', [['sleep', DAY_MS], ['go', DAY_MS]]], [1, False]),
    (['go'], True),
    (['go', 1], None),
    (['try', ['nested', [['book', {'id': 'c'}], ['fail']]]],
     ['nested', 'https://example.com/no', 409]),
    (['successor', [['go']]], None),
    (['compensate'], None),
    (['audit'], {'approved': True}),
]


@pytest.fixture
def programs(test):
    test.use_node(worker_lease='1m')
    return Programs(test)


@each_language
def test_the_stored_definition_and_histories_match(language):
    assert offline(language, 'definition') == json.loads((HERE / 'definition-1.json').read_text())
    for writer in COMMANDS:
        assert offline(language, 'replay', HERE / f'history-1-{writer}.json') == [None]


@each_language
@pytest.mark.first
def test_every_operation(test, programs, language):
    programs.worker(language, 0, PAWL_TOKEN=token_of(test, 'own', 'read,deploy,serve:*'))
    programs.start('tour', *(instruction for instruction, _ in TOUR), ['values'])
    programs.post('workflows/tour/signals', type='go', data=False)
    programs.post('workflows/tour/signals', type='go')
    task = programs.wait_event('tour', 'human-task-opened', '/audit')['detail']
    decide = ('task', 'complete', task, '--data', '{"approved": true}')
    assert test.pawl(*decide).code != 0, 'the starter must not decide'
    token_of(test, 'other', 'admin')
    test.pawl_ok(*decide, '--connection', test.path('other.pawl'))

    *results, values = programs.output('tour')
    assert results == [result for _, result in TOUR] and values[:2] == ['tour', '1.0.0']
    assert [each['output'] for kind, each in programs.effects() if kind == 'release'] == [
        {'id': 'c'}, {'id': 'b'}]
    assert sum(line['type'] == 'twice' for line in programs.ledger()) == 2
    if os.environ.get('PAWL_REWRITE'):
        events = [json.dumps({key: event.get(key) for key in ('event', 'task', 'type', 'value')})
                  for event in programs.history('tour')
                  if event['event'] in ('step-scheduled', 'step-completed')]
        (HERE / f'history-1-{language}.json').write_text('[[\n' + ',\n'.join(events) + '\n]]\n')


@each_language
@pytest.mark.shared
def test_a_worker_outage_moves_no_timer(test, programs, language):
    def seconds(event, key='time'):
        return datetime.datetime.fromisoformat(event[key]).timestamp()

    race = ['race', [['sleep', 600], ['sleep', 300]]]
    programs.start('sleep', ['sleep', DAY_MS])
    programs.start('race', race)
    programs.start('all', ['all', [['note', {'id': 'a'}], ['review', DAY_MS], ['sleep', DAY_MS]]])
    time.sleep(2)  # the outage
    worker = programs.worker(language)
    assert programs.output('race') == [[1, None]]

    for name in ('sleep', 'all'):
        wait = programs.wait_event(name, 'wait-started', '/sleep')
        entry = programs.wait_event(name, 'step-completed', '/pawl-code')['value']
        dispatch = programs.wait_event(name, 'step-dispatched', '/pawl-code')
        due = entry['received']['time'] + DAY_MS / 1000
        # Only the time for which the worker held the code step is lost.
        held = seconds(wait) - seconds(dispatch)
        assert -0.002 <= seconds(wait, 'dueAt') - due <= held + 0.002
    assert entry['arguments'][1]['arguments']['timeoutMs'] == DAY_MS - entry['lateMs']

    worker.terminate()
    worker.wait()
    test.write('histories.json', json.dumps([programs.history(name) for name in ('race', 'all')]))
    for reader in COMMANDS:
        assert offline(reader, 'replay', test.path('histories.json')) == [None, None]


@each_language
@pytest.mark.shared
def test_retry_resolves_incidents_and_repeats_no_work(test, programs, language):
    programs.worker(language, 0)
    fixed, edited = test.path('fixed'), test.path('edited')

    def broken(name):
        return ['book', {'id': name, 'failsUntil': fixed}]
    programs.start('one', broken('one'))
    programs.start('all', ['all', [['book', {'id': 'fine'}], broken('all')]])
    programs.start('race', ['race', [['go'], broken('race')]])
    programs.start('defect', ['note', {'id': 'defect'}], ['needs', fixed])
    programs.start('changed', ['exists', edited], ['note', {'id': 'changed'}], ['go'])
    programs.wait_event('changed', 'listen-started', '/go')
    test.write('edited', '')
    programs.post('workflows/changed/signals', type='go')
    for name, message in {'one': 'declined', 'all': 'declined', 'race': 'declined',
                          'defect': '.*o such file',
                          'changed': r'operation 1 is now note.*true.* has note.*false'}.items():
        assert re.search(SOURCE + message, programs.incident(name))

    os.rename(edited, fixed)
    for name, output in {'one': [{'id': 'one'}], 'all': [[{'id': 'fine'}, {'id': 'all'}]],
                         'race': [[1, {'id': 'race'}]], 'defect': [{'id': 'defect!'}, True],
                         'changed': [False, {'id': 'changed!'}, True]}.items():
        programs.post(f'workflows/{name}/retry')
        assert programs.output(name) == output
    assert (len(programs.effects()), len(programs.ledger())) == (6, 9)

    programs.start('invalid', ['go'])
    programs.wait_event('invalid', 'listen-started', '/go')
    programs.post('workflows/invalid/skip', output='yes')
    assert re.search(SOURCE + 'the result of go is invalid', programs.incident('invalid'))
    programs.post('workflows/invalid/set', input={'value': ['yes']})
    programs.post('workflows/invalid/retry')
    assert programs.output('invalid') == ['yes']


@each_language
@pytest.mark.shared
def test_retry_does_not_repeat_an_at_most_once_step(test, programs, language):
    worker = programs.worker(language)
    held = ['once', {'holdsUntil': test.path('never')}]
    programs.start('uncaught', held, ['sleep', 1])
    programs.start('caught', ['try', held], ['sleep', 1])
    wait_until('both steps', lambda: len(programs.ledger()) == 2)
    worker.terminate()
    worker.wait()
    programs.worker(language)
    assert programs.output('caught') == [['once', 'outcome-unknown', 408], None]
    for action, body in (('retry', {}), ('skip', {'output': 'done'})):
        assert 'retry does not repeat it' in programs.incident('uncaught')
        programs.post(f'workflows/uncaught/{action}', **body)
    assert (programs.output('uncaught'), len(programs.ledger())) == (['done', None], 2)


@each_language
@pytest.mark.shared
def test_a_saga_compensates_unknown_outcomes_without_an_operator(programs, language):
    charges = [{'id': 'paid'}, {'effect': 'unknown'}, {'effect': 'none'}, {'effect': 'done'}]
    expected = [*(['charge', each] for each in charges),
                ['release', {'input': {'effect': 'done'}, 'output': None}],
                ['release', {'input': {'effect': 'unknown'}, 'output': None}],
                ['release', {'input': {'id': 'paid'}, 'output': {'id': 'paid'}}]]
    assert offline(language, 'saga', json.dumps(charges)) == expected

    programs.worker(language)
    wait_until('the deployment', lambda: 'saga' in str(programs.get('definitions')))
    programs.post('workflows', definition='saga', workflowId='saga', input=charges)
    assert (programs.output('saga'), programs.effects()) == (None, expected)


@each_language
@pytest.mark.shared
def test_retry_does_not_repeat_work_that_was_accepted(programs, language):
    programs.worker(language)
    for step, effect, attempts in (('once', 'done', 1), ('once', 'unknown', 1), ('once', 'none', 2),
                                   ('book', 'done', 1), ('twice', 'done', 1)):
        before = len(programs.ledger())
        name = programs.start(f'{step}-{effect}', [step, {'effect': effect}])
        assert ('retry does not repeat it' in programs.incident(name)) == (attempts == 1)
        programs.request('POST', f'workflows/{name}/retry', {})
        programs.incident(name)
        assert len(programs.ledger()) - before == attempts, name

        programs.post(f'workflows/{name}/skip', output='by hand')
        assert programs.output(name) == ['by hand']


@each_language
@pytest.mark.shared
def test_finally_and_a_forgotten_helper_raise_incidents(test, programs, language):
    programs.worker(language, 0)
    programs.start('forgotten', ['forget', ['fail']])
    assert re.search(SOURCE + '.* is not awaited', programs.incident('forgotten'))

    failing = ['book', {'failsUntil': test.path('fixed')}]
    programs.start('saga', ['finally', [failing, ['compensate']]])
    programs.wait_event('saga', 'workflow-faulted', '')
    programs.start('late', ['finally', [failing, ['note', {'id': 'unlock'}]]])
    assert re.search(SOURCE + 'declined; retry does not repeat book', programs.incident('late'))
    test.write('fixed', '')
    test.pawl_ok('wf', 'fork', 'late', '--from', 'book', '--id', 'again')
    assert programs.output('again') == [{'id': None}]


@pytest.mark.shared
def test_the_connector_serves_a_step_with_a_secret(test, programs):
    class Echo(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200 if self.headers['X-Key'] == 'sesame' else 403)
            self.send_header('Content-Type', 'application/json')
            self.end_headers()
            self.wfile.write(b'{"open": true}')
    server = http.server.HTTPServer(('127.0.0.1', 0), Echo)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    test.defer(server.shutdown)
    os.mkdir(test.path('secrets'))
    test.write('secrets/key', 'sesame')
    test.spawn('connect', test.words('connect', 'http', '--allow', 'private', '--secrets',
                                     test.path('secrets')))
    programs.worker('python')
    programs.start('get', ['get', {'url': f'http://127.0.0.1:{server.server_port}/'}])
    assert programs.output('get') == [{'open': True}]
    assert 'sesame' not in json.dumps(programs.history('get'))


def blocks(page, language):
    return re.findall(rf'^```{language}\n(.*?)^```$', pathlib.Path(ROOT, page).read_text(),
                      re.S | re.M)


def finished(test, environment, *words):
    path = f'{test.options.build}/bin:{os.environ["PATH"]}'
    program = test.spawn('command', words, environment | {'PATH': path})
    assert program.wait() == 0, program.log()
    return program.log()


def wait_deployed(programs, name):
    wait_until(name, lambda: 'version' in programs.get(f'definitions/{name}'))


@each_language
def test_the_reference_page(test, programs, language):
    page, python = 'docs/older/workflow-uses.md', test.path('order.py')
    test.write('order.py', '\n'.join(blocks(page, 'python')))
    script = blocks(page, 'ts')[0].replace('<number, string>', '').replace(': number', '')
    test.write('order.mjs', script.replace('pawl-sdk', f'{ROOT}/sdk/typescript/dist/index.js'))
    token = token_of(test, 'own', 'read,deploy,serve:order:*,serve:payment.*')
    words = [sys.executable, python] if language == 'python' else ['node', test.path('order.mjs')]
    test.spawn('worker', words, programs.environment | {'PAWL_TOKEN': token})
    wait_deployed(programs, 'order')
    assert '"paid 20"' in finished(test, test.environment, 'sh', '-ec', blocks(page, 'sh')[0])
    programs.post('workflows', definition='order', workflowId='open', input=5)
    programs.wait_event('open', 'listen-started', '/approved')
    programs.post('workflows', definition='order', workflowId='open', input=6, onConflict='queue')
    assert '6 passed' in finished(test, programs.environment, *PYTEST, '-Werror::RuntimeWarning',
                                  python)

    # The open run is waiting, and a queued run with its ID is newer.
    test.write('changed.py', pathlib.Path(python).read_text().replace('(total)', '(total + 1)'))
    check = test.spawn('check', [*PYTEST, test.path('changed.py'), '-k', 'open_runs'],
                       programs.environment)
    assert check.wait() == 1 and 'operation 1 is now payment.charge(6)' in check.log()


class Author:
    """Writes random programs whose outputs and effects do not depend on timing."""

    def __init__(self, random, name):
        self.random, self.ids = random, (f'{name}/{n}' for n in itertools.count())

    def step(self, **more):
        return [self.random.choice(['book', 'note']), {'id': next(self.ids), **more}]

    def part(self, is_child):
        kind = self.random.randrange(5 if is_child else 6)
        if kind == 5:
            return ['nested', self.program(2, True) + [['fail']] * self.random.randrange(2)]
        if kind == 4:  # Not `book`: after a lost worker, its outcome would need an operator.
            return ['note', {'id': next(self.ids), 'fails': True}]
        return ['sleep', self.random.randrange(20)] if kind == 3 else self.step()

    def program(self, length, is_child=False):
        part = functools.partial(self.part, is_child)
        choices = [
            self.step, self.step, lambda: ['compensate'], lambda: ['commit'], lambda: ['review', 1],
            lambda: ['try', part()],
            lambda: ['try', ['all', [part() for _ in range(self.random.randrange(5))]]],
            lambda: ['try', ['race', self.random.sample([part(), ['sleep', DAY_MS]], 2)]],
        ]
        return [self.random.choice(choices)() for _ in range(length)]


def balance(effects):
    """Return the bookings that remain. Each release must follow its own booking."""
    booked = set()
    for kind, arguments in effects:
        if kind == 'book':
            assert arguments['id'] not in booked
            booked.add(arguments['id'])
        elif kind == 'release':
            booked.remove(arguments['output']['id'])
    return booked


@pytest.mark.slow
@pytest.mark.random
def test_random_programs_survive_killed_workers_and_leaders(test):
    cluster = test.cluster(3, worker_lease='5s', **SHIPPED).form()
    programs, written = Programs(test), {}
    kinds = [*itertools.product(COMMANDS, (0, 1)), *itertools.product(COMMANDS, (100,))]
    workers = [programs.worker(*kind) for kind in kinds[:4]]
    for turn in range(2):
        gate = test.path(f'gate-{turn}')
        for name in (f'{turn}-{n}' for n in range(10)):
            author = Author(test.random, name)
            written[name] = [*author.program(test.random.randrange(8)),
                             author.step(holdsUntil=gate), ['go'], *author.program(4)]
            programs.start(name, *written[name])
            programs.post(f'workflows/{name}/signals', type='go', data='now')
        wait_until('a held step', lambda gate=gate: gate in str(programs.ledger()), 180)
        leader = cluster.leader()
        for program in (leader, *workers):
            assert program.is_running(), program.log()
            program.kill()
        test.write(f'gate-{turn}', '')
        workers = [programs.worker(*kind) for kind in (kinds[4:] if turn == 0 else kinds[:4])]
        leader.start()
        outputs = [programs.output(name) for name in written]

    test.write('programs.json', json.dumps(list(written.values())))
    test.write('histories.json', json.dumps([programs.history(name) for name in written]))
    effects = programs.effects()
    assert all([line['type'], line['input']] in effects for line in programs.ledger())
    assert len(programs.ledger()) > len(effects), 'the faults did not interrupt any step'
    for language in COMMANDS:
        expected = offline(language, 'memory', test.path('programs.json'))
        calls = [call for run in expected for call in run['calls'] if call[0] != 'nested']
        assert outputs == [run['output'] for run in expected]
        assert sorted(map(json.dumps, effects)) == sorted(map(json.dumps, calls))
        assert balance(effects) == balance(calls)
        offline(language, 'replay', test.path('histories.json'))
