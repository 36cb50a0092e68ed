"""Workers that die, stop and leave while they hold steps."""
import os
import threading
import time

from cluster import SHIPPED, STALL_S, SUPPORT, wait_until
from shop import Ledger, audit_ledgers

RUNS = 6
LEASE_S = 5
HURRY = f'''
document: {{ dsl: '1.0.3', namespace: shop, name: hurry, version: '1.0.0',
  metadata: {{pawl: {{defaults: standard}}}}}}
do:
  - up: {{ call: hurry.up, timeout: {{ after: PT{STALL_S}S }} }}
'''


class Payment:
    """One payment service with a ledger of its own."""

    def __init__(self, test, name, delay_ms, concurrency=RUNS):
        self.ledger = Ledger(test.path(f'{name}.ledger'))
        self.program = test.spawn(name,
                                  [os.path.join(test.examples, 'order-payment'), '--ledger',
                                   self.ledger.path, '--delay-ms', delay_ms, '--concurrency',
                                   concurrency])

    def facts(self, fact):
        return [line for line in self.ledger.lines() if line[0] == fact]

    def keys(self, fact):
        return {line[3] for line in self.facts(fact)}

    def wait_facts(self, fact, count):
        wait_until(f'{count} lines {fact} in {self.ledger.path}',
                   lambda: len(self.facts(fact)) >= count)


def _open(test, definition, nodes=1, **timing):
    cluster = test.cluster(nodes, **timing).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, f'{definition}.yaml'))
    return cluster


def _start(test, definition, count=RUNS):
    ids = [f'{definition}-{i}' for i in range(count)]
    for workflow in ids:
        test.pawl_ok('wf', 'start', definition, '--id', workflow, namespace='shop')
    return ids


def _results(test, ids):
    return [test.pawl_ok('-o', 'json', '--timeout', '60s', 'wf', 'result', workflow,
                         namespace='shop').json for workflow in ids]


def _check_ledgers(test, *payments):
    found = audit_ledgers([payment.ledger for payment in payments])
    test.check('the ledgers agree among themselves', not found, found)


def case_kill_a_worker(test):
    cluster = _open(test, 'hold', worker_lease=f'{LEASE_S}s')
    first = Payment(test, 'first', delay_ms=600000)
    ids = _start(test, 'hold')
    first.wait_facts('start', RUNS)
    second = Payment(test, 'second', delay_ms=20)
    first.program.kill()
    _results(test, ids)
    second.wait_facts('ack', RUNS)
    test.check('its steps are handed out again',
               second.keys('ack') == first.keys('start') and len(second.facts('ack')) == RUNS)
    _check_ledgers(test, first, second)


def case_kill_a_worker_and_the_leader(test):
    """The new leader has never met the worker that is gone."""
    cluster = _open(test, 'hold', 3, worker_lease=f'{LEASE_S}s', **SHIPPED)
    first = Payment(test, 'first', delay_ms=600000)
    ids = _start(test, 'hold')
    first.wait_facts('start', RUNS)
    leader = cluster.leader()
    first.program.kill()
    leader.kill()
    second = Payment(test, 'second', delay_ms=20)
    _results(test, ids)
    second.wait_facts('ack', RUNS)
    test.check('its steps are handed out again by the next leader',
               second.keys('ack') == first.keys('start'))
    _check_ledgers(test, first, second)


def case_at_most_once(test):
    cluster = _open(test, 'once', worker_lease=f'{LEASE_S}s')
    first = Payment(test, 'first', delay_ms=600000)
    ids = _start(test, 'once')
    first.wait_facts('start', RUNS)
    second = Payment(test, 'second', delay_ms=20)
    first.program.kill()
    results = _results(test, ids)
    test.check('the definition is told that the outcome is unknown',
               all(result == {'unknown': True} for result in results), results)
    test.check('and the steps are not handed out again', not second.facts('start'))


def case_kill_nodes_under_a_worker(test):
    """What a worker holds stays its own over any number of leaders, also what may run at most
    once."""
    cluster = _open(test, 'once', 3)
    for i, what in enumerate(('leader', 'all')):
        worker = Payment(test, f'worker-{what}', delay_ms=2500)
        ids = [f'{what}-{n}' for n in range(RUNS)]
        for workflow in ids:
            test.pawl_ok('wf', 'start', 'once', '--id', workflow, namespace='shop')
        worker.wait_facts('start', RUNS)
        killed = [cluster.leader()] if what == 'leader' else cluster.nodes
        for node in killed:
            node.kill()
        for node in killed:
            node.start(wait=False)
        results = _results(test, ids)
        test.check(f'its reports count (killed: {what})',
                   all('paymentId' in result for result in results), results)
        test.check(f'its steps are handed out once (killed: {what})',
                   len(worker.facts('start')) == RUNS
                   and all(line[4] == 'OK' for line in worker.facts('ack')), worker.ledger.lines())
        worker.program.terminate()
        worker.program.wait()


def case_pause_all_nodes(test):
    """For longer than a lease, as when a machine sleeps: no worker was silent, the nodes were."""
    cluster = _open(test, 'once', 3, election_timeout='2s', worker_lease=f'{LEASE_S}s')
    worker = Payment(test, 'worker', delay_ms=1000)
    ids = _start(test, 'once')
    worker.wait_facts('start', RUNS)
    for node in cluster.nodes:
        node.pause()
    end = time.monotonic() + LEASE_S + 1
    wait_until('the pause to end', lambda: time.monotonic() > end)
    for node in cluster.nodes:
        node.resume()
    results = _results(test, ids)
    test.check('its reports count', all('paymentId' in result for result in results), results)
    test.check('its steps are handed out once', len(worker.facts('start')) == RUNS,
               worker.ledger.lines())


def case_pause_a_worker(test):
    """For longer than its lease: what it reports afterwards is stale."""
    cluster = _open(test, 'hold', worker_lease=f'{LEASE_S}s')
    first = Payment(test, 'first', delay_ms=1000 * STALL_S, concurrency=RUNS)
    ids = _start(test, 'hold')
    first.wait_facts('start', RUNS)
    first.program.pause()
    held = first.keys('start') - first.keys('end')
    second = Payment(test, 'second', delay_ms=20)
    _results(test, ids)
    test.check_soon('its steps are handed out again', lambda: held <= second.keys('ack'))
    first.program.resume()
    wait_until('every report to be answered', lambda: len(first.facts('ack')) >= RUNS)
    stale = {line[3] for line in first.facts('ack') if line[4] == 'STALE'}
    test.check('what it reports then is stale', held and held <= stale, first.facts('ack'))
    _check_ledgers(test, first, second)


def case_goodbye(test):
    """However many it has begun when it is told to stop: it ends those, and another one does the
    rest."""
    cluster = _open(test, 'hold')
    ids = _start(test, 'hold')
    first = Payment(test, 'first', delay_ms=1500, concurrency=3)
    first.wait_facts('start', 3)
    first.program.terminate()
    second = Payment(test, 'second', delay_ms=20)
    test.check('a worker that is told to stop ends in order', first.program.wait() == 0,
               first.program.log())
    test.check('what it held is finished and acknowledged',
               first.keys('ack') == first.keys('start')
               and all(line[4] == 'OK' for line in first.facts('ack')), first.ledger.lines())
    _results(test, ids)
    second.wait_facts('ack', RUNS - len(first.facts('ack')))
    done = [len(worker.facts('ack')) for worker in (first, second)]
    test.check('the other one does only the rest',
               not first.keys('start') & second.keys('start') and sum(done) == RUNS, done)
    _check_ledgers(test, first, second)


def case_restart_in_good_order(test):
    """As twelve deployments do while one step takes hours: none of them spends an attempt."""
    _open(test, 'hold')
    ids = _start(test, 'hold', 1)
    begun = test.path('begun')
    for n in range(12):
        worker = test.spawn(f'worker-{n}',
                            test.words('run', '--type', 'payment.charge', '--grace', '1ms', '--',
                                       'sh', '-c', f'echo >>{begun}; exec sleep 600',
                                       namespace='shop'))
        wait_until(f'the step to begin for the {n + 1}th time',
                   lambda: os.path.exists(begun) and os.path.getsize(begun) > n)
        worker.terminate()
        test.check(f'worker {n} ends in order', worker.wait() == 0, worker.log())
    test.spawn('last', test.words('run', '--type', 'payment.charge', '--', 'sh', '-c',
                                  'echo $PAWL_ATTEMPT', namespace='shop'))
    results = _results(test, ids)
    test.check('the step is done in its first attempt', results == [1], results)


def case_workers_of_two_namespaces(test):
    """Each gets the steps of its own, whoever has room."""
    _open(test, 'hold')
    for namespace in ('default', 'other', 'shop'):
        test.spawn(namespace, test.words('run', '--type', 'payment.charge', '--concurrency', 4,
                                         '--', 'sh', '-c', f'echo \\"{namespace}\\"',
                                         namespace=namespace))
    results = _results(test, _start(test, 'hold'))
    test.check('every step was done by the worker of its namespace', results == ['shop'] * RUNS,
               results)


def case_restart_while_steps_come(test):
    """Whatever is on its way to a worker that stops has not begun, and may go to the next one."""
    _open(test, 'once')
    ids, done, has_ended = [], test.path('done'), threading.Event()

    def start():
        while not has_ended.is_set():
            ids.append(f'once-{len(ids)}')
            test.pawl_ok('wf', 'start', 'once', '--id', ids[-1], namespace='shop')

    starter = threading.Thread(target=start)
    starter.start()
    words = test.words('run', '--type', 'payment.charge', '--concurrency', 8, '--', 'sh', '-c',
                       f'echo >>{done}; echo 1', namespace='shop')
    try:
        for n in range(12):
            count = os.path.getsize(done) if n > 0 else 0
            worker = test.spawn(f'worker-{n}', words)
            wait_until('it to do some',
                       lambda: os.path.exists(done) and os.path.getsize(done) >= count + 4)
            worker.terminate()
            test.check(f'worker {n} ends in order', worker.wait() == 0, worker.log())
    finally:
        has_ended.set()
        starter.join()
    test.spawn('last', words)
    results = _results(test, ids)
    test.check('every step is done, and once',
               results == [1] * len(ids) and os.path.getsize(done) == len(ids), results)


def case_hung_worker(test):
    """Its one place is taken until the command has ended, whatever became of the step."""
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', test.write('hurry.yaml', HURRY))
    told = test.path('told')
    script = (
        f'echo $PAWL_WORKFLOW_ID >>{told}; trap "echo ended >>{told}; exit 1" TERM; sleep 600 & '
        'wait')
    test.spawn('hung', test.words('run', '--type', 'hurry.up', '--', 'bash', '-c', script,
                                  namespace='shop'))
    late = [test.pawl('-o', 'json', 'wf', 'start', 'hurry', '--id', f'late-{i}', '--wait',
                      namespace='shop').code for i in range(2)]
    test.check('the time of every step is up', set(late) == {7}, late)

    def lines():
        with open(told) as file:
            return file.read().split()

    wait_until('its command to be told to end', lambda: 'ended' in lines())
    test.check('none begins before that', lines()[1] == 'ended', lines())
