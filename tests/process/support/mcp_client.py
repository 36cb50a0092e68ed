"""Clients of the gateway's MCP server: the official ones, and one that sends any message."""
import json
import os
import pathlib
import subprocess

from cluster import DEADLINE_S, ROOT

SDKS = pathlib.Path(ROOT, 'build/tools/mcp')
DRIVERS = pathlib.Path(ROOT, 'tests/gateway/mcp')
CLIENTS = {'python': [SDKS / 'bin/python', DRIVERS / 'drive.py', 'auto'],
           'python-handshake': [SDKS / 'bin/python', DRIVERS / 'drive.py', 'legacy'],
           'typescript': ['node', DRIVERS / 'drive.cjs']}
CURRENT = '2026-07-28'
RESULT_BYTES_MAX = 32 << 10
META = {'io.modelcontextprotocol/protocolVersion': CURRENT,
        'io.modelcontextprotocol/clientCapabilities': {}}


def drive(client, server, calls):
    """Lists the tools and makes the calls. `server` has `url` and `headers`."""
    assert (SDKS / 'installed').exists(), 'run scripts/install --tests'
    done = subprocess.run(CLIENTS[client], input=json.dumps({**server, 'calls': calls}), text=True,
                          env={'PATH': os.environ['PATH'], 'NODE_PATH': f'{SDKS}/node_modules'},
                          capture_output=True, timeout=2 * DEADLINE_S, check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def definition(name, tasks='[a: {set: {echo: "${ . }"}}]', *, version='1.0.0', tool=True,
               schema=None, **document):
    """Returns the text of a definition in the namespace shop."""
    head = {'dsl': '1.0.3', 'namespace': 'shop', 'name': name, 'version': version,
            'metadata': {'pawl': {'tool': tool, 'defaults': 'standard'}}, **document}
    checked = '' if schema is None else f'input: {json.dumps({"schema": {"document": schema}})}\n'
    return f'document: {json.dumps(head)}\n{checked}do: {tasks}\n'


class Mcp:
    """Speaks the current revision."""

    def __init__(self, gateway, token=None, path=None):
        path = path or f'{gateway.shop}/mcp'
        self.gateway, self.token, self.path = gateway, token or gateway.token, path
        self.server = {'url': gateway.url + path,
                       'headers': {'Authorization': f'Bearer {self.token}'}}

    def send(self, method, params=None, headers=None):
        """A header that is None is left out."""
        params = {**(params or {}), '_meta': {**META, **(params or {}).get('_meta', {})}}
        headers = {'MCP-Protocol-Version': CURRENT, 'Mcp-Method': method,
                   'Mcp-Name': params.get('name'), **(headers or {})}
        return self.gateway.send(
            'POST', self.path, {'jsonrpc': '2.0', 'id': 7, 'method': method, 'params': params},
            headers={name: value for name, value in headers.items() if value}, token=self.token)

    def request(self, method, params=None, headers=None):
        response = self.send(method, params, headers).response()
        assert (response.status, response.json['id']) == (200, 7), response
        return response.json

    def pages(self):
        page = self.request('tools/list')['result']
        yield page['tools']
        while 'nextCursor' in page:
            page = self.request('tools/list', {'cursor': page['nextCursor']})['result']
            yield page['tools']

    def tools(self):
        return {tool['name']: tool for page in self.pages() for tool in page}

    def result(self, tool, arguments, headers=None):
        response = self.request('tools/call', {'name': tool, 'arguments': arguments}, headers)
        assert len(response['result']['content'][0]['text'].encode()) <= RESULT_BYTES_MAX, tool
        return response['result']

    def call(self, tool, /, **arguments):
        result = self.result(tool, arguments)
        assert result['isError'] is False, result
        assert json.loads(result['content'][0]['text']) == result['structuredContent']
        return result['structuredContent']

    def problem(self, tool, code, detail='', /, **arguments):
        result = self.result(tool, arguments)
        assert result['isError'] is True and 'structuredContent' not in result, result
        problem = json.loads(result['content'][0]['text'])
        assert problem['code'] == code and detail in problem['detail'], problem
        return problem

    def deploy(self, *words, **named):
        source = definition(*words, namespace=self.gateway.test.shop, **named)
        return self.call('deploy_definition', source=source)
