"""Today's SQL connector continues from the tables and rows that a release left in a database."""

import pytest
from cluster import Outcome, Test, wait_until
from databases import SERVERS, CommitCutter, SqlService, server_start, sql_task
from releases import LAST, Programs, Release
from scenario import ask, metrics_at, upgrade

TABLES = '''create table effects (name varchar(20));
create table originals (id int primary key);
create table copies (id int);
insert into originals values (1), (2), (3);
'''
COPY = {'call': 'sql.shop', 'with': {
    'copy': {'from': 'shop', 'query': 'select id from originals', 'key': ['id'], 'rows': 2},
    'into': {'table': 'copies'}, 'after': '${ .after }'}}
LISTEN = {'listen': {'to': {'any': [{'with': {'type': 'row'}, 'correlate': {}}],
         'until': '.[-1] == "last"'}}}
OUTBOX = [{'topic': 'row', 'signal': {'workflowId': 'listener'}},
          {'topic': 'start', 'start': {'definition': '${ . }', 'onReuse': 'allow'}},
          {'topic': 'keyed', 'start': {'definition': '${ . }', 'requestId': '${ . }'}}]


def effect(name: str, **options: object) -> dict[str, object]:
    return sql_task(f"insert into effects values ('{name}')", 'select 7 as n', **options)


@pytest.mark.parametrize('dialect', SERVERS)
@pytest.mark.parametrize('release', [LAST], ids=str)
@pytest.mark.shared
def test_no_effect_is_repeated(test: Test, today: Programs, release: Release, dialect: str) -> None:
    release.programs().use(test)
    node, server = test.cluster(1, worker_lease='5s').form().nodes[0], server_start(test, dialect)
    server.create_schema()
    server.script(TABLES)
    cutter = CommitCutter(server)
    sql = SqlService(test, {
        'shop': {'url': server.url(), 'connections': 2, 'timeout': '2m', 'outbox': OUTBOX},
        'cut': {'url': f'{server.url(port=cutter.port)}?sslmode=disable'}})
    sql.metadata = {}

    def column(query: str) -> list[object]:
        return sorted(row[0] for row in server.query(query))

    def insert(number: int, topic: str, payload: str) -> None:
        server.query('insert into pawl_outbox (id, topic, payload, created_at) values '
                     f"('00000000-0000-4000-8000-{number:012}', %s, %s, '2026-01-01')",
                     topic, f'"{payload}"')

    def wait_for_outbox() -> None:
        wait_until('the outbox',
                   lambda: not column('select 1 from pawl_outbox where error is null'))
        assert column('select topic from pawl_outbox') == ['unknown']

    started = sql.deploy([{'nothing': {'set': {'done': True}}}])
    test.pawl_ok('wf', 'start', sql.deploy([{'rows': LISTEN}]), '--id', 'listener')
    rows = [(1, 'row', 'first'), (2, 'start', started), (3, 'keyed', started)]
    for row in (*rows, (4, 'unknown', '')):
        insert(*row)
    sql.start()
    wait_for_outbox()
    checkpoint, result = sql.result(COPY, {}), sql.result(effect('finished'))
    compensation = {'pawl': {'compensate': effect('released', barrier=True)}}
    saga = sql.begin({'do': [{'reserve': {**effect('reserved'), 'metadata': compensation}},
                             {'hold': {'wait': 'PT1H'}}]})
    wait_until('the reservation', lambda: 'wait-started' in [
        row['event'] for row in ask(test, f'wf history {saga}', 'default')['events']])
    metrics = metrics_at(sql.address)

    # The connector is lost before it reports a commit, and before it deletes delivered rows.
    cutter.is_closed_by_cut, cutter.cut = True, 'reply'
    unreported = sql.begin(effect('unreported', resource='cut'))
    wait_until('the commit', lambda: cutter.is_closed)
    sql.program.kill()
    assert column('select name from effects') == ['finished', 'reserved', 'unreported']
    for row in (*rows, (5, 'row', 'last')):
        insert(*row)

    cutter.is_closed = False
    upgrade(test, node, today)
    sql.start()
    assert sql.outcome(unreported).json == result
    test.pawl_ok('wf', 'cancel', saga)  # the barrier must find the key of the release
    assert sql.outcome(saga).code == 7
    assert column('select name from effects') == ['finished', 'released', 'reserved', 'unreported']
    assert sql.result(COPY, checkpoint)['rows'] == 1
    assert column('select id from copies') == [1, 2, 3]
    wait_for_outbox()
    assert sql.outcome('listener').json == ['first', 'last']
    assert len(ask(test, f"wf ls 'definition = {started}'", 'default')['workflows']) == 2
    assert metrics - metrics_at(sql.address) == set()

    keys = column('select count(*) from pawl_steps')
    server.create_schema()  # today's statements accept the existing tables
    assert column('select count(*) from pawl_steps') == keys


@pytest.mark.parametrize('dialect', SERVERS)
@pytest.mark.parametrize('release', [LAST], ids=str)
@pytest.mark.shared
def test_connectors_share_a_table(test: Test, today: Programs, release: Release,
                                  dialect: str) -> None:
    """The table is the release's, and the database user can neither alter nor create one."""
    test.use_node()
    server = server_start(test, dialect)
    release.programs().use(test)
    server.create_schema()
    server.script(TABLES)
    sql = SqlService(test, {'shop': {'url': server.restricted_url('pawl_steps', 'effects')}})
    sql.metadata = {}
    sql.start()

    def switch_to(programs: Programs) -> None:
        sql.program.terminate()
        assert sql.program.wait() == 0
        programs.use(test)
        sql.start()

    def commit_and_pause(name: str) -> str:
        insert = f'insert into effects values ({"$1" if dialect == "postgresql" else "?"})'
        workflow = sql.begin({
            'try': [{'step': sql_task((insert, '${ $context.name // .name }'), 'select 7 as n')},
                    {'stop': {'if': '$context.name == null',
                              'raise': {'error': {'type': 'runtime', 'status': 500}}}}],
            'catch': {'retry': {'limit': {'attempt': {'count': 0}}}},
            'metadata': {'pawl': {'onFault': 'pause'}}}, {'name': name})
        assert sql.outcome(workflow).code == 8
        return workflow

    def repeat(workflow: str, name: str) -> Outcome:
        test.pawl_ok('wf', 'set', workflow, '--variables', f'{{"name": "{name}"}}')
        test.pawl_ok('wf', 'retry', workflow)
        return sql.outcome(workflow)

    result, old = sql.result(effect('first')), commit_and_pause('old')
    named = sql.begin(effect('named', businessKey='k'))
    assert sql.outcome(named).json == result

    switch_to(today)
    assert repeat(old, 'other').code == 8
    assert 'committed with other values' in test.pawl_ok('wf', 'why', old).out
    assert repeat(old, 'old').json == result
    assert sql.outcome(named).json == sql.result(effect('named', businessKey='k')) == result
    new, changed = commit_and_pause('new'), commit_and_pause('before')
    assert repeat(changed, 'after').code == 8
    assert 'committed with other values' in test.pawl_ok('wf', 'why', changed).out

    switch_to(release.programs())
    assert repeat(new, 'new').json == result
    assert sorted(name for name, in server.query('select name from effects')) == [
        'before', 'first', 'named', 'new', 'old']
