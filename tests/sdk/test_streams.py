"""The handlers of every SDK stream chunks, and its client follows them."""
import json
import pathlib
import time
from datetime import datetime

import httpx
import pytest

import ledger
from cluster import wait_until
from drivers import LANGUAGES, Sdk
from gateway import Gateway
from proxy import Canned, Proxy, script
from stub import Stub

# More than one request can carry, and text that looks like the framing of an event.
CHUNKS = ['Grüße 🎉', '\n\ndata: <b>\r\u2028\0', '', {'row': 2**53 + 1}, [None], 7,
          *(letter * 30_000 for letter in 'abcdefghij')]
FIRST_HALF = [*CHUNKS, 'é' * 35_000, '🎉!', {'cut': '\ufffd'}]
ALL = [*FIRST_HALF, *CHUNKS]


class Follower:
    def __init__(self, test, client, workflow, name, **options):
        self.path = pathlib.Path(test.write(f'{name}.events', ''))
        self.pending = client.send('follow', workflowId=workflow, path=str(self.path), **options)

    def events(self, name=None):
        lines = self.path.read_bytes().split(b'\n')[:-1]
        return [event for event in map(json.loads, lines) if name in (None, event['event'])]

    def chunks(self):
        """Joins the pieces of the text that was too large."""
        chunks = []
        for data in (event['data'] for event in self.events('chunk')):
            is_piece = chunks and all(str(each).startswith('é') for each in (chunks[-1], data))
            chunks.append(chunks.pop() + data if is_piece else data)
        return chunks

    def wait_for_first_half(self):
        wait_until(f'the chunks in {self.path.name}', lambda: self.chunks() == FIRST_HALF)

    def check_end(self, status):
        self.pending.value()
        assert self.chunks() == ALL and len(self.events('attempt')) == 1
        assert [event['missed'] for event in self.events('gap')] == [1]
        assert [event['complete'] for event in self.events('attempt-end')] == [True]
        assert (self.events()[-1]['event'], self.events()[-1]['status']) == ('result', status)


def start(sdk, client, **more):
    client.deploy_task('stream')
    client.start('stream', 'w', {'value': CHUNKS, 'until': sdk.test.path('release'), **more})


def test_no_chunk_is_missed_or_repeated_when_a_node_and_the_gateways_are_killed(test):
    node = test.cluster(1, worker_lease='60s').form().nodes[0]
    gateways = [Gateway(test).start() for _ in range(2)]
    urls = ','.join(gateway.url for gateway in gateways)
    sdks = [Sdk(test, language, urls, gateways[0].token, language) for language in LANGUAGES]
    clients = [sdk.client() for sdk in sdks]
    for sdk, client in zip(sdks, clients, strict=True):
        start(sdk, client)
        sdk.worker()

    def follow(name):
        followers = [Follower(test, client, 'w', f'{client.namespace}-{name}')
                     for client in clients]
        for follower in followers:
            follower.wait_for_first_half()
        return followers

    followers = follow('early')
    gateways[0].kill()
    node.kill()
    node.start()
    followers += follow('late')  # The workers have repeated what the new leader does not know.

    gateways[1].kill()
    test.write('release', '')
    for sdk in sdks:
        wait_until('a handler that streams without a gateway',
                   lambda sdk=sdk: {'event': 'streamed'} in ledger.read(sdk.ledger_path))
    gateways[0].start()

    for follower in followers:
        follower.check_end('completed')


@pytest.mark.shared
def test_a_failed_step_streams_to_its_end(test, sdk):
    client = sdk.client()
    start(sdk, client, message='no luck')
    sdk.worker()
    follower = Follower(test, client, 'w', 'follower')
    follower.wait_for_first_half()
    test.write('release', '')

    follower.check_end('faulted')
    assert client.error('follow', workflowId='typo', path=test.path('none')).code == 'NOT_FOUND'

    issued = client.call('followToken', workflowId='w', count=600_000)
    assert issued['path'].endswith(f'/workflows/w/follow?token={issued["token"]}')
    assert 300 < datetime.fromisoformat(issued['expiresAt']).timestamp() - time.time() <= 600

    own = follower.events()[-1]['run']
    client.call('start', definition='stream', workflowId='w', onConflict='queue',
                inputJson=json.dumps({'value': [], 'until': test.path('release')}))
    issued = client.call('followToken', workflowId='w', key=own, count=600_000)
    page = httpx.get(sdk.environment['PAWL_URL'].split(',')[0] + issued['path'], trust_env=False)
    assert page.status_code == 200
    assert own in page.text, 'the token shows another run with that workflow ID'


@pytest.mark.shared
def test_a_follower_and_a_token_get_the_chunks_of_a_child(test, sdk):
    client = sdk.client()
    child = {'namespace': client.namespace, 'name': 'stream', 'version': '1.0.0'}
    client.deploy_task('stream')
    client.deploy_task('parent', run={'workflow': child})
    client.start('parent', 'w', {'value': CHUNKS, 'until': test.path('release')})
    sdk.worker()
    follower = Follower(test, client, 'w', 'follower', children=True)
    follower.wait_for_first_half()

    issued = client.call('followToken', workflowId='w', count=600_000, children=True)
    url = sdk.environment['PAWL_URL'].split(',')[0] + issued['path']
    with httpx.stream('GET', url, trust_env=False, timeout=120) as page:
        assert any('Grüße' in line for line in page.iter_lines())

    test.write('release', '')
    follower.check_end('completed')


@pytest.mark.shared
def test_a_step_completes_behind_a_gateway_that_cannot_stream(test, sdk):
    problem = {'code': 'INVALID', 'outcome': 'none', 'retryable': False, 'detail': 'no streams'}
    proxy = Proxy(test, [sdk.environment['PAWL_URL']],
                  script('progress', then=Canned(400, json.dumps(problem))))
    client = sdk.client()
    test.write('release', '')
    start(sdk, client)
    worker = sdk.worker(PAWL_URL=proxy.url)

    client.result('w')
    wait_until('the warning', lambda: 'continues without streaming' in worker.log())
    assert len(proxy.seen('progress')) == 1


def chunk_event(index):
    data = json.dumps({'event': 'chunk', 'index': index + 1, 'data': 'é'}, ensure_ascii=False)
    return f': alive\n\nevent: chunk\nid: c.{index}\ndata: {data}\n\n'.encode()


def problem_event(code):
    problem = {'code': code, 'outcome': 'none', 'retryable': False, 'detail': 'why', 'status': 400}
    return f'event: problem\ndata: {json.dumps(problem)}\n\n'.encode()


@pytest.mark.parametrize('language', LANGUAGES)
def test_a_follower_resumes_after_its_last_complete_event(test, language):
    bodies = [[bytes([byte]) for byte in chunk_event(0)] + [chunk_event(1)[:-1]],
              [chunk_event(1), chunk_event(2)[:-9]],
              [chunk_event(2), problem_event('UNAUTHENTICATED')],
              [problem_event('NOT_FOUND')]]
    headers = {'Content-Type': 'text/event-stream'}
    gateway = Stub({'*': lambda asked: (200, headers, iter(bodies.pop(0)))})
    test.defer(gateway.close)
    follower = Follower(test, Sdk(test, language, gateway.at(''), 'token').client(), 'w', 'reader')

    assert follower.pending.error().code == 'NOT_FOUND'
    assert [(each['index'], each['data']) for each in follower.events()] == [
        (1, 'é'), (2, 'é'), (3, 'é')]
    assert [asked.query.get('after') for asked in gateway.asked] == [None, 'c.0', 'c.1', 'c.2']
    assert {asked.headers['x-operation'] for asked in gateway.asked} == {'follow'}
