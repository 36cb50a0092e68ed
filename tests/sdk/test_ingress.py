"""Every SDK behind real nginx and HAProxy, with timeouts that are shorter than its waits."""
import json

import pytest

from cluster import wait_until
from drivers import LANGUAGES, Sdk
from gateway import Gateway
from ingress import CONFIGURATIONS, behind


@pytest.mark.parametrize('language', LANGUAGES)
def test_short_timeouts_and_an_absent_backend(test, language):
    test.cluster(1).form()
    gateway = Gateway(test).start()
    sdks = [Sdk(test, language, behind(test, route, gateway.url, timeout_s=1), gateway.token, route)
            for route in CONFIGURATIONS]
    workers = [sdk.worker() for sdk in sdks]
    clients, results = [sdk.client() for sdk in sdks], []
    for client in clients:
        client.deploy_task('hold')
        client.deploy_task('echo')
        client.deploy_task('longer-than-the-timeout', wait='PT1.2S')
        client.start('hold', 'a/b', {'until': test.path('go')})
        client.start('longer-than-the-timeout', 'timer')
        results.append(client.send('result', workflowId='a/b'))
    for sdk, client in zip(sdks, clients, strict=True):
        sdk.wait_begin('a/b')
        client.result('timer')

    gateway.kill()
    test.write('go', '')
    for worker in workers:
        wait_until('a failed report', lambda worker=worker: 'report' in worker.log())
    gateway.start()
    for sdk, client, result in zip(sdks, clients, results, strict=True):
        output = json.loads(result.value()['outputJson'])
        assert [output] == [{'fence': line['fence']} for line in sdk.begins('a/b')]
        for name in 'abcd':  # After an early hint, each answer must still belong to its request.
            client.start('echo', name, [name * 2000])
        assert [client.result(name) for name in 'abcd'] == [[name * 2000] for name in 'abcd']
    assert all(worker.is_running() for worker in workers)
