"""The processes of `pawl run`: after a revocation, and as the first process of a container."""
import contextlib
import json
import os
import signal
import subprocess

import pytest
from cluster import wait_until

DEFINITION = """
document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do: [ { only: { call: work } } ]
"""


def _deploy(test):
    test.use_node()
    test.deploy(DEFINITION)


def _children(pid):
    with open(f'/proc/{pid}/task/{pid}/children') as file:
        return [int(word) for word in file.read().split()]


@pytest.mark.shared
def case_a_revoked_worker_stops_its_command_without_the_grace_period(test):
    _deploy(test)
    credential, started = test.path('worker.pawl'), test.path('started')
    name = test.credential_name('worker')
    test.pawl_ok('auth', 'create', name, '--can', 'serve:work', '--out', credential)
    worker = test.spawn('worker', test.words(
        '--connection', credential, 'run', '--type', 'work', '--grace', '1h', '--', 'sh', '-c',
        f'touch {started}; exec sleep 120'))
    test.pawl_ok('wf', 'start', 'one')
    wait_until('the command to start', lambda: os.path.exists(started))
    test.pawl_ok('auth', 'delete', name)
    assert worker.wait() != 0
    assert 'PAWL_UNAUTHENTICATED' in worker.log()


@pytest.mark.parametrize('part', ['run', 'connect'])
def test_a_signalled_program_that_exits_with_0_has_not_finished(test, part):
    books, go = test.path('books'), test.path('go')
    script = (f'trap "echo stopped >>{books}; exit 0" TERM; touch {books}; '
              f'until [ -e {go} ]; do sleep 0.05; done; echo copied >>{books}')
    if part == 'run':
        _deploy(test)
        words = test.words('run', '--type', 'work', '--grace', '100ms', '--', 'sh', '-c', script)
    else:
        test.use_node()
        shell = json.dumps({'shell': {'command': script}})
        task = f'run: {shell}, metadata: {{ pawl: {{ atMostOnce: false }} }}'
        test.deploy(DEFINITION.replace('call: work', task))
        words = test.words('connect', 'shell', '--grace', '100ms')

    first = test.spawn('first', words)
    test.pawl_ok('wf', 'start', 'one', '--id', 'copy')
    wait_until('the program to start', lambda: os.path.exists(books))
    first.terminate()
    first.wait()

    test.write('go', '')
    test.spawn('second', words)
    test.pawl_ok('wf', 'result', 'copy')
    with open(books) as file:
        assert file.read().split() == ['stopped', 'copied']


def test_a_revoked_program_that_finishes_before_its_signal_reports_its_result(test):
    test.use_node()
    test.deploy(DEFINITION.replace('work', 'work, metadata: { pawl: { atMostOnce: true } }'))
    started, go = test.path('started'), test.path('go')
    script = f'touch {started}; until [ -e {go} ]; do sleep 0.05; done; echo 100'
    test.spawn('worker', test.words('run', '--type', 'work', '--', 'sh', '-c', script))
    test.pawl_ok('wf', 'start', 'one', '--id', 'copy')
    wait_until('the program to start', lambda: os.path.exists(started))
    test.pawl_ok('wf', 'terminate', 'copy')
    test.write('go', '')

    def late_report():
        [listed] = test.pawl('-o', 'json', 'wf', 'show', 'copy').json['unknownSteps']
        return listed.get('lateReport')
    assert wait_until('the late report', late_report)['result'] == 100


@pytest.mark.shared
def case_process_1_reaps_orphans_and_stops_on_a_signal(test):
    unshare = ['unshare', '--pid', '--fork', '--kill-child']
    if subprocess.run([*unshare, 'true'], capture_output=True, check=False).returncode != 0:
        pytest.skip('needs a PID namespace')
    _deploy(test)
    container = test.spawn('worker', unshare + test.words(
        'run', '--type', 'work', '--', 'sh', '-c', 'sleep 120 >/dev/null 2>&1 & echo 1'))
    test.pawl_ok('wf', 'start', 'one', '--wait')
    [first] = _children(container.pid)

    def is_orphan(pid):
        with contextlib.suppress(OSError), open(f'/proc/{pid}/comm') as file:  # it may have ended
            return file.read() == 'sleep\n'
    [orphan] = wait_until('the orphan', lambda: list(filter(is_orphan, _children(first))))
    os.kill(orphan, signal.SIGKILL)
    wait_until('the orphan to be reaped', lambda: orphan not in _children(first))
    os.kill(first, signal.SIGTERM)
    assert container.wait() == 0
