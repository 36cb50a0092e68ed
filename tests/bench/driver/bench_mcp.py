"""Measure what an MCP tool call adds to the same operation over HTTP."""

import argparse
import contextlib
import http.client
import json
import statistics
import time
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from figures import Figures, report
from harness import NAMESPACE, PAWL, BenchError, build, documents, gateway_cluster
from options import add_json, add_number

ROOT = f'/v1/namespaces/{NAMESPACE}'
VERSION = '2026-07-28'
DOCUMENT = {'dsl': '1.0.3', 'namespace': NAMESPACE, 'name': 'tool', 'version': '1.0.0'}
DEFINITION = {
    'document': DOCUMENT | {'metadata': {'pawl': {'tool': True}}},
    'do': [{'answer': {'set': {'echo': '${ . }'}}}],
}
PAYLOAD_BYTES = 200
PAUSE_SECONDS = 0.002
REPORT = """\
medians of {calls} calls on an idle cluster of three nodes
  show a workflow   HTTP {show_http_ms:.2f} ms, MCP {show_mcp_ms:.2f} ms: {show_added_ms:+.2f} ms
  run a definition  HTTP {run_http_ms:.2f} ms, MCP {run_mcp_ms:.2f} ms: {run_added_ms:+.2f} ms"""


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    body: object = None
    headers: dict[str, str] = field(default_factory=dict)


def start(**members: object) -> Request:
    body = {'definition': 'tool', **members}
    return Request('POST', f'{ROOT}/workflows', body, {'Prefer': 'wait=45'})


def tool_call(name: str, arguments: object) -> Request:
    meta = {
        'io.modelcontextprotocol/protocolVersion': VERSION,
        'io.modelcontextprotocol/clientCapabilities': {},
    }
    params = {'name': name, 'arguments': arguments, '_meta': meta}
    return Request(
        'POST',
        f'{ROOT}/mcp',
        {'jsonrpc': '2.0', 'id': 1, 'method': 'tools/call', 'params': params},
        {'MCP-Protocol-Version': VERSION, 'Mcp-Method': 'tools/call', 'Mcp-Name': name},
    )


def time_ms(connection: http.client.HTTPConnection, token: str, request: Request) -> float:
    """Times a request whose response must show a completed workflow."""
    body = None if request.body is None else json.dumps(request.body).encode()
    headers = {'Authorization': f'Bearer {token}', 'Content-Type': 'application/json'}
    time.sleep(PAUSE_SECONDS)
    began = time.perf_counter()
    connection.request(request.method, request.path, body, headers | request.headers)
    response = connection.getresponse().read()
    elapsed = time.perf_counter() - began
    if b'"status":"completed"' not in response:
        raise BenchError(f'{request.path} failed: {response!r}')
    return elapsed * 1000


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'calls', 500, 'calls of each kind')
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'documents')
    inputs = json.loads(documents(PAYLOAD_BYTES))
    show = (
        Request('GET', f'{ROOT}/workflows/shown'),
        tool_call('show_workflow', {'workflowId': 'shown'}),
    )
    runs = [(start(input=each), tool_call('tool', {'input': each})) for each in inputs]
    figures: Figures = {'calls': options.calls}
    with gateway_cluster() as setup:
        setup.run(PAWL, 'def', 'deploy', '-', stdin=json.dumps(DEFINITION))
        address, token = urlsplit(setup.environment['PAWL_URL']), setup.environment['PAWL_TOKEN']
        with contextlib.closing(http.client.HTTPConnection(address.netloc)) as connection:
            time_ms(connection, token, start(input=inputs[0], workflowId='shown'))
            for name, pairs in (('show', [show]), ('run', runs)):
                times = [
                    [time_ms(connection, token, request) for request in pairs[n % len(pairs)]]
                    for n in range(options.calls)
                ]
                plain, tool = map(statistics.median, zip(*times, strict=True))
                figures[f'{name}_http_ms'], figures[f'{name}_mcp_ms'] = plain, tool
                figures[f'{name}_added_ms'] = tool - plain
    report(options, {name: round(value, 3) for name, value in figures.items()}, REPORT)
