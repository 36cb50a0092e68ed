"""The part `typed` of scripts/bench code: what a Python function pays for typing its values."""

import json
import statistics
import time

from figures import Figures
from harness import (
    NAMESPACE,
    PAWL,
    ROOT,
    BenchError,
    GatewayCluster,
    background,
    cpu_seconds,
    gateway_cluster,
    require,
)

PYTHON = ROOT / 'build' / 'tools' / 'venv' / 'bin' / 'python'  # it has Pydantic
WORKER = ROOT / 'tests' / 'bench' / 'sdk' / 'typed_worker.py'
KINDS = ('dicts', 'dataclasses', 'pydantic')
WORKFLOWS_BY_KB = {20: 40, 200: 10}
LINES_PER_KB = 11
RATIO_MAX = 1.5


def _order(kilobytes: int) -> str:
    lines = [{'sku': f'SKU-{i:06}', 'title': f'Article number {i}', 'quantity': i % 7 + 1,
              'price': f'{i % 90}.95', 'note': None} for i in range(kilobytes * LINES_PER_KB)]
    order = {'stage': 0, 'placed_at': '2030-01-31T10:00:00+00:00', 'tags': [], 'lines': lines}
    return json.dumps(order, separators=(',', ':'))


def _cost_ms(setup: GatewayCluster, worker_pid: int, kind: str, kilobytes: int) -> float:
    """Returns the CPU time of the servers and the worker for one workflow."""
    pids = [*setup.node_pids, setup.gateway_pid, worker_pid]
    order, count = _order(kilobytes), WORKFLOWS_BY_KB[kilobytes]
    before = sum(map(cpu_seconds, pids))
    for _ in range(count):
        setup.run(PAWL, '-n', NAMESPACE, 'wf', 'start', kind, '-i', '-', '--wait', stdin=order)
    return 1000 * (sum(map(cpu_seconds, pids)) - before) / count


def measure(runs: int) -> Figures:
    """Returns the median cost of each kind, by the size of the order."""
    require(str(PYTHON), 'scripts/install --tests')
    added = {'PAWL_NAMESPACE': NAMESPACE, 'PYTHONPATH': str(ROOT / 'sdk' / 'python' / 'src')}
    with (gateway_cluster() as setup,
          background([PYTHON, WORKER], setup.environment | added) as worker):
        while 'typed_worker' not in setup.run(PAWL, 'worker', 'ls'):
            if worker.poll() is not None:
                raise BenchError('the typed worker did not start')
            time.sleep(0.1)

        figures: Figures = {}
        for size in WORKFLOWS_BY_KB:
            rounds = [{kind: _cost_ms(setup, worker.pid, kind, size) for kind in KINDS}
                      for _ in range(runs)]
            figures[str(size)] = {kind: statistics.median(each[kind] for each in rounds)
                                  for kind in KINDS}
        return figures


def rows(figures: Figures) -> list[tuple[str, str, str]]:
    found = []
    for size, costs in figures.items():
        found.append(('python', f'{costs["dicts"]:.0f} ms of CPU with dicts, {size} kB', ''))
        for kind in KINDS[1:]:
            ratio = costs[kind] / costs['dicts']
            verdict = 'met' if ratio <= RATIO_MAX else 'MISSED'
            found.append(('python', f'{ratio:.2f} x that with {kind}',
                          f'goal: at most {RATIO_MAX}, {verdict}'))
    return found
