"""Measure SQL steps and a copy on PostgreSQL, next to pgbench and psql."""

import argparse
import contextlib
import importlib.util
import json
import re
import sys
import time
import types
import urllib.request
from collections.abc import Iterator
from typing import Any

from figures import progress, table
from harness import (
    NAMESPACE,
    PAWL,
    ROOT,
    BenchError,
    Cluster,
    build,
    cluster,
    cpu_seconds,
    free_ports,
    run,
    server,
)
from options import add_json, add_number, add_shared
from sql_copy import copy_measure

HALF = 50_000  # of the accounts; transfers go from the lower to the upper half, without deadlocks
MOVE = 'update accounts set balance = balance + $1 where id = $2'
RESULT = '{"results": [{"rowCount": 1,"rows": []},{"rowCount": 1,"rows": []}]}'
PGBENCH_SCRIPT = f"""\\set key random(1, 4000000000000000000)
\\set source random(0, {HALF - 1})
\\set target :source + {HALF}
begin;
insert into pawl_steps (step_key) values (sha256(int8send(:key)));
update accounts set balance = balance + -1 where id = :source;
update accounts set balance = balance + 1 where id = :target;
update pawl_steps set result = '{RESULT}' where step_key = sha256(int8send(:key));
commit;
"""
HEADS = {
    'steps': ('pgbench/s', 'steps/s', 'connector us', 'servers us', 'ratio'),
    'copy': ('psql rows/s', 'pawl rows/s', 'connector MB', 'ratio'),
}


@contextlib.contextmanager
def postgresql(nodes: Cluster, options: argparse.Namespace) -> Iterator[Any]:
    """Starts the server of the process tests, with pawl's tables."""
    sys.path.append(str(ROOT / 'tests' / 'process' / 'support'))
    with contextlib.ExitStack() as stack:
        owner = types.SimpleNamespace(defer=stack.callback, path=nodes.directory.joinpath)
        database = importlib.import_module('databases').PostgreSQL(
            owner, f'--fsync={"off" if options.no_fsync else "on"}', '--shared_buffers=256MB'
        )
        database.script(run(PAWL, 'sql', 'schema'))
        yield database


def tables_reset(database: Any) -> None:
    database.script(
        'truncate pawl_steps;\ndrop table if exists accounts;\n'
        'create table accounts (id int primary key, balance bigint) with (fillfactor = 80);\n'
        f'insert into accounts select n, 0 from generate_series(0, {2 * HALF - 1}) as n;\n'
        'vacuum analyze accounts'
    )


def pgbench_rate(nodes: Cluster, database: Any, options: argparse.Namespace) -> float:
    script = nodes.directory / 'transfer.sql'
    script.write_text(PGBENCH_SCRIPT)
    tables_reset(database)
    output = run(
        *(f'{database.bin}/pgbench', '--no-vacuum', '--protocol=extended', '--file', script),
        *('--client', options.connections, '--jobs', 2, '--time', options.seconds, database.url()),
    )
    if (found := re.search(r'^tps = ([\d.]+)', output, re.M)) is None:
        raise BenchError(f'pgbench printed no rate: {output}')
    return float(found[1])


def committed_count(address: str) -> int:
    with contextlib.suppress(OSError), urllib.request.urlopen(f'http://{address}/metrics') as page:
        found = re.search(r'outcome="committed"} (\S+)$', page.read().decode(), re.M)
        return int(float(found[1])) if found else 0
    return 0


def transfers_start(nodes: Cluster, workflows: int) -> None:
    source = f'($workflow.input.first + $index * 7919) % {HALF}'
    statements = [
        {'sql': MOVE, 'parameters': [-1, f'${{ {source} }}'], 'expect': {'rows': 1}},
        {'sql': MOVE, 'parameters': [1, f'${{ {source} + {HALF} }}'], 'expect': {'rows': 1}},
    ]
    move = {'move': {'call': 'sql.bank', 'with': {'statements': statements}}}
    definition = {
        'document': {'dsl': '1.0.3', 'namespace': NAMESPACE, 'name': 'bank', 'version': '1.0.0'},
        'do': [{'each': {'for': {'in': '[range(5000)]'}, 'do': [move]}}],
    }
    nodes.run(PAWL, 'def', 'deploy', '-', stdin=json.dumps(definition))
    for number in range(workflows):
        given = json.dumps({'first': number * HALF // workflows})
        nodes.run(PAWL, '-n', NAMESPACE, 'wf', 'start', 'bank', '-i', given)


def steps_measure(nodes: Cluster, database: Any, options: argparse.Namespace) -> dict[str, float]:
    tables_reset(database)
    transfers_start(nodes, 4 * options.connections)
    resources = nodes.directory / 'resources.json'
    bank = {'url': {'env': 'BANK_URL'}, 'connections': options.connections}
    resources.write_text(json.dumps({'sql': {'bank': bank}}))
    address = f'127.0.0.1:{free_ports(1)[0]}'
    words: list[object] = [PAWL, 'sql', 'serve', '-n', NAMESPACE, '--resources', resources]
    words += ['--listen', address, '--concurrency', 4 * options.connections]
    log = resources.with_suffix('.log')
    with server(words, log, BANK_URL=database.url(), **nodes.environment) as pid:
        deadline = time.monotonic() + 60
        while (before := committed_count(address)) < 50 * options.connections:
            if time.monotonic() > deadline:
                raise BenchError(f'only {before} steps were committed: {log.read_text()}')
            time.sleep(0.05)
        begin, own, servers = time.monotonic(), cpu_seconds(pid), nodes_cpu_seconds(nodes)
        time.sleep(options.seconds)
        count = max(committed_count(address) - before, 1)
        return {
            'steps_per_s': count / (time.monotonic() - begin),
            'connector_cpu_us_per_step': (cpu_seconds(pid) - own) * 1e6 / count,
            'servers_cpu_us_per_step': (nodes_cpu_seconds(nodes) - servers) * 1e6 / count,
        }


def nodes_cpu_seconds(nodes: Cluster) -> float:
    return sum(map(cpu_seconds, nodes.node_pids))


def add_options(parser: argparse.ArgumentParser) -> None:
    add_shared(parser, seconds=10)
    add_number(parser, 'connections', 16, 'connections to the database')
    add_number(parser, 'rows', 5_000_000, 'rows to copy')
    parser.add_argument('--only', choices=list(HEADS), help='measure only this')
    parser.add_argument('--no-fsync', action='store_true', help='turn fsync off in PostgreSQL')
    add_json(parser)


def part_measure(part: str, options: argparse.Namespace) -> dict[str, float]:
    with cluster() as nodes, postgresql(nodes, options) as database:
        if part == 'copy':
            with postgresql(nodes, options) as source:
                return copy_measure(nodes, source, database, options.rows)
        baseline = pgbench_rate(nodes, database, options)
        progress(f'pgbench: {baseline:.0f} transactions per s')
        figures = {'pgbench_per_s': baseline, **steps_measure(nodes, database, options)}
    return {**figures, 'ratio': figures['steps_per_s'] / baseline}


def postgresql_require() -> None:
    if not (ROOT / 'build' / 'tools' / 'postgresql').exists():
        raise BenchError('PostgreSQL is not unpacked; run scripts/install --tests')


def main(options: argparse.Namespace) -> None:
    postgresql_require()
    build('programs')
    figures: dict[str, float] = {}
    for part in [options.only] if options.only else HEADS:
        found = part_measure(part, options)
        figures.update(found)
        if not options.json:
            row = [f'{value:.{2 if "ratio" in name else 0}f}' for name, value in found.items()]
            print(table([HEADS[part], row]))
    if options.json:
        print(json.dumps(figures))
