"""The gateway's access log and metrics, and the headers that every response has."""
import http
import json
import pathlib
import re

from cluster import ROOT, wait_until
from gateway import Gateway, token_of
from serving import SHOP, open_shop, read_response, send, start

JSON_LOG = ('--log-format', 'json')
DURATION = 'request_duration_seconds'


def requests_logged(gateway):
    assert gateway.stop() == 0
    records = map(json.loads, gateway.log().splitlines())
    return [record for record in records if record['msg'] == 'request']


def test_the_access_log(test):
    gateway = open_shop(test, *JSON_LOG)
    token = token_of(test, 'ada', 'start,read', 'shop')
    for path in ('/livez', '/readyz', '/metrics'):
        assert gateway.get(path).status == 200
    assert start(gateway, 'await', 'w', token=token, key='private-key', input='private-body',
                 wait=1).response().status == 202
    assert gateway.get(f'{SHOP}/workflows/none/history?after=private-query', token=token,
                       headers={'X-Forwarded-For': '192.0.2.1'}).status == 404
    assert gateway.get(f'{SHOP}/workflows/{token}', token=None).status == 401
    assert gateway.get('/metrics', headers={'Host': 'example.org'}).status == 403
    abandoned = gateway.send('GET', f'{SHOP}/workflows/w/result', token=token,
                             headers={'Prefer': 'wait=300'})
    gateway.wait_parked(1)
    abandoned.hang_up()
    gateway.wait_parked(0)

    records = requests_logged(gateway)
    fields = ('method', 'path', 'status', 'code', 'operation', 'credential')
    assert [tuple(record.get(field) for field in fields) for record in records] == [
        ('POST', f'{SHOP}/workflows', 202, None, 'startWorkflow', 'ada'),
        ('GET', f'{SHOP}/workflows/none/history', 404, 'NOT_FOUND', 'getWorkflowHistory', 'ada'),
        ('GET', f'{SHOP}/workflows/{"*" * 43}', 401, 'UNAUTHENTICATED', 'getWorkflow', None),
        ('GET', '/metrics', 403, 'FORBIDDEN', 'getMetrics', None),
        ('GET', f'{SHOP}/workflows/w/result', 499, None, 'getWorkflowResult', 'ada')]
    assert {(record['client'], record['level']) for record in records} == {('127.0.0.1', 'info')}
    assert 900_000 < records[0]['duration_us'] < 300_000_000, 'it includes the wait'
    assert 'private' not in gateway.log()

    for mode, statuses in (('all', [200, 303, 400, 404]), ('errors', [400, 404]), ('off', [])):
        gateway = Gateway(test, *JSON_LOG, '--access-log', mode).start()
        for path in ('/v1/whoami', '/v1/login?ticket=x', '/v1/whoami?x', '/v1/nothing'):
            gateway.get(path)
        assert [record['status'] for record in requests_logged(gateway)] == statuses

    for proxies, clients in (('1', ['192.0.2.3', '2001:db8::1', '127.0.0.1']),
                             ('2', ['192.0.2.2', '2001:db8::1', '127.0.0.1'])):
        gateway = Gateway(test, *JSON_LOG, '--proxies', proxies).start()
        for header in ('192.0.2.1, 192.0.2.2 ,192.0.2.3', '2001:db8::1', None):
            gateway.get('/v1/whoami', headers={'X-Forwarded-For': header} if header else {})
        assert [record['client'] for record in requests_logged(gateway)] == clients


def test_metrics_and_common_headers(test):
    gateway = open_shop(test)
    assert gateway.metric('credentials') == gateway.metric('authentication_failures_total') == 0
    responses = [gateway.get('/v1/whoami'), gateway.get('/v1/whoami'),
                 gateway.get('/v1/whoami', token=None), gateway.get('/v1/nothing'),
                 start(gateway, 'await', 'w', wait=1).response(), gateway.get('/v1/backup')]
    for response in responses:
        assert response.headers.get_all('Cache-Control') == ['no-store'], response
        assert response.headers['X-Content-Type-Options'] == 'nosniff', response
        assert response.headers.get_all('Pawl-Api') == ['1'], response
        assert ('WWW-Authenticate' in response.headers) == (response.status == 401), response
        if response.status >= 400:
            assert [response.json[name] for name in ('type', 'title', 'outcome', 'retryable')] == [
                'about:blank', http.HTTPStatus(response.status).phrase, 'none', False]
    assert responses[-1].headers['Content-Disposition'].startswith('attachment')

    gateway.wait_parked(0)
    for labels, count in (('whoami",status="200', 2), ('whoami",status="401', 1),
                          ('other",status="404', 1), ('startWorkflow",status="202', 1)):
        assert gateway.metric(f'requests_total{{operation="{labels}"') == count, labels
    assert gateway.metric(f'{DURATION}_count{{operation="whoami"') == 3
    seconds = gateway.metric(f'{DURATION}_sum{{operation="startWorkflow"')
    assert 0.9 < seconds < 300, 'it includes the wait'
    metrics = gateway.get('/metrics', token=None)
    assert metrics.headers['Content-Type'].startswith('text/plain; version=0.0.4')
    buckets = re.findall(r'_bucket{operation="startWorkflow",le="(\S+)"} (\d+)', metrics.text)
    assert len(buckets) > 5 and all(int(n) == (seconds <= float(le)) for le, n in buckets), buckets
    page = pathlib.Path(ROOT, 'docs/reference/service-metrics.md').read_text()
    assert dict(re.findall(r'^\| `(pawl_gateway_\w+)` \| (\w+)', page, re.M)) == dict(
        re.findall(r'# TYPE (pawl_gateway_\w+) (\w+)', metrics.text))
    common = pathlib.Path(ROOT, 'docs/reference/health.md').read_text()
    for name in re.findall(r'# TYPE (?!pawl_gateway_)(\w+)', metrics.text):
        assert f'`{name}`' in common

    held = [send(gateway, 'GET /livez HTTP/1.1', 'Host: localhost') for _ in range(3)]
    assert [read_response(connection).status for connection in held] == [200] * 3
    wait_until('the idle connections and the scrape', lambda: gateway.metric('connections') == 4)
    assert gateway.metric('credentials') == 1
    for connection in held:
        connection.close()
    wait_until('the scrape alone', lambda: gateway.metric('connections') == 1)


def test_the_leader_counts_the_readiness_check(test):
    [node] = test.watched(1).form().nodes
    counted = 'pawl_requests_refused_total{error="UNAUTHENTICATED"} 1\n'
    gateway = Gateway(test).start()
    assert counted not in node.metrics()
    assert gateway.get('/readyz', token=None).text == 'ok\n'
    wait_until('the count', lambda: counted in node.metrics())
