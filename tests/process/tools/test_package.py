"""The Debian packages: lintian, and their life in a fresh root. systemd does not run there, so a
mock records the calls of the maintainer scripts, and package_steps.sh runs the units' commands."""
import fcntl
import glob
import os
import pathlib
import platform
import shutil
import subprocess
import tempfile

import pytest

from c_starter import check_c_starter
from cluster import ROOT, Failed
from fresh_root import bootstrap
from releases import LAST

BUILD = os.path.join(ROOT, 'build')


def _run(*words, deadline_s=900, **named):
    ended = subprocess.run([str(word) for word in words], capture_output=True, text=True,
                           check=False, timeout=deadline_s, **named)
    if ended.returncode != 0:
        raise Failed(f'{" ".join(map(str, words))}\n{ended.stdout[-3000:]}{ended.stderr[-3000:]}')
    return ended.stdout


def _apart(*words):
    """With mounts and processes of its own, which end with it."""
    return ['unshare', '--mount', '--pid', '--fork', '--kill-child', *words]


def _packages(test):
    lock = os.open(os.path.join(BUILD, 'packages.lock'), os.O_CREAT | os.O_WRONLY, 0o644)
    test.defer(os.close, lock)
    fcntl.flock(lock, fcntl.LOCK_EX)  # test_release.py also replaces build/packages
    _run(os.path.join(ROOT, 'scripts', 'package'), deadline_s=1800)
    packages = {os.path.basename(path).split('_')[0]: path
                for path in glob.glob(os.path.join(BUILD, 'packages', '*.deb'))}
    assert packages.keys() == {'pawl', 'pawl-kafka', 'pawl-sql', 'libpawl1', 'libpawl-dev'}
    test.note(_run('lintian', '--allow-root', '--fail-on', 'error', *packages.values()))
    contents = _run('dpkg-deb', '--contents', packages['pawl'])
    assert all(f'/usr/lib/pawl/{name}\n' in contents for name in ('rclone', 'age'))
    needed = _run('dpkg-deb', '--field', packages['pawl'], 'Depends', 'Recommends')
    for name, library in (('kafka', 'librdkafka1'), ('sql', 'libpq5'), ('sql', 'libmariadb3')):
        assert library not in needed
        assert library in _run('dpkg-deb', '--field', packages[f'pawl-{name}'], 'Depends')
    assert 'libc6 (>= 2.36)' in _run('dpkg-deb', '--field', packages['libpawl1'], 'Depends')
    return packages


@pytest.mark.integration
@pytest.mark.release
@pytest.mark.timeout(3600)
@pytest.mark.skipif(os.geteuid() != 0, reason='needs root for debootstrap')
def case_fresh_root(test):
    released = LAST.packages(pathlib.Path(test.path('released')))
    packages = _packages(test) | {f'released-{path.name.split("_")[0]}': path for path in released}
    root = pathlib.Path(tempfile.mkdtemp(prefix='root-', dir=BUILD))
    test.defer(shutil.rmtree, root, True)
    root.chmod(0o755)
    bootstrap(platform.freedesktop_os_release()['VERSION_CODENAME'], root)
    for name, path in packages.items():
        shutil.copy(path, root / f'tmp/{name}.deb')
    shutil.copy(pathlib.Path(__file__).with_name('package_steps.sh'), root / 'tmp')

    def step(name, *namespaces):
        test.note(_run(*_apart(*namespaces, f'--mount-proc={root}/proc', 'chroot', root, 'bash',
                               '/tmp/package_steps.sh', name))[-2000:])

    step('install')
    hello = root / 'usr/share/doc/pawl/examples/hello/hello.c'
    _run('cc', hello, '-o', root / 'tmp/hello', f'-I{root}/usr/include/pawl', f'-L{root}/usr/lib',
         '-lpawl', f'-Wl,-rpath-link,{glob.glob(f"{root}/usr/lib/*-linux-gnu")[0]}')
    check_c_starter(test, root / 'usr/bin/pawl', f'-DCMAKE_PREFIX_PATH={root}/usr')
    step('use_remove_reinstall_purge', '--net')  # the services use their default ports
    step('upgrade', '--net')
    step('old_units')
