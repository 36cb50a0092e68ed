"""The parts `large` and `sandbox` of scripts/bench sdk, which compare CPU times."""

import contextlib
import json
import os
import random
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from figures import Figures, progress
from harness import (
    BUILD,
    CURRENT,
    NAMESPACE,
    PAWL,
    ROOT,
    BenchError,
    GatewayCluster,
    background,
    gateway_cluster,
)

HERE = ROOT / 'tests' / 'bench' / 'sdk'
# The programs that jobs.py describes.
JOBS: dict[str, list[object]] = {
    'python': [sys.executable, HERE / 'jobs.py'],
    'typescript': ['node', HERE / 'jobs.mjs'],
    'go': [ROOT / 'build' / 'sdk' / 'go-bench'],
    'java': ['java', '-Xmx256m', '-cp', HERE / 'java' / 'target' / 'bench.jar', 'bench.Jobs'],
}
VARIABLES = CURRENT.sdk_variables | {
    'PAWL_NAMESPACE': NAMESPACE,
    'PATH': f'{BUILD / "bin"}{os.pathsep}{os.environ["PATH"]}',  # a sandbox runs pawl
}
# The definition `handler` does what the function of that program does.
KINDS = ('handler', 'function')
STEP = {'call': 'bench.advance', 'with': {'data': '${ .data }'}}
LOOP = [{'repeat': {'for': {'in': '${ [range(.count)] }'}, 'do': [{'advance': STEP}]}}]

ORDER_BYTES, LINE_BYTES = 200_000, 86
OPEN_WORKFLOWS, STEPS_PER_WORKFLOW = 4, 25
CODEC_PASSES = 100  # for each line, in each program of JOBS
# Rounds of small and of large steps that are not counted, so that the JIT compilers finish.
WARM_UP_ROUNDS = {'python': (0, 1), 'typescript': (1, 2), 'go': (0, 1), 'java': (3, 6)}
SMALL_STEPS_PER_WORKFLOW = 1000
LARGE_RATIO_MAX = 3

SANDBOX_STEPS = 1600
SANDBOX_RATIO_MAX = 1.5


def _order(size: int) -> Figures:
    """Returns an order like those of tests/bench/load/documents.h."""
    draw = random.Random(size)
    words = ('oak', 'steel', 'linen', 'glass', 'black', 'small', 'lamp', 'desk', 'shelf', 'tray')
    lines = [{'sku': f'{draw.getrandbits(32):08X}', 'name': ' '.join(draw.choices(words, k=3)),
              'quantity': draw.randint(1, 20), 'cents': draw.randrange(100_000),
              'gift': draw.random() < 0.125} for _ in range(size // LINE_BYTES)]
    return {'id': 'order-1', 'stage': 0, 'customer': 4711, 'lines': lines, 'note': 'by Friday'}


def _compact(value: object) -> str:
    return json.dumps(value, separators=(',', ':'))


def _cpu_ms(pid: int) -> float:
    """Includes finished threads, and the children for which the process has waited."""
    ticks = Path(f'/proc/{pid}/stat').read_text().rpartition(')')[2].split()[11:15]
    return 1000 * sum(map(int, ticks)) / os.sysconf('SC_CLK_TCK')


@contextlib.contextmanager
def _job(language: str, name: str) -> Iterator[subprocess.Popen[str]]:
    words = [*map(str, JOBS[language]), name]
    with subprocess.Popen(
        words, env=os.environ | VARIABLES, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def _job_ms(job: subprocess.Popen[str], line: object) -> float:
    """Returns the CPU time that a job needs for one line."""
    assert job.stdout is not None
    before = _cpu_ms(job.pid)
    print(line, file=job.stdin, flush=True)
    if job.stdout.readline() != '\n':
        raise BenchError(f'{job.args!r} has failed')
    return _cpu_ms(job.pid) - before


def _step_ms(setup: GatewayCluster, pid: int, kind: str, order: Figures, count: int) -> float:
    """Returns the worker's CPU time for a step, among OPEN_WORKFLOWS runs of `count` steps."""
    text = _compact({'data': order, 'count': count})

    def execute(_: int) -> None:
        words = (PAWL, '-o', 'json', '-n', NAMESPACE, 'wf', 'start', kind, '-i', '-', '--wait')
        if json.loads(setup.run(*words, stdin=text)) != {'data': order | {'stage': count}}:
            raise BenchError('a workflow has returned another output')

    before = _cpu_ms(pid)
    with ThreadPoolExecutor(OPEN_WORKFLOWS) as pool:
        list(pool.map(execute, range(OPEN_WORKFLOWS)))
    return (_cpu_ms(pid) - before) / (OPEN_WORKFLOWS * count)


def measure_large(language: str, runs: int) -> Figures:
    """Returns the CPU time of a worker's step, and of parsing and writing its JSON once."""
    order = _order(ORDER_BYTES)
    with (gateway_cluster() as setup,
          background([*JOBS[language], 'worker'], setup.environment | VARIABLES) as worker,
          _job(language, 'codec') as codec):
        setup.deploy('handler', LOOP)
        while not setup.run_json(PAWL, '-o', 'json', 'worker', 'ls')['workers']:
            if worker.poll() is not None:
                raise BenchError(f'the {language} worker did not start')
            time.sleep(0.1)

        def one_round() -> Figures:
            costs = {kind: _step_ms(setup, worker.pid, kind, order, STEPS_PER_WORKFLOW)
                     for kind in KINDS}
            costs['json'] = _job_ms(codec, _compact({'data': order})) / CODEC_PASSES
            progress(f'{language}: ' + ', '.join(f'{k} {ms:.1f} ms' for k, ms in costs.items()))
            return costs

        small_rounds, large_rounds = WARM_UP_ROUNDS[language]
        for kind in KINDS * small_rounds:
            _step_ms(setup, worker.pid, kind, _order(LINE_BYTES), SMALL_STEPS_PER_WORKFLOW)
        rounds = [one_round() for _ in range(large_rounds + runs)][large_rounds:]

    figures = {f'{language}_large_{name}_cpu_ms': statistics.median(each[name] for each in rounds)
               for name in rounds[0]}
    for kind in KINDS:
        ratios = (each[kind] / each['json'] for each in rounds)
        figures[f'{language}_large_{kind}_ratio'] = statistics.median(ratios)
    return figures


def _sandbox_ms(language: str) -> tuple[float, float]:
    """Returns the CPU time and the duration of a long test, after a short one in a new process."""
    with _job(language, 'sandbox') as job:
        _job_ms(job, 1)
        begin = time.monotonic()
        cpu_ms = _job_ms(job, SANDBOX_STEPS)
        return cpu_ms, 1000 * (time.monotonic() - begin)


def measure_sandboxes(languages: list[str], runs: int) -> Figures:
    """Measures the languages and Python in alternation."""
    names = list(dict.fromkeys(['python', *languages]))
    rounds = [{name: _sandbox_ms(name) for name in names} for _ in range(runs)]
    figures: Figures = {}
    for name in names:
        figures[f'{name}_sandbox_cpu_ms'] = statistics.median(each[name][0] for each in rounds)
        figures[f'{name}_sandbox_elapsed_ms'] = statistics.median(each[name][1] for each in rounds)
        if name != 'python':
            ratios = (each[name][0] / each['python'][0] for each in rounds)
            figures[f'{name}_sandbox_ratio'] = statistics.median(ratios)
    return figures


def verdict(name: str, ratio: float) -> str:
    goal = LARGE_RATIO_MAX if '_large_' in name else SANDBOX_RATIO_MAX
    return f'goal: at most {goal}, {"met" if ratio <= goal else "MISSED"}'
