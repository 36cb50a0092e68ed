"""The worker of the growth cases of scripts/bench shapes. Each function returns its item count.

Usage: growth_worker.py WORKER_OPTIONS_AS_JSON
"""

import asyncio
import json
import random
import sys
import time
from typing import Any

import pawl

PAGE_STEPS = 50

client = pawl.Client()
paid = pawl.event('bench.paid', int)


@pawl.step('bench.one')
def one(step: pawl.Step[Any]) -> int:
    return 1


@pawl.step('bench.publish')
def publish(step: pawl.Step[Any]) -> int:
    for subject in step.input:
        client.publish('bench.paid', 1, subject=subject)
    return 0


def send(step: pawl.Step[Any]) -> int:
    time.sleep(random.uniform(0.005, 0.035))
    return 1


@pawl.function('function-children', '1.0.0')
async def children(ctx: pawl.Context, count: int) -> int:
    return sum(await asyncio.gather(*map(pawl.child('definition-child'), range(count))))


@pawl.function('event-waits', '1.0.0')
async def event_waits(ctx: pawl.Context, count: int) -> int:
    subjects = [str(ctx.uuid()) for _ in range(count)]
    waits = [paid({'subject': subject}) for subject in subjects]
    return sum(await asyncio.gather(*waits, publish(subjects)))


@pawl.function('inline-steps', '1.0.0')
async def inline_steps(ctx: pawl.Context, count: int) -> int:
    sent = 0
    while sent < count:
        page = range(sent, min(sent + PAGE_STEPS, count))
        sent += sum(await asyncio.gather(*(ctx.step('send', send, input=k) for k in page)))
    return sent


if __name__ == '__main__':
    options: dict[str, Any] = json.loads(sys.argv[1])
    workflows = [children, event_waits, inline_steps]
    pawl.Worker(workflows=workflows, steps=[one, publish], **options).run()
