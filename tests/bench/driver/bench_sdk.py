"""Measure the SDKs: rates against libpawl and Restate, memory, large steps and sandboxes."""

import argparse
import contextlib
import dataclasses
import json
import statistics
import sys
import timeit
from collections.abc import Callable, Iterator
from functools import partial

import bench_restate
import sdk_costs
from figures import Figures, alternate
from gateway_load import measure_load, measure_native, warm_up
from harness import (
    HTTP_LOAD,
    NAMESPACE,
    ROOT,
    BenchError,
    GatewayCluster,
    background,
    build,
    documents,
    gateway_cluster,
    run,
    status_number,
)
from options import add_json, add_number, add_shared, given

HERE = ROOT / 'tests' / 'bench' / 'sdk'
JAVA_BENCH = HERE / 'java' / 'target' / 'bench.jar'
PROGRAMS: dict[str, list[object]] = {
    'typescript': ['node', HERE / 'load.mjs'],
    'go': [ROOT / 'build' / 'sdk' / 'go-bench'],
    'java': ['java', '-Xmx64m', '-XX:+ExitOnOutOfMemoryError', '-jar', JAVA_BENCH],
    'python': [sys.executable, HERE / 'python_worker.py'],
}
PARTS = ('rate', 'memory', 'large', 'sandbox')
WARM_UP_SECONDS = 15  # JavaScript needs it
JAVA_WARM_UP_SECONDS = 60  # two JIT compilers share the cores with the cluster
RESTATE_SECONDS_MIN = 10  # Restate needs several seconds to reach its rate


@contextlib.contextmanager
def served(options: argparse.Namespace, language: str) -> Iterator[tuple[GatewayCluster, int]]:
    """Starts a cluster, a gateway and one worker. Yields the set-up and the worker's pid."""
    with gateway_cluster() as setup:
        warm_up(setup, options)
        added = {'PAWL_NAMESPACE': NAMESPACE, 'PYTHONPATH': str(ROOT / 'sdk' / 'python' / 'src')}
        setup = dataclasses.replace(setup, environment=setup.environment | added)
        with background(PROGRAMS[language], setup.environment) as worker:
            yield setup, worker.pid


def c_load(options: argparse.Namespace) -> list[object]:
    return [HTTP_LOAD, 'steps', options.concurrency, 0, options.seconds, options.payload]


def measure_python_codec(payload: int) -> Figures:
    values = json.loads(documents(payload))[:256]
    passes = timeit.repeat(lambda: [json.loads(json.dumps(v)) for v in values], repeat=50, number=1)
    return {'codec_us_per_document': min(passes) * 1e6 / len(values)}


def measure_rate(options: argparse.Namespace, language: str) -> Figures:
    uncounted = JAVA_WARM_UP_SECONDS if language == 'java' else WARM_UP_SECONDS
    client = [options.concurrency, uncounted, options.seconds]
    load = c_load(options) if language == 'python' else PROGRAMS[language] + client
    codec = measure_python_codec(options.payload) if language == 'python' else {}
    with served(options, language) as (setup, pid):
        return measure_load(setup, load, options.payload, worker=pid) | codec


def measure_rates(options: argparse.Namespace, languages: list[str]) -> Figures:
    systems: dict[str, Callable[[], Figures]] = {'native': partial(measure_native, options)}
    systems |= {language: partial(measure_rate, options, language) for language in languages}
    if bench_restate.is_installed() and 'typescript' in languages:
        build('restate_steps')
        seconds = max(options.seconds, RESTATE_SECONDS_MIN)
        words = given(options, 'concurrency', 'payload')
        systems['restate'] = partial(bench_restate.measure, options.partitions, seconds, *words)
    results, errors = alternate('', options.runs, systems)
    if errors.keys() - {'restate'}:
        raise BenchError('a run of pawl failed')
    return {
        f'{name}_{key}': statistics.median(figures[key] for figures in runs)
        for name, runs in results.items()
        for key in runs[0]
        if key.endswith(('steps_per_s', '_cpu_us_per_step', '_us_per_document'))
    }


def measure_memory(options: argparse.Namespace, language: str) -> Figures:
    """Returns the worker's resident size after a third of the steps, and after all of them."""
    steps, figures = 0, {}
    with served(options, language) as (setup, pid):
        for name, target in (('early', options.memory // 3), ('final', options.memory)):
            while steps < target:
                steps += setup.run_json(*c_load(options))['steps']
            figures[f'{language}_{name}_memory_mb'] = status_number(pid, 'VmRSS') * 1024 / 1e6
    return figures


def describe(figures: Figures, name: str) -> str:
    if name.endswith('_ratio'):
        return f'{name:<36}{figures[name]:8.1f}  {sdk_costs.verdict(name, figures[name])}'
    if not name.endswith('_steps_per_s'):
        return f'{name:<36}{figures[name]:8.1f}'
    bases = [base for base in ('native', 'restate') if f'{base}_steps_per_s' in figures]
    ratios = (f'{figures[name] / figures[f"{base}_steps_per_s"]:6.2f} x {base}' for base in bases)
    return f'{name:<36}{figures[name]:8.0f}  ' + '  '.join(ratios)


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('--language', choices=PROGRAMS, action='append', dest='languages')
    add_shared(parser, concurrency=256, seconds=4, payload=200)
    add_number(parser, 'runs', 3, 'runs that measure rates and CPU times', zero=True)
    add_number(parser, 'memory', 1_000_000, "steps before a worker's size is read", zero=True)
    parser.add_argument('--only', choices=PARTS, help='measure only this part')
    bench_restate.add_partitions(parser)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    parts = {options.only} if options.only else set(PARTS)
    languages = options.languages or list(PROGRAMS)
    build('programs', *(('steps', 'http_load', 'documents') if parts & {'rate', 'memory'} else ()))
    if {'go', 'java'} & set(languages):
        run(ROOT / 'scripts' / 'build-sdks')
    elif 'typescript' in languages:
        run(ROOT / 'scripts' / 'build-typescript')

    figures = measure_rates(options, languages) if 'rate' in parts else {}
    for language in languages if options.memory and 'memory' in parts else ():
        figures |= measure_memory(options, language)
    for language in languages if options.runs and 'large' in parts else ():
        figures |= sdk_costs.measure_large(language, options.runs)
    if options.runs and 'sandbox' in parts:
        figures |= sdk_costs.measure_sandboxes(languages, options.runs)
    if options.json:
        print(json.dumps({name: round(value, 1) for name, value in figures.items()}))
    else:
        print('\n'.join(describe(figures, name) for name in figures))
