"""What every SDK does when the network, and not pawl, answers or fails."""
import email.utils
import json
import re
import time

import pytest

from cluster import wait_until
from proxy import Canned, Proxy, script

MAINTENANCE = '{"status":"maintenance"}'
HARDENED = (('Cache-Control', 'no-store'), ('X-Content-Type-Options', 'nosniff'))
FOREIGN = (
    Canned(200, MAINTENANCE), Canned(200), Canned(200, '<h1>Log in</h1>'), Canned(204),
    Canned(200, '{"steps":null,"revoked":[],"leaseMs":0,"results":[]}'),
    Canned(302, headers=(('Location', '/login'),)), Canned(400, '{"code":"INVALID"}'),
    Canned(401, '{"code":401,"outcome":"denied"}'), Canned(403, 'Forbidden'),
    Canned(404, '404 page not found'), Canned(413, 'too large'), Canned(422, '[]'),
    Canned(503, 'null'),
)


def pair(client, op, **members):
    """Start a command twice, because the Python driver alternates between its two clients."""
    return [client.send(op, **members) for _ in range(2)]


@pytest.mark.shared
def test_a_client_takes_no_foreign_response_for_an_answer(test, sdk):
    proxy = Proxy(test, [sdk.environment['PAWL_URL']])
    client = sdk.client(30_000, PAWL_URL=proxy.url)
    client.deploy_task('instant', set={'done': True})
    client.deploy_task('rest', wait='PT1H')
    client.start('instant', 'done')
    client.start('rest', 'open')
    commands = {
        'start': {'definition': 'instant'}, 'signal': {'workflowId': 'open', 'type': 'ping'},
        'result': {'workflowId': 'done'}, 'why': {'workflowId': 'open'},
        'publish': {'type': 'news'}, 'search': {'query': 'definition = rest', 'pageSize': 9},
        'request': {'method': 'GET', 'path': 'definitions'},
    }
    for foreign in (*FOREIGN, Canned(200, MAINTENANCE, HARDENED)):
        proxy.requests.clear()
        proxy.plan = lambda request, foreign=foreign: 'interim' if any(
            (seen.method, seen.route) == (request.method, request.route)
            for seen, _ in proxy.requests) else foreign
        sent = {op: client.send(op, **members) for op, members in commands.items()}
        answers = {op: pending.value() for op, pending in sent.items()}
        assert [fault for _, fault in proxy.requests].count('interim') == len(commands), foreign
        assert json.loads(answers['result']['outputJson']) == {'done': True}
        assert answers['search'] == ['open']
        assert answers['start']['run']

    # A call that cannot wait as long as Retry-After asks ends with the error of that response.
    for status, body in ((200, MAINTENANCE), (308, ''), (401, 'who?'), (404, 'page not found')):
        foreign = Canned(status, body, (('Retry-After', '3600'), ('Location', '/elsewhere')))
        proxy.requests.clear()
        proxy.plan = lambda request, foreign=foreign: foreign
        errors = [client.error(op, **commands[op]) for op in ('signal', 'why', 'start')]
        assert [(error.code, error.outcome) for error in errors] == [
            ('NETWORK', 'unknown'), ('NETWORK', 'none'), ('NETWORK', 'unknown')]
        assert len(proxy.requests) == 3
        for part in (str(status), '/elsewhere', 'maintenance' if status == 200 else body):
            assert part in errors[0].message


@pytest.mark.shared
def test_a_poll_that_arrives_twice_is_no_outage(test, sdk):
    proxy = Proxy(test, [sdk.environment['PAWL_URL']], script('poll', 'repeat-request'))
    worker = sdk.worker(PAWL_URL=proxy.url)

    wait_until('further polls', lambda: len(proxy.seen('poll')) >= 3)
    log = worker.log()
    assert log == '' or 'TIMEOUT' in log  # a machine that stalls has a real outage


@pytest.mark.shared
def test_a_worker_outlasts_foreign_responses_and_keeps_its_results(test, sdk):
    client, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    for name in ('echo', 'large'):
        client.deploy_task(name, call=name, metadata={'pawl': {'atMostOnce': True}})
    proxy.plan = lambda request: FOREIGN[0] if len(proxy.requests) < 5 else 'pass'
    worker = sdk.worker(PAWL_URL=proxy.url)
    client.start('echo', 'first', [0])
    assert client.result('first') == [0]
    polls = proxy.seen('poll')
    assert polls[5].time - polls[0].time > 0.025 + 0.05 + 0.1 + 0.2 + 0.4, 'the worker spins'
    assert 'maintenance' in worker.log()

    for number, foreign in enumerate(FOREIGN):
        plans = {route: script(route, foreign) for route in ('poll', 'reports')}
        proxy.plan = lambda request, plans=plans: plans[request.route](request)
        client.start('echo', f'w{number}', [number])
        assert client.result(f'w{number}') == [number]
        wait_until(f'a poll to get {foreign}', lambda got=foreign: got in proxy.faults('poll'))
        assert foreign in proxy.faults('reports')

    # One report that the proxy keeps rejecting neither fails nor holds back the others.
    too_large = Canned(413, '<h1>413 Request Entity Too Large</h1>')
    proxy.plan = lambda request: too_large if len(request.body) > 10_000 else 'pass'
    client.start('large', 'large', {'bytes': 20_000})
    wait_until('a rejected report', lambda: too_large in proxy.faults('reports'))
    for name in 'abc':
        client.start('echo', name, [name])
    assert [client.result(name) for name in 'abc'] == [['a'], ['b'], ['c']]
    proxy.plan = lambda request: 'pass'
    assert client.result('large') == 'x' * 20_000
    assert worker.is_running()


@pytest.mark.shared
def test_a_drain_delivers_its_results_after_an_outage(test, sdk):
    client, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    client.deploy_task('hold', call='hold', metadata={'pawl': {'atMostOnce': True}})
    worker = sdk.worker(PAWL_URL=proxy.url)
    client.start('hold', 'held', {'until': test.path('go')})
    fence = sdk.wait_begin('held')['fence']
    # Longer than the time that the last reports have after a drain has timed out.
    proxy.plan = script('reports', Canned(503, 'reloading', (('Retry-After', '4'),)))
    worker.terminate()
    test.write('go', '')
    assert worker.wait() == 0
    assert client.result('held') == {'fence': fence}

    proxy.plan = script('reports', then=Canned(502, 'Bad Gateway'))
    worker = sdk.worker(drain_ms=100, PAWL_URL=proxy.url)
    client.start('hold', 'stuck', {'until': test.path('go')})
    sdk.wait_begin('stuck')
    worker.terminate()
    assert worker.wait() == 0


@pytest.mark.parametrize('outage_s', [1, pytest.param(25, marks=pytest.mark.integration)])
@pytest.mark.shared
def test_result_waits_through_an_outage_and_a_short_timeout(test, sdk, outage_s):
    direct, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    direct.deploy_task('instant', set={'done': True})
    direct.start('instant', 'done')

    client = sdk.client(300, PAWL_URL=proxy.url)

    def plan(request):
        # The outage lasts until the client has warned. Its timeout counts only the pauses between
        # attempts, so no fixed duration is enough on a slow machine.
        if 'Bad Gateway' not in client.log() or request.time < proxy.requests[0][0].time + outage_s:
            return Canned(502, 'Bad Gateway')
        is_long = int(request.headers['Prefer'].removeprefix('wait=')) > 10
        return Canned(504, 'Gateway Timeout', after_s=1) if is_long else 'pass'
    proxy.plan = plan
    for result in pair(client, 'result', workflowId='done'):
        assert json.loads(result.value()['outputJson']) == {'done': True}


@pytest.mark.shared
def test_waits_that_return_early_do_not_spin(test, sdk):
    direct, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    direct.deploy_task('listen', listen={'to': {'one': {'with': {'type': 'go'}}}})

    def remove_prefer(request):
        request.headers.pop('Prefer', None)
        return 'pass'
    proxy.plan = remove_prefer
    client = sdk.client(PAWL_URL=proxy.url)
    direct.start('listen', 'open')
    results = pair(client, 'result', workflowId='open')
    feeds = pair(client, 'events', types=['workflow-completed'], count=1)
    for route in ('result', 'events'):
        # One of the two commands has sent at least seven of these requests.
        seen = wait_until(f'13 requests for {route}', lambda route=route: (
            len(requests := proxy.seen(route)) >= 13 and requests))
        assert seen[12].time - seen[0].time > 0.05 + 0.1 + 0.2 + 0.4, f'{route} spins'
    direct.call('signal', workflowId='open', type='go', dataJson='1')
    for result, feed in zip(results, feeds, strict=True):
        assert json.loads(result.value()['outputJson']) == [1]
        assert [event['workflowId'] for event in feed.value()['events']] == ['open']

    # With pauses, these empty pages would take longer than a command may.
    page = {'events': [], 'next': '0', 'hasMore': True, 'missingUpToIndex': None,
            'restoredToIndex': None}
    proxy.plan = script('events', *[Canned(200, json.dumps(page))] * 150)
    assert client.call('events', types=['workflow-completed'], count=1)['events']


@pytest.mark.shared
def test_dead_connections_cost_one_timeout(test, sdk):
    proxy = Proxy(test, [sdk.environment['PAWL_URL']], lambda request: 'delay-response')
    client, search = sdk.client(6000, PAWL_URL=proxy.url), {'query': '', 'pageSize': 1}

    def fill_the_pool():
        proxy.requests.clear()
        for pending in [client.send('search', **search) for _ in range(10)]:
            pending.value()
        pooled = {request.connection for request, _ in proxy.requests}
        return len(pooled) >= 8 and pooled
    dead = wait_until('eight connections', fill_the_pool)
    proxy.requests.clear()
    proxy.plan = lambda request: 'silence' if request.connection in dead else 'pass'
    assert [pending.value() for pending in pair(client, 'search', **search)] == [[], []]
    assert [fault for _, fault in proxy.requests].count('silence') == 2


@pytest.mark.shared
def test_retry_after_headers_and_causes(test, sdk):
    earliest = {}  # by route, when the proxy allows the next request
    polls = []

    def plan(request):
        if request.route == 'poll':
            polls.append(request)
        # A runtime that is still starting can abandon its first poll before it reads the response.
        if request.route in earliest or (request.route == 'poll' and len(polls) == 1):
            return 'pass'
        earliest[request.route] = request.time + 1
        date = email.utils.formatdate(time.time() + 2.01, usegmt=True)
        return Canned(429, 'slow down', (('Retry-After', date if request.route == 'why' else '1'),))
    proxy = Proxy(test, [sdk.environment['PAWL_URL']], plan)
    extra = {'X-Tenant': 'acme', 'authorization': 'Bearer wrong'}
    settings = {'PAWL_URL': proxy.url, 'DRIVER_HEADERS': json.dumps(extra)}
    sdk.worker(**settings)
    client = sdk.client(**settings)
    unreachable = pair(sdk.client(1000, PAWL_URL=f'http://{test.unused_address()}'), 'why',
                   workflowId='any')
    for pending in [client.send(op, workflowId='missing') for op in ('why', 'history', 'cancel')]:
        assert pending.error().code == 'NOT_FOUND'
    wait_until('a third poll', lambda: polls[2:])
    for route in ('why', 'history', 'cancel', 'poll'):
        again = polls[2] if route == 'poll' else proxy.seen(route)[1]
        assert again.time >= earliest[route], route
        assert re.fullmatch(rf'pawl-{sdk.language}/\d+\.\d+\.\d+', again.headers['User-Agent'])
        assert again.headers['Accept-Encoding']
        assert again.headers['X-Tenant'] == 'acme'
        assert again.headers.get('X-Operation') == (None if route == 'poll' else route)
    for pending in unreachable:
        assert pending.error().cause


@pytest.mark.integration
@pytest.mark.shared
def test_retry_after_does_not_cost_a_worker_its_steps(test, sdk):
    client, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    sdk.worker(PAWL_URL=proxy.url)
    client.deploy_task('hold', call='hold', metadata={'pawl': {'atMostOnce': True}})
    client.start('hold', 'held', {'until': test.path('go')})
    fence, later = sdk.wait_begin('held')['fence'], Canned(503, '', (('Retry-After', '60'),))
    proxy.plan = script('poll', later)
    wait_until('the next poll', lambda: later in [fault for _, fault in proxy.requests[:-1]])
    test.write('go', '')
    assert client.result('held') == {'fence': fence}


@pytest.mark.shared
def test_proxy_variables(test, sdk):
    url = sdk.environment['PAWL_URL']
    proxy = Proxy(test, [url])
    remote = url.replace('127.0.0.1', '0.0.0.0')  # The same gateway, but not a loopback address.
    for name in [name for name in sdk.environment if name.lower().endswith('_proxy')]:
        del sdk.environment[name]
    sdk.worker(PAWL_URL=remote, HTTP_PROXY=proxy.url)
    clients = {
        'proxied': sdk.client(PAWL_URL=remote, http_proxy=proxy.url, no_proxy='example.com'),
        'exempt': sdk.client(PAWL_URL=remote, http_proxy=proxy.url, NO_PROXY='a.b, 0.0.0.0'),
        'loopback': sdk.client(http_proxy=proxy.url),
    }
    clients['loopback'].deploy_task('echo')
    for name, client in clients.items():
        client.start('echo', name, [name])
        assert client.result(name) == [name]
    assert [json.loads(seen.body)['workflowId'] for seen in proxy.seen('workflows')] == ['proxied']
    assert len(proxy.seen('result')) == 1
    assert len(proxy.seen('reports')) >= 3
    assert all(request.path.startswith(remote) for request, _ in proxy.requests)
