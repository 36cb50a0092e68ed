"""The growth cases of `scripts/bench shapes`: the CPU time of an item in wide and narrow runs."""

import contextlib
import json
import os
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

from figures import Figures, median, progress, table
from harness import (
    CURRENT,
    NAMESPACE,
    PAWL,
    ROOT,
    BenchError,
    GatewayCluster,
    background,
    gateway_cluster,
)

WORKER = ROOT / 'tests' / 'bench' / 'sdk' / 'growth_worker.py'
OPEN_ITEMS = 64
NARROW_REPEATS = 4  # one narrow run is too short to contain its share of the flushes


def summing_loop(items: str, task: dict[str, Any]) -> list[dict[str, Any]]:
    loop = {'for': {'in': items}, 'do': [{'item': task}], 'output': {'as': 'add'}}
    return [{'each': loop | {'metadata': {'pawl': {'concurrency': OPEN_ITEMS}}}}]


CHILD = {'namespace': NAMESPACE, 'name': 'definition-child', 'version': 'latest'}
MAIL = {'to': '${ $item.email }', 'campaign': '${ $workflow.input.campaign }'}
MERGE = '${ reduce range(.) as $k ({}; . * {"c\\($k % 1000)": {n: ($k + 1)}}) | map(.n) | max }'
DEFINITIONS: dict[str, list[dict[str, Any]]] = {
    'definition-child': [{'one': {'call': 'bench.one'}}],
    'definition-children': summing_loop('[range(.)]', {'run': {'workflow': CHILD}}),
    'input-reads': summing_loop('.customers', {'call': 'bench.one', 'with': MAIL}),
    'merged-records': [{'merge': {'set': {'count': MERGE}, 'output': {'as': '.count'}}}],
}


def mailing(count: int) -> object:
    customers = [
        {'id': k, 'email': f'{os.urandom(8).hex()}@example.com', 'name': os.urandom(10).hex()}
        | {'tier': k % 3, 'active': True}
        for k in range(count)
    ]
    return {'customers': customers, 'campaign': 'spring'}


@dataclass(frozen=True)
class Case:
    """A workflow of the case's name, which returns the number of its items."""

    narrow: int
    wide: int
    goals: dict[str, float]  # the largest ratio of the wide run to each other load
    make_input: Callable[[int], object] = int
    definition: str | None = None  # does the same job as the function
    measured: str = 'node'  # or 'workers'
    workers: int = 1
    worker_options: dict[str, int] = field(default_factory=lambda: {'concurrency': OPEN_ITEMS})


CASES = {
    'function-children': Case(
        100, 10_000, {'narrow': 1.5, 'definition': 2}, definition='definition-children'
    ),
    'event-waits': Case(100, 1000, {'narrow': 1.5}),
    'input-reads': Case(800, 8000, {'narrow': 1.3}, make_input=mailing),
    'merged-records': Case(1000, 10_000, {'narrow': 1.3}),
    'inline-steps': Case(
        200, 2000, {'narrow': 1.2}, measured='workers', workers=3, worker_options={}
    ),
}


@contextlib.contextmanager
def served(case: Case) -> Iterator[tuple[GatewayCluster, list[int]]]:
    """Starts one node, a gateway and the workers. Also yields the processes to measure."""
    with gateway_cluster(1) as setup, contextlib.ExitStack() as stack:
        for name, tasks in DEFINITIONS.items():
            setup.deploy(name, tasks)

        words: list[object] = [sys.executable, WORKER, json.dumps(case.worker_options)]
        environment = setup.environment | {'PAWL_NAMESPACE': NAMESPACE} | CURRENT.sdk_variables
        workers = [stack.enter_context(background(words, environment)) for _ in range(case.workers)]
        while setup.run(PAWL, 'worker', 'ls').count(WORKER.stem) < case.workers:
            if any(worker.poll() is not None for worker in workers):
                raise BenchError('the Python worker did not start')
            time.sleep(0.1)

        pids = {'node': setup.node_pids, 'workers': [worker.pid for worker in workers]}
        yield setup, pids[case.measured]


def exact_cpu_seconds(pid: int) -> float:
    """Reads the clock of clock_getcpuclockid(3). /proc has only ticks, or only living threads."""
    return time.clock_gettime(~pid << 3 | 2)


def measure(name: str, run_count: int, wide_max: int | None) -> Figures:
    """Returns the median CPU time of an item in each load, and the ratios of those medians."""
    case = CASES[name]
    wide = min(case.wide, wide_max or case.wide)
    narrow = min(case.narrow, wide)
    loads = {'narrow': (name, narrow, NARROW_REPEATS), 'wide': (name, wide, 1)}
    if case.definition is not None:
        loads['definition'] = (case.definition, wide, 1)

    with served(case) as (setup, pids):

        def item_us(workflow: str, count: int, repeats: int) -> int:
            words = (PAWL, 'wf', 'start', workflow, '-n', NAMESPACE, '-i', '-', '--wait')
            data = json.dumps(case.make_input(count), separators=(',', ':'))
            before = sum(map(exact_cpu_seconds, pids))
            for _ in range(repeats):
                if json.loads(setup.run(*words, stdin=data)) != count:
                    raise BenchError(f"the workflow '{workflow}' returned a wrong result")
            return round((sum(map(exact_cpu_seconds, pids)) - before) * 1e6 / (count * repeats))

        item_us(name, narrow, 2)  # A cold narrow run would make the ratio look better.
        runs = []
        for run in range(1, run_count + 1):
            runs.append({label: item_us(*load) for label, load in loads.items()})
            progress(f'{name}, run {run} of {run_count}: CPU us per item {runs[-1]}')

    cost = median(runs)
    return {
        'items': {label: count for label, (_, count, _) in loads.items()},
        'cpu_us_per_item': {label: cost[label] for label in loads},
        'ratio_to': {label: round(cost['wide'] / cost[label], 2) for label in case.goals},
    }


def describe(results: Figures) -> str:
    rows: list[list[object]] = [['case', 'CPU of', 'us per item', 'against', 'ratio', 'goal']]
    for name, figures in results.items():
        case, items = CASES[name], figures['items']
        cost = {key: f'{us} among {items[key]}' for key, us in figures['cpu_us_per_item'].items()}
        for base, ratio in figures['ratio_to'].items():
            goal = f'{case.goals[base]}, {"met" if ratio <= case.goals[base] else "MISSED"}'
            rows.append([name, case.measured, cost['wide'], f'{cost[base]} ({base})', ratio, goal])
    return table(rows)
