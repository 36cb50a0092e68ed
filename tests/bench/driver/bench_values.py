"""Measure large values: their cost per byte in each SDK, and their effect on small workflows.

An order passes the three steps of the function `steps`, and each step changes only a small member.
Every order has other lines, so no workflow finds its chunks stored.

The part `store` fills three nodes with random chunks, and measures a new node, a backup and a
restore. It needs three times its size in TMPDIR."""

import argparse
import concurrent.futures
import json
import random
import statistics
import time

import bench_code
from figures import Figures, table
from gateway_load import measure_load
from harness import (
    HTTP_LOAD,
    NAMESPACE,
    PAWL,
    ROOT,
    GatewayCluster,
    build,
    run,
)
from options import add_json, add_number, add_shared
from value_store import DEFAULT_GB, choose_gigabytes, describe_store, measure_store

BASE_BYTES, BASE_COUNT = 500_000, 10
LINE_BYTES = 95
BYTE_RATIO_MAX, P99_RATIO_MAX, MEMORY_MB_MAX = 1.5, 3, 128
JAVA_HEAP = '2g'
PARTS = ('sdks', 'beside', 'store')


def order(size: int) -> str:
    lines = [{'sku': f'{random.getrandbits(40):010x}', 'name': f'article {random.random():.9f}',
              'quantity': i % 9 + 1, 'cents': random.randrange(100_000), 'gift': i % 7 == 0}
             for i in range(size // LINE_BYTES)]
    data = {'id': 'order', 'stage': 0, 'customer': 1, 'lines': lines, 'note': ''}
    return json.dumps({'data': data}, separators=(',', ':'))


def execute(setup: GatewayCluster, definition: str, text: str) -> float:
    """Returns the seconds per byte from the start to the result."""
    started = time.monotonic()
    setup.run(PAWL, '-n', NAMESPACE, '--timeout', '10m', 'wf', 'start', definition, '-i', '-',
              '--wait', stdin=text)
    return (time.monotonic() - started) / len(text)


def measure_sdk(options: argparse.Namespace, language: str) -> Figures:
    with bench_code.served(language, java_heap=JAVA_HEAP) as (setup, _):
        small = [execute(setup, 'steps', order(BASE_BYTES)) for _ in range(2 * BASE_COUNT)]
        large = [execute(setup, 'steps', order(options.megabytes * 10**6))
                 for _ in range(options.runs)]
    return {'small_s_per_mb': statistics.median(small[BASE_COUNT:]) * 1e6,
            'large_s_per_mb': statistics.median(large) * 1e6}


def measure_beside(options: argparse.Namespace) -> Figures:
    """One small workflow is open, without and then with one large start after another."""
    text = order(options.megabytes * 10**6)
    with bench_code.served('go') as (setup, _), concurrent.futures.ThreadPoolExecutor() as pool:

        def load() -> Figures:
            return measure_load(setup, [HTTP_LOAD, 'steps', 1, 0, options.seconds, 200], 200)

        def term() -> int:
            return int(setup.run_json(PAWL, '-o', 'json', 'node', 'status')['term'])

        quiet, memory_mb, first_term = load(), setup.node_memory_mb(), term()
        busy, count = pool.submit(load), 0

        def watch_memory() -> float:
            peak = memory_mb
            while not concurrent.futures.wait([busy], 0.05).done:
                peak = max(peak, setup.node_memory_mb())
            return peak

        watcher = pool.submit(watch_memory)
        while not busy.done():
            count += 1
            execute(setup, 'empty', text.replace('article', f'{count:07}', 1))
        added_mb = watcher.result() - memory_mb
        return {'quiet_p99_ms': quiet['p99_ms'], 'busy_p99_ms': busy.result()['p99_ms'],
                'values': count, 'added_mb': added_mb, 'elections': term() - first_term}


def describe(figures: Figures) -> str:
    def row(name: str, text: str, value: float, goal: float) -> tuple[str, str, str]:
        return name, text, f'goal: at most {goal}, {"met" if value <= goal else "MISSED"}'

    rows = []
    for language, each in figures['sdks'].items():
        ratio = each['large_s_per_mb'] / each['small_s_per_mb']
        text = f'{each["large_s_per_mb"]:.3f} s per MB, {ratio:.2f} x that of 500 kB'
        rows.append(row(language, text, ratio, BYTE_RATIO_MAX))

    if beside := figures['beside']:
        ratio = beside['busy_p99_ms'] / beside['quiet_p99_ms']
        text = (f'p99 of {beside["busy_p99_ms"]:.1f} ms beside {beside["values"]} values, '
                f'{ratio:.2f} x that without')
        added_mb = beside['added_mb']
        rows += [row('small runs', text, ratio, P99_RATIO_MAX),
                 row('nodes', f'{added_mb:.0f} MB more', added_mb, MEMORY_MB_MAX),
                 row('nodes', f'{beside["elections"]} elections', beside['elections'], 0)]

    texts = [table(rows)] if rows else []
    if figures['store']:
        texts.append(describe_store(figures['store']))
    return '\n\n'.join(texts)


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('--language', choices=bench_code.WORKERS, action='append', dest='languages')
    add_shared(parser, seconds=20)
    add_number(parser, 'megabytes', 50, 'size of a large order as JSON')
    add_number(parser, 'runs', 3, 'large orders for each SDK')
    add_number(parser, 'gigabytes', None,
               f'chunks in the store (default: {DEFAULT_GB}, or as many as fit)')
    parser.add_argument('--only', choices=PARTS, help='measure only this part')
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    parts = [options.only] if options.only else PARTS
    gigabytes = choose_gigabytes(options.gigabytes) if 'store' in parts else None
    build('programs', 'http_load', 'documents', 'large_values', 'pauses')
    if options.only != 'store':
        run(ROOT / 'scripts' / 'build-typescript')
        run(ROOT / 'scripts' / 'build-sdks')

    languages = options.languages or list(bench_code.WORKERS) if 'sdks' in parts else []
    figures = {'sdks': {language: measure_sdk(options, language) for language in languages},
               'beside': measure_beside(options) if 'beside' in parts else None,
               'store': measure_store(gigabytes) if gigabytes else None}
    print(json.dumps(figures) if options.json else describe(figures))
