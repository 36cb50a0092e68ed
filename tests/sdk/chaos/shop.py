"""A team's test of its shop, with the mistake that the argument names. It exits with 3 if the
bank's books are wrong, and leaves a stuck run to the verdict."""
import itertools
import sys
import time

import pawl

MISTAKE = sys.argv[1]
transfers = {}  # the bank makes one for each key
invoice_numbers = itertools.count(1)


def transfer(amount, key):
    transfers.setdefault(key or object(), amount)


@pawl.step('refund')
def refund(step):
    key = None if MISTAKE == 'repeated-refund' else step.idempotency_key
    transfer(-step.input['input'], key)


@pawl.step('charge', compensate=refund)
def charge(step):
    keys = {'ignored-key': None,
            'key-from-clock': f'{step.workflow_id}-{int(time.time())}',
            'key-from-attempt': f'{step.workflow_id}-{step.attempt}'}
    transfer(step.input, keys.get(MISTAKE, step.idempotency_key))


@pawl.step('invoice')
def invoice(step):
    return step.input


@pawl.function('order', '1.0.0')
async def order(ctx, cart):
    await charge(cart['amount'])
    if cart['isSoldOut']:
        await ctx.compensate()
    else:
        await invoice(next(invoice_numbers) if MISTAKE == 'global' else 1)


with pawl.Worker(workflows=[order], steps=[charge, invoice]), pawl.Client() as client:
    client.execute(order, {'amount': 30, 'isSoldOut': True})
    try:
        client.execute(order, {'amount': 20, 'isSoldOut': False})
    except pawl.PawlError as error:
        if error.code != 'INCIDENT_OPEN':
            raise

sys.exit(0 if list(transfers.values()) == [30, -30, 20] else 3)
