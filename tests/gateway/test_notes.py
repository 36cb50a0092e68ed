"""Notes, as the alerts' metrics and the batch for old runs see them."""
from typing import Any

from cluster import wait_until
from contract import Api
from gateway import Gateway
from http_worker import Worker

TASKS = {
    'quote': 'call: ask, metadata: {pawl: {harmless: true}}',
    'payout': 'call: ask',
}


def test_only_unsettled_work_reaches_the_alerts_and_survives_a_release(test: Any) -> None:
    node = test.watched(1, worker_lease='10m').form().leader()
    api = Api(Gateway(test).start())
    for name, task in TASKS.items():
        api.deploy(f'document: {{dsl: 1.0.3, namespace: shop, name: {name}, version: 1.0.0, '
                   f'metadata: {{pawl: {{defaults: standard}}}}}}\n'
                   f'do: [a: {{{task}}}]')
        api.start(name, name)
        worker = Worker(api, 'ask')
        worker.take()
        api.cancelWorkflow({}, workflowId=name)
        worker.leave()

    gauge = 'pawl_unsettled_outcome_runs{namespace="shop"} 1'
    wait_until('the gauge', lambda: gauge in node.metrics().splitlines())
    assert 'pawl_runs_with_unknown_outcomes_total 1' in node.metrics().splitlines()

    release = ('batch', 'settle', '--query', '@unknownOutcomes = true', '--notes', '--yes')
    assert 'the effect none' in test.pawl(*release, '--effect', 'done', namespace='shop').err
    test.pawl(*release, '--effect', 'none', '--wait', namespace='shop')
    assert 'unknownSteps' not in api.getWorkflow(workflowId='quote')
    assert api.getWorkflow(workflowId='payout')['unknownOutcomes'] == 1
