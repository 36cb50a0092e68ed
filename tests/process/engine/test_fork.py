"""New workflows go on from steps of others, while nodes die."""
import os
import uuid

import pytest
from cluster import wait_until

ORDER = """
document: { dsl: '1.0.3', namespace: shop, name: order, version: '%s',
  metadata: {pawl: {defaults: standard}}}
do:
  - reserve:
      call: stock.reserve
      with: {}
      metadata: { pawl: { compensate: { call: stock.release } } }
  - charge: { call: payment.charge, with: { amount: %s } }
  - send: { call: mail.send, with: { paid: '${ .paid }' } }
"""
STEPS = {'stock.reserve': '{}', 'stock.release': '{}', 'payment.charge': '$(cat)',
         'mail.send': '$(cat)'}


def _serve(test):
    """What each kind of step was done for, in files."""
    notes = {}
    for kind, answer in STEPS.items():
        notes[kind] = test.path(f'{kind}.notes')
        script = (f'answer="{answer}"; echo "$PAWL_WORKFLOW_ID" >>{notes[kind]}; '
                  'echo "$answer" | sed s/amount/paid/')
        test.spawn(kind, test.words('run', '--type', kind, '--', 'sh', '-c', script,
                                    namespace=test.shop))
    return notes


def _lines(path):
    if not os.path.exists(path):
        return []
    with open(path) as file:
        return file.read().split()


def _result(test, name):
    return test.pawl_ok('wf', 'result', name, namespace=test.shop).json


def _fork(test, *words):
    return test.pawl('wf', 'fork', *words, namespace=test.shop)


def _shop(test, nodes=3):
    cluster = test.cluster(nodes).form()
    notes = _serve(test)
    test.pawl_ok('def', 'deploy', test.write('wrong.yaml', ORDER % ('1.0.0', 200)))
    test.pawl_ok('wf', 'start', 'order', '--id', 'o-1', namespace=test.shop)
    test.check('it ends', _result(test, 'o-1') == {'paid': 200})
    return cluster, notes


def case_another_version_from_a_step_on(test):
    cluster, notes = _shop(test)
    test.pawl_ok('def', 'deploy', test.write('right.yaml', ORDER % ('1.1.0', 20)))
    cluster.leader().kill()
    words = ['o-1', '--from', 'charge', '--version', '1.1.0', '--reason', 'typed 200',
             '--request', str(uuid.uuid4())]
    first, again = _fork(test, *words), _fork(test, *words)
    test.check('the same request is answered the same', first.code == 0 and
               first.out.startswith('o-1 continues from /do/1/charge, as run ') and
               first.out == again.out, (first, again))
    test.check('the new one goes on under that version', _result(test, 'o-1') == {'paid': 20})
    test.check('what came before is not done again', _lines(notes['stock.reserve']) == ['o-1'] and
               _lines(notes['payment.charge']) == ['o-1', 'o-1'], notes)
    events = test.pawl_ok('-o', 'json', 'wf', 'history', 'o-1', namespace=test.shop).json['events']
    kinds = [event['event'] for event in events]
    asked = events[kinds.index('operator-request')]
    test.check('it has the past of the other', kinds[0] == 'workflow-started' and
               kinds.index('step-completed') < kinds.index('operator-request'), kinds)
    test.check('and says whose it is, and why', asked['detail'] == 'typed 200' and
               asked['value']['workflowId'] == 'o-1', asked)
    told = test.pawl_ok('events', '--type', 'step-completed', '-o', 'json', namespace=test.shop).out
    test.check('nothing is told twice', told.count('"stock.reserve"') == 1, told)


def case_beside_one_that_runs(test):
    _, notes = _shop(test, 1)
    test.pawl_ok('wf', 'start', 'order', '--id', 'o-2', namespace=test.shop)
    _result(test, 'o-2')
    wrong = _fork(test, 'o-2', '--from', 'chrage')
    test.check('a step that was mistyped is told', wrong.code == 4 and
               "did you mean 'charge'" in wrong.err, wrong)
    other = _fork(test, 'o-2', '--from', 'send', '--id', 'o-3', '--input', '{"paid":1}')
    test.check('it can have an id of its own', other.code == 0 and 'o-3 continues' in other.out,
               other)
    test.check('and other data', _result(test, 'o-3') == {'paid': 1})
    test.check('the other one is as it was', _result(test, 'o-2') == {'paid': 200})
    test.check('the step was done for both', _lines(notes['mail.send']) == ['o-1', 'o-2', 'o-3'])


@pytest.mark.shared
def case_failed_one_whose_id_is_taken(test):
    test.use_node()
    notes = _serve(test)
    test.deploy(ORDER % ('1.0.0', "'${ 1 / .stock }'"))
    start = ('-o', 'json', 'wf', 'start', 'order', '--id', 'o-1')
    run = test.pawl_ok(*start, namespace=test.shop).json['run']
    test.check('it fails', test.pawl('wf', 'result', 'o-1', namespace=test.shop).code != 0)
    test.pawl_ok(*start, '--on-reuse', 'allow', namespace=test.shop)
    test.pawl_ok('wf', 'cancel', run, namespace=test.shop)
    test.pawl('wf', 'result', run, namespace=test.shop)
    shown = test.pawl('-o', 'json', 'wf', 'show', run, namespace=test.shop)
    test.check('its run id names it still', shown.code == 0 and 'cancelled' in shown.out, shown)
    test.check('and it is undone under that', _lines(notes['stock.release']) == [run], notes)


PARALLEL = """
document: { dsl: '1.0.3', namespace: shop, name: parallel, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - both:
      fork:
        branches:
          - pay: { call: late.pay, with: {} }
          - look: { call: late.look, with: {}, metadata: { pawl: { harmless: true } } }
          - child: { run: { workflow: { namespace: shop, name: child, version: '1.0.0' } } }
          - other:
              do:
                - first: { call: stock.reserve, with: {} }
                - second: { call: mail.send, with: {} }
  - last: { call: stock.release, with: {} }
"""
CHILD = """
document: { dsl: '1.0.3', namespace: shop, name: child, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - pay: { call: late.pay, with: {} }
"""


def case_a_fork_warns_of_the_parallel_work_that_it_repeats(test):
    test.cluster(1).form()
    notes = _serve(test)
    test.pawl_ok('def', 'deploy', test.write('child.yaml', CHILD))
    test.pawl_ok('def', 'deploy', test.write('parallel.yaml', PARALLEL))
    test.pawl_ok('wf', 'start', 'parallel', '--id', 'p', namespace=test.shop)
    wait_until('the second step', lambda: _lines(notes['mail.send']))
    test.spawn('late', test.words('run', '--type', 'late.pay', '--type', 'late.look', '--',
                                  'echo', '{}', namespace=test.shop))
    _result(test, 'p')

    among = _fork(test, 'p', '--from', 'second', '--dry-run')
    assert 'warning: this run also repeats 2 concurrent steps or child workflows' in among.out
    assert _fork(test, 'p', '--from', 'second', '--dry-run', '-o', 'json').json[
        'restartedCount'] == 2

    after = _fork(test, 'p', '--from', 'last')
    assert after.code == 0 and 'warning' not in after.out
