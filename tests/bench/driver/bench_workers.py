"""Compare many workers, each on its own connection, with one worker."""

import argparse
from functools import partial

import bench_steps
from figures import alternate, report
from harness import BenchError, build
from options import add_json, add_shared

REPORT = """\
{one[concurrency]} open workflows (medians of {one[runs]} runs in alternation)
  1 worker: {one[steps_per_s]} steps/s; CPU us/step: servers {one[cpu_us_per_step][servers]}, \
clients {one[cpu_us_per_step][client]}
  {many[workers]} workers: {many[steps_per_s]} steps/s; CPU us/step: \
servers {many[cpu_us_per_step][servers]}, clients {many[cpu_us_per_step][client]}
  ratio {ratio:.2f}"""


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=256, workers=256, seconds=4, payload=200, runs=3)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'steps')
    measure = partial(bench_steps.measure, options.concurrency, options.seconds, options.payload)
    systems = {'one': partial(measure, 1), 'many': partial(measure, options.workers)}
    results, errors = alternate('', options.runs, systems)
    if errors:
        raise BenchError('a run failed')
    one, many = (bench_steps.combine(results[name]) for name in systems)
    ratio = round(many['steps_per_s'] / one['steps_per_s'], 3)
    report(options, {'one': one, 'many': many, 'ratio': ratio}, REPORT)
