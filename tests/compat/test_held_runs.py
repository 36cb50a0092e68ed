"""An upgrade keeps the runs that 0.6.0 held, and one batch releases those with only notes."""
from typing import Any

import pytest
from cluster import SHIPPED, wait_until
from contract import Api
from gateway import Gateway
from http_worker import Worker
from releases import WITH_KEYED_SCHEDULES, Programs, Release


@pytest.mark.parametrize('release', WITH_KEYED_SCHEDULES[:1], ids=str)
def test_a_batch_releases_an_interrupted_read_and_keeps_a_write(
        test: Any, today: Programs, release: Release) -> None:
    release.programs().use(test)
    [node] = test.cluster(1, **SHIPPED | {'worker_lease': '10m'}).form().nodes
    today.use(test)
    api = Api(Gateway(test).start())

    def interrupt(method: str, workflow: str) -> None:
        api.start(method, workflow)
        worker = Worker(api, 'http')
        worker.take()
        api.cancelWorkflow({}, workflowId=workflow)
        worker.leave()

    def held() -> set[str]:
        return {run['workflowId'] for run in api.listWorkflows(q='@unsettled = true')['workflows']}

    for method in ('get', 'post'):
        api.deploy(f'document: {{dsl: 1.0.3, namespace: shop, name: {method}, version: 1.0.0}}\n'
                   f'do: [a: {{call: http, with: {{method: {method}, endpoint: "http://shop/"}}}}]')
        interrupt(method, f'old-{method}')
    assert held() == {'old-get', 'old-post'}

    node.stop()
    node.pawld = today.pawld
    node.start()
    wait_until('the new cluster version',
               lambda: api.getCluster()['clusterVersion'] == today.cluster_version)
    interrupt('get', 'new-get')
    assert held() == {'old-get', 'old-post'}

    test.pawl('batch', 'settle', '--query', '@unsettled = true', '--effect', 'none', '--notes',
              '--yes', '--wait', namespace='shop')
    assert held() == {'old-post'}
