"""Drives workflows as code over HTTP, and gives their workers an environment."""
import itertools
import pathlib

import ledger
from cluster import ROOT, wait_until
from gateway import use_gateway

HERE = pathlib.Path(ROOT, 'tests/sdk/code')
SDK = {'PYTHONPATH': f'{ROOT}/sdk/python/src'}


class Programs:
    """A gateway, and the `environment` with which a worker reaches it."""

    def __init__(self, test, numbers=None):
        self.test, self.gateway = test, use_gateway(test)
        self.numbers = numbers or itertools.count()  # for idempotency keys and the names of logs
        self.environment = test.environment | SDK | {
            'PAWL_URL': self.gateway.url, 'PAWL_TOKEN': self.gateway.token,
            'PAWL_NAMESPACE': test.namespace}
        self.api = f'/v1/namespaces/{test.namespace}'

    def request(self, method, path, body=None):
        """Return the first answer from a cluster that is available."""
        headers = {'Idempotency-Key': f'key-{next(self.numbers)}'} if method == 'POST' else {}

        def look():
            response = self.gateway.request(method, f'{self.api}/{path}', body, headers=headers)
            return response.status < 500 and response
        return wait_until(path, look)

    def get(self, path):
        return self.request('GET', path).json

    def post(self, path, **body):
        response = self.request('POST', path, body)
        assert response.status < 300, response
        return response.json

    def accept_caught_failures(self, name):
        """Let each write go on that follows a caught failure. Return whether nothing else stops."""
        stops = [wait for wait in self.get(f'workflows/{name}/why')['waits'] if 'incident' in wait]
        caught = [wait for wait in stops if wait.get('doubt', {}).get('check') == 'caught-unknown']
        for wait in caught:  # The function may have cancelled the write meanwhile.
            self.request('POST', f'workflows/{name}/retry',
                         {'accept': True, 'incident': wait['incident']})
        return caught == stops

    def ending(self, name, accepts=False):
        """Wait for the result or an incident, and return the answer."""
        def look():
            answer = self.get(f'workflows/{name}/result')
            if accepts and answer.get('code') == 'INCIDENT_OPEN':
                return not self.accept_caught_failures(name) and answer
            return ('code' in answer or answer['status'] == 'completed') and answer
        return wait_until(f'{name} to finish', look, 180)

    def output(self, name, accepts=False):
        answer = self.ending(name, accepts)
        assert 'output' in answer, answer
        return answer['output']

    def incident(self, name):
        answer = self.ending(name)
        assert answer.get('code') == 'INCIDENT_OPEN', answer
        return answer['detail']

    def history(self, name):
        return self.get(f'workflows/{name}/history')['events']

    def wait_event(self, name, kind, task):
        return wait_until(f'{kind} at {task} of {name}', lambda: [
            event for event in self.history(name)
            if event['event'] == kind and event.get('task', '').endswith(task)])[-1]

    def ledger(self):
        return ledger.read(self.test.path('ledger'))

    def effects(self):
        """Return the type and input for each idempotency key, in order of the first attempts."""
        return list({line['key']: [line['type'], line['input']] for line in self.ledger()}.values())
