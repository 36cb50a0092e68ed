"""One key is one piece of work, judged by the rows that the database has in the end."""
import contextlib
import json
import re
import shutil
import sqlite3
import sys
from pathlib import Path

import pytest

from cluster import ROOT, Test, wait_until
from databases import DIALECTS, CommitCutter, Json, SqlService, server_start, sql_task

OTHER_VALUES = 'an earlier attempt committed with other values'
KEY = ['deposit', '${ .id }']
STOP = {'raise': {'error': {'type': 'runtime', 'status': 500, 'detail': 'stopped'}}}
RETRY = {'retry': {'limit': {'attempt': {'count': 1}}}}


class Ledger(SqlService):
    def __init__(self, test: Test, dialect: str) -> None:
        self.server = server = server_start(test, dialect)
        self.cutter = CommitCutter(server)
        self.node = test.cluster(1, worker_lease='60s').form().nodes[0]
        super().__init__(test, {
            'shop': {'url': server.url()},
            'cut': {'url': f'{server.url(port=self.cutter.port)}?sslmode=disable'}})
        self.mark = '$1' if dialect == 'postgresql' else '?'
        server.create_schema()
        server.script('create table entries (entry serial, amount int);\n'
                      'create table due (amount int primary key);\n'
                      'insert into due values (1), (2), (3)')
        self.start()

    def book(self, amount: Json, **options: Json) -> Json:
        return sql_task((f'insert into entries (amount) values ({self.mark})', amount),
                        'select max(entry) as entry from entries', **options)

    def reversible(self, step: Json, compensation: Json) -> Json:
        return {**self.book('${ .amount }', **step), 'metadata': {'pawl': {
            'compensateOn': ['completed', 'unknown'],
            'compensate': self.book('${ -.amount }', **compensation)}}}

    def saga(self, key: str, amount: int, **compensation: Json) -> str:
        """Returns a workflow that has booked the amount and then failed."""
        workflow = self.begin({'do': [
            {'book': self.reversible({'businessKey': KEY}, compensation)},
            {'read': sql_task('select 1', readOnly=True)}, {'stop': STOP}]},
            {'id': key, 'amount': amount})
        assert self.outcome(workflow).json['detail'] == 'stopped'
        return workflow

    def cancel(self, workflow: str, code: int = 7) -> None:
        self.test.pawl_ok('wf', 'cancel', workflow)
        assert self.outcome(workflow).code == code

    def cancel_shared(self, workflow: str) -> None:
        self.cancel(workflow, code=8)
        why = str(self.test.pawl_ok('wf', 'why', workflow))
        assert 'skip the compensation' in why and 'reverseShared' in why, why

    def repair(self, workflow: str, **arguments: Json) -> None:
        self.test.pawl_ok('wf', 'set', workflow, '--input', json.dumps(arguments))
        self.test.pawl_ok('wf', 'retry', workflow)
        assert self.outcome(workflow).code == 7

    def take(self) -> list[int]:
        """Returns the amounts that were booked since the last call."""
        rows = self.server.query('select amount from entries order by entry')
        self.server.query('delete from entries')
        return [amount for amount, in rows]


def twice(*tasks: Json) -> Json:
    """Runs the tasks again under the same keys. $context.n is the number of the attempt."""
    count = {'set': '${ . }', 'export': {'as': '{ n: ($context.n + 1) }'}}
    return {'catch': RETRY, 'try': [{f't{index}': task} for index, task in enumerate(
        (count, *tasks, {**STOP, 'if': '$context.n == 1'}))]}


def check_outer_retry(ledger: Ledger) -> None:
    ledger.result(twice(ledger.book(5)))
    assert ledger.take() == [5]

    workflow = ledger.begin(twice(ledger.book('${ $context.n }')))
    error = ledger.outcome(workflow).json
    assert OTHER_VALUES in error['detail'] and error['title'] == 'Key already used'
    assert ledger.take() == [1]

    ledger.result(twice({'for': {'in': 'if $context.n == 1 then [1, 2] else [2, 3, 4] end'}, 'do': [
        {'book': ledger.book('${ $item }', businessKey=['item', '${ $item }'])}]}))
    assert ledger.take() == [1, 2, 3, 4]


def check_copy(ledger: Ledger) -> None:
    def copy(rows: Json, after: Json) -> Json:
        return twice({'call': 'sql.shop', 'with': {
            'copy': {'from': 'shop', 'query': 'select * from due', 'key': ['amount'], 'rows': rows},
            'into': {'table': 'entries'}, 'after': after}})

    assert ledger.result(copy('${ $context.n }', None)) == {'rows': 1, 'after': ['1']}
    assert OTHER_VALUES in ledger.error(copy(1, ['${ $context.n }']))['detail']
    assert ledger.take() == [1, 2]


def check_identity(ledger: Ledger) -> None:
    long = 'k' * 10_000
    keys = ['e', 'E', 'é', 'e ', 'e\0', ['a', 'bc'], ['ab', 'c'], f'{long}1', f'{long}2', 17]
    each = {'for': {'in': '.'}, 'do': [{'book': ledger.book(1, businessKey='${ $item }')}]}
    assert ledger.result(each, keys) == ledger.result(each, [*keys, '17'])
    assert ledger.take() == [1] * len(keys)

    lost = ledger.error(ledger.book(1, businessKey='order-${ .id }'), {})
    assert "missing value in '.id'" in lost['detail'] and not ledger.take()
    assert "'businessKey' must" in ledger.error(each, [None])['detail']

    failed = ledger.metric('pawl_sql_steps_total', outcome='failed')
    error = ledger.error({'try': [{'book': ledger.book(2, businessKey='e')}], 'catch': RETRY})
    assert f'{OTHER_VALUES} under the business key "e"' in error['detail']
    assert ledger.metric('pawl_sql_steps_total', outcome='failed') == failed + 1
    assert ledger.error(ledger.book('no number', businessKey='failed'))['type'] == 'validation'
    ledger.result(ledger.book(3, businessKey='failed'))
    assert ledger.take() == [3]

    test = ledger.test
    other = test.spawn('other', test.words('sql', 'serve', '--resources', ledger.resources,
                                           '--listen', 'none', namespace='other'))
    name = ledger.deploy([{'book': ledger.book(1, businessKey='e')}], {'namespace': 'other'})
    test.pawl_ok('wf', 'start', name, '--wait', namespace='other')
    other.kill()
    assert ledger.take() == [1]


def check_concurrent_runs(ledger: Ledger) -> None:
    failpoints = ledger.test.failpoints
    failpoints.pause_at('sql.before_commit')
    runs = [ledger.begin(ledger.book(5, businessKey='race'))]
    wait_until('the first run', lambda: failpoints.is_reached('sql.before_commit'))
    runs += [ledger.begin(ledger.book(5, businessKey='race')) for _ in range(2)]
    # The server ends the idle transaction if this takes long, and the other runs then finish.
    wait_until('the others to wait', lambda: ledger.server.active('insert into pawl_steps') == 2
               or ledger.server.query('select 1 from entries'))
    failpoints.resume('sql.before_commit')
    first, *others = [ledger.outcome(run).json['results'] for run in runs]
    assert others == [first, first] and ledger.take() == [5]


def check_lost_commit(ledger: Ledger) -> None:
    for lost in ('reply', 'request'):
        ledger.cutter.cut = lost
        ledger.result(ledger.book(6, businessKey=lost, resource='cut'))
        assert not ledger.cutter.cut and ledger.take() == [6]


def check_compensation(ledger: Ledger) -> None:
    first, second, third = (ledger.saga('a', 5, businessKey=KEY, barrier=True) for _ in range(3))
    ledger.cancel_shared(second)
    ledger.cancel_shared(first)
    assert ledger.take() == [5]
    ledger.repair(second, reverseShared=True)
    assert ledger.take() == [-5]
    ledger.repair(first, reverseShared=True)
    again = ledger.saga('a', 5, businessKey=KEY)
    ledger.cancel(third)
    assert ledger.take() == [5]

    # A run whose step has not committed must not reverse the work of another run.
    failpoints = ledger.test.failpoints
    failpoints.pause_at('sql.before_begin')
    late = ledger.begin(ledger.reversible({'businessKey': KEY}, {'businessKey': KEY,
                                                                 'barrier': True}),
                        {'id': 'a', 'amount': 5})
    wait_until('the step', lambda: failpoints.is_reached('sql.before_begin'))
    ledger.test.pawl_ok('wf', 'cancel', late)
    ledger.test.pawl_ok('wf', 'skip', late)  # the cancel waits for the step
    assert ledger.outcome(late).code == 7
    failpoints.resume('sql.before_begin')
    assert ledger.take() == []

    ledger.test.pawl_ok('wf', 'fork', again, '--from', 'read')
    assert ledger.outcome(again).code == 7
    ledger.cancel_shared(again)
    ledger.repair(again, reverseShared=True)
    ledger.saga('a', 6, businessKey=KEY)
    assert ledger.take() == [-5, 6]


def check_shared_work_under_safe_defaults(ledger: Ledger) -> None:
    test = ledger.test
    book = ledger.reversible({'businessKey': KEY}, {'businessKey': KEY, 'barrier': True})
    del book['metadata']['pawl']['compensateOn']
    name = ledger.deploy([{'book': book}, {'stop': STOP}],
                         {'metadata': {'pawl': {'defaults': 'safe'}}})
    for workflow in ('order', 'duplicate'):
        test.pawl_ok('wf', 'start', name, '--id', workflow, '-i', '{"id": "safe", "amount": 9}')
        assert 'stopped' in str(ledger.outcome(workflow))
    failed = ledger.metric('pawl_sql_steps_total', outcome='failed')
    ledger.cancel_shared('duplicate')
    assert ledger.metric('pawl_sql_steps_total', outcome='failed') == failed + 1
    test.pawl_ok('wf', 'skip', 'duplicate')
    assert ledger.outcome('duplicate').code == 7
    ledger.cancel_shared('order')
    assert ledger.take() == [9]
    ledger.repair('order', reverseShared=True)
    assert ledger.take() == [-9]
    assert "'reverseShared' belongs" in ledger.error(ledger.book(1, reverseShared=True))['detail']


def check_compensation_with_wrong_key(ledger: Ledger) -> None:
    ledger.result(ledger.book(1, businessKey='unrelated'))
    assert ledger.take() == [1]
    for options in ({}, {'businessKey': 'unrelated'}):
        workflow = ledger.saga('b', 8, barrier=True, **options)
        ledger.cancel(workflow, code=8)
        assert ledger.take() == [8]
        ledger.repair(workflow, businessKey=['deposit', 'b'])
        assert ledger.take() == [-8]


def check_compensation_after_retry(ledger: Ledger) -> None:
    book = ledger.reversible({'businessKey': KEY}, {'businessKey': KEY, 'barrier': True})
    each = {'for': {'in': 'if $context.n == 1 then [1, 2, 3] else [2, 4, 3] end'}, 'do': [
        {'item': {'set': {'id': 'retried-${ $item }', 'amount': '${ $item }'}}}, {'book': book}]}
    workflow = ledger.begin({'do': [{'all': twice(each)}, {'stop': STOP}]})
    assert ledger.outcome(workflow).json['detail'] == 'stopped'
    ledger.cancel(workflow)
    assert ledger.take() == [1, 2, 3, 4, -3, -4, -2, -1]


def check_old_rows(ledger: Ledger) -> None:
    ledger.saga('used', 1, businessKey=KEY)
    old = ledger.saga('unused', 2, businessKey=KEY)
    ledger.server.query("update pawl_steps set created_at = '2020-01-01'")
    recent = ledger.saga('used', 1, businessKey=KEY)
    guide = Path(ROOT, 'docs', 'reference', 'sql-steps.md').read_text()
    ledger.server.query(*re.findall('^delete from pawl_steps.*', guide, re.M))
    ledger.cancel_shared(recent)
    ledger.repair(recent, reverseShared=True)
    ledger.cancel(old, code=8)
    ledger.saga('unused', 2, businessKey=KEY)
    assert ledger.take() == [1, 2, -1, 2]


def check_restore(ledger: Ledger) -> None:
    test, node, keyed = ledger.test, ledger.node, {'businessKey': KEY}
    listen = {'listen': {'to': {'one': {'with': {'type': 'deposit'}, 'correlate': {}}}},
              'output': {'as': '.[0]'}}
    plain, named, plain_undone, named_undone = runs = [
        ledger.begin({'do': [{'next': listen}, {'book': ledger.reversible(options, options)},
                             {'stop': STOP}]}) for options in ({}, keyed, {}, keyed)]

    def deposit(workflow: str, amount: int) -> Json:
        test.pawl_ok('wf', 'signal', workflow, 'deposit', '--data',
                     json.dumps({'id': amount, 'amount': amount}))
        return ledger.outcome(workflow).json['detail']

    test.pawl_ok('backup', 'create', test.path('backup'))
    for amount, workflow in enumerate(runs, 1):
        deposit(workflow, amount)
    ledger.cancel(plain_undone)
    ledger.cancel(named_undone)
    assert ledger.take() == [1, 2, 3, 4, -3, -4]
    ledger.program.kill()
    node.kill()
    shutil.rmtree(node.data)
    test.pawl_ok('backup', 'restore', '--resume', test.path('backup'), *node.words()[1:])
    node.start()
    ledger.start()

    assert OTHER_VALUES in deposit(plain, 7)
    assert deposit(named, 8) == 'stopped'
    assert 'was compensated' in deposit(plain_undone, 3)
    assert 'was compensated' in deposit(named_undone, 4)
    again = ledger.saga('2', 2, businessKey=KEY)  # the lost deposit arrives again, in a new run
    ledger.cancel_shared(again)
    assert ledger.take() == [8]
    ledger.repair(again, reverseShared=True)
    assert ledger.take() == [-2]
    for workflow in (plain, plain_undone, named_undone):
        test.pawl_ok('wf', 'move', workflow, '--to', 'book')
        assert ledger.outcome(workflow).json['detail'] == 'stopped'
    assert ledger.take() == [7, 3, 4]


@pytest.mark.parametrize('dialect', DIALECTS)
@pytest.mark.shared
def case_keys_on_a_server(test: Test, dialect: str) -> None:
    ledger = Ledger(test, dialect)
    for check in (check_outer_retry, check_copy, check_identity, check_concurrent_runs,
                  check_lost_commit, check_compensation, check_shared_work_under_safe_defaults,
                  check_compensation_with_wrong_key, check_compensation_after_retry,
                  check_old_rows, check_restore):
        check(ledger)


@pytest.mark.shared
def case_the_worker_of_the_guide_compares_arguments(test: Test) -> None:
    guide = Path(ROOT, 'docs', 'reference', 'workers.md').read_text()
    program, = re.findall('^```python\n(# deposit.py.*?)^```', guide, re.M | re.S)
    test.use_node()
    test.spawn('worker', test.words('run', '--type', 'deposit', '--', sys.executable,
                                    test.write('deposit.py', program), test.path('bank.db')))
    runs = SqlService(test, {})
    assert runs.result(twice({'call': 'deposit', 'with': {'amount': 5}})) == {'entry': 1}
    error = runs.error(twice({'call': 'deposit', 'with': {'amount': '${ $context.n }'}}))
    assert OTHER_VALUES in error['detail']
    with contextlib.closing(sqlite3.connect(test.path('bank.db'))) as bank:
        assert bank.execute('select amount from deposits').fetchall() == [(5,), (1,)]
