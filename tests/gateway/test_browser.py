"""What browsers need: sessions and the console's files."""
import gzip
import os
import re
import signal

from cluster import wait_until
from gateway import Gateway, token_of
from serving import SHOP, check_problem, open_shop

POLICY = ("default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; "
          "font-src 'self'; connect-src 'self'; worker-src 'self'; frame-src blob:; "
          "base-uri 'none'; form-action 'self'; frame-ancestors 'none'")


def log_in(gateway, token, **headers):
    response = gateway.post('/v1/login', {'token': token}, token=None, headers=headers)
    assert response.status == 204, response
    return response.headers['Set-Cookie']


def test_sessions(test):
    key = test.write('cookie-key', 'k' * 32)
    gateway = open_shop(test, '--cookie-key', key, '--hosts', 'pawl.example.com')
    token = token_of(test, 'ada', 'read,start', 'shop')
    check_problem(gateway.post('/v1/login', {'token': f'{0:042}A'}), 401, 'UNAUTHENTICATED')
    with open(test.path('ada.pawl')) as file:
        for pasted in (file.read(), f' "{token}"\r\n', f'export PAWL_TOKEN={token}'):
            header = log_in(gateway, pasted)
    assert header.endswith('; Path=/v1; Max-Age=43200; HttpOnly; SameSite=Strict')
    assert token not in header
    assert log_in(gateway, token, Origin='https://pawl.example.com',
                  Host='pawl.example.com').endswith('; Secure')
    cookie = header.split(';')[0]

    def whoami(through, value=cookie, **headers):
        return through.get('/v1/whoami', token=None, headers={'Cookie': f'a=b; {value}', **headers})

    def start(headers):
        return gateway.post(f'{SHOP}/workflows', {'definition': 'echo'}, token=None,
                            headers={'Cookie': cookie, **headers})

    assert whoami(gateway).json['name'] == 'ada'
    check_problem(whoami(gateway, cookie[:-8] + 'A' * 8), 401, 'UNAUTHENTICATED')
    for headers in ({'Origin': gateway.url}, {'Sec-Fetch-Site': 'same-origin'}):
        assert start(headers).status == 201
    for headers in ({}, {'Origin': 'null'}, {'Origin': 'http://127.0.0.1:1'},
                    {'Origin': gateway.url, 'Sec-Fetch-Site': 'same-site'}):
        check_problem(start(headers), 403, 'FORBIDDEN', 'Origin')
    foreign = {'Origin': 'https://other.example.com'}
    check_problem(gateway.post('/v1/login', {'token': token}, headers=foreign), 403, 'FORBIDDEN')
    assert 'Max-Age=0' in gateway.delete('/v1/login').headers['Set-Cookie']

    # The key is shared, whatever line ending the file has.
    same = Gateway(test, '--cookie-key', test.write('copy', '\ufeff' + 'k' * 32 + '\r\n')).start()
    assert whoami(same).status == 200
    rebound = {'Host': f'other.example.com:{same.port}'}
    check_problem(whoami(same, **rebound), 403, 'FORBIDDEN', "setting 'hosts'")
    for path, status in (('/', 403), ('/metrics', 403), ('/livez', 200), ('/v1/whoami', 200)):
        assert same.get(path, headers=rebound).status == status
    assert whoami(Gateway(test).start()).status == 401
    brief = Gateway(test, '--cookie-key', key, '--session-ttl', '1s').start()
    wait_until('the session to expire', lambda: whoami(brief).status == 401)
    test.pawl_ok('auth', 'delete', 'ada')
    assert whoami(gateway).status == 401


def test_a_copy_of_the_cookie_ends_with_the_session(test):
    key = test.write('cookie-key', 'k' * 32)
    gateway = open_shop(test, '--cookie-key', key)
    other = Gateway(test, '--cookie-key', key).start()
    token = token_of(test, 'ada', 'read', 'shop')

    def session():
        return {'Cookie': log_in(gateway, token).split(';')[0], 'Origin': gateway.url}

    def statuses(headers):
        return {through.get(path, token=None, headers=headers).status
                for through in (gateway, other) for path in ('/v1/whoami', '/v1/cluster')}

    def log_out(headers):
        return gateway.delete('/v1/login', token=None, headers=headers)

    oldest, laptop, phone = session(), session(), session()
    assert statuses(laptop) == {200}
    cursor = gateway.get(f'{SHOP}/events?after=now').json['next']
    waiting = other.send('GET', f'{SHOP}/events?after={cursor}', token=None,
                         headers={**laptop, 'Prefer': 'wait=50'})
    other.wait_parked(1)
    assert [log_out(laptop).status for _ in range(2)] == [204, 204]
    assert waiting.response().status == 401
    assert (statuses(laptop), statuses(phone), statuses(oldest)) == ({401}, {200}, {200})
    assert gateway.get('/v1/whoami', token=token).status == 200

    # The cluster lists 64 sessions of a credential, and then ends the ones before them too.
    for _ in range(64):
        assert log_out(session()).status == 204
    test.nodes[0].kill()
    test.nodes[0].start()
    assert (statuses(laptop), statuses(oldest), statuses(session())) == ({401}, {401}, {200})

    last = session()
    test.pawl_ok('auth', 'delete', 'ada')
    assert log_out(last).status == 204


def test_a_logout_that_the_cluster_cannot_record_says_so(test):
    gateway = open_shop(test, '--timeout', '1s')
    headers = {'Cookie': log_in(gateway, gateway.token).split(';')[0], 'Origin': gateway.url}
    test.nodes[0].kill()
    answer = gateway.delete('/v1/login', token=None, headers=headers)
    assert answer.status >= 500 and 'Max-Age=0' in answer.headers['Set-Cookie']


def test_the_cookie(test):
    key = test.write('cookie-key', 'k' * 32)
    gateway = open_shop(test, '--cookie-key', key, '--session-ttl', '90m')
    for pasted in (f'Bearer {gateway.token}', f"PAWL_TOKEN='{gateway.token}'",
                   f'pawl://a:1?secret={gateway.token}&namespace=shop'):
        cookie, *attributes = log_in(gateway, pasted, Origin=gateway.url).split('; ')
        assert attributes == ['Path=/v1', 'Max-Age=5400', 'HttpOnly', 'SameSite=Strict']
    name, value = cookie.split('=')
    assert name == f'pawl_session_{test.nodes[0].status()["clusterKey"][:8]}'
    assert gateway.delete('/v1/login', token=None).headers['Set-Cookie'] == (
        f'{name}=; Path=/v1; Max-Age=0; HttpOnly; SameSite=Strict')

    def status(through, text=cookie):
        return through.get('/v1/whoami', token=None, headers={'Cookie': text}).status

    assert status(gateway) == 200
    for text in (f'{name}x={value}', f'{name[:-1]}={value}', f'{name}={gateway.token}',
                 cookie[:-1], cookie + 'A'):
        assert status(gateway, text) == 401, text
    assert gateway.get('/v1/whoami', token=value).status == 401
    as_link = gateway.get(f'/v1/login?ticket={value}', token=None)
    assert (as_link.headers['Location'], as_link.headers['Set-Cookie']) == ('/?login=expired', None)

    # The gateway has accepted this token before, and must still ask the cluster.
    revoked = token_of(test, 'revoked', 'read', 'shop')
    log_in(gateway, revoked)
    test.pawl_ok('auth', 'delete', 'revoked')
    rejected = gateway.post('/v1/login', {'token': revoked}, token=None)
    assert (rejected.status, rejected.headers['Set-Cookie']) == (401, None)

    keyless = Gateway(test).start()
    transient = log_in(keyless, keyless.token).split(';')[0]
    for signalled in (keyless, gateway):
        signalled.process.send_signal(signal.SIGHUP)
        wait_until('the reload', lambda signalled=signalled: 'reloaded' in signalled.log())
    assert (status(keyless, transient), status(gateway)) == (200, 200)
    for restarted in (keyless, gateway):
        assert restarted.stop() == 0
        restarted.start()
    assert (status(keyless, transient), status(gateway)) == (401, 200)

    os.replace(test.write('next', 'n' * 31), key)
    wait_until('the failure', lambda: re.search('level=error .*shorter than 32', gateway.log()))
    assert status(gateway) == 200
    os.replace(test.write('next', 'k' * 32 + 'n'), key)
    wait_until('the new key to end the session', lambda: status(gateway) == 401)
    assert status(gateway, log_in(gateway, gateway.token).split(';')[0]) == 200


def test_console_files(test):
    os.makedirs(test.path('dist', 'assets'))
    test.write('dist/index.html', '<meta nonce="__CSP_NONCE__"><link nonce="__CSP_NONCE__">')
    test.write('dist/assets/app-1.js', 'plain')
    with gzip.open(test.path('dist/assets/app-1.js.gz'), 'wt') as file:
        file.write('plain')
    test.write('outside.txt', 'private')
    test.write('dist/.env', 'private')
    gateway = open_shop(test, '--console', test.path('dist'))

    nonces = set()
    for path, accept in (('/', '*/*'), ('/index.html', '*/*'),
                         ('/shop/workflows/a%2Fb.c?q=1', 'text/html,*/*;q=0.8')):
        page = gateway.get(path, token=None, headers={'Accept': accept})
        policy = page.headers['Content-Security-Policy']
        [nonce] = re.findall(r"style-src 'self' 'nonce-(\w{32})'", policy)
        assert page.text.count(nonce) == 2 and page.headers['Cache-Control'] == 'no-store'
        assert policy.replace(f" 'nonce-{nonce}'", '') == POLICY
        assert [page.headers[name] for name in (
            'Content-Type', 'X-Content-Type-Options', 'Cross-Origin-Opener-Policy',
            'Cross-Origin-Resource-Policy', 'Referrer-Policy')] == [
                'text/html; charset=utf-8', 'nosniff', *['same-origin'] * 3]
        nonces.add(nonce)
    assert len(nonces) == 3

    plain = gateway.get('/assets/app-1.js', headers={'Accept-Encoding': 'gzip;q=0'})
    packed = gateway.get('/assets/app-1.js', headers={'Accept-Encoding': 'br, gzip'})
    assert plain.body == gzip.decompress(packed.body) == b'plain'
    assert packed.headers['Content-Encoding'] == 'gzip'
    assert packed.headers['Content-Type'].startswith('text/javascript')
    assert 'immutable' in packed.headers['Cache-Control']
    assert (packed.headers['Vary'], plain.headers['Content-Encoding']) == ('Accept-Encoding', None)
    for name, media_type in (('icon.svg', 'image/svg+xml'), ('a.css', 'text/css; charset=utf-8'),
                             ('a.json', 'application/json'), ('a.jsx', 'application/octet-stream')):
        test.write(f'dist/{name}', name)
        file = gateway.get(f'/{name}', token=None, headers={'Accept-Encoding': 'gzip'})
        assert (file.text, file.headers['Content-Type']) == (name, media_type)
        assert file.headers.get_all('Cache-Control') == ['max-age=300']
        assert file.headers['Content-Security-Policy'] == POLICY
    for method, path in (('GET', '/assets/app-0.js'), ('GET', '/v1/nothing'), ('POST', '/')):
        check_problem(gateway.request(method, path, headers={'Accept': 'text/html'}), 404,
                      'NOT_FOUND')
    check_problem(gateway.get('/workflows', headers={'Accept': 'application/json'}), 404,
                  'NOT_FOUND')
    for path in ('/../outside.txt', '/assets/../../outside.txt', '/%2e%2e/outside.txt',
                 '/assets/..%2f..%2foutside.txt', '/.env', '/assets', '/assets/../.env',
                 '/' + test.path('outside.txt')):
        assert 'private' not in gateway.get(path).text

    os.remove(test.path('dist/index.html'))
    assert 'The console is not installed' in gateway.get('/').text
    assert gateway.stop() == 0
