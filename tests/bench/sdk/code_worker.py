"""The Python worker of scripts/bench code. Prints a line when SLEEPERS runs have started.

Usage: code_worker.py SLEEPERS
"""

import itertools
import sys

import pawl

sleepers = itertools.count(1)


def advance(step):
    step.input['data']['stage'] += 1
    return step.input


a, b, c = (pawl.step(f'bench.{name}')(advance) for name in 'abc')


@pawl.workflow('steps', '2.0.0', uses=[a, b, c])
async def steps(ctx, document):
    result = await c(await b(await a(document)))
    assert result['data']['stage'] == 3
    return result


@pawl.workflow('long', '1.0.0', uses=[a])
async def long(ctx, document):
    for _ in range(document['count']):
        document = await a(document)
    return document['data']['stage']


@pawl.workflow('sleeper', '1.0.0')
async def sleeper(ctx, document):
    if next(sleepers) == int(sys.argv[1]):
        print(flush=True)
    await ctx.sleep(86400)
    return document


pawl.Worker(workflows=[steps, long, sleeper], concurrency=256).run()
