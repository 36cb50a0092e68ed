"""A run of a version that no worker serves is visible."""
import pytest

from cluster import wait_until

FUNCTION = """document: {dsl: '1.0.3', namespace: shop, name: order, version: '%s',
           metadata: {pawl: {defaults: safe}}}
do: [{function: {call: pawl.code}}]
"""


@pytest.mark.slow
def test_the_log_and_the_metrics_name_the_version(test):
    node = test.watched(1).form().nodes[0]
    for version in ('1.0.0', '1.1.0'):
        test.pawl_ok('def', 'deploy', test.write('order.yaml', FUNCTION % version))
    test.pawl_ok('wf', 'start', 'order', '--id', 'one', namespace='shop')

    wait_until('the warning', lambda: 'type="order:1.1.0"' in node.log(), 300, 1)
    assert 'queue_age_seconds{namespace="shop",type="order:1.1.0"}' in str(node.metrics())

    query = 'definition = order and version = 1.1.0 and status in (running, waiting, paused)'
    test.pawl_ok('wf', 'migrate', 'one', '--to', '1.0.0', '--dry-run', namespace='shop')
    test.pawl_ok('batch', 'migrate', '--query', query, '--to', '1.0.0', '--yes', '--wait',
                 namespace='shop')
    assert 'order:1.0.0' in test.pawl_ok('wf', 'why', 'one', namespace='shop').out
