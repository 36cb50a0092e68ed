"""The README, the tutorial and the guides show the files as they are, and their commands work."""
import contextlib
import http.client
import os
import pathlib
import re
import shlex
import signal
import subprocess

import pytest

from cluster import ROOT, wait_until
from gateway import Response

pytestmark = pytest.mark.quick


@pytest.fixture(autouse=True, scope='module')
def packed_sdk():
    subprocess.run([f'{ROOT}/scripts/pack-sdks', 'python'], check=True)


def blocks(page, language):
    text = pathlib.Path(ROOT, page).read_text()
    return re.findall(rf'^```{language}\n(.*?)^```$', text, re.S | re.M)


def example(name):
    return pathlib.Path(ROOT, 'examples', name).read_text()


def start_shell(test, name, script):
    """Run the script from the top of the tree, with the case's directory and build."""
    script = script.replace('/tmp/', test.path(''))
    script = re.sub(r'\$PWD/build/(release|sim)', lambda _: test.options.build, script)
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
    script = blocks('README.md', 'sh')[0]
    install = re.search(r'python3 -m venv .*', script)[0]
    assert install in blocks('docs/start.md', 'sh')[0]  # it takes seconds, and the tutorial runs it

    test.environment.update(TMPDIR=test.directory, PYTHONPATH=f'{ROOT}/sdk/python/src',
                            TOOLS=f'{ROOT}/build/tools')
    start_shell(test, 'dev', script.replace(install, 'ln -s "$TOOLS/venv" .venv'))
    wait_until('pawl dev to print its instructions',
               lambda: 'pawl wf start' in pathlib.Path(test.path('dev.log')).read_text())


def test_the_first_workflow_of_the_readme(test):
    assert blocks('README.md', 'python')[0] == example('hello/worker.py')
    start_dev(test)
    log = pathlib.Path(test.path('dev.log'))
    exports = shlex.split(re.search(r'export (.*)', log.read_text())[1])
    test.environment.update(word.split('=', 1) for word in exports)
    python = f'{ROOT}/build/tools/venv/bin/python'
    test.spawn('hello', [python, f'{ROOT}/examples/hello/worker.py'])
    test.pawl_ok('def', 'deploy', f'{ROOT}/examples/hello/hello.yaml',
                 test.write('checkout.yaml', blocks('README.md', 'yaml')[0]))
    assert '{"said":"hello Ada"}' in test.pawl_ok('wf', 'start', 'hello', '-i', '{"name": "Ada"}',
                                                  '--wait').out
    assert test.pawl('wf', 'start', 'checkout', '--id', 'c', '-i', '{}', '--wait').code == 8
    test.pawl_ok('wf', 'cancel', 'c')
    wait_until('the compensations', lambda: re.search(r'refund \{.paid.: \{.paymentId.*c: release',
                                                      log.read_text(), re.S))


def test_the_worker_of_the_library_guide(test):
    page = 'docs/reference/c.md'
    assert '// hello.c\n' + example('hello/hello.c') in blocks('docs/guides/workers.md', 'c')
    start_dev(test)
    path = blocks('README.md', 'sh')[0].splitlines(keepends=True)[0]
    assert '{"said":"hello Ada"}' in run_shell(test, 'library', path + blocks(page, 'sh')[0])


def normalised(text):
    """Masks what differs between two runs. A signal may or may not be consumed already."""
    for pattern, mask in ((r'^note: the event "approved" is buffered (until|for) .*\n', ''),
                          (r'[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}', 'ID'),
                          (r'\d{4}-\d\d-\d\dT[\d:.]+Z', 'TIME'),
                          (r'\d+ (s|minutes|hours|days)\b', 'DURATION'),
                          (r'leader: n\d', 'leader: NODE'), (r' +$', ''), (r' +', ' ')):
        text = re.sub(pattern, mask, text, flags=re.M)
    return text


def matches(output, shown):
    """Three dots stand for any lines, or for the rest of one. An indented line is a wrapped one."""
    parts = re.split(r'^\.\.\.\n', normalised(shown.replace('\n    ', ' ')), flags=re.M)
    patterns = ['.*\n'.join(map(re.escape, part.split('...\n'))) for part in parts]
    return re.fullmatch(r'(?:.*\n)*?'.join(patterns), normalised(output)) is not None


def test_the_check_of_shown_output_can_fail():
    assert matches('a 1 s\nb\nc\n', 'a 2 s\n...\nc\n')
    assert matches('a b c\n', 'a\n    b ...\n')
    assert not matches('a b\nc\n', 'a ...\n')
    assert not matches('a\nb\nc\n', 'a\nc\n')
    assert not matches('a\nb\nc\n', 'c\n...\na\n')


def check_console(dev_log):
    """The link logs in, and the console's session sees the four orders."""
    address, link = re.search(r'http://(\S+)(/v1/login\S+)', dev_log).groups()
    with contextlib.closing(http.client.HTTPConnection(address)) as browser:
        browser.request('GET', link)
        login = Response(browser.getresponse())
        assert login.headers['Location'] == '/'
        browser.request('GET', '/v1/namespaces/default/workflows',
                        headers={'Cookie': login.headers['Set-Cookie'].partition(';')[0]})
        assert len(Response(browser.getresponse()).json['workflows']) == 4


def test_the_tutorial(test):
    assert blocks('docs/start.md', 'yaml') == [example('tutorial/order.yaml')]
    page = pathlib.Path(ROOT, 'docs/start.md').read_text()
    *commands, (clean_up, _) = re.findall(
        r'^```sh\n(.*?)^```\n(?:\n```text\n(.*?)^```$)?', page, re.S | re.M)
    path = 'export PATH=$PWD/build/release/bin:$PATH; cd /tmp/\n'
    test.environment.update(PIP_NO_INDEX='1', PIP_FIND_LINKS=f'{ROOT}/build/tools/wheels')

    def log(name):
        return pathlib.Path(test.path(f'{name}.log')).read_text()

    for number, (script, text) in enumerate(commands):
        shown = text.replace('/tmp/', test.path(''))
        if number == 0:
            dev = start_shell(test, 'dev', path + script.replace('pawl dev', 'exec pawl dev'))
            wait_until(script, lambda shown=shown: matches(log('dev'), shown))
            path += 'cd /tmp/orders\n'
        elif script.startswith('pawl wf why'):  # a reader takes longer
            wait_until(script, lambda script=path + script, shown=shown:
                       matches(run_shell(test, 'look', script), shown))
        else:
            output = run_shell(test, f'step-{number}', path + script)
            assert matches(output, shown), output
            assert 'history' not in script or max(map(len, output.splitlines())) <= 120
    wait_until('the killed node to restart', lambda: 'is being restarted' in log('dev'))
    wait_until('the save', lambda: re.search(r'prints `(deployed .*?)`', page)[1] in log('dev'))
    check_console(log('dev'))
    dev.send_signal(signal.SIGINT)
    assert dev.wait() == 0
    run_shell(test, 'clean-up', clean_up)
    assert 'dev' not in test.pawl_ok('context', 'ls').out
    output = log('dev')

    def steps(workflow):
        return re.findall(rf'{workflow}: (reserve|charge|ship|refund|release) {{', output)
    assert steps('o1') == ['reserve', 'charge', 'ship']
    assert list(dict.fromkeys(steps('o2'))) == ['reserve', 'charge', 'ship']
    assert 'the order has no address' in output
    assert steps('o3') == ['reserve', 'charge', 'ship']
    assert "o3: ship {'address': '3 Park Rd'}" in output
    assert steps('o4') == ['reserve', 'charge', 'refund', 'release']
