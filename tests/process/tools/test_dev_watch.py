"""`pawl dev FILE` deploys definitions when they are saved."""
import json
import pathlib
import re
import urllib.error
import urllib.request

import pytest

from cluster import free_ports, listens, wait_until

pytestmark = pytest.mark.sanitized
LISTEN = ('{ hold: { if: .hold, listen: { to: { one: { with: { type: go }, correlate: {} } } },'
          ' timeout: { after: P1D } } }')


def definition(name, *tasks, version='1.0.0', namespace='default'):
    return (f"# 1.0.0\ndocument: {{ title: 'üü 1.0.0', version: '{version}', dsl: '1.0.3',"
            f" namespace: {namespace}, name: {name}, metadata: {{ pawl: {{ defaults: safe }} }} }}"
            '\ndo:\n' + ''.join(f'  - {task}\n' for task in tasks))


def answer(number):
    return f'{{ answer: {{ set: {{ n: {number} }} }} }}'


class Project:
    def __init__(self, test, **files):
        self.test, self.folder = test, pathlib.Path(test.path('my flows'))
        (self.folder / 'deep').mkdir(parents=True)
        (self.folder / 'pawl.schema.json').write_text('{}')
        for name, text in files.items():
            (self.folder / f'{name}.yaml').write_text(text)
        test.write('pawl.yaml', 'namespaces: { default: { definitions: [ my flows ] } }\n')
        self.start()

    def start(self):
        test = self.test
        self.dev = test.spawn(f'dev-{len(test.programs)}', [
            test.pawl_path, 'dev', test.path('pawl.yaml'), '--listen', '127.0.0.1:0', '--data',
            test.path('d')])
        wait_until('the banner', lambda: 'Ctrl-C to stop\n' in self.dev.log())

    def save(self, name, text, printed):
        before = len(self.dev.log())
        (self.folder / '.new.yaml').write_text(text)
        (self.folder / '.new.yaml').replace(self.folder / f'{name}.yaml')
        wait_until(printed, lambda: printed in self.dev.log()[before:])
        return self.dev.log()[before:]

    def run(self, name):
        return json.loads(self.test.pawl_ok('wf', 'start', name, '-i', '{}', '--wait').out)['n']


def test_a_save_changes_new_runs_only(test):
    project = Project(test, a=definition('a', LISTEN, answer(1)), **{'a.test': 'scenarios: {}'})
    banner = project.dev.log().splitlines()
    assert len(banner) == 5 and '/v1/login' in banner[0] and 'default/a;' in banner[2], banner
    test.pawl_ok('wf', 'start', 'a', '--id', 'open', '-i', '{"hold": true}')
    second = definition('a', LISTEN, answer(2))
    project.save('a', second, 'deployed default/a@1.0.0+dev.0002')
    assert project.run('a') == 2
    pinned = ('wf', 'start', 'a', '-i', '{}', '--wait', '--version')
    assert test.pawl_ok(*pinned, '1.0.0').json == {'n': 2}
    assert test.pawl_ok(*pinned, '1.0.0+dev.0001').json == {'n': 1}
    assert 'has no version' in test.pawl(*pinned, '1.0.1').err
    assert banner[1].endswith(f" PAWL_CONNECTION='{test.path('d', 'connection')}'")
    assert test.pawl_ok('def', 'show', 'a', '--source').out == second.replace(
        "version: '1.0.0", "version: '1.0.0+dev.0002")
    test.pawl_ok('wf', 'signal', 'open', 'go')
    assert test.pawl_ok('wf', 'result', 'open').json == {'n': 1}

    for text, printed in ((second.replace('set:', 'sett:'), 'a.yaml:5:'), ('', 'error'),
                          ('scenarios: {}', 'this is a file of scenarios'),
                          (definition('a', answer(9), namespace='other'),
                           "a.yaml:2:75: error: document.namespace is 'other'")):
        assert printed in project.save('a', text, 'was not deployed')
        assert project.run('a') == 2
    project.save('a', second, 'unchanged default/a@1.0.0+dev.0002')

    project.dev.terminate()
    assert project.dev.wait() == 0
    project.start()
    project.save('a', definition('a', LISTEN, answer(1)), 'deployed default/a@1.0.0+dev.0003')
    assert project.run('a') == 1
    test.pawl_ok('def', 'deploy', test.write('b.yaml', definition('a', answer(5), version='2.0.0')))
    project.save('a', second, 'deployed default/a@2.0.0+dev.0001')
    assert project.run('a') == 2
    assert test.pawl_ok('def', 'deploy', project.folder).out == 'deployed default/a@1.0.0\n'


def test_the_warnings_of_the_cluster_are_printed(test):
    project = Project(test, a=definition('a', answer(1)),
                      b=definition('a', answer(2), version='2.0.0'))
    warning = 'a.yaml: warning: '
    assert warning not in project.dev.log()
    test.pawl_ok('def', 'withdraw', 'a@1.0.0')
    project.dev.terminate()
    assert project.dev.wait() == 0

    project.start()
    assert project.dev.log().count(warning) == 1 and 'withdrawn' in project.dev.log()


def test_a_pedantic_project_deploys_no_warning(test):
    patient = LISTEN.replace(', timeout: { after: P1D }', '')
    project = Project(test, a=definition('a', patient, answer(1)))
    assert '[no-timeout]' in project.dev.log() and project.run('a') == 1
    project.dev.terminate()
    assert project.dev.wait() == 0

    settings = 'namespaces: { default: { definitions: [ my flows ], pedantic: true } }\n'
    test.write('pawl.yaml', settings)
    project.start()
    assert '[no-timeout]' in project.save('a', definition('a', patient, answer(2)), 'not deployed')
    assert project.run('a') == 1

    test.write('pawl.yaml', settings.replace('true', 'false'))
    wait_until('the deployment', lambda: project.run('a') == 2)


def test_children_copies_and_older_versions(test, monkeypatch):
    def parent(name, version):
        return definition(name, '{ go: { run: { workflow: { namespace: default, name: child,'
                                f" version: '{version}' }} }} }} }}")
    monkeypatch.chdir(test.directory)
    project = Project(test, parent=parent('parent', '1.0.0'), pinned=parent('pinned', '0.9.0'))
    project.save('deep/child', definition('child', answer(1)), 'deployed default/child@')
    project.save('old', definition('child', answer(0), version='0.9.0'), 'child@0.9.0\n')
    project.save('deep/child', definition('child', answer(2)), 'deployed default/child@')
    project.save('copy', definition('child', answer(3)), 'child.yaml also defines child@1.0.0')
    assert (project.run('parent'), project.run('pinned')) == (2, 0)
    (project.folder / 'deep/child.yaml').unlink()
    wait_until('the copy to take over', lambda: project.run('parent') == 3)
    test.write('pawl.yaml', 'namespaces: { default: { connect: { secrets: missing } } }\n')
    wait_until('the advice', lambda: 'pawl.yaml again' in
               project.dev.log().partition('has 1 mistake')[2])
    printed = project.dev.log().split('Ctrl-C to stop')[1]
    for line in ('my flows/copy.yaml was not deployed', 'pawl.yaml:1:46: cannot read missing:',
                 'error: the reload changed nothing: pawl.yaml has 1 mistake'):
        assert f'\n{line}' in printed


def test_a_renamed_definition_loses_its_schedule(test):
    def scheduled(name):
        return definition(name, answer(1)) + 'schedule: { every: P1D }\n'

    def wait_scheduled(*names):
        def look():
            listed = test.pawl_ok('-o', 'json', 'schedule', 'ls').json['schedules']
            return sorted(at['definition'] for at in listed) == sorted(names)
        wait_until(f'the schedules {names}', look)

    project = Project(test, a=scheduled('one'), b=scheduled('two'), c=scheduled('three'))
    test.pawl_ok('def', 'deploy', test.write('other.yaml', scheduled('by-hand')))
    project.save('b', scheduled('new'), 'no file defines default/two any more')
    wait_scheduled('by-hand', 'one', 'new', 'three')
    assert project.run('two') == 1
    project.save('b', scheduled('two'), 'no file defines default/new any more')
    wait_scheduled('by-hand', 'one', 'two', 'three')
    (project.folder / 'c.yaml').unlink()
    wait_scheduled('by-hand', 'one', 'two')

    project.dev.terminate()
    assert project.dev.wait() == 0
    (project.folder / 'a.yaml').write_text(scheduled('first'))
    (project.folder / 'b.yaml').write_text(scheduled('two').replace('set:', 'sett:'))
    project.start()
    wait_scheduled('by-hand', 'first', 'two')


def start_project(test, file):
    dev = test.spawn(f'dev-{len(test.programs)}',
                     test.words('dev', file, '--listen', '127.0.0.1:0'))
    wait_until('the banner', lambda: 'Ctrl-C to stop\n' in dev.log())
    return dev, dict(re.findall(r'(PAWL_URL|PAWL_TOKEN)=(\S+)', dev.log()))


def test_a_project_keeps_its_token(test):
    test.environment['TMPDIR'] = test.directory
    tokens = []
    for name in ('pawl.yaml', 'other.yaml', './pawl.yaml'):
        dev, exported = start_project(test, test.write(name, '{}'))
        tokens.append(exported['PAWL_TOKEN'])
        request = urllib.request.Request(f'{exported["PAWL_URL"]}/v1/whoami',
                                         headers={'Authorization': f'Bearer {tokens[-1]}'})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
            assert json.load(response)['name'] == 'developer'
        dev.terminate()
        assert dev.wait() == 0
    assert tokens[0] == tokens[2] != tokens[1]


def test_the_reason_of_a_rejected_webhook_is_printed(test):
    test.environment.update(TMPDIR=test.directory, TOKEN='first-0123456789abcdef')
    [port] = free_ports(1)
    rule = {'path': '/in', 'verify': {'scheme': 'token', 'secret': {'env': 'TOKEN'}},
            'start': {'definition': 'sample', 'input': '${ error(.card) }',
                      'requestId': '${ $delivery.id }'}}
    dev, _ = start_project(test, test.write('pawl.yaml', json.dumps({
        'ports': {'webhooks': port}, 'namespaces': {'default': {'webhooks': {'in': [rule]}}}})))
    assert f'Webhooks:  http://127.0.0.1:{port}\n' in dev.log()
    wait_until('the listener', lambda: listens(f'127.0.0.1:{port}'))

    with pytest.raises(urllib.error.HTTPError):
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            f'http://127.0.0.1:{port}/in', b'{}')
    wait_until('the reason', lambda: re.search(r'\nwarning: answered 401 at /in: \w', dev.log()))
    with pytest.raises(urllib.error.HTTPError):
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(urllib.request.Request(
            f'http://127.0.0.1:{port}/in', b'card=VISA',
            {'Authorization': 'Bearer first-0123456789abcdef'}))
    wait_until('the quoted value', lambda: 'answered 422 at /in: VISA' in dev.log())
    assert 'listening' not in dev.log()
    dev.terminate()
    assert dev.wait() == 0


def test_a_save_and_its_migration_state_their_consequences(test):
    reader = "{ use: { set: { n: '${ .n }' } } }"
    project = Project(test, a=definition('a', '{ rest: { wait: P1D } }', reader))
    for name in ('one', 'two'):
        test.pawl_ok('wf', 'start', 'a', '--id', name, '-i', '{"n": 1}')

    warning = "/do/2/use reads '.', which now comes from 'tell' instead of the workflow's input"
    edited = definition('a', '{ rest: { wait: PT0.001S } }', '{ tell: { call: tell } }', reader,
                        version='1.1.0')
    assert f'a.yaml: warning: {warning}' in project.save('a', edited, 'deployed default/a@1.1.0')
    dry = test.pawl_ok('wf', 'migrate', 'one', '--to', '1.1.0', '--accept', '--dry-run').out
    assert warning in dry and 'rest keeps its old deadline' in dry and '--renew-deadlines' in dry

    batch = ('batch', 'migrate', '--query', 'definition = a', '--to', '1.1.0', '--accept',
             '--renew-deadlines')
    rows = test.pawl_ok(*batch, '--dry-run').out.splitlines()
    assert ['2' in row.split() for row in rows if 'expires immediately' in row] == [True], rows
    test.pawl_ok(*batch, '--yes', '--wait')
    wait_until('both waits end', lambda: test.pawl_ok('wf', 'count', '@task = tell').json == 2)


def test_a_search_names_the_child_with_the_incident(test):
    child = '{ pay: { run: { workflow: { namespace: default, name: b, version: latest } } } }'
    Project(test, a=definition('a', child), b=definition('b', answer("'${ .n + [] }'")))
    test.pawl_ok('wf', 'start', 'a', '--id', 'o', '-i', '{"n": 1}', '--attributes', '{"order": 7}')
    wait_until('the incident', lambda: test.pawl_ok('wf', 'count', 'incident = true').json == 1)

    note, name = test.pawl_ok('wf', 'ls', 'order = 7').err.strip().rsplit(' ', 1)
    assert note == 'o is blocked by an incident in its child workflow'
    assert name in test.pawl_ok('wf', 'ls', 'incident = true').out
    assert name in test.pawl('wf', 'set', 'o', '--input', '{}').err
    assert 'hint: for the repairs, run pawl wf why' in test.pawl_ok('wf', 'why', 'o').err
