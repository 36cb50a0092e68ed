"""Kept events through a rolling upgrade to cluster version 9, which gives them a budget."""

import json
import shlex

import pytest
from cluster import SHIPPED, wait_until
from releases import RELEASES, VERSION_8
from scenario import ask

HEAR = """
document: { dsl: '1.0.3', namespace: shop, name: hear, version: '1.0.0' }
do:
  - hear:
      listen:
        to:
          one:
            with: { type: paid }
            correlate: { id: { from: .id, expect: '${ .id }' } }
"""


def publish(test, name, ttl):
    """Returns whether the event is new. Names of equal length give events of equal size."""
    return not ask(test, f'event publish paid --id {name} --ttl {ttl}')['known']


def listen(test, name):
    ask(test, f'wf start hear --id {name} -i ' + shlex.quote(json.dumps({'id': name})))


def consume(test, name):
    assert test.pawl_ok('wf', 'result', name, namespace='shop').json == [None]


def usage(test):
    (row,) = ask(test, 'event usage')['events']
    return row


def upgrade(node, today):
    node.kill()
    node.pawld = today.pawld
    node.start()


def lead(test, cluster, node):
    def is_leader():
        return cluster.leader() is node or test.pawl('cluster', 'transfer', node.name).code == 0

    wait_until(f'{node.name} to be the leader', is_leader)


@pytest.mark.slow
@pytest.mark.parametrize('release', [RELEASES[0], VERSION_8], ids=str)
def test_kept_events_survive_a_rolling_upgrade(test, release, today):
    release.programs().use(test)
    cluster = test.cluster(3, **SHIPPED).form()
    first, second, third = cluster.nodes
    test.pawl_ok('def', 'deploy', test.write('hear.yaml', HEAR))
    for name in ('new-0', 'old-1'):
        listen(test, name)
    assert publish(test, 'old-0', '1h')
    today.use(test)

    def usage_from_first():
        """Only the new release reports the usage, and an election can depose it at any time."""
        lead(test, cluster, first)
        return usage(test)

    # Each release delivers, deduplicates and deletes what the other one has stored.
    upgrade(first, today)
    each = wait_until('the new leader to report the usage', usage_from_first)['usedBytes']
    assert test.pawl('quota', 'set', 'events=1MiB', namespace='shop').code != 0
    assert publish(test, 'new-0', '1h') and publish(test, 'new-1', '1h')
    assert not publish(test, 'old-0', '1h')
    assert publish(test, 'new-2', '1s')
    wait_until('the new leader to delete an event', lambda: usage_from_first()['count'] == 3)
    assert publish(test, 'new-3', '1s')
    lead(test, cluster, second)
    assert not publish(test, 'new-2', '1h')
    listen(test, 'new-1')
    assert publish(test, 'old-1', '1s')
    for name in ('new-0', 'new-1', 'old-1'):
        consume(test, name)

    upgrade(third, today)
    lead(test, cluster, third)
    upgrade(second, today)
    wait_until('the short-lived events to expire', lambda: usage(test)['count'] == 3)
    assert usage(test)['usedBytes'] == 3 * each
    wait_until(
        'cluster version 9',
        lambda: test.pawl('quota', 'set', f'events={4 * each}', namespace='shop').code == 0,
    )
    assert publish(test, 'new-4', '1h')
    rejected = test.pawl('event', 'publish', 'paid', '--id', 'new-5', namespace='shop')
    assert rejected.code == 9
    assert not any(publish(test, name, '1h') for name in ('old-0', 'old-1', 'new-2', 'new-3'))
    listen(test, 'old-0')
    consume(test, 'old-0')
    cluster.wait_level()
