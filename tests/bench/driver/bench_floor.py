"""Measure what the machine allows: three processes that only agree on records.

A record has 512 bytes, or the payload in whole blocks."""

import argparse
import json

from figures import Figures, median, report
from harness import PROGRAMS, build, free_ports, run, work_directory
from options import add_json, add_shared, given

REPORT = '{commits_per_s} commits/s, p50 {p50_ms} p99 {p99_ms} ms (medians of {runs} runs)'
PORT_COUNT = 4


def measure(*words: object) -> Figures:
    with work_directory() as directory:
        place = ('--directory', directory, '--port', free_ports(PORT_COUNT)[0])
        return dict(json.loads(run(PROGRAMS / 'floor', '--json', *place, *words)))


def add_options(parser: argparse.ArgumentParser) -> None:
    origin = parser.add_mutually_exclusive_group()
    origin.add_argument('--batched', action='store_true', help='submit in the leader (default)')
    origin.add_argument('--client', action='store_true', help='submit from a client process')
    add_shared(parser, concurrency=None, seconds=None, payload=None, runs=5)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('floor')
    words = given(options, 'client', 'concurrency', 'seconds', 'payload')
    report(options, median([measure(*words) for _ in range(options.runs)]), REPORT)
