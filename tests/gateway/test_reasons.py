"""Provokes errors, findings and waits, and checks their reasons, values, hints and manual pages."""
import json
import re
from pathlib import Path

import pytest
from gateway import Gateway

DOCS = Path(__file__).parents[2] / 'docs'
REFERENCE = (DOCS / 'reference/reasons.md').read_text()
API = '/v1/namespaces/default/'
LISTEN = """{listen: {to: {any: [{with: {type: paid},
  correlate: {id: {from: .data.id, expect: '${ $workflow.workflowId }'}}}, {with: {type: b}}]}}}"""
FORM = '{type: object, properties: {lines: {items: {required: [sku]}}}}'
TASKS = {
    'done': '{set: {a: 1}}',
    'step': '{call: work}',
    'web': '{call: http, with: {method: get, endpoint: "https://shop.example"}}',
    'both': '{fork: {branches: [a: {call: work}, b: {call: work}]}}',
    'listen': LISTEN,
    'failed': '{raise: {error: {type: validation, status: 400}}}',
    'parent': '{run: {workflow: {namespace: default, name: listen, version: 1.0.0}}}',
    'human': f'{{call: pawl.human, with: {{title: Check, groups: [staff], form: {FORM}}}}}',
}
ERRORS = [
    ('wf show nobody', 'workflow-not-found', {'workflowId': 'nobody'}, '-n selects'),
    ('wf result nobody', 'workflow-not-found', {'workflowId': 'nobody'}, ''),
    ('wf result failed', 'workflow-failed', {'status': 'faulted'}, ''),
    ('wf start nothing', 'definition-not-found', {'definition': 'nothing'}, ''),
    ('wf start step --id step', 'workflow-exists', {'workflowId': 'step'}, ''),
    ('wf pause done', 'run-finished', {'status': 'completed'}, ''),
    ('wf signal failed paid', 'run-faulted', {}, ''),
    ('wf skip both', 'task-ambiguous', {}, '--task'),
    ('wf fork step --from first --id listen', 'fork-id-in-use', {'workflowId': 'listen'}, '--id'),
    ('wf migrate step --to 2.0.0', 'migration-blocked', {'needsMapping': True}, '--map OLD=NEW'),
    ('limit rm work', 'limit-paused', {'type': 'work'}, 'pawl limit resume'),
    ('task show nothing', 'task-not-found', {}, 'pawl task ls'),
    ('cluster remove nobody', 'member-not-found', {}, 'pawl cluster status'),
]
WAITS = [
    ('web', 'no-worker', {'isConnector': True}, 'pawl connect TYPE'),
    ('step', 'limit', {'paused': True}, 'pawl limit resume'),
    ('parent', 'child-workflow', {}, 'pawl wf why accepts'),
    ('failed', 'failed', {'canMove': True}, 'pawl wf move'),
    ('listen', 'event', {'events': [
        {'type': 'paid', 'expected': [{'from': '.data.id', 'value': 'listen'}]},
        {'type': 'b', 'expected': []}]}, ''),
]


def source(name, task, version='1.0.0', key='first'):
    return (f'document: {{dsl: 1.0.3, namespace: default, name: {name}, version: {version}, '
            f'metadata: {{pawl: {{defaults: standard}}}}}}\n'
            f'do: [{key}: {task}]\n')


def expect(found, reason, values):
    """Also checks that the reference describes every value."""
    assert found.get('reason') == reason, found
    assert found['values'].items() >= values.items(), found
    [row] = re.findall(rf'^\| `{reason}` \|(.*)', REFERENCE, re.M)
    assert [key for key in found['values'] if f'`{key}`' not in row] == []


def deploy(test, *names):
    test.pawl_ok('def', 'deploy', *(test.write(f'{name}.yaml', source(name, TASKS[name]))
                                    for name in names))


@pytest.fixture
def gateway(test):
    test.cluster(1).form()
    return Gateway(test).start()


def test_errors_and_waits(test, gateway):
    deploy(test, *TASKS)
    test.pawl_ok('limit', 'pause', 'work')
    for name in TASKS:
        gateway.post(API + 'workflows', {'definition': name, 'workflowId': name})
    renamed = test.write('renamed.yaml', source('step', TASKS['step'], '2.0.0', 'other'))
    test.pawl_ok('def', 'deploy', renamed)

    for command, reason, values, hint in ERRORS:
        problem = json.loads(test.pawl(*command.split(), '-o', 'json').err)
        expect(problem, reason, values)
        assert hint in problem.get('hint', ''), command
    assert '--map OLD=NEW' in test.pawl('def', 'diff', test.path('step.yaml'), renamed).err

    for name, reason, values, hint in WAITS:
        [wait] = gateway.get(f'{API}workflows/{name}/why').json['waits']
        expect(wait, reason, values)
        why = test.pawl_ok('wf', 'why', name)
        assert hint in (why.out if 'choices' in wait else why.err), name

    expect(gateway.post(API + 'workflows/done/pause', {}).json, 'run-finished',
           {'status': 'completed'})
    assert gateway.post(API + 'workflows', {'typo': 1}).json['reason'] == 'invalid'
    assert json.loads(test.pawl('wf', 'show', '-o', 'json').err)['reason'] == 'invalid'
    assert gateway.get('/v1/whoami', token=None).json['reason'] == 'unauthenticated'
    expect(gateway.get('/v1/nothing').json, 'path-not-found', {})
    expect(gateway.get(API + 'workflows/failed/result').json, 'workflow-failed',
           {'status': 'faulted'})
    gateway.post(API + 'workflows/both/terminate', {})
    expect(gateway.get(API + 'workflows/both/result').json, 'workflow-failed',
           {'status': 'terminated'})
    for name in ('done', 'step'):
        reused = gateway.post(API + 'workflows', {'definition': name},
                              headers={'Idempotency-Key': 'once'}).json
    expect(reused, 'request-id-reused', {'hasOtherContent': True})

    [wait] = gateway.get(API + 'workflows/human/why').json['waits']
    complete = ('task', 'complete', wait['values']['taskId'], '-o', 'json', '--data')
    for count in (1, 5000):
        data = json.dumps({'lines': [{'sku': 1}] * count + [{}]})
        expect(json.loads(test.pawl(*complete, data).err), 'schema-mismatch',
               {'path': f'/lines/{count}', 'missing': 'sku'})
    test.pawl_ok(*complete, '{}')
    user = test.pawl_ok('wf', 'result', 'human').json['by']
    expect(json.loads(test.pawl(*complete, '{}').err), 'task-completed', {'user': user})


def test_findings(test, gateway):
    text = source('forever', '{try: [a: {wait: PT1S}], catch: {retry: {delay: PT1S}}}')
    path = test.write('forever.yaml', text)
    for findings in (test.pawl_ok('def', 'lint', path, '-o', 'json').json,
                     gateway.post('/v1/authoring/lint', {'source': text}).json['findings'],
                     test.pawl_ok('def', 'deploy', path, '-o', 'json').json['warnings']):
        expect(findings[0], 'unlimited-retry', {})

    rejected = gateway.post(API + 'definitions', body=source('bad', '{wait: soon}'),
                            headers={'Content-Type': 'application/yaml'}).json
    expect(rejected, 'definition-rejected', {})
    expect(rejected['findings'][0], 'invalid-duration', {})
    expect(gateway.post('/v1/authoring/test', {'source': source('bad', '{wait: soon}')}).json,
           'source-rejected', {'member': 'source', 'line': 2, 'finding': 'invalid-duration'})
    for expression, reason in (('1 +', 'invalid-expression'), ('{} + 1', 'expression-failed')):
        expect(gateway.post('/v1/authoring/expression', {'expression': expression}).json['error'],
               reason, {})
    absent = test.path('absent.yaml')
    expect(test.pawl('def', 'lint', absent, '-o', 'json').json[0], 'unreadable-file', {})
    test.write('done.yaml', source('done', TASKS['done']))
    wrong = test.write('done.test.yaml',
                       '{definition: done.yaml, scenarios: {a: {expect: {output: 2}}}}')
    expect(test.pawl('def', 'test', wrong, '-o', 'json').json[0]['failures'][0],
           'expectation-failed', {'expected': '2'})
    web = test.write('web.yaml', source('web', TASKS['web']))
    assert 'pawl connect TYPE' in test.pawl_ok('def', 'deploy', web).err

    test.pawl('cluster', 'voters', '3')
    expect(gateway.get('/v1/cluster').json['problemReasons'][-1], 'voters-missing',
           {'voters': 1, 'targetVoters': 3})
    assert 'hint: add a node with pawl cluster join' in test.pawl('cluster', 'status').out


def test_the_api_and_the_table_have_the_same_waits():
    schemas = json.loads((DOCS / 'reference/openapi.json').read_text())['components']['schemas']
    section = REFERENCE.split('## Waits')[1].split('\n## ')[0]
    assert (sorted(re.findall(r'^\| `(.+?)`', section, re.M))
            == sorted(schemas['Wait']['properties']['reason']['enum']))


def test_the_reference_describes_every_finding_and_its_values():
    section = REFERENCE.split('## Findings')[1].split('\n## ')[0]
    rows = dict(re.findall(r'^\| `(.+?)` \|(.*)', section, re.M))
    code = ''.join(path.read_text() for path in (DOCS.parent / 'workflow').rglob('*.c'))
    calls = re.findall(r'compile_fail\([^;"]*?(?:REASON\(|FINDING\([^,]+,)\s*([A-Z_]+)([^;]*)',
                       code)
    assert len(calls) > 150
    for name, rest in calls:
        row = rows[name.lower().replace('_', '-')]
        assert [key for key in re.findall(r'named_\w+\(\s*"(\w+)"', rest)
                if f'`{key}`' not in row] == [], name


def test_a_denied_command_says_how_to_see_the_permissions(test):
    test.cluster(1).form()
    deploy(test, 'step')
    reader = test.path('reader.pawl')
    test.pawl_ok('auth', 'create', 'reader', '--can', 'read', '--out', reader)

    test.environment['PAWL_CONNECTION'] = reader
    assert 'pawl auth whoami' in test.pawl('wf', 'start', 'step').err
