"""Every way to deploy shows lint's findings, can reject them, and honours an acceptance."""
import json
import pathlib
import re

import pytest
import yaml
from gateway import use_gateway
from machines import Site

from cluster import ROOT

WAIT = {'listen': {'to': {'one': {'with': {'type': 'paid'}, 'correlate': {}}}}}
ENDLESS = {'try': [{'x': {'wait': 'PT1S'}}], 'catch': {'retry': {'delay': 'PT1S'}}}
STEP = {'call': 'work', 'timeout': {'after': 'PT1M'}}
SPLICED = {'call': 'sql.shop', 'with': {'statements': [{'sql': 'select ${ .name }'}]}}
SAFE = {'pawl': {'defaults': 'safe'}}


def accept(name, why='It is intended.'):
    return {'lint': {'accept': {name: why}}}


def accepting(task, *words):
    return task | {'metadata': accept(*words)}


def definition(*tasks, metadata=SAFE, name='d', namespace='default', **members):
    head = {'dsl': '1.0.3', 'namespace': namespace, 'name': name, 'version': '1.0.0',
            'metadata': metadata}
    listed = [{f't{number}': task} for number, task in enumerate(tasks)]
    return json.dumps({'document': head, 'do': listed, **members}, indent=1)


def printed(outcome):
    return re.findall(r': warning: .* \[(.*)\]$', outcome.err, re.M)


def test_an_acceptance_covers_one_warning_in_one_place(test):
    patient = accepting(WAIT, 'no-timeout')
    missed = ['no-timeout', 'unused-acceptance']
    malformed = ['invalid-acceptance', 'no-timeout']
    twice = ({'call': 'f'}, {'call': 'f'})
    guide = pathlib.Path(ROOT, 'docs/reference/authoring.md').read_text()
    example = yaml.safe_load(re.search(r'### Accept a.*?```yaml\n(.*?)```', guide, re.S)[1])

    for source, expected in [
        (definition({'do': example}), []),
        (definition(WAIT, patient, WAIT), ['no-timeout'] * 2),
        (definition(*[patient] * 300), []),
        (definition(accepting(ENDLESS, 'unlimited-retry')), []),
        (definition(accepting({'do': [{'inner': WAIT}]}, 'no-timeout')), missed),
        (definition(WAIT, metadata=SAFE | accept('no-timeout')), missed),
        (definition(accepting(WAIT, 'no-timout')), missed),
        *((definition(accepting(WAIT, 'no-timeout', why)), malformed)
          for why in ('', ' \n', None, True)),
        (definition(WAIT | {'metadata': {'lint': {'accept': ['no-timeout']}}}), malformed),
        (definition(WAIT | {'metadata': {'lint': {'acept': {'no-timeout': 'Why.'}}}}), malformed),
        (definition(WAIT | {'metadata': {'lint': {'no-timeout': 'Why.'}}}), malformed),
        (definition(STEP | {'metadata': {'lint': {'rules': 'of another tool'}}}), []),
        (definition(STEP | {'metadata': {'lint': 'of another tool'}}), []),
        (definition(*twice, use={'functions': {'f': {'do': [{'inner': patient}]}}}), []),
        (definition(STEP, metadata={}), []),
        (definition({'wait': 'PT1S'}, metadata={}), []),
    ]:
        outcome = test.pawl('def', 'lint', '--strict', '-', stdin=source)
        assert (sorted(printed(outcome)), outcome.code) == (expected, bool(expected)), source
        assert outcome.out.endswith('fails --strict\n' if expected else 'is well formed\n')

    test.pawl_ok('def', 'lint', '-', stdin=definition(accepting(SPLICED, 'sql-injection')))


def test_an_unused_acceptance_names_its_cause(test):
    for name, remedy in (('no-timout', "did you mean 'no-timeout'?"), ('no-timeout', 'or move it'),
                         ('', 'in brackets'), ('x' * 500, 'in brackets')):
        source = definition(accepting(STEP, name))
        assert remedy in test.pawl_ok('def', 'lint', '-', stdin=source).err


@pytest.mark.shared
def test_the_command_line(test):
    test.use_node()

    def write(name, *tasks):
        return test.write(f'{name}.json', definition(*tasks, name=name, namespace=test.namespace))
    warned = write('warned', WAIT, ENDLESS)
    accepted = write('accepted', accepting(ENDLESS, 'unlimited-retry'))
    both = ['no-timeout', 'unlimited-retry']

    rejected = test.pawl('def', 'deploy', '--strict', warned, accepted)
    assert (rejected.code, printed(rejected)) == (1, both)
    assert rejected.out == f'deployed {test.namespace}/accepted@1.0.0\n'
    rejected = test.pawl('def', 'deploy', '--strict', warned, '-o', 'json')
    assert printed(rejected) == both
    assert json.loads(rejected.err.splitlines()[-1])['reason'] == 'definition-has-findings'
    assert test.pawl_ok('def', 'deploy', accepted).err == ''

    deployed = test.pawl_ok('def', 'deploy', warned)
    assert deployed.out == f'deployed {test.namespace}/warned@1.0.0\n'
    assert printed(deployed) == both and len(deployed.err.splitlines()) == 2
    again = test.pawl_ok('def', 'deploy', warned, '-o', 'json')
    assert printed(again) == both and len(again.json['warnings']) == 1

    # A program can still parse all of standard error after a failure.
    changed = test.pawl('def', 'deploy', warned, write('accepted', WAIT), '-o', 'json')
    assert changed.code == 4 and json.loads(changed.err)


@pytest.mark.shared
def test_the_http_api(test):
    test.use_node()
    gateway = use_gateway(test)

    def deploy(name, *tasks, query=''):
        return gateway.post(f'/v1/namespaces/{test.namespace}/definitions{query}',
                            json.loads(definition(*tasks, name=name, namespace=test.namespace)))

    rejected = deploy('warned', WAIT, query='?pedantic=true')
    assert (rejected.json['code'], rejected.json['outcome']) == ('INVALID', 'none')
    assert rejected.json['reason'] == 'definition-has-findings'
    assert [finding['reason'] for finding in rejected.json['findings']] == ['no-timeout']
    for status, query in ((201, ''), (200, '?pedantic=false')):
        deployed = deploy('warned', WAIT, query=query)
        assert (deployed.status, deployed.json['warnings']) == (status, [])
        assert deployed.json['findings'] == rejected.json['findings']

    accepted = deploy('accepted', accepting(WAIT, 'no-timeout'), query='?pedantic=true')
    assert (accepted.status, accepted.json['findings']) == (201, [])
    many = deploy('many', *[WAIT] * 101, query='?pedantic=true').json
    assert (many['values']['count'], len(many['findings'])) == (101, 100)


@pytest.mark.shared
def test_the_node_rejects_what_lint_knows_to_be_wrong(test):
    test.use_node()
    gateway = use_gateway(test)
    source = definition(STEP, SPLICED, name='spliced', namespace=test.namespace)
    path = test.write('spliced.json', source)
    remedy = "pass it in 'parameters'; otherwise accept 'sql-injection'"

    linted = test.pawl('def', 'lint', path)
    assert linted.code == 1 and re.search(r'error: .*\[sql-injection\]', linted.err), linted
    line = re.search(r':(\d+):\d+: error', linted.err)[1]
    rejected = test.pawl('def', 'deploy', path)
    assert rejected.code == 1 and remedy in rejected.err and f':{line}:' in rejected.err, rejected

    posted = gateway.post(f'/v1/namespaces/{test.namespace}/definitions', json.loads(source)).json
    assert posted['reason'] == 'definition-rejected' and remedy in posted['detail'], posted
    assert [each['reason'] for each in posted['findings']] == ['sql-injection']
    assert 'spliced' not in test.pawl_ok('def', 'ls').out

    # The tools that only read a definition also serve a version that an earlier release stored.
    test.pawl_ok('def', 'graph', path)
    test.pawl_ok('def', 'diff', path, path)

    accepted = definition(accepting(SPLICED, 'sql-injection'), namespace=test.namespace)
    assert test.pawl_ok('def', 'deploy', test.write('accepted.json', accepted)).out


def test_the_gateway_of_pawl_serve(test):
    [machine] = Site(test).start()
    path = test.path('ci.pawl')
    machine.pawl('auth', 'create', 'ci', '--can', 'admin', '--out', path)
    token = test.pawl_ok('auth', 'token', '--connection', path).out.strip()

    body = machine.expect(201, 'http', '/v1/namespaces/default/definitions',
                          json.loads(definition(WAIT)), token)
    assert [finding['reason'] for finding in json.loads(body)['findings']] == ['no-timeout']
