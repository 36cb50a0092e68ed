"""The part `typed` of scripts/bench code: what a Python function pays for typing its values."""

import contextlib
import json
import os
import statistics
import subprocess
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

import bench_dbos
from figures import Figures
from gateway_load import process_cpu_seconds
from harness import NAMESPACE, ROOT, BenchError, gateway_cluster, require

PYTHON = ROOT / 'build' / 'tools' / 'venv' / 'bin' / 'python'  # it has Pydantic
HERE = ROOT / 'tests' / 'bench' / 'sdk'
KINDS = ('dicts', 'dataclasses', 'pydantic')
WORKFLOWS_BY_KB = {20: 60, 200: 12}
LINES_PER_KB = 11
RATIO_MAX = 1.5
DBOS_RATIO_MAX_BY_KB = {20: 2}

Cost = Callable[[str, int], float]
"""Returns the CPU time of all processes for one workflow, by the kind and size of its order."""


def _order(kilobytes: int) -> str:
    lines = [{'sku': f'SKU-{i:06}', 'title': f'Article number {i}', 'quantity': i % 7 + 1,
              'price': f'{i % 90}.95', 'note': None} for i in range(kilobytes * LINES_PER_KB)]
    order = {'stage': 0, 'placed_at': '2030-01-31T10:00:00+00:00', 'tags': [], 'lines': lines}
    return json.dumps(order, separators=(',', ':'))


def _tree_seconds(pid: int) -> float:
    """Includes the children, such as the backends of PostgreSQL, while they run."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        children = Path(f'/proc/{pid}/task/{pid}/children').read_text().split()
        return process_cpu_seconds(pid) + sum(_tree_seconds(int(each)) for each in children)
    return 0.0


def _cost_ms(application: subprocess.Popen[str], servers: list[int], kind: str, size: int) -> float:
    assert application.stdout is not None
    pids, count = [application.pid, *servers], WORKFLOWS_BY_KB[size]
    before = sum(map(_tree_seconds, pids))
    print(f'["{kind}",{count},{_order(size)}]', file=application.stdin, flush=True)
    if application.stdout.readline() != '\n':
        raise BenchError(f'{application.args!r} has failed')
    return 1000 * (sum(map(_tree_seconds, pids)) - before) / count


@contextlib.contextmanager
def _application(
    words: list[object], environment: dict[str, str], servers: list[int]
) -> Iterator[Cost]:
    with subprocess.Popen(
        list(map(str, words)), env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            yield partial(_cost_ms, process, servers)
        finally:
            process.kill()


@contextlib.contextmanager
def _pawl() -> Iterator[Cost]:
    added = {'PAWL_NAMESPACE': NAMESPACE, 'PYTHONPATH': str(ROOT / 'sdk' / 'python' / 'src')}
    with (gateway_cluster() as setup,
          _application([PYTHON, HERE / 'typed_worker.py'], setup.environment | added,
                       [*setup.node_pids, setup.gateway_pid]) as cost):
        yield cost


@contextlib.contextmanager
def _dbos() -> Iterator[Cost]:
    with (bench_dbos.database() as server,
          _application([bench_dbos.PYTHON, bench_dbos.LOAD.with_name('typed.py'), server.url()],
                       os.environ | {'PYTHONPATH': str(HERE)}, [server.program.pid]) as cost):
        yield cost


def measure(runs: int) -> Figures:
    """Returns the median cost by the size of the order, the system and the kind."""
    require(str(PYTHON), 'scripts/install --tests')
    with contextlib.ExitStack() as stack:
        systems = {'python': stack.enter_context(_pawl())}
        if bench_dbos.is_installed():
            systems['dbos'] = stack.enter_context(_dbos())

        figures: Figures = {}
        for size in WORKFLOWS_BY_KB:
            _warm_up, *rounds = [{(name, kind): cost(kind, size)
                                  for kind in KINDS for name, cost in systems.items()}
                                 for _ in range(1 + runs)]
            figures[str(size)] = {
                name: {kind: statistics.median(each[name, kind] for each in rounds)
                       for kind in KINDS}
                for name in systems
            }
        return figures


def _comparison(ratio: float, base: str, goal: float | None) -> tuple[str, str, str]:
    verdict = f'goal: at most {goal}, {"met" if ratio <= goal else "MISSED"}' if goal else ''
    return 'python', f'{ratio:.2f} x {base}', verdict


def rows(figures: Figures) -> list[tuple[str, str, str]]:
    found = []
    for size, systems in figures.items():
        for kind, cost in systems['python'].items():
            found += [(name, f'{costs[kind]:.1f} ms of CPU with {kind}, {size} kB', '')
                      for name, costs in systems.items()]
            is_typed = kind != 'dicts'
            if is_typed:
                found.append(_comparison(cost / systems['python']['dicts'], 'dicts', RATIO_MAX))
            if 'dbos' in systems:
                goal = DBOS_RATIO_MAX_BY_KB.get(int(size)) if is_typed else None
                found.append(_comparison(cost / systems['dbos'][kind], 'dbos', goal))
    return found
