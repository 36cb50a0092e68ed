"""`pawl top`: what the cluster is busy with, once and in a terminal."""
import fcntl
import os
import pty
import re
import select
import signal
import struct
import subprocess
import termios

from cluster import SUPPORT, Failed, die_with_parent, wait_until

SEQUENCE = re.compile(r'\x1b\[[?0-9;]*[A-Za-z]')


class Terminal:
    """A program in a terminal of its own."""

    def __init__(self, test, *words, rows=24, columns=80, **environment):
        self.ours, self.its = pty.openpty()
        self.resize(rows, columns)
        self.before = termios.tcgetattr(self.its)
        self.said = ''
        self.process = subprocess.Popen(
            test.words(*words, namespace='shop'), stdin=self.its, stdout=self.its, stderr=self.its,
            env=dict(test.environment, TERM='xterm', **environment), preexec_fn=self._take)

    def _take(self):
        die_with_parent()
        os.setsid()
        fcntl.ioctl(0, termios.TIOCSCTTY, 0)

    def resize(self, rows, columns):
        fcntl.ioctl(self.its, termios.TIOCSWINSZ, struct.pack('HHHH', rows, columns, 0, 0))

    def type(self, keys):
        os.write(self.ours, keys.encode())

    def frame(self):
        """What stands there: the last whole one, as lines."""
        while select.select([self.ours], [], [], 0)[0]:
            self.said += os.read(self.ours, 65536).decode(errors='replace')
        frames = re.findall(r'\x1b\[H((?:(?!\x1b\[H).)*)\x1b\[J', self.said, re.S)
        return SEQUENCE.sub('', frames[-1]).split('\r\n') if frames else []

    def shows(self, pattern):
        wait_until(f'{pattern!r} on the screen',
                   lambda: re.search(pattern, '\n'.join(self.frame())) or self.fail())
        return self.frame()

    def fail(self):
        raise Failed('\n'.join(self.frame()) or self.said[-1000:])

    def end(self):
        """How it ended, and whether the terminal is as it was."""
        code = wait_until('it to end', lambda: self.process.poll() is not None and
                          (self.process.returncode,))[0]
        self.frame()
        is_restored = (termios.tcgetattr(self.its) == self.before and
                       self.said.endswith('\x1b[?25h\x1b[?1049l'))
        os.close(self.ours)
        os.close(self.its)
        return code, is_restored


def _open(test, count):
    cluster = test.cluster(count).form()
    test.pawl_ok('def', 'deploy', os.path.join(SUPPORT, 'hold.yaml'))
    for name in ('one', 'two', 'three'):
        test.pawl_ok('wf', 'start', 'hold', '--id', name, namespace='shop')
    return cluster


def case_once(test):
    _open(test, 1)

    def glance():
        return test.pawl_ok('-o', 'json', 'top', '--every', '100ms', namespace='shop').json

    def step():
        return glance()['steps'][0]
    seen = glance()
    test.check('who leads, and what is open',
               (seen['leader'], seen['workflowsOpen'], seen['problems']) == ('n1', 3, []), seen)
    test.check('what waits for whom',
               (step()['type'], step()['waiting'], step()['workers']) == ('payment.charge', 3, 0),
               seen)
    test.spawn('till', test.words('run', '--type', 'payment.charge', '--concurrency', 2, '--',
                                  'sleep', 600, namespace='shop'))
    wait_until('two to be at work', lambda: (step()['waiting'], step()['busySlots']) == (1, 2))
    text = test.pawl_ok('top', '--every', '100ms', namespace='shop').out
    test.check('without a terminal it is plain text', '\x1b' not in text and
               re.search(r'\npayment.charge +1 +\d+s +2 +0 +1 +-\n', text), text)
    test.pawl_ok('limit', 'pause', 'payment.charge', namespace='shop')
    test.check('and what holds them back', step()['blockedBy'] == 'paused', step())
    other = test.pawl_ok('top', '--once', '--every', '100ms').out
    test.check('other namespaces have their own', 'payment.charge' not in other, other)


def case_in_a_terminal(test):
    cluster = _open(test, 3)
    screen = Terminal(test, 'top', '--every', '100ms')

    def shown_leader():
        node = cluster.leader()
        return f': leader {node.name}, 1 more may fail' in '\n'.join(screen.frame()) and node
    leader = wait_until('who leads on the screen', lambda: shown_leader() or screen.fail())
    screen.shows(r'payment.charge +3 ')
    test.check('titles stand out', '\x1b[1m' in screen.said)
    leader.kill()
    screen.shows(rf'problem: {leader.name} does not answer')
    screen.shows(r': leader n\d, 0 more may fail')
    test.check('it survives the death of a leader', screen.shows(r'payment.charge +3 '))
    screen.resize(10, 30)
    wait_until('it to be cut', lambda: len(screen.frame()) <= 10 and
               max(map(len, screen.frame())) <= 30)
    test.check('it fits into a small terminal', '... ' in '\n'.join(screen.frame()),
               screen.frame())
    screen.type('q')
    test.check('q ends it, and nothing is left behind', screen.end() == (0, True), screen.said)


def case_every_way_out(test):
    _open(test, 1)
    for what, leave, wanted in (
            ('Ctrl-C', lambda screen: screen.type('\x03'), 0),
            ('TERM', lambda screen: screen.process.terminate(), -signal.SIGTERM),
            ('a crash', lambda screen: screen.process.send_signal(signal.SIGSEGV),
             -signal.SIGSEGV)):
        screen = Terminal(test, 'top', NO_COLOR='1')
        screen.shows('leader n1')
        test.check('no colours are no colours', not re.search(r'\x1b\[(1|31)m', screen.said))
        leave(screen)
        ended = screen.end()
        test.check(f'{what} leaves the terminal as it was', ended == (wanted, True),
                   (ended, screen.said[-200:]))


def case_while_nobody_answers(test):
    """The terminal is given back at once, and not when an answer is there."""
    cluster = _open(test, 1)
    screen = Terminal(test, 'top', '--timeout', '10m', '--every', '1ms')
    screen.shows('leader n1')
    cluster.nodes[0].pause()
    screen.type('q')
    test.check('q ends it', screen.end() == (0, True), screen.said[-200:])
    cluster.nodes[0].resume()
