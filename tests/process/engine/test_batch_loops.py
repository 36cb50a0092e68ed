"""Concurrent loops: a restart in the middle, the repair of single items, and outer retries."""
import pytest
from cluster import wait_until

DEFINITION = """
document: { dsl: '1.0.3', namespace: default, name: bill, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - bill:
      for: { in: . }
      metadata: { pawl: { concurrency: 3, collect: '[.n, "x" * 3000]' } }
      do: [ { charge: { call: charge, with: { n: '${ $item }' } } } ]
      output: { as: 'map(.[0])' }
"""


def _waits(test):
    return test.pawl_ok('-o', 'json', 'wf', 'why', 'w').json['waits']


def case_items_are_repaired_one_by_one(test):
    node = test.cluster(1).form().nodes[0]
    test.pawl_ok('def', 'deploy', '-', stdin=DEFINITION)
    test.pawl_ok('wf', 'start', 'bill', '--id', 'w', '-i', '[0, 1, 2, 3, 4, 5, "bad", 7]')
    assert [wait['items'] for wait in _waits(test)] == [[0], [1], [2]]
    for words, reason in (
            (['skip', 'w', '--task', 'charge'], 'several tasks or loop items'),
            (['skip', 'w', '--item', '3'], 'not waiting for anything there'),
            (['skip', 'w', '--item', '1,'], 'must be an index'),
            (['set', 'w', '--item', '1', '--variables', '{}'], 'changes all items')):
        outcome = test.pawl('wf', *words)
        assert outcome.code != 0 and reason in outcome.err, outcome
    test.pawl_ok('wf', 'skip', 'w', '--item', '1', '--result', '{"n": "one"}')
    test.pawl_ok('wf', 'skip', 'w', '--item', '3', '--task', 'charge', '--result', '{"n": "three"}')
    test.pawl_ok('wf', 'set', 'w', '--item', '2', '--input', '{"n": "two"}')

    node.stop()
    node.start()
    wait_until('a leader', lambda: node.status()['role'] == 'leader')
    script = 'read -r n; case $n in *bad*) exit 65;; esac; echo "$n"'
    test.spawn('worker', test.words('run', '--type', 'charge', '--', 'sh', '-c', script))
    wait_until('the failure', lambda: _waits(test)[0]['reason'] == 'failed')
    failure, = _waits(test)
    assert failure['items'] == [6] and failure['message'].startswith('item 6: ')
    assert 'skip (task /do/0/bill/do/0/charge[6])' in failure['message']
    test.pawl_ok('wf', 'skip', 'w', '--task', '/do/0/bill/do/0/charge[6]', '--result', '{"n": 6}')
    assert test.pawl_ok('wf', 'result', 'w').json == [0, 'one', 'two', 'three', 4, 5, 6, 7]


RETRIED = """
document: { dsl: '1.0.3', namespace: default, name: retried, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - all:
      try:
        - bill:
            for: { in: '[0, 1]' }
            timeout: { after: PT1M }
            metadata: { pawl: { concurrency: 2, tolerate: 1, collect: '$item' } }
            do:
              - charge: { call: charge, metadata: { pawl: { compensate: { call: refund } } } }
              - ship: { call: ship, with: { item: '${ $item }' } }
              - done: { call: pawl.commit }
      catch:
        retry: { delay: PT1S, limit: { attempt: { count: 2 } } }
        do: [ { undo: { call: pawl.compensate } }, { sorry: { set: { failed: true } } } ]
"""
INTERRUPTIONS = """
definition: retried.yaml
steps: { charge: { output: 1 } }
scenarios:
  the refund has finished:
    steps:
      ship: &both
        - { with: { item: 0 }, error: runtime, after: PT1S }
        - { with: { item: 1 }, error: runtime, after: PT3S }
        - { output: 1, times: 2 }
    expect: { output: [0, 1], compensations: [refund] }
  another item waits for the refund:
    steps: { ship: *both, refund: { after: PT5S } }
    expect: { output: [0, 1], compensations: [refund] }
"""


def case_item_is_not_repeated_after_its_compensation(test):
    test.write('retried.yaml', RETRIED)
    outcome = test.pawl('def', 'test', test.write('retried.test.yaml', INTERRUPTIONS))
    assert outcome.code == 0 and '2 scenarios, 0 failed' in outcome.out + outcome.err, outcome


FAMILY = """
document: { dsl: '1.0.3', namespace: default, name: family, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - each:
      for: { in: '[range(20)]' }
      metadata: { pawl: { concurrency: 20 } }
      do:
        - own: { if: $item < 4, call: charge }
        - check:
            try: [ { fail: { if: $item > 13, raise: { error: { type: runtime, status: 500 } } } } ]
            catch: { when: 'false' }
            metadata: { pawl: { onFault: pause } }
        - child:
            run: { workflow: { namespace: default, name: bill, version: latest, input: { n: 1 } } }
"""
CHILD = """
document: { dsl: '1.0.3', namespace: default, name: bill, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [ { charge: { call: charge } } ]
"""


@pytest.mark.shared
def case_why_and_pause_summarise_many_children(test):
    test.use_node()
    for source in (CHILD, FAMILY):
        test.deploy(source)
    test.pawl_ok('wf', 'start', 'family', '--id', 'w')
    assert len(_waits(test)) == 20
    why = test.pawl_ok('wf', 'why', 'w').out
    assert why.count('no worker serves') == 4 and why.count('must resolve incident') == 6, why
    assert why.count('its child workflow') == 3, why
    assert '/child: 7 more items wait for the same reason' in why
    assert sum(not line.startswith(' ') for line in why.splitlines()) == 15, why
    paused = test.pawl_ok('wf', 'pause', 'w').out
    assert paused.count('to pause it') == 3 and '7 more child workflows' in paused, paused
    assert len(test.pawl_ok('-o', 'json', 'wf', 'pause', 'w').json['awaitedChildren']) == 10
