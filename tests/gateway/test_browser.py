"""What browsers need: sessions, CORS and the console's files."""
import gzip
import os
import re

from cluster import wait_until
from gateway import Gateway, token_of
from serving import SHOP, check_problem, open_shop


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
    same = Gateway(test, '--cookie-key', test.write('copy', 'k' * 32 + '\r\n')).start()
    assert whoami(same).status == 200
    rebound = {'Host': f'other.example.com:{same.port}'}
    check_problem(whoami(same, **rebound), 403, 'FORBIDDEN', '--hosts')
    for path, status in (('/', 403), ('/metrics', 403), ('/livez', 200), ('/v1/whoami', 200)):
        assert same.get(path, headers=rebound).status == status
    assert whoami(Gateway(test).start()).status == 401
    brief = Gateway(test, '--cookie-key', key, '--session-ttl', '1s').start()
    wait_until('the session to expire', lambda: whoami(brief).status == 401)
    test.pawl_ok('auth', 'delete', 'ada')
    assert whoami(gateway).status == 401


def test_cors(test):
    gateway = open_shop(test, '--cors-origins', 'https://a.example.com,https://b.example.com')

    def preflight(through, origin):
        return through.request('OPTIONS', f'{SHOP}/workflows', token=None, headers={
            'Origin': origin, 'Access-Control-Request-Method': 'POST',
            'Access-Control-Request-Headers': 'authorization,idempotency-key'})

    allowed = preflight(gateway, 'https://b.example.com')
    assert allowed.status == 204 and 'POST' in allowed.headers['Access-Control-Allow-Methods']
    assert allowed.headers['Access-Control-Allow-Headers'] == 'authorization,idempotency-key'
    failed = gateway.get('/v1/whoami', token=None, headers={'Origin': 'https://b.example.com'})
    for response in (allowed, failed):
        assert response.headers['Access-Control-Allow-Origin'] == 'https://b.example.com'
        assert response.headers['Vary'] == 'Origin'
        assert 'Access-Control-Allow-Credentials' not in response.headers
    for response in (preflight(gateway, 'https://c.example.com'),
                     preflight(Gateway(test).start(), 'https://b.example.com')):
        assert response.status == 405 and 'Access-Control-Allow-Origin' not in response.headers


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
        assert "default-src 'none'; script-src 'self';" in policy and 'unsafe' not in policy
        nonces.add(nonce)
    assert len(nonces) == 3

    plain = gateway.get('/assets/app-1.js', headers={'Accept-Encoding': 'gzip;q=0'})
    packed = gateway.get('/assets/app-1.js', headers={'Accept-Encoding': 'br, gzip'})
    assert plain.body == gzip.decompress(packed.body) == b'plain'
    assert packed.headers['Content-Encoding'] == 'gzip'
    assert packed.headers['Content-Type'].startswith('text/javascript')
    assert 'immutable' in packed.headers['Cache-Control']
    check_problem(gateway.get('/assets/app-0.js'), 404, 'NOT_FOUND')
    check_problem(gateway.get('/workflows', headers={'Accept': 'application/json'}), 404,
                  'NOT_FOUND')
    for path in ('/../outside.txt', '/assets/../../outside.txt', '/%2e%2e/outside.txt',
                 '/assets/..%2f..%2foutside.txt', '/.env', '/assets',
                 '/' + test.path('outside.txt')):
        assert 'private' not in gateway.get(path).text

    os.remove(test.path('dist/index.html'))
    assert 'The console is not installed' in gateway.get('/').text
    assert gateway.stop() == 0
