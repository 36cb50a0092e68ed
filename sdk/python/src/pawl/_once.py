"""Commits a step's key and result together with the handler's writes.

An attempt first inserts the key. The database makes an overlapping attempt wait for that row, so
only one of them does the work. A savepoint removes the key and the writes together, even if the
caller catches the error and commits.
"""

import contextlib
import hashlib
import inspect
import json
from collections.abc import Callable, Iterator, Mapping
from typing import Any, TypeVar, cast

from pawl._errors import StepError
from pawl._function.inline import annotated_result
from pawl._step import Step
from pawl._values import convert, encode, to_json

Result = TypeVar("Result")

_CLAIM = ("insert into pawl_results (step_key, digest, attempt) values (?, ?, ?) "
          "on conflict (step_key) do nothing")
_READ = "select digest, attempt, result from pawl_results where step_key = ?"
_STORE = "update pawl_results set result = ? where step_key = ?"
_NO_TRANSACTION = "needs an open transaction; begin one, and commit it before the handler returns"
_SQLSTATE_NO_TRANSACTION = "25P01"

# The cursor that is using each connection, by the connection's identity.
_users: dict[int, object] = {}


def once(
    connection: Any, step: Step[Any], work: Callable[[], Result], *, returns: Any = Any
) -> Result:
    """Call `work` unless an attempt of this step has committed, and return the stored result.

    `connection` belongs to Django, psycopg or sqlite3, and `work` must write through it. The caller
    commits its transaction, which includes a row of the table `pawl_results`. Calls to other
    services are not covered.

    The result passes through JSON in every attempt. It is converted to `returns`, or else to the
    return annotation of `work`. Raises StepError if the key was used with other arguments.
    """
    if inspect.iscoroutinefunction(work) or hasattr(connection, "__aenter__"):
        raise _misuse("cannot await; use a `def` handler and a synchronous connection")
    target = annotated_result(work) if returns is Any else returns
    key, digest, attempt = step.idempotency_key, _digest(step), f"{step.attempt} {step.fence}"

    with contextlib.closing(connection.cursor()) as cursor, _exclusive(cursor), _savepoint(cursor):
        mark = "?" if _is_sqlite(connection) else "%s"  # Django has %s for all databases.
        cursor.execute(_CLAIM.replace("?", mark), (key, digest, attempt))
        if cursor.rowcount == 1:
            text = encode(to_json(work(), target)).decode()
            cursor.execute(_STORE.replace("?", mark), (text, key))
        else:
            cursor.execute(_READ.replace("?", mark), (key,))
            text = _stored_result(cursor.fetchall()[0], key, digest, attempt)

        return cast(Result, convert(json.loads(text), target, "result"))


def _digest(step: Step[Any]) -> str:
    """Stored rows depend on this formula."""
    # A converted input can have generated defaults, or fields of a later release.
    arguments = step._pawl_arguments[0] if step._pawl_arguments else step.input
    text = json.dumps([step.type, to_json(arguments, object)], sort_keys=True, ensure_ascii=False,
                      separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()


def _stored_result(row: Any, key: str, digest: str, attempt: str) -> str:
    stored_digest, stored_attempt, result = row.values() if isinstance(row, Mapping) else row
    if stored_digest != digest:
        problem = "an earlier attempt committed with other values"
    elif stored_attempt == attempt:
        problem = "this attempt has already done other work"
    elif result is None:
        problem = "an earlier attempt committed in the middle of its work"
    else:
        return str(result)

    raise StepError(
        f"{problem} under the idempotency key {key}; this call wrote nothing; check the database, "
        "and skip the task if its work is done",
        title="Key already used", retryable=False, effect="unknown",
    )


def _misuse(message: str) -> StepError:
    return StepError(f"pawl.once {message}", type="configuration", retryable=False,
                     effect="unknown")


def _is_sqlite(connection: Any) -> bool:
    return hasattr(connection, "in_transaction")


@contextlib.contextmanager
def _exclusive(cursor: Any) -> Iterator[None]:
    """On a shared connection, one step would commit or roll back half of another."""
    identity = id(cursor.connection)
    if _users.setdefault(identity, cursor) is not cursor:
        raise _misuse("is already using this connection; give each step its own")
    try:
        yield
    finally:
        del _users[identity]


@contextlib.contextmanager
def _savepoint(cursor: Any) -> Iterator[None]:
    connection = cursor.connection
    if _is_sqlite(connection) and not connection.in_transaction:
        if connection.isolation_level is None or getattr(connection, "autocommit", None) is True:
            raise _misuse(_NO_TRANSACTION)
        cursor.execute("begin immediate")  # sqlite3 does this before a write, but not a savepoint.

    try:
        cursor.execute("savepoint pawl_once")
    except Exception as error:
        diagnostics = getattr(error.__cause__ or error, "diag", None)  # Django wraps the error.
        if diagnostics and diagnostics.sqlstate == _SQLSTATE_NO_TRANSACTION:
            raise _misuse(_NO_TRANSACTION) from error
        raise

    try:
        yield
    except BaseException:
        with contextlib.suppress(Exception):  # The whole transaction is lost if this fails.
            cursor.execute("rollback to savepoint pawl_once")
            cursor.execute("release savepoint pawl_once")
        raise
    cursor.execute("release savepoint pawl_once")
