"""Following one workflow: chunks of libpawl and of HTTP workers, resumption, and tokens."""
import json
import os
import socket
import uuid

import pytest

from cluster import wait_until
from gateway import Gateway, token_of
from serving import EventStream, check_problem

SHOP = '/v1/namespaces/shop'
TASKS = {
    'talk': [{'answer': {'call': 'talk'}}],
    'mumble': [{'answer': {'call': 'mumble'}}],
    'remote': [{'guard': {'try': [{'answer': {'call': 'remote'}}],
                          'catch': {'retry': {'limit': {'attempt': {'count': 1}}}}}}],
    'both': [{'both': {'fork': {'branches': [{'left': {'call': 'remote'}},
                                             {'right': {'call': 'remote'}}]}}}],
    'middle': [{'child': {'run': {'workflow': {'namespace': 'shop', 'name': 'remote',
                                               'version': '1.0.0'}}}}],
    'chat': [{'function': {'call': 'pawl.code'}}],
}
START = {'input': 'start'}


def deploy(test):
    test.pawl_ok('def', 'deploy', *(test.write(f'{name}.json', json.dumps({
        'document': {'dsl': '1.0.3', 'namespace': 'shop', 'name': name, 'version': '1.0.0',
                     'metadata': {} if name == 'chat' else {'pawl': {'defaults': 'standard'}}},
        'do': tasks})) for name, tasks in TASKS.items()))


def start_worker(test):
    program = os.path.join(test.options.build, 'tests', 'client', 'client_stream_worker')
    return test.spawn('worker', [program, 'shop'])


def read_until(stream, name, **members):
    """Returns the events up to the first one that has this name and these members."""
    events = []
    while not events or not {'event': name, **members}.items() <= events[-1]['data'].items():
        events.append(stream.next())
        assert events[-1], events
        assert events[-1]['event'] == events[-1]['data'].get('event', 'problem')
    return events


def brief(events):
    """Returns each event's name with its main value, without those of the status."""
    keys = {'attempt': 'name', 'chunk': 'data', 'gap': 'missed', 'attempt-end': 'complete',
            'state': 'state', 'progress': 'progress', 'result': 'status', 'problem': 'code'}
    return [(event['event'], event['data'].get(keys[event['event']]))
            for event in events if event['event'] != 'status']


def numbers(events):
    return [int(value.split()[0]) for name, value in brief(events) if name == 'chunk']


class Shop:
    """A cluster, a gateway and one HTTP worker."""

    def __init__(self, test, *options, count=1):
        self.test = test
        self.cluster = test.watched(count, worker_lease='10m')
        for node in self.cluster.nodes:
            node.more += ['--log-reads']
        self.cluster.form()
        self.options = ('--cookie-key', test.write('cookie.key', 'k' * 44), *options)
        self.gateway = Gateway(test, *self.options).start()
        self.worker, self.sequence, self.held = uuid.uuid4(), 0, []
        deploy(test)

    def start(self, definition, name='w', **arguments):
        body = {'definition': definition, 'workflowId': name, 'input': arguments,
                'onReuse': 'allow'}
        response = self.gateway.post(f'{SHOP}/workflows', body)
        assert response.status == 201, response
        return response.json['run']

    def talk(self, count, every_ms=0, padding=0, name='w'):
        self.start('talk', name, count=count, everyMs=every_ms, padding=padding,
                   until=self.test.path('release'))

    def follow(self, last_id=None, name='w', **named):
        stream = EventStream(self.gateway, f'{SHOP}/workflows/{name}/follow', last_id, **named)
        self.test.defer(stream.close)
        return stream

    def issue(self, name='w', token=None, **body):
        named = {'token': token} if token else {}
        return self.gateway.post(f'{SHOP}/workflows/{name}/follow-tokens', body, **named)

    def guest(self, issued, last_id=None):
        stream = EventStream(self.gateway, issued.json['path'], last_id, token=None)
        self.test.defer(stream.close)
        return stream

    def post(self, action, worker=None, **body):
        return self.gateway.post(f'{SHOP}/workers/{worker or self.worker}/{action}', body)

    def take(self):
        def poll():
            self.sequence += 1
            return self.post('poll', sequence=self.sequence, types=['remote', 'chat:1.0.0'],
                             slots=len(self.held) + 1, held=self.held, waitMs=200).json['steps']

        step = wait_until('a step', poll)[0]
        self.held.append(step['fence'])
        return step

    def stream(self, step, first, *chunks, **members):
        update = {'fence': step['fence'], 'first': first, 'chunks': chunks, **members}
        response = self.post('progress', streams=[update])
        assert response.status == 200, response
        return response.json['next'][0]

    def report(self, step, outcome='completed', **members):
        named = {key: step[key] for key in ('fence', 'run', 'step')}
        response = self.post('reports', reports=[{**named, 'outcome': outcome, **members}])
        assert response.json['results'][0]['code'] == 'OK', response
        assert response.json['results'][0].get('turn', 'accepted') == 'accepted', response
        self.held.remove(step['fence'])

    def turn(self, *events, **members):
        step = self.take()
        members |= {} if step['input']['turn'] else {'rules': 2}
        self.report(step, turn={'number': step['input']['turn'] + 1,
                                'previous': step['input']['fence'], 'events': events, **members})

    def pool_bytes(self):
        return next(float(line.split()[-1]) for line in self.cluster.leader().metrics().splitlines()
                    if line.startswith('pawl_share_used') and 'stream_bytes' in line)


def test_a_reader_gets_each_attempt_in_order_and_can_resume_anywhere(test):
    shop = Shop(test)
    check_problem(shop.gateway.get(f'{SHOP}/workflows/w/follow'), 404, 'NOT_FOUND')
    run = shop.start('remote')
    early = shop.follow()
    assert early.received.headers['X-Accel-Buffering'] == 'no'
    events = [early.next()]
    assert events[0]['data'] == {'event': 'status', 'run': run, 'status': 'running'}

    first = shop.take()
    index = shop.cluster.leader().status()['lastIndex']
    assert shop.stream(first, 0, 'Hel', 'lo\n\ndata: x') == 2
    assert shop.stream(first, 1, 'repeated', {'n': 1}) == 3
    assert shop.stream(first, 9, 'beyond a hole') == 3
    assert shop.post('progress', uuid.uuid4(), streams=[
        {'fence': first['fence'], 'first': 3, 'chunks': ['of a stranger']}]).status == 200
    both = shop.post('progress', steps=[{'fence': first['fence'], 'progress': 5, 'log': 'secret'}],
                     streams=[{'fence': first['fence'], 'first': 3, 'chunks': []}])
    assert both.json == {'next': [3]}
    events += read_until(early, 'progress')
    assert shop.cluster.leader().status()['lastIndex'] == index
    assert brief(read_until(shop.follow(), 'progress')) == brief(events), 'a late reader'

    shop.report(first, 'failed', error={'effect': 'none'})
    second = shop.take()
    assert shop.stream(second, 0, 'Hi', last=True) == 1
    shop.report(second, output='done')
    events += read_until(early, 'result')
    assert early.next() is None
    assert brief(events) == [
        ('attempt', 'answer'), ('chunk', 'Hel'), ('chunk', 'lo\n\ndata: x'), ('chunk', {'n': 1}),
        ('progress', 5), ('attempt-end', False), ('attempt', 'answer'), ('chunk', 'Hi'),
        ('attempt-end', True), ('result', 'completed')]
    data = [event['data'] for event in events]
    assert [it['attempt'] for it in data if it['event'] == 'attempt'] == [1, 2]
    assert [it['succeeded'] for it in data if it['event'] == 'attempt-end'] == [False, True]
    assert data[-1]['output'] == 'done' and 'secret' not in json.dumps(data)

    shop.start('remote')  # another run has the ID now
    for i, event in enumerate(events[:-1]):
        assert brief(read_until(shop.follow(event['id']), 'result')) == brief(events[i + 1:])
    path = f'{SHOP}/workflows/w/follow'
    assert shop.gateway.get(path, headers={'Last-Event-ID': events[-1]['id']}).status == 204
    assert shop.gateway.get(f'{SHOP}/runs/{run}/follow?after={events[-1]["id"]}').status == 204
    check_problem(shop.gateway.get(f'{path}?after=1.2'), 400, 'INVALID', 'malformed')
    shop.start('remote', 'other')
    check_problem(shop.gateway.get(f'{SHOP}/workflows/other/follow?after={events[0]["id"]}'),
                  400, 'INVALID', 'another workflow')


def test_parallel_steps_and_the_limits_of_a_stream(test):
    shop = Shop(test)
    shop.start('both')
    left, right = shop.take(), shop.take()
    update = {'fence': left['fence'], 'first': 0}
    too_large = shop.post('progress', streams=[{**update, 'chunks': ['a', 'x' * 65535]}])
    assert 'the limit is 65536' in too_large.json['detail']
    assert shop.post('progress', streams=[{**update, 'oldest': 1, 'chunks': []}]).status == 400

    for number in range(20):
        assert shop.stream(left, number, f'{number} ' + 'x' * 60000) == number + 1
    assert shop.stream(right, 7, '7', oldest=7) == 8
    events = read_until(shop.follow(), 'chunk', data='7')
    assert [(it['data']['name'], it['data']['missed']) for it in events
            if it['event'] == 'gap'] == [('left', 3), ('right', 7)]
    assert numbers(events) == [*range(3, 20), 7]
    assert 1e6 < shop.pool_bytes() < 1.1e6


def test_a_reader_follows_inline_steps_state_and_continuations(test):
    shop = Shop(test)
    first_run = shop.start('chat')
    stream, guest = shop.follow(), shop.guest(shop.issue())
    ask = {'command': 'step', 'id': 1, 'name': 'ask'}
    shop.turn(START, {'command': 'continue'})
    shop.turn(START, ask, state=['hi'])
    events = read_until(stream, 'state')
    runs = [event['data']['run'] for event in events if event['event'] == 'status']
    assert runs[0] == first_run != runs[-1]

    assert shop.gateway.delete(f'{SHOP}/runs/{first_run}').status == 200
    step = shop.take()
    shop.stream(step, 0, 'Hello', last=True)
    shop.report(step, output='Hello')
    shop.turn({'input': 'result', 'id': 1}, {'command': 'return', 'value': 9})
    expected = [('state', ['hi']), ('attempt', 'ask'), ('chunk', 'Hello'), ('attempt-end', True),
                ('result', 'completed')]
    assert brief(events + read_until(stream, 'result')) == expected
    assert brief(read_until(guest, 'result')) == expected


def test_no_chunk_is_missed_or_repeated_after_a_killed_leader_or_gateway(test):
    shop = Shop(test, count=3)
    other = Gateway(test, *shop.options).start()
    shop.talk(400, every_ms=10)
    issued = shop.issue()
    stream = shop.guest(issued)
    command = test.spawn('follow', test.words('wf', 'follow', 'w', '-o', 'json', namespace='shop'))
    start_worker(test)
    events = read_until(stream, 'chunk', index=20)

    shop.cluster.leader().kill()
    events += read_until(stream, 'chunk', index=200)
    shop.gateway.kill()
    shop.gateway = other
    resumed = shop.guest(issued, events[-1]['id'])
    events += read_until(resumed, 'chunk', index=399)

    # A worker that has nothing more to say notices a new leader too.
    next(node for node in shop.cluster.nodes if not node.is_running()).start()
    shop.cluster.wait_level()
    shop.cluster.leader().kill()
    assert numbers(read_until(shop.follow(), 'chunk', index=399)) == list(range(400))

    test.write('release', '')
    events += read_until(resumed, 'result')
    assert numbers(events) == list(range(400))
    assert [item for item in brief(events) if item[0] != 'chunk'] == [
        ('attempt', 'answer'), ('attempt-end', True), ('result', 'completed')]
    assert command.wait() == 0
    printed = [json.loads(line) for line in command.log().splitlines() if line.startswith('{')]
    assert [it['index'] for it in printed if it['event'] == 'chunk'] == list(range(400))


def test_an_attempt_that_ended_under_another_leader_is_not_complete(test):
    shop = Shop(test)
    shop.start('remote')
    step = shop.take()
    shop.stream(step, 0, 'a')
    last_id = read_until(shop.follow(), 'chunk')[-1]['id']
    shop.stream(step, 1, 'b', last=True)
    shop.report(step)
    shop.cluster.nodes[0].kill()
    shop.cluster.nodes[0].start()
    assert brief(read_until(shop.follow(last_id), 'result')) == [
        ('attempt-end', False), ('result', 'completed')]


def test_libpawl_sends_the_last_chunk_before_the_report_and_text_stays_text(test):
    shop = Shop(test)
    shop.start('mumble')
    stream = shop.follow()
    command = test.spawn('follow', test.words('wf', 'follow', 'w', namespace='shop'))
    wait_until('the command to follow', lambda: 'status="running"' in command.log())
    start_worker(test)

    events = read_until(stream, 'result')
    assert brief(events)[1:-1] == [*(('chunk', '\0' * size) for size in (8192, 8192, 3616)),
                                   ('gap', 1), ('chunk', '🎉'),
                                   ('chunk', 'a\n\ndata: \ufffd\r\0\033'), ('chunk', ''),
                                   ('chunk', {'n': [1.5, None]}), ('attempt-end', True)]
    assert events[-1]['data']['output'] == {'large': 'OK', 'json': 'INVALID'}
    assert command.wait() == 0
    assert 'a\n\ndata: \ufffd???\n{"n":[1.5,null]}\n' in command.log()

    shop.start('remote', 'open')
    expired = test.pawl('--timeout', '1s', 'wf', 'follow', 'open', namespace='shop')
    assert expired.code != 0 and 'has not finished' in expired.err
    test.pawl_ok('wf', 'terminate', 'open', namespace='shop')
    ended = test.pawl('wf', 'follow', 'open', namespace='shop')
    assert ended.code == test.pawl('wf', 'result', 'open', namespace='shop').code != 0


def test_a_stalled_reader_delays_nobody_and_is_told_of_its_gap(test):
    shop = Shop(test)
    test.write('release', '')
    shop.talk(400, every_ms=2, padding=50000)  # more than the sockets can buffer
    stalled = shop.follow()
    stalled.pending.connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 18)
    start_worker(test)
    assert '"said"' in test.pawl_ok('wf', 'result', 'w', namespace='shop').out
    assert shop.pool_bytes() < 1.1e6
    assert shop.gateway.metric('share_used{pool="response_bytes"') < 3e5

    events = read_until(stalled, 'result')
    missed = sum(value for name, value in brief(events) if name == 'gap')
    assert missed > 0 and missed + len(numbers(events)) == 400
    assert brief(events)[-2] == ('attempt-end', True)
    # The start, the first chunk and the result, instead of each page:
    assert shop.cluster.leader().log().count('operation=follow') == 3


def queued_bytes(stream):
    """Returns what the kernel holds on the gateway's side of a stream; None: the socket is gone."""
    client = stream.pending.connection.sock
    ends = [f':{client.getpeername()[1]:04X}', f':{client.getsockname()[1]:04X}']

    def look():
        with open('/proc/net/tcp') as table:
            rows = [row.split() for row in table]
        return next((int(row[4].split(':')[0], 16) for row in rows
                     if [row[1][-5:], row[2][-5:]] == ends), None)
    return look


@pytest.mark.parametrize('has_token', [False, True])
def test_a_stalled_reader_holds_little_and_is_disconnected(test, has_token):
    shop = Shop(test, *(() if has_token else ('--idle-timeout', '5s', '--read-timeout', '5s')))
    test.write('release', '')
    shop.talk(200, every_ms=2, padding=50000)
    queued = queued_bytes(shop.guest(shop.issue(ttlMs=6000)) if has_token else shop.follow())
    start_worker(test)

    sizes = []
    wait_until('the socket to close', lambda: sizes.append(queued()) or sizes[-1] is None)
    assert 0 < max(sizes[:-1]) < 400_000


def test_a_token_and_an_observer_see_only_their_part(test):
    shop = Shop(test)
    observer = token_of(test, 'observer', 'observe', 'shop')
    shop.start('remote', card='secret input')
    check_problem(shop.issue(token=observer), 403, 'FORBIDDEN', 'read')
    check_problem(shop.issue('missing'), 404, 'NOT_FOUND')
    readers = [shop.follow(), shop.guest(shop.issue(progress=True)), shop.guest(shop.issue()),
               shop.follow(token=observer)]

    step = shop.take()
    shop.post('progress', steps=[{'fence': step['fence'], 'progress': 5, 'log': 'secret line'}])
    shop.stream(step, 0, 'Hello', last=True)
    shop.report(step, 'failed', error={'effect': 'none', 'detail': 'secret error'})
    shop.report(shop.take(), 'failed', error={'effect': 'none', 'detail': 'secret error'})

    owner, with_progress, plain, observed = (read_until(it, 'result') for it in readers)
    assert 'secret error' in owner[-1]['data']['error']['detail']
    assert 'secret' not in json.dumps([with_progress, plain, observed])
    assert ('progress', 5) in brief(with_progress)
    assert brief(plain) == [('attempt', 'answer'), ('chunk', 'Hello'), ('attempt-end', True),
                            ('result', 'faulted')]
    assert observed[0]['event'] == 'status' and brief(observed) == [('result', 'faulted')]


def test_a_token_for_a_queued_run_does_not_show_the_run_before_it(test):
    shop = Shop(test)
    earlier = shop.start('remote')
    queued = shop.gateway.post(f'{SHOP}/workflows', {
        'definition': 'remote', 'workflowId': 'w', 'input': {}, 'onConflict': 'queue'}).json['run']

    guest = shop.guest(shop.issue(run=queued))
    assert guest.next()['data'] == {'event': 'status', 'run': queued, 'status': 'waiting'}
    test.pawl_ok('wf', 'terminate', earlier, namespace='shop')
    assert guest.next()['data'] == {'event': 'status', 'run': queued, 'status': 'running'}

    assert shop.issue(run='typo').status == 400
    assert shop.issue(run=str(uuid.uuid4())).status == 404
    elsewhere = f'{SHOP}/workflows/w/follow-tokens'.replace('shop', 'bank')
    assert shop.gateway.post(elsewhere, {'run': queued}).status == 404


def test_a_named_child_is_followed_only_under_its_own_ids(test):
    shop = Shop(test)
    shop.start('talk', 'alice')
    shop.start('chat')
    shop.turn(START, {'command': 'child', 'id': 1, 'workflow': 'talk', 'workflowId': 'bob'},
              rules=2)
    run = wait_until('the child', lambda: shop.gateway.get(f'{SHOP}/workflows/bob').json.get('run'))

    after = shop.follow(name='bob').next()['id']
    check_problem(shop.gateway.get(f'{SHOP}/workflows/alice/follow?after={after}'), 400, 'INVALID',
                  'another workflow')
    assert shop.issue('alice', run=run).status == 404

    steps = shop.gateway.get(f'{SHOP}/workflows/w').json['steps']
    [generated] = [step['childWorkflowId'] for step in steps if 'childWorkflowId' in step]
    for name in ('bob', generated):
        assert shop.issue(name, run=run).status == 201


def test_only_a_reader_that_asks_gets_the_chunks_of_awaited_descendants(test):
    shop = Shop(test)
    observer = token_of(test, 'observer', 'observe', 'shop')
    shop.start('chat')
    shop.turn(START, {'command': 'child', 'id': 1, 'workflow': 'remote', 'detach': True,
                      'workflowId': 'detached'},
              {'command': 'child', 'id': 2, 'workflow': 'middle'})
    steps = {step['workflowId']: step for step in (shop.take() for _ in range(3))}
    shop.stream(steps.pop('detached'), 0, 'independent')
    turn_step = steps.pop('w')
    [grandchild] = steps.values()
    shop.report(turn_step, turn={'number': 2, 'previous': turn_step['input']['fence'],
                                 'events': [{'input': 'result', 'id': 1}]})

    def reader(path, **named):
        stream = EventStream(shop.gateway, path, **named)
        test.defer(stream.close)
        assert stream.next()['event'] == 'status'
        return stream

    path, plain = f'{SHOP}/workflows/w/follow', shop.issue().json['path']
    family = [reader(f'{path}?children=true'),
              reader(shop.issue(children=True).json['path'], token=None)]
    others = [reader(path), reader(f'{plain}&children=true', token=None),
              reader(f'{path}?children=true', token=observer)]
    command = test.spawn('follow', test.words('wf', 'follow', 'w', '--children', namespace='shop'))
    shop.stream(grandchild, 0, 'Hello')
    wait_until('the command to print the chunk', lambda: 'Hello' in command.log())
    for stream in family:
        attempt, chunk = read_until(stream, 'chunk')[-2:]
        assert (attempt['data']['workflowId'], chunk['data']['data']) == (
            grandchild['workflowId'], 'Hello')

    shop.stream(grandchild, 1, '!', last=True)
    shop.report(grandchild)
    shop.turn({'input': 'result', 'id': 2}, {'command': 'return'})
    for stream in family:
        assert brief(read_until(stream, 'result')) == [
            ('chunk', '!'), ('attempt-end', True), ('result', 'completed')]
    for stream in others:
        assert brief(read_until(stream, 'result')) == [('result', 'completed')]


def test_a_page_of_any_origin_follows_by_a_token_and_by_nothing_else(test):
    shop = Shop(test)
    shop.start('remote')
    test.pawl_ok('wf', 'terminate', 'w', namespace='shop')
    path, token = (shop.issue().json[key] for key in ('path', 'token'))

    def allowed(method, path, **named):
        headers = {'Origin': 'https://app.example', 'Access-Control-Request-Method': 'GET'}
        pending = shop.gateway.send(method, path, headers=headers, **named)
        response = pending.connection.getresponse()
        return response.status, response.headers.get('Access-Control-Allow-Origin')

    assert allowed('GET', path, token=None) == (200, '*')
    assert allowed('OPTIONS', path, token=None) == (204, '*')
    assert allowed('GET', f'{SHOP}/workflows/w/follow') == (200, None)
    assert allowed('OPTIONS', f'{SHOP}/workflows/follow?token={token}', token=None) == (405, None)


def test_a_token_allows_nothing_else_and_ends(test):
    shop = Shop(test, '--cors-origins', 'https://app.example', '--access-log', 'all')
    gateway, service = shop.gateway, token_of(test, 'service', 'read', 'shop')
    run = shop.start('remote', 'w/é ?')
    shop.start('remote', 'other')
    name = 'w%2F%C3%A9%20%3F'
    issued = shop.issue(name, service)
    token, path = issued.json['token'], issued.json['path']

    for refused in (f'{SHOP}/workflows/other/follow?token={token}', path.replace('shop', 'bank'),
                    f'{SHOP}/runs/{run}/follow?token={token}', path.replace('follow', 'history'),
                    path[:-9] + 'A' * 9, f'/v1/{token}/whoami'.replace('/v1/', f'{SHOP}/runs/')):
        assert gateway.get(refused, token=None).status in (401, 404), refused
    assert gateway.get(f'{SHOP}/workflows/{name}', token=token).status == 401
    assert Gateway(test).start().get(path, token=None).status == 401, 'another cookie key'
    for origin in ('https://app.example', 'https://unlisted.example'):
        pending = gateway.send('GET', path, token=None, headers={'Origin': origin})
        assert pending.connection.getresponse().headers['Access-Control-Allow-Origin'] == '*'
        pending.hang_up()
    gateway.wait_parked(0)

    readers = [shop.guest(issued) for _ in range(8)]
    check_problem(gateway.get(path, token=None), 429, 'BUSY', 'limit of connections')
    readers.pop().close()
    gateway.wait_parked(7)
    readers.append(shop.guest(issued))

    brief_token = shop.issue(name, service, ttlMs=3000)
    assert brief(iter(shop.guest(brief_token).next, None)) == [('problem', 'UNAUTHENTICATED')]
    check_problem(gateway.get(brief_token.json['path'], token=None), 401, 'UNAUTHENTICATED',
                  'expired')

    kept = shop.issue('other')
    test.pawl_ok('wf', 'terminate', 'other', namespace='shop')
    old = gateway.get(f'{SHOP}/workflows/other').json['run']
    shop.start('remote', 'other')
    foreign_id = shop.follow(name='other').next()['id']
    assert shop.guest(kept).next()['data'] == {'event': 'result', 'run': old,
                                               'status': 'terminated'}
    assert gateway.get(f'{kept.json["path"]}&after={foreign_id}', token=None).status == 400
    assert gateway.delete(f'{SHOP}/runs/{old}').status == 200
    assert gateway.get(kept.json['path'], token=None).status == 404

    assert gateway.delete('/v1/credentials/service').status == 204
    for reader in readers:
        assert brief(iter(reader.next, None)) == [('problem', 'UNAUTHENTICATED')]
    assert gateway.get(path, token=None).status == 401

    audit = gateway.get('/v1/audit')
    assert audit.status == 200 and 'followWorkflow' in gateway.log()
    assert token[4:] not in gateway.log() + shop.cluster.leader().log() + audit.text
