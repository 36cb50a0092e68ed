"""Limits for steps of a type: a bank is closed behind its breaker while the rest of a shop works,
and nothing passes its limits, whoever leads."""
import os
import re
import time

import pytest

from cluster import wait_until
from shop import Ledger

PAYERS, GIFTS, RUNNING = 2000, 500, 20
FAILURES, WAIT_S = 5, 1

# Who pays needs the bank, and who has a gift does not.
SHOP = '''
document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - which: { switch: [ { gift: { when: .card == null, then: reserve } } ] }
  - pay:
      try: [ { charge: { call: payment.charge, with: { card: '${ .card }', amount: 1 } } } ]
      catch: { retry: { delay: PT0.1S, limit: { attempt: { count: 1000 } } } }
      then: end
  - reserve: { call: inventory.reserve, with: { items: [ { sku: book } ] } }
'''


class Feed:
    """Orders of one kind, all of them at once."""

    def __init__(self, test, name, count, more):
        self.status = test.path(f'{name}.status')
        orders = test.write(f'{name}.orders', ''.join(f'{{"orderId":"{name}-{i}"{more}}}\n'
                                                      for i in range(count)))
        program = os.path.join(test.examples, 'order-feed')
        self.program = test.spawn(name, [program, '--orders', orders, '--open', count, '--status',
                                         self.status, '--results', test.path(f'{name}.results')])

    def progress(self):
        """started, open, ended"""
        if not os.path.exists(self.status):
            return 0, 0, 0
        with open(self.status) as file:
            return tuple(int(word) for word in file.read().split()[1::2])


def _service(test, name, program):
    ledger = Ledger(test.path(f'{name}.ledger'))
    test.spawn(name, [os.path.join(test.examples, program), '--ledger', ledger.path, '--delay-ms',
                      20, '--concurrency', RUNNING])
    return ledger


def _most_at_once(ledgers):
    """That the workers had: an end comes before a beginning of the same moment."""
    moments = sorted((int(line[1]), 1 if line[0] == 'start' else -1) for ledger in ledgers
                     for line in ledger.lines() if line[0] in ('start', 'end'))
    running = most = 0
    for _, change in moments:
        running += change
        most = max(most, running)
    return most


def _limit(test):
    return test.pawl_ok('-o', 'json', 'limit', 'show', 'payment.charge',
                        namespace='shop').json['limits'][0]


@pytest.mark.slow
def case_a_bank_is_closed(test):
    cluster = test.cluster(3).form()
    test.pawl_ok('def', 'deploy', test.write('shop.yaml', SHOP))
    test.pawl_ok('limit', 'set', 'payment.charge', f'running={RUNNING}',
                 f'breaker.failures={FAILURES}', f'breaker.wait={WAIT_S}s', namespace='shop')
    tried = test.path('tried')
    closed = test.spawn('closed', test.words('run', '--type', 'payment.charge', '--concurrency', 16,
                                             '--', 'sh', '-c', f'echo >>{tried}; exit 69',
                                             namespace='shop'))
    _service(test, 'inventory', 'order-inventory')
    begin = time.monotonic()
    payers = Feed(test, 'payers', PAYERS, ',"card":"4000"')
    wait_until('the breaker to open', lambda: _limit(test)['breaker'] != 'closed')
    gifts = Feed(test, 'gifts', GIFTS, '')
    test.check('whoever does not need the bank does not notice', gifts.program.wait(120) == 0,
               gifts.program.log())
    test.note(f'{GIFTS} gifts had ended {time.monotonic() - begin:.1f} s after the first payer')
    test.check('nobody has paid meanwhile', payers.progress()[2] == 0, payers.progress())
    test.check('all of them wait', _limit(test)['waiting'] > 0)
    test.check_soon('and what holds them back is told',  # but for the moment before a probe leaves
                    lambda: _limit(test).get('blockedBy') == 'breaker')
    wait_until('some probes', lambda: os.path.getsize(tried) > FAILURES + RUNNING)
    calls, passed_s = os.path.getsize(tried), time.monotonic() - begin
    test.check('only probes try a bank that is closed',
               calls <= FAILURES + RUNNING + passed_s / WAIT_S, (calls, passed_s))
    closed.terminate()
    closed.wait()
    ledgers = [_service(test, name, 'order-payment') for name in ('till', 'counter')]
    wait_until('it to be open again', lambda: payers.progress()[2] > PAYERS / 4)
    cluster.leader().kill()
    test.check('all have paid in the end', payers.program.wait(240) == 0, payers.program.log())
    paid = payers.progress()
    test.check('each of them', paid == (PAYERS, 0, PAYERS), paid)
    most = _most_at_once(ledgers)
    test.check(f'never more than {RUNNING} at once, over the death of a leader', most == RUNNING,
               most)
    test.note(f'{calls} calls of a closed bank in {passed_s:.1f} s; all had paid after '
              f'{time.monotonic() - begin:.1f} s')


# Limits of its own, and something else to do while the bank is closed.
HASTY = '''
document:
  { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0', metadata: { pawl: {
    priority: '${ .priority }',
    limits: { payment.charge: { running: 1, breaker: { failures: 1, wait: 1h } } } } } }
do:
  - pay:
      try: [ { charge: { call: payment.charge, metadata: { pawl: { failFast: true } } } } ]
      catch: { do: [ { later: { set: { invoice: true } } } ] }
'''


def _backlog(test, count, more):
    cluster = test.cluster(3).form()
    test.pawl_ok('def', 'deploy', test.write('shop.yaml', HASTY))
    bulk = Feed(test, 'bulk', count, more)
    wait_until('all to wait', lambda: _limit(test)['waiting'] == count)
    return cluster, bulk


def _bank(test, script):
    test.spawn('bank', test.words('run', '--type', 'payment.charge', '--concurrency', 4, '--', 'sh',
                                  '-c', script, namespace='shop'))


def case_urgent_orders_go_first(test):
    cluster, bulk = _backlog(test, 200, ',"priority":5')
    test.check('the definition has set the limits', _limit(test)['declaredBy'] == 'order')
    other = test.pawl_ok('def', 'deploy', test.write(
        'other.yaml', HASTY.replace('name: order', 'name: other').replace('1h', '2h')))
    test.check('another one that differs is told so',
               "'order' declares other limits" in other.out + other.err, other)
    for i in range(5):
        test.pawl_ok('wf', 'start', 'order', '--id', f'u{i}', '--priority', 1, '-i',
                     '{"urgent": true}', namespace='shop')
    shown = test.pawl_ok('-o', 'json', 'wf', 'show', 'u0', namespace='shop')
    test.check('a workflow tells its priority', shown.json['priority'] == 1, shown)
    test.pawl_ok('limit', 'pause', 'payment.charge', namespace='shop')
    cluster.leader().kill()
    served = test.path('served')
    _bank(test, f'echo "$(cat)" >>{served}')
    listed = test.pawl_ok('worker', 'ls')
    test.check('workers are listed with what waits, and why',
               re.search(r'shop +payment.charge +205 +\d+ +paused', listed.out), listed)
    test.pawl_ok('limit', 'resume', 'payment.charge', namespace='shop')
    test.check('all are served', bulk.program.wait(120) == 0, bulk.program.log())
    with open(served) as file:
        places = [i for i, line in enumerate(file) if 'urgent' in line]
    test.check('the urgent ones first, but for a few that may have aged',
               len(places) == 5 and places[-1] < 20, places)


def case_a_breaker_opens_before_many_that_do_not_wait(test):
    cluster, bulk = _backlog(test, 900, '')
    tried = test.path('tried')
    _bank(test, f'echo >>{tried}; exit 69')
    wait_until('the breaker to open', lambda: _limit(test)['breaker'] == 'open')
    cluster.leader().kill()
    test.check('all do without the bank', bulk.program.wait(120) == 0, bulk.program.log())
    test.check('which was called once', os.path.getsize(tried) == 1)
    test.check('and nothing waits for it', _limit(test)['waiting'] == 0)


LOOP = '''
document: { dsl: '1.0.3', namespace: shop, name: loop, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - pay: { call: payment.charge, output: { as: $input } }
  - more: { switch: [ { again: { when: .endless, then: pay } } ] }
'''


def case_nobody_keeps_a_worker_for_himself(test):
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', test.write('loop.yaml', LOOP))
    for _ in range(6):
        test.pawl_ok('wf', 'start', 'loop', '-i', '{"endless": true}', namespace='shop')
    served = test.path('served')
    _bank(test, f'touch {served}')
    wait_until('the worker to be busy', lambda: os.path.exists(served))
    ended = test.pawl('wf', 'start', 'loop', '--wait', namespace='shop')
    test.check('a step is served beside endless loops', ended.code == 0, ended)


CONVERT = '''
document:
  { dsl: '1.0.3', namespace: shop, name: convert, version: '1.0.0',
    metadata: { pawl: { runLimit: { key: .team, each: { running: 1 } } } } }
do: [ { pay: { call: payment.charge } } ]
'''


def case_runs_wait_for_their_slot_across_a_failover(test):
    def pawl(*words):
        return test.pawl_ok(*words, namespace='shop')

    cluster = test.cluster(3).form()
    pawl('def', 'deploy', test.write('convert.yaml', CONVERT))
    for i in range(4):
        pawl('wf', 'start', 'convert', '--id', f'c{i}', '-i', f'{{"team": "acme", "n": {i}}}')
    rejected = test.pawl('wf', 'start', 'convert', '-i', '{"tema": "acme"}', namespace='shop')
    assert rejected.code != 0 and "'.team' gives null" in rejected.err, rejected
    cluster.leader().kill()

    why = ' '.join(pawl('wf', 'why', 'c2').out.split())
    assert "'pawl.runs.convert'" in why and "held by 'c0'" in why, why
    assert re.search(r'acme +1 +1 +3 ', pawl('limit', 'show', 'pawl.runs.convert').out)

    pawl('wf', 'cancel', 'c1')
    served = test.path('served')
    _bank(test, f'echo "$(cat)" >>{served}')
    pawl('wf', 'result', 'c3')
    with open(served) as file:
        assert re.findall(r'\d', file.read()) == ['0', '2', '3']


@pytest.mark.slow
def test_a_revoked_program_keeps_its_slot_across_a_failover(test):
    def pawl(*words):
        return test.pawl_ok(*words, namespace='shop')

    cluster = test.cluster(3).form()
    pawl('def', 'deploy', test.write('convert.yaml', CONVERT))
    for i in range(2):
        pawl('wf', 'start', 'convert', '--id', f'c{i}', '-i', f'{{"team": "acme", "n": {i}}}')

    # The first program ignores its signal, and has the lock until it is killed.
    books, lock = test.path('books'), test.path('lock')
    _bank(test, f'trap "" TERM; exec 9>{lock}; flock -n 9 || echo overlap >>{books}; '
                f'[ -e {books} ] && exit; echo first >>{books}; exec sleep 120')
    wait_until('the first program', lambda: os.path.exists(books))
    pawl('wf', 'terminate', 'c0')
    cluster.leader().kill()

    pawl('wf', 'result', 'c1')
    with open(books) as file:
        assert file.read().split() == ['first']
