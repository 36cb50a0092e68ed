"""A real `pawl kafka` with its own credential, for the namespace shop of the test's cluster."""
import os
import re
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


class Bridge(Program):
    """start() may be called again after any exit. `rules` is the mapping after `kafka`."""

    def __init__(self, test, kafka, rules, name='bridge', permissions=PERMISSIONS, **settings):
        self.test, self.name, self.address = test, name, test.unused_address()
        self.settings = {'bootstrap.servers': kafka.address, **SETTINGS, **settings}
        self.rules = rules
        self.connection = test.path(f'{name}.pawl')
        self.failpoints = Failpoints(test.path('failpoints', name), test.pawl_path)
        test.pawl_ok('auth', 'create', name, '--can', permissions, '--out', self.connection)

    def start(self, **environment):
        settings = ''.join(f'  {name}: {value}\n' for name, value in self.settings.items())
        mapping = self.test.write(f'{self.name}.yaml',
                                  f'name: shop\nnamespace: shop\nkafka:\n{settings}{self.rules}')
        environment |= {**self.test.environment, **self.failpoints.environment,
                        'PAWL_CONNECTION': self.connection, 'PAWL_KAFKA_LISTEN': self.address}
        path = self.test.path(f'{self.name}.log')
        start_count = self.log().count('listening on') if os.path.exists(path) else 0
        Program.__init__(self, self.name, self.test.words('kafka', mapping), path, environment)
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
