"""One thing is asked of many workflows: each is asked once, at the rate that is wanted, whoever
leads, and none that begins later."""
import json
import os
import time

from cluster import wait_until

RUNS, RATE = 600, 100

# Nobody serves its step.
SHOP = '''
document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [ { reserve: { call: inventory.reserve, with: { items: [] } } } ]
'''


def _count(test, query):
    return int(test.pawl_ok('wf', 'count', query, namespace='shop').out)


def _batch(test, batch):
    return test.pawl_ok('-o', 'json', 'batch', 'show', batch, namespace='shop').json['batches'][0]


def _asked(test):
    """The workflows that were asked for something, as often as they were."""
    told = test.pawl_ok('-o', 'json', 'events', '--type', 'operator-request', namespace='shop').out
    lines = [json.loads(line) for line in told.splitlines()]
    return [line['workflowId'] for line in lines if 'workflowId' in line]


def case_many_are_cancelled_while_the_leader_dies(test):
    cluster = test.cluster(3).form()
    test.pawl_ok('def', 'deploy', test.write('shop.yaml', SHOP))
    orders = test.write('orders', ''.join(f'{{"orderId":"o-{i}"}}\n' for i in range(RUNS)))
    test.spawn('feed', [os.path.join(test.examples, 'order-feed'), '--orders', orders, '--open',
                        RUNS, '--status', test.path('status'), '--results', test.path('results')])
    wait_until('all orders to run', lambda: _count(test, 'definition = order') == RUNS)
    words = ('batch', 'cancel', '--query', 'definition = order', '--rate', f'{RATE}/s')
    preview = test.pawl(*words, namespace='shop')
    test.check('without --yes it only says how many it is',
               f'{RUNS} matching' in preview.out and _asked(test) == [], preview)
    begin = time.monotonic()
    batch = test.pawl_ok('-o', 'json', *words, '--yes', namespace='shop').json['batchId']
    test.pawl_ok('wf', 'start', 'order', '--id', 'late', namespace='shop')
    wait_until('a part to be done', lambda: _batch(test, batch)['applied'] > RUNS / 4)
    cluster.leader().kill()
    wait_until('the batch to end', lambda: _batch(test, batch)['state'] == 'completed')
    passed_s = time.monotonic() - begin
    told = _batch(test, batch)
    test.check('it has done all',
               (told['applied'], told['rejected'], told['remaining']) == (RUNS, 0, 0), told)
    test.check('none faster than was wanted', passed_s > RUNS / RATE - 2, passed_s)
    test.check('all are cancelled', _count(test, 'status = cancelled') == RUNS)
    test.check('but for the one that has begun later', _count(test, 'status = running') == 1)
    asked = _asked(test)
    test.check('each was asked once', len(asked) == len(set(asked)) == RUNS, len(asked))
    test.note(f'{RUNS} in {passed_s:.1f} s, over the death of a leader')
