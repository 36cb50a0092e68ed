"""Detached steps: docs/reference/workers.md."""
import json
import uuid

import pytest
from cluster import wait_until
from contract import Api
from http_worker import Worker
from serving import open_shop

SCAN = {'call': 'file.scan'}
UNDO = {'compensate': {'call': 'file.drop'}, 'compensateOn': ['completed', 'unknown']}


def deploy(api, name, *tasks, version='1.0.0'):
    document = {'dsl': '1.0.3', 'namespace': api.gateway.test.shop, 'name': name,
                'version': version, 'metadata': {'pawl': {'defaults': 'standard'}}}
    api.deploy(json.dumps({'document': document, 'do': list(tasks)}))


def output(api, workflow):
    return api.getWorkflowResult(workflowId=workflow, status=200)['output']


def reason(api, workflow):
    return api.explainWorkflow(workflowId=workflow)['waits'][-1]['reason']


def rejection(api, key, status, value=1):
    return api.completeStep({'key': key, 'output': value}, status=status)['code']


def completing(test, api, worker):
    deploy(api, 'one', {'scan': SCAN})
    test.pawl_ok('limit', 'set', 'file.scan', 'running=1', namespace=test.shop)
    api.start('one', 'first')
    step = worker.take()
    key = step['idempotencyKey']
    assert [worker.report(step, outcome='detached') for _ in range(2)] == ['OK', 'OK']
    assert worker.report(step, output=1) == 'STALE'
    assert api.getWorkflow(workflowId='first')['steps'][0]['state'] == 'detached'
    assert key in test.pawl_ok('wf', 'why', 'first', namespace=test.shop).out

    # The slot and the limit are free. This outcome overtakes the worker's report.
    api.start('one', 'second')
    early = worker.take()
    api.completeStep({'key': early['idempotencyKey'], 'output': 2})
    assert worker.report(early, output=3) == 'STALE'
    assert worker.report(early, outcome='detached') == 'OK'
    assert output(api, 'second') == 2
    test.pawl_ok('limit', 'rm', 'file.scan', namespace=test.shop)

    for name, can in (('other', 'serve:mail.*,control,signal'), ('scanner', 'serve:file.*')):
        path = test.path(name)
        test.pawl_ok('auth', 'create', test.credential_name(name), '--can', can, '--out', path,
                     namespace=test.shop)
        done = test.pawl('--connection', path, 'step', 'complete', key, '--result', '{"a":1,"b":2}',
                         namespace=test.shop)
        assert (done.code == 0) == (name == 'scanner'), done
        assert ('serve:file.scan' in done.err) == (name == 'other'), done
    assert output(api, 'first') == {'a': 1, 'b': 2}
    events = api.getWorkflowHistory(workflowId='first')['events']
    actors = [e['actor'] for e in events if e['event'] == 'step-completed']
    assert actors == [test.credential_name('scanner')]
    assert api.completeStep({'key': key, 'output': {'b': 2, 'a': 1}})['repeated']
    assert rejection(api, key, 409) == rejection(api, key + '1', 409) == 'STALE'
    assert api.failStep({'key': key, 'error': {}}, status=409)['code'] == 'STALE'
    assert rejection(api, 'first', 400) == 'INVALID'
    api.completeStep({'key': key}, namespace='other', status=404)
    api.deleteWorkflow(workflowId='first')
    assert rejection(api, key, 404) == 'NOT_FOUND'


def retrying(api, worker):
    retry = {'delay': 'PT1H', 'limit': {'attempt': {'count': 1}}}
    deploy(api, 'again', {'guard': {'try': [{'scan': SCAN}], 'catch': {'retry': retry}}})
    api.start('again', 'again')
    key = worker.detach()
    for status in ('waiting', 'faulted'):
        api.failStep({'key': key, 'error': {'type': 'communication'}})
        assert api.getWorkflow(workflowId='again')['status'] == status
        assert rejection(api, key, 503) == 'BETWEEN_ATTEMPTS'
        api.retryWorkflow(workflowId='again')
        assert worker.detach() == key
    api.completeStep({'key': key, 'output': 3})
    assert output(api, 'again') == 3


def failing(test, api, worker):
    """A final failure is not retried, and its repeat is recognised by the request ID."""
    api.start('again', 'final')
    words = ('step', 'fail', worker.detach(), '--reason', 'a virus', '--type', 'urn:virus',
             '--final', '--request', uuid.uuid4())
    for _ in range(2):
        assert 'recorded the outcome' in test.pawl_ok(*words, namespace=test.shop).out
    assert api.getWorkflow(workflowId='final')['status'] == 'faulted'
    error = test.pawl('wf', 'result', 'final', '-o', 'json', namespace=test.shop).json
    assert (error['type'], error['detail']) == ('urn:virus', 'a virus')


def stating_effects(test, api, worker):
    def failure(workflow):
        events = api.getWorkflowHistory(workflowId=workflow)['events']
        (event,) = (event for event in events if event['event'] == 'step-failed')
        return event['effect'], event['retryable'], event.get('inferred', False)

    api.start('one', 'stated')
    words = ('step', 'fail', worker.detach(), '--type', 'validation', '--retryable')
    for wrong in (['--final'], ['--effect', 'done'], ['--effect', 'maybe']):
        assert test.pawl(*words, *wrong, namespace=test.shop).code != 0
    test.pawl_ok(*words, '--effect', 'unknown', namespace=test.shop)
    assert failure('stated') == ('unknown', True, False)

    # Released SDKs send `retryable: true` with a declined card, which must not be retried.
    api.start('one', 'released')
    worker.report(worker.take(), outcome='failed', error={'status': 402, 'retryable': True})
    assert failure('released') == ('none', False, True)


def ending(api, worker):
    deploy(api, 'late', {'guard': {
        'try': [{'scan': SCAN}, {'rest': {'wait': 'PT1H'}}], 'timeout': {'after': 'PT1H'},
        'catch': {}}})
    api.start('late', 'late')
    key = worker.detach()
    assert 'times out in' in api.explainWorkflow(workflowId='late')['waits'][0]['message']
    api.skipWorkflowTask({'output': 1}, workflowId='late')
    assert rejection(api, key, 409) == 'STALE'

    deploy(api, 'race', {'race': {'fork': {'compete': True, 'branches': [
        {'scan': SCAN}, {'stop': {'listen': {'to': {'one': {'with': {'type': 'stop'},
            'correlate': {}}}}}}]}}})
    api.start('race', 'race')
    key = worker.detach()
    api.signalWorkflow({'type': 'stop'}, workflowId='race')
    wait_until('the other branch to win',
               lambda: api.getWorkflow(workflowId='race')['status'] == 'completed')
    assert rejection(api, key, 409) == 'STALE'

    deploy(api, 'saga', {'scan': {**SCAN, 'metadata': {'pawl': UNDO}}})
    api.start('saga', 'saga')
    key = worker.detach()
    api.cancelWorkflow(workflowId='saga')
    assert rejection(api, key, 409) == 'STALE'
    undoer = Worker(api, 'file.drop')
    step = undoer.take()
    assert rejection(api, step['idempotencyKey'], 409) == 'CONFLICT'
    undoer.report(step, outcome='detached')
    assert 'cannot be detached' in api.explainWorkflow(workflowId='saga')['waits'][-1]['message']


def repairing(api, worker):
    deploy(api, 'two', {'scan': SCAN}, {'check': SCAN})
    deploy(api, 'two', {'scan': SCAN}, {'check': {'call': 'file.other'}}, version='2.0.0')
    deploy(api, 'two', {'new': {'do': []}}, {'scan': SCAN}, {'check': SCAN}, version='3.0.0')
    api.start('two', 'two', version='1.0.0')
    api.completeStep({'key': worker.detach(), 'output': {'n': 1}})
    key = worker.detach()
    assert 'detached' in api.setWorkflowData({'input': {}}, workflowId='two', status=409)['detail']
    api.migrateWorkflow({'version': '2.0.0'}, workflowId='two', status=409)
    api.migrateWorkflow({'version': '3.0.0'}, workflowId='two')
    api.forkWorkflow({'task': 'check', 'workflowId': 'copy'}, workflowId='two')
    step = worker.take()
    assert (step['workflowId'], step['input']) == ('copy', {'n': 1})
    assert step['idempotencyKey'] != key
    worker.report(step, output=5)
    api.pauseWorkflow(workflowId='two')
    assert reason(api, 'two') == 'detached'
    api.completeStep({'key': key, 'output': 6})
    assert (output(api, 'copy'), output(api, 'two')) == (5, 6)


@pytest.mark.shared
def test_detached_steps(test):
    api = Api(open_shop(test))
    worker = Worker(api, 'file.scan')
    completing(test, api, worker)
    retrying(api, worker)
    failing(test, api, worker)
    stating_effects(test, api, worker)
    ending(api, worker)
    repairing(api, worker)
