"""The Python worker of scripts/bench code. Prints a line when SLEEPERS runs have started.

Usage: code_worker.py SLEEPERS
"""

import asyncio
import itertools
import logging
import sys

import pawl

sleepers = itertools.count(1)


def advance(step):
    step.input['data']['stage'] += 1
    return step.input


a, b, c = (pawl.step(f'bench.{name}')(advance) for name in 'abc')


@pawl.step('bench.decline')
def decline(step):
    raise pawl.StepError('declined', status=402)


@pawl.function('steps', '2.0.0')
async def steps(ctx, document):
    result = await c(await b(await a(document)))
    assert result['data']['stage'] == 3
    return result


@pawl.function('long', '1.0.0')
async def long(ctx, document):
    for _ in range(document['count']):
        document = await a(document)
    return document['data']['stage']


@pawl.function('failing', '1.0.0')
async def failing(ctx, document):
    results = await asyncio.gather(*map(decline, range(document['count'])), return_exceptions=True)
    assert all(isinstance(result, pawl.StepFailed) for result in results)


@pawl.function('sleeper', '1.0.0')
async def sleeper(ctx, document):
    if next(sleepers) == int(sys.argv[1]):
        print(flush=True)
    await ctx.sleep(86400)
    return document


logging.disable(logging.WARNING)  # each declined step would print its traceback
workflows = [steps, long, failing, sleeper]
pawl.Worker(workflows=workflows, steps=[a, b, c, decline], concurrency=256).run()
