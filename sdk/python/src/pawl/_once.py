"""Commits a step's key and result together with the handler's writes.

An attempt first inserts the key. The database makes an overlapping attempt wait for that row, so
only one of them does the work. The helper owns the transaction, because PostgreSQL answers the
commit of a failed one with a rollback, of which the drivers raise nothing.
tests/sdk/transactions/README.md explains the statements.
"""

import hashlib
import inspect
import json
import os
from collections.abc import Callable, Mapping
from typing import Any, cast

from pawl._errors import StepError
from pawl._function.inline import annotated_result
from pawl._once_connections import Connection, connection_of, misuse, sqlstate_of
from pawl._step import Step
from pawl._values import convert, encode, to_json


_READ = "select digest, attempt, result from pawl_results where step_key = :key"
_SQLITE_CLAIM = """
insert into pawl_results (step_key, digest, attempt) values (:key, :digest, :attempt)
on conflict (step_key) do nothing"""
_SQLITE_STORE = "update pawl_results set result = :result where step_key = :key"
_CLAIM = """
with previous as (
  select current_setting('lock_timeout') as wait,
    current_setting('idle_in_transaction_session_timeout') as idle,
    nullif(:timeout, '')::int * interval '1 ms' as timeout
), bounded as (
  select set_config('lock_timeout', ceil(1000 * extract(epoch from
      least(coalesce(nullif(wait::interval, '0'), '5 s'), timeout * 0.75)))::text, true),
    set_config('idle_in_transaction_session_timeout', ceil(1000 * extract(epoch from
      coalesce(least(nullif(idle::interval, '0'), timeout), '0')))::text, true)
  from previous
)
insert into pawl_results (step_key, digest, attempt)
select :key, :digest, :attempt from bounded
on conflict (step_key) do nothing
returning set_config('lock_timeout', (select wait from previous), true),
  pg_try_advisory_xact_lock_shared(1885435756, hashtext(step_key))"""
_STORE = """
insert into pawl_results (step_key, digest, attempt, result)
values (:key, :digest, :attempt, :result)
on conflict (step_key) do update set result = excluded.result
returning txid_current()::text as id"""
_STATUS = "select txid_status(cast(:id as bigint)) as status"
_BLOCKER = """
select coalesce(min(concat_ws(', ', 'the PostgreSQL session ' || pid, host(client_addr),
  nullif(application_name, ''), state)), 'another transaction') as blocker
from pg_locks join pg_stat_activity using (pid)
where locktype = 'advisory' and datname = current_database()
  and classid = 1885435756 and objid = hashtext(:key)::oid"""
_SQLSTATE_NO_TRANSACTION = "25P01"
_SQLSTATE_LOCK_TIMEOUT = "55P03"
_TIMEOUT_MS_MAX = 2**31 - 1  # of PostgreSQL


def once[Result](
    database: Any, step: Step[Any], work: Callable[[Any], Result], *, returns: Any = Any
) -> Result:
    """Commit `work` unless an attempt of this step has done so, and return the stored result.

    `database` is Django's connection, or a function that opens a session or a connection of
    SQLAlchemy, psycopg or sqlite3, or returns a context manager for one. `work` gets that object,
    and must write through it. The helper commits, with a row of the table `pawl_results`, and
    closes what it has opened. Calls to other services are not covered.

    The result passes through JSON in every attempt. It is converted to `returns`, or else to the
    return annotation of `work`. Raises StepError if the key was used with other arguments, or
    another attempt holds it for too long.
    """
    if inspect.iscoroutinefunction(work):
        raise misuse("cannot await; use a `def` handler and a synchronous connection")
    target = annotated_result(work) if returns is Any else returns
    claim = {"key": step.idempotency_key, "digest": _digest(step),
             "attempt": f"{step.attempt} {step.fence}", "timeout": _timeout(step)}

    def result_of(text: str) -> Result:
        return cast(Result, convert(json.loads(text), target, "result"))

    with connection_of(database) as connection:
        try:
            with connection.transaction():
                if not _claim(connection, claim):
                    return result_of(_stored_result(connection.query(_READ, claim)[0], claim))

                value = work(connection.handle)
                step._cancellation.check_result()  # A retry would return the partial result.
                text = encode(to_json(value, target)).decode()
                result = result_of(text)
                _inject_rollback(step)
                transaction_id = _store(connection, claim | {"result": text})
        except _KeyLockedError as error:
            raise _locked(connection, claim) from error.__cause__

        if transaction_id is not None:
            _check_commit(connection, transaction_id)
        return result


class _KeyLockedError(Exception):
    """Leaves the transaction, because PostgreSQL answers no query until it is rolled back."""


def _claim(connection: Connection, claim: Mapping[str, str]) -> bool:
    """Return False if an attempt has committed the key."""
    try:
        connection.update("savepoint pawl_once", {})
        if connection.is_sqlite:
            return connection.update(_SQLITE_CLAIM, claim) == 1
        return len(connection.query(_CLAIM, claim)) == 1
    except Exception as error:
        if sqlstate_of(error) == _SQLSTATE_NO_TRANSACTION:
            raise misuse("needs an engine without AUTOCOMMIT") from error
        if sqlstate_of(error) == _SQLSTATE_LOCK_TIMEOUT:
            raise _KeyLockedError from error
        raise


def _store(connection: Connection, row: Mapping[str, str]) -> str | None:
    """Return the ID of a transaction of PostgreSQL."""
    connection.update("release savepoint pawl_once", {})  # fails if the work has ended it
    if connection.is_sqlite:
        connection.update(_SQLITE_STORE, row)
        return None
    return str(connection.query(_STORE, row)[0][0])


def _check_commit(connection: Connection, transaction_id: str) -> None:
    """A hook of the library can still run a statement before the commit, and ignore its error."""
    with connection.transaction():
        (status,), = connection.query(_STATUS, {"id": transaction_id})
    if status == "aborted":
        raise StepError("the database has rolled back the work of pawl.once, because a statement "
                        "failed and its error was ignored", title="Rolled back", effect="unknown")


def _timeout(step: Step[Any]) -> str:
    timeout_ms = step._pawl_timeout_ms
    return "" if timeout_ms is None or timeout_ms > _TIMEOUT_MS_MAX else str(max(timeout_ms, 1))


def _locked(connection: Connection, claim: Mapping[str, str]) -> StepError:
    with connection.transaction():
        (blocker,), = connection.query(_BLOCKER, claim)
    return StepError(
        f"the idempotency key {claim['key']} is locked by {blocker}; this call wrote nothing; if "
        "that worker is frozen, end its session with pg_terminate_backend",
        title="Key locked", status=503, effect="unknown",
    )


def _inject_rollback(step: Step[Any]) -> None:
    """The fault `rollback` of `pawl dev --chaos`; see programs/cli/chaos/rollbacks.h."""
    directory = os.environ.get("PAWL_CHAOS_ROLLBACKS")
    if not directory or not step._pawl_is_repeatable:
        return

    try:
        with open(f"{directory}/{step.run}/{step._number}", "x", encoding="ascii") as marker:
            marker.write(step.fence)
    except OSError:
        return
    raise StepError("a chaos test has rolled back the work on purpose", status=503,
                    effect="unknown")


def _digest(step: Step[Any]) -> str:
    """Stored rows depend on this formula."""
    # A converted input can have generated defaults, or fields of a later release.
    arguments = step._pawl_arguments[0] if step._pawl_arguments else step.input
    text = json.dumps([step.type, to_json(arguments, object)], sort_keys=True, ensure_ascii=False,
                      separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()


def _stored_result(row: tuple[Any, ...], claim: Mapping[str, str]) -> str:
    key = claim["key"]
    digest, attempt, result = row
    if digest != claim["digest"]:
        problem = "an earlier attempt committed with other values"
    elif attempt == claim["attempt"]:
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
