"""The part `functions` of `scripts/bench production`: large orders through three steps."""

import argparse
from collections.abc import Callable
from functools import partial

import bench_restate
import production_pawl
import production_rivals
from figures import Figures, alternate, median
from harness import CURRENT, PAWL, BenchError
from production_job import HERE, Job
from served import served_cluster

ORDER_KB = (20, 200)
OPEN_WORKFLOWS = 8
LIGHT_WORKFLOWS = 50
RIVAL = 'restate-cluster'


def measure_pawl(options: argparse.Namespace, order: Figures) -> Figures:
    with served_cluster(has_statistics=True) as cluster:
        variables = {'PAWL_TOKEN': cluster.environment['PAWL_TOKEN'], **CURRENT.sdk_variables}
        settings = {'urls': cluster.urls, **order}
        job = Job(HERE / 'pawl_function.mjs', cluster.directory, options, settings, variables)
        with job.worker() as worker:
            production_pawl.wait_until(
                'the worker to poll', lambda: 'pawl_function' in cluster.run(PAWL, 'worker', 'ls')
            )
            return job.measure(cluster.part_pids | {'worker': [worker]})


def measure(given: argparse.Namespace) -> dict[int, dict[str, Figures]]:
    """Returns the medians of pawl, and of the rival if it is installed, for each size in kB."""
    load = {'namespaces': 1, 'concurrency': OPEN_WORKFLOWS, 'light': LIGHT_WORKFLOWS}
    options = argparse.Namespace(**vars(given) | load)

    medians = {}
    for size in ORDER_KB:
        order = {'orderBytes': 1000 * size}
        systems: dict[str, Callable[[], Figures]] = {'pawl': partial(measure_pawl, options, order)}
        if bench_restate.is_installed():
            systems[RIVAL] = partial(production_rivals.measure_restate, options, RIVAL, **order)

        results, errors = alternate(f'{size} kB, ', options.runs, systems)
        if 'pawl' in errors:
            raise BenchError(errors['pawl'][0])
        medians[size] = {name: median(runs) for name, runs in results.items()}
    return medians
