"""Runs the worker and the client of tests/bench/production/job.mjs, and measures the processes."""

import argparse
import contextlib
import json
import os
import subprocess
import threading
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from figures import STEADY_GROWTH_MAX, WARM_UP_PERIOD_SECONDS, Figures
from gateway_load import process_cpu_seconds
from harness import ROOT, BenchError, server

HERE = ROOT / 'tests' / 'bench' / 'production'
ATTRIBUTES = ('orderId', 'customer', 'country', 'channel', 'total')
STEPS = ('enrich', 'quote', 'receipt')
SLACK_SECONDS = 600  # for the light load, the warm-up and the last open workflows
RUNS_PER_SECOND_MIN = 20


@dataclass(frozen=True)
class Sample:
    """A line of the client, with the time and the CPU seconds of each group of processes."""

    line: Figures
    seconds: float
    cpu: dict[str, float]


def summarize(begin: Sample, end: Sample) -> Figures:
    workflows = end.line['completed'] - begin.line['completed']
    if workflows == 0:
        raise BenchError('no workflow completed during the measurement')
    steps = workflows * len(STEPS)
    cpu = {name: (end.cpu[name] - begin.cpu[name]) * 1e6 / steps for name in end.cpu}
    servers = sum(us for name, us in cpu.items() if name not in ('worker', 'client'))
    return {
        'steps_per_s': steps / (end.seconds - begin.seconds),
        'p50_ms': end.line['p50_ms'],
        'p99_ms': end.line['p99_ms'],
        'cpu_us_per_step': {'all': sum(cpu.values()), 'servers': servers, **cpu},
        'warm_up_workflows': begin.line['completed'],
    }


@dataclass(frozen=True)
class Job:
    """The job on one system. `settings` and `variables` go to both of its processes."""

    script: Path
    directory: Path
    options: argparse.Namespace
    settings: Figures
    variables: dict[str, str]

    @property
    def namespaces(self) -> list[str]:
        return [f'team{number:02}' for number in range(self.options.namespaces)]

    def words(self, role: str, **more: Any) -> list[object]:
        shared = {'namespaces': self.namespaces, 'concurrency': self.options.concurrency}
        return ['node', self.script, role, json.dumps(shared | self.settings | more)]

    @contextlib.contextmanager
    def worker(self, **more: Any) -> Iterator[int]:
        words = self.words('worker', **more)
        with server(words, self.directory / 'worker.log', **self.variables) as pid:
            yield pid

    def fill(self, runs: int, **more: Any) -> None:
        """Completes that many workflows."""
        self._load({}, lightRuns=0, runs=runs, seconds=0, **more)

    def measure(self, groups: Mapping[str, list[int]], **more: Any) -> Figures:
        """`groups` has the servers and the `worker`. `workflows` in the result includes
        the workflows before and after the measurement."""
        begin, end, last = self._load(
            groups,
            lightRuns=self.options.light,
            runs=0,
            warmUpSeconds=self.options.warm_up,
            periodSeconds=WARM_UP_PERIOD_SECONDS,
            steadyGrowthMax=STEADY_GROWTH_MAX,
            seconds=self.options.seconds,
            **more,
        )
        return summarize(begin, end) | {'workflows': last.line['completed']}

    def _load(self, groups: Mapping[str, list[int]], **more: Any) -> list[Sample]:
        command = list(map(str, self.words('client', **more)))
        variables = {**os.environ, **self.variables}
        limit = SLACK_SECONDS + more['seconds'] + more['runs'] / RUNS_PER_SECOND_MIN
        with (
            (self.directory / 'client.log').open('w') as log,
            subprocess.Popen(command, env=variables, stdout=subprocess.PIPE, stderr=log) as client,
        ):
            watchdog = threading.Timer(limit, client.kill)
            watchdog.start()
            try:
                measured = {**groups, 'client': [client.pid]}
                samples = [_sample(line, measured) for line in client.stdout or ()]
                client.wait()
            finally:
                watchdog.cancel()
                client.kill()
        if client.returncode != 0:
            logs = (self.directory / f'{name}.log' for name in ('worker', 'client'))
            lines = [line for log in logs for line in log.read_text().splitlines()[-15:]]
            problem = f'the load failed, or did not finish within {limit:.0f} s'
            raise BenchError('\n'.join([problem, *lines]))
        return samples


def _sample(line: bytes, groups: Mapping[str, list[int]]) -> Sample:
    try:
        cpu = {name: sum(map(process_cpu_seconds, pids)) for name, pids in groups.items()}
    except OSError:
        raise BenchError('a server exited during the load') from None
    return Sample(json.loads(line), time.monotonic(), cpu)
