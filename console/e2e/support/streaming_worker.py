"""A function whose inline step streams, and finishes when the worker's input ends."""
import sys

import pawl


def write(step: pawl.Step[None]) -> None:
    for chunk in ('Dear <b>', 'reader', {'page': 1}):
        step.stream(chunk)
    step.stream(sys.stdin.readline())
    sys.stdin.read()


@pawl.function('letter', '1.0.0')
async def letter(ctx: pawl.Context, _: None) -> None:
    await ctx.step('write', write)


pawl.Worker(workflows=[letter]).run()
