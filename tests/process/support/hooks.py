"""A real `pawl hooks`, and senders that sign with the providers' libraries."""
import http.client
import json
import os
import re
import socket
import subprocess
import time
import uuid

from cluster import DEADLINE_S, ROOT, Program, listens, wait_until
from gateway import Pending


class Hooks(Program):
    """Serves the file `path`. start() may be called again after any exit, and keeps the ports."""

    def __init__(self, test, path, *options, environment=None, tls=None):
        self.test, self.options, self.tls = test, (path, *options), tls
        self.environment = {**test.environment, **(environment or {})}
        self.address, self.monitor = test.unused_address(), test.unused_address()
        self.name = f'hooks-{self.address.split(":")[1]}'

    def start(self, is_ready=True):
        words = self.test.words('hooks', *self.options, '--listen', self.address,
                                '--monitor', self.monitor)
        Program.__init__(self, self.name, words, self.test.path(f'{self.name}.log'),
                         self.environment)
        self.test.programs.append(self)
        wait_until(f'{self.name} to listen', lambda: listens(self.monitor))
        if is_ready:
            wait_until(f'{self.name} to be ready', lambda: self.get('/readyz').status == 200)
        return self

    def stop(self):
        self.terminate()
        return self.wait()

    def socket(self):
        host, port = self.address.split(':')
        connection = socket.create_connection((host, int(port)), DEADLINE_S)
        self.test.defer(connection.close)
        return connection

    def send(self, path, body='', headers=None, method='POST'):
        connection = (
            http.client.HTTPSConnection(self.address, timeout=DEADLINE_S, context=self.tls)
            if self.tls else http.client.HTTPConnection(self.address, timeout=DEADLINE_S))
        connection.request(method, path, body.encode() if isinstance(body, str) else body,
                           headers or {})
        return Pending(connection, f'{method} {path}')

    def post(self, *arguments, **named):
        """Returns the status."""
        return self.send(*arguments, **named).response().status

    def get(self, path):
        """Asks the monitoring port."""
        connection = http.client.HTTPConnection(self.monitor, timeout=DEADLINE_S)
        connection.request('GET', path)
        return Pending(connection, path).response()

    def metric(self, name):
        return float(re.search(rf'^{re.escape(name)} (\S+)', self.get('/metrics').text, re.M)[1])

    def count(self, path, outcome):
        return self.metric(f'pawl_hooks_requests_total{{path="{path}",outcome="{outcome}"}}')


class Signer:
    def __init__(self, test):
        words = ['node', os.path.join(ROOT, 'tests/process/hooks/signers/sign.cjs'),
                 os.path.join(ROOT, 'build/tools/webhooks')]
        self.process = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True)
        test.defer(self.process.communicate)

    def __call__(self, scheme, secret, body, delivery=None, age_s=0):
        """Returns the headers of a delivery."""
        asked = {'scheme': scheme, 'secret': secret, 'body': body, 'time': int(time.time()) - age_s,
                 'id': delivery or f'msg_{uuid.uuid4().hex}'}
        print(json.dumps(asked), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())
