"""pawl serve replaces a Kafka bridge whose publication is waiting for the broker."""
import os
import time
from pathlib import Path

import pytest

from bridge import SETTINGS, Bridge, kafka_start
from cluster import wait_until
from machines import Site

pytestmark = pytest.mark.kafka

DOCUMENT = 'https://example.com/mail'


def replace_during_a_publication(test):
    """Returns the stopped broker, the machine, and the process of the former bridge."""
    kafka = kafka_start(test, False, {'mail': 1})
    test.write('mail.yaml', 'asyncapi: 2.6.0\nchannels: { mail: { publish: {} } }')
    test.write('secret', 'first-0123456789')
    settings = {**SETTINGS, 'bootstrap.servers': kafka.address, 'message.timeout.ms': 600_000,
                'sasl.password': {'file': 'secret'}}
    [machine] = Site(test, namespaces={'shop': {'connect': False, 'kafka': {
        'name': 'shop', 'kafka': settings, 'asyncapi': {DOCUMENT: 'mail.yaml'}}}}).start()
    machine.deploy('shop', 'send', {
        'call': 'asyncapi', 'metadata': {'pawl': {'atMostOnce': True}},
        'with': {'document': {'endpoint': DOCUMENT}, 'channel': '${ .channel }', 'message': {}}})

    # The bridge starts its steps in order, so the second one's failure shows that the first runs.
    kafka.kill()
    for channel in ('mail', 'unknown'):
        machine.pawl('-n', 'shop', 'wf', 'start', 'send', '--id', channel,
                     '-i', f'{{"channel": "{channel}"}}')
    wait_until('the failure', lambda: (
        machine.pawl('-n', 'shop', 'wf', 'show', 'unknown').get('error')))

    former = machine.pids()['kafka/shop']
    os.replace(test.write('next', 'second-0123456789'), test.path('secret'))
    wait_until('a successor', lambda: machine.pids()['kafka/shop'] not in (0, former))
    return kafka, machine, Path(f'/proc/{former}')


@pytest.mark.parametrize('duration_s', [0, pytest.param(15, marks=pytest.mark.slow)])
def test_a_publication_outlasts_a_new_secret(test, duration_s):
    kafka, machine, former = replace_during_a_publication(test)
    time.sleep(duration_s)  # beyond the grace period of a shutdown
    assert former.exists()

    kafka.start()
    assert machine.result('shop', 'mail')['offset'] == 0
    assert len(kafka.consume('mail')) == 1
    wait_until('the former bridge to exit', lambda: not former.exists())


@pytest.mark.slow
def test_a_shutdown_stops_the_former_bridge(test):
    _, machine, former = replace_during_a_publication(test)
    machine.stop()
    assert not former.exists()


@pytest.mark.slow
def test_a_bridge_without_a_broker_leaves_the_steps_to_another(test):
    test.use_node()
    kafka = kafka_start(test, False, {'mail': 1})
    test.write('mail.yaml', 'asyncapi: 2.6.0\nchannels: { mail: { publish: {} } }')
    rules = f'asyncapi: {{ "{DOCUMENT}": mail.yaml }}\n'
    closed = {'bootstrap.servers': test.unused_address()}
    cut_off = Bridge(test, kafka, rules, 'cut-off', **closed).start()
    wait_until('the offer', lambda: 'leaving the steps to other bridges' in cut_off.log())
    reached = Bridge(test, kafka, rules).start()
    wait_until('both workers', lambda: test.pawl_ok(
        'worker', 'ls', namespace=test.shop).out.count('asyncapi') == 2)
    test.pawl_ok('def', 'deploy', '-', stdin=f'''
        document: {{ dsl: 1.0.3, namespace: {test.shop}, name: send, version: 1.0.0 }}
        do: [ send: {{ call: asyncapi, with: {{ document: {{ endpoint: "{DOCUMENT}" }},
                                               channel: mail, message: {{}} }} }} ]''')

    for _ in range(6):
        test.pawl_ok('wf', 'start', 'send', '--wait', namespace=test.shop)
    assert 'pawl_kafka_steps_total{outcome="completed"} 6' in reached.get('/metrics')[1]
    assert 'pawl_kafka_steps_total{outcome="failed"} 0' in cut_off.get('/metrics')[1]
