"""Resolving a cause reaches every incident of a run, once."""
import uuid
from typing import Any

import pytest
from cluster import wait_until
from gateway import use_gateway

PAGE = """
document: {dsl: 1.0.3, namespace: default, name: page, version: 1.0.0,
  metadata: {pawl: {defaults: standard}}}
do:
- each:
    for: {in: '[range(3)]'}
    metadata: {pawl: {concurrency: 3}}
    do:
    - safe:
        try:
        - rest: {wait: {milliseconds: 1}}
        - fail: {raise: {error: {type: runtime, status: 500}}}
        catch: {errors: {with: {status: 404}}}
        metadata: {pawl: {onFault: pause}}
"""


@pytest.mark.shared
def test_the_resolved_count_is_the_number_of_items_that_continue(test: Any) -> None:
    test.use_node()
    gateway = use_gateway(test)
    test.deploy(PAGE)
    test.pawl_ok('wf', 'start', 'page', '--id', 'p')

    def incident(*words: str) -> Any:
        return test.pawl_ok('-o', 'json', 'incident', *words).json

    def open_numbers() -> list[int]:
        return [each['incident'] for each in incident('show', cause)['incidents']]

    cause = wait_until('an incident', lambda: incident('ls')['causes'])[0]['cause']
    wait_until('all items to stop', lambda: open_numbers() == [1, 2, 3])
    retry = ('resolve', cause, 'retry', '--request', str(uuid.uuid4()))
    assert incident(*retry)['resolved'] == 3
    wait_until('all items to stop again', lambda: open_numbers() == [4, 5, 6])
    repeated = incident(*retry)
    assert (repeated['resolved'], repeated['leftOpen']) == (0, 3)
    assert test.pawl_ok('incident', *retry).out.startswith('0 resolved, 0 rejected, 3 left open')
    assert open_numbers() == [4, 5, 6]

    skipped = gateway.post(f'/v1/namespaces/{test.namespace}/incidents/{cause}/resolve',
                           {'resolution': 'skip', 'output': 7}, headers={'Idempotency-Key': 'k'})
    assert (skipped.json['resolved'], open_numbers()) == (3, [])
    assert test.pawl_ok('wf', 'result', 'p').out == '[7,7,7]\n'
