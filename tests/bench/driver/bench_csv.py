"""Compare the CPU time of importing a CSV file with that of ten times the rows."""

import argparse
import json
import os
from typing import Any

from figures import Figures, median, median_ratios, report
from harness import (
    NAMESPACE,
    PAWL,
    BenchError,
    Cluster,
    build,
    cpu_seconds,
    gateway_cluster,
    server,
    work_directory,
)
from options import add_json, add_number

FACTOR = 10
RATIO_MAX = 12
REPORT = """\
CPU time of the node and the connector, medians of {runs} pairs of imports
  {small[rows]:>8} rows  {small[cpu_ms]:.0f} ms
  {large[rows]:>8} rows  {large[cpu_ms]:.0f} ms
  ratio {cpu_ratio:.2f} (goal: at most {cpu_ratio_max})"""

# The loop of docs/guides/files.md, except that it counts the rows instead of storing them.
TASKS: list[dict[str, Any]] = [
    {'page': {'call': 'pawl.file.rows',
              'with': {'file': '${ $workflow.input }', 'after': '${ $context.after }'},
              'export': {'as': '{ after, count: (($context.count // 0) + (.rows | length)) }'}}},
    {'more': {'switch': [{'another': {'when': '$context.after != null', 'then': 'page'}}]}},
    {'done': {'set': {'imported': '${ $context.count }'}}},
]


def measure(setup: Cluster, pids: list[int], row_count: int) -> Figures:
    """Stores a new file, and returns the CPU time that the processes need to import it."""
    # Rows of equal width make the file's size proportional to their number.
    rows = ''.join(f'{k:08},"Müller, {k:08}",Köln,{k % 900 + 100}.50\n' for k in range(row_count))
    path = setup.directory / 'customers.csv'
    path.write_text('id,name,city,total\n' + rows, encoding='utf-8')
    pawl = (PAWL, '-n', NAMESPACE)
    reference = setup.run(*pawl, 'file', 'put', path)

    before = sum(map(cpu_seconds, pids))
    result = setup.run_json(*pawl, 'wf', 'start', 'import', '-i', reference, '--wait',
                            '--timeout', '2m')
    seconds = sum(map(cpu_seconds, pids)) - before

    if result['imported'] != row_count:
        raise BenchError(f'imported {result["imported"]} rows instead of {row_count}')
    return {'rows': row_count, 'cpu_ms': round(seconds * 1000, 1)}


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'rows', 5000, 'rows of the smaller file')
    add_number(parser, 'runs', 5, 'imports of each size')
    add_json(parser)


def main(options: argparse.Namespace) -> None:
    build('pawld', 'pawl_command', 'pawl_gateway_program', 'pawl_connector')
    connect: list[object] = [PAWL, '-n', NAMESPACE, 'connect', 'pawl.file.rows']
    with work_directory() as store:
        os.environ['PAWL_FILES'] = json.dumps({'directory': str(store)})
        with (
            gateway_cluster(1) as setup,
            server(connect, setup.directory / 'connect.log', **setup.environment) as connector_pid,
        ):
            setup.deploy('import', TASKS)
            pids = [*setup.node_pids, connector_pid]

            # Start-up costs would count against the smaller file, and so lower the ratio.
            measure(setup, pids, options.rows)
            pairs = [
                (measure(setup, pids, options.rows * FACTOR), measure(setup, pids, options.rows))
                for _ in range(options.runs)
            ]

    large, small = map(median, zip(*pairs, strict=True))
    figures: Figures = {'runs': options.runs, 'small': small, 'large': large,
                        'cpu_ratio': median_ratios(pairs)['cpu_ms'], 'cpu_ratio_max': RATIO_MAX}
    report(options, figures, REPORT)
