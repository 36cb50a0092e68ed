"""A server keeps working while nothing reads its log, and accounts for each line that it drops."""
import contextlib
import os
import re

from cluster import wait_until
from machines import Site

LONG_PATH = f'/v1/namespaces/default/workflows/{"x" * 500}'


class PausedReader:
    """A full pipe. `within` runs a command with its standard error there."""

    def __init__(self, test):
        path = test.path('pipe')
        os.mkfifo(path)
        self.fd, self.text = os.open(path, os.O_RDWR | os.O_NONBLOCK), ''
        test.defer(lambda: os.close(self.fd))
        self.within = ['sh', '-c', 'exec "$@" 2>"$0"', path]
        self.fill()

    def fill(self):
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(self.fd, b'\n' * 16)

    def read(self):
        with contextlib.suppress(BlockingIOError):
            while True:
                self.text += os.read(self.fd, 1 << 20).decode()
        return self.text


def test_a_machine_serves_and_stops_without_a_reader(test):
    reader, request_count = PausedReader(test), 2500
    machine = Site(test).machines[0].start(within=reader.within).wait_ready()
    for _ in range(request_count):
        assert machine.request('http', LONG_PATH)[0] == 401

    def is_accounted_for():
        dropped = sum(map(int, re.findall(r'was blocked" lines=(\d+)\n', reader.read())))
        return dropped > 0 and dropped + reader.text.count('msg=request') >= request_count
    wait_until('the number of dropped lines', is_accounted_for)

    reader.fill()
    machine.stop()


def test_a_worker_serves_without_a_reader_and_keeps_the_output_of_its_command(test):
    reader, size = PausedReader(test), 2_500_000
    test.cluster(1).form()
    test.pawl_ok('def', 'deploy', test.write('talk.yaml', """
        document: { dsl: '1.0.3', namespace: default, name: talk, version: '1.0.0' }
        do: [ only: { call: talk, with: { size: '${ .size }' } } ]
    """))
    script = 'head -c "$(jq .size)" /dev/zero | tr "\\0" @ >&2'
    test.spawn('worker', [*reader.within, *test.words('run', '--type', 'talk', '--', 'sh', '-c',
                                                      script)])

    test.pawl_ok('wf', 'start', 'talk', '-i', '{"size": 0}', '--wait')
    test.pawl_ok('wf', 'start', 'talk', '-i', f'{{"size": {size}}}')
    wait_until('all output', lambda: reader.read().count('@') == size)
