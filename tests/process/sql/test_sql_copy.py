"""A copy between two PostgreSQL servers: values, keys, errors, crashes and the example."""
import json
import re
import signal
from pathlib import Path


from cluster import ROOT, wait_until
from databases import PostgreSQL, SqlService

EXAMPLE = Path(ROOT, 'examples', 'copy')
COLUMNS = """id bigint, "Odd ""name"";" text, amount numeric, ratio float8, small float4,
    raw bytea, doc json, at timestamptz, day date, span interval, tags text[], ok bool, b bit(3)"""
VALUES = r"""(9223372036854775807, E'é😀\t\n\r\\N\n\\.\n', 12345678901234567890.120,
     0.1::float8 + 0.2, 1.1, '\x00ff5c0a', '{"b": 1.10, "b": 1e400}',
     '2026-03-01 10:00:00.123456+05:30', '2026-02-03', '-1 day -02:03:04.5', '{"a,b",NULL,"\\"}',
     true, '101'),
    (-1, '', 'NaN', '-0', 'Infinity', '', 'null', 'infinity', '0044-03-15 BC', '1 month -1 day',
     '{}', false, null),
    (0, repeat(E'\\\t', 900000), """ + ', '.join(['null'] * 11) + ')'


class Copier(SqlService):
    def __init__(self, test):
        self.source = PostgreSQL(test, '--timezone=Asia/Tokyo', '--datestyle=SQL,DMY',
                                 '--intervalstyle=sql_standard', '--extra_float_digits=0')
        self.target = PostgreSQL(test)
        test.cluster(1, worker_lease='5s').form()
        super().__init__(test, {
            'crm': {'url': self.source.url()},
            'shipping': {'url': self.target.url(), 'connections': 1}})
        self.target.create_schema()
        self.loop = self.deploy([
            {'batch': {'call': 'sql.shipping',
                       'with': {'copy': '${ $workflow.input.copy }', 'after': '${ .after }',
                                'into': '${ $workflow.input.into }'},
                       'metadata': {'lint': {'accept': {'sql-injection': 'Cases give queries.'}}},
                       'export': {'as': '{ sizes: ($context.sizes + [.rows]) }'}}},
            {'more': {'switch': [{'again': {'when': '.rows > 0', 'then': 'batch'}}]}},
            {'report': {'set': {'sizes': '${ $context.sizes }', 'after': '${ .after }'}}}])
        self.start()

    def launch(self, query, key, into, rows=2, after=None, **more):
        self.count += 1
        self.test.pawl_ok('wf', 'start', self.loop, '--id', f'w{self.count}', '-i', json.dumps({
            'copy': {'from': 'crm', 'query': query, 'key': key, 'rows': rows, **more},
            'into': into if isinstance(into, dict) else {'table': into}, 'after': after}))
        return f'w{self.count}'

    def finish(self, workflow):
        outcome = self.outcome(workflow)
        assert outcome.code == 0, str(outcome)
        return outcome.json

    def copy(self, *arguments, **named):
        return self.finish(self.launch(*arguments, **named))

    def fails(self, kind, text, *arguments, **named):
        outcome = self.outcome(self.launch(*arguments, **named))
        assert outcome.code == 7 and outcome.json['type'].endswith(kind), str(outcome)
        assert text in outcome.json['detail'], str(outcome)


def check_values(copier):
    copier.source.script(f'create table kinds ({COLUMNS});\ninsert into kinds values {VALUES}')
    copier.target.script(f'create schema "A.b";\ncreate table "A.b"."x""; --" ({COLUMNS})')
    result = copier.copy('select * from kinds -- all\n;', ['id'],
                         {'schema': 'A.b', 'table': 'x"; --'})
    assert result == {'sizes': [2, 1, 0], 'after': ['9223372036854775807']}
    binary = 'select md5(record_send(t)), id from {} as t order by id'.format
    copied = copier.target.query(binary('"A.b"."x""; --"'))
    assert len(copied) == 3 and copied == copier.source.query(binary('kinds'))
    copier.target.query('create table keys (at timestamptz, ratio float8, raw bytea, day date)')
    for column in ('at', 'ratio', 'raw', 'day'):
        assert copier.copy(f'select {column} from kinds where id <> $1', [column], 'keys', rows=1,
                           parameters=[0])['sizes'] == [1, 1, 0]


def check_upserts(copier):
    copier.target.script(
        'create table pairs (a text, b int, n int, kept int default 1, primary key (a, b));\n'
        "insert into pairs values ('x''', 2, 0, 7)")
    query = "select a, b, b * 10 as n from unnest('{x'',y}'::text[]) a, generate_series(1, 10) b"
    upsert = {'table': 'pairs', 'upsert': ['a', 'b']}
    copier.fails('validation', "cannot write to 'pairs': duplicate key", query, ['a', 'b'], 'pairs')
    assert copier.copy(query, ['a', 'b'], upsert, rows=7) == {
        'sizes': [7, 7, 6, 0], 'after': ['y', '10']}
    assert copier.target.query('select count(*), sum(n), sum(kept) from pairs') == [(20, 1100, 26)]
    assert copier.copy(query, ['a', 'b'], upsert, after=['y', 8])['sizes'] == [2, 0]
    assert copier.copy("select repeat('x', 256) as a, 1 as b", ['a'], upsert)['sizes'] == [1, 0]
    copier.target.query('delete from pairs where n is null')
    assert copier.copy(f'{query} where false', ['a', 'b'], upsert) == {'sizes': [0], 'after': None}
    assert copier.copy('select a, b from pairs', ['a', 'b'], upsert, rows=50,
                       **{'from': 'shipping'})['sizes'] == [20, 0]


def check_errors(copier):
    copier.target.query('create table t (a numeric, b int, c varchar(2))')
    values = 'select * from (values {}) as v (a, b)'.format
    for rows in (1, 2, 3):
        copier.fails('validation', 'not unique', values('(0, 0), (1.0, 1), (1.00, 2)'), ['a'], 't',
                     rows)
        copier.fails('validation', 'null in its key', values('(1, 1), (2, 2), (3, 3), (null, 4)'),
                     ['a'], 't', rows)
        copier.fails('validation', 'null in its key',
                     values('(1, 1), (1, 2), (1, 3), (1, null), (2, 1)'), ['a', 'b'], 't', rows)
    copier.target.query('create table cents (a numeric(10, 2), c varchar(2))')
    copier.fails('validation', "would round '1.005'", 'select 1.005 as a', ['a'], 'cents')
    copier.copy('select 1.500 as a', ['a'], 'cents')
    assert copier.target.query('select a::text from cents') == [('1.50',)]
    copier.fails('validation', 'trailing spaces', "select 'ab ' as c", ['c'], 'cents')
    copier.target.query('truncate t')
    one, many = 'select 1 as a', 'from generate_series(1, 9000) a'
    for kind, text, query, key, into, more in (
            ('validation', 'column c: "100"', f'select a, a::text as c {many}', ['a'], 't',
             {'rows': 9000}),
            ('validation', 'cannot read from sql.crm: division by zero',
             f'select a, 1 / (a - 8000) as b {many}', ['a'], 't', {'rows': 9000}),
            ('configuration', "cannot write to 'T': relation", one, ['a'], 'T', {}),
            ('configuration', 'column "z" does not exist', 'select 1 as z', ['z'], 't', {}),
            ('configuration', 'column "id" does not exist', one, ['id'], 't', {}),
            ('configuration', "no column 'b', which 'upsert'", one, ['a'],
             {'table': 't', 'upsert': ['b']}, {}),
            ('configuration', 'no unique', one, ['a'], {'table': 't', 'upsert': ['a']}, {}),
            ('configuration', 'read-only', 'select id as a from kinds for update', ['a'], 't', {}),
            ('configuration', "'key' must be a list", one, 'a', 't', {}),
            ('configuration', "'rows' must be", one, ['a'], 't', {'rows': 0}),
            ('configuration', "'after' must be", one, ['a'], 't', {'after': [1, 2]}),
            ('configuration', "into: unknown key 'name'", one, ['a'], {'name': 't'}, {}),
            ('configuration', 'sql.erp, which this', one, ['a'], 't', {'from': 'erp'})):
        copier.fails(kind, text, query, key, into, **more)
    assert copier.target.query('select * from t') == []


def check_sequences(copier):
    copier.target.script(
        'create sequence shared;\n'
        'create table "Own" (a int generated always as identity, b serial, c serial, '
        "d int default nextval('shared'))")
    result = copier.result({'call': 'sql.shipping', 'with': {
        'copy': {'from': 'crm', 'query': 'select 1 as a, 2 as b, 3 as d', 'key': ['a']},
        'into': {'table': 'Own'}}})
    assert sorted(result['sequences']) == ['"Own_a_seq"', '"Own_b_seq"', 'shared']


def check_memory(copier):
    def peak_kb():
        return int(re.search(r'VmHWM:\s*(\d+)',
                             Path(f'/proc/{copier.program.pid}/status').read_text())[1])
    copier.target.query('create table wide (a int, b text)')
    before = peak_kb()
    query = "select a, repeat('secret', 2000) as b from generate_series(1, 5000) a"
    workflow = copier.launch(query, ['a'], 'wide', 5000)
    assert copier.finish(workflow)['sizes'] == [5000, 0]
    is_instrumented = 'libasan' in Path(f'/proc/{copier.program.pid}/maps').read_text()
    assert is_instrumented or peak_kb() - before < 20_000  # of 60 MB
    assert 'secretsecret' not in copier.test.pawl_ok('-o', 'json', 'wf', 'history', workflow).out


def check_crashes(copier):
    """The target has no unique key, so a repeated batch would show."""
    failpoints = copier.test.failpoints
    copier.target.query('create table numbers (a int generated always as identity)')
    copier.source.query('create table numbers (a int)')

    def launch():
        copier.target.query('truncate numbers')
        copier.source.script('truncate numbers;\ninsert into numbers select generate_series(1, 5)')
        return copier.launch('select a from numbers', ['a'], 'numbers')

    def verify(workflow):
        assert copier.finish(workflow)['sizes'] == [2, 2, 1, 0]
        assert copier.target.query('select a from numbers order by a') == [
            (a,) for a in range(1, 6)]

    for point in ('sql.copy_loading', 'sql.before_commit', 'sql.after_commit'):
        failpoints.exit_at(point)
        workflow = launch()
        assert copier.program.wait() == -signal.SIGKILL
        if point == 'sql.after_commit':  # reading the committed batch again would now fail
            copier.source.query('insert into numbers values (1)')
        copier.start()
        verify(workflow)
    assert copier.metric('pawl_sql_steps_total', outcome='replayed') == 1

    failpoints.pause_at('sql.copy_loading')
    workflow = launch()
    wait_until('the COPY', lambda: failpoints.is_reached('sql.copy_loading'))
    frozen = copier.program
    frozen.pause()
    copier.start()
    verify(workflow)
    failpoints.resume('sql.copy_loading')
    frozen.resume()
    frozen.terminate()
    assert frozen.wait() == 0
    verify(workflow)

    failpoints.pause_at('sql.copy_loading')
    workflow = launch()
    wait_until('the COPY', lambda: failpoints.is_reached('sql.copy_loading'))
    for server in (copier.source, copier.target):
        server.query('select pg_terminate_backend(pid) from pg_stat_activity '
                     "where application_name = 'pawl'")
    failpoints.resume('sql.copy_loading')
    verify(workflow)


def check_example(copier):
    test = copier.test
    copier.source.script((EXAMPLE / 'databases/crm.sql').read_text())
    copier.target.script((EXAMPLE / 'databases/shipping.sql').read_text())
    test.environment.update(CRM_URL=copier.source.url(), SHIPPING_URL=copier.target.url())
    test.spawn('connect', test.words('connect', '--resources', EXAMPLE / 'databases/resources.yaml',
                                     namespace='shipping'))
    test.pawl_ok('def', 'test', EXAMPLE / 'copy.test.yaml')
    test.pawl_ok('def', 'deploy', EXAMPLE / 'copy.yaml')
    for name in ('Ada', 'Grace'):
        copier.source.query('update customers set name = %s where id = 20000', name)
        assert test.pawl_ok('-o', 'json', 'wf', 'start', 'copy-customers', '--wait',
                            namespace='shipping').json == {'copied': 25000}
        digest = "select md5(string_agg(t::text, '' order by id)) from {} t".format
        assert copier.target.query(digest('recipients')) == copier.source.query(digest('customers'))


def case_batches_are_copied_exactly_once(test):
    copier = Copier(test)
    for check in (check_memory, check_values, check_upserts, check_errors, check_sequences,
                  check_crashes, check_example):
        check(copier)
    copier.program.terminate()
    assert copier.program.wait() == 0
