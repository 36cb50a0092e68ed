"""Workers behind nginx, which spreads their requests over two gateways without affinity."""

import collections
import concurrent.futures
import http.client
import json
import os
import random
import threading
import time
import uuid

import pytest
from cluster import ROOT, SHIPPED, listens, wait_until
from gateway import Gateway

NGINX = os.path.join(ROOT, 'build', 'tools', 'nginx')
TYPES = ['ledger.open', 'ledger.pay', 'ledger.close']
DEFINITION = """
document: { dsl: '1.0.3', namespace: shop, name: ledger, version: '1.0.0' }
do:
  - open: { call: ledger.open, with: { done: [] } }
  - pay: { call: ledger.pay, with: { done: '${ . }' }, metadata: { pawl: { atMostOnce: true } } }
  - close: { call: ledger.close, with: { done: '${ . }' } }
"""
# One process, so that it ends with the test. With non_idempotent, nginx also duplicates requests.
CONFIGURATION = """
daemon off; master_process off; pid nginx.pid;
events {}
http {
    log_format upstream '$upstream_addr $uri';
    access_log upstreams.txt upstream;
    client_body_temp_path temp; proxy_temp_path temp;
    fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
    upstream gateways { server FIRST max_fails=0; server SECOND max_fails=0; keepalive 16; }
    server {
        listen ADDRESS;
        location / {
            proxy_pass http://gateways;
            proxy_http_version 1.1;
            proxy_set_header Connection '';
            proxy_set_header Host $http_host;
            proxy_next_upstream error non_idempotent;
        }
    }
}
"""
DROP_SHARE = 0.1


class Balancer:
    """nginx, as seen over a network that drops a share of the responses."""

    def __init__(self, test, gateways):
        assert os.access(NGINX, os.X_OK), 'nginx is missing; scripts/install --tests installs it'
        self.address, self.token = test.unused_address(), gateways[0].token
        self.upstreams = [gateway.address for gateway in gateways]
        self.random, self.dropped = random.Random(test.seed), collections.Counter()
        self.is_closed = False
        text = CONFIGURATION.replace('ADDRESS', self.address)
        text = text.replace('FIRST', self.upstreams[0]).replace('SECOND', self.upstreams[1])
        path = test.write('nginx.conf', text)
        test.spawn('nginx', [NGINX, '-p', test.directory, '-e', 'stderr', '-c', path])
        wait_until('nginx to listen', lambda: listens(self.address))

    def post(self, path, body, headers=None):
        """Returns the response of a successful request, or None if the request is to be retried."""
        assert not self.is_closed
        headers = {'Authorization': f'Bearer {self.token}', **(headers or {})}
        headers['Content-Type'] = 'application/json'
        connection = http.client.HTTPConnection(self.address, timeout=30)
        try:
            connection.request('POST', f'/v1/namespaces/shop/{path}', json.dumps(body), headers)
            response = connection.getresponse()
            status, text = response.status, response.read()
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()
        assert status < 300 or status >= 500 or b'"STALE"' in text, (status, text)
        if status >= 300:
            time.sleep(0.02)  # the client's back-off
            return None
        if self.random.random() < DROP_SHARE:
            self.dropped[path.rsplit('/', 1)[-1]] += 1
            return None
        return json.loads(text or '{}')


class Worker:
    """Runs every step that a poll returns, so a step that is sent twice is in the ledger twice."""

    def __init__(self, balancer, ledger):
        self.balancer, self.ledger = balancer, ledger
        self.path, self.sequence = f'workers/{uuid.uuid4()}', 0
        self.held, self.lock = set(), threading.Lock()

    def run(self, stop):
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            batches = []
            while not stop.is_set():
                if steps := self.poll():
                    batches.append(pool.submit(self.work, steps))
            for batch in batches:
                batch.result()
        leave = {'sequence': self.sequence + 1, 'started': []}
        while self.balancer.post(f'{self.path}/leave', leave) is None:
            continue

    def poll(self):
        self.sequence += 1
        with self.lock:
            held = list(self.held)
        body = {'sequence': self.sequence, 'types': TYPES, 'slots': 4, 'held': held, 'waitMs': 300}
        steps = (self.balancer.post(f'{self.path}/poll', body) or {}).get('steps', [])
        with self.lock:
            self.held.update(step['fence'] for step in steps)
        return steps

    def work(self, steps):
        reports = []
        for step in steps:
            self.ledger.append((step['workflowId'], step['type'], step['attempt']))
            output = [*step['input']['done'], step['type']]
            names = {key: step[key] for key in ('fence', 'run', 'step')}
            reports.append({**names, 'outcome': 'completed', 'output': output})
        while reports:
            if response := self.balancer.post(f'{self.path}/reports', {'reports': reports}):
                ended = [result for result in response['results'] if not result['retryable']]
                assert all(result['code'] == 'OK' for result in ended), ended
                fences = {result['fence'] for result in ended}
                reports = [report for report in reports if report['fence'] not in fences]
                with self.lock:
                    self.held -= fences


def start_workflows(balancer, name, stop):
    """Runs one workflow after another, and returns their IDs."""
    started = []
    while not stop.is_set():
        started.append(f'{name}-{len(started)}')
        body = {'definition': 'ledger', 'workflowId': started[-1]}
        headers = {'Idempotency-Key': started[-1], 'Prefer': 'wait=5'}
        response = {}
        while response.get('status', 'running') == 'running':
            response = balancer.post('workflows', body, headers) or {}
        assert (response['status'], response.get('output')) == ('completed', TYPES)
    return started


@pytest.mark.slow
@pytest.mark.random
def case_nothing_is_lost_or_repeated_behind_nginx(test):
    cluster = test.cluster(3, worker_lease='5m', **SHIPPED).form()
    test.pawl_ok('def', 'deploy', '-', stdin=DEFINITION)
    gateways = [Gateway(test).start() for _ in range(2)]
    balancer = Balancer(test, gateways)
    ledger, stop_starting, stop_working = [], threading.Event(), threading.Event()
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        workers = [pool.submit(Worker(balancer, ledger).run, stop_working) for _ in range(3)]
        starters = [pool.submit(start_workflows, balancer, n, stop_starting) for n in range(6)]

        def has_grown_to(count):
            for thread in workers + starters:
                if thread.done():
                    thread.result()
            return len(ledger) >= count

        def wait_for_progress():
            count = len(ledger) + test.random.randint(30, 60)
            wait_until('more steps', lambda: has_grown_to(count))

        try:
            for gateway in gateways * 2:
                for kills_gateway, kills_leader in ((True, False), (False, True), (True, True)):
                    wait_for_progress()
                    victims = [gateway] * kills_gateway + [cluster.leader()] * kills_leader
                    for victim in victims:
                        victim.kill()
                    wait_for_progress()
                    for victim in victims:
                        victim.start()
            stop_starting.set()
            started = [name for starter in starters for name in starter.result(120)]
            stop_working.set()
            for worker in workers:
                worker.result(120)
        finally:
            balancer.is_closed = True

    expected = [(name, step_type, 1) for name in started for step_type in TYPES]
    assert sorted(ledger) == sorted(expected), 'each step ran once, in its first attempt'
    with open(test.path('upstreams.txt')) as log:
        routes = {(line.split()[0], line.rsplit('/', 1)[1].strip()) for line in log}
    for action in ('poll', 'reports'):
        assert balancer.dropped[action] > 0
        assert {(upstream, action) for upstream in balancer.upstreams} <= routes
    test.note(f'{len(ledger)} steps; dropped responses: {dict(balancer.dropped)}')
