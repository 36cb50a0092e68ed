"""A cluster of the last release becomes one of today's, one node at a time, and works all the
while."""
import os

import pytest

from cluster import SHIPPED, SUPPORT, Failed, wait_until
from releases import LAST
from scenario import hold_version
from shop import SERVICES, Shop

HOLD = os.path.join(SUPPORT, 'hold.yaml')


@pytest.fixture(params=[LAST], ids=str)
def old(request):
    return request.param.programs()


@pytest.fixture
def new(today):
    return today


def _begin(test, old, new, count=3):
    """A cluster of the earlier release; the commands that follow are today's."""
    old.use(test)
    cluster = test.cluster(count, **SHIPPED).form()
    new.use(test)
    return cluster


def _open_shop(test, old, new):
    cluster = _begin(test, old, new)
    old.use(test)
    shop = Shop(test, cluster, open_max=30, delay_ms=20)
    shop.open(old.source / 'examples/order').start_feed()
    shop.wait_ended(30)
    new.use(test)
    return cluster, shop


def _restart_with(node, release, kill=False):
    if kill:
        node.kill()
    else:
        node.stop()
    node.pawld = release.pawld
    node.start()


@pytest.mark.slow
def case_node_by_node(test, old, new):
    """As upgrading.md has it: whoever `cluster status` names is next. Orders never stop."""
    cluster, shop = _open_shop(test, old, new)

    def ask():
        report = test.pawl_ok('-o', 'json', 'cluster', 'status').json
        return report if report['restartNext'] else None

    upgraded = []
    while len(upgraded) < len(cluster.nodes):
        report = wait_until('a node that may be restarted', ask)
        name = report['restartNext']
        node = next(node for node in cluster.nodes if node.name == name)
        test.check(f'{name} is named, which is of the earlier release', name not in upgraded,
                   report)
        test.check('the leader is the last', name != report['leader'] or len(upgraded) == 2, report)
        shop.mark(node, 'upgraded')
        _restart_with(node, new)
        upgraded.append(name)
        shop.wait_more(20)
        for victim in test.random.sample(cluster.nodes, 2):  # so that nodes of either lead
            shop.kill(victim, 'half way')
            victim.start()
            shop.wait_more(20)
    shop.finish()
    cluster.wait_level()
    test.note('every node is level again')


@pytest.mark.slow
def case_services_of_both(test, old, new):
    """Services of either release take steps from nodes of either, and are replaced under load."""
    cluster, shop = _open_shop(test, old, new)
    for i, name in enumerate(test.random.sample(SERVICES, len(SERVICES))):
        shop.services[name].terminate()
        shop.services[name].wait()
        (old if i == 2 else new).use(test)
        shop.start_service(name)
        shop.wait_more(20)
        if i < 3:
            _restart_with(cluster.nodes[i], new, kill=True)
            shop.wait_more(20)
    new.use(test)
    shop.finish()


def _is_risen(node, new):
    """Its directory says that no member is of the earlier release any more."""
    with open(node.path('identity.json')) as file:
        return f'"level": {new.cluster_version}' in file.read()


def _go_back(test, cluster, node, old, new):
    """After all are upgraded, to a release that does not understand what today's write."""
    wait_until('all to know that the last one is upgraded',
               lambda: all(_is_risen(each, new) for each in cluster.nodes))
    node.stop()
    node.pawld = old.pawld
    node.start(wait=False)
    test.check('the earlier release refuses to start, and says why',
               node.wait() != 0 and 'newer release' in node.said(), node.said())
    node.pawld = new.pawld
    node.start()


@pytest.mark.slow
def case_there_and_back(test, old, new):
    """Until the last node is upgraded each can go back; then the earlier release is refused, if it
    is of a lower level."""
    is_lower = old.cluster_version < new.cluster_version
    cluster, shop = _open_shop(test, old, new)
    first, second, third = test.random.sample(cluster.nodes, 3)
    for node, release in ((first, new), (first, old), (first, new), (second, new), (second, old)):
        _restart_with(node, release, kill=test.random.random() < 0.5)
        shop.wait_more(10)
    test.check('nothing keeps a node from going back',
               not is_lower or not any(_is_risen(node, new) for node in cluster.nodes))
    for node in (second, third):
        shop.kill(node, 'two at once')
        node.pawld = new.pawld
    for node in (second, third):
        node.start(wait=False)
    shop.finish()
    if is_lower:
        _go_back(test, cluster, third, old, new)
    else:
        _restart_with(third, old)
    cluster.wait_level()
    test.note('no harm was done')


def _wait_version(test, version, holders):
    def look():
        report = test.pawl_ok('-o', 'json', 'cluster', 'status').json
        found = {each['name']: each['reason'] for each in report['versionHeldBy']}
        if (report['clusterVersion'], found) != (version, holders):
            raise Failed(str(report))
        return True
    wait_until(f'cluster version {version}, held by {holders}', look)


def case_held_upgrade_goes_back_and_forward(test, old, new):
    """The procedure of upgrading.md, under load. The audit compares the acknowledged orders with
    the workers' ledgers."""
    held = old.cluster_version
    cluster, shop = _open_shop(test, old, new)
    holders = {node.name: 'older-release' for node in cluster.nodes}

    def restart(node, release, kill=False):
        shop.mark(node, 'restarted')
        _restart_with(node, release, kill)
        shop.wait_more(10)

    for node in cluster.nodes:
        hold_version(node, held)
        restart(node, new)
        holders[node.name] = 'setting'
        _wait_version(test, held, holders)
    shop.wait_more(30)
    for node in cluster.nodes:
        restart(node, old, kill=node is cluster.nodes[1])
    _wait_version(test, held, {})
    shop.wait_more(30)
    for node in cluster.nodes:
        restart(node, new)
    for node in cluster.nodes:
        _wait_version(test, held, holders)
        node.environment = None
        restart(node, new)
        del holders[node.name]
    _wait_version(test, new.cluster_version, {})
    shop.finish()


def _let_lead(test, cluster, nodes):
    """Whoever else leads is restarted until one of these does."""
    while (leader := cluster.leader()) not in nodes:
        leader.kill()
        leader.start()
    return leader


def _use_everything(test, what, nodes):
    """Each command at each of these nodes, whoever leads."""
    with open(HOLD) as file:  # the step of CHANGELOG.md for a file that both releases deploy
        hold = test.write('hold.yaml', file.read().replace(
            'document:\n', 'document:\n  metadata: { pawl: { defaults: safe } }\n'))
    for node in nodes:
        held, backup = f'{what}-{node.name}', test.path(f'{what}-{node.name}.pawl')
        for words in (('def', 'deploy', hold), ('def', 'ls'), ('def', 'show', 'hold'),
                      ('wf', 'start', 'hold', '--id', held), ('wf', 'show', held),
                      ('wf', 'ls'), ('wf', 'history', held), ('cluster', 'status'),
                      ('node', 'status'), ('cluster', 'voters', '3'), ('backup', 'create', backup)):
            test.pawl_ok(*words, at=node, namespace='shop')
        verified = test.spawn(f'verify-{what}-{node.name}', [test.pawld, '--verify', backup])
        if verified.wait() != 0:
            raise Failed(verified.log())


def case_half_way(test, old, new):
    """A cluster of two releases works for as long as it is left so."""
    cluster = _begin(test, old, new)
    for count in (1, 2):
        _restart_with(cluster.nodes[count - 1], new)
        for leading in (cluster.nodes[:count], cluster.nodes[count:]):
            leader = _let_lead(test, cluster, leading)
            for name, commands in (('old', old), ('new', new)):
                commands.use(test)
                _use_everything(test, f'{count}-{leader.name}-{name}',
                                [cluster.nodes[0], cluster.nodes[2]])  # one of each release
        new.use(test)
        test.note(f'{count} of 3 are upgraded, and every command works, whoever leads')
