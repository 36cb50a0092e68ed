"""pawl kafka logs in with SCRAM and OAUTHBEARER."""
import base64
import json
import os
import time

import pytest

from bridge import PLAIN, Bridge, deploy, kafka_start, started, wait_committed, wait_records
from brokers import RealKafka, library_version
from cluster import Test, die_with_parent, free_ports, wait_until
from stub import Stub

pytestmark = pytest.mark.kafka

START = """in:
  - { topic: orders, start: { definition: plain, workflowId: '${ . }', onReuse: allow } }
"""
OAUTH = 'oauth: { tokenFile: token, extensions: { logicalCluster: lkc-1 } }\n'
SCRAM = {'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'SCRAM-SHA-512',
         'sasl.username': 'shop', 'sasl.password': 's3cret'}
BEARER = {'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'OAUTHBEARER'}
SCRAM_FIXED = 0x02060100


def token(lifetime_s: int) -> str:
    """Kafka's default validator takes unsigned tokens."""
    claims = {'sub': 'shop', 'exp': int(time.time()) + lifetime_s}
    return ''.join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip('=') + '.'
                   for part in ({'alg': 'none'}, claims))


def test_a_login_that_cannot_work_is_logged(test: Test) -> None:
    test.cluster(1).form()
    kafka = kafka_start(test, False, {'orders': 1})
    bridge = Bridge(test, kafka, START, 'scram', **SCRAM).start()
    assert ('Kafka 4 rejects' in bridge.log()) == (
        library_version(test.options.build) < SCRAM_FIXED)
    bridge.kill()
    path = test.write('token', 'hunter2\n')
    bridge = Bridge(test, kafka, START + OAUTH, **BEARER).start()
    os.replace(test.write('next', 'Bearer hunter2\n'), path)
    wait_until('the file to be read again', lambda: 'must contain only the token' in bridge.log())
    assert 'hunter2' not in bridge.log()
    bridge.kill()


@pytest.mark.integration
@pytest.mark.timeout(1200)
def test_scram_and_oauthbearer_with_kafka_4(test: Test) -> None:
    test.cluster(1).form()
    deploy(test, 'plain', PLAIN)
    port, *ports = free_ports(3)
    listener, modules = 'listener.name.sasl_plaintext', 'org.apache.kafka.common.security'
    kafka = RealKafka(test.path('kafka'), ports, {
        'more.listeners': f',SASL_PLAINTEXT://127.0.0.1:{port}',
        'more.format': ['--add-scram', 'SCRAM-SHA-512=[name=shop,password=s3cret]'],
        'sasl.enabled.mechanisms': 'SCRAM-SHA-512,OAUTHBEARER',
        'listener.security.protocol.map':
            'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
        f'{listener}.scram-sha-512.sasl.jaas.config': f'{modules}.scram.ScramLoginModule required;',
        f'{listener}.oauthbearer.sasl.jaas.config':
            f'{modules}.oauthbearer.OAuthBearerLoginModule required '
            'unsecuredLoginStringClaim_sub="broker";'}, die_with_parent)
    test.defer(kafka.close)
    kafka.create('orders')
    kafka.create('results')
    server = {'bootstrap.servers': f'127.0.0.1:{port}'}

    bridge = Bridge(test, kafka, START, 'scram', **server, **SCRAM).start()
    if library_version(test.options.build) >= SCRAM_FIXED:
        bridge.wait_ready()
    else:
        wait_until('the predicted failure', lambda: 'invalid credentials' in bridge.log())
    bridge.kill()

    expired, valid = token(-60), token(3600)
    test.write('token', expired)
    rules = START + OAUTH + 'out: [ { topic: results, history: [ workflow-started ] } ]'
    bridge = Bridge(test, kafka, rules, **server, **BEARER, debug='security').start()
    wait_until('the rejection', lambda: 'invalid_token' in bridge.log())
    assert bridge.get('/readyz')[0] == 503
    test.write('token', valid + '\n')
    kafka.produce('orders', [{'value': '"a"'}])
    wait_committed(kafka, 'orders', [1], 300)
    wait_records(kafka, 'results', len)
    assert started(test) == ['a'] and bridge.stop() == 0
    assert expired not in bridge.log() and valid not in bridge.log()

    provider = Stub({'/token': lambda _: (200, {}, {'access_token': valid})})
    test.defer(provider.close)
    bridge = Bridge(test, kafka, START, 'oidc', **server, **BEARER, **{
        'sasl.oauthbearer.method': 'oidc', 'sasl.oauthbearer.client.id': 'shop',
        'sasl.oauthbearer.client.secret': 's3cret',
        'sasl.oauthbearer.token.endpoint.url': provider.at('/token')})
    if library_version(test.options.build) >= SCRAM_FIXED:  # Debian 13 also builds it with libcurl
        bridge.start().wait_ready()
    else:
        with pytest.raises(AssertionError, match="cannot fetch tokens; use 'oauth"):
            bridge.start()
