"""What every SDK offers to the service that it is a part of."""
import base64
import json
import os
import pathlib

import pytest
from cluster import wait_until
from gateway import token_of
from proxy import Canned, Proxy, script

STRICT = {'document': {'dsl': '1.0.3', 'name': 'strict', 'version': '1.0.0',
                       'metadata': {'pawl': {'defaults': 'safe'}}},
          'input': {'schema': {'document': {'type': 'object', 'required': ['sku']}}},
          'do': [{'check': {'if': '${ .sku == 0 }', 'raise': {'error': {
                      'type': 'validation', 'status': 400, 'detail': 'no such sku'}}}},
                 {'rest': {'wait': 'PT1H'}}]}


def replace(test, name, text):
    os.replace(test.write('next', text), test.path(name))
    return test.path(name)


def wait_state(path, state):
    wait_until(f'the state {state}', lambda: pathlib.Path(path).read_text().split()[-1:] == [state])


@pytest.mark.shared
def test_starts_values_middleware_and_failures(sdk):
    worker, client = sdk.worker(concurrency=1, DRIVER_NEW_THREADS='1'), sdk.client()
    document = STRICT['document'] | {'namespace': client.namespace}
    client.call('deploy', source=json.dumps(STRICT | {'document': document}))
    assert client.error('start', definition='strict', inputJson='{}').code == 'INVALID'
    for name in ('faulted', 'faulted too'):
        started = client.start('strict', name, {'sku': 0})
        assert (started['status'], started['existing']) == ('faulted', False)
        assert started['error']['type'].endswith('/validation')
        assert 'sku' in started['error']['detail']
    reuse = client.error('start', definition='strict', workflowId='faulted', inputJson='{"sku":1}')
    assert reuse.code == 'INVALID'
    first = client.start('strict', 'open', {'sku': 1})
    assert (first['status'], first['existing'], first['error']) == ('running', False, None)
    wait_until('two warnings', lambda: client.log().count('it failed immediately') == 2)
    again = client.call('start', definition='strict', workflowId='open', inputJson='{"sku":1}',
                        onConflict='use-existing')
    assert again == first | {'existing': True}
    queued = client.call('start', definition='strict', workflowId='open', inputJson='{"sku":2}',
                         onConflict='queue')
    assert (queued['status'], queued['existing']) == ('waiting', False)
    assert client.call('show', workflowId='open')['nextRun'] == queued['run']

    for name in ('context', 'bytes', 'wrapped', 'unserialisable', 'throw'):
        client.deploy_task(name)
    for tenant in 'abc':
        client.start('context', tenant, {'tenant': tenant})
    assert [client.result(tenant) for tenant in 'abc'] == [{'before': None}] * 3

    data = bytes(range(256))
    client.start('bytes', 'bytes', {'data': base64.b64encode(data).decode()})
    assert client.result('bytes') == {'data': base64.b64encode(data[::-1]).decode()}
    for kind in ('nan', 'set', 'cycle', 'date'):
        client.start('unserialisable', kind, {'kind': kind})
        assert 'cannot be serialised' in client.problem(kind)['detail'], kind

    run = client.start('wrapped', 'wrapped')['run']
    fields = {'workflowId': 'wrapped', 'run': run, 'stepType': 'wrapped', 'attempt': 1}
    assert client.result('wrapped') == {'outer': {'inner': fields}}

    client.start('throw', 'caused', {'message': 'the ledger is locked', 'cause': 'disk full'})
    detail = client.problem('caused')['detail']
    assert detail.startswith('the ledger is locked')
    assert 'disk full' in detail.partition('\nCaused by: ')[2]
    assert json.dumps(detail) in json.dumps(client.call('history', workflowId='caused'))
    wait_until('the log', lambda: all(part in worker.log() for part in ('caused', 'is locked')))
    client.start('throw', 'verbose', {'message': 'é' * 50_000, 'cause': 'x' * 9000, 'panic': True})
    detail = client.problem('verbose')['detail']
    assert 'explode' in detail.partition('\n\n')[2]
    assert len(detail.encode()) <= 8192


@pytest.mark.shared
def test_health(test, sdk):
    down = Canned(404, 'no route')
    proxy = Proxy(test, [sdk.environment['PAWL_URL']], lambda request: down)
    states, rejected = test.write('states', ''), test.write('rejected', '')
    worker = sdk.worker(PAWL_URL=proxy.url, DRIVER_STATES=states)
    unknown, client = sdk.worker(PAWL_TOKEN='wrong', DRIVER_STATES=rejected), sdk.client()
    unstarted = test.write('unstarted', '')
    missing = sdk.worker(PAWL_TOKEN='', PAWL_TOKEN_FILE=test.path('absent'),
                         DRIVER_STATES=unstarted)
    wait_until('two polls', lambda: proxy.seen('poll')[1:])
    wait_state(states, 'starting')
    assert json.loads(proxy.seen('poll')[0].body)['waitMs'] == 0
    proxy.plan = lambda request: 'pass'
    wait_state(states, 'serving')

    proxy.plan = script('poll', then=down)
    client.deploy_task('hold')
    client.start('hold', 'held', {'until': test.path('go')})
    wait_state(states, 'reconnecting')
    proxy.plan = lambda request: 'pass'
    wait_state(states, 'serving')
    sdk.wait_begin('held')
    worker.terminate()
    wait_state(states, 'draining')
    test.write('go', '')
    assert (worker.wait(), unknown.wait(), missing.wait()) == (0, 1, 1)
    wait_state(states, 'stopped')
    wait_state(rejected, 'failed')
    wait_state(unstarted, 'failed')


@pytest.mark.shared
def test_a_worker_follows_its_token_file(test, sdk):
    tokens = {name: token_of(test, name, 'admin') for name in ('first', 'second', 'third')}
    tokens['reader'] = token_of(test, 'reader', 'read')
    client, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    path, states = replace(test, 'token', f'\ufeff{tokens["first"]}\r\n'), test.write('states', '')
    worker = sdk.worker(PAWL_URL=proxy.url, PAWL_TOKEN='', PAWL_TOKEN_FILE=path,
                        DRIVER_STATES=states)
    empty = sdk.worker(PAWL_TOKEN='', PAWL_TOKEN_FILE=test.write('empty-token', '\ufeff\n'))
    client.deploy_task('hold', call='hold', metadata={'pawl': {'atMostOnce': True}})

    def hold(name):
        client.start('hold', name, {'until': test.path(name)})
        return sdk.wait_begin(name)['fence']

    def wait_request(route, name):
        wait_until(f'{route} with the {name} token', lambda: any(
            seen.headers['Authorization'] == f'Bearer {tokens[name]}' for seen in proxy.seen(route)
        ))

    # A step that is running during a rotation finishes, while new steps arrive.
    fence = hold('before')
    replace(test, 'token', tokens['second'])
    wait_request('poll', 'second')
    wait_until('the old session to drain', lambda: any(
        json.loads(seen.body)['slots'] == 0 for seen in proxy.seen('poll')))
    revoked = hold('revoked')
    test.write('before', '')
    assert client.result('before') == {'fence': fence}
    wait_request('leave', 'first')

    # Neither a revoked token, nor an empty file, nor a missing permission stops the worker.
    replace(test, 'token', '')
    test.pawl_ok('auth', 'delete', test.credential_name('second'))
    wait_state(states, 'reconnecting')
    replace(test, 'token', tokens['reader'])
    wait_request('poll', 'reader')
    replace(test, 'token', tokens['third'])
    wait_state(states, 'serving')
    sdk.wait_cancelled(revoked)
    hold('after')
    assert worker.is_running()
    assert 'UNAUTHENTICATED' in worker.log()
    assert empty.wait() == 1
    assert 'empty-token' in empty.log()


@pytest.mark.shared
def test_a_worker_keeps_its_steps_when_its_jwt_is_renewed(test, sdk):
    """The proxy stands in for single sign-on: it accepts only the JWTs that have not expired."""
    def jwt(subject, expiry):
        claims = json.dumps({'iss': 'https://cluster.test', 'sub': subject, 'exp': expiry})
        return f'e30.{base64.urlsafe_b64encode(claims.encode()).decode().rstrip("=")}.c2ln'

    def exchange(request):
        token = request.headers['Authorization'].split()[1]
        if request.route == 'poll':
            polls.append((token, request.path))
        key = sdk.environment['PAWL_TOKEN'] if token in valid else 'expired'
        request.headers['Authorization'] = f'Bearer {key}'
        return 'pass'

    def rotate(token):
        replace(test, 'token', token)
        return wait_until('a poll', lambda: next((at for by, at in polls if by == token), None))

    first, second, other = valid = [jwt('till', 1), jwt('till', 2), jwt('other', 2)]
    polls = []
    client, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']], exchange)
    sdk.worker(PAWL_URL=proxy.url, PAWL_TOKEN='', PAWL_TOKEN_FILE=replace(test, 'token', first))
    client.deploy_task('hold', call='hold', metadata={'pawl': {'atMostOnce': True}})
    client.start('hold', 'long', {'until': test.path('long')})
    fence = sdk.wait_begin('long')['fence']
    assert rotate(second) == polls[0][1]
    valid.remove(first)
    test.write('long', '')
    assert client.result('long') == {'fence': fence}
    assert rotate(other) != polls[0][1]


@pytest.mark.shared
def test_a_client_follows_its_token(test, sdk):
    tokens = [token_of(test, name, 'admin') for name in ('first', 'second')]
    proxy, path = Proxy(test, [sdk.environment['PAWL_URL']]), replace(test, 'token', tokens[0])
    clients = [sdk.client(PAWL_URL=proxy.url, PAWL_TOKEN='', PAWL_TOKEN_FILE=path),
               sdk.client(PAWL_URL=proxy.url, DRIVER_TOKEN_FROM=path)]
    fixed = sdk.client(PAWL_TOKEN=f'\ufeff{tokens[0]}', PAWL_TOKEN_FILE=test.path('absent'))
    fixed.deploy_task('instant', set={'done': True})

    def start(client, token, fault):
        """Return the tokens of a start, during whose first attempt the token changes."""
        def plan(request):
            replace(test, 'token', tokens[1])
            return 'pass' if proxy.requests else fault
        replace(test, 'token', token)
        proxy.requests.clear()
        proxy.plan = plan
        client.call('start', definition='instant')
        return [seen.headers['Authorization'].split()[1] for seen in proxy.seen('workflows')]

    for client in clients:
        # Under another credential, the same idempotency key would start a second workflow.
        assert start(client, tokens[0], 'drop-response') == [tokens[0], tokens[0]]
        assert start(client, tokens[1], 'pass') == [tokens[1]]
        assert start(client, 'expired', 'pass') == ['expired', tokens[1]]
    assert len(fixed.call('search', query='definition = instant', pageSize=99)) == 6

    replace(test, 'token', '')
    errors = [client.error('start', definition='instant') for client in clients]
    assert [error.outcome for error in errors] == ['none', 'none']
    assert path in errors[0].message
