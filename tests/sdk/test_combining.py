"""Concurrent calls share requests, and still behave like single calls."""
import json
from typing import Any

import pytest

from cluster import wait_until
from proxy import NO_LEADER, Canned, Proxy, script

NO_ROUTE = Canned(404, json.dumps(NO_LEADER | {'status': 404, 'code': 'NOT_FOUND',
                                               'retryable': False}))
BURST = 24


def busy_client(sdk: Any, plan: Any) -> tuple[Any, Any]:
    """Returns a proxy, and a client with so many calls in flight that it combines further ones."""
    proxy = Proxy(sdk.test, [sdk.environment['PAWL_URL']])
    client = sdk.client(PAWL_URL=proxy.url)
    client.deploy_task('await', listen={'to': {'one': {'with': {'type': 'go'}}}})
    client.start('await', 'slow')
    assert not proxy.seen('calls')
    for _ in range(16 if sdk.language == 'python' else 8):  # That driver has two clients.
        client.send('result', workflowId='slow')
    wait_until('the waits', lambda: len(proxy.seen('result')) >= 8)
    proxy.plan = plan
    return proxy, client


def has_combined(proxy: Any, text: bytes) -> bool:
    return any(text in request.body for request in proxy.seen('calls'))


@pytest.mark.parametrize('fault', ['pass', 'drop-response', 'cut-response', 'bad-gateway', 'older'])
def test_each_start_has_its_own_answer_and_acts_once(sdk: Any, fault: str) -> None:
    plan = script('calls', then=NO_ROUTE) if fault == 'older' else script('calls', fault, fault)
    proxy, client = busy_client(sdk, plan)
    names = ['slow']

    def burst() -> bool:
        *starts, wrong = client.send_together(
            'start', [*[{'definition': 'await'}] * BURST, {'definition': 'absent'}])
        names.extend(start.value()['workflowId'] for start in starts)
        assert wrong.error().code == 'NOT_FOUND'
        return has_combined(proxy, b'"await"')

    wait_until('starts to be combined', burst)
    assert sorted(client.call('search', query='definition = await', pageSize=1000)) == sorted(names)
    assert {request.headers['X-Operation'] for request in proxy.seen('calls')
            if b'"await"' in request.body} == {'start'}


# To delay a response, the proxy buffers all of it.
@pytest.mark.parametrize('fault', ['pass', 'delay-response'])
def test_a_slow_workflow_holds_back_no_result(sdk: Any, fault: str) -> None:
    proxy, client = busy_client(sdk, script('calls', then=fault))
    names = ['slow', 'quick/é', 'quick/2']
    results = []
    for name in names[1:]:
        client.start('await', name)

    def burst() -> bool:
        pending = client.send_together('result', [{'workflowId': name} for name in names * 4])
        results.extend(zip(names * 4, pending, strict=True))
        client.call('show', workflowId='slow')
        return has_combined(proxy, b'slow')

    wait_until('waits to be combined', burst)
    for signal in client.send_together('signal', [
            {'workflowId': name, 'type': 'go', 'dataJson': json.dumps([name, 2**63 - 1])}
            for name in names[1:]]):
        signal.value()
    for name, result in results:
        if name != 'slow':
            assert json.loads(result.value()['outputJson']) == [[name, 2**63 - 1]]
