"""What the worker of every SDK does."""
import json
import re
import time

import pytest

from cluster import wait_until
from traces import Receiver, Traces, traceparent
from proxy import Proxy

STANDARD = 'https://serverlessworkflow.io/spec/1.0.0/errors/'
DECLINED = {'type': 'https://example.com/declined', 'status': 402, 'title': 'Declined',
            'detail': 'no funds: "0 €"'}
FOREVER_MS = 3_600_000


@pytest.mark.shared
@pytest.mark.first
def test_results_and_errors(sdk):
    client = sdk.client()
    for name in ('echo', 'throw', 'unserialisable', 'large'):
        client.deploy_task(name)
    client.deploy_task('timed', call='record', timeout={'after': 'PT1H'})
    client.deploy('caught')
    values = {'text': 'é \U0001f600 "\\ \0 \u2028 <&>', 'areMore': [None, True, 0.5, -1, {}, []]}
    integers = [2**53 + 1, 2**63 - 1, -2**63]
    before_ms = time.time() * 1000
    # They wait for the worker together, so that a bad result shares its request with good ones.
    for definition, workflow, value in (
        ('echo', 'values', values), ('echo', 'integers', integers), ('timed', 'timed', {}),
        ('unserialisable', 'nan', {}), ('large', 'fits', {'bytes': 900_000}),
        ('large', 'large', {'bytes': 2 << 20}),
        ('throw', 'thrown', {'message': 'no luck'}),
        ('throw', 'panicked', {'message': 'no luck', 'panic': True}),
        ('throw', 'verbose', {'message': 'é' * 100_000}),
        ('caught', 'retried', {**DECLINED, 'retryable': True}),
        ('caught', 'final', {**DECLINED, 'retryable': False}),
    ):
        client.start(definition, workflow, value)
    worker = sdk.worker(concurrency=16)

    assert client.result('values') == values
    assert client.result('integers') == integers
    assert client.result('fits') == 'x' * 900_000
    assert client.result('large') == 'x' * (2 << 20)
    for workflow, pattern in (('nan', 'cannot be serialised'), ('thrown', 'no luck'),
                              ('panicked', 'no luck'), ('verbose', 'ééé')):
        problem = client.problem(workflow)
        assert problem['type'] == STANDARD + 'runtime', workflow
        assert re.search(pattern, problem['detail']), workflow
        assert len(sdk.begins(workflow)) == 1
        # With this title, the cluster stores the compensation of the step.
        assert (problem.get('title') == 'Undeliverable result') == (workflow == 'nan'), workflow

    for workflow, attempts in (('retried', [1, 2, 3]), ('final', [1])):
        assert DECLINED.items() <= client.result(workflow).items()
        assert [line['attempt'] for line in sdk.begins(workflow)] == attempts
        assert len({line['idempotencyKey'] for line in sdk.begins(workflow)}) == 1

    result, (line,) = client.result('timed'), sdk.begins('timed')
    assert result == {'fence': line['fence']}
    assert line['run'] == client.call('show', workflowId='timed')['run']
    assert before_ms - 60_000 < line['deadlineMs'] - 3_600_000 < time.time() * 1000 + 60_000
    assert re.fullmatch(r'00-[0-9a-f]{32}-[0-9a-f]{16}-0[01]', line['traceparent'])
    assert sdk.begins('values')[0]['deadlineMs'] is None
    assert worker.is_running()


@pytest.mark.shared
def test_concurrency_and_revocation(test, sdk):
    client = sdk.client()
    client.deploy_task('hold')
    sdk.worker(concurrency=2)
    for workflow in 'abc':
        client.start('hold', workflow, {'until': test.path('go')})
    first, _ = sdk.wait_begin('a'), sdk.wait_begin('b')
    assert client.call('why', workflowId='c')['waits'][0]['reason'] == 'workers-busy'

    client.call('terminate', workflowId='a')
    sdk.wait_cancelled(first['fence'])
    sdk.wait_begin('c')
    test.write('go', '')
    for workflow in 'bc':
        assert client.result(workflow) == {'fence': sdk.begins(workflow)[0]['fence']}


def _deploy_one_at_a_time(client, name):
    document = {'dsl': '1.0.3', 'namespace': client.namespace, 'name': name, 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard', 'runLimit': {'running': 1}}}}
    client.call('deploy', source=json.dumps(
        {'document': document, 'do': [{'only': {'call': name}}]}))


@pytest.mark.shared
def test_the_next_run_begins_when_a_revoked_handler_has_stopped(test, sdk):
    client = sdk.client()
    _deploy_one_at_a_time(client, 'hold')
    sdk.worker(concurrency=2)
    for workflow in 'ab':
        client.start('hold', workflow, {'until': test.path('go')})
    first = sdk.wait_begin('a')

    client.call('terminate', workflowId='a')
    sdk.wait_cancelled(first['fence'])
    test.write('go', '')
    assert client.result('b') == {'fence': sdk.begins('b')[0]['fence']}


@pytest.mark.slow
@pytest.mark.shared
def test_a_revoked_handler_that_goes_on_keeps_its_slot(test, sdk):
    client = sdk.client()
    _deploy_one_at_a_time(client, 'busy')
    client.deploy_task('some-polls', wait='PT2.5S')
    sdk.worker(concurrency=2)
    for workflow in 'ab':
        client.start('busy', workflow, {'until': test.path('go')})
    sdk.wait_begin('a')

    client.call('terminate', workflowId='a')
    client.start('some-polls', 'timer')
    client.result('timer')
    assert client.call('why', workflowId='b')['waits'][0]['values']['holders'] == ['a']
    test.write('go', '')
    client.result('b')


@pytest.mark.slow
@pytest.mark.shared
def test_a_busy_handler_keeps_the_lease(test, sdk):
    client = sdk.client()
    client.deploy_task('busy', call='busy', metadata={'pawl': {'atMostOnce': True}})
    client.deploy_task('longer-than-the-lease', wait='PT6.5S')
    sdk.worker()
    client.start('busy', 'busy', {'until': test.path('go')})
    line = sdk.wait_begin('busy')
    client.start('longer-than-the-lease', 'timer')
    client.result('timer')
    test.write('go', '')
    assert client.result('busy') == {'fence': line['fence']}


@pytest.mark.shared
def test_a_drain_finishes_started_steps_and_takes_no_others(test, sdk):
    client, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    client.deploy_task('hold')
    worker = sdk.worker(PAWL_URL=proxy.url)
    client.start('hold', 'started', {'until': test.path('go')})
    line = sdk.wait_begin('started')
    worker.terminate()
    wait_until('a poll without slots',
               lambda: json.loads(proxy.seen('poll')[-1].body)['slots'] == 0)
    client.start('hold', 'late', {'until': test.path('go')})
    test.write('go', '')
    assert worker.wait() == 0
    assert client.result('started') == {'fence': line['fence']}
    assert sdk.begins('late') == []
    sdk.worker()
    assert sdk.wait_begin('late')['attempt'] == 1


@pytest.mark.shared
def test_a_drain_is_bounded(test, sdk):
    client, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    client.deploy_task('hold')
    client.deploy_task('record')
    client.deploy_task('once', call='hold', metadata={'pawl': {'atMostOnce': True}})
    worker = sdk.worker(drain_ms=100)
    client.start('hold', 'cooperative', {'until': test.path('never')})
    client.start('once', 'once', {'until': test.path('never')})
    client.start('record', 'stubborn', {'sleepMs': FOREVER_MS})
    first = {name: sdk.wait_begin(name) for name in ('cooperative', 'stubborn', 'once')}
    worker.terminate()
    assert worker.wait() == 0
    sdk.wait_cancelled(first['cooperative']['fence'])
    assert client.problem('once')['type'].endswith('outcome-unknown')

    worker = sdk.worker(drain_ms=100, PAWL_URL=proxy.url)
    for name in ('cooperative', 'stubborn'):
        again = sdk.wait_begin(name, 2)
        assert (again['attempt'], again['idempotencyKey']) == (1, first[name]['idempotencyKey'])
    assert len(sdk.begins('once')) == 1

    proxy.plan = lambda request: 'silence'
    worker.terminate()
    assert worker.wait() == 0


@pytest.mark.shared
def test_failover_and_rejection(test, sdk):
    url = sdk.environment['PAWL_URL']
    client, silent = sdk.client(), Proxy(test, [url])
    client.deploy_task('echo')
    worker = sdk.worker(PAWL_URL=f'http://{test.unused_address()},{silent.url},{url}')
    client.start('echo', 'before', [1])
    assert client.result('before') == [1]
    silent.plan = lambda request: 'silence'
    client.start('echo', 'after', [2])
    assert client.result('after') == [2]
    assert worker.is_running()

    rejected = sdk.worker(PAWL_TOKEN='wrong')
    assert rejected.wait() == 1
    assert 'UNAUTHENTICATED' in rejected.log()


def test_handlers_get_the_trace_context_of_their_attempt(test, sdk):
    receiver, client = Receiver(test).start(), sdk.client()
    client.deploy('caught')
    client.start('caught', 'retried', {**DECLINED, 'retryable': True})
    sdk.worker()
    client.result('retried')
    Traces(test, receiver.url).start().catch_up()
    exported = [traceparent(span) for span in receiver.spans() if span['name'] == 'fail']
    assert [line['traceparent'] for line in sdk.begins('retried')] == exported
    assert len(exported) == 3


@pytest.mark.shared
def test_a_detached_step_frees_its_slot_and_is_finished_by_its_key(sdk):
    client = sdk.client()
    client.deploy_task('detach')
    sdk.worker(concurrency=1)
    keys = {}
    for name in ('good', 'bad'):
        client.start('detach', name)
        wait_until('the step to detach', lambda name=name: client.call(
            'why', workflowId=name)['waits'][0]['reason'] == 'detached')
        keys[name] = sdk.begins(name)[0]['idempotencyKey']
    for repeated in (False, True):
        answer = client.call('completeStep', key=keys['good'], dataJson='{"n": 7}')
        assert (answer['workflowId'], answer['repeated']) == ('good', repeated)
    assert client.result('good') == {'n': 7}
    assert client.error('completeStep', key=keys['good'], dataJson='8').code == 'STALE'
    client.call('failStep', key=keys['bad'], type=DECLINED['type'], detail='no funds')
    problem = client.problem('bad')
    assert (problem['type'], problem['detail']) == (DECLINED['type'], 'no funds')
