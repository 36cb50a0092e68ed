"""pawl kafka between real nodes and Kafka. Under --integration, Kafka is a real broker."""
import json
import os
import subprocess
import uuid

import pytest

from bridge import (
    PLAIN,
    Bridge,
    both_brokers,
    deploy,
    feed,
    kafka_start,
    run,
    shop,
    started,
    wait_committed,
    wait_crash,
    wait_records,
)
from cluster import ROOT, free_ports, wait_until

pytestmark = pytest.mark.kafka

START = '''
in:
  - topic: orders
    start: { definition: plain, workflowId: '${ .id }', onReuse: allow }
'''
ALL_ACTIONS = '''
in:
  - topic: orders
    order: key
    if: ${ .kind == "new" }
    start: { definition: hear, workflowId: 'order-${ .id }', onReuse: allow,
             input: { type: note, count: 40 } }
  - topic: orders
    if: .kind == "note"
    signal: { workflowId: '${ .order }', type: note, data: '${ .n }', wait: 0s }
  - topic: orders
    if: .kind == "each"
    start: { definition: plain, input: '${ .items[] }' }
  - topic: orders
    if: .kind == "run"
    start: { definition: '${ .name }', input: '${ $record }' }
  - topic: news
    event: { ttl: 10m }
'''
ASYNCAPI_3 = '''
asyncapi: 3.0.0
channels:
  mail: { $ref: '#/components/channels/out~1mail' }
  user: { address: 'user.{id}' }
operations:
  sendMail: { action: send, channel: { $ref: '#/channels/mail' } }
  sendUser: { action: send, channel: { $ref: '#/channels/user' } }
components: { channels: { out/mail: { address: mail } } }
'''
ASYNCAPI_2 = '''
asyncapi: 2.6.0
channels: { shop/mail: { bindings: { kafka: { topic: mail } }, publish: { operationId: post } } }
'''


@both_brokers
@pytest.mark.shared
@pytest.mark.first
def test_records_become_starts_signals_events_and_dead_letters(test, is_real):
    test.use_node()
    kafka = kafka_start(test, is_real, {'orders': 1, 'news': 1, 'shop.dead-letters': 1})
    deploy(test, 'plain', PLAIN)
    deploy(test, 'hear', '''
do: [ { hear: { listen: { read: envelope, to: { any: [ { with: { type: '${ .type }' },
      correlate: {} } ],
                                                until: 'length >= $workflow.input.count' } } } } ]
''')
    traceparent = f'00-{"ab" * 16}-{"cd" * 8}-01'
    bad = {'not json': 'cannot be read as JSON', '{"kind": "new"}': "'.id', for 'workflowId'",
           '{"kind": "note"}': "the members that exist are 'kind'",
           '[1]': 'index', '': 'cannot be read as JSON',
           '{"kind": "note", "order": "nobody", "n": 0}': 'nobody',
           '{"kind": "run", "name": "missing"}': "no definition 'missing'",
           '{"kind": "new", "id": 7}': 'is running already',
           '{"kind": "each", "items": [1, 2]}': 'with [ ], or choose one with first',
           json.dumps({'kind': 'note', 'order': 'order-7', 'n': 'x' * 300_000}): 'at most',
           json.dumps({'kind': 'new', 'pad': 'x' * 700_000}): 'missing or empty'}
    orders = [{'value': {'kind': 'new', 'id': 7}, 'headers': {'traceparent': traceparent}},
              *({'value': value, 'key': 'k', 'headers': {'h': 'v'}} for value in bad),
              {'value': {'kind': 'other'}}, {'value': None},
              *({'value': {'kind': 'note', 'order': 'order-7', 'n': n}} for n in range(40)),
              {'value': {'kind': 'run', 'name': 'plain'}, 'key': 'key', 'headers': {'h': 'v'}}]
    kafka.produce('orders', orders)
    binary = {'ce_specversion': '1.0', 'ce_source': '/bank', 'ce_type': 'news', 'ce_zone': 'eu'}
    kafka.produce('news', [
        {'value': {'n': 2**63 - 1}},
        {'value': {'n': 1}, 'headers': {**binary, 'ce_id': 'b'}},
        {'value': {'n': 'repeated'}, 'headers': {**binary, 'ce_id': 'b'}},
        {'value': b'\xff\x00', 'headers': {**binary, 'ce_id': 'c', 'content-type': 'image/png'}},
        {'value': {'specversion': '1.0', 'id': 's', 'source': '/bank', 'type': 'news', 'data': 3},
         'headers': {'content-type': 'application/cloudevents+json; charset=utf-8'}}])
    bridge = Bridge(test, kafka, ALL_ACTIONS, **{'message.max.bytes': 500_000})
    bridge.failpoints.exit_at('kafka-dead-letter')
    wait_crash(bridge.start())
    assert kafka.committed('shop', 'orders')[0] in (None, 1), 'a commit passed a dead letter'
    bridge.start()
    wait_committed(kafka, 'orders', [len(orders)])
    wait_committed(kafka, 'news', [5])

    assert [event['data'] for event in shop(test, 'wf', 'result', 'order-7')] == list(range(40))
    first, last = sorted(feed(test, 'workflow-started'), key=lambda event: event['definition'])
    assert first['traceparent'] == traceparent
    assert uuid.UUID(last['workflowId']).version == 8 and last['value'].pop('timestamp') > 0
    assert last['value'] == {'id': last['workflowId'], 'topic': 'orders', 'partition': 0,
                             'offset': len(orders) - 1, 'key': 'key', 'headers': {'h': 'v'}}
    plain, event, image, structured = run(test, 'hear', 'news', {'type': 'news', 'count': 4}).json
    assert (plain['source'], plain['data']) == ('/kafka/news', {'n': 2**63 - 1})
    assert (event['id'], event['zone'], event['data']) == ('b', 'eu', {'n': 1})
    assert (image['data_base64'], image['datacontenttype']) == ('/wA=', 'image/png')
    assert (structured['id'], structured['source'], structured['data']) == ('s', '/bank', 3)

    letters = {int(letter['headers']['pawl_offset']): letter
               for letter in kafka.consume('shop.dead-letters')}
    assert sorted(letters) == list(range(1, len(bad) + 1))
    for offset, (value, reason) in enumerate(bad.items(), 1):
        letter, headers = letters[offset], letters[offset]['headers']
        assert reason in headers['pawl_reason'] and headers['pawl_topic'] == 'orders'
        if len(value) > 500_000:
            assert headers['pawl_omitted'] == 'true'
        else:
            assert (letter['key'], letter['payload'] or '', headers['h']) == ('k', value, 'v')
    assert bridge.metric('skipped_total') == 2 and bridge.metric('dead_letters_total') >= len(bad)
    assert bridge.stop() == 0


@both_brokers
@pytest.mark.shared
def test_backpressure_pauses_one_topic_and_a_redelivery_changes_nothing(test, is_real):
    test.use_node()
    kafka = kafka_start(test, is_real, {'orders': 1, 'news': 1, 'shop.dead-letters': 1})
    ids = [f'o{n}' for n in range(30)]
    kafka.produce('orders', [{'value': {'id': name}} for name in ids[:20]])
    bridge = Bridge(test, kafka, START + '  - { topic: news, event: {} }\n').start()
    bridge.wait_metric('partition_paused', 1)
    wait_until('the reason', lambda: "no definition 'plain'" in bridge.log())
    kafka.produce('orders', [{'value': {'id': name}} for name in ids[20:]])
    kafka.produce('news', [{'value': 1}])
    wait_committed(kafka, 'news', [1])
    bridge.wait_metric('consumer_lag', 30)

    shop(test, 'quota', 'set', 'open=5')
    deploy(test, 'plain', 'do: [ { hold: { listen: { to: { one: { with: { type: go }, '
                          'correlate: {} } } } } } ]')
    wait_committed(kafka, 'orders', [5])
    bridge.wait_metric('consumer_lag', 25)
    bridge.wait_metric('partition_paused', 1)
    assert started(test) == ids[:5]
    shop(test, 'event', 'publish', 'go')
    wait_committed(kafka, 'orders', [30])
    bridge.wait_metric('consumer_lag', 0)

    shop(test, 'quota', 'set', 'events=4KiB')
    kafka.produce('news', [{'value': {'pad': 'x' * 1000}}] * 9)
    wait_until('a full event budget', lambda: 'of news is paused' in bridge.log())
    assert kafka.committed('shop', 'news')[0] < 10
    shop(test, 'quota', 'rm')
    wait_committed(kafka, 'news', [10])

    # The workflow finishes before the redelivery, and the rule changes in between.
    bridge.failpoints.exit_at('kafka-answered')
    kafka.produce('orders', [{'value': {'id': 'last'}}])
    wait_crash(bridge)
    assert kafka.committed('shop', 'orders') == [30]
    shop(test, 'wf', 'result', 'last')
    bridge.rules = bridge.rules.replace('definition: plain', 'definition: plain, input: changed')
    bridge.start()
    wait_committed(kafka, 'orders', [31])
    assert started(test) == [*ids, 'last'] and kafka.consume('shop.dead-letters') == []

    test.pawl_ok('auth', 'delete', test.credential_name('bridge'))
    assert bridge.wait() == 6


@both_brokers
def test_the_feed_reaches_topics_through_a_crash_and_reports_a_gap(test, is_real):
    test.use_node()
    kafka = kafka_start(test, is_real, {'results': 3, 'audit': 1, 'named': 1, 'shop.cursor': 1})
    deploy(test, 'plain', PLAIN)
    deploy(test, 'tell', '''
do:
  - a: { emit: { event: { with: { type: shipped, zone: eu, data: '${ . }' } } } }
  - b: { emit: { event: { with: { type: private } } } }
  - c: { emit: { event: { with: { type: label, datacontenttype: text/plain, data: é } } } }
  - d: { set: { ok: true } }''')
    values = {'a': {'n': 1}, 'b': 'x' * 20_000, 'huge': 'x' * 200_000}
    for name, value in values.items():
        run(test, 'tell', name, value)
    run(test, 'plain', 'other', 1)
    rules = '''
out:
  - { topic: results, emitted: [ shipped, label ] }
  - { topic: audit, history: [ workflow-completed ], definition: tell }
'''
    bridge = Bridge(test, kafka, rules, **{'message.max.bytes': 100_000})
    bridge.failpoints.exit_at('kafka-exported')
    wait_crash(bridge.start())
    assert kafka.consume('shop.cursor') == []
    bridge.start()
    wait_records(kafka, 'shop.cursor', bool)
    assert bridge.stop() == 0

    results = kafka.consume('results')
    for name, value in values.items():
        shipped, label, *again = (record for record in results if record['key'] == name)
        assert [record['headers'] for record in again[:2]] == [shipped['headers'], label['headers']]
        assert len({record['partition'] for record in (shipped, label, *again)}) == 1
        assert (label['payload'], label['headers']['content-type']) == ('é', 'text/plain')
        headers = shipped['headers']
        assert [headers[f'ce_{name}'] for name in ('specversion', 'type', 'source', 'zone')] == [
            '1.0', 'shipped', f'/{test.shop}/tell', 'eu']
        assert ('ce_dataomitted' in headers) == (name == 'huge')
        assert name == 'huge' or json.loads(shipped['payload']) == value
    completed = feed(test, 'workflow-completed')[:len(values)]
    audit = kafka.consume('audit')
    assert [json.loads(record['payload']) for record in audit[:6]] == 2 * completed
    assert [(record['key'], record['headers']['ce_id'], record['headers']['ce_type'])
            for record in audit[:6]] == 2 * [
        (done['workflowId'], done['id'], 'pawl.history.workflow-completed') for done in completed]

    # Another replica resumes at the cursor. A workflow was deleted while none was running.
    run(test, 'tell', 'deleted', 1)
    test.pawl_ok('wf', 'delete', 'deleted', namespace=test.shop)
    run(test, 'tell', 'later', 1)
    replica = Bridge(test, kafka, rules, 'replica').start()
    resumed = wait_records(kafka, 'audit', lambda records: records[-1]['key'] == 'later')
    gap, later = resumed[len(audit):][:2]
    assert gap['headers']['ce_type'] == 'pawl.feed.gap' and later['key'] == 'later'
    data = json.loads(gap['payload'])
    assert data['reason'] == 'deleted' and data['missingUpToIndex'] > 0
    wait_records(kafka, 'results', lambda records: gap['key'] in [r['key'] for r in records])
    wait_until('the lag', lambda: 'pawl_feed_lag_seconds' in replica.get('/metrics')[1])

    assert replica.stop() == 0
    replica.rules = 'out: [ { topic: named, history: [ operator-request ] } ]\n'
    replica.start()
    deploy(test, 'rest', 'do: [ rest: { wait: PT1H } ]')
    test.pawl_ok('wf', 'start', 'rest', '--id', 'resting', namespace=test.shop)
    test.pawl_ok('wf', 'cancel', 'resting', namespace=test.shop)
    named = wait_records(kafka, 'named', lambda records: 'resting' in [r['key'] for r in records])
    request = json.loads(named[-1]['payload'])
    assert named[-1]['headers']['ce_type'] == 'pawl.history.operator-request'
    assert request['event'] == 'operator-request' and 'actor' in request and 'by' not in request


@both_brokers
@pytest.mark.quick
@pytest.mark.shared
def test_a_step_publishes_by_an_asyncapi_document(test, is_real):
    test.use_node()
    kafka = kafka_start(test, is_real, {'mail': 1})
    test.write('three.yaml', ASYNCAPI_3)
    test.write('two.yaml', ASYNCAPI_2)
    call = "call: asyncapi, with: { document: { endpoint: 'https://example.com/{doc}' }"
    message = "message: { payload: { to: '${ .to }' }, headers: { n: 1, kafka_key: '${ .key }' } }"
    for name, arguments, more in (
            ('send', f"operation: '${{ .operation }}', {message}", ''),
            ('channel', f'channel: shop/mail, {message}', ''),
            ('once', f'operation: sendMail, {message}',
             ', metadata: { pawl: { atMostOnce: true } }'),
            ('receive', 'operation: sendMail, subscription: { consume: { amount: 1 } }', ''),
            ('kafka', f'operation: sendMail, protocol: kafka, server: {{ name: b }}, {message}',
             ''),
            ('mqtt', f'operation: sendMail, protocol: mqtt, {message}', ''),
            ('login', 'operation: sendMail, authentication: { bearer: { token: t } }, message: {}',
             ''),
            ('secret', "operation: sendMail, message: { payload: { a: '${ $secrets.a }' } }", '')):
        use = 'use: { secrets: [ a ] }\n' if name == 'secret' else ''
        deploy(test, name, f'{use}do: [ {{ publish: {{ {call}, {arguments} }} {more} }} }} ]')
    bridge = Bridge(test, kafka, '''
asyncapi: { 'https://example.com/3': three.yaml, 'https://example.com/2': two.yaml }
''', permissions='shop/serve:asyncapi', **{'message.max.bytes': 10_000}).start()
    calls = [('send', {'doc': 3, 'operation': 'sendMail', 'to': 'ada'}),
             ('send', {'doc': 2, 'operation': 'post', 'key': 17}), ('channel', {'doc': 2}),
             ('kafka', {'doc': 3, 'key': 'ada'})]
    for offset, (name, value) in enumerate(calls):
        assert run(test, name, f'w{offset}', value).json == {
            'topic': 'mail', 'partition': 0, 'offset': offset}
    records = kafka.consume('mail')
    assert [record['key'] for record in records] == ['w0', '17', 'w2', 'ada']
    assert sorted(records[3]['headers']) == ['content-type', 'idempotency-key', 'n', 'traceparent']
    assert json.loads(records[0]['payload']) == {'to': 'ada'}
    headers, run_id = records[0]['headers'], shop(test, 'wf', 'show', 'w0')['run']
    assert headers['n'] == '1' and headers['idempotency-key'].startswith(run_id)
    assert run_id.replace('-', '') in headers['traceparent']

    def fault(name, value):
        run(test, name, 'bad', value)
        return shop(test, 'wf', 'show', 'bad')['error']
    for name, value, expected in (
            ('send', {'doc': 3, 'operation': 'sendMial'}, "did you mean 'sendMail'"),
            ('send', {'doc': 3, 'operation': 'sendUser'}, 'is not a Kafka topic'),
            ('send', {'doc': 4, 'operation': 'post'}, 'does not list the document'),
            ('send', {'doc': 3, 'operation': 'post'}, "has no operation 'post'"),
            ('send', {'doc': 3, 'operation': 'mail'}, "has no operation 'mail'"),
            ('receive', {'doc': 3}, 'only publishes'),
            ('mqtt', {'doc': 3}, 'only the protocol kafka'),
            ('login', {'doc': 3}, 'credentials from its mapping'),
            ('secret', {'doc': 3}, 'credentials from its mapping')):
        problem = fault(name, value)
        assert expected in problem['detail'] and problem['type'].endswith('/configuration')
    assert fault('once', {'doc': 3, 'to': 'x' * 20_000})['type'].endswith('/validation')
    assert len(kafka.consume('mail')) == len(calls)
    metrics = bridge.get('/metrics')[1]
    assert '_total{outcome="completed"} 4\n' in metrics and '{outcome="failed"} 10\n' in metrics
    assert Bridge(test, kafka, bridge.rules, 'unauthorized', 'shop/serve:other').start().wait() == 6

    assert bridge.stop() == 0
    kafka.kill()
    bridge.settings['message.timeout.ms'] = 200
    bridge.start()
    assert fault(*calls[0])['type'].endswith('/communication')
    assert fault('once', {'doc': 3})['type'].endswith('/outcome-unknown')
    assert 'steps_total{outcome="failed"} 2\n' in bridge.get('/metrics')[1]
    bridge.wait_not_ready('cannot reach Kafka')
    assert bridge.get('/livez')[0] == 200
    kafka.start()
    bridge.wait_ready()


@pytest.mark.slow
@both_brokers
def test_no_record_is_lost_or_repeated_when_bridge_broker_and_leader_die(test, is_real):
    partition_count, count = 20, 100_000 if is_real else 2000
    cluster = test.cluster(3).form()
    kafka = kafka_start(test, is_real, {'orders': partition_count, 'results': 4, 'shop.cursor': 1,
                                        'shop.dead-letters': 1})
    deploy(test, 'plain', PLAIN)  # A workflow finishes at once, so a second start would succeed.
    rules = START + 'out: [ { topic: results, history: [ workflow-completed ] } ]\n'
    ids = [f'{n % partition_count}-{n // partition_count}' for n in range(count)]
    first, second = (Bridge(test, kafka, rules, name) for name in ('first', 'second'))
    quarters = iter(ids[at:at + count // 4] for at in range(0, count, count // 4))

    def hold_midway():
        """Produces more records, and stops the first bridge after pawl has applied some."""
        first.failpoints.pause_at('kafka-answered')
        kafka.produce('orders', [{'value': {'id': name}, 'partition': int(name.split('-')[0])}
                                 for name in next(quarters)])
        wait_until('an answer', lambda: first.failpoints.is_reached('kafka-answered'), 300)

    def resume_until(applied):
        first.failpoints.resume('kafka-answered')
        wait_until(f'{applied} records', lambda: first.metric('records_total') >= applied, 300)

    first.start()
    hold_midway()
    resume_until(count // 8)
    hold_midway()
    leader = cluster.leader()
    first.failpoints.resume('kafka-answered')
    leader.kill()
    leader.start()
    resume_until(3 * count // 8)
    hold_midway()
    log_size = len(first.log())
    kafka.kill()
    first.failpoints.resume('kafka-answered')
    wait_until('the bridge to miss the broker', lambda: 'librdkafka' in first.log()[log_size:])
    kafka.start()
    hold_midway()
    first.kill()
    second.start()
    first.start()
    wait_committed(kafka, 'orders', [count // partition_count] * partition_count, 600)

    workflows = started(test)
    assert sorted(workflows) == sorted(ids)
    for partition in range(partition_count):
        assert [name for name in workflows if name.startswith(f'{partition}-')] == (
            ids[partition::partition_count])
    results = wait_records(kafka, 'results',
                           lambda records: {record['key'] for record in records} == set(ids))
    assert len({record['headers']['ce_id'] for record in results}) == count
    assert kafka.consume('shop.dead-letters') == []
    wait_until('one exporter', lambda: first.metric('exporting') + second.metric('exporting') == 1)
    first.wait_ready()
    second.wait_ready()
    wait_until('one replica with the metrics of the feed', lambda: 1 == sum(
        'pawl_feed_lag_seconds' in bridge.get('/metrics')[1] for bridge in (first, second)))


@both_brokers
def test_the_pipeline_example(test, is_real):
    test.cluster(1).form()
    kafka = kafka_start(test, is_real, dict.fromkeys(
        ('orders', 'order-results', 'pick-lists', 'pipeline.dead-letters', 'pipeline.cursor'), 1))
    result = subprocess.run(
        [os.path.join(ROOT, 'examples', 'pipeline', 'run')], capture_output=True, text=True,
        timeout=200, check=False, env={
            **test.environment, 'KAFKA_BROKERS': kafka.address, 'PAWL_KAFKA_LISTEN': '127.0.0.1:0',
            'PATH': f'{os.path.dirname(test.pawl_path)}:{test.environment["PATH"]}'})
    assert result.returncode == 0, result.stderr
    results = {record['key']: (record['headers']['ce_type'], json.loads(record['payload']))
               for record in kafka.consume('order-results')}
    assert results == {
        'order-1': ('order.confirmed', {'order': 1, 'payment': 'payment-1'}),
        'order-2': ('order.rejected', {'order': 2, 'reason': 'the card was declined'}),
        'order-3': ('order.confirmed', {'order': 3, 'payment': 'payment-3'})}
    assert sorted(record['key'] for record in kafka.consume('pick-lists')) == ['order-1', 'order-3']
    assert len(kafka.consume('pipeline.dead-letters')) == 1
    assert 'released the stock of order 2' in result.stderr
    assert 'order-2 {"order":2' in result.stdout and 'pawl_reason=' in result.stdout


@pytest.mark.integration
@pytest.mark.timeout(1200)
def test_tls_and_sasl_a_recreated_topic_and_a_size_limit_of_the_broker(test):
    test.cluster(1).form()
    deploy(test, 'plain', PLAIN)
    key, certificate, secure = test.path('key.pem'), test.path('ca.pem'), free_ports(1)[0]
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', key,
                    '-out', certificate, '-subj', '/CN=127.0.0.1', '-addext',
                    'subjectAltName=IP:127.0.0.1'], check=True, capture_output=True)
    with open(key) as private, open(certificate) as public:
        keystore = test.write('keystore.pem', private.read() + public.read())
    kafka = kafka_start(test, True, {'orders': 1}, {
        'more.listeners': f',SASL_SSL://127.0.0.1:{secure}', 'sasl.enabled.mechanisms': 'PLAIN',
        'listener.security.protocol.map':
            'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL',
        'ssl.keystore.type': 'PEM', 'ssl.keystore.location': keystore,
        'listener.name.sasl_ssl.plain.sasl.jaas.config':
            'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="s3cret";'})
    kafka.create('results', **{'max.message.bytes': 50_000})
    rules = START + 'out: [ { topic: results, history: [ workflow-started ] } ]'
    bridge = Bridge(test, kafka, rules,
                    **{'bootstrap.servers': f'127.0.0.1:{secure}', 'security.protocol': 'SASL_SSL',
                       'ssl.ca.location': certificate, 'sasl.mechanism': 'PLAIN',
                       'sasl.username': 'shop', 'sasl.password': '{ env: PASSWORD }',
                       'partition.assignment.strategy': 'cooperative-sticky',
                       'debug': 'security,conf'})
    bridge.start(PASSWORD='wr0ng')
    wait_until('the reason', lambda: 'Authentication failed' in bridge.log())
    assert bridge.get('/readyz')[0] == 503
    bridge.kill()
    bridge.start(PASSWORD='s3cret')
    kafka.produce('orders', [{'value': {'id': name, 'pad': 'x' * size}}
                             for name, size in (('a', 1), ('b', 60_000), ('c', 1))])
    results = wait_records(kafka, 'results', lambda records: len(records) == 3)
    assert {record['key']: record['headers'].get('ce_dataomitted') for record in results} == {
        'a': None, 'b': 'true', 'c': None}
    wait_committed(kafka, 'orders', [3])
    assert 'created the cursor topic' in bridge.log()
    kafka.delete('orders')
    kafka.create('orders')
    kafka.produce('orders', [{'value': {'id': 'd'}}])
    wait_committed(kafka, 'orders', [1], 400)
    assert started(test) == ['a', 'b', 'c', 'd']
    assert 's3cret' not in bridge.log() and 'wr0ng' not in bridge.log()
