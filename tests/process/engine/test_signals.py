"""Events and signals reach the workflows that wait for them, and begin others: each once, and in
their order, whoever dies meanwhile."""
import os
import re

import pytest

from cluster import SUPPORT

COUNT = 12
COLLECT = """document: { dsl: '1.0.3', namespace: shop, name: collect, version: '1.0.0' }
do:
  - all: { listen: { to: { any: [ { with: { type: tick }, correlate: {} } ],
         until: 'length == COUNT' } } }
  - word: { listen: { to: { one: { with: { type: word }, correlate: {} } } } }
"""

EACH = """document: { dsl: '1.0.3', namespace: shop, name: each, version: '1.0.0' }
schedule: { on: { one: { with: { type: tick } } } }
do: [ { tell: { set: { n: '${ .[0] }' } } } ]
"""


def _expect(test, what, code, words, stdout='', stderr=''):
    outcome = test.pawl(*words)
    fits = re.search(stdout, outcome.out) and re.search(stderr, outcome.err)
    test.check(what, outcome.code == code and fits,
               f'wanted {code}, {stdout!r}, {stderr!r}; {outcome}')


@pytest.mark.quick
def case_what_the_commands_say(test):
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hear.yaml'))
    test.pawl_ok('wf', 'start', 'hear', '--id', 'ear', '-i', '{"order":7}', namespace='shop')
    whole = test.write('event.json', '{"type":"order.paid","id":"e1","data":{"order":7}}')
    publish, signal = ['-n', 'shop', 'event', 'publish'], ['-n', 'shop', 'wf', 'signal']
    _expect(test, 'a whole event', 0, publish + [f'@{whole}'],
            r'^published the event \(event ID e1\)$', '^$')
    _expect(test, 'once is enough', 0, publish + [f'@{whole}'], 'is a duplicate.* e1', '^$')
    empty = test.write('empty.json', '{}')
    _expect(test, 'an event without a type', 1, publish + [f'@{empty}'], '^$', 'has no type')
    _expect(test, 'data that is no JSON', 1, publish + ['a', '--data', '{a'], '^$', 'single quotes')
    _expect(test, 'a signal to nobody', 3, signal + ['nobody', 'approved'], '^$', 'nobody')
    answer = test.pawl_ok('-o', 'json', *signal, 'ear', 'approved', '--id', 'a1').json
    test.check('a signal says with whom it is', answer['workflowId'] == 'ear' and
               answer['id'] == 'a1' and answer['duplicate'] is False, answer)
    result = test.pawl_ok('-o', 'json', 'wf', 'result', 'ear', namespace='shop').json
    test.check('both have come', result == {'by': None, 'as': 'a1'}, result)
    _expect(test, 'a signal that has come to one that has ended', 0,
            signal + ['ear', 'approved', '--id', 'a1'], 'is a duplicate.* a1', '^$')
    _expect(test, 'a signal that is too late', 4, signal + ['ear', 'approved'], '^$', 'completed')


def _send(test, words, *more):
    test.pawl_ok('-n', 'shop', *words, *more)


def case_nodes_die(test):
    cluster = test.cluster(3).form()
    collect = test.write('collect.yaml', COLLECT.replace('COUNT', str(COUNT)))
    test.pawl_ok('def', 'deploy', collect)
    test.pawl_ok('def', 'deploy', test.write('each.yaml', EACH))
    early, late = [f'early-{i}' for i in range(3)], [f'late-{i}' for i in range(3)]
    for name in early:
        test.pawl_ok('wf', 'start', 'collect', '--id', name, namespace='shop')
    for i in range(COUNT):
        if i % 3 == 2:
            cluster.leader().kill()
        _send(test, ['event', 'publish', 'tick'], '--id', f'tick-{i}', '--data', i)
        for node in cluster.nodes:
            if not node.is_running():
                node.start()
    for name in late:
        test.pawl_ok('wf', 'start', 'collect', '--id', name, namespace='shop')
    for name in early + late:
        _send(test, ['wf', 'signal', name, 'word'], '--id', 'last', '--data', '"over"')
    for name in early + late:
        test.pawl_ok('wf', 'result', name, namespace='shop')
        events = test.pawl_ok('-o', 'json', 'wf', 'history', name, namespace='shop').json['events']
        taken = [event['value'].get('data') for event in events
                 if event['event'] == 'event-consumed']
        test.check(f'{name} has had each event once, in their order',
                   taken == [*range(COUNT), 'over'], taken)
    for i in range(COUNT):
        result = test.pawl_ok('-o', 'json', 'wf', 'result', f'each@tick-{i}', namespace='shop').json
        test.check(f'event {i} has begun a workflow', result == {'n': i}, result)
    schedules = test.pawl_ok('-o', 'json', 'schedule', 'ls', namespace='shop').json['schedules']
    test.check('and one each', [(line['kind'], line['expression'], line['started'], line['missed'])
                                for line in schedules] == [('on', 'tick', COUNT, 0)], schedules)
