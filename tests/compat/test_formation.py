"""The files that `pawl cluster prepare` of a release wrote still form and repair a cluster."""

import shutil
from pathlib import Path

import pytest
from cluster import Failed, wait_until
from gateway import Gateway
from releases import LAST
from scenario import ask

pytestmark = pytest.mark.parametrize('release', [LAST], ids=str)


def _prepare(test, release, count):
    release.programs().use(test)
    cluster = test.cluster(count)
    members = [f'{node.name}={node.client}' for node in cluster.nodes]
    credential = ('--credential', 'till=shop/read')
    test.pawl_ok('cluster', 'prepare', *members, *credential, '--out', test.path('secrets'))
    test.environment['PAWL_CONNECTION'] = test.path('secrets', 'admin.pawl')
    for node in cluster.nodes:
        node.more = ['--formation', test.path('secrets', 'formation.json')]
    return cluster


def _formed(cluster):
    """Returns the cluster's ID, once exactly its nodes are the voters."""

    def look():
        states = [node.status() for node in cluster.nodes]
        voters = sorted((state.get('node', 0), 'voter') for state in states)
        return all(
            state.get('formed')
            and not state['voteWithheld']
            and voters == sorted((member['node'], member['role']) for member in state['members'])
            for state in states
        ) and {state['cluster'] for state in states}

    (found,) = wait_until('all nodes to vote', look, deadline_s=120)
    return found


def _form_and_use(test, today, cluster):
    today.use(test)
    cluster.nodes[0].pawld = today.pawld
    _formed(cluster.start())
    till = test.path('secrets', 'till.pawl')
    assert ask(test, f'--connection {till} wf ls')['workflows'] == []
    assert test.pawl('--connection', till, 'auth', 'ls').code == 6
    options = ('--cookie-key', test.path('secrets', 'cookie.key'))
    connection = {'PAWL_CONNECTION': test.path('secrets', 'gateway.pawl')}
    gateway = Gateway(test, *options, environment=connection).start()
    assert gateway.get('/v1/namespaces/shop/workflows').status == 200


def test_files_form_a_new_cluster(test, today, release):
    _form_and_use(test, today, _prepare(test, release, 1))


@pytest.mark.parametrize(
    ('before', 'after', 'expected'),
    [('"members"', '"nodes"', 'ended with'), ('shop/read', 'shop/start', 'FORBIDDEN')],
)
def test_check_detects_a_changed_file(test, today, release, before, after, expected):
    cluster = _prepare(test, release, 1)
    path = Path(test.path('secrets', 'formation.json'))
    path.write_text(path.read_text().replace(before, after))
    with pytest.raises((Failed, RuntimeError), match=expected):
        _form_and_use(test, today, cluster)


@pytest.mark.slow
def test_files_carry_a_cluster_through_an_upgrade_and_a_lost_disk(test, today, release):
    cluster = _prepare(test, release, 3)
    identity = _formed(cluster.start())
    ask(test, 'auth delete till')
    today.use(test)
    for node in cluster.nodes:
        cluster.wait_level()
        node.stop()
        if node is cluster.nodes[0]:  # it joins nodes of the release
            shutil.rmtree(node.data)
        node.pawld = today.pawld
        node.start()
        assert _formed(cluster) == identity
    assert 'till' not in {row['name'] for row in ask(test, 'auth ls')['credentials']}
