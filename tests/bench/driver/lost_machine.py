"""Counts the stopped runs that one lost machine of three leaves, by a service's own books.

The connectors send POSTs to a named service that has no idempotency key. A follower's machine is
lost for longer than a lease, and then returns with the same processes."""

import contextlib
import http.server
import importlib
import json
import os
import signal
import sys
import threading
import time
import urllib.request
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from figures import Figures
from harness import NAMESPACE, ROOT, BenchError
from served import LOOPBACK, Placement, ServedCluster, served_cluster

POSTS_PER_SECOND = 200
SERVICE_SECONDS = 0.05
HEALTHY_SECONDS = 3
LOST_SECONDS = 12  # the lease is 10 s
WAIT_SECONDS = 60
PAYMENT = {'call': 'api.bank', 'with': {'method': 'post', 'path': '/${ .id }'}}


@contextlib.contextmanager
def bank(host: str) -> Iterator[tuple[str, list[str]]]:
    """Yields the service's address, and the IDs of the payments that it has received."""
    books: list[str] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            books.append(self.path[1:])
            time.sleep(SERVICE_SECONDS)
            self.send_response_only(204)
            self.end_headers()

    class Server(http.server.ThreadingHTTPServer):
        request_queue_size = POSTS_PER_SECOND

    with Server((host, 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f'http://{host}:{server.server_port}', books
        finally:
            server.shutdown()


def wait_for(what: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise BenchError(f'waited {WAIT_SECONDS} s for {what}')
        time.sleep(0.2)


class Payer:
    """Starts and inspects payments through the first machine's gateway."""

    def __init__(self, cluster: ServedCluster) -> None:
        self.environment = cluster.environment
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        self.ids: list[str] = []

    def call(self, path: str, body: object = None) -> Any:
        scope = '' if path == 'cluster' else f'namespaces/{NAMESPACE}/'
        request = urllib.request.Request(
            f'{self.environment["PAWL_URL"]}/v1/{scope}{path}',
            None if body is None else json.dumps(body).encode(),
            {
                'Authorization': f'Bearer {self.environment["PAWL_TOKEN"]}',
                'Content-Type': 'application/json',
            },
        )
        try:
            with self.opener.open(request, timeout=WAIT_SECONDS) as response:
                return json.load(response)
        except OSError as error:
            raise BenchError(f'{request.full_url}: {error}') from None

    def pay(self, seconds: int) -> None:
        begin = time.monotonic()
        for n in range(seconds * POSTS_PER_SECOND):
            time.sleep(max(0, begin + n / POSTS_PER_SECOND - time.monotonic()))
            name = f'p{len(self.ids)}'
            self.call('workflows', {'definition': 'pay', 'workflowId': name, 'input': {'id': name}})
            self.ids.append(name)

    def at_rest(self, name: str) -> Figures:
        run: Figures = {}

        def is_at_rest() -> bool:
            run.update(self.call(f'workflows/{name}'))
            return bool(run['status'] != 'running')

        wait_for(f'the end of {name}', is_at_rest)
        return run

    def wait_for_connectors(self) -> None:
        """A discarded assignment occupies a slot until the connector has returned it."""

        def are_idle() -> bool:
            serving = [w for w in self.call('workers')['workers'] if 'api.bank' in w['types']]
            return [(w['state'], w['busySlots']) for w in serving] == [('serving', 0)] * 3

        wait_for('three idle connectors', are_idle)


def audit(runs: dict[str, Figures], books: list[str]) -> Figures:
    """`wrong` counts payments that arrived twice, or otherwise than their runs claim."""
    received = Counter(books)
    unknown = {name for name, run in runs.items() if run.get('unknownOutcomes')}
    completed = {name for name, run in runs.items() if run['status'] == 'completed'}
    return {
        'stopped': len(runs) - len(completed),
        'unknown': len(unknown),
        'never_sent': sum(received[name] == 0 for name in runs.keys() - completed),
        'wrong': sum(
            received[name] > 1 if name in unknown else received[name] != (name in completed)
            for name in runs
        ),
    }


def measure(
    programs: Path,
    placement: Placement,
    bank_host: str,
    set_lost: Callable[[ServedCluster, int, bool], None],
) -> Figures:
    with contextlib.ExitStack() as stack:
        url, books = stack.enter_context(bank(bank_host))
        resources = {'api': {'bank': {'url': url}}}
        namespaces = {NAMESPACE: {'resources': resources}}
        more = {'tls': 'none', 'listen': 'host', 'namespaces': namespaces}
        cluster = stack.enter_context(
            served_cluster(has_statistics=False, programs=programs, placement=placement, more=more)
        )
        cluster.deploy('pay', [{'pay': PAYMENT}], metadata={'pawl': {'defaults': 'safe'}})
        payer = Payer(cluster)
        payer.wait_for_connectors()

        roles = {node['name']: node['role'] for node in payer.call('cluster')['nodes']}
        victim = 2 if roles['n3'] == 'leader' else 3
        payer.pay(HEALTHY_SECONDS)
        set_lost(cluster, victim, True)
        try:
            payer.pay(LOST_SECONDS)
            lost = audit({name: payer.at_rest(name) for name in payer.ids}, books)
        finally:
            set_lost(cluster, victim, False)

        payer.wait_for_connectors()
        returned = audit({name: payer.at_rest(name) for name in payer.ids}, books)
        return {'posts': len(payer.ids), 'while_lost': lost, 'after_return': returned}


def measure_frozen(programs: Path) -> Figures:
    def set_lost(cluster: ServedCluster, machine: int, is_lost: bool) -> None:
        for pids in cluster.part_pids.values():
            os.kill(pids[machine - 1], signal.SIGSTOP if is_lost else signal.SIGCONT)

    return measure(programs, LOOPBACK, '127.0.0.1', set_lost)


def measure_cut_off(programs: Path) -> Figures | None:
    """Gives each machine a network namespace. Returns None without the permission for that."""
    sys.path.append(str(ROOT / 'tests' / 'process' / 'support'))
    support = importlib.import_module('network')

    def set_lost(_: ServedCluster, machine: int, is_lost: bool) -> None:
        link = support.CUT if is_lost else support.GOOD
        network.set_both(link, [machine], [1, 2, 3, support.TEST])

    with importlib.import_module('namespaces').private_network() as is_private:
        if not is_private:
            return None
        with contextlib.closing(support.Network(3, seed=0)) as network:
            placement = Placement(support.address_of, network.words)
            return measure(programs, placement, support.address_of(support.TEST), set_lost)
