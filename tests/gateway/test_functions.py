"""Functions through the gateway, as docs/reference/functions.md states the protocol."""

import concurrent.futures
import json
import uuid

from cluster import wait_until
from gateway import Gateway

SHOP = '/v1/namespaces/shop'
DEFINITION = {'document': {'dsl': '1.0.3', 'namespace': 'shop', 'name': 'cart', 'version': '1.0.0',
                           'metadata': {'pawl': {'defaults': 'safe'}}},
              'do': [{'function': {'call': 'pawl.code'}}]}
START = {'input': 'start'}
WAIT = {'Prefer': 'wait=30'}


def held(step):
    return {key: step[key] for key in ('fence', 'run', 'step')}


class Carts:
    def __init__(self, test):
        test.cluster(1, worker_lease='10m').form()
        self.gateway = Gateway(test).start()
        self.worker, self.sequence = uuid.uuid4(), 0
        test.pawl_ok('def', 'deploy', '-', stdin=json.dumps(DEFINITION))

    def request(self, method, path, **named):
        return self.gateway.request(method, f'{SHOP}/{path}', **named)

    def start(self, name):
        body = {'definition': 'cart', 'workflowId': name}
        return self.request('POST', 'workflows', json=body).json['run']

    def take(self):
        """Lists more types than a worker of libpawl can."""
        types = ['cart:1.0.0', *(f'other:{n}' for n in range(200))]

        def poll():
            self.sequence += 1
            return self.post('poll', sequence=self.sequence, types=types, slots=1)['steps']

        return wait_until('a step', poll)[0]

    def post(self, action, **body):
        response = self.request('POST', f'workers/{self.worker}/{action}', json=body)
        assert response.status == 200, response.json
        return response.json

    def turn(self, step, *events, **members):
        turn = {'number': step['input']['turn'] + 1, 'previous': step['input']['fence'],
                'events': events, **members}
        report = {**held(step), 'outcome': 'completed', 'turn': turn}
        return self.post('reports', reports=[report])['results'][0]['turn']

    def answer(self, *following, **command):
        step = self.take()
        signal = {'signal': step['input']['inputs'][0]['signal']}
        assert self.turn(step, {'input': 'signal', **signal}, {**command, **signal},
                         *following) == 'accepted'


def nested(depth):
    return [nested(depth - 1)] if depth else 0


def check_clients_follow_a_continuation(carts, pool):
    body = {'definition': 'cart', 'event': {'type': 'add'}}
    reply = pool.submit(carts.request, 'POST', 'workflows/a/signal-with-start?reply=true',
                        json=body, headers=WAIT)
    first = carts.take()
    result = pool.submit(carts.request, 'GET', f'runs/{first["run"]}/result', headers=WAIT)

    assert carts.turn(first, START, {'command': 'continue'}) == 'accepted'
    assert carts.turn(carts.take(), START, signals=['add']) == 'accepted'
    carts.answer({'command': 'return', 'value': 9}, command='reply', value=3)
    assert (reply.result().json['reply'], reply.result().json['started']) == (3, True)
    assert result.result().json['output'] == 9


def check_the_deepest_signal_can_be_refused(carts, pool):
    carts.start('b')
    assert carts.turn(carts.take(), START, signals=['add']) == 'accepted'
    path = 'workflows/b/signals'
    for depth in range(64, 0, -1):
        event = {'type': 'add', 'data': nested(depth)}
        if carts.request('POST', path, json=event).status == 200:
            break
    carts.answer(command='reject', message='too deep')

    update = pool.submit(carts.request, 'POST', f'{path}?reply=true', json={'type': 'add'},
                         headers=WAIT)
    carts.answer({'command': 'step', 'id': 1}, command='reject', message='no amount')
    refusal = update.result()
    assert (refusal.status, refusal.json['reason']) == (409, 'signal-rejected')
    assert 'no amount' in refusal.json['detail']

    turns = carts.post('turns', **held(carts.take()))
    assert turns['turns'][1]['events'][0]['value'] == event['data']
    assert carts.request('GET', 'workflows/b/history').status == 200
    assert carts.request('POST', 'workflows/b/terminate', json={}).status == 200


def check_a_turn_that_cannot_be_stored_is_an_incident(carts):
    carts.start('c')
    assert carts.turn(carts.take(), START, {'command': 'return', 'value': 'x' * 2**20}) == 'stale'
    assert '1 MiB' in carts.request('GET', 'workflows/c').json['incidents'][0]['detail']


def check_the_command_line_hides_turn_steps(test, carts):
    carts.start('d')
    step = {'command': 'step', 'id': 1, 'name': 'ship', 'type': 'ship', 'source': 'cart.py:7'}
    assert carts.turn(carts.take(), START, step, state={'items': 2}) == 'accepted'

    history, shown, why = (test.pawl_ok('wf', command, 'd', namespace='shop').out
                           for command in ('history', 'show', 'why'))
    assert 'start; step 1 ship (cart.py:7)' in history
    assert 'function/turn' not in history + shown
    assert 'items' in shown
    assert "cart.py:7: no worker serves 'ship'" in why


def check_the_note_on_a_signal_names_the_function(test, carts):
    carts.start('e')
    assert carts.turn(carts.take(), START, signals=['add']) == 'accepted'

    misspelt, awaited = (test.pawl_ok('wf', 'signal', 'e', name, namespace='shop').err
                         for name in ('ad', 'add'))
    assert 'check its type' in misspelt
    assert '"add" is buffered until the function takes it' in awaited


def test_functions(test):
    carts = Carts(test)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        check_clients_follow_a_continuation(carts, pool)
        check_the_deepest_signal_can_be_refused(carts, pool)
    check_a_turn_that_cannot_be_stored_is_an_incident(carts)
    check_the_command_line_hides_turn_steps(test, carts)
    check_the_note_on_a_signal_names_the_function(test, carts)


def test_simulate(test):
    requests = [{'request': 'deploy', 'definition': DEFINITION},
                {'request': 'start', 'definition': 'cart', 'workflowId': 'a'},
                {'request': 'dance'},
                {'request': 'advance'},
                {'request': 'control', 'workflowId': 'a', 'action': 'cancel'},
                {'request': 'result', 'workflowId': 'a'}]
    lines = ''.join(json.dumps(request) + '\n' for request in requests)
    out = test.pawl_ok('def', 'simulate', stdin=lines).out
    _, started, invalid, advanced, cancelled, result = map(json.loads, out.splitlines())

    assert started['steps'][0]['input']['inputs'][0]['at'] == started['now'] == 1767225600000
    assert invalid['error']['code'] == 'INVALID'
    assert advanced['answer'] == {'idle': True}
    assert cancelled['revoked'] == [started['steps'][0]['fence']]
    assert result['answer']['status'] == 'cancelled'
