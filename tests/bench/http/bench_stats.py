"""Measure how fast the statistics reader counts steps, next to the rate that produced them."""

import argparse
import json
import os
import sys
import tempfile
import time
import urllib.request
from pathlib import Path
from typing import Any

from gateway_setup import NAMESPACE, PAWL, Cluster, background, cluster, cpu_seconds

DEADLINE_SECONDS = 60
CURRENT_LAG_MS = 500

REPORT = """\
a backlog of {steps:.0f} steps
  produced at {cluster_steps_per_s:.0f} steps/s, counted at {reader_steps_per_s:.0f} steps/s: \
ratio {ratio:.2f}
  CPU us/step: reader {reader_cpu_us_per_step:.1f}, servers {servers_cpu_us_per_step:.1f}
the same load while the reader follows
  {followed_steps_per_s:.0f} steps/s; the reader was current {catch_up_ms:.0f} ms after the load"""


def wait_current(url: str, token: str) -> Any:
    """Returns the statistics once they have all events from before this call."""
    request = urllib.request.Request(
        f'{url}/v1/namespaces/{NAMESPACE}/statistics', headers={'Authorization': f'Bearer {token}'}
    )
    begin = time.monotonic()
    while (waited := time.monotonic() - begin) < DEADLINE_SECONDS:
        with urllib.request.urlopen(request) as response:
            report = json.load(response)
        lag_ms = report['freshness']['lagMs']
        if lag_ms is not None and lag_ms < min(waited * 1000, CURRENT_LAG_MS):
            return report
        time.sleep(0.02)
    sys.exit('scripts/bench: the reader did not catch up')


def measure(nodes: Cluster, directory: Path, options: argparse.Namespace) -> dict[str, float]:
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


def main() -> None:
    parser = argparse.ArgumentParser(prog='scripts/bench stats', description=__doc__)
    parser.add_argument('--concurrency', type=int, default=64, help='open workflows')
    parser.add_argument('--seconds', type=int, default=4, help='of each load')
    parser.add_argument('--payload', type=int, default=200, help='bytes of each step')
    parser.add_argument('--json', action='store_true')
    options = parser.parse_args()
    if min(options.concurrency, options.seconds) < 1:
        parser.error('--concurrency and --seconds must be at least 1')
    with cluster() as nodes, tempfile.TemporaryDirectory(prefix='pawl-bench.') as directory:
        figures = measure(nodes, Path(directory), options)
    print(json.dumps(figures) if options.json else REPORT.format(**figures))


if __name__ == '__main__':
    main()
