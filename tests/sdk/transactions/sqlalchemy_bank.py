"""The service of test_transactions.py, with SQLAlchemy's ORM and psycopg 3 or sqlite3."""
import os
import uuid
from contextlib import suppress

import pawl
from gates import around_handler, interrupt, reach
from sqlalchemy import Connection, create_engine, event, text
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
    return pawl.once(sessions, step, lambda session: book(session, step.input["amount"]))


@worker.step("withdraw")
def withdraw(step: pawl.Step) -> None:
    def work(session: Session) -> None:
        try:
            debit(session, step)
        except DBAPIError as error:
            raise pawl.StepError(str(error), effect="none", temporary=True) from error

    pawl.once(sessions, step, work)


def debit(session: Session, step: pawl.Step) -> None:
    if step.attempt == 1:
        session.execute(text("select * from missing"))  # stands for a deadlock
    raise pawl.StepError("low balance", status=402, effect="none", retryable=False)


@worker.step("withdraw.plain")
def withdraw_plain(step: pawl.Step) -> None:
    pawl.once(sessions, step, lambda session: debit(session, step))


def fail_silently(session: Session) -> None:
    with suppress(DBAPIError):
        session.execute(text("select 1 / 0"))


@worker.step("careless")
def careless(step: pawl.Step[str]) -> None:
    def work(session: Session) -> None:
        book(session, 1)
        session.flush()
        if step.input == "ignored failure":
            fail_silently(session)
        if step.input == "late failure":
            event.listen(session, "before_commit", fail_silently, once=True)

    with sessions.begin() as session:
        pawl.once(session if step.input == "open transaction" else sessions, step, work)
    if step.input == "two calls":
        pawl.once(sessions, step, work)


@worker.step("fallible")
def fallible(step: pawl.Step[str]) -> None:
    def work(session: Session) -> None:
        add(session, 2)
        if step.input == "flushed":
            session.flush()
        if step.input == "database":
            add(session, 1001)  # fails only when the commit flushes it
            return
        if step.input == "ignored":
            add(session, 1001)
            with suppress(DBAPIError):  # The session has rolled back all of the work.
                session.flush()
            return
        interrupt(step.input)

    def core_work(connection: Connection) -> None:
        connection.execute(text("insert into entries values ('core', 2)"))
        interrupt("keyboard")

    with sessions.begin() as session:
        add(session, 1)
    try:
        if step.input == "core":
            pawl.once(engine.connect, step, core_work)
        else:
            pawl.once(sessions, step, work)
    except BaseException:  # noqa: BLE001
        with sessions.begin() as session:
            add(session, 3)


worker.run()
