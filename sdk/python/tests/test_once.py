"""What only Python's `once` has. tests/sdk/transactions covers the rules of all SDKs."""
import contextlib
import sqlite3
from decimal import Decimal

import pytest

import pawl
from pawl.testing import make_step


@pytest.fixture
def db():
    with contextlib.closing(sqlite3.connect(":memory:")) as db:
        db.execute("create table pawl_results (step_key primary key, digest, attempt, result)")
        yield db


def test_all_attempts_get_the_declared_type(db):
    def price() -> Decimal:
        return Decimal("1.50")

    def nothing() -> None: ...

    first, second = (make_step(None, idempotency_key="key", attempt=n) for n in (1, 2))
    assert pawl.once(db, first, price) == Decimal("1.50")
    assert pawl.once(db, second, pytest.fail, returns=Decimal) == Decimal("1.50")
    assert pawl.once(db, make_step(None), lambda: price()) == "1.50"
    assert pawl.once(db, make_step(None), nothing) is None


def test_work_that_cannot_be_stored_leaves_no_key(db):
    async def later(): ...

    for work, message in ((later, "cannot await"), (object, "cannot be serialised"),
                          (lambda: pawl.once(db, make_step(None), int), "already using")):
        with pytest.raises((pawl.StepError, ValueError), match=message):
            pawl.once(db, make_step(None), work)
        assert db.execute("select * from pawl_results").fetchall() == []


def test_work_that_has_seen_its_cancellation_is_rolled_back(db):
    stopped = make_step(None, idempotency_key="key", cancelled=True)
    with pytest.raises(pawl.StepError, match="has seen its cancellation"):
        pawl.once(db, stopped, lambda: 20 if stopped.cancelled else 100)

    unaware = make_step(None, idempotency_key="key", attempt=2, cancelled=True)
    assert pawl.once(db, unaware, lambda: 100) == 100
    assert pawl.once(db, make_step(None, idempotency_key="key", attempt=3), lambda: 0) == 100
