"""The README, the tutorial and the guides show the files as they are, and their commands work."""
import contextlib
import os
import pathlib
import re
import signal
import subprocess

import pytest

from cluster import ROOT, wait_until

pytestmark = pytest.mark.release


def blocks(page, language):
    text = pathlib.Path(ROOT, page).read_text()
    return re.findall(rf'^```{language}\n(.*?)^```$', text, re.S | re.M)


def example(name):
    return pathlib.Path(ROOT, 'examples', name).read_text()


def start_shell(test, name, script):
    """Run the script from the top of the tree, with /tmp replaced by the case's directory."""
    script = script.replace('/tmp/', test.path(''))
    with open(test.path(f'{name}.log'), 'w') as output:
        shell = subprocess.Popen(['bash', '-euo', 'pipefail', '-c', script], cwd=ROOT,
                                 env=test.environment, stdin=subprocess.DEVNULL, stdout=output,
                                 stderr=output, start_new_session=True)

    def stop():
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        shell.wait()
    test.defer(stop)
    return shell


def run_shell(test, name, script):
    code = start_shell(test, name, script).wait()
    output = pathlib.Path(test.path(f'{name}.log')).read_text()
    assert code == 0, output
    return output


def start_dev(test):
    test.environment['TMPDIR'] = test.directory
    start_shell(test, 'dev', blocks('README.md', 'sh')[0])
    wait_until('pawl dev to print its instructions',
               lambda: 'pawl wf start' in pathlib.Path(test.path('dev.log')).read_text())


def test_the_first_workflow_of_the_readme(test):
    assert blocks('README.md', 'yaml') == [example('hello/hello.yaml')]
    assert blocks('README.md', 'python') == [example('hello/worker.py')]
    start_dev(test)
    test.environment.update(PIP_NO_INDEX='1', PIP_FIND_LINKS=f'{ROOT}/build/tools/wheels')
    exports = re.findall(r'export PAWL_.*\n', pathlib.Path(test.path('dev.log')).read_text())
    output = run_shell(test, 'readme', ''.join(exports) + blocks('README.md', 'sh')[1])
    assert '{"said":"hello Ada"}' in output
    assert 'workflow-completed' in output


def test_the_worker_of_the_library_guide(test):
    page = 'docs/guides/library.md'
    assert blocks(page, 'c')[0] == example('hello/hello.c')
    start_dev(test)
    path = blocks('README.md', 'sh')[0].splitlines(keepends=True)[0]
    assert '{"said":"hello"}' in run_shell(test, 'library', path + blocks(page, 'sh')[0])


@pytest.mark.timeout(1500)
def test_the_tutorial(test):
    assert blocks('docs/start.md', 'yaml') == [example('tutorial/order.yaml')]
    test.defer(lambda: subprocess.run(['scripts/cluster', 'down', test.path('pawl-tutorial')],
                                      cwd=ROOT, capture_output=True, check=False))
    output = run_shell(test, 'tutorial', ''.join(blocks('docs/start.md', 'sh')))

    def steps(workflow):
        return re.findall(rf'{workflow}: (reserve|charge|ship|refund|release) {{', output)
    assert steps('o1') == ['reserve', 'charge', 'ship']
    assert list(dict.fromkeys(steps('o2'))) == ['reserve', 'charge', 'ship']
    assert 'the order has no address' in output
    assert steps('o3') == ['reserve', 'charge', 'ship']
    assert 'o3: ship {"address":"3 Park Rd"}' in output
    assert steps('o4') == ['reserve', 'charge', 'refund', 'release']
