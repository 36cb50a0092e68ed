"""Whatever happens to the store of a node, the others fill it with another one, and nothing false
is told meanwhile."""
import json
import os
import shutil
import time

import pytest

from cluster import SHIPPED, SUPPORT, Failed, wait_until
from shop import Shop

HOLD = os.path.join(SUPPORT, 'hold.yaml')
INPUT_BYTES = 900_000
LOST = 'has lost data'


class Record:
    """Runs whose start was acknowledged. The first have large inputs, which fill many pages."""

    def __init__(self, test):
        self.test, self.ids = test, []
        self.large = test.write('input.json', json.dumps({'note': 'x' * INPUT_BYTES}))
        test.pawl_ok('def', 'deploy', HOLD)

    def add(self, count, *options):
        for _ in range(count):
            workflow = f'kept-{len(self.ids)}'
            self.test.pawl_ok('wf', 'start', 'hold', '--id', workflow, *options, namespace='shop')
            self.ids.append(workflow)

    def cut_logs(self, cluster, write=None):
        """Logs shrink on disk by whole segments of 16 MiB. The runs that fill one are deleted, so
        that snapshots stay small. With write(), which makes one entry, no run is left."""
        for _ in range(19):
            for words in (('start', 'hold', '--id', 'filler', '-i', f'@{self.large}'),
                          ('terminate', 'filler'), ('delete', 'filler')):
                self.test.pawl_ok('wf', *words, namespace='shop')
        if write is None:
            self.add(2, '-i', f'@{self.large}')
            self.add(8)
        cluster.compact_logs(write or (lambda: self.add(1)))
        wait_until('the first segments to be gone', lambda: not any(
            os.path.exists(node.path('log', f'segment-{1:020}')) for node in cluster.nodes))

    def ask(self, count):
        _ask(self.test, self.test.random.sample(self.ids, count))


def _ask(test, workflows):
    """Each is there, or nobody can say."""
    for workflow in workflows:
        answer = test.pawl('--timeout', '4s', 'wf', 'show', workflow, namespace='shop')
        if answer.code not in (0, 5):
            raise Failed(f'{workflow} was acknowledged: {answer}')


def _ask_for_orders(test, count):
    with open(test.path('results')) as file:
        ended = [line.split('\t')[0] for line in file.readlines()[:-1]]
    _ask(test, test.random.sample(ended, count))


def _data(node):
    return node.path('store', 'data.mdb')


def _overwrite(node, offset, content):
    with open(_data(node), 'r+b') as file:
        file.seek(offset)
        file.write(content)


def _flip(test, node, count):
    """Opens the file once, because a running node may notice and replace it meanwhile."""
    with open(_data(node), 'r+b', buffering=0) as file:
        size = os.fstat(file.fileno()).st_size
        for _ in range(count):
            offset = test.random.randrange(size)
            byte = os.pread(file.fileno(), 1, offset)[0]
            os.pwrite(file.fileno(), bytes([byte ^ 1 << test.random.randrange(8)]), offset)


def _unreadable(node):
    """Reading it is an error of the device."""
    os.remove(_data(node))
    os.symlink('/proc/self/mem', _data(node))


DAMAGES = {
    'without its folder': lambda test, node: shutil.rmtree(node.path('store')),
    'without its file': lambda test, node: os.remove(_data(node)),
    'empty': lambda test, node: os.truncate(_data(node), 0),
    'cut within its first page': lambda test, node: os.truncate(_data(node), 1000),
    'cut anywhere': lambda test, node: os.truncate(
        _data(node), test.random.randrange(8192, os.path.getsize(_data(node)))),
    'overwritten at its beginning': lambda test, node: _overwrite(
        node, 0, test.random.randbytes(1 << 16)),
    'of another version': lambda test, node: [_overwrite(node, page + 20, b'\x07')
                                              for page in (0, 4096)],
    'full of noise': lambda test, node: _overwrite(
        node, 8192, test.random.randbytes(os.path.getsize(_data(node)) - 8192)),
    'with a thousand changed bits': lambda test, node: _flip(test, node, 1000),
    'unreadable': lambda test, node: _unreadable(node),
}


def _wait_healed(cluster, node):
    wait_until(f'{node.name} to have another store',
               lambda: node.has_sound_store() and not node.status()['voteWithheld'], 120)
    cluster.wait_level()


@pytest.mark.random
@pytest.mark.slow
def case_stopped(test):
    """Any damage, while the node is down."""
    cluster = test.cluster(3).form()
    record = Record(test)
    record.cut_logs(cluster)
    for what, damage in DAMAGES.items():
        node = test.random.choice(cluster.nodes)
        node.stop()
        damage(test, node)
        node.start()
        record.ask(3)
        record.add(1)
        _wait_healed(cluster, node)
        test.pawl('cluster', 'transfer', node.name)
        record.ask(5)
        test.note(f'a store {what} is replaced')


def _interfere(test, cluster, node):
    """Whoever has a part in the healing is killed at any moment of it. The node itself at least
    once: it works on with a file that was removed, and would miss it when another one is down."""
    certain = test.random.randrange(3)
    for i in range(3):
        moment = time.monotonic() + test.random.uniform(0, 0.4)
        wait_until('the moment', lambda: time.monotonic() > moment)
        victim = node if i == certain else test.random.choice((node, cluster.find_leader() or node))
        victim.kill()
        victim.start()


@pytest.mark.random
@pytest.mark.slow
def case_at_work(test):
    """Any damage, to a node that runs, while orders come."""
    cluster = test.cluster(3, **SHIPPED).form()
    Record(test).cut_logs(cluster, lambda: test.pawl_ok('retention', 'set', '1d'))
    shop = Shop(test, cluster, open_max=15, delay_ms=50).open().start_feed()
    shop.wait_ended(50)
    for what, damage in test.random.sample(sorted(DAMAGES.items()), len(DAMAGES)):
        node = test.random.choice(cluster.nodes)
        damage(test, node)
        _ask_for_orders(test, 3)
        shop.wait_more(5)
        _interfere(test, cluster, node)
        _wait_healed(cluster, node)
        _ask_for_orders(test, 3)
        test.note(f'a store {what} is replaced')
    shop.finish()


def case_founder(test):
    """A cluster begins with one voter and grows. The node that it began with loses its store when
    its log does not say any more who belongs."""
    cluster = test.cluster(3).start()
    first = cluster.nodes[0]
    test.pawl_ok('cluster', 'init', '--voters', 1, at=first)
    cluster.enter(first)
    for node in cluster.nodes[1:]:
        test.pawl_ok('cluster', 'join', first.token(), at=node)
    wait_until('three voters', lambda: test.pawl('cluster', 'voters', 3).code == 0)
    wait_until('all to vote', lambda: cluster.leader().status()['formed'])
    record = Record(test)
    record.cut_logs(cluster)
    first.stop()
    shutil.rmtree(first.path('store'))
    first.start()
    _wait_healed(cluster, first)
    cluster.nodes[1].kill()
    record.add(1)
    record.ask(5)
    test.note('it votes again')


def case_only_node(test):
    """Nobody can help it, and it changes nothing."""
    cluster = test.cluster(1).form()
    node = cluster.nodes[0]
    record = Record(test)
    record.cut_logs(cluster)
    node.stop()
    os.rename(node.path('store'), test.path('aside'))
    node.start(wait=False)
    test.check('it is refused, with a way out',
               node.wait() == 1 and 'restore a backup' in node.said(), node.said())
    shutil.rmtree(node.path('store'))
    os.rename(test.path('aside'), node.path('store'))
    node.start()
    cluster.wait_level()
    record.ask(5)
    test.note('with its store back it goes on')
