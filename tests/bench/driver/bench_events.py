"""Measure correlated events beside many waiting runs, next to the step rate of the same cluster."""

import argparse

from figures import report, table
from harness import PROGRAMS, build, cluster, commas
from options import add_json, add_number, add_shared

MIB = 1 << 20

REPORT = """\
events: {events[per_s]}/s; each {events[servers_us]} us on all servers, \
{events[client_us]} us on the client, {events[written_bytes]} bytes written
steps: {steps[per_s]}/s; each {steps[servers_us]} us on all servers, \
{steps[client_us]} us on the client, {steps[written_bytes]} bytes written
ratio {ratio:.2f}; {lost} lost"""


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, concurrency=256, seconds=48, payload=200)
    add_number(parser, 'waiting', 100_000, 'runs that wait for other events', zero=True)
    add_number(parser, 'per-run', 100, 'events that one run consumes')
    parser.add_argument(
        '--random-ids', action='store_true', help='give events IDs that do not increase with time'
    )
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('programs', 'events')
    with cluster() as nodes:
        figures = nodes.run_json(
            *(PROGRAMS / 'events', '--pids', commas(nodes.node_pids)),
            *('--concurrency', options.concurrency, '--seconds', options.seconds),
            *('--payload', options.payload, '--waiting', options.waiting),
            *('--per-run', options.per_run, '--random-ids', int(options.random_ids)),
        )
    rows: list[list[object]] = [
        ['seconds', 'events', 'events/s', 'memory MiB', 'store MiB', 'used MiB']
    ]
    for sample in figures['samples']:
        sizes = (sample[name] // MIB for name in ('memory_bytes', 'store_bytes', 'used_bytes'))
        rows.append([round(sample['seconds']), sample['events'], sample['events_per_s'], *sizes])
    report(options, figures, f'{table(rows)}\n{REPORT}')
