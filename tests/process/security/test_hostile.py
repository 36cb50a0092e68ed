"""Strangers and clients who mean harm: nobody else may lose more than a moment, and no node may
end."""
import base64
import contextlib
import hashlib
import json
import os
import resource
import threading
import time

import pytest

from cluster import wait_until
from seals import CLIENT, PEER, Seal, preamble, record
from stranger import (APPEND, COMMAND, CONFIGURATION, DEPLOY, HELLO, INIT, NOOP, PEER_HELLO,
                      PEER_RAFT, REQUEST, SHOW, START, STATUS, Gone, Stranger, entry, frame,
                      peer_hello, raft_message)

HEAD = "document: {dsl: '1.0.3', namespace: default, name: %s, version: '1.0.0', " \
       "metadata: {pawl: {defaults: standard}}}\n"
LIGHT = HEAD % 'light' + 'do:\n  - a: {set: {done: true}}\n'
UNAUTHENTICATED = 64
# Harm that blocks the leader this long deposes it, and fails the case; a busy machine does not.
TIMING = {'election_timeout': '2s'}
GREETING_BYTES = 98  # of a node, to anybody: two keys, one of them sealed
ENDLESS = HEAD % 'endless' + 'do:\n  - a: {set: {v: 1}}\n  - b: {set: {v: 2}, then: a}\n'


@pytest.fixture(autouse=True)
def _many_descriptors():
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limits[1], limits[1]))
    yield
    resource.setrlimit(resource.RLIMIT_NOFILE, limits)


def _formed(test):
    cluster = test.cluster(3, **TIMING).form()
    test.pawl_ok('def', 'deploy', test.write('light.yaml', LIGHT))
    return cluster, cluster.leader()


def _at_leader(leader):
    """A client who may do everything, and does not keep to the rules."""
    stranger = Stranger(leader.socket).greet()
    if stranger.attach() != 0:
        raise Gone()
    return stranger


def _check_unharmed(test, cluster, leader, term):
    test.pawl_ok('wf', 'start', 'light', deadline_s=20)
    test.check('every node runs', all(node.is_running() for node in cluster.nodes))
    status = leader.status()
    test.check('the leader has kept its role', (status['role'], status['term']) == ('leader', term),
               status)


class Thief:
    """Has copied the directory of a member, and speaks as that one."""

    def __init__(self, member):
        with open(member.path('identity.json')) as file:
            identity = json.load(file)
        self.member, self.node = member, identity['node']
        self.cluster = bytes.fromhex(identity['cluster'].replace('-', ''))
        self.secret, cluster_secret = (base64.urlsafe_b64decode(identity[name] + '=')
                                       for name in ('secret', 'clusterSecret'))
        self.prologue = hashlib.blake2b(self.cluster, key=cluster_secret, digest_size=32).digest()

    def _dial(self, node, secret, hello):
        stranger = Stranger(node.peer, seal=Seal(PEER, secret, self.prologue))
        stranger.send(PEER_HELLO, hello)
        stranger.hello = stranger.read_until(PEER_HELLO)
        return stranger

    def learn_process(self, other):
        """Nobody is heard as a member whose own process still speaks, so the thief says that he is
        that process. Members tell it to each other, so he is another one first, which is down."""
        with wait_until(f'the thief to be heard as {other.member.name}',
                        lambda: other.dial(self.member, self.node, os.urandom(16))) as stranger:
            self.process = stranger.hello[9]

    def is_heard_as_nobody(self, receiver):
        """With a key of his own, and the cluster's secret."""
        hello = peer_hello(self.cluster, 99, receiver.status()['node'],
                           f7=receiver.test.unused_address())
        with contextlib.suppress(Gone):
            self._dial(receiver, None, hello).close()
            return True
        return False

    def dial(self, node, receiver, process=None):
        """False: it is refused."""
        stranger = self._dial(node, self.secret, peer_hello(
            self.cluster, self.node, receiver, f7=self.member.peer, f9=process or self.process))
        return stranger if not stranger.hello.get(10) else None


def case_forged_appends(test):
    """From somebody who has the leader's keys, and says that he is it: what a follower could not
    apply it must not take."""
    cluster, leader = _formed(test)
    before = leader.status()
    follower = cluster.followers()[0]
    place = follower.status()
    term, last = before['term'], place['lastIndex']
    thief = Thief(leader)
    test.check('a second process of a node that lives is not heard',
               thief.dial(follower, place['node'], os.urandom(16)) is None)
    other = next(node for node in cluster.nodes if node not in (leader, follower))
    other.stop()
    thief.learn_process(Thief(other))
    other.start()
    bad = [(COMMAND, b'garbage'), (COMMAND, b''), (CONFIGURATION, b'garbage'), (NOOP, b'x'),
           (COMMAND, entry(1, b'')), (COMMAND, entry(99, b'no table')),
           (COMMAND, entry(1, b'cut')[:-1])]
    appends = [dict(f6=last, f7=term, f8=last + 1, entries=[(term, *one)]) for one in bad]
    appends.append(dict(f6=last, f7=term, entries=[(term, COMMAND, b'garbage')] * 5000))
    for fields in appends:
        with thief.dial(follower, place['node']) as stranger:
            stranger.send(PEER_RAFT, raft_message(before['node'], place['node'], APPEND, term,
                                                  **fields))
    with thief.dial(follower, place['node']) as stranger:
        stranger.send(PEER_RAFT, raft_message(before['node'], place['node'], APPEND, 1 << 62))
    test.pawl_ok('wf', 'start', 'light')
    cluster.wait_level()
    _check_unharmed(test, cluster, leader, term)
    test.check_soon('they were read: what a leader could say is believed',
                    lambda: _lead(thief, follower, term + 1) > term)


def case_secret_of_the_cluster(test):
    """It is in every backup, and on the disk of every node that has left. It makes nobody a member.
    """
    cluster, leader = _formed(test)
    term = leader.status()['term']
    thief = Thief(leader)
    heard = [node.name for node in cluster.nodes if thief.is_heard_as_nobody(node)]
    test.check('who belongs to nobody is heard by nobody', not heard, heard)
    _check_unharmed(test, cluster, leader, term)


def _lead(thief, follower, term):
    """In that term, behind all that the follower has; the term that it is in then."""
    place = follower.status()
    with thief.dial(follower, place['node']) as stranger:
        stranger.send(PEER_RAFT, raft_message(thief.node, place['node'], APPEND, term,
                                              f6=place['lastIndex'], f7=term - 1))
        return follower.status()['term']


def _hear(address, data):
    """What whoever says this hears before he is left."""
    heard = b''
    with Stranger(address) as stranger:
        with contextlib.suppress(Gone):
            stranger.send_bytes(data)
        with contextlib.suppress(ConnectionError):
            while more := stranger.socket.recv(1 << 16):
                heard += more
    return heard


def case_strangers_speak(test):
    """With nothing but the address of a port: plain frames, rubbish, and parts of a handshake."""
    cluster, leader = _formed(test)
    before = leader.status()
    term, cluster_id = before['term'], bytes.fromhex(before['cluster'].replace('-', ''))
    plain = {
        'a hello that is none': frame(HELLO, b'rubbish'),  # for a real one, see tests/compat
        'a request': frame(REQUEST, {1: 1, 3: term, 4: 0, 5: b'r' * 16, 6: STATUS, 7: b''}),
        'the hello of a node': frame(PEER_HELLO, peer_hello(cluster_id, 2, before['node'])),
        'an append': frame(PEER_RAFT, raft_message(2, before['node'], APPEND, term + 1)),
        'rubbish': os.urandom(4096),
        'another protocol': b'GET / HTTP/1.1\r\nHost: pawl\r\n\r\n',
        'a version to come': preamble(CLIENT, version=9) + os.urandom(64),
        'a plane that is none': preamble(7) + os.urandom(64),
        'a message without end': preamble(CLIENT) + b'\xff\xff' + os.urandom(4096)}
    greetings = {
        'a handshake that ends in rubbish': Seal(PEER).first() + record(os.urandom(64)),
        'half a handshake, and silence': Seal(CLIENT).first()}
    for what, data in {**plain, **greetings}.items():
        heard = [_hear(port, data) for port in (leader.client, leader.peer)]
        told = GREETING_BYTES if what in greetings else 0
        test.check(f'{what} opens nothing', [len(answer) for answer in heard] == 2 * [told], heard)
        test.pawl_ok('wf', 'start', 'light', deadline_s=20)
    _check_unharmed(test, cluster, leader, term)


def _welcomed(address, count):
    """Connections of so many keys that nobody knows, of those that are let wait."""
    welcomed = []
    for _ in range(count):
        with contextlib.suppress(Gone):
            welcomed.append(Stranger(address, seal=Seal(CLIENT)).greet())
    return welcomed


def case_strangers_with_keys(test):
    """Who makes a key of his own can say hello. Nothing is done for him, and many of them take
    nobody's place."""
    cluster, leader = _formed(test)
    term = leader.status()['term']
    strangers = _welcomed(leader.client, 300)
    test.check('only so many are let wait', 0 < len(strangers) < 300, len(strangers))
    test.check('none of them is attached', strangers[0].attach() == UNAUTHENTICATED)
    answers = [strangers[0].ask(kind, body).get(2, 0) for kind, body in (
        (STATUS, {}), (SHOW, {2: 'light'}), (START, {2: 'light'}), (DEPLOY, {1: LIGHT}),
        (INIT, {}))]
    test.check('and nothing is done for them', answers[0] == UNAUTHENTICATED and all(answers),
               answers)
    _check_unharmed(test, cluster, leader, term)
    for stranger in strangers:
        stranger.close()


class Flood(threading.Thread):
    """So many silent connections, kept up against whatever closes them."""

    def __init__(self, address, count):
        super().__init__(daemon=True)
        self.address, self.count, self.opened, self.is_over = address, count, 0, threading.Event()
        self.start()

    def run(self):
        held = []
        while not self.is_over.wait(0.01):
            held = [stranger for stranger in held if not _is_gone(stranger)]
            for _ in range(min(200, self.count - len(held))):
                try:
                    held.append(Stranger(self.address, deadline_s=5))
                except OSError:
                    break
                self.opened += 1
        for stranger in held:
            stranger.close()

    def end(self):
        self.is_over.set()
        self.join()


def _is_gone(stranger):
    stranger.socket.setblocking(False)
    try:
        is_gone = not stranger.socket.recv(1 << 16)
    except BlockingIOError:
        return False
    except OSError:
        is_gone = True
    if is_gone:
        stranger.close()
    return is_gone


def case_silent_strangers(test):
    """They fill both ports of the leader while its followers are started again."""
    cluster, leader = _formed(test)
    term = leader.status()['term']
    floods = [Flood(leader.peer, 150), Flood(leader.client, 4400)]
    wait_until('the ports to be full', lambda: all(flood.opened > flood.count for flood in floods))
    for follower in [node for node in cluster.nodes if node is not leader]:
        follower.kill()
        follower.start()
        test.pawl_ok('wf', 'start', 'light', deadline_s=20)
        wait_until(f'{follower.name} to follow',
                   lambda: follower.status()['commitIndex'] >= leader.status()['commitIndex'])
    for flood in floods:
        flood.end()
    cluster.wait_level()
    _check_unharmed(test, cluster, leader, term)


def case_silent_strangers_where_descriptors_are_few(test):
    """The log goes on into new segments although strangers take every connection that the leader
    gives."""
    cluster = test.cluster(3, **TIMING)
    for node in cluster.nodes:
        node.words = lambda words=node.words: ['prlimit', '--nofile=1024', *words()]
    cluster.form()
    test.pawl_ok('def', 'deploy', test.write('light.yaml', LIGHT))
    leader = cluster.leader()
    term = leader.status()['term']
    held, first_segment = _at_leader(leader), leader.newest_segment()
    flood = Flood(leader.client, 1100)
    wait_until('the port to be full', lambda: flood.opened > flood.count)
    for i in range(40):
        held.ask(START, {2: 'light', 4: f'large-{i}', 5: 'x' * 900000})
    flood.end()
    cluster.wait_level()
    test.check('the log has gone on', leader.newest_segment() > first_segment)
    _check_unharmed(test, cluster, leader, term)
    held.close()


def case_many_ask_without_end(test):
    """Requests that nothing counts, faster than they can be answered, on many connections at
    once."""
    cluster, leader = _formed(test)
    term = leader.status()['term']
    one = frame(REQUEST, {1: 1, 3: 0, 4: 0, 5: b'r' * 16, 6: STATUS, 7: b''})
    strangers = [Stranger(leader.socket).greet() for _ in range(300)]
    for stranger in strangers:
        stranger.socket.setblocking(False)
    unsent = {}
    end = time.monotonic() + 4  # the longest election timeout
    while time.monotonic() < end:
        for stranger in strangers:
            with contextlib.suppress(OSError):
                data = unsent.get(stranger) or one * 1400
                unsent[stranger] = data[stranger.socket.send(data):]
            with contextlib.suppress(OSError):
                stranger.socket.recv(1 << 20)
    for stranger in strangers:
        stranger.close()
    cluster.wait_level()
    _check_unharmed(test, cluster, leader, term)


def case_clients_leave_together(test):
    cluster, leader = _formed(test)
    term = leader.status()['term']
    clients = [Stranger(leader.socket).greet() for _ in range(3000)]
    for client in clients:
        client.close()
    _check_unharmed(test, cluster, leader, term)


def case_large_answers_nobody_reads(test):
    cluster, leader = _formed(test)
    term = leader.status()['term']
    asker = _at_leader(leader)
    asker.ask(START, {2: 'light', 4: 'large', 5: {'text': 'x' * 900000}})
    try:
        for _ in range(3000):
            asker.request(SHOW, {2: 'large'})
    except (Gone, OSError):
        pass
    _check_unharmed(test, cluster, leader, term)
    asker.close()


def case_one_connection_of_many_sessions(test):
    cluster, leader = _formed(test)
    term = leader.status()['term']
    stranger = _at_leader(leader)
    stranger.session = bytes(16)[:-1] + b'x'
    stranger.send(HELLO, {1: 1, 2: 1, 4: stranger.session})
    test.check('a second session on one connection closes it', stranger.is_closed_by_node())
    _check_unharmed(test, cluster, leader, term)


def case_endless_definition(test):
    cluster, leader = _formed(test)
    term = leader.status()['term']
    asker = _at_leader(leader)
    asker.ask(DEPLOY, {1: ENDLESS})
    for i in range(20):
        asker.ask(START, {2: 'endless', 4: f'endless-{i}'})
    begin = time.monotonic()
    for _ in range(20):
        test.pawl_ok('wf', 'start', 'light', deadline_s=20)
    test.note(f'a start took {(time.monotonic() - begin) / 20 * 1000:.0f} ms among endless ones')
    _check_unharmed(test, cluster, leader, term)
    asker.close()
