"""The mapping file of pawl kafka: mistakes, and secrets."""
from cluster import wait_until

HEAD = 'name: shop\nkafka: { bootstrap.servers: "127.0.0.1:1" }\n'
RULE = 'in: [ { topic: orders, start: { definition: order } } ]\n'
SETTING = 'name: shop\n' + RULE + 'kafka:\n  bootstrap.servers: localhost\n  '
IN = HEAD + 'in:\n- topic: orders\n  '
REGISTRY = HEAD + RULE + 'schemaRegistry: '
OAUTH = SETTING + 'security.protocol: sasl_ssl\n  sasl.mechanism: OAUTHBEARER\noauth: '
MISTAKES = [
    ('', '1:1: the mapping must be a map'),
    ('name: [', '1:8: '),
    (HEAD, "1:1: the mapping needs 'in', 'out' or 'asyncapi'"),
    (HEAD + 'inn: []', "3:1: unknown key 'inn' in the mapping; did you mean 'in'?"),
    (HEAD + 'in: { topic: orders }', "3:5: 'in' must be a list"),
    (HEAD + 'in: [ { topic: "a b", event: {} } ]', "3:16: invalid topic 'a b'"),
    (HEAD + 'in: [ { topic: shop.dead-letters, event: {} } ]', '3:16: shop.dead-letters is the'),
    (IN + 'start: { definition: a, workflowID: b }', "5:27: unknown key 'workflowID'"),
    (IN + 'start: { definition: a, workflowId: .id }', '5:39: write the expression'),
    (IN + 'start: { definition: a, workflowId: "${ .id" }', '5:39: an expression is missing'),
    (IN + 'start: { definition: a, input: { b: "${ $recrod }" } }', '5:39: invalid expression'),
    (IN + 'start: { definition: a, onConflict: fial }', "5:39: unknown value 'fial'"),
    (IN + 'start: { definition: a, onConflict: queue, onReuse: reject }',
     "5:10: 'onConflict: queue' reuses"),
    (IN + 'signal: { type: a }', "5:11: 'signal' needs 'workflowId'"),
    (IN + 'event: { ttl: 8d }', "5:17: 'ttl' must be from"),
    (IN + 'event: {}\n  start: { definition: a }', '4:3: a rule needs exactly one'),
    (IN + 'event: {}\n- { topic: orders, event: {} }', '6:3: this rule never applies'),
    (HEAD + 'out: [ { topic: a, history: [ workflow-complete ] } ]',
     "3:31: there is no history event type 'workflow-complete'; did you mean"),
    (HEAD + 'out: [ { topic: a, emitted: [ "order.*" ] } ]', '3:31: list exact types'),
    (HEAD + 'asyncapi: { "https://example.com": mapping.yaml }', '1:1: expected an AsyncAPI'),
    (SETTING + 'sasl.pasword: hunter2', "'sasl.pasword'; did you mean 'sasl.password'?"),
    (SETTING + 'sasl.password=hunter2: ', "5:3: librdkafka"),
    (SETTING + 'sasl.password: 007', '5:18: sasl.password must be a quoted string'),
    (SETTING + 'sasl.password: { hunter2 }', '5:18: sasl.password must be a quoted string'),
    (SETTING + 'sasl.password: { env: NO_SUCH }', '5:18: the environment variable NO_SUCH'),
    (SETTING + 'sasl.password: { file: absent }', '5:18: cannot read'),
    (SETTING + 'security.protocol: { file: password }', '5:22: invalid value for security'),
    (SETTING + 'security.protocol: tls', '5:22: Invalid value "tls"'),
    *((SETTING + f'{name}: 1', f'5:3: pawl kafka sets {name} itself') for name in (
        'group.id', 'acks', 'request.required.acks', 'enable.idempotence', 'transactional.id',
        'enable.auto.commit', 'auto.commit.enable', 'enable.auto.offset.store')),
    (SETTING + 'sasl.password: { file: empty }', '5:18: the file'),
    ('kafka: {}\n' + RULE, "1:1: the mapping needs 'name'"),
    ('name: shop\nkafka: {}\n' + RULE, "2:8: 'kafka' needs 'bootstrap.servers'"),
    (HEAD + RULE + 'deadLetterTopic: shop.cursor', 'must be different topics'),
    (HEAD + RULE + 'deadLetterTopic: orders', '3:16: orders is the dead-letter topic'),
    (HEAD + 'out: [ { topic: shop.cursor, emitted: all } ]', '3:17: shop.cursor is the cursor'),
    (HEAD + 'out: [ { topic: a } ]', "3:8: a rule needs 'emitted' or 'history'"),
    (IN + 'if: .a', '4:3: a rule needs exactly one'),
    (IN + 'start: {}', "5:10: 'start' needs 'definition'"),
    (IN + 'start: { definition: a, onReuse: "${ .a }" }', 'cannot contain an expression'),
    (IN + 'event: { ttl: "${ .a }" }', 'cannot contain an expression'),
    (IN + 'start: { definition: a, requestId: fixed }', "5:38: 'requestId' needs an expression"),
    (IN + 'signal: { workflowId: a, wait: 61m }', "5:34: 'wait' must be a duration from 0s to 1h"),
    (IN + 'event: { wait: 1s }', "5:12: unknown key 'wait'"),
    (IN + 'event: {}\n  format: protobuf', '6:11: Protobuf is not supported'),
    (IN + 'event: {}\n  format: integer', "6:11: unknown value 'integer'"),
    (IN + 'event: {}\n  keyFormat: avro', "6:14: Avro needs 'schemaRegistry"),
    (REGISTRY + '{ url: "localhost:8081" }', "4:24: 'url' must be one http"),
    (REGISTRY + '{ url: "http://a:hunter2@localhost" }', '4:24: move the login'),
    (REGISTRY + '{ url: "http://localhost", user: a }', "needs 'password'"),
    (REGISTRY + '{ url: "https://localhost", caFile: absent }', 'absent'),
    (HEAD + RULE + 'oauth: { tokenFile: password }', "4:8: 'oauth' needs 'sasl.mechanism"),
    (OAUTH + '{ tokenFile: empty }', '7:21: the file'),
    (OAUTH + '{ tokenFile: password, extensions: { a_b: c } }', 'a name of letters'),
    (IN + 'event: { ttl: 0s }', "5:17: "),
    (IN + 'event: { workflowId: a }', "5:12: unknown key 'workflowId'"),
    *((IN + f'if: .a\n  event: {{}}\n- {{ topic: orders, {member}, event: {{}} }}',
       "move it to the topic's first rule") for member in ('order: key', 'generation: 2')),
]


def test_a_mistake_is_reported_with_its_position(test):
    test.write('password', 'hunter2\n')
    test.write('empty', '\n')
    assert 'valid' in test.pawl_ok('kafka', '--check', test.write('mapping.yaml', HEAD + RULE)).out
    for text, expected in MISTAKES:
        outcome = test.pawl('kafka', '--check', test.write('mapping.yaml', text))
        assert outcome.code == 2 and 'mapping.yaml:' in outcome.err, outcome
        assert expected in outcome.err and 'hunter2' not in outcome.err, (text, outcome.err)


def test_a_secret_stays_out_of_the_log(test):
    """The client ID stands for any place in which librdkafka might print the secret."""
    test.cluster(1)
    test.write('password', 'hunter2\r\n')
    mapping = test.write('mapping.yaml', f'''name: shop\n{RULE}kafka:
  bootstrap.servers: {test.unused_address()}
  security.protocol: sasl_plaintext
  sasl.mechanism: PLAIN
  sasl.username: shop
  sasl.password: {{ file: password }}
  client.id: a-hunter2-b
  debug: all''')
    bridge = test.spawn('bridge', test.words('kafka', mapping, '--listen', '127.0.0.1:0'))
    wait_until('a failed connection',
               lambda: 'Connection refused' in (log := bridge.log()) and 'listening on' in log)
    assert 'a-***-b' in bridge.log() and 'hunter2' not in bridge.log()
