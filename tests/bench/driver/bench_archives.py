"""Measure the time that `pawl wf show --archive` takes, at two sizes of the archive.

The files have no index, like those of 0.6.0. So the first search reads them all, and the later ones
use the cached indexes."""

import argparse
import json
import os
import statistics
import subprocess
import time
import uuid
from pathlib import Path

from figures import report
from harness import PAWL, BenchError, build, run, work_directory
from options import add_json, add_number

FILE_RUNS = 10_000
TIME = '2026-01-01T00:00:00Z'
WORKFLOW = {'namespace': 'default', 'workflowId': 'order-%d', 'run': '%s', 'startedAt': TIME}
EVENT = {'event': 'step-completed', 'time': TIME, 'task': '/do/0/charge', 'value': 'x' * 50}
LINE = json.dumps({'events': [EVENT] * 6, 'workflow': WORKFLOW, 'isWhole': True}) + '\n'


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'runs', 1_000_000, 'runs of the larger archive; the other has a tenth')
    add_json(parser)


def write_archive(folder: Path, count: int) -> None:
    folder.mkdir()
    for first in range(0, count, FILE_RUNS):
        numbers = range(first, min(first + FILE_RUNS, count))
        text = ''.join(LINE % (number, uuid.uuid4()) for number in numbers)
        path = folder / f'{first:012}.jsonl.zst'
        subprocess.run(['zstd', '-q', '-o', path], input=text.encode(), check=True)


def search_ms(folder: Path, number: int) -> float:
    start = time.perf_counter()
    if f'order-{number}' not in run(PAWL, 'wf', 'show', f'order-{number}', '--archive', folder):
        raise BenchError(f'order-{number} was not found')
    return (time.perf_counter() - start) * 1000


def main(options: argparse.Namespace) -> None:
    build('pawl_command')
    with work_directory() as directory:
        os.environ['XDG_CACHE_HOME'] = str(directory)
        for name, count in (('small', max(options.runs // 10, 1)), ('large', options.runs)):
            write_archive(directory / name, count)
            first, *later = (search_ms(directory / name, count * at // 6) for at in range(6))
            figures = {'runs': count, 'first_ms': first, 'later_ms': statistics.median(later)}
            report(options, figures, '{runs} runs: first {first_ms:.0f} ms, then {later_ms:.0f} ms')
