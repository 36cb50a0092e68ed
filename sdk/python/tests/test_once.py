"""What only Python's `once` has. tests/sdk/transactions covers the rules of all SDKs."""
import contextlib
import sqlite3
from decimal import Decimal

import pytest

import pawl
from pawl.testing import make_step


@pytest.fixture(params=[{}, {"isolation_level": None}, {"autocommit": True}, {"autocommit": False}])
def connect(tmp_path, request):
    with contextlib.closing(sqlite3.connect(tmp_path / "db")) as db:
        db.execute("create table pawl_results (step_key primary key, digest, attempt, result)")
    return lambda: sqlite3.connect(tmp_path / "db", **request.param)


def test_all_attempts_get_the_declared_type(connect):
    def price(_db) -> Decimal:
        return Decimal("1.50")

    def nothing(_db) -> None: ...

    first, second = (make_step(None, idempotency_key="key", attempt=n) for n in (1, 2))
    assert pawl.once(connect, first, price) == Decimal("1.50")
    assert pawl.once(connect, second, pytest.fail, returns=Decimal) == Decimal("1.50")
    assert pawl.once(connect, make_step(None), lambda db: price(db)) == "1.50"
    assert pawl.once(connect, make_step(None), nothing) is None


def test_work_that_cannot_be_stored_leaves_no_key(connect):
    async def later(_db): ...

    with contextlib.closing(connect()) as db:
        for database, work, message in (
                (connect, later, "cannot await"),
                (connect, lambda _: object(), "cannot be serialised"),
                (connect, lambda own: own.execute("rollback").rowcount, "no such savepoint"),
                (db, pytest.fail, "pass a function that opens")):
            with pytest.raises((pawl.StepError, ValueError, sqlite3.Error), match=message):
                pawl.once(database, make_step(None), work)
        assert db.execute("select * from pawl_results").fetchall() == []


def test_a_borrowed_connection_is_committed_and_stays_open(connect):
    with contextlib.closing(connect()) as db:
        assert pawl.once(lambda: contextlib.nullcontext(db), make_step(None), lambda _: 1) == 1
        db.rollback()
        assert db.execute("select result from pawl_results").fetchall() == [("1",)]


def test_work_that_has_seen_its_cancellation_is_rolled_back(connect):
    stopped = make_step(None, idempotency_key="key", cancelled=True)
    with pytest.raises(pawl.StepError, match="has seen its cancellation"):
        pawl.once(connect, stopped, lambda _: 20 if stopped.cancelled else 100)

    unaware = make_step(None, idempotency_key="key", attempt=2, cancelled=True)
    assert pawl.once(connect, unaware, lambda _: 100) == 100
    assert pawl.once(connect, make_step(None, idempotency_key="key", attempt=3), lambda _: 0) == 100
