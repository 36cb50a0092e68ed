"""Measure three durable steps of DBOS for Python on one PostgreSQL, with their default settings."""

import argparse
import contextlib
import importlib
import json
import sys
import types
from collections.abc import Iterator
from typing import Any

from figures import Figures, median, report
from harness import ROOT, BenchError, build, documents, run, work_directory
from options import add_json, add_shared

INSTALLED = ROOT / 'build' / 'dbos'
PYTHON = INSTALLED / 'bin' / 'python'
LOAD = ROOT / 'tests' / 'bench' / 'rivals' / 'dbos' / 'load.py'
SECONDS_MIN = 10  # with many open workflows, each takes seconds
REPORT = """\
{steps_per_s} steps/s; workflow p50 {p50_ms} p99 {p99_ms} ms (medians of {runs} runs)
  CPU us/step of the application, without PostgreSQL: {application_us_per_step}"""


def is_installed() -> bool:
    return (INSTALLED / 'requirements.txt').exists()


@contextlib.contextmanager
def database() -> Iterator[Any]:
    """Runs a PostgreSQL server that syncs its log."""
    sys.path.append(str(ROOT / 'tests' / 'process' / 'support'))
    databases = importlib.import_module('databases')
    with work_directory() as directory, contextlib.ExitStack() as stack:
        owner = types.SimpleNamespace(defer=stack.callback, path=directory.joinpath)
        yield databases.PostgreSQL(owner, '--fsync=on', '--shared_buffers=128MB')


def measure(concurrency: int, seconds: int, payload: int) -> Figures:
    seconds = max(seconds, SECONDS_MIN)
    with database() as server:
        words = (PYTHON, LOAD, server.url(), concurrency, seconds)
        output = run(*words, stdin=documents(payload), seconds_max=seconds + 60)
    return dict(json.loads(output.splitlines()[-1]))


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=64, seconds=SECONDS_MIN, payload=200, runs=5)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    if not is_installed():
        raise BenchError('DBOS is not installed; run scripts/install --dbos')
    build('documents')
    load = (options.concurrency, options.seconds, options.payload)
    report(options, median([measure(*load) for _ in range(options.runs)]), REPORT)
