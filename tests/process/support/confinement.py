"""Runs a program as a restricted container does, without a container engine: as PID 1, with an
arbitrary user ID and only the given environment, on a read-only root with one writable volume."""
import os
import signal
import subprocess

import pytest

from cluster import wait_until

UID, GID, VOLUME_GID = 54321, 54322, 54323
UNSHARE = ['unshare', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']
SETUP = f"""set -e
directory=$1 build=$2 volume=$3
shift 3
mount --bind "$directory" "$directory"
mount --bind "$build" "$directory/image"
mount --bind "$volume" "$volume"
for path in / /tmp /var/tmp /dev/shm "$directory" "$directory/image"; do
    if mountpoint -q "$path"; then mount -o remount,bind,ro "$path"; fi
done
cd /
exec setpriv --reuid {UID} --regid {GID} --groups {VOLUME_GID} --no-new-privs --pdeathsig keep \\
    env -i "$@"
"""


def children(pid):
    with open(f'/proc/{pid}/task/{pid}/children') as file:
        return [int(word) for word in file.read().split()]


def _skip_without_namespaces():
    if subprocess.run([*UNSHARE, 'true'], capture_output=True, check=False).returncode != 0:
        pytest.skip('needs root, with mount and PID namespaces')


class Secret:
    """A directory that is laid out and updated like a Kubernetes Secret volume."""

    def __init__(self, test, name, mode):
        _skip_without_namespaces()
        self.directory, self.mode, self.files = test.path(name), mode, {}
        self.version = 0
        os.mkdir(self.directory)

    def path(self, name):
        return os.path.join(self.directory, name)

    def update(self, files):
        self.files.update(files)
        self.version += 1
        os.mkdir(self.path(f'..{self.version}'))
        for name, text in self.files.items():
            path = self.path(f'..{self.version}/{name}')
            with open(path, 'w') as file:
                file.write(text)
            os.chown(path, 0, VOLUME_GID)
            os.chmod(path, self.mode)
        os.symlink(f'..{self.version}', self.path('..data_tmp'))
        os.replace(self.path('..data_tmp'), self.path('..data'))
        for name in self.files:
            if not os.path.islink(self.path(name)):
                os.symlink(f'..data/{name}', self.path(name))
        return self


class Container:
    """`volume` is owned by root and a group, and has a lost+found that only root can read."""

    def __init__(self, test, name):
        _skip_without_namespaces()
        self.test, self.name, self.volume = test, name, test.path(f'{name}-volume')
        self.environment = {'PATH': ':'.join(
            [test.path('image/bin'), '/usr/bin', '/bin'])}
        os.chmod(test.directory, 0o755)
        os.makedirs(test.path('image'), exist_ok=True)
        os.mkdir(self.volume)
        os.mkdir(os.path.join(self.volume, 'lost+found'), 0o700)
        os.chown(self.volume, 0, VOLUME_GID)
        os.chmod(self.volume, 0o2770)

    def words(self, *words):
        return [*UNSHARE, 'sh', '-c', SETUP, 'sh', self.test.directory, self.test.options.build,
                self.volume, *(f'{name}={value}' for name, value in self.environment.items()),
                *words]

    def start(self, *words, **environment):
        self.environment.update(environment)
        self.program = self.test.spawn(self.name, self.words(*words))
        return self

    def execute(self, *words):
        """Runs another command with the same environment, as a probe does."""
        return subprocess.run(self.words(*words), capture_output=True, text=True, check=False)

    def wait_healthy(self, *words):
        def look():
            assert self.program.is_running(), self.program.log()
            return self.execute('pawl', 'health', *words).returncode == 0
        wait_until(f'{self.name} to be healthy', look)

    @property
    def first_pid(self):
        """The ID of the container's process 1, outside the container."""
        return wait_until('process 1', lambda: children(self.program.pid))[0]

    def stop(self):
        os.kill(self.first_pid, signal.SIGTERM)
        return self.program.wait()
