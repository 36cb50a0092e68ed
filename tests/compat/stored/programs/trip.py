"""A function that uses each kind of operation before it waits. trip.mjs is the same."""

import asyncio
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
    if step.input == 'full':
        raise pawl.StepError('declined', type='validation', status=402, effect='none')
    return effect('book', step.input)


@pawl.function('double', '1.0.0')
async def double(_, number):
    return 2 * number


doubled, go = pawl.child(double), pawl.signal('go')
review = pawl.human('review', bool, form={'type': 'boolean'})


@pawl.function('trip', '1.0.0')
async def trip(ctx, _):
    seen = [await book('room'), await book('car'), ctx.random(), ctx.now.isoformat()]
    try:
        await book('full')
    except pawl.StepFailed as error:
        seen.append(error.status)
    await ctx.sleep(timedelta(milliseconds=1))
    seen += [await doubled(4), await go()]
    await ctx.step('note', lambda: effect('note', list(seen)))

    signal, decision = await asyncio.gather(go(timeout=timedelta(days=36500)),
                                            review('Travel?', users=['clerk']))
    await ctx.compensate()
    return [seen, signal, decision.value]


pawl.Worker(workflows=[trip, double], steps=[book]).run()
