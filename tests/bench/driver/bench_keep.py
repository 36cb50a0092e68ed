"""Measure the cost of deleting finished workflows, and the size that the store reaches."""

import argparse

from harness import build, cluster
from options import add_json, add_number, given


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'workflows', None, 'workflows')
    add_number(parser, 'keep', None, 'seconds for which a finished workflow is kept')
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'keep')
    with cluster() as nodes:
        nodes.run_printing('keep', *given(options, 'workflows', 'keep', 'json'))
