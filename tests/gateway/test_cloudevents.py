"""The HTTP binding of CloudEvents, with the official SDKs and by hand."""
import base64
import json
import os
import subprocess

import pytest
from cluster import DEADLINE_S, ROOT
from serving import check_problem, open_shop, read_response, send, start

SDKS = os.path.join(ROOT, 'build', 'tools', 'cloudevents')
SENDERS = os.path.join(os.path.dirname(__file__), 'cloudevents')
COLLECT = '''document: {dsl: 1.0.3, namespace: shop, name: collect, version: 1.0.0}
do:
  - hear:
      listen:
        to: {any: [{with: {type: ping}, correlate: {}}], until: {one: {with: {type: end},
            correlate: {}}}}
        read: envelope
'''
EVENTS = [{'type': 'ping', 'source': '/till', **event} for event in (
    {'data': {'order': 'é', 'items': [1, None]}, 'tenant': 'north'},
    {'data': 'plain text', 'subject': '50% off, "today" only'},
    {'data_base64': 'AP8B', 'subject': 'größe'},
    {'data': {'order': 2}, 'datacontenttype': 'application/vnd.order+json'},
    {'data': {}, 'id': 'order 17', 'dataschema': 'https://example.com/order'})]


def open_collector(test):
    gateway = open_shop(test)
    test.deploy(COLLECT)
    return gateway


def collected(gateway, signal):
    """Returns the events that a workflow receives while `signal(path)` runs."""
    run = f'{gateway.shop}/runs/{start(gateway, "collect").response().json["run"]}'
    signal(f'{run}/signals')
    gateway.post(f'{run}/signals', {'type': 'end'})
    return gateway.get(f'{run}/result', headers={'Prefer': 'wait=60'}).json['output']


@pytest.mark.shared
def test_the_official_sdks_work_with_their_defaults(test):
    assert os.path.exists(f'{SDKS}/installed'), 'run scripts/install --tests'
    gateway = open_collector(test)
    python = [f'{SDKS}/bin/python', f'{SENDERS}/send.py']
    for program, *words in ((python, 'core'), (python, 'v1'), (['node', f'{SENDERS}/send.cjs'],)):
        for mode in ('binary', 'structured'):
            def signal(path, program=program, words=(*words, mode)):
                sent = subprocess.run(
                    [*program, gateway.url + path, *words], input=json.dumps(EVENTS), text=True,
                    env={**os.environ, 'PAWL_TOKEN': gateway.token,
                         'NODE_PATH': f'{SDKS}/node_modules'},
                    capture_output=True, timeout=DEADLINE_S, check=False)
                assert sent.stdout.count('"duplicate":false') == len(EVENTS), sent

            for sent, received in zip(EVENTS, collected(gateway, signal), strict=True):
                assert received.items() >= sent.items(), (program, words, mode)


@pytest.mark.shared
def test_binary_mode(test):
    gateway = open_collector(test)
    form = {'Content-Type': 'application/x-www-form-urlencoded'}
    cases = [({'ce-subject': line}, None, {'subject': value}) for line, value in (
        ('"a b"', 'a b'), (r'"a\"b\\ %41"', r'a"b\ A'), ('%22a%22', '"a"'), ('%2541', '%41'),
        (' a \t', 'a'), ('"a" or "b"', '"a" or "b"'), (r'"a\"', r'"a\"'), ('1%25%', '1%25%'),
        ('é'.encode(), 'é'))]
    cases += [(form, b'From=1&Body=hi', {'data': 'From=1&Body=hi'}),
              ({}, b'[1, {"a": 2}]', {'data': [1, {'a': 2}]}),
              ({}, b'[INFO] text\n', {'data': '[INFO] text\n'}),
              ({}, b'12', {'data': 12}),
              ({}, b'\xe9', {'data_base64': '6Q=='}),
              ({'Content-Type': 'application/octet-stream'}, b'12', {'data_base64': 'MTI='}),
              (form, b'12', {'data': '12'}),
              ({}, b'\0\1', {'data_base64': 'AAE='})]
    cases += [({'Content-Type': media_type}, body, {'data': data}) for media_type, body, data in (
        ('application/xml', b'<a/>', '<a/>'), ('application/atom+xml', b'<a/>', '<a/>'),
        ('text/csv', b'1', '1'), ('application/ld+json', b'1', 1))]
    required = {'ce-specversion': '"1.0"', 'ce-type': 'ping'}

    def signal(path):
        for headers, body, _ in cases:
            sent = gateway.post(path, body=body, headers={**required, **headers})
            assert sent.status == 200, sent

    for (*case, expected), received in zip(cases, collected(gateway, signal), strict=True):
        assert received.items() >= expected.items(), case

    for headers, body, detail in (
            ({'ce-subject': '%C0%A0'}, None, 'UTF-8'),
            ({'Content-Type': 'application/json'}, b'text', 'line 1'),
            ({'Content-Type': 'application/json; charset=utf-8; v=1'}, b'text', 'line 1'),
            ({'Content-Type': 'application/json; charset=utf-8'}, b'"a', 'line 1'),
            ({'Content-Type': 'application/json; charset=utf-8'}, b'[1', 'line 1'),
            ({'Content-Type': 'application/json; charset=utf-8'}, b'{"a"', 'line 1')):
        check_problem(gateway.post(f'{gateway.shop}/events', body=body,
                                   headers={**required, **headers}),
                      400, 'INVALID', detail)
    check_problem(read_response(send(
        gateway, f'POST {gateway.shop}/events HTTP/1.1', 'Host: localhost',
        'ce-type: a', 'CE-Type: b',
        f'Authorization: Bearer {gateway.token}')), 400, 'INVALID', 'CE-Type is repeated')


@pytest.mark.shared
def test_untyped_json_beyond_a_limit_is_stored_in_base64(test):
    gateway = open_collector(test)
    nested = [b'[' * depth + b']' * depth for depth in (50, 64, 65, 5000)]
    # As values, these exceed 256 KiB: with the attributes, and alone.
    floats = [b'[' + b','.join([b'0.1'] * count) + b']' for count in (29_120, 40_000)]
    bodies = [*nested, floats[1]]

    def signal(path):
        for number, body in enumerate(bodies):
            headers = {'ce-type': 'ping', 'Idempotency-Key': f'k{number}'}
            first, again = (gateway.post(path, body=body, headers=headers) for _ in range(2))
            assert (first.status, again.status, again.json) == (200, 200, first.json), number

    fitting, *others = collected(gateway, signal)
    assert fitting['data'] == json.loads(bodies[0])
    assert [base64.b64decode(event['data_base64']) for event in others] == bodies[1:]
    for body, headers in ((nested[2], {'Content-Type': 'application/json'}),
                          (floats[0], {}), (b'[' + b'0.1,' * 70_000 + b'0]', {})):
        check_problem(gateway.post(f'{gateway.shop}/events', body=body,
                                   headers={'ce-type': 'ping', **headers}), 413, 'LIMIT')
