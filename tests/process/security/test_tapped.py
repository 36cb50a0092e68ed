"""Somebody hears all that goes over the network, between nodes and to clients, from the first
command on. He learns no name, no payload and no key."""
import base64
import contextlib
import json
import re
import socket
import struct
import threading

import pytest

from cluster import wait_until
from stranger import Gone, Stranger

ETHERNET_BYTES, IP, OUTGOING, ALL_KINDS, RCVBUFFORCE = 14, 0x0800, 4, 3, 33
DEFINITION = """
document: {dsl: '1.0.3', namespace: default, name: hushed, version: '1.0.0'}
do:
  - a: {call: murmur.step, with: {card: unheard-4000, note: '${ .note }'}}
"""


class Tap(threading.Thread):
    """What TCP carries from and to these ports on loopback, by connection and direction."""

    def __init__(self, ports):
        super().__init__(daemon=True)
        self.ports, self.streams, self.is_over = set(ports), {}, False
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_KINDS))
        self.socket.setsockopt(socket.SOL_SOCKET, RCVBUFFORCE, 64 << 20)
        self.socket.bind(('lo', 0))
        self.socket.settimeout(0.1)
        self.start()

    def close(self):
        self.is_over = True
        self.join()
        self.socket.close()

    def run(self):
        while not self.is_over:
            try:
                packet, (_, kind, way, *_) = self.socket.recvfrom(1 << 17)
            except TimeoutError:
                continue
            if kind == IP and way == OUTGOING and packet[ETHERNET_BYTES + 9] == socket.IPPROTO_TCP:
                self._take(packet[ETHERNET_BYTES:])

    def _take(self, packet):
        segment = packet[(packet[0] & 15) * 4:]
        ends = struct.unpack_from('>HH', segment)
        if self.ports & set(ends):
            self.streams.setdefault(ends, bytearray()).extend(segment[(segment[12] >> 4) * 4:])

    def heard(self, text):
        return any(text in stream for stream in list(self.streams.values()))

    def heard_bytes(self, addresses):
        ports = {_port(address) for address in addresses}
        return sum(len(stream) for ends, stream in list(self.streams.items()) if ports & set(ends))


def _port(address):
    return int(address.split(':')[1])


def _key(text):
    return base64.urlsafe_b64decode(text + '=')


def _keys(test, cluster):
    """Of nodes, of the cluster and of who speaks to it, as texts and as bytes; a name for each."""
    texts = {}
    for node in cluster.nodes:
        with open(node.path('identity.json')) as file:
            identity = json.load(file)
        texts.update({f"the secret of {node.name}": identity['secret'],
                      "the cluster's secret": identity['clusterSecret']})
    with open(test.environment['PAWL_CONNECTION']) as file:
        line = file.read()
    for what in ('cluster', 'secret'):
        texts[f'{what}= of a connection'] = re.search(rf'\b{what}=([\w-]+)', line)[1]
    return {**{what: text.encode() for what, text in texts.items()},
            **{f'{what}, as bytes': _key(text) for what, text in texts.items()}}


def _say_in_the_open(node, text):
    with contextlib.suppress(Gone), Stranger(node.client) as stranger:
        stranger.send_bytes(text)


def case_nothing_is_said_in_the_open(test):
    if not test.is_isolated:
        pytest.skip('needs the permission to create namespaces')
    cluster = test.cluster(3)
    peers, clients = cluster.peers.split(','), cluster.addresses.split(',')
    tap = Tap(_port(address) for address in peers + clients)
    test.defer(tap.close)
    cluster.start()
    test.pawl_ok('cluster', 'init', '--voters', 3, at=cluster.nodes[0])
    tokens = [cluster.nodes[0].token() for _ in cluster.nodes[1:]]
    for node, token in zip(cluster.nodes[1:], tokens):
        test.pawl_ok('cluster', 'join', token, at=node)
    cluster.enter(cluster.nodes[0])
    test.pawl_ok('def', 'deploy', test.write('hushed.yaml', DEFINITION))
    test.spawn('worker', test.words('run', '--type', 'murmur.step', '--', 'cat'))
    ended = test.pawl_ok('wf', 'start', 'hushed', '--id', 'whispered-17', '-i',
                         '{"note": "not-for-you"}', '--wait')
    test.check('a workflow has run', 'not-for-you' in ended.out, ended)
    cluster.wait_level()
    wait_until('the tap to have heard all until now', lambda: _say_in_the_open(
        cluster.nodes[0], b'in the open') or tap.heard(b'in the open'), every_s=0.2)
    test.check('nodes and clients were heard',
               min(tap.heard_bytes(peers), tap.heard_bytes(clients)) > 4000)
    secrets = {word: word.encode() for word in (
        'hushed', 'murmur', 'unheard-4000', 'whispered-17', 'not-for-you', 'administrator')}
    secrets.update({'a token': token.encode() for token in tokens}, **_keys(test, cluster))
    heard = [what for what, secret in secrets.items() if tap.heard(secret)]
    test.check('no payload, no name and no key was', not heard, heard)
