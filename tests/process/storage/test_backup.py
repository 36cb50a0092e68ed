"""A backup is made while the shop works, and a new cluster goes on from it with the same services.
Damaged files are refused, and a restore that is killed does no harm."""
import json
import os
import re
import stat

import pytest

from cluster import Node, wait_until
from shop import Shop


def _ids(test, status, nodes):
    """Up to a thousand workflows of that status."""
    listed = test.pawl_ok('-o', 'json', 'wf', 'ls', '--limit', 1000, '--status', status,
                          nodes=nodes).json['workflows']
    return {instance['workflowId'] for instance in listed}


def _backup(test, name, count=60, nodes=1):
    """Of a shop at work; the shop, and the path."""
    cluster = test.cluster(nodes).form()
    shop = Shop(test, cluster, open_max=24, delay_ms=4).open().start_feed()
    shop.wait_ended(count)
    path = test.path(name)
    made = test.pawl_ok('backup', 'create', path)
    test.check('a backup is made while orders come', 'up to log index' in made.out, made)
    test.check('nothing else is left beside it',
               [entry for entry in os.listdir(test.directory) if name in entry] == [name])
    return shop, path


def _restore(test, path, old, name, *options):
    """A node at the addresses of an old one."""
    node = Node(test, name, test.path(name), *(int(address.split(':')[1])
                                               for address in (old.peer, old.client)))
    restored = test.pawl('backup', 'restore', '--resume', path, *node.words()[1:], *options)
    test.check('it is restored', restored.code == 0, restored)
    return node


def case_new_cluster(test):
    shop, path = _backup(test, 'monday.pawl', nodes=3)
    for what in ('inspect', 'verify'):
        looked = test.pawl('backup', what, path)
        test.check(f'{what} finds it whole', looked.code == 0 and 'asOf: ' in looked.out, looked)
    os.makedirs(test.path('monday.pawl.trial', 'of somebody else'))
    booted = test.pawl('backup', 'verify', path, '--boot')
    test.check('a node can start with it, and is sound afterwards', booted.code == 0
               and 'decidedWhileItRan: ' in booted.out, booted)
    test.check('nothing is left of it, and what was there stays',
               sorted(name for name in os.listdir(test.directory) if 'monday.pawl' in name) ==
               ['monday.pawl', 'monday.pawl.trial']
               and os.listdir(test.path('monday.pawl.trial')) == ['of somebody else'])
    shop.wait_more(20)
    shop.feed.kill()
    shop.orders.is_over.set()
    before = shop.cluster.nodes[0].status()
    for node in shop.cluster.nodes:
        node.kill()
    node = _restore(test, path, shop.cluster.nodes[0], 'new')
    node.start()
    wait_until('the new cluster to lead itself', lambda: node.status()['role'] == 'leader')
    status = node.status()
    test.check('it is another cluster, and its fences rise',
               status['cluster'] != before['cluster'] and status['term'] > before['term'] + 2**19,
               status)
    test.check('what had ended is there', len(_ids(test, 'completed', node.client)) >= 30)
    wait_until('the services to finish what was open',
               lambda: not _ids(test, 'running', node.client)
               and not _ids(test, 'waiting', node.client))
    test.check('workers of the old cluster went on by themselves',
               all(service.is_running() for service in shop.services.values()))
    node.stop()
    again = test.pawl('backup', 'restore', path, '--data', node.data)
    test.check('a node is not overwritten', again.code == 4 and 'EXISTS' in again.err, again)


@pytest.mark.random
def case_damaged_file(test):
    _, path = _backup(test, 'damaged.pawl', count=10)
    size = os.path.getsize(path)
    with open(path, 'ab') as file:
        file.write(b'\n')
    longer = test.pawl('backup', 'verify', path)
    test.check('one byte too many is told as such', longer.code == 1
               and f'ends at byte {size}' in longer.err, longer)
    os.truncate(path, size)
    with open(path, 'r+b') as file:
        file.seek(test.random.randrange(size))
        byte = file.read(1)
        file.seek(-1, os.SEEK_CUR)
        file.write(bytes([byte[0] ^ 1 << test.random.randrange(8)]))
    for words in (['inspect', path], ['verify', path],
                  ['restore', path, '--data', test.path('never')]):
        refused = test.pawl('backup', *words)
        test.check(f'{words[0]} refuses a changed byte',
                   refused.code == 1 and 'CORRUPT' in refused.err, refused)
    test.check('no node came of it', not os.path.exists(test.path('never', 'identity.json')))


def case_killed_restore(test):
    shop, path = _backup(test, 'whole.pawl')
    for node in shop.cluster.nodes:
        node.kill()
    data = test.path('new')
    for failpoint in ('snapshot-written', 'new-cluster-has-rows', 'new-cluster-has-log',
                      'snapshot-written'):
        test.pawl_killed_at(failpoint, 'backup', 'restore', path, '--data', data)
    node = _restore(test, path, shop.cluster.nodes[0], 'new')
    node.start()
    wait_until('the new cluster to lead itself', lambda: node.status()['role'] == 'leader')
    test.check('after any number of kills it is whole', _ids(test, 'completed', node.client))


def _keys_of(node):
    with open(node.path('identity.json')) as file:
        identity = json.load(file)
    return identity['clusterSecret'], identity['secret']


def case_new_key(test):
    """Whoever has a backup has the cluster's key: who restores it may ask for another one."""
    cluster = test.cluster(1).form()
    old, path = cluster.nodes[0], test.path('stolen.pawl')
    test.pawl_ok('backup', 'create', path)
    test.check('only its owner can read a backup', stat.S_IMODE(os.stat(path).st_mode) == 0o600)
    old.kill()
    same = _restore(test, path, old, 'same')
    test.check('a restored cluster has the same key, its node a new one',
               [a == b for a, b in zip(_keys_of(old), _keys_of(same))] == [True, False])
    node = _restore(test, path, old, 'new', '--new-key')
    test.check('or both are new', not set(_keys_of(old)) & set(_keys_of(node)))
    node.start()
    wait_until('the new cluster to lead itself', lambda: node.status()['role'] == 'leader')
    refused = test.pawl('--timeout', '2s', 'wf', 'ls')
    test.check('who knows the old key alone does not speak to it', refused.code != 0, refused)
    with open(test.environment['PAWL_CONNECTION']) as file:
        line = re.sub(r'cluster=[\w-]+', f'cluster={node.status()["clusterKey"]}', file.read())
    cluster.connect(line.strip().split('?')[1])
    test.pawl_ok('wf', 'ls')
    test.note('credentials stay as they are, with the new key beside them')


def case_no_backup(test):
    """What cannot be made is said soon, and harms nothing that has the name."""
    cluster = test.cluster(1).start()
    node = cluster.nodes[0]
    alone = test.pawl('--timeout', '2s', 'backup', 'create', test.path('none.pawl'), at=node)
    test.check('a node without a cluster has none to give', alone.code == 5, alone)
    test.pawl_ok('cluster', 'init', '--voters', '1', at=node)
    cluster.enter(node)
    pipe, link = test.path('pipe'), test.path('link')
    os.mkfifo(pipe)
    os.symlink('pipe', link)
    for path in (pipe, link, test.directory):
        refused = test.pawl('backup', 'create', path)
        test.check(f'{os.path.basename(path)} is no file to write', refused.code == 1
                   and 'nothing was written' in refused.err, refused)
    test.check('and all are as they were', os.path.islink(link) and not os.path.isfile(pipe))
    test.check('nothing is left of it', not [name for name in os.listdir(test.directory)
                                             if '.part-' in name])
