"""A copy from MariaDB or MySQL, to it, and both: values, keys, errors and a crash."""
import json
import re
import signal
from decimal import Decimal
from pathlib import Path

import pytest

from cluster import wait_until
from databases import MYSQL, MariaDB, MySQL, PostgreSQL, SqlService

POSTGRESQL_COLUMNS = '''id bigint primary key, "Odd `""name?" text, amount numeric(30, 3),
    ratio float8, small float4, raw bytea, doc json, at timestamptz, local timestamp, day date,
    span time, ok bool, huge numeric(20), bits bigint'''
MARIADB_COLUMNS = '''id bigint auto_increment primary key, `Odd ``"name?` longtext,
    amount decimal(30, 3), ratio double, small float, raw longblob, doc json, at timestamp(6) null,
    local datetime(6), day date, span time(6), ok bool, huge bigint unsigned, bits bit(12)'''
VALUES = r"""(9223372036854775807, E'é😀\t\n\\N\n\\.\n''', 12345678901234567890.120,
     0.1::float8 + 0.2, 1.2345678, '\x00ff5c0a', '{"b": 1.10, "a": 12345678901234567890123}',
     '2026-03-01 10:00:00.000001+05:30', '1000-01-01 00:00:00.5', '2026-02-03', '23:59:59.25',
     true, 18446744073709551615, 2049),
    (-9223372036854775808, '', -0.001, 1e-300, 0, '', 'null', null, null, null, null, false, 0, 0),
    (0, repeat('x', 1500000), null, null, null, decode(repeat('00ff', 40000), 'hex'),
     null, null, null, null, null, null, null, null)"""


class Copier(SqlService):
    def __init__(self, test, dialect):
        self.pg = PostgreSQL(test, '--timezone=Asia/Tokyo', '--bytea_output=escape')
        self.is_mysql = dialect == 'mysql'
        self.maria = (MySQL(test) if self.is_mysql
                      else MariaDB(test, '--sql-mode=', '--default-time-zone=+09:00'))
        test.cluster(1, worker_lease='5s').form()
        super().__init__(test, {'pg': {'url': self.pg.url()},
                                'maria': {'url': self.maria.url(), 'connections': 1},
                                'secure': {'url': f'{self.maria.url()}?sslmode=require'}})
        self.pg.create_schema()
        self.maria.create_schema()
        self.loops = {target: self.deploy([
            {'batch': {'call': f'sql.{target}',
                       'with': {'copy': '${ $workflow.input.copy }', 'after': '${ .after }',
                                'into': '${ $workflow.input.into }'},
                       'metadata': {'lint': {'accept': {'sql-injection': 'Cases give queries.'}}},
                       'export': {'as': '{ sizes: ($context.sizes + [.rows]) }'}}},
            {'more': {'switch': [{'again': {'when': '.rows > 0', 'then': 'batch'}}]}},
            {'report': {'set': {'sizes': '${ $context.sizes }'}}}]) for target in ('pg', 'maria')}
        self.start()

    def launch(self, route, query, key, table, rows=2, parameters=(), **into):
        source, target = route.split('>')
        self.count += 1
        self.test.pawl_ok('wf', 'start', self.loops[target], '--id', f'w{self.count}', '-i',
                          json.dumps({'copy': {'from': source, 'query': query, 'key': key.split(),
                                               'rows': rows, 'parameters': parameters},
                                      'into': {'table': table, **into}}))
        return f'w{self.count}'

    def sizes(self, workflow):
        outcome = self.outcome(workflow)
        assert outcome.code == 0, str(outcome)
        return outcome.json['sizes']

    def copy(self, *arguments, **named):
        return self.sizes(self.launch(*arguments, **named))

    def fails(self, kind, text, *arguments, **named):
        outcome = self.outcome(self.launch(*arguments, **named))
        assert outcome.code == 7 and outcome.json['type'].endswith(kind), str(outcome)
        assert text in outcome.json['detail'], str(outcome)


def check_memory(copier):
    def peak_kb():
        return int(re.search(r'VmHWM:\s*(\d+)',
                             Path(f'/proc/{copier.program.pid}/status').read_text())[1])
    copier.maria.query('create table wide (a int, b text) row_format = compressed')
    before = peak_kb()
    query = f"select seq as a, repeat('x', 10000) as b from {copier.maria.numbers(3000)}"
    assert copier.copy('maria>maria', query, 'a', 'wide', 3000) == [3000, 0]
    is_instrumented = 'libasan' in Path(f'/proc/{copier.program.pid}/maps').read_text()
    assert is_instrumented or peak_kb() - before < 15_000  # of 30 MB


def check_values(copier):
    """The rows travel in all three directions, and return unchanged."""
    pg, maria = copier.pg, copier.maria
    pg.script(f'create table kinds ({POSTGRESQL_COLUMNS});\ninsert into kinds values {VALUES};\n'
              'create table back (like kinds including all)')
    maria.script(f'create table kinds ({MARIADB_COLUMNS});\ncreate table `x``; --` like kinds')
    if copier.is_mysql:
        copier.fails('validation', 'round a number in', 'pg>maria', 'select id, doc from kinds',
                     'id', 'kinds', 3)
        pg.query('update kinds set doc = %s where id > 0', json.dumps([1.1, 'x' * 3_000_000]))
    for _ in ('inserts', 'updates'):
        for route, source, target, more in (
                ('pg>maria', 'kinds', 'kinds', {}),
                ('maria>maria', 'kinds -- all\n;', 'x`; --', {'schema': 'shop'}),
                ('maria>pg', '`x``; --`', 'back', {})):
            assert copier.copy(route, f'select * from {source}', 'id', target, upsert=['id'],
                               **more) == [2, 1, 0]
        binary = 'select md5(record_send(t)), id from {} as t order by id'.format
        assert pg.query(binary('back')) == pg.query(binary('kinds'))
        assert maria.query('select hex(raw), unix_timestamp(at), ok, bits + 0 from kinds '
                           'where id > 0') == [('00FF5C0A', Decimal('1772339400.000001'), 1, 2049)]
        pg.query('update kinds set amount = amount + 1')
    mode = copier.result({'call': 'sql.maria', 'with': {
        'statements': [{'sql': 'select @@sql_mode as mode'}]}})
    assert mode['results'][0]['rows'] == [{'mode': maria.query('select @@sql_mode')[0][0]}]


def check_keys(copier):
    """Neighboring keys are equal as floats, or sort differently as text."""
    maria = copier.maria
    uuid = 'char(36)' if copier.is_mysql else 'uuid'
    maria.script(f"""create table k (n int, i bigint unsigned, d decimal(30, 9), t datetime(6),
            b varbinary(4), s varchar(9), e enum('z', 'a'), f float, u {uuid});
        insert into k select seq, 18446744073709551612 + seq, 1e18 div 1 + seq * 0.000000001,
            '2026-01-01' + interval seq microsecond, unhex(concat('ff0', seq)),
            elt(seq, 'a', 'B', 'c'), 'a', seq,
            concat(seq, '0000000-0000-1000-8000-00000000000', 4 - seq) from {maria.numbers(3)};
        create table k2 like k""")
    for key in 'idtbsu':
        assert copier.copy('maria>maria', 'select * from k', key, 'k2', 1) == [1, 1, 1, 0]
    assert maria.query('select count(*), sum(n) from k2') == [(18, 36)]
    copier.pg.query('create table typed (n int, b bytea, d numeric, s text)')
    query = "select x.n, y.b, y.d, repeat('é', 255) as s from k x, k y"
    for key in ('b n', 's n d'):
        assert copier.copy('maria>pg', query, key, 'typed', 4) == [4, 4, 1, 0]
    copier.pg.query('create table triples (a int, b text, c int, primary key (a, b, c))')
    triples = 'select x.n as a, y.s as b, z.n * 5 as c from k x, k y, k z where x.n < ?'
    assert copier.copy('maria>pg', triples, 'a b c', 'triples', 4, [3]) == [4, 4, 4, 4, 2, 0]
    assert copier.copy('maria>pg', triples, 'a b c', 'triples', 4, [0]) == [0]
    maria.script('create table many (a bigint, b int, primary key (a, b));\n'
                 f'insert into many select seq div 100, seq from {maria.numbers(5000)};\n'
                 'create table few like many')
    status = f"show global status like '{'innodb_' * copier.is_mysql}rows_read'"
    before = maria.query(status)[0][1]
    assert copier.copy('maria>maria', 'select * from many', 'a b', 'few', 500) == [500] * 10 + [0]
    assert int(maria.query(status)[0][1]) - int(before) < 10_000
    maria.script("create table odd (x bit, y set('a'), j json, g point);\n"
                 'insert into odd values ()')
    for key in 'efxyjg':
        copier.fails('configuration', 'cannot be in the key', 'maria>maria', 'select * from k, odd',
                     key, 'k2')
    copier.pg.query('create table t (n int, s text)')
    for rows in (1, 3):
        for text, value, key in (('not unique', "elt(n, 'a', 'b', 'B')", 's'),
                                 ('null in its key', 'nullif(s, "c")', 's'),
                                 ('null in its key', 'nullif(s, "c")', 'n s'),
                                 ('longer than 255', "concat(repeat('x', 255), n)", 's'),
                                 ('longer than 255', "concat(repeat(x'80', 255), n)", 's')):
            copier.fails('validation', text, 'maria>pg', f'select n, {value} as s from k', key, 't',
                         rows)


def check_errors(copier):
    """The server is not in strict mode, and a chunk precedes the row that fails."""
    maria = copier.maria
    maria.query('create table t (id varchar(9) primary key, u int unique, v varchar(2), '
                'd decimal(5, 1), i tinyint, day date, at datetime(1), index (v), '
                'unique (i, day))')
    numbers = 'select n, n::text as id, n as u from generate_series(1, 3000) n'
    for column, value in (('v', "'abc'"), ('v', "'ab '"), ('d', '1.25'), ('i', '128'), ('i', '1.5'),
                          ('d', "'NaN'::float8"), ('day', "'2026-01-01 10:00'"),
                          ('i', '1e-7::float8'), ('at', "'2026-01-01 10:00:00.25'::timestamptz")):
        query = f'select id, u, case n when 3000 then {value} end as {column} from ({numbers}) x'
        copier.fails('validation', "cannot write to 't'", 'pg>maria', query, 'u', 't', 3000)
    copier.pg.query('create table r (u int, d numeric(5, 1), at timestamp(0))')
    for column, value in (('d', '1.25'), ('at', "timestamp '2026-01-01 10:00:00.5'")):
        copier.fails('validation', 'would round', 'maria>pg', f'select 1 as u, {value} as {column}',
                     'u', 'r')
    query = "select 1 as u, 1.200 as d, timestamp '2026-01-01 10:00:00.000' as at"
    assert copier.copy('maria>pg', query, 'u', 'r') == [1, 0]
    for values in ("('a', 1), ('A', 2)", "('a', 1), ('b', 1)"):
        query = f'select * from (values {values}) as v (id, u)'
        copier.fails('validation', 'not unique in the target', 'pg>maria', query, 'id', 't',
                     upsert=['id'])
        copier.fails('validation', 'Duplicate entry', 'pg>maria', query, 'id', 't')
    for upsert in (['v'], ['id', 'u'], ['i'], ['i', 'u']):
        copier.fails('configuration', 'no unique index', 'pg>maria',
                     "select 'a' as id, 1 as u, 'b' as v, 1 as i", 'id', 't', upsert=upsert)
    copier.fails('validation', 'would round', 'pg>maria', 'select 1 as id, 1.5 as "I"', 'id', 't')
    maria.administer('create function writing() returns int deterministic '
                     'begin delete from k2; return 1; end')
    copier.fails('configuration', 'READ ONLY', 'maria>pg', 'select writing() as u', 'u', 'r')
    copier.fails('configuration', "doesn't exist", 'pg>maria', 'select 1 as u', 'u', 'absent')
    copier.fails('configuration', 'cannot read from sql.maria', 'maria>pg', 'select 1 as u', 'z',
                 't')
    assert maria.query('select * from t') == []


def check_changes(copier):
    """The servers would change these values without a warning."""
    pg, maria = copier.pg, copier.maria
    maria.query("create table c (id int, e enum('5', '1', 'it''s 😀'), s set('2', '1'), b bit(8), "
                'f float, d double, y year, c char(4), r binary(2), t time, a serial)')
    pg.query('create table c (id int, b bit(8), f real, day date, t time, l timestamp, r bytea, '
             'j jsonb, s text)')
    copier.copy('pg>maria', "select 1 id, 1 e, 1 s, b'00000101' b, 0.1 f, 'a'::char(4) c, "
                            "'ab'::bytea r, 2026 y", 'id', 'c')
    assert maria.query('select e, s, b + 0 from c') == [('1', '1', 5)]
    copier.copy('maria>pg', 'select id, b, f from c', 'id', 'c')
    assert pg.query('select b, f from c') == [('00000101', 0.1)]
    copier.copy('pg>maria', "select 2 id, 'it''s 😀' e, '2,1' s", 'id', 'c')
    for route, columns in (
            ('pg>maria', ('2 e', '3 s', "'1' b", '16777217 f', '9007199254740993 d', '26 y',
                          "'a ' c", "'a'::bytea r", 'null a', "b'101' a")),
            ('maria>pg', ('10000000 b', '0.123456789e0 f', "timestamp '2026-01-01 10:00:00' day",
                          "'2026-01-01 10:00' t", "'2026-01-01 10:00+02' l", r"'\\x41' r",
                          """'{"a": 1, "a": 2}' j""", "x'41' s"))):
        for column in columns:
            copier.fails('validation', f"column '{column.split()[-1]}' of the type", route,
                         f'select 3 as id, {column}', 'id', 'c')
    for why, test, value in (('is a list', '= ?', [1]), ('only in part', 'in (?)', '1,2')):
        copier.fails('validation', why, 'maria>pg', f'select id from c where id {test}', 'id', 'c',
                     parameters=[value])
    assert copier.copy('maria>pg', 'select id from c where id in (?)', 'id', 'c',
                       parameters=[[2, 7]]) == [1, 0]


def check_required_tls(copier):
    """Only MySQL generates a certificate."""
    state = 'connected' if copier.is_mysql else 'cannot connect'
    wait_until('the health check', lambda: f'sql.secure: {state}' in copier.program.log())


def check_crash(copier):
    """The target has no unique key, so a repeated batch would show."""
    copier.maria.query('create table numbers (a int)')
    copier.test.failpoints.exit_at('sql.copy_loading')  # after the first chunk of a batch
    workflow = copier.launch('maria>maria', f'select seq as a from {copier.maria.numbers(9000)}',
                             'a', 'numbers', 5000)
    assert copier.program.wait() == -signal.SIGKILL
    copier.start()
    assert copier.sizes(workflow) == [5000, 4000, 0]
    assert copier.maria.query('select count(*), count(distinct a) from numbers') == [(9000, 9000)]


def check_slow_source(copier):
    """MySQL's timeout for idle transactions also closes a connection that has none."""
    copier.maria.query('create table late (a int)')
    assert copier.copy('pg>maria', 'select 1 as a from pg_sleep(12)', 'a', 'late') == [1, 0]
    assert copier.maria.query('select a from late') == [(1,)]


@pytest.mark.parametrize('dialect', ['mariadb', MYSQL])
def case_batches_are_copied_from_and_to_mariadb(test, dialect):
    copier = Copier(test, dialect)
    for check in (check_memory, check_values, check_keys, check_errors, check_changes,
                  check_required_tls, check_crash):
        check(copier)
    if copier.is_mysql:
        check_slow_source(copier)
    copier.program.terminate()
    assert copier.program.wait() == 0
