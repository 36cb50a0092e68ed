"""Measure the time that `pawl def lint` takes for a large definition, including the flow of data.

The time is that of the whole process, next to `pawl version`, which only starts."""

import argparse
import json
import statistics
import time

from figures import report
from harness import PAWL, BenchError, build, run, work_directory
from options import add_json, add_number

FIELDS = {f'field{number}': {'type': 'number'} for number in range(20)}
SCHEMA = {'type': 'object', 'required': list(FIELDS), 'properties': FIELDS}
GROUP_TASKS = 5


def add_options(parser: argparse.ArgumentParser) -> None:
    add_number(parser, 'tasks', 500, 'tasks of the definition')
    add_number(parser, 'runs', 21, 'runs, of which the median is reported')
    add_json(parser)


def group(number: int) -> list[dict[str, object]]:
    """Returns a step in a retry, a loop and a jump back, which make the analysis iterate."""
    call = {
        'call': f'step{number % 20}',
        'with': {'field0': '${ $workflow.input.field1 + 1 }', 'field2': '${ .field3 }'},
        'timeout': {'after': 'PT1M'},
        'export': {'as': f'$context + {{ sum{number}: (.field4 + .field5) }}'},
    }
    retry = {'delay': 'PT1S', 'limit': {'attempt': {'count': 3}}}
    update = {'set': f'${{ . + {{ field6: ($item * $context.sum{number}) }} }}'}
    again = {'when': '.field6 < 10', 'then': f'try{max(number - 1, 0)}'}
    return [
        {f'try{number}': {'try': [{'step': call}], 'catch': {'retry': retry}}},
        {f'each{number}': {'for': {'in': '[.field7, .field8]'}, 'do': [{'update': update}]}},
        {f'check{number}': {'switch': [{'again': again}, {'done': {'then': 'continue'}}]}},
    ]


def definition(task_count: int) -> str:
    """Returns a definition whose only mistake is in an additional last task."""
    step = {'input': {'properties': FIELDS}, 'output': SCHEMA}
    steps = {f'step{number}': step for number in range(20)}
    header = {'dsl': '1.0.3', 'namespace': 'bench', 'name': 'large', 'version': '1.0.0'}
    tasks = [task for number in range(task_count // GROUP_TASKS) for task in group(number)]
    return json.dumps(
        {
            'document': header | {'metadata': {'pawl': {'steps': steps}}},
            'input': {'schema': {'document': SCHEMA}},
            'do': [*tasks, {'last': {'set': '${ .missing }'}}],
        }
    )


def milliseconds(*words: object) -> float:
    start = time.perf_counter()
    run(PAWL, *words)
    return (time.perf_counter() - start) * 1000


def main(options: argparse.Namespace) -> None:
    build('pawl_command')
    with work_directory() as directory:
        path = directory / 'large.json'
        path.write_text(definition(options.tasks))
        if 'undeclared-field' not in run(PAWL, 'def', 'lint', '-o', 'json', path):
            raise BenchError('lint did not find the mistake in the last task')
        pairs = [
            (milliseconds('def', 'lint', path), milliseconds('version'))
            for _ in range(options.runs)
        ]
    lint, start = map(statistics.median, zip(*pairs, strict=True))
    figures = {'tasks': options.tasks, 'lint_ms': lint, 'start_ms': start}
    report(options, figures, '{tasks} tasks: {lint_ms:.1f} ms; pawl version: {start_ms:.1f} ms')
