"""A workflow function that interprets its input. program.mjs is the same in TypeScript.

Usage: program.py definition | memory PROGRAMS | replay HISTORIES | saga CHARGES
                  | worker LEDGER CACHE_SIZE
"""
import contextlib
import json
import os
import sys

import pawl
import pawl.testing


def effect(arguments):
    if 'effect' in arguments:
        raise pawl.StepError('stated', status=402, effect=arguments['effect'])
    if arguments.get('fails') or not os.path.exists(arguments.get('failsUntil', '/')):
        raise pawl.StepError('declined', type='validation', status=arguments.get('status', 402))
    return {'id': arguments.get('id')}


def serve(step):
    line = {'type': step.type, 'key': step.idempotency_key, 'input': step.input}
    with open(sys.argv[2], 'ab', buffering=0) as ledger:
        ledger.write(json.dumps(line).encode() + b'\n')
    while not os.path.exists(step.input.get('holdsUntil', '/')):
        step.sleep(0.05)
    return effect(step.input)


release = pawl.step('release', retries=20)(serve)
STEPS = {use.name: use for use in (
    pawl.step('book', compensate=release)(serve),
    pawl.step('note')(serve),
    pawl.step('twice', retries=1)(serve),
    pawl.step('once', at_most_once=True)(serve),
    pawl.step('remote'),
    pawl.step('unserved', timeout=0.01),
    pawl.step('http', name='get', arguments={
        'method': 'get', 'endpoint': '${ .url }', 'headers': {'X-Key': '${ $secrets.key }'}}),
)}
go = pawl.signal('go')
review = pawl.human('review', form={'type': 'object'})
audit = pawl.human('audit', except_starter=True)
nested = pawl.child('program', name='nested', version='1.0.0')
successor = pawl.child('program', name='successor', wait=False)


def create(ctx, done, name, argument=None):
    match name:
        case 'all' | 'race':
            return getattr(ctx, name)(*(create(ctx, done, *part) for part in argument))
        case 'compensate' | 'commit':
            return getattr(ctx, name)()
        case 'sleep':
            return ctx.sleep(argument / 1000)
        case 'go':
            return go(timeout=argument and argument / 1000)
        case 'review' | 'audit':
            task = review if name == 'review' else audit
            return task('Check', groups=['staff'], timeout=argument and argument / 1000)
        case 'nested' | 'successor':
            return (nested if name == 'nested' else successor)(argument)
    return STEPS[name](argument | {'after': done[-1:]})


async def perform(ctx, done, name, argument=None):
    match name:
        case 'try':
            try:
                return await perform(ctx, done, *argument)
            except pawl.StepFailed as error:
                return [error.step, error.type, error.status]
        case 'finally':
            try:
                return await perform(ctx, done, *argument[0])
            finally:
                await perform(ctx, done, *argument[1])
        case 'forget':
            return bool(perform(ctx, done, *argument))
        case 'fail':
            raise pawl.StepError('gave up', type='https://example.com/no', status=409)
        case 'exists':
            return os.path.exists(argument)
        case 'needs':
            return bool(os.stat(argument))
        case 'values':
            return [ctx.workflow_id, ctx.version, ctx.random(), int(ctx.now.timestamp())]
    result = await create(ctx, done, name, argument)
    if name == 'note':
        result['id'] += '!'  # A change to a result must not reach the journal.
    return result.value if isinstance(result, pawl.Decision) else result


async def interpret(ctx, instructions):
    done = []
    while instructions:
        done.append(await perform(ctx, done, *instructions.pop(0)))
    return done


USES = [*STEPS.values(), go, review, audit, nested, successor]
program = pawl.workflow('program', '1.0.0', uses=USES, secrets=['key'])(interpret)
newer = pawl.workflow('program', '1.1.0', uses=[*USES, pawl.step('added')], also=['1.0.0'],
                      secrets=['key'])(interpret)


charge = pawl.step('charge', compensate=release, compensate_unknown=True, retries=0)(serve)


@pawl.workflow('saga', '1.0.0', uses=[charge])
async def saga(ctx, charges):
    for arguments in charges:
        with contextlib.suppress(pawl.StepFailed):
            await charge(arguments)
    await ctx.compensate()


def in_memory(instructions):
    uses = [use for use in USES if use is not nested]
    outer = pawl.workflow('outer', '1.0.0', uses=[
        *uses, pawl.child(program, name='nested', version='1.0.0')])(interpret)
    mocks = {'book': effect, 'note': effect, go: lambda wait: None if wait else 'now'}
    run = pawl.testing.run(outer, instructions, mocks)
    return {'output': run.output, 'calls': run.calls}


if sys.argv[1] == 'worker':
    pawl.Worker(workflows=[newer, saga], cache_size=int(sys.argv[3]), drain_timeout=0).run()
elif sys.argv[1] == 'saga':
    print(json.dumps(pawl.testing.run(saga, json.loads(sys.argv[2]), {charge: effect}).calls))
elif sys.argv[1] == 'definition':
    print(program.definition())
else:
    with open(sys.argv[2]) as file:
        print(json.dumps([in_memory(item) if sys.argv[1] == 'memory' else
                          pawl.testing.replay(program, item) for item in json.load(file)]))
