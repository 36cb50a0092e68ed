"""A function that cleans up after a cancel. stay.mjs is the same."""

import json
import sys
from datetime import timedelta

import pawl


def effect(name, value):
    with open(sys.argv[1], 'a') as ledger:
        ledger.write(json.dumps([name, value]) + '\n')
    return value


@pawl.step('release')
def release(step):
    effect('release', step.input['output'])


@pawl.step('book', compensate=release)
def book(step):
    return effect('book', step.input)


notify, go = pawl.step('notify'), pawl.signal('go')


@pawl.function('stay', '1.0.0', clean_up=timedelta(days=36500))
async def stay(_, guest):
    await book(guest)
    try:
        await go()
    finally:
        await notify(guest)


pawl.Worker(workflows=[stay], steps=[book]).run()
