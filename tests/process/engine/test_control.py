"""A person changes what becomes of a workflow, while nodes die."""
import os
import uuid

import pytest

from cluster import SUPPORT, wait_until


def _worker(test, kind, script='cat >/dev/null; echo {}'):
    """A program that serves one step type, and notes each step that it was given."""
    notes = test.path(f'{kind}.notes')
    words = test.words('run', '--type', kind, '--', 'sh', '-c',
                       f'echo "$PAWL_WORKFLOW_ID" >>{notes}; {script}', namespace='shop')
    return test.spawn(kind, words), notes


def _lines(path):
    if not os.path.exists(path):
        return []
    with open(path) as file:
        return file.read().split()


def _shop(test, nodes=3):
    cluster = test.cluster(nodes).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'saga.yaml'))
    notes = {kind: _worker(test, kind)[1]
             for kind in ('room.book', 'car.book', 'room.cancel', 'car.cancel')}
    return cluster, notes


def _start(test, name):
    test.pawl_ok('wf', 'start', 'saga', '--id', name, namespace='shop')


def _shown(test, name):
    return test.pawl_ok('-o', 'json', 'wf', 'show', name, namespace='shop').json


def _events(test, name):
    answer = test.pawl_ok('-o', 'json', 'wf', 'history', name, namespace='shop').json
    return [event['event'] for event in answer['events']]


def _waits_for_approval(test, name):
    wait_until(f'{name} waits for its approval',
               lambda: _shown(test, name)['position'] == '/do/2/approve')


@pytest.mark.quick
def case_cancel_while_the_leader_dies(test):
    cluster, notes = _shop(test)
    _start(test, 'trip')
    _waits_for_approval(test, 'trip')
    words = ['-o', 'json', 'wf', 'cancel', 'trip', '--reason', 'ill', '--request',
             str(uuid.uuid4())]
    dry = test.pawl_ok(*words[:-2], '--dry-run', namespace='shop').json
    test.check('a dry run tells what would be undone, and changes nothing',
               dry['pendingCompensations'] == 2 and _shown(test, 'trip')['status'] == 'running',
               dry)
    cluster.leader().kill()
    first = test.pawl_ok(*words, namespace='shop').json
    again = test.pawl_ok(*words, namespace='shop').json
    test.check('the same request is answered the same', first == again, (first, again))
    wait_until('the trip is cancelled', lambda: _shown(test, 'trip')['status'] == 'cancelled')
    test.check('what was done is undone, each once',
               _lines(notes['room.cancel']) == _lines(notes['car.cancel']) == ['trip'], notes)
    events = _events(test, 'trip')
    test.check('it is on the record', events.count('operator-request') == 1
               and events[-1] == 'workflow-cancelled', events)
    table, wide, stored = (test.pawl_ok('wf', 'history', 'trip', *more, namespace='shop').out
                           for more in ([], ['--wide'], ['-o', 'json']))
    for text in (table, wide):
        test.check('tables use the standard term', '2 compensated' in text
                   and text.count('detail=compensation') == 2 and 'undo' not in text, text)
    test.check('JSON keeps the stored details', '"undo"' in stored and '2 undone' in stored, stored)
    result = test.pawl('wf', 'result', 'trip', namespace='shop')
    test.check('whoever waits for its result is told so', result.code == 7
               and 'cancelled' in result.err, result)
    astray = test.pawl('wf', 'pause', 'trip')
    test.check('who forgets the namespace is told which one was meant', astray.code == 3
               and 'in namespace "default"; -n ' in astray.err, astray)
    late = test.pawl('wf', 'pause', 'trip', namespace='shop')
    test.check('what has ended cannot be changed', late.code == 4 and 'cancelled' in late.err, late)


def case_pause_and_resume(test):
    cluster, notes = _shop(test)
    _start(test, 'first')
    _waits_for_approval(test, 'first')
    test.pawl_ok('wf', 'pause', 'first', '--reason', 'stock taking', namespace='shop')
    _, approved = _worker(test, 'trip.approve')
    _start(test, 'second')
    wait_until('another one goes on', lambda: _shown(test, 'second')['status'] == 'completed')
    cluster.leader().kill()
    shown = _shown(test, 'first')
    test.check('a paused run begins nothing, whoever leads', shown['status'] == 'paused'
               and shown['steps'][-1]['state'] == 'paused' and _lines(approved) == ['second'],
               shown)
    test.pawl_ok('wf', 'resume', 'first', namespace='shop')
    wait_until('it goes on', lambda: _shown(test, 'first')['status'] == 'completed')
    test.check('nothing was done twice', sorted(_lines(approved)) == ['first', 'second']
               and sorted(_lines(notes['room.book'])) == ['first', 'second'], notes)


def case_skip_what_nobody_does(test):
    _shop(test, 1)
    _start(test, 'trip')
    _waits_for_approval(test, 'trip')
    wrong = test.pawl('wf', 'skip', 'trip', '--result', '{oops', namespace='shop')
    test.check('a result that is no JSON changes nothing', wrong.code == 1
               and _shown(test, 'trip')['status'] == 'running', wrong)
    told = test.pawl_ok('wf', 'skip', 'trip', '--result', '{"by":"hand"}', namespace='shop').out
    test.check('what was skipped is told', '\n/do/2/approve is skipped\n' in told, told)
    result = test.pawl_ok('wf', 'result', 'trip', namespace='shop')
    test.check('the run goes on with the result that was given', result.out == '{"by":"hand"}\n',
               result)


def case_skip_a_workflow_that_it_runs(test):
    _shop(test, 1)
    with open(test.path('outer.yaml'), 'w') as file:
        file.write("document: { dsl: '1.0.3', namespace: shop, name: outer, version: '1.0.0', "
                   "metadata: {pawl: {defaults: standard}}}\n"
                   "do: [ { inner: { run: { workflow:\n"
                   "  { namespace: shop, name: saga, version: latest } } } } ]\n")
    test.pawl_ok('def', 'deploy', test.path('outer.yaml'))
    test.pawl_ok('wf', 'start', 'outer', '--id', 'outer', namespace='shop')
    child = _shown(test, 'outer')['steps'][0]['childWorkflowId']
    told = test.pawl_ok('wf', 'skip', 'outer', namespace='shop').out
    test.check('it is named', f'{child} is terminated without compensation' in told, told)
    wait_until('it undoes nothing', lambda: _shown(test, child)['status'] == 'terminated')


def case_retry_what_has_failed(test):
    cluster, notes = _shop(test)
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'mended.yaml'))
    mended = test.path('mended')
    _, approved = _worker(test, 'trip.approve', f'test -e {mended} && echo {{}}')
    for name in ('trip', 'tour'):
        test.pawl_ok('wf', 'start', 'mended', '--id', name, namespace='shop')
        result = test.pawl('wf', 'result', name, namespace='shop')
        test.check('it fails', result.code == 7, result)
    words = ['-o', 'json', 'wf', 'retry', 'trip', '--request', str(uuid.uuid4())]
    dry = test.pawl_ok(*words[:-2], '--dry-run', namespace='shop').json
    test.check('a dry run changes nothing', dry['status'] == 'running'
               and _shown(test, 'trip')['status'] == 'faulted', dry)
    open(mended, 'w').close()
    cluster.leader().kill()
    first = test.pawl_ok(*words, namespace='shop').json
    again = test.pawl_ok(*words, namespace='shop').json
    test.check('the same request is answered the same', first == again, (first, again))
    test.pawl_ok('wf', 'result', 'trip', namespace='shop')
    test.pawl_ok('wf', 'cancel', 'tour', namespace='shop')
    wait_until('the other one is undone', lambda: _shown(test, 'tour')['status'] == 'cancelled')
    test.check('what was done is not done again, and what is cancelled is undone',
               sorted(_lines(notes['room.book'])) == ['tour', 'trip']
               and _lines(notes['room.cancel']) == ['tour'] and 'trip' in _lines(approved), notes)


def case_set_and_move(test):
    cluster, notes = _shop(test)
    _, approved = _worker(test, 'trip.approve', 'cat; exit 1')
    _start(test, 'trip')
    result = test.pawl('wf', 'result', 'trip', namespace='shop')
    test.check('it fails', result.code == 7, result)
    words = ['wf', 'set', 'trip', '--input', '{"by":"eve"}', '--variables', '{"late":true}']
    dry = test.pawl_ok(*words, '--dry-run', namespace='shop').out
    test.check('a dry run shows before and after', 'input before {}\n' in dry
               and 'input after  {"by":"eve"}\n' in dry
               and 'variables after  {"late":true}\n' in dry, dry)
    cluster.leader().kill()
    test.pawl_ok(*words, '--reason', 'asked her', namespace='shop')
    test.check('it has failed still', _shown(test, 'trip')['status'] == 'faulted', words)
    wrong = test.pawl('wf', 'move', 'trip', '--to', 'nowhere', namespace='shop')
    test.check('there is no such task', wrong.code == 4 and 'no task of that name' in wrong.err,
               wrong)
    told = test.pawl_ok('wf', 'move', 'trip', '--to', 'car', '--input', '{}', namespace='shop').out
    test.check('where it goes on is told', '\nit continues at /do/1/car\n' in told, told)
    wait_until('the car is booked again, and the trip has failed again',
               lambda: _lines(notes['car.book']) == ['trip', 'trip']
               and _shown(test, 'trip')['status'] == 'faulted')
    test.check('what was before is not done again', _lines(notes['room.book']) == ['trip']
               and len(_lines(approved)) == 2, notes)
