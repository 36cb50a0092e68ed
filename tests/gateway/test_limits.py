"""The table of limits in docs/reference/gateway.md, each at its boundary."""
import json
import re
import socket

import pytest
from cluster import wait_until
from gateway import Gateway, token_of
from serving import SHOP, check_problem, is_closed, open_shop, read_response, send, start

KIB, MIB = 1 << 10, 1 << 20
JSON = {'Content-Type': 'application/json'}
LIVE = ('GET /livez HTTP/1.1', 'Host: localhost')


@pytest.mark.shared
def test_sizes(test):
    gateway = open_shop(test)
    shop = gateway.shop
    call = {'method': 'GET', 'path': 'workflows/absent/result'}
    for path, value, limit, status in ((f'{shop}/calls', {'calls': [call]}, 8 * MIB, 200),
                                       ('/v1/login', {'token': gateway.token}, 16 * KIB, 204)):
        body = json.dumps(value).encode().ljust(limit)
        # http.client sends an iterator in chunks.
        for framed in (bytes, lambda data: iter([data[:100], data[100:]])):
            assert gateway.post(path, body=framed(body), headers=JSON).status == status
            check_problem(gateway.post(path, body=framed(body + b' '), headers=JSON), 413, 'LIMIT')
    declared = send(gateway, f'POST {shop}/workflows HTTP/1.1', 'Host: localhost',
                    f'Content-Length: {192 * MIB + 1}')
    check_problem(read_response(declared), 413, 'LIMIT')

    def nested(depth):
        body = '{"unknown": ' + '[' * (depth - 1) + ']' * (depth - 1) + '}'
        return gateway.post(f'{shop}/workflows', body=body, headers=JSON)
    check_problem(nested(128), 400, 'INVALID', 'unknown')
    check_problem(nested(129), 413, 'LIMIT')

    def head_status(path_bytes, header_bytes):
        path = '/v1/'.ljust(path_bytes, 'x')
        padding = 'X: '.ljust(header_bytes - len('Host: localhost\r\n\r\n'), 'x')
        return read_response(send(gateway, f'GET {path} HTTP/1.1', 'Host: localhost',
                                  padding)).status
    for path_bytes in (100, 4 * KIB, 8 * KIB - 100):
        assert [head_status(path_bytes, 8 * KIB - path_bytes + more) for more in (0, 1)] == [404,
                                                                                             431]
    assert [head_status(8 * KIB + more, 30) for more in (0, 1)] == [431, 414]

    for header in ('Host: localhost', 'Idempotency-Key: k',
                   f'Authorization: Bearer {gateway.token}'):
        repeated = send(gateway, 'GET /livez HTTP/1.0', header, header.lower())
        check_problem(read_response(repeated), 400, 'INVALID', 'repeated')

    def start_status(key, workflow_id):
        body = {'definition': 'echo', 'workflowId': workflow_id, 'onReuse': 'allow'}
        return gateway.post(f'{shop}/workflows', body, headers={'Idempotency-Key': key}).status
    assert [start_status('k' * size, 'w') for size in (0, 1, 255, 256)] == [400, 201, 201, 400]
    assert [start_status('id', 'w' * size) for size in (0, 256, 255)] == [400, 400, 201]

    for asked, applied in ((None, None), (299, 'wait=299'), (300, 'wait=300'), (301, 'wait=300')):
        result = gateway.get(f'{shop}/workflows/w/result',
                             headers={'Prefer': f'wait={asked}'} if asked else {})
        assert (result.status, result.headers['Preference-Applied']) == (200, applied)

    for _ in range(51):
        start(gateway, 'await').response()
    for query, count in (('', 50), ('&limit=1', 1), ('&limit=1000', 51)):
        page = gateway.get(f'{shop}/workflows?definition=await{query}').json
        assert (len(page['workflows']), page['next'] is None) == (count, count == 51)
    for limit in (0, 1001):
        check_problem(gateway.get(f'{shop}/workflows?limit={limit}'), 400, 'INVALID', 'limit')


def test_each_timeout_applies_to_its_own_stage(test):
    reading = open_shop(test, '--read-timeout', '3s', '--idle-timeout', '1h')
    idling = Gateway(test, '--read-timeout', '1h', '--idle-timeout', '2s').start()
    unfinished = idling.socket()
    unfinished.sendall(b'GET /livez HTTP/1.1\r\n')
    kept, reused, dropped = (send(gateway, *LIVE) for gateway in (reading, reading, idling))
    assert [read_response(each).status for each in (kept, reused, dropped)] == [200] * 3
    reused.sendall(b'GET /livez HTTP/1.1\r\n')

    # More responses than the sockets hold.
    count = 16 * MIB // len(idling.get('/v1/openapi.json').body)
    unread = idling.socket()
    unread.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 64 * KIB)
    unread.sendall(b'GET /v1/openapi.json HTTP/1.1\r\nHost: localhost\r\n\r\n' * count)

    assert check_problem(read_response(reused), 408, 'BUSY')['outcome'] == 'none'
    assert is_closed(dropped)
    wait_until('the unread response to be dropped', lambda: idling.metric('connections') == 2)
    assert idling.metric('requests_total{operation="getOpenApi"') < count
    kept.sendall(b'GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n')
    unfinished.sendall(b'Host: localhost\r\n\r\n')
    assert [read_response(each).status for each in (kept, unfinished)] == [200, 200]


def test_rates(test):
    options = ('--rate', '3/h', '--auth-failure-rate', '2/h')
    gateway = open_shop(test, *options)
    other = token_of(test, 'other', 'read', 'shop')

    def check_limited(response, interval_s):
        assert check_problem(response, 429, 'BUSY')['outcome'] == 'none'
        assert interval_s - 300 < int(response.headers['Retry-After']) <= interval_s
        assert 'WWW-Authenticate' not in response.headers

    # A login, its session and the token count as one credential.
    cookie = gateway.post('/v1/login', {'token': gateway.token}).headers['Set-Cookie'].split(';')[0]
    assert gateway.get('/v1/whoami', token=None, headers={'Cookie': cookie}).status == 200
    assert gateway.get('/v1/whoami').status == 200
    check_limited(start(gateway, 'echo').response(), 1200)
    check_limited(gateway.get('/v1/whoami', token=None, headers={'Cookie': cookie}), 1200)
    assert gateway.get(f'{SHOP}/workflow-count', token=other).json['count'] == 0
    assert Gateway(test, *options).start().get('/v1/whoami').status == 200

    # A request without a token guesses nothing. Without --proxies, a client cannot pick an address.
    assert [gateway.get('/v1/whoami', token=None).status for _ in range(3)] == [401] * 3
    assert gateway.get('/v1/whoami', token='malformed').status == 401
    assert gateway.post('/v1/login', {'token': f'{1:042}A'}).status == 401
    for token in ('malformed', f'{1:042}A', f'{2:042}A'):
        check_limited(gateway.get('/v1/whoami', token=token,
                                  headers={'X-Forwarded-For': '192.0.2.1'}), 1800)
    check_limited(gateway.post('/v1/login', {'token': f'{3:042}A'}), 1800)
    assert gateway.metric('authentication_failures_total') == 6
    assert gateway.get('/v1/whoami', token=other).status == 200
    assert [gateway.get(path).status for path in ('/livez', '/readyz', '/')] == [200] * 3


def test_the_limit_of_open_files(test):
    test.cluster(1).form()

    def start_with(connections):
        words = test.words('gateway', '--listen', test.unused_address(), '--max-connections',
                           connections)
        gateway = test.spawn(f'gateway-{connections}', [
            'sh', '-ec', 'ulimit -Sn 200; ulimit -Hn 1000; exec "$@"', 'sh', *words])
        wait_until('the gateway', lambda: 'listening' in gateway.log())
        with open(f'/proc/{gateway.pid}/limits') as limits:
            assert re.search(r'Max open files +1000 +1000 ', limits.read())
        return gateway.log()
    [allowed] = re.findall(r'level=warn .*1000 open files allows only (\d+)', start_with('1000'))
    assert 200 < int(allowed) < 1000
    assert 'level=warn' not in start_with(allowed)
