"""Formation files, statistics directories, and the cursors of the trace exporter and of Kafka."""

import datetime
import shutil
from pathlib import Path

import pytest
from answers import lost_values
from bridge import Bridge, kafka_start, wait_records
from cluster import wait_until
from gateway import Gateway
from releases import WITH_GATEWAY
from scenario import ask, serve, wait_for_event, write_definitions
from stats import Stats
from stored.sample import Kind, each_sample, stored_node
from traces import Receiver, Traces

MAPPING = 'out: [{ topic: results, history: [workflow-completed] }]'
TOPICS = dict.fromkeys(('results', 'shop.cursor', 'shop.dead-letters'), 1)
ADMIN = 'secrets/admin.pawl'


def _start(test, node):
    node.more = ['--formation', test.path('secrets', 'formation.json')]
    node.start()
    wait_until('the cluster', lambda: node.status().get('formed'))


def _start_statistics(test):
    reader = Stats(test).start('--retention', '36500d')
    return reader, Gateway(test, *reader.gateway_options).start()


def _report(gateway, path):
    return gateway.get(f'/v1/namespaces/shop/statistics{path}').json


def _wait_for_runs(gateway, path, **counts):
    wait_until(f'the statistics to count {counts}',
               lambda: counts.items() <= _report(gateway, path).get('runs', {}).items())


def _record_statistics(test):
    reader, gateway = _start_statistics(test)
    day = datetime.date.fromisoformat(ask(test, 'wf show quick')['startedAt'][:10])
    period = f'from={day}T00:00:00Z&until={day + datetime.timedelta(days=2)}T00:00:00Z'
    _wait_for_runs(gateway, f'?{period}', completed=1, faulted=1, open=1)

    paths = [path + period for path in ('?interval=hour&', '/quick?attribute=customer&', '/hold?')]
    reports = {path: _report(gateway, path) for path in paths}
    reader.terminate()
    reader.wait()
    return reports


def _record_cursors(test):
    exporter = Traces(test, Receiver(test).start().url).start().catch_up()
    exporter.kill()
    shutil.move(exporter.data, test.path('traces'))

    kafka = kafka_start(test, False, TOPICS)
    bridge = Bridge(test, kafka, MAPPING).start()
    wait_records(kafka, 'results', lambda records: len(records) == 2)
    bridge.stop()
    return [{'key': record['key'], 'value': record['payload'], 'headers': record['headers']}
            for record in kafka.consume('shop.cursor')]


def _record(test, _):
    (node,) = test.cluster(1).nodes
    test.pawl_ok('cluster', 'prepare', f'n1={node.client}', '--credential', 'till=shop/read',
                 '--out', test.path('secrets'))
    test.environment['PAWL_CONNECTION'] = test.path(ADMIN)
    _start(test, node)

    test.pawl_ok('def', 'deploy', *write_definitions(test, 'shop.yaml'))
    serve(test, 'echo', 'cat')
    ask(test, 'wf start quick --id quick -i [1] --attributes \'{"customer":"acme"}\' --wait')
    for name, event in (('hold', 'compensation-captured'), ('bad', 'workflow-faulted')):
        ask(test, f'wf start {name} --id {name}')
        wait_for_event(test, name, event)

    test.deploy("document: { dsl: '1.0.3', namespace: shop, name: unread, version: '1.0.0' }\n"
                'do: [done: { set: { done: true } }]')
    reports = _record_statistics(test)
    ask(test, 'wf start report --id exported --wait')
    cursor = _record_cursors(test)
    ask(test, 'wf start unread --id unread --wait')
    ask(test, 'wf delete quick')  # now only the statistics know this run

    for name in ('stats', 'traces', 'bridge'):  # the fixtures create these again
        ask(test, f'auth delete {name}')
    return {'address': node.client, 'reports': reports, 'cursor': cursor}


KINDS = (Kind('readers', WITH_GATEWAY, _record, ('n1', 'secrets', 'stats', 'traces')),)
pytestmark = each_sample(*KINDS)


@pytest.fixture
def expected(test, sample):
    answers = sample.unpack(test)
    node = stored_node(test, ADMIN).start()
    wait_until('the new address, which the credentials of the readers must contain',
               lambda: node.client in [member['clientAddress']
                                       for member in node.status().get('members', ())])
    return answers


def test_formation_files_form_a_cluster(test, sample):
    address, node = sample.unpack(test)['address'], stored_node(test, ADMIN)
    shutil.rmtree(node.data)
    for path in Path(test.path('secrets')).iterdir():
        path.write_text(path.read_text().replace(address, node.client))
    _start(test, node)

    till = test.path('secrets', 'till.pawl')
    assert ask(test, f'--connection {till} wf ls')['workflows'] == []
    assert test.pawl('--connection', till, 'auth', 'ls').code == 6
    gateway = Gateway(test, '--cookie-key', test.path('secrets', 'cookie.key'),
                      environment={'PAWL_CONNECTION': test.path('secrets', 'gateway.pawl')}).start()
    assert gateway.get('/v1/namespaces/shop/workflows').status == 200


def test_statistics_are_continued(test, expected):
    _, gateway = _start_statistics(test)
    (of_namespace, _), *of_definitions = expected['reports'].items()
    _wait_for_runs(gateway, of_namespace, completed=3, faulted=1, open=1)

    for path, report in of_definitions:
        assert lost_values(report, _report(gateway, path), ignored={'freshness'}) == []


@pytest.mark.usefixtures('expected')
def test_trace_cursor_is_continued(test):
    receiver = Receiver(test).start()
    exporter = Traces(test, receiver.url)
    shutil.move(test.path('traces'), exporter.data)
    exporter.start().catch_up()
    assert [span['name'] for span in receiver.spans()] == ['start unread', 'run unread']


@pytest.mark.kafka
def test_kafka_cursor_is_continued(test, expected):
    kafka = kafka_start(test, False, TOPICS)
    kafka.produce('shop.cursor', expected['cursor'])
    del test.environment['PAWL_NAMES']
    bridge = Bridge(test, kafka, MAPPING).start()
    assert bridge.wait() == 4
    assert 'then pass --names standard' in bridge.log()
    assert kafka.consume('results') == []

    bridge.start('--names', 'standard')
    assert [record['key'] for record in wait_records(kafka, 'results', bool)] == ['unread']

    # The new cursor records the confirmation.
    wait_records(kafka, 'shop.cursor', lambda records: len(records) > len(expected['cursor']))
    assert bridge.stop() == 0
    ask(test, 'wf start unread --id confirmed --wait')
    bridge.start()
    wait_records(kafka, 'results', lambda records: records[-1]['key'] == 'confirmed')
