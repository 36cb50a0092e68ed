"""Functions that Python 3.11 and later versions run differently, except for `steady`."""

import asyncio
import json
import sys

import pawl

CENTURY = 36500 * 86400
go = pawl.signal('go')
review = pawl.human('review', bool, form={'type': 'boolean'})


def effect(workflow_id, value):
    with open(sys.argv[1], 'a') as ledger:
        ledger.write(json.dumps([workflow_id, value]) + '\n')
    return value


@pawl.step('book')
def book(step):
    return effect(step.workflow_id, step.input)


async def finish(result):
    await go()
    await book('last')
    return result


@pawl.function('steady', '1.0.0')
async def steady(_ctx, _):
    async with asyncio.timeout(CENTURY):
        booked = await asyncio.gather(book('a'), book('b'))
    return await finish(booked)


@pawl.function('order', '1.0.0')
async def order(_ctx, _):
    return await finish(await asyncio.gather(asyncio.wait_for(book('a'), CENTURY), book('b')))


@pawl.function('prices', '1.0.0')
async def prices(_ctx, _):
    return await finish([await book(sum([0.1, 0.2, 0.3]))])


@pawl.function('waiters', '1.0.0')
async def waiters(_ctx, _):
    condition = asyncio.Condition()

    async def wait(name, seconds):
        async with asyncio.timeout(seconds), condition:
            await condition.wait()
        return await book(name)

    async def notify():
        await book('a')
        await go()
        async with condition:
            condition.notify()

    impatient, patient = asyncio.create_task(wait('x', 0.01)), asyncio.create_task(wait('b', None))
    await asyncio.gather(impatient, return_exceptions=True)
    await notify()
    result = ['a', await patient]
    await book('last')
    return result


@pawl.function('closures', '1.0.0')
async def closures(ctx, _):
    """Its two steps look the same in the history."""
    async def charge(item):
        return await ctx.step('charge', lambda step: effect(step.workflow_id, item))

    return await finish(await asyncio.gather(asyncio.wait_for(charge('a'), CENTURY), charge('b')))


@pawl.function('reviews', '1.0.0')
async def reviews(_ctx, _):
    """A replay does not compare the titles of its tasks."""
    first = asyncio.wait_for(review('a', users=['clerk']), CENTURY)
    decisions = asyncio.gather(first, review('b', users=['clerk']))
    await go()
    return [decision.value for decision in await decisions]


pawl.Worker(workflows=[steady, order, prices, waiters, closures, reviews], steps=[book]).run()
