"""A real `pawl gateway` in front of the test's cluster, and a plain HTTP client for it."""
import copy
import http.client
import json as jsonlib
import re
import socket
import urllib.parse

from cluster import DEADLINE_S, Failed, Program, wait_until

OWN = object()  # the token of the test's administrator


def segment(text):
    """Encodes any text as one path segment."""
    return f';{text}' if text in ('.', '..') else urllib.parse.quote(text, safe='')


def token_of(test, name, can, namespace=None):
    """Creates a credential and returns its bearer token."""
    path = test.path(f'{name}.pawl')
    test.pawl_ok('auth', 'create', test.credential_name(name), '--can', can, '--out', path,
                 namespace=namespace)
    return test.pawl_ok('auth', 'token', '--connection', path).out.strip()


def use_gateway(test):
    """Returns a running gateway with the default settings. It is shared if the case's node is."""
    node = test.shared_node
    if node is None:
        return Gateway(test).start()

    def start(owner):
        owner.environment['PAWL_CONNECTION'] = node.test.environment['PAWL_CONNECTION']
        return Gateway(owner).start()

    gateway = copy.copy(test.shared_servers.get(test, f'gateway-of-{node.test.name}', start))
    gateway.test, gateway.token = test, test.pawl_ok('auth', 'token').out.strip()
    return gateway


class Response:
    def __init__(self, received, request=''):
        self.request, self.status, self.headers = request, received.status, received.headers
        self.body = received.read()

    @property
    def text(self):
        return self.body.decode(errors='replace')

    @property
    def json(self):
        try:
            return jsonlib.loads(self.body)
        except ValueError as error:
            raise Failed(f'{self!r} is not JSON: {error}') from error

    def __repr__(self):
        return f'{self.request} -> {self.status} {self.text.strip()[:2000]}'


class Pending:
    """A request that has been sent."""

    def __init__(self, connection, request):
        self.connection, self.request = connection, request

    def response(self):
        try:
            return Response(self.connection.getresponse(), self.request)
        finally:
            self.hang_up()

    def hang_up(self):
        self.connection.close()


class Gateway(Program):
    """`options` are further words of the command line. start() may be called again after any exit,
    and keeps the port. `tls` is the ssl.SSLContext with which the client connects."""

    def __init__(self, test, *options, environment=None, tls=None):
        self.test, self.options, self.tls = test, options, tls
        self.environment = {**test.environment, **(environment or {})}
        self.address = self.listen = test.unused_address()
        self.port = int(self.address.rsplit(':', 1)[1])
        self.name = f'gateway-{self.port}'
        self.url = f'{"https" if tls else "http"}://{self.address}'
        self.token = test.pawl_ok('auth', 'token').out.strip()
        self.start_count = 0

    @property
    def shop(self):
        """The path of the namespace `test.shop`."""
        return f'/v1/namespaces/{self.test.shop}'

    def start(self):
        words = self.test.words('gateway', '--listen', self.listen, *self.options)
        Program.__init__(self, self.name, words, self.test.path(f'{self.name}.log'),
                         self.environment)
        self.test.programs.append(self)
        self.start_count += 1
        wait_until(f'{self.name} to listen', self._listens)
        return self

    def _listens(self):
        if not self.is_running():
            raise RuntimeError(f'{self.name} exited with {self.process.returncode}: {self.log()}')
        return len(re.findall(r'msg=listening|"msg":"listening"', self.log())) == self.start_count

    def stop(self):
        self.terminate()
        return self.wait()

    def socket(self):
        """Returns a plain TCP connection, which is closed when the case ends."""
        connection = socket.create_connection(('127.0.0.1', self.port), DEADLINE_S)
        self.test.defer(connection.close)
        return connection

    def send(self, method, path, json=None, *, body=None, headers=None, token=OWN):
        """Sends a request on a new connection without waiting. token=None sends none."""
        sent = {}
        if token is not None:
            sent['Authorization'] = f'Bearer {self.token if token is OWN else token}'
        if json is not None:
            body, sent['Content-Type'] = jsonlib.dumps(json), 'application/json'
        if self.tls:
            connection = http.client.HTTPSConnection(self.address, timeout=DEADLINE_S,
                                                     context=self.tls)
        else:
            connection = http.client.HTTPConnection(self.address, timeout=DEADLINE_S)
        connection.request(method, path, body.encode() if isinstance(body, str) else body,
                           {**sent, **(headers or {})})
        return Pending(connection, f'{method} {path[:200]}')

    def request(self, method, path, json=None, **named):
        return self.send(method, path, json, **named).response()

    def get(self, path, **named):
        return self.request('GET', path, **named)

    def post(self, path, json=None, **named):
        return self.request('POST', path, json, **named)

    def put(self, path, json=None, **named):
        return self.request('PUT', path, json, **named)

    def delete(self, path, **named):
        return self.request('DELETE', path, **named)

    def metric(self, name):
        """Returns the sum of the samples of pawl_gateway_NAME. The name may start its labels."""
        pattern = rf'^pawl_gateway_{re.escape(name)}(?:\W\S*)? (\S+)$'
        text = self.get('/metrics', token=None).text
        return sum(float(value) for value in re.findall(pattern, text, re.MULTILINE))

    def wait_parked(self, count):
        """Waits until exactly this many requests are in progress."""
        wait_until(f'{count} requests to be parked',
                   lambda: self.metric('requests_in_flight') == count + 1)
