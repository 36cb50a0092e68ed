"""The launcher runs the image with Podman. No other pawl is on the path."""
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import socket
import subprocess
import tempfile
import urllib.error
import urllib.request

import pytest

import images
import podman
from cluster import ROOT, wait_until
from namespaces import private_network
from starters import create_project

IMAGE = f'localhost/pawl:{images.run(f"{ROOT}/scripts/version").strip()}'
USER = 1234
DEFINITION = '''
document: { dsl: '1.0.3', namespace: default, name: paid, version: '1.0.0' }
do:
  - note: { set: { paid: true } }
'''
WITH_WEBHOOK = '''
namespaces:
  default:
    definitions: [paid.yaml]
    webhooks:
      in:
        - path: /payments
          verify: { scheme: token, secret: { env: PAYMENTS_SECRET } }
          start:
            definition: paid
            workflowId: order-${ .order }
            onReuse: reject
            requestId: ${ .order }
dev:
  workers:
    app: touch worker-ran
'''

pytestmark = [pytest.mark.integration, pytest.mark.slow, pytest.mark.timeout(3600),
              pytest.mark.skipif(os.geteuid() != 0, reason='needs root for namespaces')]


class Laptop:
    def __init__(self, test, variables):
        self.test = test
        self.bin, self.folder = (pathlib.Path(test.path(name)) for name in ('bin', 'my work'))
        for folder in (self.bin, self.folder):
            folder.mkdir()

        settings = [f'{name}={value}' for name, value in variables.items()]
        command = shlex.join(['env', *settings, images.cluster_tool('podman')])
        self.script('podman', f'exec {command} "$@"')
        self.script('docker', 'exit 1')  # the launcher would prefer the machine's own

        others = [folder for folder in os.environ['PATH'].split(':')
                  if not shutil.which('pawl', path=folder)]
        self.path = ':'.join([str(self.bin), *others])
        test.pawl_path = shutil.copy(f'{ROOT}/packaging/launcher/pawl', self.bin)
        test.environment['PATH'] = self.path

    def script(self, name, text):
        (self.bin / name).write_text(f'#!/bin/sh\n{text}\n')
        (self.bin / name).chmod(0o755)

    def shell(self, script, folder=None):
        return subprocess.run(['sh', '-ec', script], cwd=folder or self.folder, text=True,
                              env=self.test.environment | {'PATH': self.path}, check=False,
                              stdin=subprocess.DEVNULL, capture_output=True)

    def start(self, *words, stdin=subprocess.DEVNULL):
        process = subprocess.Popen(['pawl', *words], cwd=self.folder, env=self.test.environment,
                                   stdin=stdin, stdout=subprocess.PIPE, text=True)
        self.test.defer(process.kill)
        return process

    def dev(self, *words):
        process = self.start('dev', *words, '-o', 'json')
        return process, json.loads(process.stdout.readline())

    def podman(self, *words):
        return images.run(self.bin / 'podman', *words)

    def containers(self):
        return self.podman('ps', '--all', '--quiet').split()

    def await_no_container(self):
        wait_until('the removal of all containers', lambda: not self.containers())


@pytest.fixture(scope='module')
def archive():
    """Podman gets a copy of the image: in buildah's store, it can deadlock with another build."""
    images.build(IMAGE, 'Containerfile')
    with tempfile.TemporaryDirectory(dir='/var/tmp') as folder:
        path = pathlib.Path(folder, 'image.tar')
        with images.locked_store():
            images.buildah('push', IMAGE, f'docker-archive:{path}:{IMAGE}')
        yield path


@pytest.fixture
def laptop(test, archive):
    # Podman cannot remove a container whose runroot has more than 50 characters.
    with private_network(), tempfile.TemporaryDirectory(prefix='pawl-', dir='/var/tmp') as state:
        laptop = Laptop(test, podman.configure(pathlib.Path(state)))
        laptop.podman('load', '--input', archive)
        yield laptop

        # Podman deletes a container's firewall rules in the network in which it is called.
        laptop.podman('rm', '--all', '--force', '--time=0')


def status_of(url, body=None, **headers):
    request = urllib.request.Request(url, body, {'Content-Type': 'application/json', **headers})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code
    except OSError:
        return None


@pytest.mark.parametrize('words', ['python --code', 'ts --code', 'go --code', 'java --code',
                                   'python'])
def test_the_tests_of_a_starter_pass(test, laptop, words):
    project, (setup, _, tests, *_) = create_project(test, words)
    commands = [line for line in f'{setup}\n{tests}'.splitlines() if 'pawl dev' not in line]

    ended = laptop.shell('\n'.join(commands), project)
    assert ended.returncode == 0, ended.stdout + ended.stderr
    assert re.search(r'\d passed|pass [1-9]|--- PASS|Tests run: [1-9]', ended.stdout), ended.stdout
    laptop.await_no_container()


def test_files_outside_the_working_directory_belong_to_the_user(test, laptop):
    outside = pathlib.Path(test.path('other, work'))
    outside.mkdir()
    os.chown(outside, USER, USER)
    pathlib.Path(test.path('link')).symlink_to(outside)
    laptop.script('id', f'echo {USER}')

    ended = laptop.shell(f'''
        pawl init "{test.path('link')}/new orders"
        pawl def lint "../other, work/new orders/workflows"
        pawl def test "{outside}/new orders/workflows" --junit="{outside}/report.xml"''')
    assert ended.returncode == 0, ended.stderr
    assert (outside / 'report.xml').is_file()
    assert {path.stat().st_uid for path in outside.rglob('*')} == {USER}

    assert 'Read-only' in laptop.shell('pawl init /no-such-folder/orders').stderr


def test_standard_input_and_exit_codes(laptop):
    (laptop.folder / 'paid.yaml').write_text(DEFINITION)
    assert laptop.shell('echo \'{"a": 2}\' | pawl expr ".a * 3"').stdout == '6\n'
    assert laptop.shell('pawl def lint - <paid.yaml').returncode == 0
    assert laptop.shell('echo kept | { pawl def lint paid.yaml >&2; cat; }').stdout == 'kept\n'
    assert laptop.shell('echo "do: 1" | pawl def lint -').returncode == 1
    assert laptop.shell('pawl def lint --no-such-option').returncode == 2


def test_dev_serves_its_file_only_on_loopback(test, laptop):
    (laptop.folder / 'paid.yaml').write_text(DEFINITION)
    (laptop.folder / 'pawl.yaml').write_text(WITH_WEBHOOK)
    test.environment['PAYMENTS_SECRET'] = secret = 'the-secret-of-this-test'
    _, ready = laptop.dev('pawl.yaml')
    assert (ready['url'], ready['webhookUrl']) == ('http://127.0.0.1:4780', 'http://127.0.0.1:4785')

    def deliver():
        return status_of(f'{ready["webhookUrl"]}/payments', b'{"order": 1}',
                         Authorization=f'Bearer {secret}')
    assert wait_until('the webhook port', deliver) == 200

    run, token = f'{ready["url"]}/v1/namespaces/default/workflows/order-1', ready['token']
    assert status_of(run, Authorization=f'Bearer {token}') == 200
    assert status_of(ready['loginUrl'], Host='other.example') == 403
    assert 'order-1' in laptop.shell('podman exec pawl-dev-4780 pawl wf ls').stdout

    listening = images.run('ss', '-Hltn').splitlines()
    assert sorted(line.split()[3] for line in listening) == ['127.0.0.1:4780', '127.0.0.1:4785']
    assert not (laptop.folder / 'worker-ran').exists()


def test_dev_avoids_a_port_that_is_taken(laptop):
    with socket.create_server(('127.0.0.1', 4780)):
        _, ready = laptop.dev()
        assert ready['url'] != 'http://127.0.0.1:4780'
        assert status_of(f'{ready["url"]}/v1/namespaces/default/workflows',
                         Authorization=f'Bearer {ready["token"]}') == 200

        ended = laptop.shell('pawl dev --listen 127.0.0.1:4780')
        assert ended.returncode == 126 and 'address already in use' in ended.stderr, ended


@pytest.mark.parametrize('number', [signal.SIGINT, signal.SIGTERM, signal.SIGKILL],
                         ids=lambda number: number.name)
def test_a_signal_leaves_no_container(laptop, number):
    dev, _ = laptop.dev('--listen', '127.0.0.1:0')
    sandbox = laptop.start('def', 'simulate', stdin=subprocess.PIPE)
    print('{}', file=sandbox.stdin, flush=True)
    assert sandbox.stdout.readline() and len(laptop.containers()) == 2

    for process in (dev, sandbox):
        process.send_signal(number)
    assert dev.wait() == (-number if number == signal.SIGKILL else 0)
    laptop.await_no_container()
