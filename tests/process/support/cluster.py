"""Real pawld nodes, workers and commands for the process tests.

1. Nothing here sleeps to let time pass: wait_until() looks at a state until it is there or its
   deadline has passed.
2. Only processes that this program has started are signalled, through their own handles. The kernel
   ends them when this program ends, however it ends.
3. A node keeps its ports and its directory over its lives.
"""
import contextlib
import ctypes
import glob
import itertools
import json
import os
import random
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import urllib.error
import urllib.request

from failpoints import Failpoints
from stranger import STATUS, Gone, Stranger

SUPPORT = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(os.path.dirname(SUPPORT)))
ORDER = os.path.join(ROOT, 'examples', 'order')
DEADLINE_S = 180  # ends only a wait that is stuck; a loaded machine needs a minute for a venv
STALL_S = 3  # the longest that a busy machine is assumed to delay a process
SHIPPED = {'election_timeout': None}  # timing for cases that hold whenever the leader changes
PR_SET_PDEATHSIG = 1
# With die_with_parent() as preexec_fn, Python forks its whole memory, which costs more than a node.
DIES_WITH_PARENT = ('/usr/bin/setpriv', '--pdeathsig=KILL', '--')
STALLED = re.compile(r'loop .*for a second')
SANITIZER_REPORT = re.compile(r'(WARNING|ERROR): \w+Sanitizer|\.[ch]:\d+:\d+: runtime error: '
                              r'|msg="contained a failed assertion(?!.*planted defect)'
                              r'|workflow/\S+: \w+: Assertion')

_libc = ctypes.CDLL(None)
_namespace_numbers = itertools.count(1)


class Failed(Exception):
    """A check did not hold, or a state did not come."""


def die_with_parent():
    _libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


def wait_until(what, look, deadline_s=DEADLINE_S, every_s=None):
    """Call look() until it returns something true, and return that. What look() raises as Failed is
    a no. Without every_s the pauses grow with the wait, which leaves the CPU to the nodes."""
    __tracebackhide__ = True
    begin, last = time.monotonic(), ''
    while True:
        try:
            found = look()
            if found:
                return found
        except Failed as failed:
            last = f' ({failed})'
        waited_s = time.monotonic() - begin
        if waited_s > deadline_s:
            raise Failed(f'waited {deadline_s} s in vain for {what}{last}')
        time.sleep(every_s or min(0.005 + waited_s / 8, 0.25))


_reserved = []  # kept until the case ends


def _reserve(port):
    """Against other programs of tests: an abstract name belongs to one process. False: taken."""
    name = socket.socket(socket.AF_UNIX)
    try:
        name.bind(f'\0pawl-test-port-{port}')
    except OSError:
        name.close()
        return False
    _reserved.append(name)
    return True


def _is_port_free(port):
    with socket.socket(socket.AF_INET, socket.SOCK_STREAM) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(('127.0.0.1', port))
        except OSError:
            return False
    return True


def free_ports(count):
    """Below the range from which the system takes ports of outgoing connections, so that they stay
    free between two lives of a node."""
    for _ in range(200):
        base = random.SystemRandom().randrange(30100, 32700)  # `pawl dev` uses lower ones
        if all(_is_port_free(base + i) and _reserve(base + i) for i in range(count)):
            return list(range(base, base + count))
    raise Failed('no free ports were found')


def listens(address):
    host, port = address.rsplit(':', 1)
    with socket.socket(socket.AF_INET, socket.SOCK_STREAM) as probe:
        probe.settimeout(1)
        return probe.connect_ex((host, int(port))) == 0


def copy_directory(source, target):
    """Of a node; a socket is nothing that can be copied."""
    shutil.copytree(source, target, ignore=shutil.ignore_patterns('pawl.sock'))


def stored_bound(data, of):
    """Returns the index that a data directory knows the node with the ID `of` to have reached. It
    reads the file as docs/internals/log-format.md describes it."""
    try:
        with open(os.path.join(data, 'log', 'bounds'), 'rb') as file:
            sector = file.read()
    except FileNotFoundError:
        return 0
    words = [int.from_bytes(sector[at : at + 8], 'little') for at in range(24, 504, 8)]
    return dict(zip(words[1::3], words[2::3][: words[0]], strict=False)).get(of, 0)


class Outcome:
    """What a command came to."""

    def __init__(self, words, code, out, err):
        self.words, self.code, self.out, self.err = words, code, out, err

    @property
    def json(self):
        try:
            return json.loads(self.out)
        except ValueError as error:
            raise Failed(f'{self} printed no JSON: {error}') from error

    def __str__(self):
        return (f'`{" ".join(self.words)}` -> {self.code}\n  stdout: '
                f'{self.out.strip()[:2000]}\n  stderr: {self.err.strip()[:2000]}')


def thread_states(pid):
    """Returns the letters of proc_pid_stat(5) for the threads that a process has now."""
    states = set()
    for path in glob.glob(f'/proc/{pid}/task/*/stat'):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError), open(path) as file:
            states.add(file.read().rpartition(')')[2].split()[0])
    return states


def pause_process(pid):
    """Returns when every thread has stopped or exited. Until one thread has taken the signal, the
    others keep running."""
    os.kill(pid, signal.SIGSTOP)
    wait_until(f'process {pid} to stop', lambda: thread_states(pid) <= set('TtZX'))


class Program:
    """A process of ours, with its output in a file."""

    def __init__(self, name, words, log_path, environment=None):
        self.name, self.log_path = name, log_path
        with open(log_path, 'ab') as log:
            self.process = subprocess.Popen([*DIES_WITH_PARENT, *words], stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log, env=environment)

    @property
    def pid(self):
        return self.process.pid

    def is_running(self):
        return self.process.poll() is None

    def kill(self):
        self.process.kill()
        self.process.wait()

    def pause(self):
        if self.is_running():
            pause_process(self.pid)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)

    def terminate(self):
        self.process.send_signal(signal.SIGTERM)

    def wait(self, deadline_s=DEADLINE_S):
        try:
            return self.process.wait(deadline_s)
        except subprocess.TimeoutExpired:
            raise Failed(f'{self.name} did not end within {deadline_s} s') from None

    def log(self):
        with open(self.log_path, errors='replace') as log:
            return log.read()


class Node(Program):
    """One pawld. It is started by start(), again after any end."""

    def __init__(self, test, name, data, peer_port, client_port):
        self.test, self.name, self.data = test, name, data
        self.peer, self.client = f'127.0.0.1:{peer_port}', f'127.0.0.1:{client_port}'
        self.log_path = os.path.join(test.directory, f'{name}.log')
        self.process, self.said_before = None, 0
        self.pawld = test.pawld  # whose program it runs from its next start on
        self.join = None  # an address, to join without being asked
        self.listen = None  # (peer, client), where it listens if others reach it elsewhere
        self.http = None  # where it serves its health and metrics, if `more` says so
        self.more = []  # options
        self.timing = {}  # settings, as in {'worker_lease': '5s'}; None: the default
        self.within = []  # words before its own, of a program that becomes it
        self.environment = None  # that of the test
        self.failpoints = Failpoints(test.path('failpoints', name), test.options.pawld)

    def words(self):
        words = [self.pawld, '--data', self.data, '--name', self.name, '--peer', self.peer,
                 '--client', self.client]
        if self.listen:
            words += ['--listen-peer', self.listen[0], '--listen-client', self.listen[1]]
        return self.within + words + (['--join', self.join] if self.join else []) + self.more

    def _timing_words(self):
        if self.pawld != self.test.options.pawld:
            return []  # earlier releases have no such settings
        return [f'--{name.replace("_", "-")}={value}' for name, value in self.timing.items()
                if value is not None]

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def start(self, wait=True):
        self.said_before = os.path.getsize(self.log_path) if os.path.exists(self.log_path) else 0
        environment = {**(self.environment or os.environ), **self.failpoints.environment}
        Program.__init__(self, self.name, self.words() + self._timing_words(), self.log_path,
                         environment)
        self.test.programs.append(self)
        if wait:
            wait_until(f'{self.name} to listen', lambda: self._has_ended_or_listens())
        return self

    def said(self):
        """In this life."""
        with open(self.log_path, 'rb') as log:
            log.seek(self.said_before)
            return log.read().decode(errors='replace')

    def _has_ended_or_listens(self):
        if not self.is_running():
            raise RuntimeError(
                f'{self.name} ended with {self.process.returncode}: {self.said()[-2000:]}')
        addresses = [*(self.listen or (self.peer, self.client)), self.http]
        return all(listens(address) for address in addresses if address)

    def stop(self):
        self.terminate()
        return self.wait()

    def status(self):
        """What the node says of itself, however long a busy machine keeps it from that; Failed when
        it has ended."""
        status = wait_until(f'{self.name} to answer',
                            lambda: self.status_now() if self.is_running() else 'ended')
        if status == 'ended':
            raise Failed(f'{self.name} has ended')
        return status

    def status_now(self):
        """The same; Failed when it does not answer soon."""
        try:  # not through `pawl`: a process for each poll would starve the nodes
            with Stranger(self.socket, STALL_S) as client:
                response = client.greet().ask(STATUS, {})
        except (Gone, OSError) as error:
            raise Failed(f'{self.name} does not answer: {error!r}') from None
        if response.get(2, 0) != 0:
            raise Failed(f'{self.name} refuses to report its status: {response}')
        return response[4]

    def wait_exit_at(self, failpoint):
        """Until it has killed itself at a failpoint that was armed with exit_at()."""
        code = self.wait()
        if code != -signal.SIGKILL or not self.failpoints.is_reached(failpoint):
            raise Failed(f'{self.name} ended with {code} before it reached {failpoint}')

    def _reach(self, failpoint, place, index):
        def look():
            self.failpoints.request(failpoint)
            return self.status()[place] >= index
        wait_until(f'{place} of {self.name} to reach {index}', look)

    def flush(self):
        """Write what it knows to be committed to its store now. Returns the index of that."""
        index = self.status()['commitIndex']
        self._reach('flush', 'flushedIndex', index)
        return index

    def compact_log(self):
        """Flush, then drop the flushed entries from the log, whether or not a peer needs them."""
        self._reach('compact-log', 'cutIndex', self.flush())

    def has_sound_store(self):
        """It has read all of the store that it runs with, and has found nothing wrong. To be level
        says less: a node in quarantine is, until there is another entry."""
        status = self.status()
        return status.get('scrubs', 0) > 0 and 'quarantinedBecause' not in status

    def path(self, *parts):
        return os.path.join(self.data, *parts)

    def get(self, path):
        """Returns the status and the text from a watched node's event loop, however long a busy
        machine stalls that loop. The text may be 100 ms old."""
        def look():
            try:
                with urllib.request.urlopen(f'http://{self.http}{path}') as answer:
                    return answer.status, answer.read().decode()
            except urllib.error.HTTPError as error:
                text = error.read().decode()
                return not STALLED.search(text) and (error.code, text)
        return wait_until(f'the event loop of {self.name}', look)

    def metrics(self):
        """Of one that is watched."""
        status, text = self.get('/metrics')
        if status != 200:
            raise Failed(f'{self.name} has no metrics: {status} {text}')
        return text

    def token(self):
        """With which one more node may join its cluster."""
        return self.test.pawl_ok('cluster', 'token', 'create', at=self).out.strip()

    @property
    def socket(self):
        return self.path('pawl.sock')

    def newest_segment(self):
        names = sorted(name for name in os.listdir(self.path('log')) if name.startswith('segment-'))
        return self.path('log', names[-1])


class Cluster:
    """Its election timeout is long unless `timing` says otherwise, so that a busy machine does not
    depose the leader. A leader that is killed is still replaced at once: its peers notice that it
    refuses connections."""

    def __init__(self, test, count=3, parent=None, **timing):
        if count > 1:
            timing.setdefault('election_timeout', f'{STALL_S}s')
        ports = free_ports(2 * count)
        parent = parent or test.directory
        first = len(test.nodes) + 1
        self.test = test
        self.nodes = []
        for i in range(count):
            name = f'n{first + i}'
            self.nodes.append(Node(test, name, os.path.join(parent, name), ports[2 * i],
                                   ports[2 * i + 1]))
            self.nodes[-1].timing = dict(timing)
        test.nodes += self.nodes

    @property
    def addresses(self):
        return ','.join(node.client for node in self.nodes)

    @property
    def peers(self):
        return ','.join(node.peer for node in self.nodes)

    def connect(self, keys=f'cluster={43 * "A"}&secret={43 * "A"}'):
        """Commands and programs of the test go to this cluster from now on. Before it is there, no
        keys open anything."""
        path = self.test.write('connection', f'pawl://{self.addresses}?{keys}\n')
        os.chmod(path, 0o600)
        self.test.environment['PAWL_CONNECTION'] = path
        return self

    def enter(self, node):
        """The test becomes an administrator, by the socket of a node."""
        path = self.test.path(f'administrator-{len(os.listdir(self.test.directory))}')
        self.test.pawl_ok('auth', 'create', os.path.basename(path), '--can', 'admin', '--out', path,
                          at=node)
        with open(path) as file:
            return self.connect(file.read().strip().split('?')[1])

    def start(self):
        for node in self.nodes:
            node.start(wait=False)
        for node in self.nodes:
            wait_until(f'{node.name} to listen', node._has_ended_or_listens)
        return self

    def init(self):
        """The first node becomes a cluster, the others join it in their order: what came of it, or
        of the first command that failed. Asked again it is harmless."""
        first = self.nodes[0]
        outcome = self.test.pawl('-o', 'json', 'cluster', 'init', '--voters', len(self.nodes),
                                 at=first)
        for node in self.nodes[1:]:
            if outcome.code != 0:
                break
            outcome = self.test.pawl('-o', 'json', 'cluster', 'join', first.token(), at=node)
        if outcome.code == 0:
            self.enter(first)
        return outcome

    def form(self):
        self.start()
        outcome = self.init()
        if outcome.code != 0:
            raise Failed(str(outcome))
        wait_until('all to vote', lambda: self.leader().status()['formed'])
        return self

    def running(self):
        return [node for node in self.nodes if node.is_running()]

    def find_leader(self, among=None):
        """The active leader of the highest term that answers now, or None."""
        best = None
        for node in among or self.running():
            try:
                status = node.status_now()
            except Failed:
                continue
            if status.get('role') == 'leader' and status.get('active') and (
                best is None or status['term'] > best[1]):
                best = (node, status['term'])
        return best[0] if best else None

    def leader(self, among=None):
        return wait_until('a leader', lambda: self.find_leader(among))

    def followers(self):
        leader = self.leader()
        return [node for node in self.running() if node is not leader]

    def wait_voters(self, count):
        """Waits until a configuration with this many voters is committed. `cluster status` already
        shows the new voters in the joint configuration, which still needs a quorum of the old ones.
        """
        def look():
            status = self.leader().status()
            roles = [member['role'] for member in status['members'] if member['role'] != 'learner']
            return roles == ['voter'] * count and status['commitIndex'] == status['lastIndex']
        wait_until(f'{count} voters', look)

    def wait_level(self, among=None):
        """Until every node runs, votes, and has on disk, in its log and in its store, whatever was
        committed anywhere when this began. What is only in a log goes with it, and then a node
        knows no more that it was committed, and is filled only by peers whose logs go back as far.
        """
        def running():
            states = [node.status() for node in among or self.nodes]
            if any('commitIndex' not in state for state in states):
                raise Failed('a node does not run yet')
            return states
        newest = max(state['commitIndex'] for state in wait_until('all nodes to run', running))

        def look():
            states = running()
            if any(state['voteWithheld'] for state in states):
                raise Failed('a vote is withheld')
            places = [[state[place] for place in ('commitIndex', 'syncedIndex', 'flushedIndex')]
                      for state in states]
            if any(min(place) < newest for place in places):
                raise Failed(f'{newest} was committed; committed, synced and flushed: {places}')
            return True
        wait_until('all nodes to be level', look)

    def compact_logs(self, write):
        """Of all running nodes, now. write() makes one more entry; once that is on disk, so is the
        compaction."""
        self.wait_level(self.running())
        for node in self.running():
            node.compact_log()
        write()
        self.wait_level(self.running())

    def wait_cut(self, write, beyond=0, among=None):
        """Until no log goes back to the entry behind `beyond`. That much was written is not enough:
        a node cuts after a flush, and only as far as it knows every store to reach by then. write()
        makes one more entry, and so one more flush."""
        def look():
            write()
            return all(node.status()['cutIndex'] > beyond for node in among or self.nodes)
        wait_until('all logs to be cut', look, every_s=0.2)


class Test:
    """One case: a directory, the processes in it, and its checks."""

    def __init__(self, options, name):
        self.options, self.name = options, name
        self.pawld, self.pawl_path, self.examples = options.pawld, options.pawl, options.examples
        self.directory = tempfile.mkdtemp(prefix=f'pawl-{name[:40]}.')
        self.nodes, self.programs = [], []
        # some commands are done by pawld; contexts are not those of who runs this
        self.environment = dict(os.environ, XDG_CONFIG_HOME=self.path('config'),
                                PAWL_BUILD=options.build,
                                PATH=os.pathsep.join([os.path.dirname(os.path.abspath(self.pawld)),
                                                      os.environ.get('PATH', '')]))
        self.environment.pop('PAWL_CONNECTION', None)
        self.failpoints = Failpoints(self.path('failpoints', 'commands'), options.pawl)
        self.environment.update(self.failpoints.environment)
        self.seed = options.seed
        self.random = random.Random(f'{options.seed} {name}')
        self.is_isolated = False  # True: it has a network namespace of its own
        self.shared_servers = None  # those of sharing.py, if it has the marker `shared`
        self.shared_node = None
        # On a shared node, one new namespace takes the place of both.
        self.namespace, self.shop = 'default', 'shop'
        self.deferred = contextlib.ExitStack()

    def check(self, what, holds, detail=''):
        __tracebackhide__ = True
        if not holds:
            raise Failed(f'{what}: {detail}')
        print(f'ok {self.name}: {what}', flush=True)

    def check_soon(self, what, look):
        """What becomes true a moment after that which was waited for before."""
        wait_until(what, look)
        self.check(what, True)

    def note(self, text):
        print(f'   {self.name}: {text}', flush=True)

    def defer(self, function, *arguments):
        """Call it when the case ends, after its programs have been killed."""
        self.deferred.callback(function, *arguments)

    def unused_address(self):
        """A reserved loopback address at which nothing listens."""
        return f'127.0.0.1:{free_ports(1)[0]}'

    def path(self, *parts):
        return os.path.join(self.directory, *parts)

    def write(self, name, text):
        with open(self.path(name), 'w') as file:
            file.write(text)
        return self.path(name)

    def cluster(self, count=3, parent=None, **timing):
        return Cluster(self, count, parent, **timing).connect()

    def use_node(self, worker_lease=None):
        """Connects the case to a cluster of one node: a shared one if the case has the marker
        `shared`, or else a new one, which it finds in `nodes`."""
        def start(owner):
            return owner.cluster(1, worker_lease=worker_lease).form().nodes[0]

        if self.shared_servers is None:
            start(self)
            return

        node = self.shared_servers.get(self, f'node-{worker_lease or "default"}', start)
        self.shared_node = node
        self.namespace = self.shop = f'case-{next(_namespace_numbers)}'

        # The connection names the namespace, so commands use it even for lists.
        path = self.path('connection')
        self.pawl_ok('auth', 'create', self.namespace, '--can', 'admin', '--out', path, at=node)
        with open(path) as file:
            keys = file.read().split('?')[1]
        self.environment['PAWL_CONNECTION'] = self.write(
            'connection', f'pawl://{node.client}/{self.namespace}?{keys}')

    def localized(self, source):
        """Returns YAML in which the case's namespaces replace `default` and `shop`."""
        return (source.replace('namespace: default', f'namespace: {self.namespace}')
                .replace('namespace: shop', f'namespace: {self.shop}'))

    def deploy(self, source):
        return self.pawl_ok('def', 'deploy', '-', stdin=self.localized(source))

    def credential_name(self, name):
        """Credentials belong to no namespace, so on a shared node their names need a prefix."""
        return f'{self.namespace}-{name}' if self.shared_node else name

    def watched(self, count, **timing):
        """A cluster whose nodes tell their health and metrics, at `http`."""
        cluster = self.cluster(count, **timing)
        for node, port in zip(cluster.nodes, free_ports(count)):
            node.http = f'127.0.0.1:{port}'
            node.more = ['--http', node.http]
        return cluster

    def words(self, *words, nodes=None, at=None, namespace=None):
        """nodes: addresses to connect to; at: the node whose socket is taken instead."""
        prefix = [self.pawl_path]
        if nodes:
            prefix += ['--nodes', nodes]
        if at:
            prefix += ['--connection', at.socket]
        if namespace:
            prefix += ['-n', namespace]
        return prefix + [str(word) for word in words]

    def pawl(self, *words, stdin='', deadline_s=DEADLINE_S, **named):
        """Run the command line program to its end; named: as words() has it."""
        words = self.words(*words, **named)
        try:
            ended = subprocess.run(words, input=stdin, capture_output=True, text=True,
                                   timeout=deadline_s, env=self.environment)
        except subprocess.TimeoutExpired:
            raise Failed(f'`{" ".join(words)}` did not end within {deadline_s} s') from None
        return Outcome(words, ended.returncode, ended.stdout, ended.stderr)

    def pawl_ok(self, *words, **named):
        outcome = self.pawl(*words, **named)
        if outcome.code != 0:
            raise Failed(str(outcome))
        return outcome

    def commands(self):
        """What `pawl help` has, in one word or two."""
        lines = self.pawl_ok('help').out.split('\n\n')[1].splitlines()[1:]
        words = [re.match(r'  ([a-z]+)(?: ([a-z][a-z-]*))?', line) for line in lines]
        return {' '.join(filter(None, found.groups())) for found in words}

    def pawl_expiring(self, *words, **named):
        """Run a command that is expected to time out, after it has heard from the cluster."""
        return self.pawl('--timeout', f'{STALL_S}s', *words, **named)

    def pawl_killed_at(self, failpoint, *words, **named):
        """Run a command that kills itself, or the pawld that it calls, at a failpoint."""
        self.failpoints.exit_at(failpoint)
        outcome = self.pawl(*words, **named)
        if outcome.code == 0 or not self.failpoints.is_reached(failpoint):
            raise Failed(f'{failpoint} was not reached: {outcome}')

    def spawn(self, name, words, environment=None):
        program = Program(name, [str(word) for word in words], self.path(f'{name}.log'),
                          environment or self.environment)
        self.programs.append(program)
        return program

    def close(self):
        for program in self.programs:
            if program.is_running():
                program.kill()
        self.deferred.close()
        while _reserved:
            _reserved.pop().close()

    def remove(self):
        shutil.rmtree(self.directory, ignore_errors=True)

    def _logs(self):
        for path in sorted(glob.glob(self.path('*.log'))):
            with open(path, errors='replace') as log:
                yield os.path.basename(path), log.read()

    def log_tails(self):
        return '\n'.join(line[:400] for name, text in self._logs()
                         for line in (f'--- {name}', *text.splitlines()[-40:]))

    def sanitizer_reports(self):
        return [f'{name}: {text[found.start():found.start() + 8000]}' for name, text in self._logs()
                if (found := SANITIZER_REPORT.search(text))]
