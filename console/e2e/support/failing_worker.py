"""A function that reserves and charges, and then stops in the way that its input names."""
from datetime import timedelta

import pawl


@pawl.step('shop.release')
def release(_: pawl.Step[object]) -> None:
    pass


@pawl.step('shop.reserve', compensate=release)
def reserve(_: pawl.Step[str]) -> str:
    return 'reserved'


@pawl.step('shop.charge', compensate=release)
def charge(step: pawl.Step[str]) -> str:
    if step.input == 'unknown':
        raise pawl.StepError('no answer', effect='unknown', retryable=False)
    if step.input == 'declined':
        raise pawl.StepError('declined', effect='none', retryable=False)
    return 'charged'


@pawl.function('order', '1.0.0')
async def order(ctx: pawl.Context, ending: str) -> None:
    await reserve(ending)
    await charge(ending)
    if ending == 'bug':
        raise KeyError('total')
    if ending == 'failure':
        raise pawl.StepError('out of stock')
    await ctx.sleep(timedelta(days=1))


pawl.Worker(workflows=[order], steps=[reserve, charge]).run()
