"""Shared set-up and checks of the tests of the gateway program itself."""
import http.client
import json
import time

from cluster import DEADLINE_S
from gateway import Gateway, Response, use_gateway

SHOP = '/v1/namespaces/shop'
DEFINITIONS = {
    'echo': '[ {a: {set: {echo: "${ . }"}}} ]',
    'fail': '[ {a: {raise: {error: {type: "https://example.com/no", status: 402, title: No}}}} ]',
    'await': '[ {a: {listen: {to: {one: {with: {type: go}, correlate: {}}}}}}, '
             '{b: {set: {done: true}}} ]',
}


def open_shop(test, *options, **named):
    """Returns a gateway to one node with the definitions above. Options make it the case's own."""
    test.use_node(worker_lease='10m')
    files = [test.write(f'shop-{name}.yaml', (
        f'document: {{dsl: 1.0.3, namespace: {test.shop}, name: {name}, version: 1.0.0, ' \
        f'metadata: {{pawl: {{defaults: standard}}}}}}\n'
        f'do: {tasks}\n')) for name, tasks in DEFINITIONS.items()]
    test.pawl_ok('def', 'deploy', *files)

    return Gateway(test, *options, **named).start() if options or named else use_gateway(test)


def start(gateway, definition, workflow_id=None, *, wait=None, key=None, **members):
    """Sends a start, and returns the pending request."""
    headers = {'Prefer': wait and f'wait={wait}', 'Idempotency-Key': key}
    token = {'token': members.pop('token')} if 'token' in members else {}
    body = {'definition': definition, **({'workflowId': workflow_id} if workflow_id else {})}
    return gateway.send('POST', f'{gateway.shop}/workflows', {**body, **members}, **token,
                        headers={name: value for name, value in headers.items() if value})


def check_problem(response, status, code, detail=''):
    __tracebackhide__ = True
    assert response.status == status, response
    assert response.headers['Content-Type'] == 'application/problem+json', response
    problem = response.json
    assert (problem['status'], problem['code']) == (status, code), response
    assert detail in problem['detail'], response
    assert problem['retryable'] == ('Retry-After' in response.headers), response
    return problem


def send(gateway, *lines, body=b''):
    connection = gateway.socket()
    connection.sendall('\r\n'.join([*lines, '', '']).encode() + body)
    return connection


def read_response(connection, method='GET'):
    received = http.client.HTTPResponse(connection, method=method)
    received.begin()
    return Response(received)


def is_closed(connection):
    """Waits until the gateway closes the connection, or sends more."""
    try:
        return connection.recv(1) == b''
    except ConnectionResetError:
        return True


class EventStream:
    def __init__(self, gateway, path, last_id=None, **named):
        headers = {'Accept': 'text/event-stream', **({'Last-Event-ID': last_id} if last_id else {})}
        self.pending = gateway.send('GET', path, headers=headers, **named)
        self.received = self.pending.connection.getresponse()
        assert self.received.status == 200, self.received.read()
        assert self.received.headers['Content-Type'] == 'text/event-stream'

    def next(self):
        """Returns the fields of the next event, or None at the end of the stream."""
        fields, deadline = {}, time.monotonic() + DEADLINE_S
        for line in self.received:
            assert time.monotonic() < deadline, 'the stream has only kept itself alive'
            name, _, value = line.decode().rstrip('\n').partition(': ')
            if line == b'\n' and 'data' in fields:
                return {'event': 'message', **fields, 'data': json.loads(fields['data'])}
            fields[name] = value
        return None

    def next_message(self):
        while (event := self.next())['event'] != 'message':
            pass
        return event

    def close(self):
        self.received.close()
        self.pending.hang_up()
