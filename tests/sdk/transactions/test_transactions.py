"""`once` writes exactly once, judged by the rows that a real database has in the end.

Each service has three step types. `deposit` is the guide's handler. `careless` makes the mistake
that its input names. `fallible` books 1 and 3 around work that books 2 and then fails as its input
says. A handler prints each point that it reaches, and waits there while a file with that name
exists.
"""
import contextlib
import hashlib
import itertools
import json
import re
import shlex
import signal
import sqlite3
import subprocess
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
ORM = f'{ROOT}/build/orm'
JAVA = ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData']
COMMANDS = {
    'python': [sys.executable, HERE / 'bank.py'],
    'django': [f'{TOOLS}/bin/python', HERE / 'django_bank.py'],
    'sqlalchemy': [f'{TOOLS}/bin/python', HERE / 'sqlalchemy_bank.py'],
    'typescript': ['node', HERE / 'bank.mjs'],
    'prisma': ['node', HERE / 'orm/bank.mjs', 'prisma'],
    'drizzle': ['node', HERE / 'orm/bank.mjs', 'drizzle'],
    'postgres.js': ['node', HERE / 'orm/bank.mjs', 'postgres-js'],
    'go': [f'{ROOT}/build/sdk/go-bank'],
    'pgx': [f'{ROOT}/build/sdk/go-bank', 'pgx'],
    'spring': [*JAVA, '-jar', HERE / 'java/target/bank.jar'],
    'jpa': [*JAVA, '-cp', f'{ORM}/classes:{ORM}/jars/*', 'bank.JpaBank'],
}
LARGE = ('prisma', 'drizzle', 'postgres.js', 'jpa')  # need orm/build
SERVICES = [pytest.param(name, marks=[pytest.mark.integration] * (name in LARGE))
            for name in COMMANDS]
WITH_SQLITE = ('python', 'django', 'sqlalchemy', 'typescript', 'go', 'spring')
DATABASES = [*(pytest.param(*each.values, 'postgresql', marks=each.marks) for each in SERVICES),
             *(pytest.param(name, 'sqlite', marks=pytest.mark.slow) for name in WITH_SQLITE)]

ONE_PER_SDK = ('python', 'typescript', 'go', 'spring')
PERSISTENTLY = {'retry': {'delay': 'PT0.1S'}}

# The ways in which the work of `fallible` can fail, apart from an error of the database.
IN_PYTHON = ('error', 'cancel', 'task', 'exit', 'keyboard')
IN_NODE = ('error', 'abort', 'string', 'undefined')
IN_GO = ('error', 'panic', 'goexit', 'cancel')
FAILURES = {
    'python': IN_PYTHON, 'django': IN_PYTHON,
    'sqlalchemy': (*IN_PYTHON, 'flushed', 'ignored', 'core'),
    'typescript': IN_NODE, 'prisma': IN_NODE, 'drizzle': IN_NODE, 'postgres.js': IN_NODE,
    'go': IN_GO, 'pgx': (*IN_GO, 'open rows'), 'spring': ('error', 'fatal', 'interrupt'),
    'jpa': ('jdbc', 'persisted', 'flushed', 'fatal'),
}
# These let a statement fail between the helper's last one and the commit.
WITH_HOOKS = ('sqlalchemy', 'typescript', 'spring')


class Bank:
    def __init__(self, test: Test, service: str, dialect: str, has_node: bool = True) -> None:
        self.test, self.service, self.numbers = test, service, itertools.count()
        self.server = server_start(test, dialect) if dialect == 'postgresql' else None
        self.address = self.server.url() if self.server else test.path('bank.db')
        self.query(TABLE)
        self.query('create table entries (entry text, amount int check (amount <= 1000))')

        place = f'//127.0.0.1:{self.server.port}/shop' if self.server else self.address
        self.environment = dict(
            test.environment, DATABASE=self.address, GATES=test.directory,
            PYTHONPATH=f'{ROOT}/sdk/python/src',
            NODE_PATH=f'{ORM}:{ORM}/node_modules' if service in LARGE else f'{TOOLS}/node_modules',
            JAVA_TOOL_OPTIONS=f'-Djava.io.tmpdir={test.directory}',  # for SQLite's native library
            SPRING_DATASOURCE_URL=f'jdbc:{dialect}:{place}?busy_timeout=600000',
            SPRING_DATASOURCE_USERNAME='shop', SPRING_DATASOURCE_PASSWORD=PASSWORD,
            SPRING_DATASOURCE_HIKARI_MAXIMUMPOOLSIZE='2')

        if has_node:
            test.use_node(worker_lease='5s')
            gateway = use_gateway(test)
            self.environment.update(PAWL_URL=gateway.url, PAWL_TOKEN=gateway.token,
                                    PAWL_NAMESPACE=test.namespace)

    def query(self, sql: str) -> list[tuple[Json, ...]]:
        if self.server:
            return self.server.query(sql)
        with contextlib.closing(sqlite3.connect(self.address, timeout=600)) as db, db:
            return db.execute(sql).fetchall()

    def serve(self) -> Program:
        return self.test.spawn(f'{self.service}-{next(self.numbers)}', COMMANDS[self.service],
                               self.environment)

    def hold_at(self, point: str | None) -> None:
        if point:
            self.test.write(point, '')
        for other in {'written', 'committed'} - {point}:
            Path(self.test.path(other)).unlink(missing_ok=True)

    def start(self, task: Json) -> str:
        name = f'w{next(self.numbers)}'
        head = {'dsl': '1.0.3', 'namespace': self.test.namespace, 'name': name, 'version': '1.0.0',
                'metadata': {'pawl': {'defaults': 'standard'}}}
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


def limited(task: Json, seconds: int) -> Json:
    return task | {'metadata': {'pawl': {'attemptTimeout': f'PT{seconds}S'}}}


def persistent(task: Json) -> Json:
    return {'try': [{'again': task}], 'catch': PERSISTENTLY}


def retried(*tasks: Json) -> Json:
    return {'try': [{f't{i}': task} for i, task in enumerate(tasks)],
            'catch': {'retry': {'limit': {'attempt': {'count': 1}}}}}


def repeated(first: Json, second: Json) -> Json:
    """Returns a task that deposits twice under one key."""
    return retried(
        {'set': f'${{ {json.dumps([first, second])}[[$context.n // 0, 1] | min] }}',
         'export': {'as': '{ n: ($context.n + 1) }'}},
        {'call': 'deposit'},
        {'if': '$context.n == 1', 'raise': {'error': {'type': 'runtime', 'status': 500}}})


def check_mistakes(bank: Bank) -> None:
    def error_of(mistake: str, count: int = 0) -> str:
        error = bank.outcome(bank.start({'call': 'careless', 'input': {'from': f'"{mistake}"'}}))
        keys = bank.query('delete from pawl_results returning step_key')
        assert len(bank.take_entries()) == len(keys) == count, mistake
        return error['detail']

    assert 'this attempt has already done other work' in error_of('two calls', 1)
    if bank.service != 'go':  # Its compiler rejects that.
        assert 'begins and commits its own transaction' in error_of('open transaction')
    if bank.server:  # SQLite continues after a failed statement.
        assert error_of('ignored failure')
    if bank.server and bank.service in WITH_HOOKS:
        assert 'has rolled back the work' in error_of('late failure')


def check_failed_work(bank: Bank) -> None:
    def fallible(failure: str) -> tuple[Json, list[int]]:
        task = {'call': 'fallible', 'input': {'from': f'${{ "{failure}" }}'}}
        outcome = bank.outcome(bank.start(task))
        assert bank.query('select * from pawl_results') == [], failure
        return outcome, sorted(row[0] for row in bank.query('delete from entries returning amount'))

    for failure in ('database', *FAILURES[bank.service]):
        assert fallible(failure) == (None, [1, 3]), failure


def check_settings(bank: Bank) -> None:
    """The work has its own lock timeout, and the idle limit does not outlast the transaction."""
    def settings(task: Json) -> tuple[str, float]:
        assert 'entry' in bank.outcome(bank.start(task))
        (wait, idle), = bank.query('delete from entries returning wait, idle')
        return wait, idle.total_seconds()

    bank.query('delete from entries')
    bank.query("""alter table entries add wait text default current_setting('lock_timeout'),
        add idle interval
        default current_setting('idle_in_transaction_session_timeout')::interval""")
    wait, idle = settings(limited(deposit(), 3600))
    assert wait == '0' and 3000 < idle <= 3600
    assert settings(deposit()) == settings(limited(deposit(), 30 * 86400)) == ('0', 0)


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
@pytest.mark.parametrize('service, dialect', DATABASES)
def test_repetitions_and_mistakes(test, service, dialect):
    bank = Bank(test, service, dialect)
    worker = bank.serve()
    check_mistakes(bank)
    check_failed_work(bank)
    check_repetitions(bank, worker)
    if bank.server:
        check_settings(bank)


@pytest.mark.slow
@pytest.mark.shared
@pytest.mark.parametrize('service, dialect', DATABASES)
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
    if bank.server:  # replaces the helper's limit for the wait of the next worker
        bank.query("alter role shop in database shop set lock_timeout = '1h'")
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


def freeze_in_the_work(bank: Bank, task: Json) -> tuple[Program, str]:
    bank.hold_at('written')
    frozen = bank.serve()
    workflow = bank.start(task)
    wait_at(frozen, 'written')
    frozen.pause()
    bank.hold_at(None)
    return frozen, workflow


@pytest.mark.shared
@pytest.mark.parametrize('service', SERVICES)
def test_an_attempt_timeout_ends_the_transaction_of_a_frozen_worker(test, service):
    bank = Bank(test, service, 'postgresql')
    frozen, workflow = freeze_in_the_work(bank, persistent(limited(deposit(), 3)))
    other = bank.serve()
    assert [bank.outcome(workflow)] == bank.take_entries()

    # The thawed worker survives the loss of its connection, and commits nothing.
    other.kill()
    frozen.resume()
    assert [bank.outcome(bank.start(persistent(deposit())))] == bank.take_entries()
    assert frozen.is_running()


@pytest.mark.slow
@pytest.mark.shared
@pytest.mark.parametrize('service', SERVICES)
def test_later_attempts_give_up_and_name_a_frozen_worker(test, service):
    bank = Bank(test, service, 'postgresql')
    frozen, workflow = freeze_in_the_work(bank, deposit())
    (pid,), = bank.query("select pid from pg_stat_activity where state = 'idle in transaction'")

    with contextlib.closing(bank.server.connect()) as bystander:
        bystander.cursor().execute("""begin; select pg_advisory_xact_lock(1);
            insert into pawl_results values ('other', '', '')""")
        bank.serve()
        error = bank.outcome(workflow)
    assert (error['title'], error['status']) == ('Key locked', 503)
    assert f'locked by the PostgreSQL session {pid}, 127.0.0.1, ' in error['detail']
    assert bank.query("select pid from pg_stat_activity where wait_event_type = 'Lock'") == []

    # Without a timeout, the transaction may last as long as it needs.
    frozen.resume()
    wait_until('the commit', bank.take_entries)


@pytest.mark.shared
@pytest.mark.parametrize('service', ONE_PER_SDK)
def test_beside_a_worker_that_sets_no_limits(test, service):
    """The test learns a key from a first attempt, and then claims it as release 0.7.0 does."""
    bank = Bank(test, service, 'postgresql')
    bank.query("alter role shop in database shop set lock_timeout = '50ms'")
    bank.hold_at('committed')
    worker = bank.serve()
    workflow = bank.start(repeated({'amount': 5}, {'amount': 5}) | {'catch': PERSISTENTLY})
    wait_at(worker, 'committed')
    (key, digest), = bank.query('delete from pawl_results returning step_key, digest')

    with contextlib.closing(bank.server.connect()) as old, old.cursor() as cursor:
        cursor.execute("begin; insert into pawl_results (step_key, digest, attempt) "
                       "values (%s, %s, '1 old') on conflict (step_key) do nothing", (key, digest))
        bank.hold_at(None)
        wait_until('an attempt to give up', lambda: 'locked by another transaction' in worker.log())
        cursor.execute("""update pawl_results set result = '{"entry": "old"}'; commit""")
    assert bank.outcome(workflow) == {'entry': 'old'}


@pytest.mark.shared
@pytest.mark.parametrize('service', ONE_PER_SDK)
def test_serializable_steps_do_not_conflict_over_the_table(test, service):
    bank = Bank(test, service, 'postgresql')
    bank.query("alter role shop in database shop set default_transaction_isolation = serializable")
    bank.query("insert into pawl_results values ('first', '', ''); analyze pawl_results")
    bank.hold_at('written')
    workflow = bank.start(deposit())
    wait_at(bank.serve(), 'written')

    # PostgreSQL keeps the read locks of a committed transaction while an overlapping one is open.
    with contextlib.closing(bank.server.connect()) as other:
        other.cursor().execute('begin; select 1')
        bank.hold_at(None)
        assert [bank.outcome(workflow)] == bank.take_entries()
        assert bank.query("select locktype from pg_locks where mode = 'SIReadLock'") == []


@pytest.mark.shared
def test_gorm_writes_in_the_transaction(test):
    bank = Bank(test, 'go', 'postgresql')
    bank.serve()
    failed, receipt = (bank.outcome(bank.start({'call': 'gorm', 'with': {'amount': amount}}))
                       for amount in (-1, 5))
    assert 'negative' in failed['detail'] and [receipt] == bank.take_entries()


@pytest.mark.shared
def test_a_rollback_leaves_a_doubt_unless_the_handler_states_its_effect(test):
    bank = Bank(test, 'sqlalchemy', 'postgresql')
    bank.serve()
    for step_type, effect in (('withdraw.plain', 'unknown'), ('withdraw', None)):
        error = bank.outcome(bank.start(retried({'call': step_type})))
        assert (error['detail'], error.get('effect')) == ('low balance', effect)


@pytest.mark.slow
@pytest.mark.parametrize('service', SERVICES)
def test_a_correct_handler_passes_the_fault_rollback(test, service):
    """The steps have no retries. The second runs at most once, so its work must not be repeated."""
    bank = Bank(test, service, 'postgresql', has_node=False)
    head = {'dsl': '1.0.3', 'namespace': 'default', 'name': 'pay', 'version': '1.0.0',
            'metadata': {'pawl': {'defaults': 'standard'}}}
    tasks = [{'first': deposit()},
             {'second': deposit() | {'metadata': {'pawl': {'atMostOnce': True}}}}]
    definition = test.write('pay.json', json.dumps({'document': head, 'do': tasks}))
    ended = subprocess.run(
        [test.pawl_path, '-o', 'json', 'dev', '--chaos', '--strict', '--faults', 'rollback',
         '--listen', '127.0.0.1:0', '--worker', shlex.join(map(str, COMMANDS[service])), '--',
         'sh', '-ec', f'pawl def deploy {definition}; pawl wf start pay --wait'],
        env=bank.environment | {'TMPDIR': test.directory}, capture_output=True, text=True,
        check=False)

    assert ended.returncode == 0, ended.stderr + ended.stdout
    assert json.loads(ended.stdout)['faults']['rollback'] == 1
    assert (ended.stderr.count('reached written'), len(bank.take_entries())) == (3, 2)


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
    files = [*HERE.glob('*bank.*'), *HERE.glob('go/*.go'), HERE / 'orm/bank.mjs',
             HERE / 'java/src/main/java/bank/Bank.java']
    sources = ' '.join(word for file in files for word in file.read_text().split())
    examples = [' '.join(code.split()) for language, code in BLOCKS if language != 'sql']
    assert len(examples) == 9
    assert [code for code in examples if code not in sources] == []
