"""A machine that runs containers, without an engine.

The test's thread moves to new network and mount namespaces, where it routes between the hosts and
runs their name server. A container is process 1 on a read-only root, without capabilities. It has
no cgroup and no seccomp filter.
"""
import contextlib
import ctypes
import itertools
import json
import os
import pathlib
import select
import signal
import subprocess

from cluster import DEADLINE_S, Failed, Outcome, listens, wait_until
from pidfd import pidfd_open, pidfd_send_signal
from images import run, tool
from namespaces import private_network

ADDRESS = '10.88.0.1'
CLONE_FS, CLONE_NEWNS = 0x200, 0x20000


@contextlib.contextmanager
def _private_mounts():
    libc, directory = ctypes.CDLL(None, use_errno=True), os.getcwd()
    with open('/proc/thread-self/ns/mnt') as outer:
        if libc.unshare(CLONE_NEWNS) != 0:
            raise OSError(ctypes.get_errno(), 'cannot create a mount namespace')
        try:
            run('mount', '--make-rprivate', '/')
            yield
        finally:
            if libc.unshare(CLONE_FS) != 0 or libc.setns(outer.fileno(), CLONE_NEWNS) != 0:
                raise OSError(ctypes.get_errno(), 'cannot leave the mount namespace')
            os.chdir(directory)


def _ip(commands, *options):
    run('ip', *options, '-batch', '-', input='\n'.join(commands))


class Machine:
    """Enter it after the images are mounted."""

    def __init__(self, test):
        self.test, self.numbers, self.containers = test, itertools.count(2), []
        self.names, self.tables = {}, {}
        self.stack = contextlib.ExitStack()

    def __enter__(self):
        with self.stack:
            if not self.stack.enter_context(private_network()):
                raise Failed('cannot create a network namespace')
            self.stack.enter_context(_private_mounts())
            os.makedirs('/run/netns', exist_ok=True)
            run('mount', '-t', 'tmpfs', 'netns', '/run/netns')
            # Packets to the address of a host that is gone get no answer.
            _ip([f'address add {ADDRESS}/32 dev lo', 'route add blackhole 10.88.0.0/24'])
            pathlib.Path('/proc/sys/net/ipv4/ip_forward').write_text('1')
            self._start_name_server()
            self.stack = self.stack.pop_all()
        return self

    def __exit__(self, *_):
        with self.stack:
            for container in self.containers:
                container.kill()

    def _start_name_server(self):
        self.name_server = self.test.spawn('dnsmasq', [
            tool('dnsmasq'), '--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts',
            '--address=/#/', f'--addn-hosts={self.test.write("names", "")}'])
        wait_until('the name server', lambda: listens(f'{ADDRESS}:53'))
        resolver = self.test.write('resolv.conf', f'nameserver {ADDRESS}\nsearch cluster.local\n')
        run('mount', '--bind', resolver, '/etc/resolv.conf')

    def set_names(self, names):
        """Replaces all records with these pairs of a name and an address."""
        if names != self.names:
            self.names = names
            text = ''.join(f'{address} {name}\n' for name, address in names)
            os.replace(self.test.write('names.new', text), self.test.path('names'))
            self.name_server.process.send_signal(signal.SIGHUP)

    def set_rules(self, table, rules):
        """Replaces the content of an nftables table."""
        if rules != self.tables.get(table):
            self.tables[table] = rules
            name = f'table ip {table}'
            run(tool('nft'), '-f', '-', input=f'{name}\ndelete {name}\n{name} {{\n{rules}\n}}')

    def add_host(self, name, resolver='', aliases=''):
        return Host(self, name, next(self.numbers), resolver, aliases)


class Host:
    """A network namespace. Its address is never used again."""

    def __init__(self, machine, name, number, resolver, aliases):
        self.machine, self.name, self.namespace = machine, name, f'host{number}'
        self.address = f'10.88.0.{number}'
        link = self.namespace
        _ip([f'netns add {link}', f'link add {link} up type veth peer name eth0 netns {link}',
             f'address add {ADDRESS}/32 dev {link}', f'route add {self.address} dev {link}'])
        _ip(['link set lo up', 'link set eth0 up', f'address add {self.address}/32 dev eth0',
             f'route add default via {ADDRESS} dev eth0 onlink'], '-n', link)
        files = {'resolv.conf': f'nameserver {ADDRESS}\n{resolver}\n',
                 'hosts': f'127.0.0.1 localhost\n{self.address} {aliases} {name}\n'}
        self.mounts = [(machine.test.write(f'{link}.{file}', text), f'/etc/{file}', True)
                       for file, text in files.items()]

    def words(self, *words):
        return [tool('nsenter'), f'--net=/run/netns/{self.namespace}', *words]

    def remove(self):
        _ip([f'link delete {self.namespace}', f'netns delete {self.namespace}'])


class Container:
    """`mounts` holds triples of a source, a target, and whether the mount is read-only. `user` is
    UID:GID, and `group` a supplementary group. The calling thread must outlive the container."""

    def __init__(self, host, image, command, environment, mounts, user=None, group=None):
        self.host, self.log_path = host, host.machine.test.path(f'{host.name}.log')
        self.environment = dict(pair.split('=', 1) for pair in image.config['Env'])
        self.environment |= {'HOSTNAME': host.name, **environment}
        uid, gid = (user or image.config['User']).split(':')
        self.drop = ['setpriv', f'--reuid={uid}', f'--regid={gid}', f'--groups={group or gid}',
                     '--no-new-privs', '--bounding-set=-all', '--pdeathsig=KILL', '--']
        words = [tool('bwrap'), '--die-with-parent', '--unshare-pid', '--as-pid-1', '--unshare-ipc',
                 '--unshare-uts', '--hostname', host.name, '--bind', image.root, '/',
                 '--proc', '/proc', '--dev', '/dev']
        for source, target, is_read_only in [*host.mounts, *mounts]:
            words += ['--dir', os.path.dirname(target),
                      '--ro-bind' if is_read_only else '--bind', source, target]
        words += ['--remount-ro', '/', '--chdir', image.config.get('WorkingDir') or '/']
        reader, writer = os.pipe()
        with open(reader) as information, open(self.log_path, 'ab') as log:
            with open(writer):
                self.process = subprocess.Popen(
                    host.words(*words, '--info-fd', str(writer), '--', *self.drop, *command),
                    stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=self.environment,
                    pass_fds=[writer])
            self.pid = json.load(information)['child-pid']
        self.handle = None
        with contextlib.suppress(ProcessLookupError):
            self.handle = pidfd_open(self.pid)
            host.machine.test.defer(os.close, self.handle)
        host.machine.containers.append(self)
        wait_until(f'{host.name} to start', self._has_started)

    def _has_started(self):
        try:
            name = pathlib.Path(f'/proc/{self.pid}/comm').read_text().strip()
        except (FileNotFoundError, ProcessLookupError):
            return True
        return name not in ('bwrap', 'setpriv') or not self.is_running()

    def is_running(self):
        return self.process.poll() is None

    def execute(self, *command):
        if self.handle is None or select.select([self.handle], [], [], 0)[0]:
            raise Failed(f'{self.host.name} is not running: {self.log()[-2000:]}')
        ended = subprocess.run(
            [tool('nsenter'), f'--target={self.pid}', '--mount', '--uts', '--ipc', '--net', '--pid',
             '--root', '--wd', *self.drop, *command], env=self.environment, text=True,
            stdin=subprocess.DEVNULL, capture_output=True, timeout=DEADLINE_S, check=False)
        return Outcome(command, ended.returncode, ended.stdout, ended.stderr)

    def execute_ok(self, *command):
        outcome = self.execute(*command)
        if outcome.code != 0:
            raise Failed(f'in {self.host.name}: {outcome}')
        return outcome

    def _signal(self, number):
        if self.handle is not None:
            with contextlib.suppress(ProcessLookupError):
                pidfd_send_signal(self.handle, number)

    def kill(self):
        self._signal(signal.SIGKILL)
        return self.process.wait()

    def stop(self, grace_s):
        """Returns the exit code, which is 137 if the grace period ran out."""
        self._signal(signal.SIGTERM)
        try:
            return self.process.wait(grace_s)
        except subprocess.TimeoutExpired:
            return self.kill()

    def log(self):
        """Returns the output of all containers that had this host name."""
        return pathlib.Path(self.log_path).read_text(errors='replace')
