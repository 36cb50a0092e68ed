"""`call: mcp` against a server of the official SDK, and against scripted failures."""
import json
import os
import sys
from pathlib import Path

import pytest

from cluster import ROOT, listens, wait_until
from connector import Shop, only

SERVER = [f'{ROOT}/build/tools/mcp/bin/python', f'{ROOT}/tests/process/support/mcp_server.py']
STATELESS = '2026-07-28'
ONCE = {'metadata': {'pawl': {'atMostOnce': True}}}
SECRETS = {'secrets': ['token']}
TOKEN = 'hidden-token'
NOTE = 'Grüße\n"$(true)"'


def over_http(endpoint, **more):
    return {'http': {'endpoint': endpoint, **more}}


def over_stdio(command, *arguments, **more):
    return {'stdio': {'command': command, 'arguments': arguments, **more}}


def mcp(transport, method, parameters=None, version=None, **more):
    given = {'transport': transport, 'method': method, 'parameters': parameters,
             'protocolVersion': version, **more}
    return {'call': 'mcp', 'with': {key: value for key, value in given.items() if value}}


def tool(transport, name, arguments=None, version=None, **more):
    return mcp(transport, 'tools/call', {'name': name, 'arguments': arguments or {}}, version,
               **more)


def retried(task):
    task = {'metadata': {'pawl': {'atMostOnce': False}}, **task}
    return only({'try': only(task), 'catch': {'retry': {'limit': {'attempt': {'count': 1}}}}})


def kind(error):
    return error['type'].rpartition('/')[2]


def start(test, *options):
    environment = {'PAWL_SECRET_TOKEN': TOKEN, 'MODEL_KEY': 'hidden-key'}
    return Shop(test, {}, *options, types=('mcp',), environment=environment)


def stop(shop):
    shop.connector.terminate()
    assert shop.connector.wait() == 0
    assert 'hidden' not in shop.connector.log()


@pytest.mark.shared
def case_the_official_server_over_http(test):
    address = test.unused_address()
    server = test.spawn('server', [*SERVER, address])
    shop = start(test, '--allow', '127.0.0.1')
    wait_until('the server', lambda: listens(address))
    url = f'http://{address}/mcp'
    at = over_http(url)
    for version in (None, '2025-03-26', '2025-11-25', STATELESS):
        result = shop.result(only(tool(at, 'order_get', {'id': 7, 'note': NOTE}, version)))
        assert result['structuredContent'] == {'id': 7, 'note': NOTE}
    for version in (None, STATELESS):
        def ask(*arguments, version=version):
            return shop.result(only(mcp(at, *arguments, version=version)))

        assert [one['name'] for one in ask('tools/list')['tools']] == ['order_get', 'stock',
                                                                      'caller']
        assert ask('prompts/list')['prompts'][0]['name'] == 'greet'
        greeting = ask('prompts/get', '{"name": "greet", "arguments": {"name": "Zoë"}}')
        assert greeting['messages'][0]['content']['text'] == 'Greet Zoë'
        assert ask('resources/list')['resources'][0]['uri'] == 'shop://hours'
        assert len(ask('resources/templates/list')['resourceTemplates']) == 1
        assert ask('resources/read', {'uri': 'shop://towns/Köln'})['contents'][0]['text'] == 'Köln'
        stock = shop.result(only({**tool(at, 'stock', {'region': NOTE, 'count': 2}, version),
                                  **ONCE}))
        assert stock['content'][0]['text'] == f'2 in {NOTE}'

        signed = over_http({'uri': url, 'authentication': {'bearer': {'use': 'token'}}},
                           headers={'X-Shop': 'one'})
        seen = shop.result(only(tool(signed, 'caller', None, version)),
                           use=SECRETS)['structuredContent']
        assert (seen['authorization'], seen['x-shop']) == ('Bearer ***', 'one')
        assert seen['mcp-protocol-version'] == (version or '2025-06-18')
        assert seen['idempotency-key'] and ('mcp-session-id' in seen) == (version is None)

        error = shop.error(only(tool(at, 'order_get', {'id': -1, 'note': '${ $secrets.token }'},
                                     version)), use=SECRETS)
        assert kind(error) == 'runtime' and 'no order -1 for ***' in error['detail'], error
        error = shop.error(only(mcp(at, 'resources/read', {'uri': 'shop://none'}, version)))
        assert kind(error) == 'communication' and 'shop://none' in error['detail'], error
    assert server.log().count('stock was called') == 2
    assert server.log().count('"DELETE /mcp HTTP/1.1" 200') == 3 + 10
    stop(shop)


@pytest.mark.shared
def case_the_official_server_over_stdio(test):
    shop = start(test, '--mcp-stdio')
    at = over_stdio(*SERVER, environment={'KEY': '${ $secrets.token }'})
    seen = shop.result(only(tool(at, 'caller')), use=SECRETS)['structuredContent']
    assert (seen['KEY'], seen['PATH']) == ('***', test.environment['PATH'])
    assert seen['PAWL_IDEMPOTENCY_KEY']
    assert not {'MODEL_KEY', 'PAWL_SECRET_TOKEN', 'PAWL_CONNECTION'} & set(seen)
    large = tool(over_stdio(*SERVER), 'order_get', {'id': 7, 'note': '${ .note * 20000 }'},
                 STATELESS)
    result = shop.result(only(large), {'note': NOTE})
    assert result['structuredContent'] == {'id': 7, 'note': NOTE * 20000}
    stop(shop)


@pytest.mark.quick
@pytest.mark.shared
def case_only_what_the_operator_allows(test):
    shop = start(test, '--concurrency', '2')
    at, marker = over_http(shop.stub.at('/mcp')), test.path('marker')
    for task, expected, why in (
            (mcp(at, 'tools/list'), 'authorization', '--allow'),
            (mcp(over_stdio('touch', marker), 'tools/list'), 'authorization', '--mcp-stdio'),
            (mcp(at, 'tools/list', version='1.0'), 'configuration', "protocolVersion '1.0'"),
            (mcp(at, 'tools/list', '[1]'), 'configuration', "'parameters' must be"),
            (mcp(at, 'tools/call', {'name': 'a', 'args': {}}), 'configuration', "'args'"),
            (mcp(at, 'tools/list', timeout='${ "soon" }'), 'configuration', "'timeout'"),
            (mcp({**at, 'options': {'a': 'b'}}, 'tools/list'), 'configuration', 'options')):
        error = shop.error(only(task))
        assert kind(error) == expected and why in error['detail'], error
    assert not shop.stub.asked and not os.path.exists(marker)
    outcome = test.pawl('connect', 'http', '--mcp-stdio')
    assert outcome.code == 2 and 'needs the type mcp' in outcome.err, outcome
    stop(shop)


def reply(status=200, **members):
    return lambda asked: (status, {}, {'jsonrpc': '2.0', 'id': json.loads(asked.body)['id'],
                                       **members})


def stream(*chunks, stays_open=True):
    def respond(_asked, handler):
        handler.wfile.write(b'HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n')
        for chunk in chunks:
            handler.wfile.write(chunk.encode())
        if stays_open:
            handler.rfile.read()
    return respond


@pytest.mark.shared
def case_scripted_responses_over_http(test):
    shop = start(test, '--allow', '127.0.0.1')
    at = over_http(shop.stub.at('/mcp'))
    call = tool(at, 'a', version=STATELESS, client={'name': 'shop', 'version': '2'})

    def respond(answer):
        shop.stub.asked.clear()
        shop.stub.answers['/mcp'] = answer

    respond(stream('\ufeff: hello\r\n\r\nid: 1\ndata:\n\ndata: {"method": "notifications/a"}\r\r',
                   'data: {"id": 9, "result": {}}\n\nevent: message\r', '\ndata: {"id": 1,\r',
                   '\ndata:"result": {"a": "ü"}}\r\n', '\r\n'))
    assert shop.result(only(call)) == {'a': 'ü'}
    asked, = shop.stub.asked
    meta = json.loads(asked.body)['params']['_meta']
    assert meta['io.modelcontextprotocol/clientInfo'] == {'name': 'shop', 'version': '2'}
    assert meta['traceparent'] == asked.headers['traceparent']

    cut = stream('data: {"id": 1, "result": {}}', stays_open=False)
    hurried = tool(at, 'a', version=STATELESS, timeout={'milliseconds': 500})
    for task, answer, expected, why, attempts in (
            (call, reply(result={'isError': True}), 'runtime', "the tool 'a' failed", 2),
            (call, reply(result={'resultType': 'input_required'}), 'runtime', 'input_required', 1),
            (call, stream('data: {"id": 1, "method": "roots/list"}\n\n'), 'runtime', 'roots', 1),
            (call, reply(error={'code': -32602, 'message': 'No'}), 'communication', '32602: No', 1),
            (call, reply(error={'code': -32603, 'message': 'No'}), 'communication', '32603', 2),
            (call, reply(400, error={'code': -32022, 'message': '', 'data': ['2030-01-01']}),
             'communication', '2030-01-01', 1),
            (call, reply(), 'communication', 'has no result', 1),
            (call, reply(id=5, result={}), 'communication', 'not an MCP response', 1),
            (call, lambda asked: (200, {}, '<html>'), 'communication', '<html>', 1),
            (call, lambda asked: (503, {}, 'Busy'), 'communication', '503: Busy', 2),
            (call, stream('data: {\n\n'), 'communication', 'not valid JSON', 1),
            (call, cut, 'communication', 'without a response', 2),
            ({**call, **ONCE}, reply(), 'communication', 'has no result', 1),
            ({**call, **ONCE}, reply(id=5), 'communication', 'not an MCP response', 1),
            ({**call, **ONCE}, stream('data: {\n\n'), 'communication', 'not valid JSON', 1),
            ({**tool(at, 'a'), **ONCE}, reply(), 'communication', 'has no result', 2),  # handshake
            ({**call, **ONCE}, cut, 'outcome-unknown', 'without a response', 1),
            (tool(at, 'a'), reply(result={'protocolVersion': '1'}), 'communication', "'1'", 1)):
        respond(answer)
        error = shop.error(retried(task))
        assert kind(error) == expected and why in error['detail'], error
        assert len(shop.stub.asked) == attempts, error
        if why == '32603':
            assert error['data']['body']['error']['code'] == -32603
    respond(stream())
    assert kind(shop.error(retried(hurried))) == 'timeout' and len(shop.stub.asked) == 2
    assert kind(shop.error(only({**hurried, **ONCE}))) == 'outcome-unknown'
    stop(shop)


def failures(shop, task):
    """Returns the effect of each failed attempt of a task that may be retried once."""
    assert kind(shop.error(retried(task))) == 'runtime'
    history = shop.test.pawl_ok('-o', 'json', 'wf', 'history', f'd{shop.count}').json
    return [event['effect'] for event in history['events'] if 'effect' in event]


@pytest.mark.shared
def case_a_call_that_the_server_rejects_has_no_effect(test):
    address = test.unused_address()
    test.spawn('server', [*SERVER, address])
    shop = start(test, '--allow', '127.0.0.1')
    wait_until('the server', lambda: listens(address))
    at = over_http(f'http://{address}/mcp')

    for name, arguments in (('order_get', {'id': 'seven', 'note': ''}), ('order_get', {}),
                            ('order_got', {})):
        assert failures(shop, tool(at, name, arguments)) == ['none']
    # The server converts this ID, and runs the tool.
    assert failures(shop, tool(at, 'order_get', {'id': '-1', 'note': ''})) == ['unknown'] * 2

    invalid = 'Input validation error: Invalid arguments for tool '
    for text, effects in ((f'{invalid}a: id', ['none']),
                          (f'MCP error -32602: {invalid}a: id', ['none']),
                          ('MCP error -32602: Tool a not found', ['none']),
                          (f'MCP error -32602: {invalid}ab: id', ['unknown'] * 2),
                          (f'Charged, but: {invalid}a: id', ['unknown'] * 2),
                          ('Unknown tool: ab', ['unknown'] * 2),
                          ('Error executing tool a: 1 validation error for Order\n',
                           ['unknown'] * 2)):
        shop.stub.answers['/mcp'] = reply(result={'isError': True, 'content': [{'text': text}]})
        task = tool(over_http(shop.stub.at('/mcp')), 'a', version=STATELESS)
        assert failures(shop, task) == effects, text
    stop(shop)


@pytest.mark.shared
def case_a_server_without_a_handshake_gets_its_version(test):
    shop = start(test, '--allow', '127.0.0.1')
    at, supported = over_http(shop.stub.at('/mcp')), ['2030-01-01', STATELESS]

    def respond(asked):
        if asked.headers.get('mcp-protocol-version') == STATELESS:
            return reply(result=json.loads(asked.body)['params']['_meta'])(asked)
        error = {'code': -32022, 'message': 'No', 'data': {'supported': supported}}
        return reply(400, error=error)(asked)

    shop.stub.answers['/mcp'] = respond
    meta = shop.result(only({**tool(at, 'a'), **ONCE}))
    assert meta['io.modelcontextprotocol/protocolVersion'] == STATELESS
    assert [json.loads(asked.body)['method'] for asked in shop.stub.asked] == [
        'initialize', 'tools/call']

    assert '-32022' in shop.error(only(tool(at, 'a', version='2025-06-18')))['detail']
    supported.remove(STATELESS)
    assert '2030-01-01' in shop.error(only(tool(at, 'a')))['detail']
    assert len(shop.stub.asked) == 4
    stop(shop)


SCRIPTED = """
import json, os, subprocess, sys, time
print('Starting...', flush=True)
request = json.loads(input())
name = request['params']['name']
if name == 'ping':
    print('{"jsonrpc": "2.0", "id": "p", "method": "ping"}', flush=True)
    print(json.dumps({'id': request['id'], 'result': {'pong': json.loads(input())}}), flush=True)
elif name == 'crash':
    sys.exit('no access with ' + os.environ['KEY'])
elif name == 'flood':
    print('x' * (65 << 20), end='', flush=True)
else:
    child = subprocess.Popen(['sleep', '60'])
    with open(name, 'w') as file:
        print(os.getpid(), child.pid, file=file)
    time.sleep(60)
"""


def is_running(pid):
    try:
        return Path(f'/proc/{pid}/stat').read_text().split()[2] != 'Z'
    except (FileNotFoundError, ProcessLookupError):
        return False


@pytest.mark.shared
def case_scripted_responses_over_stdio(test):
    shop = start(test, '--mcp-stdio')
    at = over_stdio(sys.executable, test.write('server.py', SCRIPTED),
                    environment={'KEY': '${ $secrets.token }'})

    def call(name, **more):
        return tool(at, name, version=STATELESS, **more)

    assert shop.result(only(call('ping')), use=SECRETS) == {
        'pong': {'jsonrpc': '2.0', 'id': 'p', 'result': {}}}
    for task, expected, why in (
            (call('crash'), 'communication', 'exited without a response: no access with ***'),
            ({**call('crash'), **ONCE}, 'outcome-unknown', 'exited'),
            (call('flood'), 'runtime', 'more than 64 MiB'),
            (call(test.path('late'), timeout='PT0.1S'), 'timeout', 'in time'),
            (tool(over_stdio('echo hi'), 'a'), 'configuration', "under 'arguments'"),
            (tool(over_stdio('true', environment={'A=': 'b'}), 'a'), 'configuration', "'A='")):
        error = shop.error(only(task), use=SECRETS)
        assert kind(error) == expected and why in error['detail'], error

    pids = Path(test.write('pids', ''))
    test.pawl_ok('wf', 'start', shop.deploy(only(call(str(pids))), SECRETS), '--id', 'slow')
    wait_until('the server', lambda: pids.read_text().endswith('\n'))
    test.pawl_ok('wf', 'cancel', 'slow')
    wait_until('its processes to exit', lambda: not any(map(is_running, pids.read_text().split())))
    stop(shop)
