"""Results that exceed a value, and parameters of the wrong shape."""
import json
import time

import pytest
from databases import DIALECTS, SqlService, server_start, sql_task
from large import digest
from named_services import serve
from stored_files import StoredFiles

pytestmark = [pytest.mark.shared, pytest.mark.parametrize('dialect', DIALECTS)]


def start(test, dialect):
    server = server_start(test, dialect)
    test.use_node()
    server.create_schema()
    server.script("create table items (sku varchar(20));\ninsert into items values ('a'), ('b')")
    files = StoredFiles(test, maxFileBytes=3_000_000)
    service = SqlService(test, {'shop': {'url': server.url()},
                                'local': {'url': server.url(), 'timeZone': 'database'}})
    service.program = test.spawn('connect', test.words('connect', '--resources', service.resources))
    return server, service, files


def report(server, count):
    return f"select seq as n, repeat('ü,', 70) as note, null as gap from {server.numbers(count)}"


def case_a_query_becomes_a_file(test, dialect):
    server, service, files = start(test, dialect)
    server.script("create table times (t timestamp);\n"
                  "insert into times values ('2026-03-01 10:00')")

    large, empty, lines, times = service.result(sql_task(
        {'sql': report(server, 7000), 'file': {'name': 'a.csv'}},
        {'sql': report(server, 1) + ' where seq < 0',
         'file': {'name': 'b.csv', 'delimiter': ';', 'exact': True}},
        {'sql': 'select 1 as n', 'file': {'name': 'c.jsonl'}},
        {'sql': 'select t from times', 'file': {'name': 'd.csv'}},
        resource='local', readOnly=True))['results']

    assert large['rowCount'] == 7000
    assert files.rows(large['file']) == [{'n': str(k + 1), 'note': 'ü,' * 70, 'gap': ''}
                                         for k in range(7000)]
    assert files.read(empty['file']) == b'n;note;gap\r\n'
    assert json.loads(files.read(lines['file'])) == {'n': 1}
    assert files.rows(times['file']) == [{'t': '2026-03-01T10:00:00'}]

    before = sorted(path for path in files.folder.rglob('*') if path.is_file())
    for sql, file, kind in ((report(server, 20_000), {'name': 'e.csv'}, 'validation'),
                            ('delete from items', {'name': 'e.csv'}, 'configuration'),
                            ('select 1', {'name': 'e.xlsx'}, 'configuration'),
                            ('select 1', 'e.csv', 'configuration')):
        error = service.error(sql_task('delete from items', {'sql': sql, 'file': file}))
        assert error['type'] == kind, error
    assert len(server.query('select * from items')) == 2
    assert sorted(path for path in files.folder.rglob('*') if path.is_file()) == before


def case_the_result_of_a_write_can_have_8_mib(test, dialect):
    server, service, _ = start(test, dialect)

    def write(size):
        task = sql_task("insert into items values ('c')", f"select repeat('x', {size}) as x")
        return {**task, 'output': {'as': '.results[-1].rows[0].x | length'}}

    most = (8 << 20) - 512  # the rest of the result and its digests count too
    assert service.result(write(most)) == most
    assert '8 MiB' in service.error(write(8 << 20))['detail']
    assert len(server.query('select * from items')) == 3


def case_a_large_result_is_reduced_before_the_commit(test, dialect):
    server, service, _ = start(test, dialect)
    write = sql_task("insert into items values ('c')", report(server, 7000), businessKey='${ .k }')

    def reduced(task, program):
        return {**task, 'output': {'as': f'.results[-1].rows | {program}'}}

    assert service.result(reduced(sql_task(report(server, 7000), readOnly=True), 'length')) == 7000
    rows = service.result(sql_task(report(server, 7000), readOnly=True))['results'][0]['rows']
    assert [row['n'] for row in rows] == list(range(1, 7001))
    assert service.error(reduced(write, '.a'), {'k': 1})['title'] == 'Result too large'
    assert len(server.query('select * from items')) == 2

    assert service.result(reduced(write, 'length'), {'k': 1}) == 7000
    assert service.result(reduced(write, '.[0].n'), {'k': 1}) == 1
    assert len(server.query('select * from items')) == 3


def case_rows_in_place_of_values_delete_nothing(test, dialect):
    server, service, _ = start(test, dialect)
    is_postgresql = dialect == 'postgresql'
    prune = 'delete from items where sku ' + ('<> all($1)' if is_postgresql else 'not in (?)')
    rows = [{'sku': 'a'}]

    for wrong in (rows, ['a', *rows], [rows], rows[0], {}):
        assert service.error(sql_task((prune, wrong)))['type'] == 'validation'
    service.result(sql_task((prune, [None])))
    assert 'parameter 1 is a list with a null' in service.program.log()
    service.result(sql_task(('delete from items where sku = ' + ('$1' if is_postgresql else '?'),
                             rows[0])))
    assert 'parameter 1 is a map' in service.program.log()
    assert len(server.query('select * from items')) == 2

    if is_postgresql:
        for condition in ('to_jsonb(items) = any($1)',
                          "sku in (select x::jsonb ->> 'sku' from unnest($1::text[]) x)"):
            result = service.result(sql_task((f'select sku from items where {condition}', rows)))
            assert result['results'][0]['rows'] == rows

        texts = 'jsonb_array_elements_text($1::jsonb)'
        prune = f'delete from items where sku not in (select {texts})'
        assert service.result(sql_task((prune, ['a', 'b'])))['results'][0]['rowCount'] == 0
        assert 'read it with jsonb_array_elements' not in service.program.log()

        document = "jsonb_build_object('sku', sku)::text"
        whole = f'select sku from items where {document} in (select {texts})'
        assert service.result(sql_task((whole, rows)))['results'][0]['rows'] == rows
        assert 'read it with jsonb_array_elements' in service.program.log()
        service.result(sql_task(('select $1::int from json_array_elements_text($2)', 1, rows)))
        assert 'parameter 2 is a list of maps' in service.program.log()


@pytest.mark.slow
def case_a_slow_upload_does_not_repeat_its_query(test, dialect):
    server = server_start(test, dialect)
    test.use_node()
    server.create_schema()
    server.script('create table items (sku varchar(20))')
    uploads = []
    delays_s = [12, 7]  # above the limit of idle time, and above the short timeout

    def store(asked):
        if asked.path == '/':
            return 200, {}, '<ListBucketResult><Name>b</Name></ListBucketResult>'
        if asked.method == 'PUT' and '.' not in asked.path:
            uploads.append(asked.path)
            time.sleep(delays_s.pop(0))
        return 200 if asked.method == 'PUT' else 404, {}, ''

    bucket = serve(test, {'*': store})
    StoredFiles(test, s3={'url': bucket.at(''), 'region': 'local', 'accessKeyId': 'writer',
                          'secretAccessKey': 'secret'})
    service = SqlService(test, {'shop': {'url': server.url(), 'timeout': '2m'},
                                'short': {'url': server.url(), 'timeout': '4s'}})
    service.program = test.spawn('connect', test.words('connect', '--resources', service.resources))
    export = ("insert into items values ('a')", {'sql': 'select 1 as n', 'file': {'name': 'a.csv'}})

    service.result(sql_task(*export))
    assert service.error(sql_task(*export, resource='short'))['type'] == 'timeout'
    assert len(uploads) == 2
    assert len(server.query('select * from items')) == 1


def case_a_sensitive_step_records_only_its_output(test, dialect):
    server, service, _ = start(test, dialect)
    server.script("create table cards (card varchar(20) primary key, tier varchar(20));\n"
                  "insert into cards values ('VISA-42', 'gold')")

    def outcome(sql, program='.results[0].rows[0].tier', sensitive=True, **options):
        name = service.begin({**sql_task(sql, sensitive=sensitive, **options),
                              'output': {'as': program}})
        answer = service.outcome(name).json
        assert ('VISA' in test.pawl_ok('-o', 'json', 'wf', 'history', name).out) != sensitive
        return answer

    # The second step with the business key gets the stored result.
    for options in ({'sensitive': False}, {'readOnly': True}, *[{'businessKey': 'a'}] * 2):
        assert outcome('select * from cards', **options) == 'gold'
    for sensitive in (False, True):
        error = outcome('insert into cards select * from cards', sensitive=sensitive)
        assert error['title'].startswith('SQLSTATE 23')

    assert outcome('delete from cards', 'error')['type'].endswith('expression')
    assert "needs an 'output.as'" in outcome('delete from cards', '$input')['detail']
    assert len(server.query('select * from cards')) == 1
    assert 'VISA' not in service.program.log()


@pytest.mark.slow
def case_results_beyond_the_memory_budget_all_arrive(test, dialect):
    server, service, _ = start(test, dialect)
    query = f"select repeat('x', 1000000) as text from {server.numbers(40)}"
    workflows = [service.begin(sql_task(query, readOnly=True)) for _ in range(5)]
    assert service.result(sql_task('select * from items', readOnly=True))['results'][0]['rows']

    for workflow in workflows:
        rows = service.outcome(workflow).json['results'][0]['rows']
        assert digest(rows) == digest([{'text': 'x' * 1_000_000}] * 40)
