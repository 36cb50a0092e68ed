"""What the README shows is what the files hold, and its commands do what they promise, as they
stand."""
import contextlib
import os
import re
import signal
import subprocess

import pytest

from cluster import ROOT


def _blocks(language):
    with open(os.path.join(ROOT, 'README.md')) as file:
        return re.findall(rf'^```{language}\n(.*?)^```$', file.read(), re.S | re.M)


def _shown(name):
    with open(os.path.join(ROOT, 'examples', 'hello', name)) as file:
        return file.read()


@pytest.mark.release
@pytest.mark.timeout(1500)
def case_the_first_workflow(test):
    test.check('the definition is the one in examples/hello',
               _blocks('yaml')[0] == _shown('hello.yaml'))
    test.check('the worker is the one in examples/hello', _blocks('c') == [_shown('hello.c')])
    script, = _blocks('sh')
    for place in ('/tmp/hello', '/tmp/c'):  # only where it works is the test's own
        script = script.replace(place, test.path(os.path.basename(place)))
    with open(test.path('output'), 'w+') as output:
        shell = subprocess.Popen(['bash', '-euo', 'pipefail', '-c', script], cwd=ROOT,
                                 stdout=output, stderr=output, start_new_session=True)
        try:
            code = shell.wait(1200)
        finally:  # nothing stays, whatever line it failed at
            if os.path.exists(test.path('c')):
                subprocess.run(['scripts/cluster', 'down', test.path('c')], cwd=ROOT, stdout=output,
                               stderr=output, check=False)
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)
        output.seek(0)
        said = output.read()
    test.check('its commands succeed', code == 0, said)
    test.check('both workflows end, before and after the death of the leader',
               said.count('\n{"said":"hello"}') == 2, said)
    test.check('the history is told', 'workflow-completed' in said, said)


def _script(test, *words):
    return subprocess.run(['scripts/cluster', words[0], test.path('c'), *words[1:]], cwd=ROOT,
                          capture_output=True, text=True, check=False, env=test.environment)


def case_local_cluster(test):
    """scripts/cluster after any end: of its nodes, of itself, of a machine that gave their numbers
    to others."""
    try:
        first = _script(test, 'up')
        test.check('up prints how to reach the nodes',
                   first.returncode == 0
                   and first.stdout == os.path.realpath(test.path('c', 'connection')) + '\n', first)
        test.check('kill kills the leader', _script(test, 'kill', 'leader').returncode == 0)
        again = _script(test, 'up')
        test.check('up again starts what is down',
                   again.returncode == 0 and again.stdout == first.stdout
                   and 'down' not in _script(test, 'status').stdout, again)
        _script(test, 'down')
        stranger = test.spawn('stranger', ['sleep', '600'])
        with open(test.path('c', 'n1.pid'), 'w') as file:
            file.write(f'{stranger.pid}\n')
        refused = _script(test, 'kill', '1')
        _script(test, 'down')
        test.check('a process that has the number of a node by now is left alone',
                   refused.returncode == 1 and stranger.is_running(), refused)
    finally:
        _script(test, 'down')
