"""A random node loses everything as soon as the cluster's status says that a loss is survived, and
so on, while a shop works. What comes back is another node, and takes the lost one's place; whoever
takes part in that is killed at any moment of it."""
import shutil
import time

import pytest

from cluster import SHIPPED, Failed, wait_until
from shop import Shop


def _report(test):
    outcome = test.pawl('-o', 'json', '--timeout', '3s', 'cluster', 'status')
    if outcome.code != 0 or 'nodes' not in outcome.json:
        raise Failed(str(outcome))
    return outcome.json


def _survives(test):
    """A loss, with nobody among its members who is lost already."""
    report = _report(test)
    if report['failureTolerance'] < 1 or len(report['nodes']) != 3:
        raise Failed(str(report['problems']))
    return True


def _wipe(test, cluster, shop, number):
    """The node's id in the cluster is lost with it."""
    node = test.random.choice(cluster.nodes)
    member = next(n['nodeId'] for n in _report(test)['nodes'] if n['name'] == node.name)
    token = next(other for other in cluster.nodes if other is not node).token()
    shop.kill(node, 'wiped')
    shutil.rmtree(node.data)
    node.name = f'{node.name.split("-")[0]}-{number}'
    node.join = token
    node.start(wait=False)
    return node, member


def _let_pass(test, seconds_max):
    end = time.monotonic() + test.random.uniform(0, seconds_max)
    wait_until('a random moment', lambda: time.monotonic() > end)


def _kill_at_random(test, cluster, shop, newcomer):
    """The newcomer or any other one, while it joins, is filled and begins to vote."""
    for _ in range(test.random.randrange(3)):
        node = newcomer if test.random.random() < 0.6 else test.random.choice(cluster.nodes)
        _let_pass(test, 1)
        shop.kill(node, 'joining')
        node.start(wait=False)


@pytest.mark.random
@pytest.mark.slow
def case_wiped_again_and_again(test):
    cluster = test.cluster(3, **SHIPPED).form()
    shop = Shop(test, cluster, open_max=15, delay_ms=40).open().start_feed()
    shop.wait_ended(10)
    wipes, begin = max(1, round(test.options.seconds)), time.monotonic()
    for number in range(wipes):
        wait_until('a loss to be survived', lambda: _survives(test), deadline_s=120)
        newcomer, member = _wipe(test, cluster, shop, number)
        _kill_at_random(test, cluster, shop, newcomer)
        wait_until('the lost one to have left',
                   lambda: test.pawl('--timeout', '5s', 'cluster', 'remove', member).code == 0,
                   deadline_s=120)
    test.note(f'{wipes} nodes wiped in {time.monotonic() - begin:.0f} s')
    wait_until('all to vote', lambda: _survives(test), deadline_s=120)
    shop.finish()
    cluster.wait_level()
    test.note('every node is level again')
