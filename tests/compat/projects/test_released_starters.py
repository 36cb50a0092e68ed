"""A project that a release's `pawl init` wrote ships an order with today's SDK and `pawl dev`."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from cluster import wait_until
from releases import JAVA_DRIVER, JVM_QUICK_START, LANGUAGES, LAST, ROOT, compile_java

ORDER = '{"item": "book", "amount": 20, "address": "1 Main St"}'


def _init(test, release, words):
    """Returns the project, without its copy of the released SDK."""
    prefix, project = Path(test.path('release')), Path(test.path('orders'))
    for language in LANGUAGES:
        folder = prefix / 'share/pawl/sdk' / language
        folder.mkdir(parents=True)
        (folder / 'placeholder').touch()
    (prefix / 'bin').mkdir()
    pawl = shutil.copy(release.programs().build / 'bin/pawl', prefix / 'bin')

    subprocess.run([pawl, 'init', project, '--lang', *words], check=True)
    shutil.rmtree(project / 'pawl-sdk')
    return project


def _build_python(project):
    return ['env', f'PYTHONPATH={ROOT}/sdk/python/src', sys.executable, project / 'worker.py']


def _build_typescript(project):
    sdk, modules = ROOT / 'sdk/typescript', project / 'node_modules'
    (modules / '@types').mkdir(parents=True)
    (modules / '@types/node').symlink_to(sdk / 'node_modules/@types/node')
    (modules / 'pawl-sdk').symlink_to(sdk)
    # The project's own compiler, of version 5, has these defaults.
    defaults = ['--rootDir', 'src', '--types', 'node']
    subprocess.run([sdk / 'node_modules/.bin/tsc', *defaults], cwd=project, check=True)
    return ['node', project / 'dist/worker.js']


def _build_go(project):
    (project / 'pawl-sdk').symlink_to(ROOT / 'sdk/go')
    subprocess.run(['go', 'mod', 'edit', '-go=1.27'], cwd=project, check=True)  # see the changelog
    subprocess.run(['go', 'build', '-buildvcs=false', '-o', 'worker'], cwd=project, check=True)
    return [project / 'worker']


def _build_java(project):
    classes, sdk = project / 'classes', ROOT / JAVA_DRIVER
    compile_java(classes, sdk, *(project / 'src/main').rglob('*.java'))
    return ['java', *JVM_QUICK_START, '-cp', f'{classes}{os.pathsep}{sdk}', 'app.Orders']


# Each returns the command that starts the worker.
BUILDS = {'python': _build_python, 'ts': _build_typescript, 'go': _build_go, 'java': _build_java}


@pytest.mark.parametrize('starter', [*BUILDS, *(f'{language} --code' for language in BUILDS)])
@pytest.mark.parametrize('release', [LAST], ids=str)
def test_an_order_ships(test, release, starter):
    words = starter.split()
    project = _init(test, release, words)
    command = BUILDS[words[0]](project)
    if '--code' not in words:
        test.pawl_ok('def', 'lint', project / 'workflows')
        test.pawl_ok('def', 'test', project / 'workflows')

    dev = test.spawn('dev', test.words('dev', project / 'pawl.yaml', '--listen', '127.0.0.1:0'))
    exports = wait_until('the banner', lambda: re.search(r'export .*\n', dev.log()))[0]
    worker = test.spawn('worker', ['bash', '-ec', f'{exports}exec "$@"', 'worker', *command])
    wait_until('the worker', lambda: not worker.is_running() or (
        'charge' in test.pawl_ok('worker', 'ls').out and 'order' in test.pawl_ok('def', 'ls').out))
    assert worker.is_running(), worker.log()

    shipped = test.pawl_ok('wf', 'start', 'order', '-i', ORDER, '--wait')
    assert '{"shippedTo":"1 Main St"}' in shipped.out
