"""The service of test_transactions.py, with sqlite3 or psycopg 2."""
import os
import sqlite3
import uuid
from contextlib import closing, nullcontext, suppress
from dataclasses import dataclass, field
from typing import Any

import pawl
import psycopg2.extras
from gates import around_handler, interrupt, reach

DATABASE = os.environ["DATABASE"]
worker = pawl.Worker()
worker.use(around_handler)


@dataclass
class Deposit:
    amount: int
    trace: uuid.UUID = field(default_factory=uuid.uuid4)  # differs in each attempt


def connect() -> Any:
    if DATABASE.startswith("/"):
        return sqlite3.connect(DATABASE, timeout=600)
    return psycopg2.connect(DATABASE, cursor_factory=psycopg2.extras.RealDictCursor)


def book(db: Any, amount: int) -> dict[str, str]:
    entry = str(uuid.uuid4())
    db.cursor().execute(f"insert into entries values ('{entry}', {amount})")
    reach("written")
    if amount < 0:
        raise ValueError("the amount is negative")
    return {"entry": entry}


@worker.step("deposit")
def deposit(step: pawl.Step[Deposit]) -> dict[str, str]:
    return pawl.once(connect, step, lambda db: book(db, step.input.amount))


@worker.step("careless")
def careless(step: pawl.Step[str]) -> None:
    def work(db: Any) -> None:
        book(db, 1)
        if step.input == "ignored failure":
            with suppress(psycopg2.Error):
                book(db, 1001)

    with closing(connect()) as db:
        pawl.once(db if step.input == "open transaction" else connect, step, work)
    if step.input == "two calls":
        pawl.once(connect, step, work)


@worker.step("fallible")
def fallible(step: pawl.Step[str]) -> None:
    def work(db: Any) -> None:
        book(db, 2)
        if step.input == "database":
            book(db, 1001)
        interrupt(step.input)

    with closing(connect()) as db:  # It is lent to the helper, like that of a pool.
        with db:
            book(db, 1)
        with suppress(BaseException):
            pawl.once(lambda: nullcontext(db), step, work)
        with db:
            book(db, 3)


worker.run()
