"""Compare the CPU time of a step with and without many signed-in identities.

During the load, the identities renew their credentials at the pace of five-minute tokens."""

import argparse
import contextlib
import itertools
from concurrent.futures import ThreadPoolExecutor, wait
from functools import partial

import bench_steps
from figures import Figures, alternate, median, report
from harness import BUILD, PAWL, BenchError, build, cluster
from issuing import Issuer
from options import add_json, add_number, add_shared

TOKEN_LIFE_S = 300
REPORT = """\
medians of {without[runs]} runs in alternation; CPU time of all servers
  no identities: {without[steps_per_s]} steps/s, {without[cpu_us_per_step][servers]} us/step
  {identities} identities: {with[steps_per_s]} steps/s, {with[cpu_us_per_step][servers]} us/step
  ratio of CPU time {ratio:.3f}"""


def measure(count: int, concurrency: int, seconds: int, payload: int, nodes: int) -> Figures:
    names = [f'sso:person-{number}' for number in range(count)]
    with cluster(nodes) as started, ThreadPoolExecutor(1) as pool:
        path = started.directory / 'sso.pawl'
        started.run(PAWL, 'auth', 'create', 'sso', '--can', 'issue:sso:*,work', '--out', path)
        with contextlib.closing(Issuer(BUILD, path)) as issuer:
            results = issuer.issue_all(names, 'work')
            load = pool.submit(started.native_steps, concurrency, seconds, payload)
            for name in itertools.cycle(names):
                if wait([load], TOKEN_LIFE_S / count).done:
                    break
                results.add(issuer.issue(name, 'work'))
        if results != {'OK'}:
            raise BenchError(f'issuing failed: {sorted(results)}')
        return dict(load.result())


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'identities', 10000, 'issued credentials')
    add_shared(parser, nodes=3, concurrency=64, seconds=4, payload=200, runs=5)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'steps', 'pawl_shared')
    load = (options.concurrency, options.seconds, options.payload)
    systems = {
        'without': partial(bench_steps.measure, *load, 1, options.nodes),
        'with': partial(measure, options.identities, *load, options.nodes),
    }
    results, errors = alternate('', options.runs, systems)
    if errors:
        raise BenchError('a run failed')
    figures: Figures = {name: median(runs) for name, runs in results.items()}
    cost_us = {name: each['cpu_us_per_step']['servers'] for name, each in figures.items()}
    figures |= {
        'identities': options.identities,
        'ratio': round(cost_us['with'] / cost_us['without'], 3),
        'lost': sum(each['lost'] for each in figures.values()),
    }
    report(options, figures, REPORT)
