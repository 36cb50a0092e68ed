"""Starting, configuring and stopping the gateway, alone and in `pawl dev`."""
import http.client
import json
import os
import re
import signal
import socket
import subprocess
import urllib.parse
import urllib.request
import uuid

import pytest

from cluster import DEADLINE_S, ROOT, listens, wait_until
from gateway import Gateway
from mcp_client import drive
from serving import (
    SHOP,
    EventStream,
    check_problem,
    is_closed,
    open_shop,
    read_response,
    send,
    start,
)


def test_draining_answers_every_request(test):
    gateway = open_shop(test, '--shutdown-delay', '1h')
    wait_until('readiness', lambda: gateway.get('/readyz').status == 200)
    wait = {'Prefer': 'wait=300'}
    started = start(gateway, 'await', 'one', wait=300)
    wait_until('the start', lambda: gateway.get(f'{SHOP}/workflows/one').status == 200)
    result = gateway.send('GET', f'{SHOP}/workflows/one/result', headers=wait)
    page = gateway.send('GET', f'{SHOP}/events?after=now', headers=wait)
    stream = EventStream(gateway, f'{SHOP}/events?after=now')
    uploading, _idle = gateway.socket(), gateway.socket()
    uploading.sendall(f'POST {SHOP}/workflows HTTP/1.1\r\nHost: localhost\r\nContent-Length: 21\r\n'
                      f'Authorization: Bearer {gateway.token}\r\n'
                      'Content-Type: application/json\r\n\r\n{"definition"'.encode())
    gateway.wait_parked(5)

    gateway.terminate()
    wait_until('readiness to fail', lambda: gateway.get('/readyz').status == 503)
    assert gateway.get('/v1/whoami').status == 200, 'it serves during the delay'
    gateway.terminate()
    answers = [pending.response() for pending in (started, result, page)]
    assert [answer.status for answer in answers] == [202, 202, 200]
    assert all(answer.headers['Connection'] == 'close' for answer in answers)
    assert [event['event'] for event in iter(stream.next, None)] == ['cursor']
    assert not listens(gateway.address)
    uploading.sendall(b':"echo"}')
    assert read_response(uploading).status == 201
    assert gateway.wait() == 0
    assert 'unfinished' not in gateway.log()


def test_each_signal_skips_one_wait(test):
    gateway = open_shop(test, '--shutdown-delay', '1h', '--grace', '1h')
    unfinished = send(gateway, f'POST {SHOP}/workflows HTTP/1.1', 'Host: localhost',
                      'Content-Length: 9')
    gateway.wait_parked(1)
    gateway.process.send_signal(signal.SIGINT)
    wait_until('readiness to fail', lambda: gateway.get('/readyz').status == 503)
    assert gateway.get('/livez').status == gateway.get('/metrics').status == 200
    assert [test.pawl('health', gateway.url, *flag).code for flag in ([], ['--live'])] == [1, 0]
    poll = gateway.send('POST', f'{SHOP}/workers/{uuid.uuid4()}/poll',
                        {'sequence': 1, 'types': ['a'], 'slots': 1})
    gateway.wait_parked(2)
    gateway.process.send_signal(signal.SIGINT)
    assert check_problem(poll.response(), 503, 'NOT_READY')['retryable']
    wait_until('the end of the poll', lambda: 'operation=pollSteps' in gateway.log())
    assert gateway.is_running() and not listens(gateway.address)
    gateway.terminate()
    assert gateway.wait() == 0 and is_closed(unfinished)
    assert 'closing 1 unfinished' in gateway.log()


def test_while_the_cluster_is_down(test):
    gateway = open_shop(test, '--timeout', '3s')
    wait_until('a first answer', lambda: gateway.get('/v1/whoami').status == 200)
    wait_until('readiness', lambda: gateway.get('/readyz').status == 200)
    test.nodes[0].kill()
    late = Gateway(test, '--timeout', '1s').start()
    # This takes the three seconds of --timeout, so the leader's last answer is too old.
    assert gateway.get(f'{SHOP}/workflows').status in (503, 504)
    check_problem(gateway.get('/readyz'), 503, 'NOT_READY')
    pending = [start(gateway, 'echo'), start(late, 'echo'), late.send('GET', '/readyz'),
               late.send('GET', '/v1/whoami', token=f'{0:042}A')]
    codes = ('NO_LEADER', 'NO_LEADER', 'NOT_READY', 'NO_LEADER')
    for request, code in zip(pending, codes, strict=True):
        problem = check_problem(request.response(), 503, code)
        assert problem['retryable'] and problem['outcome'] == 'none'
    for path in ('/livez', '/metrics', '/v1/openapi.json', '/'):
        assert late.get(path, token=None).status == 200
    test.nodes[0].start()
    for each in (gateway, late):
        wait_until('recovery', lambda each=each: each.get('/readyz').status == 200
                   and start(each, 'echo').response().status == 201)

    promtool = os.path.join(ROOT, 'build', 'tools', 'promtool')
    metrics = gateway.get('/metrics').text
    subprocess.run([promtool, 'check', 'metrics'], input=metrics, text=True, check=True)
    assert re.search(r'level=warn msg=request .*path=/readyz status=503', gateway.log())


def test_an_unknown_outcome_says_whether_a_retry_is_safe(test):
    gateway = open_shop(test, '--timeout', '3s')
    test.pawl_ok('def', 'deploy', '-', stdin=(
        'document: {dsl: 1.0.3, namespace: shop, name: heavy, version: 1.0.0}\n'
        "do: [count: {set: '${ last(repeat(1)) }'}]\n"))
    wait_until('a first answer', lambda: gateway.get('/v1/whoami').status == 200)
    test.nodes[0].failpoints.pause_at('computing')
    pending = {'with the same Idempotency-Key': start(gateway, 'heavy', key='once'),
               'can apply it twice': start(gateway, 'heavy')}
    for advice, request in pending.items():
        assert check_problem(request.response(), 504, 'TIMEOUT', advice)['outcome'] == 'unknown'
    test.nodes[0].failpoints.resume('computing')


def test_settings(test):
    node = test.cluster(1).form().nodes[0]
    with open(test.environment['PAWL_CONNECTION']) as file:
        public = file.read().strip().split('&secret=')[0]
    taken = socket.create_server(('127.0.0.1', 0))
    test.defer(taken.close)
    for words, code, text in (
            (['--listen', '0.0.0.0:0'], 2, '--allow-plain-http'),
            (['--listen', '[::]:0'], 2, '--allow-plain-http'),
            (['--listen', '127.0.0.1:65536'], 2, 'expected HOST:PORT'),
            (['--listen', '4780'], 2, 'expected HOST:PORT'),
            (['--listen', f'127.0.0.1:{taken.getsockname()[1]}'], 1, 'already in use'),
            (['--tls-cert', 'cert.pem'], 2, 'both --tls-cert and --tls-key'),
            (['--cookie-key', test.write('short', 'secret\n')], 2, 'shorter than 32 bytes'),
            (['--cookie-key', test.write('blank', ' \n' * 32)], 2, 'shorter than 32 bytes'),
            (['--cors-origins', 'https://app.example.com/'], 2, 'is not an origin'),
            (['--rate', '0/s'], 2, 'such as 100/s'),
            (['--console', test.directory], 2, 'index.html'),
            (['--connection', node.socket], 2, 'local socket'),
            (['--nodes', node.socket], 2, 'not a path')):
        outcome = test.pawl('gateway', *words)
        assert outcome.code == code and text in outcome.err, outcome
    outcome = test.pawl('auth', 'token', at=node)
    assert outcome.code == 2 and 'has no token' in outcome.err, outcome

    # A mounted connection has no secret, and others may read it.
    os.chmod(test.write('public', public + '\n'), 0o444)
    gateway = Gateway(test, '--log-format', 'text', environment={
        'PAWL_CONNECTION': test.path('public'), 'PAWL_GATEWAY_RATE': '1/h',
        'PAWL_GATEWAY_LOG_FORMAT': 'json', 'PAWL_GATEWAY_ALLOW_PLAIN_HTTP': 'false',
        'PAWL_GATEWAY_TLS_CERT': ''}).start()
    assert [gateway.get('/v1/whoami').status for _ in range(2)] == [200, 429]
    assert gateway.log().startswith('time='), 'the command line overrides the environment'
    with open(f'/proc/{gateway.pid}/limits') as limits:
        assert re.search(r'Max open files +(\d+) +\1 ', limits.read())
    test.environment['PAWL_GATEWAY_IDLE_TIMEOUT'] = 'soon'
    outcome = test.pawl('gateway')
    assert outcome.code == 2 and 'PAWL_GATEWAY_IDLE_TIMEOUT' in outcome.err, outcome


def start_dev(test, name, *words):
    dev = test.spawn(name, test.words('dev', *words),
                     {**test.environment, 'TMPDIR': test.directory})

    def output():
        assert dev.is_running(), dev.log()
        return re.search('logs are in|loginUrl', dev.log()) and dev.log()
    return dev, wait_until('pawl dev to be ready', output)


@pytest.mark.quick
def test_pawl_dev(test):
    if not test.is_isolated:
        pytest.skip('needs a private network, because it uses the default port')
    del test.environment['XDG_CONFIG_HOME']
    test.environment['HOME'] = test.directory
    _, text = start_dev(test, 'first')
    script = text.split('over HTTP:')[1].split('the console')[0]
    pasted = subprocess.run(['sh', '-ec', script], cwd=test.directory, capture_output=True,
                            text=True, check=True, timeout=DEADLINE_S,
                            env={'PATH': os.environ['PATH']})
    assert json.loads(pasted.stdout.splitlines()[-1])['output'] == {'greeting': 'hello, Ada'}
    assert 'PAWL_URL=http://127.0.0.1:4780\n' in script
    configuration, _ = json.JSONDecoder().raw_decode(text.split('MCP configuration:')[1].strip())
    assert 'first' in drive('python', configuration['mcpServers']['pawl'],
                            [('search_workflows', {})])['results'][0]['content'][0]['text']

    outcome = test.pawl('dev', '--listen', '127.0.0.1:4780')
    assert outcome.code == 1 and 'already in use' in outcome.err, outcome
    second, line = start_dev(test, 'second', '-o', 'json')
    ready = json.loads(line)
    assert ready['token'] == test.pawl_ok('auth', 'token', '-c', ready['context']).out.strip()

    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                          urllib.request.HTTPCookieProcessor())
    preview = http.client.HTTPConnection(urllib.parse.urlsplit(ready['url']).netloc)
    preview.request('HEAD', ready['loginUrl'])
    assert preview.getresponse().headers['Set-Cookie'] is None, 'and the link stays valid'
    preview.close()
    assert browser.open(ready['loginUrl']).url == ready['url'] + '/'
    assert browser.open(ready['loginUrl']).url == ready['url'] + '/?login=expired'

    def gateways():
        with open(f'/proc/{second.pid}/task/{second.pid}/children') as file:
            children = file.read().split()
        return [int(pid) for pid in children
                if os.path.realpath(f'/proc/{pid}/exe').endswith('pawl-gateway')]
    [killed] = gateways()
    os.kill(killed, signal.SIGKILL)
    wait_until('a new gateway', lambda: 'being restarted' in second.log()
               and listens(urllib.parse.urlsplit(ready['url']).netloc))
    assert json.load(browser.open(ready['url'] + '/v1/whoami'))['name'] == 'developer'
    assert browser.open(ready['loginUrl']).url.endswith('expired'), 'also after a restart'
