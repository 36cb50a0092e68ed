"""Measure the web console in Chromium: its first page, and the time to show large pages."""

import argparse
import os

from harness import BUILD, ROOT, build, run
from options import add_number


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'workflows', 1_000_000, 'stored workflows')


def main(options: argparse.Namespace) -> None:
    build('programs')
    run(ROOT / 'scripts' / 'build-console')
    added = {'PAWL_BUILD': str(BUILD), 'PAWL_BENCH_WORKFLOWS': str(options.workflows)}
    words = ('npm', '--prefix', ROOT / 'console', 'run', '--silent', 'bench')
    run(*words, environment={**os.environ, **added}, is_captured=False)
