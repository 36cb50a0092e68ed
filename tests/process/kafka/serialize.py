"""Prints records from Confluent's serializers as JSON. It runs in build/tools/confluent.

Usage: serialize.py REGISTRY_URL
"""
import datetime
import decimal
import json
import sys

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import IntegerSerializer, MessageField, SerializationContext
from google.protobuf.wrappers_pb2 import StringValue

client = SchemaRegistryClient({'url': sys.argv[1]})
context = SerializationContext('orders', MessageField.VALUE)


def record(name: str, references: list[SchemaReference], **fields: object) -> Schema:
    members = [{'name': field, 'type': kind} for field, kind in fields.items()]
    text = json.dumps({'type': 'record', 'name': name, 'namespace': 'shop', 'fields': members})
    return Schema(text, 'AVRO', references)


def register(name: str, references: list[SchemaReference], **fields: object) -> SchemaReference:
    client.register_schema(f'types/{name}', record(name, references, **fields))
    return SchemaReference(f'shop.{name}', f'types/{name}', 1)


money = register('Money', [], amount={'type': 'bytes', 'logicalType': 'decimal', 'precision': 30,
                                      'scale': 2})
line = register('Line', [money], item='string', price='shop.Money')
order = record(
    'Order', [line, money], id='long', paid='boolean', weight='float', rate='double', raw='bytes',
    note=['null', 'string'], parent=['null', 'Order'], total='shop.Money',
    state={'type': 'enum', 'name': 'State', 'symbols': ['NEW', 'SENT']},
    lines={'type': 'array', 'items': 'shop.Line'}, tags={'type': 'map', 'values': 'int'},
    at={'type': 'long', 'logicalType': 'timestamp-millis'})
records = {
    'avro': AvroSerializer(client, order)({
        'id': 2**63 - 1, 'paid': True, 'weight': 0.1, 'rate': -2.5, 'raw': b'\xff\0', 'note': 'né',
        'parent': None, 'total': {'amount': decimal.Decimal('123456789012345678901234.50')},
        'state': 'SENT', 'lines': [{'item': 'lamp', 'price': {'amount': decimal.Decimal('-0.05')}}],
        'tags': {'a': -1}, 'at': datetime.datetime(2024, 1, 1, tzinfo=datetime.UTC)}, context),
    'string': AvroSerializer(client, '"string"')('seven', context),
    'bytes': AvroSerializer(client, '"bytes"')(b'abc', context),
    'json': JSONSerializer('{"title": "Order", "type": "object"}', client)({'id': 7}, context),
    'protobuf': ProtobufSerializer(StringValue, client)(StringValue(value='lamp'), context),
    'integer': IntegerSerializer()(-17, context),
}
json.dump({name: value.hex() for name, value in records.items()}, sys.stdout)
