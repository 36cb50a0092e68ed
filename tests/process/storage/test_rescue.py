"""When nodes do not come back: what the directory of a stopped node has is told, and a new cluster
goes on from it, whenever that was killed."""
import hashlib
import os
import pathlib
import shutil

import pytest

from cluster import SUPPORT, free_ports, wait_until


def _work(test, count=8, prefix='kept'):
    """Runs that were acknowledged; their ids."""
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    ids = [f'{prefix}-{i}' for i in range(count)]
    for workflow in ids:
        test.pawl_ok('wf', 'start', 'hold', '--id', workflow, namespace='shop')
    return ids


def _runs(test, node):
    listed = test.pawl_ok('-o', 'json', 'wf', 'ls', '--limit', 1000, at=node)
    return {instance['workflowId'] for instance in listed.json['workflows']}


def _check(test, data):
    return test.pawl('-o', 'json', 'offline', 'check', '--data', data)


def _recover(test, data, cluster=None):
    return test.pawl('-o', 'json', 'offline', 'recover', '--resume', '--data', data,
                     *(['--abandon', cluster] if cluster else []))


def _content(directory):
    """Every file with its content, and when it was changed; the socket that a kill leaves has none.
    """
    found = {}
    for folder, _, names in os.walk(directory):
        for name in names:
            path, content = os.path.join(folder, name), b''
            if os.path.isfile(path):
                with open(path, 'rb') as file:
                    content = file.read()
            found[path] = (hashlib.sha256(content).hexdigest(), os.stat(path).st_mtime_ns)
    return found


def _kill_all(cluster):
    for node in cluster.nodes:
        node.kill()


def case_check(test):
    cluster = test.cluster(3).form()
    node = cluster.nodes[0]
    _work(test)
    running = _check(test, node.data)
    test.check('a node that runs is left alone', running.code == 4 and 'LOCKED' in running.err,
               running)
    cluster.wait_level()
    expected = node.status()
    _kill_all(cluster)
    before = _content(node.data)
    checked = _check(test, node.data)
    test.check('a stopped node is sound', checked.code == 0, checked)
    report = checked.json
    test.check('it says what it is', report['clusterId'] == expected['cluster']
               and report['name'] == node.name and len(report['members']) == 3
               and all(member['role'] == 'voter' for member in report['members']), report)
    test.check('and how far it goes', report['lastEntry'] >= expected['commitIndex']
               and report['lastTerm'] > 0 and not report['problems'], report)
    test.check('Nothing was changed', _content(node.data) == before)
    told = test.pawl('offline', 'check', '--data', node.data)
    test.check('people can read it', told.code == 0 and 'lastEntry: ' in told.out, told)


def case_wrong_directory(test):
    empty, missing = test.path('empty'), test.path('missing')
    os.mkdir(empty)
    node = test.cluster(1).start().nodes[0]
    node.stop()
    for path in (empty, missing, node.data, test.write('file', 'text')):
        for outcome in (_check(test, path), _recover(test, path)):
            test.check(f'{os.path.basename(path)} is refused', outcome.code in (1, 3)
                       and path in outcome.err, outcome)
    test.check('and nothing is made there', not os.listdir(empty) and not os.path.exists(missing))
    for verb in ('check', 'recover'):
        nowhere = test.pawl('offline', verb)
        test.check(f'{verb} wants a directory', nowhere.code == 2 and '--data' in nowhere.err,
                   nowhere)


def case_damage(test):
    cluster = test.cluster(3).form()
    _work(test)
    cluster.wait_level()
    _kill_all(cluster)
    cut, changed, lost = cluster.nodes
    with open(cut.newest_segment(), 'r+b') as file:
        file.seek(1100)  # in the first record, whose end others have seen
        byte = file.read(1)[0]
        file.seek(-1, os.SEEK_CUR)
        file.write(bytes([byte ^ 1]))
    outcome = _check(test, cut.data)
    test.check('a damaged log is found', outcome.code == 1 and outcome.json['recovering']
               and outcome.json['problems'], outcome)
    with open(changed.path('store', 'data.mdb'), 'r+b') as file:
        content = file.read()
        at = content.find(b'kept-3')
        while at >= 0:
            file.seek(at)
            file.write(b'kept-?')
            at = content.find(b'kept-3', at + 1)
    outcome = _check(test, changed.data)
    test.check('a changed row is found', outcome.code == 1 and 'CORRUPT' in outcome.err, outcome)
    refused = _recover(test, changed.data)
    test.check('and no cluster is made of it', refused.code == 1 and 'CORRUPT' in refused.err,
               refused)
    shutil.rmtree(lost.path('log'))
    outcome = _check(test, lost.data)
    test.check('a lost log is found', outcome.code == 1 and outcome.json['problems'], outcome)
    test.check('and none is made', not os.path.exists(lost.path('log')))


def _recovered(test, node, cluster_id):
    """A node that was alone, after it was told so."""
    told = _recover(test, node.data)
    test.check('what would be true is told first', told.code == 1
               and 'Nothing was changed' in told.err and cluster_id in told.json['toDoIt'], told)
    done = _recover(test, node.data, cluster_id)
    test.check('it becomes a new cluster', done.code == 0
               and done.json['clusterId'] != cluster_id, done)
    return done.json


@pytest.mark.quick
def case_majority_lost(test):
    cluster = test.cluster(3).form()
    ids = _work(test)
    cluster.wait_level()
    old = cluster.nodes[0].status()
    _kill_all(cluster)
    left, *gone = cluster.nodes
    for node in gone:
        shutil.rmtree(node.data)
    new = _recovered(test, left, old['cluster'])
    again = _recover(test, left.data, old['cluster'])
    test.check('the same again is harmless', again.code == 0
               and again.json['clusterId'] == new['clusterId'], again)
    left.start()
    wait_until('it to lead itself', lambda: left.status()['role'] == 'leader')
    status = left.status()
    test.check('terms rise, and with them fences', status['term'] > old['term'] + 2**19, status)
    test.check('what was acknowledged is there', _runs(test, left) >= set(ids))
    test.check_soon('its log says so', lambda: 'from the data of another cluster' in left.said())
    test.pawl_ok('wf', 'start', 'hold', '--id', 'new', at=left, namespace='shop')
    left.stop()
    refused = _recover(test, left.data, new['clusterId'])
    test.check('a node that lacks nothing is left as it is', refused.code == 4, refused)
    report = _check(test, left.data)
    test.check('where it comes from stays with it', old['cluster'] in report.json['origin'], report)


def case_living_rest(test):
    cluster = test.cluster(3).form()
    _work(test)
    old = cluster.nodes[0].status()
    stopped = cluster.followers()[0]
    stopped.stop()
    before = _content(stopped.data)
    refused = _recover(test, stopped.data, old['cluster'])
    test.check('beside the others it is refused', refused.code == 4
               and 'Nothing was changed' in refused.err, refused)
    test.check('and nothing has changed', _content(stopped.data) == before)
    stopped.start()
    cluster.wait_level()


def case_votes_lost(test):
    """Two of three logs are lost while their stores are whole."""
    cluster = test.cluster(3).form()
    ids = _work(test)
    cluster.wait_level()
    old = cluster.nodes[0].status()
    _kill_all(cluster)
    for node in cluster.nodes[:2]:
        shutil.rmtree(node.path('log'))
    cluster.start()

    def told():
        status = test.pawl_ok('-o', 'json', 'cluster', 'status').json
        return [problem for problem in status['problems']
                if '2 of 3 voters are permanently lost' in problem]
    problems = wait_until('the status to say that no leader can be elected', told)
    test.check('it says what helps', 'recover from a remaining' in problems[0], problems)
    for node in cluster.nodes:
        node.stop()
    reports = [(_check(test, node.data).json, node) for node in cluster.nodes]
    newest = max(reports, key=lambda report: (report[0]['lastTerm'], report[0]['lastEntry']))[1]
    _recovered(test, newest, old['cluster'])
    newest.start()
    wait_until('it to lead itself', lambda: newest.status()['role'] == 'leader')
    test.check('what was acknowledged is there', _runs(test, newest) >= set(ids))


@pytest.mark.parametrize('moving', ['all', 'the-others'])
def case_moved_and_the_most_recent_log_has_a_corrupt_store(test, moving):
    cluster = test.cluster(3).form()
    ids = _work(test)
    cluster.wait_level()
    ahead, others = cluster.leader(), cluster.followers()
    old = ahead.status()
    ahead.flush()

    # Its log gets an entry that the others never see.
    for node in others:
        node.pause()
    test.pawl_expiring('wf', 'start', 'hold', '--id', 'unanswered', at=ahead, namespace='shop')
    assert ahead.status()['lastIndex'] > old['lastIndex']
    _kill_all(cluster)

    store = pathlib.Path(ahead.path('store', 'data.mdb'))
    store.write_bytes(store.read_bytes().replace(b'kept-3', b'kept-#'))
    for node in cluster.nodes if moving == 'all' else others:
        node.peer, node.client = (f'127.0.0.1:{port}' for port in free_ports(2))
    for node in others:
        node.join = ahead.peer
    cluster.start()

    def explains():
        status = test.pawl('-o', 'json', 'cluster', 'status', nodes=cluster.addresses)
        return f'{ahead.name} has the most recent log but a corrupt store' in status.out
    wait_until('the status to name the cause', explains)

    for node in cluster.nodes:
        node.stop()
    _recovered(test, others[0], old['cluster'])
    others[0].join = None
    others[0].start()
    wait_until('it to lead itself', lambda: others[0].status()['role'] == 'leader')
    test.check('what was acknowledged is there', _runs(test, others[0]) == set(ids))


def case_alone(test):
    """The only node of its cluster has lost its log, and refuses to start."""
    node = test.cluster(1).form().nodes[0]
    wait_until('it to lead', lambda: node.status()['role'] == 'leader')
    ids = _work(test)
    last = node.status()['commitIndex']
    wait_until('the store to have it', lambda: node.status()['flushedIndex'] >= last)
    cluster = node.status()['cluster']
    node.kill()
    shutil.rmtree(node.path('log'))
    node.start(wait=False)
    test.check('it refuses to start, and says what helps', node.wait() == 1
               and 'pawl offline recover' in node.said(), node.said())
    _recovered(test, node, cluster)
    node.start()
    wait_until('it to lead again', lambda: node.status()['role'] == 'leader')
    test.check('what its store had is there', _runs(test, node) >= set(ids))


def case_killed(test):
    """The command is killed again and again, and finishes in the end."""
    cluster = test.cluster(3).form()
    ids = _work(test)
    cluster.wait_level()
    old = cluster.nodes[0].status()['cluster']
    _kill_all(cluster)
    node = cluster.nodes[0]
    for failpoint in ('snapshot-written', 'new-cluster-has-rows', 'new-cluster-has-log'):
        test.pawl_killed_at(failpoint, 'offline', 'recover', '--resume', '--data', node.data,
                            '--abandon', old)
    moves = 0  # each run gets one move further
    while not os.path.exists(node.path('former-1')) and moves < 20:
        test.pawl_killed_at('recovery-moved', 'offline', 'recover', '--data', node.data,
                            '--abandon', old)
        moves += 1
    test.check('it was killed after every move', 5 < moves < 20, moves)
    done = _recover(test, node.data, old)
    test.check('the same again finishes it', done.code == 0, done)
    node.start()
    wait_until('it to lead itself', lambda: node.status()['role'] == 'leader')
    test.check('and nothing is missing', _runs(test, node) >= set(ids))
