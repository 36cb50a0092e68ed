"""P20 at the gateway: one caller fills each resource of docs/reference/shares.md, and others and
the health checks are still served."""
import base64
import json
import pathlib
import random
import select
import socket

import pytest

from cluster import DEADLINE_S, SHIPPED, wait_until
from gateway import Gateway, token_of
from serving import SHOP, EventStream, check_problem, is_closed, open_shop, read_response, start

KIB, MIB = 1 << 10, 1 << 20
STREAM = 'Accept: text/event-stream'
HISTORY = f'GET {SHOP}/workflows/large/history'


def send(gateway, target, *headers, token=None, body=b'', is_slow=True):
    """Sends a request over a connection that, if slow, holds little of an unread response."""
    connection = socket.socket()
    gateway.test.defer(connection.close)
    if is_slow:
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 * KIB)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400)
    connection.settimeout(DEADLINE_S)
    connection.connect(('127.0.0.1', gateway.port))
    lines = [f'{target} HTTP/1.1', 'Host: localhost', 'Content-Type: application/json',
             f'Authorization: Bearer {token or gateway.token}', *headers, '', '']
    connection.sendall('\r\n'.join(lines).encode() + body)
    return connection


def status_of(connection):
    """Leaves the response unread."""
    return int(connection.recv(12, socket.MSG_PEEK | socket.MSG_WAITALL)[9:])


def used(gateway, resource):
    return gateway.metric(f'share_used{{resource="{resource}"')


def rejections(gateway, resource):
    return gateway.metric(f'share_rejections_total{{resource="{resource}"')


def release(gateway, resource, connections):
    for connection in connections:
        connection.close()
    wait_until(f'{resource} to be released', lambda: used(gateway, resource) == 0)


def check_rejected(response, detail, status=429):
    assert check_problem(response, status, 'BUSY', detail)['outcome'] == 'none'
    assert response.headers['Retry-After'] == '1'


def check_health(gateway):
    for path in ('/livez', '/readyz', '/metrics'):
        assert gateway.get(path, token=None).status == 200


def made_up(number):
    return f'{number:042}A'


def respelled(token):
    """Returns another token of the same key, because X25519 ignores the lowest bits."""
    key = bytearray(base64.urlsafe_b64decode(token + '='))
    key[0] ^= 1
    return base64.urlsafe_b64encode(key).decode().rstrip('=')


def test_connections(test):
    gateway = open_shop(test, '--max-connections', '18', '--read-timeout', '1h')
    other = token_of(test, 'other', 'read', 'shop')
    assert 'share_rejections_total{resource="connections"} 0\n' in gateway.get('/metrics').text
    assert start(gateway, 'await', 'open').response().status == 201
    release(gateway, 'connections', [])

    # Streams, waiting requests and idle connections count alike.
    held = [send(gateway, f'GET {SHOP}/events?after=now', STREAM) for _ in range(6)]
    held += [send(gateway, f'GET {SHOP}/workflows/open/result', 'Prefer: wait=300')
             for _ in range(5)]
    held += [send(gateway, 'GET /v1/whoami') for _ in range(5)]
    wait_until('the connections', lambda: used(gateway, 'connections') == 16)
    for token in (gateway.token, respelled(gateway.token)):
        surplus = send(gateway, 'GET /v1/whoami', token=token)
        check_rejected(read_response(surplus), 'connection limit')
        assert is_closed(surplus)
    check_rejected(start(gateway, 'echo', input='x' * 20 * KIB).response(), 'connection limit')
    assert rejections(gateway, 'connections') == 3
    assert read_response(held[-1]).status == 200
    held[-1].sendall(f'GET /v1/whoami HTTP/1.1\r\nHost: localhost\r\n'
                     f'Authorization: Bearer {gateway.token}\r\n\r\n'.encode())
    assert read_response(held[-1]).status == 200
    check_health(gateway)

    # Connections without a valid token displace only each other.
    unfinished = send(gateway, 'POST /v1/login', 'Content-Length: 9', 'Expect: 100-continue')
    assert unfinished.recv(100).startswith(b'HTTP/1.1 100')
    anonymous = [gateway.socket() for _ in range(150)]
    anonymous += [send(gateway, f'POST {SHOP}/workflows', 'Content-Length: 9', token=made_up(i))
                  for i in range(150)]
    check_rejected(read_response(unfinished), 'unauthenticated')
    assert all(is_closed(connection) for connection in anonymous[:150])
    check_health(gateway)
    assert gateway.get('/v1/whoami', token=other).status == 200
    wait_until('the bound', lambda: gateway.metric('connections') <= 18 + 128)
    assert gateway.post(f'{SHOP}/workflows', {}, token=other).status == 400
    test.pawl_ok('wf', 'signal', 'open', 'go', namespace='shop')
    assert {read_response(connection).status for connection in held[6:11]} == {200}
    release(gateway, 'connections', held + anonymous)
    assert gateway.get('/v1/whoami').status == 200
    assert gateway.stop() == 0


def test_bodies(test):
    gateway = open_shop(test, '--read-timeout', '1h')
    body = json.dumps({'definition': 'echo', 'input': 'x' * 500 * KIB}).encode()

    def upload(token=None):
        return send(gateway, f'POST {SHOP}/workflows', f'Content-Length: {8 * MIB}', token=token,
                    body=b' ' * 17 * KIB)

    def check_new_token(name, framed):
        token = token_of(test, name, 'start', 'shop')
        response = gateway.post(f'{SHOP}/workflows', body=framed, token=token,
                                headers={'Content-Type': 'application/json'})
        assert response.status == 201, response

    # A start that waits holds no body.
    waiting = [start(gateway, 'await', wait=300, input='x' * 100 * KIB) for _ in range(3)]
    wait_until('the starts', lambda: gateway.get(f'{SHOP}/workflow-count').json['count'] == 3)
    release(gateway, 'body_bytes', [])
    for pending in waiting:
        pending.hang_up()

    held = [upload(made_up(i)) for i in range(8)]
    wait_until('the anonymous share', lambda: used(gateway, 'body_bytes') == 64 * MIB)
    check_rejected(read_response(upload(made_up(9))), 'large requests')
    check_new_token('first', body)
    release(gateway, 'body_bytes', held)

    held = [upload() for _ in range(56)]
    wait_until('the share', lambda: used(gateway, 'body_bytes') == 448 * MIB)
    check_rejected(read_response(upload()), 'large requests')
    assert rejections(gateway, 'body_bytes') == 2
    assert start(gateway, 'echo').response().status == 201
    check_new_token('second', iter([body[:10], body[10:20 * KIB], body[20 * KIB:]]))
    check_health(gateway)
    release(gateway, 'body_bytes', held)
    assert gateway.stop() == 0


def open_with_a_large_history(test):
    gateway = open_shop(test, '--timeout', '5m')
    assert start(gateway, 'echo', 'large', input='x' * 1_000_000).response().status == 201
    return gateway


def fill_responses(gateway, target):
    readers = [send(gateway, target)]
    while status_of(readers[-1]) == 200:
        assert len(readers) < 200
        readers.append(send(gateway, target))
    check_rejected(read_response(readers.pop()), 'unread responses')
    return readers


def test_responses(test):
    gateway = open_with_a_large_history(test)
    other = token_of(test, 'other', 'read', 'shop')
    readers = fill_responses(gateway, HISTORY)
    readers += fill_responses(gateway, f'GET {SHOP}/workflows/large/result')
    assert 112 * MIB < used(gateway, 'response_bytes') < 114 * MIB
    assert len(gateway.get(HISTORY.split()[1], token=other).body) > 2_000_000
    assert gateway.get('/v1/whoami').status == 200

    # The run exists although its result does not fit.
    discarded = start(gateway, 'echo', 'second', wait=60, key='k', input='y' * 1_000_000).response()
    problem = check_problem(discarded, 503, 'UNKNOWN_OUTCOME', 'same Idempotency-Key')
    assert problem['outcome'] == 'accepted'
    assert rejections(gateway, 'response_bytes') == 3

    # Streams wait for room, and then continue.
    noise = random.Random(1).randbytes(450 * KIB).hex()  # because a backup is compressed
    assert start(gateway, 'echo', input=noise).response().status == 201
    for size in (500, 250):
        assert start(gateway, 'echo', f'w{size}', input='x' * size * KIB).response().status == 201
        readers += fill_responses(gateway, f'GET {SHOP}/workflows/w{size}/result')
    for i in range(300):
        assert start(gateway, 'echo', f'{i:0100}').response().status == 201
    before = rejections(gateway, 'response_bytes')
    stream = EventStream(gateway, f'{SHOP}/events')
    wait_until('the stream to wait', lambda: rejections(gateway, 'response_bytes') > before)
    before = rejections(gateway, 'response_bytes')
    backup = send(gateway, 'GET /v1/backup', is_slow=False)
    wait_until('the backup to wait', lambda: rejections(gateway, 'response_bytes') > before)
    for reader in readers[:3]:
        reader.close()
    pathlib.Path(test.path('backup')).write_bytes(read_response(backup).body)
    test.pawl_ok('backup', 'verify', test.path('backup'))
    unhindered = EventStream(gateway, f'{SHOP}/events', token=other)
    assert all(stream.next_message() == unhindered.next_message() for _ in range(900))
    release(gateway, 'response_bytes', [stream, unhindered, *readers])

    # Public documents have one share, which gives way to the metrics.
    readers = fill_responses(gateway, 'GET /v1/openapi.json')
    assert 15 * MIB < used(gateway, 'response_bytes') <= 16 * MIB
    check_health(gateway)
    assert gateway.get(HISTORY.split()[1]).status == 200
    release(gateway, 'response_bytes', readers)
    assert gateway.stop() == 0


@pytest.mark.unsanitized
@pytest.mark.parametrize('credential_count', [1, 100])
@pytest.mark.slow
def test_300_slow_readers_take_less_than_200_mib(test, credential_count):
    gateway = open_with_a_large_history(test)
    test.pawl_ok('def', 'deploy', '-', stdin=(
        'document: {dsl: 1.0.3, namespace: shop, name: late, version: 1.0.0}\n'
        'do: [a: {listen: {to: {one: {with: {type: go}, correlate: {}}}}}, '
        'b: {set: "${ $workflow.input }"}]'))
    tokens = [token_of(test, f'c{i}', 'read,start', 'shop') for i in range(credential_count)]
    for token in tokens:
        assert gateway.get('/v1/whoami', token=token).status == 200

    def send_many(count, target, *headers, body=b''):
        return [send(gateway, target, *headers, f'Content-Length: {len(body)}', body=body,
                     token=tokens[i % credential_count]) for i in range(count)]

    def check_peak(readers, discarded):
        statuses = [status_of(reader) for reader in readers]
        assert {200} < set(statuses) <= {200, *discarded}
        status = pathlib.Path(f'/proc/{gateway.pid}/status').read_text()
        peak_kib = int(status.partition('VmHWM:')[2].split()[0])
        test.note(f'{statuses.count(200)} responses, {peak_kib // KIB} MiB')
        assert peak_kib < 200 * KIB
        release(gateway, 'response_bytes', readers)

    check_peak(send_many(300, HISTORY), {429})
    if credential_count == 1:
        return

    # One signal answers all of these simultaneously, each with 2 MB of JSON.
    assert start(gateway, 'late', 'late', input='"' * 1_000_000).response().status == 201
    body = b'{"definition": "late", "workflowId": "late", "onConflict": "use-existing"}'
    waiting = send_many(150, f'POST {SHOP}/workflows', 'Prefer: wait=300', body=body)
    waiting += send_many(150, f'GET {SHOP}/workflows/late/result', 'Prefer: wait=300')
    wait_until('the waits', lambda: test.nodes[0].status()['resultsWaiting'] == 300)
    test.pawl_ok('wf', 'signal', 'late', 'go', namespace='shop')
    check_peak(waiting, {429, 503})


def open_with_stalled_statistics(test, timeout):
    reader = socket.create_server(('127.0.0.1', 0))  # never answers
    test.defer(reader.close)
    open_shop(test).stop()
    gateway = Gateway(test, '--stats', f'127.0.0.1:{reader.getsockname()[1]}', '--stats-key',
                      test.write('key', 'k' * 43), '--timeout', timeout).start()
    return gateway, reader


def test_waiting_and_stalled_reads_do_not_delay_other_credentials(test):
    gateway, reader = open_with_stalled_statistics(test, '5m')
    assert start(gateway, 'await', 'open', input='x' * 200 * KIB).response().status == 201
    tokens = [token_of(test, f'c{i}', 'read', 'shop') for i in range(10)]
    held = [send(gateway, f'GET {SHOP}/statistics', token=token) for token in tokens]
    held += [send(gateway, f'GET {SHOP}/workflows/open/result', 'Prefer: wait=300', token=token)
             for token in tokens]
    history = f'{SHOP}/workflows/open/history'
    for token in tokens:
        send(gateway, f'GET {history}', token=token).close()
        held.append(send(gateway, f'GET {history}', token=token))
    wait_until('the queries', lambda: used(gateway, 'statistics_queries') == 10)
    assert len(gateway.get(history).body) > 200 * KIB
    reader.close()
    release(gateway, 'statistics_queries', held)
    assert gateway.stop() == 0


def answered(connections):
    return select.select(connections, [], [], 0)[0]


def test_authoring_requests_and_statistics_queries(test):
    gateway, reader = open_with_stalled_statistics(test, '5m')
    other = token_of(test, 'other', 'read', 'shop')

    query = f'GET {SHOP}/statistics'
    queries = [send(gateway, query) for _ in range(32)]
    wait_until('the queries', lambda: used(gateway, 'statistics_queries') == 32)
    check_rejected(read_response(send(gateway, query)), 'statistics queries', 503)
    queries.append(send(gateway, query, token=other))
    wait_until('the other query', lambda: used(gateway, 'statistics_queries') == 33)
    reader.close()
    release(gateway, 'statistics_queries', queries)

    source = ('document: {dsl: 1.0.3, namespace: shop, name: endless, version: 1.0.0, '
              'metadata: {pawl: {defaults: standard}}}\n'
              "do: [a: {set: '${ [range(50000)] | length }', then: a}]")

    def author(route, token=None):
        body = json.dumps({'source': source}).encode()
        return send(gateway, f'POST /v1/authoring/{route}', f'Content-Length: {len(body)}',
                    token=token, body=body)
    jobs = [author('test') for _ in range(69)]
    rejected = wait_until('a rejection', lambda: answered(jobs))[0]
    check_rejected(read_response(rejected), 'authoring requests', 503)
    jobs.remove(rejected)
    posted = {'body': source, 'headers': {'Content-Type': 'application/yaml'}}
    assert gateway.post(f'{SHOP}/definitions?pedantic=true', **posted).status == 503
    unlinted = gateway.post(f'{SHOP}/definitions', **posted)
    assert (unlinted.status, unlinted.json['findings'][0]['reason']) == (201, 'not-linted')
    lint = author('lint', other)
    wait_until('the other request', lambda: used(gateway, 'authoring_requests') == 69)
    for job in jobs[:8]:
        job.close()
    assert read_response(lint).status == 200
    assert len(answered(jobs[8:])) < 30, 'it does not wait behind the whole queue'
    release(gateway, 'authoring_requests', jobs)
    assert gateway.stop() == 0


@pytest.mark.integration
def test_large_responses_arrive_after_the_leader_hangs_within_others(test):
    cluster = test.cluster(3, **SHIPPED).form()
    test.pawl_ok('def', 'deploy', '-', stdin=(
        'document: {dsl: 1.0.3, namespace: shop, name: late, version: 1.0.0}\n'
        'do: [a: {listen: {to: {one: {with: {type: go}, correlate: {}}}}}, '
        'b: {set: "${ $workflow.input }"}]'))
    tokens = [token_of(test, f'c{i}', 'read', 'shop') for i in range(16)]
    gateway = Gateway(test, '--timeout', '5m').start()
    assert start(gateway, 'late', 'late', input='x' * 1_000_000).response().status == 201
    waiting = [gateway.send('GET', f'{SHOP}/workflows/late/result', token=token,
                            headers={'Prefer': 'wait=300'}) for token in tokens * 6]
    wait_until('the waits', lambda: cluster.leader().status()['resultsWaiting'] == len(waiting))

    # Each credential's responses exceed what its socket buffers, so the last one is incomplete.
    leader = cluster.leader()
    gateway.pause()
    test.pawl_ok('wf', 'signal', 'late', 'go', namespace='shop')
    wait_until('the results', lambda: leader.status()['resultsWaiting'] < len(waiting))
    leader.pause()
    test.defer(leader.resume)
    cluster.leader([node for node in cluster.nodes if node is not leader])
    gateway.resume()
    assert {pending.response().status for pending in waiting} - {429} == {200}
