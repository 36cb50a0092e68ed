"""The Debian packages in a fresh root: what is installed there is enough to run a node."""
import os
import shutil
import subprocess
import tempfile
import urllib.request

import pytest

from cluster import ROOT, Failed, free_ports, wait_until

BUILD = os.path.join(ROOT, 'build')

# The node as the service runs it, then the README's first commands.
SCRIPT = """
set -eu
pawld --config /etc/pawl/pawld.yaml --check-config
install -d -o pawl -g pawl -m 700 /var/lib/pawl # systemd does that
setpriv --reuid pawl --regid pawl --clear-groups --no-new-privs \\
    pawld --config /etc/pawl/pawld.yaml --peer $PEER --client $CLIENT --http $HTTP &
node=$!
until pawl node status >/dev/null 2>&1; do kill -0 $node; sleep 0.1; done
pawl cluster init --voters 1
pawl def deploy /root/hello.yaml
/root/hello &
pawl wf start hello --id first -i '{"name": "Ada"}' --wait
pawl wf history first
touch /root/served
until [ -e /root/seen ]; do sleep 0.1; done
kill $node
wait $node
setpriv --reuid pawl --regid pawl --clear-groups pawl offline check --data /var/lib/pawl
DEBIAN_FRONTEND=noninteractive apt-get purge -y -qq pawl
"""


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


def _fresh_root(test, root):
    codename, mirror = _mirror()
    debs = os.path.join(BUILD, 'debs')  # what was fetched once is not fetched again
    os.makedirs(debs, exist_ok=True)
    _run(*_apart('debootstrap', '--variant=minbase', f'--cache-dir={debs}', codename, root, mirror))
    packages = _run(os.path.join(ROOT, 'scripts', 'package')).split()
    packages = [line for line in packages if line.endswith('.deb')]
    test.check('there are three packages', len(packages) == 3, packages)
    for path in packages:
        shutil.copy(os.path.join(ROOT, path), os.path.join(root, 'root'))
    _run(*_apart('chroot', root, 'sh', '-c', 'apt-get install -y -qq --no-install-recommends '
                 '/root/*.deb && dpkg --verify pawl'),
         env={**os.environ, 'DEBIAN_FRONTEND': 'noninteractive'})


def _in(root, *path):
    return os.path.join(root, *path)


@pytest.mark.integration
@pytest.mark.release
@pytest.mark.timeout(2400)
@pytest.mark.skipif(os.geteuid() != 0, reason='needs root for debootstrap')
def case_fresh_root(test):
    root = tempfile.mkdtemp(prefix='root-', dir=BUILD)
    try:
        os.chmod(root, 0o755)
        _fresh_root(test, root)
        hello = os.path.join(ROOT, 'examples', 'hello')
        shutil.copy(_in(hello, 'hello.yaml'), _in(root, 'root'))
        _run('cc', _in(hello, 'hello.c'), '-o', _in(root, 'root', 'hello'),
             f'-I{_in(root, "usr/include/pawl")}', f'-L{_in(root, "usr/lib")}', '-lpawl',
             f'-Wl,-rpath-link,{_in(root, "usr/lib/x86_64-linux-gnu")}')
        test.note('a program is built with what the packages bring')
        peer, client, http = (f'127.0.0.1:{port}' for port in free_ports(3))
        shell = test.spawn('shell', _apart('--mount-proc=' + _in(root, 'proc'), 'chroot', root,
                                           'sh', '-c', SCRIPT),
                           {**os.environ, 'PEER': peer, 'CLIENT': client, 'HTTP': http})
        wait_until('the first workflow to end', lambda: os.path.exists(_in(root, 'root', 'served'))
                   or not shell.is_running(), 120)
        test.check('the first workflow runs', '\n{"said":"hello"}' in shell.log(), shell.log())
        with urllib.request.urlopen(f'http://{http}/readyz', timeout=10) as answer:
            test.check('the node is ready', answer.read() == b'ok\n')
        open(_in(root, 'root', 'seen'), 'w').close()
        test.check('all commands succeed, with the package gone at the end',
                   shell.wait(120) == 0 and not os.path.exists(_in(root, 'usr/bin/pawld')),
                   shell.log())
        test.check('the data is kept', os.path.exists(_in(root, 'var/lib/pawl/identity.json')))
    finally:
        shutil.rmtree(root, ignore_errors=True)
