"""Handlers, functions and clients get whole values, however large they are."""
import json
import re

import pytest

from cluster import wait_until
from large import digest, rows
from proxy import Canned, Proxy, script

SIZES = [3, pytest.param(48, marks=pytest.mark.slow)]  # MiB
AT_MOST_ONCE = {'pawl': {'atMostOnce': True}}


def effect_of(client, workflow):
    events = client.call('history', workflowId=workflow)
    return next(each['effect'] for each in events if each['event'] == 'step-failed')


@pytest.mark.shared
@pytest.mark.parametrize('size', SIZES)
def test_a_handler_and_a_client_get_whole_values(test, sdk, size):
    client, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    client.deploy_task('echo', call='echo', metadata=AT_MOST_ONCE)
    value = {'team': 'north', 'rows': rows(size)}
    plans = {'input': script('input', 'cut-response', 'unavailable'),
             'reports': script('reports', 'drop-response')}
    proxy.plan = lambda request: plans.get(request.route, lambda _: 'pass')(request)
    sdk.worker(PAWL_URL=proxy.url)

    client.start('echo', 'large', value)
    assert digest(client.result('large')) == digest(value)
    assert (len(sdk.begins('large')), len(proxy.seen('input'))) == (1, 3)

    shown = client.call('show', workflowId='large')['output']
    assert (shown['team'], shown['rows']['$large']['length']) == ('north', len(value['rows']))


@pytest.mark.shared
@pytest.mark.parametrize('size', SIZES)
def test_a_function_passes_whole_values_on_and_replays_them(sdk, size):
    client, first = sdk.client(), sdk.worker(DRIVER_RELAY='1')
    sent = rows(size)
    wait_until('the deployment', lambda: client.call('request', method='GET',
                                                     path='definitions')['definitions'])

    client.start('relay', 'relay', {'rows': sent, 'isLast': False})
    wait_until('the wait for the signal', lambda: [
        wait for wait in client.call('why', workflowId='relay')['waits']
        if wait['reason'] == 'event'])
    first.terminate()
    assert first.wait() == 0

    sdk.worker(DRIVER_RELAY='1')
    client.call('signal', workflowId='relay', type='go', dataJson='null')
    wait_until('the continuation to finish',
               lambda: 'output' in (shown := client.call('show', workflowId='relay'))
               and shown['input']['isLast'])
    assert digest(client.result('relay')) == digest(sent)
    assert len(sdk.begins('relay')) == 1


@pytest.mark.shared
def test_a_replay_notices_a_change_inside_large_arguments(sdk):
    client, first = sdk.client(), sdk.worker(DRIVER_RELAY='1')
    sent, other = rows(1.2), rows(1.2)
    other[-2]['id'] += 1
    wait_until('the deployment', lambda: client.call('request', method='GET',
                                                     path='definitions')['definitions'])

    client.start('relay', 'relay', {'rows': sent, 'other': other, 'isLast': False})
    wait_until('the wait for the signal', lambda: [
        wait for wait in client.call('why', workflowId='relay')['waits']
        if wait['reason'] == 'event'])
    first.terminate()
    assert first.wait() == 0

    changed = sdk.worker(DRIVER_RELAY='changed')
    client.call('signal', workflowId='relay', type='go', dataJson='null')
    incidents = wait_until('the incident', lambda: client.call('request', method='GET',
                                                               path='incidents')['causes'])
    assert 'arguments' in json.dumps(incidents) and len(json.dumps(incidents)) < 10_000
    changed.terminate()
    assert changed.wait() == 0

    sdk.worker(DRIVER_RELAY='1')
    client.call('retry', workflowId='relay')
    wait_until('the continuation to finish',
               lambda: 'output' in (shown := client.call('show', workflowId='relay'))
               and shown['input']['isLast'])
    assert digest(client.result('relay')) == digest(sent)
    assert len(sdk.begins('relay')) == 1


@pytest.mark.shared
def test_a_step_whose_input_has_not_arrived_has_not_started(test, sdk):
    client = sdk.client()
    proxy = Proxy(test, [sdk.environment['PAWL_URL']], script('input', then='silence'))
    client.deploy_task('echo', call='echo', metadata=AT_MOST_ONCE)
    value = {'rows': rows(1.2)}
    stalled = sdk.worker(PAWL_URL=proxy.url)

    # A revocation frees the slot, and leaves no doubt.
    client.start('echo', 'revoked', value)
    wait_until('the first request for an input', lambda: proxy.seen('input'))
    client.call('terminate', workflowId='revoked')
    wait_until('the step to be returned',
               lambda: [each for each in proxy.seen('reports') if b'"returned"' in each.body])
    wait_until('the doubt to be cleared',
               lambda: not client.call('show', workflowId='revoked').get('unknownSteps'))

    # Other steps go on, and a drain does not wait for the input.
    client.start('echo', 'drained', value)
    wait_until('the second request for an input', lambda: proxy.seen('input')[1:])
    client.start('echo', 'small', [1])
    assert client.result('small') == [1]
    stalled.terminate()
    assert stalled.wait() == 0

    sdk.worker()
    assert digest(client.result('drained')) == digest(value)
    assert [(line['workflowId'], line['attempt']) for line in sdk.begins()] == [
        ('small', 1), ('drained', 1)]


@pytest.mark.shared
def test_an_input_that_is_denied_fails_its_step_without_an_effect(test, sdk):
    denial = {'code': 'LIMIT', 'outcome': 'none', 'retryable': False, 'detail': 'far too large'}
    client = sdk.client()
    proxy = Proxy(test, [sdk.environment['PAWL_URL']],
                  script('input', then=Canned(413, json.dumps(denial))))
    client.deploy_task('echo', call='echo', metadata=AT_MOST_ONCE)
    sdk.worker(PAWL_URL=proxy.url)

    client.start('echo', 'denied', {'rows': rows(1.2)})
    problem = client.problem('denied')
    assert (problem['title'], effect_of(client, 'denied')) == ('Undeliverable input', 'none')
    assert 'far too large' in problem['detail'] and not sdk.begins()


@pytest.mark.shared
def test_the_limit_of_a_proxy_is_named(test, sdk):
    too_large = Canned(413, '<h1>413 Request Entity Too Large</h1>')
    proxy = Proxy(test, [sdk.environment['PAWL_URL']],
                  lambda request: too_large if len(request.body) > 1 << 20 else 'pass')
    client = sdk.client(PAWL_URL=proxy.url)
    client.deploy_task('large')
    sdk.worker(PAWL_URL=proxy.url)

    error = client.error('start', definition='large', inputJson=json.dumps('x' * 2_000_000))
    assert (error.code, error.outcome) == ('LIMIT', 'none')
    assert 'proxy' in error.message and 'HTTP 413' in error.message
    assert len(proxy.seen('workflows')) == 1

    client.start('large', 'blocked', {'bytes': 2_000_000})
    problem = client.problem('blocked')
    assert (problem['title'], effect_of(client, 'blocked')) == ('Undeliverable result', 'done')
    assert 'proxy' in problem['detail'] and 'HTTP 413' in problem['detail']
    assert len(sdk.begins('blocked')) == 1


@pytest.mark.shared
def test_a_transfer_may_take_longer_than_the_timeout_of_an_attempt(test, sdk):
    direct, value = sdk.client(), {'rows': rows(2)}
    direct.deploy_task('keep', set='${ . }')
    direct.start('keep', 'kept', value)
    direct.result('kept')

    proxy = Proxy(test, [sdk.environment['PAWL_URL']], script('result', then='trickle'))
    client = sdk.client(9000, PAWL_URL=proxy.url)  # An attempt has a third of that.
    # A first request also loads the HTTP client, which can use up an attempt on busy cores.
    client.call('request', method='GET', path='workflows')
    answer = client.call('request', method='GET', path='workflows/kept/result')
    assert (digest(answer['output']), len(proxy.seen('result'))) == (digest(value), 1)


@pytest.mark.shared
@pytest.mark.parametrize('size', [(64 << 20) + 1, pytest.param(200 << 20, marks=pytest.mark.slow)])
def test_a_result_beyond_the_limit_is_undeliverable(sdk, size):
    client = sdk.client()
    client.deploy_task('large')
    worker = sdk.worker()

    client.start('large', 'excess', {'bytes': size})
    problem = client.problem('excess')
    assert (problem['title'], effect_of(client, 'excess')) == ('Undeliverable result', 'done')
    assert len(sdk.begins('excess')) == 1
    wait_until('the worker to log the cause', lambda: re.search(r'\d (bytes|MiB)', worker.log()))
