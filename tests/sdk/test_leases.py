"""A worker of any SDK that loses its lease says so, and still delivers what it knows."""
import pytest

from cluster import wait_until
from proxy import Proxy


@pytest.mark.shared
def test_a_result_after_a_lost_lease_is_kept_as_evidence(test, sdk):
    client, proxy = sdk.client(), Proxy(test, [sdk.environment['PAWL_URL']])
    client.deploy_task('busy', call='busy', metadata={'pawl': {'atMostOnce': True}})
    worker = sdk.worker(PAWL_URL=proxy.url)
    client.start('busy', 'late', {'until': test.path('go')})
    fence = sdk.wait_begin('late')['fence']

    def listed():
        return client.call('show', workflowId='late').get('unknownSteps')

    worker.pause()
    wait_until('the lease to expire', listed)
    polls = len(proxy.seen('poll'))
    worker.resume()
    wait_until('the worker to learn of it', lambda: len(proxy.seen('poll')) >= polls + 2)

    test.write('go', '')
    report = wait_until('the late report', lambda: listed()[0].get('lateReport'))
    assert (report['effect'], report['result']) == ('done', {'fence': fence})
    wait_until('the log line', lambda: 'lost the lease on the step busy' in worker.log())
