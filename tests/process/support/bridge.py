"""A real `pawl kafka` with its own credential, for the namespace shop of the test's cluster."""
import json
import os
import re
import signal
import urllib.error
import urllib.request

import pytest

from brokers import MockKafka, RealKafka
from cluster import Failed, Program, die_with_parent, free_ports, wait_until
from failpoints import Failpoints

PERMISSIONS = 'shop/start,shop/signal,shop/read,shop/serve:asyncapi'
# A dead member leaves its group sooner, and clients find a restarted broker sooner. A session
# outlasts a stall, and the 3 seconds for which the mock broker holds a group's first member.
SETTINGS = {'session.timeout.ms': 4000, 'heartbeat.interval.ms': 300, 'fetch.wait.max.ms': 50,
            'reconnect.backoff.max.ms': 300}
PLAIN = "do: [ { done: { set: '${ . }' } } ]"

both_brokers = pytest.mark.parametrize('is_real', [
    pytest.param(False, id='mock'),
    pytest.param(True, id='real', marks=[pytest.mark.integration, pytest.mark.timeout(1200)])])


def kafka_start(test, is_real, topics, properties=None):
    """`topics` maps names to their numbers of partitions."""
    kafka = (RealKafka(test.path('kafka'), free_ports(2), properties, die_with_parent)
             if is_real else MockKafka())
    test.defer(kafka.close)
    for topic, partition_count in topics.items():
        kafka.create(topic, partition_count)
    return kafka


def deploy(test, name, body):
    document = (f"document: {{ dsl: '1.0.3', namespace: shop, name: {name}, version: '1.0.0', "
                'metadata: { pawl: { defaults: standard } } }')
    test.deploy(f'{document}\n{body}')


def shop(test, *words):
    return test.pawl_ok('-o', 'json', *words, namespace=test.shop).json


def run(test, definition, workflow_id, value):
    return test.pawl('-o', 'json', 'wf', 'start', definition, '--id', workflow_id, '--input', '-',
                     '--on-reuse', 'allow', '--wait', stdin=json.dumps(value), namespace=test.shop)


def feed(test, types):
    printed = test.pawl_ok('-o', 'json', 'events', '--type', types, namespace=test.shop).out
    return [event for event in map(json.loads, printed.splitlines()) if 'event' in event]


def started(test):
    return [event['workflowId'] for event in feed(test, 'workflow-started')]


def wait_committed(kafka, topic, offsets, deadline_s=60):
    wait_until(f'the offsets {offsets} of {topic}',
               lambda: kafka.committed('shop', topic, len(offsets)) == offsets, deadline_s, 0.3)


def wait_records(kafka, topic, is_complete):
    return wait_until(f'records in {topic}',
                      lambda: is_complete(records := kafka.consume(topic)) and records, every_s=0.2)


def wait_crash(bridge):
    assert bridge.wait() == -signal.SIGKILL


class Bridge(Program):
    """start() may be called again after any exit. `head` is the mapping before `kafka`, and `rules`
    the part after it."""

    def __init__(self, test, kafka, rules, name='bridge', permissions=PERMISSIONS, **settings):
        self.test, self.name, self.address = test, name, test.unused_address()
        self.settings = {'bootstrap.servers': kafka.address, **SETTINGS, **settings}
        self.head, self.rules = f'name: shop\nnamespace: {test.shop}\n', rules
        self.connection = test.path(f'{name}.pawl')
        self.failpoints = Failpoints(test.path('failpoints', name), test.pawl_path)
        test.pawl_ok('auth', 'create', test.credential_name(name), '--out', self.connection,
                     '--can', permissions.replace('shop/', f'{test.shop}/'))

    def start(self, *options, **environment):
        settings = ''.join(f'  {name}: {value}\n' for name, value in self.settings.items())
        mapping = self.test.write(f'{self.name}.yaml', f'{self.head}kafka:\n{settings}{self.rules}')
        environment |= {**self.test.environment, **self.failpoints.environment,
                        'PAWL_CONNECTION': self.connection, 'PAWL_KAFKA_LISTEN': self.address}
        path = self.test.path(f'{self.name}.log')
        start_count = self.log().count('listening on') if os.path.exists(path) else 0
        words = self.test.words('kafka', mapping, *options)
        Program.__init__(self, self.name, words, path, environment)
        self.test.programs.append(self)

        def has_started():
            has_exited = not self.is_running()
            has_listened = self.log().count('listening on') > start_count
            assert has_listened or not has_exited, self.log()
            return has_listened
        wait_until(f'{self.name} to listen', has_started)
        return self

    def stop(self):
        self.terminate()
        return self.wait()

    def get(self, path):
        try:
            with urllib.request.urlopen(f'http://{self.address}{path}') as response:
                return response.status, response.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError as error:
            raise Failed(f'{self.name} does not answer: {error}') from None

    def metric(self, name):
        """Returns the sum of a family's samples, or None if it has none."""
        values = re.findall(rf'^pawl_kafka_{name}(?:{{.*}})? (\S+)$', self.get('/metrics')[1], re.M)
        return sum(map(float, values)) if values else None

    def wait_metric(self, name, value):
        wait_until(f'{name} to be {value}', lambda: self.metric(name) == value)

    def wait_ready(self):
        wait_until('readiness', lambda: self.get('/readyz')[0] == 200)

    def wait_not_ready(self, problem):
        wait_until(problem, lambda: (got := self.get('/readyz'))[0] == 503 and problem in got[1])
