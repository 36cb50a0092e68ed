"""Every metric of a release still has its name, its type and its labels."""

import pytest
from answers import metric_series, metric_types
from cluster import Failed, wait_until
from releases import LAST
from scenario import ask, hold_version, serve, wait_for_event, write_definitions

TROUBLED = """
document: { dsl: '1.0.3', namespace: shop, name: %s, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - room: { call: echo, metadata: { pawl: { compensate: { call: echo } } } }
  - pay: %s
"""


def _need_attention(test):
    """Leaves a running step, a postponed one, an unknown outcome and a pending compensation."""
    serve(test, 'hang', 'while echo; do sleep 1; done')
    serve(test, 'crash', 'exit 1')
    serve(test, 'busy', """echo '{"type": "communication", "status": 429, "retryAfterMs": 9000000}'
                           exit 1""")
    for name, task in {
        'running': '{ call: hang }',
        'postponed': '{ call: busy }',
        'unknown': '{ call: crash, metadata: { pawl: { atMostOnce: true } } }',
        'failed': "{ raise: { error: { type: 'https://example.com/bad', status: 400 } } }",
    }.items():
        source = TROUBLED % (name, task)
        test.deploy(source.replace('defaults: safe', '') if name == 'failed' else source)
        ask(test, f'wf start {name} --id {name}')

    wait_for_event(test, 'unknown', 'incident-raised')
    ask(test, 'wf terminate unknown')


def _busy_nodes(test, programs):
    """Returns leaders that together have a sample of every metric of the release."""
    programs.use(test)
    cluster = test.watched(2).start()
    leader, learner = cluster.nodes
    test.pawl_ok('cluster', 'init', '--voters', 1, at=leader)
    cluster.enter(leader)
    test.pawl_ok('cluster', 'join', leader.token(), at=learner)
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'shop.yaml'))
    for line in ('quota set open=1000', 'limit pause later', 'wf start hold'):
        ask(test, line)
    ask(test, 'event publish kept --ttl 1h')
    serve(test, 'echo', 'cat')
    ask(test, 'wf start quick --wait')
    assert test.pawl('wf', 'start', 'missing').code == 3
    _need_attention(test)
    ask(test, 'wf start ask')  # which keeps an incident open

    ask(test, f'auth create expiring --can read --ttl 1d --out {leader.data}.pawl')
    wait_until('the standby', lambda: test.pawl_ok('cluster', 'standby', learner.name))
    held = test.watched(1)
    hold_version(held.nodes[0], programs.cluster_version - 1)
    return [leader, *held.form().nodes]


def _scrape(nodes):
    return ''.join(node.metrics() for node in nodes)


def _complete_scrape(nodes):
    """Some metrics are sampled every few seconds."""

    def look():
        text = _scrape(nodes)
        sampled = {name for name, *_ in metric_series(text)}
        types = metric_types(text)
        missing = [name for name, _ in types if not {name, f'{name}_count'} & sampled]
        if missing:
            raise Failed(f'no samples of {missing}')
        return text

    return wait_until('a sample of every metric', look, every_s=0.2)


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_metrics_remain(test, today, release):
    old_nodes = _busy_nodes(test, release.programs())
    new_nodes = _busy_nodes(test, today)
    released = _complete_scrape(old_nodes)
    assert metric_types(released)
    assert metric_types(released) - metric_types(_scrape(new_nodes)) == set()

    def has_every_series():
        if missing := metric_series(released) - metric_series(_scrape(new_nodes)):
            raise Failed(f'missing: {sorted(missing)}')
        return True

    wait_until('every series of the release', has_every_series, every_s=0.2)


def test_check_detects_a_changed_metric():
    old = '# TYPE runs counter\nruns{namespace="a"} 1\n'
    for changed in (old.replace('runs', 'starts'), old.replace('counter', 'gauge')):
        assert metric_types(old) - metric_types(changed)
    assert metric_series(old) - metric_series(old.replace('namespace', 'tenant'))
    assert metric_series(old) == metric_series(old.replace('"a"} 1', '"b"} 2'))
