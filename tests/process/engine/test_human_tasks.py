"""Human tasks: docs/guides/human-tasks.md."""
import concurrent.futures
import json
import shlex
import uuid

import pytest

from cluster import wait_until

pytestmark = pytest.mark.first

FORM = {'type': 'object', 'required': ['ok'], 'properties': {'ok': {'type': 'boolean'}}}
WITH = {'title': 'Refund ${ .n }', 'groups': ['finance', 'legal'], 'users': ['una'],
        'except': ['${ $workflow.startedBy }'], 'show': {'note': '${ "x" * 600 }'}, 'form': FORM}
ASK = {'call': 'pawl.human', 'with': WITH}
YES = "--data '{\"ok\": true}'"
PEOPLE = {'root': 'admin', 'ada': 'work --groups finance,legal', 'bob': 'work --groups finance',
          'rex': 'work,start --groups finance', 'una': 'work', 'sam': 'work --groups sales',
          'ops': 'start,read,control,serve:*'}


class Office:
    def __init__(self, test):
        self.test = test
        test.cluster(1).form()
        for name, can in PEOPLE.items():
            test.pawl_ok('auth', 'create', name, '--out', test.path(name), '--can', *can.split(),
                         namespace='shop')

    def run(self, name, line):
        return self.test.pawl('--connection', self.test.path(name), *shlex.split(line),
                              namespace='shop')

    def ok(self, name, line):
        outcome = self.run(name, line + ' -o json')
        assert outcome.code == 0, outcome.err
        return json.loads(outcome.out)

    def fails(self, name, line, message):
        outcome = self.run(name, line)
        assert outcome.code != 0 and message in outcome.err, outcome.err

    def file(self, name, *tasks, version='1.0.0'):
        document = {'dsl': '1.0.3', 'namespace': 'shop', 'name': name, 'version': version,
                    'metadata': {'pawl': {'defaults': 'standard'}}}
        with open(self.test.path('flow.json'), 'w') as file:
            json.dump({'document': document, 'do': list(tasks)}, file)
        return self.test.path('flow.json')

    def deploy(self, *arguments, **named):
        self.test.pawl_ok('def', 'deploy', self.file(*arguments, **named))

    def inbox(self, name):
        return [task['id'] for task in self.ok(name, 'task ls')['tasks']]

    def open(self, definition, workflow, by='rex'):
        self.ok(by, f'wf start {definition} --version 1.0.0 --id {workflow} -i \'{{"n": 1}}\'')
        return self.ok('ada', f'task ls {workflow}')['tasks'][0]['id']

    def clear(self):
        """Terminates the runs that a scenario has left open."""
        for run in self.test.pawl_ok('wf', 'ls', '-o', 'json').json['workflows']:
            if run['status'] in ('running', 'waiting', 'paused'):
                self.test.pawl('wf', 'terminate', run['workflowId'], namespace=run['namespace'])

    def check_empty(self):
        """A row without its task would make these reads fail."""
        assert [self.inbox(name) for name in ('root', 'ada', 'una')] == [[], [], []]


def _deciding(office):
    task = office.open('ask', 'one')
    assert [name for name in PEOPLE if name != 'ops' and office.inbox(name) == [task]] == [
        'root', 'ada', 'bob', 'una']
    shown = office.ok('una', f'task show {task}')
    assert set(shown) == {'id', 'namespace', 'title', 'openedAt', 'show', 'form', 'revision',
                          'lineage'}
    assert (shown['title'], shown['form']) == ('Refund 1', FORM)
    for line in (f'task show {task}', f'task complete {task} {YES}', f'task claim {task}'):
        office.fails('sam', line, 'no open task')
        office.fails('rex', line, 'excludes you')
        office.fails('ops', line, 'no permission to work')
    for line in ('wf show one', 'wf history one', 'wf ls', 'def ls', 'events', 'wf why one',
                 'cluster status', 'node status'):
        office.fails('ada', line, 'no permission')
    for name, verb in (('ops', 'complete'), ('root', 'complete'), ('root', 'fail')):
        office.fails(name, f'step {verb} {task[:36]}/do/0/ask/0', 'only a candidate')
    assert 'pawl.human' not in office.run('ops', 'worker ls').out + office.run(
        'root', 'cluster status').out
    assert office.ok('ops', 'wf why one')['waits'][0]['reason'] == 'human-task'
    assert [office.ok(name, 'task ls one')['tasks'] for name in ('sam', 'rex')] == [[], []]
    office.fails('ada', f'task complete {task} --data \'{{"ok": 1}}\'', 'still open')
    office.ok('ada', f'task claim {task}')
    office.fails('bob', f'task complete {task} {YES}', 'claimed by "ada"')
    office.fails('bob', f'task claim {task} --release', 'claimed by "ada"')
    assert f'{task}, claimed by ada' in office.run('ops', 'wf why one').out
    office.ok('root', f'task claim {task} --release')

    with concurrent.futures.ThreadPoolExecutor() as pool:
        tries = dict(pool.map(lambda name: (name, office.run(name, f'task complete {task} {YES}')),
                              ('ada', 'bob')))
    winner, loser = sorted(tries, key=lambda name: tries[name].code)
    assert tries[winner].code == 0 and f'completed by "{winner}"' in tries[loser].err, tries
    office.fails('sam', f'task complete {task} {YES}', 'no open task')
    result = json.loads(office.run('ops', 'wf result one').out)
    assert (result['value'], result['by']) == ({'ok': True}, winner)
    events = {event['event']: event for event in office.ok('ops', 'wf history one')['events']}
    assert events['human-task-opened']['value']['show'] == shown['show']
    assert events['step-completed']['actor'] == winner

    own = office.open('ask', 'own', by='root')
    office.fails('root', f'task complete {own} {YES}', 'excludes you')
    office.fails('root', f'task show {own}', "hint: the task's 'except' names you")
    office.fails('ada', f'task complete own {YES}', 'hint: pawl task ls')
    assert [name for name in ('root', 'ada') if '--all' in office.run(name, 'task ls').err] == [
        'root']
    office.fails('ops', "wf set own --input '{}'", 'cannot be changed')
    office.ok('ops', 'wf skip own --result \'{"by": "ada"}\'')
    assert json.loads(office.run('ops', 'wf result own').out)['by'] is None
    office.check_empty()


def _repairing(office):
    office.deploy('two', {'ask': ASK}, {'again': ASK})
    office.deploy('two', {'ask': ASK}, {'again': ASK}, {'more': {'do': []}}, version='2.0.0')
    office.deploy('two', {'ask': ASK}, {'again': {**ASK, 'with': {**WITH, 'title': 'New'}}},
                  version='3.0.0')
    office.ok('ada', f'task complete {office.open("two", "two")} {YES}')
    [second] = office.inbox('ada')
    office.ok('ops', 'wf fork two --from again --id copy')
    [copied] = set(office.inbox('ada')) - {second}
    office.fails('rex', f'task complete {copied} {YES}', 'excludes you')
    office.ok('ops', 'wf cancel copy')
    office.ok('ops', 'wf migrate two --to 2.0.0')
    assert office.inbox('ada') == [second]
    office.ok('ops', 'wf migrate two --to 3.0.0')
    office.fails('ada', f'task complete {second} {YES}', 'no open task')
    office.ok('ops', "wf move two --to ask --input '{}'")
    office.ok('ops', 'wf pause two')
    office.ok('ada', f'task complete {office.inbox("ada")[0]} {YES}')
    office.check_empty()
    office.ok('ops', 'wf resume two')
    assert len(office.inbox('ada')) == 1
    office.ok('ops', 'wf terminate two')
    office.ok('ops', 'wf delete two')
    office.check_empty()


def _ending(office):
    branches = [{'a': ASK}, {'b': ASK}]
    office.deploy('race', {'race': {'fork': {'compete': True, 'branches': branches}}})
    office.ok('ada', f'task complete {office.open("race", "race")} {YES}')
    office.deploy('late', {'ask': {**ASK, 'timeout': {'after': 'PT0.1S'}}})
    office.ok('rex', 'wf start late --id late')
    wait_until('the timeout', lambda: office.ok('ops', 'wf show late')['status'] == 'faulted')
    office.deploy('null', {'ask': {**ASK, 'with': {**WITH, 'except': ['${ .missing }']}}})
    office.run('rex', 'wf start null --id null')
    office.fails('ops', 'wf result null', "'except' contains null")
    office.check_empty()


def _guards(office):
    """The output must remain a value that workers accept, and a request ID belongs to its user."""
    office.deploy('free', {'ask': {**ASK, 'with': {'title': 'Free', 'groups': ['finance']}}})
    task = office.open('free', 'free')
    deep = '[' * 64 + ']' * 64
    office.fails('ada', f'task complete {task} --data {deep}', 'more than 64 levels')
    office.fails('ops', f'wf skip free --result {deep}', 'more than 64 levels')
    claim = f'task claim {task} --request {uuid.uuid4()}'
    complete = f'task complete {task} --data {deep[1:-1]} --request {uuid.uuid4()}'
    for line, message in ((claim, 'used by another user'), (complete, 'completed by "ada"')):
        assert office.ok('ada', line) == office.ok('ada', line)
        office.fails('bob', line, message)
        office.fails('sam', line, 'no open task')
    office.check_empty()


def _paging(office):
    for name, after in (('slow', 'P9D'), ('fast', 'P1D')):
        office.deploy(name, {'ask': {**ASK, 'timeout': {'after': after}}})
    never, slow, fast = (office.open(name, name) for name in ('ask', 'slow', 'fast'))
    first = office.ok('ada', 'task ls --limit 2')
    rest = office.ok('ada', f'task ls --after {first["next"]}')
    assert [task['id'] for task in first['tasks'] + rest['tasks']] == [fast, slow, never]
    assert rest['next'] is None


def _namespaces(office):
    """Without a namespace, the pages merge those in which the caller may work."""
    test = office.test
    for workflow in 'abc':
        office.open('ask', workflow)
    for namespace, after in (('bank-a', 'PT3H'), ('bank-b', 'PT2H'), ('vault', 'PT1H')):
        document = {'dsl': '1.0.3', 'namespace': namespace, 'name': 'ask', 'version': '1.0.0',
                    'metadata': {'pawl': {'defaults': 'standard'}}}
        tasks = [{'ask': {**ASK, 'timeout': {'after': after}}}]
        test.pawl_ok('def', 'deploy', '-', stdin=json.dumps({'document': document, 'do': tasks}))
        test.pawl_ok('--connection', test.path('root'), 'wf', 'start', 'ask', '--id', 'far',
                     '-i', '{"n": 1}', namespace=namespace)

    def ask(name, *words):
        return test.pawl('--connection', test.path(name), '-o', 'json', 'task', 'ls', *words)

    def listed(name, *words):
        page = ask(name, '--limit', '1', *words).json
        rest = ask(name, '--after', page['next'], *words).json['tasks'] if page['next'] else []
        return [task['namespace'] for task in page['tasks'] + rest]

    for name, can in (('teller', 'bank-*/work,vault/read'), ('roamer', '*/work')):
        test.pawl_ok('auth', 'create', name, '--out', test.path(name), '--can', can,
                     '--groups', 'finance,legal')
    assert listed('teller') == listed('teller', 'far') == ['bank-b', 'bank-a']
    assert listed('roamer') == ['vault', 'bank-b', 'bank-a', 'shop', 'shop', 'shop']
    assert listed('ada') == ['shop'] * 3 and listed('ada', 'far') == []
    assert 'no permission' in ask('ops').err


def _replacing(office):
    """A new credential takes over the tasks and the exclusions of its name, but no claim."""
    def create(file):
        office.ok('root', 'auth create tim --can work,start --groups legal '
                          f'--out {office.test.path(file)}')

    create('old')
    claimed, own = office.open('ask', 'claimed'), office.open('ask', 'tims', by='old')
    office.ok('old', f'task claim {claimed}')
    office.fails('root', f'task complete {claimed} {YES}', 'claimed by "tim"')
    office.ok('root', 'auth delete tim')
    create('new')
    office.fails('new', f'task claim {own}', 'excludes you')
    listed = office.run('new', 'task ls').out.split()
    assert listed[-2:] == ['Refund', '1'] and 'tim' not in listed
    assert office.run('new', f'task complete {claimed} {YES}').out == 'the task is now completed\n'


def _authoring(office):
    test = office.test
    office.fails('root', f'auth create x --can read --groups a --out {test.path("x")}', 'need')
    for arguments, message in (
            ({'title': 'a'}, 'no candidates'), ({**WITH, 'except': [None]}, 'name of a user'),
            ({**WITH, 'form': {'title': '${ .a }'}}, 'cannot contain expressions'),
            ({**WITH, 'form': {'type': 'colour'}}, 'the schema'), ({'users': ['a']}, 'title')):
        outcome = test.pawl('def', 'lint', office.file('bad', {'a': {**ASK, 'with': arguments}}))
        assert outcome.code != 0 and message in outcome.out + outcome.err, outcome.err
    warning = test.pawl('def', 'lint', office.file('ask', {'ask': ASK})).err
    assert 'if no candidate decides, it waits forever' in warning
    office.file('ask', {'ask': ASK}, {'who': {'set': '${ [$workflow.startedBy, .by, .value.ok] }'}})
    test.pawl_ok('def', 'test', test.write('flow.test.yaml', json.dumps({
        'definition': 'flow.json', 'scenarios': {'yes': {
            'input': {'n': 1}, 'steps': {'ask': {'output': {'ok': True}}},
            'expect': {'output': ['requester', 'approver', True]}}, 'named': {
            'input': {'n': 1}, 'steps': {'ask': {'output': {'ok': True}, 'by': 'eve'}},
            'expect': {'output': ['requester', 'eve', True]}}}})))


def case_human_tasks(test):
    """The scenarios share a node, and each runs even if an earlier one has failed."""
    office, failures = Office(test), []
    office.deploy('ask', {'ask': ASK})
    for scenario in (_authoring, _deciding, _repairing, _ending, _guards, _paging, _replacing,
                     _namespaces):
        try:
            office.clear()
            scenario(office)
        except Exception as failure:
            failures.append(failure)
    if failures:
        raise ExceptionGroup('scenarios have failed', failures)
