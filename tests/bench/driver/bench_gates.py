"""Measure steps with no limit, one and five, and next to many held by an open breaker."""

import argparse

from harness import build, cluster
from options import add_number, add_shared, given


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'waiting', None, 'steps behind the breaker (default: a million)', zero=True)
    add_shared(parser, seconds=None)


def main(options: argparse.Namespace) -> None:
    build('programs', 'gates')
    with cluster() as nodes:
        nodes.run_printing('gates', *given(options, 'waiting', 'seconds'))
