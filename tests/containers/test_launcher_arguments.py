"""What the launcher passes to a container runtime, and what it rejects."""
import os
import shutil
import subprocess

import pytest

from cluster import ROOT
from images import run

VERSION = run(f'{ROOT}/scripts/version').strip()
IMAGE = f'localhost/pawl:{VERSION}'
# The whole PATH, so that no case can reach a real runtime.
PROGRAMS = 'grep id mkfifo mktemp od rm sed tr'
PRINTS_ITS_RUN = '[ "$1" != run ] || printf "%s\\n" "$@"'


class Laptop:
    def __init__(self, directory, shell):
        self.shell, self.home = shell, directory.resolve()
        self.bin, self.folder = self.home / 'bin', self.home / 'my work/a*'
        self.bin.mkdir()
        self.folder.mkdir(parents=True)
        for name in PROGRAMS.split():
            (self.bin / name).symlink_to(shutil.which(name, path=os.defpath))
        self.mock('docker', PRINTS_ITS_RUN)
        self.mock('uname', 'echo x86_64')

    def mock(self, name, script):
        (self.bin / name).write_text(f'#!/bin/sh\n{script}\n')
        (self.bin / name).chmod(0o755)

    def pawl(self, *words, **variables):
        return subprocess.run([*self.shell, f'{ROOT}/packaging/launcher/pawl', *words], text=True,
                              cwd=self.folder, env={'PATH': str(self.bin), **variables},
                              capture_output=True, check=False)

    def passed(self, *words, **variables):
        """Returns the options of the runtime, and the command in the container."""
        ended = self.pawl(*words, **variables)
        assert ended.returncode == 0, ended.stderr
        lines = ended.stdout.splitlines()
        return lines[:lines.index(IMAGE)], lines[lines.index(IMAGE) + 1:]

    def values(self, name, *words):
        options, _ = self.passed(*words)
        return [each.partition('=')[2] for each in options if each.startswith(f'--{name}=')]

    def fails(self, code, message, *words):
        ended = self.pawl(*words)
        assert (ended.returncode, ended.stdout) == (code, '') and message in ended.stderr, ended


# The sh of macOS is bash.
@pytest.fixture(params=[['/bin/dash'], ['/bin/bash', '--posix']], ids=['dash', 'bash'])
def laptop(request, tmp_path):
    return Laptop(tmp_path, request.param)


def test_arguments_and_the_exit_code_pass_unchanged(laptop):
    for words in ([], ['--version'], ['wf', 'ls', '--help'], ['expr', '-c', '/ * "$a"', ''],
                  ['-o', 'json', 'def', 'lint', 'a b.yaml', '*', '--strict']):
        assert laptop.passed(*words)[1] == ['pawl', *words]

    laptop.mock('docker', '[ "$1" != run ] || exit 7')
    assert laptop.pawl('version').returncode == 7


def test_only_a_command_that_reads_its_input_gets_it(laptop):
    for command in ('def simulate', 'expr .', 'def lint -', 'def lint /dev/stdin'):
        assert '--interactive' in laptop.passed(*command.split())[0]
    assert '--interactive' not in laptop.passed('def', 'lint', 'a.yaml')[0]


def test_the_folders_of_the_arguments_are_shared(laptop):
    def shared(*words):
        return [each.split(':')[1] for each in laptop.values('volume', *words)]

    here, other = laptop.folder, laptop.home / 'other'
    other.mkdir()
    (laptop.home / 'link').symlink_to(other)
    assert shared('def', 'simulate') == []
    assert shared('def', 'lint', 'a.yaml', f'{here}/b.yaml', '/no/such.yaml') == [str(here)]
    assert shared('init', '../../other/new/orders', other) == [str(here), str(other)]

    words = ('def', 'test', f'--junit={laptop.home}/link/report.xml')
    assert shared(*words) == [str(here), str(other)]
    assert laptop.passed(*words)[1][-1] == f'--junit={other}/report.xml'

    (here.parent / '.git').mkdir()
    assert shared('def', 'lint', '../a.yaml') == [str(here.parent)]

    (laptop.home / 'a:b').mkdir()
    laptop.fails(2, 'has a colon', 'def', 'lint', '../../a:b')
    laptop.fails(2, 'cannot share /usr/bin', 'def', 'lint', '/usr/bin')


def test_the_container_runs_as_the_user(laptop):
    (laptop.bin / 'id').unlink()
    laptop.mock('id', 'echo 501')
    assert laptop.values('user', 'init', 'a') == ['501:501']

    for information in ('["name=rootless"]', '{"rootless": true}'):
        laptop.mock('docker', f"[ $1 != info ] || echo '{information}'; {PRINTS_ITS_RUN}")
        assert laptop.values('user', 'init', 'a') == ['0:0']


def test_dev_starts_no_workers_and_publishes_only_on_loopback(laptop):
    (laptop.folder / 'pawl.yaml').write_text(
        'a: { url: { env: ONE }, key: {"env": "TWO"} }\nb:\n  env: THREE\nvenv: FOUR\n')
    assert '--no-workers' in laptop.passed('dev', 'pawl.yaml')[1]
    assert laptop.values('env', 'dev', '--nodes', '3', 'pawl.yaml')[-3:] == ['ONE', 'TWO', 'THREE']
    assert laptop.values('publish', 'dev', 'pawl.yaml') == [
        '127.0.0.1:4780:4780', '127.0.0.1:4785:4785']
    assert laptop.values('publish', 'dev', '--listen=localhost:81') == ['127.0.0.1:81:81']

    options, command = laptop.passed('dev', '--listen', '127.0.0.1:0')
    port = command[-1].removeprefix('--listen=127.0.0.1:')
    assert int(port) > 0 and f'--publish=127.0.0.1:{port}:{port}' in options


def test_dev_gets_the_secrets_and_the_port_for_webhooks(laptop):
    options, _ = laptop.passed('dev', PAWL_SECRET_STOCK_KEY='hunter2', OTHER='a')
    assert '--env=PAWL_SECRET_STOCK_KEY' in options
    assert 'hunter2' not in str(options) and 'OTHER' not in str(options)

    for text in ('ports: { http: 1, webhooks: 5000 }', '{"ports": {"webhooks": 5000}}',
                 '# webhooks: 1\nports:\n  webhooks: 5000 # free\nwebhooks: { url: a }\n'):
        (laptop.folder / 'pawl.yaml').write_text(text)
        assert laptop.values('publish', 'dev', 'pawl.yaml')[1:] == ['127.0.0.1:5000:5000']


def test_it_says_what_it_cannot_do(laptop):
    laptop.fails(2, 'docker exec pawl-dev-4780 pawl wf', '-n', 'dev', 'wf', 'ls')
    laptop.fails(2, 'cannot run pawl def deploy', 'def', 'deploy', 'a.yaml')
    laptop.fails(2, 'pawl dev --, because', 'dev', 'pawl.yaml', '--', 'pytest', '--help')
    for option in ('--chaos', '--worker', '--data'):
        laptop.fails(2, f'pawl dev {option}, because', 'dev', option, 'a')
    for address in ('0.0.0.0:4780', '4780', '127.0.0.1:', '127.0.0.1:http'):
        laptop.fails(2, f'cannot listen on {address}', 'dev', '--listen', address)


def test_a_missing_runtime_or_image(laptop):
    laptop.mock('docker', '[ "$1" = info ]')
    laptop.fails(125, f'docker load --input pawl-image-{VERSION}.tar', 'version')
    laptop.mock('docker', 'echo no daemon >&2; exit 1')
    laptop.fails(125, 'docker: no daemon\n  podman: not installed', 'version')

    # The SDKs set this variable, and Podman keeps the address of its machine there.
    laptop.mock('podman', f'[ -z "$XDG_CONFIG_HOME" ] || exit; {PRINTS_ITS_RUN}')
    assert laptop.passed('version', XDG_CONFIG_HOME=str(laptop.home))[1] == ['pawl', 'version']


@pytest.mark.parametrize('machine', ['arm64', 'aarch64'])  # macOS, Linux
def test_it_prefers_the_image_of_its_architecture(laptop, machine):
    def image():
        return laptop.pawl('version').stdout.splitlines()[-3]

    assert image() == IMAGE
    laptop.mock('uname', f'echo {machine}')
    assert image() == f'{IMAGE}-arm64'

    laptop.mock('docker', f'[ "$3" != {IMAGE}-arm64 ] || exit; {PRINTS_ITS_RUN}')
    assert image() == IMAGE
    laptop.mock('docker', '[ "$1" = info ]')
    laptop.fails(125, f'docker load --input pawl-image-{VERSION}-arm64.tar', 'version')
