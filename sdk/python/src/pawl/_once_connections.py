"""Opens the savepoint of `once` through the library that owns the transaction.

An ORM keeps changes in memory, which a savepoint of the driver does not reach, so Django and
SQLAlchemy open their own. Neither is imported unless the caller has passed one of its objects.
"""

import contextlib
import functools
import importlib
import re
import sys
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from pawl._errors import StepError

_NO_TRANSACTION = "needs an open transaction; begin one, and commit it before the handler returns"
_SQLSTATE_NO_TRANSACTION = "25P01"
_PARAMETER = re.compile(r"(?<!:):(\w+)")

# The call that is using each of the drivers' connections, by the connection's identity.
_users: dict[int, object] = {}

Savepoint = Callable[[], contextlib.AbstractContextManager[Any]]


@dataclass(frozen=True)
class Transaction:
    is_sqlite: bool
    query: Callable[[str, Mapping[str, str]], list[tuple[Any, ...]]]
    """Returns the rows of a statement, whose parameters look like `:key`."""
    update: Callable[[str, Mapping[str, str]], int]
    """Returns the number of rows that a statement has written."""
    savepoint: Savepoint
    """Rolls back if anything is raised in the block."""


def misuse(message: str) -> StepError:
    return StepError(f"pawl.once {message}", type="configuration", retryable=False,
                     effect="unknown")


def sqlstate_of(error: BaseException) -> str | None:
    """Django and SQLAlchemy wrap the error of the driver."""
    for each in (error, error.__cause__):
        if code := getattr(each, "sqlstate", None) or getattr(each, "pgcode", None):
            return str(code)
    return None


def transaction_of(connection: Any) -> contextlib.AbstractContextManager[Transaction]:
    is_sqlalchemy = hasattr(connection, "begin_nested")
    if is_sqlalchemy and hasattr(connection, "flush"):
        return _in_sqlalchemy(connection, connection.connection())
    if (is_sqlalchemy or hasattr(connection, "dbapi_connection")) and (
        found := _find_session(connection)
    ):
        return _in_sqlalchemy(*found)
    return _in_sqlalchemy(connection, connection) if is_sqlalchemy else _in_cursor(connection)


def _find_session(connection: Any) -> tuple[Any, Any] | None:
    """Return the session and its connection, given `session.connection()` or its `connection`.

    That session would otherwise flush the failed work later. SQLAlchemy has no public way to it.
    """
    sessions = getattr(sys.modules.get("sqlalchemy.orm.session"), "_sessions", None)
    for reference in sessions.valuerefs() if sessions else ():
        session = reference()
        for each in list(getattr(getattr(session, "_transaction", None), "_connections", ())):
            if connection is each or connection is getattr(each, "_dbapi_connection", None):
                return session, each
    return None


@contextlib.contextmanager
def _in_sqlalchemy(owner: Any, connection: Any) -> Iterator[Transaction]:
    """`owner` is the session of the connection, or else the connection itself."""
    text = importlib.import_module("sqlalchemy").text
    driver = connection.connection.dbapi_connection
    is_sqlite = connection.dialect.name == "sqlite"

    def enter_session() -> None:
        if owner is not connection:
            owner.connection(bind_arguments={"bind": connection})

    def execute(sql: str, values: Mapping[str, str]) -> Any:
        # A failed flush rolls back the savepoint, even if the work catches its error. The session
        # then raises, whereas its connection would store a result without the work's writes.
        enter_session()
        return connection.execute(text(sql), values)

    @contextlib.contextmanager
    def savepoint() -> Iterator[None]:
        with contextlib.ExitStack() as stack:
            with _requiring_transaction():
                stack.enter_context(owner.begin_nested())
                enter_session()  # A session sends its savepoint only on demand.
            yield

    with _exclusive(driver):
        if is_sqlite:
            _begin_in_sqlite(driver)
        yield Transaction(is_sqlite,
                          query=lambda sql, values: [tuple(row) for row in execute(sql, values)],
                          update=lambda sql, values: execute(sql, values).rowcount,
                          savepoint=savepoint)


@contextlib.contextmanager
def _in_cursor(connection: Any) -> Iterator[Transaction]:
    """`connection` belongs to Django or to a driver."""
    mark = "?" if _is_sqlite(connection) else "%s"  # Django has %s for all databases.

    def update(sql: str, values: Mapping[str, str]) -> int:
        cursor.execute(_PARAMETER.sub(mark, sql), [values[n] for n in _PARAMETER.findall(sql)])
        return int(cursor.rowcount)

    def query(sql: str, values: Mapping[str, str]) -> list[tuple[Any, ...]]:
        update(sql, values)
        return [tuple(row.values() if isinstance(row, Mapping) else row)
                for row in cursor.fetchall()]

    with contextlib.closing(connection.cursor()) as cursor, _exclusive(cursor.connection):
        savepoint: Savepoint = functools.partial(_savepoint, cursor)
        if getattr(connection, "in_atomic_block", False):
            # This also drops the work's on_commit hooks, and lets Django continue after an error.
            atomic = importlib.import_module("django.db.transaction").atomic
            savepoint = functools.partial(atomic, using=connection.alias)

        is_sqlite = _is_sqlite(cursor.connection)
        if is_sqlite:
            _begin_in_sqlite(cursor.connection)
        yield Transaction(is_sqlite, query, update, savepoint)


def _is_sqlite(connection: Any) -> bool:
    return hasattr(connection, "in_transaction")


def _begin_in_sqlite(driver: Any) -> None:
    """sqlite3 begins a transaction before a write, but not before a savepoint."""
    if getattr(driver, "in_transaction", None) is None:
        raise misuse("needs the driver sqlite3 for SQLite")
    if driver.in_transaction:
        return
    if driver.isolation_level is None or getattr(driver, "autocommit", None) is True:
        raise misuse(_NO_TRANSACTION)
    driver.cursor().execute("begin immediate")


@contextlib.contextmanager
def _exclusive(driver: Any) -> Iterator[None]:
    """On a shared connection, one step would commit or roll back half of another."""
    call = object()
    if _users.setdefault(id(driver), call) is not call:
        raise misuse("is already using this connection; give each step its own")
    try:
        yield
    finally:
        del _users[id(driver)]


@contextlib.contextmanager
def _requiring_transaction() -> Iterator[None]:
    try:
        yield
    except Exception as error:
        if sqlstate_of(error) == _SQLSTATE_NO_TRANSACTION:
            raise misuse(_NO_TRANSACTION) from error
        raise


@contextlib.contextmanager
def _savepoint(cursor: Any) -> Iterator[None]:
    with _requiring_transaction():
        cursor.execute("savepoint pawl_once")

    try:
        yield
    except BaseException:
        with contextlib.suppress(Exception):  # The whole transaction is lost if this fails.
            cursor.execute("rollback to savepoint pawl_once")
            cursor.execute("release savepoint pawl_once")
        raise
    cursor.execute("release savepoint pawl_once")
