"""A workflow written as code. The tests of its history and of the console name its lines."""
import threading

import pawl


@pawl.step('refund')
def refund(step):
    return None


@pawl.step('charge', compensate=refund)
def charge(step):
    if step.input < 0:
        raise pawl.StepError('declined', status=402)
    return step.input


approved = pawl.signal('approved')


@pawl.workflow('pay', '1.0.0', uses=[charge, approved])
async def pay(ctx, amount):
    await charge(amount)
    await ctx.all(charge(21), charge(22))
    await approved()
    return 1 // amount


@pawl.workflow('stuck', '1.0.0', uses=[])
async def stuck(ctx, _):
    threading.Event().wait()


@pawl.workflow('race', '1.0.0', uses=[charge])
async def race(ctx, _):
    await ctx.race(charge(1), ctx.sleep(86400))
    await charge(2)


pawl.Worker(workflows=[pay, stuck, race], drain_timeout=0).run()
