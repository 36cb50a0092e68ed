"""A team's worker and its test, as `warehouse.py serve|test MISTAKE` in an empty directory.

The test exits with 3 if the bank's books are wrong, and with 4 if the order stops at an incident.
"""

import sys
import time
import uuid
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


@pawl.step('ship')
def ship(step: pawl.Step[Any]) -> None:
    if MISTAKE == 'memory' and step.workflow_id not in reservations:
        raise pawl.StepError('nothing is reserved', type='validation', retryable=False)


@pawl.function('order', '1.0.0')
async def order(ctx: pawl.Context, items: list[str]) -> None:
    await reserve(items)
    await charge(20)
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
    return 0 if len(list(Path().glob('payment-*'))) == 1 else 3


if ROLE == 'serve':
    pawl.Worker(workflows=[order], steps=[reserve, charge, ship]).run()
else:
    sys.exit(check())
