"""pawl kafka where records could be lost or stay unread: early signals, a full mailbox, a restore,
the topic's retention and a batch that cannot be decoded (P21)."""
import re
import signal
import time

import pytest

from bridge import PLAIN, Bridge, both_brokers, deploy, kafka_start, shop, started, wait_committed
from brokers import batch_of
from cluster import Test, wait_until
from gateway import use_gateway

pytestmark = pytest.mark.kafka

START = "{ topic: %s, start: { definition: plain, workflowId: '${ .id }', onReuse: allow } }"
HEAR = '''
do:
  - gate: { listen: { to: { one: { with: { type: open }, correlate: {} } } } }
  - hear: { listen: { to: { any: [ { with: { type: note }, correlate: {} } ],
          until: 'length >= 300' } } }
'''
SIGNALS = '''
in:
  - topic: orders
    if: $event != null
    start: { definition: '${ .name }', workflowId: '${ .id }', onReuse: allow,
             requestId: '${ $event.source } ${ $event.id }' }
  - topic: orders
    if: .to == "nobody"
    signal: { workflowId: nobody, wait: 200ms }
  - topic: orders
    signal: { workflowId: '${ .to }', type: note, data: '${ .n }', wait: 1h }
  - topic: copies
    start: { definition: plain, workflowId: copied, onReuse: allow, requestId: '${ . }' }
'''


def orders(*ids):
    return [{'value': {'id': name}} for name in ids]


def start_event(event_id, name, workflow_id):
    return {'value': {'name': name, 'id': workflow_id}, 'headers': {
        'ce_specversion': '1.0', 'ce_source': '/shop', 'ce_type': 'placed', 'ce_id': event_id}}


@pytest.mark.shared
def test_a_signal_starts_its_workflow(test):
    test.use_node()
    kafka = kafka_start(test, False, {'orders': 1, 'shop.dead-letters': 1})
    deploy(test, 'three', '''
do:
  - hear: { listen: { to: { any: [ { with: { type: note }, correlate: {} } ],
          until: 'length == 3' } } }
  - tell: { set: { notes: '${ . }', input: '${ $workflow.input }' } }
''')
    kafka.produce('orders', [{'value': {'to': 'a', 'n': n}} for n in range(3)])
    Bridge(test, kafka, '''
in:
  - topic: orders
    signal: { workflowId: '${ .to }', type: note, data: '${ .n }',
              start: { definition: three, input: { first: '${ .n }' } } }
''').start()
    wait_committed(kafka, 'orders', [3])
    result = test.pawl_ok('-o', 'json', 'wf', 'result', 'a', namespace=test.shop).json
    assert result == {'notes': [0, 1, 2], 'input': {'first': 0}}


def test_signals_wait_for_their_start_and_for_room_in_the_mailbox(test):
    test.cluster(1, max_cluster_version=16).form()  # whose mailbox is full at 256 signals
    kafka = kafka_start(test, False, {'orders': 1, 'copies': 4, 'shop.dead-letters': 1})
    deploy(test, 'plain', PLAIN)
    deploy(test, 'hear', HEAR)
    notes = [{'value': {'to': 'late', 'n': n}} for n in range(300)]
    records = [*notes[:280], *3 * [{'value': {'to': 'nobody', 'n': 0}}],
               *2 * [start_event('e1', 'plain', 'repeated')], start_event('e1', 'plain', 'changed'),
               start_event('e2', 'plain', 'repeated')]
    kafka.produce('orders', records)
    bridge = Bridge(test, kafka, SIGNALS).start()
    bridge.wait_metric('records_total', 4)
    bridge.wait_metric('dead_letters_total', 3)
    bridge.wait_metric('signals_waiting', 280)
    assert started(test) == ['repeated', 'repeated']
    assert kafka.committed('shop', 'orders')[0] in (None, 0)
    assert bridge.metric('partition_paused') == bridge.metric('offset') == 0

    kafka.produce('orders', [start_event('e3', 'hear', 'late'), *notes[280:]])
    wait_committed(kafka, 'orders', [256])
    bridge.wait_metric('partition_paused', 1)
    full = use_gateway(test).post(f'/v1/namespaces/{test.shop}/workflows/late/signals',
                                  {'type': 'note'})
    assert (full.status, full.json['retryable'], full.headers['Retry-After']) == (429, True, '1')
    shop(test, 'event', 'publish', 'open')
    assert shop(test, 'wf', 'result', 'late') == list(range(300))
    wait_committed(kafka, 'orders', [len(records) + 21])
    bridge.wait_metric('signals_waiting', 0)
    assert [letter['headers']['pawl_error'] for letter in kafka.consume('shop.dead-letters')] == (
        3 * ['NOT_FOUND'])

    kafka.produce('copies', [{'value': 7, 'partition': n % 4} for n in range(8)])
    wait_committed(kafka, 'copies', [2] * 4)
    assert started(test).count('copied') == 1 and bridge.metric('dead_letters_total') == 3


def restore(test, node, name):
    node.kill()
    node.data += '-restored'
    test.pawl_ok('backup', 'restore', '--resume', test.path(name), *node.words()[1:])
    node.start()


@both_brokers
def test_a_restore_repeats_the_records_that_the_backup_is_missing(test, is_real):
    node = test.cluster(1).form().nodes[0]
    topics = ('new', 'upgraded', 'hourly', 'old', 'foreign')
    kafka = kafka_start(test, is_real, {**dict.fromkeys(topics, 1), 'shop.dead-letters': 1})
    deploy(test, 'plain', PLAIN)
    bridge = Bridge(test, kafka, f'in: [ {", ".join(START % topic for topic in topics)} ]')
    index, cluster = re.search(r'"next": ?"(\d+)-([^"]+)"', test.pawl_ok(
        '-o', 'json', 'events', '--after', 'now').out).groups()
    for topic in topics:
        kafka.produce(topic, orders(*(f'{topic}-{n}' for n in range(3))))
    for topic, metadata in {
            'upgraded': '',  # as release 0.2.0 commits
            'hourly': f'pawl1 0-{cluster},0,1 {index},2,1',
            'old': f'pawl1 {index}-{cluster},1,1 1000000,2,1',
            'foreign': 'pawl1 5-8b97aeaf-fb86-4fb3-852c-bdc005f1c09e,1,1'}.items():
        kafka.commit('shop', topic, 2, metadata)
    bridge.start()

    def produce_and_wait(number, names=topics):
        for topic in names:
            kafka.produce(topic, orders(f'{topic}-{number}'))
        for topic in names:
            wait_committed(kafka, topic, [number + 1])

    def expect(*numbers):
        expected = ['new-0', 'new-1', 'old-2', 'old-3',
                    *(f'{topic}-{n}' for topic in working for n in numbers)]
        wait_until('the workflows', lambda: set(expected) <= set(started(test)))
        assert sorted(started(test)) == sorted(expected)
    working = [topic for topic in topics if topic != 'old']
    produce_and_wait(3)
    assert 'of foreign was read into another pawl cluster' in bridge.log()
    test.pawl_ok('backup', 'create', test.path('backup'))
    produce_and_wait(4)
    assert bridge.metric('rewinds_total') == 0

    restore(test, node, 'backup')
    bridge.wait_metric('rewinds_total', len(working))
    produce_and_wait(5, working)
    expect(2, 3, 4, 5)
    bridge.wait_not_ready('partition 0 of old is stopped: pawl was restored')
    assert bridge.metric('partition_stopped') == 1 and bridge.metric('offset_resets_total') == 0

    # The same backup again, while no bridge runs.
    assert bridge.stop() == 0
    restore(test, node, 'backup')
    bridge.start().wait_not_ready('of old is stopped')
    expect(2, 3, 4, 5)
    assert kafka.committed('shop', 'old') == [5] and kafka.consume('shop.dead-letters') == []


@pytest.mark.parametrize('quota, stopped', [('open=100', 0), ('dedup=5m', 2), ('dedup=1h', 2)])
def test_a_restore_does_not_repeat_events_whose_ids_have_expired(test, quota, stopped):
    node = test.cluster(1).form().nodes[0]
    topics = ('usual', 'brief', 'lasting', 'starts')
    kafka = kafka_start(test, False, dict.fromkeys((*topics, 'shop.dead-letters'), 1))
    deploy(test, 'plain', PLAIN)
    shop(test, 'quota', 'set', quota)
    cursor = shop(test, 'events', '--after', 'now')['next']
    test.pawl_ok('backup', 'create', test.path('backup'))
    restore(test, node, 'backup')
    for topic in topics:
        kafka.produce(topic, orders(topic))
        kafka.commit('shop', topic, 1, f'pawl1 {cursor},0,{int(time.time()) - 3 * 3600}')
    bridge = Bridge(test, kafka, f"""in: [ {{ topic: usual, event: {{ type: a }} }},
        {{ topic: brief, if: .rare, event: {{ type: a, ttl: 10m }} }},
        {{ topic: brief, event: {{ type: a, ttl: 12h }} }},
        {{ topic: lasting, event: {{ type: a, ttl: 12h }} }}, {START % 'starts'} ]""").start()
    bridge.wait_metric('records_total', len(topics) - stopped)
    bridge.wait_metric('partition_stopped', stopped)
    assert bridge.metric('rewinds_total') == len(topics) - stopped
    if stopped:
        bridge.wait_not_ready('a rewind could publish events twice')


def test_without_the_permission_read_a_restore_stops_the_partition(test):
    node = test.cluster(1).form().nodes[0]
    kafka = kafka_start(test, False, {'orders': 1, 'shop.dead-letters': 1})
    deploy(test, 'plain', PLAIN)
    rules = f'in: [ {START % "orders"} ]'
    bridge = Bridge(test, kafka, rules, permissions='shop/start').start()
    reader = Bridge(test, kafka, rules, name='reader')
    kafka.produce('orders', orders('a'))
    wait_committed(kafka, 'orders', [1])
    test.pawl_ok('backup', 'create', test.path('backup'))
    kafka.produce('orders', orders('b'))
    wait_committed(kafka, 'orders', [2])
    restore(test, node, 'backup')
    bridge.wait_not_ready('a rewind needs the permission read')
    kafka.produce('orders', orders('c'))
    bridge.wait_metric('consumer_lag', 1)
    assert bridge.stop() == 0 and started(test) == ['a']
    reader.start()
    wait_committed(kafka, 'orders', [3])
    assert started(test) == ['a', 'b', 'c']


@pytest.mark.shared
def test_lost_and_unreadable_records_are_counted_and_stop_only_their_partition(test):
    test.use_node()
    topics = ('expired', 'bulky', 'other')
    kafka = kafka_start(test, False, dict.fromkeys((*topics, 'missing'), 1))
    deploy(test, 'plain', PLAIN)
    kafka.commit('shop', 'expired', 1)
    kafka.commit('shop', 'other', 9)  # as after the topic was recreated
    kafka.produce('expired', 700 * [{'value': {'pad': 'x' * 9000}}], **{'batch.size': '10000'})
    first = kafka.consume('expired')[0]['offset']
    kafka.produce('bulky', orders('before'))
    kafka.produce('bulky', [{'value': {'id': 'bulky', 'pad': 'x' * 900_000}}],
                  **{'compression.type': 'zstd'})
    kafka.produce('bulky', orders('after'))
    kafka.hide('missing')
    rules = f'''in: [ {{ topic: expired, if: .id, event: {{}} }}, {START % 'bulky'},
                      {START % 'other'}, {START % 'missing'} ]'''
    bridge = Bridge(test, kafka, rules, **{'message.max.bytes': 100_000, 'fetch.max.bytes': 100_000,
                                           'receive.message.max.bytes': 200_000,
                                           'fetch.wait.max.ms': 10})
    bridge.start()
    assert bridge.metric('expired_total') is not None
    bridge.wait_not_ready('raise receive.message.max.bytes')
    wait_committed(kafka, 'other', [0])
    kafka.produce('other', orders('other'))
    for topic, offset in (('other', 1), ('expired', 700), ('bulky', 1)):
        wait_committed(kafka, topic, [offset])
    assert started(test) == ['before', 'other']
    assert first > 1 and f'offsets 1 to {first - 1} in partition 0 of expired' in bridge.log()
    metrics = bridge.get('/metrics')[1].splitlines()
    for line in (f'expired_total{{topic="expired"}} {first - 1}', 'expired_total{topic="other"} 0',
                 'offset_resets_total{topic="other"} 1', 'partitions{topic="missing"} 0',
                 'partitions{topic="other"} 1', 'partition_stopped{topic="other",partition="0"} 0',
                 'partition_stopped{topic="bulky",partition="0"} 1', 'ready 0',
                 'consumer_lag{topic="bulky",partition="0"} 2'):
        assert f'pawl_kafka_{line}' in metrics


@pytest.mark.shared
def test_a_corrupt_batch_an_unknown_codec_and_a_missing_offset_stop_a_partition(test: Test) -> None:
    test.use_node()
    batch = batch_of(b'{"id": "a"}')
    batches = {'intact': batch, 'altered': batch.replace(b'"a"', b'"b"'),
               'malformed': batch.replace(b'\x16{', b'\x7e{'),  # the length of the value
               'codec': batch_of(b'{"id": "c"}', codec=7), 'truncated': batch}
    kafka = kafka_start(test, False, dict.fromkeys(batches, 1))
    deploy(test, 'plain', PLAIN)
    offsets = {**dict.fromkeys(batches, 0), 'truncated': 9}
    for topic, first in batches.items():
        kafka.append(topic, first)
        kafka.append(topic, batch_of(b'{"id": "%b"}' % topic.encode()))
        kafka.commit('shop', topic, offsets[topic])
    bridge = Bridge(test, kafka, f'in: [ {", ".join(START % topic for topic in batches)} ]',
                    **{'auto.offset.reset': 'error'}).start()
    bridge.wait_metric('partition_stopped', len(batches) - 1)
    wait_committed(kafka, 'intact', [2])
    assert bridge.stop() == 0 and started(test) == ['a', 'intact']
    assert {topic: kafka.committed('shop', topic)[0] for topic in batches} == {
        **offsets, 'intact': 2}


@pytest.mark.shared
def test_a_partition_waits_until_its_rule_can_decide(test):
    test.use_node()
    kafka = kafka_start(test, False, {'orders': 1, 'gifts': 1, 'shop.dead-letters': 1})
    deploy(test, 'plain', PLAIN)
    rules = """in:
  - { topic: orders, start: { definition: plain, workflowId: '${ .id }' %s } }
  - { topic: gifts, if: '${ (.total %s) > 1000 }', start: { definition: plain } }"""
    bridge = Bridge(test, kafka, rules % ('', ''))
    shop(test, 'wf', 'start', 'plain', '--id', 'b', '--wait')
    kafka.produce('orders', orders('a', 'b', 'c'))
    kafka.produce('gifts', [{'value': {'total': total}} for total in ('5.00', 2000)])

    bridge.start().wait_metric('partition_paused', 2)
    for advice in ("the rule has no 'onReuse'", 'tonumber'):
        wait_until(advice, lambda advice=advice: advice in bridge.log())
    assert bridge.stop() == 0 and started(test) == ['b', 'a']

    bridge.rules = rules % (', onReuse: allow', '| tonumber')
    bridge.start()
    wait_committed(kafka, 'orders', [3])
    wait_committed(kafka, 'gifts', [2])
    assert len(started(test)) == 5 and started(test).count('b') == 2
    assert kafka.consume('shop.dead-letters') == []


@pytest.mark.integration
@pytest.mark.timeout(1200)
def test_a_recreated_topic_is_read_from_its_start_although_it_has_grown(test):
    test.use_node()
    kafka = kafka_start(test, True, {'orders': 1, 'shop.dead-letters': 1})
    deploy(test, 'plain', PLAIN)
    bridge = Bridge(test, kafka, f'in: [ {START % "orders"} ]', **{'session.timeout.ms': 300_000})

    def recreate(*ids):
        kafka.delete('orders')
        kafka.create('orders')
        kafka.produce('orders', orders(*ids))

    def has_landmark():
        return '-ffffffff-' in kafka.committed_metadata('shop', 'orders')

    kafka.produce('orders', orders('a', 'b'))
    bridge.start()
    wait_until('the landmark', has_landmark, every_s=0.3)
    bridge.process.send_signal(signal.SIGSTOP)
    recreate('c', 'd', 'e')
    bridge.process.send_signal(signal.SIGCONT)
    wait_until('all records', lambda: sorted(started(test)) == [*'abcde'], 400, 0.5)

    # A bridge that loses its partition at that time commits its old position to the new topic.
    wait_committed(kafka, 'orders', [3])
    wait_until('the next landmark', has_landmark, every_s=0.3)
    metadata = kafka.committed_metadata('shop', 'orders')
    assert bridge.stop() == 0
    recreate(*'fghi')
    kafka.commit('shop', 'orders', 3, metadata)
    bridge.start()
    wait_committed(kafka, 'orders', [4])
    assert started(test)[5:] == [*'fghi'] and bridge.metric('offset_resets_total') == 1
