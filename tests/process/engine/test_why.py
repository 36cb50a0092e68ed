"""Why does it wait? A sentence for each reason; and the workers that the cluster knows."""
import os
import re

import pytest

from cluster import SUPPORT, wait_until

pytestmark = pytest.mark.first


def _worker(test, name, kind, script, concurrency=1):
    words = test.words('run', '--type', kind, '--concurrency', concurrency, '--', 'sh', '-c',
                       script, namespace='shop')
    return test.spawn(name, words)


def _start(test, name, at):
    test.pawl_ok('wf', 'start', 'why', '--id', name, '-i', f'{{"at":"{at}"}}', namespace='shop')


def _why(test, name):
    return test.pawl_ok('-o', 'json', 'wf', 'why', name, namespace='shop').json['waits']


def _soon(test, name, because, says):
    """What it waits for is this, at the latest when the cluster has heard of it."""
    waits = []

    def look():
        waits[:] = _why(test, name)
        return any(wait['reason'] == because for wait in waits)
    wait_until(f'{name} waits: {because}', look)
    told = next(wait['message'] for wait in waits if wait['reason'] == because)
    test.check(f'{because} is told in a sentence', re.search(says, told), told)
    return waits


def _workers(test, *words):
    return test.pawl_ok('-o', 'json', 'worker', *words, namespace='shop').json['workers']


def _open(test, count):
    cluster = test.cluster(count).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'why.yaml'))
    return cluster


def case_each_reason(test):
    _open(test, 1)
    _start(test, 'rest', 'time')
    _soon(test, 'rest', 'timer', r'^it waits until \d{4}-.*Z, for (60|59) minutes$')
    _start(test, 'again', 'retry')
    _soon(test, 'again', 'retry', r'number 2, starts in .* minutes; the last one failed: no route')
    test.pawl_ok('wf', 'pause', 'again', '--reason', 'stock taking', namespace='shop')
    test.pawl_ok('wf', 'pause', 'again', namespace='shop')
    waits = _soon(test, 'again', 'paused', r'^it is paused, by .+, .* ago: stock taking$')
    test.check('a paused one still tells what else it waits for',
               [wait['reason'] for wait in waits] == ['paused', 'retry'], waits)
    _worker(test, 'rooms', 'room.book', 'echo {}')
    _worker(test, 'undo', 'room.cancel', 'exit 65')
    _start(test, 'trip', 'undo')
    waits = _soon(test, 'trip', 'incident', r"^an operator must resolve incident 1: 'room.cancel' ")
    test.check('and that it is being undone',
               waits[0]['reason'] == 'compensation' and waits[0]['pendingCompensations'] == 1,
               waits)
    test.pawl_ok('wf', 'terminate', 'trip', namespace='shop')
    text = test.pawl_ok('wf', 'why', 'trip', namespace='shop').out
    test.check('what has ended waits for nothing',
               text.startswith('trip is not waiting: it is terminated\n'), text)
    test.check('but names the step that is left', 'its compensation was interrupted' in text, text)
    _worker(test, 'till', 'payment.charge', 'exit 65')
    _start(test, 'spoilt', 'step')
    _soon(test, 'spoilt', 'failed', r'^it faulted .* ago: .*; retry continues from there')


def case_workers(test):
    _open(test, 1)
    _start(test, 'first', 'step')
    _soon(test, 'first', 'no-worker', "^no worker serves 'payment.charge' in namespace shop")
    worker = _worker(test, 'till', 'payment.charge', 'sleep 1000')
    _soon(test, 'first', 'step-running',
          rf"^'payment.charge' is running for .*, by pawl \(.*:{worker.pid}\)$")
    _start(test, 'second', 'step')
    _soon(test, 'second', 'workers-busy',
          rf"^the only worker slot for 'payment.charge' is busy: pawl \(.*:{worker.pid}\)")
    late = test.pawl_expiring('wf', 'result', 'second', namespace='shop')
    test.check('who waits for the result is told the same', "the only worker slot for "
               "'payment.charge' is busy" in late.err, late)
    found = _workers(test, 'ls')
    test.check('the worker is listed', len(found) == 1 and found[0]['pid'] == worker.pid
               and found[0]['types'] == ['payment.charge'] and found[0]['busySlots'] == 1
               and found[0]['freeSlots'] == 0 and found[0]['state'] == 'serving', found)
    shown = _workers(test, 'show', f'{found[0]["host"]}:{worker.pid}')
    test.check('and has a name',  # connectedAt is computed each time, by a corrected clock
               [dict(one, connectedAt=0) for one in shown] == [dict(found[0], connectedAt=0)],
               (shown, found))
    table = test.pawl_ok('worker', 'ls').out.split('\n\n')[0].splitlines()  # queues follow
    test.check('a table has a line for each, of all namespaces', table[0].startswith('PROGRAM')
               and len(table) == 2 and ' shop ' in table[1], table)
    astray = test.pawl('worker', 'drain', found[0]['sessionId'])
    test.check('none is drained in another namespace', astray.code == 3
               and 'namespace "default"' in astray.err, astray)
    worker.kill()
    _soon(test, 'second', 'no-worker', r'\(last seen \d+ s ago on host \S+\)$')
    nobody = test.pawl('worker', 'show', 'nobody', namespace='shop')
    test.check('one that is not there is not found', nobody.code == 3, nobody)


def case_a_drained_worker_finishes_its_step_before_a_restart(test):
    _open(test, 1)
    gate = test.path('gate')
    script = f'echo $PAWL_ATTEMPT >> {gate}.log; until [ -e {gate} ]; do sleep 0.1; done; echo {{}}'
    worker = _worker(test, 'till', 'payment.charge', script, 2)
    _start(test, 'first', 'step')
    _soon(test, 'first', 'step-running', 'is running')

    test.pawl_ok('worker', 'drain', _workers(test, 'ls')[0]['sessionId'], namespace='shop')
    _start(test, 'second', 'step')
    _soon(test, 'second', 'workers-drained', 'drained')
    assert _workers(test, 'ls')[0]['busySlots'] == 1
    test.write('gate', '')
    wait_until('no busy slot', lambda: _workers(test, 'ls')[0]['busySlots'] == 0)

    worker.kill()
    _worker(test, 'again', 'payment.charge', script)
    for name in ('first', 'second'):
        test.pawl_ok('wf', 'result', name, namespace='shop')
    with open(f'{gate}.log') as attempts:
        assert attempts.read().split() == ['1', '1']


def case_limits(test):
    _open(test, 1)
    _worker(test, 'till', 'payment.charge', 'sleep 1000', 4)
    test.pawl_ok('limit', 'set', 'payment.charge', 'rate=1000/s', 'key=.card // "none"',
                 'each.running=1', namespace='shop')
    for name in ('first', 'second'):
        _start(test, name, 'step')
    _soon(test, 'first', 'step-running', "^'payment.charge' is running")
    _soon(test, 'second', 'limit', "^a limit holds back 'payment.charge': for the key 'none' its "
          'concurrency limit is 1, with 1 running$')
    test.pawl_ok('limit', 'set', 'payment.charge', 'running=1', namespace='shop')
    _soon(test, 'second', 'limit', "^a limit holds back 'payment.charge': its concurrency limit "
          'is 1, with 1 running$')
    test.pawl_ok('limit', 'pause', 'payment.charge', namespace='shop')
    test.check('a pause counts more', "it is paused until the limit is resumed"
               in _why(test, 'second')[0]['message'], _why(test, 'second'))
    test.pawl_ok('limit', 'rm', 'payment.charge', namespace='shop')
    _soon(test, 'second', 'limit', 'it is paused')
    test.pawl_ok('limit', 'resume', 'payment.charge', namespace='shop')
    _soon(test, 'second', 'step-running', "^'payment.charge' is running")


def _drained_worker(test):
    """Its name."""
    worker = _worker(test, 'till', 'payment.charge', 'echo {}')
    found = wait_until('the worker is there', lambda: _workers(test, 'ls'))
    place = f'{found[0]["host"]}:{worker.pid}'
    drained = wait_until('whoever leads to know it', lambda: _workers(test, 'drain', place))
    test.check('a drained worker says so', [one['state'] for one in drained] == ['drained'],
               drained)
    return place


def _acts(test, place):
    acts = test.pawl_ok('-o', 'json', 'audit').json['records']
    return [act['operation'] for act in acts if act['detail'] == place]


def case_drain(test):
    """With one node: it holds only as long as the same one leads."""
    _open(test, 1)
    place = _drained_worker(test)
    _start(test, 'first', 'step')
    _soon(test, 'first', 'workers-drained', "^all workers of 'payment.charge' are drained")
    _workers(test, 'resume', place)
    test.pawl_ok('wf', 'result', 'first', namespace='shop')
    _workers(test, 'drain', place)
    acts = _acts(test, place)
    test.check('who did that is on record',
               acts == ['worker-drained', 'worker-resumed', 'worker-drained'], acts)


def case_drain_ends_with_the_leader(test):
    cluster = _open(test, 3)
    place = _drained_worker(test)
    _start(test, 'second', 'step')
    cluster.leader().kill()
    test.pawl_ok('wf', 'result', 'second', namespace='shop')
    found = wait_until('the worker is there', lambda: _workers(test, 'ls'))
    test.check('the next leader knows the worker, and hands it steps',
               [one['state'] for one in found] == ['serving'], found)
    acts = _acts(test, place)
    test.check('the record stays', acts == ['worker-drained'], acts)


def _incidents(test, *words):
    answer = test.pawl_ok('-o', 'json', 'incident', *words, namespace='shop').json
    return answer['causes' if words[0] == 'ls' else 'incidents']


def case_incidents(test):
    cluster = _open(test, 3)
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'ask.yaml'))
    bank = _worker(test, 'closed', 'bank.charge', 'echo the bank is closed >&2; exit 65', 4)
    waiting = test.spawn('waiting', test.words('wf', 'start', 'ask', '--id', 'w-0', '--wait',
                                               namespace='shop'))
    wait_until('who waits for the result is told that it waits for a person',
               lambda: not waiting.is_running())
    test.check('and that is an exit code of its own', waiting.wait() == 8
               and 'an operator must resolve incident 1' in waiting.log(), waiting.log())
    names = [f'w-{i}' for i in range(12)]
    for name in names[1:]:
        test.pawl_ok('wf', 'start', 'ask', '--id', name, namespace='shop')
    wait_until('all of them wait for a person',
               lambda: sum(line['count'] for line in _incidents(test, 'ls')) == len(names))
    lines = _incidents(test, 'ls')
    test.check('all of one cause are one line', len(lines) == 1 and lines[0]['count'] == 12
               and lines[0]['task'] == '/do/0/pay' and 'closed' in lines[0]['detail'], lines)
    cause = lines[0]['cause']
    everywhere = test.pawl_ok('incident', 'ls').out, test.pawl_ok('incident', 'show', cause).out
    test.check('lists are of all namespaces unless one is named',
               all(re.search(r'(?m)^shop ', out) for out in everywhere), everywhere)
    astray = test.pawl('incident', 'resolve', cause, 'retry')
    test.check('nothing is resolved in a namespace that was not named', astray.code == 3
               and 'in namespace "default"' in astray.err and '-n shop' in astray.err, astray)
    found = _incidents(test, 'show', cause, '--limit', 5)
    test.check('and can be looked at one by one', [one['workflowId'] for one in found]
               == names[:5], found)
    one = test.pawl_ok('-o', 'json', 'incident', 'resolve', cause, 'skip', '--id', 'w-3',
                       '--result', '{"by":"hand"}', namespace='shop').json
    test.check('one of them is resolved by itself', one['resolved'] == 1 and not one['rejections']
               and test.pawl_ok('wf', 'result', 'w-3', namespace='shop').out == '{"by":"hand"}\n',
               one)
    given_up = test.pawl('incident', 'resolve', cause, 'give-up', '--id', 'w-4', namespace='shop')
    test.check('another one is given up', given_up.code == 0
               and test.pawl('wf', 'result', 'w-4', namespace='shop').code == 7, given_up)
    for _ in range(2):
        test.pawl_ok('incident', 'resolve', cause, 'retry', '--id', 'w-5', '--request',
                     '018c0d6e-2f60-7a31-9d2b-5a0c6d1f7e43', namespace='shop')
        wait_until('it has stopped again', lambda: _incidents(test, 'ls')[0]['count'] == 10)
    history = test.pawl_ok('wf', 'history', 'w-5', namespace='shop').out
    test.check('the same request retries once', history.count('incident-resolved') == 1, history)
    bank.terminate()
    bank.wait()
    _worker(test, 'open', 'bank.charge', 'echo true', 4)
    cluster.leader().kill()
    many = test.pawl_ok('-o', 'json', 'incident', 'resolve', cause, 'retry', '--reason',
                        'the bank is open', namespace='shop').json
    test.check('the others go on by one command', many['resolved'] == 10, many)
    results = [test.pawl_ok('wf', 'result', name, namespace='shop').out for name in names
               if name not in ('w-3', 'w-4')]
    test.check('and end', results == ['true\n'] * 10, results)
    test.check('nothing waits for a person any more', not _incidents(test, 'ls'))
    history = test.pawl_ok('wf', 'history', 'w-7', namespace='shop').out
    test.check('the reason is in the history', 'the bank is open' in history, history)
    again = test.pawl('incident', 'resolve', cause, 'retry', namespace='shop')
    test.check('there is nothing left to resolve', again.code == 3, again)
