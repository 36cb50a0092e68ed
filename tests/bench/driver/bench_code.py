"""Measure workflows as code against Restate and DBOS, and the cost of long and sleeping runs.

Only the function's three steps count. A rival that is not installed is omitted. The latency of
one function is also compared with the last release, which uses its own SDKs. With --release,
so are the rate and the memory, in Python and TypeScript."""

import argparse
import contextlib
import json
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from functools import partial

import bench_dbos
import bench_restate
import peers
import typed_values
from bench_sdk import JAVA_WARM_UP_SECONDS
from figures import Figures, alternate, median, table, warm_until_steady
from gateway_load import measure_load
from harness import (
    CURRENT,
    HTTP_LOAD,
    NAMESPACE,
    PAWL,
    PROGRAMS,
    ROOT,
    BenchError,
    GatewayCluster,
    Version,
    background,
    build,
    cpu_seconds,
    documents,
    gateway_cluster,
    last_release,
    run,
    status_number,
)
from options import add_json, add_number, add_release, add_shared

HERE = ROOT / 'tests' / 'bench' / 'sdk'
WORKERS: dict[str, list[object]] = {
    'java': ['java', '-cp', HERE / 'java/target/bench.jar', 'bench.CodeWorker'],
    'typescript': ['node', HERE / 'code_worker.mjs'],
    'python': [sys.executable, HERE / 'code_worker.py'],
    'go': [ROOT / 'build' / 'sdk' / 'go-bench', 'code'],
}
COMPILED = ('go', 'java')  # scripts/build-sdks builds their workers, with today's SDKs only
RIVALS = {
    'typescript': ('restate', 3),
    'python': ('dbos', 10),
    'go': ('typescript', 1),
    'java': ('typescript', 1),
}
PARTS = ('rate', 'latency', 'costs', 'typed')
GROWTH_MAX = 12
# The limit of a JVM is its heap.
MEMORY_MB_MAX = {'typescript': 200, 'python': 200, 'go': 150}
READS_PERCENT_MAX = 2
# The length of the run whose log entries are counted, and the entries that it may need besides.
COUNTED_STEPS, EXTRA_ENTRIES_MAX = 30, 2
# Three steps resume a function four times.
RESUMPTIONS_PER_RUN = 4


@contextlib.contextmanager
def served(
    language: str,
    sleepers: int = 0,
    workers: int = 1,
    version: Version = CURRENT,
    java_heap: str = '256m',
) -> Iterator[tuple[GatewayCluster, subprocess.Popen[str]]]:
    """Starts three nodes, a gateway and workers, which deploy a newer version of `steps`."""
    added = {'PAWL_NAMESPACE': NAMESPACE, 'JDK_JAVA_OPTIONS': f'-Xmx{java_heap}',
             **version.sdk_variables}
    words = [*WORKERS[language], sleepers]

    with gateway_cluster(programs=version.programs) as setup, contextlib.ExitStack() as stack:
        environment = setup.environment | added
        started = [stack.enter_context(background(words, environment)) for _ in range(workers)]
        while setup.run(PAWL, 'worker', 'ls').count('code_worker') < workers:
            if any(worker.poll() is not None for worker in started):
                raise BenchError(f'the {language} worker did not start')
            time.sleep(0.1)
        yield setup, started[0]


def execute(setup: GatewayCluster, options: argparse.Namespace, name: str, count: int) -> None:
    text = json.dumps(json.loads(documents(options.payload))[0] | {'count': count})
    setup.run(PAWL, '-n', NAMESPACE, 'wf', 'start', name, '-i', text, '--wait')


def measure_rate(
    options: argparse.Namespace, language: str, concurrency: int, version: Version = CURRENT
) -> Figures:
    with served(language, version=version) as (setup, worker):

        def load(seconds: int) -> Figures:
            words = [HTTP_LOAD, 'steps', concurrency, 0, seconds, options.payload]
            return measure_load(setup, words, options.payload, worker=worker.pid)

        if language == 'java':
            load(JAVA_WARM_UP_SECONDS)  # Its rate stays level for a while during compilation.
        warm_until_steady(load)
        return load(options.seconds) | {
            'node_memory_mb': setup.node_memory_mb(),
            'worker_memory_mb': status_number(worker.pid, 'VmHWM') * 1024 / 1e6,
        }


def race(options: argparse.Namespace, languages: list[str], concurrency: int) -> Figures:
    systems: dict[str, Callable[[], Figures]] = {
        language: partial(measure_rate, options, language, concurrency) for language in languages
    }
    for each in languages if (concurrency == 1 or options.release) and options.runs else ():
        if each not in COMPILED:
            released = partial(measure_rate, options, each, concurrency, last_release())
            systems[f'released {each}'] = released
    if 'typescript' in languages and bench_restate.is_installed():
        build('restate_steps')
        words = ('--concurrency', concurrency, '--payload', options.payload)
        measure = partial(bench_restate.measure, options.partitions)
        systems['restate'] = partial(measure, options.seconds, *words)
    if 'python' in languages and bench_dbos.is_installed():
        systems['dbos'] = partial(bench_dbos.measure, concurrency, options.seconds, options.payload)
    results, errors = alternate(f'{concurrency} open, ', options.runs, systems)
    if errors.keys() & WORKERS.keys():
        raise BenchError('a run of pawl failed')
    return {name: median(runs) for name, runs in results.items()}


def count_entries(options: argparse.Namespace, language: str) -> int:
    """Returns the log entries of one run. Others can fall between, so it is a median."""
    with served(language) as (setup, _):

        def commit_index() -> int:
            return int(setup.run_json(PAWL, '-o', 'json', 'node', 'status')['commitIndex'])

        counts = []
        for _ in range(5):
            before = commit_index()
            execute(setup, options, 'long', COUNTED_STEPS)
            counts.append(commit_index() - before)
        return sorted(counts)[2]


def measure_reads(options: argparse.Namespace, language: str) -> float:
    """Returns the percentage of resumptions that read the history, with three workers."""
    with served(language, workers=3) as (setup, _):
        load = [HTTP_LOAD, 'steps', max(options.concurrency // 4, 1), 0, options.seconds]
        setup.run(*load, options.payload, stdin=documents(options.payload))

        query = 'definition = steps and status = completed'
        runs = setup.run_json(PAWL, '-o', 'json', '-n', NAMESPACE, 'wf', 'count', query)['count']
        metrics = peers.fetch(int(setup.environment['PAWL_URL'].rpartition(':')[2]), '/metrics')
        if not metrics or not runs:
            raise BenchError('the gateway has no metrics, or no workflow completed')
        pattern = r'^pawl_gateway_requests_total\{operation="readTurns".* (\S+)$'
        reads = sum(map(float, re.findall(pattern, metrics, re.M)))
        return float(100 * reads / (RESUMPTIONS_PER_RUN * runs))


def measure_growth(options: argparse.Namespace, language: str, name: str) -> float:
    """Returns the CPU time of the servers and the worker for a run, relative to a tenth of it."""
    with served(language) as (setup, worker):
        pids = [*setup.node_pids, setup.gateway_pid, worker.pid]

        def cost(count: int) -> float:
            before = sum(map(cpu_seconds, pids))
            execute(setup, options, name, count)
            return sum(map(cpu_seconds, pids)) - before

        short = max(options.length // 10, 1)
        cost(short)
        before, long, after = cost(short), cost(options.length), cost(short)
        return 2 * long / (before + after)


def measure_memory(options: argparse.Namespace, language: str) -> float:
    """Returns the worker's peak resident size, in MB."""
    with served(language, options.sleepers) as (setup, worker):
        setup.run(PROGRAMS / 'starts', 'sleeper', options.sleepers)
        if worker.stdout is None or not worker.stdout.readline():
            raise BenchError(f'the {language} worker has exited')
        return status_number(worker.pid, 'VmHWM') * 1024 / 1e6


def describe(options: argparse.Namespace, figures: Figures) -> str:
    rates = {name: each['steps_per_s'] for name, each in figures['loaded'].items()}
    rows = [(name, f'{n} steps/s, {options.concurrency} open', '') for name, n in rates.items()]
    for name, each in figures['single'].items():
        rows.append((name, f'{each["p50_ms"]:.1f} ms for a workflow, 1 open', ''))

    for name, each in figures['single'].items():
        if released := figures['single'].get(f'released {name}'):
            ratio = each['p50_ms'] / released['p50_ms']
            rows.append((name, f'{ratio:.2f} x the latency of the last release', ''))

    for name, each in figures['loaded'].items():
        if released := figures['loaded'].get(f'released {name}'):
            for key in ('steps_per_s', 'node_memory_mb', 'worker_memory_mb'):
                text = f'{each[key] / released[key]:.2f} x the {key} of the last release'
                rows.append((name, text, f'({each[key]:.0f} / {released[key]:.0f})'))

    def add_goal(name: str, text: str, goal: str, is_met: bool) -> None:
        rows.append((name, text, f'goal: {goal}, {"met" if is_met else "MISSED"}'))

    for name, (rival, goal) in RIVALS.items():
        if name in rates and rates.get(rival):
            ratio = rates[name] / rates[rival]
            add_goal(name, f'{ratio:.2f} x {rival}', f'at least {goal}', ratio >= goal)
    if {'typescript', 'restate'} <= figures['single'].keys():
        ratio = figures['single']['typescript']['p50_ms'] / figures['single']['restate']['p50_ms']
        add_goal('typescript', f'{ratio:.2f} x the latency of restate', 'at most 1', ratio <= 1)
    for name, count in figures['entries'].items():
        goal = COUNTED_STEPS + EXTRA_ENTRIES_MAX
        text = f'{count} log entries for {COUNTED_STEPS} steps'
        add_goal(name, text, f'at most {goal}', count <= goal)
    for name, share in figures['reads_percent'].items():
        text = f'{share:.1f} % of resumptions read the history, 3 workers'
        add_goal(name, text, f'at most {READS_PERCENT_MAX}', share <= READS_PERCENT_MAX)
    for key, what in (('cpu_growth', 'steps'), ('failure_growth', 'failed branches')):
        for name, ratio in figures[key].items():
            text = f'{ratio:.1f} x the CPU for 10 x the {what}'
            add_goal(name, text, f'at most {GROWTH_MAX}', ratio <= GROWTH_MAX)
    for name, size in figures['memory_mb'].items():
        text = f'{size:.0f} MB with {options.sleepers} sleeping runs'
        if limit := MEMORY_MB_MAX.get(name):
            add_goal(name, text, f'under {limit}', size < limit)
        else:
            rows.append((name, text, ''))
    return table(rows + typed_values.rows(figures['typed_ms']))


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('--language', choices=WORKERS, action='append', dest='languages')
    add_shared(parser, concurrency=256, seconds=10, payload=200)
    add_number(parser, 'runs', 3, 'runs that measure rates and latencies', zero=True)
    add_number(parser, 'length', 5000, 'steps of the long run, and failed branches', zero=True)
    add_number(parser, 'sleepers', 100_000, 'sleeping runs', zero=True)
    parser.add_argument('--only', choices=PARTS, help='measure only this part')
    bench_restate.add_partitions(parser)
    add_release(parser)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'http_load', 'documents', 'starts')
    languages = options.languages or list(WORKERS)
    if 'typescript' in languages:
        run('node', ROOT / 'sdk' / 'typescript' / 'build.js')
    if any(each in COMPILED for each in languages):
        run(ROOT / 'scripts' / 'build-sdks')

    loaded, single, costed, typed = (languages if options.only in (None, part) else []
                                     for part in PARTS)
    has_types = options.runs and 'python' in typed
    growing = costed if options.length else []
    figures = {
        'loaded': race(options, loaded, options.concurrency),
        'single': race(options, single, 1),
        'entries': {each: count_entries(options, each) for each in costed},
        'reads_percent': {each: measure_reads(options, each) for each in costed if options.runs},
        'cpu_growth': {each: measure_growth(options, each, 'long') for each in growing},
        'failure_growth': {each: measure_growth(options, each, 'failing') for each in growing},
        'memory_mb': {each: measure_memory(options, each) for each in costed if options.sleepers},
        'typed_ms': typed_values.measure(options.runs) if has_types else {},
    }
    print(json.dumps(figures) if options.json else describe(options, figures))
