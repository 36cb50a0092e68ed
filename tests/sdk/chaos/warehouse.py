"""A team's worker and its test, as `warehouse.py serve|test MISTAKE` in an empty directory.

The test exits with 3 if the bank's books are wrong, and with 4 if the order stops at an incident.
"""

import sqlite3
import sys
import time
import uuid
from contextlib import closing
from pathlib import Path
from typing import Any

import pawl

ROLE, MISTAKE = sys.argv[1:]
reservations: set[str] = set()


@pawl.step('reserve')
def reserve(step: pawl.Step[Any]) -> None:
    reservations.add(step.workflow_id)


@pawl.step('charge')
def charge(step: pawl.Step[Any]) -> None:
    handled = Path(f'handled-{step.workflow_id}')
    if handled.exists():
        return

    key = uuid.uuid4() if MISTAKE == 'check-then-act' else step.workflow_id
    Path(f'payment-{key}').touch()
    time.sleep(0.3)  # the bank answers
    handled.touch()


@pawl.step('invoice')
def invoice(step: pawl.Step[Any]) -> None:
    def work(db: sqlite3.Connection) -> None:
        if MISTAKE == 'beside-once':
            Path(f'payment-{uuid.uuid4()}').touch()
        else:
            db.execute('insert into invoices values (1)')

    with closing(sqlite3.connect('books.db', timeout=60)) as db, db:
        db.execute('create table if not exists invoices (amount)')
        db.execute('create table if not exists pawl_results (step_key primary key, digest, '
                   'attempt, result)')
    pawl.once(lambda: sqlite3.connect('books.db', timeout=60), step, work)


@pawl.step('ship')
def ship(step: pawl.Step[Any]) -> None:
    if MISTAKE == 'memory' and step.workflow_id not in reservations:
        raise pawl.StepError('nothing is reserved', type='validation', retryable=False)


@pawl.function('order', '1.0.0')
async def order(ctx: pawl.Context, items: list[str]) -> None:
    await reserve(items)
    if MISTAKE != 'beside-once':
        await charge(20)
    if MISTAKE in ('beside-once', 'none'):
        await invoice(20)
    for item in set(items) if MISTAKE == 'set' else sorted(items):
        await ctx.step('pack', lambda step: step.input, input=item)
    await ship(items)


def check() -> int:
    items = ['book', 'lamp', 'desk'] if MISTAKE in ('set', 'none') else []
    with pawl.Client() as client:
        try:
            client.execute(order, items)
        except pawl.PawlError as error:
            if error.code != 'INCIDENT_OPEN':
                raise
            return 4

    if MISTAKE == 'none':
        with closing(sqlite3.connect('books.db')) as db:
            assert db.execute('select * from invoices').fetchall() == [(1,)]
    return 0 if len(list(Path().glob('payment-*'))) == 1 else 3


if ROLE == 'serve':
    pawl.Worker(workflows=[order], steps=[reserve, charge, invoice, ship]).run()
else:
    sys.exit(check())
