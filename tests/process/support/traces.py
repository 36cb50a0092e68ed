"""A real `pawl traces`, and the strict OTLP receiver of the observability tests."""
import json
import os
import re
import urllib.error
import urllib.request

from cluster import DEADLINE_S, ROOT, Program, listens, wait_until
from failpoints import Failpoints

OTEL_PYTHON = os.path.join(ROOT, 'build', 'tools', 'otel', 'bin', 'python')
OBSERVABILITY = os.path.join(ROOT, 'tests', 'process', 'observability')
START_SPAN, ROOT_SPAN = '0000000000000001', '0000000000000002'


def get(address, path):
    """Returns the status and the text."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(f'http://{address}{path}', timeout=DEADLINE_S) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def metric(address, series):
    found = re.search(rf'^{re.escape(series)} (\S+)$', get(address, '/metrics')[1], re.MULTILINE)
    return float(found[1]) if found else None


def traceparent(span):
    return f'00-{span["trace"]}-{span["id"]}-01'


def outline(spans, trace):
    """Returns the name and the outcome of the trace's spans, except those of queues and timers."""
    omitted = ('queue ', 'wait ', 'retry ')
    return [(span['name'], span['attributes'].get('pawl.outcome')) for span in spans
            if span['trace'] == trace and not span['name'].startswith(omitted)]


def assert_trees(spans):
    by_id = {(span['trace'], span['id']): span for span in spans}
    for span in spans:
        assert (span['parent'] == '') == (span['id'] == ROOT_SPAN), span
        parent = by_id[span['trace'], span['parent'] or ROOT_SPAN]
        if span['name'].startswith('queue '):
            assert parent['start'] <= span['start'] and span['end'] <= parent['end'], span
            assert parent['attributes']['pawl.attempt'] == span['attributes']['pawl.attempt']


class Receiver(Program):
    """start() may be called again after a kill, and keeps the port and the spans."""

    def __init__(self, test, tls=()):
        self.test, self.tls, self.address = test, tls, test.unused_address()
        self.port = self.address.split(':')[1]
        self.name = f'receiver-{self.port}'
        self.url = f'{"https" if tls else "http"}://{self.address}'
        self.records = test.write(f'{self.name}.records', '')

    def start(self):
        words = [OTEL_PYTHON, os.path.join(OBSERVABILITY, 'receiver.py'), self.port, self.records,
                 self.test.path(f'{self.name}.mode'), *self.tls]
        Program.__init__(self, self.name, words, self.test.path(f'{self.name}.log'))
        self.test.programs.append(self)
        wait_until(f'{self.name} to listen', lambda: listens(self.address))
        return self

    def answer(self, **mode):
        os.replace(self.test.write('mode', json.dumps(mode)), self.test.path(f'{self.name}.mode'))

    def requests(self, path=''):
        with open(self.records) as file:
            requests = [json.loads(line) for line in file if line.endswith('\n')]
        assert [request['invalid'] for request in requests if 'invalid' in request] == []
        return [request for request in requests if request['path'].startswith(path)]

    def spans(self, path=''):
        """Returns the accepted spans without repetitions, which must be identical."""
        spans = {}
        for request in self.requests(path):
            for span in request['spans'] if request['is_accepted'] else ():
                assert spans.setdefault((span['trace'], span['id']), span) == span
        return list(spans.values())


class Traces(Program):
    """start() may be called again after any exit, and keeps the port and the directory."""

    def __init__(self, test, url, *options, **variables):
        self.test, self.options, self.address = test, options, test.unused_address()
        self.name = f'traces-{self.address.split(":")[1]}'
        self.data, connection = test.path(self.name), test.path('traces.pawl')
        self.failpoints = Failpoints(test.path('failpoints', self.name), test.pawl_path)
        if not os.path.exists(connection):
            test.pawl_ok('auth', 'create', 'traces', '--can', '*/read', '--out', connection)
        inherited = {name: value for name, value in test.environment.items()
                     if not name.startswith('OTEL_')}
        self.environment = {**inherited, **self.failpoints.environment, 'no_proxy': '*',
                            'PAWL_CONNECTION': connection, 'PAWL_TRACES_DATA': self.data,
                            'OTEL_EXPORTER_OTLP_ENDPOINT': url, **variables}

    def spawn(self):
        words = self.test.words('traces', '--listen', self.address, *self.options)
        Program.__init__(self, self.name, words, self.test.path(f'{self.name}.log'),
                         self.environment)
        self.test.programs.append(self)
        return self

    def start(self):
        self.spawn()
        wait_until(f'{self.name} to listen', lambda: listens(self.address) or not self.is_running())
        assert self.is_running(), self.log()
        return self

    def catch_up(self):
        """Waits until the spans of everything that has been committed are exported."""
        page = self.test.pawl_ok('-o', 'json', 'events', '--after', 'now').out.splitlines()[-1]
        wanted = int(json.loads(page)['next'].split('-')[0])

        def look():
            assert self.is_running(), self.log()
            with open(os.path.join(self.data, 'cursor')) as file:
                return int(file.read().split('-')[0].strip() or 0) >= wanted
        wait_until(f'{self.name} to catch up', look)
        return self
