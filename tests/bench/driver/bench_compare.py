"""Compare pawl with the machine's floor and, where they are installed, etcd, DBOS and Restate.

The systems run in alternation. A system that fails is reported, and the others continue; the
exit status is 1 only if pawl failed."""

import argparse
import json
from collections.abc import Callable
from functools import partial
from pathlib import Path

import bench_dbos
import bench_etcd
import bench_floor
import bench_restate
import bench_steps
import chart
from figures import Figures, alternate, median, table
from harness import BenchError, build
from options import add_json, add_shared, given, positive

LATENCY = '{p50_ms}/{p99_ms}'
COLUMNS = [  # the system, the heading and the cell
    ('batched', 'floor, in the leader', '{commits_per_s}'),
    ('client', 'floor, from a client', '{commits_per_s}'),
    ('steps', 'pawl steps/s', '{steps_per_s}'),
    ('of_batched', 'of the first', '{ratio:.3f}'),
    ('steps', 'workflow p50/p99 ms', LATENCY),
    ('steps', 'CPU us/step: servers', '{cpu_us_per_step[servers]}'),
    ('steps', 'client', '{cpu_us_per_step[client]}'),
    ('steps', 'syncs/step', '{syncs_per_step}'),
    ('etcd', 'etcd puts/s', '{puts_per_s}'),
    ('of_etcd', 'pawl/etcd', '{ratio:.2f}'),
    ('etcd', 'p50/p99 ms', LATENCY),
    ('etcd', 'CPU us/put', '{cpu_us_per_put[servers]}'),
    ('dbos', 'DBOS steps/s', '{steps_per_s}'),
    ('dbos', 'workflow p50/p99 ms', LATENCY),
    ('restate', 'Restate steps/s', '{steps_per_s}'),
    ('restate', 'workflow p50/p99 ms', LATENCY),
    ('restate', 'CPU us/step: server', '{cpu_us_per_step[server]}'),
    ('restate', 'worker', '{cpu_us_per_step[worker]}'),
]
RATIOS = {'batched': 'commits_per_s', 'etcd': 'puts_per_s'}
CHARTED = [
    ('steps', 'steps_per_s', 'pawl, steps on 3 nodes'),
    ('etcd', 'puts_per_s', 'etcd, puts on 3 nodes'),
    ('restate', 'steps_per_s', 'Restate, steps on 1 node'),
    ('dbos', 'steps_per_s', 'DBOS, steps on 1 node'),
]

Systems = dict[str, Callable[[], Figures]]


def installed_systems(options: argparse.Namespace, concurrency: int) -> Systems:
    words = ['--concurrency', concurrency, *given(options, 'payload')]
    payload = 200 if options.payload is None else options.payload
    systems: Systems = {
        name: partial(bench_floor.measure, f'--{name}', '--seconds', options.seconds, *words)
        for name in ('batched', 'client')
    }
    load = (concurrency, options.seconds, payload, options.workers)
    systems['steps'] = partial(bench_steps.measure, *load)
    if bench_etcd.is_installed():
        systems['etcd'] = partial(bench_etcd.measure, options.seconds, *words)
    if bench_restate.is_installed():
        measure = partial(bench_restate.measure, options.partitions)
        systems['restate'] = partial(measure, options.seconds, *words)
    if bench_dbos.is_installed():
        systems['dbos'] = partial(bench_dbos.measure, concurrency, options.seconds, payload)
    return {name: systems[name] for name in systems if name not in options.without}


def compare(concurrency: int, run_count: int, systems: Systems) -> Figures:
    """Returns the medians of each system's successful runs, and `failed` if a run failed."""
    results, errors = alternate(f'c={concurrency}, ', run_count, systems)
    row: Figures = {'concurrency': concurrency}
    for name, runs in results.items():
        row[name] = bench_steps.combine(runs) if name == 'steps' else median(runs)
    for name, rate in RATIOS.items():
        if 'steps' in row and name in row:
            row[f'of_{name}'] = row['steps']['steps_per_s'] / row[name][rate]
    return row | ({'failed': errors} if errors else {})


def cell(row: Figures, system: str, template: str) -> str:
    if system not in row:
        return 'failed' if system in row.get('failed', {}) else '-'
    return template.format(**row[system] if system[:3] != 'of_' else {'ratio': row[system]})


def describe(rows: list[Figures], run_count: int) -> str:
    cells = [['c', *(heading for _, heading, _ in COLUMNS)]]
    cells += [[row['concurrency'], *(cell(row, c[0], c[2]) for c in COLUMNS)] for row in rows]
    title = f'medians of {run_count} runs in alternation; three servers each (DBOS, Restate: one)'
    failures = [
        f'c={row["concurrency"]}: {name} failed in {len(errors)} of {run_count} runs: {errors[0]}'
        for row in rows
        for name, errors in row.get('failed', {}).items()
    ]
    return '\n'.join([title, table(cells), *failures])


def draw(rows: list[Figures]) -> str:
    groups = {
        f'{row["concurrency"]} in flight': {
            label: row[name][rate] for name, rate, label in CHARTED if name in row
        }
        for row in rows
    }
    return chart.bars('Durable operations per second, all processes on one machine', groups)


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        '--concurrency',
        type=lambda text: [positive(part) for part in text.split(',')],
        default=[1, 16, 64, 256],
        metavar='N,...',
        help='open workflows, or requests in flight (default: 1,16,64,256)',
    )
    add_shared(parser, workers=1, seconds=4, payload=None, runs=5)
    parser.add_argument(
        '--without',
        choices=['batched', 'client', 'dbos', 'etcd', 'restate'],
        action='append',
        default=[],
        help='leave out a floor or another system; may be repeated',
    )
    parser.add_argument('--chart', type=Path, metavar='FILE', help='also draw the rates, as SVG')
    bench_restate.add_partitions(parser)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    targets = {'etcd': 'etcd_puts', 'restate': 'restate_steps', 'steps': 'steps'}
    targets['dbos'] = 'documents'
    build('programs', *(targets.get(name, 'floor') for name in installed_systems(options, 1)))
    rows = [compare(c, options.runs, installed_systems(options, c)) for c in options.concurrency]
    print(json.dumps(rows, indent=2) if options.json else describe(rows, options.runs))
    if options.chart:
        try:
            options.chart.write_text(draw(rows))
        except OSError as error:
            raise BenchError(f'cannot write {options.chart}: {error.strerror}') from None
    if any('steps' in row.get('failed', {}) for row in rows):
        raise BenchError('a run of pawl failed')
