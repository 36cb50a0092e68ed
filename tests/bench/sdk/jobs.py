"""Does a job of scripts/bench sdk for each line of its input, and then prints an empty line.

Usage: jobs.py codec      parses and writes the line's JSON 100 times
       jobs.py sandbox    tests a function with as many steps as the line specifies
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


def codec(line: str) -> None:
    text = line.encode()
    for _ in range(100):
        json.dumps(json.loads(text), separators=(',', ':')).encode()


def sandbox(line: str) -> None:
    with Sandbox(count, mocks={one: lambda _: 1}) as box:
        assert box.start(count, int(line)).result() == int(line)


for each in sys.stdin:
    {'codec': codec, 'sandbox': sandbox}[sys.argv[1]](each)
    print(flush=True)
