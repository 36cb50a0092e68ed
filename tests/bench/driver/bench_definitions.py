"""Measure the nodes' CPU time for a start among many definitions, as a ratio to that among few.

The starts take the definitions in turn, which is the worst order for a cache."""

import argparse
import json
import urllib.request

from figures import Figures, median, report
from harness import NAMESPACE, BenchError, GatewayCluster, build, cpu_seconds, gateway_cluster
from options import add_json, add_number, add_shared
from production_pawl import DIRECT, long_tasks

FEW = 20
STARTS_PER_REQUEST = 16
REPORT = """\
CPU us per start: {many_us:.0f} among many definitions, {few_us:.0f} among few; \
ratio {ratio:.2f} (medians of {runs} runs)"""


def post(setup: GatewayCluster, route: str, body: object) -> list[Figures]:
    """Returns the lines of the response."""
    url = f'{setup.environment["PAWL_URL"]}/v1/namespaces/{NAMESPACE}/{route}'
    headers = {
        'Authorization': f'Bearer {setup.environment["PAWL_TOKEN"]}',
        'Content-Type': 'application/json',
    }
    with DIRECT.open(urllib.request.Request(url, json.dumps(body).encode(), headers)) as response:
        return [json.loads(line) for line in response if line.strip()]


def start_us(setup: GatewayCluster, definitions: int, starts: int) -> float:
    calls = [
        {'method': 'POST', 'path': 'workflows', 'body': {'definition': f'd{number % definitions}'}}
        for number in range(starts)
    ]
    before = sum(map(cpu_seconds, setup.node_pids))
    for first in range(0, starts, STARTS_PER_REQUEST):
        for line in post(setup, 'calls', {'calls': calls[first : first + STARTS_PER_REQUEST]}):
            if line['status'] != 201:
                raise BenchError(f'a start failed: {line["body"]}')
    return (sum(map(cpu_seconds, setup.node_pids)) - before) * 1e6 / starts


def measure(options: argparse.Namespace) -> Figures:
    figures = {}
    with gateway_cluster() as setup:
        for number in range(max(options.definitions, FEW)):
            name, tasks = f'd{number}', long_tasks(number, options.tasks)
            document = {'dsl': '1.0.3', 'namespace': NAMESPACE, 'name': name, 'version': '1.0.0',
                        'metadata': {'pawl': {'defaults': 'standard'}}}
            post(setup, 'definitions', {'document': document, 'do': tasks})

        for name, count in (('few_us', FEW), ('many_us', options.definitions)):
            start_us(setup, count, options.definitions)  # fills the caches
            figures[name] = start_us(setup, count, options.starts)
    return figures | {'ratio': figures['many_us'] / figures['few_us']}


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, runs=3)
    add_number(parser, 'definitions', 600, f'definitions in use, to compare with {FEW}')
    add_number(parser, 'tasks', 30, 'tasks of each definition')
    add_number(parser, 'starts', 3000, 'measured starts')
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs')
    report(options, median([measure(options) for _ in range(options.runs)]), REPORT)
