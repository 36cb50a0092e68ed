"""`call: sql.NAME` on real servers: results, values, errors, limits and the barrier."""
import base64
import contextlib
import hashlib
import json
import re
from pathlib import Path

import pytest

from cluster import ROOT, wait_until
from databases import MYSQL, PASSWORD, SqlService, server_start, sql_task

RETRY = {'retry': {'limit': {'attempt': {'count': 1}}}}
BLOB = base64.b64encode(bytes(range(256))).decode()
DOCUMENT = {'a': [1, None, 'é"', 2 ** 63 + 1, 0.1], 'b': {'c': True}}


class Shop(SqlService):
    def __init__(self, test, dialect):
        self.server = server = server_start(test, dialect)
        self.is_postgresql, self.is_mysql = dialect == 'postgresql', dialect == 'mysql'
        test.use_node(worker_lease='1m')  # the cases count attempts
        super().__init__(test, {
            'shop': {'url': server.url()}, 'hasty': {'url': server.url(), 'timeout': '1s'},
            'single': {'url': server.url(), 'connections': 1},
            'brief': {'url': server.url(), 'timeout': '9s'},
            'rotated': {'url': server.url('wrong-hunter2')}})
        server.script('create table stock (sku varchar(40) primary key, n int check (n >= 0));\n'
                      "insert into stock values ('a', 10), ('b', 10);\n")
        self.start('--grace', '100ms')

    def pick(self, postgresql, mariadb, mysql=None):
        return postgresql if self.is_postgresql else (self.is_mysql and mysql) or mariadb

    def sql(self, text):
        return self.pick(text, re.sub(r'\$\d+', '?', text))

    def take(self, count, sku='a', **more):
        return {'sql': self.sql('update stock set n = n - $1 where sku = $2'),
                'parameters': [count, sku], **more}

    def stock(self):
        return dict(self.server.query('select sku, n from stock'))

    def rows(self, *statements, **options):
        return self.result(sql_task(*statements, **options))['results'][-1]['rows']

    def fails(self, task, kind, text, attempts=1):
        """Under a retry policy, and without an effect."""
        before = self.stock(), self.metric('pawl_sql_steps_total', outcome='failed')
        error = self.error({'try': [{'step': {'call': task['call']}}], 'catch': RETRY},
                           task['with'])
        assert error['type'] == kind and text in error['detail'], error
        assert (self.stock(), self.metric('pawl_sql_steps_total', outcome='failed') - attempts) == (
            before), error
        assert 'hunter2' not in json.dumps(error)
        return error


def check_results(shop):
    shop.fails(sql_task(shop.take(1)), 'configuration', 'pawl_steps is missing; create it with')
    assert shop.rows('select count(*) as n from stock', readOnly=True) == [{'n': 2}]
    shop.server.create_schema()
    shop.server.create_schema()
    hostile = "a'; drop table stock; -- \\ 🎉"
    assert shop.result(sql_task(
        shop.take(3, expect={'rows': 1}), shop.take(0, 'b'), shop.take(1, hostile),
        (shop.sql('/* note */ (select sku, n, $1 as t from stock order by sku)'), hostile),
        'select n from stock where n < 0;')) == {'results': [
            {'rowCount': 1, 'rows': []}, {'rowCount': 1, 'rows': []}, {'rowCount': 0, 'rows': []},
            {'rowCount': 2, 'rows': [{'sku': 'a', 'n': 7, 't': hostile},
                                     {'sku': 'b', 'n': 10, 't': hostile}]},
            {'rowCount': 0, 'rows': []}]}
    assert shop.server.query('select count(*) from pawl_steps') == [(1,)]
    for outcome, count in (('committed', 1), ('read', 1), ('replayed', 0)):
        assert shop.metric('pawl_sql_steps_total', outcome=outcome) == count
    if not shop.is_mysql:
        assert shop.rows((shop.sql('insert into stock values ($1, $2) returning n'), 'c', 4)) == [
            {'n': 4}]
    if shop.is_postgresql:
        reserve = sql_task({
            'sql': 'update stock set n = n - $1 where sku = $2 and n >= $1 returning n',
            'parameters': ['${ .count }', '${ .sku }'], 'expect': {'rows': 1}})
        assert shop.result(reserve, {'count': 3, 'sku': 'c'}) == {
            'results': [{'rowCount': 1, 'rows': [{'n': 1}]}]}
        assert shop.error(reserve, {'count': 3, 'sku': 'c'})['title'] == 'Unexpected row count'


def check_values(shop):
    shop.server.script(shop.pick(
        'create table v (d numeric(30, 2), i bigint, t timestamptz, l timestamp, y date, j jsonb, '
        "b bytea, f float8, r real, s text, o boolean);\n"
        "alter user shop set timezone = 'EST5EDT';\n"
        "alter user shop set datestyle = 'German';\nalter user shop set extra_float_digits = 0;\n",
        'create table v (d decimal(30, 2), i bigint, t timestamp(6) null, l datetime(6), y date, '
        'j json, b blob, f double, r float, s text, o boolean);\n'))
    insert = {'sql': shop.sql(
        'insert into v values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)')}
    if not shop.is_postgresql:
        insert['types'] = ['decimal', 'auto', 'timestamp', 'timestamp', 'auto', 'json', 'bytes',
                           *4 * ['auto']]
    first = {'d': '12345678901234567890.12', 'i': -2 ** 63, 't': '2026-03-01T10:00:00.123456Z',
             'l': '1969-12-31T23:59:59.5', 'y': '2026-02-28', 'j': DOCUMENT, 'b': BLOB,
             'f': 0.1 + 0.2, 'r': 0.1, 's': '🎉' * 100, 'o': shop.pick(True, 1)}
    second = {**first, 'd': '-0.10', 'i': 2 ** 53 + 1, 't': '2026-03-01T00:00:00Z', 'j': '123',
              'l': '2026-03-01T00:00:00', 'b': '', 'f': 1e-300, 's': '', 'o': shop.pick(False, 0)}
    zoned = {**second, 't': '2026-03-01T02:00:00+02:00', 'l': '2026-02-28T19:00:00-05:00'}
    for given, expected in ((first, first), (zoned, second), 2 * [dict.fromkeys(first)]):
        # A new connection has the user's unusual defaults.
        assert shop.rows('delete from v', {**insert, 'parameters': list(given.values())},
                         'select * from v', resource='single') == [expected]
        if given is first:
            (blob, document), = shop.server.query('select b, j from v')
            assert bytes(blob) == bytes(range(256))
            assert (document if shop.is_postgresql else json.loads(document)) == DOCUMENT
    long = '{"n": [12345678901234567890.12, 1.50, 123456789012345678901, "1e999"]}'
    if not shop.is_mysql:  # its JSON has only integers and doubles
        assert shop.rows(f"update v set j = '{long}'", 'select j from v') == [
            {'j': {'n': ['12345678901234567890.12', 1.5, '123456789012345678901', '1e999']}}]
    assert shop.rows("update v set d = '12345678901234567890.12'", {
        'sql': shop.sql('select d + $1 + $2 as d from v'), 'types': ['decimal', 'auto'],
        'parameters': ['1000000000000000.01', 0.1]}) == [
            {'d': '12346678901234567890.23' + '0' * 28 * shop.is_mysql}]
    if shop.is_postgresql:
        assert shop.rows(('select to_jsonb($1::text[]) as a, $2::float8 as f, $3::timestamptz as t',
                          ['a"\\,', None, 'NULL'], 'NaN', 'infinity')) == [
            {'a': ['a"\\,', None, 'NULL'], 'f': 'NaN', 't': 'infinity'}]
        assert shop.rows((
            'select unnest($1::bytea[]) as b, unnest($2::jsonb[]) as j, unnest($3::timestamp[]) t',
            [BLOB, '', None], ['1', [2], DOCUMENT], ['2026-03-01T02:00:00+02:00'])) == [
                {'b': BLOB, 'j': '1', 't': '2026-03-01T00:00:00'}, {'b': '', 'j': [2], 't': None},
                {'b': None, 'j': DOCUMENT, 't': None}]
        shop.fails(sql_task(('select $1::bytea[]', ['?', ''])), 'validation', 'base64')
        shop.fails(sql_task(shop.take(1), shop.take(1, 'a\0b')), 'validation', 'statement 2: param')
    else:
        assert shop.rows(("select cast(? as unsigned) as u, x'00ff' as b", 2 ** 64 - 1)) == [
            {'u': 2 ** 64 - 1, 'b': 'AP8='}]
    for name, why in (('bytes', 'base64'), ('decimal', 'decimal number')):
        invalid = {'sql': shop.sql('select $1'), 'parameters': ['1 or 2'], 'types': [name]}
        shop.fails(sql_task(shop.take(1), invalid), 'validation', why)


def check_small_types(shop):
    columns = shop.pick(['smallint', 'json'], ['smallint', 'mediumint', 'year', 'bit(12)'])
    shop.server.script(
        f'create table small ({",".join(f"c{i} {kind}" for i, kind in enumerate(columns))});\n'
        f'insert into small values ({",".join([shop.pick(repr("2026"), "2026")] * len(columns))})')
    assert set(shop.rows('select * from small')[0].values()) == {2026}
    texts = {f't{size}': 'x' * size for size in (127, 128, 129)}  # around a driver's buffer
    select = 'select $1 as t127, $2 as t128, $3 as t129'
    assert shop.rows((shop.sql(select), *texts.values())) == [texts]
    if shop.is_postgresql:
        assert shop.rows(('select $1::json as j, unnest($2::json[]) as e', '1', ['2'])) == [
            {'j': '1', 'e': '2'}]
    else:
        shop.server.query("create table blobs (t tinyblob, b binary(1)) select 'a' as t, 'b' as b")
        assert shop.rows('select * from blobs') == [{'t': 'YQ==', 'b': 'Yg=='}]
    # More statements than a connection keeps prepared, some of which are prefixes of others.
    updates = [f'update small set c0 = c0 + {n}' for n in (*range(40), *range(40, 0, -1))]
    assert shop.rows(*updates, 'select c0 from small') == [{'c0': 2026 + 1600}]


def check_session(shop):
    """The server enforces the timeouts too, in case the connector freezes."""
    settings = shop.pick(
        "select current_setting('statement_timeout') as a, current_setting('timezone') as b, "
        "current_setting('idle_in_transaction_session_timeout') as c",
        'select @@max_statement_time, @@time_zone, @@idle_transaction_timeout',
        'select @@max_execution_time div 1000, @@time_zone, @@wait_timeout')
    for resource, *expected in (('shop', ['5min', 'UTC', '10s'], [300, '+00:00', 10]),
                                ('brief', ['9s', 'UTC', '9s'], [9, '+00:00', 9])):
        assert list(shop.rows(settings, resource=resource)[0].values()) == shop.pick(*expected)
    if shop.is_postgresql:
        shop.server.script('create schema tenant;\n'
                           'create table tenant.pawl_steps (like pawl_steps)')
        shop.fails(sql_task(shop.take(1), 'set local search_path = tenant'), 'configuration',
                   'exactly one row for the step')
        assert shop.rows('set local search_path = public, tenant', 'select 1 as n') == [{'n': 1}]


def check_error_numbers(shop):
    """MariaDB and MySQL report many errors with the SQLSTATE HY000."""
    if shop.is_postgresql:
        return
    shop.server.administer('create function fail(n int) returns int no sql begin if n > 0 then '
                           "signal sqlstate 'HY000' set mysql_errno = n; end if; return 0; end")
    for kind, numbers in (('communication', (1021, 1037, 1041, 1114, 1180, 1205, 1206, 1317, 1461,
                                             3572)),
                          ('timeout', (1969, 3024)), ('authorization', (1044, 1143)),
                          ('validation', (1265, 1364, 1366, 3819))):
        for number in numbers:
            assert shop.error(sql_task(('select fail(?)', number)))['type'] == kind, number
    # The connector restarts after each of these. A rollback does not reset a sequence.
    if not shop.is_mysql:
        shop.server.query('create sequence attempt')
        assert shop.rows('select fail(elt(nextval(attempt), 1020, 1040, 1203, 1226, 1290, 1836)) n',
                         resource='single') == [{'n': 0}]
    error = shop.error(sql_task('select fail(1020)', resource='hasty'))
    assert error['type'] == ('communication' if '1020' in error['detail'] else 'timeout'), error


def check_errors(shop):
    def raised(state):
        return shop.pick(f"do $$ begin raise using errcode = '{state}'; end $$",
                         f'select raise_{state}()')
    for state in () if shop.is_postgresql else ('53200', '45000'):
        shop.server.administer(f'create function raise_{state}() returns int no sql begin '
                               f"signal sqlstate '{state}'; return 0; end")
    for statement, kind, state, attempts in (
            ("insert into stock values ('b', 1)", 'validation', shop.pick('23505', '23000'), 1),
            (shop.take(99), 'validation', shop.pick('23514', '23000', 'HY000'), 1),
            ('select from from', 'configuration', shop.pick('42601', '42000'), 1),
            ('select * from absent', 'configuration', shop.pick('42P01', '42S02'), 1),
            (shop.pick('select * from pg_authid', 'select * from mysql.user'), 'authorization',
             shop.pick('42501', '42000'), 1),
            (raised('45000'), 'runtime', '45000', 1),
            (raised('53200'), 'communication', '53200', 2)):
        error = shop.fails(sql_task(shop.take(1), statement), kind, 'statement 2: ', attempts)
        assert error['title'] == f'SQLSTATE {state}' and state in error['detail'], error
    shop.fails(sql_task(shop.take(1), shop.take(1, 'z', expect={'rows': 1}), shop.take(99)),
               'validation', 'statement 2: expected 1 row, but found 0')
    assert shop.result({'try': [{'step': sql_task(raised('45000'))}], 'catch': {
        'errors': {'with': {'title': 'SQLSTATE 45000'}}, 'do': [{'ok': {'set': {'ok': 1}}}]}}) == {
            'ok': 1}
    if shop.is_postgresql:
        shop.server.query('create table late (n int unique deferrable initially deferred)')
        shop.fails(sql_task(shop.take(1), 'insert into late values (1), (1)'), 'validation',
                   'cannot commit')
    shop.fails(sql_task(shop.take(1), 'delete from pawl_steps where result is null'),
               'configuration', 'exactly one row for the step')
    shop.fails(sql_task(shop.take(1), readOnly=True), 'configuration', '25006')
    for ending in ('commit', ' /* /* */ select */ END', '-- select\nRollback', ';commit',
                   'set autocommit = 1', 'select 1; commit', '/*!commit*/ select 1; select 1',
                   shop.pick('do $$ begin commit; end $$', 'create table t (n int)'),
                   shop.pick("prepare transaction 'x'", 'call p()'),
                   shop.pick('abort', 'do raise_45000()')):
        shop.fails(sql_task(shop.take(1), ending, shop.take(99)), 'configuration', 'statement 2')
    for task, why in ((sql_task(), 'at least one'),
                      (sql_task('select 1', readonly=1), "'readonly'"),
                      (sql_task(*101 * ['select 1']), 'at most 100'),
                      (sql_task('select 1 as a, 2 as a'), "named 'a'"),
                      (sql_task('select 1', barrier=True), 'of a compensation'),
                      (sql_task(shop.take(1, expect=1)), "'expect' must"),
                      (sql_task(shop.take(1, parameters=[1])), 'parameters'),
                      (sql_task((shop.pick('select ?', 'select $1'), 1)), 'this database uses')):
        shop.fails(task, 'configuration', why)
    large = f"select repeat('x', 1000) as x from {shop.server.numbers(1000000)}"
    error = shop.fails(sql_task(shop.take(1), large), 'runtime', 'return fewer rows')
    assert error['title'] == 'Result too large'


def check_password(shop):
    waiting = shop.begin(sql_task('select 1', resource='rotated'))
    unready = shop.test.pawl('health', f'http://{shop.address}')
    assert unready.code == 1 and 'sql.rotated' in unready.err and 'hunter2' not in unready.err
    assert shop.pick('SQLSTATE 28P01', 'SQLSTATE 28000') in shop.program.log()
    assert shop.metric('pawl_sql_database_up', resource='sql.rotated') == 0
    shop.test.write('rotated.url', shop.server.url())
    assert shop.outcome(waiting).code == 0
    assert shop.metric('pawl_sql_steps_total', resource='sql.rotated') == 1
    wait_until('readiness', lambda: shop.test.pawl('health', f'http://{shop.address}').code == 0)
    assert shop.metric('pawl_sql_database_up') == 5 and shop.metric('pawl_sql_ready') == 1


def check_waiting(shop):
    with contextlib.closing(shop.server.connect()) as other, other.cursor() as cursor:
        cursor.execute('begin')
        cursor.execute("update stock set n = n where sku = 'b'")
        shop.fails(sql_task(shop.take(1), shop.take(1, 'b'), resource='hasty'), 'timeout', '', 2)

        before, blocked = shop.stock(), "update stock set n = n - 1 where sku = 'b'"
        workflow = shop.begin(sql_task(shop.take(1), blocked, resource='single'))
        wait_until('the statement to wait', lambda: shop.server.active(blocked))
        queued = shop.begin(sql_task('select 1', resource='single'))
        wait_until('the health check to have a connection of its own',
                   lambda: shop.metric('pawl_sql_connections', resource='sql.single') > 1)
        assert shop.metric('pawl_sql_connections', resource='sql.single') <= 2
        shop.test.pawl_ok('wf', 'terminate', workflow)
        wait_until('the statement to be cancelled', lambda: not shop.server.active(blocked), 30)
        assert shop.outcome(queued).code == 0 and shop.stock() == before
        assert shop.metric('pawl_sql_steps_total', outcome='cancelled') == 1

        # A deadlock. PostgreSQL ends the transaction that notices it, MariaDB the smaller one.
        cursor.execute('insert into stock values ' + ','.join(f"('x{i}', 1)" for i in range(50)))
        waits = "update stock set n = n - 1 where sku in ('b')"
        while shop.metric('pawl_sql_transaction_retries_total', resource='sql.shop') == 0:
            before = shop.stock()
            workflow = shop.begin(sql_task(shop.take(1), waits))
            wait_until('the statement to wait', lambda: shop.server.active(waits))
            with contextlib.suppress(*shop.server.errors):
                cursor.execute("update stock set n = n where sku = 'a'")
            cursor.execute('rollback')
            assert shop.outcome(workflow).code == 0
            assert shop.stock() == {**before, 'a': before['a'] - 1, 'b': before['b'] - 1}
            cursor.execute("update stock set n = 10 where sku in ('a', 'b')")
            cursor.execute('begin')
            cursor.execute("update stock set n = n where sku = 'b'")


def check_barrier(shop):
    failpoints, before = shop.test.failpoints, shop.stock()
    task = {**sql_task(shop.take(2)), 'metadata': {'pawl': {
        'compensate': sql_task(shop.take(-2), barrier=True),
        'compensateOn': ['completed', 'unknown']}}}

    def count(outcome):
        return shop.metric('pawl_sql_steps_total', outcome=outcome)

    for failpoint, skipped in (('sql.after_commit', 0), ('sql.before_begin', 1)):
        failpoints.pause_at(failpoint)
        workflow = shop.begin(task)
        wait_until(failpoint, lambda: failpoints.is_reached(failpoint))  # noqa: B023
        shop.test.pawl_ok('wf', 'cancel', workflow)
        shop.test.pawl_ok('wf', 'skip', workflow)  # the cancel waits for the step
        assert shop.outcome(workflow).code == 7
        assert shop.stock() == before and count('skipped') == skipped
        finished = shop.metric('pawl_sql_steps_total')
        failpoints.resume(failpoint)
        wait_until('the step to finish',
                   lambda: shop.metric('pawl_sql_steps_total') > finished)  # noqa: B023
        assert shop.stock() == before
    assert shop.server.query('select count(*) from pawl_steps where result is null') == [(1,)]

    def outcome_with_row(result):
        failpoints.pause_at('sql.before_begin')
        workflow = shop.begin(task)
        wait_until('the step', lambda: failpoints.is_reached('sql.before_begin'))
        run = shop.test.pawl_ok('-o', 'json', 'wf', 'show', workflow).json['run']
        shop.server.query('insert into pawl_steps (step_key, result) values (%s, %s)',
                          hashlib.sha256(f'{run}/do/0/only/0'.encode()).digest(), result)
        failpoints.resume('sql.before_begin')
        return shop.outcome(workflow).json

    # A step that has not learned of its cancellation finds the row that the barrier inserted.
    assert 'bars the step' in outcome_with_row(None)['detail'] and shop.stock() == before
    large = '\1' * 200_000  # its JSON exceeds the limit of a value
    assert outcome_with_row(json.dumps(large)) == large and shop.stock() == before

    # The engine abbreviates keys of more than 256 bytes, so that of a compensation first.
    for size in (251, 252, 257):
        name = 'n' * ((size - 50) // 2)
        nested = {name + 'n' * (size % 2): {'do': [{name: task}]}}
        failing = {'stop': {'raise': {'error': {'type': 'runtime', 'status': 500}}}}
        definition = shop.deploy([nested, failing], {'metadata': {'pawl': {
            'onFault': 'compensate'}}})
        outcome = shop.test.pawl('wf', 'start', definition, '--wait')
        assert outcome.code == 7 and ('of 252 bytes' in str(outcome)) == (size == 252), outcome
        assert shop.stock() == before and count('skipped') == 1


def check_fork(shop):
    """A barrier does not skip the compensation of a step that committed in the original run."""
    test, before = shop.test, shop.stock()
    task = {**sql_task(shop.take(2)), 'metadata': {'pawl': {
        'compensate': sql_task(shop.take(-2), barrier=True)}}}
    definition = shop.deploy([{'a@1': task}, {'last': sql_task('select 1', readOnly=True)},
                              {'stop': {'raise': {'error': {'type': 'runtime', 'status': 500}}}}])
    for workflow in ('forked', 'plain'):
        assert test.pawl('wf', 'start', definition, '--id', workflow, '--wait').code == 7
    test.pawl_ok('wf', 'fork', 'forked', '--from', 'last')
    assert shop.outcome('forked').code == 7
    for workflow in ('forked', 'plain'):
        test.pawl_ok('wf', 'cancel', workflow)
    assert shop.outcome('plain').code == 7 and shop.outcome('forked').code == 8
    assert 'this run is a fork' in test.pawl_ok('wf', 'why', 'forked').out
    assert shop.stock() == {**before, 'a': before['a'] - 2}
    test.pawl_ok('wf', 'set', 'forked', '--input', '{"barrier": false}')
    test.pawl_ok('wf', 'retry', 'forked')
    assert shop.outcome('forked').code == 7 and shop.stock() == before


def check_old_keys(shop):
    guide = Path(ROOT, 'docs', 'reference', 'sql-steps.md').read_text()
    shop.server.query("update pawl_steps set created_at = '2020-01-01' where result is not null")
    shop.server.query(re.search('^delete from pawl_steps.*', guide, re.M)[0])
    assert shop.server.query('select count(*), count(result) from pawl_steps') == [(2, 0)]


def check_stop(shop):
    """After the grace period, a running step is rolled back, and goes to another connector."""
    before, blocked = shop.stock(), "update stock set n = n - 1 where sku = 'b'"
    with contextlib.closing(shop.server.connect()) as other, other.cursor() as cursor:
        cursor.execute('begin')
        cursor.execute("update stock set n = n where sku = 'b'")
        workflow = shop.begin(sql_task(shop.take(1), blocked))
        wait_until('the statement to wait', lambda: shop.server.active(blocked))
        shop.program.terminate()
        assert shop.program.wait() == 0
        assert PASSWORD[:7] not in shop.program.log()
    shop.start()
    assert shop.outcome(workflow).code == 0
    assert shop.stock() == {**before, 'a': before['a'] - 1, 'b': before['b'] - 1}


@pytest.mark.parametrize('dialect', [pytest.param('postgresql', marks=pytest.mark.first),
                                     'mariadb', MYSQL])
@pytest.mark.shared
def case_steps_on_a_server(test, dialect):
    shop = Shop(test, dialect)
    for check in (check_results, check_values, check_small_types, check_session, check_errors,
                  check_error_numbers, check_password, check_waiting, check_barrier, check_fork,
                  check_old_keys, check_stop):
        check(shop)
