"""The Python worker of scripts/bench sdk."""

from typing import Any

from pawl import Step, Worker


def advance(step: Step[Any]) -> Any:
    step.input['data']['stage'] += 1
    return step.input


worker = Worker(concurrency=256)
for step_type in ('bench.a', 'bench.b', 'bench.c'):
    worker.step(step_type)(advance)
worker.run()
