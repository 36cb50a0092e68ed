"""The gateway's handling of HTTP: routing, framing, limits, and slow clients."""
import json
import re

import pytest

from cluster import wait_until
from gateway import Gateway, segment, token_of
from serving import SHOP, check_problem, is_closed, open_shop, read_response, send, start

MIB = 1 << 20
JSON = {'Content-Type': 'application/json'}


def post(gateway, *headers, body=b''):
    return send(gateway, f'POST {SHOP}/workflows HTTP/1.1', 'Host: localhost',
                f'Authorization: Bearer {gateway.token}', 'Content-Type: application/json',
                *headers, body=body)


@pytest.mark.quick
def test_routing_and_validation(test):
    gateway = open_shop(test)
    for workflow_id in ('a/b', '100%', '%2F', 'größe 💶', '.', '..', ';..', 'a?b#c&d+e', 'result'):
        assert start(gateway, 'echo', workflow_id, input=workflow_id).response().status == 201
        result = gateway.get(f'{SHOP}/workflows/{segment(workflow_id)}/result')
        assert (result.json['workflowId'], result.json['output']) == (
            workflow_id, {'echo': workflow_id})
    for path in (f'{SHOP}/workflows/../result', f'{SHOP}/workflows/%2E%2E/result',
                 f'{gateway.url}{SHOP}/workflows/;../result'):
        assert gateway.get(path).json['workflowId'] == '..'
    for escape in ('a%00b', '%', '%ff'):
        check_problem(gateway.get(f'{SHOP}/workflows/{escape}'), 400, 'INVALID', 'segment 5')

    check_problem(gateway.get('/v1/nothing'), 404, 'NOT_FOUND', '/v1/openapi.json')
    check_problem(gateway.get('//v1/whoami'), 404, 'NOT_FOUND', 'two slashes')
    check_problem(gateway.get('/namespaces/shop/workflows', headers={'Accept': '*/*'}), 404,
                  'NOT_FOUND', 'under /v1')
    wrong = gateway.put(f'{SHOP}/workflows', {})
    check_problem(wrong, 405, 'INVALID')
    assert set(wrong.headers['Allow'].split(', ')) == {'GET', 'HEAD', 'POST'}
    check_problem(gateway.post(f'{SHOP}/workflows', body='definition=echo'), 415, 'UNSUPPORTED')
    check_problem(gateway.get(f'{SHOP}/workflows', headers={'Accept': 'text/xml'}), 406,
                  'UNSUPPORTED')
    check_problem(gateway.get(f'{SHOP}/workflows?limt=1'), 400, 'INVALID', "did you mean 'limit'")
    check_problem(start(gateway, 'echo', inputs=1).response(), 400, 'INVALID', "mean 'input'")
    check_problem(gateway.post(f'{SHOP}/workflows', body=b'{"\xff', headers=JSON), 400, 'INVALID')
    exact = gateway.post(f'{SHOP}/workflows', headers={**JSON, 'Prefer': 'wait=30'},
                         body='{"definition": "echo", "input": 9007199254740993}')
    assert '"echo":9007199254740993' in exact.text

    # HEAD has no body, and the connection stays usable after it and after an error.
    connection = gateway.socket()
    for method, path, status in (('HEAD', '/v1/whoami', 200), ('GET', '/v1/nothing', 404),
                                 ('GET', '/v1/whoami', 200)):
        connection.sendall(f'{method} {path} HTTP/1.1\r\nHost: localhost\r\n'
                           f'authorization: bearer {gateway.token} \r\n\r\n'.encode())
        assert read_response(connection, method).status == status
    for path in ('/v1/backup', f'{SHOP}/events'):
        streamed = send(gateway, f'HEAD {path} HTTP/1.1', 'Host: localhost', 'Connection: close',
                        f'Authorization: Bearer {gateway.token}',
                        'Accept: text/event-stream, */*').makefile('rb').read()
        assert streamed.startswith(b'HTTP/1.1 200') and streamed.split(b'\r\n\r\n')[1:] == [b'']


def test_framing_and_sizes(test):
    gateway = open_shop(test)
    body = b'{"definition": "echo"}'
    chunked = b'%x\r\n%s\r\n0\r\n\r\n' % (len(body), body)
    assert read_response(post(gateway, 'Transfer-Encoding: chunked', body=chunked)).status == 201
    for headers in ([f'Content-Length: {len(chunked)}', 'Content-Length: 0'],
                    ['Content-Length: 0', 'Transfer-Encoding: chunked'],
                    ['Transfer-Encoding: chunked', 'Transfer-Encoding: identity'],
                    ['Transfer-Encoding: gzip, chunked'], ['Transfer-Encoding : chunked'],
                    ['Authorization: Bearer other']):
        connection = post(gateway, *headers, body=chunked + b'GET /livez HTTP/1.0\r\n\r\n')
        # libmicrohttpd 1.0 rejects some of these itself, without a problem document.
        allowed = (400, 501) if 'gzip' in headers[0] else (400,)  # 1.0.10 follows RFC 9112, 6.1
        assert read_response(connection).status in allowed and is_closed(connection), headers
    assert read_response(post(gateway, 'Content-Length: -1')).status == 400
    assert len(gateway.get(f'{SHOP}/workflows').json['workflows']) == 1

    # An oversized body is rejected before it is sent, and a client that sends it still learns why.
    check_problem(read_response(post(gateway, f'Content-Length: {193 * MIB}')), 413, 'LIMIT',
                  '64 MiB')
    check_problem(gateway.post(f'{SHOP}/calls', body=b' ' * (9 * MIB), headers=JSON), 413, 'LIMIT',
                  '8 MiB')
    endless = gateway.socket()
    endless.sendall(f'POST {SHOP}/calls HTTP/1.1\r\nHost: {gateway.address}\r\n'
                    f'Transfer-Encoding: chunked\r\n\r\n{99 * MIB:x}\r\n'.encode())
    endless.sendall(b' ' * (8 * MIB + 1))
    check_problem(read_response(endless), 413, 'LIMIT')
    assert start(gateway, 'await', input='x' * (MIB // 2)).response().status == 201
    check_problem(gateway.post(f'{SHOP}/workflows', body='[' * 100000, headers=JSON), 413, 'LIMIT')
    check_problem(gateway.post('/v1/login', {'token': 'x' * 20000}), 413, 'LIMIT', '16 KiB')
    check_problem(gateway.get('/livez', headers={'X-Large': 'x' * 9000}), 431, 'LIMIT')
    check_problem(gateway.get('/livez?' + 'x' * 9000), 414, 'LIMIT')
    assert gateway.get('/livez', headers={'Cookie': 'x=' + 'x' * 7000}).status == 200
    endless.close()
    assert gateway.stop() == 0


def test_slow_clients(test):
    gateway = open_shop(test)
    parked = start(gateway, 'await', 'one', wait=60)
    strict = Gateway(test, '--read-timeout', '3s', '--idle-timeout', '1s').start()
    waiting = start(strict, 'await', 'two', wait=60)
    wait_until('the start', lambda: gateway.get(f'{SHOP}/workflows/two').status == 200)
    # The idle timeout starts with a response, which stays readable after the gateway has closed.
    silent, in_head = strict.socket(), strict.socket()
    in_head.sendall(b'GET /livez HTTP/1.1\r\nHost: local')
    in_body = post(strict, 'Content-Length: 99')
    idle = send(strict, 'GET /livez HTTP/1.1', 'Host: localhost')
    assert read_response(idle).status == 200
    for connection in (in_head, in_body):
        check_problem(read_response(connection), 408, 'BUSY')
    assert all(is_closed(connection) for connection in (silent, idle, in_head, in_body))
    test.pawl_ok('wf', 'signal', 'two', 'go', namespace='shop')
    assert waiting.response().status == 200, 'a parked request is not idle'

    gateway.wait_parked(1)
    parked.hang_up()
    gateway.wait_parked(0)
    assert gateway.metric('requests_total{operation="startWorkflow",status="499"') == 1


def test_authentication_and_rate_limits(test):
    gateway = open_shop(test, '--rate', '3/h', '--auth-failure-rate', '4/h', '--proxies', '1',
                        '--log-format', 'json')
    tokens = [token_of(test, name, 'read', 'shop') for name in ('busy', 'new', 'revoked')]
    busy, new, revoked = tokens

    def whoami(token, address='192.0.2.1'):
        return gateway.get('/v1/whoami', token=token,
                           headers={'X-Forwarded-For': f'forged, {address}'})

    missing = whoami(None)
    check_problem(missing, 401, 'UNAUTHENTICATED', 'Bearer TOKEN')
    assert missing.headers['WWW-Authenticate'].startswith('Bearer')
    assert [whoami(busy).status for _ in range(3)] == [200] * 3
    limited = whoami(busy)
    check_problem(limited, 429, 'BUSY', 'rate limit')
    assert int(limited.headers['Retry-After']) > 60

    assert whoami(revoked).status == 200
    test.pawl_ok('auth', 'delete', 'revoked')
    check_problem(whoami(revoked, '192.0.2.2'), 401, 'UNAUTHENTICATED')
    check_problem(whoami(test.environment['PAWL_CONNECTION']), 401, 'UNAUTHENTICATED', 'malformed')
    guesses = [gateway.send('GET', '/v1/whoami', token=f'{i:042}A',
                            headers={'X-Forwarded-For': '192.0.2.1'}) for i in range(40)]
    assert sorted(guess.response().status for guess in guesses) == [401] * 3 + [429] * 37
    assert whoami(f'{99:042}A').status == 429
    # Addresses share 4,096 buckets by a randomly keyed hash, so one of them can collide.
    assert 401 in [whoami(f'{99:042}A', f'192.0.2.{host}').status for host in (3, 4)]
    assert whoami(new).json['name'] == 'new', 'a valid caller at the same address is served'
    wait_until('only valid credentials to stay connected',
               lambda: gateway.metric('credentials') == 2)

    gateway.get(f'/v1/{busy}?token={busy}', token=busy)
    assert gateway.stop() == 0
    assert not any(token in gateway.log() for token in [*tokens, gateway.token])
    records = [json.loads(line) for line in gateway.log().splitlines()]
    served = next(record for record in records if record.get('credential') == 'new')
    assert (served['operation'], served['status'], served['client']) == ('whoami', 200, '192.0.2.1')


def test_the_log_cannot_be_forged(test):
    gateway = open_shop(test, '--access-log', 'errors')
    assert gateway.get('/v1/whoami').status == 200
    connection = gateway.socket()
    connection.sendall(b'GET /v1/"\x1b\xff\\ HTTP/1.0\r\n\r\n')
    assert read_response(connection).status == 400
    assert gateway.stop() == 0
    assert re.findall(r'msg=request method=GET path=(\S+)', gateway.log()) == [
        r'"/v1/\"\u001b\u00ff\\"']
