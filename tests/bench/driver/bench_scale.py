"""Measure steps and queries next to many stored runs, waiting steps, timers and workers.

The cluster is filled in stages, and each figure is the median of five slices of a stage."""

import argparse

from harness import build, cluster
from options import add_json, add_number, add_shared, given


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'workflows', None, 'finished runs', zero=True)
    add_number(parser, 'ready', None, 'steps that wait for a worker', zero=True)
    add_number(parser, 'timers', None, 'pending timers', zero=True)
    add_number(parser, 'pace', None, 'steps per second while latencies are measured', zero=True)
    add_shared(parser, concurrency=None, workers=None, seconds=None)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'scale')
    words = given(options, 'workflows', 'ready', 'timers', 'pace', 'concurrency', 'workers')
    with cluster() as nodes:
        nodes.run_printing('scale', *words, *given(options, 'seconds', 'json'))
