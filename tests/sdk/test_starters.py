"""The commands in the README of each project of `pawl init` work outside the checkout."""
import contextlib
import os
import pathlib
import re
import signal
import subprocess

import pytest

from cluster import ROOT, wait_until
from starters import create_project

TWO_PASSED = {'python': '2 passed', 'ts': r'pass [12]\n.*fail 0', 'go': r'(?s)(--- PASS.*){2}',
              'java': 'Tests run: 2, Failures: 0'}
SOURCE_SUFFIXES = ('.yaml', '.py', '.ts', '.go', '.java')


def start(test, project, name, script):
    log = pathlib.Path(test.path(f'{name}.log'))
    with log.open('w') as output:
        shell = subprocess.Popen(['bash', '-ec', script], cwd=project, env=test.environment,
                                 stdout=output, stderr=output, start_new_session=True)

    def stop():
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        shell.wait()
    test.defer(stop)
    return shell, log


def check_empty_approvals(test):
    """Data that a language takes for false is still an approval, and not a timeout."""
    cart = '{"item": "book", "amount": 50, "address": "1 Main St"}'
    for name, data in (('object', '{}'), ('string', '""')):
        test.pawl_ok('wf', 'start', 'order', '--id', name, '-i', cart)
        test.pawl_ok('wf', 'signal', name, 'approved', '--data', data)
        assert 'shippedTo' in test.pawl_ok('wf', 'result', name).out, data


@pytest.mark.slow
@pytest.mark.parametrize('words', [
    'python', 'ts', 'go', 'java', 'python --code', 'ts --code', 'go --code', 'java --code',
])
def test_the_readme(test, words):
    project, (setup, order, tests, crashes) = create_project(test, words)
    assert {'*.pawl', '/secrets/'} <= set((project / '.gitignore').read_text().split())

    def run(script):
        shell, log = start(test, project, 'command', script)
        assert shell.wait() == 0, log.read_text()
        return log.read_text()

    install, dev = setup.splitlines()
    run(install)
    assert re.search(TWO_PASSED[words.split()[0]], run(tests))
    assert 'worker kills' in run(crashes)
    shell, log = start(test, project, 'dev', f'{dev} --listen 127.0.0.1:0')
    wait_until('the banner', lambda: 'Data:' in log.read_text())
    wait_until('the worker', lambda: shell.poll() is not None or (
        'charge' in test.pawl_ok('worker', 'ls').out and 'order' in test.pawl_ok('def', 'ls').out),
        300)
    assert shell.poll() is None, log.read_text()
    assert '{"shippedTo":"1 Main St"}' in run(order)
    assert 'has already finished' in run(f'! {order}')
    wait_until("the worker's log", lambda: re.search(r'app \| .*order-1: ship', log.read_text()))
    assert sum(not line.startswith('app | ') for line in log.read_text().splitlines()) == 5
    if words.endswith('--code'):
        check_empty_approvals(test)
    if words.startswith('go'):
        assert run('gofmt -l *.go && go vet . 2>/dev/null') == ''


def test_the_starters_choose_the_options_that_a_new_program_should_have():
    def sources(folder):
        files = pathlib.Path(ROOT, 'examples', folder).rglob('*.*')
        return ''.join(each.read_text() for each in files if each.suffix in SOURCE_SUFFIXES)

    for folder in ('tutorial', *(f'starter/{language}-code' for language in TWO_PASSED)):
        assert re.search('(?i)attempt_?timeout', sources(folder)), folder

    # An expression would compare an exact amount, which is a string, as text.
    assert not re.search('(?i)exact', sources('starter/java'))


def test_no_starter_pays_under_a_key_that_a_second_run_would_repeat():
    files = pathlib.Path(ROOT, 'examples', 'starter').rglob('*.*')
    keys = [key for each in files if each.suffix in (*SOURCE_SUFFIXES, '.c')
            for key in re.findall(r'\bkey :?= (.*)', each.read_text())]
    assert len(keys) == 9
    assert all(re.search('(?i)idempotency_?key', key) for key in keys), keys


def test_a_new_lint_warning_stops_no_new_project(test):
    project = pathlib.Path(test.path('orders'))
    test.pawl_ok('init', project)
    readme = (project / 'README.md').read_text()
    assert 'pedantic' not in readme + (project / 'pawl.yaml').read_text()
    assert 'pawl def lint --strict workflows' in readme


def test_init_replaces_no_file(test):
    project = pathlib.Path(test.path('orders'))
    project.mkdir()
    (project / 'worker.py').write_text('mine')
    refused = test.pawl('init', project)
    assert refused.code == 4 and 'worker.py exists' in refused.err and 'hint' not in refused.err
    assert test.pawl('init', project, '--lang', 'c', '--code').code == 2
    assert [path.read_text() for path in project.iterdir()] == ['mine']

    (project / 'worker.py').rename(project / 'workflows')  # a failure half way
    assert 'cannot write' in test.pawl('init', project).err
    assert [path.read_text() for path in project.rglob('*') if path.is_file()] == ['mine']
    (project / 'workflows').rename(project / 'notes')
    for name in ('README.md', '.gitignore'):
        (project / name).write_text('mine')
    created = test.pawl_ok('init', project).out
    assert 'README.pawl.md' in created and '.gitignore.pawl' in created
    assert {(project / name).read_text() for name in ('README.md', '.gitignore')} == {'mine'}
    assert 'pawl dev' in (project / 'README.pawl.md').read_text()
    test.pawl_ok('def', 'lint', '--strict', project / 'workflows/order.yaml')
