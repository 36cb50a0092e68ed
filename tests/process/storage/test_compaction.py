"""A store whose file gets shorter while it is used."""
import os

import pytest

from cluster import wait_until
from shop import Shop
from small_disk import bulky_input

MIB = 1 << 20
COMPACTED = 'the store was defragmented'

HOARD = '''
document: { dsl: '1.0.3', namespace: shop, name: hoard, version: '1.0.0' }
do:
  - end: { set: { done: true } }
'''


def _store_bytes(node):
    return os.path.getsize(node.path('store', 'data.mdb'))


def _hoard_and_let_go(test, count):
    """So many MB come into the stores of all nodes, and are deleted."""
    for i in range(count):
        test.pawl_ok('wf', 'start', 'hoard', '--id', f'hoard-{i}', '-i', bulky_input(test),
                     namespace='shop')
    wait_until('the stores to be large',
               lambda: all(_store_bytes(node) > 0.75 * count * MIB for node in test.nodes))
    large = {node.name: _store_bytes(node) for node in test.nodes}
    test.pawl_ok('batch', 'delete', '--query', 'definition = hoard', '--yes', '--only-these',
                 namespace='shop')
    return large


def _wait_compacted(node, before):
    """A node ignores a request while it is still defragmenting."""
    wait_until(f'{node.name} to have done it',
               lambda: node.said().count(COMPACTED) > before and not node.status()['compacting'])


def _compact(test, node):
    before = node.said().count(COMPACTED)
    asked = test.pawl('-o', 'json', 'node', 'defragment', node.name)
    test.check(f'{node.name} does it for the asking, and says how large its store is',
               asked.code == 0 and asked.json['storeBytes'] >= asked.json['storeUsedBytes'], asked)
    _wait_compacted(node, before)


def _kill_while_copying(test, node):
    node.failpoints.exit_at('defragment-copying')
    asked = test.spawn('compact', test.words('node', 'defragment', node.name))
    node.wait_exit_at('defragment-copying')
    asked.kill()  # it would ask the node's next life for another copy
    test.check('the kill leaves a part of the copy', os.path.exists(node.path('compacting')))


@pytest.mark.slow
def case_under_load(test):
    """By itself when most of the file is unused, and for the asking; a node that is killed in the
    middle of it has lost nothing."""
    cluster = test.cluster(3).form()
    shop = Shop(test, cluster, open_max=10, delay_ms=50).open().start_feed()
    test.pawl_ok('def', 'deploy', test.write('hoard.yaml', HOARD))
    large = _hoard_and_let_go(test, 100)
    wait_until('the files to be shorter',
               lambda: all(_store_bytes(node) < large[node.name] / 2 for node in cluster.nodes))
    for node in cluster.nodes:
        _wait_compacted(node, 0)
    test.note('most of each file was unused, and is gone')
    victim = cluster.followers()[0]
    _compact(test, victim)
    _kill_while_copying(test, victim)
    victim.start()
    wait_until('it to run', lambda: 'msg="running"' in victim.said())
    test.check('what a kill has left is gone', not os.path.exists(victim.path('compacting')))
    _compact(test, cluster.leader())
    shop.finish()
    cluster.wait_level()
    damaged = [node.name for node in cluster.nodes if 'is corrupt' in node.said()]
    test.check('all stores are whole', not damaged, damaged)
