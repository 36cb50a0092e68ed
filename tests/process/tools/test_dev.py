"""pawl dev: a cluster for as long as a command runs, at its worst moments."""
import os
import shutil
import signal
import subprocess

import pytest

from cluster import ROOT, pause_process, wait_until
from stub import Stub

HELLO = os.path.join(ROOT, 'examples', 'hello', 'hello.yaml')


class Dev:
    """One such command, with no terminal."""

    def __init__(self, test, *words, environment=None):
        self.test = test
        self.program = test.spawn(f'dev-{len(test.programs)}', [test.pawl_path, 'dev', *words],
                                  dict(test.environment, **environment or {}))

    def ready(self):
        def look():
            if not self.program.is_running():
                raise RuntimeError(f'it ended: {self.program.log()}')
            return 'cluster status\n' in self.program.log()
        wait_until('pawl dev to be ready', look)
        return self

    def children(self):
        """Process id -> program."""
        path = f'/proc/{self.program.pid}/task/{self.program.pid}/children'
        with open(path) as file:
            pids = [int(pid) for pid in file.read().split()]
        return {pid: _program(pid) for pid in pids}

    def nodes(self):
        """Their process ids."""
        return [pid for pid, program in self.children().items() if program == 'pawld']

    def cleanup(self):
        return wait_until('the cleanup process', lambda: [
            pid for pid, program in self.children().items() if program == 'pawl-cleanup'])[0]

    def end(self, number=signal.SIGINT):
        children = self.children()
        self.program.process.send_signal(number)
        code = self.program.wait()
        wait_until('all that it has started to be gone', lambda: not any(map(_is_there, children)))
        return code


def _program(pid):
    try:
        with open(f'/proc/{pid}/comm') as file:
            return file.read().strip()
    except OSError:
        return None


def _is_there(pid):
    """And no corpse that nobody has looked at."""
    try:
        with open(f'/proc/{pid}/stat') as file:
            return file.read().rsplit(')', 1)[1].split()[0] != 'Z'
    except OSError:
        return False


def _begin(test):
    """Temporary directories are the test's own."""
    os.mkdir(test.path('tmp'))
    test.environment['TMPDIR'] = test.path('tmp')


def _say_hello(test, *words):
    """What the command says to type next, by the context that it has made."""
    outcome = test.pawl_ok(*words, 'wf', 'start', 'sample', '-i', '{"name":"Ada"}', '--wait')
    test.check('its sample runs', '{"greeting":"hello, Ada"}' in outcome.out, outcome)


def _contexts(test):
    return {context['name']: context['inUse']
            for context in test.pawl_ok('-o', 'json', 'context', 'ls').json}


def case_one_command(test):
    _begin(test)
    for count in (1, 3):
        dev = Dev(test, '--nodes', str(count)).ready()
        _say_hello(test)
        test.check_soon(f'there are {count} nodes', lambda up=[True] * count: up == [
            node['up'] for node in test.pawl_ok('-o', 'json', 'cluster', 'status').json['nodes']])
        test.check('Ctrl-C ends it', dev.end() == 0, dev.program.log())
        test.check('and leaves nothing', not _contexts(test) and not os.listdir(test.path('tmp')))


def case_files_need_no_setting_and_take_no_step_type_of_a_user(test):
    _begin(test)
    dev = Dev(test).ready()
    test.pawl_ok('def', 'deploy', test.write('rows.yaml', """
document: { dsl: '1.0.3', namespace: default, name: rows, version: '1.0.0' }
do:
  - write: { call: pawl.file.write, with: { name: a.csv, rows: [ { id: '007' } ] } }
  - read: { call: pawl.file.rows, with: { file: '${ . }' }, output: { as: '{ rows }' } }
  - own: { call: file.rows }
"""))
    test.spawn('worker', [test.pawl_path, 'run', '--type', 'file.rows', '--', 'cat'])

    assert test.pawl_ok('-o', 'json', 'wf', 'start', 'rows', '--wait').json == {
        'rows': [{'id': '007'}]}
    assert dev.end() == 0


@pytest.mark.quick
def case_a_first_call(test):
    """Of a service on this machine."""
    _begin(test)
    shop = Stub({'/pet/7': lambda asked: (200, {}, {'name': 'Rex'}),
                 '/jobs': lambda asked: (202, {}, '')})
    dev = Dev(test, environment={'PAWL_CONNECT_CALLBACK_URL': 'https://hooks.example.com'}).ready()
    test.pawl_ok('def', 'deploy', test.write('pets.yaml', f'''
document: {{ dsl: '1.0.3', namespace: default, name: pets, version: '1.0.0',
  metadata: {{pawl: {{defaults: standard}}}}}}
do:
  - pet: {{ call: http, with: {{ method: get, endpoint: '{shop.at('/pet/')}{{id}}' }} }}
'''))
    outcome = test.pawl_ok('wf', 'start', 'pets', '-i', '{"id":7}', '--wait')
    test.check('call: http works', '{"name":"Rex"}' in outcome.out, outcome)
    test.pawl_ok('def', 'deploy', test.write('job.yaml', f'''
document: {{ dsl: '1.0.3', namespace: default, name: job, version: '1.0.0',
  metadata: {{pawl: {{defaults: standard}}}}}}
use: {{ secrets: [ done ] }}
do:
  - job:
      call: http
      with: {{ method: post, endpoint: '{shop.at('/jobs')}', body: '${{ $secrets.done }}' }}
      metadata: {{ pawl: {{ callback: {{ secret: done }} }} }}
'''))
    test.pawl_ok('wf', 'start', 'job')
    sent = wait_until('a callback URL', lambda: shop.of('/jobs'))[0].body
    test.check('it has the configured address', 'https://hooks.example.com/v1/' in sent, sent)
    dev.end()


def case_kept(test):
    """Started again after any end, in the same place."""
    _begin(test)
    place = test.path('kept')
    for number, end in enumerate((signal.SIGINT, signal.SIGKILL, signal.SIGTERM)):
        dev = Dev(test, '--data', place, *(['--nodes', '3'] if number == 0 else [])).ready()
        _say_hello(test)
        listed = test.pawl_ok('-o', 'json', 'wf', 'ls').json['workflows']
        test.check('it has what it had', len(listed) == number + 1, listed)
        dev.end(end)
    other = test.pawl('dev', '--data', place, '--nodes', '1')
    test.check('it does not change its number of nodes', other.code == 4 and
               'holds a 3-node cluster' in other.err, other)


def case_demo(test):
    """Each start of the demo in the same directory works, with tasks to repair and decide."""
    _begin(test)

    def count(query):
        return test.pawl_ok('-o', 'json', '-n', 'shop', 'wf', 'count', query).json['count']

    for _ in range(2):
        dev = Dev(test, '--demo', '--data', test.path('kept')).ready()
        orders = count('definition = order')
        for query in ('@workflowId = refund-1 and status = waiting',
                      '@workflowId = refund-2 and incident = true',
                      '@workflowId = refund-3 and incident = true',
                      'declined = true and status = completed'):
            test.check_soon(query, lambda query=query: count(query) > 0)
        test.check_soon('orders keep coming', lambda n=orders: count('definition = order') > n)
        tasks = test.pawl_ok('-o', 'json', '-n', 'shop', 'task', 'ls').json['tasks']
        test.check('three expenses and two requests wait', len(tasks) == 5, tasks)
        done = 'definition = expense and status = completed'
        decided = count(done)
        test.pawl_ok('-n', 'shop', 'task', 'complete', tasks[0]['id'],
                     '--data', '{"approved": true}')
        test.check_soon('a decision completes its expense', lambda q=done, n=decided: count(q) > n)
        test.check('Ctrl-C ends it', dev.end() == 0, dev.program.log())


def case_killed(test):
    _begin(test)
    for _ in range(2):
        dev = Dev(test).ready()
        _say_hello(test)
        dev.end(signal.SIGKILL)
        assert not os.listdir(test.path('tmp'))
        assert _contexts(test) == {'dev': True}


def case_a_late_cleanup_spares_the_next_cluster(test):
    _begin(test)
    first = Dev(test).ready()
    cleanup, directories = first.cleanup(), os.listdir(test.path('tmp'))
    pause_process(cleanup)
    try:
        first.program.kill()
        first.program.wait()
        second = Dev(test).ready()
    finally:
        os.kill(cleanup, signal.SIGCONT)

    wait_until('the cleanup to exit', lambda: not _is_there(cleanup))
    assert os.listdir(test.path('tmp')) == directories
    _say_hello(test)
    second.end()


def case_killed_with_its_cleanup_process(test):
    """The next start removes the directory."""
    _begin(test)
    dev = Dev(test).ready()
    os.kill(dev.cleanup(), signal.SIGKILL)
    dev.end(signal.SIGKILL)
    [left] = os.listdir(test.path('tmp'))
    stale = test.write(f'tmp/{left}/stale', '')
    test.check('its context is left', _contexts(test) == {'dev': True}, _contexts(test))
    dev = Dev(test).ready()
    _say_hello(test)
    test.check('the next one takes its place', _contexts(test) == {'dev': True} and
               os.listdir(test.path('tmp')) == [left] and not os.path.exists(stale))
    dev.end()


def case_two_at_once(test):
    _begin(test)
    place = test.path('kept')
    both = [Dev(test, '--data', place).ready()]
    refused = test.pawl('dev', '--data', place)
    test.check('one directory has one of them', refused.code == 4 and 'another pawl dev' in
               refused.err, refused)
    both.append(Dev(test).ready())
    test.check('two have a context each', _contexts(test) == {'dev': True, 'dev-2': False})
    test.check('and say which', 'pawl -c dev-2 wf start' in both[1].program.log())
    _say_hello(test, '-c', 'dev-2')
    both[0].end()
    test.check('who ends takes his own', _contexts(test) == {'dev-2': False}, _contexts(test))
    both[1].end()


def case_a_node_that_is_killed_comes_back(test):
    _begin(test)
    dev = Dev(test, '--nodes', '3').ready()
    killed = dev.nodes()[0]
    os.kill(killed, signal.SIGKILL)
    _say_hello(test)
    wait_until('three nodes', lambda: len(dev.nodes()) == 3 and killed not in dev.nodes())
    wait_until('all to be well', lambda: not test.pawl_ok(
        '-o', 'json', 'cluster', 'status').json['problems'])
    test.check('it is started again', 'is being restarted' in dev.program.log())
    dev.end()


def case_ports_that_are_taken(test):
    """Between two starts another program has come to listen there: the node moves."""
    _begin(test)
    place = test.path('kept')
    Dev(test, '--data', place, '--nodes', '3').ready().end()
    with open(os.path.join(place, 'connection')) as file:
        before = file.read().split('//')[1].split('?')[0].split(',')
    taken = test.spawn('taker', ['python3', '-c', 'import socket, time\n'
                                 f's = socket.create_server(("127.0.0.1", {before[1][10:]}))\n'
                                 'print("listens", flush=True)\ntime.sleep(600)'])
    wait_until('it to listen', lambda: 'listens' in taken.log())
    dev = Dev(test, '--data', place).ready()
    _say_hello(test)
    told = test.pawl_ok('-o', 'json', 'cluster', 'status').json
    wait_until('all to be there', lambda: all(node['up'] for node in test.pawl_ok(
        '-o', 'json', 'cluster', 'status').json['nodes']))
    test.check('the others stay where they are', told['nodes'][0]['clientAddress'] == before[0],
               told)
    dev.end()


def _refused(test, what, code, text, words=(), **environment):
    outcome = subprocess.run([test.pawl_path, 'dev', *words], capture_output=True, text=True,
                             env=dict(test.environment, **environment), check=False)
    test.check(what, outcome.returncode == code and text in outcome.stderr, outcome)
    test.check('and leaves nothing', not _contexts(test) and not os.listdir(test.path('tmp')))


def case_what_cannot_be(test):
    _begin(test)
    lone = test.path('lone')
    os.mkdir(lone)
    os.link(test.pawl_path, os.path.join(lone, 'pawl')) if _is_near(test) else \
        subprocess.run(['cp', test.pawl_path, lone], check=True)
    test.pawl_path = os.path.join(lone, 'pawl')
    _refused(test, 'pawld is missing', 3, 'pawld was not found', PATH='/nowhere')
    _refused(test, 'an even number', 2, '1, 3, 5, 7 or 9', ['--nodes', '2'])
    _refused(test, 'no number', 2, 'error', ['--nodes', '127.0.0.1:4770'])
    _refused(test, 'a directory of something else', 4, 'is not empty',
             ['--data', test.directory])
    _refused(test, 'a place where nothing can be written', 1, 'cannot create',
             TMPDIR=os.path.join(lone, 'pawl'))


def case_without_the_optional_programs(test):
    _begin(test)
    os.mkdir(test.path('lone'))
    os.symlink(test.pawld, test.path('lone', 'pawld'))
    test.pawl_path = shutil.copy(test.pawl_path, test.path('lone'))
    dev = Dev(test, environment={'PATH': '/nowhere'}).ready()
    _say_hello(test)
    assert sorted(line for line in dev.program.log().splitlines() if 'warning' in line) == [
        'warning: pawl-gateway was not found, so there is no HTTP API and no console',
        'warning: pawl-stats was not found, so there are no statistics']
    assert dev.end() == 0
    _refused(test, 'an address needs the gateway', 3, 'pawl-gateway was not found',
             ['--listen', '127.0.0.1:0'], PATH='/nowhere')


def _is_near(test):
    return os.stat(test.pawl_path).st_dev == os.stat(test.directory).st_dev


def case_full_disk(test):
    if not test.is_isolated:
        pytest.skip('needs the permission to create namespaces')
    _begin(test)
    program = test.spawn('dev', [
        'unshare', '--mount', 'sh', '-c',
        'mount -t tmpfs -o size=300k none "$TMPDIR" && exec "$0" dev', test.pawl_path])
    wait_until('it to say what it waits for', lambda: 'the disk is full' in program.log())
    program.process.send_signal(signal.SIGINT)
    test.check('it says so while it waits, and ends when it is told to', program.wait() == 0,
               program.log())


def case_no_home(test):
    """Then a variable leads to it."""
    _begin(test)
    for name in ('XDG_CONFIG_HOME', 'HOME'):
        test.environment.pop(name, None)
    dev = Dev(test).ready()
    line = next(line for line in dev.program.log().splitlines() if 'export' in line)
    test.environment['PAWL_CONNECTION'] = line.split('=', 1)[1]
    _say_hello(test)
    dev.end()


@pytest.mark.random
def case_ended_while_it_begins(test):
    """At any moment: nothing is left but what the next one removes."""
    _begin(test)
    for at in range(12):
        dev = Dev(test, '--nodes', '3')
        wait_until('it to begin', lambda: not dev.program.is_running() or
                   len(dev.program.log()) > 0 or _has_come_to(test, at))
        dev.end((signal.SIGINT, signal.SIGKILL)[at % 2])
    dev = Dev(test).ready()
    test.check('one cluster is left', len(os.listdir(test.path('tmp'))) == 1 and
               _contexts(test) == {'dev': True}, os.listdir(test.path('tmp')))
    dev.end()


def _has_come_to(test, count):
    """So many files are there."""
    return sum(len(files) for _, _, files in os.walk(test.path('tmp'))) >= count


# The broker's thread receives the listener of a child, which then waits for the broker's answers.
STALLED_BROKER = r'''
#include <unistd.h>

long recvmsg(int socket, void *message, int flags)
{
    write(2, "stalled\n", 8);
    for (;;)
        pause();
}
'''


def case_killed_while_it_probes_the_kernel(test):
    """The probe has inherited the lock of the directory, so it must end too."""
    _begin(test)
    source, library = test.write('stall.c', STALLED_BROKER), test.path('stall.so')
    subprocess.run(['cc', '-shared', '-fPIC', '-o', library, source], check=True)

    dev = Dev(test, environment={'LD_PRELOAD': library})
    wait_until('a probe or a node', lambda: dev.nodes() or
               'stalled' in dev.program.log() and set(dev.children()) - {dev.cleanup()})
    dev.end(signal.SIGKILL)

    dev = Dev(test).ready()
    assert len(os.listdir(test.path('tmp'))) == 1
    dev.end()
