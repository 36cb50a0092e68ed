"""All SDKs work through a faulty proxy while gateways, leaders and workers are killed."""
import copy
import json

import pytest

import ledger
from cluster import SHIPPED, wait_until
from drivers import LANGUAGES, Sdk
from gateway import Gateway
from ingress import behind
from proxy import FAULTS, Deck, Proxy

WORKFLOWS_PER_ROUND = 12


class Load:
    """One SDK's client and two workers, in a namespace and behind a proxy of their own."""

    def __init__(self, test, language, gateways, plan, route='direct'):
        self.proxy = Proxy(test, [gateway.url for gateway in gateways], plan)
        url = behind(test, route, self.proxy.url)
        self.sdk = Sdk(test, language, url, gateways[0].token, namespace=language)
        self.workers = [self.start_worker(), self.start_worker()]
        self.client = self.sdk.client(120_000)
        self.client.deploy('chain')
        self.starts, self.held = [], []

    def start_worker(self):
        return self.sdk.worker(concurrency=4, drain_ms=50)

    def start_workflows(self, count):
        # Without a workflow ID, only the idempotency key keeps a retry from starting another.
        self.starts += [self.client.send('start', definition='chain') for _ in range(count)]

    def hold_steps(self, until):
        """Start workflows whose first, or at-most-once, step runs until the file exists."""
        self.held = [self.client.send('start', definition='chain',
                                      inputJson=json.dumps({step: until}))
                     for step in ('first', 'once')]
        self.starts += self.held

    def is_holding(self):
        keys = [{line['idempotencyKey'] for line in self.sdk.begins(start.value()['workflowId'])}
                for start in self.held]
        return len(keys[0]) >= 1 and len(keys[1]) >= 2

    def replace_workers(self, stop):
        for worker in self.workers:
            assert worker.is_running(), worker.log()
            stop(worker)
        self.workers = [self.start_worker(), self.start_worker()]

    def evidence(self):
        started = [start.value()['workflowId'] for start in self.starts]
        results = {name: self.client.send('result', workflowId=name) for name in started}
        results = {name: json.loads(result.value()['outputJson'])
                   for name, result in results.items()}
        listed = self.client.call('search', query='definition = chain', pageSize=25)
        return {'started': started, 'listed': listed, 'results': results,
                'begins': self.sdk.begins(), 'acknowledged': set(self.proxy.acknowledged)}


def promises(evidence):
    return {line[:2] for line in ledger.violations(**evidence)}


@pytest.mark.slow
@pytest.mark.random
def test_the_promises_hold_under_faults(test, route):
    cluster = test.cluster(3, worker_lease='5s', **SHIPPED).form()
    gateways = [Gateway(test).start() for _ in range(2)]
    loads = [Load(test, language, gateways, Deck(test.random.random()), route)
             for language in LANGUAGES]

    def kill(program):
        program.kill()
        return program.start

    def replace_workers(stop):
        for load in loads:
            load.replace_workers(stop)

    def terminate(worker):
        worker.terminate()
        assert worker.wait() == 0

    restart = None
    for number, fault in enumerate((
        lambda: kill(gateways[0]),
        lambda: replace_workers(lambda worker: worker.kill()),
        lambda: kill(cluster.leader()),
        lambda: kill(gateways[1]),
        lambda: replace_workers(terminate),
        lambda: kill(cluster.leader()),
        lambda: None,
    )):
        for load in loads:
            load.hold_steps(test.path(f'release-{number}'))
        wait_until('steps to be held', lambda: all(load.is_holding() for load in loads))
        if restart:
            restart()
        for load in loads:
            load.start_workflows(WORKFLOWS_PER_ROUND)
        restart = fault()
        test.write(f'release-{number}', '')

    for load in loads:
        while not load.proxy.faults('workflows') >= set(FAULTS):  # many starts were combined
            load.start_workflows(1)
            load.starts[-1].value()
        evidence = load.evidence()
        assert ledger.violations(**evidence) == []
        assert all(worker.is_running() for worker in load.workers)
        for route in ('workflows', 'poll', 'reports'):
            assert load.proxy.faults(route) >= set(FAULTS), route
        unknown = sum(result['once'] == 'unknown' for result in evidence['results'].values())
        repeated = len(evidence['begins']) - len({b['idempotencyKey'] for b in evidence['begins']})
        test.note(f'{load.sdk.language}: {len(evidence["results"])} workflows, {unknown} with an '
                  f'unknown outcome, {repeated} repeated steps')
        assert unknown >= 2 and repeated >= 2, 'the faults did not interrupt any step'


def test_the_ledger_check_can_fail(test):
    test.cluster(1).form()
    load = Load(test, LANGUAGES[0], [Gateway(test).start()], lambda request: 'pass')
    load.start_workflows(1)
    evidence = load.evidence()
    assert promises(evidence) == set()

    first, once, _ = evidence['begins']
    later = {'fence': '0-999-1-0', 'attempt': 2}
    for line, broken in ((first, {'P4'}), (first | later, {'P3'}), (once | later, {'P3', 'P5'}),
                         (first | later | {'idempotencyKey': 'another'}, {'P4'})):
        tampered = copy.deepcopy(evidence)
        tampered['begins'].append(line)
        assert promises(tampered) == broken

    def lose_the_key(request):
        has_key = request.headers.pop('Idempotency-Key', None)
        request.path = request.path.removesuffix('?timedKey=true')
        return 'repeat-request' if has_key else 'pass'
    load.proxy.plan = lose_the_key
    load.start_workflows(1)
    assert promises(load.evidence()) == {'P2'}
