"""`once` writes exactly once, judged by the rows that a real database has in the end.

Each service has two step types. `deposit` is the guide's handler. `careless` books each of its
`amounts`, ignores the error that follows the write of a negative one, and makes its `mistake`. A
handler prints each point that it reaches, and waits there while a file with that name exists.
"""
import contextlib
import hashlib
import itertools
import json
import re
import signal
import sqlite3
import sys
from pathlib import Path

import pytest

from cluster import ROOT, Program, Test, wait_until
from databases import PASSWORD, Json, server_start
from gateway import use_gateway

HERE = Path(__file__).parent
TOOLS = f'{ROOT}/build/tools/transactions'
GUIDE = Path(ROOT, 'docs/guides/transactions.md').read_text()
BLOCKS = re.findall(r'^```(\w+)\n(.*?)^```$', GUIDE, re.S | re.M)
TABLE, REMOVAL = (code for language, code in BLOCKS if language == 'sql')
SERVICES = {
    'python': [sys.executable, HERE / 'bank.py'],
    'django': [f'{TOOLS}/bin/python', HERE / 'django_bank.py'],
    'typescript': ['node', HERE / 'bank.mjs'],
    'go': [f'{ROOT}/build/sdk/go-bank'],
    'spring': ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData', '-jar',
               HERE / 'java/target/bank.jar'],
}
DIALECTS = ['postgresql', pytest.param('sqlite', marks=pytest.mark.slow)]


class Bank:
    def __init__(self, test: Test, service: str, dialect: str) -> None:
        self.test, self.service, self.numbers = test, service, itertools.count()
        self.server = server_start(test, dialect) if dialect == 'postgresql' else None
        self.address = self.server.url() if self.server else test.path('bank.db')
        self.query(TABLE)
        self.query('create table entries (entry text, amount int)')

        test.use_node(worker_lease='5s')
        gateway = use_gateway(test)
        place = f'//127.0.0.1:{self.server.port}/shop' if self.server else self.address
        self.environment = dict(
            test.environment, PAWL_URL=gateway.url, PAWL_TOKEN=gateway.token,
            PAWL_NAMESPACE=test.namespace, DATABASE=self.address, GATES=test.directory,
            PYTHONPATH=f'{ROOT}/sdk/python/src', NODE_PATH=f'{TOOLS}/node_modules',
            JAVA_TOOL_OPTIONS=f'-Djava.io.tmpdir={test.directory}',  # for SQLite's native library
            SPRING_DATASOURCE_URL=f'jdbc:{dialect}:{place}?busy_timeout=600000',
            SPRING_DATASOURCE_USERNAME='shop', SPRING_DATASOURCE_PASSWORD=PASSWORD,
            SPRING_DATASOURCE_HIKARI_MAXIMUMPOOLSIZE='2')

    def query(self, sql: str) -> list[tuple[Json, ...]]:
        if self.server:
            return self.server.query(sql)
        with contextlib.closing(sqlite3.connect(self.address, timeout=600)) as db, db:
            return db.execute(sql).fetchall()

    def serve(self) -> Program:
        return self.test.spawn(f'{self.service}-{next(self.numbers)}', SERVICES[self.service],
                               self.environment)

    def hold_at(self, point: str | None) -> None:
        if point:
            self.test.write(point, '')
        for other in {'written', 'committed'} - {point}:
            Path(self.test.path(other)).unlink(missing_ok=True)

    def start(self, task: Json) -> str:
        name = f'w{next(self.numbers)}'
        head = {'dsl': '1.0.3', 'namespace': self.test.namespace, 'name': name, 'version': '1.0.0'}
        text = json.dumps({'document': head, 'do': [{'only': task}]})
        self.test.pawl_ok('def', 'deploy', self.test.write(f'{name}.json', text))
        self.test.pawl_ok('wf', 'start', name, '--id', name)
        return name

    def outcome(self, workflow: str) -> Json:
        return self.test.pawl('-o', 'json', 'wf', 'result', workflow).json

    def take_entries(self) -> list[Json]:
        """Returns the receipts of the rows that were written since the last call."""
        return [{'entry': entry} for entry, in self.query('delete from entries returning entry')]


def wait_at(worker: Program, point: str, count: int = 1) -> None:
    wait_until(f'the point "{point}"', lambda: worker.log().count(f'reached {point}') >= count)


def deposit(arguments: Json = None) -> Json:
    return {'call': 'deposit', 'with': arguments or {'amount': 5}}


def retried(*tasks: Json) -> Json:
    return {'try': [{f't{i}': task} for i, task in enumerate(tasks)],
            'catch': {'retry': {'limit': {'attempt': {'count': 1}}}}}


def repeated(first: Json, second: Json) -> Json:
    """Returns a task that deposits twice under one key."""
    return retried(
        {'set': f'${{ {json.dumps([first, second])}[$context.n // 0] }}',
         'export': {'as': '{ n: ($context.n + 1) }'}},
        {'call': 'deposit'},
        {'if': '$context.n == 1', 'raise': {'error': {'type': 'runtime', 'status': 500}}})


def check_mistakes(bank: Bank) -> None:
    def careless(mistake: str, *amounts: int) -> Json:
        arguments = {'mistake': mistake, 'amounts': amounts}
        outcome = bank.outcome(bank.start({'call': 'careless', 'with': arguments}))
        assert bank.take_entries() == bank.query('select * from pawl_results') == [], mistake
        return outcome

    assert careless('commit after an error', -1) is None
    assert careless('no commit', 1) is None
    assert 'this attempt has already done other work' in careless('two calls', 1, 2)['detail']
    if bank.service != 'go':  # Its helper takes a transaction.
        assert 'needs an open transaction' in careless('no transaction', 1)['detail']


def check_repetitions(bank: Bank, worker: Program) -> None:
    arguments = {'note': {'b': 'é', 'a': [2**60]}, 'amount': 5}
    reordered = json.loads(json.dumps(arguments, sort_keys=True))
    assert [bank.outcome(bank.start(repeated(arguments, reordered)))] == bank.take_entries()
    # The rows of one release must fit the next one.
    text = f'["deposit",{{"amount":5,"note":{{"a":[{2**60}],"b":"é"}}}}]'
    digest = hashlib.sha256(text.encode()).hexdigest()
    assert bank.query('select digest from pawl_results') == [(digest,)]

    error = bank.outcome(bank.start(repeated({'amount': 5}, {'amount': 6})))
    assert error['title'] == 'Key already used' and 'with other values' in error['detail']
    assert len(bank.take_entries()) == 1

    bank.hold_at('committed')
    count = worker.log().count('reached committed')
    workflow = bank.start(repeated(arguments, arguments))
    wait_at(worker, 'committed', count + 1)
    bank.query('update pawl_results set result = null')  # as if the work had committed and failed
    bank.hold_at(None)
    assert 'in the middle of its work' in bank.outcome(workflow)['detail']
    assert len(bank.take_entries()) == 1

    bank.query(f"update pawl_results set created_at = '2001-01-01' where digest = '{digest}'")
    bank.query(REMOVAL.splitlines()[0 if bank.server else 1])
    assert bank.query('select count(*) from pawl_results') == [(1,)]


@pytest.mark.shared
@pytest.mark.parametrize('dialect', DIALECTS)
@pytest.mark.parametrize('service', SERVICES)
def test_repetitions_and_mistakes(test, service, dialect):
    bank = Bank(test, service, dialect)
    worker = bank.serve()
    check_mistakes(bank)
    check_repetitions(bank, worker)


@pytest.mark.slow
@pytest.mark.shared
@pytest.mark.parametrize('dialect', DIALECTS)
@pytest.mark.parametrize('service', SERVICES)
def test_kills_and_an_overlap(test, service, dialect):
    bank = Bank(test, service, dialect)
    workflow = bank.start(deposit())
    for point, rows in (('written', 0), ('committed', 1)):
        bank.hold_at(point)
        wait_at(killed := bank.serve(), point)
        killed.kill()
        for table in ('entries', 'pawl_results'):
            assert bank.query(f'select count(*) from {table}') == [(rows,)]

    bank.hold_at('written')
    slow = bank.serve()
    assert [bank.outcome(workflow)] == bank.take_entries()

    # One attempt loses its lease in the middle of its transaction, and commits during the next.
    workflow = bank.start(deposit())
    wait_at(slow, 'written')
    slow.pause()
    wait_at(other := bank.serve(), 'begun')
    if bank.server:
        wait_until('the next attempt to wait', lambda: bank.server.active('into pawl_results'))
    bank.hold_at(None)
    slow.resume()

    wait_at(slow, 'committed', 2)
    assert [bank.outcome(workflow)] == bank.take_entries()
    assert 'reached written' not in other.log()


@pytest.mark.shared
def test_django_recovers_from_dropped_connections(test):
    def drop_connections() -> None:
        assert bank.query("select pg_terminate_backend(pid, 60000) from pg_stat_activity "
                          "where usename = 'shop' and pid <> pg_backend_pid()")

    bank = Bank(test, 'django', 'postgresql')
    bank.hold_at('written')
    workflow = bank.start(retried(deposit()))
    wait_at(bank.serve(), 'written')
    drop_connections()
    bank.hold_at(None)
    assert [bank.outcome(workflow)] == bank.take_entries()

    drop_connections()  # while the worker is idle
    assert [bank.outcome(bank.start(retried(deposit())))] == bank.take_entries()


@pytest.mark.slow
@pytest.mark.shared
def test_spring_starts_and_stops_while_pawl_is_down(test):
    bank = Bank(test, 'spring', 'sqlite')
    bank.environment['PAWL_URL'] = f'http://{test.unused_address()}'
    service = bank.serve()
    wait_until('the application to start', lambda: 'Started Bank' in service.log())
    assert 'cannot deploy, retrying' in service.log()

    service.terminate()
    assert service.wait() == 128 + signal.SIGTERM


def test_the_guide_shows_these_handlers():
    files = 'bank.py django_bank.py bank.mjs go/main.go java/src/main/java/bank/Bank.java'.split()
    sources = ' '.join(word for name in files for word in (HERE / name).read_text().split())
    examples = [' '.join(code.split()) for language, code in BLOCKS if language != 'sql']
    assert len(examples) == len(files)
    assert [code for code in examples if code not in sources] == []
