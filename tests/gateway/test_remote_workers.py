"""The rules of the poll protocol, as docs/reference/http-workers.md states them."""

import datetime
import json
import os
import uuid

import pytest
from cluster import ROOT, wait_until
from gateway import Gateway, token_of

SHOP = '/v1/namespaces/shop'
EXAMPLE = os.path.join(ROOT, 'examples', 'shell-worker')


class Worker:
    """Sends each request through the next gateway."""

    def __init__(self, gateways, step_type, token=None):
        self.gateways, self.type, self.token = list(gateways), step_type, token
        self.id, self.sequence = str(uuid.uuid4()), 0

    def post(self, action, **named):
        self.gateways.append(gateway := self.gateways.pop(0))
        path = f'{SHOP}/workers/{self.id}/{action}'
        headers = {'Content-Type': 'application/json'} if 'body' in named else {}
        token = self.token or gateway.token
        return gateway.request('POST', path, token=token, headers=headers, **named)

    def poll_body(self, **members):
        self.sequence += 1
        return {'sequence': self.sequence, 'types': [self.type], 'slots': 8, 'waitMs': 0, **members}

    def poll(self, **members):
        return self.post('poll', json=self.poll_body(**members))

    def take(self, count=1, **members):
        def look():
            steps = self.poll(**members).json['steps']
            return len(steps) == count and steps

        return wait_until(f'{count} steps', look)

    def report(self, *reports):
        response = self.post('reports', json={'reports': list(reports)})
        assert response.status == 200, response.json
        return [result['code'] for result in response.json['results']]

    def leave(self, *started):
        self.sequence += 1
        return self.post('leave', json={'sequence': self.sequence, 'started': list(started)})


def report_of(step, outcome='completed', **members):
    return {**{key: step[key] for key in ('fence', 'run', 'step')}, 'outcome': outcome, **members}


class Shop:
    """One node and two gateways. Each check has a step type of its own."""

    def __init__(self, test):
        self.test = test
        test.cluster(1, worker_lease='10m').form()
        self.gateways = [Gateway(test).start() for _ in range(2)]
        self.gateway = self.gateways[0]

    def serve(self, name, token=None, catch=None, **task):
        """Deploys a workflow with one step, and returns a worker for it."""
        document = {'dsl': '1.0.3', 'namespace': 'shop', 'name': name, 'version': '1.0.0',
                    'metadata': {'pawl': {'defaults': 'standard'}}}
        tasks = [{'work': {'call': f'{name}.work', 'with': {'n': '${ .n }'}, **task}}]
        if catch:
            tasks = [{'guarded': {'try': tasks, 'catch': catch}}]
        definition = json.dumps({'document': document, 'do': tasks})
        self.test.pawl_ok('def', 'deploy', '-', stdin=definition)
        return Worker(self.gateways, f'{name}.work', token)

    def start(self, name, count=1):
        for n in range(count):
            body = {'definition': name, 'workflowId': f'{name}-{n}', 'input': {'n': n}}
            assert self.gateway.post(f'{SHOP}/workflows', body).status in (200, 201, 202)

    def result(self, workflow_id):
        path = f'{SHOP}/workflows/{workflow_id}/result'
        return self.gateway.request('GET', path, headers={'Prefer': 'wait=30'}).json

    def listed(self, worker):
        workers = self.test.pawl_ok('-o', 'json', 'worker', 'ls', namespace='shop').json['workers']
        return next((found for found in workers if found.get('workerId') == worker.id), {})

    def wait_state(self, worker, state):
        wait_until(f'the state {state}', lambda: self.listed(worker).get('state') == state)


AT_MOST_ONCE = {'metadata': {'pawl': {'atMostOnce': True}}}
RETRY = {'retry': {'limit': {'attempt': {'count': 2}}}}


def check_a_step_is_resent_until_it_is_held(shop):
    worker = shop.serve('resend', timeout={'after': 'PT1H'}, **AT_MOST_ONCE)
    shop.start('resend')
    [step] = worker.take()
    assert (step['input'], step['attempt'], step['atMostOnce']) == ({'n': 0}, 1, True)
    assert [step['namespace'], step['workflowId']] == ['shop', 'resend-0']
    assert 0 < step['timeoutMs'] <= 3600_000
    left = datetime.datetime.fromisoformat(step['deadline']) - datetime.datetime.now(datetime.UTC)
    assert (step['type'], round(left / datetime.timedelta(hours=1))) == ('resend.work', 1)
    assert step['traceparent'].split('-')[1] == step['run'].replace('-', '')
    assert [(again['fence'], again['attempt']) for again in worker.take()] == [(step['fence'], 1)]
    nothing = {'steps': [], 'revoked': [], 'leaseMs': 10000}
    assert worker.poll(held=[step['fence']]).json == nothing
    stale = worker.poll(sequence=1)
    assert (stale.status, stale.json['code']) == (409, 'STALE')
    assert worker.report(report_of(step, output=[1])) == ['OK']
    assert worker.report(report_of(step, output=[2]), report_of(step, 'failed')) == ['OK', 'STALE']
    assert worker.poll(held=[step['fence']]).json == nothing
    assert worker.poll().json == nothing
    assert shop.result('resend-0')['output'] == [1]


def check_a_parked_poll_is_replaced_or_cancelled(shop):
    worker = shop.serve('parked')
    shop.start('parked')
    [step] = worker.take(waitMs=5000)
    body = worker.poll_body(waitMs=5000, held=[step['fence']], slots=3)
    parked = shop.gateway.send('POST', f'{SHOP}/workers/{worker.id}/poll', body)
    wait_until('the poll to arrive', lambda: shop.listed(worker)['slots'] == 3)
    assert worker.poll(held=[step['fence']]).status == 200
    assert parked.response().json.get('code', 'STALE') == 'STALE'  # unless it had timed out
    body = worker.poll_body(waitMs=5000, held=[step['fence']], slots=5)
    abandoned = shop.gateway.send('POST', f'{SHOP}/workers/{worker.id}/poll', body)
    wait_until('the poll to arrive', lambda: shop.listed(worker)['slots'] == 5)
    abandoned.hang_up()
    shop.wait_state(worker, 'disconnected')
    table = shop.test.pawl_ok('worker', 'ls', namespace='shop').out.splitlines()
    assert ['disconnected' in row for row in table if worker.type in row] == [True]
    assert worker.report(report_of(step)) == ['OK']


def check_a_revoked_step_keeps_its_slot_while_it_is_held(shop):
    worker = shop.serve('revoke')
    shop.start('revoke', 2)
    [step] = worker.take(slots=1)
    shop.test.pawl_ok('wf', 'terminate', step['workflowId'], namespace='shop')
    for _ in range(2):
        response = worker.poll(slots=1, held=[step['fence']]).json
        assert (response['steps'], response['revoked']) == ([], [step['fence']])
    [other] = worker.take(slots=1)
    assert other['workflowId'] != step['workflowId']


def check_leaving_costs_no_attempt(shop):
    worker = shop.serve('leave')
    once = shop.serve('once', **AT_MOST_ONCE)
    shop.start('leave', 2)
    shop.start('once', 2)
    for leaving in (worker, once):
        started = min(leaving.take(2), key=lambda step: step['workflowId'])
        assert leaving.post('leave', json={'sequence': 0, 'started': []}).json['code'] == 'STALE'
        assert [leaving.leave(started['fence']).status for _ in range(2)] == [204, 204]
        for sequence in (1, leaving.sequence - 1):
            assert leaving.poll(sequence=sequence).json['code'] == 'STALE'
        assert leaving.poll().json['code'] == 'CONFLICT'
        assert shop.listed(leaving) == {}
    assert [step['attempt'] for step in Worker(shop.gateways, worker.type).take(2)] == [1, 1]
    assert shop.result('once-0')['error']['type'].endswith('outcome-unknown')
    assert Worker(shop.gateways, once.type).take()[0]['workflowId'] == 'once-1'


def check_each_outcome_has_its_effect(shop):
    worker = shop.serve('outcome')
    shop.start('outcome')
    fences = set()
    for outcome in ('returned', 'handed-over'):
        [step] = worker.take()
        fences.add(step['fence'])
        assert worker.report(report_of(step, outcome), report_of(step, outcome)) == ['OK', 'STALE']
    [step] = worker.take()
    assert (step['attempt'], len(fences | {step['fence']})) == (1, 3)
    error = {'type': 'https://example.com/declined', 'title': 'No', 'detail': 'é', 'status': 402}
    assert worker.report(report_of(step, 'failed', error={**error, 'retryable': False})) == ['OK']
    assert error.items() <= shop.result('outcome-0')['error'].items()


def check_only_a_returned_step_may_start_again_at_most_once(shop):
    worker = shop.serve('strict', **AT_MOST_ONCE)
    shop.start('strict')
    assert worker.report(report_of(worker.take()[0], 'returned')) == ['OK']
    assert worker.report(report_of(worker.take()[0], 'handed-over')) == ['OK']
    assert shop.result('strict-0')['error']['type'].endswith('outcome-unknown')


def check_an_error_decides_about_the_next_attempt(shop):
    worker = shop.serve('error', catch=RETRY)
    shop.start('error', 4)
    errors = [{}, {'retryAfterMs': 2**32 + 1}, {'retryable': False}, {'retryAfterMs': 7_200_000}]
    steps = sorted(worker.take(4), key=lambda step: step['workflowId'])
    assert steps[0].items() >= {'deadline': None, 'timeoutMs': None, 'atMostOnce': False}.items()
    for step, error in reversed(list(zip(steps, errors, strict=True))):
        assert worker.report(report_of(step, 'failed', error=error)) == ['OK']
    [again] = worker.take()
    assert (again['workflowId'], again['attempt']) == ('error-0', 2)
    assert again['idempotencyKey'] == steps[0]['idempotencyKey'] != steps[1]['idempotencyKey']
    assert worker.report(report_of(again)) == ['OK']
    assert shop.result('error-0')['output'] is None
    assert shop.result('error-2')['error']['type'].endswith('/runtime')
    [delayed] = shop.gateway.get(f'{SHOP}/workflows/error-1/why').json['waits']
    assert delayed['dueAt'] > (datetime.date.today() + datetime.timedelta(days=1)).isoformat()
    [delayed] = shop.gateway.get(f'{SHOP}/workflows/error-3/why').json['waits']
    left = datetime.datetime.fromisoformat(delayed['dueAt']) - datetime.datetime.now(datetime.UTC)
    assert round(left / datetime.timedelta(hours=1)) == 2


def check_slots_limit_the_steps(shop):
    worker = shop.serve('slots')
    shop.start('slots', 4)
    assert worker.poll(slots=0).json['steps'] == []
    first, second = worker.take(2, slots=2)
    held = [first['fence'], second['fence']]
    assert worker.poll(slots=2, held=held).json['steps'] == []
    assert [step['fence'] for step in worker.take(slots=0, held=held[:1])] == held[1:]
    response = worker.post('reports', json={'reports': [report_of(first)]})
    assert response.json == {
        'results': [{'fence': first['fence'], 'code': 'OK', 'detail': '', 'retryable': False}]
    }
    [third] = worker.take(slots=2, held=held)
    assert third['fence'] not in held
    repeated = worker.post('reports', json={'reports': [report_of(first, 'failed')] * 256}).json
    assert [(each['code'], each['retryable']) for each in repeated['results']] == [
        ('STALE', False)
    ] * 256
    assert worker.poll(sequence=worker.sequence).json['code'] == 'STALE'


def check_the_payload_quota_fails_only_its_step(shop):
    worker = shop.serve('quota')
    shop.start('quota', 2)
    large, small = worker.take(2)
    assert shop.gateway.put(f'{SHOP}/quota', {'maxPayloadBytes': 100}).status == 200
    reports = report_of(large, output='x' * 200), report_of(small, output='x')
    assert worker.report(*reports) == ['QUOTA_PAYLOAD', 'OK']
    assert shop.gateway.delete(f'{SHOP}/quota').status == 204
    assert shop.result(large['workflowId'])['code'] == 'WORKFLOW_FAILED'
    assert shop.result(small['workflowId'])['output'] == 'x'


def check_a_session_belongs_to_its_namespace(shop):
    worker = shop.serve('space')
    shop.start('space')
    [step] = worker.take()
    elsewhere = f'/v1/namespaces/other/workers/{worker.id}'
    body = {**worker.poll_body(), 'sequence': 0}
    assert shop.gateway.post(f'{elsewhere}/poll', body).json['steps'] == []
    assert shop.gateway.post(f'{elsewhere}/leave', {'sequence': 999, 'started': []}).status == 204
    assert [again['fence'] for again in worker.take()] == [step['fence']]


def check_one_bad_report_does_not_affect_the_others(shop):
    worker = shop.serve('bad', **AT_MOST_ONCE)
    outputs = [
        '[' * 65 + json.dumps('x' * (2 << 20)) + ']' * 65,
        '[' * 300 + ']' * 300,
        '{"a": 1, "a": "}]"}',
        '"\\ud800"',
        'NaN',
        '{"output": "fine \\" ] }", "error": 9007199254740993}',
    ]
    error = '{"type": "communication", "detail": "\\u0000 \\ud83d \\ud83d\\ude00 \\\\u0000"}'
    shop.start('bad', len(outputs) + 2)
    *steps, failing, misnamed = worker.take(len(outputs) + 2)
    texts = [
        json.dumps(report_of(step))[:-1] + f', "output": {output}}}'
        for step, output in zip(steps, outputs, strict=True)
    ]
    texts.append(json.dumps(report_of(failing, 'failed'))[:-1] + f', "error": {error}}}')
    texts.append(json.dumps({**report_of(misnamed), 'step': 77}))
    response = worker.post('reports', body=f'{{"reports": [{",".join(texts)}]}}'.encode())
    assert [result['code'] for result in response.json['results']] == ['OK'] * 7 + ['STALE']
    for step in steps[:-1]:
        problem = shop.result(step['workflowId'])['error']
        assert 'output cannot be stored' in problem['detail']
        assert problem['title'] == 'Undeliverable result'
    assert shop.result(steps[-1]['workflowId'])['output'] == json.loads(outputs[-1])
    assert shop.result(failing['workflowId'])['error']['detail'] == '\ufffd \ufffd 😀 \\u0000'
    assert worker.poll().json['steps'] == []
    assert shop.result(misnamed['workflowId'])['error']['type'].endswith('outcome-unknown')


def check_an_undeliverable_result_is_final_and_keeps_its_compensation(shop):
    metadata = {'pawl': {'compensate': {'call': 'lost.undo'}}}
    worker = shop.serve('lost', catch=RETRY, metadata=metadata)
    shop.start('lost', 3)
    deep, invalid, unsent = worker.take(3)
    error = {'title': 'Undeliverable result', 'retryable': False}
    for report in (
        report_of(deep, output=json.loads('[' * 65 + ']' * 65)),
        report_of(invalid, output=float('nan')),
        report_of(unsent, 'failed', error=error),
    ):
        assert worker.report(report) == ['OK']
        run = shop.gateway.get(f'{SHOP}/runs/{report["run"]}').json
        assert (run['status'], len(run['compensations'])) == ('faulted', 1)


def check_a_report_for_the_wrong_run_spends_the_attempt(shop):
    worker = shop.serve('wrong')
    shop.start('wrong', 2)
    step, other = worker.take(2)
    for run, code, attempt in ((str(uuid.uuid4()), 'NOT_FOUND', 2), (other['run'], 'STALE', 3)):
        assert worker.report({**report_of(step), 'run': run}) == [code]
        [step] = worker.take(held=[other['fence']])
        assert step['attempt'] == attempt
    assert worker.report(report_of(step), report_of(other)) == ['OK', 'OK']


def check_mistakes_are_named(shop):
    worker = Worker(shop.gateways, 'any.work')
    report = {'fence': '0-1-2-0', 'run': str(uuid.uuid4()), 'step': 1, 'outcome': 'completed'}
    for action, body, named in [
        ('poll', worker.poll_body(held=['0-1-2']), '0-1-2'),
        ('poll', worker.poll_body(held=['0-1-99999999999999999999-0']), 'fence'),
        ('poll', worker.poll_body(types=['é' * 100]), 'step type'),
        ('reports', {'reports': [{**report, 'outptu': 1}]}, 'output'),
        ('reports', {'reports': [{**report, 'run': 'x'}]}, 'run ID'),
        ('reports', {'reports': [report] * 257}, '256'),
        ('poll', {'sequence': 1, 'types': ['a', 'b\n'], 'slots': 1}, 'types[1]'),
        ('leave', {'sequence': 1}, 'started'),
    ]:
        response = worker.post(action, json=body)
        assert (response.status, named in response.json['detail']) == (400, True), response.json
    for body in (b'', b'{', b'{"reports": [{"output": ', b'{"reports": [{"error": "\\u', b']]]"'):
        assert worker.post('reports', body=body).status == 400
    assert worker.report(report) == ['NOT_FOUND']
    assert worker.report() == []


def check_a_session_belongs_to_its_credential(shop):
    tokens = [token_of(shop.test, name, 'serve:own.*', 'shop') for name in ('one', 'two')]
    worker = shop.serve('own', tokens[0])
    shop.start('own')
    [step] = worker.take()
    other = Worker(shop.gateways, worker.type, tokens[1])
    other.id = worker.id
    assert other.poll().json['steps'] == []
    assert other.report(report_of(step)) == ['STALE']
    assert other.leave().status == 204
    assert worker.poll(types=['payment.charge']).status == 403
    assert worker.poll(types=[worker.type, 'payment.charge']).status == 403
    assert [again['fence'] for again in worker.take()] == [step['fence']]
    shop.test.pawl_ok('auth', 'delete', 'one')
    assert worker.poll().status == 401


def check_operators_see_and_drain_the_worker(shop):
    worker = shop.serve('drain')
    identity = {'program': 'till', 'version': '2', 'host': 'pod-7', 'pid': 41}
    assert worker.poll(**identity).status == 200
    assert identity.items() <= shop.listed(worker).items()
    shop.test.pawl_ok('worker', 'drain', worker.id, namespace='shop')
    shop.start('drain')
    assert worker.poll(**identity).json['steps'] == []
    shop.test.pawl_ok('worker', 'resume', 'pod-7:41', namespace='shop')
    worker.take(**identity)
    assert 'till (pod-7:41)' in shop.test.pawl_ok('wf', 'why', 'drain-0', namespace='shop').out


def case_the_poll_protocol(test):
    shop = Shop(test)
    for name, check in globals().items():
        if name.startswith('check_'):
            check(shop)
            test.check(name, True)


@pytest.mark.quick
def case_the_shell_worker_example(test):
    test.cluster(1).form()
    gateway = Gateway(test).start()
    script = os.path.join(EXAMPLE, 'worker.sh')
    with open(script) as file:
        assert len(file.readlines()) <= 20
    test.pawl_ok('def', 'deploy', os.path.join(EXAMPLE, 'greet.yaml'))
    environment = {**test.environment, 'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token}
    worker = test.spawn('worker', [script], environment)
    for name in ('Ada', '"$(x)" \\n %s'):
        body = {'definition': 'greet', 'input': {'name': name}}
        response = gateway.request(
            'POST', '/v1/namespaces/default/workflows', json=body, headers={'Prefer': 'wait=30'}
        )
        assert response.json['output'] == {'greeting': f'Hello, {name}!'}
        gateway.kill()
        gateway.start()
    worker.terminate()
    assert worker.wait() == 0
    assert test.pawl_ok('-o', 'json', 'worker', 'ls').json['workers'] == []
