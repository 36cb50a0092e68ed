"""The Debian packages: lintian, and their life in a fresh root. systemd does not run there, so a
mock records the calls of the maintainer scripts, and package_steps.sh runs the units' commands."""
import glob
import os
import pathlib
import shutil
import subprocess
import tempfile

import pytest

from cluster import ROOT, Failed
from releases import RELEASES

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


def _mirror():
    """Where this machine has its own packages from."""
    with open('/etc/os-release') as file:
        codename = next(line.strip().split('=')[1] for line in file
                        if line.startswith('VERSION_CODENAME='))
    known = _run('apt-get', 'indextargets', '--format', '$(ORIGIN) $(CODENAME) $(REPO_URI)',
                 'Identifier: Packages')
    for line in known.splitlines():
        if line.startswith(f'Debian {codename} '):
            return codename, line.split(' ', 2)[2]
    raise Failed(f'no mirror of Debian {codename} is known to apt:\n{known}')


def _packages(test):
    _run(os.path.join(ROOT, 'scripts', 'package'), deadline_s=1800)
    packages = {os.path.basename(path).split('_')[0]: path
                for path in glob.glob(os.path.join(BUILD, 'packages', '*.deb'))}
    assert packages.keys() == {'pawl', 'pawl-kafka', 'libpawl0', 'libpawl-dev'}
    test.note(_run('lintian', '--allow-root', '--fail-on', 'error', *packages.values()))
    assert 'rdkafka' not in _run('dpkg-deb', '--field', packages['pawl'], 'Depends', 'Recommends')
    assert 'librdkafka1' in _run('dpkg-deb', '--field', packages['pawl-kafka'], 'Depends')
    return packages


def _fresh_root(root):
    codename, mirror = _mirror()
    debs = os.path.join(BUILD, 'debs')  # what was fetched once is not fetched again
    os.makedirs(debs, exist_ok=True)
    _run(*_apart('debootstrap', '--variant=minbase', f'--cache-dir={debs}', codename, root, mirror))
    (root / 'etc/dpkg/dpkg.cfg.d/no-sync').write_text('force-unsafe-io\n')


@pytest.mark.integration
@pytest.mark.release
@pytest.mark.timeout(3600)
@pytest.mark.skipif(os.geteuid() != 0, reason='needs root for debootstrap')
def case_fresh_root(test):
    packages = {**_packages(test), 'released': RELEASES[0].package()}
    root = pathlib.Path(tempfile.mkdtemp(prefix='root-', dir=BUILD))
    test.defer(shutil.rmtree, root, True)
    root.chmod(0o755)
    _fresh_root(root)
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
    step('use_remove_reinstall_purge', '--net')  # the services use their default ports
    step('upgrade', '--net')
