"""Calls that share a request behave like requests of their own."""
import json
import time
import uuid
from typing import Any

from cluster import STALL_S, wait_until
from gateway import Gateway, token_of
from serving import SHOP, check_problem, open_shop, start

CALLS = f'{SHOP}/calls'
ALL_CALLS = '/v1/namespaces/-/calls'


def starting(definition: str, name: str, **members: Any) -> dict[str, Any]:
    body = {'definition': definition, 'workflowId': name}
    return {'method': 'POST', 'path': 'workflows', 'body': body, **members}


def signalling(name: str, **members: Any) -> dict[str, Any]:
    path = f'workflows/{name}/signals'
    return {'method': 'POST', 'path': path, 'body': {'type': 'go'}, **members}


def waiting(name: str) -> dict[str, Any]:
    return {'method': 'GET', 'path': f'workflows/{name}/result', 'waitMs': 300_000}


def send(gateway: Any, *calls: Any, path: str = CALLS, **named: Any) -> list[Any]:
    response = gateway.post(path, {'calls': calls}, **named)
    assert response.status == 200, response
    assert response.headers['Pawl-Api'] == '1'
    assert response.headers['Content-Type'] == 'application/x-ndjson'
    assert response.headers['X-Accel-Buffering'] == 'no'
    lines = sorted(map(json.loads, response.body.splitlines()[1:]), key=lambda line: line['index'])
    assert [line['index'] for line in lines] == list(range(len(calls)))
    return lines


def statuses(gateway: Any, *calls: Any, **named: Any) -> list[int]:
    return [line['status'] for line in send(gateway, *calls, **named)]


def test_each_call_has_its_own_key_permission_and_error(test: Any) -> None:
    gateway = open_shop(test)
    single = start(gateway, 'await', 'a/b', key='k').response().json
    value = ['é\n' * 50_000, 2**63 + 1]
    lines = send(gateway, starting('await', 'a/b', idempotencyKey='k'), starting('await', 'a/b'),
                 starting('echo', 'c', idempotencyKey='k'), starting('fail', 'd', waitMs=60_000),
                 starting('', '', body={'definition': 'echo', 'input': value}, waitMs=60_000),
                 starting('', '', body={'definitoin': 'echo'}), waiting('absent'), waiting('%'),
                 starting('echo', 'e', idempotencyKey=''), starting('echo', 'f', path='calls'),
                 {'method': 'POST', 'path': 'workflows/a%2Fb/terminate'})
    assert [line['status'] for line in lines] == [201, 409, 409, 424, 200, 400, 404, *[400] * 4]
    assert lines[0]['body'] == single
    assert lines[1]['body'] == start(gateway, 'await', 'a/b').response().json
    assert lines[4]['body']['output'] == {'echo': value}
    key = 'pawl.timed.019b76daa800-a'
    timed = starting('await', 't', idempotencyKey=key, path='workflows?timedKey=true')
    [line] = send(gateway, timed)
    alone = gateway.post(f'{SHOP}/{timed["path"]}', timed['body'], headers={'Idempotency-Key': key})
    assert (line['status'], line['body']) == (201, alone.json)

    calls = starting('echo', 'g'), signalling('a%2Fb', idempotencyKey='s'), waiting('a%2Fb')
    foreign = token_of(test, 'foreign', 'start,signal,read', 'other')
    assert statuses(gateway, *calls, token=foreign) == [403, 403, 403]
    assert statuses(gateway, *calls, token=token_of(test, 's', 'start', 'shop')) == [201, 403, 403]
    for _ in range(2):
        assert statuses(gateway, *calls[1:]) == [200, 200]

    many = [starting('echo', f'many-{n}') for n in range(257)]
    malformed = ({'waitMs': -1}, {'waitMs': 300_001}, {'method': 'DELETE'}, {'path': 'w' * 2049},
                 {'idempotencykey': 'k'})
    for wrong in ([], many, [many[0], {}], *([many[0], many[1] | more] for more in malformed)):
        check_problem(gateway.post(CALLS, {'calls': wrong}), 400, 'INVALID')
    assert gateway.post(CALLS, {'calls': many[:1]}, token=None).status == 401
    assert gateway.get(f'{SHOP}/workflows/many-0').status == 404
    assert statuses(gateway, *many[:256]) == [201] * 256
    check_only_its_operations_and_namespace_are_reached(gateway)
    check_each_call_has_its_own_trace_and_wait(test, gateway)


def check_only_its_operations_and_namespace_are_reached(gateway: Any) -> None:
    others = [{'method': method, 'path': path} for method, path in map(str.split, (
        'GET workflows', 'GET workflows/t', 'GET workflows/t/history', 'GET tasks', 'POST events',
        'POST workflows/t/cancel', 'POST workflows/t/pause', 'POST workflows/t/result',
        'POST calls', 'GET ../shop/workflows/t/result'))]
    for line in send(gateway, *others):
        assert 'not those of a start' in line['body']['detail'] and 'retryAfterMs' not in line
    elsewhere = gateway.post('/v1/namespaces/other/calls', {'calls': [waiting('many-0')]})
    assert json.loads(elsewhere.body)['status'] == 404


def check_each_call_has_its_own_trace_and_wait(test: Any, gateway: Any) -> None:
    own, shared = (f'00-{digit * 32}-{digit * 16}-01' for digit in '12')
    headers = {'traceparent': shared, 'Idempotency-Key': 'shared', 'Prefer': 'wait=60'}
    assert statuses(gateway, starting('echo', 'traced', traceparent=own),
                    starting('echo', 'plain'), headers=headers) == [201, 201]
    feed = test.pawl_ok('-o', 'json', 'events', '--type', 'workflow-started').out.splitlines()
    assert {event['workflowId']: event['traceparent'] for event in map(json.loads, feed)
            if event.get('traceparent')} == {'traced': own}
    before = time.monotonic()
    assert statuses(gateway, waiting('t') | {'waitMs': 1}) == [202]
    assert time.monotonic() - before > 0.9  # rounded up to a second


def test_one_request_serves_the_workers_of_several_namespaces(test: Any) -> None:
    test.cluster(1, worker_lease='10m').form()
    gateway, worker = Gateway(test).start(), f'workers/{uuid.uuid4()}'
    document = {'dsl': '1.0.3', 'namespace': 'shop', 'name': 'job', 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard'}}}
    gateway.post(f'{SHOP}/definitions', {'document': document, 'do': [{'a': {'call': 'work'}}]})

    def polling(namespace: str, sequence: int, **members: Any) -> dict[str, Any]:
        body = {'sequence': sequence, 'types': ['work'], 'slots': 4, **members}
        return {'method': 'POST', 'path': f'{namespace}/{worker}/poll', 'body': body}

    def reporting(step: Any, **members: Any) -> dict[str, Any]:
        report = {name: step[name] for name in ('fence', 'run', 'step')} | members
        return {'method': 'POST', 'path': f'shop/{worker}/reports', 'body': {'reports': [report]}}

    # A start has the same key on both routes, and an idle poll does not hold back a step.
    started = starting('job', 'a', idempotencyKey='k')
    pending = gateway.send('POST', ALL_CALLS, {'calls': [
        polling('idle', 1), polling('shop', 1), started | {'path': 'shop/workflows'}]})
    stream = pending.connection.getresponse()
    lines = [stream.readline() for _ in range(3)][1:]
    bodies = {line['index']: line['body'] for line in map(json.loads, lines)}
    assert send(gateway, started)[0]['body'] == bodies[2]
    pending.hang_up()

    [step] = bodies[1]['steps']
    assert statuses(gateway, reporting(step, outcome='done'), polling('shop', 1), polling('-', 2),
                    polling('a%2Fb', 2), started, reporting(step, outcome='completed', output=[7]),
                    path=ALL_CALLS) == [400, 409, 400, 400, 400, 200]
    assert send(gateway, waiting('a'))[0]['body']['output'] == [7]

    # An error with a NUL character is repaired, as in a request of its own.
    repeated = reporting(step, outcome='failed', error={'title': 'a\0b'})
    assert statuses(gateway, repeated, path=ALL_CALLS) == [200]

    # A revocation also ends a poll that is already waiting.
    token = token_of(test, 'worker', 'serve:work', 'shop')
    pending = gateway.send('POST', ALL_CALLS, token=token, json={'calls': [
        polling('shop', 1), polling('idle', 1), polling('shop', 2, types=['other'])]})
    stream = pending.connection.getresponse()
    assert stream.readline() == b'\n'
    assert [json.loads(stream.readline())['status'] for _ in range(2)] == [403, 403]
    test.pawl_ok('auth', 'delete', 'worker')
    send(gateway, starting('job', 'b'))
    assert json.loads(stream.read())['body']['code'] in ('CANCELLED', 'UNAUTHENTICATED')
    pending.hang_up()
    again = gateway.post(ALL_CALLS, {'calls': [polling('shop', 3)]}, token=token)
    assert json.loads(again.body)['status'] == 401


def test_each_call_is_logged_and_counted_under_its_operation(test: Any) -> None:
    gateway = open_shop(test, '--log-format', 'json', '--proxies', '1')
    run = 'runs/019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42'
    send(gateway, starting('await', 'a'), signalling('absent'), waiting('absent'),
         signalling('', path=f'{run}/signals'), {'method': 'GET', 'path': f'{run}/result'},
         signalling('', path='workflows/b/signal-with-start',
                    body={'definition': 'absent', 'event': {'type': 'go'}}),
         headers={'X-Forwarded-For': '192.0.2.1'})
    wanted = [('getRunResult', 404), ('getWorkflowResult', 404), ('sendCalls', 200),
              ('signalRun', 404), ('signalWithStart', 404), ('signalWorkflow', 404),
              ('startWorkflow', 201)]
    for name, status in wanted:
        metric = f'requests_total{{operation="{name}",status="{status}"'
        wait_until(f'{name} to be counted', lambda metric=metric: gateway.metric(metric) == 1)
    assert gateway.stop() == 0
    records = [r for r in map(json.loads, gateway.log().splitlines()) if r['msg'] == 'request']
    assert sorted((r['operation'], r['status']) for r in records) == wanted
    assert {r['client'] for r in records} == {'192.0.2.1'}


def test_waits_end_one_by_one_or_with_the_client_or_the_gateway(test: Any) -> None:
    gateway = open_shop(test, '--idle-timeout', f'{STALL_S}s')
    send(gateway, starting('await', 'slow'), starting('await', 'quick'))
    body = {'calls': [waiting('slow'), waiting('quick')]}
    abandoned = gateway.send('POST', CALLS, body)
    gateway.wait_parked(3)
    abandoned.hang_up()
    gateway.wait_parked(0)

    pending = gateway.send('POST', CALLS, body)
    stream = pending.connection.getresponse()
    assert stream.readline() == b'\n'
    send(gateway, signalling('quick'))
    assert json.loads(stream.readline())['body']['workflowId'] == 'quick'
    wait_until('the answered call to release its share',
               lambda: gateway.metric('share_used{resource="connections"}') == 1)
    # A stream whose lines have been read outlasts the idle timeout.
    assert statuses(gateway, waiting('slow') | {'waitMs': 1000 * STALL_S + 1}) == [202]
    gateway.terminate()
    assert json.loads(stream.read())['status'] == 202
    pending.hang_up()
    assert gateway.wait() == 0


def test_each_call_counts_for_the_rate(test: Any) -> None:
    gateway = open_shop(test, '--rate', '3/h')
    lines = send(gateway, *(starting('echo', str(n)) for n in range(5)))
    assert [line['status'] for line in lines] == [201, 201, 201, 429, 429]
    assert 600_000 < lines[4]['retryAfterMs'] <= 3_600_000
    assert test.pawl_ok('wf', 'count', namespace='shop').out.strip() == '3'


def test_each_call_counts_as_a_connection(test: Any) -> None:
    gateway = open_shop(test, '--max-connections', '18')
    calls = [starting('echo', str(n)) for n in range(20)]
    assert statuses(gateway, *calls) == [201] * 16 + [429] * 4
    wait_until('the share to be released',
               lambda: gateway.metric('share_used{resource="connections"}') == 0)
