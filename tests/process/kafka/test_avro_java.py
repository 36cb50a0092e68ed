"""The bridge reads records as Avro's Java library does."""
import base64
import json
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest

from bridge import PLAIN, Bridge, deploy, feed, kafka_start, wait_committed
from brokers import JAVA, maven_classpath
from cluster import Test
from stub import Stub

pytestmark = [pytest.mark.kafka, pytest.mark.integration, pytest.mark.timeout(1200)]

SOURCES = Path(__file__).with_name('avro')
PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']


def record(name: str, /, **fields: object) -> dict[str, Any]:
    return {'type': 'record', 'name': name,
            'fields': [{'name': key, 'type': value} for key, value in fields.items()]}


def fixed(name: str, size: int, **more: object) -> dict[str, Any]:
    return {'type': 'fixed', 'name': name, 'size': size, **more}


def decimal(size: int, precision: int, scale: object) -> dict[str, Any]:
    return fixed('Amount', size, logicalType='decimal', precision=precision, scale=scale)


COLOUR = {'type': 'enum', 'name': 'Farbe', 'symbols': ['GRÜN', '赤', 'not-set'], 'default': '赤'}
# Each entry has a schema after the schemas that it references. A string is the schema's text.
SCHEMAS: list[list[object]] = [
    [record('All', **{name: {'type': name} for name in PRIMITIVES})],
    [{'type': 'map', 'values': {'type': 'array', 'items': PRIMITIVES}}],
    [['null', 'string', COLOUR, {'type': 'array', 'items': 'Farbe'}, record('Empty')]],
    [record('my-server.büro.注文', **{'größe': 'int', '1st': COLOUR, 'a b$': 'Farbe'})],
    [record('Place', city='string'), record('shop.Customer', home='Place', work={'type': 'Place'})],
    [fixed('Id', 1), record('a.R', outer='Id', own=fixed('Id', 2), inner='Id')],
    [record('a.R', b={**record('B', c=fixed('C', 1)), 'namespace': ''}, c='C')],
    [record('a.R', b={**record('B'), 'namespace': None}, c={**record('c.C', d=record('D')),
                                                            'namespace': 'ignored'}, d='c.D')],
    [record('a.R', early=['null', 'Later'], late=record('Later', n='int'))],
    [record('a.Node', next=['null', {'type': 'Node'}])],
    [{**record('Failure', cause='string'), 'type': 'error', 'aliases': ['old.Failure']}],
    [record('R', a=record('record'), b='record', c=fixed('map', 0), d='map')],
    [record('A', x=COLOUR, y=fixed('F', 2)), record('B', x=COLOUR, y=fixed('F', 2), a='A')],
    [record('e.Placed', id='int'), record('e.Paid', id='int'), ['e.Placed', 'e.Paid']],
    [record('e.Placed', id='int'), '"e.Placed"'],
    [record('Envelope', body=[record('A', id='int'), record('B', id='int')])],
    [decimal(16, 38, 9)], [decimal(416, 1000, 500)], [decimal(4, 9, -2)], [decimal(4, 9, '2')],
    [{'type': 'long', 'logicalType': 'unknown', 'name': {}, 'size': 'x' * 600}],
    ['/* licence */ {"type": "int", // a "note\n "doc": "\\" http://a/*b*/ \\u0000"}'],
]


def test_random_records_of_unusual_schemas(test: Test) -> None:
    texts = [[one if isinstance(one, str) else json.dumps(one) for one in each] for each in SCHEMAS]
    classpath = maven_classpath(SOURCES / 'pom.xml', Path(test.path('classpath')))
    # The library no longer accepts a reference such as {"type": "Place"}. Registries still have
    # such schemas, so only the library gets the plain name.
    plain = [[re.sub(r'\{"type": ("[A-Z]\w*")\}', r'\1', text) for text in each] for each in texts]
    samples = json.loads(subprocess.check_output(
        [*JAVA, '-cp', classpath, SOURCES / 'Samples.java'], input=json.dumps(plain).encode()))
    assert len(samples) == 10 * len(SCHEMAS)
    answers: dict[str, object] = {}
    for number, (*earlier, last) in enumerate(texts, 1):
        subjects = {f'{number}-{i}': text for i, text in enumerate(earlier)}
        answers |= {f'/subjects/{name}/versions/1': {'schema': subjects[name]} for name in subjects}
        answers[f'/schemas/ids/{number}'] = {
            'schema': last, 'references': [{'subject': name, 'version': 1} for name in subjects]}
    registry = Stub(dict.fromkeys(answers, lambda asked: (200, {}, answers[asked.path])))
    test.defer(registry.close)

    test.cluster(1).form()
    deploy(test, 'plain', PLAIN)
    kafka = kafka_start(test, False, {'orders': 1, 'shop.dead-letters': 1})
    kafka.produce('orders', [
        {'value': sample['schema']['id'].to_bytes(5) + base64.b64decode(sample.pop('data'))}
        for sample in samples])
    Bridge(test, kafka, f'''
schemaRegistry: {{ url: '{registry.at('')}' }}
in:
  - topic: orders
    typeField: _type
    start: {{ definition: plain, input: '${{ {{schema: $record.schema, value: .}} }}' }}''').start()
    wait_committed(kafka, 'orders', [len(samples)])
    assert not {letter['headers']['pawl_reason'] for letter in kafka.consume('shop.dead-letters')}
    for event, sample in zip(feed(test, 'workflow-started'), samples, strict=True):
        assert event['value'] == sample
