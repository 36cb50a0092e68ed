"""P20 at a node's sockets. tests/node/replica/admission_test.c covers the other resources."""
import contextlib
import re

from cluster import wait_until
from seals import CLIENT, Seal
from stranger import FRAME_HEAD, REQUEST, Gone, Stranger

BUSY, MIB = 23, 1 << 20


def case_connections_and_buffers(test):
    cluster = test.watched(1)
    node = cluster.nodes[0]
    node.words = lambda words=node.words: ['prlimit', '--nofile=576', *words()]
    cluster.form()

    def metric(name, resource):
        text = node.metrics()
        return int(re.search(rf'pawl_share_{name}{{resource="{resource}"}} (\d+)', text)[1])

    def connect(address, **named):
        connection = Stranger(address, **named)
        test.defer(connection.close)
        return connection

    # Frames that are never finished, under keys that the node does not know.
    unfinished = [connect(node.client, seal=Seal(CLIENT)).greet() for _ in range(12)]
    for connection in unfinished:
        with contextlib.suppress(Gone):
            connection.send_bytes(FRAME_HEAD.pack(7 * MIB, REQUEST) + bytes(5 * MIB))
    wait_until('three to be closed', lambda: metric('rejections_total', 'buffer_bytes') >= 3)
    assert 0 < metric('used', 'buffer_bytes') <= 64 * MIB
    for connection in unfinished:
        connection.close()
    wait_until('the buffers to be freed', lambda: metric('used', 'buffer_bytes') == 0)

    # Local clients are one credential. Silent connections then take the rest.
    assert metric('limit', 'connections') == 288
    welcomes = [connect(node.socket).greet().welcome for _ in range(260)]
    refused = [welcome for welcome in welcomes if BUSY in welcome.values() and
               'share of this node' in str(welcome)]
    assert 4 <= len(refused) <= 6
    silent = [connect(node.client) for _ in range(60)]
    assert connect(node.client, seal=Seal(CLIENT)).greet().welcome
    assert metric('rejections_total', 'connections') == len(refused)
    assert silent[0].is_closed_by_node()
