"""The application of scripts/bench code --only typed: a worker and its client.

It has one function for each way to type an order, which passes the order through three steps.
"""

import typed_orders

import pawl


def declare(name, kind):
    @pawl.step(f'bench.{name}')
    def advance(step: pawl.Step[kind]) -> kind:
        return typed_orders.advance(step.input)

    @pawl.function(name, '1.0.0')
    async def function(ctx, order: kind) -> int:
        return typed_orders.stage_of(await advance(await advance(await advance(order))))

    return function, advance


declared = {name: declare(name, kind) for name, kind in typed_orders.KINDS.items()}
workflows, steps = zip(*declared.values(), strict=True)
with pawl.Worker(workflows=workflows, steps=steps), pawl.Client() as client:
    typed_orders.serve(lambda kind, order: client.execute(declared[kind][0], order))
