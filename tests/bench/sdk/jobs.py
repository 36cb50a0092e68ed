"""The jobs of the parts `large` and `sandbox` of scripts/bench sdk.

Usage: jobs.py worker     serves a step, and a function that repeats it
       jobs.py codec      parses and writes each line of its input 100 times
       jobs.py sandbox    tests a function with as many steps as each line specifies

The last two print an empty line after each line.
"""

import json
import sys
from typing import Any

import pawl
from pawl.testing import Sandbox


@pawl.step('bench.one')
def one(step: pawl.Step[int]) -> int:
    return 1


@pawl.function('count', '1.0.0')
async def count(ctx: Any, steps: int) -> int:
    return sum([await one(i) for i in range(steps)])


@pawl.step('bench.advance')
def advance(step: pawl.Step[Any]) -> Any:
    step.input['data']['stage'] += 1
    return step.input


@pawl.function('function', '1.0.0')
async def repeat(ctx: Any, start: Any) -> Any:
    document = {'data': start['data']}
    for _ in range(start['count']):
        document = await advance(document)
    return document


def codec(line: str) -> None:
    text = line.encode()
    for _ in range(100):
        json.dumps(json.loads(text), separators=(',', ':')).encode()


def sandbox(line: str) -> None:
    with Sandbox(count, mocks={one: lambda _: 1}) as box:
        assert box.start(count, int(line)).result() == int(line)


if sys.argv[1] == 'worker':
    pawl.Worker(workflows=[repeat], steps=[advance]).run()
for each in sys.stdin:
    {'codec': codec, 'sandbox': sandbox}[sys.argv[1]](each)
    print(flush=True)
