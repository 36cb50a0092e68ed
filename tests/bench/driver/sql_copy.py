"""The part of `scripts/bench sql` that copies a table, next to COPY between two psql."""

import json
import time
from typing import Any

from figures import progress
from harness import NAMESPACE, PAWL, BenchError, Cluster, run, server, status_number

COLUMNS = 'id bigint primary key, name text, balance numeric(12, 2), updated_at timestamptz'
QUERY = 'select id, name, balance, updated_at from customers'
RECEIVE = (
    'create temporary table batch as select * from customers with no data',
    'copy batch from stdin',
    'insert into customers select * from batch on conflict (id) do update set '
    'name = excluded.name, balance = excluded.balance, updated_at = excluded.updated_at',
)
CHECKSUM = 'select count(*), sum(hashtext(c::text)) from customers as c'
BATCH = {
    'call': 'sql.target',
    'with': {
        'copy': {'from': 'source', 'query': QUERY, 'key': ['id']},
        'into': {'table': 'customers', 'upsert': ['id']},
        'after': '${ .after }',
    },
}
DEFINITION = {
    'document': {'dsl': '1.0.3', 'namespace': NAMESPACE, 'name': 'copy', 'version': '1.0.0'},
    'do': [
        {'batch': BATCH},
        {'more': {'switch': [{'again': {'when': '.rows > 0', 'then': 'batch'}}]}},
    ],
}


def psql_seconds(source: Any, target: Any) -> float:
    pipe = (
        '"$0" -X "$1" -c "$3" | "$0" -X -v ON_ERROR_STOP=1 --single-transaction "$2" '
        '-c "$4" -c "$5" -c "$6"'
    )
    urls = source.url(), target.url()
    begin = time.monotonic()
    run('sh', '-c', pipe, f'{source.bin}/psql', *urls, f'copy ({QUERY}) to stdout', *RECEIVE)
    return time.monotonic() - begin


def steps_seconds(nodes: Cluster, source: Any, target: Any) -> tuple[float, float]:
    """Also returns the connector's peak memory in MB."""
    resources = nodes.directory / 'copy.json'
    databases = {name: {'url': {'env': name.upper()}} for name in ('source', 'target')}
    resources.write_text(json.dumps({'sql': databases}))
    nodes.run(PAWL, 'def', 'deploy', '-', stdin=json.dumps(DEFINITION))
    words: list[object] = [PAWL, 'sql', 'serve', '-n', NAMESPACE, '--resources', resources]
    variables = {'SOURCE': source.url(), 'TARGET': target.url(), **nodes.environment}
    with server([*words, '--listen', 'none'], resources.with_suffix('.log'), **variables) as pid:
        begin = time.monotonic()
        nodes.run(PAWL, '-n', NAMESPACE, '--timeout', '2h', 'wf', 'start', 'copy', '--wait')
        return time.monotonic() - begin, status_number(pid, 'VmHWM') * 1024 / 1e6


def copy_measure(nodes: Cluster, source: Any, target: Any, rows: int) -> dict[str, float]:
    """Each side copies into an empty table, and its result is compared with the source."""
    source.script(
        f'create table customers ({COLUMNS});\n'
        "insert into customers select n, md5(n::text), n % 100000 / 100.0, "
        f"timestamptz '2026-01-01' + n * interval '1 second' from generate_series(1, {rows}) n;\n"
        'vacuum analyze customers'
    )
    target.query(f'create table customers ({COLUMNS})')
    expected = source.query(CHECKSUM)

    def verify(name: str, seconds: float) -> None:
        if target.query(CHECKSUM) != expected:
            raise BenchError(f'the copy of {name} differs from its source')
        target.query('truncate customers')
        progress(f'{name}: {rows} rows in {seconds:.1f} s')

    baseline_s = psql_seconds(source, target)
    verify('psql', baseline_s)
    own_s, peak_mb = steps_seconds(nodes, source, target)
    verify('pawl', own_s)
    return {
        'psql_rows_per_s': rows / baseline_s,
        'copy_rows_per_s': rows / own_s,
        'connector_peak_mb': peak_mb,
        'copy_ratio': baseline_s / own_s,
    }
