"""The TypeScript and Go SDKs install outside the checkout, and their guides' examples work."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import zipfile

import pytest

from cluster import ROOT, wait_until

TOOLS = f'{ROOT}/sdk/typescript/node_modules'
pytestmark = pytest.mark.slow


def run(test, folder, *words):
    done = subprocess.run(words, cwd=folder, env=test.environment, capture_output=True, text=True,
                          check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def write_examples(test, guide, name):
    """Write the code blocks that start with a file name into a new project. Return its path."""
    text = pathlib.Path(ROOT, 'docs/guides', guide).read_text()
    project = pathlib.Path(test.path(name))
    for path, code in re.findall(r'^```\w+\n// (\S+)\n(.*?)^```$', text, re.S | re.M):
        (project / path).parent.mkdir(parents=True, exist_ok=True)
        (project / path).write_text(code)
    return project


def make_repository(test, *paths):
    """Return a git repository with these parts of the checkout, without build products."""
    repository = test.path('pawl')
    for path in run(test, ROOT, 'git', 'ls-files', '-co', '--exclude-standard', *paths).split():
        os.makedirs(os.path.dirname(f'{repository}/{path}'), exist_ok=True)
        shutil.copy(f'{ROOT}/{path}', f'{repository}/{path}')
    for words in (['init', '-b', 'main'], ['add', '.'], ['commit', '--no-gpg-sign', '-m', 'sdk']):
        run(test, repository, 'git', '-c', 'user.name=test', '-c', 'user.email=test@example.com',
            *words)
    return repository


@pytest.fixture
def dev(test):
    """Start `pawl dev` with the definition `hello`, and put it into the environment."""
    programs = map(os.path.dirname, (test.pawl_path, test.pawld))
    # The package managers need their caches and settings, which are in the real home directory.
    test.environment.update(HOME=os.environ['HOME'], TMPDIR=test.directory, npm_config_offline='1',
                            PATH=':'.join([*programs, os.environ['PATH']]))
    program = test.spawn('dev', test.words('dev', '--listen', '127.0.0.1:0', '-o', 'json'))
    line = wait_until('pawl dev', lambda: re.search(r'^\{.*\n', program.log(), re.M))
    ready = json.loads(line[0])
    test.pawl_ok('def', 'deploy', f'{ROOT}/examples/hello/hello.yaml')
    test.environment.update(PAWL_URL=ready['url'], PAWL_TOKEN=ready['token'])


def run_hello(test, worker, client):
    serving = test.spawn('worker', worker)
    assert 'hello Ada' in run(test, test.directory, *client)
    serving.terminate()
    assert (serving.wait(), serving.log()) == (0, '')


def test_typescript(test, dev):
    repository = make_repository(test, 'package.json', 'sdk/typescript',
                                 'docs/reference/openapi.json')
    tarball = run(test, test.directory, 'npm', 'pack', '--silent', f'{ROOT}/sdk/typescript').strip()
    for name, source in (('from-git', f'git+file://{repository}'), ('packed', test.path(tarball))):
        project = write_examples(test, 'typescript.md', name)
        (project / 'package.json').write_text('{"type": "module"}')
        run(test, project, 'npm', 'install', '--no-audit', source)
        for tool in ('zod', 'vitest', '@types'):
            (project / 'node_modules' / tool).symlink_to(f'{TOOLS}/{tool}')
        run(test, project, f'{TOOLS}/.bin/tsc', '--strict', '--skipLibCheck', '--target', 'es2022',
            '--module', 'nodenext', '--types', 'node', 'worker.ts', 'client.ts', 'operate.ts',
            'payments.ts')
        run_hello(test, ['node', project / 'worker.js'], ['node', project / 'client.js'])

    problem, terminated, event = run(test, project, 'node', 'operate.js').splitlines()
    assert problem == 'the run was terminated'
    assert test.pawl_ok('-o', 'json', 'wf', 'show', terminated).json['status'] == 'terminated'
    assert event.startswith('first ')
    report = run(test, project, f'{TOOLS}/.bin/vitest', 'run', '--reporter=json')
    assert json.loads(report)['numPassedTests'] == 2


def test_go(test, dev):
    repository = make_repository(test, 'sdk/go')
    versions = pathlib.Path(test.path('proxy/pawl.example/pawl/@v'))
    versions.mkdir(parents=True)
    (versions / 'list').write_text('v0.2.0\n')
    (versions / 'v0.2.0.info').write_text('{"Version": "v0.2.0"}')
    shutil.copy(f'{repository}/sdk/go/go.mod', versions / 'v0.2.0.mod')
    with zipfile.ZipFile(versions / 'v0.2.0.zip', 'w') as archive:
        for path in run(test, f'{repository}/sdk/go', 'git', 'ls-files').split():
            archive.write(f'{repository}/sdk/go/{path}', f'pawl.example/pawl@v0.2.0/{path}')
    test.environment.update(
        GOMODCACHE=test.path('modules'), GOFLAGS='-modcacherw -buildvcs=false', GOSUMDB='off',
        GOPROXY=f'file://{test.path("proxy")}', GOPRIVATE='git.example', GIT_CONFIG_COUNT='1',
        GIT_CONFIG_KEY_0=f'url.file://{test.directory}/.insteadOf',
        GIT_CONFIG_VALUE_0='https://git.example/', GIT_ALLOW_PROTOCOL='file:https')

    for name, source in (('from-git', 'git.example/pawl.git/sdk/go@main'), ('packed', None),
                         ('from-path', f'{repository}/sdk/go')):
        project = write_examples(test, 'go.md', name)
        run(test, project, 'go', 'mod', 'init', 'example')
        if source:
            run(test, project, 'go', 'mod', 'edit', '-replace', f'pawl.example/pawl={source}')
        run(test, project, 'go', 'mod', 'tidy')
        run(test, project, 'go', 'build', '-o', 'bin/', './...')
        run_hello(test, [project / 'bin/worker'], [project / 'bin/starter'])
    assert run(test, project, 'go', 'test', '-v', './worker').count('--- PASS') == 2
