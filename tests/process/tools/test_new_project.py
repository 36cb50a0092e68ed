"""A project of `pawl init` is the product that the manual describes."""
import json
import pathlib
import re
import textwrap

import pytest
import yaml

import names
from cluster import ROOT, wait_until

HEADER = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'fragment', 'version': '1.0.0'}
SAGA = '''
document: { dsl: '1.0.3', namespace: default, name: saga, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
schedule: { cron: '0 6 1 1 *' }
do:
  - book: { call: book, metadata: { pawl: { compensate: { call: release } } } }
  - check: { if: .fails, set: '${ error("no") }' }
  - pay: { call: pay }
'''
COMMANDS = (
    'wf show done', 'wf show open', 'wf show stuck', 'wf history done', 'wf history stuck',
    'wf why open', 'wf why stuck', 'wf ls', 'incident ls', 'batch ls', 'schedule ls', 'limit ls',
    'quota ls', 'retention ls', 'worker ls', 'auth ls', 'auth whoami', 'audit', 'cluster status',
    'node status', 'top --every 1ms', 'events', 'def ls', 'wf cancel open --dry-run')


def pages():
    """Returns the pages that describe a new project."""
    found = [pathlib.Path(ROOT, 'README.md'), *sorted(pathlib.Path(ROOT, 'docs').rglob('*.md'))]
    return [page for page in found if page.parent.name != 'internals']


@pytest.fixture
def dev(test):
    """Runs a new project without its worker. Commands reach it through its context."""
    test.pawl_ok('init', test.path('orders'), '--lang', 'c')
    test.environment['TMPDIR'] = test.directory
    program = test.spawn('dev', test.words('dev', test.path('orders/pawl.yaml'), '--no-workers',
                                           '--listen', '127.0.0.1:0'))
    wait_until('the banner', lambda: 'Ctrl-C to stop\n' in program.log())
    return program


def keys_of(value):
    if isinstance(value, list):
        return set().union(*map(keys_of, value))
    return set(value).union(*map(keys_of, value.values())) if isinstance(value, dict) else set()


def fields_of(test, command):
    out = test.pawl_ok(*command.split(), '-o', 'json').out
    return keys_of([json.loads(line) for line in out.splitlines()] if command == 'events' else
                   json.loads(out))


def test_the_output_has_the_fields_that_the_manual_names(test, dev):
    test.pawl_ok('def', 'deploy', test.write('saga.yaml', SAGA))
    test.spawn('worker', test.words('run', '--type', 'book,release', '--', 'cat'))
    for command in ('limit set pay running=1', 'quota set open=10', 'retention set 1d'):
        test.pawl_ok(*command.split())
    assert test.pawl('wf', 'start', 'saga', '--id', 'stuck', '-i', '{"fails": true}',
                     '--wait').code == 8
    for name in ('done', 'open'):
        test.pawl_ok('wf', 'start', 'saga', '--id', name, '-i', '{}')
        wait_until('the payment', lambda name=name: "'pay'" in test.pawl_ok('wf', 'why', name).out)
    test.pawl_ok('batch', 'cancel', '--query', '@workflowId = done', '--yes')
    assert test.pawl('wf', 'result', 'done').code == 7
    wait_until('the batch', lambda: 'completed' in test.pawl_ok('batch', 'ls').out)

    named = {word for page in pages() for word in re.findall(r'`\.?(\w+)`', page.read_text())}
    fields = set().union(*(fields_of(test, command) for command in COMMANDS))
    assert {'stepsRunning', 'recovering', 'clockSkewed', 'finishedAt'} <= named & fields
    assert list(filter(names.wire_pattern(names.read_table()).fullmatch, fields)) == []


def test_a_saved_definition_without_defaults_is_safe(test, dev):
    assert 'hello, Ada' in test.pawl_ok('wf', 'start', 'sample', '-i', '{"name": "Ada"}',
                                        '--wait').out
    test.write('orders/workflows/plain.json',
               json.dumps({'document': HEADER, 'do': [{'only': {'set': '${ error }'}}]}))
    wait_until('the deployment', lambda: 'deployed default/fragment@' in dev.log())

    test.pawl('wf', 'start', 'fragment', '--id', 'plain')
    assert test.pawl_ok('wf', 'show', 'plain', '-o', 'json').json['status'] == 'paused'


def shown_definitions():
    """Yields each definition of the examples and the manual. A fragment gets a document."""
    examples = sorted(pathlib.Path(ROOT, 'examples').rglob('*.yaml'))
    texts = [(path, path.read_text()) for path in examples if 'node_modules' not in path.parts]
    texts += [(page, textwrap.dedent(block)) for page in pages()
              for block in re.findall(r'^ *```yaml\n(.*?)^ *```', page.read_text(), re.M | re.S)]

    for path, text in texts:
        if re.search(r'^document:', text, re.M) and re.search(r'^do:', text, re.M):
            yield path, text
        elif re.search(r'^do:', text, re.M):
            yield path, yaml.safe_dump({'document': HEADER}) + text
        elif re.match(r'(#.*\n)*- ', text):
            yield path, yaml.safe_dump({'document': HEADER}) + 'do:\n' + text


def test_the_cluster_accepts_the_definitions_of_the_manual_and_the_examples(test, dev):
    files = {}
    for number, (path, text) in enumerate(shown_definitions()):
        # Each gets a version of its own, because several pages define the same name.
        unique = re.sub(r'''(\bversion: ['"]?\d+\.\d+\.\d+)''', rf'\1-{number}', text, count=1)
        files[test.write(f'{number}-{path.stem}.yaml', unique)] = unique
    assert len(files) > 100

    outcomes = {path: test.pawl('def', 'deploy', path) for path in files}
    rejected = [path for path, outcome in outcomes.items() if outcome.code != 0]
    assert len(rejected) < len(files) / 4

    # The others are incomplete fragments or shown mistakes, which lint reports too.
    for path in rejected:
        assert test.pawl('def', 'lint', path).code != 0, files[path]
