"""scripts/release: its artifacts, and what it leaves behind when it fails."""
import contextlib
import fcntl
import hashlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import zipfile

import pytest
import yaml

import images
from cluster import ROOT
from images import run
from record import Record
from tiers import PARTS

VERSION = run(f'{ROOT}/scripts/version').strip()
CHART, GO, OTEL = f'pawl-{VERSION}.tgz', f'pawl-go-{VERSION}.zip', f'pawl-go-otel-{VERSION}.zip'
WHEEL, SDIST = f'pawl_sdk-{VERSION}-py3-none-any.whl', f'pawl_sdk-{VERSION}.tar.gz'
NPM, IMAGE = f'pawl-sdk-{VERSION}.tgz', f'pawl-image-{VERSION}.tar'
JAVA = f'pawl-java-{VERSION}.tar.gz'
ARCHIVE = f'pawl-{VERSION}-linux-x86_64.tar.gz'
LAUNCHER = f'pawl-launcher-{VERSION}'
TAG = f'localhost/pawl:{VERSION}'
SOURCES = ('.gitignore', 'client/pawl_client.h', 'package.json', 'packaging', 'scripts', 'sdk',
           'examples/sdk/java.md', '*/pom.xml', 'tests/runner', '.python-version')
# The whole PATH of a Checkout, so that no case can reach a real image builder.
PROGRAMS = ('bash basename chmod cmp dirname git gzip install mkdir mktemp mv nproc paste '
            'realpath rm sed sha256sum tar uname')


class Checkout:
    """A repository with a commit of the working tree's sources."""

    def __init__(self, directory):
        self.root, self.bin = directory / 'a checkout', directory / 'bin'
        self.output = self.root / 'build' / f'release-{VERSION}'
        listed = run('git', 'ls-files', '-zco', '--exclude-standard', *SOURCES, cwd=ROOT)
        for path in listed.split('\0')[:-1]:
            if os.path.lexists(f'{ROOT}/{path}'):
                (self.root / path).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(f'{ROOT}/{path}', self.root / path, follow_symlinks=False)
        self.bin.mkdir()
        for name in PROGRAMS.split():
            (self.bin / name).symlink_to(shutil.which(name, path=os.defpath))
        (self.bin / 'python3').symlink_to(os.path.realpath(sys.executable))
        self.environment = {'PATH': str(self.bin), 'HOME': str(directory)}
        self.commit()
        (self.root / 'build').mkdir()
        (self.root / 'build/tools').symlink_to(images.TOOLS)

    def commit(self):
        for words in (['init'], ['add', '.'], ['commit', '-m', 'sources']):
            run('git', '-c', 'user.name=test', '-c', 'user.email=test@example.com', *words,
                cwd=self.root, env=self.environment)

    def mock(self, name, script):
        (self.bin / name).write_text(f'#!/bin/sh\n{script}\n')
        (self.bin / name).chmod(0o755)

    def release(self, *words):
        return subprocess.run([self.root / 'scripts/release', *words], cwd=self.root.parent,
                              env=self.environment, capture_output=True, text=True, check=False)

    def succeeds(self, *words):
        ended = self.release(*words)
        assert ended.returncode == 0, ended.stderr

    def fails(self, message, *words, code=1, is_early=True):
        ended = self.release(*words)
        assert (ended.returncode, ended.stdout) == (code, '') and message in ended.stderr, ended
        assert ('== ' not in ended.stderr) == is_early
        assert not list(self.output.parent.glob('release-*'))


@pytest.fixture
def checkout(tmp_path):
    return Checkout(tmp_path)


def member(archive, name):
    with tarfile.open(archive) as opened:
        return opened.extractfile(name).read().decode()


def check_files(output, names):
    assert {path.name for path in output.iterdir()} == {*names, 'SHA256SUMS'}
    assert sorted((output / 'SHA256SUMS').read_text().splitlines()) == sorted(
        f'{hashlib.sha256((output / name).read_bytes()).hexdigest()}  {name}' for name in names)


def check_offline_artifacts(output):
    assert os.access(output / LAUNCHER, os.X_OK)
    assert f'\nversion={VERSION}\n' in (output / LAUNCHER).read_text()

    chart = yaml.safe_load(member(output / CHART, 'pawl/Chart.yaml'))
    assert chart['version'] == chart['appVersion'] == VERSION
    alerts = pathlib.Path(ROOT, 'packaging/prometheus/alerts.yaml').read_text()
    assert member(output / CHART, 'pawl/alerts.yaml') == alerts

    with zipfile.ZipFile(output / GO) as archive:
        prefix, names = f'pawl.example/pawl@v{VERSION}/', archive.namelist()
    assert all(name.startswith(prefix) and not name.endswith('/') for name in names)
    assert [name for name in names if name.endswith('/go.mod')] == [f'{prefix}go.mod']
    assert f'{prefix}client.go' in names

    assert f'\nVersion: {VERSION}\n' in member(output / SDIST, f'pawl_sdk-{VERSION}/PKG-INFO')
    assert run(sys.executable, '-c', 'import pawl; print(pawl.__version__)', cwd=output,
               env={'PYTHONPATH': str(output / WHEEL)}) == f'{VERSION}\n'


def test_the_artifacts_that_need_no_network(checkout):
    checkout.succeeds('python', 'go', 'chart', 'go', 'launcher')
    check_offline_artifacts(checkout.output)
    again = checkout.release('go')
    assert again.returncode == 1 and f'{checkout.output} exists' in again.stderr
    check_files(checkout.output, [LAUNCHER, CHART, GO, OTEL, WHEEL, SDIST])


def test_wrong_arguments_and_missing_tools_fail_before_any_build(checkout):
    assert 'Usage: scripts/release' in checkout.release('--help').stdout
    checkout.fails("unknown artifact 'wheel'", 'go', 'wheel', code=2)
    checkout.fails("unknown option '--publish'", '--publish', code=2)
    checkout.fails("unknown builder 'make'", '--builder', 'make', code=2)
    checkout.fails('--output needs a value', '--output', code=2)
    checkout.fails('node is not installed', '--allow-dirty')
    checkout.fails('cmake is not installed', 'go', 'debian')
    checkout.fails('cmake is not installed', 'go', 'archive')
    checkout.fails('clang-22 is not installed', 'go', 'debian-arm64')
    checkout.mock('docker', 'echo no daemon >&2; exit 1')
    checkout.fails('docker: no daemon\n  podman: not installed', 'go', 'image')
    (checkout.root / 'build/tools').unlink()
    checkout.fails('helm is not installed', 'chart')
    checkout.fails('flit_core is not installed', 'go', 'python')


def test_a_dirty_tree_and_a_stale_version_are_rejected(checkout):
    (checkout.root / 'sdk/go/new.go').write_text('package pawl\n')
    checkout.fails('?? sdk/go/new.go', 'go')
    checkout.succeeds('--allow-dirty', '--output', 'new/set', 'go')
    check_files(checkout.root.parent / 'new/set', [GO, OTEL])
    (checkout.root / 'package.json').write_text('{\n  "version": "0.0.1"\n}\n')
    checkout.fails(f'package.json does not have version {VERSION}', '--allow-dirty', 'go')


def test_a_whole_release_requires_every_part_of_the_tests(checkout):
    record, (last, *others) = Record(checkout.root), PARTS
    for part in others:
        record.add(part, [], 1)
    checkout.commit()
    checkout.fails('1 not run')
    assert 'warning' in checkout.release('--output', 'untested', 'go').stderr

    record.add(last, [], 1)
    checkout.commit()
    checkout.fails('node is not installed')  # the next check
    assert 'warning' not in checkout.release('--output', 'tested', 'go').stderr

    (checkout.root / 'sdk/go/fix.go').write_text('package pawl\n')
    checkout.commit()
    checkout.fails(f'{len(PARTS)} outdated')
    checkout.fails('node is not installed', '--candidate', record.head)


def test_a_failed_build_leaves_nothing(checkout):
    checkout.mock('docker', '[ "$1" != build ]')
    checkout.fails("cannot build the artifact 'image'", 'go', 'image', is_early=False)


def test_a_builder_without_emulation_fails_before_any_build(checkout):
    for name in ('clang-22 ld.lld-22 llvm-strip-22 qemu-aarch64 aarch64-linux-gnu-objdump cmake '
                 'cpack ninja gcc node npm dpkg-shlibdeps file objdump javac mvn').split():
        checkout.mock(name, 'exit 1')
    checkout.mock('docker', '[ "$1" = info ] || { echo exec format error; exit 1; }')
    checkout.fails('docker cannot run mine for arm64; install qemu-user-static, or name only the '
                   'other artifacts\nexec format error',
                   'go', 'image-arm64', '--base-arm64', 'mine')


def test_the_first_builder_that_works_gets_the_options(checkout):
    checkout.mock('docker', 'exit 1')
    checkout.mock('podman', 'echo "$*" >>"$HOME/calls"; [ "$2" != save ] || echo image >"$4"')
    checkout.succeeds('image', '--base', 'mine', '--builder-option', '--root=store',
                      '--build-option', '--layers')
    check_files(checkout.output, [IMAGE])
    assert (checkout.root.parent / 'calls').read_text().splitlines() == [
        '--root=store info',
        f'--root=store build --build-arg=BASE=mine --layers --file=Containerfile --tag={TAG} .',
        f'--root=store save --output {IMAGE} {TAG}']


@pytest.mark.integration
@pytest.mark.slow
@pytest.mark.timeout(3600)
@pytest.mark.skipif(os.geteuid() != 0, reason='needs root for buildah')
def test_every_artifact(tmp_path):
    """tests/arm64 builds the two for arm64."""
    output = tmp_path / 'release'
    options = [word for option in images.STORE_OPTIONS for word in ('--builder-option', option)]
    options += [word for option in images.BUILD_OPTIONS for word in ('--build-option', option)]
    with open(f'{ROOT}/build/packages.lock', 'w') as lock, contextlib.ExitStack() as stack:
        fcntl.flock(lock, fcntl.LOCK_EX)  # test_package.py also replaces build/packages
        stack.enter_context(images.locked_store())
        run(f'{ROOT}/scripts/release', '--allow-dirty', '--output', output, '--builder', 'buildah',
            '--base', images.BASE, *options, 'launcher', 'chart', 'go', 'python', 'npm', 'java',
            'debian', 'archive', 'image', env=images.environment())
        # The archive, not the image that the build left in the store.
        container = images.buildah('from', '--quiet', f'docker-archive:{output / IMAGE}')
        stack.callback(images.buildah, 'rm', container)
        printed = images.buildah('run', '--isolation=chroot', container, 'pawld', '--version')
    assert printed == f'pawld {VERSION}'
    assert json.loads(member(output / IMAGE, 'manifest.json'))[0]['RepoTags'] == [TAG]

    architecture = run('dpkg', '--print-architecture').strip()
    packages = [f'{name}_{VERSION}_{architecture}.deb'
                for name in ('pawl', 'pawl-kafka', 'pawl-sql', 'libpawl1', 'libpawl-dev')]
    check_files(output, [LAUNCHER, CHART, GO, OTEL, WHEEL, SDIST, NPM, JAVA, IMAGE, ARCHIVE,
                         *packages, *(f'{name}.cdx.json' for name in (ARCHIVE, *packages))])
    for name, library in ((ARCHIVE, 'nng'), (packages[0], 'libnng1')):
        bill = json.loads((output / f'{name}.cdx.json').read_text())
        assert {library, 'react-dom'} <= {each['name'] for each in bill['components']}
    check_offline_artifacts(output)
    for package in packages:
        assert run('dpkg-deb', '--field', output / package, 'Version') == f'{VERSION}\n'
    assert json.loads(member(output / NPM, 'package/package.json'))['version'] == VERSION
    assert 'export' in member(output / NPM, 'package/dist/index.js')
