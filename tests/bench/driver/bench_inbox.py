"""Measure the time to read an inbox through a gateway, among many open human tasks.

Every task belongs to the group `all` and to one of 100 teams. The goal is 50 ms for each read."""

import argparse
import contextlib
import http.client
import json
import statistics
import time
import urllib.parse
from typing import Any

from figures import Figures, progress
from harness import NAMESPACE, PAWL, PROGRAMS, BenchError, build, gateway_cluster
from options import add_json, add_number

GOAL_MS = 50
READ_COUNT = 100
TASKS = f'/v1/namespaces/{NAMESPACE}/tasks'
ASK = {
    'call': 'pawl.human',
    'with': {
        'title': 'Refund order ${ .order }',
        'groups': ['all', 'team-${ .order % 100 }'],
        'except': ['${ $workflow.startedBy }'],
        'show': {'customer': '${ .customer }'},
        'form': {'type': 'object', 'properties': {'approved': {'type': 'boolean'}}},
    },
    'timeout': {'after': 'P30D'},
}


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'tasks', 1_000_000, 'open tasks')
    add_json(parser)


def call(connection: http.client.HTTPConnection, token: str, path: str, body: Any = None) -> Any:
    headers = {'Authorization': f'Bearer {token}', 'Content-Type': 'application/json'}
    text = None if body is None else json.dumps(body)
    connection.request('GET' if body is None else 'POST', path, text, headers)
    response = connection.getresponse()
    answer = response.read()
    if response.status >= http.HTTPStatus.BAD_REQUEST:
        raise BenchError(f'{path} failed with status {response.status}: {answer!r}')
    return json.loads(answer)


def measure(connection: http.client.HTTPConnection, token: str, path: str) -> Figures:
    times_ms = []
    for _ in range(READ_COUNT):
        begin = time.perf_counter()
        answer = call(connection, token, path)
        times_ms.append((time.perf_counter() - begin) * 1000)
    task_count = len(answer.get('tasks', [answer]))
    return {'tasks': task_count, 'median_ms': statistics.median(times_ms), 'max_ms': max(times_ms)}


def measure_all(connection: http.client.HTTPConnection, starter: str) -> Figures:
    def clerk(groups: list[str]) -> str:
        body = {'namespace': NAMESPACE, 'permissions': ['work'], 'groups': groups}
        return str(call(connection, starter, '/v1/credentials', body)['token'])

    member = clerk(['all'])
    first = call(connection, member, TASKS)['tasks'][0]['id']
    reads = {
        'a candidate of every task': (member, TASKS),
        'a member of one team': (clerk(['team-7']), TASKS),
        'a member of 32 teams': (clerk([f'team-{number}' for number in range(32)]), TASKS),
        'a user without tasks': (clerk(['other']), TASKS),
        'a user whom every task excludes': (starter, TASKS),
        'one task with its form': (member, f'{TASKS}/{first}'),
    }
    return {name: measure(connection, *read) for name, read in reads.items()}


def main(options: argparse.Namespace) -> None:
    build('programs', 'starts')
    document = {'dsl': '1.0.3', 'namespace': NAMESPACE, 'name': 'ask', 'version': '1.0.0'}
    with gateway_cluster(1) as nodes:
        source = json.dumps({'document': document, 'do': [{'ask': ASK}]})
        nodes.run(PAWL, 'def', 'deploy', '-', stdin=source)
        begin = time.perf_counter()
        nodes.run(PROGRAMS / 'starts', 'ask', options.tasks)
        progress(f'opened {options.tasks} tasks in {time.perf_counter() - begin:.1f} s')
        address = urllib.parse.urlsplit(nodes.environment['PAWL_URL']).netloc
        with contextlib.closing(http.client.HTTPConnection(address)) as connection:
            figures = measure_all(connection, nodes.environment['PAWL_TOKEN'])
    if options.json:
        print(json.dumps(figures))
        return
    print(f'{"read":32} {"tasks":>5} {"median ms":>9} {"max ms":>7}  (goal: {GOAL_MS} ms)')
    for name, read in figures.items():
        print(f'{name:32} {read["tasks"]:5} {read["median_ms"]:9.2f} {read["max_ms"]:7.2f}')
