"""The artifacts of scripts/release for arm64: the image, and its packages in an emulated machine
with Debian's kernel and systemd. Unlike qemu-user, that machine has Landlock and seccomp."""
import json
import os
import platform
import shutil
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import images
from backed_up import age_key
from cluster import ROOT
from databases import server_start
from fresh_root import CACHE, bootstrap
from images import run
from namespaces import enter_new_network

VERSION = run(f'{ROOT}/scripts/version').strip()
CODENAME = platform.freedesktop_os_release()['VERSION_CODENAME']
BASE, TAG = 'localhost/debian-arm64', f'localhost/pawl:{VERSION}-arm64'
IMAGE = f'pawl-image-{VERSION}-arm64.tar'
PACKAGES = {name: f'{name}_{VERSION}_arm64.deb'
            for name in ('pawl', 'pawl-kafka', 'pawl-sql', 'libpawl1', 'libpawl-dev')}
HOST = '10.0.2.2'  # in QEMU's user network, the loopback interface of the case

pytestmark = [pytest.mark.integration, pytest.mark.slow, pytest.mark.timeout(3600)]


def base_root():
    """Returns a minimal Debian for arm64. Installing it takes minutes, so it is kept."""
    root = CACHE / 'debian' / CODENAME / 'arm64'
    if not root.exists():
        root.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=root.parent) as directory:
            partial = Path(directory, 'root')
            with pytest.MonkeyPatch.context() as patch:
                patch.setenv('container', 'lxc')  # a user namespace cannot create devices either
                bootstrap(CODENAME, partial, '--arch=arm64')
            images.slim(partial)
            partial.rename(root)
    return root


class Release:
    def __init__(self, folder):
        self.output = folder / 'release'
        # In a user namespace, overlayfs cannot use the attributes that buildah expects of root.
        self.store = [f'--root={folder}/root', f'--runroot={folder}/run', '--storage-driver=vfs']

    def buildah(self, *words):
        return run('buildah', *self.store, *words).strip()

    def build(self):
        container = self.buildah('from', 'scratch')
        self.buildah('add', container, base_root(), '/')
        self.buildah('config', '--arch=arm64', '--env', images.BASE_PATH, container)
        self.buildah('commit', '--rm', container, BASE)

        options = [word for option in self.store for word in ('--builder-option', option)]
        options += [word for option in images.BUILD_OPTIONS for word in ('--build-option', option)
                    if option not in ('--layers', '--force-rm')]  # vfs would copy each layer
        run(f'{ROOT}/scripts/release', '--allow-dirty', '--output', self.output, '--builder',
            'buildah', '--base-arm64', BASE, *options, 'debian-arm64', 'image-arm64')
        self.buildah('rmi', '--all', '--force')

    def container(self, test):
        """Returns a container of the archive, not of the image that the build left in the store."""
        name = self.buildah('from', '--quiet', f'docker-archive:{self.output / IMAGE}')
        test.defer(self.buildah, 'rm', name)
        return name

    def execute(self, container, *words, user='10001:10001'):
        return self.buildah('run', '--isolation=chroot', f'--user={user}', container, *words)


@pytest.fixture(scope='module')
def release():
    with tempfile.TemporaryDirectory(prefix='pawl-arm64.', dir='/var/tmp') as folder:
        release = Release(Path(folder))
        release.build()
        yield release


def test_the_packages_name_their_libraries(release):
    def field(name, key):
        return run('dpkg-deb', '--field', release.output / PACKAGES[name], key).strip()

    bills = [f'{package}.cdx.json' for package in PACKAGES.values()]
    assert set(os.listdir(release.output)) == {IMAGE, 'SHA256SUMS', *PACKAGES.values(), *bills}
    assert {field(name, 'Architecture') for name in PACKAGES} == {'arm64'}
    for name, library in (('pawl', 'liblmdb0'), ('pawl-kafka', 'librdkafka1'),
                          ('pawl-sql', 'libpq5'), ('libpawl1', 'libnng1')):
        assert f'{library} (>= ' in field(name, 'Depends')
        bill = json.loads((release.output / f'{PACKAGES[name]}.cdx.json').read_text())
        [component] = [each for each in bill['components'] if each['name'] == library]
        assert 'arch=arm64' in component['purl']

    contents = run('dpkg-deb', '--contents', release.output / PACKAGES['pawl'])
    assert '/man1/pawl.1.gz\n' in contents and '/man8/pawld.8.gz\n' in contents


def test_every_program_of_the_image_starts(test, release):
    container = release.container(test)
    image = json.loads(release.buildah('inspect', '--type=image', TAG))['OCIv1']
    assert image['architecture'] == 'arm64'
    assert (image['config']['User'], image['config']['Cmd']) == ('10001:10001', ['pawld'])

    assert release.execute(container, 'pawld', '--version') == f'pawld {VERSION}'
    for part in ('connect', 'gateway', 'hooks', 'kafka', 'sql', 'sso', 'stats', 'traces'):
        assert 'not found' not in release.execute(container, 'ldd', f'/usr/bin/pawl-{part}')
    assert 'arm64' in release.execute(container, '/usr/lib/pawl/rclone', 'version')
    release.execute(container, 'ls', '/usr/share/doc/pawl/examples', '/usr/share/pawl/console')


def boot(test, root, kernel):
    """Runs /steps.sh, and returns the disk after the machine has powered off."""
    disk = test.path('disk')
    run('/sbin/mke2fs', '-q', '-t', 'ext4', '-d', root, disk, '4G')
    # The cloud kernel needs no module for NVMe and ext4, and thus no initial RAM disk.
    machine = test.spawn('machine', [
        'qemu-system-aarch64', '-machine', 'virt', '-cpu', 'neoverse-n1', '-m', '2G', '-nodefaults',
        '-display', 'none', '-serial', 'stdio', '-no-reboot', '-kernel', kernel, '-append',
        'root=/dev/nvme0n1 rw rootwait quiet panic=-1 init=/lib/systemd/systemd '
        'systemd.run=/steps.sh',
        '-drive', f'file={disk},format=raw,if=none,id=disk,cache=unsafe',
        '-device', 'nvme,drive=disk,serial=1',
        '-netdev', 'user,id=network', '-device', 'virtio-net-pci,netdev=network,romfile='])
    assert machine.wait(1200) == 0
    assert 'all steps have passed' in machine.log()
    return disk


def test_a_script_a_sql_step_and_a_backup_under_the_unit(test, release):
    container = release.container(test)
    release.execute(container, 'sh', '-ec', 'apt-get update -qq; '
                    'apt-get install -y -qq --no-install-recommends systemd busybox', user='0:0')
    root = Path(release.buildah('mount', container))
    linux = Path(run(f'{ROOT}/scripts/unpack-arm64', 'kernel', 'linux-image-cloud-arm64').strip())
    [modules] = (linux / 'usr/lib/modules').iterdir()
    (root / modules.relative_to(linux)).mkdir(parents=True)
    for module in (*modules.rglob('virtio*.ko*'), *modules.rglob('*failover.ko*')):
        shutil.copy(module, root / modules.relative_to(linux))
    shutil.copy(Path(__file__).with_name('steps.sh'), root)

    def run_with_database():
        enter_new_network()
        database = server_start(test, 'postgresql')
        database.create_schema()
        database.script('create table stock (n int);\ninsert into stock values (10);')
        url = database.url().replace('127.0.0.1', HOST)
        (root / 'etc/pawl/pawl.env').write_text(f'STOCK_URL={url}\n')
        (root / 'etc/pawl/pawl.yaml').write_text(json.dumps({
            'backup': {'every': '10s', 'keep': 2, 'to': '/var/backups/pawl',
                       'recipients': [age_key(test)]},
            'namespaces': {'default': {'scripts': True, 'resources': {'sql': {
                'stock': {'url': {'env': 'STOCK_URL'}}}}}}}))
        disk = boot(test, root, *linux.glob('boot/vmlinuz-*'))
        assert database.query('select n from stock') == [(7,)]
        return disk

    # Only a thread enters that network, because the user namespace permits no return.
    with ThreadPoolExecutor() as pool:
        disk = pool.submit(run_with_database).result()

    run('/sbin/debugfs', '-R', f'dump /backup.age {test.path("backup.age")}', disk)
    verified = run(f'{ROOT}/build/sim/bin/pawl', '-o', 'json', 'backup', 'verify',
                   '--identity', test.path('key'), test.path('backup.age'))
    assert json.loads(verified)['runs'] == 1
