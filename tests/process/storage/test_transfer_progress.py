"""A snapshot and a backup show their progress, and a restart is logged."""
import json
import os
import shutil
import subprocess

from cluster import SUPPORT, wait_until

MIDWAY = 'snapshot-between-chunks'


def _start(test, value='{}'):
    test.pawl_ok('wf', 'start', 'hold', '-i', value, namespace='shop')


def _fill(test, count):
    """Stores runs that each take one chunk, and that compress badly."""
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    path = test.write('input.json', json.dumps({'note': os.urandom(450_000).hex()}))
    for _ in range(count):
        _start(test, f'@{path}')


def case_snapshot(test):
    """A snapshot whose log is compacted starts again, which both nodes report."""
    cluster = test.cluster(3).form()
    _fill(test, 20)
    cluster.compact_logs(lambda: _start(test))
    lost, leader = cluster.followers()[0], cluster.leader()
    lost.kill()
    for name in set(os.listdir(lost.data)) - {'identity.json'}:
        shutil.rmtree(lost.path(name)) if os.path.isdir(lost.path(name)) else os.remove(
            lost.path(name))
    lost.failpoints.pause_at(MIDWAY)
    lost.start()
    wait_until('a part of the snapshot', lambda: lost.failpoints.is_reached(MIDWAY))

    shown = lost.status()
    assert shown['snapshotBytes'] > 900_000 and 0 < shown['snapshotPercent'] < 99, shown
    assert shown['snapshotRestarts'] == 0
    assert 'snapshotBytes' not in leader.status()
    wait_until('the start in the log', lambda: 'receiving a snapshot' in lost.log())

    _start(test)
    others = [node for node in cluster.running() if node is not lost]
    cluster.wait_level(others)
    for node in others:
        node.compact_log()
    lost.failpoints.resume(MIDWAY)
    wait_until('the snapshot', lambda: 'snapshot received' in lost.log())
    wait_until('the restart in the logs', lambda: 'restarts=1' in lost.log() and any(
        'must start again' in node.log() for node in cluster.running()))
    cluster.wait_level()
    # Until the leader hears of the new store, its heartbeats still ask for a snapshot.
    wait_until('the end of the progress', lambda: 'snapshotBytes' not in lost.status())


def case_backup(test):
    """The leader shows a backup until its last chunk has been read."""
    node = test.cluster(1).form().nodes[0]
    _fill(test, 6)
    node.flush()
    words = test.words('backup', 'create', '-', at=node)
    with subprocess.Popen(words, stdout=subprocess.PIPE) as backup:
        assert len(backup.stdout.read(1_500_000)) == 1_500_000
        assert 0 < node.status()['backupPercent'] < 100
        backup.stdout.read()
    assert backup.returncode == 0
    assert 'backupPercent' not in node.status()
