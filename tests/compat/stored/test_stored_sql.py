"""pawl's tables in PostgreSQL and MariaDB: step keys, digests, barriers and outbox rows."""

import functools

import pytest
from cluster import wait_until
from databases import SERVERS, SqlService, server_start, sql_task
from releases import VERSION_11, WITH_SERVICES
from stored.sample import NODE_FILES, Kind, each_sample, stored_node

EFFECTS = 'create table effects (name varchar(20));'
LISTEN = {'listen': {'to': {'one': {'with': {'type': 'row'}}}}}
OUTBOX = [{'topic': 'row', 'signal': {'workflowId': 'listener'}}]


def _effect(name, **options):
    return sql_task(f"insert into effects values ('{name}')", 'select 7 as n', **options)


def _commit_and_pause(sql, step):
    """Returns a run whose retry repeats the committed step under the same key."""
    workflow = sql.begin({
        'try': [{'step': step},
                {'stop': {'if': '$context.name == null',
                          'raise': {'error': {'type': 'runtime', 'status': 500}}}}],
        'catch': {'retry': {'limit': {'attempt': {'count': 0}}}},
        'metadata': {'pawl': {'onFault': 'pause'}}})
    assert sql.outcome(workflow).code == 8
    return workflow


def _dump(server):
    """Returns the statements that insert the rows of pawl_steps. The results are read as text,
    because their white space encodes the digest."""
    rows = server.query('select step_key, concat(result), concat(created_at) from pawl_steps')
    unhex = "decode(%s, 'hex')" if server.dialect == 'postgresql' else 'unhex(%s)'
    return [(f'insert into pawl_steps values ({unhex}, %s, %s)', key.hex(), *rest)
            for key, *rest in rows]


def _record(dialect, test, release):
    test.cluster(1).form()
    server = server_start(test, dialect)
    schema = test.pawl_ok('sql', 'schema', dialect).out + EFFECTS
    server.script(schema)
    sql = SqlService(test, {'shop': {'url': server.url()}})
    sql.metadata = {}
    sql.start()

    insert = f'insert into effects values ({"$1" if dialect == "postgresql" else "?"})'
    step = sql_task((insert, '${ $context.name // "same" }'), 'select 7 as n')
    reserve = {**_effect('reserved'),
               'metadata': {'pawl': {'compensate': _effect('released', barrier=True)}}}
    named = _effect('named', **({} if release == VERSION_11 else {'businessKey': 'k'}))
    runs = {'committed': _commit_and_pause(sql, step), 'named': sql.deploy([{'only': named}]),
            'saga': sql.begin({'do': [{'reserve': reserve}, {'hold': LISTEN}]})}
    wait_until('the reservation',
               lambda: 'listen-started' in test.pawl_ok('wf', 'history', runs['saga']).out)
    result = test.pawl_ok('-o', 'json', 'wf', 'start', runs['named'], '--wait').json
    test.pawl_ok('wf', 'start', sql.deploy([{'row': LISTEN}]), '--id', 'listener')

    return {'dialect': dialect, 'schema': schema, 'rows': _dump(server),
            'result': result, **runs}


KINDS = [Kind(dialect, WITH_SERVICES, functools.partial(_record, dialect), NODE_FILES)
         for dialect in SERVERS]


@pytest.mark.shared
@each_sample(*KINDS)
def test_no_effect_is_repeated(test, sample):
    stored = sample.unpack(test)
    stored_node(test).start()
    server = server_start(test, stored['dialect'])
    server.script(stored['schema'])
    for statement in stored['rows']:
        server.query(*statement)
    server.query("insert into pawl_outbox (topic, payload) values ('row', '5')")
    sql = SqlService(test, {'shop': {'url': server.url(), 'outbox': OUTBOX}})
    sql.start()

    def repeat(name):
        test.pawl_ok('wf', 'set', stored['committed'], '--variables', f'{{"name": "{name}"}}')
        test.pawl_ok('wf', 'retry', stored['committed'])
        return sql.outcome(stored['committed'])

    if sample.release != VERSION_11:  # which has neither digests nor business keys
        assert repeat('other').code == 8
        again = test.pawl_ok('-o', 'json', 'wf', 'start', stored['named'], '--wait')
        assert again.json == stored['result']
    assert repeat('same').json == stored['result']

    test.pawl_ok('wf', 'cancel', stored['saga'])  # the barrier must find the stored key
    assert sql.outcome(stored['saga']).code == 7
    assert server.query('select name from effects') == [('released',)]
    assert sql.outcome('listener').json == [5]
