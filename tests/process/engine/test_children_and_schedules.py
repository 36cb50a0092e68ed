"""Commands on parents and schedules report the other workflows that they concern."""
from cluster import wait_until

CHILD = """
document: { dsl: '1.0.3', namespace: shop, name: child, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - book: { call: work, metadata: { pawl: { compensate: { call: work } } } }
"""
PARENT = """
document: { dsl: '1.0.3', namespace: shop, name: parent, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - first: { run: { workflow: { namespace: shop, name: child, version: latest } } }
  - rest: { wait: PT1H }
"""
FAILING = CHILD + """  - check: { set: '${ error("no") }' }
  - confirm: { wait: PT1H }
"""
CATCHING = """
document: { dsl: '1.0.3', namespace: shop, name: parent, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - guard:
      try: [ { first: { run: { workflow: { namespace: shop, name: child, version: latest } } } } ]
      catch: {}
"""
NIGHTLY = """
document:
  dsl: '1.0.3'
  namespace: shop
  name: nightly
  version: '1.0.0'
  metadata: { pawl: { schedule: { overlap: skip } } }
schedule: { every: P1D }
do:
  - rest: { wait: PT1H }
"""


def _ok(test, *words):
    return test.pawl_ok(*words, '-o', 'json', namespace='shop').json


def _text(test, *words):
    return test.pawl_ok(*words, namespace='shop').out


def _start_parent(test, child=CHILD, parent=PARENT):
    """Start the parent and return the workflow id of its child."""
    test.cluster(1).form()
    _ok(test, 'def', 'deploy', test.write('child.yaml', child))
    _ok(test, 'def', 'deploy', test.write('parent.yaml', parent))
    _ok(test, 'wf', 'start', 'parent', '--id', 'p')

    def children():
        return _ok(test, 'wf', 'ls', 'definition = child')['workflows']

    wait_until('the child', children)
    return children()[0]['workflowId']


def case_a_pause_names_the_child_that_keeps_running(test):
    child = _start_parent(test)
    assert _ok(test, 'wf', 'pause', 'p')['awaitedChildren'] == [
        {'namespace': 'shop', 'workflowId': child}]
    assert f'pawl wf pause {child} -n shop' in _text(test, 'wf', 'pause', 'p')


def case_a_compensated_child_stays_readable(test):
    child = _start_parent(test)
    test.spawn('work', test.words('run', '--type', 'work', '--', 'echo', '"ticket"',
                                  namespace='shop'))
    wait_until('the wait', lambda: _ok(test, 'wf', 'show', 'p')['status'] == 'waiting')
    _ok(test, 'wf', 'cancel', 'p')
    wait_until('the cancel', lambda: _ok(test, 'wf', 'show', 'p')['status'] == 'cancelled')
    events = _ok(test, 'wf', 'history', child)['events']
    assert [e['value'] for e in events if e['event'] == 'workflow-completed'] == ['ticket']
    assert 'ticket' in _text(test, 'events', '-o', 'json')
    test.pawl_ok('backup', 'create', test.path('backup'))
    test.pawl_ok('backup', 'verify', test.path('backup'))


def case_continuing_a_child_that_is_given_up_warns(test):
    child = _start_parent(test, FAILING, CATCHING)
    test.spawn('work', test.words('run', '--type', 'work', '--', 'echo', '{}', namespace='shop'))
    wait_until('the parent', lambda: _ok(test, 'wf', 'show', 'p')['status'] == 'completed')
    advice = _text(test, 'wf', 'why', child)
    assert 'has given it up' in advice and 'wf cancel' in advice and 'wf move' not in advice

    move = ('wf', 'move', child, '--to', 'confirm', '--input', '{}')
    assert 'warning: its parent' in _text(test, *move, '--dry-run')
    assert 'warning: its parent' in test.pawl_ok(*move, namespace='shop').err


def case_a_trigger_reports_or_respects_an_overlap(test):
    test.cluster(1).form()
    _ok(test, 'def', 'deploy', test.write('nightly.yaml', NIGHTLY))
    first = _ok(test, 'schedule', 'trigger', 'nightly', '--respect-overlap')
    assert _ok(test, 'wf', 'show', first['workflowId'])['run'] == first['run']
    rejected = test.pawl('schedule', 'trigger', 'nightly', '--respect-overlap', namespace='shop')
    assert rejected.code != 0 and first['run'] in rejected.out + rejected.err
    said = _text(test, 'schedule', 'trigger', 'nightly')
    assert 'started nightly@' in said and f'overlaps run {first["run"]}' in said
