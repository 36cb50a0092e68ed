"""Measure the SDKs against libpawl and Restate, or the memory of their workers."""

import argparse
import contextlib
import dataclasses
import json
import statistics
import subprocess
import sys
from collections.abc import Iterator

from gateway_setup import (
    HTTP_LOAD,
    NAMESPACE,
    ROOT,
    GatewayCluster,
    background,
    cluster,
    gateway_cluster,
    status_number,
)

HERE = ROOT / 'tests' / 'bench' / 'sdk'
PROGRAMS: dict[str, list[object]] = {
    'typescript': ['node', HERE / 'load.mjs'],
    'go': [ROOT / 'build' / 'sdk' / 'go-bench'],
    'python': [sys.executable, HERE / 'python_worker.py'],
}
WARM_UP_SECONDS = 3  # as for Restate; JavaScript needs it
RESTATE_SECONDS_MIN = 10

Figures = dict[str, float]


@contextlib.contextmanager
def served(language: str) -> Iterator[tuple[GatewayCluster, int]]:
    """Starts a cluster, a gateway and one worker. Yields the set-up and the worker's pid."""
    with gateway_cluster() as setup:
        added = {'PAWL_NAMESPACE': NAMESPACE, 'PYTHONPATH': str(ROOT / 'sdk' / 'python' / 'src')}
        setup = dataclasses.replace(setup, environment=setup.environment | added)
        with background(PROGRAMS[language], setup.environment) as worker:
            yield setup, worker.pid


def c_load(options: argparse.Namespace) -> list[object]:
    return [HTTP_LOAD, 'steps', options.concurrency, 0, options.seconds, options.payload]


def measure_rates(options: argparse.Namespace) -> Figures:
    with cluster() as nodes:
        results = {
            'native': nodes.native_steps(options.concurrency, options.seconds, options.payload)
        }
    for language in options.languages:
        client = [options.concurrency, WARM_UP_SECONDS, options.seconds, options.payload]
        load = c_load(options) if language == 'python' else PROGRAMS[language] + client
        with served(language) as (setup, _):
            results[language] = setup.run_json(*load)
    if options.restate:
        # Restate needs several seconds to reach its rate.
        words = [ROOT / 'scripts' / 'bench', 'restate', '--runs', 1, '--json']
        words += ['--seconds', max(options.seconds, RESTATE_SECONDS_MIN)]
        words += ['--concurrency', options.concurrency, '--payload', options.payload]
        try:
            results['restate'] = json.loads(subprocess.check_output(list(map(str, words))))
        except subprocess.CalledProcessError:
            print('scripts/bench: Restate failed; continuing without it', file=sys.stderr)
    return {f'{name}_steps_per_s': result['steps_per_s'] for name, result in results.items()}


def measure_memory(options: argparse.Namespace, language: str) -> Figures:
    """Returns the worker's resident size after a third of the steps, and after all of them."""
    steps, figures = 0, {}
    with served(language) as (setup, pid):
        for name, target in (('early', options.memory // 3), ('final', options.memory)):
            while steps < target:
                steps += setup.run_json(*c_load(options))['steps']
            figures[f'{language}_{name}_memory_mb'] = status_number(pid, 'VmRSS') * 1024 / 1e6
    return figures


def describe(figures: Figures, name: str) -> str:
    if not name.endswith('_steps_per_s'):
        return f'{name:<28}{figures[name]:8.0f}'
    bases = [base for base in ('native', 'restate') if f'{base}_steps_per_s' in figures]
    ratios = (f'{figures[name] / figures[f"{base}_steps_per_s"]:6.2f} x {base}' for base in bases)
    return f'{name:<28}{figures[name]:8.0f}  ' + '  '.join(ratios)


def main() -> None:
    parser = argparse.ArgumentParser(prog='scripts/bench sdk', description=__doc__)
    parser.add_argument('--language', choices=PROGRAMS, action='append', dest='languages')
    parser.add_argument('--concurrency', type=int, default=256, help='open workflows')
    parser.add_argument('--seconds', type=int, default=4, help='of each run')
    parser.add_argument('--payload', type=int, default=200, help='bytes of each step')
    parser.add_argument('--runs', type=int, default=3)
    parser.add_argument(
        '--memory', type=int, default=1_000_000, metavar='STEPS',
        help="steps after which each worker's memory is measured; 0 skips that",
    )
    parser.add_argument('--json', action='store_true')
    options = parser.parse_args()
    if min(options.concurrency, options.seconds) < 1 or min(options.runs, options.memory) < 0:
        parser.error('--concurrency and --seconds must be positive, the others not negative')
    options.languages = options.languages or list(PROGRAMS)
    has_restate = (ROOT / 'build' / 'restate' / 'node_modules').exists()
    options.restate = has_restate and 'typescript' in options.languages
    rates: dict[str, list[float]] = {}
    for _ in range(options.runs):
        for name, rate in measure_rates(options).items():
            rates.setdefault(name, []).append(rate)
    figures = {name: statistics.median(values) for name, values in rates.items()}
    for language in options.languages if options.memory else ():
        figures |= measure_memory(options, language)
    if options.json:
        print(json.dumps({name: round(value) for name, value in figures.items()}))
    else:
        print('\n'.join(describe(figures, name) for name in figures))


if __name__ == '__main__':
    main()
