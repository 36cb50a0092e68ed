"""Callback URLs, from the HTTP connector through a service and pawl hooks to the step."""
import base64
import json
import pathlib
import re
import urllib.parse

from cluster import ROOT, Node, wait_until
from hooks import Hooks
from stub import Stub

HEAD = {'dsl': '1.0.3', 'namespace': 'default', 'metadata': {'pawl': {'defaults': 'standard'}}}
PUBLIC = 'https://hooks.example.com'
HOOKS = '''namespace: other
callbacks: true
in:
  - path: /status
    verify: { scheme: token, secret: { env: SECRET } }
    start:
      definition: echo
      workflowId: status
      onReuse: allow
      requestId: ${ $delivery.id }
      input: [ '${ . }', '${ $delivery.headers["x-job"] }' ]
'''
ECHO = '''document: { dsl: '1.0.3', namespace: other, name: echo, version: '1.0.0' }
do: [ { same: { set: '${ . }' } } ]
'''


def scan(endpoint, body='${ $secrets.done }'):
    return {'call': 'http', 'with': {'method': 'post', 'endpoint': endpoint, 'body': {'to': body}},
            'metadata': {'pawl': {'callback': {'secret': 'done'}, 'record': ['arguments'],
                                  'atMostOnce': False}}}


def definition(test, name, *tasks, version='1.0.0'):
    functions = {'submit': {'call': 'http', 'with': scan('${ .at }')['with']}}
    document = {'document': {**HEAD, 'name': name, 'version': version},
                'use': {'secrets': ['done'], 'functions': functions},
                'do': [{f'task{i}': task} for i, task in enumerate(tasks)]}
    return test.write(f'{name}.json', json.dumps(document))


def refuse(url):
    return 400, {}, f'{url} {urllib.parse.quote(url, safe="")} {url.rsplit("/", 1)[1]}'


class Rig:
    """A cluster, pawl hooks, the connector, and a service that keeps the URLs it gets."""

    def __init__(self, test, nodes=1):
        self.test, self.cluster = test, test.cluster(nodes).form()
        self.urls = []
        self.stub = Stub({'/accept': lambda asked: (202, {}, {'url': self.keep(asked)}),
                          '/early': lambda asked: self.call_back_early(self.keep(asked)),
                          '/refuse': lambda asked: refuse(self.keep(asked)),
                          '/jobs': lambda asked: (200, {}, self.urls)})
        test.defer(self.stub.close)
        self.connection = test.path('hooks.pawl')
        test.pawl_ok('auth', 'create', 'hooks', '--can', '*/callback,other/start',
                     '--out', self.connection)
        self.hooks = Hooks(test, test.write('hooks.yaml', HOOKS), '--connection', self.connection,
                           environment={'SECRET': 's'}).start()
        self.connector = test.spawn('connector', test.words(
            'connect', 'http', 'openapi', '--allow', 'private', '--concurrency', '1',
            '--callback-url', f'{PUBLIC}/'))

    def keep(self, asked):
        self.urls.append(json.loads(asked.body)['to'])
        return self.urls[-1]

    def call_back_early(self, url):
        self.hooks.post(url.removeprefix(PUBLIC), '"early"')
        return 200, {}, {'late': True}

    def start(self, name, *tasks):
        """Returns the path of the next URL that the service gets."""
        count = len(self.urls)
        self.test.pawl_ok('def', 'deploy', definition(self.test, name, *tasks))
        self.test.pawl_ok('wf', 'start', name, '--id', name)
        return self.path(count)

    def path(self, index):
        wait_until('the service to get a URL', lambda: len(self.urls) > index)
        assert self.urls[index].startswith(f'{PUBLIC}/v1/callbacks/')
        return self.urls[index].removeprefix(PUBLIC)

    def wait_detached(self, name):
        wait_until('the step to be detached', lambda: 'waits for a POST to its callback URL' in
                   self.test.pawl_ok('wf', 'why', name).out)

    def result(self, name):
        return self.test.pawl('wf', 'result', name, '-o', 'json').json

    def check_no_token_is_kept(self):
        """Neither in a log, nor anywhere in a node's data directory."""
        assert self.hooks.stop() == 0
        files = [path for path in pathlib.Path(self.test.directory).rglob('*') if path.is_file()]
        for path in files:
            content = path.read_bytes()
            assert not any(url[-32:].encode() in content for url in self.urls), path


def check_echoes_are_masked(test, rig):
    """The service returns its URLs to another step, and sends them in a webhook."""
    test.pawl_ok('def', 'deploy', definition(test, 'list', {
        'call': 'http', 'with': {'method': 'get', 'endpoint': rig.stub.at('/jobs')}}))
    listed = test.pawl_ok('wf', 'start', 'list', '--wait', '-o', 'json').json
    assert listed == [url[:-32] + '*' * 32 for url in rig.urls]
    test.pawl_ok('def', 'deploy', test.write('echo.yaml', ECHO))
    headers = {'Authorization': 'Bearer s', 'X-Job': rig.urls[0]}
    assert rig.hooks.post('/status', json.dumps(rig.urls), headers) == 200
    status = test.pawl_ok('wf', 'result', 'status', '-o', 'json', namespace='other').json
    assert status == [listed, listed[0]]
    test.pawl_ok('def', 'deploy', definition(test, 'raw', {'call': 'http', 'with': {
        'method': 'get', 'endpoint': rig.stub.at('/jobs'), 'output': 'raw'}}))
    raw = test.pawl_ok('wf', 'start', 'raw', '--wait', '-o', 'json').json
    assert json.loads(base64.b64decode(raw)) == listed


def test_a_url_completes_only_its_step(test):
    rig = Rig(test)
    post, accept = rig.hooks.post, rig.stub.at('/accept')
    first = rig.start('two', scan(accept),
                      {**scan(accept), 'call': 'submit', 'with': {'at': accept}})
    rig.wait_detached('two')
    other = rig.start('other', scan(accept))  # the connector's only slot is free
    rig.wait_detached('other')

    key = rig.stub.asked[0].headers['idempotency-key'].strip('"')
    for words in (('complete', key), ('fail', key, '--reason', 'no')):
        outcome = test.pawl('step', *words)
        assert outcome.code == 4 and 'only its callback URL' in outcome.err, outcome
        assert test.pawl('step', *words, '--connection', rig.connection).code == 6
    for at in (-1, -40, -70):  # the MAC, the step and the run
        changed = list(first)
        changed[at] = '1' if first[at] == '0' else '0'
        assert post(''.join(changed), '1') == 404
    assert post(first[:-32] + other[-32:], '1') == 404
    assert [post(path, '1') for path in (first[:-1], first + '/', '/v1/callbacks/')] == [404] * 3
    assert post(first, method='GET') == 405 and post(first, '{') == 400
    rig.wait_detached('two')

    assert post(first, '{"a": 1, "b": 2}') == 200
    second = rig.path(2)
    assert second != first
    assert post(first, '{"b": 2, "a": 1}') == 200
    assert post(first, '"other"') == 410 and post(first + '/fail') == 410
    rig.wait_detached('two')

    check_echoes_are_masked(test, rig)
    echo = json.dumps({'clean': True, 'url': PUBLIC + second}).replace('/', '\\/')
    assert post(second, echo) == 200 and post(second, echo) == 200
    assert rig.result('two') == {'clean': True, 'url': PUBLIC + second[:-32] + '*' * 32}

    count = len(rig.urls)
    test.pawl_ok('wf', 'fork', 'other', '--from', 'task0', '--id', 'forked')
    forked = rig.path(count)
    test.pawl_ok('wf', 'cancel', 'other')
    assert forked != other and post(other, '1') == 410 and post(forked) == 200
    assert rig.result('forked') is None
    test.pawl_ok('wf', 'delete', 'two')
    assert post(second, echo) == 410

    early = rig.start('early', scan(rig.stub.at('/early')))
    assert rig.result('early') == 'early' and post(early, '"early"') == 200
    count = len(rig.urls)
    iteration = rig.start('loop', {'for': {'in': '[1, 2]'}, 'do': [{'scan': scan(accept)}]})
    assert post(iteration, '1') == 200 and rig.path(count + 1) != iteration
    assert post(iteration, '1') == 200 and post(rig.path(count + 1), '2') == 200
    assert rig.result('loop') == 2

    operation = {'operationId': 'scan', 'requestBody': {'content': {'application/json': {}}}}
    rig.stub.answers['/api'] = lambda asked: (200, {}, {
        'openapi': '3.0.3', 'servers': [{'url': rig.stub.at('')}],
        'paths': {'/accept': {'post': operation}}})
    described = rig.start('described', {**scan(accept), 'call': 'openapi', 'with': {
        'document': {'endpoint': rig.stub.at('/api')}, 'operationId': 'scan',
        'parameters': {'body': {'to': '${ $secrets.done }'}}}})
    assert post(described, '3') == 200 and rig.result('described') == 3
    rig.start('refused', scan(rig.stub.at('/refuse')))
    assert '*** ***' in rig.result('refused')['detail']
    rig.check_no_token_is_kept()


def test_failures_retries_and_a_new_leader(test):
    rig = Rig(test, 3)
    post, accept = rig.hooks.post, rig.stub.at('/accept')
    path = rig.start('retried', {'try': [{'scan': scan(accept)}],
                                 'catch': {'retry': {'delay': 'PT1H'}}})
    rig.wait_detached('retried')
    failure = f'cannot reach {PUBLIC}{path}'
    assert post(path + '/fail', failure) == 200 and post(path + '/fail', failure) == 200
    assert post(path, '1') == 503
    rig.cluster.leader().kill()
    rig.cluster.leader()
    test.pawl_ok('wf', 'retry', 'retried')
    assert rig.path(1) == path
    wait_until('the callback to be accepted', lambda: post(path, '2') == 200)
    assert rig.result('retried') == 2

    path = rig.start('failed', scan(accept))
    problem = {'type': 'https://example.com/virus', 'status': 422, 'title': 'Virus', 'detail': 'x'}
    assert post(path + '/fail', json.dumps(problem)) == 200
    assert rig.result('failed').items() >= problem.items()
    assert post(path, '1') == 503

    rig.connector.terminate()
    rig.connector.wait()
    test.spawn('unconfigured', test.words('connect', 'http', '--allow', 'private'))
    assert 'PAWL_CONNECT_CALLBACK_URL' in test.pawl('wf', 'start', 'failed', '--wait').err
    rig.check_no_token_is_kept()


def test_a_url_outlives_a_migration_and_a_restore_but_not_the_cluster_key(test):
    rig = Rig(test)
    task, node = scan(rig.stub.at('/accept')), rig.cluster.nodes[0]
    path = rig.start('moved', task)
    rig.wait_detached('moved')
    test.pawl_ok('def', 'deploy',
                 definition(test, 'moved', task, {'set': {'got': '${ . }'}}, version='2.0.0'))
    test.pawl_ok('wf', 'migrate', 'moved', '--to', '2.0.0')
    test.pawl_ok('backup', 'create', test.path('backup'))
    assert rig.hooks.post(path, '1') == 200 and rig.result('moved') == {'got': 1}

    def restore(old, name, *options):
        """Returns the only node of the restored cluster, and a pawl hooks for it."""
        old.kill()
        ports = (int(address.split(':')[1]) for address in (old.peer, old.client))
        new = Node(test, name, test.path(name), *ports)
        test.pawl_ok('backup', 'restore', '--resume', test.path('backup'), *new.words()[1:],
                     *options)
        new.start()
        wait_until('a leader', lambda: new.status()['role'] == 'leader')
        rig.cluster.enter(new)
        return new, Hooks(test, test.path('hooks.yaml'), environment={'SECRET': 's'}).start()

    node, hooks = restore(node, 'same-key')
    assert hooks.post(path, '2') == 200 and rig.result('moved') == {'got': 2}
    node, hooks = restore(node, 'new-key', '--new-key')
    assert hooks.post(path, '3') == 404
    rig.wait_detached('moved')
    assert len(rig.urls) == 1


def test_lint_and_scenarios(test):
    endpoint, callback = 'https://example.com', {'callback': {'secret': 'done'}}
    undo = {'call': 'http', 'with': scan(endpoint)['with']}
    child = {'workflow': {'namespace': 'default', 'name': 'child', 'version': '1.0.0'}}
    subscription = {'document': {'endpoint': endpoint}, 'operation': 'a',
                    'subscription': {'consume': {'amount': 1}}}

    def having(task, options=callback):
        return {**task, 'metadata': {'pawl': options}}

    for task, message in (
            (scan(endpoint, 'nothing'), 'never sends its callback URL'),
            (scan(endpoint, '${ $secrets.done.host }'), 'has no members'),
            (having(undo, {'callback': {}}), "'secret'"),
            (having(undo, {'callback': {'secret': 'done', 'ttl': 1}}), "'ttl'"),
            (having(undo, {'callback': True}), 'callback'),
            (having(undo, {**callback, 'compensate': undo}), 'a compensation has no callback URL'),
            (having(undo, {'compensate': having(undo)}), "'metadata'"),
            (having({'call': 'file.scan'}), "allowed only on 'call: http'"),
            (having({'run': child}), "has no key 'callback'"),
            (having({'call': 'asyncapi', 'with': subscription}), 'allowed only on')):
        outcome = test.pawl('def', 'lint', definition(test, 'wrong', task))
        assert outcome.code != 0 and message in outcome.out + outcome.err, outcome
    for url in ('hooks.example.com', 'https://', 'https://a/?b', 'https://a/#b', 'https:///a',
                'https://a b', 'ftp://a'):
        outcome = test.pawl('connect', 'http', '--callback-url', url)
        assert outcome.code == 2 and '--callback-url must' in outcome.err, outcome

    guide = pathlib.Path(ROOT, 'docs/guides/webhooks.md').read_text().split('## Callback URLs')[1]
    source, scenarios = re.findall(r'^```yaml\n(.*?)^```', guide, re.S | re.M)[:2]
    test.pawl_ok('def', 'lint', '--strict', test.write('scan.yaml', source))
    test.pawl_ok('def', 'test', test.write('scan.test.yaml', scenarios))


def test_a_callback_can_have_one_mib(test):
    rig = Rig(test)
    path = rig.start('large', scan(rig.stub.at('/accept')))
    rig.wait_detached('large')
    assert rig.hooks.post(path, '7'.ljust((1 << 20) + 1)) == 413
    assert rig.hooks.post(path, '7'.ljust(1 << 20)) == 200
    assert rig.result('large') == 7
