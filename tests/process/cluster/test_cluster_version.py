"""max-cluster-version holds the cluster version, and every interface names the node that does."""

from cluster import Node, wait_until
from gateway import Gateway

HOLD = ['--max-cluster-version', '16']


def _report(test):
    return test.pawl_ok('-o', 'json', 'cluster', 'status').json


def _wait_for_log(node, text):
    wait_until(f'{node.name} to log {text}', lambda: text in node.said())


def _wait_for_hold(test, leader, reason, phrase):
    """Waits until n2 alone holds the version back."""
    series = f'pawl_cluster_version_held{{peer="2",name="n2",reason="{reason}"}} 1\n'
    wait_until(series, lambda: series in leader.metrics())
    assert '\npawl_cluster_version 16\n' in leader.metrics()
    _wait_for_log(leader, f'held back" version=16 why="n2 {phrase}"')
    lines = f'clusterVersion: 16\nversionHeldBy: n2 ({reason})\n'
    wait_until(lines, lambda: lines in test.pawl('cluster', 'status').out)


def test_one_learner_holds_the_version_until_it_is_removed(test):
    cluster = test.watched(2)
    leader, learner = cluster.nodes
    leader.more += HOLD
    learner.more += ['--config', test.write('pawld.yaml', 'max-cluster-version: 16\n')]
    cluster.start()
    test.pawl_ok('cluster', 'init', '--voters', '1', at=leader)
    cluster.enter(leader)
    test.pawl_ok('cluster', 'join', leader.token(), at=learner)
    learner.stop()
    leader.stop()
    del leader.more[-len(HOLD) :]
    leader.start()
    _wait_for_hold(test, leader, 'unreachable', 'has not answered the leader')
    answer = Gateway(test).start().get('/v1/cluster').json
    assert answer['clusterVersion'] == 16
    assert answer['versionHeldBy'] == [{'name': 'n2', 'reason': 'unreachable'}]

    learner.start()
    _wait_for_hold(test, leader, 'setting', 'sets max-cluster-version')
    wait_until('no problem', lambda: _report(test)['problems'] == [])

    test.pawl_ok('cluster', 'remove', 'n2', at=leader)
    _wait_for_log(leader, 'msg="cluster version" version=17')


def test_setting_does_not_lower_the_version_of_a_backup(test):
    (old,), backup = test.cluster(1).form().nodes, test.path('backup')
    test.pawl_ok('backup', 'create', backup)
    assert 'clusterVersion: 17\n' in test.pawl_ok('backup', 'inspect', backup).out
    old.kill()
    ports = (int(address.split(':')[1]) for address in (old.peer, old.client))
    node = Node(test, 'renamed', test.path('restored'), *ports)
    addresses = ('--peer', node.peer, '--client', node.client)
    test.pawl_ok('backup', 'restore', '--resume', backup, '--data', node.data, *addresses)
    node.more = HOLD
    node.start()
    _wait_for_log(node, 'max-cluster-version cannot lower the cluster version')
    _wait_for_log(node, 'a member cannot be renamed')
    assert any('is already 17' in problem for problem in _report(test)['problems'])
