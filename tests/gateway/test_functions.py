"""Functions through the gateway, as docs/reference/functions.md states the protocol."""

import concurrent.futures
import json
import uuid
from typing import Any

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
        members |= {} if step['input']['turn'] else {'rules': 2}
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

    turns = carts.post('turns', **held(carts.take()), rules=2)
    assert turns['turns'][1]['events'][0]['value'] == event['data']
    assert carts.request('GET', 'workflows/b/history').status == 200
    assert carts.request('POST', 'workflows/b/terminate', json={}).status == 200


def check_a_turn_that_cannot_be_stored_is_an_incident(carts):
    carts.start('c')
    attributes = {'command': 'attributes', 'values': {'note': 'x' * 2**20}}
    assert carts.turn(carts.take(), START, attributes) == 'stale'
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


def check_a_fresh_read_waits_for_the_turn(carts: Carts, pool: concurrent.futures.Executor) -> None:
    body = {'definition': 'cart', 'event': {'type': 'add'}, 'baggage': 'tenant=acme'}
    carts.request('POST', 'workflows/f/signal-with-start', json=body)
    late = carts.request('GET', 'workflows/f/state', headers={'Prefer': 'wait=1'})
    assert (late.status, late.json['fresh'], late.json['reason']) == (202, False, 'no-worker')

    # Its wait outlasts the test, so only the turn can end it.
    read = pool.submit(carts.request, 'GET', 'workflows/f/state', headers={'Prefer': 'wait=300'})
    carts.gateway.wait_parked(1)
    assert carts.turn(carts.take(), START, signals=['add'], state=0) == 'accepted'
    step = carts.take()
    assert step['baggage'] == carts.request('GET', 'workflows/f').json['baggage'] == 'tenant=acme'
    signal = {'input': 'signal', 'signal': step['input']['inputs'][0]['signal']}
    assert carts.turn(step, signal, state=1) == 'accepted'
    assert read.result(30).json == {'run': step['run'], 'fresh': True, 'state': 1}


def check_a_rejection_has_data(carts: Carts, pool: concurrent.futures.Executor) -> None:
    fitting = {'items': ['x' * 16000, nested(30)]}
    for data, values in (fitting, {'data': fitting}), ('x' * 17000, {'dataOmitted': True}):
        update = pool.submit(carts.request, 'POST', 'workflows/f/signals?reply=true',
                             json={'type': 'add'}, headers=WAIT)
        carts.answer(command='reject', message='sold out', data=data)
        assert update.result().json['values'] == values
        assert 'sold out' in update.result().json['detail']


def check_unusable_data_does_not_lose_the_error(carts: Carts) -> None:
    carts.request('POST', 'workflows', json={'definition': 'cart', 'workflowId': 'g'},
                  headers={'baggage': 'unasked=1'})
    usable = {'data': 'a\0b', 'callback': 'pcb_' + '0' * 96}
    masked = usable | {'callback': 'pcb_' + '0' * 64 + '*' * 32}
    for data in usable, 'x' * 17000, nested(40), nested(300), '\ud800', float('nan'):
        step = carts.take()
        assert 'baggage' not in step
        error = {'detail': 'no: {', 'data': data, 'message': 'no', 'retryable': False}
        carts.post('reports', reports=[{**held(step), 'outcome': 'failed', 'error': error}])

        events = carts.request('GET', 'workflows/g/history').json['events']
        stored = [event['value'] for event in events if event['event'] == 'step-failed'][-1]
        assert (stored['message'], stored.get('data'), stored.get('dataOmitted')) == (
            ('no', masked, None) if data is usable else ('no', None, True))
        carts.request('POST', 'workflows/g/retry', json={})
    assert carts.turn(carts.take(), START, {'command': 'return'}) == 'accepted'


def check_changed_arguments_can_be_accepted(test: Any, carts: Carts) -> None:
    def differ(digest: str) -> None:
        error = {'retryable': False, 'data': {'changedArguments': [{'digest': digest}]}}
        carts.post('reports', reports=[{**held(carts.take()), 'outcome': 'failed', 'error': error}])

    carts.start('h')
    differ('a' * 16)
    why = test.pawl_ok('wf', 'why', 'h', namespace='shop').out
    offer = next(line for line in why.splitlines() if '--accept-arguments' in line)
    assert '--incident 1' in offer
    test.pawl_ok(*offer.partition('pawl ')[2].split())

    differ('b' * 16)
    test.pawl_ok('batch', 'retry', '--query', '@workflowId = h', '--accept-arguments', '--yes',
                 '--wait', namespace='shop')
    differ('c' * 16)
    assert carts.request('POST', 'workflows/h/retry', json={'acceptArguments': True}).status == 200

    step = carts.take()
    assert carts.post('turns', **held(step), rules=2)['accepted'] == [
        'a' * 16, 'b' * 16, 'c' * 16]
    assert carts.turn(step, START, {'command': 'return'}) == 'accepted'


def test_functions(test):
    carts = Carts(test)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        check_a_fresh_read_waits_for_the_turn(carts, pool)
        check_a_rejection_has_data(carts, pool)
        check_unusable_data_does_not_lose_the_error(carts)
        check_changed_arguments_can_be_accepted(test, carts)
        check_clients_follow_a_continuation(carts, pool)
        check_the_deepest_signal_can_be_refused(carts, pool)
    check_a_turn_that_cannot_be_stored_is_an_incident(carts)
    check_the_command_line_hides_turn_steps(test, carts)
    check_the_note_on_a_signal_names_the_function(test, carts)


def test_why_explains_a_function_that_waits_for_nothing(test):
    carts = Carts(test)
    carts.start('idle')
    assert carts.turn(carts.take(), START) == 'accepted'

    assert test.pawl_ok('wf', 'why', 'idle', '-n', 'shop').out.startswith(
        'idle waits for no step, timer or message, so only a cancel can resume it;')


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
