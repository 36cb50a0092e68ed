"""Measure puts into three etcd members with their default settings.

Values have 256 bytes, or the payload, and go to the leader over gRPC."""

import argparse
import contextlib
import shutil

import peers
from figures import Figures, median, report
from harness import build, commas, free_ports, require, server, work_directory
from options import add_json, add_shared, given

REPORT = """\
c={concurrency}: {puts_per_s} puts/s, p50 {p50_ms} p99 {p99_ms} ms (medians of {runs} runs)
  CPU us/put: all servers {cpu_us_per_put[servers]} (leader {cpu_us_per_put[leader]}, \
followers {cpu_us_per_put[followers]}), client {cpu_us_per_put[client]}"""


def is_installed() -> bool:
    return shutil.which('etcd') is not None


def is_leader(port: int) -> bool:
    return '\netcd_server_is_leader 1' in (peers.fetch(port, '/metrics') or '')


def measure(seconds: int, *words: object) -> Figures:
    ports = free_ports(6)
    urls = [f'http://127.0.0.1:{port}' for port in ports]
    members = commas(f'e{k}={urls[3 + k]}' for k in range(3))
    with work_directory() as directory, contextlib.ExitStack() as stack:
        pids = []
        for k in range(3):
            command: list[object] = [
                *('etcd', '--name', f'e{k}', '--data-dir', directory / f'e{k}'),
                *('--initial-cluster', members, '--initial-cluster-state', 'new'),
                *('--listen-client-urls', urls[k], '--advertise-client-urls', urls[k]),
                *('--listen-peer-urls', urls[3 + k], '--initial-advertise-peer-urls', urls[3 + k]),
            ]
            pids.append(stack.enter_context(server(command, directory / f'e{k}.log')))
        port = peers.wait_for_port(
            'etcd', lambda: next(filter(is_leader, ports[:3]), None), directory
        )
        return peers.load('etcd_puts', port, pids, seconds, *words)


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=64, seconds=4, payload=None, runs=5)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    require('etcd', 'scripts/install --etcd')
    build('etcd_puts')
    words = given(options, 'concurrency', 'payload')
    report(options, median([measure(options.seconds, *words) for _ in range(options.runs)]), REPORT)
