"""Measure what a killed leader, a frozen machine and a cut-off machine cost under load.

For a killed leader, that is the time without acknowledgements, and until all workers are served
again. For a machine, it is the stopped runs, which are compared with a service's own books."""

import argparse
import contextlib
import json
import time
from collections.abc import Iterator

import lost_machine
from figures import Figures, progress
from harness import (
    BUILD,
    CLUSTER_SCRIPT,
    PAWL,
    PROGRAMS,
    BenchError,
    Cluster,
    background,
    build,
    cluster,
    last_release,
    run,
)
from options import add_json, add_number, add_release, add_shared, given

STEADY_SECONDS = 12  # until events, their IDs and runs are deleted as fast as they are created
SECONDS_PER_KILL = 8
LOSSES = {'frozen': lost_machine.measure_frozen, 'cut-off': lost_machine.measure_cut_off}
LOSS_REPORT = """\
{name}: {while_lost[stopped]} stopped runs in {posts} POSTs, {while_lost[never_sent]} of them \
never sent; after the machine's return {after_return[stopped]}, {after_return[never_sent]} never \
sent"""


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
    parts = ['kills', *LOSSES]
    parser.add_argument('--only', nargs='+', choices=parts, default=parts, help='parts to measure')
    add_release(parser)
    add_json(parser)


def kill_leaders(options: argparse.Namespace) -> Figures:
    """Returns the figures for --json, and otherwise prints them."""
    build('failover', 'events')
    with (
        cluster() as nodes,
        event_load(nodes, options.kills) if options.events else contextlib.nullcontext(),
    ):
        output = run(
            *(PROGRAMS / 'failover', '--cluster', CLUSTER_SCRIPT, '--directory', nodes.directory),
            *given(options, 'kills', 'concurrency', 'workers', 'payload', 'json'),
            environment=nodes.environment,
            is_captured=options.json,
        )
    return dict(json.loads(output)) if options.json else {}


def lose_machines(options: argparse.Namespace) -> Iterator[tuple[str, Figures]]:
    builds = {'': BUILD} | ({', last release': last_release().programs} if options.release else {})
    for loss in (name for name in LOSSES if name in options.only):
        for suffix, programs in builds.items():
            if figures := LOSSES[loss](programs):
                yield loss + suffix, figures
            else:
                progress(f'{loss}{suffix}: skipped, because network namespaces need root')


def main(options: argparse.Namespace) -> None:
    build('programs')
    kills = kill_leaders(options) if 'kills' in options.only else {}
    machines = dict(lose_machines(options))

    if options.json:
        print(json.dumps(kills | {'machines': machines}))
    for name, figures in machines.items():
        if not options.json:
            print(LOSS_REPORT.format(name=name, **figures))
        if figures['while_lost']['wrong'] or figures['after_return']['wrong']:
            raise BenchError(f"{name}: the runs contradict the service's books: {figures}")
