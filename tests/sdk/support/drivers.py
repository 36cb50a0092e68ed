"""The driver programs, through which the scenarios use each SDK."""
import itertools
import json
import os
import pathlib
import subprocess
import sys
import threading
import types

import ledger
from cluster import DIES_WITH_PARENT, ROOT, Failed, wait_until

# These options make a short-lived JVM start sooner. scripts/build-java writes the class archive.
JAVA = ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData', '-Xshare:auto',
        '-Xlog:disable', f'-XX:SharedArchiveFile={ROOT}/build/sdk/java-driver.jsa']
COMMANDS = {
    'python': [sys.executable, f'{ROOT}/tests/sdk/drivers/python/driver.py'],
    'typescript': ['node', f'{ROOT}/tests/sdk/drivers/typescript/driver.mjs'],
    'go': [f'{ROOT}/build/sdk/go-driver'],
    'java': [*JAVA, '-jar', f'{ROOT}/tests/sdk/drivers/java/target/driver.jar'],
}
LANGUAGES = os.environ.get('PAWL_SDKS', ','.join(COMMANDS)).split(',')


class Sdk:
    """Starts the drivers of one language. All of its workers share a ledger."""

    def __init__(self, test, language, url, token, namespace=None):
        self.test, self.language, self.namespace = test, language, namespace
        self.name = language if namespace in (None, language) else f'{language}-{namespace}'
        self.ledger_path = test.path(f'{self.name}.ledger')
        self.environment = dict(test.environment, PAWL_URL=url, PAWL_TOKEN=token,
                                PYTHONPATH=f'{ROOT}/sdk/python/src')
        self.environment.pop('PAWL_NAMESPACE', None)
        if namespace:
            self.environment['PAWL_NAMESPACE'] = namespace
        self.numbers = itertools.count(1)

    def worker(self, concurrency=8, drain_ms=600_000, **environment):
        words = [*COMMANDS[self.language], 'worker', self.ledger_path, concurrency, drain_ms]
        return self.test.spawn(f'{self.name}-worker-{next(self.numbers)}', words,
                               self.environment | environment)

    def client(self, timeout_ms=60_000, **environment):
        return Client(self.test, f'{self.name}-client-{next(self.numbers)}',
                      [*COMMANDS[self.language], 'client', str(timeout_ms)],
                      self.environment | environment, self.namespace or 'default')

    def begins(self, workflow=None):
        return [line for line in ledger.read(self.ledger_path)
                if line['event'] == 'begin' and workflow in (None, line['workflowId'])]

    def wait_begin(self, workflow, count=1):
        """Return the ledger's line for the count-th handler call of the workflow."""
        return wait_until(f'handler call {count} of {workflow}',
                          lambda: self.begins(workflow)[count - 1:])[0]

    def wait_cancelled(self, fence):
        wait_until(f'the handler of {fence} to be cancelled',
                   lambda: {'event': 'cancelled', 'fence': fence} in ledger.read(self.ledger_path))


class Pending:
    """A command that a client has received."""

    def __init__(self, client, number, command):
        self.client, self.number, self.command = client, number, command

    def _wait(self, member):
        client = self.client
        with client.changed:
            client.changed.wait_for(lambda: self.number in client.answers or client.has_exited, 120)
        answer = client.answers.get(self.number)
        if answer is None or ('error' in answer) != (member == 'error'):
            raise Failed(f'{self.command}: expected "{member}", but the answer is {answer!r:.500}')
        return answer.get(member)

    def value(self):
        return self._wait('ok')

    def error(self):
        """Return its `code`, `outcome`, `message`, `problem` and `cause`."""
        return types.SimpleNamespace(**self._wait('error'))


class Client:
    def __init__(self, test, name, words, environment, namespace):
        with open(test.path(f'{name}.log'), 'w') as log:
            self.process = subprocess.Popen([*DIES_WITH_PARENT, *words], env=environment,
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                            stderr=log, encoding='utf-8')
        self.log = pathlib.Path(log.name).read_text
        self.namespace, self.numbers = namespace, itertools.count()
        self.answers, self.changed, self.has_exited = {}, threading.Condition(), False
        threading.Thread(target=self._read, daemon=True).start()
        test.defer(self.process.wait)
        test.defer(self.process.kill)

    def _read(self):
        for answer in map(json.loads, self.process.stdout):
            with self.changed:
                self.answers[answer['id']] = answer
                self.changed.notify_all()
        with self.changed:
            self.has_exited = True
            self.changed.notify_all()

    def send(self, op, **members):
        """Start a command without waiting for it."""
        number = next(self.numbers)
        print(json.dumps({'id': number, 'op': op, **members}), file=self.process.stdin, flush=True)
        return Pending(self, number, f'{op} {members!r:.200}')

    def send_together(self, op, commands):
        """Start several commands with one write."""
        lines = [{'id': next(self.numbers), 'op': op, **members} for members in commands]
        print('\n'.join(map(json.dumps, lines)), file=self.process.stdin, flush=True)
        return [Pending(self, line['id'], f'{line!r:.200}') for line in lines]

    def call(self, op, **members):
        return self.send(op, **members).value()

    def error(self, op, **members):
        return self.send(op, **members).error()

    def deploy(self, name):
        with open(f'{ROOT}/tests/sdk/definitions/{name}.yaml') as file:
            source = file.read().replace('namespace: default', f'namespace: {self.namespace}')
        self.call('deploy', source=source)

    def deploy_task(self, name, **task):
        """Deploy a definition of one task, by default a call of the step type `name`."""
        document = {'dsl': '1.0.3', 'namespace': self.namespace, 'name': name, 'version': '1.0.0',
                    'metadata': {'pawl': {'defaults': 'standard'}}}
        self.call('deploy', source=json.dumps(
            {'document': document, 'do': [{'only': task or {'call': name}}]}))

    def start(self, definition, workflow, value=None):
        return self.call('start', definition=definition, workflowId=workflow,
                         inputJson=json.dumps(value or {}))

    def result(self, workflow):
        return json.loads(self.call('result', workflowId=workflow)['outputJson'])

    def problem(self, workflow):
        error = self.error('result', workflowId=workflow)
        assert (error.code, error.outcome) == ('WORKFLOW_FAILED', 'none')
        return error.problem
