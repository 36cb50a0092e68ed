"""`pawl traces` against a strict receiver: the spans of runs, and their delivery through faults."""
import collections
import datetime
import json
import os
import signal
import subprocess

import pytest

from cluster import ROOT, wait_until
from contract import Api
from gateway import Gateway
from stub import Stub
from traces import (
    OBSERVABILITY,
    OTEL_PYTHON,
    ROOT_SPAN,
    START_SPAN,
    Receiver,
    Traces,
    assert_trees,
    get,
    metric,
    outline,
    traceparent,
)

CALLER = {'trace': '4bf92f3577b34da6a3ce929d0e0e4736', 'id': '00f067aa0ba902b7'}
SECRET = 'card-4111'
RETRY = {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 20}}}
QUICK = [{'done': {'set': {'ok': True}}}]

# Records its trace context. The type says what else it does.
HANDLER = f'''echo "$TRACEPARENT" >>"$0"
case $PAWL_TYPE:$PAWL_ATTEMPT in
flaky:1 | flaky:2 | refund:1 | broken:1) echo {SECRET} >&2; exit 69 ;;
slow:1) exec sleep 300 ;;
esac
cat'''


def deploy(test, name, tasks, version='1.0.0'):
    document = {'dsl': '1.0.3', 'namespace': 'default', 'name': name, 'version': version,
                'metadata': {'pawl': {'defaults': 'standard'}}}
    test.pawl_ok('def', 'deploy',
                 test.write(f'{name}.json', json.dumps({'document': document, 'do': tasks})))


def retried(step_type):
    return {'try': [{'inner': {'call': step_type}}], 'catch': {'retry': RETRY}}


def start(test, name, workflow=None):
    """Returns the trace id."""
    return test.pawl_ok('-o', 'json', 'wf', 'start', name, '--id', workflow or name, '-i',
                        json.dumps({'card': SECRET})).json['run'].replace('-', '')


def lines(path):
    with open(path) as file:
        return file.read().split()


def run_saga(test, gateway, url):
    """Retries, a connector, a child, a compensation that is retried, and a fault."""
    deploy(test, 'child', QUICK)
    deploy(test, 'saga', [
        {'charge': {'call': 'charge', 'metadata': {'pawl': {'compensate': {
            'call': 'refund', 'retry': RETRY}}}}},
        {'flaky': retried('flaky')},
        {'child': {'run': {'workflow': {'namespace': 'default', 'name': 'child',
                                        'version': '1.0.0'}}}},
        {'get': {'call': 'http', 'with': {'method': 'get', 'endpoint': url}}},
        {'shell': {'run': {'shell': {'command': 'echo $TRACEPARENT'}}}},
        {'undo': {'call': 'pawl.compensate'}},
        {'fail': {'raise': {'error': {'type': 'https://example.com/no', 'status': 400,
                                      'title': SECRET, 'detail': SECRET}}}}])
    started = gateway.post('/v1/namespaces/default/workflows',
                       {'definition': 'saga', 'workflowId': 'saga', 'input': {'card': SECRET}},
                       headers={'traceparent': traceparent(CALLER)})
    assert test.pawl('wf', 'result', 'saga').code == 7
    return started.json['run'].replace('-', '')


@pytest.mark.first
def case_spans_of_runs(test):
    test.cluster(1, worker_lease='5s').form()
    gateway, receiver = Gateway(test).start(), Receiver(test).start()
    exporter = Traces(test, f'{receiver.url}/live').start()
    seen = test.write('seen', '')

    def worker(name, types):
        return test.spawn(name, test.words('run', '--type', types, '--grace', '1ms', '--', 'sh',
                                           '-c', HANDLER, seen))
    worker('worker', 'charge,refund,flaky,broken')
    test.spawn('connector', test.words('connect', 'http', 'shell', '--allow', '127.0.0.1'))
    server = Stub({'/': lambda asked: (200, {}, {'seen': asked.headers['traceparent']})})
    test.defer(server.close)
    saga = run_saga(test, gateway, server.at('/'))

    for name in ('broken', 'slow', 'unserved'):
        deploy(test, name, [{'only': {'call': name}}])
    broken = start(test, 'broken')
    assert test.pawl('wf', 'result', 'broken').code == 7
    test.pawl_ok('wf', 'retry', 'broken')
    test.pawl_ok('wf', 'result', 'broken')
    fork = test.pawl_ok('-o', 'json', 'wf', 'fork', 'broken', '--from', '1', '--id',
                        'fork').json['run'].replace('-', '')
    assert test.pawl('wf', 'result', 'fork').code == 7
    unserved, skipped = start(test, 'unserved'), start(test, 'unserved', 'skipped')
    test.pawl_ok('wf', 'terminate', 'unserved')
    test.pawl_ok('wf', 'skip', 'skipped')

    # One attempt is handed over by a stopping worker, and then lost with a killed one.
    slow = start(test, 'slow')
    for count, end in enumerate((signal.SIGTERM, signal.SIGKILL), 1):
        holder = worker(f'holder-{count}', 'slow')
        wait_until('the step to start', lambda n=count: ''.join(lines(seen)).count(slow) == n)
        holder.process.send_signal(end)
        holder.wait()
    worker('finisher', 'slow')
    test.pawl_ok('wf', 'result', 'slow')

    exporter.catch_up()
    spans = receiver.spans('/live')
    assert_trees(spans)
    assert outline(spans, saga) == [
        ('start saga', None), ('charge', 'completed'), ('flaky', 'failed'), ('flaky', 'failed'),
        ('flaky', 'completed'), ('child:1.0.0', 'completed'), ('http', 'completed'),
        ('shell', 'completed'),
        ('compensate refund', 'failed'), ('compensate refund', 'completed'),
        ('run saga', 'faulted')]
    assert outline(spans, broken) == [
        ('start broken', None), ('broken', 'failed'), ('run broken', 'faulted'),
        ('broken', 'completed'), ('run broken', 'completed')]
    assert outline(spans, unserved)[1:] == [('unserved', 'abandoned'),
                                            ('run unserved', 'terminated')]
    assert outline(spans, skipped)[1] == ('unserved', 'skipped')
    assert outline(spans, slow)[1:3] == [('slow', 'lease-lost'), ('slow', 'completed')]
    for span in spans:
        outcome = span['attributes'].get('pawl.outcome')
        assert span['is_error'] == (outcome in ('failed', 'faulted', 'lease-lost')), span
    assert {span['name']: span['links'] for span in spans if span['links']} == {
        'start saga': [{**CALLER, 'pawl.link': 'caller'}],
        'start child': [{'trace': saga, 'id': START_SPAN, 'pawl.link': 'parent'}],
        'start broken': [{'trace': broken, 'id': START_SPAN, 'pawl.link': 'fork'}]}
    assert outline(spans, fork)[0] == ('start broken', None)

    assert_attributes([span for span in spans if span['trace'] == saga])
    assert_handlers_saw_their_spans(test, spans, seen)
    assert_times_are_those_of_the_history(test, [span for span in spans if span['trace'] == slow])
    assert SECRET not in json.dumps(receiver.requests())
    assert_any_cursor_gives_the_same_spans(test, receiver, spans)
    assert_payloads_are_sent_on_request(test, receiver)
    assert_a_long_history_is_read(test, receiver)


def case_spans_after_repairs(test):
    """No worker ever gets a step, so only the operations show when an attempt starts."""
    test.cluster(1).form()
    receiver = Receiver(test).start()
    exporter = Traces(test, f'{receiver.url}/live').start()
    deploy(test, 'late', [{'both': {'fork': {'branches': [
        {'hasty': {'call': 'hasty', 'timeout': {'after': 'PT0.05S'}}},
        {'patient': {'call': 'patient'}}]}}}])
    late = start(test, 'late')
    for verb, *options in (('retry',), ('move', '--to', 'both', '--input', '{}'),
                           ('skip', '--task', 'hasty')):
        assert test.pawl('wf', 'result', 'late').code == 7
        test.pawl_ok('wf', verb, 'late', *options)
    test.pawl_ok('wf', 'skip', 'late')

    tasks = [{'all': {'fork': {'branches': [
        {'left': {'call': 'left'}}, {'right': {'do': [{'rest': {'wait': 'P1D'}},
                                                      {'last': {'call': 'last'}}]}}]}}}]
    deploy(test, 'wide', tasks)
    wide = start(test, 'wide')
    deploy(test, 'wide', [*QUICK, *tasks], '1.1.0')
    test.pawl_ok('wf', 'migrate', 'wide', '--to', '1.1.0')
    test.pawl_ok('wf', 'move', 'wide', '--to', 'last')
    test.pawl_ok('wf', 'terminate', 'wide')
    fork = test.pawl_ok('-o', 'json', 'wf', 'fork', 'wide', '--from', 'last').json['run']
    test.pawl_ok('wf', 'terminate', 'wide')
    deploy(test, 'quick', QUICK)
    start(test, 'quick', 'a span after every cursor')

    exporter.catch_up()
    spans = receiver.spans('/live')
    assert_trees(spans)
    assert outline(spans, late)[1:] == [
        *[('hasty', 'abandoned'), ('patient', 'abandoned'), ('run late', 'faulted')] * 3,
        ('patient', 'skipped'), ('run late', 'completed')]
    for trace in (wide, fork.replace('-', '')):
        assert outline(spans, trace)[1:] == [('left', 'abandoned'), ('last', 'abandoned'),
                                             ('run wide', 'terminated')]
    assert {span['attributes']['pawl.task'] for span in spans if span['name'] == 'left'} == {
        '/do/1/all/fork/branches/0/left'}
    assert [span['attributes']['pawl.task.name'] for span in spans
            if span['name'] == 'run late' and span['is_error']] == ['hasty'] * 3
    assert [span['attributes']['pawl.task'] for span in spans if span['name'] == 'wait rest'] == [
        '/do/0/all/fork/branches/1/right/do/0/rest']
    assert_any_cursor_gives_the_same_spans(test, receiver, spans)


def on_event(name):
    return {'listen': {'to': {'one': {'with': {'type': name}, 'correlate': {}}}}}


def wait_for_event(test, workflow, name):
    wait_until(name, lambda: name in test.pawl_ok('-o', 'json', 'wf', 'history', workflow).out)


def case_a_waiting_run_has_no_blank(test):
    test.cluster(1).form()
    receiver = Receiver(test).start()
    exporter = Traces(test, f'{receiver.url}/live').start()
    deploy(test, 'checkout', [
        {'cool off': {'wait': 'PT0.02S'}},
        {'payment': on_event('paid')},
        {'approve': {'call': 'pawl.human', 'with': {'title': 'Ship?', 'groups': ['all']}}},
        {'remind': {'try': [{'reply': {**on_event('never'), 'timeout': {'after': 'PT0.02S'}}}],
                    'catch': {'retry': {**RETRY, 'limit': {'attempt': {'count': 1}}},
                              'do': QUICK}}},
        {'race': {'fork': {'compete': True, 'branches': [{'hare': {'wait': 'PT0.02S'}},
                                                         {'tortoise': {'wait': 'P1D'}}]}}},
        {'divide': {'set': {'x': '${ 1 / {} }'}}}])
    trace = start(test, 'checkout')
    wait_for_event(test, 'checkout', 'listen-started')
    exporter.catch_up().kill()
    assert [span['name'] for span in receiver.spans()] == ['start checkout', 'wait cool off']
    test.pawl_ok('wf', 'signal', 'checkout', 'paid')
    exporter.start().catch_up().kill()
    [task] = test.pawl_ok('-o', 'json', 'task', 'ls').json['tasks']
    test.pawl_ok('task', 'complete', task['id'], '--data', '{}')
    assert test.pawl('wf', 'result', 'checkout').code == 7
    exporter.start().catch_up()

    spans = receiver.spans()
    assert_trees(spans)
    _, *waits, root = (span for span in spans if 'pawl.step' not in span['attributes'])
    assert [(span['name'], span['attributes']['pawl.outcome']) for span in waits] == [
        ('wait cool off', 'completed'), ('listen payment', 'completed'),
        ('human approve', 'completed'), ('listen reply', 'timed-out'),
        ('retry remind', 'completed'), ('listen reply', 'timed-out'),
        ('wait hare', 'completed'), ('wait tortoise', 'abandoned')]
    assert {span['name'] for span in spans if span['is_error']} == {'listen reply', 'run checkout'}
    assert ('pawl.human', 'completed') in outline(spans, trace)
    assert waits[0]['attributes']['pawl.task'] == '/do/0/cool off'
    assert (root['parent'], root['attributes']['pawl.task']) == ('', '/do/5/divide')
    covered = root['start']
    for span in waits:
        assert root['start'] <= span['start'] <= covered, span
        covered = span['end']
    assert covered == root['end'] > root['start']
    Traces(test, f'{receiver.url}/whole').start().catch_up()
    assert receiver.spans('/whole') == spans


def case_a_forks_wait_starts_with_the_fork(test):
    test.cluster(1).form()
    receiver = Receiver(test).start()
    deploy(test, 'both', [{'both': {'fork': {'branches': [{'payment': on_event('paid')},
                                                          {'pack': {'call': 'pack'}}]}}}])
    start(test, 'both')
    exporter = Traces(test, receiver.url, '--after', 'now').start().catch_up()
    test.pawl_ok('wf', 'fork', 'both', '--from', 'pack', '--id', 'fork')
    exporter.catch_up().kill()
    test.pawl_ok('wf', 'signal', 'fork', 'paid')
    test.pawl_ok('wf', 'terminate', 'fork')
    exporter.start().catch_up()
    spans = receiver.spans()
    assert [(span['name'], span['start']) for span in spans] == [
        (name, spans[0]['start'])
        for name in ('start both', 'listen payment', 'queue pack', 'pack', 'run both')]


def case_the_callers_trace_is_continued(test):
    test.cluster(1).form()
    gateway, receiver = Gateway(test).start(), Receiver(test).start()
    deploy(test, 'order', [{'pay': {'call': 'pay'}}, {'rest': {'wait': 'PT0.01S'}}])
    headers = {'a': traceparent(CALLER), 'b': traceparent(CALLER), 'invalid': '00-1-2-01',
               'unsampled': f'00-{"7" * 32}-{"7" * 16}-02'}
    for workflow, header in headers.items():
        gateway.post('/v1/namespaces/default/workflows',
                     {'definition': 'order', 'workflowId': workflow},
                     headers={'traceparent': header})
    exporter = Traces(test, f'{receiver.url}/both', '--continue-caller').start()
    exporter.catch_up().kill()
    test.spawn('worker', test.words('run', '--type', 'pay', '--', 'cat'))
    wait_for_all(test)
    test.pawl_ok('wf', 'fork', 'a', '--from', '1', '--id', 'fork')
    wait_for_all(test)
    exporter.start().catch_up()

    def export(name, *options, **variables):
        Traces(test, f'{receiver.url}/{name}', *options, **variables).start().catch_up().kill()
        return receiver.spans(f'/{name}/')
    spans, own = receiver.spans('/both'), export('own')
    assert [span for span in spans if span['trace'] != CALLER['trace']] == own
    copies = [span for span in spans if span['trace'] == CALLER['trace']]
    originals = [span for span in own if span['attributes']['pawl.workflow.id'] in ('a', 'b')]
    assert len(copies) == 10
    ids = {(span['trace'], span['id']): copy['id']
           for span, copy in zip(originals, copies, strict=True)}
    for span, copy in zip(originals, copies, strict=True):
        is_top = span['id'] in (START_SPAN, ROOT_SPAN)
        link = {'trace': span['trace'], 'id': span['id'], 'pawl.link': 'original'}
        assert copy == {**span, **CALLER, 'id': copy['id'], 'links': [*span['links'], link],
                        'parent': CALLER['id'] if is_top else ids[span['trace'], span['parent']]}

    assert export('only', '--continue-caller', OTEL_TRACES_SAMPLER='parentbased_always_off') == [
        {**copy, 'links': copy['links'][:-1]} for copy in copies]
    assert '7' * 32 in {span['trace'] for span in export(
        'all', '--continue-caller', OTEL_TRACES_SAMPLER='always_on')}
    assert export('off', '--continue-caller', OTEL_TRACES_SAMPLER='always_off') == []
    assert export('disabled', '--continue-caller', OTEL_SDK_DISABLED='true') == []


def case_switches_and_limits(test):
    test.cluster(1).form()
    receiver = Receiver(test).start()
    deploy(test, 'quick', QUICK)
    start(test, 'quick', 'Köln-Süd')
    for name, value in (('OTEL_SDK_DISABLED', 'TRUE'), ('OTEL_TRACES_EXPORTER', 'none')):
        off = Traces(test, receiver.url, OTEL_EXPORTER_OTLP_PROTOCOL='grpc', **{name: value})
        assert f'discarding all spans because of {name}' in off.start().catch_up().log()
        wait_until('readiness', lambda address=off.address: get(address, '/readyz')[0] == 200)
        off.terminate()
        assert off.wait() == 0
    assert receiver.requests() == []

    wrong = {'OTEL_SDK_DISABLED': 'yes', 'OTEL_TRACES_EXPORTER': 'zipkin',
             'OTEL_BSP_MAX_EXPORT_BATCH_SIZE': '0', 'OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT': '4k'}
    limited = {'OTEL_SDK_DISABLED': 'false', 'OTEL_TRACES_EXPORTER': 'otlp',
               'OTEL_BSP_MAX_EXPORT_BATCH_SIZE': '1', 'OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT': '4'}
    for number, (variables, requests) in enumerate((
            (wrong, [['Köln-Süd'] * 2]), (limited, [['Köln']] * 2),
            ({**limited, 'OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT': '2'}, [['Kö']] * 2))):
        log = Traces(test, f'{receiver.url}/{number}', **variables).start().catch_up().log()
        assert [[span['attributes']['pawl.workflow.id'] for span in request['spans']]
                for request in receiver.requests(f'/{number}')] == requests
        assert all((f'ignoring {name}' in log) == (variables is wrong) for name in variables)


def assert_attributes(spans):
    common = {'pawl.namespace': 'default', 'pawl.workflow.id': 'saga', 'pawl.definition': 'saga'}
    for span in spans:
        assert common.items() <= span['attributes'].items(), span
        assert ('error.type' in span['attributes']) == span['is_error'], span
        assert span['resource'] == {'service.name': 'pawl'}
    last = {span['name']: span['attributes'] for span in spans}
    assert last['start saga'] == {**common, 'pawl.definition.version': '1.0.0'}
    assert last['run saga'] == {**last['start saga'], 'pawl.outcome': 'faulted',
                                'pawl.task': '/do/6/fail', 'pawl.task.name': 'fail',
                                'error.type': 'https://example.com/no'}
    assert last['charge'] == {**common, 'pawl.task': '/do/0/charge', 'pawl.step.type': 'charge',
                              'pawl.step': 1, 'pawl.attempt': 1, 'pawl.outcome': 'completed',
                              'pawl.task.name': 'charge',
                              'pawl.assignee': last['flaky']['pawl.assignee']}
    assert last['flaky']['pawl.attempt'] == 3
    assert [span['name'] for span in spans if span['name'].startswith('retry ')] == [
        'retry flaky', 'retry flaky', 'retry charge']


def assert_handlers_saw_their_spans(test, spans, seen):
    served = [span for span in spans if 'pawl.outcome' in span['attributes'] and
              span['attributes'].get('pawl.step.type') in ('charge', 'refund', 'flaky', 'broken',
                                                           'slow')]
    assert set(lines(seen)) == set(map(traceparent, served))
    history = test.pawl_ok('-o', 'json', 'wf', 'history', 'saga').out
    assert all(traceparent(span) in history for span in spans
               if span['name'] in ('http', 'shell'))


def assert_payloads_are_sent_on_request(test, receiver):
    deploy(test, 'large', QUICK)
    test.pawl_ok('wf', 'start', 'large', '--wait', '-i', json.dumps('x' * 20_000))
    error = {'type': 'runtime', 'status': 402, 'data': 'unexported'}
    deploy(test, 'declined', [{'decline': {'raise': {'error': error}}}])
    test.pawl_ok('wf', 'start', 'declined', '--baggage', 'tenant=unexported')
    Traces(test, f'{receiver.url}/payloads', '--payloads').start().catch_up()
    payloads = {span['name']: span['attributes'] for span in receiver.spans('/payloads')}
    assert json.loads(payloads['start saga']['pawl.input']) == {'card': SECRET}
    assert json.loads(payloads['slow']['pawl.output']) == {'card': SECRET}
    assert json.loads(payloads['run saga']['pawl.error'])['detail'] == SECRET
    assert json.loads(payloads['run declined']['pawl.error'])['status'] == 402
    assert 'unexported' not in json.dumps(payloads)
    assert len(payloads['start large']['pawl.input'].encode()) == 16 << 10
    assert receiver.requests('/payloads')[0]['path'] == '/payloads/v1/traces'


def assert_a_long_history_is_read(test, receiver):
    """The step is scheduled more than a page of the history before the exporter starts."""
    deploy(test, 'long', [{'both': {'fork': {'branches': [
        {'open': {'call': 'unserved'}},
        {'busy': {'do': [{'loop': {'for': {'in': '${ [range(10500)] }'}, 'do': QUICK}},
                         {'end': {'call': 'unserved'}}]}}]}}}])
    start(test, 'long')
    wait_until('the loop to end', lambda: len(
        test.pawl_ok('-o', 'json', 'wf', 'show', 'long').json['steps']) == 2)
    late = Traces(test, f'{receiver.url}/late', '--after', 'now').start().catch_up()
    test.pawl_ok('wf', 'terminate', 'long')
    late.catch_up()
    attempts = [span for span in receiver.spans('/late') if span['name'] == 'unserved']
    assert len(attempts) == 2


def assert_times_are_those_of_the_history(test, spans):
    times = collections.defaultdict(list)
    for event in test.pawl_ok('-o', 'json', 'wf', 'history', 'slow').json['events']:
        ms = round(datetime.datetime.fromisoformat(event['time']).timestamp() * 1000)
        times[event['event']].append(ms * 10**6)
    [begun], [lost], [done] = times['step-scheduled'], times['lease-lost'], times['step-completed']
    first, second, third = times['step-dispatched']
    assert [(span['name'], span['start'], span['end']) for span in spans] == [
        ('start slow', begun, begun), ('queue slow', begun, first),
        ('queue slow', times['step-handed-over'][0], second), ('slow', begun, lost),
        ('queue slow', lost, third), ('slow', lost, done), ('run slow', begun, done)]


def assert_any_cursor_gives_the_same_spans(test, receiver, spans):
    """An exporter that starts in the middle of a run reads the rest from the history."""
    events = map(json.loads, test.pawl_ok('-o', 'json', 'events').out.splitlines())
    indexes = {event['id'].split('-')[0] for event in events if event.get('event') in (
        'step-failed', 'step-handed-over', 'lease-lost', 'operator-request',
        'compensation-started')}
    assert len(indexes) > 8
    exporters = [(index, Traces(test, f'{receiver.url}/after-{index}', '--after', index).start())
                 for index in indexes]
    for index, exporter in exporters:
        exporter.catch_up().kill()
        later = receiver.spans(f'/after-{index}/')
        assert later and later == spans[-len(later):], index


def traced_worker(test, gateway, url, **variables):
    return test.spawn('traced-worker', [OTEL_PYTHON, f'{OBSERVABILITY}/traced_worker.py'], dict(
        test.environment, PAWL_URL=gateway.url, PAWL_TOKEN=gateway.token, no_proxy='*',
        PYTHONPATH=f'{ROOT}/sdk/python/src', OTEL_EXPORTER_OTLP_ENDPOINT=url, **variables))


def start_many(api, count, **value):
    return [api.startWorkflow({'definition': 'traced', 'input': value}, namespace='default')['run']
            for _ in range(count)]


def wait_for_all(test):
    wait_until('all workflows to complete', lambda: not test.pawl_ok(
        '-o', 'json', 'wf', 'ls', 'status != completed').json['workflows'])


def assert_workers_spans_nest(spans, handled):
    attempts = {(span['trace'], span['id']): span for span in spans if span['name'] == 'traced'}
    assert {(span['trace'], span['parent']) for span in handled} <= set(attempts)
    for span in handled:
        parent = attempts[span['trace'], span['parent']]
        assert parent['attributes']['pawl.attempt'] == span['attributes']['attempt']


def case_nothing_is_lost_in_faults(test):
    cluster = test.cluster(3).form()
    gateway, receiver, workers = Gateway(test).start(), Receiver(test).start(), Receiver(test)
    api, exporter = Api(gateway), Traces(test, receiver.url).start()
    traced_worker(test, gateway, workers.start().url)
    deploy(test, 'traced', [{'first': retried('traced')}])

    # Second attempts are at the worker while the exporter dies, the collector dies, and the leader.
    hold = test.write('hold', '')
    runs = start_many(api, 5, hold=hold)
    wait_until('the second attempts', lambda: len(runs) == len(
        {span['trace'] for span in receiver.spans()
         if span['attributes'].get('pawl.attempt') == 2}))
    exporter.catch_up().failpoints.exit_at('traces-before-cursor')
    runs += start_many(api, 5, hold=hold)
    assert exporter.wait() == -signal.SIGKILL
    exporter.start().catch_up()
    assert sum(len(request['spans']) for request in receiver.requests()) > len(receiver.spans())
    receiver.kill()
    runs += start_many(api, 5)
    wait_until('the exporter to name the problem',
               lambda: 'cannot send spans' in get(exporter.address, '/readyz')[1])
    assert get(exporter.address, '/livez') == (200, 'ok\n')
    cluster.leader().kill()
    runs += start_many(api, 5)
    os.remove(hold)
    wait_for_all(test)
    wait_until('the lag to grow',
               lambda: metric(exporter.address, 'pawl_feed_lag_seconds{reader="traces"}') > 1)
    exporter.terminate()
    assert exporter.wait() == 0
    exporter.start()
    wait_until('a failure', lambda: 'cannot send spans' in get(exporter.address, '/readyz')[1])
    receiver.start()
    exporter.catch_up()

    spans, handled = receiver.spans(), workers.spans()
    assert_trees(spans)
    assert_workers_spans_nest(spans, handled)
    for run in runs:
        trace = run.replace('-', '')
        history = test.pawl_ok('-o', 'json', 'wf', 'history', run).json['events']
        ends = [event['event'].removeprefix('step-') for event in history
                if event['event'] in ('step-failed', 'step-completed', 'lease-lost')]
        assert outline(spans, trace) == [
            ('start traced', None), *(('traced', end) for end in ends), ('run traced', 'completed')]
        assert sum(span['trace'] == trace for span in handled) >= 2


def case_sampling_agrees_with_the_sdk(test):
    test.cluster(1).form()
    gateway, receiver = Gateway(test).start(), Receiver(test).start()
    traced_worker(test, gateway, f'{receiver.url}/worker', RATIO='0.4')
    deploy(test, 'traced', [{'first': retried('traced')}])
    runs = start_many(Api(gateway), 50)
    wait_for_all(test)
    Traces(test, f'{receiver.url}/pawl', OTEL_TRACES_SAMPLER='parentbased_traceidratio',
           OTEL_TRACES_SAMPLER_ARG='0.4').start().catch_up()
    Traces(test, f'{receiver.url}/off', OTEL_TRACES_SAMPLER='always_off').start().catch_up()
    Traces(test, f'{receiver.url}/other', '-n', 'other').start().catch_up()
    assert receiver.requests('/off') == receiver.requests('/other') == []
    spans, handled = receiver.spans('/pawl'), receiver.spans('/worker')
    traces = {span['trace'] for span in spans}
    assert 0 < len(traces) < len(runs) and traces == {span['trace'] for span in handled}
    assert_trees(spans)
    assert_workers_spans_nest(spans, handled)


@pytest.mark.quick
def case_settings_and_answers_of_the_collector(test):
    test.cluster(1).form()
    deploy(test, 'quick', QUICK)
    certificate, key = test.path('certificate.pem'), test.path('key.pem')
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ed25519', '-nodes', '-subj', '/CN=otlp',
                    '-addext', 'subjectAltName=IP:127.0.0.1', '-out', certificate, '-keyout', key],
                   check=True, capture_output=True)
    receiver = Receiver(test, (certificate, key)).start()
    start(test, 'quick', 'too-early')
    exporter = Traces(
        test, f'{receiver.url}/overridden', '--after', 'now',
        OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=f'{receiver.url}/exact?key=hunter2',
        OTEL_EXPORTER_OTLP_HEADERS='\ufeffAuthorization=Basic%20hunter2==, x-team = a b,'
                                   'x-key=\ufeffk-42,',
        OTEL_EXPORTER_OTLP_PROTOCOL='http/protobuf', OTEL_EXPORTER_OTLP_COMPRESSION='gzip',
        OTEL_EXPORTER_OTLP_CERTIFICATE=certificate, OTEL_EXPORTER_OTLP_CLIENT_KEY=key,
        OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE=certificate, OTEL_SERVICE_NAME='flows',
        OTEL_RESOURCE_ATTRIBUTES='service.name=ignored,region=K%C3%B6ln').start().catch_up()

    # Each of these answers holds the spans back until the collector is repaired.
    for number, (mode, problem) in enumerate((
            ({'status': 503}, 'status 503'), ({'status': 401, 'message': 'who?'}, '401: who?'),
            ({'status': 400, 'type': 'text/plain'}, 'status 400'),
            ({'type': 'text/html'}, 'web page'))):
        receiver.answer(**mode)
        start(test, 'quick', f'held-{number}')
        wait_until(problem, lambda text=problem: text in get(exporter.address, '/readyz')[1])
        receiver.answer(most=1)
        exporter.catch_up()
    assert [span['attributes']['pawl.workflow.id'] for span in receiver.spans()] == [
        f'held-{number}' for number in range(4) for _ in ('start', 'run')]
    for number, mode in enumerate(({'status': 400, 'message': 'too old'}, {'most': 0},
                                   {'rejected': 1, 'message': 'one is odd'})):
        receiver.answer(**mode)
        start(test, 'quick', f'dropped-{number}')
        exporter.catch_up()
    assert metric(exporter.address, 'pawl_traces_spans_rejected_total') == 5
    assert metric(exporter.address, 'pawl_traces_spans_exported_total') == 9
    assert 'too old' in exporter.log() and 'one is odd' in exporter.log()
    assert 'hunter2' not in exporter.log()
    request = receiver.requests()[0]
    assert request['path'] == '/exact?key=hunter2'
    assert {'Authorization': 'Basic hunter2==', 'x-team': 'a b', 'x-key': 'k-42',
            'Content-Encoding': 'gzip'}.items() <= request['headers'].items()
    assert request['spans'][0]['resource'] == {'service.name': 'flows', 'region': 'Köln'}

    untrusting = Traces(test, receiver.url).start()
    wait_until('a TLS error', lambda: 'certificate' in get(untrusting.address, '/readyz')[1])
    assert_bad_settings_are_named(test, receiver.url, exporter)
    test.pawl_ok('auth', 'delete', 'traces')
    assert exporter.wait() == 6


def assert_bad_settings_are_named(test, url, running):
    for name, value in (
            ('EXPORTER_OTLP_ENDPOINT', url.split('//')[1]), ('EXPORTER_OTLP_PROTOCOL', 'grpc'),
            ('EXPORTER_OTLP_HEADERS', 'Authorization: Bearer hunter2'),
            ('EXPORTER_OTLP_HEADERS', '"key=hunter2"'),
            ('EXPORTER_OTLP_TRACES_HEADERS', 'key=hunter2%0d%0aother: 1'),
            ('EXPORTER_OTLP_TIMEOUT', '10s'), ('EXPORTER_OTLP_COMPRESSION', 'zstd'),
            ('EXPORTER_OTLP_CERTIFICATE', test.path('missing')), ('RESOURCE_ATTRIBUTES', 'a=%ff'),
            ('TRACES_SAMPLER', 'xray'), ('TRACES_SAMPLER_ARG', '10%'),
            ('TRACES_SAMPLER_ARG', 'nan')):
        variables = {'OTEL_TRACES_SAMPLER': 'traceidratio', f'OTEL_{name}': value}
        failed = Traces(test, url, **variables).spawn()
        assert failed.wait() == 2 and f'OTEL_{name}' in failed.log(), failed.log()
        assert 'hunter2' not in failed.log()
    second = Traces(test, url, PAWL_TRACES_DATA=running.data).spawn()
    assert second.wait() != 0 and 'another pawl traces is running' in second.log()
    for cursor, problem in (('12\0\0', 'is corrupt'),
                            ('1-8b97aeaf-fb86-4fb3-852c-bdc005f1c09e\n', 'another cluster')):
        exporter = Traces(test, url)
        os.mkdir(exporter.data)
        test.write(f'{exporter.name}/cursor', cursor)
        assert exporter.spawn().wait() != 0 and problem in exporter.log(), exporter.log()
