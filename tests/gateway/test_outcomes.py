"""Drains, unknown outcomes and repeated children, as operators and their tools see them."""
import json
import shlex
import uuid
from typing import Any

import pytest

from cluster import wait_until
from contract import Api
from gateway import Gateway, token_of
from http_worker import Worker, serve
from stats import Stats, current
from traces import Receiver, Traces, assert_trees, outline

pytestmark = pytest.mark.first

CHARGE = 'charge: {call: charge, metadata: {pawl: {compensate: {call: refund}}}}'
CHILD = 'child: {run: {workflow: {namespace: shop, name: child, version: 1.0.0}}}'
OUTAGE = {'type': 'communication', 'status': 503, 'title': 'down'}
DECLINED = {'type': 'validation', 'status': 400, 'title': 'declined'}
METRIC = 'pawl_runs_with_unknown_outcomes_total'


def deploy(api: Any, name: str, tasks: str, options: str = '') -> None:
    api.deploy(f'document: {{dsl: 1.0.3, namespace: shop, name: {name}, version: 1.0.0,'
               f' metadata: {{pawl: {{{options}}}}}}}\ndo: [{tasks}]')


def wf(test: Any, *words: str) -> str:
    return str(test.pawl_ok('wf', *words, namespace='shop').out)


def test_a_cancel_drains_and_asks_about_an_unknown_outcome(test: Any) -> None:
    node = test.watched(1, worker_lease='10m').form().leader()
    api = Api(Gateway(test).start())
    deploy(api, 'bill', f"each: {{for: {{in: '[1, 2]'}}, do: [{CHARGE}],"
                        ' metadata: {pawl: {concurrency: 2}}}')
    api.start('bill', 'b')
    bank, silent = Worker(api, 'charge'), Worker(api, 'charge')
    paid, key = bank.take(), silent.take()['idempotencyKey']
    assert api.cancelWorkflow({'dryRun': True}, workflowId='b')['draining'] == 2
    assert 'finishes after 2 running steps and their compensations' in wf(test, 'cancel', 'b')
    assert api.explainWorkflow(workflowId='b')['waits'][0]['reason'] == 'draining'
    bank.report(paid, output={})
    assert api.skipWorkflowTask({'dryRun': True}, workflowId='b')['unknownOutcomes'] == 1
    assert '1 step has an unknown outcome' in wf(test, 'skip', 'b')
    serve(api, 'refund', output={})
    assert f'charge[1]: charge, key {key}\n' in wf(test, 'show', 'b')
    assert api.getWorkflow(workflowId='b')['incidents'][0]['kind'] == 'outcome-unknown'
    wf(test, 'retry', 'b')
    serve(api, 'refund', output={})
    assert wf(test, 'why', 'b') == 'b is not waiting: it is cancelled\n'
    assert 'drain-started' in json.dumps(api.getWorkflowHistory(workflowId='b'))
    assert f'{METRIC} 0' in node.metrics().splitlines()


def follow(test: Any, label: str) -> None:
    """Runs the command that `why` prints after the label."""
    [line] = (line for line in wf(test, 'why', 'p').splitlines() if line.startswith(f'  {label}'))
    test.pawl_ok(*shlex.split(line.partition('pawl ')[2].replace('JSON', '7')))


def test_the_commands_of_why_repair_each_effect(test: Any) -> None:
    test.watched(1, worker_lease='10m').form()
    api = Api(Gateway(test).start())
    deploy(api, 'pay', f'order: {{call: order}}, {CHARGE}')
    api.start('pay', 'p')

    declined = serve(api, 'order', error=DECLINED | {'effect': 'none'})
    assert 'warning: the variables do not reach' in wf(test, 'set', 'p', '--variables', '{"a": 1}')
    follow(test, 'after a correction')
    accepted = serve(api, 'order', error={'effect': 'done', 'detail': '201 OK'})
    assert accepted['idempotencyKey'] != declined['idempotencyKey']
    assert '--repeat' in test.pawl('wf', 'retry', 'p', namespace='shop').err
    assert '; pawl wf why names' in wf(test, 'set', 'p', '--variables', '{"a": 2}')
    follow(test, 'to continue without repeating it')

    assert serve(api, 'charge', error=OUTAGE | {'retryable': False})['input'] == 7
    wf(test, 'cancel', 'p')
    assert test.pawl('wf', 'settle', 'p', namespace='shop').code == 2
    batch = api.startBatch({'operation': 'retry', 'query': 'incident = true'})['batchId']
    wait_until('the rejection', lambda: 'settle it' in json.dumps(api.getBatch(batchId=batch)))
    skipped = test.pawl('batch', 'skip', '--query', 'incident = true', '--yes', '--wait',
                        namespace='shop')
    assert 'settle it' in skipped.out + skipped.err
    follow(test, 'if it did not')
    assert api.getWorkflow(workflowId='p')['status'] == 'cancelled'

    events = api.getWorkflowHistory(workflowId='p')['events']
    assert [(event['effect'], event['retryable'], event['inferred'])
            for event in events if event['event'] == 'step-failed'] == [
        ('none', False, False), ('done', False, False), ('unknown', False, True)]


def test_a_child_is_named_counted_once_and_repeated_only_on_request(test: Any) -> None:
    node = test.watched(1, worker_lease='10m').form().leader()
    api = Api(Gateway(test).start())
    deploy(api, 'child', 'mail: {call: mail}', 'defaults: standard')
    both = f'both: {{fork: {{branches: [{CHILD}, check: {{call: check}}]}}}}'
    deploy(api, 'parent', both, 'defaults: standard')
    api.start('parent', 'p')
    silent = Worker(api, 'mail')
    mail = silent.take()
    assert '1 child workflow stops afterwards' in wf(test, 'cancel', 'p', '--dry-run')
    serve(api, 'check', error=DECLINED)
    child, key = mail['workflowId'], mail['idempotencyKey']
    named = wait_until('the child', lambda: api.getWorkflow(workflowId='p').get('unknownSteps'))
    assert named == [{'workflowId': child, 'task': '/do/0/mail', 'type': 'mail', 'key': key,
                      'undeclared': True}]
    silent.leave()

    assert child in api.retryWorkflow({}, workflowId='p', status=409)['detail']
    api.retryWorkflow({'repeat': True, 'dryRun': True}, workflowId='p')
    api.deploy('document: {dsl: 1.0.3, namespace: shop, name: parent, version: 2.0.0, '
               'metadata: {pawl: {defaults: standard}}}\ndo: [' +
               both.replace('1.0.0', '1.0.0, input: {new: true}') + ']')
    migrate = ('migrate', 'p', '--to', '2.0.0', '--input', '{}', '--dry-run')
    assert '--repeat' in test.pawl('wf', *migrate, namespace='shop').err
    wf(test, *migrate, '--repeat')
    retry = ('retry', 'p', '--request', str(uuid.uuid4()))
    assert wf(test, *retry, '--repeat') == wf(test, *retry)  # the consent is not compared
    assert serve(api, 'mail', output={})['idempotencyKey'] != key
    serve(api, 'check', output={})
    wf(test, 'result', 'p')

    why = api.explainWorkflow(workflowId='p')
    assert (why['waits'][0]['reason'], why['unknownSteps']) == ('unknown-outcomes', named)
    assert f'/do/0/mail of the child {child}: mail, key {key}\n' in wf(test, 'why', 'p')
    assert f'{METRIC} 1' in node.metrics().splitlines()
    [closing] = (line for line in test.pawl_ok('-o', 'json', 'events').out.splitlines()
                 if 'unknown outcomes' in line)
    assert child in closing
    wait_until('the log line', lambda: 'unknown outcomes' in node.log())


def test_statistics_and_traces_follow_retries_and_incidents(test: Any) -> None:
    node = test.watched(1, worker_lease='10m').form().leader()
    reader, receiver = Stats(test).start(), Receiver(test).start()
    exporter = Traces(test, f'{receiver.url}/live').start()
    api = Api(Gateway(test, *reader.gateway_options).start())
    deploy(api, 'pay', f'{CHARGE}, mail: {{call: mail}}, ship: {{call: ship}}')
    run = api.start('pay', 'p')
    serve(api, 'charge', error=OUTAGE)
    serve(api, 'charge', error=DECLINED)
    assert 'wf retry' in wf(test, 'set', 'p', '--variables', '{}')
    resolve = ('incident', 'resolve', api.listIncidentCauses()['causes'][0]['cause'])
    assert 'only to retry' in test.pawl(*resolve, 'skip', '--repeat', namespace='shop').err
    test.pawl_ok(*resolve, 'retry', '--repeat', namespace='shop')
    serve(api, 'charge', output={})
    serve(api, 'mail', error=DECLINED)
    wf(test, 'skip', 'p')
    serve(api, 'ship', error=DECLINED)
    assert api.giveUpWorkflow({}, workflowId='p')['status'] == 'faulted'
    assert f'{METRIC} 0' in node.metrics().splitlines()

    tasks = {task['task'].rpartition('/')[2]: task for task in current(api, 'pay')['tasks']}
    assert {name: (task['count'], task['failures']) for name, task in tasks.items()} == {
        'charge': (3, 2), 'mail': (1, 1), 'ship': (1, 1)}
    times = [tasks['charge'][f'{name}Time']['count'] for name in ('queue', 'work', 'wait')]
    assert times == [3, 3, 1]
    exporter.catch_up()
    spans = receiver.spans('/live')
    assert_trees(spans)
    assert outline(spans, run.replace('-', ''))[1:] == [
        ('charge', 'failed'), ('charge', 'failed'), ('charge', 'completed'), ('mail', 'failed'),
        ('ship', 'failed'), ('run pay', 'faulted')]
    attempts = [span for span in spans if span['name'] == 'charge']
    [delay] = (span for span in spans if span['name'] == 'retry charge')
    assert delay['start'] < attempts[1]['start'] <= delay['end']


def test_why_does_not_ask_whether_an_abandoned_charge_happened(test: Any) -> None:
    test.use_node()
    api = Api(Gateway(test).start())
    deploy(api, 'race', f'race: {{fork: {{compete: true, branches: [deadline: {{call: deadline}},'
                        f' sale: {{do: [{CHARGE}, hold: {{wait: P1D}}]}}]}}}}')
    api.start('race', 'p')
    serve(api, 'charge', output={})
    serve(api, 'deadline', output={})

    text = wf(test, 'why', 'p')
    assert '1 step has an unsettled effect' in text and 'settling does not reverse' in text
    assert 'unknown' not in text and 'may have' not in text
    follow(test, 'after you have reversed it')
    assert wf(test, 'why', 'p') == 'p is not waiting: it is completed\n'


def test_a_late_report_needs_the_permission_and_respects_the_quota(test: Any) -> None:
    test.use_node(worker_lease='10m')
    api = Api(Gateway(test).start())
    deploy(api, 'pay', CHARGE)
    api.start('pay', 'p')
    step = Worker(api, 'charge').take()
    wf(test, 'terminate', 'p')
    api.setQuota({'maxPayloadBytes': 100})

    def kept_from(served: str) -> Any:
        caller = {'workerId': str(uuid.uuid4()),
                  'token': token_of(test, served, f'serve:{served}', 'shop')}
        report = {name: step[name] for name in ('fence', 'run', 'step')}
        api.pollSteps({'sequence': 1, 'types': [served], 'slots': 0}, **caller)
        api.reportSteps({'reports': [{**report, 'outcome': 'completed', 'output': 'x' * 200}]},
                        **caller)
        return api.getWorkflow(workflowId='p')['unknownSteps'][0].get('lateReport')

    assert kept_from('mail') is None
    kept = kept_from('charge')
    assert kept['effect'] == 'done' and 'result' not in kept
