"""Measure the bytes that a workflow of three steps takes in the store and in a backup.

The input and the output of each step are different JSON orders, with random IDs, words and numbers.
Nothing is timed."""

import argparse
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import random
import string
import time
import urllib.parse
import uuid
from typing import Any

from bench_inbox import call
from figures import Figures
from harness import NAMESPACE, PAWL, STEP_TYPES, BenchError, Cluster, build, gateway_cluster
from options import add_json, add_number

PAYLOAD_BYTES = (200, 2_000, 20_000)
CONCURRENCY = 32
DEADLINE_S = 600


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'workflows', 1000, 'workflows for each size of payload')
    add_json(parser)


def order(source: random.Random, size: int) -> dict[str, Any]:
    """Returns a value of about `size` bytes as compact JSON: 100 for its head and for each item."""

    def word(length: int) -> str:
        return ''.join(source.choices(string.ascii_lowercase, k=length))

    items = [
        {
            'sku': f'{source.getrandbits(48):012x}',
            'title': f'{word(7)} {word(11)} {word(7)}',
            'quantity': source.randint(1, 9),
            'price': source.randint(10_000, 99_999) / 100,
            'gift': source.choice((True, False)),
        }
        for _ in range(size // 100 - 1)
    ]
    identifier = str(uuid.UUID(int=source.getrandbits(128)))
    return {'id': identifier, 'customer': f'{word(8)}.{word(10)}@example.com', 'items': items}


def post(nodes: Cluster, path: str, body: Any) -> Any:
    address = urllib.parse.urlsplit(nodes.environment['PAWL_URL']).netloc
    with contextlib.closing(http.client.HTTPConnection(address)) as connection:
        token = nodes.environment['PAWL_TOKEN']
        return call(connection, token, f'/v1/namespaces/{NAMESPACE}/{path}', body)


def used_bytes(nodes: Cluster) -> int:
    """Returns the used size of the store, once it has everything that is committed now."""
    index, deadline = 0, time.monotonic() + DEADLINE_S
    while time.monotonic() < deadline:
        status = nodes.run_json(PAWL, '-o', 'json', 'node', 'status')
        index = index or int(status['commitIndex'])
        if int(status['flushedIndex']) >= index:
            return int(status['storeUsedBytes'])
        time.sleep(0.2)
    raise BenchError(f'the store did not reach index {index} within {DEADLINE_S} s')


def measure(size: int, count: int) -> Figures:
    """Finishes `count` workflows, a few at a time. Then starts as many that stay open."""
    source, worker, sequence = random.Random(size), f'workers/{uuid.uuid4()}', itertools.count(1)

    def start(amount: int) -> None:
        orders = [order(source, size) for _ in range(amount)]
        bodies = [{'definition': 'order', 'workflowId': one['id'], 'input': one} for one in orders]
        with concurrent.futures.ThreadPoolExecutor(CONCURRENCY) as pool:
            list(pool.map(lambda body: post(nodes, 'workflows', body), bodies))

    def serve(amount: int) -> None:
        while amount > 0:
            poll = {'sequence': next(sequence), 'types': STEP_TYPES, 'slots': CONCURRENCY}
            reports = [
                {key: step[key] for key in ('fence', 'run', 'step')}
                | {'outcome': 'completed', 'output': order(source, size)}
                for step in post(nodes, f'{worker}/poll', poll)['steps']
            ]
            if reports:
                results = post(nodes, f'{worker}/reports', {'reports': reports})['results']
                amount -= sum(result['code'] == 'OK' for result in results)

    with gateway_cluster(1) as nodes:
        nodes.deploy('order', [{name[-1]: {'call': name}} for name in STEP_TYPES])
        empty = used_bytes(nodes)
        for done in range(0, count, CONCURRENCY):
            start(amount := min(CONCURRENCY, count - done))
            serve(amount * len(STEP_TYPES))
        finished = used_bytes(nodes)
        nodes.run(PAWL, 'backup', 'create', backup := nodes.directory / 'backup')
        start(count)
        return {
            'payload': len(json.dumps(order(source, size), separators=(',', ':'))),
            'open': (used_bytes(nodes) - finished) // count,
            'finished': (finished - empty) // count,
            'backup': backup.stat().st_size // count,
        }


def main(options: argparse.Namespace) -> None:
    build('programs')
    rows = [measure(size, options.workflows) for size in PAYLOAD_BYTES]
    if options.json:
        print(json.dumps(rows))
        return
    print(*(f'{name:>9}' for name in rows[0]), ' (bytes per workflow)')
    for row in rows:
        print(*(f'{value:9}' for value in row.values()))
