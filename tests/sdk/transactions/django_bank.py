"""The service of test_transactions.py, with Django and psycopg 3."""
import os
import uuid
from contextlib import nullcontext, suppress
from typing import Any
from urllib.parse import unquote, urlsplit

import django
import pawl
from django.conf import settings
from django.db import DatabaseError, connection, models, transaction
from gates import around_handler, interrupt, reach

url = urlsplit(os.environ["DATABASE"])
settings.configure(DATABASES={"default": {
    "ENGINE": "django.db.backends.postgresql", "NAME": url.path[1:], "HOST": url.hostname,
    "PORT": url.port, "USER": url.username, "PASSWORD": unquote(url.password),
    "CONN_MAX_AGE": None,
} if url.scheme else {
    "ENGINE": "django.db.backends.sqlite3", "NAME": url.path, "OPTIONS": {"timeout": 600},
}})
django.setup()

worker = pawl.Worker(concurrency=1)  # Every attempt meets the connection of the previous one.
worker.use(around_handler)


class Entry(models.Model):
    entry = models.TextField(primary_key=True)
    amount = models.IntegerField()

    class Meta:
        app_label, db_table = "bank", "entries"


def book(amount: int) -> dict[str, str]:
    row, _ = Entry.objects.get_or_create(entry=str(uuid.uuid4()), amount=amount)
    reach("written")
    if amount < 0:
        raise ValueError("the amount is negative")
    return {"entry": row.entry}


@worker.step("deposit")
def deposit(step: pawl.Step) -> dict[str, str]:
    return pawl.once(connection, step, lambda _: book(step.input["amount"]))


@worker.step("careless")
def careless(step: pawl.Step[str]) -> None:
    def work(_: Any) -> None:
        book(1)
        if step.input == "ignored failure":
            with suppress(DatabaseError), connection.cursor() as cursor:
                cursor.execute("select 1 / 0")

    with transaction.atomic() if step.input == "open transaction" else nullcontext():
        pawl.once(connection, step, work)
    if step.input == "two calls":
        pawl.once(connection, step, work)


@worker.step("fallible")
def fallible(step: pawl.Step[str]) -> None:
    def work(_: Any) -> None:
        book(2)
        transaction.on_commit(lambda: book(4))
        if step.input == "database":
            Entry.objects.create(entry="large", amount=1001)
        interrupt(step.input)

    book(1)
    with suppress(BaseException):
        pawl.once(connection, step, work)
    book(3)


worker.run()
