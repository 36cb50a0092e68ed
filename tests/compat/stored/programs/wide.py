"""A function that waits for so many children, signals and timers that they are stored in pages."""

import asyncio
from datetime import timedelta

import pawl

COUNT = 30
go = pawl.signal('go')


@pawl.function('leaf', '1.0.0')
async def leaf(_, number):
    return [number, await go()]


child = pawl.child(leaf)
signals = [pawl.signal(f'go-{number}') for number in range(COUNT)]


@pawl.function('wide', '1.0.0')
async def wide(_, __):
    children = [child(number) for number in range(COUNT)]
    listens = [signal(timeout=timedelta(days=36500)) for signal in signals]
    return await asyncio.gather(*children, *listens)


pawl.Worker(workflows=[wide, leaf]).run()
