"""pawl kafka with a schema registry: Confluent's serializers, unusable schemas and outages."""
import json
import subprocess
import urllib.parse
from pathlib import Path
from typing import Any

import pytest

from bridge import PLAIN, Bridge, both_brokers, deploy, feed, kafka_start, started, wait_committed
from cluster import ROOT, Test, wait_until
from mail_server import make_certificate
from stub import Asked, Stub, basic

pytestmark = pytest.mark.kafka

Answer = tuple[int, dict[str, str], object]
MISSING = (404, {}, {'error_code': 40403, 'message': 'Schema not found'})


class Registry(Stub):
    """The part of the registry's REST API that the serializers and the bridge use."""

    def __init__(self, test: Test, certificate: str | None = None) -> None:
        super().__init__({}, certificate)
        test.defer(self.close)
        self.last_id = 0

    def answer(self, schema_id: int, answer: Answer) -> None:
        self.answers[f'/schemas/ids/{schema_id}'] = lambda _: answer

    def wait_asked_again(self, schema_id: int) -> None:
        count = len(self.of(path := f'/schemas/ids/{schema_id}'))
        wait_until('another request', lambda: len(self.of(path)) > count)

    def accept(self, subject: str) -> None:
        path = f'/subjects/{urllib.parse.quote(subject, safe="")}/versions'

        def register(asked: Asked) -> Answer:
            self.last_id += 1
            schema = {**json.loads(asked.body), 'id': self.last_id, 'subject': subject,
                      'version': 1}
            self.answer(self.last_id, (200, {}, schema))
            self.answers[f'{path}/1'] = lambda _: (200, {}, schema)
            return 200, {}, schema
        self.answers[path] = register


def schema(value: object, **more: object) -> Answer:
    return 200, {}, {'schema': json.dumps(value), **more}


def prefixed(schema_id: int, payload: bytes) -> dict[str, Any]:
    return {'value': b'\0' + schema_id.to_bytes(4) + payload}


@both_brokers
@pytest.mark.shared
def test_records_of_confluents_serializers_and_unusable_ones(test: Test, is_real: bool) -> None:
    test.use_node()
    deploy(test, 'plain', PLAIN)
    kafka = kafka_start(test, is_real, {'orders': 1, 'shop.dead-letters': 1})
    registry = Registry(test)
    for subject in ('orders-value', 'types/Money', 'types/Line'):
        registry.accept(subject)
    printed = subprocess.check_output([Path(ROOT, 'build/tools/confluent/bin/python'),
                                       Path(__file__).with_name('serialize.py'), registry.at('')])
    made = {name: bytes.fromhex(text) for name, text in json.loads(printed).items()}
    loop = schema('Loop', references=[{'subject': 'loop', 'version': 1}])
    registry.answers['/subjects/loop/versions/1'] = lambda _: loop
    registry.answers['/subjects/gone/versions/1'] = lambda _: (404, {}, {'error_code': 40401})
    unusable = [({'value': made['protobuf']}, "PROTOBUF is not supported; use 'format: bytes'"),
                ({'value': made['avro'][:-1]}, 'Avro schema 3: the data ends too early'),
                (prefixed(2**31, b''), 'invalid schema ID')]
    for schema_id, (answer, reason) in enumerate([
            (MISSING, 'the registry does not have that ID'),
            (schema('Gone', references=[{'subject': 'gone', 'version': 1}]), '/subjects/gone/'),
            (loop, 'Loop'),
            (schema([{'type': 'fixed', 'name': 'twice', 'size': n} for n in (1, 2)]), 'twice'),
            (schema({'type': 'int', 'doc': 'x' * 5_000_000}), 'larger than 4 MiB'),
            (schema({'type': 'array', 'items': 'null'}), 'more than 1048576 bytes')], 100):
        registry.answer(schema_id, answer)
        unusable.append((prefixed(schema_id, b'\x80\x80\x80\x80\x10'), reason))
    lagging = iter([MISSING, schema('int')])
    registry.answers['/schemas/ids/200'] = lambda _: next(lagging)
    kafka.produce('orders', [
        *(record for record, _ in unusable),
        {**prefixed(300, b'?'), 'key': 'text', 'headers': {'team': 'other'}},
        {'value': made['avro'], 'key': made['string']},
        {'value': made['json'], 'key': made['integer'], 'headers': {'team': 'java'}},
        {'value': made['bytes']}, prefixed(200, b'\2')])
    start = "start: { definition: plain, input: '${ [$record.key, .] }' }"
    bridge = Bridge(test, kafka, f'''
schemaRegistry: {{ url: '{registry.at('/')}' }}
in:
  - {{ topic: orders, if: $record.headers.team == "java", keyFormat: integer, {start} }}
  - {{ topic: orders, if: $record.headers.team == null, keyFormat: avro, {start} }}''').start()
    wait_committed(kafka, 'orders', [len(unusable) + 5])
    assert [event['value'] for event in feed(test, 'workflow-started')] == [
        ['seven', {'id': 2**63 - 1, 'paid': True, 'weight': 0.1, 'rate': -2.5, 'raw': '/wA=',
                   'note': 'né', 'parent': None, 'total': {'amount': '123456789012345678901234.50'},
                   'state': 'SENT', 'lines': [{'item': 'lamp', 'price': {'amount': '-0.05'}}],
                   'tags': {'a': -1}, 'at': 1704067200000}],
        [-17, {'id': 7}], [None, 'YWJj'], [None, 1]]
    reasons = {int(letter['headers']['pawl_offset']): letter['headers']['pawl_reason']
               for letter in kafka.consume('shop.dead-letters')}
    assert len(reasons) == len(unusable)
    for offset, (_, reason) in enumerate(unusable):
        assert reason in reasons[offset] and reason in bridge.log()
    assert len(registry.of('/schemas/ids/3')) == 1 and not registry.of('/schemas/ids/300')

    registry.answer(100, schema('int'))
    kafka.produce('orders', [prefixed(100, b'\4')])
    wait_committed(kafka, 'orders', [len(unusable) + 6])
    assert feed(test, 'workflow-started')[-1]['value'] == [None, 2]
    assert bridge.stop() == 0


@pytest.mark.shared
def test_an_outage_of_the_registry_pauses_a_partition_and_rejects_nothing(test: Test) -> None:
    test.use_node()
    deploy(test, 'hear', 'do: [ { hear: { listen: { to: { one: { with: { type: paid }, '
                         'correlate: {} } } } } } ]')
    kafka = kafka_start(test, False, {'orders': 2, 'payments': 1, 'shop.dead-letters': 1})
    ca, trusted = Path(test.path('registry.pem')), Path(test.path('trusted.pem'))
    make_certificate(ca)
    make_certificate(trusted)
    registry = Registry(test, test.write('both.pem',
                                         ca.read_text() + ca.with_suffix('.key').read_text()))
    registry.answer(1, schema('string'))
    registry.answer(2, (503, {}, 'down'))
    test.write('password', 'old-secret\n')
    kafka.produce('orders', [prefixed(1, b'\2a'), prefixed(2, b'\2b'), {'value': '"c"'}])
    bridge = Bridge(test, kafka, f'''
schemaRegistry:
  url: {{ env: REGISTRY }}
  caFile: {trusted.name}
  user: shop
  password: {{ file: password }}
in:
  - {{ topic: orders, start: {{ definition: hear, workflowId: '${{ . }}', onReuse: allow }} }}
  - {{ topic: payments, signal: {{ workflowId: '${{ . }}', type: paid, wait: 1s }} }}''')
    bridge.start(REGISTRY=f'https://{test.unused_address()}')
    bridge.wait_not_ready('cannot fetch schema 1 from the registry https://127.0.0.1')
    assert 'is paused at offset 0: cannot fetch schema 1' in bridge.log()
    assert bridge.stop() == 0

    bridge.start(REGISTRY=f'https://127.0.0.1:{registry.port}')
    bridge.wait_not_ready('certificate')
    trusted.write_text(ca.read_text())
    bridge.wait_not_ready('status 503')
    bridge.wait_metric('partition_paused', 1)
    bridge.wait_metric('consumer_lag', 2)
    assert bridge.metric('registry_errors_total') >= 2

    # The signal outlasts its `wait`, because its start could be among the paused records.
    kafka.produce('payments', [{'value': '"d"'}])
    bridge.wait_metric('signals_waiting', 1)
    for status, body in ((404, {'error_code': 404}), (200, '<html>Sign in</html>'), (429, '')):
        registry.answer(2, (status, {}, body))
        bridge.wait_not_ready(f'status {status}')

    # A registry that hangs does not delay the records whose schema is cached.
    registry.answers['/schemas/ids/2'] = lambda _, handler: registry.ending.wait()
    registry.wait_asked_again(2)
    kafka.produce('orders', [{**prefixed(1, b'\2d'), 'partition': 1}])
    wait_committed(kafka, 'payments', [1])
    wait_committed(kafka, 'orders', [1, 1])

    registry.answers['/schemas/ids/2'] = lambda asked: (
        schema('string') if asked.headers['authorization'] == basic('shop', 'new-secret')
        else (401, {}, {'error_code': 401}))
    registry.ending.set()
    bridge.wait_not_ready('status 401')
    test.write('password', 'new-secret\n')
    wait_committed(kafka, 'orders', [3, 1])
    bridge.wait_ready()
    assert started(test) == ['a', 'd', 'b', 'c']
    assert kafka.consume('shop.dead-letters') == [] and '-secret' not in bridge.log()
