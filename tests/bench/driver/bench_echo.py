"""Measure what the connections of many workers cost when a server only returns their frames."""

import argparse
import json

from figures import Figures, median, report
from harness import PROGRAMS, build, run
from options import add_json, add_shared

REPORT = """\
{exchanges_per_s} exchanges/s; CPU us/exchange: server {cpu_us_per_exchange[server]}, \
clients {cpu_us_per_exchange[client]} (medians of {runs} runs)"""


def measure(concurrency: int, seconds: int, connections: int) -> Figures:
    return dict(json.loads(run(PROGRAMS / 'echo', connections, concurrency, seconds)))


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=256, workers=256, seconds=4, runs=3)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('echo')
    load = (options.concurrency, options.seconds, options.workers)
    runs = [measure(*load) for _ in range(options.runs)]
    report(options, median(runs), REPORT)
