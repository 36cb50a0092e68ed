"""examples/agent, with the real Pydantic AI, a scripted model and Chromium."""
import json
import re
import subprocess
import sys
import threading

import pytest

from browser import Page
from cluster import ROOT, SHIPPED, listens, wait_until
from gateway import Gateway
from model_provider import ModelProvider, delta, ending, failure, stream

pytestmark = pytest.mark.integration

EXAMPLE = f'{ROOT}/examples/agent'
CHATS = '/v1/namespaces/default/workflows'
APOLOGY = 'Sorry, I cannot answer that.'
# A sandbox replays a function from its start before each turn and each inline step.
RUN_STREAM = """
import pawl, chat
from pawl.testing import Sandbox

@pawl.function('streaming', '1.0.0')
async def streaming(ctx: pawl.Context, question: str) -> str:
    async with chat.make_agent(ctx, chat.Shown()).run_stream(question) as run:
        text = await run.get_output()
    await ctx.sleep(1)
    await ctx.sleep(1)
    return text

with Sandbox(streaming) as box:
    assert box.start(streaming, 'Hello').result() == 'Good day'
assert box.chunks == [('model', 'Good'), ('model', ' day')], box.chunks
"""


@pytest.fixture(scope='module')
def python(tmp_path_factory):
    folder = tmp_path_factory.mktemp('venv')
    subprocess.run([sys.executable, '-m', 'venv', folder], check=True)
    subprocess.run([folder / 'bin/python', '-m', 'pip', 'install', '--quiet', '--no-compile',
                    'httptools==0.9.0', 'httpx==0.28.1', 'msgspec==0.22.0',
                    '-r', f'{EXAMPLE}/requirements.txt'],
                   check=True)
    return str(folder / 'bin/python')


def says(*parts):
    """A part that is a function is called at that point of the answer."""
    return stream(*(part if callable(part) else delta(content=part) for part in parts), *ending())


def calls(*tools):
    return stream(*(delta(tool_calls=[{
        'index': index, 'id': f'call-{index}', 'type': 'function',
        'function': {'name': name, 'arguments': json.dumps({'order': order})}}])
        for index, (name, order) in enumerate(tools)), *ending('tool_calls'))


class Chat:
    def __init__(self, test, python, nodes=1):
        self.test, self.python, self.worker_count = test, python, 0
        self.cluster = test.cluster(nodes, worker_lease='10s', **SHIPPED).form()
        self.site = test.unused_address()
        self.gateway = Gateway(test, '--cookie-key', test.write('cookie-key', 'k' * 32),
                               '--cors-origins', f'http://{self.site}').start()
        self.model = ModelProvider()
        test.defer(self.model.stub.close)

        self.environment = test.environment | {
            'PAWL_URL': self.gateway.url, 'PAWL_TOKEN': self.gateway.token,
            'OPENAI_BASE_URL': self.model.url, 'OPENAI_API_KEY': 'none', 'MODEL': 'scripted',
            'PYTHONPATH': f'{ROOT}/sdk/python/src:{EXAMPLE}', 'PYTHONDONTWRITEBYTECODE': '1'}
        self.start_worker()
        wait_until('the function', lambda: 'chat' in test.pawl_ok('def', 'ls').out)

    def start_worker(self):
        self.worker_count += 1
        self.worker = self.test.spawn(f'worker-{self.worker_count}',
                                      [self.python, f'{EXAMPLE}/chat.py'], self.environment)

    def restart_worker(self):
        self.worker.kill()
        self.start_worker()

    def post(self, path, body):
        response = self.gateway.request('POST', CHATS + path, body)
        assert response.status // 100 == 2, response
        return response.json

    def start(self, id):
        self.post('', {'definition': 'chat', 'workflowId': id, 'input': {}})

    def send(self, question):
        self.post('/c/signals', {'type': 'message', 'data': question})

    def state(self):
        shown = self.gateway.get(f'{CHATS}/c').json
        assert not shown.get('incidents'), shown['incidents'][0]['detail']
        return shown.get('state') or {}

    def answer(self, turn):
        return wait_until(f'the answer of turn {turn}',
                          lambda: (state := self.state()).get('turn') == turn and state['answer'])

    def decide(self, is_allowed):
        [task] = wait_until('the approval', lambda: self.test.pawl_ok(
            'task', 'ls', '--all', '-o', 'json').json['tasks'])
        assert self.state()['awaits_approval']
        self.test.pawl_ok('task', 'complete', task['id'], '-n', 'default', '--data',
                          json.dumps(is_allowed))

    def last_request(self):
        return json.dumps(json.loads(self.model.stub.asked[-1].body)['messages'])

    def refunds(self):
        return [order for each in self.test.programs
                for order in re.findall(r'refunding order (\d+) under the key \S+/', each.log())]


def test_tools_an_approval_and_a_rejected_request(test, python):
    chat = Chat(test, python)
    chat.start('c')

    chat.model.script(calls(('order_status', 1001), ('order_status', 7)), calls(('refund', 1001)),
                      says('Refunded.'))
    chat.send('Refund my kettle.')
    wait_until('the approval', lambda: chat.state().get('awaits_approval'))
    assert 'a kettle for 40 EUR' in chat.last_request() and 'no order 7' in chat.last_request()
    chat.restart_worker()
    assert not chat.refunds()
    chat.decide(True)
    assert (chat.answer(1), chat.refunds(), len(chat.model.requests)) == ('Refunded.', ['1001'], 3)

    chat.model.script(calls(('refund', 1002)), says('I may not.'))
    chat.send('And the teapot.')
    chat.decide(False)
    assert (chat.answer(2), chat.refunds()) == ('I may not.', ['1001'])

    chat.model.script(calls(('order_status', 1002)), failure(400, 'against the rules'))
    chat.send('Something forbidden')
    assert (chat.answer(3), len(chat.model.requests)) == (APOLOGY, 7)

    chat.restart_worker()
    chat.model.script(failure(503, 'busy'), says('You are welcome.'))
    chat.send('Thanks.')
    assert (chat.answer(4), len(chat.model.requests)) == ('You are welcome.', 9)
    assert 'forbidden' not in chat.last_request()
    assert 'Refund my kettle' in chat.last_request() and 'a teapot for' in chat.last_request()

    chat.model.script(says('Good', ' day'))
    subprocess.run([python, test.write('streaming.py', RUN_STREAM)], env=chat.environment,
                   check=True)
    assert len(chat.model.requests) == 10


def test_a_thousand_turns(test, python):
    chat = Chat(test, python)
    chat.start('c')
    for turn in range(1, 1001):
        parts = [f'{turn:04} {"tea " * 74}.' for _ in range(10)]
        chat.model.script(says(*parts))
        chat.send(f'Question {turn}?')
        assert chat.answer(turn) == ''.join(parts)

        assert len(chat.model.stub.asked) == 1
        assert turn == 1 or f'Question {turn - 1}?' in chat.last_request()
        chat.model.stub.asked.clear()
        if turn == 510:
            chat.restart_worker()

    # The last turn has started a new run, which may not have reached its wait yet.
    wait_until('the chat to wait for a further question',
               lambda: chat.gateway.get(f'{CHATS}/c').json['status'] == 'waiting')


def test_the_text_in_a_browser_is_exact_although_everything_is_killed(test, python):
    chat = Chat(test, python, nodes=3)
    test.spawn('server', [python, f'{EXAMPLE}/server.py', chat.site.rpartition(':')[2]],
               chat.environment)
    wait_until('the web server', lambda: listens(chat.site))
    page = Page(test, f'http://{chat.site}/')
    wait_until('the form', lambda: page.evaluate('!!document.forms[0].onsubmit'))

    def kill_gateway():
        chat.gateway.kill()
        chat.gateway.start()

    faults = {'leader': lambda: chat.cluster.leader().kill(), 'gateway': kill_gateway,
              'worker': chat.restart_worker}
    for turn, (victim, kill) in enumerate(faults.items(), 1):
        words = [f'<b>{victim}</b> {number} 🎉\n' for number in range(200)]
        is_killed, is_checked = threading.Event(), threading.Event()
        test.defer(is_checked.set)

        def slowly(parts, is_killed=is_killed):
            return [each for part in parts for each in (part, lambda: is_killed.wait(0.1))]

        # The model keeps writing during the fault, and does not finish before the page is checked.
        answer = [*words[:50], *slowly(words[50:150]), is_killed.wait, *words[150:],
                  is_checked.wait]
        if victim == 'worker':
            chat.model.script(says('An answer that is lost', is_checked.wait))
        chat.model.script(says(*answer))
        page.evaluate('document.forms[0].message.value = "Hi"; document.forms[0].requestSubmit()')

        wait_until('the first tokens', lambda: page.text('#draft'))
        kill()
        is_killed.set()
        wait_until('the streamed text', lambda words=words: page.text('#draft') == ''.join(words))
        is_checked.set()
        shown = wait_until('the answer', lambda turn=turn: page.text(f'#answer-{turn}'))
        assert shown == ''.join(words)
    assert len(chat.model.requests) == 4

    chat.start('other')
    own = page.evaluate('location.hash.slice(1)')
    token = chat.post('/other/follow-tokens', {})['token']
    outcomes = [page.evaluate(f"""new Promise((resolve) => {{
        const source = new EventSource('{chat.gateway.url}{CHATS}/{id}/follow?token={token}');
        source.addEventListener('status', () => resolve('accepted'));
        source.onerror = () => resolve(source.readyState === source.CLOSED && 'rejected');
    }})""") for id in ('other', own)]
    assert outcomes == ['accepted', 'rejected']
