"""`pawl` and libpawl have the names of the HTTP API, whose messages name no command of `pawl`."""
import json
import os
import pathlib
import re
import subprocess

import names
from cluster import SUPPORT, wait_until
from gateway import Gateway

# A user's data that looks like the cluster's own.
DATA = {'says': 'asked-for', 'endedAt': None, 'by': 7, 'event': 'undo-failed', 'freeBytes': 2048,
        'fault': {'because': 'free', 'index': 3}, 'wide': '語' * 200}
SAGA = '''document: { dsl: '1.0.3', namespace: shop, name: saga, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - book: { call: book, metadata: { pawl: { compensate: { call: release } } } }
  - pay: { call: pay }
'''
YEARLY = '''document: { dsl: '1.0.3', namespace: shop, name: yearly, version: '1.0.0' }
schedule: { cron: '0 6 1 1 *' }
do: [rest: { wait: PT1S }]
'''
SHOP = '/v1/namespaces/shop/'
ROUTES = {
    'wf show done': SHOP + 'workflows/done',
    'wf show open': SHOP + 'workflows/open',
    'wf history done': SHOP + 'workflows/done/history',
    'wf why open': SHOP + 'workflows/open/why',
    'wf ls': SHOP + 'workflows',
    'incident ls': SHOP + 'incidents',
    'batch ls': SHOP + 'batches',
    'schedule ls': SHOP + 'schedules',
    'limit ls': SHOP + 'limits',
    'quota ls': '/v1/quotas',
    'retention ls': SHOP + 'retention',
    'worker ls': SHOP + 'workers',
    'auth ls': '/v1/credentials',
    'auth whoami': '/v1/whoami',
    'audit': '/v1/audit',
    'cluster status': '/v1/cluster',
}
CHANGING = {'message', 'freeBytes', 'storedBytes', 'lag'}  # between two requests
ONLY_IN_THE_API = {'fullScan', 'previous', 'next'}  # the command reads all pages
# The code whose messages can reach an HTTP response, and the files in it whose messages cannot.
REACHING_HTTP = ('workflow', 'node/replica', 'node/daemon/health.c', 'proto/base', 'client/core',
                 'client/lib', 'client/names', 'programs/common/admin', 'programs/common/authoring',
                 'programs/common/shell/channel.c', 'programs/stats/serve.c',
                 'programs/common/monitor/channel_server.c', 'programs/sso/jwt.c',
                 'programs/sso/grant.c',
                 *(f'programs/gateway/{folder}' for folder in
                   ('http', 'routes', 'service', 'workers', 'authoring', 'openapi', 'base',
                    'callers')))
NOT_RESPONSES = ('client/lib/access.c', 'programs/gateway/http/listener.c',
                 'programs/gateway/authoring/child.h')
NOT_MESSAGES = ('"pawl cluster prepare"', '"pawl gateway"', '<code>--console')


def keep(value, like):
    """Returns `value` with only the fields of `like`, and without those that keep changing."""
    if isinstance(value, dict) and isinstance(like, dict):
        return {key: type(item) if key in CHANGING else keep(item, like[key])
                for key, item in value.items() if key in like and key not in ONLY_IN_THE_API}
    if isinstance(value, list) and isinstance(like, list) and len(value) == len(like):
        return [keep(*pair) for pair in zip(value, like, strict=True)]
    return value


def fill(test, pawl):
    pawl('def', 'deploy', test.write('saga.yaml', SAGA), test.write('yearly.yaml', YEARLY),
         os.path.join(SUPPORT, 'ask.yaml'))
    test.spawn('worker', test.words('run', '--type', 'book,release', '--', 'cat', namespace='shop'))
    failing = test.spawn('failing', test.words('run', '--type', 'bank.charge', '--', 'false',
                                               namespace='shop'))
    pawl('limit', 'set', 'pay', 'running=1')
    pawl('quota', 'set', 'open=10')
    pawl('retention', 'set', '1d')
    pawl('wf', 'start', 'ask', '--id', 'stuck')
    for name in ('done', 'open'):
        pawl('wf', 'start', 'saga', '--id', name, '-i', json.dumps(DATA))
        wait_until('the second step', lambda name=name: "'pay'" in pawl('wf', 'why', name).out)
    pawl('batch', 'cancel', '--query', '@workflowId = done', '--yes')
    assert test.pawl('wf', 'result', 'done', namespace='shop').code == 7
    wait_until('the batch', lambda: 'completed' in pawl('batch', 'ls').out)
    stuck = test.pawl('wf', 'result', 'stuck', namespace='shop')
    assert (stuck.code, stuck.err.split(':')[0]) == (8, 'error[PAWL_INCIDENT_OPEN]')
    assert 'hint: run pawl wf why' in stuck.err
    failing.terminate()
    failing.wait()
    wait_until('the worker to leave', lambda: 'bank.charge' not in pawl('worker', 'ls').out)


def assert_like(answer, response, what):
    assert response.status == 200, response
    assert keep(answer, response.json) == keep(response.json, response.json), what


def check_library(test, gateway):
    """The program prints the answer of each call, under the name of the equivalent command."""
    program = os.path.join(test.options.build, 'tests/client/client_answers')
    lines = subprocess.check_output([program], env=test.environment, text=True).splitlines()
    answers = {name: json.loads(text) for name, text in (line.split('\t') for line in lines)}
    for command in ROUTES.keys() - {'cluster status'}:
        assert_like(answers[command], gateway.get(ROUTES[command]), command)

    pattern = names.wire_pattern(names.read_table())
    assert pattern.findall('\n'.join(lines).replace(compact(DATA), '')) == []
    assert answers['cluster status']['statuses'][0]['nodeId'] == '1'
    assert {event['event'] for event in answers['events']['events']} == {'step-dispatched'}
    assert answers['wf pause'].keys() >= {'pendingCompensations', 'timeoutAt'}
    assert answers['wf fork']['sourceRun'] == answers['wf show open']['run']
    assert answers['wf await']['error']['type'].endswith('cancelled')
    assert answers['wf result'] == answers['wf await']['error']


def check_json(test, pawl):
    gateway = Gateway(test).start()
    for command, route in ROUTES.items():
        printed = pawl(*command.split(), '-o', 'json')
        assert_like(printed.json, gateway.get(route), command)
        assert printed.err == '', 'a new credential had no other names'
    assert test.pawl_ok('wf', 'ls', '-o', 'json', at=test.nodes[0]).err == ''
    check_library(test, gateway)
    feed = gateway.get(SHOP + 'events').json
    *events, page = map(json.loads, pawl('events', '-o', 'json').out.splitlines())
    assert events == feed['events']
    assert set(page) == {'next', 'missingUpToIndex', 'restoredToIndex'}
    top = pawl('top', '--every', '1ms', '-o', 'json').json
    assert (top['openIncidents'], top['causes'][0]['countCapped']) == (1, False)
    assert {'waitingCapped', 'busySlots'} <= set(top['steps'][0])
    stuck = json.loads(test.pawl('wf', 'result', 'stuck', '-o', 'json', namespace='shop').err)
    assert (stuck['code'], stuck.get('warning')) == ('INCIDENT_OPEN', None)


def check_tables(pawl):
    pattern = names.wire_pattern(names.read_table())
    for command in (*ROUTES, 'node status', 'events', 'wf history done --wide', 'top --every 1ms'):
        text = pawl(*command.split()).out.replace(compact(DATA), '')
        if command != 'wf history done':  # it has a part of DATA
            assert not pattern.findall(text), command
        assert not re.search(r'Bytes: \d+$', text, re.MULTILINE), command
    assert re.search(r'DISK FREE.*\n.* [\d.]+ [MGT]iB ', pawl('cluster', 'status').out)
    assert compact(DATA) in pawl('wf', 'show', 'done').out
    history = pawl('wf', 'history', 'done').out
    assert max(len(line) + line.count('語') for line in history.splitlines()) in (119, 120)
    assert {'step-dispatched', 'operator-request', 'compensation-step-completed'} <= {
        line.split()[1] for line in history.splitlines()}
    wide = pawl('wf', 'history', 'done', '--wide').out
    assert all(part in wide for part in (compact(DATA), ' fence=', ' assignee='))


def compact(value):
    return json.dumps(value, separators=(',', ':'), ensure_ascii=False)


def check_input(test, pawl):
    lines = pawl('events', '--type', 'operator-request', '-o', 'json').out.splitlines()
    assert json.loads(lines[0])['event'] == 'operator-request'
    typo = test.pawl('events', '--type', 'step-completed,operator-requests')
    assert (typo.code, "did you mean 'operator-request'" in typo.err) == (1, True)
    pawl('auth', 'create', 'user', '--kind', 'user', '--can', 'serve:a', '--out', test.path('user'))
    assert 'kind: user' in pawl('auth', 'whoami', '--connection', test.path('user')).out
    nothing = test.pawl('wf', 'set', 'open', namespace='shop')
    assert 'hint: pass --variables or --input' in nothing.err


def check_variable_and_archive(test, pawl):
    test.environment['PAWL_NAMES'] = 'legacy'
    wrong = test.pawl('wf', 'ls')
    assert (wrong.code, 'PAWL_NAMES: the legacy names were removed' in wrong.err) == (2, True)
    del test.environment['PAWL_NAMES']
    expected = {'events': pawl('wf', 'history', 'done', '-o', 'json').json['events'],
                'workflow': pawl('wf', 'show', 'done', '-o', 'json').json, 'isWhole': True}
    assert 'finishedAt' in expected['workflow']
    assert expected['workflow']['input'] == expected['events'][0]['value'] == DATA
    wait_until('the archive', lambda: pawl('archive', test.path('old'), '--older-than', '1s').out)
    [file] = pathlib.Path(test.path('old')).iterdir()
    assert json.loads(subprocess.check_output(['zstdcat', file])) == expected


def test_the_command_line_has_the_names_of_the_api(test):
    def pawl(*words):
        return test.pawl_ok(*words, namespace='shop')
    test.cluster(1).form()
    fill(test, pawl)
    check_json(test, pawl)
    check_tables(pawl)
    check_input(test, pawl)
    check_variable_and_archive(test, pawl)


def test_the_generated_names_are_current():
    is_current = names.TABLE.read_text() == names.render_table(names.read_table())
    assert is_current, f'{names.TABLE} is outdated; run scripts/generate'


def strings(source):
    """Returns the string literals of C source, with adjacent ones joined."""
    tokens = re.findall(r'''/\*.*?\*/|'(?:\\.|[^'\\])'|((?:"(?:\\.|[^"\\])*"\s*)+)''', source, re.S)
    return [re.sub(r'(?<!\\)"\s+"', '', token).strip() for token in tokens if token]


def strings_reaching_http():
    paths = [path for top in REACHING_HTTP
             for path in (names.ROOT / top, *(names.ROOT / top).rglob('*'))
             if path.suffix in ('.c', '.h', '.def')]
    assert len(paths) > 300
    return [text for path in paths if str(path.relative_to(names.ROOT)) not in NOT_RESPONSES
            for text in strings(path.read_text())]


def test_messages_that_reach_http_name_no_option_or_command():
    reference = (names.ROOT / 'docs/reference/cli.md').read_text()
    nouns = '|'.join(re.findall(r'^## pawl (\w+)$', reference, re.MULTILINE))
    pattern = re.compile(rf'(?<![\w-])--[a-z]|\bpawl ({nouns})\b(?! id)')
    planted = strings('f("run pawl "\n  "wf ls"); /* "--a" */ g(\'"\', "pass --to", "pawl runs")')
    assert len(list(filter(pattern.search, planted))) == 2
    assert [text for text in strings_reaching_http()
            if pattern.search(text) and not any(part in text for part in NOT_MESSAGES)] == []


def test_the_manual_teaches_only_standard_names():
    pattern = names.wire_pattern(names.read_table())
    assert pattern.findall('`asked-for` or "setBackTo", not missingUpToIndex') == [
        'asked-for', 'setBackTo']
    pages = [page for page in (names.ROOT / 'README.md', *(names.ROOT / 'docs').rglob('*.md'))
             if page.parent.name != 'internals']
    assert [(page.name, name) for page in pages for name in
            pattern.findall(page.read_text())] == []


def test_every_history_event_type_is_explained():
    page = (names.ROOT / 'docs/reference/history-events.md').read_text()
    table = page.partition('| Type | Meaning |')[2].partition('\n\n')[0]
    assert (re.findall(r'^\| `(.+?)` \| \w', table, re.MULTILINE)
            == names.read_schemas()['HistoryEventType']['enum'])
