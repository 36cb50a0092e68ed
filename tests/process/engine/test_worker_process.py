"""The processes of `pawl run`: after a revocation, and as the first process of a container."""
import contextlib
import os
import signal
import subprocess

import pytest
from cluster import wait_until

DEFINITION = """
document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0' }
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
