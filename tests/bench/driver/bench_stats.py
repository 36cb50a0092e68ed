"""Measure how fast the statistics reader counts steps, next to the rate that produced them."""

import argparse
import json
import os
import time
import urllib.request
from typing import Any

import attribute_costs
from figures import report
from harness import (
    BUILD,
    NAMESPACE,
    PAWL,
    BenchError,
    Cluster,
    background,
    build,
    cluster,
    cpu_seconds,
)
from options import add_json, add_shared

DEADLINE_SECONDS = 60
CURRENT_LAG_MS = 500

REPORT = """\
a backlog of {steps:.0f} steps
  produced at {cluster_steps_per_s:.0f} steps/s, counted at {reader_steps_per_s:.0f} steps/s: \
ratio {ratio:.2f}
  CPU us/step: reader {reader_cpu_us_per_step:.1f}, servers {servers_cpu_us_per_step:.1f}
the same load while the reader follows
  {followed_steps_per_s:.0f} steps/s; the reader was current {catch_up_ms:.0f} ms after the load"""
ATTRIBUTES_REPORT = """\
CPU us/run of three readers: {indexed_cpu_us_per_run:.1f} with five attributes, \
{plain_cpu_us_per_run:.1f} without"""


def wait_current(url: str, token: str) -> Any:
    """Returns the statistics once they have all events from before this call."""
    request = urllib.request.Request(
        f'{url}/v1/namespaces/{NAMESPACE}/statistics', headers={'Authorization': f'Bearer {token}'}
    )
    begin = time.monotonic()
    while (waited := time.monotonic() - begin) < DEADLINE_SECONDS:
        with urllib.request.urlopen(request) as response:
            answer = json.load(response)
        lag_ms = answer['freshness']['lagMs']
        if lag_ms is not None and lag_ms < min(waited * 1000, CURRENT_LAG_MS):
            return answer
        time.sleep(0.02)
    raise BenchError('the reader did not catch up')


def measure(nodes: Cluster, options: argparse.Namespace) -> dict[str, float]:
    directory = nodes.directory
    load = (options.concurrency, options.seconds, options.payload)
    key = directory / 'key'
    key.write_bytes(os.urandom(32))
    token = nodes.run(PAWL, 'auth', 'token').strip()
    alone = nodes.native_steps(*load)
    listen: list[object] = ['--listen', '127.0.0.1:0', '-o', 'json']
    servers_before, begin = sum(map(cpu_seconds, nodes.node_pids)), time.monotonic()
    words: list[object] = [PAWL, 'stats', *listen, '--key', key, '--data', directory / 'stats']
    with open(directory / 'log', 'w') as log, background(words, nodes.environment, log) as reader:
        assert reader.stdout is not None
        address = json.loads(reader.stdout.readline())['address']
        words = [PAWL, 'gateway', *listen, '--stats', address, '--stats-key', key]
        with background(words, nodes.environment, log) as gateway:
            assert gateway.stdout is not None
            url = json.loads(gateway.stdout.readline())['url']
            steps = 3 * wait_current(url, token)['runs']['completed']
            rate = steps / (time.monotonic() - begin)
            servers_cpu = sum(map(cpu_seconds, nodes.node_pids)) - servers_before
            reader_cpu = cpu_seconds(reader.pid)
            followed = nodes.native_steps(*load)
            begin = time.monotonic()
            wait_current(url, token)
            return {
                'steps': steps,
                'cluster_steps_per_s': alone['steps_per_s'],
                'reader_steps_per_s': rate,
                'ratio': rate / alone['steps_per_s'],
                'reader_cpu_us_per_step': reader_cpu * 1e6 / steps,
                'servers_cpu_us_per_step': servers_cpu * 1e6 / steps,
                'followed_steps_per_s': followed['steps_per_s'],
                'catch_up_ms': (time.monotonic() - begin) * 1000,
            }


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=64, seconds=4, payload=200)
    parser.add_argument('--attributes', action='store_true',
                        help='measure the cost of attributes instead')
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    if options.attributes:
        build('programs')
        report(options, attribute_costs.measure(BUILD, options.seconds), ATTRIBUTES_REPORT)
        return

    build('programs', 'steps')
    with cluster() as nodes:
        figures = measure(nodes, options)
    report(options, figures, REPORT)
