"""The details of a search, selection by run ID, and the audit records of repairs."""

from typing import Any

import pytest
from cluster import wait_until
from contract import Api
from gateway import use_gateway

HEAD = "document: {dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0', " \
       "metadata: {pawl: {defaults: standard}}}\n"
BRANCHES = """
do:
  - check:
      if: .problem != null
      raise: {error: {type: 'https://example.com/bad', status: 400, detail: '${ .problem }'}}
  - both:
      fork:
        branches:
          - quick: {set: {a: 1}}
          - ship: {call: ship}
          - rest: {wait: P1D}
"""
INCIDENT = """
do:
  - pay:
      try:
        - stop: {raise: {error: {type: 'https://example.com/bad', status: 400, title: No funds}}}
      catch: {retry: {limit: {attempt: {count: 0}}}}
      metadata: {pawl: {onFault: pause}}
"""
SHIP, REST = '/do/1/both/fork/branches/1/ship', '/do/1/both/fork/branches/2/rest'


@pytest.fixture
def api(test: Any) -> Api:
    test.use_node()
    return Api(use_gateway(test))


def records(api: Api, operation: str) -> list[tuple[object, ...]]:
    return [
        tuple(record.get(key) for key in ('namespace', 'detail', 'reason', 'count'))
        for record in api.listAuditRecords()['records']
        if record['operation'] == operation
    ]


@pytest.mark.shared
def test_details_agree_with_the_search_by_task(api: Api) -> None:
    api.deploy(HEAD + BRANCHES)
    for name in ('a', 'b', 'stopped'):
        api.start('order', name)
    api.start('order', 'bad', {'problem': '€' * 1000})
    api.terminateWorkflow(workflowId='stopped')
    assert {
        row['workflowId']: (row['tasks'], row.get('errorMessage'))
        for row in api.listWorkflows(details=True)['workflows']
    } == {
        'a': ([SHIP, REST], None),
        'b': ([SHIP, REST], None),
        'stopped': ([], None),
        'bad': (['/do/0/check'], '€' * 166),
    }
    counts = {
        row['task']: (row['open'], row['faulted'])
        for row in api.countWorkflows(details=True)['tasks']
    }
    assert counts == {'/do/0/check': (0, 1), '/do/1/both': (2, 0), SHIP: (2, 0), REST: (2, 0)}
    for task, count in counts.items():
        assert api.countWorkflows(q=f'@task = "{task}"')['count'] == sum(count)
    assert api.countWorkflows(details=True, namespace='other')['tasks'] == []
    assert 'tasks' not in api.countWorkflows() | api.listWorkflows()['workflows'][0]


@pytest.mark.shared
def test_a_batch_by_run_id_spares_other_runs_of_the_workflow(api: Api) -> None:
    api.deploy(HEAD + BRANCHES)
    first, second = (api.start('order', 'same', {'problem': 'x'}, onReuse='allow')
                     for _ in range(2))
    for operation in ('get_', 'explain_', 'get_History', 'get_Result'):
        newest = api.request(operation.replace('_', 'Workflow'), workflowId='same')
        exact = api.request(operation.replace('_', 'Run'), run=first)
        assert (newest.json['run'], exact.json['run']) == (second, first), operation
    query = f'@run in ({first.upper()}, 018c0d6e-2f60-7a31-9d2b-5a0c6d1f7e42)'
    assert api.countWorkflows(q=query) == {'count': 1, 'next': None, 'fullScan': False}
    assert api.countWorkflows(q=query, namespace='other')['count'] == 0
    assert [row['run'] for row in api.listWorkflows(q=f'@run != {first}')['workflows']] == [second]
    for wrong in ('@run = same', f'@run = {first}*', f'@run > {first}'):
        api.listWorkflows(q=wrong, status=400)
    batch = api.startBatch({'operation': 'delete', 'query': query})['batchId']
    wait_until('the batch', lambda: api.getBatch(batchId=batch)['finishedAt'])
    assert [row['run'] for row in api.listWorkflows()['workflows']] == [second]
    assert api.countWorkflows(q=query)['count'] == 0


def test_terminations_and_bulk_repairs_are_audited(api: Api) -> None:
    api.deploy(HEAD + INCIDENT)
    runs = {name: api.start('order', name) for name in 'abcde'}
    row = api.listWorkflows(details=True)['workflows'][0]
    assert row['errorMessage'] == api.getRun(run=row['run'])['incidents'][0]['detail']

    api.terminateRun({'dryRun': True}, run=runs['c'])
    for _ in range(2):
        api.terminateRun({'reason': 'a duplicate'}, run=runs['a'])
    batch = api.startBatch({'operation': 'terminate', 'query': '@workflowId = b', 'reason': 'old'})
    wait_until('the batch', lambda: api.getBatch(batchId=batch['batchId'])['finishedAt'])
    api.skipRunTask({'incident': 1, 'dryRun': True}, run=runs['c'])
    api.skipRunTask({'incident': 7}, run=runs['c'], status=409)
    [cause] = api.listIncidentCauses()['causes']
    api.resolveIncidents({'resolution': 'skip', 'reason': 'paid'}, cause=cause['cause'])
    api.terminateRun(run=runs['c'], status=409)

    assert records(api, 'workflow-terminated') == [('shop', 'a', 'a duplicate', None)]
    assert records(api, 'batch-started') == [('shop', 'terminate: @workflowId = b', 'old', None)]
    assert records(api, 'incidents-resolved') == [('shop', 'skip: order /do/0/pay', 'paid', 3)]
