"""Runs the transactions of `once` through the application's own library.

Django and SQLAlchemy keep changes and hooks in memory, so they commit by their own means. Neither
is imported unless the caller has passed one of its objects.
"""

import contextlib
import importlib
import re
import sys
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from pawl._errors import StepError

_PARAMETER = re.compile(r"(?<!:):(\w+)")

type _Transaction = Callable[[], contextlib.AbstractContextManager[Any]]


@dataclass(frozen=True)
class Connection:
    handle: Any
    """The library's own object, which the work gets."""
    is_sqlite: bool
    query: Callable[[str, Mapping[str, str]], list[tuple[Any, ...]]]
    """Returns the rows of a statement, whose parameters look like `:key`."""
    update: Callable[[str, Mapping[str, str]], int]
    """Returns the number of rows that a statement has written."""
    transaction: _Transaction
    """Commits at the end of the block, or rolls back if anything is raised."""


def misuse(message: str) -> StepError:
    return StepError(f"pawl.once {message}", type="configuration", retryable=False,
                     effect="unknown")


def sqlstate_of(error: BaseException) -> str | None:
    """Django and SQLAlchemy wrap the error of the driver."""
    for each in (error, error.__cause__):
        if code := getattr(each, "sqlstate", None) or getattr(each, "pgcode", None):
            return str(code)
    return None


@contextlib.contextmanager
def connection_of(database: Any) -> Iterator[Connection]:
    if hasattr(database, "in_atomic_block"):
        yield _of_django(database)
        return
    if not callable(database) or hasattr(database, "cursor"):  # sqlite3's can be called
        raise misuse("begins and commits its own transaction; pass a function that opens a "
                     "connection or a session, such as a sessionmaker")

    opened = database()
    if not hasattr(opened, "__enter__") and (
        hasattr(opened, "__aenter__") or hasattr(opened, "__await__")
    ):
        raise misuse("cannot await; use a `def` handler and a synchronous connection")
    with contextlib.closing(opened) if hasattr(opened, "close") else opened as handle:
        yield _of_sqlalchemy(handle) if hasattr(handle, "begin_nested") else _of_driver(handle)


def renew_django_connections() -> None:
    """Closes this thread's broken and expired connections, as Django does around a request."""
    if "django.db" not in sys.modules:
        return
    if not importlib.import_module("django.conf").settings.configured:
        return
    for connection in importlib.import_module("django.db").connections.all(initialized_only=True):
        if not connection.in_atomic_block:  # A test can share one that is inside its transaction.
            connection.close_if_unusable_or_obsolete()


def _of_django(connection: Any) -> Connection:
    atomic = importlib.import_module("django.db.transaction").atomic

    @contextlib.contextmanager
    def transaction() -> Iterator[None]:
        with contextlib.ExitStack() as stack:
            try:
                # A durable block must be the outermost, except for that of Django's TestCase.
                stack.enter_context(atomic(using=connection.alias, durable=True))
            except RuntimeError as error:
                raise misuse("begins and commits its own transaction; call it outside "
                             "transaction.atomic") from error
            yield

    if not connection.in_atomic_block and not connection.get_autocommit():
        raise misuse("needs Django's autocommit, without which no block is committed")
    return _with_cursors(connection, connection.vendor == "sqlite", "%s", transaction)


def _of_sqlalchemy(owner: Any) -> Connection:
    """`owner` is a session or a connection."""
    text = importlib.import_module("sqlalchemy").text

    def connection() -> Any:
        # A session raises here after a failed flush, even if the work has caught that error.
        return owner.connection() if hasattr(owner, "flush") else owner

    def execute(sql: str, values: Mapping[str, str]) -> Any:
        return connection().execute(text(sql), values)

    def begin() -> None:
        if is_sqlite:
            _begin_in_sqlite(connection().connection.dbapi_connection)

    is_sqlite = connection().dialect.name == "sqlite"
    return Connection(owner, is_sqlite,
                      query=lambda sql, values: [tuple(row) for row in execute(sql, values)],
                      update=lambda sql, values: execute(sql, values).rowcount,
                      transaction=lambda: _transaction(begin, owner.commit, owner.rollback))


def _of_driver(driver: Any) -> Connection:
    is_sqlite = hasattr(driver, "in_transaction")
    is_manual = getattr(driver, "autocommit", None) is True  # Its methods then end nothing.

    def begin() -> None:
        if is_sqlite:
            _begin_in_sqlite(driver)
        elif is_manual:
            driver.cursor().execute("begin")

    def end(word: str) -> Callable[[], Any]:
        return (lambda: driver.cursor().execute(word)) if is_manual else getattr(driver, word)

    return _with_cursors(driver, is_sqlite, "?" if is_sqlite else "%s",
                         lambda: _transaction(begin, end("commit"), end("rollback")))


def _with_cursors(handle: Any, is_sqlite: bool, mark: str, transaction: _Transaction) -> Connection:
    @contextlib.contextmanager
    def executed(sql: str, values: Mapping[str, str]) -> Iterator[Any]:
        with contextlib.closing(handle.cursor()) as cursor:
            cursor.execute(_PARAMETER.sub(mark, sql), [values[n] for n in _PARAMETER.findall(sql)])
            yield cursor

    def update(sql: str, values: Mapping[str, str]) -> int:
        with executed(sql, values) as cursor:
            return int(cursor.rowcount)

    def query(sql: str, values: Mapping[str, str]) -> list[tuple[Any, ...]]:
        with executed(sql, values) as cursor:
            return [tuple(row.values() if isinstance(row, Mapping) else row)
                    for row in cursor.fetchall()]

    return Connection(handle, is_sqlite, query, update, transaction)


def _begin_in_sqlite(driver: Any) -> None:
    """sqlite3 begins a transaction before a write, but not before a savepoint."""
    if getattr(driver, "in_transaction", None) is None:
        raise misuse("needs the driver sqlite3 for SQLite")
    if not driver.in_transaction:
        driver.cursor().execute("begin immediate")


@contextlib.contextmanager
def _transaction(
    begin: Callable[[], Any], commit: Callable[[], Any], rollback: Callable[[], Any]
) -> Iterator[None]:
    begin()
    try:
        yield
        commit()
    except BaseException:
        with contextlib.suppress(Exception):  # The connection is lost, and the transaction with it.
            rollback()
        raise
