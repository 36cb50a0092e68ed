"""The logins of named services. The integration cases use the vendors' libraries."""
import base64
import ctypes
import hashlib
import itertools
import json
import struct
import threading
import urllib.parse
from typing import Any

import pytest
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding

from aws import authorization
from cluster import wait_until
from connector import echo
from named_services import SECRET, call, connect, history, serve, service_account
from stub import basic

ENV = {'env': 'SECRET'}
AWS = {'region': 'eu-west-1', 'accessKeyId': 'AKIDEXAMPLE', 'secretAccessKey': ENV}


def form_of(asked):
    return dict(urllib.parse.parse_qsl(asked.body))


def decode(part):
    return base64.urlsafe_b64decode(part + '==')


def backup_content(test: Any) -> bytes:
    """Takes a backup, and returns its blocks without their compression."""
    test.pawl_ok('backup', 'create', test.path('backup'))
    zstd, header, content = ctypes.CDLL('libzstd.so.1'), struct.Struct('<8xII8x'), b''

    with open(test.path('backup'), 'rb') as backup:
        while head := backup.read(header.size):
            packed_size, size = header.unpack(head)
            block = ctypes.create_string_buffer(size)
            assert zstd.ZSTD_decompress(block, ctypes.c_size_t(size), backup.read(packed_size),
                                        ctypes.c_size_t(packed_size)) == size
            content += block.raw
    return content


class Issuer:
    """Accepts only the token that it has issued last."""

    def __init__(self):
        self.numbers, self.token = itertools.count(), None
        self.answers = {'/token': lambda _: self.login(),
                        '/orders': lambda asked: self.check(asked, (401, {}, asked.headers))}

    def login(self):
        self.token = f'issued-token-{next(self.numbers)}'
        return 200, {'Set-Cookie': f'theme=dark; Path=/, sid={self.token}; HttpOnly'}, {
            'access_token': self.token, 'data': {'session': self.token},
            'refresh_token': f'rotated-{self.token}'}

    def check(self, asked, rejection):
        is_valid = self.token and self.token in json.dumps(asked.headers)
        return echo(asked) if is_valid else rejection


@pytest.mark.shared
def case_each_login_is_cached_and_renewed(test):
    issuer = Issuer()
    stub = serve(test, issuer.answers)
    account, public_key = service_account(stub.at('/token'))
    test.write('google.json', json.dumps(account))
    oauth = {'tokenUrl': stub.at('/token'), 'clientId': 'shop', 'clientSecret': ENV}
    session = {'post': '/token', 'body': {'user': {'name': 'shop', 'password': ENV}}}
    logins = {
        'client': {'oauth': {**oauth, 'scope': 'a b', 'clientAuthentication': 'basic'}},
        'refresh': {'oauth': {**oauth, 'refreshToken': ENV}},
        'bearer': {'login': {**session, 'token': '.data.session'}},
        'header': {'login': {**session, 'token': '.data.session', 'header': 'X-Session'}},
        'cookie': {'login': {'post': {'file': test.write('post', stub.at('/token'))},
                             'form': {'password': ENV}, 'cookie': 'sid'}},
        'google': {'serviceAccount': {'file': 'google.json'}, 'scopes': ['a', 'b'],
                   'subject': 'ada@example.com'}}
    shop = connect(test, {name: {'url': stub.at(''), **login} for name, login in logins.items()})

    asked, headers = {}, {}
    for name in logins:
        stub.asked.clear()
        for is_expired in (False, False, True):
            issuer.token = None if is_expired else issuer.token
            # An argument for the step's body must not apply to that of its login.
            order = call(name, 'post', '/orders', body=[{'$base64': 'YQ=='}], embedFiles=True)
            headers[name] = shop.result(order)['headers']
            assert stub.asked[-1].body == '["YQ=="]'
            assert 'issued-token' not in history(shop)
        assert [one.path for one in stub.asked] == [
            '/token', '/orders', '/orders', '/orders', '/token', '/orders'], name
        asked[name] = stub.of('/token')
    assert 'issued-token' not in shop.connector.log()

    backup = backup_content(test)
    assert b'Bearer ***' in backup, 'a search finds the results of steps'
    assert b'issued-token' not in backup
    assert SECRET.encode() not in backup

    assert form_of(asked['client'][0]) == {'grant_type': 'client_credentials', 'scope': 'a b'}
    assert asked['client'][0].headers['authorization'] == basic('shop', SECRET)
    assert [form_of(one)['refresh_token'] for one in asked['refresh']] == [
        SECRET, 'rotated-issued-token-2']
    assert json.loads(asked['bearer'][0].body) == {'user': {'name': 'shop', 'password': SECRET}}
    assert form_of(asked['cookie'][0]) == {'password': SECRET}
    assert (headers['bearer']['authorization'], headers['header']['x-session'],
            headers['cookie']['cookie']) == ('Bearer ***', '***', 'sid=***')

    content, _, signature = form_of(asked['google'][0])['assertion'].rpartition('.')
    public_key.verify(decode(signature), content.encode(), padding.PKCS1v15(), hashes.SHA256())
    claims = json.loads(decode(content.partition('.')[2]))
    assert claims.pop('exp') - claims.pop('iat') == 3600
    assert claims == {'iss': 'shop@example.com', 'scope': 'a b', 'aud': stub.at('/token'),
                      'sub': 'ada@example.com'}


@pytest.mark.parametrize(('kind', 'status'), [('login', 401), ('oauth', 400), ('oauth', 200)])
@pytest.mark.shared
def case_steps_wait_while_the_login_is_rejected(test, kind, status):
    issuer, are_started = Issuer(), threading.Event()

    def login(asked):
        are_started.wait()
        return issuer.login() if SECRET in asked.body else (status, {}, {'error': asked.body})

    stub = serve(test, {**issuer.answers, '/login': login})
    test.write('password', 'outdated-password')
    test.defer(are_started.set)
    secret = {'file': 'password'}
    logins = {'login': {'post': '/login', 'body': {'password': secret}, 'token': '.access_token'},
              'oauth': {'tokenUrl': stub.at('/login'), 'clientId': 'shop', 'clientSecret': secret}}
    shop = connect(test, {'crm': {'url': stub.at(''), kind: logins[kind]}})
    name = shop.deploy(call('crm', 'post', '/orders'))
    for workflow in 'abc':
        test.pawl_ok('wf', 'start', name, '--id', workflow)
    are_started.set()
    wait_until('the rejection', lambda: 'api.crm takes no steps' in shop.connector.log())
    assert 'outdated' not in shop.connector.log()

    test.write('password', SECRET)
    for workflow in 'abc':
        test.pawl_ok('wf', 'result', workflow)
    assert len(stub.of('/orders')) == 3
    assert sum('outdated' in asked.body for asked in stub.asked) == 1


@pytest.mark.shared
def case_a_login_page_is_not_a_result(test):
    issuer, to_login = Issuer(), (302, {'Location': '/signin'}, '')
    stub = serve(test, {**issuer.answers, '/page': lambda asked: issuer.check(asked, to_login),
                        '/never': lambda _: to_login, '/signin': lambda _: (200, {}, 'Who?')})
    shop = connect(test, {'crm': {'url': stub.at(''),
                                  'login': {'post': '/token', 'form': {}, 'cookie': 'sid'}}})

    for _ in range(2):
        assert shop.result(call('crm', 'get', '/page'))['target'] == '/page'
        issuer.token = None
    assert shop.error(call('crm', 'post', '/page'))['status'] == 302
    assert shop.result(call('crm', 'post', '/page'))['method'] == 'POST'
    assert shop.error(call('crm', 'get', '/never'))['type'].endswith('authentication')


@pytest.mark.shared
def case_an_aws_request_is_signed(test):
    stub = serve(test, {'/a%20b': echo})
    shop = connect(test, {'aws': {'url': stub.at(''), 'aws': {**AWS, 'service': 'lambda'}}})
    shop.result(call('aws', 'put', '/a%20b', query={'z': '1', 'a': 'b/c'}, body={}))

    headers = stub.asked[0].headers
    assert headers['x-amz-content-sha256'] == hashlib.sha256(b'{}').hexdigest()
    assert headers['authorization'] == authorization(
        ['PUT', '/a%2520b', 'a=b%2Fc&z=1'], headers, b'{}', 'eu-west-1/lambda',
        ('AKIDEXAMPLE', SECRET))


@pytest.mark.integration
def case_botocore_computes_the_same_signatures(test):
    from botocore import auth, awsrequest, credentials

    stub = serve(test, {})
    shop = connect(test, {name: {'url': stub.at(''),
                                 'aws': {**AWS, 'service': name, 'sessionToken': ENV}}
                          for name in ('s3', 'lambda')})
    requests = [('get', '/', {}),
                ('get', '/b//k/', {'query': {'z': 'a b', 'a-b': '', 'a': [2, 1]}}),
                ('get', '/b?acl', {}), ('delete', '/b/K%C3%B6ln(1)+a:b', {'query': {'é': '~*+'}}),
                ('put', '/b/k', {'body': 'text', 'headers': {'X-Amz-Meta-Note': 'a   b'}}),
                ('post', '/', {'body': {'a': 1}, 'headers': {'X-Amz-Target': 'Queue.Send'}})]

    for name, (method, path, more) in itertools.product(('s3', 'lambda'), requests):
        assert shop.error(call(name, method, path, **more))['status'] == 404
        asked = stub.asked[-1]
        signed = {key: value for key, value in asked.headers.items()
                  if key.startswith('x-amz-') or key in ('host', 'content-type')}
        request = awsrequest.AWSRequest(asked.method, stub.at(asked.whole), signed, asked.raw)
        request.context['timestamp'] = asked.headers['x-amz-date']
        signer = (auth.S3SigV4Auth if name == 's3' else auth.SigV4Auth)(
            credentials.Credentials('AKIDEXAMPLE', SECRET, SECRET), name, 'eu-west-1')

        text = signer.string_to_sign(request, signer.canonical_request(request))
        assert asked.headers['authorization'].endswith(signer.signature(text, request)), asked.whole
        assert asked.headers['x-amz-content-sha256'] == hashlib.sha256(asked.raw).hexdigest()
        assert asked.headers['x-amz-security-token'] == SECRET


@pytest.mark.integration
def case_google_auth_verifies_the_assertion(test):
    from cryptography.hazmat.primitives import serialization
    from google.auth import jwt

    issuer = Issuer()
    stub = serve(test, issuer.answers)
    account, public_key = service_account(stub.at('/token'))
    test.write('google.json', json.dumps(account))
    shop = connect(test, {'sheets': {'url': stub.at(''), 'scopes': ['a'],
                                     'serviceAccount': {'file': 'google.json'}}})
    shop.result(call('sheets', 'get', '/orders'))

    pem = public_key.public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.PKCS1)
    claims = jwt.decode(form_of(stub.asked[0])['assertion'], certs={'k1': pem},
                        audience=stub.at('/token'))
    assert claims['iss'] == account['client_email']
