"""Where a node listens is one thing, and where others reach it another: containers, translated
addresses, names that lead elsewhere from one moment to the next."""
import os

import pytest

from cluster import SUPPORT, free_ports, wait_until
from relay import Relay

HOLD = os.path.join(SUPPORT, 'hold.yaml')


def _start(test, workflow, **where):
    test.pawl_ok('wf', 'start', 'hold', '--id', workflow, namespace='shop', **where)


def case_relayed(test):
    """Nodes listen at all addresses of their machines, and are reached through relays alone."""
    if not test.is_isolated:
        pytest.skip('needs the permission to create namespaces')
    cluster = test.cluster(3)
    relays = []
    for node in cluster.nodes:
        inner = [f'0.0.0.0:{address.rsplit(":", 1)[1]}' for address in (node.peer, node.client)]
        outer = [Relay(port, address.replace('0.0.0.0', '127.0.0.1'))
                 for port, address in zip(free_ports(2), inner)]
        node.listen, (node.peer, node.client) = inner, (relay.address for relay in outer)
        relays += outer
    cluster.form()
    test.pawl_ok('def', 'deploy', HOLD)
    _start(test, 'through-relays', nodes=cluster.addresses)
    members = cluster.leader().status()['members']
    test.check('members are known by the addresses of their relays',
               {m['peerAddress'] for m in members} == {n.peer for n in cluster.nodes} and
               {m['clientAddress'] for m in members} == {n.client for n in cluster.nodes}, members)
    test.check('and spoken to through them', sum(relay.passed for relay in relays[::2]) >= 3)
    killed = cluster.leader()
    killed.kill()
    _start(test, 'after-a-kill', nodes=cluster.addresses)
    killed.start()
    cluster.wait_level()
    test.note('a killed leader is followed by another, and comes back')


def _name(node):
    return f'{node.name}.pawl.test'


def _hosts(test, cluster, places):
    """In place: the nodes have this very file."""
    with open(test.path('hosts'), 'w') as file:
        file.write('127.0.0.1 localhost\n')
        file.writelines(f'{places.get(node, "127.0.0.1")} {_name(node)}\n'
                        for node in cluster.nodes)


def _listen_at(node, host):
    node.listen = [f'{host}:{address.rsplit(":", 1)[1]}' for address in (node.peer, node.client)]


def case_renamed(test):
    """One node after the other goes to another machine, and its name with it; nobody else is told,
    nor restarted."""
    if not test.is_isolated:
        pytest.skip('needs the permission to create namespaces')
    cluster, places = test.cluster(3), {}
    _hosts(test, cluster, places)
    for node in cluster.nodes:
        _listen_at(node, '127.0.0.1')
        node.peer = node.peer.replace('127.0.0.1', _name(node))
        node.client = node.client.replace('127.0.0.1', _name(node))
        node.within = ['unshare', '--mount', 'sh', '-c',
                       'mount --bind "$0" /etc/hosts && exec "$@"', test.path('hosts')]
    cluster.form()
    test.pawl_ok('def', 'deploy', HOLD, at=cluster.nodes[0])
    for number, node in enumerate(cluster.nodes):
        node.stop()
        places[node] = f'127.0.0.{number + 2}'
        _hosts(test, cluster, places)
        _listen_at(node, places[node])
        node.start()
        cluster.wait_level()
        _start(test, f'moved-{node.name}', at=node)
        wait_until('all to be heard', lambda: all(
            member['lastHeardMs'] < 5000 for member in cluster.leader().status()['members']))
        test.note(f'{node.name} is found where its name leads now')


def _is_whole(told):
    return ([node['up'] for node in told['nodes']] == [True] * 3 and told['failureTolerance'] == 1
            and told['restartNext'])


def case_status_by_one_address(test):
    """Clients reach one node, and it tells how all of them are."""
    cluster, relays = test.cluster(3), []
    for node, port in zip(cluster.nodes, free_ports(3)):
        node.listen = (node.peer, node.client)
        relays.append(Relay(port, node.client))
        node.client = relays[-1].address
    cluster.form()
    for relay in relays:
        relay.close()

    def report(**where):
        return test.pawl_ok('-o', 'json', 'cluster', 'status', **where).json
    asked, killed, paused = cluster.nodes
    cluster.wait_level()
    wait_until('nothing to be wrong', lambda: not report(at=asked)['problems'])
    for what, where in (('an address', {'nodes': asked.listen[1]}), ('a socket', {'at': asked})):
        test.check_soon(f'by {what} of one node all are seen', lambda: _is_whole(report(**where)))

    def report_without(lost):
        """A busy node can miss one survey, and is then reported as down too."""
        told = report(at=asked)
        return [node['name'] for node in told['nodes'] if not node['up']] == [lost.name] and told
    killed.kill()
    told = wait_until('only the dead node to be down', lambda: report_without(killed))
    test.check('who is dead is named, and nobody may be restarted', told['restartNext'] is None and
               any(killed.name in problem for problem in told['problems']), told)
    killed.start()
    cluster.wait_level()
    wait_until('it to be seen again', lambda: not report(at=asked)['problems'])
    paused.pause()
    test.check_soon('so is who says nothing', lambda: report_without(paused))
    paused.resume()
