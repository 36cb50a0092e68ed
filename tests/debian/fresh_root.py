"""Runs commands in a clone of this commit on a minimal Debian that debootstrap has just installed.

    sudo python3 tests/debian/fresh_root.py trixie sudo scripts/demo scripts/test

The root gets this machine's name servers, certificate authorities and settings for apt, so that it
reaches the same mirrors. It has none of this machine's packages.
"""
import argparse
import contextlib
import os
import pathlib
import shutil
import subprocess
import tempfile

SOURCE = pathlib.Path(__file__).resolve().parents[2]
CACHE = pathlib.Path(os.environ.get('XDG_CACHE_HOME') or pathlib.Path.home() / '.cache') / 'pawl'
CODENAMES = ('bookworm', 'trixie')
UID = 1000
AUTHORITIES = 'usr/local/share/ca-certificates'
BUNDLE = '/etc/ssl/certs/ca-certificates.crt'
APART = ('unshare', '--mount', '--pid', '--fork', '--kill-child')
# The mounts end with the namespace. The root is a mount point, as on a real machine.
ENTER = """set -e
root=$1 archives=$2 cache=$3 home=$4
shift 4
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount --rbind /dev "$root/dev"
mount --rbind /sys "$root/sys"
mount --bind "$archives" "$root/var/cache/apt/archives"
mount --bind "$cache" "$root$home/.cache"
exec chroot "$root" "$@"
"""


def _output(*words):
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout


def mirror():
    """Returns the address from which this machine gets Debian's packages."""
    known = _output('apt-get', 'indextargets', '--format', '$(REPO_URI)', 'Identifier: Packages',
                    'Origin: Debian', 'Label: Debian').split()
    if not known:
        raise RuntimeError('apt knows no mirror of Debian; run apt-get update')
    return known[0]


def _archives(codename):
    path = CACHE / 'debian' / codename / 'archives'
    path.mkdir(parents=True, exist_ok=True)
    return path


def bootstrap(codename, root, *options):
    """Installs a minimal Debian, with this machine's settings for apt."""
    _output(*APART, 'debootstrap', '--variant=minbase', f'--cache-dir={_archives(codename)}',
            *options, codename, root, mirror())
    (root / 'etc/dpkg/dpkg.cfg.d/no-sync').write_text('force-unsafe-io\n')
    settings = [line for line in _output('apt-config', 'dump', 'Acquire').splitlines()
                if line.startswith(('Acquire::Check', 'Acquire::http'))]
    (root / 'etc/apt/apt.conf.d/local').write_text('\n'.join(settings) + '\n')


class FreshRoot:
    """`account` is root, or sudo for an ordinary user with sudo."""

    def __init__(self, root, codename, account):
        self.root, self.codename = root, codename
        self.uid, self.home = (0, '/root') if account == 'root' else (UID, '/home/user')
        # Compilers and package managers keep their caches between runs. They hide no package.
        self.cache = CACHE / 'debian' / codename / account

    def install(self):
        bootstrap(self.codename, self.root)
        (self.root / 'etc/hosts').write_text(f'127.0.0.1 localhost {os.uname().nodename}\n')
        policy = self.root / 'usr/sbin/policy-rc.d'  # packages start no services
        policy.write_text('#!/bin/sh\nexit 101\n')
        policy.chmod(0o755)
        if os.path.isdir(f'/{AUTHORITIES}'):
            shutil.copytree(f'/{AUTHORITIES}', self.root / AUTHORITIES, dirs_exist_ok=True)
        home = self.root / self.home[1:]
        for folder in (self.cache, home / '.cache'):
            folder.mkdir(parents=True, exist_ok=True)
        _output('git', 'clone', '--quiet', '--no-hardlinks', SOURCE, home / 'pawl')
        if self.uid:
            _output('chown', '-R', f'{UID}:{UID}', home, self.cache)
            self._enter('sh', '-ec', f"""useradd --uid {UID} --home-dir {self.home} user
                apt-get update -qq
                apt-get install -y -qq --no-install-recommends sudo >/dev/null
                echo 'user ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/user""", check=True)

    def _enter(self, *words, **named):
        return subprocess.run(
            [*APART, 'sh', '-c', ENTER, 'sh', self.root, _archives(self.codename), self.cache,
             self.home, *words], stdin=subprocess.DEVNULL, text=True, **named)

    def run(self, command, **named):
        """Runs a shell command at the top of the clone, with the environment of a login."""
        path = '/usr/local/bin:/usr/bin:/bin' if self.uid else '/usr/sbin:/usr/bin:/sbin:/bin'
        return self._enter(
            'setpriv', f'--reuid={self.uid}', f'--regid={self.uid}', '--clear-groups',
            '--pdeathsig=keep',  # a change of user would cancel unshare's --kill-child
            'env', '-i', f'HOME={self.home}', f'PATH={path}', f'NODE_EXTRA_CA_CERTS={BUNDLE}',
            f'PIP_CERT={BUNDLE}', f'npm_config_cache={self.home}/.cache/npm',
            f'GOMODCACHE={self.home}/.cache/go-modules',
            'bash', '-c', f'cd ~/pawl && {{ {command}; }}; exit', **named)


@contextlib.contextmanager
def fresh_root(codename, account):
    CACHE.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix='root-', dir=CACHE) as directory:
        os.chmod(directory, 0o755)
        fresh = FreshRoot(pathlib.Path(directory), codename, account)
        fresh.install()
        yield fresh


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('codename', choices=CODENAMES)
    parser.add_argument('account', choices=('root', 'sudo'))
    parser.add_argument('commands', nargs='+', metavar='command')
    arguments = parser.parse_args()
    if os.geteuid() != 0:
        parser.error('debootstrap needs root')
    with fresh_root(arguments.codename, arguments.account) as fresh:
        return fresh.run(' && '.join(arguments.commands)).returncode


if __name__ == '__main__':
    raise SystemExit(main())
