"""Compare many workers, each on its own connection, with one worker."""

import argparse
import os
from functools import partial

import bench_echo
import bench_steps
from figures import Figures, alternate, median, report
from harness import BenchError, build, last_release
from options import add_json, add_release, add_shared

REPORT = """\
{one[concurrency]} open workflows (medians of {one[runs]} runs in alternation)
  1 worker: {one[steps_per_s]} steps/s; CPU us/step: servers {one[cpu_us_per_step][servers]}, \
clients {one[cpu_us_per_step][client]}
  {many[workers]} workers: {many[steps_per_s]} steps/s; CPU us/step: \
servers {many[cpu_us_per_step][servers]}, clients {many[cpu_us_per_step][client]}
  ratio {ratio:.2f}
  the connections alone add {connections_us} us of CPU time to a step, which limits the ratio to \
{ratio_max:.2f} if no core is ever idle"""


def exchange_us(runs: list[Figures]) -> float:
    return float(sum(median(runs)['cpu_us_per_exchange'].values()))


def bound(one: Figures, connections_us: float) -> Figures:
    """Returns the ratio that many workers would reach if their frames were the only added cost."""
    step_us = one['cpu_us_per_step']['servers'] + one['cpu_us_per_step']['client'] + connections_us
    ratio = len(os.sched_getaffinity(0)) * 1e6 / step_us / one['steps_per_s']
    return {'connections_us': round(connections_us, 1), 'ratio_max': round(ratio, 3)}


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=256, workers=256, seconds=4, payload=200, runs=3)
    add_release(parser)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'steps', 'echo')
    measure = partial(bench_steps.measure, options.concurrency, options.seconds, options.payload)
    echo = partial(bench_echo.measure, options.concurrency, options.seconds)
    systems = {
        'one': partial(measure, 1),
        'many': partial(measure, options.workers),
        'echo, one': partial(echo, 1),
        'echo, many': partial(echo, options.workers),
    }
    compared = ('one', 'many') if options.release else ()
    for name in compared:
        systems[f'release_{name}'] = partial(systems[name], programs=last_release().programs)
    results, errors = alternate('', options.runs, systems)
    if errors:
        raise BenchError('a run failed')
    one, many = (bench_steps.combine(results[name]) for name in ('one', 'many'))
    ratio = round(many['steps_per_s'] / one['steps_per_s'], 3)
    added_us = exchange_us(results['echo, many']) - exchange_us(results['echo, one'])
    figures, template = {'one': one, 'many': many, 'ratio': ratio} | bound(one, added_us), REPORT
    for name in compared:
        figures[f'release_{name}'] = bench_steps.compare(results[name], results[f'release_{name}'])
        template += bench_steps.comparison_report(f'release_{name}')
    report(options, figures, template)
