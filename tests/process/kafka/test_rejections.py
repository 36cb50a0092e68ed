"""pawl kafka when pawl or Kafka rejects what it sends, and where its export starts."""
import json

import pytest

from bridge import (
    PLAIN,
    Bridge,
    deploy,
    feed,
    kafka_start,
    run,
    shop,
    started,
    wait_committed,
    wait_records,
)
from brokers import NOT_AUTHORIZED, TOO_LARGE, batch_of
from cluster import wait_until

pytestmark = pytest.mark.kafka

# A producer notices soon that a topic is allowed again. The interval does not divide the 3 seconds
# for which the mock delays a join: a refresh at that time can make a consumer join again.
REFRESH = {'topic.metadata.refresh.interval.ms': 700, 'metadata.max.age.ms': 900_000}
HOLD = 'do: [ { hold: { listen: { to: { one: { with: { type: never }, correlate: {} } } } } } ]'
STRICT = '''document: { dsl: '1.0.3', namespace: shop, name: strict, version: '1.0.0' }
input: { schema: { document: { type: string } } }
''' + PLAIN
RULES = '''
in:
  - { topic: orders, if: .start,
      start: { definition: '${ .start }', workflowId: '${ .id }', onReuse: allow } }
  - { topic: orders, if: .signal, signal: { workflowId: '${ .signal }' } }
  - { topic: orders, if: .event, event: {} }
deadLetterTopic: rejected
'''


def test_a_rejected_record_is_a_dead_letter_and_nothing_else_is(test):
    node = test.cluster(1).form().nodes[0]
    kafka = kafka_start(test, False, {'orders': 2, 'rejected': 1})
    for name, body in (('plain', PLAIN), ('hold', HOLD)):
        deploy(test, name, body)
    test.deploy(STRICT)  # a standard definition would start, and then fail
    shop(test, 'quota', 'set', 'payload=1KiB')
    bridge = Bridge(test, kafka, RULES, permissions='shop/start,shop/signal')
    bridge.head = 'name: shop\nnamespace: overridden\n'
    bridge.start('-n', 'shop', '--timeout', '2s')
    values = []

    def produce(*more):
        kafka.produce('orders', [{'value': value, 'partition': 1} for value in more])
        values.extend(more)

    def wait_letters():
        wait_committed(kafka, 'orders', [0, len(values)])
        return {int(letter['headers']['pawl_offset']): letter['headers']
                for letter in kafka.consume('rejected')}

    pad = 'x' * 2000
    produce({'start': 'hold', 'id': 'open'}, {'start': 'plain', 'id': 'closed'},
            {'start': 'plain', 'id': 'large', 'pad': pad}, {'signal': 'open', 'pad': pad},
            {'event': True, 'pad': pad}, {'signal': 'closed'}, {'start': 'hold', 'id': 'open'},
            {'start': 'strict', 'id': 'invalid'}, {'other': True}, {'signal': 'open'})
    letters = wait_letters()
    assert {offset: headers['pawl_error'] for offset, headers in letters.items()} == {
        **dict.fromkeys((2, 3, 4), 'QUOTA_PAYLOAD'), 5: 'CONFLICT', 6: 'EXISTS', 7: 'INVALID'}
    assert {headers['pawl_partition'] for headers in letters.values()} == {'1'}
    assert [bridge.metric(f'{name}_total') for name in (
        'records', 'skipped', 'dead_letters', 'offset_resets')] == [3, 1, 6, 0]
    bridge.wait_metric('partition_paused', 0)
    shop(test, 'quota', 'rm')
    produce(values[2])
    assert len(wait_letters()) == 6 and started(test)[-1] == 'large'

    def dead_letter_meets(error, count):
        bridge.failpoints.pause_at('kafka-dead-letter')
        produce('not json')
        wait_until('a dead letter', lambda: bridge.failpoints.is_reached('kafka-dead-letter'))
        kafka.reject_writes(error, count)
        bridge.failpoints.resume('kafka-dead-letter')
    dead_letter_meets(TOO_LARGE, 1)
    assert wait_letters()[len(values) - 1]['pawl_omitted'] == 'true'
    dead_letter_meets(NOT_AUTHORIZED, 1000)
    wait_until('several attempts', lambda: bridge.metric('retries_total') >= 4)
    bridge.wait_metric('partition_paused', 1)
    assert kafka.committed('shop', 'orders', 2)[1] == len(values) - 1
    kafka.accept_writes()
    assert 'pawl_omitted' not in wait_letters()[len(values) - 1]
    assert bridge.metric('dead_letters_total') == 8

    bridge.wait_ready()
    bridge.wait_metric('partition_paused', 0)
    node.kill()
    produce({'start': 'plain', 'id': 'late'})
    bridge.wait_not_ready('cannot reach pawl')
    wait_until('a pause', lambda: bridge.metric('partition_paused'))
    node.start()
    assert len(wait_letters()) == 8 and started(test)[-1] == 'late'
    bridge.wait_metric('ready', 1)


@pytest.mark.shared
def test_a_missing_permission_ends_the_bridge_and_loses_nothing(test):
    test.use_node()
    kafka = kafka_start(test, False, {'orders': 1, 'rejected': 1, 'shop.cursor': 1})
    deploy(test, 'plain', PLAIN)
    kafka.produce('orders', [{'value': {'start': 'plain', 'id': 'a'}}, {'value': {'event': True}}])
    inbound = Bridge(test, kafka, RULES, 'inbound', 'shop/start,shop/read').start()
    export = Bridge(test, kafka, 'out: [ { topic: a, history: all } ]', 'export', 'shop/start')
    assert export.start().wait() == inbound.wait() == 6
    assert kafka.committed('shop', 'orders') == [1] and started(test) == ['a']
    assert kafka.consume('rejected') == kafka.consume('shop.cursor') == []


def test_the_export_starts_at_its_cursor_and_waits_for_its_topics(test):
    test.cluster(1).form()
    cursors = {'now': 'now', 'index': None, 'foreign': 'now', 'invalid': 'yesterday',
               'corrupt': 'now'}
    kafka = kafka_start(test, False, {
        **dict.fromkeys(cursors, 1), **{f'cursor-of-{name}': 1 for name in cursors}, 'audit': 1})
    deploy(test, 'plain', PLAIN)
    run(test, 'plain', 'first', 1)
    cursors['index'] = feed(test, 'workflow-completed')[0]['id'].split('-')[0]
    run(test, 'plain', 'second', 1)
    corrupt = batch_of(b'1000').replace(b'1000', b'9000')
    kafka.append('cursor-of-index', corrupt)  # a newer cursor replaces it
    bridges = {}
    for name, cursor in cursors.items():
        kafka.produce(f'cursor-of-{name}', [
            {'key': name, 'value': '0'},
            {'key': name + '2' * (name == 'foreign'), 'value': cursor}])
        more = ', { topic: audit, history: [ workflow-started ] }' * (name == 'now')
        bridge = bridges[name] = Bridge(
            test, kafka, f'out: [ {{ topic: {name}, history: [ workflow-started ] }}{more} ]', name,
            '*/read', **REFRESH, **{'topic.metadata.propagation.max.ms': 500})
        bridge.head = f'name: {name}\nnamespace: shop\ncursorTopic: cursor-of-{name}\n'
    kafka.append('cursor-of-corrupt', corrupt)
    kafka.hide('audit')
    for bridge in bridges.values():
        bridge.start()
    assert bridges['foreign'].wait() != 0 and 'its own cursorTopic' in bridges['foreign'].log()
    assert bridges['invalid'].wait() != 0 and 'cursor-of-invalid' in bridges['invalid'].log()
    assert bridges['corrupt'].wait() != 0 and 'write a new cursor' in bridges['corrupt'].log()
    wait_records(kafka, 'cursor-of-index', lambda records: len(records) > 3)
    assert [record['key'] for record in kafka.consume('index')] == ['second']
    assert bridges['index'].stop() == 0

    def stored():
        return int(kafka.consume('cursor-of-now')[-1]['payload'].split('-')[0])
    bridge = bridges['now']
    wait_records(kafka, 'cursor-of-now', lambda records: len(records) > 2)
    missing = (503, 'the output topic audit does not exist\n')
    wait_until('no other problem', lambda: bridge.get('/readyz') == missing)
    test.pawl_ok('def', 'deploy', '-', stdin="document: { dsl: '1.0.3', namespace: other, "
                 f"name: plain, version: '1.0.0' }}\n{PLAIN}")
    test.pawl_ok('wf', 'start', 'plain', namespace='other')
    run(test, 'plain', 'third', 1)
    wait_until('a failure', lambda: bridge.get('/readyz')[1].endswith(f'; {missing[1]}'))
    run(test, 'plain', 'fourth', 1)
    third, fourth = (int(event['id'].split('-')[0]) for event in feed(test, 'workflow-started')[2:])
    assert [record['key'] for record in kafka.consume('now')] == ['third'] and stored() < third
    kafka.hide('audit', False)
    wait_until('the cursor', lambda: stored() >= fourth)
    for topic in ('now', 'audit'):
        assert [record['key'] for record in kafka.consume(topic)] == ['third', 'fourth']
    bridge.wait_ready()
    assert [bridge.metric(name) for name in (
        'exporting', 'exported_total', 'data_omitted_total')] == [1, 4, 0]


def test_the_export_repeats_only_the_record_that_the_broker_rejected(test):
    test.cluster(1).form()
    kafka = kafka_start(test, False, {'audit': 1, 'copy': 1, 'shop.cursor': 1})
    for namespace, name in (('default', 'once'), ('other', 'once'), ('default', 'twice')):
        test.pawl_ok('def', 'deploy', '-', stdin=f"document: {{ dsl: '1.0.3', name: {name}, "
                     f"namespace: {namespace}, version: '1.0.0' }}\n{PLAIN}")
    for namespace in ('default', 'other'):
        test.pawl_ok('wf', 'start', 'once', '--id', 'large', namespace=namespace)
    kafka.reject_writes(TOO_LARGE)
    bridge = Bridge(test, kafka, '''
out: [ { topic: audit, history: [ workflow-started ] },
       { topic: copy, history: [ workflow-started ], definition: twice } ]''', 'bridge', '*/read')
    bridge.head = 'name: shop\n'  # the connection names no namespace either
    bridge.start().wait_metric('data_omitted_total', 1)
    wait_records(kafka, 'shop.cursor', bool)
    kafka.reject_writes(NOT_AUTHORIZED)
    test.pawl_ok('wf', 'start', 'twice', '--id', 'next')
    bridge.wait_metric('exported_total', 3)
    assert bridge.stop() == 0 and 'cannot write' in bridge.log()
    omitted, *complete = kafka.consume('audit') + kafka.consume('copy')
    assert (omitted['key'], omitted['payload']) == ('large', '')
    assert omitted['headers']['ce_dataomitted'] == 'true'
    assert [json.loads(record['payload'])['workflowId'] for record in complete] == 2 * ['next']
