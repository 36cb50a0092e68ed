"""Measure how long nothing is acknowledged when the leader is killed under load.

Also reports how long it takes until all workers are served again."""

import argparse

from harness import CLUSTER_SCRIPT, PROGRAMS, build, cluster, run
from options import add_json, add_number, add_shared, given


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'kills', None, 'leaders to kill')
    add_shared(parser, concurrency=None, workers=None, payload=None)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'failover')
    with cluster() as nodes:
        run(
            *(PROGRAMS / 'failover', '--cluster', CLUSTER_SCRIPT, '--directory', nodes.directory),
            *given(options, 'kills', 'concurrency', 'workers', 'payload', 'json'),
            environment=nodes.environment,
            is_captured=False,
        )
