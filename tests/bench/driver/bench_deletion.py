"""Measure a large write after 40 % of a store was deleted, as a ratio to the same write before.

One node stores workflows with 60 kB inputs. The deleted ones lie between the others, so the free
pages are scattered. The figure is the node's CPU time for one start of 900 kB, with its flush."""

import argparse
import base64
import concurrent.futures
import json
import random
import statistics
import time

from bench_sizes import DEADLINE_S, post, used_bytes
from harness import NAMESPACE, PAWL, BenchError, Cluster, build, cpu_seconds, gateway_cluster
from options import add_json, add_number

STORED_BYTES, LARGE_BYTES = 60_000, 900_000
PATTERN = ('kept', 'deleted', 'kept', 'deleted', 'kept')
SAMPLE_COUNT = 15
GAP_FILLER_COUNT = 40  # large writes that use up the few long gaps
FLUSH_SECONDS = 0.5


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'megabytes', 3000, 'of inputs that are stored before the deletion')
    add_json(parser)


def start(nodes: Cluster, definition: str, size: int) -> None:
    scan = base64.b64encode(random.randbytes(size * 3 // 4)).decode()
    post(nodes, 'workflows', {'definition': definition, 'input': {'scan': scan}})


def large_write_ms(nodes: Cluster) -> float:
    """Returns the median. The status request that confirms each flush is included."""
    times_ms = []
    for _ in range(SAMPLE_COUNT):
        before = cpu_seconds(nodes.node_pids[0])
        start(nodes, 'kept', LARGE_BYTES)
        time.sleep(FLUSH_SECONDS)
        used_bytes(nodes)
        times_ms.append((cpu_seconds(nodes.node_pids[0]) - before) * 1000)
    return statistics.median(times_ms)


def delete(nodes: Cluster) -> None:
    query, deadline = 'definition = deleted', time.monotonic() + DEADLINE_S
    selection = ('-n', NAMESPACE, '--query', query)
    nodes.run(PAWL, 'batch', 'delete', *selection, '--rate', '10000/s', '--yes', '--only-these')
    while nodes.run_json(PAWL, 'wf', 'count', query, '-n', NAMESPACE, '-o', 'json')['count'] > 0:
        if time.monotonic() > deadline:
            raise BenchError(f'the deletion did not finish within {DEADLINE_S} s')
        time.sleep(1)

    # The rows of a deleted workflow are removed afterwards.
    previous = 0
    while (used := used_bytes(nodes)) != previous:
        previous = used
        time.sleep(3)


def main(options: argparse.Namespace) -> None:
    build('programs')
    with gateway_cluster(1) as nodes, concurrent.futures.ThreadPoolExecutor(8) as pool:
        for name in sorted(set(PATTERN)):
            nodes.deploy(name, [{'done': {'set': {'done': True}}}])
        names = PATTERN * (options.megabytes * 1_000_000 // STORED_BYTES // len(PATTERN))
        list(pool.map(lambda name: start(nodes, name, STORED_BYTES), names))
        before_ms, full_bytes = large_write_ms(nodes), used_bytes(nodes)

        delete(nodes)
        freed_bytes = full_bytes - used_bytes(nodes)
        for _ in range(GAP_FILLER_COUNT):
            start(nodes, 'kept', LARGE_BYTES)
        after_ms = large_write_ms(nodes)

    figures = {
        'store_mb': round(full_bytes / 1e6),
        'freed_mb': round(freed_bytes / 1e6),
        'before_ms': round(before_ms, 1),
        'after_ms': round(after_ms, 1),
        'ratio': round(after_ms / before_ms, 2),
    }
    lines = (f'{name:>9} {value}' for name, value in figures.items())
    print(json.dumps(figures) if options.json else '\n'.join(lines))
