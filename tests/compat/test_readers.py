"""Today's statistics reader, trace exporter and Kafka bridge continue where a release stopped."""

import ctypes
import datetime
import json
import os
import re
import shutil

import brokers
import pytest
from answers import fields, lost_values
from bridge import Bridge, kafka_start
from cluster import wait_until
from gateway import Gateway
from releases import LAST
from scenario import ask, metrics_at, serve, upgrade, wait_for_event, write_definitions
from stats import Stats
from traces import ROOT_SPAN, Receiver, Traces

pytestmark = pytest.mark.parametrize('release', [LAST], ids=str)

MAPPING = """
in:
  - topic: orders
    start: { definition: report, input: '${ $record }' }
out:
  - topic: results
    history: [workflow-completed, operator-request]
"""
EVERY_KEY = """
name: shop
namespace: shop
kafka: { bootstrap.servers: { env: HOME }, client.id: { file: client }, linger.ms: 5 }
deadLetterTopic: rejected
cursorTopic: position
in:
  - topic: orders
    order: key
    generation: 2
    if: ${ .kind == "new" }
    start:
      definition: order
      version: 1.0.0
      workflowId: order-${ .id }
      input: ${ [$record, $event, now] }
      attributes: { customer: '${ .customer }' }
      onConflict: terminate
      onReuse: allow
  - topic: orders
    signal: { workflowId: '${ .order }', type: a, source: /b, id: c, subject: d, data: 1 }
  - topic: news
    event: { type: a, source: /b, id: c, subject: d, data: 1, ttl: 10m }
out:
  - { topic: results, emitted: [order.confirmed], history: [step-dispatched] }
  - { topic: audit, definition: order, emitted: all, history: all }
"""
OFFSET_COMMIT, OFFSET_METADATA_TOO_LARGE = 8, 12  # numbers of the Kafka protocol


def _released_node(test, release):
    release.programs().use(test)
    node = test.cluster(1).form().nodes[0]
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'shop.yaml'))
    serve(test, 'echo', 'cat')
    return node


def _metrics(program):
    return metrics_at(program.address)


def _wait_for_metrics(program, released):
    assert released

    def look():
        assert program.is_running(), program.log()
        return released <= _metrics(program)

    wait_until(f'{program.name} to have the metrics {sorted(released - _metrics(program))}', look)


def _statistics(gateway, hour):
    """Returns the reports of three hours, with everything that was acknowledged before the call."""
    now, step = datetime.datetime.now(datetime.UTC), datetime.timedelta(hours=1)
    period = f'from={hour - step:%FT%TZ}&until={hour + 2 * step:%FT%TZ}'

    def read(path):
        report = gateway.get(f'/v1/namespaces/shop/statistics{path}{period}').json
        as_of = report.get('freshness', {}).get('asOf')
        return as_of and datetime.datetime.fromisoformat(as_of) > now and report

    paths = ('?interval=minute&', '?interval=hour&', '/quick?attribute=customer&', '/hold?')
    return [wait_until('the reader to catch up', lambda path=path: read(path)) for path in paths]


def test_statistics_directory_opens_whole(test, today, release):
    node = _released_node(test, release)
    hour = datetime.datetime.now(datetime.UTC).replace(minute=0, second=0, microsecond=0)
    reader = Stats(test).start()
    old_gateway = Gateway(test, *reader.gateway_options).start()
    ask(test, 'wf start quick --id quick -i [1] --attributes \'{"customer":"acme"}\' --wait')
    for name, event in (('bad', 'workflow-faulted'), ('hold', 'compensation-captured')):
        ask(test, f'wf start {name} --id {name}')
        wait_for_event(test, name, event)
    _statistics(old_gateway, hour)
    ask(test, 'wf delete quick')  # now only the directory knows this run
    before = _statistics(old_gateway, hour)
    assert [before[0]['runs'][key] for key in ('completed', 'faulted', 'open')] == [1, 1, 1]
    of_reader, of_gateway = _metrics(reader), _metrics(old_gateway)

    def lost(gateway):
        return lost_values(before, _statistics(gateway, hour), ignored={'asOf', 'lagMs'})

    upgrade(test, node, today)
    new_gateway = Gateway(test, *reader.gateway_options).start()
    assert lost(new_gateway) == []
    reader.kill()
    reader.start()
    assert lost(new_gateway) == lost(old_gateway) == []
    _wait_for_metrics(reader, of_reader)
    _wait_for_metrics(new_gateway, of_gateway)

    serve(test, 'later', 'cat')
    ask(test, 'wf result hold')
    runs = _statistics(new_gateway, hour)[0]['runs']
    assert (runs['completed'], runs['open']) == (2, 0)

    before = _statistics(new_gateway, hour)
    reader.kill()
    shutil.rmtree(reader.data)
    reader.start()
    assert any('.runs.completed' in text for text in lost(new_gateway)), 'the check must fail'


def test_trace_cursor_is_continued(test, today, release):
    node, receiver = _released_node(test, release), Receiver(test).start()
    ask(test, 'wf start quick --id before -i [1] --wait')
    exporter = Traces(test, f'{receiver.url}/released').start().catch_up()
    metrics = _metrics(exporter)
    exporter.kill()
    ask(test, 'wf start quick --id after -i [1] --wait')
    upgrade(test, node, today)

    def export(name):
        exporter.environment['OTEL_EXPORTER_OTLP_ENDPOINT'] = f'{receiver.url}/{name}'
        _wait_for_metrics(exporter.start().catch_up(), metrics)
        exporter.kill()
        return {(span['trace'], span['id'], span['name']) for span in receiver.spans(f'/{name}')}

    released = {(span['trace'], span['id'], span['name']) for span in receiver.spans('/released')}
    continued = export('continued')
    assert len(continued) == len(released) > 0
    assert not continued & released

    os.remove(os.path.join(exporter.data, 'cursor'))  # without it, the same spans are repeated
    # The span of the run is now the root, with a fixed ID.
    assert export('repeated') == continued | {
        (trace, ROOT_SPAN if name == 'run quick' else span, name) for trace, span, name in released
    }


def test_trace_of_an_open_run_is_completed(test, today, release):
    """Today's exporter replaces the released one first, so it also reads a released node."""
    _released_node(test, release)
    receiver = Receiver(test).start()
    ask(test, 'wf start hear --id open')
    exporter = Traces(test, receiver.url).start().catch_up()
    exporter.kill()
    ask(test, 'wf signal open approved')
    today.use(test)
    exporter.start().catch_up()
    start, listen, run = spans = receiver.spans()
    assert [span['name'] for span in spans] == ['start hear', 'listen approved', 'run hear']
    assert start['start'] == listen['start'] == run['start']
    assert listen['parent'] == run['id'] == ROOT_SPAN


def test_mappings_remain_valid(test, today, release):
    tree = release.build()
    test.write('client', 'shop')
    every = test.write('every.yaml', EVERY_KEY)
    test.environment['KAFKA_BROKERS'] = '127.0.0.1:1'
    for programs in (release.programs(), today):
        programs.use(test)
        test.pawl_ok('kafka', '--check', every)

    # The release's example does not state its reuse policy, and is valid after the upgrade step.
    example = tree / 'examples/pipeline/kafka.yaml'
    rejected = test.pawl('kafka', '--check', example)
    assert rejected.code == 2 and "needs 'onReuse'" in rejected.err
    stated = re.sub(r'(?m)^( +)workflowId: .*\n', r'\g<0>\1onReuse: reject\n',
                    example.read_text(), count=1)
    shutil.copy(example.with_name('warehouse.yaml'), test.path('warehouse.yaml'))
    test.pawl_ok('kafka', '--check', test.write('stated.yaml', stated))

    renamed = test.write('renamed.yaml', EVERY_KEY.replace('cursorTopic', 'positionTopic'))
    assert test.pawl('kafka', '--check', renamed).code == 2


def _reject_commits(kafka, count):
    errors = (ctypes.c_int * count)(*[OFFSET_METADATA_TOO_LARGE] * count)
    brokers._call('mock_clear_request_errors', kafka.mock, OFFSET_COMMIT)
    size = ctypes.c_size_t(count)
    brokers._call('mock_push_request_errors_array', kafka.mock, OFFSET_COMMIT, size, errors)


def _wait_for_records(kafka, topic, count):
    def look():
        records = kafka.consume(topic)
        return len(records) >= count and records

    return wait_until(f'{count} records in {topic}', look, every_s=0.2)


def _reports(test):
    return [row['workflowId'] for row in ask(test, "wf ls 'definition = report'")['workflows']]


@pytest.mark.kafka
def test_kafka_bridge_neither_repeats_nor_skips(test, today, release):
    node = _released_node(test, release)
    topics = ('orders', 'results', 'shop.cursor', 'shop.dead-letters')
    kafka = kafka_start(test, False, dict.fromkeys(topics, 1))
    _reject_commits(kafka, 10_000)  # today's bridge gets the records again, and must know their IDs
    kafka.produce('orders', [{'value': 1}, {'value': 'not JSON'}])
    bridge = Bridge(test, kafka, MAPPING).start()
    (first,) = _wait_for_records(kafka, 'results', 1)
    (old_letter,) = _wait_for_records(kafka, 'shop.dead-letters', 1)
    metrics = _metrics(bridge)
    bridge.stop()
    assert kafka.committed('shop', 'orders') == [None]
    _reject_commits(kafka, 0)

    ask(test, 'wf start report --id between --wait')
    upgrade(test, node, today)
    kafka.produce('orders', [{'value': 2}])
    bridge.start()
    wait_until('the offsets', lambda: kafka.committed('shop', 'orders') == [3], every_s=0.3)
    runs = _reports(test)
    assert runs[1:] == ['between', first['key']]
    records = _wait_for_records(kafka, 'results', 3)
    assert [record['key'] for record in records] == runs[::-1]

    _, new_letter = kafka.consume('shop.dead-letters')
    assert lost_values(old_letter['headers'], new_letter['headers'], {'pawl_reason'}) == []
    assert fields(json.loads(first['payload'])) <= fields(json.loads(records[-1]['payload']))
    assert first['headers'].keys() <= records[-1]['headers'].keys()
    assert first['headers']['ce_type'] == records[-1]['headers']['ce_type']
    _wait_for_metrics(bridge, metrics)

    # The checks can fail: under another name, the bridge finds no cursor and derives other IDs.
    bridge.stop()
    bridge.head = 'name: other\nnamespace: shop\n'
    for topic in ('other.cursor', 'other.dead-letters'):
        kafka.create(topic, 1)
    bridge.start()
    wait_until('both records to start again', lambda: len(_reports(test)) == 5, every_s=0.3)
    assert [record['key'] for record in _wait_for_records(kafka, 'results', 6)[3:6]] == runs[::-1]
