"""Large values over HTTP. Each case compares what comes back with a hash of what it has sent."""
import http.client
import json
import time
import uuid

import pytest
from cluster import wait_until
from contract import Api
from gateway import Gateway, Response, token_of
from http_worker import Worker, detach_new
from large import MIB, TAKES_LARGE, LargeWorker, definition, digest, rows
from mcp_client import Mcp

JSON = {'Content-Type': 'application/json'}
WAIT = {'Prefer': 'wait=30'}
SORT_TASK = {'sort': {'call': 'rows.sort',
                      'with': {'rows': '${ .data.rows }', 'team': '${ .data.team }'}}}
SORT = definition('sort', SORT_TASK)
PASS = definition('pass', {'keep': {'set': '${ . }'}})


@pytest.fixture
def api(test):
    test.cluster(1, worker_lease='10m').form()
    api = Api(Gateway(test).start())
    api.deploy(SORT)
    api.deploy(PASS)
    return api


def summaries(value):
    if isinstance(value, dict) and '$large' in value:
        return [value['$large']]
    members = value.values() if isinstance(value, dict) else value
    return [found for member in members for found in summaries(member)] if isinstance(
        value, dict | list) else []


def wait_for_no_claims(api):
    wait_until('the memory to be released',
               lambda: api.gateway.metric('share_used{resource="large_value_bytes"') == 0)


def test_a_step_gets_and_returns_whole_values(api):
    given, returned = rows(2, seed=1), {'status': 'sorted', 'rows': rows(3, seed=2)}
    run = api.start('sort', 'a', {'data': {'team': 'red', 'rows': given}})

    old = Worker(api, 'rows.sort')
    assert old.poll() == []
    assert api.explainRun(run=run)['waits'][0]['reason'] == 'workers-too-old'
    old.leave()

    worker = LargeWorker(api, 'rows.sort')
    step = worker.take()
    assert step['inputOmitted'] and 'input' not in step and len(json.dumps(step)) < 2000
    assert digest(worker.fetch(step)) == digest({'input': {'rows': given, 'team': 'red'}})
    assert LargeWorker(api, 'rows.sort').fetch(step, status=409)['code'] == 'STALE'
    assert 'inputReference' in worker.fetch(step | {'inputReference': 'é'}, status=400)['detail']

    assert worker.report(step, output=returned) == 'OK'
    assert worker.fetch(step, status=409)['code'] == 'STALE'
    assert digest(api.getWorkflowResult(workflowId='a')['output']) == digest(returned)
    assert digest(api.getRunResult(run=run, namespace='-')['output']) == digest(returned)
    wait_for_no_claims(api)


@pytest.mark.parametrize('value', [
    pytest.param('\0"é😀' * (MIB // 4), id='one string'),
    pytest.param([0.5] * 200_000, id='larger than its JSON'),
    pytest.param({f'key {n}': n for n in range(150_000)}, id='one wide object'),
    pytest.param({f'part {n}': 'x' * 30_000 + str(n) for n in range(50)}, id='many members'),
    pytest.param(['y' * MIB] * 9, id='equal members, in more than 8 MiB'),
    pytest.param('z' * (2 * MIB - 5), id='a whole number of chunks'),
])
def test_a_start_waits_for_its_whole_result(api, value):
    started = api.startWorkflow({'definition': 'pass', 'input': value}, headers=WAIT, status=200)
    assert digest(started['output']) == digest(value)
    assert (started['status'], started['existing']) == ('completed', False)


def test_readers_get_summaries_and_a_download(api):
    value = {'team': 'red', 'rows': rows(2)}
    run = api.startWorkflow({'definition': 'pass', 'workflowId': 'a', 'input': value},
                            headers=WAIT)['run']
    shown = api.getRun(run=run)
    [summary] = summaries(shown['output'])
    assert shown['output']['team'] == 'red'
    assert (summary['type'], summary['length']) == ('array', len(value['rows']))
    assert MIB < summary['bytes'] < 3 * MIB
    assert summary in summaries(api.getRunHistory(run=run))
    assert summary in summaries(api.listEvents())
    assert summary['id'] in api.followRun(run=run).decode()
    told = json.dumps(Mcp(api.gateway).call('show_workflow',
                                            workflowId='a'))
    assert summary['id'] in told and len(told) < 5000

    assert digest(api.getLargeValue(run=run, valueId=summary['id'])) == digest(value['rows'])
    other = api.start('pass', 'b')
    assert api.getLargeValue(run=other, valueId=summary['id'],
                             status=404)['reason'] == 'large-member-not-found'
    observer = token_of(api.gateway.test, 'observer', 'observe', namespace=api.gateway.test.shop)
    api.getLargeValue(run=run, valueId=summary['id'], token=observer, status=403)

    rejected = api.startWorkflow({'definition': 'pass', 'input': shown['output']}, status=400)
    assert summary['id'] in rejected['detail']
    waiting = api.start('sort', 'c', {'data': {'team': 'red', 'rows': []}})
    api.skipRunTask({'output': shown['output']}, run=waiting, status=400)


def test_each_read_of_a_large_value_is_logged(test):
    cluster = test.cluster(1)
    [node] = cluster.nodes
    node.more += ['--log-reads', '--log-format=json']
    cluster.form()
    api, value = Api(Gateway(test).start()), {'rows': rows(3)}
    api.deploy(PASS)
    run = api.start('pass', 'a', value)
    [summary] = summaries(api.getRun(run=run)['output'])
    downloader, waiter, observer = (token_of(test, name, can, 'shop') for name, can in (
        ('downloader', 'read'), ('waiter', 'read'), ('observer', 'observe')))

    api.getLargeValue(run=run, valueId=summary['id'], token=observer, status=403)
    assert summary['id'] not in json.dumps(api.getRun(run=run, token=observer))
    downloaded = api.getLargeValue(run=run, valueId=summary['id'], token=downloader)
    assert digest(downloaded) == digest(value['rows'])
    assert digest(api.getRunResult(run=run, token=waiter)['output']) == digest(value)

    node.stop()
    records = [json.loads(line) for line in node.log().splitlines() if '"payloads read"' in line]
    assert {(at['credential'], at['operation'], at['run']) for at in records
            if at['credential'] in ('downloader', 'waiter', 'observer')} == {
        ('downloader', 'value', run), ('waiter', 'result', run), ('waiter', 'value', run)}


def test_a_retry_gets_the_whole_input_and_a_settled_step_a_whole_result(api):
    given, result = rows(1.5, seed=1), rows(1.5, seed=2)
    run = api.start('sort', 'a', {'data': {'team': 'red', 'rows': given}})
    worker = LargeWorker(api, 'rows.sort')
    for effect in ('none', 'unknown'):
        step = worker.take()
        assert digest(worker.fetch(step)['input']['rows']) == digest(given)
        worker.report(step, error={'detail': 'no luck', 'retryable': False, 'effect': effect})
        if effect == 'none':
            api.retryRun({}, run=run)

    api.settleRunStep({'effect': 'done', 'output': result}, run=run)
    assert digest(api.getRunResult(run=run, headers=WAIT)['output']) == digest(result)


def test_a_repeated_start_is_recognised(api):
    def start(value, **options):
        return api.startWorkflow({'definition': 'pass', 'input': value},
                                 headers={'Idempotency-Key': 'once'}, **options)

    assert start(rows(1.5))['run'] == start(rows(1.5))['run']
    assert start(rows(1.5, seed=1), status=409)['reason'] == 'request-id-reused'


def test_repairs_signals_and_detached_steps_take_whole_values(api):
    value = {'rows': rows(1.5)}
    run = api.start('sort', 'skipped', {'data': {'team': 'red', 'rows': []}})
    api.skipRunTask({'output': value}, run=run)
    assert digest(api.getRunResult(run=run, headers=WAIT)['output']) == digest(value)

    api.completeStep({'key': detach_new(api, 'scanned'), 'output': value})
    assert digest(api.getWorkflowResult(workflowId='scanned')['output']) == digest(value)

    hello = {'with': {'type': 'hello'}, 'correlate': {}}
    api.deploy(definition('hear', SORT_TASK, {'hear': {'listen': {'to': {'one': hello}}}}))
    api.signalWithStart({'definition': 'hear', 'input': {'data': value | {'team': 'red'}},
                         'event': {'type': 'hello'}}, workflowId='signalled')
    worker = LargeWorker(api, 'rows.sort')
    assert digest(worker.fetch(worker.take())['input']['rows']) == digest(value['rows'])
    assert '1 MiB' in api.setWorkflowData({'variables': value}, workflowId='signalled',
                                          status=413)['detail']


def test_combined_calls_carry_whole_values(api):
    def send(*calls, **options):
        lines = api.request('sendCalls', {'calls': calls}, **options).body.splitlines()
        return sorted((json.loads(line) for line in lines if line), key=lambda line: line['index'])

    value = rows(2)
    start = {'method': 'POST', 'path': 'workflows', 'waitMs': 30000}
    large, small = send(start | {'body': {'definition': 'pass', 'input': value}},
                        start | {'body': {'definition': 'pass', 'input': 7}})
    assert (digest(large['body']['output']), small['body']['output']) == (digest(value), 7)

    api.start('sort', 'a', {'data': {'team': 'red', 'rows': value}})
    poll = {'method': 'POST', 'path': f'workers/{uuid.uuid4()}/poll',
            'body': {'sequence': 1, 'types': ['rows.sort'], 'slots': 1}}
    assert send(poll, headers=TAKES_LARGE)[0]['body']['steps'][0]['inputOmitted']


def test_a_function_has_large_inputs_arguments_and_results(api):
    api.deploy(definition('code', {'f': {'call': 'pawl.code', 'with': {'defaults': 'safe'}}}))
    given, arguments, result = (rows(1.5, seed) for seed in range(3))
    crowded = 'x' * (MIB - 10)  # a value that fits, but not with its turn
    api.start('code', 'a', given)
    worker = LargeWorker(api, 'code:1.0.0', 'work')

    first = worker.take()
    assert digest(worker.fetch(first)['input']['inputs'][0]['value']) == digest(given)
    work = {'command': 'step', 'id': 1, 'name': 'work', 'type': 'work', 'arguments': arguments}
    turn = {'number': 1, 'rules': 2, 'events': [{'input': 'start'}, work]}
    assert worker.report_all([(first, {'turn': turn})])[0]['turn'] == 'accepted'

    step = worker.take()
    assert digest(worker.fetch(step)['input']) == digest(arguments)
    held = {key: step[key] for key in ('fence', 'run', 'step')}
    start, command = api.readTurns(held | {'rules': 2}, workerId=worker.id)['turns'][0]['events']
    assert digest([start['value'], command['arguments']]) == digest([given, arguments])

    turn = {'number': 2, 'previous': first['fence'],
            'events': [{'input': 'result', 'id': 1}, {'command': 'return', 'value': crowded}]}
    assert worker.report_all([(step, {'output': result, 'turn': turn})])[0]['turn'] == 'accepted'
    assert digest(api.getWorkflowResult(workflowId='a', headers=WAIT)['output']) == digest(crowded)


@pytest.mark.parametrize('size', [2 * MIB, pytest.param(60 * MIB, marks=pytest.mark.slow)])
def test_the_turns_of_a_function_come_in_pages_that_can_be_restored(api, size):
    """At the larger size, one turn exceeds a value, and all exceed what an answer can have."""
    api.deploy(definition('code', {'f': {'call': 'pawl.code', 'with': {'defaults': 'safe'}}}))
    api.start('code', 'a')
    turner, worker = LargeWorker(api, 'code:1.0.0'), LargeWorker(api, 'work')
    sent, event, head = [], {'input': 'start'}, {'rules': 2}

    def new_value():
        value = str(len(sent)) * size
        sent.append(digest(value))
        return value

    for number in (1, 2, 3):
        step = turner.take()
        work = {'command': 'step', 'id': number, 'name': 'work', 'type': 'work',
                'arguments': new_value()}
        turn = {'number': number, 'events': [event, work], **head}
        assert turner.report_all([(step, {'turn': turn})])[0]['turn'] == 'accepted'
        assert worker.report(worker.take(), output=new_value()) == 'OK'
        event, head = {'input': 'result', 'id': number}, {'previous': step['fence']}

    step, read = turner.take(), []
    held = {key: step[key] for key in ('fence', 'run', 'step')} | {'rules': 2}
    for after in range(3):
        page = api.readTurns(held | {'after': after}, workerId=turner.id)
        assert (page['count'], len(page['turns'])) == (3, 1)
        given, command = page['turns'][0]['events']
        read += [digest(given['value']), digest(command['arguments'])]
    read.append(digest(turner.fetch(step)['input']['inputs'][0]['value']))
    assert read[1:] == sent


def test_one_unreadable_output_leaves_a_large_one_alone(api):
    for name in 'ab':
        api.start('sort', name, {'data': {'team': name, 'rows': []}})
    worker, value = LargeWorker(api, 'rows.sort'), rows(1.5)
    good, bad = wait_until('both steps', lambda: len(steps := worker.poll(2)) == 2 and steps)

    results = worker.report_all([(good, {'output': value}), (bad, {'output': '\ud800'})])
    assert [(result['code'], 'cannot be stored' in result['detail']) for result in results] == [
        ('OK', False), ('OK', True)]
    assert digest(api.getRunResult(run=good['run'], headers=WAIT)['output']) == digest(value)


def test_malformed_large_bodies_are_rejected(api):
    padding = json.dumps('x' * 2 * MIB)
    deep = '[' * 65 + padding + ']' * 65
    for body, status, words in (
            (f'{{"definition": "pass", "input": {padding}', 400, 'line 1'),
            (f'[{padding}]', 400, 'an object'),
            (f'{{"definiton": "pass", "input": {padding}}}', 400, 'definiton'),
            (f'{{"definition": "pass", "input": [{padding}, 0.12345678901234567891]}}', 400,
             'rounded'),
            (f'{{"definition": "pass", "input": {deep}}}', 413, '64 levels'),
            (f'{{"definition": "{"x" * 9 * MIB}"}}', 413, '8 MiB')):
        assert words in api.startWorkflow(body=body, headers=JSON, status=status)['detail']
    api.startWorkflow(body=padding, headers={'Content-Type': 'text/plain'}, status=415)
    wait_for_no_claims(api)


def begin_start(gateway, size, first, token=None):
    """Sends the head of a start with a body of that size, and the first bytes of the body."""
    connection = gateway.socket()
    connection.sendall(f'POST {gateway.shop}/workflows HTTP/1.1\r\nHost: {gateway.address}\r\n'
                       f'Authorization: Bearer {token or gateway.token}\r\nPrefer: wait=30\r\n'
                       f'Content-Type: application/json\r\nContent-Length: {size}\r\n\r\n'.encode()
                       + first)
    return connection


def response_of(connection):
    received = http.client.HTTPResponse(connection)
    received.begin()
    return Response(received)


def test_large_values_have_a_share_of_the_memory(api):
    gateway, test, first = api.gateway, api.gateway.test, b' ' * 20_000

    def wait_used(mebibytes):
        wait_until('the claim', lambda: gateway.metric(
            'share_used{resource="large_value_bytes"') == mebibytes * MIB)

    too_large = response_of(begin_start(gateway, 192 * MIB + 1, b''))
    assert (too_large.status, too_large.json['reason']) == (413, 'value-too-large')
    assert response_of(begin_start(gateway, 100 * MIB, first, token='A' * 43)).status == 401

    value = rows(1.5)
    api.start('pass', 'a', value)
    uploads = [begin_start(gateway, size * MIB, first) for size in (192, 64)]
    wait_used(768)
    assert response_of(begin_start(gateway, 9 * MIB, first)).status == 429
    result = gateway.send('GET', f'{gateway.shop}/workflows/a/result')
    gateway.wait_parked(3)

    other = token_of(test, 'other', 'read,start', namespace=test.shop)
    assert digest(api.getWorkflowResult(workflowId='a', token=other)['output']) == digest(value)
    assert response_of(begin_start(gateway, 64 * MIB, first, token=other)).status == 429

    for upload in uploads:
        upload.close()
    assert digest(result.response().json['output']) == digest(value)
    wait_used(0)


@pytest.mark.slow
def test_a_slow_client_is_cut_off_only_by_silence(api):
    gateway = Gateway(api.gateway.test, '--read-timeout', '2s', '--idle-timeout', '2s').start()
    value = rows(3)
    body = json.dumps({'definition': 'pass', 'input': value}).encode()
    connection, silent = (begin_start(gateway, len(body), b'') for _ in range(2))
    silent.sendall(body[:MIB])
    for at in range(0, len(body), MIB // 2):
        connection.sendall(body[at:at + MIB // 2])
        time.sleep(0.5)
    assert response_of(silent).status == 408

    received, parts = http.client.HTTPResponse(connection), []
    received.begin()
    while part := received.read(MIB // 2):
        parts.append(part)
        time.sleep(0.5)
    assert digest(json.loads(b''.join(parts))['output']) == digest(value)


@pytest.mark.slow
def test_a_value_can_have_64_mebibytes(api):
    most = 'x' * (64 * MIB - 5)  # MessagePack has five bytes before it
    assert api.startWorkflow({'definition': 'pass', 'input': most}, headers=WAIT)['output'] == most
    rejected = api.startWorkflow({'definition': 'pass', 'input': most + 'x'}, status=413)
    assert (rejected['reason'], rejected['values']) == ('value-too-large', {'limit': 64 * MIB})

    run = api.start('sort', 'a', {'data': {'team': 'red', 'rows': []}})
    worker = LargeWorker(api, 'rows.sort')
    [result] = worker.report_all([(worker.take(), {'output': most + 'x'})])
    assert result['code'] == 'OK' and '64 MiB' in result['detail']
    assert 'cannot be stored' in json.dumps(api.getRun(run=run)['incidents'])


@pytest.mark.slow
def test_a_step_passes_50_megabytes(api):
    value = rows(48)
    run = api.start('sort', 'a', {'data': {'team': 'red', 'rows': value}})
    worker = LargeWorker(api, 'rows.sort')
    step = worker.take()
    assert worker.report(step, output=worker.fetch(step)['input']['rows'][::-1]) == 'OK'
    assert digest(api.getRunResult(run=run)['output'][::-1]) == digest(value)
