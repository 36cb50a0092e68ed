"""Measure the throughput, latency and CPU time of three-step workflows through libpawl."""

import argparse
import statistics
from functools import partial
from pathlib import Path

from figures import Figures, alternate, median, report
from harness import BUILD, BenchError, build, cluster, last_release
from options import add_json, add_release, add_shared

REPORT = """\
c={concurrency}, {workers} workers: {steps_per_s} steps/s, {workflows_per_s} workflows/s; \
workflow p50 {p50_ms} p99 {p99_ms} p99.9 {p999_ms} ms (medians of {runs} runs)
  CPU us/step: all servers {cpu_us_per_step[servers]} (leader {cpu_us_per_step[leader]}, \
followers {cpu_us_per_step[followers]}), client with worker {cpu_us_per_step[client]}
  log syncs on the node asked: {syncs_per_s}/s, {syncs_per_step} a step; \
{commits_per_step} commits/step, {lost} lost
  p99 is at most {tail_ratio_max} times p50 in a run"""


def measure(
    concurrency: int,
    seconds: int,
    payload: int,
    workers: int,
    nodes: int = 3,
    loop: bool = False,
    programs: Path = BUILD,
) -> Figures:
    with cluster(nodes, programs) as started:
        return dict(started.native_steps(concurrency, seconds, payload, workers, loop))


def combine(runs: list[Figures]) -> Figures:
    ratio = max(run['p99_ms'] / run['p50_ms'] if run['p50_ms'] else 0 for run in runs)
    return median(runs) | {'tail_ratio_max': round(ratio, 2)}


def compare(own: list[Figures], released: list[Figures]) -> Figures:
    """Returns the last release's figures, with today's rate as a ratio in each pair of runs."""
    ratios = [a['steps_per_s'] / b['steps_per_s'] for a, b in zip(own, released, strict=True)]
    spread = {'median': statistics.median(ratios), 'min': min(ratios), 'max': max(ratios)}
    return combine(released) | {'ratio': {name: round(spread[name], 3) for name in spread}}


def comparison_report(key: str) -> str:
    """Returns the template of a line about the result of `compare` that is stored under `key`."""
    return (
        '\n  last release, {@[workers]} workers: {@[steps_per_s]} steps/s, servers '
        '{@[cpu_us_per_step][servers]} us/step; this build has {@[ratio][median]} times its rate '
        '({@[ratio][min]} to {@[ratio][max]})'
    ).replace('@', key)


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, nodes=3, concurrency=64, workers=1, seconds=4, payload=200, runs=5)
    parser.add_argument('--loop', action='store_true', help='run the worker in an event loop')
    add_release(parser)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    if options.loop and options.workers > 1:
        raise SystemExit('--loop measures one worker; omit --workers')
    build('programs', 'steps')
    load = (options.concurrency, options.seconds, options.payload, options.workers, options.nodes)
    own = partial(measure, *load, options.loop)
    if not options.release:
        report(options, combine([own() for _ in range(options.runs)]), REPORT)
        return

    systems = {'pawl': own, 'release': partial(own, programs=last_release().programs)}
    results, errors = alternate('', options.runs, systems)
    if errors:
        raise BenchError('a run failed')
    figures = combine(results['pawl']) | {'release': compare(results['pawl'], results['release'])}
    report(options, figures, REPORT + comparison_report('release'))
