"""Functions with more operations than the engine has lanes, on a real node."""

import pytest
from cluster import wait_until
from gateway import Gateway

SHOP = '/v1/namespaces/shop'
WORKER = 'workers/5d1f1b52-7c0e-4f0b-9a55-0d6d1d0c8e11'
WIDTH = 1100
FAR = 4_000_000_000_000
CHILD = {'command': 'child', 'workflow': 'idle', 'arguments': 'x' * 100}
OPERATIONS = {
    'children': lambda n: CHILD,
    'listens': lambda n: {'command': 'listen', 'type': 'paid', 'correlate': {'subject': f's{n}'}},
    'sleeps': lambda n: {'command': 'sleep', 'until': FAR - n},
}


class Function:
    """Takes the turns of the workflow `wide`."""

    def __init__(self, test):
        test.cluster(1, worker_lease='10m').form()
        self.gateway, self.sequence = Gateway(test).start(), 0
        for name, task in (('wide', 'call: pawl.code'), ('idle', 'wait: P7D')):
            test.pawl_ok('def', 'deploy', '-', stdin=f'''
                document: {{dsl: 1.0.3, namespace: shop, name: {name}, version: 1.0.0,
                           metadata: {{pawl: {{defaults: safe}}}}}}
                do: [function: {{{task}}}]''')
        self.post('workflows', definition='wide', workflowId='wide')
        self.turn(self.take(), [{'input': 'start'}], rules=2, more=True)

    def post(self, path, **body):
        response = self.gateway.request('POST', f'{SHOP}/{path}', json=body)
        assert response.status < 300, response.json
        return response.json

    def get(self, path):
        return self.gateway.request('GET', f'{SHOP}/workflows/{path}')

    def take(self):
        def poll():
            self.sequence += 1
            return self.post(f'{WORKER}/poll', sequence=self.sequence, types=['wide:1.0.0'],
                             slots=1)['steps']

        return wait_until('a turn step', poll)[0]

    def turn(self, step, events, **members):
        turn = {'number': step['input']['turn'] + 1, 'previous': step['input']['fence'],
                'events': events, **members}
        report = {**held(step), 'outcome': 'completed', 'turn': turn}
        (result,) = self.post(f'{WORKER}/reports', reports=[report])['results']
        assert result.get('turn') == 'accepted', result

    def send(self, events, more):
        for at in range(0, len(events), 512):
            self.turn(self.take(), events[at:at + 512], more=more or at + 512 < len(events))


def held(step):
    return {key: step[key] for key in ('fence', 'run', 'step')}


def test_an_older_worker_gets_no_turns(test):
    function = Function(test)
    first = function.take()
    rejection = function.gateway.request('POST', f'{SHOP}/{WORKER}/turns', json=held(first))
    assert (first['rules'], rejection.json['code']) == (2, 'STALE')

    second = function.take()
    assert second['fence'] != first['fence']
    assert function.post(f'{WORKER}/turns', **held(second), rules=2)['turns'][0]['rules'] == 2


@pytest.mark.slow
@pytest.mark.parametrize(('kind', 'ending'), [
    ('children', 'completed'), ('children', 'cancelled'), ('listens', 'terminated'),
    ('sleeps', 'cancelled')])
def test_a_wide_run_can_end(test, kind, ending):
    function, ids = Function(test), range(1, WIDTH + 1)
    commands = [{**OPERATIONS[kind](n), 'id': n} for n in ids]
    if kind == 'children':
        commands[999]['workflowId'] = 'thousandth'
    function.send(commands, more=ending == 'completed')

    if kind == 'children':
        wait_until('the thousandth child', lambda: function.get('thousandth').status == 200)
    if kind == 'listens':
        function.post('events', type='paid', subject='s1000')
        assert function.take()['input']['inputs'][0]['id'] == 1000
    assert function.get('wide/why').status == 200

    cancels = [{'command': 'cancel', 'id': n} for n in ids]
    if ending == 'completed':
        is_work = commands[0]['command'] in ('step', 'child')
        function.send([*cancels * is_work, {'command': 'return'}], more=False)
    elif ending == 'terminated':
        function.post('workflows/wide/terminate')
    else:
        function.post('workflows/wide/cancel')
        function.send([{'input': 'cancel'}, *cancels, {'command': 'return'}], more=False)
    wait_until(ending, lambda: function.get('wide').json['status'] == ending)
