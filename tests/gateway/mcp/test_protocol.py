"""MCP's messages, versions and errors."""
import base64
import json

import pytest
from cluster import wait_until
from gateway import Gateway
from mcp_client import CURRENT, META, Mcp
from serving import check_problem, open_shop

JSON = {'Content-Type': 'application/json'}
SUPPORTED = [CURRENT, '2025-11-25', '2025-06-18', '2025-03-26']


def message(method, **members):
    return {'jsonrpc': '2.0', 'id': 1, 'method': method, **members}


def check_error(response, status, code):
    __tracebackhide__ = True
    assert (response.status, response.json['error']['code']) == (status, code), response
    return response.json


@pytest.mark.shared
def test_the_handshake_leaves_no_session(test):
    gateway = open_shop(test)
    path = f'{gateway.shop}/mcp'
    assert gateway.post(path, message('tools/list')).json['result']['tools'], 'also without one'
    for offered, chosen in (*zip(SUPPORTED[1:], SUPPORTED[1:], strict=True),
                            ('2024-11-05', '2025-11-25'), (CURRENT, '2025-11-25')):
        response = gateway.post(path, message('initialize', params={'protocolVersion': offered}),
                                headers={'MCP-Protocol-Version': offered})
        assert response.json['result']['protocolVersion'] == chosen
        assert 'Mcp-Session-Id' not in response.headers
    response = gateway.post(path, {'jsonrpc': '2.0', 'method': 'notifications/initialized'})
    assert (response.status, response.body) == (202, b'')
    for given in (0, -1, 2**64 - 1, '', 'é"\0'):
        assert gateway.post(path, message('ping', id=given)).json == {
            'jsonrpc': '2.0', 'id': given, 'result': {}}
    check_error(gateway.post(path, message('resources/list')), 200, -32601)
    for response in (gateway.get(path), gateway.delete(path)):
        check_problem(response, 405, 'INVALID', 'POST')


@pytest.mark.shared
def test_the_current_revision_checks_its_headers(test):
    mcp = Mcp(open_shop(test))
    assert mcp.request('server/discover')['result']['supportedVersions'] == SUPPORTED
    call = {'name': 'list_incidents'}
    encoded = f'=?base64?{base64.b64encode(b"list_incidents").decode()}?='
    assert mcp.request('tools/call', call, {'Mcp-Name': encoded})['result']['isError'] is False
    for name in ('MCP-Protocol-Version', 'Mcp-Method', 'Mcp-Name'):
        for value in (None, '2025-11-25', encoded[:-1]):
            check_error(mcp.send('tools/call', call, {name: value}).response(), 400, -32020)
    later = {'_meta': {'io.modelcontextprotocol/protocolVersion': '2099-01-01'}}
    headers = {'MCP-Protocol-Version': '2099-01-01'}
    for response in (mcp.send('tools/list', later, headers).response(),
                     mcp.gateway.post(mcp.path, message('tools/list'), headers=headers)):
        assert check_error(response, 400, -32022)['error']['data'] == {
            'supported': SUPPORTED, 'requested': '2099-01-01'}
    headers = {'MCP-Protocol-Version': CURRENT, 'Mcp-Method': 'tools/list'}
    for meta in ({}, dict(list(META.items())[:1])):
        check_error(mcp.gateway.post(mcp.path, message('tools/list', params={'_meta': meta}),
                                     headers=headers), 400, -32602)
    for method in ('initialize', 'ping', 'prompts/list'):
        check_error(mcp.send(method).response(), 404, -32601)


@pytest.mark.shared
def test_malformed_messages(test):
    gateway = open_shop(test)
    path = f'{gateway.shop}/mcp'
    for body in (b'{', b'{"id":1,"id":2}', b'"\xff"', b'[' * 100_000):
        assert check_error(gateway.post(path, body=body, headers=JSON), 400, -32700)['id'] is None
    for value in (1, {}, [message('ping')], message('ping', id=None), message('ping', id=1.5),
                  message('ping', id='x' * 2000), message('ping', jsonrpc='1.0'), message(5),
                  message('ping', params=[]), {'jsonrpc': '2.0', 'id': 1, 'result': {}},
                  {'jsonrpc': '2.0', 'method': 'tools/call', 'params': {'name': 'read_cookbook'}}):
        check_error(gateway.post(path, body=json.dumps(value), headers=JSON), 400, -32600)
    for params in ({}, {'name': 1}, {'name': ''}, {'name': 'é' * 500}, {'name': 'echo\0'},
                   {'name': 'list_incidents', 'arguments': []}):
        check_error(gateway.post(path, message('tools/call', params=params)), 200, -32602)
    check_problem(gateway.post(path, body='{}'), 415, 'UNSUPPORTED')
    check_problem(gateway.post('/v1/namespaces/-/mcp', message('ping')), 400, 'INVALID')


def test_an_outage_is_an_error_that_clients_show(test):
    node = test.cluster(1).form().nodes[0]
    mcp = Mcp(Gateway(test, '--timeout', '200ms').start())
    wait_until('an answer', lambda: 'result' in mcp.send('tools/list').response().json)
    node.kill()
    error = mcp.request('tools/list')['error']
    assert error['code'] == -32603 and error['message'] == error['data']['detail']
    result = mcp.result('list_incidents', {})
    assert result['isError'] and json.loads(result['content'][0]['text'])['retryable']
