"""A worker whose function is a random concurrent program. Arguments: ledger, cache size.

The input is the program's seed. Each effect has a name, and a digest of all that the function has
seen before, so a replay in any other order differs from the history.
"""
import asyncio
import contextlib
import itertools
import json
import os
import random
import sys
import time
import zlib

import pawl

LEDGER = sys.argv[1]
poke, finish = pawl.update('poke', int, int), pawl.signal('finish')


def record(step, kind, name):
    line = {'key': step.idempotency_key, 'workflow': step.workflow_id, 'kind': kind, 'name': name}
    with open(LEDGER, 'a') as ledger:
        ledger.write(json.dumps(line) + '\n')
    while kind == 'gate' and not os.path.exists(f'{LEDGER}.{step.workflow_id.split("-")[0]}'):
        time.sleep(0.02)
    return name


@pawl.step('release')
def release(step):
    record(step, 'release', step.input['input']['name'])


@pawl.step('book', compensate=release, compensate_unknown=True)
def book(step):
    return record(step, 'book', step.input['name'])


@pawl.step('decline')
async def decline(step):
    raise pawl.StepError('declined', status=402)


@pawl.function('concurrent', '1.0.0')
async def concurrent(ctx, seed):
    choose, numbers, seen = random.Random(seed), itertools.count(), []
    slots, lock = asyncio.Semaphore(2), asyncio.Lock()
    kept, noted, running, is_over = [], [], [], False

    def arguments():
        return {'name': next(numbers), 'seen': zlib.crc32(repr(seen).encode())}

    async def note(kind='note'):
        given = arguments()
        name = await ctx.step(f'{kind} {given["seen"]}', lambda s: record(s, kind, given['name']))
        assert name == given['name']
        noted.append(name)

    async def node(depth):
        kind = choose.randrange(4, 9) if depth else choose.randrange(4)
        children = [lambda: node(depth - 1)] * choose.randrange(2, 4)
        with contextlib.suppress(pawl.StepFailed, TimeoutError):
            running.append(kind)
            try:
                await (group(kind, children) if depth else leaf(kind))
            finally:
                running.remove(kind)
                seen.append(kind)

    async def leaf(kind):
        if kind == 0:
            async with slots:
                if not is_over:
                    kept.append(await book(arguments()))
        elif kind == 1:
            async with lock:
                await note()
        elif kind == 2:
            await decline(arguments())
        else:
            await asyncio.sleep(choose.random() / 20)

    async def group(kind, children):
        if kind == 4:
            await asyncio.gather(*(child() for child in children))
        elif kind == 5:
            async with asyncio.TaskGroup() as tasks:
                for child in children:
                    tasks.create_task(child())
        elif kind == 6:
            tasks = [asyncio.create_task(child()) for child in children]
            _, losers = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
            for loser in losers:
                loser.cancel()
        elif kind == 7:
            async with asyncio.timeout(choose.random() / 5):
                await children[0]()
        else:
            try:
                await children[0]()
            finally:
                await note()

    async def answer(number):
        await note()
        seen.append(number)
        return number + 1

    ctx.on(poke, answer)
    await asyncio.gather(node(2), note('gate'), node(2))
    await asyncio.gather(node(2), finish())
    is_over = True  # The tasks of a cancelled asyncio.wait are still running.
    await ctx.until(lambda: not running)
    if seed % 2:
        await ctx.compensate()
    return {'kept': [] if seed % 2 else kept, 'noted': noted}


if __name__ == '__main__':
    pawl.Worker(workflows=[concurrent], steps=[book, decline], cache_size=int(sys.argv[2]),
                concurrency=64).run()
