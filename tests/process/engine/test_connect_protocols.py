"""The connector against the specifications of HTTP, OAuth 2 and OpenAPI, and as a program runner.

How requests are built is tested without processes, in tests/programs/connect/.
"""
import base64
import email
import os
import threading
import urllib.parse

import pytest

from cluster import wait_until
from connector import Shop, echo, http, only
from stub import basic

ONCE = {'metadata': {'pawl': {'atMostOnce': True}}}


def retried(task):
    task = {'metadata': {'pawl': {'atMostOnce': False}}, **task}
    policy = {'delay': 'PT0.01S', 'limit': {'attempt': {'count': 2}}}
    return [{'retried': {'try': only(task), 'catch': {'retry': policy}}}]


def redirect(status, location):
    return lambda asked: (status, {'Location': location}, '')


def hang_up(asked, handler):
    pass


@pytest.mark.shared
def case_an_at_most_once_request_is_never_sent_again(test):
    def half(asked, handler):
        handler.send_response(200)
        handler.send_header('Content-Length', '10')
        handler.end_headers()

    def challenge(asked):
        if 'authorization' in asked.headers:
            raise ConnectionError('closes the connection that the challenge has kept open')
        return 401, {'WWW-Authenticate': 'Digest realm="r", nonce="n", qop="auth"'}, ''

    shop = Shop(test, {
        '/echo': echo, '/lost': hang_up, '/half': half, '/digest': challenge,
        '/garbled': lambda asked: (200, {'Content-Type': 'application/json'}, '{'),
        '/limited': lambda asked: (429, {}, ''),
        '/accepted': redirect(303, '/busy'), '/busy': lambda asked: (503, {}, '')})

    def error_of(path, **endpoint):
        task = http('post', {'uri': shop.stub.at(path), **endpoint}, body={'amount': 1})
        kind = shop.error(retried({**task, **ONCE}))['type'].rpartition('/')[2]
        return kind, len(shop.stub.of(path))

    shop.result(only(http('get', shop.stub.at('/echo'))))  # leaves an idle connection
    assert error_of('/limited') == ('communication', 3), 'a rejection may be retried'
    assert error_of('/busy') == ('outcome-unknown', 1)
    assert error_of('/lost') == ('outcome-unknown', 1)
    assert error_of('/half') == ('outcome-unknown', 1)
    assert error_of('/garbled') == ('communication', 1)
    assert error_of('/accepted') == ('communication', 1)
    digest = {'digest': {'username': 'ada', 'password': 'secret'}}
    assert error_of('/digest', authentication=digest) == ('outcome-unknown', 2)
    unsent = shop.error(only({**http('post', 'http://127.0.0.1:1/'), **ONCE}))
    assert unsent['type'].endswith('communication')


@pytest.mark.shared
def case_a_redirect_changes_the_method_only_with_303(test):
    shop = Shop(test, {'/echo': echo,
                       **{f'/{status}': redirect(status, '/echo') for status in range(301, 309)}})

    def post(status):
        return only(http('post', shop.stub.at(f'/{status}'), body={'a': 1}))

    assert [shop.error(post(status))['status'] for status in (301, 302)] == [301, 302]
    assert not shop.stub.of('/echo')
    other = shop.result(post(303))
    assert (other['method'], other['headers'].get('content-type')) == ('GET', None)
    same = shop.result(post(308))
    assert (same['method'], same['body']) == ('POST', '{"a":1}')


@pytest.mark.shared
def case_an_at_most_once_put_follows_301_but_not_302(test):
    shop = Shop(test, {'/echo': echo, '/301': redirect(301, '/echo'),
                       '/302': redirect(302, '/echo'), '/gone': redirect(301, '/missing')})

    def once(method, path):
        return only({**http(method, shop.stub.at(path), body={'a': 1}), **ONCE})

    assert shop.error(once('put', '/302'))['effect'] == 'unknown'
    assert shop.error(once('post', '/301'))['effect'] == 'unknown'
    assert 'effect' not in shop.error(once('put', '/gone'))

    shop.result(once('put', '/301'))
    assert [(asked.method, asked.body) for asked in shop.stub.of('/echo')] == [('PUT', '{"a":1}')]


@pytest.mark.shared
def case_data_cannot_leave_its_path_segment(test):
    shop = Shop(test, {'/orders/7': echo})
    for template in ('/orders/{id}', '/orders/${ .id }/items'):
        delete = http('delete', shop.stub.at(template))
        assert 'a segment of dots' in shop.doubt(only(delete), {'id': '..'})

        # The connector rejects it too, where the definition has turned that check off.
        delete['metadata'] = {'lint': {'accept': {'unescaped-text': 'IDs are numbers.'}}}
        assert shop.error(only(delete), {'id': '..'})['type'].endswith('configuration')
    assert not shop.stub.asked
    literal = http('get', shop.stub.at('/../a/./b/../../orders/{id}?c=/../'))
    assert shop.result(only(literal), {'id': 7})['target'] == '/orders/7?c=/../'


class Authority:
    """An authorization server whose refresh tokens are valid once, and a service behind it."""

    def __init__(self):
        self.issued, self.valid, self.rejections = 0, None, None

    def token(self, asked):
        if asked.headers['authorization'] != basic('my%3Aapp', 'a%2Bb%20c'):
            return 401, {}, {'error': 'invalid_client'}
        if dict(urllib.parse.parse_qsl(asked.body))['refresh_token'] != f'refresh-{self.issued}':
            return 400, {}, {'error': 'invalid_grant'}
        self.issued += 1
        self.valid = f'access-{self.issued}'
        return 200, {}, {'access_token': self.valid, 'token_type': 'bearer', 'expires_in': '3600',
                         'refresh_token': f'refresh-{self.issued}'}

    def service(self, asked):
        if asked.headers['authorization'] == f'Bearer {self.valid}':
            return 200, {}, 'ok'
        self.rejections.wait()
        return 401, {}, ''


@pytest.mark.shared
def case_concurrent_calls_renew_a_rotating_token_once(test):
    authority, calls = Authority(), 6
    shop = Shop(test, {'/oauth2/token': lambda asked: authority.token(asked),
                       '/service': lambda asked: authority.service(asked)})

    def call(scope):
        return http('get', {'uri': shop.stub.at('/service'), 'authentication': {'oauth2': {
            'authority': shop.stub.at(''), 'grant': 'refresh_token', 'scopes': [scope],
            'client': {'id': 'my:app', 'secret': 'a+b c', 'authentication': 'client_secret_basic'},
            'subject': {'token': 'refresh-0', 'type': 'refresh_token'}}}})

    shop.result(only(call('read')))
    authority.valid, authority.rejections = None, threading.Barrier(calls)
    branches = [{f'call{i}': call('read')} for i in range(calls)]
    assert shop.result(only({'fork': {'branches': branches}})) == ['ok'] * calls
    assert len(shop.stub.of('/oauth2/token')) == 2
    assert shop.result(only(call('write'))) == 'ok', 'another scope uses the newest refresh token'


@pytest.mark.shared
def case_a_token_of_another_type_or_issuer_is_not_used(test):
    claims = base64.urlsafe_b64encode(b'{"iss": "https://a.invalid"}').decode().rstrip('=')
    shop = Shop(test, {
        '/echo': echo, '/jwt': lambda asked: (200, {}, {'access_token': f'e30.{claims}.c2ln'}),
        '/dpop': lambda asked: (200, {}, {'access_token': 'token', 'token_type': 'DPoP'})})

    def call(path, issuer):
        return only(http('get', {'uri': shop.stub.at('/echo'), 'authentication': {'oauth2': {
            'authority': 'https://unused.invalid', 'endpoints': {'token': shop.stub.at(path)},
            'issuers': [issuer]}}}))

    assert 'DPoP' in shop.error(call('/dpop', 'https://a.invalid'))['detail']
    assert "'issuers'" in shop.error(call('/jwt', 'https://b.invalid'))['detail']
    assert not shop.stub.of('/echo')
    shop.result(call('/jwt', 'https://a.invalid'))


@pytest.mark.shared
def case_encoded_secrets_are_masked(test):
    shop = Shop(test, {'/echo': lambda asked: (400, {}, [asked.whole, asked.headers]),
                       '/empty': lambda asked: (200, {}, '')},
                environment={'PAWL_SECRET_KEY': 'zulu/"ö'})
    secret, use = '${ $secrets.key }', {'secrets': ['key']}

    def call(path):
        policy = {'basic': {'username': 'ada', 'password': secret}}
        return only(http('get', {'uri': shop.stub.at(path), 'authentication': policy},
                         query={'key': secret}, output='response'))

    detail = shop.error(call('/echo'), use=use)['detail']
    assert 'key=***' in detail and 'Basic ***' in detail and 'zulu' not in detail
    assert shop.result(call('/empty'), use=use)['request']['uri'].endswith('?key=***')


@pytest.mark.shared
def case_openapi_uploads_a_file_described_in_two_documents(test):
    body = {'content': {'multipart/form-data': {'schema': {'properties': {
        'file': {'type': 'string', 'format': 'binary'}}}}}}
    document = {'openapi': '3.0.3', 'servers': [{'url': 'v1'}], 'paths': {'/files': {'post': {
        'operationId': 'upload', 'requestBody': {'$ref': 'parts.json#/body'}}}}}
    shop = Shop(test, {'/old.json': redirect(301, '/api/main.json'), '/api/v1/files': echo,
                       '/api/main.json': lambda asked: (200, {}, document),
                       '/api/parts.json': lambda asked: (200, {}, {'body': body})},
                types=('openapi',))
    sent = shop.result(only({'call': 'openapi', 'with': {
        'document': {'endpoint': shop.stub.at('/old.json')}, 'operationId': 'upload',
        'parameters': {'file': 'a,b', 'note': ''}}}))
    message = email.message_from_string(
        f'Content-Type: {sent["headers"]["content-type"]}\n\n{sent["body"]}')
    assert [(part.get_param('name', header='content-disposition'), part.get_filename(),
             part.get_payload()) for part in message.get_payload()] == [
                 ('file', 'file', 'a,b'), ('note', None, '')]


@pytest.mark.shared
def case_shell_commands_receive_their_arguments(test):
    shop = Shop(test, {}, types=('shell',))
    for command, expected in (("printf '<%s>'\n", '<a b><;c>'), ('echo "$2"', ';c\n')):
        task = {'run': {'shell': {'command': command, 'arguments': ['a b', ';c']}}}
        assert shop.result(only(task)) == expected


@pytest.mark.shared
def case_each_attempt_of_a_program_has_its_own_directory(test):
    shop = Shop(test, {}, types=('shell',))
    write = {'run': {'shell': {'command': 'ls -A; touch letter; pwd'}}}
    for _ in range(2):
        [directory] = shop.result(only(write)).splitlines()
        assert not os.path.exists(directory)


@pytest.mark.parametrize('language, code', [
    ('python', 'import sys\nif __name__ == "__main__": print(sys.argv[1], input())\n#'),
    ('js', 'if (require.main === module)'
           '  console.log(process.argv[2], require("fs").readFileSync(0, "utf8"))\n//'),
    ('js', 'import fs from "fs"; console.log(await process.argv[2], fs.readFileSync(0, "utf8"))//'),
], ids=['python', 'commonjs', 'module'])
@pytest.mark.shared
def case_a_large_script_runs_as_the_main_module(test, language, code):
    shop = Shop(test, {'/script': lambda asked: (200, {}, code + 'x' * 200_000)}, types=('script',))
    script = {'language': language, 'source': {'endpoint': shop.stub.at('/script')},
              'arguments': ['-a'], 'stdin': 'b'}
    assert shop.result(only({'run': {'script': script}})) == '-a b\n'


@pytest.mark.shared
def case_a_script_that_is_not_awaited_runs(test):
    shop = Shop(test, {}, types=('script',))
    script = {'language': 'python', 'code': 'import os; os.mkdir(input())',
              'stdin': test.path('made')}
    shop.result(only({'run': {'script': script, 'await': False}}))
    wait_until('the script to run', lambda: os.path.isdir(test.path('made')))


@pytest.mark.shared
def case_container_variables_do_not_configure_docker(test):
    os.mkdir(test.path('bin'))
    test.write('bin/docker', '''#!/bin/sh
case "$*" in *absent*) exit 125 ;; esac
case "$*" in *"--env-file /dev/fd/3"*) echo "$DOCKER_HOST" && cat /dev/fd/3 ;; esac
''')
    os.chmod(test.path('bin/docker'), 0o700)
    shop = Shop(test, {}, types=('container',), environment={
        'PATH': test.path('bin') + os.pathsep + test.environment['PATH'], 'DOCKER_HOST': 'own'})
    container = {'image': 'tool', 'environment': {'DOCKER_HOST': 'other', 'PATH': '/app'}}
    assert shop.result(only({'run': {'container': container}})) == (
        'own\nDOCKER_HOST=other\nPATH=/app\n')
    failed = shop.error(only({'run': {'container': {'image': 'absent'}, 'return': 'code'}}))
    assert 'exit code 125' in failed['detail']
