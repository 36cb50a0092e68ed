"""The service of test_transactions.py, with sqlite3 or psycopg 2."""
import os
import sqlite3
import uuid
from contextlib import closing, suppress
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


def connect(autocommit: bool = False) -> Any:
    if DATABASE.startswith("/"):
        return sqlite3.connect(DATABASE, timeout=600, isolation_level=None if autocommit else "")
    db = psycopg2.connect(DATABASE, cursor_factory=psycopg2.extras.RealDictCursor)
    db.autocommit = autocommit
    return db


def book(db: Any, amount: int) -> dict[str, str]:
    entry = str(uuid.uuid4())
    db.cursor().execute(f"insert into entries values ('{entry}', {amount})")
    reach("written")
    if amount < 0:
        raise ValueError("the amount is negative")
    return {"entry": entry}


@worker.step("deposit")
def deposit(step: pawl.Step[Deposit]) -> dict[str, str]:
    with closing(connect()) as db, db:  # commits at the end of the block
        return pawl.once(db, step, lambda: book(db, step.input.amount))


@worker.step("careless")
def careless(step: pawl.Step[Any]) -> None:
    mistake = step.input["mistake"]
    with closing(connect(autocommit=mistake == "no transaction")) as db:
        with suppress(ValueError):
            for amount in step.input["amounts"]:
                pawl.once(db, step, lambda amount=amount: book(db, amount))
        if mistake != "no commit":
            db.commit()


@worker.step("fallible")
def fallible(step: pawl.Step[str]) -> None:
    def work() -> None:
        book(db, 2)
        if step.input == "database":
            book(db, 1001)
        interrupt(step.input)

    with closing(connect()) as db, db:
        book(db, 1)
        with suppress(BaseException):
            pawl.once(db, step, work)
        book(db, 3)


worker.run()
