"""Show the CPU time, or the system calls, that each server thread spends on a step."""

import argparse
import contextlib
import json
import os
import re
import signal
import time
from pathlib import Path

from harness import PROGRAMS, BenchError, Cluster, background, build, cluster, commas, require
from options import add_shared, given

WARM_UP_SECONDS = 4  # until the workers have connected and the load is steady
CALLS_PER_STEP_MIN = 0.002


def thread_times(pids: list[int]) -> dict[tuple[int, int], tuple[str, int, int]]:
    """Returns each thread's name and its user and kernel time in clock ticks."""
    times = {}
    for pid in pids:
        for task in Path(f'/proc/{pid}/task').iterdir():
            head, _, tail = (task / 'stat').read_text().rpartition(') ')
            name = '(loop)' if task.name == str(pid) else head.partition('(')[2].replace(' ', '_')
            user, kernel = map(int, tail.split()[11:13])
            times[pid, int(task.name)] = (name, user, kernel)
    return times


def sample_threads(nodes: Cluster, seconds: int) -> list[tuple[str, list[float]]]:
    begin = thread_times(nodes.node_pids)
    time.sleep(seconds)
    tick_us = 1e6 / os.sysconf('SC_CLK_TCK')
    costs = []
    for thread, (name, *end) in thread_times(nodes.node_pids).items():
        _, *before = begin.get(thread, (name, 0, 0))
        if end != before:
            spent = [(a - b) * tick_us for a, b in zip(end, before, strict=True)]
            costs.append((f'{thread[0]} {name:<16}', spent))
    return costs


def sample_calls(nodes: Cluster, seconds: int) -> list[tuple[str, list[float]]]:
    summaries = {pid: nodes.directory / f'calls.{pid}' for pid in nodes.node_pids}
    with contextlib.ExitStack() as stack:
        tracers = [
            stack.enter_context(
                background(['strace', '-qfc', '-o', path, '-p', pid], nodes.environment)
            )
            for pid, path in summaries.items()
        ]
        time.sleep(seconds)
        for tracer in tracers:
            tracer.send_signal(signal.SIGINT)
        for tracer in tracers:
            tracer.wait()
    line = re.compile(r'^ *[\d.]+ +[\d.]+ +\d+ +(\d+) .* (\w+)$', re.MULTILINE)
    return [
        (f'{pid} {name:<16}', [float(calls)])
        for pid, path in summaries.items()
        for calls, name in line.findall(path.read_text())
    ]


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=64, workers=1, seconds=5, payload=200)
    parser.add_argument('--calls', action='store_true', help='count system calls, under strace')


def main(options: argparse.Namespace) -> None:
    if options.calls:
        require('strace', 'apt-get install strace')
    build('programs', 'steps')
    with cluster() as nodes:
        words: list[object] = [PROGRAMS / 'steps', '--pids', commas(nodes.node_pids)]
        words += ['--seconds', options.seconds + WARM_UP_SECONDS]
        words += given(options, 'concurrency', 'workers', 'payload')
        with background(words, nodes.environment) as load:
            time.sleep(WARM_UP_SECONDS)
            costs = (sample_calls if options.calls else sample_threads)(nodes, options.seconds)
            output = load.communicate()[0]
    if load.returncode != 0:
        raise BenchError('the load failed')
    rate = json.loads(output)['steps_per_s']
    print(f'c={options.concurrency}: {rate} steps/s')
    for label, totals in costs:
        cost = [total / (rate * options.seconds) for total in totals]
        if not options.calls:
            print(f'{label} user {cost[0]:7.2f}  kernel {cost[1]:7.2f} us a step')
        elif cost[0] >= CALLS_PER_STEP_MIN:
            print(f'{label} {cost[0]:8.3f} a step')
