"""Request bodies: definitions, CloudEvents, idempotency keys, and the usual mistakes with each."""
import json
import pathlib
import socket

import pytest

from cluster import SUPPORT
from contract import Api
from gateway import use_gateway

HEAD = "document: { dsl: '1.0.3', namespace: shop, name: %s, version: '1.0.0' }\n"
ECHO = HEAD % 'echo' + '''do:
  - hear: { listen: { to: { one: { with: { type: ping }, correlate: {} } }, read: envelope } }
'''
FORM = {'Content-Type': 'application/x-www-form-urlencoded'}


@pytest.fixture
def api(test):
    test.use_node()
    return Api(use_gateway(test))


def test_deploying(api):
    document = {'document': {'dsl': '1.0.3', 'namespace': 'shop', 'name': 'json',
                             'version': '1.0.0'}, 'do': [{'rest': {'wait': 'PT1S'}}]}
    api.deployDefinition(document, status=201)
    assert api.getDefinition(name='json')['definition'] == document
    assert api.deployDefinition({**document, 'do': [{'rest': {'wait': 'PT2S'}}]}, status=409)

    typos = api.deploy(HEAD % 'typos' + 'do:\n  - a: { wiat: PT1S }\n  - b: { wait: soon }\n',
                       status=400)
    assert [(each['severity'], each['line']) for each in typos['findings']] == [
        ('error', 3), ('error', 4)]
    assert typos['detail'].startswith(f"line 3, column {typos['findings'][0]['column']}: ")
    for text in ('', '{', 'do: [', '\0', ECHO + '\0junk', '- a', ECHO + '#' * 300000):
        assert 400 <= api.request('deployDefinition', body=text.encode(),
                                  headers={'Content-Type': 'application/yaml'}).status < 500

    assert 'data-binary' in api.deploy(ECHO.replace('\n', ''), status=400)['detail']
    assert '/v1/namespaces/shop/definitions' in api.deploy(ECHO, namespace='other',
                                                           status=400)['detail']
    assert 'application/yaml' in api.deployDefinition(body=ECHO.encode(), headers=FORM,
                                                      status=415)['detail']
    with socket.create_server(('127.0.0.1', 0)) as catalog:
        url = f'https://127.0.0.1:{catalog.getsockname()[1]}/function.yaml'
        remote = api.request('deployDefinition', headers={'Content-Type': 'application/yaml'},
                             body=(HEAD % 'remote' + f'do: [a: {{ call: "{url}" }}]').encode())
        assert remote.json['code'] == 'UNSUPPORTED' and 'the command line' in remote.json['detail']
        catalog.setblocking(False)
        with pytest.raises(BlockingIOError):
            catalog.accept()
    assert [each['name'] for each in api.listDefinitions(namespace='-')['definitions']] == ['json']


@pytest.mark.shared
def test_cloudevents(api):
    api.deploy(ECHO)

    def received(body, headers):
        run = api.startWorkflow({'definition': 'echo'})['run']
        api.signalRun(run=run, body=body, headers=headers)
        return api.getRunResult(run=run, headers={'Prefer': 'wait=60'}, status=200)['output'][0]

    event = {'specversion': '1.0', 'type': 'ping', 'id': '1', 'source': '/till', 'tenant': 'é %',
             'data': {'says': 2**63}}
    for media_type in ('application/cloudevents+json; charset=utf-8', 'application/json'):
        assert received(json.dumps(event).encode(), {'Content-Type': media_type}).items() >= \
            event.items()
    binary = {'ce-specversion': '1.0', 'CE-Type': 'ping', 'ce-id': '1', 'ce-source': '/till',
              'Ce-Tenant': '%C3%A9%20%25'}
    for media_type, body, data in (
            ('application/json', json.dumps(event['data']).encode(), {'data': event['data']}),
            ('text/plain; charset=utf-8', 'é'.encode(), {'data': 'é'}),
            ('text/plain; charset=latin1', b'\xe9', {'data_base64': '6Q=='}),
            ('image/png', b'\0\1', {'data_base64': 'AAE='})):
        expected = {'type': 'ping', 'tenant': 'é %', 'datacontenttype': media_type, **data}
        assert received(body, {**binary, 'Content-Type': media_type}).items() >= expected.items()
    assert 'data' not in received(None, {'ce-type': 'ping'})
    assert [api.publishEvent(headers=binary)['duplicate'] for _ in range(2)] == [False, True]

    as_json = {'Content-Type': 'application/json'}
    for body, headers, status, hint in (
            (b'{"type": "ping"}', FORM, 415, "-H 'Content-Type: application/json'"),
            (b'{}', {**binary, **FORM}, 415, "-H 'Content-Type: application/json'"),
            (b'[]', {'Content-Type': 'application/cloudevents-batch+json'}, 415, 'one event'),
            (b'[]', {**binary, 'Content-Type': 'application/cloudevents-batch+json'}, 415,
             'one event'),
            (b' []', {**binary, **FORM}, 415, 'one event'),
            (None, {'ce-type': b'\xe9'}, 400, 'UTF-8'),
            (b'text', {'ce-type': 'ping', 'Content-Type': 'application/json; charset=utf-8'}, 400,
             'line 1'),
            (None, {}, 400, 'no event'),
            (b'{"type": "ping"', as_json, 400, 'line 1'),
            (b'{"type": "ping"}\0', as_json, 400, 'line 1'),
            (b'{"data": 1}', as_json, 400, 'type'),
            (b'[]', as_json, 400, 'object'),
            (b'{"type": "ping", "payload": {}}', as_json, 400, 'payload'),
            (b'{', {**binary, **as_json}, 400, 'line 1'),
            (None, {'ce-type': '100%'}, 400, '%25'),
            (None, {'ce-type': 'ping', 'ce-data': '1'}, 400, 'ce-data'),
            (None, {'ce-type': 'ping', 'ce-specversion': '0.3'}, 422, '1.0')):
        assert hint in api.publishEvent(body=body, headers=headers, status=status)['detail']


def test_a_credential_lifetime_cannot_overflow(api):
    request = {'permissions': ['shop/read'], 'ttlMs': 2**63 - 1}
    assert 'ttlMs' in api.createCredential(request, status=400)['detail']
    century = api.createCredential({**request, 'ttlMs': 100 * 365 * 24 * 3600 * 1000})
    assert api.whoami(token=century['token'])['expiresAt'] > '2100'


@pytest.mark.shared
def test_timed_keys_give_ids_in_time_order(api):
    api.deploy(ECHO)

    def start(key, is_timed=True):
        return api.request('startWorkflow', {'definition': 'echo'},
                           headers={'Idempotency-Key': key}, timedKey=is_timed)

    key = 'pawl.timed.019b76daa800-a'
    first = start(key).json
    assert first['workflowId'].startswith('019b76da-a800-')
    assert start(key).json == first
    assert start(key + 'b').json['run'] != first['run']
    for rejected in (start('a'), start(key[:-2]), start(key.replace('8', '')), start(key, False)):
        assert (rejected.status, rejected.json['outcome']) == (400, 'none')
    assert api.countWorkflows()['count'] == 2


def test_idempotency_keys(api):
    api.deploy(pathlib.Path(SUPPORT, 'hold.yaml').read_text())
    api.deploy(ECHO)
    other = api.createCredential({'permissions': ['shop/start']})['token']

    def replay(operation, body, changed, **options):
        options['headers'] = {'Idempotency-Key': f'key of {operation}'}
        call = getattr(api, operation)
        first = call(body, **options)
        assert call(body, **options) == first
        rejected = api.request(operation, changed, **options)
        assert (rejected.status, rejected.json['outcome']) == (409, 'none')
        assert 'Idempotency-Key' in rejected.json['detail']
        return first

    start = {'definition': 'hold', 'input': {'amount': 1}}
    run = replay('startWorkflow', start, {**start, 'input': {'amount': 2}})['run']
    assert api.countWorkflows()['count'] == 1
    assert api.startWorkflow(start, headers={'Idempotency-Key': 'key of startWorkflow'},
                             token=other)['run'] != run
    replay('signalRun', {'type': 'ping'}, {'type': 'pong'}, run=run)
    assert len(api.getRun(run=run)['pendingEvents']) == 1
    replay('publishEvent', {'type': 'ping'}, {'type': 'pong'})
    batches = [api.startBatch({'operation': operation, 'query': '@workflowId = none'},
                              headers={'Idempotency-Key': 'batch'})['batchId']
               for operation in ('pause', 'pause', 'resume')]
    assert batches[0] == batches[1] != batches[2]
    for value in (1, 3, 1):
        api.setRunData({'variables': {'a': value}}, run=run, headers={'Idempotency-Key': 'set'})
    assert api.getRun(run=run)['variables'] == {'a': 3}
