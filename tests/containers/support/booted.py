"""Debian machines that boot systemd, each in its own namespaces, root and control group.

The kernel's settings and devices are read-only or absent, and only the journal, sshd and the units
that a case enables are started.
"""
import contextlib
import fcntl
import hashlib
import json
import os
import platform
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from cluster import Failed, Test, wait_until
from fresh_root import APART, CACHE, bootstrap
from images import run, tool
from machine import Host

ENVIRONMENT = {'PATH': '/usr/sbin:/usr/bin', 'HOME': '/root', 'container': 'other',
               'DEBIAN_FRONTEND': 'noninteractive'}
PREPARE = """
echo 'APT::Get::Assume-Yes "true"; APT::Install-Recommends "false";' >/etc/apt/apt.conf.d/yes
printf '#!/bin/sh\\nexit 101\\n' | install /dev/stdin /usr/sbin/policy-rc.d
apt-get satisfy -qq systemd ca-certificates openssh-server rsync postgresql-client "$@"
rm -r /usr/sbin/policy-rc.d /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
rm -r /etc/systemd/system/*.wants /lib/systemd/system/*.wants /lib/systemd/system-generators
systemctl mask systemd-journald-audit.socket
systemctl add-wants sysinit.target systemd-journald.service
systemctl enable ssh.service
ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/root/.ssh/known_hosts
"""
BOOT = 'mount -t cgroup2 none /sys/fs/cgroup && exec /lib/systemd/systemd --unit=multi-user.target'
DROPPED = ('SYS_TIME', 'SYS_MODULE', 'SYS_RAWIO', 'SYSLOG', 'AUDIT_CONTROL', 'AUDIT_READ')


def build_packages(test: Test) -> list[Path]:
    """Packs the programs of the tested build."""
    run('cpack', '--config', f'{test.options.build}/CPackConfig.cmake', '-B', test.path('packages'),
        '-D', 'CPACK_COMPONENTS_ALL=node;sql;kafka')
    return list(Path(test.path('packages')).glob('*.deb'))


def base_root(packages: list[Path]) -> Path:
    """Returns a cached root that has what the packages depend on, but not the packages."""
    fields = (run('dpkg-deb', '--field', path, 'Depends') for path in packages)
    needed = sorted({each.split()[0] for field in fields for each in field.split(',')} - {'pawl'})
    codename = platform.freedesktop_os_release()['VERSION_CODENAME']
    root: Path = CACHE / 'debian' / codename / 'booted'
    root.parent.mkdir(parents=True, exist_ok=True)
    stamp = root / hashlib.sha256(f'{PREPARE}{needed}'.encode()).hexdigest()
    with root.with_suffix('.lock').open('w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists():
            shutil.rmtree(root, ignore_errors=True)
            bootstrap(codename, root)
            run(*APART, f'--mount-proc={root}/proc', 'chroot', root, 'sh', '-ec', PREPARE, 'sh',
                *needed, env=os.environ | ENVIRONMENT)
            stamp.touch()
    return root


def _new_group() -> Path:
    mount = run('findmnt', '--types=cgroup2', '--noheadings', '--output=TARGET').split()[0]
    own = Path('/proc/self/cgroup').read_text().rpartition('0::')[2].strip()
    group = Path(tempfile.mkdtemp(prefix='pawl-test-', dir=mount + own))
    group.chmod(0o755)
    return group


class Booted:
    """The root is a copy, so that the machines share no memory."""

    def __init__(self, test: Test, host: Host, base: Path) -> None:
        self.test, self.host, self.name = test, host, host.name
        self.root = Path(test.path(f'root-{self.name}'))
        test.defer(shutil.rmtree, self.root, True)
        run('cp', '-a', base, self.root)
        (self.root / 'etc/hostname').write_text(self.name)
        for source, target, _ in host.mounts:
            shutil.copy(source, f'{self.root}{target}')
        self.process: subprocess.Popen[str] | None = None
        host.machine.containers.append(self)

    def boot(self) -> None:
        self.group = _new_group()
        words = self.host.words(
            'sh', '-c', f'echo $$ >{self.group}/cgroup.procs && exec "$@"', 'sh', tool('bwrap'),
            '--die-with-parent', '--as-pid-1', '--new-session',
            *(f'--unshare-{kind}' for kind in ('pid', 'ipc', 'uts', 'cgroup')),
            *(word for name in DROPPED for word in ('--cap-drop', f'CAP_{name}')),
            '--bind', self.root, '/', '--proc', '/proc', '--ro-bind', '/proc/sys', '/proc/sys',
            '--dev', '/dev', '--tmpfs', '/run', '--tmpfs', '/sys', '--dir', '/sys/fs/cgroup',
            '--remount-ro', '/sys')
        reader, writer = os.pipe()
        with os.fdopen(reader) as information:
            with os.fdopen(writer):
                self.process = subprocess.Popen(
                    [*words, '--info-fd', str(writer), 'sh', '-c', BOOT], text=True,
                    stdin=subprocess.DEVNULL, env=ENVIRONMENT, pass_fds=[writer])
            self.pid = json.load(information)['child-pid']
        # Until then, the process may still have the root of the test's machine.
        wait_until('systemd', lambda: Path(f'/proc/{self.pid}/comm').read_text() == 'systemd\n')
        wait_until(f'{self.name} to boot', lambda: self.run('systemctl is-active ssh'))

    def run(self, command: str) -> str:
        """Runs a shell command as root in /root, and returns its output."""
        assert self.process is not None
        assert self.process.poll() is None
        return str(run(tool('nsenter'), f'--target={self.pid}', '--mount', '--uts', '--ipc',
                       '--net', '--pid', '--cgroup', '--root', 'bash', '-eo', 'pipefail', '-c',
                       f'cd; {command}', env=ENVIRONMENT, stdin=subprocess.DEVNULL))

    def pids(self, unit: str) -> list[str]:
        """Returns the processes of a unit, as the test's machine numbers them."""
        return (self.group / 'system.slice' / unit / 'cgroup.procs').read_text().split()

    def kill(self) -> None:
        if self.process is None:
            return
        if self.process.poll() is None:
            with contextlib.suppress(Failed):
                self.test.write(f'{self.name}.log', self.run('journalctl --output=cat'))
            os.kill(self.pid, signal.SIGKILL)
        self.process.wait()
        self.process = None
        for path, _, _ in os.walk(self.group, topdown=False):
            Path(path).rmdir()
