"""Measure how long nothing is acknowledged when the leader is killed under load.

Also reports how long it takes until all workers are served again."""

import argparse
import contextlib
import json
import time
from collections.abc import Iterator

from figures import progress
from harness import (
    CLUSTER_SCRIPT,
    PAWL,
    PROGRAMS,
    BenchError,
    Cluster,
    background,
    build,
    cluster,
    run,
)
from options import add_json, add_number, add_shared, given

STEADY_SECONDS = 12  # until events, their IDs and runs are deleted as fast as they are created
SECONDS_PER_KILL = 8


@contextlib.contextmanager
def event_load(nodes: Cluster, kills: int) -> Iterator[None]:
    """Runs the load of `events` during the block, and checks that no event was lost."""
    seconds = STEADY_SECONDS + SECONDS_PER_KILL * (kills + 1)
    count = (PAWL, 'wf', 'count', 'definition = consuming', '-n', 'events', '-o', 'json')
    with background([PROGRAMS / 'events', '--seconds', seconds], nodes.environment) as load:
        time.sleep(1)
        while load.poll() is None and nodes.run_json(*count)['count'] == 0:
            time.sleep(1)
        end = time.monotonic() + seconds
        time.sleep(STEADY_SECONDS)
        yield
        if time.monotonic() > end:
            raise BenchError('the event load finished before the last node had caught up')
        output = load.communicate()[0]
        if load.returncode != 0:
            raise BenchError(f'the event load failed: {output}')
        rates = [sample['events_per_s'] for sample in json.loads(output)['samples']]
        progress(f'events per second, over time: {rates}; none lost')


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'kills', 30, 'leaders to kill')
    parser.add_argument('--events', action='store_true', help='also run the load of `events`')
    add_shared(parser, concurrency=None, workers=None, payload=None)
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'failover', 'events')
    with (
        cluster() as nodes,
        event_load(nodes, options.kills) if options.events else contextlib.nullcontext(),
    ):
        run(
            *(PROGRAMS / 'failover', '--cluster', CLUSTER_SCRIPT, '--directory', nodes.directory),
            *given(options, 'kills', 'concurrency', 'workers', 'payload', 'json'),
            environment=nodes.environment,
            is_captured=False,
        )
