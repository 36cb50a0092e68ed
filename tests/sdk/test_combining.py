"""Concurrent calls share requests, and still behave like single calls."""
import json
from collections.abc import Iterator
from typing import Any

import pytest

from cluster import wait_until
from proxy import NO_LEADER, Canned, Proxy, script

NO_ROUTE = Canned(404, json.dumps(NO_LEADER | {'status': 404, 'code': 'NOT_FOUND',
                                               'retryable': False}))
BURST = 24
BURSTS_PER_CLIENT = 10
CLIENTS_MAX = 5


def open_proxy(sdk: Any) -> tuple[Any, Any]:
    """Starts the workflow `slow`, which never finishes. Returns a proxy and its first client."""
    proxy = Proxy(sdk.test, [sdk.environment['PAWL_URL']])
    client = sdk.client(PAWL_URL=proxy.url)
    client.deploy_task('await', listen={'to': {'one': {'with': {'type': 'go'}}}})
    client.start('await', 'slow')
    assert not proxy.seen('calls')
    return proxy, client


def occupy(sdk: Any, proxy: Any, client: Any) -> None:
    """Keeps so many calls in flight that the client combines further ones."""
    count = 16 if sdk.language == 'python' else 8  # That driver has two clients.
    total = len(proxy.seen('result')) + count
    client.send_together('result', [{'workflowId': 'slow'}] * count)
    wait_until('the waits', lambda: len(proxy.seen('result')) >= total)


def until_combined(sdk: Any, proxy: Any, client: Any, text: bytes) -> Iterator[Any]:
    """Yields a busy client for each burst, until a combined request contains `text`.

    The scheduler decides which calls meet. A client whose first group misses `text`, or stalls,
    may stop combining for a minute, so a new client takes over.
    """
    for _ in range(CLIENTS_MAX):
        occupy(sdk, proxy, client)
        for _ in range(BURSTS_PER_CLIENT):
            yield client
            if any(text in request.body for request in proxy.seen('calls')):
                return
        client = sdk.client(PAWL_URL=proxy.url)
    pytest.fail('no calls were combined')


@pytest.mark.parametrize('fault', ['pass', 'drop-response', 'cut-response', 'bad-gateway',
                                   'no-route'])
@pytest.mark.shared
def test_each_start_has_its_own_answer_and_acts_once(sdk: Any, fault: str) -> None:
    plan = script('calls', then=NO_ROUTE) if fault == 'no-route' else script('calls', fault, fault)
    proxy, client = open_proxy(sdk)
    proxy.plan = plan
    names = ['slow']
    for busy in until_combined(sdk, proxy, client, b'"await"'):
        *starts, wrong = busy.send_together(
            'start', [*[{'definition': 'await'}] * BURST, {'definition': 'absent'}])
        names.extend(start.value()['workflowId'] for start in starts)
        assert wrong.error().code == 'NOT_FOUND'
    assert sorted(client.call('search', query='definition = await', pageSize=1000)) == sorted(names)
    assert {request.headers['X-Operation'] for request in proxy.seen('calls')
            if b'"await"' in request.body} == {'start'}
    # Without the token, the fallback would hide that every combined request is rejected.
    assert {request.headers['Authorization'] for request in proxy.seen('calls')} == {
        proxy.seen('result')[0].headers['Authorization']}


# To delay a response, the proxy buffers all of it.
@pytest.mark.parametrize('fault', ['pass', 'delay-response'])
@pytest.mark.shared
def test_a_slow_workflow_holds_back_no_result(sdk: Any, fault: str) -> None:
    proxy, client = open_proxy(sdk)
    proxy.plan = script('calls', then=fault)
    names = ['slow', 'quick/é', 'quick/2']
    results = []
    for name in names[1:]:
        client.start('await', name)

    for busy in until_combined(sdk, proxy, client, b'slow'):
        pending = busy.send_together('result', [{'workflowId': name} for name in names * 4])
        results.extend(zip(names * 4, pending, strict=True))
        busy.call('show', workflowId='slow')
    for signal in client.send_together('signal', [
            {'workflowId': name, 'type': 'go', 'dataJson': json.dumps([name, 2**63 - 1])}
            for name in names[1:]]):
        signal.value()
    for name, result in results:
        if name != 'slow':
            assert json.loads(result.value()['outputJson']) == [[name, 2**63 - 1]]


def test_waits_beyond_the_limit_poll_and_hold_back_nothing(sdk: Any) -> None:
    proxy, client = open_proxy(sdk)
    # The proxy holds the waits itself, so only a poll can get a result.
    proxy.plan = lambda request: (NO_ROUTE if request.route == 'calls' else
                                  'silence' if 'Prefer' in request.headers else 'pass')
    count = 2 * 260 if sdk.language == 'python' else 260
    client.send_together('result', [{'workflowId': 'slow'}] * count)
    wait_until('a poll', lambda: 'pass' in proxy.faults('result'))
    proxy.plan = script('calls', then=NO_ROUTE)
    client.start('await', 'quick')
    result = client.send('result', workflowId='quick')
    client.call('signal', workflowId='quick', type='go', dataJson='7')
    assert json.loads(result.value()['outputJson']) == [7]
