"""The archive that scripts/build-archive has built, as an ordinary user in roots that have nothing
else: a minimal Debian, and only the glibc 2.28 of conda-forge's sysroot."""
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import httpx
import pytest

from c_starter import check_c_starter
from cluster import ROOT, Test, wait_until
from fresh_root import APART, CACHE, UID, bootstrap
from images import run
from mail_server import make_certificate
from stub import Stub

pytestmark = [pytest.mark.integration,
              pytest.mark.skipif(os.geteuid() != 0, reason='needs root for chroot')]

VERSION = run(f'{ROOT}/scripts/version').strip()
PREFIX = '/home/my tools/pawl'
ORDER = f'{PREFIX}/share/doc/pawl/examples/tutorial/order.yaml'
ENTER = f"""mount -t proc proc "$0/proc"
for device in null urandom; do touch "$0/dev/$device"; mount --bind /dev/$device "$0/dev/$device"
done
chroot --userspec={UID}:{UID} "$0" "$@"; exit"""
DEFINITION = """document: { dsl: '1.0.3', namespace: default, name: fetch, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - pause: { wait: PT1S }
  - fetch: { call: http, with: { method: get, endpoint: '${ .url }' } }
  - convert: { set: { at: '${ .at | strptime("%F %H") | mktime("Europe/Berlin") | todate }' } }
"""


class Machine:
    def __init__(self, test: Test, system: str) -> None:
        self.root = Path(test.path('root'))
        self.tree = self.root / PREFIX[1:]
        if system == 'glibc-2.28':
            (self.root / 'lib64').mkdir(parents=True)
            for name in ('ld-linux-x86-64.so.2', 'libc.so.6', 'libdl.so.2', 'libm.so.6',
                         'libpthread.so.0', 'libresolv.so.2', 'librt.so.1'):
                shutil.copy(CACHE / 'toolchain/x86_64-conda-linux-gnu/sysroot/lib64' / name,
                            self.root / 'lib64')
        else:
            bootstrap(system, self.root)
        for folder in ('proc', 'dev', 'tmp', PREFIX[1:]):
            (self.root / folder).mkdir(parents=True, exist_ok=True)
        (self.root / 'tmp').chmod(0o1777)
        run('tar', '-xf', f'{ROOT}/build/archive/pawl-{VERSION}-linux-x86_64.tar.gz',
            '--strip-components=1', '-C', self.tree)
        self.environment = {'HOME': '/tmp', 'PATH': f'{PREFIX}/bin:/usr/bin:/usr/sbin'}

    def words(self, *words: str) -> list[str]:
        return [*APART, 'sh', '-ec', ENTER, str(self.root), *words]

    def pawl(self, *words: str, stdin: str = '') -> str:
        return run(*self.words('pawl', *words), env=self.environment, input=stdin)


def https_server(test: Test, name: str) -> str:
    make_certificate(path := Path(test.path(f'{name}.crt')))
    both = test.write(f'{name}.pem', path.read_text() + path.with_suffix('.key').read_text())
    stub = Stub({'/': lambda _: (200, {}, {'at': '2027-07-01 09'})}, both)
    test.defer(stub.close)
    return f'https://127.0.0.1:{stub.port}/'


def check_saga(test: Test, machine: Machine) -> None:
    machine.pawl('def', 'deploy', ORDER)
    test.spawn('worker', machine.words('pawl', 'run', '--type=reserve,charge,ship,release,refund',
                                       '--', 'pawl', 'expr', '.'), machine.environment)
    for name in ('shipped', 'cancelled'):
        machine.pawl('wf', 'start', 'order', '--id', name,
                     '-i', '{"item": "book", "amount": 50, "address": "1 Main St"}')
    machine.pawl('wf', 'signal', 'shipped', 'approved')
    assert '1 Main St' in machine.pawl('wf', 'result', 'shipped')
    wait_until('the approval', lambda: 'approved' in machine.pawl('wf', 'why', 'cancelled'))
    machine.pawl('wf', 'cancel', 'cancelled')
    assert re.search('refund.*release', machine.pawl('wf', 'history', 'cancelled', '--follow'),
                     re.S)


@pytest.mark.parametrize(('system', 'authorities'), [
    ('bookworm', f'{PREFIX}/share/pawl/ca-certificates.crt'),
    ('glibc-2.28', '/etc/pki/tls/certs/ca-bundle.crt'),
    ('glibc-2.28', '/etc/ssl/certs/ca-certificates.crt')], ids=('debian', 'glibc-pki', 'glibc-ssl'))
def test_a_saga_a_time_zone_and_an_https_call(test: Test, system: str, authorities: str) -> None:
    machine = Machine(test, system)
    for program in (machine.tree / 'bin').iterdir():  # each loads, and binds all its symbols
        ended = subprocess.run(machine.words(program.name, '--help'), capture_output=True,
                               env=machine.environment | {'LD_BIND_NOW': '1'}, check=False)
        assert ended.returncode in (0, 2), ended
    trusted, unknown = https_server(test, 'trusted'), https_server(test, 'unknown')
    run('install', '-D', test.path('trusted.crt'), machine.root / authorities[1:])
    dev = test.spawn('dev', machine.words('pawl', 'dev', '--listen', '127.0.0.1:0', '-o', 'json'),
                     machine.environment)
    ready = json.loads(wait_until('pawl dev', lambda: re.search(r'^\{.*\n', dev.log(), re.M))[0])
    machine.environment['PAWL_CONNECTION'] = ready['connection']
    check_saga(test, machine)

    machine.pawl('def', 'deploy', '-', stdin=DEFINITION)
    for name, url in (('unknown', unknown), ('trusted', trusted)):
        machine.pawl('wf', 'start', 'fetch', '--id', name, '-i', json.dumps({'url': url}))
    assert '2027-07-01T07:00:00Z' in machine.pawl('wf', 'result', 'trusted')
    wait_until('the rejection', lambda: 'certificate' in machine.pawl('wf', 'why', 'unknown'))

    with httpx.Client(base_url=ready['url'], headers={'Authorization': f'Bearer {ready["token"]}'},
                      timeout=120, trust_env=False) as gateway:
        assert '/assets/' in gateway.get('/').text
        assert 'glibc 2.28' in gateway.get('/manual/install.html').text
        assert 'signal_and_wait' in gateway.get('/manual/sdk/python/pawl.html').text
        assert gateway.post('/v1/authoring/lint', json={'source': 'do: 1'}).json()['findings']


def test_the_c_starter_finds_the_library_on_the_path(test: Test) -> None:
    tree = Machine(test, 'glibc-2.28').tree
    project = check_c_starter(test, tree / 'bin/pawl',
                              PATH=f'{tree}/bin:{test.environment["PATH"]}')
    assert f'{tree}/lib/cmake/pawl' in (project / 'build/CMakeCache.txt').read_text()


def test_the_sdks_and_licences_are_there_and_no_path_of_the_toolchain(test: Test) -> None:
    tree = Machine(test, 'glibc-2.28').tree
    sdk = tree / 'share/pawl/sdk'
    assert run(sys.executable, '-c', 'import pawl; print(pawl.__version__)', env={
        'PYTHONPATH': str(sdk / f'python/pawl_sdk-{VERSION}-py3-none-any.whl')}) == f'{VERSION}\n'
    packed = sdk / f'typescript/pawl-sdk-{VERSION}.tgz'
    assert 'dist/testing.js' in run('tar', '-tf', packed)
    assert '"scripts"' not in run('tar', '-xOf', packed, 'package/package.json')
    assert 'Client.class' in run('jar', '-tf', next(sdk.rglob(f'pawl-{VERSION}.jar')))
    run('go', 'vet', './...', cwd=sdk / 'go')
    assert 'librdkafka 2.' in (tree / 'share/doc/pawl/licenses/INDEX').read_text()
    # An example's Containerfile names the folder `toolchains` beside it.
    path = re.compile(re.escape(bytes(CACHE / 'toolchain')) + b'(?!s/)')
    assert path.search((CACHE / 'toolchain/lib/pkgconfig/lmdb.pc').read_bytes())
    assert not [file for file in tree.rglob('*')
                if file.is_file() and path.search(file.read_bytes())]
