"""A full disk: new work is refused, nothing is lost, and space is all that it takes to go on.

The nodes live on a small file system of their own, mounted where no other process sees it.
"""
import errno
import os
import shutil

import pytest

from cluster import SUPPORT, Failed, wait_until
from gateway import Gateway
from shop import Ledger
from small_disk import bulky_input, fill, mount

MIB = 1 << 20


def _start(test, workflow, text, timeout='5s'):
    return test.pawl('-o', 'json', '--timeout', timeout, 'wf', 'start', 'hold', '--id', workflow,
                     '--on-conflict', 'use-existing', '-i', '{"card":"4000","note":"%s"}' % text,
                     namespace='shop')


def _is_taken(test, workflow):
    outcome = _start(test, workflow, 'after')
    if outcome.code != 0:
        raise Failed(str(outcome))
    return True


def _start_until_refused(test, kept):
    """For want of space: a machine that is too busy to answer in time says something else."""
    text = os.urandom(50000).hex()  # compression halves it
    for i in range(len(kept), len(kept) + 4000):
        outcome = _start(test, f'run-{i}', text)
        if '"DISK_FULL"' in outcome.err:
            return outcome
        if outcome.code == 0:
            kept.append(f'run-{i}')
    raise Failed('the disk was full and every start was taken')


def _make_room(test, kept):
    """What whoever finds the disk full does first."""
    gone = kept.pop()
    test.pawl('wf', 'terminate', gone, namespace='shop')  # a worker may have ended it
    deleted = test.pawl('wf', 'delete', gone, namespace='shop')
    test.check('a workflow is deleted', deleted.code == 0
               and test.pawl('wf', 'show', gone, namespace='shop').code == 3, deleted)
    ruled = test.pawl('retention', 'set', '90d', namespace='shop')
    test.check('and it is said how long others are kept', ruled.code == 0, ruled)


def _run(test, directory):
    cluster = test.cluster(3, parent=directory).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    kept = []
    for i in range(5):
        test.check(f'start {i} with free space is taken',
                   _start(test, f'run-{i}', 'short', '30s').code == 0)
        kept.append(f'run-{i}')
    fill(directory)
    refused = _start_until_refused(test, kept)
    test.note(f'{len(kept)} starts were taken before the first refusal')
    test.check('a start is refused because the disk is full',
               refused.code == 5 and '"DISK_FULL"' in refused.err, refused)
    test.check('every node lives', all(node.is_running() for node in cluster.nodes),
               [node.log()[-600:] for node in cluster.nodes])
    test.check('the status says so', any(node.status()['outOfSpace'] for node in cluster.nodes))
    test.check('reads are served', test.pawl('wf', 'show', 'run-0', namespace='shop').code == 0)
    payment = test.spawn('payment',
                         [os.path.join(test.examples, 'order-payment'), '--ledger',
                          test.path('payment.ledger')])
    acknowledged = wait_until('reports to be acknowledged',
                              lambda: [line for line in Ledger(test.path('payment.ledger')).lines()
                                       if line[0] == 'ack'])
    test.check('reports are still taken', all(line[4] == 'OK' for line in acknowledged),
               acknowledged)
    test.check('while starts are not', _start(test, 'refused', 'x' * 60000).code == 5)
    _make_room(test, kept)
    os.remove(os.path.join(directory, 'ballast'))
    wait_until('a start to be taken again', lambda: _is_taken(test, 'after'))
    kept.append('after')
    test.note('starts are taken again when there is space')
    wait_until('the status to say so',
               lambda: not any(node.status()['outOfSpace'] for node in cluster.nodes))
    for workflow in kept:
        test.pawl_ok('--timeout', '60s', 'wf', 'result', workflow, namespace='shop')
    test.note('every acknowledged run goes to its end')
    payment.terminate()
    payment.wait()
    for node in cluster.nodes:
        node.kill()
    for node in cluster.nodes:
        node.start(wait=False)
    cluster.wait_level()
    test.check('the nodes come back', test.pawl('wf', 'show', kept[-1], namespace='shop').code == 0)


def _run_start(test, directory):
    """A node starts without its store, and there is no room for another one."""
    node = test.cluster(1, parent=directory).form().nodes[0]
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    test.check('a start is taken', _start(test, 'before', 'short', '30s').code == 0)
    node.stop()
    shutil.rmtree(node.path('store'))
    fill(directory)
    node.start()
    status = wait_until('it to answer', node.status)
    test.check('a node that starts on a full disk waits, and says for what',
               'free disk space' in status.get('waitingFor', ''), status)
    os.remove(os.path.join(directory, 'ballast'))
    wait_until('the node to lead', lambda: node.status()['role'] == 'leader')
    test.check('it goes on when there is room',
               test.pawl('wf', 'show', 'before', namespace='shop').code == 0)


def _run_backup(test, directory):
    """The file that it would have replaced is as it was."""
    cluster = test.cluster(1).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    for i in range(8):  # what is the same throughout would be packed to nothing
        if _start(test, f'run-{i}', os.urandom(50000).hex(), '30s').code != 0:
            raise Failed('a start was refused')
    path = os.path.join(directory, 'monday.pawl')
    with open(path, 'w') as older:
        older.write('older')
    failed = test.pawl('backup', 'create', path)
    test.check('a backup says that its disk is full',
               failed.code != 0 and os.strerror(errno.ENOSPC) in failed.err, failed)
    with open(path) as older:
        test.check('the older file is whole, and nothing lies beside it',
                   older.read() == 'older' and os.listdir(directory) == ['monday.pawl'])


def _run_recovery(test, directory):
    """One of three nodes is left, and its disk has no room for a second one."""
    cluster = test.cluster(3, parent=directory).form()
    old = cluster.nodes[0].status()['cluster']
    cluster.wait_level()
    for node in cluster.nodes:
        node.kill()
    fill(directory)
    left = cluster.nodes[0]
    words = ('offline', 'recover', '--resume', '--data', left.data, '--abandon', old)
    before = sorted(os.listdir(left.data))
    refused = test.pawl(*words)
    test.check('without room nothing is changed', refused.code != 0
               and 'Nothing was changed' in refused.err and sorted(os.listdir(left.data)) == before,
               refused)
    os.remove(os.path.join(directory, 'ballast'))
    test.check('with room it is done', test.pawl(*words).code == 0)
    left.start()
    wait_until('it to lead itself', lambda: left.status()['role'] == 'leader')


BULKY = """
document: { dsl: '1.0.3', namespace: shop, name: bulky, version: '1.0.0' }
do:
  - make: { set: { done: true } }
"""


def _run_deletion(test, directory):
    """A third of the workflows is deleted, so a defragmented copy of the store does not fit."""
    node = test.cluster(1, parent=directory).form().nodes[0]
    test.pawl_ok('def', 'deploy', test.write('bulky.yaml', BULKY))
    gateway = Gateway(test).start()
    assert 'daysUntilFull' not in gateway.get(f'/v1/nodes/{node.name}').json
    kept = []

    def start():
        outcome = test.pawl('wf', 'start', 'bulky', '--id', f'run-{len(kept)}',
                            '-i', bulky_input(test), namespace='shop')
        if outcome.code == 0:
            kept.append(f'run-{len(kept)}')
        return outcome

    def is_full():
        while (outcome := start()).code == 0:
            node.flush()
        status = node.status()
        return ('PAWL_DISK_FULL' in outcome.err and status['outOfSpace']
                and status['cutIndex'] == status['lastIndex'])
    wait_until('the store to fill the disk', is_full, deadline_s=120)
    assert node.status()['daysUntilFull'] == 0
    assert gateway.get(f'/v1/nodes/{node.name}').json['daysUntilFull'] == 0
    shown = gateway.get('/v1/cluster').json
    assert [each['daysUntilFull'] for each in shown['nodes']] == [0], shown
    for workflow in kept[::3]:
        test.pawl_ok('wf', 'delete', workflow, namespace='shop')
    wait_until('a start to be accepted', lambda: start().code == 0)
    status = node.status()
    assert status['freeBytes'] < 128 * MIB and 'unfitToLead' not in status
    assert 'defragmented' not in node.said()


def _on_small_disk(test, size, run):
    directory = test.path('small')
    os.mkdir(directory)
    try:
        unmount = mount(directory, size)
    except PermissionError as error:
        pytest.skip(f'cannot mount a small file system: {error}')
    test.defer(unmount)
    run(test, directory)


def case_disk_full(test):
    _on_small_disk(test, 448 * MIB, _run)


def case_deleting_workflows_makes_room(test):
    _on_small_disk(test, 240 * MIB, _run_deletion)


def case_start(test):
    _on_small_disk(test, 192 * MIB, _run_start)


def case_backup(test):
    _on_small_disk(test, MIB // 4, _run_backup)


def case_recovery(test):
    _on_small_disk(test, 448 * MIB, _run_recovery)
