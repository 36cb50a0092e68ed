"""The service of test_transactions.py, with SQLAlchemy's ORM and psycopg 3 or sqlite3."""
import os
import uuid
from contextlib import suppress
from typing import Any

import pawl
from gates import around_handler, interrupt, reach
from sqlalchemy import create_engine, text
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column, sessionmaker

DATABASE = os.environ["DATABASE"]
if DATABASE.startswith("/"):
    engine = create_engine(f"sqlite:///{DATABASE}", connect_args={"timeout": 600})
else:
    engine = create_engine(DATABASE.replace(":", "+psycopg:", 1))
sessions = sessionmaker(engine)

worker = pawl.Worker()
worker.use(around_handler)


class Base(DeclarativeBase):
    pass


class Entry(Base):
    __tablename__ = "entries"
    entry: Mapped[str] = mapped_column(primary_key=True)
    amount: Mapped[int]


def add(session: Session, amount: int) -> Entry:
    session.add(row := Entry(entry=str(uuid.uuid4()), amount=amount))
    return row


def book(session: Session, amount: int) -> dict[str, str]:
    row = add(session, amount)
    reach("written")
    if amount < 0:
        raise ValueError("the amount is negative")
    return {"entry": row.entry}


@worker.step("deposit")
def deposit(step: pawl.Step) -> dict[str, str]:
    with sessions.begin() as session:
        return pawl.once(session, step, lambda: book(session, step.input["amount"]))


@worker.step("withdraw")
def withdraw(step: pawl.Step) -> None:
    with sessions.begin() as session:
        try:
            pawl.once(session, step, lambda: debit(session, step))
        except DBAPIError as error:
            raise pawl.StepError(str(error), effect="none", temporary=True) from error


def debit(session: Session, step: pawl.Step) -> None:
    if step.attempt == 1:
        session.execute(text("select * from missing"))  # stands for a deadlock
    raise pawl.StepError("low balance", status=402, effect="none", retryable=False)


@worker.step("withdraw.plain")
def withdraw_plain(step: pawl.Step) -> None:
    with sessions.begin() as session:
        pawl.once(session, step, lambda: debit(session, step))


@worker.step("careless")
def careless(step: pawl.Step[Any]) -> None:
    mistake = step.input["mistake"]
    options = {"isolation_level": "AUTOCOMMIT"} if mistake == "no transaction" else {}
    with Session(engine.execution_options(**options)) as session:
        with suppress(ValueError):
            for amount in step.input["amounts"]:
                pawl.once(session, step, lambda amount=amount: book(session, amount))
        if mistake != "no commit":
            session.commit()


@worker.step("fallible")
def fallible(step: pawl.Step[str]) -> None:
    def work() -> None:
        own.amount = 20
        add(session, 2)
        if step.input == "flushed":
            session.flush()
        if step.input == "database":
            add(session, 1001)  # fails only when the savepoint flushes it
            return
        if step.input == "ignored":
            add(session, 1001)
            with suppress(DBAPIError):  # The session has rolled back all of the work.
                session.flush()
            return
        interrupt(step.input)

    if step.input == "core":
        fallible_without_session(step)
        return

    with sessions.begin() as session:
        own = add(session, 0)
        connection = session.connection()
        passed = {"connection": connection, "driver": connection.connection}
        with suppress(BaseException):
            pawl.once(passed.get(step.input, session), step, work)
            add(session, 4)  # shows that the helper has reported success
        own.amount += 1
        add(session, 3)


def fallible_without_session(step: pawl.Step[str]) -> None:
    def insert(amount: int) -> None:
        connection.execute(text("insert into entries values ('core', :n)"), {"n": amount})

    def work() -> None:
        insert(2)
        interrupt("keyboard")

    with engine.begin() as connection:
        insert(1)
        with suppress(KeyboardInterrupt):
            pawl.once(connection, step, work)
        insert(3)


worker.run()
