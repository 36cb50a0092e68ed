"""Common mistakes of new users. Each one gets a message that says what to do."""
import json
import os
import pty
import re
import select
import subprocess
import uuid

import pytest

from cluster import DEADLINE_S, STALL_S, die_with_parent, wait_until
from outcomes import fits

pytestmark = pytest.mark.first

ORDER = '''
document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0' }
input:
  schema: { document: { type: object, required: [ customer ] } }
do:
  - approval: { listen: { to: { one: { with: { type: approval }, correlate: {} } } } }
  - book: { call: shipping.book, with: { to: '${ $workflow.input.customer }' } }
'''
GOOD = '{"customer":"acme"}'
SECRET = 'S3cr3t' * 7 + 'A'
LINE = f'pawl://127.0.0.1:1?cluster={43 * "A"}&secret={SECRET}'

FILES = {
    'order.yaml': ORDER,
    'changed.yaml': ORDER.replace('shipping.book', 'shipping.send'),
    'timout.yaml': ORDER.replace('book, with', 'book, timout: { after: PT1S }, with'),
    'worklow.yaml': ORDER.replace('$workflow', '$worklow'),
    'child.yaml': ORDER.replace("'1.0.0'", "'2.0.0', metadata: { pawl: { defaults: safe } }") +
    "  - pack: { run: { workflow: { namespace: shop, name: '${ .n }', version: latest } } }",
    'catch.yaml': ORDER + '''  - guard:
      try: [ { pay: { call: payment.charge } } ]
      catch: { errors: { with: { type: comunication } } }
''',
    'input.json': GOOD,
    'input.yaml': 'customer: acme\n',
    'comma.json': '{"customer": "acme",\n}',
    'event.json': '{"type": "approval"}',
}

# The arguments, the exit code, and a pattern for standard error or output.
LOCAL = [
    (['wf', 'strat', 'order'], 2, 'did you mean "start"'),
    (['wf', 'list'], 2, 'did you mean "ls"'),
    (['wf', 'cancel', 'b1', '--dryrun'], 2, 'did you mean "--dry-run"'),
    (['workflow', 'list'], 2, 'did you mean "wf ls"'),
    (['status'], 2, 'did you mean "cluster status" or "node status"'),
    (['start', 'wf'], 2, 'did you mean "wf start"'),
    (['wf', 'start', 'order', GOOD], 2, r'unexpected argument .* \[-i JSON\]'),
    (['wf', 'migrate', 'b1', '2.0.0'], 2, 'ID --to VERSION'),
    (['wf', 'start', 'order', '-i', '{customer:acme}'], 1, '--input:1:2: .*single quotes'),
    (['wf', 'start', 'order', '-i', 'input.json'], 1, 'put @ before its name'),
    (['wf', 'start', 'order', '-i', '@input.yaml'], 1, 'input.yaml:1:1: .*must be JSON'),
    (['wf', 'start', 'order', '-i', '@comma.json'], 1, ':2:1: .*remove the trailing comma'),
    (['def', 'lint', 'timout.yaml'], 1, "timout.yaml:7:.*did you mean 'timeout'"),
    (['def', 'lint', 'worklow.yaml'], 1, r'worklow.yaml:7:.*\$worklow'),
    (['def', 'lint', '--strict', 'catch.yaml'], 1, 'catch.yaml:10:.*communication'),
    (['def', 'test', 'order.yaml'], 1, 'is a definition; pass a file of scenarios'),
    (['run', '--type', 'a.*', '--', 'cat'], 2, 'list the step types by their exact names'),
    (['run', '--type', 'a,', '--', 'cat'], 2, 'remove the extra comma'),
    (['run', '--type', 'a', 'python3', 'a.py'], 2, 'put -- before the program'),
    (['run', '--type', 'a', 'python3', '-u', 'a.py'], 2, 'put -- before the program'),
    (['wf', 'ls', '--connection', '127.0.0.1:1'], 2, 'needs a credential.*--nodes'),
    (['wf', 'ls', '--connection', LINE, '--timeout', f'{STALL_S}s'], 5,
     'Connection refused.*check that a majority of the nodes is running'),
]

# With the definition deployed, and the workflow b1 waiting for its approval.
REMOTE = [
    (['wf', 'start', 'order'], 3, "namespace 'default'.*with -n"),
    (['wf', 'why', 'b1'], 3, 'searched in namespace "default"; -n selects another one'),
    (['-n', 'shpo', 'wf', 'ls'], 0, 'namespace "shpo" has no definitions; pawl def ls'),
    (['def', 'deploy', 'child.yaml'], 1, 'choose between literal names'),
    (['-n', 'prod', 'def', 'deploy', 'order.yaml'], 1, 'change document.namespace or omit -n'),
    (['def', 'deploy', 'changed.yaml'], 4, 'raise the version'),
    (['-n', 'shop', 'wf', 'start', 'order', '-i', '{}'], 1, 'customer.*nothing was started'),
    (['-n', 'shop', 'wf', 'start', 'order', '-i', GOOD, '--id', 'b1'], 4, '--on-conflict'),
    (['-n', 'shop', 'wf', 'start', 'order', '--id', 'b1 '], 1, 'ends with a space; remove it'),
    (['-n', 'shop', 'wf', 'start', 'order', '--id', 'b1\r'], 1, 'ends with a carriage return'),
    (['-n', 'shop', 'wf', 'fork', 'b1', '--id', '\tb2'], 1, 'starts with a tab'),
    (['-n', 'shop', 'wf', 'signal', 'approval', 'b1'], 3, 'pawl wf signal ID TYPE'),
    (['-n', 'shop', 'wf', 'signal', 'b1', 'aproval'], 0, '"aproval" is buffered.*check its type'),
    (['-n', 'shop', 'wf', 'why', 'b1'], 0, '"aproval" is buffered'),
    (['-n', 'shop', 'wf', 'signal', 'b1', 'aprove'], 0, '"aprove" is buffered'),
    (['-n', 'shop', 'wf', 'signal', 'b1', 'aproval'], 0,
     '^(?!(.*"aproval" is buffered){2}).*"aproval" is buffered'),
    (['-n', 'shop', 'wf', 'signal', 'b1', 'approval\r'], 1, 'ends with a carriage return'),
    (['-n', 'shop', 'wf', 'signal', 'b1', 'event.json'], 1, 'write @event.json'),
    (['event', 'publish', 'event.json'], 1, 'write @event.json'),
    (['batch', 'signal', 'event.json', '--query', '@workflowId = b1'], 1, 'write @event.json'),
    (['event', 'publish', 'missing.json'], 0, 'write @FILE to read a file'),
    (['event', 'publish', '{"type":"a"}'], 1, 'pass TYPE --data JSON'),
    (['wf', 'ls', 'id = b1'], 1, "'id' is not a field; write @workflowId"),
    (['batch', 'cancel', '--query', 'status = failed', '--yes'], 1, 'write faulted'),
    (['node', 'compact', 'n1'], 2, 'did you mean "defragment"'),
    (['worker', 'drain', '--over', 'till'], 2, 'unknown option "--over"'),
    (['auth', 'create', 'ada', '--can', 'read', '--kind', 'person'], 2, 'user.*service.*worker'),
    (['wf', 'ls', 'status = runing'], 1, "did you mean 'running'"),
    (['-n', 'shop', 'wf', 'ls', 'custmer = acme'], 0, "did you mean 'customer'"),
    (['wf', 'ls', '--status', 'failed'], 2, r'completed\|faulted\|'),
    (['wf', 'ls', '--names', 'legacy'], 2, 'were removed .* replace legacy with standard'),
    (['events', '--type', 'asked-for'], 1, 'write operator-request'),
    (['wf', 'ls', '--status', 'faulted', '--status', 'paused'], 0, 'only its last value is used'),
    (['-n', 'shop', 'wf', 'migrate', 'b1', '--to', '2'], 3, 'lists the deployed versions'),
    (['auth', 'create', 'w', '-n', 'shop', '--can', 'serve:*', '--ttl', '30d'], 0,
     'pawl auth whoami --connection w.pawl'),
    (['auth', 'whoami', '--connection', 'w.pawl'], 0, 'name: w\n'),
    (['wf', 'ls', '--connection', 'w.pawl'], 6, '"w".*read.*pawl auth whoami'),
    (['auth', 'delete', 'w'], 0, 'w is revoked'),
    (['auth', 'whoami', '--connection', 'w.pawl'], 6, 'ask an administrator'),
]


def _write_files(test, monkeypatch):
    monkeypatch.chdir(test.directory)
    for name, text in FILES.items():
        test.write(name, text)


def _shop(test, monkeypatch):
    _write_files(test, monkeypatch)
    node = test.watched(1).form().nodes[0]
    test.pawl_ok('def', 'deploy', 'order.yaml', namespace='shop')
    test.pawl_ok('wf', 'start', 'order', '--id', 'b1', '-i', GOOD, '--attributes', GOOD,
                 namespace='shop')
    return node


def _check(test, table):
    wrong = []
    for words, code, pattern in table:
        outcome = test.pawl(*words)
        if outcome.code != code or not re.search(pattern, outcome.err + outcome.out, re.S):
            wrong.append(f'expected {code} and {pattern!r}: {outcome}')
    assert not wrong, '\n'.join(wrong)


def case_mistakes_without_a_cluster(test, monkeypatch):
    _write_files(test, monkeypatch)
    os.chmod(test.write('open.pawl', LINE), 0o644)
    _check(test, LOCAL + [(['wf', 'ls', '--connection', 'open.pawl'], 2, 'chmod 600 open.pawl')])


def case_mistakes_with_a_cluster(test, monkeypatch):
    _shop(test, monkeypatch)
    _check(test, REMOTE)


def case_wrong_ports(test, monkeypatch):
    node = _shop(test, monkeypatch)
    for address, pattern in ((node.peer, f'clients must connect to {node.client}'),
                             (node.http, 'client ports')):
        outcome = test.pawl_expiring('wf', 'ls', nodes=address)
        assert fits(outcome, 5, '', pattern), outcome


def case_errors_do_not_print_a_private_key(test):
    token = 'pawl1' + SECRET * 2
    for words in (['wf', 'ls', '--connection', f'"{LINE}'], ['wf', 'ls', '--connection', token],
                  ['wf', 'ls', '--connection', LINE, '--nodes', LINE], ['wf', 'ls', '-c', LINE],
                  ['context', 'add', LINE, LINE], ['context', 'ls', token], [LINE],
                  ['wf', 'ls', f'--conection={LINE}'], ['-o', 'json', 'context', 'use', LINE],
                  ['def', 'lint', test.write('me.pawl', LINE)],
                  ['wf', 'start', 'a', '-i', f'@{LINE}']):
        outcome = test.pawl(*words)
        assert outcome.code != 0 and 'S3cr3t' not in outcome.err + outcome.out, outcome


def case_a_terminal_is_told_why_a_command_waits(test):
    master, slave = pty.openpty()
    test.defer(os.close, master)
    test.defer(os.close, slave)
    with subprocess.Popen(test.words('wf', 'ls', '--connection', LINE), stderr=slave,
                          env=test.environment, preexec_fn=die_with_parent) as command:
        said = b''
        while b'\n' not in said and select.select([master], [], [], DEADLINE_S)[0]:
            said += os.read(master, 1000)
        command.kill()
    assert re.match(b'waiting for the cluster: .*Connection refused', said), said


def case_the_answer_to_a_start_shows_an_immediate_failure(test, monkeypatch):
    _shop(test, monkeypatch)
    test.deploy("document: { dsl: '1.0.3', namespace: shop, name: bad, version: '1.0.0' }\n"
                'do: [ { fail: { raise: { error: { type: validation, status: 400 } } } } ]')
    assert 'failed immediately' in test.pawl_ok('-n', 'shop', 'wf', 'start', 'bad').err
    for naming in ([], ['--id', 'bad']):
        start = ['-n', 'shop', '-o', 'json', 'wf', 'start', 'bad', '--request', uuid.uuid4()]
        answer = test.pawl_ok(*start, *naming, '-i', '{}').json
        assert answer['status'] == 'faulted' and answer['error']['type'].endswith('/validation')
        assert test.pawl_ok(*start, *naming, '-i', '{}').json == answer
    good = test.pawl_ok('-n', 'shop', '-o', 'json', 'wf', 'start', 'order', '-i', GOOD).json
    assert set(good) == {'run', 'workflowId', 'existing'}


def case_show_has_the_variables_and_the_input_of_open_steps(test, monkeypatch):
    _shop(test, monkeypatch)
    customer = 'x' * 5000  # stored in a row of its own
    test.pawl_ok('-n', 'shop', 'wf', 'start', 'order', '--id', 'b2', '-i',
                 json.dumps({'customer': customer}))
    for name, expected in (('b1', 'acme'), ('b2', customer)):
        test.pawl_ok('-n', 'shop', 'wf', 'signal', name, 'approval')
        test.pawl_ok('-n', 'shop', 'wf', 'set', name, '--variables', '{"marker":"zebra"}')
        shown = test.pawl_ok('-n', 'shop', '-o', 'json', 'wf', 'show', name).json
        assert shown['variables'] == {'marker': 'zebra'} and 'pendingEvents' not in shown
        assert shown['steps'][0]['input'] == {'to': expected}
    assert "'shipping.book' in namespace" in test.pawl_ok('-n', 'shop', 'wf', 'why', 'b1').out


def case_a_worker_serves_every_listed_type_in_its_namespace(test, monkeypatch):
    _shop(test, monkeypatch)
    test.pawl_ok('auth', 'create', 'w', '-n', 'shop', '--can', 'serve:*')
    worker = test.spawn('worker', test.words('run', '--connection', 'w.pawl', '--type',
                                             'a.x,shipping.book', '--type', 'a.y', '--', 'cat'))
    wait_until('the worker to serve',
               lambda: 'serving a.x, shipping.book, a.y in namespace shop' in worker.log())
    test.pawl_ok('-n', 'shop', 'wf', 'signal', 'b1', 'approval')
    assert test.pawl_ok('-n', 'shop', 'wf', 'result', 'b1').json == {'to': 'acme'}
