"""Database servers on loopback, and a cluster with `pawl sql serve` for them."""
import contextlib
import copy
import fcntl
import glob
import hashlib
import json
import os
import pwd
import re
import select
import shutil
import signal
import socket
import stat
import subprocess
import tempfile
import threading
import urllib.request
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import psycopg2
import pymysql
import pytest

from cluster import ROOT, Failed, Outcome, Program, Test, free_ports, wait_until

PASSWORD = 'hunter2@/?x'
ENCODED_PASSWORD = 'hunter2%40%2F%3Fx'
TEMPLATES = Path(ROOT, 'build', 'test-databases')
Json = Any


def _memory_directory() -> str | None:
    """On a disk, creating and deleting the thousand files of a server takes seconds."""
    has_room = os.access('/dev/shm', os.W_OK) and shutil.disk_usage('/dev/shm').free > 4 << 30
    return '/dev/shm' if has_room else None


def _copy_directory(source: Path, target: Path) -> None:
    """Keeps the owner, unlike shutil."""
    subprocess.run(['cp', '--archive', '--no-target-directory', source, target], check=True)


class Server:
    """A server with the empty database `shop`, which the user `shop` owns. It never calls fsync,
    so it survives `kill -9` but no power cut."""

    dialect: str
    errors: tuple[type[Exception], ...]

    def __init__(self, test: Test, *options: str, zone: str = '') -> None:
        self.test, self.options, self.port = test, options, free_ports(1)[0]
        self.directory = Path(tempfile.mkdtemp(prefix=f'pawl-{self.dialect}.'))
        test.defer(shutil.rmtree, self.directory, True)
        parent = _memory_directory() if isinstance(test, Test) else None  # benchmarks need a disk
        self.data = Path(tempfile.mkdtemp(prefix=f'pawl-{self.dialect}.', dir=parent))
        test.defer(shutil.rmtree, self.data, True)
        self.is_used = False
        self.prefix: list[str] = []
        if os.geteuid() == 0:  # PostgreSQL does not run as root
            user = pwd.getpwnam('nobody')
            for path in (self.directory, self.data):
                os.chown(path, user.pw_uid, user.pw_gid)
            self.prefix = ['setpriv', f'--reuid={user.pw_uid}', f'--regid={user.pw_gid}',
                           '--clear-groups', '--pdeathsig=KILL']
        self.prefix += ['env', f'TZ={zone}'] if zone else []
        self.initialize()
        self.start()
        test.defer(self.stop)

    def initialize(self) -> None:
        raise NotImplementedError

    def words(self) -> list[str]:
        raise NotImplementedError

    def connect(self) -> Any:
        """Returns a DB-API connection with autocommit, and with the placeholder %s."""
        raise NotImplementedError

    def url(self, password: str = ENCODED_PASSWORD, port: int = 0, database: str = 'shop') -> str:
        return f'{self.dialect}://shop:{password}@127.0.0.1:{port or self.port}/{database}'

    def connect_as_admin(self) -> Any:
        raise NotImplementedError

    def administer(self, *statements: str) -> list[tuple[Any, ...]]:
        """Runs statements with all privileges, and returns the rows of the last one."""
        with contextlib.closing(self.connect_as_admin()) as admin, admin.cursor() as cursor:
            for statement in statements:
                cursor.execute(statement)
            rows = list(cursor.fetchall()) if cursor.description else []
            admin.commit()
        return rows

    def disconnect(self, user: str) -> None:
        raise NotImplementedError

    def numbers(self, count: int) -> str:
        """Returns a table whose column `seq` counts from 1."""
        raise NotImplementedError

    def lend(self, case: Test) -> Server:
        """Returns this server for a case, without the data, users and sessions of the last one."""
        if self.is_used:
            self.recreate_database()
            self.administer('drop user if exists clerk')
        self.is_used = True

        lent = copy.copy(self)
        lent.test, lent.connection = case, self.connect()
        case.defer(lent.connection.close)
        return lent

    def recreate_database(self) -> None:
        raise NotImplementedError

    def restricted_url(self, *tables: str) -> str:
        """Creates a user who can only select, insert and update rows of the tables."""
        clause = 'password' if self.dialect == 'postgresql' else 'identified by'
        self.administer(f"create user clerk {clause} '{PASSWORD}'",
                        *(f'grant select, insert, update on {table} to clerk' for table in tables))
        return self.url().replace('//shop:', '//clerk:')

    def _run(self, *words: str, stdin: str = '') -> None:
        ended = subprocess.run([*self.prefix, *words], input=stdin, capture_output=True, text=True,
                               cwd=self.directory, check=False)
        assert ended.returncode == 0, ended

    def _copy_template(self, program: str, create: Callable[[], None]) -> None:
        """Fills the data directory. Creating one costs more than most cases, so the cases of a
        checkout share a template, which the first of them creates."""
        inputs = (self.prefix, os.stat(program).st_size, Path(__file__).read_text())
        digest = hashlib.sha256(repr(inputs).encode()).hexdigest()[:16]
        template = TEMPLATES / f'{self.dialect}-{digest}'
        TEMPLATES.mkdir(parents=True, exist_ok=True)

        with template.with_suffix('.lock').open('w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not template.exists():
                create()
                partial = template.with_suffix('.partial')
                shutil.rmtree(partial, ignore_errors=True)
                _copy_directory(self.data, partial)
                partial.rename(template)
                return

        _copy_directory(template, self.data)

    def start(self) -> None:
        self.program = Program(self.dialect, [*self.prefix, *self.words(), *self.options],
                               self.test.path(f'{self.dialect}-{self.port}.log'))
        wait_until(f'{self.dialect} to accept connections', self._answers)

    def _answers(self) -> bool:
        assert self.program.is_running(), self.program.log()
        try:
            self.connection = self.connect()  # for all queries, because a login is expensive
            self.test.defer(self.connection.close)
            return self.query('select 1') == [(1,)]
        except self.errors as error:
            raise Failed(str(error)) from None

    def _signal(self, number: int) -> list[str]:
        """Signals the server and its child processes, and returns the IDs of those."""
        self.program.pause()  # so that it starts no further child
        children = subprocess.run(['pgrep', '-P', str(self.program.pid)], capture_output=True,
                                  text=True, check=False).stdout.split()
        for pid in (*children, self.program.pid):
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), number)
        return children

    def freeze(self) -> None:
        self._signal(signal.SIGSTOP)

    def thaw(self) -> None:
        self._signal(signal.SIGCONT)

    def kill(self) -> None:
        children = self._signal(signal.SIGKILL)
        self.program.wait()
        wait_until('the backends to exit', lambda: not any(map(_has_memory, children)))

    def stop(self) -> None:
        if self.program.is_running():
            self.kill()

    def query(self, sql: str, *parameters: object) -> list[tuple[Any, ...]]:
        with self.connection.cursor() as cursor:
            cursor.execute(sql, parameters or None)
            return list(cursor.fetchall()) if cursor.description else []

    def script(self, text: str) -> None:
        """Runs statements that each end with a semicolon at the end of a line."""
        for statement in filter(str.strip, f'{text}\n'.split(';\n')):
            self.query(statement)

    def create_schema(self) -> None:
        self.script(self.test.pawl_ok('sql', 'schema', self.dialect).out)

    def active(self, text: str) -> int:
        """Returns the number of other sessions that are running a statement with this text."""
        raise NotImplementedError


def _has_memory(pid: str) -> bool:
    try:
        return bool(Path(f'/proc/{pid}/maps').read_bytes())
    except PermissionError:  # without CAP_SYS_PTRACE; a process that has exited has no command line
        with contextlib.suppress(OSError):
            return bool(Path(f'/proc/{pid}/cmdline').read_bytes())
    except OSError:
        pass
    return False


class PostgreSQL(Server):
    dialect, errors = 'postgresql', (psycopg2.OperationalError,)

    def initialize(self) -> None:
        tree = Path(ROOT, 'build', 'tools', 'postgresql').resolve()
        assert tree.exists(), f'{tree} is missing; run scripts/install --tests'
        if self.prefix and not all(path.stat().st_mode & stat.S_IXOTH
                                   for path in (tree, *tree.parents)):
            tree = Path(shutil.copytree(tree, self.directory / 'programs', symlinks=True))
        self.bin, = glob.glob(f'{tree}/usr/lib/postgresql/*/bin')
        self._copy_template(f'{self.bin}/postgres', self._create)

    def _create(self) -> None:
        self._run(f'{self.bin}/initdb', '--no-sync', '--no-locale', '--encoding=UTF8',
                  '--username=postgres', '--auth=scram-sha-256', f'--pwfile={self._password()}',
                  str(self.data))
        self._run(f'{self.bin}/postgres', '--single', '-F', '-D', str(self.data), 'postgres',
                  stdin=f"create user shop password '{PASSWORD}'\n"
                        'create database shop owner shop\n')

    def _password(self) -> Path:
        path = self.directory / 'password'
        path.write_text(PASSWORD)
        path.chmod(0o644)
        return path

    def words(self) -> list[str]:
        return [f'{self.bin}/postgres', '-D', str(self.data), '-p', str(self.port), '-F',
                '--listen_addresses=127.0.0.1', '--unix_socket_directories=', '--jit=off',
                '--dynamic_shared_memory_type=mmap', '--shared_buffers=32MB']

    def connect(self) -> Any:
        connection = psycopg2.connect(self.url())
        connection.autocommit = True
        return connection

    def connect_as_admin(self) -> Any:
        return psycopg2.connect(self.url(), user='postgres')

    def recreate_database(self) -> None:
        admin = psycopg2.connect(self.url(database='postgres'), user='postgres')
        admin.autocommit = True
        with contextlib.closing(admin), admin.cursor() as cursor:
            cursor.execute('drop database shop with (force)')
            cursor.execute('create database shop owner shop')

    def disconnect(self, user: str) -> None:
        self.administer('select pg_terminate_backend(pid, 60000) from pg_stat_activity '
                        f"where usename = '{user}'")

    def numbers(self, count: int) -> str:
        return f'generate_series(1, {count}) as numbers (seq)'

    def stop(self) -> None:
        if self.program.is_running():  # SIGKILL would leave a segment of shared memory
            self.thaw()
            self.program.process.send_signal(signal.SIGQUIT)
            self.program.wait()

    def active(self, text: str) -> int:
        return len(self.query("select 1 from pg_stat_activity where state = 'active' and "
                              'pid <> pg_backend_pid() and position(%s in query) > 0', text))


class MariaDB(Server):
    dialect, errors = 'mariadb', (pymysql.err.OperationalError,)

    def __init__(self, test: Test, *options: str, certificate: Path | None = None,
                 zone: str = '') -> None:
        self.certificate = certificate  # its key has the suffix .key
        super().__init__(test, *options, zone=zone)

    def initialize(self) -> None:
        for option, suffix in (('cert', '.pem'), ('key', '.key')) if self.certificate else ():
            assert self.certificate is not None
            copied = Path(shutil.copy(self.certificate.with_suffix(suffix), self.directory))
            copied.chmod(0o644)
            self.options += (f'--ssl-{option}={copied}',)
        if self.certificate is None:  # newer servers would take seconds to generate one
            self.options += ('--skip-ssl',)
        self._copy_template('/usr/sbin/mariadbd', self._create)

    def _create(self) -> None:
        self._run('mariadb-install-db', *self._storage(), '--skip-test-db', '--skip-name-resolve')

    def _setup(self) -> Path:
        setup = self.directory / 'setup.sql'
        setup.write_text('create database if not exists shop character set utf8mb4;\n'
                         f"create user if not exists shop@'%' identified by '{PASSWORD}';\n"
                         f"create user if not exists admin@'%' identified by '{PASSWORD}';\n"
                         "grant all on *.* to admin@'%' with grant option;\n"
                         "grant all on shop.* to shop@'%';\n")
        setup.chmod(0o644)
        return setup

    def _storage(self) -> list[str]:
        return ['--no-defaults', f'--datadir={self.data}', f'--tmpdir={self.directory}',
                '--innodb-log-file-size=8M', '--innodb-buffer-pool-size=32M', '--debug-no-sync',
                '--innodb-flush-log-at-trx-commit=2', '--loose-innodb-flush-method=nosync',
                '--innodb-use-native-aio=0']

    def words(self) -> list[str]:
        return ['/usr/sbin/mariadbd', *self._storage(), f'--port={self.port}',
                '--bind-address=127.0.0.1', f'--socket={self.directory}/socket',
                '--skip-name-resolve', f'--init-file={self._setup()}']

    def connect(self) -> Any:
        return pymysql.connect(host='127.0.0.1', port=self.port, user='shop', password=PASSWORD,
                               database='shop', autocommit=True)

    def connect_as_admin(self) -> Any:
        return pymysql.connect(host='127.0.0.1', port=self.port, user='admin', password=PASSWORD,
                               database='shop')

    def recreate_database(self) -> None:
        for user in ('shop', 'clerk'):
            self.disconnect(user)
        self.administer('drop database shop', 'create database shop character set utf8mb4')

    def active(self, text: str) -> int:
        return len(self.query('select 1 from information_schema.processlist where '
                              'id <> connection_id() and locate(%s, info) > 0', text))

    def disconnect(self, user: str) -> None:
        for session, in self.administer('select id from information_schema.processlist '
                                        f"where user = '{user}'"):
            with contextlib.suppress(*self.errors):  # the session has ended
                self.administer(f'kill {session}')

    def numbers(self, count: int) -> str:
        return f'seq_1_to_{count}'


class MySQL(MariaDB):
    """Has the default settings, apart from its paths and addresses."""

    dialect = 'mysql'

    def initialize(self) -> None:
        cache = os.environ.get('XDG_CACHE_HOME') or Path.home() / '.cache'
        self.mysqld = Path(cache, 'pawl', 'mysql', 'bin', 'mysqld')
        assert self.mysqld.exists(), f'{self.mysqld} is missing; run scripts/install --integration'
        if os.geteuid() == 0:  # no other user can read root's cache
            self.prefix = [word for word in self.prefix if not word.startswith('--re')]
        self._run(*self._storage(), '--initialize-insecure')

    def _storage(self) -> list[str]:
        return [str(self.mysqld), '--no-defaults', f'--datadir={self.data}',
                f'--tmpdir={self.directory}', *['--user=root'] * (os.geteuid() == 0)]

    def words(self) -> list[str]:
        return [*self._storage(), f'--port={self.port}', '--bind-address=127.0.0.1', '--mysqlx=off',
                f'--socket={self.directory}/socket', f'--init-file={self._setup()}']

    def numbers(self, count: int) -> str:
        return (f"json_table(concat('[0', repeat(',0', {count - 1}), ']'), '$[*]' "
                'columns (seq for ordinality)) as numbers')

    def active(self, text: str) -> int:
        """The table in information_schema fails while a statement has a binary parameter."""
        return len(self.query('select 1 from performance_schema.processlist where '
                              'id <> connection_id() and locate(%s, cast(info as binary))', text))


class CommitCutter:
    """A TCP relay to a server without TLS. It can cut the connection at the next commit."""

    def __init__(self, server: Server) -> None:
        self.target, self.port = server.port, free_ports(1)[0]
        self.cut: str | None = None  # 'request' or 'reply': what is lost
        self.is_closed_by_cut = self.is_closed = False  # closed: accepts no new connection
        self.rejected = 0
        self.listener = socket.create_server(('127.0.0.1', self.port))
        server.test.defer(self.listener.close)
        server.test.defer(self.listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client = self.listener.accept()[0]
                threading.Thread(target=self._relay, args=(client,), daemon=True).start()

    def _relay(self, client: socket.socket) -> None:
        with contextlib.suppress(OSError), client, socket.socket() as server:
            server.connect(('127.0.0.1', self.target))
            cut = None
            while True:
                source = select.select([client, server], [], [])[0][0]
                data = source.recv(65536)
                self.rejected += self.is_closed
                if source is client and self.cut and re.search(b'(?<!auto)commit', data):
                    cut, self.cut = self.cut, None
                if cut == 'reply':
                    server.sendall(data)
                    server.recv(65536)
                self.is_closed |= cut is not None and self.is_closed_by_cut
                if not data or cut or self.is_closed:
                    return
                (server if source is client else client).sendall(data)


SERVERS = {'postgresql': PostgreSQL, 'mariadb': MariaDB}
MYSQL = pytest.param('mysql', marks=pytest.mark.integration)
DIALECTS = [*SERVERS, MYSQL]


def server_start(test: Test, dialect: str, zone: str = '') -> Server:
    """With the marker `shared`, the case gets a new database on a server that others use too."""
    kind: type[Server] = {**SERVERS, 'mysql': MySQL}[dialect]
    if test.shared_servers is None or zone:
        return kind(test, zone=zone)

    shared: Server = test.shared_servers.get(test, dialect, kind)
    return shared.lend(test)


def sql_task(*statements: Json, resource: str = 'shop', **options: Json) -> dict[str, Json]:
    """Returns a call. A statement is a map, a string, or a tuple of SQL and its parameters."""
    def as_map(statement: Json) -> Json:
        if isinstance(statement, tuple):
            return {'sql': statement[0], 'parameters': list(statement[1:])}
        return {'sql': statement} if isinstance(statement, str) else statement
    return {'call': f'sql.{resource}',
            'with': {'statements': [*map(as_map, statements)], **options}}


class SqlService:
    """`pawl sql serve` on the cluster of the case. Each URL is in the file NAME.url."""

    # A run fails with its step. Releases up to 0.8.0 reject this word, and do the same without it.
    metadata: Json = {'pawl': {'defaults': 'standard'}}  # noqa: RUF012

    def __init__(self, test: Test, resources: dict[str, dict[str, Json]]) -> None:
        self.test, self.count = test, 0
        self.definitions: dict[str, str] = {}
        settings = {name: {**resource, 'url': {'file': test.write(f'{name}.url', resource['url'])}}
                    for name, resource in resources.items()}
        self.resources = test.write('resources.yaml', json.dumps({'sql': settings}))

    def start(self, *words: str) -> Program:
        """Starts one more process, which becomes `program` and has the `metrics`."""
        self.count += 1
        self.address = self.test.unused_address()
        self.program: Program = self.test.spawn(f'sql-{self.count}', self.test.words(
            'sql', 'serve', '--resources', self.resources, '--listen', self.address, *words))
        wait_until('pawl-sql to serve', lambda: 'serving sql.' in self.program.log())
        return self.program

    def metric(self, name: str, **labels: str) -> float:
        """Returns the sum of the samples that have the labels. At least one must exist."""
        with urllib.request.urlopen(f'http://{self.address}/metrics') as response:
            lines = response.read().decode().splitlines()
        values = [float(line.split()[-1]) for line in lines
                  if line.replace('{', ' ').split()[0] == name
                  and all(f'{key}="{value}"' in line for key, value in labels.items())]
        assert values, f'there is no sample of {name} with {labels}'
        return sum(values)

    def deploy(self, tasks: Sequence[Json], document: Json = None) -> str:
        self.count += 1
        name = f'd{self.count}'
        head = {'dsl': '1.0.3', 'namespace': self.test.namespace, 'name': name, 'version': '1.0.0',
                'metadata': self.metadata}
        self.test.pawl_ok('def', 'deploy', self.test.write(
            f'{name}.json', json.dumps({'document': {**head, **(document or {})}, 'do': tasks})))
        return name

    def begin(self, task: Json, given: Json = None) -> str:
        """Starts a workflow of one task, and returns its ID."""
        if given is None and set(task) == {'call', 'with'}:  # these can share a definition
            task, given = {'call': task['call']}, task['with']
        text = json.dumps(task)
        if text not in self.definitions:
            self.definitions[text] = self.deploy([{'only': task}])
        self.count += 1
        self.test.pawl_ok('wf', 'start', self.definitions[text], '--id', f'w{self.count}', '-i',
                          json.dumps(given or {}))
        return f'w{self.count}'

    def outcome(self, workflow_id: str) -> Outcome:
        return self.test.pawl('-o', 'json', 'wf', 'result', workflow_id)

    def result(self, task: Json, given: Json = None) -> Json:
        outcome = self.outcome(self.begin(task, given))
        assert outcome.code == 0, str(outcome)
        return outcome.json

    def error(self, task: Json, given: Json = None) -> Json:
        """Returns the problem of a task that fails, with the last segment of its type."""
        outcome = self.outcome(self.begin(task, given))
        assert outcome.code == 7, str(outcome)
        return {**outcome.json, 'type': outcome.json['type'].rpartition('/')[2]}
