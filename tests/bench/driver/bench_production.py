"""Measure pawl as installed, against the last release and one and three Restate nodes.

Three `pawl serve` with default settings run orders of 2 kB through the TypeScript SDK, with random
IDs, five attributes and 20 namespaces. The part `functions` passes orders of 20 and 200 kB through
a function instead. Restate is omitted unless it is installed.
The exit status is 1 only if pawl failed."""

import argparse
import json
import os
from collections.abc import Callable
from functools import partial
from pathlib import Path

import bench_restate
import production_functions
import production_pawl
import production_rivals
from figures import Figures, alternate, median, table, warm_until_steady
from harness import BUILD, CURRENT, ROOT, BenchError, build, cluster, last_release, run
from options import add_json, add_number, add_shared

RIVALS = tuple(production_rivals.NODE_COUNTS)
LOADS = ('pawl', 'statistics', 'release', *RIVALS, 'steps')
PARTS = (*LOADS, 'idle', 'growth', 'versions', 'functions')
NAMES = {
    'pawl': 'pawl',
    'statistics': 'pawl without statistics',
    'release': 'the last release',
    'restate': 'Restate',
    'restate-cluster': 'three Restate nodes',
}

Systems = dict[str, Callable[[], Figures]]
Results = dict[str, list[Figures]]


def is_chosen(options: argparse.Namespace, part: str) -> bool:
    return part in (options.only or PARTS) and part not in options.without


def measure_steps(options: argparse.Namespace, programs: Path) -> Figures:
    with cluster(programs=programs) as nodes:
        warm_until_steady(lambda seconds: nodes.native_steps(options.concurrency, seconds, 200))
        figures = nodes.native_steps(options.concurrency, options.seconds, 200)
        return {'steps_per_s': figures['steps_per_s'], 'node_memory_mb': nodes.node_memory_mb()}


def choose_systems(options: argparse.Namespace) -> Systems:
    load = partial(production_pawl.measure_load, options)
    loads: Systems = {
        'pawl': partial(load, CURRENT, True),
        'statistics': partial(load, CURRENT, False),
        'release': lambda: load(last_release(), True),
    }
    for name in RIVALS if bench_restate.is_installed() else ():
        loads[name] = partial(production_rivals.measure_restate, options, name)
    systems = {name: each for name, each in loads.items() if is_chosen(options, name)}

    if is_chosen(options, 'steps'):
        build('steps')
        systems['steps'] = partial(measure_steps, options, BUILD)
        systems['release steps'] = partial(measure_steps, options, last_release().programs)
    return systems


def ratio(own: float, base: float) -> Figures:
    return {'ratio': own / base, 'own': own, 'base': base}


def compare(results: Results) -> Figures:
    """Returns the ratios between the medians of the systems that were measured."""
    rows: list[tuple[str, str, str, Callable[[Figures], float]]] = [
        *(
            (f'{label}, against {NAMES[base]}', 'pawl', base, figure)
            for base in ('release', *RIVALS)
            for label, figure in (
                ('steps/s', rate),
                ('CPU us per step of all processes', partial(cpu_us, 'all')),
                ('CPU us per step of all servers', partial(cpu_us, 'servers')),
            )
        ),
        ('steps/s with statistics, against without', 'pawl', 'statistics', rate),
        (
            'store bytes per finished run, against the last release',
            'pawl',
            'release',
            lambda figures: figures['store_bytes_per_run'],
        ),
        ('steps/s of `steps`, against the last release', 'steps', 'release steps', rate),
        (
            'MB of a node in `steps`, against the last release',
            'steps',
            'release steps',
            lambda figures: figures['node_memory_mb'],
        ),
    ]
    return {
        label: ratio(figure(median(results[own])), figure(median(results[base])))
        for label, own, base, figure in rows
        if own in results and base in results
    }


def rate(figures: Figures) -> float:
    return float(figures['steps_per_s'])


def cpu_us(part: str, figures: Figures) -> float:
    return float(figures['cpu_us_per_step'][part])


def measure_scale(options: argparse.Namespace) -> Figures:
    ratios = {}
    if is_chosen(options, 'idle'):
        size = partial(production_pawl.measure_idle_mb, options)
        label = f'MB of {production_pawl.IDLE_WORKERS} idle workers, against the last release'
        ratios[label] = ratio(size(CURRENT), size(last_release()))
    if is_chosen(options, 'growth'):
        for name, cost in production_pawl.measure_growth(options).items():
            label = f'ms among {10 * options.unrelated} unrelated runs, against a tenth: {name}'
            ratios[label] = ratio(cost['after'], cost['before'])
    if is_chosen(options, 'versions'):
        cost = production_pawl.measure_versions(options)
        label = 'CPU us per step of the nodes among 800 active versions, against 20'
        ratios[label] = ratio(cost['after'], cost['before'])
    return ratios


def measure_functions(options: argparse.Namespace) -> tuple[dict[str, Figures], Figures]:
    """Returns the figures of each system and size, and the ratios between the systems."""
    systems: dict[str, Figures] = {}
    ratios: Figures = {}
    for size, medians in production_functions.measure(options).items():
        job = f'function at {size} kB, {production_functions.OPEN_WORKFLOWS} open'
        systems |= {f'{NAMES[name]}, {job}': figures for name, figures in medians.items()}
        compared = compare({name: [figures] for name, figures in medians.items()})
        ratios |= {f'{job}: {label}': row for label, row in compared.items()}
    return systems, ratios


def describe_setting(options: argparse.Namespace, results: Results) -> list[str]:
    lines = [
        f'all processes on {len(os.sched_getaffinity(0))} cores; {options.concurrency} open '
        f'workflows in {options.namespaces} namespaces; '
        f'SDKs on Node.js {run("node", "--version").strip()}',
        f'pawl ran on three pawl serve, after {options.age} earlier runs',
    ]
    for name in RIVALS:
        if name in results:
            restate = production_rivals.describe_restate(options, name)
            lines.append(f'{NAMES[name]} ran on an empty store: {restate}')
    return lines


def describe(report: Figures) -> str:
    systems: list[list[object]] = [['', 'runs', 'steps/s', 'p50/p99 ms', 'CPU us/step']]
    for name, figures in report['systems'].items():
        cpu = ', '.join(f'{part} {us:.0f}' for part, us in figures['cpu_us_per_step'].items())
        latency = f'{figures["p50_ms"]:.0f}/{figures["p99_ms"]:.0f}'
        title = NAMES.get(name, name)
        systems.append([title, figures['runs'], f'{rate(figures):.0f}', latency, cpu])
    ratios = [
        [label, f'{row["ratio"]:.2f}', f'({row["own"]:.1f} / {row["base"]:.1f})']
        for label, row in report['ratios'].items()
    ]
    notes = [
        f'{NAMES[name]}: a node used {figures["node_memory_mb"]:.0f} MB of its own memory; all '
        f'statistics were complete {figures["statistics_catch_up_s"]:.1f} s after the load'
        for name, figures in report['systems'].items()
        if name in ('pawl', 'release')
    ]
    notes += [f'{name} failed: {errors[0]}' for name, errors in report['failed'].items()]
    parts = ('\n'.join(report['setting']), table(systems), table(ratios), '\n'.join(notes))
    return '\n\n'.join(part for part in parts if part)


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=256, seconds=10, runs=3)
    add_number(parser, 'namespaces', 20, 'namespaces, each with a worker and a client')
    add_number(parser, 'age', 0, "finished runs in pawl's store before the load", zero=True)
    add_number(parser, 'light', 500, 'workflows of the light load that each system starts with')
    add_number(parser, 'warm-up', 20, 'least seconds of the full load that are not counted')
    add_number(parser, 'unrelated', 10_000, 'runs next to a quiet namespace, which grow tenfold')
    for name, parts, text in (
        ('--only', PARTS, 'measure only these parts'),
        ('--without', (*PARTS, 'temporal'), 'omit these parts; Temporal is always omitted'),
    ):
        parser.add_argument(name, choices=parts, nargs='+', action='extend', default=[], help=text)
    bench_restate.add_partitions(parser)
    add_number(parser, 'cluster-partitions', 1, 'partitions of the three Restate nodes')
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs')
    run(ROOT / 'scripts' / 'build-typescript')
    results, errors = alternate('', options.runs, choose_systems(options))
    ratios = compare(results)
    systems = {name: median(results[name]) for name in NAMES if name in results}
    try:
        ratios |= measure_scale(options)
        if is_chosen(options, 'functions'):
            function_systems, function_ratios = measure_functions(options)
            systems |= function_systems
            ratios |= function_ratios
    except BenchError as error:
        errors['scale'] = [str(error)]

    report = {
        'setting': describe_setting(options, results),
        'systems': systems,
        'ratios': ratios,
        'failed': errors,
    }
    print(json.dumps(report, indent=2) if options.json else describe(report))
    if errors.keys() - set(RIVALS):
        raise BenchError('a run of pawl failed')
