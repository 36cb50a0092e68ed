"""The command line program against a real cluster: exit codes, shapes, hints, and any program as a
worker."""
import json
import os
import re
import signal
import subprocess
import sys
from uuid import uuid4

import pytest

from cluster import ROOT, wait_until
from outcomes import expect as _expect, fits as _fits, flow as _flow

UUID = r'^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$'


def _expect_late(test, what, words, stdout='', stderr='', **named):
    """When its time is up, and no earlier."""
    outcome = test.pawl_expiring(*words, **named)
    test.check(what, _fits(outcome, 5, stdout, stderr),
               f'wanted 5, {stdout!r}, {stderr!r}; {outcome}')
    return outcome


def case_without_a_cluster(test):
    _expect(test, 'version', 0, ['version'], r'^pawl \d+\.\d+')
    _expect(test, 'help', 0, ['--help'], r'usage: pawl .*exit codes')
    for command in sorted(test.commands()):
        words = command.split()
        text = _expect(test, f'help of {command}', 0, words + ['--help'],
                       rf'^usage: pawl {command}').out
        test.check(f'help of {command} has an example',
                   re.search(rf'example\n  pawl {command}', text), text)
    _expect(test, 'nothing at all is wrong usage', 2, [], r'usage: pawl')
    for words, hint in ((['frobnicate'], ''), (['wf', 'strat', 'x'], 'start'),
                        (['wf', 'start'], ''), (['wf', 'ls', '--limt', '3'], 'limit'),
                        (['wf', 'ls', '--limit', 'many'], ''), (['wf', 'ls', '-o', 'xml'], 'json'),
                        (['run', '--type', 't'], ''), (['wf', 'ls', '--timeout', 'soon'], ''),
                        (['connect', 'carrier-pigeon'], 'there is no connector for'),
                        (['batch', 'pause', str(uuid4()), '--dry-run'], 'takes no --dry-run'),
                        (['batch', 'resume', str(uuid4()), '--rate', '5/s'], 'takes no --rate'),
                        (['cluster', 'token', 'delete', 'a', '--name', 'b'], 'takes no --name'),
                        (['cluster', 'token', 'create', '--request', 'a'], 'takes no --request'),
                        (['limit', 'set', 'running=1', 'rate=1/s'], 'missing step type'),
                        (['cluster', 'join'], 'TOKEN')):
        _expect(test, f'`{" ".join(words)}` is wrong usage', 2, words, '',
                rf'error\[PAWL_INVALID\].*{hint}')
    nowhere = ['--connection',
               f'pawl://{test.unused_address()}?cluster={43 * "A"}&secret={43 * "A"}',
               '--timeout', '1s']
    refused = _expect(test, 'no node listens: unavailable', 5, nowhere + ['wf', 'ls'], '',
                      r'error\[PAWL_\w+\].*hint: ')
    test.check('an error has a hint', 'hint: ' in refused.err, refused)
    problem = test.pawl(*nowhere, '-o', 'json', 'wf', 'ls')
    error = json.loads(problem.err)
    test.check('an error as JSON',
               error['code'] == 'NO_LEADER' and error['retryable']
               and error['outcome'] in ('none', 'unknown'), problem)


@pytest.mark.quick
def case_misplaced_secret_is_not_printed(test):
    secret = 42 * 'Z' + 'A'
    line = f'pawl://{test.unused_address()}?cluster={43 * "A"}&secret={secret}'
    test.cluster(1).form()
    token = test.pawl_ok('cluster', 'token', 'create').out.strip()
    for words in (('def', 'lint', line), ('-o', 'json', 'def', 'test', line),
                  ('def', 'diff', 'a.yaml', f'PAWL_CONNECTION={line}'), ('def', 'graph', token),
                  ('wf', 'cancel', 'one', '--reason', line),
                  ('wf', 'start', 'a', '-i', f'@{line}')):
        outcome = test.pawl(*words)
        assert outcome.code == 2 and 'is a connection string or a join token' in outcome.err
        assert secret not in outcome.out + outcome.err and token not in outcome.out + outcome.err
    node = subprocess.run([test.pawld, '--peer', line], capture_output=True, text=True, check=False)
    assert 'secret=***' in node.stderr and secret not in node.stderr


def case_expressions(test):
    for expression, stdin, out in (('.items | map(.price) | add',
                                    '{"items":[{"price":1.5},{"price":2}]}', '3.5'),
                                   ('1 + 1', '', '2'), ('.[]', '[1,"a",null]', '1\n"a"\nnull'),
                                   ('{a: .b}', '{"b":[]}', '{\n  "a": []\n}'),
                                   ('. + 1', '1 2', '2\n3'), ('empty', '1', '')):
        outcome = test.pawl('expr', expression, stdin=stdin)
        test.check(f'expr {expression}', outcome.code == 0 and outcome.out.strip() == out, outcome)
    for options, stdin, out in ((['-c', '.'], '{"a": [1]}', '{"a":[1]}'),
                                (['-r', '.a, .b'], '{"a": "x y", "b": 1}', 'x y\n1'),
                                (['--slurp', '-c', '.'], '1 "a" []', '[1,"a",[]]'),
                                (['--slurp', '.'], '', '[]'),
                                (['-rc', '$a + $b.c', '--arg', 'a', 'x', '--argjson', 'b',
                                  '{"c": "y"}'], '', 'xy')):
        outcome = test.pawl('expr', *options, stdin=stdin)
        test.check(f'expr {options}', outcome.code == 0 and outcome.out.strip() == out, outcome)
    _expect(test, 'a variable that is no JSON', 1, ['expr', '$a', '--argjson', 'a', '{'], '',
            r'--argjson a:1:2: ')
    _expect(test, 'an expression that is none says where', 1, ['expr', '.a | )'], '',
            r'error\[PAWL_\w+\]: 1:\d+: ')
    _expect(test, 'an expression that fails', 1, ['expr', '.a + 1'], '',
            r'error\[PAWL_EXPRESSION\]', stdin='{"a":{}}')
    _expect(test, 'an expression without end is stopped', 1, ['expr', 'def f: f; f'], '',
            r'error\[PAWL_\w+\]')
    _expect(test, 'input that is no JSON', 1, ['expr', '.'], '', r'error\[PAWL_INVALID\]',
            stdin='{"a":')


def _deploy_and_show(test):
    good = _flow(test, 'give', "{ set: { got: '${ . }' } }")
    _expect(test, 'deploy', 0, ['def', 'deploy', good], r'deployed default/give@1\.0\.0')
    _expect(test, 'deploy again', 0, ['def', 'deploy', good], r'unchanged default/give@1\.0\.0')
    again = test.pawl_ok('-o', 'json', 'def', 'deploy', good).json
    test.check('deploy again as JSON',
               again['existing'] is True and again['name'] == 'give'
               and again['version'] == '1.0.0', again)
    with open(good) as file:
        changed = test.write('changed.yaml', file.read().replace('got', 'changed'))
    _expect(test, 'another definition under the same version is a conflict', 4,
            ['def', 'deploy', changed], '', r'error\[PAWL_(CONFLICT|EXISTS)\]')
    _expect(test, 'deploy of a wrong definition says where', 1,
            ['def', 'deploy', _flow(test, 'wrong', '{ frobnicate: 1 }')], '', r':\d+:\d+')
    listed = test.pawl_ok('-o', 'json', 'def', 'ls').json['definitions']
    test.check('def ls', [(row['name'], row['version']) for row in listed] == [('give', '1.0.0')],
               listed)
    _expect(test, 'def ls as a table', 0, ['def', 'ls'],
            r'^NAMESPACE +NAME +VERSION +DEPLOYED\ndefault +give +1\.0\.0 +\S+\n$', r'^$')
    _expect(test, 'def show for people', 0, ['def', 'show', 'give'],
            r'^namespace: default\nname: give\nversion: 1\.0\.0\n')
    shown = test.pawl_ok('-o', 'json', 'def', 'show', 'give@1.0.0').json
    test.check('def show', shown['name'] == 'give', shown)
    _expect(test, 'def show of nothing', 3, ['def', 'show', 'nothing'], '',
            r'error\[PAWL_NOT_FOUND\]')


def _finding(test):
    """Workflows by a query, and what is said of one that finds nothing."""
    test.pawl_ok('wf', 'start', 'give', '--id', 'found', '--wait', '--attributes',
                 '{"customer":"acme corp","total":120,"finishedAt":"never"}')
    for query, count in (('customer = "acme corp" and total > 100', 1), ('customer = "ac*"', 1),
                         ('total > 120 or status = faulted', 0), ('not customer = "acme corp"', 4),
                         ('@workflowId = found and @startedAt > 1h ago', 1), ('', 5),
                         ('@workflowId = found and @startedAt > 1h ago', 1),
                         ('finishedAt = never and @finishedAt > 1h ago', 1)):
        words = [query] if query else []
        rows = test.pawl_ok('-o', 'json', 'wf', 'ls', *words).json
        test.check(f'wf ls {query}', len(rows['workflows']) == count and rows['index'] > 0, rows)
        test.check(f'wf count {query}', test.pawl_ok('wf', 'count', *words).out == f'{count}\n')
    _expect(test, 'words of a query need no quotes', 0, ['wf', 'count', 'total', '=', '120'], '^1$')
    _expect(test, 'a query that is wrong', 1, ['wf', 'ls', 'status = fauled'], '^$',
            "at column 10: .* is not a workflow status; did you mean 'faulted'")
    _expect(test, 'a name that nobody has', 0, ['wf', 'ls', 'custmer = x'], 'WORKFLOW',
            "no workflow has an attribute 'custmer'; did you mean 'customer'")
    _expect(test, 'a field without its @', 0, ['wf', 'ls', 'workflowId = found'], 'WORKFLOW',
            "no workflow has an attribute 'workflowId'; did you mean '@workflowId'")
    _expect(test, 'an attribute that cannot be', 1,
            ['wf', 'start', 'give', '--attributes', '{"status":1}'], '^$', 'no attribute can be')
    test.pawl_ok('wf', 'delete', 'found')


def case_definitions_and_workflows(test):
    test.cluster(3).form()
    _deploy_and_show(test)
    started = test.pawl_ok('-o', 'json', 'wf', 'start', 'give', '--id', 'one', '-i',
                           '{"a":[1,2.5,"ä"]}').json
    test.check('wf start', re.match(UUID, started['run']) and started['workflowId'] == 'one'
               and started['existing'] is False, started)
    result = test.pawl_ok('-o', 'json', 'wf', 'result', 'one').json
    test.check('wf result', result == {'got': {'a': [1, 2.5, 'ä']}}, result)
    waited = test.pawl_ok('-o', 'json', 'wf', 'start', 'give', '-i', '{"b":1}', '--wait').json
    test.check('wf start --wait prints the result', waited == {'got': {'b': 1}}, waited)
    drawn = test.pawl_ok('-o', 'json', 'wf', 'start', 'give').json
    test.check('an id is drawn', len(drawn['workflowId']) > 0, drawn)
    input_file = test.write('input.json', '{"from":"a file"}')
    _expect(test, 'input from a file', 0, ['wf', 'start', 'give', '-i', f'@{input_file}', '--wait'],
            r'from a file|a file')
    shown = test.pawl_ok('-o', 'json', 'wf', 'show', 'one').json
    test.check('wf show', shown['workflowId'] == 'one' and shown['status'] == 'completed', shown)
    events = test.pawl_ok('-o', 'json', 'wf', 'history', 'one').json['events']
    test.check('wf history', [event['event'] for event in events][0] == 'workflow-started'
               and events[-1]['event'] == 'workflow-completed', events)
    page = test.pawl_ok('-o', 'json', 'wf', 'ls', '--limit', 2).json
    test.check('wf ls in pages', len(page['workflows']) == 2 and page['next'], page)
    rest = test.pawl_ok('-o', 'json', 'wf', 'ls', '--limit', 50, '--after', page['next']).json
    everyone = [row['run'] for row in page['workflows'] + rest['workflows']]
    test.check('the pages hold each run once', len(everyone) == len(set(everyone)) == 4, everyone)
    test.check('wf ls by status',
               not test.pawl_ok('-o', 'json', 'wf', 'ls', '--status', 'running').json['workflows'])
    _finding(test)
    _expect(test, 'wf ls as a table', 0, ['wf', 'ls'], r'WORKFLOW +STATUS.*one +completed', r'^$')
    _expect(test, 'a page of it says that there are more, and what follows', 0,
            ['wf', 'ls', '--limit', 2], r'WORKFLOW +STATUS',
            rf'^more results: add --after {page["next"]}$')
    _expect(test, 'no page has more rows than the largest', 2, ['wf', 'ls', '--limit', 1001], '^$',
            'from 1 to 1000')
    _expect(test, 'wf show for people', 0, ['wf', 'show', 'one'],
            r'workflowId: one\n.*status: completed\n')
    _expect(test, 'wf history as a table', 0, ['wf', 'history', 'one'],
            r'^TIME +EVENT +DETAILS\n\S+ +workflow-started .*workflow-completed')
    _expect(test, 'node status for people', 0, ['node', 'status'],
            r'role: \w+\n.*NODE +NAME +ROLE +PEER +CLIENT.*\n3 +n3 ')
    _expect(test, 'defragmenting an unknown node', 3, ['node', 'defragment', 'n9'], '^$',
            'has no member n9')
    wait_until('all nodes to answer one survey',
               lambda: _expect(test, 'cluster status for people', 0, ['cluster', 'status'],
                               r'failureTolerance: 1\n.*NAME +ROLE +UP .*\nn3 +\w+ +true '))

    test.pawl_ok('def', 'deploy', _flow(test, 'take', '{ set: { taken: true } }'))
    page = _expect(test, 'def ls in pages says so too', 0, ['def', 'ls', '--limit', 1], 'give',
                   r'^more results: add --after \S+$')
    _expect(test, 'its other page', 0, ['def', 'ls', '--after', page.err.split()[-1]],
            r'VERSION +DEPLOYED\ndefault +take +1\.0\.0 +\S+\n$', r'^$')

    for words in (['wf', 'show', 'nobody'], ['wf', 'result', 'nobody'], ['wf', 'history', 'nobody'],
                  ['wf', 'start', 'nothing']):
        _expect(test, f'{words[1]} of nothing', 3, words, '', r'error\[PAWL_NOT_FOUND\]')
    _expect(test, 'input that is no JSON', 1, ['wf', 'start', 'give', '-i', '{'], '',
            r'error\[PAWL_INVALID\]')
    large = test.write('large.json', json.dumps({'text': 'x' * 900000}))
    _expect(test, 'a large input', 0, ['wf', 'start', 'give', '-i', f'@{large}', '--id', 'large'])
    test.check('comes back whole',
               len(test.pawl_ok('-o', 'json', 'wf', 'result',
                                'large').json['got']['text']) == 900000)
    too_large = test.write('too-large.json', json.dumps({'text': 'x' * (64 << 20)}))
    _expect(test, 'one that is too large', 2, ['wf', 'start', 'give', '-i', f'@{too_large}'], '',
            r'the limit is 67108864')
    _expect(test, 'another namespace is another world', 3, ['-n', 'other', 'wf', 'show', 'one'])


@pytest.mark.shared
def case_conflicts_and_failures(test):
    test.use_node()
    test.pawl_ok('def', 'deploy', _flow(test, 'long', '{ wait: PT1H }'),
                 _flow(test, 'bad',
                       "{ raise: { error: { type: 'https://example.com/no', status: 500, "
                       "title: no } } }"))
    first = test.pawl_ok('-o', 'json', 'wf', 'start', 'long', '--id', 'x').json
    _expect(test, 'an id that runs is a conflict', 4, ['wf', 'start', 'long', '--id', 'x'], '',
            r'error\[PAWL_(EXISTS|CONFLICT)\]')
    existing = test.pawl_ok('-o', 'json', 'wf', 'start', 'long', '--id', 'x', '--on-conflict',
                            'use-existing').json
    test.check('unless the existing one will do',
               existing['existing'] is True and existing['run'] == first['run'], existing)
    _expect_late(test, 'a result that does not come in time', ['wf', 'result', 'x'], '',
                 r'error\[PAWL_TIMEOUT\]')
    _expect(test, 'a workflow that failed', 7, ['wf', 'start', 'bad', '--id', 'y', '--wait'], '',
            r'error\[PAWL_WORKFLOW_FAILED\]')
    _expect(test, 'its result', 7, ['wf', 'result', 'y'], '',
            r'example\.com/no|error\[PAWL_WORKFLOW_FAILED\]')
    _expect(test, 'an id that has ended may be rejected', 4,
            ['wf', 'start', 'long', '--id', 'y', '--on-reuse', 'reject'], '', r'error\[PAWL_')
    replaced = test.pawl_ok('-o', 'json', 'wf', 'start', 'long', '--id', 'x', '--on-conflict',
                            'terminate').json
    test.check('a run can replace another one', replaced['run'] != first['run'], replaced)


@pytest.mark.shared
def case_names_and_runs(test):
    test.use_node()
    test.pawl_ok('def', 'deploy', _flow(test, 'give', "{ set: { got: '${ .n }' } }"))
    uuid = str(uuid4())
    for name in ('a b & c?%2F', '../../x', '日本語', uuid, '-5-x', '--wait-x', '-ox', "it's", 'a\nb'):
        test.pawl_ok('wf', 'start', 'give', '--id', name, '-i', '{"n":1}')
        shown = test.pawl_ok('-o', 'json', 'wf', 'show', '--', name).json
        test.check(f'{name!r} is found again', shown['workflowId'] == name, shown)
    steering = test.pawl_ok('wf', 'start', 'give', '--id', 'a\n\x1b[31m')
    test.check('an id does not steer the terminal',
               steering.out.startswith('started a??[31m  run '), steering)
    text = '\x1b[31m\x9b31m\x7f'
    result = test.pawl_ok('wf', 'start', 'give', '--wait', '-i', json.dumps({'n': text}))
    test.check('nor does a result, and it is what it was',
               not {'\x1b', '\x9b', '\x7f'} & set(result.out)
               and result.json == {'got': text}, result)
    _expect(test, 'an empty id is refused', 2, ['wf', 'start', 'give', '--id', ''], '',
            '--id is empty')

    request = str(uuid4())
    first = ['wf', 'start', 'give', '--id', 'x', '--request', request, '-i', '{"n":1}']
    test.pawl_ok(*first, '--wait')
    assert 'hint: this job has already run, and pawl wf show ID' in test.pawl(*first[:5]).err
    test.pawl_ok('wf', 'start', 'give', '--id', 'x', '--on-reuse', 'allow', '-i', '{"n":2}')
    test.check('who waits gets the end of the run that it started',
               test.pawl_ok(*first, '--wait').json == {'got': 1})
    run = test.pawl_ok('-o', 'json', *first).json['run']
    for verb in ('show', 'history'):
        test.check(f'wf {verb} takes a run',
                   test.pawl_ok('-o', 'json', 'wf', verb, run).json['run'] == run)
    test.check('so does wf result', test.pawl_ok('wf', 'result', run).json == {'got': 1})
    _expect(test, 'but not from another namespace', 3, ['wf', 'show', run], '',
            'no workflow or run has', namespace='other')

    test.pawl_ok('wf', 'start', 'give', '--id', run, '-i', '{"n":3}')
    _expect(test, 'a workflow that is named like a run', 4, ['wf', 'result', run], '',
            'is both a workflow ID and the run ID.*--by id')
    test.check('--by run', test.pawl_ok('wf', 'result', run, '--by', 'run').json == {'got': 1})
    test.check('--by id', test.pawl_ok('wf', 'result', run, '--by', 'id').json == {'got': 3})

    statuses = re.search(r'--status (\S+)',
                         test.pawl_ok('wf', 'ls', '--help').out).group(1).split('|')
    test.check('the cluster knows every status that the help names',
               all(test.pawl('wf', 'ls', '--status', status).code == 0 for status in statuses))


SAGA = '''
document: { dsl: '1.0.3', namespace: default, name: saga, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - book: { call: shell.book, metadata: { pawl: { compensate: { call: shell.undo } } } }
  - pay: { call: nobody.serves }
'''


def _keys(value):
    """Those of an answer; what a workflow's own values hold is nobody's business."""
    if isinstance(value, list):
        return {key for element in value for key in _keys(element)}
    if not isinstance(value, dict):
        return set()
    return set(value) | {key for name, inner in value.items()
                         if name not in ('input', 'output', 'value', 'definition')
                         for key in _keys(inner)}


@pytest.mark.shared
def case_answers_are_described(test):
    """pawl_admin.h, or the HTTP API to which it refers, names every key of an answer."""
    test.use_node()
    test.deploy(SAGA)
    worker = test.spawn('worker', test.words('run', '--type', 'shell.book', '--', 'cat'))
    test.pawl_ok('wf', 'start', 'saga', '--id', 'x')
    wait_until('the second step',
               lambda: len(test.pawl_ok('-o', 'json', 'wf', 'show', 'x').json['steps']) == 2)
    with open(os.path.join(ROOT, 'client', 'pawl_admin.h')) as header:
        words = set(re.findall(r'\w+', ' '.join(re.findall(r'/\*.*?\*/', header.read(), re.S))))
    with open(os.path.join(ROOT, 'docs', 'reference', 'http-api.md')) as page:
        words.update(re.findall(r'`(\w+)`', page.read()))
    for command in (['wf', 'show', 'x'], ['wf', 'history', 'x'], ['wf', 'ls'], ['def', 'ls'],
                    ['def', 'show', 'saga']):
        keys = _keys(test.pawl_ok('-o', 'json', *command).json)
        test.check(f'{" ".join(command)}: {len(keys)} keys', len(keys) > 3 and keys <= words,
                   keys - words)
    worker.terminate()


def case_wrong_ports(test):
    """Nodes have two ports; who takes the one for the other is told which is right."""
    node = test.cluster(1).form().nodes[0]
    _expect_late(test, 'who asks for a node at the port for nodes', ['cluster', 'status'], '',
                 f'peer port; clients must connect to {node.client}', nodes=node.peer)
    _expect_late(test, 'and who asks for workflows', ['wf', 'ls'], '',
                 f'peer port; clients must connect to {node.client}', nodes=node.peer)
    for address in ('http://127.0.0.1:4770', '127.0.0.1', '127.0.0.1:99999', 'localhost:http',
                    ':4770'):
        _expect(test, f'{address} is no address', 2, ['wf', 'ls'], '',
                'is not an address of the form host:port', nodes=address)


LOOP = '''
document: { dsl: '1.0.3', namespace: default, name: loop, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - next: { set: { i: '${ (.i // 0) + 1 }' } }
  - more:
      switch:
        - again: { when: .i < 12000, then: next }
        - over: { then: continue }
'''


@pytest.mark.shared
def case_long_history(test):
    test.use_node()
    test.deploy(LOOP)
    test.pawl_ok('wf', 'start', 'loop', '--id', 'x', '--wait')
    events = test.pawl_ok('-o', 'json', 'wf', 'history', 'x').json['events']
    rounds = [event['task'] for event in events
              if event['event'] == 'task-completed'].count('/do/0/next')
    test.check('it is whole', (events[0]['event'], events[-1]['event'],
                               rounds) == ('workflow-started', 'workflow-completed', 12000), rounds)
    rows = test.pawl_ok('wf', 'history', 'x').out.splitlines()
    test.check('and so is the table',
               len(rows) == len(events) + 1 and 'workflow-started' in rows[1]
               and 'workflow-completed' in rows[-1], rows[:3])


@pytest.mark.shared
def case_a_start_that_waits_is_accepted_although_its_run_fails(test):
    test.use_node()
    fail = "{ raise: { error: { type: 'https://example.com/no', status: 400 } } }"
    pause = f'{{ try: [ {{ a: {fail} }} ], catch: {{ errors: {{ with: {{ status: 500 }} }} }}, ' \
            'metadata: { pawl: { onFault: pause } } }'
    for name, task, code in (('fails', fail, 7), ('pauses', pause, 8)):
        test.pawl_ok('def', 'deploy', _flow(test, name, task))
        started = test.pawl('-o', 'json', 'wf', 'start', name, '--id', name, '--wait')
        assert (started.code, json.loads(started.err)['outcome']) == (code, 'accepted')
        asked = test.pawl('-o', 'json', 'wf', 'result', name)
        assert (asked.code, json.loads(asked.err)['outcome']) == (code, 'none')


@pytest.mark.shared
def case_waiting_in_vain(test):
    test.use_node()
    test.pawl_ok('def', 'deploy', _flow(test, 'lost', '{ call: nobody.serves }'))
    words = ['wf', 'start', 'lost', '--id', 'x', '--wait', '--on-conflict', 'terminate']
    late = _expect_late(test, 'who waits in vain', words, '^$',
                        r'started x.*has started and has not finished within \d+s: no worker '
                        r"serves 'nobody\.serves' in namespace ")
    run = re.search(r'pawl wf result (\S+) keeps waiting', late.err).group(1)
    problem = json.loads(test.pawl_expiring('-o', 'json', 'wf', 'result', run).err)
    test.check('a result that does not come changes nothing',
               problem['outcome'] == 'none' and 'nobody.serves' in problem['detail'], problem)
    waiting = test.spawn('waiting', test.words('wf', 'result', run))
    wait_until('the word that nobody serves it',
               lambda: "waiting: no worker serves 'nobody.serves' in namespace " in waiting.log())
    worker = test.spawn('worker', test.words('run', '--type', 'nobody.serves', '--', 'echo', '7'))
    test.check('it is waited for on', waiting.wait() == 0 and waiting.log().endswith('7\n'),
               waiting.log())
    worker.terminate()
    nowhere = test.unused_address()
    lonely = test.spawn('lonely', test.words('run', '--type', 't', '--', 'cat', nodes=nowhere))
    wait_until('a worker to say that it does not serve',
               lambda: f'not serving t yet: {nowhere}: ' in lonely.log())
    lonely.terminate()
    test.check('it never said that it does',
               lonely.wait() == 0 and 'not serving' in lonely.log()
               and '\nserving' not in lonely.log(), lonely.log())


WORKER = '''
import json, os, sys
task = json.load(sys.stdin)
if task.get("fail"):
    sys.exit("it is meant to fail")
names = ("PAWL_TYPE", "PAWL_NAMESPACE", "PAWL_WORKFLOW_ID", "PAWL_RUN", "PAWL_ATTEMPT",
         "PAWL_FENCE", "PAWL_IDEMPOTENCY_KEY")
environment = {name: os.environ.get(name) for name in names}
json.dump({"input": task, "environment": environment}, sys.stdout)
'''


@pytest.mark.quick
@pytest.mark.shared
def case_any_program_as_a_worker(test):
    test.use_node()
    body = """{ call: shell.work, with: { n: '${ .n }', fail: '${ .fail // false }' } }"""
    test.pawl_ok('def', 'deploy', _flow(test, 'work', body))
    script = test.write('worker.py', WORKER)
    worker = test.spawn('worker',
                        test.words('run', '--type', 'shell.work', '--concurrency', 2, '--',
                                   sys.executable, script))
    answers = [test.pawl_ok('-o', 'json', 'wf', 'start', 'work', '--id', f'w{n}', '-i',
                            json.dumps({'n': n}), '--wait').json for n in range(3)]
    test.check('it is given its input', [answer['input']['n'] for answer in answers] == [0, 1, 2],
               answers)
    environments = [answer['environment'] for answer in answers]
    test.check('it knows its step',
               all(e['PAWL_TYPE'] == 'shell.work' and e['PAWL_NAMESPACE'] == test.namespace
                   and e['PAWL_WORKFLOW_ID'] == f'w{n}' and e['PAWL_ATTEMPT'] == '1'
                   and re.match(UUID, e['PAWL_RUN']) for n, e in enumerate(environments)),
               environments)
    fences = [tuple(map(int, e['PAWL_FENCE'].split('-'))) for e in environments]
    test.check('its fences rise',
               fences == sorted(set(fences)) and all(len(fence) == 4 for fence in fences), fences)
    test.check('its keys differ', len({e['PAWL_IDEMPOTENCY_KEY'] for e in environments}) == 3,
               environments)
    _expect(test, 'a program that fails fails its step', 7,
            ['wf', 'start', 'work', '-i', '{"fail":true}', '--wait'], '', 'it is meant to fail')
    worker.terminate()
    test.check('it stops in order', worker.wait() == 0, worker.log())


STANDARD = 'https://serverlessworkflow.io/spec/1.0.0/errors/'
OUTCOMES = (  # what a program does, and the error that its step has
    ('exit 3', {'type': STANDARD + 'runtime', 'detail': 'exit code 3'}),
    (r"printf 'conexi\363n: account 42\n' >&2; exit 3",
     {'detail': 'exit code 3: conexi\ufffdn: account 42'}),
    (r"printf 'a\0b\n' >&2; exit 3", {'detail': 'exit code 3: a b'}),
    ('kill -9 $$', {'detail': 'ended by signal 9 (Killed)'}),
    ('echo no such order >&2; exit 65',
     {'type': STANDARD + 'validation', 'detail': 'exit code 65: no such order'}),
    ('exit 75', {'type': STANDARD + 'communication'}),
    ("""echo '{"type":"https://example.com/card","status":402,"title":"declined","""
     """"detail":"no money"}'; exit 1""",
     {'type': 'https://example.com/card', 'status': 402, 'title': 'declined',
      'detail': 'no money'}),
    ("""echo '{"type":"authorization"}'; echo why >&2; exit 1""",
     {'type': STANDARD + 'authorization', 'detail': 'exit code 1: why'}),
    ("""echo '{"type":"timeout","title":null,"detail":null,"status":null,"final":null}'; exit 1""",
     {'type': STANDARD + 'timeout', 'detail': 'exit code 1'}),
    ("""echo '{"final":"yes"}'; exit 1""",
     {'detail': 'exit code 1; of its problem object, this member has a wrong type: final'}),
    ('echo; echo Loading model; echo {}',
     {'detail': 'its standard output cannot be taken: expected a value at line 2, column 1: '
                '"Loading model"; one JSON text belongs there, and logs on standard error',
      'title': 'Undeliverable result'}),
    ('yes', {'type': STANDARD + 'runtime', 'title': 'Undeliverable result'}),
)

SHELL = 'import json, os, sys; os.execvp("sh", ["sh", "-c", json.load(sys.stdin)["script"]])'
RETRIED = '''
document: { dsl: '1.0.3', namespace: default, name: retried, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - work:
      try:
        - step: { call: shell.ends, with: { script: '${ .script }' } }
      catch:
        retry: { delay: PT0.01S, limit: { attempt: { count: 3 } } }
        do:
          - tell: { set: { caught: true } }
'''


@pytest.mark.shared
def case_how_a_program_ends(test):
    test.use_node()
    test.pawl_ok('def', 'deploy',
                 _flow(test, 'ends', "{ call: shell.ends, with: { script: '${ .script }' } }"),
                 test.write('retried.yaml', test.localized(RETRIED)))
    worker = test.spawn('ends', test.words('run', '--type', 'shell.ends', '--', sys.executable,
                                           '-c', SHELL))
    for script, wanted in OUTCOMES:
        outcome = test.pawl('wf', 'start', 'ends', '-i', json.dumps({'script': script}), '--wait')
        test.check(script, outcome.code == 7 and wanted.items() <= outcome.json.items(), outcome)
    text = 'ошибка €€ ' * 500 + 'account 42'
    detail = test.pawl('wf', 'start', 'ends', '-i',
                       json.dumps({'script': f'echo "{text}" >&2; exit 3'}),
                       '--wait').json['detail']
    test.check('of long words the end is told, and that there was more',
               detail.startswith('exit code 3: …') and text.endswith(detail[14:]), detail)
    left = test.pawl_ok('wf', 'start', 'ends', '-i', json.dumps({'script': 'sleep 1000 & echo $!'}),
                        '--wait').json
    os.kill(left, signal.SIGKILL)
    test.note('what a command leaves running does not hold its step')
    blank = test.pawl('wf', 'start', 'ends', '-i', json.dumps({'script': r"printf ' \t\r\n\n'"}),
                      '--wait')
    test.check('white space is no result', (blank.code, blank.out.strip()) == (0, 'null'), blank)

    ledger = test.path('ledger')
    for name, ending, attempts in (('again', 'exit 75', 4), ('once', 'exit 65', 1),
                                   ('typo', '''echo '{"final":true,"retryable":0}'; exit 1''', 1),
                                   ('page', 'echo "<html>"', 1),
                                   ('long', 'yes | head -c 2000000', 1),
                                   ('many', 'echo "[$(seq -s, 140000)]"', 1)):
        test.pawl_ok('wf', 'start', 'retried', '--id', name, '-i',
                     json.dumps({'script': f'echo {name} >>{ledger}; {ending}'}), '--wait')
        with open(ledger) as file:
            test.check(f'{ending}: attempts', file.read().split().count(name) == attempts, attempts)
    worker.terminate()


@pytest.mark.shared
def case_a_program_has_its_whole_input(test):
    """Whatever becomes of its worker: half of an input is not what the step was given."""
    test.use_node()
    test.pawl_ok('def', 'deploy',
                 _flow(test, 'reader', "{ call: shell.reads, with: { text: '${ .text }' } }"))
    begun, size = test.path('begun'), test.path('size')
    script = (f'echo >{begun}; while kill -0 $PPID; do sleep 0.01; done 2>/dev/null; '
              f'wc -c >{size}.new; mv {size}.new {size}')
    worker = test.spawn('reader',
                        test.words('run', '--type', 'shell.reads', '--', 'sh', '-c', script))
    text = 'x' * 900000
    test.pawl_ok('wf', 'start', 'reader', '-i',
                 '@' + test.write('text.json', json.dumps({'text': text})))
    wait_until('the program to begin', lambda: os.path.exists(begun))
    worker.kill()
    wait_until('the program to have read', lambda: os.path.exists(size))
    with open(size) as file:
        test.check('a program whose worker is killed reads all of its input',
                   int(file.read()) > len(text))
