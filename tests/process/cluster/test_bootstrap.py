"""From empty directories to a cluster, and what a node refuses on the way."""
import json
import os
import socket
import struct

import pytest

from cluster import SUPPORT, Cluster, copy_directory, wait_until
from stranger import Gone, Stranger


def case_init(test):
    cluster = test.cluster(3).start()
    for node in cluster.nodes:
        status = node.status()
        test.check(f'{node.name} waits and says for what',
                   status['role'] == 'waiting' and 'pawl cluster join' in status['waitingFor'],
                   status)

    def is_told(outcome):
        return outcome.code == 5 and 'NOT_BOOTSTRAPPED' in outcome.err

    early = test.pawl_expiring('-o', 'json', 'wf', 'ls', at=cluster.nodes[0])
    test.check('a request before init is told to try again', is_told(early), early)
    met = test.pawl('--timeout', '1s', 'wf', 'ls')
    test.check('and at the ports nobody is met', met.code == 5, met)
    last = cluster.init()
    test.check('the last one joins as the third', last.code == 0 and last.json['nodeId'] == '3',
               last)
    cluster.leader()
    leaders = wait_until('every node to know one leader', lambda: _known_leader(cluster))
    test.check('every node knows one leader', leaders)
    again = cluster.init()
    test.check('the same commands again are harmless',
               again.code == 0 and again.json == {**last.json, 'existing': True}, again)
    test.check('the nodes know one cluster', {_cluster_id(node) for node in cluster.nodes}
               == {last.json['clusterId']})
    for node in cluster.nodes:
        node.stop()
        node.start(wait=False)
    cluster.leader()
    test.note('the cluster comes back from its directories')


def _known_leader(cluster):
    states = [node.status() for node in cluster.nodes]
    leaders = {state['leader'] for state in states}
    return len(leaders) == 1 and leaders != {0}


def _cluster_id(node):
    with open(node.path('identity.json')) as file:
        return json.load(file)['cluster']


def _made(test, node):
    outcome = test.pawl('-o', 'json', 'cluster', 'init', '--voters', 1, at=node)
    return outcome.code == 0 and outcome.json


def case_init_cut_short(test):
    """The node dies while it becomes a cluster, at each stage of that: the same command finishes
    what was begun, and makes no second one."""
    for i, failpoint in enumerate(('membership-decided', 'membership-written', 'log-opened',
                                   'membership-started')):
        node = test.cluster(1).start().nodes[0]
        node.failpoints.exit_at(failpoint)
        inits = [test.spawn(f'init-{i}-{k}', test.words('--timeout', '5s', 'cluster', 'init',
                                                        '--voters', 1, at=node)) for k in range(2)]
        node.wait_exit_at(failpoint)
        written = os.path.exists(node.path('identity.json')) and _cluster_id(node)
        node.start()
        for init in inits:
            init.wait()
        outcome = wait_until('init to be done', lambda: _made(test, node))
        test.check(f'init {i}, asked twice and cut short, is finished by the next one',
                   written in (False, outcome['clusterId']), (written, outcome))
        node.kill()


def _send(address, data):
    with Stranger(address, deadline_s=10) as stranger:
        try:
            stranger.send_bytes(data)
            stranger.socket.settimeout(0.2)
            stranger.socket.recv(4096)
        except (Gone, OSError):
            pass


@pytest.mark.random
def case_strangers(test):
    """Bytes from whoever finds the ports, and where frames are read without a seal."""
    cluster = test.cluster(3).form()
    node = cluster.nodes[0]
    texts = [b'GET / HTTP/1.1\r\nHost: x\r\n\r\n', b'\xff' * 4096, b'\0' * 4096,
             struct.pack('<IB3x', 0xffffffff, 1), struct.pack('<IB3x', 4, 1) + b'\xdf\xff\xff\xff']
    for frame_type in range(0, 40, 3):
        body = test.random.randbytes(test.random.randrange(200))
        texts.append(struct.pack('<IB3x', len(body), frame_type) + body)
    for text in texts:
        for address in (node.peer, node.client, node.socket):
            _send(address, text)
    connections = [socket.create_connection(('127.0.0.1', int(node.client.rsplit(':', 1)[1])),
                                            timeout=10) for _ in range(300)]
    for connection in connections:
        connection.close()
    test.check('no node ends over what strangers send',
               all(node.is_running() for node in cluster.nodes), node.log()[-2000:])
    test.check('and the cluster serves', test.pawl('wf', 'ls').code == 0)
    cluster.wait_level()


def case_quorum_lost(test):
    """A node that is left alone says how many answer, and how many are needed."""
    cluster = test.cluster(3).form()
    last, first, second = cluster.nodes
    test.check_soon('with a leader it waits for nothing',
                    lambda: 'waitingFor' not in cluster.leader().status())
    first.kill()
    second.kill()
    text = wait_until('the reason',
                      lambda: '1 of 3 nodes answers, 2 are needed' in last.status().get(
        'waitingFor', '') and last.status()['waitingFor'])
    test.check('the status says that the quorum is lost', 'quorum' in text, text)
    asked = test.pawl_expiring('wf', 'ls')
    test.check('so does any command',
               asked.code == 5 and '1 of 3 nodes answers, 2 are needed' in asked.err, asked)
    first.start()
    test.check_soon('with two of three it serves',
                    lambda: 'waitingFor' not in cluster.leader().status())


@pytest.mark.quick
def case_one_node(test):
    cluster = test.cluster(1).form()
    test.check('a cluster of one is its own quorum', cluster.leader() is cluster.nodes[0])
    cluster.nodes[0].kill()
    cluster.nodes[0].start()
    test.check('and leads again after a kill', cluster.leader() is cluster.nodes[0])


@pytest.mark.quick
def case_data_directory(test):
    cluster = test.cluster(1).form()
    node = cluster.nodes[0]
    second = test.spawn('second',
                        [test.pawld, '--data', node.data, '--name', 'second', '--peer',
                         '127.0.0.1:0', '--client', '127.0.0.1:0'])
    test.check('a second process on the directory is refused',
               second.wait() == 1 and 'PAWL_LOCKED' in second.log(), second.log())
    test.check('the first one goes on', node.status()['role'] == 'leader')
    taken = test.spawn('taken',
                       [test.pawld, '--data', test.path('taken'), '--peer', node.peer, '--client',
                        node.client])
    test.check('a port that is taken is an error', taken.wait() == 1 and node.peer in taken.log(),
               taken.log())
    for name, words in (('no-data', []),
                        ('unknown', ['--data', test.path('x'), '--frobnicate'])):
        usage = test.spawn(name, [test.pawld] + words)
        test.check(f'wrong usage ({name}) ends with 2',
                   usage.wait() == 2 and 'hint: pawld --help' in usage.log(), usage.log())
    said = test.spawn('help', [test.pawld, '--help'])
    said.wait()
    for command in ('init', 'join'):
        known = test.pawl('cluster', command, '--help')
        test.check(f'what --help says to run next exists: {command}',
                   f'pawl cluster {command}' in said.log() and known.code == 0, said.log())
    nowhere = test.spawn('nowhere', [test.pawld, '--data', test.path('missing', 'deeper'), '--peer',
                                     test.unused_address(), '--client', test.unused_address()])
    test.check('a directory that cannot be made is an error',
               nowhere.wait() == 1 and 'PAWL_IO' in nowhere.log(), nowhere.log())


def case_other_cluster(test):
    """A node of another cluster at a member's address is not taken for the member."""
    stranger = Cluster(test, 1)
    stranger.start()
    test.check('another cluster is formed', stranger.init().code == 0)
    impostor = stranger.nodes[0]
    impostor.stop()
    cluster = test.cluster(3)
    gone = cluster.nodes[2]
    gone.peer, gone.client = impostor.peer, impostor.client
    cluster.connect()
    cluster.form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    members = [node for node in cluster.nodes if node is not gone]
    known = ','.join(node.client for node in members)
    gone.stop()
    impostor.start()
    test.pawl_ok('wf', 'start', 'hold', '--id', 'with-the-impostor', namespace='shop', nodes=known)
    status = impostor.status()
    test.check('the impostor stays in its own cluster',
               status['cluster'] != cluster.leader(members).status()['cluster'], status)
    leader = cluster.leader(members)
    other = next(node for node in members if node is not leader)
    other.stop()
    alone = test.pawl('--timeout', '3s', 'wf', 'start', 'hold', '--id', 'no-quorum',
                      namespace='shop', nodes=known)
    test.check('the impostor makes no quorum', alone.code == 5, alone)
    impostor.stop()
    gone.start()
    other.start()
    cluster.wait_level()
    test.note('the member is taken back')
    gone.stop()
    node = gone
    with open(impostor.path('identity.json')) as file:
        foreign = file.read()
    copy_directory(node.data, test.path('mixed'))
    with open(test.path('mixed', 'identity.json'), 'w') as file:
        file.write(foreign)
    mixed = test.spawn('mixed',
                       [test.pawld, '--data', test.path('mixed'), '--peer', node.peer, '--client',
                        node.client])
    test.check('the log of another cluster is refused',
               mixed.wait() == 1 and 'PAWL_WRONG_CLUSTER' in mixed.log(), mixed.log())


def case_who_was_there_before(test):
    """A worker at the socket of a node that becomes a cluster later."""
    node = test.cluster(1).start().nodes[0]
    worker = test.spawn('worker', test.words('run', '--type', 'a', '--', 'cat', at=node))
    wait_until('it to wait', lambda: 'not serving a yet' in worker.log())
    test.pawl_ok('cluster', 'init', '--voters', 1, at=node)
    test.check_soon('it serves once there is a cluster', lambda: 'serving a in' in worker.log())
