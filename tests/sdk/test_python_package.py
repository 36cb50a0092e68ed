"""The Python SDK installs outside the checkout, and the examples of its guide work."""
import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import zipfile

import pytest

from cluster import ROOT, listens, wait_until

GUIDE = pathlib.Path(ROOT, 'examples/sdk/python.md').read_text()


def blocks(language):
    return re.findall(rf'^```{language}\n(.*?)^```$', GUIDE, re.S | re.M)


def run(test, *words, cwd=None, **environment):
    done = subprocess.run(words, cwd=cwd or test.directory, env=test.environment | environment,
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def install_everywhere(test):
    """Return the interpreter of the guide's environment, and two more installation directories."""
    test.environment.pop('PYTHONPATH', None)
    test.environment.update(PIP_NO_INDEX='1', PIP_FIND_LINKS=f'{ROOT}/build/tools/wheels')
    run(test, 'bash', '-euc', blocks('sh')[0].replace('/tmp/', test.path('')), cwd=ROOT)
    pip, repository = test.path('venv/bin/pip'), test.path('repository')

    run(test, pip, 'wheel', f'{ROOT}/sdk/python')
    (wheel,) = pathlib.Path(test.directory).glob('pawl_sdk-*-py3-none-any.whl')
    with zipfile.ZipFile(wheel) as archive:
        assert 'pawl/py.typed' in archive.namelist()
    run(test, pip, 'install', '--target', 'from-wheel', wheel)

    shutil.copytree(f'{ROOT}/sdk/python', f'{repository}/sdk/python')
    for words in (['init'], ['add', '.'], ['commit', '--no-gpg-sign', '-m', 'sdk']):
        run(test, 'git', '-c', 'user.name=test', '-c', 'user.email=test@example.com', *words,
            cwd=repository)
    url = re.search(r'"(git\+.*)"', blocks('sh')[0])[1]
    run(test, pip, 'install', '--target', 'from-git',
        url.replace('REPOSITORY_URL', f'file://{repository}'))
    return test.path('venv/bin/python'), [test.path('from-wheel'), test.path('from-git')]


def use_service(test, source, settings):
    test.write('service.py', source)
    address = test.unused_address()
    service = test.spawn('service', [
        f'{ROOT}/build/tools/venv/bin/python', '-m', 'uvicorn', 'service:app', '--app-dir',
        test.directory, '--port', address.rpartition(':')[2]], test.environment | settings)
    wait_until('the service to listen', lambda: listens(address))

    def call(method, path):
        with contextlib.closing(http.client.HTTPConnection(address)) as connection:
            connection.request(method, path)
            response = connection.getresponse()
            return response.status, json.load(response)

    wait_until('the worker to serve', lambda: call('GET', '/ready') == (200, 'serving'))
    assert call('GET', '/greetings/Lin')[0] == 404
    assert call('PUT', '/greetings/Lin')[0] == 202
    assert call('GET', '/greetings/Lin') == (200, {'said': 'hello Lin'})
    assert "Lin greet returned {'greeting': 'hello Lin'}" in service.log()
    assert '__main__.py' in test.pawl_ok('worker', 'ls').out
    service.terminate()
    service.wait()
    assert 'Application shutdown complete' in service.log()
    assert '__main__.py' not in test.pawl_ok('worker', 'ls').out


@pytest.mark.slow
def test_the_guide(test):
    python, directories = install_everywhere(test)
    test.environment['PATH'] = f'{os.path.dirname(test.pawl_path)}:{test.environment["PATH"]}'
    test.environment['TMPDIR'] = test.directory
    dev = test.spawn('dev', test.words('dev', '--listen', '127.0.0.1:0', '-o', 'json'))
    ready = json.loads(wait_until('pawl dev', lambda: re.search(r'^\{.*\n', dev.log(), re.M))[0])
    test.pawl_ok('def', 'deploy', f'{ROOT}/examples/hello/hello.yaml')
    access = {'PAWL_URL': ready['url'], 'PAWL_TOKEN': ready['token']}
    worker, client, payments, async_client, service, payment_tests = blocks('python')

    for directory in directories:
        if directory != directories[0]:  # The guide's ID can be used only once.
            test.pawl_ok('wf', 'delete', 'first')
        settings = access | {'PYTHONPATH': directory}
        serving = test.spawn('worker', [sys.executable, '-c', worker], test.environment | settings)
        assert run(test, sys.executable, '-c', client, **settings) == "{'said': 'hello Ada'}\n"
        serving.terminate()
        assert (serving.wait(), serving.log()) == (0, '')

    problem, terminated, event = run(test, python, '-c', async_client, **access).splitlines()
    assert 'errors/terminated' in problem
    assert test.pawl_ok('-o', 'json', 'wf', 'show', terminated).json['status'] == 'terminated'
    assert event.startswith('first ')

    use_service(test, service, access | {'PYTHONPATH': directories[0]})

    test.write('payments.py', payments)
    test.write('test_payments.py', payment_tests)
    assert '2 passed' in run(test, sys.executable, '-m', 'pytest', 'test_payments.py',
                             PYTHONPATH=directories[0])
