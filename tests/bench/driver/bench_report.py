"""Measure the memory and the CPU time of writing a query's rows to a file."""

import argparse
import json
from pathlib import Path

from bench_sql import postgresql_require, postgresql
from figures import Figures, median, median_ratios, report
from harness import (
    NAMESPACE,
    PAWL,
    BenchError,
    Cluster,
    build,
    cluster,
    cpu_seconds,
    server,
    status_number,
    work_directory,
)
from options import add_json, add_number

FACTOR = 10
RATIO_MAX = 12
ADDED_MB_MAX = 32
REPORT = """\
CPU time of the node and the SQL connector, medians of {runs} pairs of reports
  {small[rows]:>8} rows  {small[file_mb]:>5.1f} MB  {small[cpu_ms]:.0f} ms
  {large[rows]:>8} rows  {large[file_mb]:>5.1f} MB  {large[cpu_ms]:.0f} ms
  ratio {cpu_ratio:.2f} (goal: at most {cpu_ratio_max})
  added memory {added_mb:.1f} MB (goal: at most {added_mb_max})"""

# Ten columns of equal width, so that the file's size is proportional to the number of rows.
QUERY = """
select n + 10000000 as id, 'Müller, Ann' as name, 'Köln' as city, md5(n::text) as token,
       (n % 900 + 100.5)::numeric(8, 2) as total, 'EUR' as currency, true as paid,
       current_date as due, now() as created, null as note
from generate_series(1, $1::int) as n"""
STATEMENT = {'sql': QUERY, 'parameters': ['${ .rows }'], 'file': {'name': 'report.csv'}}
TASKS = [{'query': {'call': 'sql.shop', 'with': {'readOnly': True, 'statements': [STATEMENT]}}}]


def measure(nodes: Cluster, store: Path, pids: list[int], row_count: int) -> Figures:
    before = sum(map(cpu_seconds, pids))
    result = nodes.run_json(PAWL, '-n', NAMESPACE, 'wf', 'start', 'report', '-i',
                            json.dumps({'rows': row_count}), '--wait', '--timeout', '10m')
    seconds = sum(map(cpu_seconds, pids)) - before

    file = result['results'][0]['file']
    with (store / file['$file']).open('rb') as lines:
        if (found := sum(1 for _ in lines) - 1) != row_count:
            raise BenchError(f'the file has {found} rows instead of {row_count}')
    return {'rows': row_count, 'file_mb': file['size'] / 1e6, 'cpu_ms': round(seconds * 1000, 1)}


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'rows', 500_000, 'rows of the larger report')
    add_number(parser, 'runs', 3, 'reports of each size')
    add_json(parser)
    parser.set_defaults(no_fsync=True)  # the query writes nothing


def main(options: argparse.Namespace) -> None:
    postgresql_require()
    build('pawld', 'pawl_command', 'pawl_sql_program')
    with cluster(1) as nodes, postgresql(nodes, options) as database, work_directory() as store:
        resources = nodes.directory / 'resources.yaml'
        resources.write_text('sql: { shop: { url: { env: URL }, timeout: 10m } }')
        words: list[object] = [PAWL, '-n', NAMESPACE, 'sql', 'serve', '--resources', resources,
                               '--listen', 'none']
        variables = {**nodes.environment, 'URL': database.url(), 'PAWL_FILES': str(store)}
        nodes.deploy('report', TASKS)

        with server(words, nodes.directory / 'sql.log', **variables) as connector_pid:
            pids = [*nodes.node_pids, connector_pid]
            measure(nodes, store, pids, 1)
            idle_kb = sum(status_number(pid, 'VmRSS') for pid in pids)
            pairs = [(measure(nodes, store, pids, options.rows),
                      measure(nodes, store, pids, options.rows // FACTOR))
                     for _ in range(options.runs)]
            peak_kb = sum(status_number(pid, 'VmHWM') for pid in pids)

    large, small = map(median, zip(*pairs, strict=True))
    figures: Figures = {'runs': options.runs, 'small': small, 'large': large,
                        'cpu_ratio': median_ratios(pairs)['cpu_ms'], 'cpu_ratio_max': RATIO_MAX,
                        'added_mb': (peak_kb - idle_kb) * 1024 / 1e6, 'added_mb_max': ADDED_MB_MAX}
    report(options, figures, REPORT)
