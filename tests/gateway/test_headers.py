"""Header fields are read as RFC 9110 says."""
from serving import SHOP, check_problem, open_shop, read_response, send

BODY = b'{"definition": "echo"}'


def test_repeated_lines_and_cookies(test):
    gateway = open_shop(test, '--proxies', '2')
    bearer = f'Authorization: Bearer {gateway.token}'

    def request(line, *headers, body=b''):
        return read_response(send(gateway, f'{line} HTTP/1.1', 'Host: localhost', *headers,
                                  f'Content-Length: {len(body)}', body=body))

    def start(*headers):
        return request(f'POST {SHOP}/workflows', bearer, 'Content-Type: application/json', *headers,
                       body=BODY)

    for headers in (['Prefer: handling=lenient', 'prefer:', 'PREFER: wait=60'],
                    ['Prefer: note="a\\", wait=1", wait = "60"'],
                    ['Prefer: wait=60', 'Prefer: wait=1']):
        assert start(*headers).headers['Preference-Applied'] == 'wait=60', headers
    for headers, status in ((['Accept: text/html', 'Accept: application/json'], 201),
                            (['Accept: */*', 'Accept: application/json;q=0'], 406),
                            (['Accept: text/html;a="b,*/*,c"'], 406),
                            (['Accept: application/json;a="b;q=0;"'], 201),
                            (['Content-Encoding: identity', 'Content-Encoding: gzip'], 415),
                            (['Content-Encoding: identity'] * 2, 201),
                            (['Content-Encoding:'], 201),
                            (['Content-Type: Application/JSON'], 201),
                            (['Content-Type: application/json; charset=utf-8'], 201),
                            (['Content-Type: text/plain'], 400),
                            (['Last-Event-ID: 1', 'Last-Event-ID: 2'], 400),
                            (['Last-Event-ID: 1', 'Last-Event-ID: 12'], 400),
                            (['Last-Event-ID: 12', 'Last-Event-ID: 1'], 400),
                            (['Content-Type: application/json-seq'], 400),
                            ([f'X-{i:02}: {"x" * 72}' for i in range(95)], 201)):
        assert start(*headers).status == status, headers

    login = gateway.post('/v1/login', {'token': gateway.token}, token=None)
    session = login.headers['Set-Cookie'].split(';')[0]
    for others in ('a=1', '; '.join(f'c{i:03}={0:070}' for i in range(100)), '; '.join(1500 * 'a')):
        for lines in ([f'{others}; {session}'], [others, session], [session, others]):
            assert request('GET /v1/whoami', *(f'Cookie: {line}' for line in lines)).status == 200
    check_problem(request('GET /livez', 'Cookie: a=' + 'x' * 9000), 431, 'LIMIT', '8 KiB')

    request('GET /v1/whoami', bearer, 'X-Forwarded-For: forged, 192.0.2.7',
            'X-Forwarded-For: 192.0.2.8')
    assert gateway.stop() == 0
    assert 'client=192.0.2.7' in gateway.log()
