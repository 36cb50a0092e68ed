"""How `pawl connect` reaches a service: client certificates, a proxy and SRV records. Also its
metrics and health checks. The names under .test are never resolved."""
import json
import re
import shutil
import ssl
import subprocess
from pathlib import Path

import pytest

from cluster import free_ports, listens, wait_until
from connector import Shop, echo, http, only
from name_server import NameServer
from stub import Stub, basic
from traces import get, metric
from tunnel_proxy import TunnelProxy

ONCE = {'metadata': {'pawl': {'atMostOnce': True}}}


def open_shop(test, settings, allow, *options, environment=None):
    path = test.write('resources.yaml', json.dumps({'http': settings}))
    return Shop(test, {'/': echo}, '--resources', path, '--allow', allow, *options,
                environment=environment)


def serve(test, answers, host='127.0.0.1'):
    stub = Stub(answers, host=host)
    test.defer(stub.close)
    return stub


def check_error(shop, task, kind, detail):
    error = shop.error(only(task))
    assert kind in error['type'] and detail in error['detail'], error
    return error


def certify(test, name, *hosts):
    """Writes NAME.pem and NAME.key. The authority `ca` signs the others."""
    words = ['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256',
             '-nodes', '-subj', f'/CN={name}', '-out', f'{name}.pem', '-keyout', f'{name}.key']
    if name == 'ca':
        words += ['-addext', 'keyUsage=keyCertSign']
    else:
        words += ['-CA', 'ca.pem', '-CAkey', 'ca.key', '-addext', 'basicConstraints=CA:FALSE']
    if hosts:
        words += ['-addext', f'subjectAltName={",".join(hosts)}']
    subprocess.run(words, cwd=test.directory, check=True, capture_output=True)


def server_context(test):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(test.path('server.pem'), test.path('server.key'))
    return context


def tell_client(asked, handler):
    """Responds with the name in the client's certificate, and closes the connection."""
    subject = (handler.connection.getpeercert() or {}).get('subject')
    body = json.dumps(subject and subject[0][0][1]).encode()
    handler.wfile.write(b'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close'
                        b'\r\nContent-Length: %d\r\n\r\n%b' % (len(body), body))


def serve_tls(test, *hosts):
    """Returns a server that asks for a client certificate."""
    certify(test, 'ca')
    certify(test, 'server', *hosts)
    pair = ''.join(Path(test.path(f'server.{part}')).read_text() for part in ('pem', 'key'))
    stub = Stub({'/': tell_client}, certificate=test.write('pair.pem', pair))
    test.defer(stub.close)
    stub.server.socket.context.load_verify_locations(test.path('ca.pem'))
    stub.server.socket.context.verify_mode = ssl.CERT_OPTIONAL
    return stub


def identity(name):
    return {'certificate': f'{name}.pem', 'key': f'{name}.key'}


@pytest.mark.shared
def case_client_certificates(test):
    stub = serve_tls(test, 'IP:127.0.0.1', 'DNS:localhost', 'DNS:*.shop.test', 'DNS:a.eu.shop.test')
    for name in ('first', 'second', 'domain', 'region', 'exact'):
        certify(test, name)
    names = NameServer(test)
    names.services['_s.test'] = [(0, 0, stub.port, 'node.test')]
    names.addresses['node.test'] = '127.0.0.1'
    srv, address = {'srv': '_s.test'}, test.unused_address()
    shop = open_shop(test, {'nameserver': names.address, 'hosts': {
        'localhost': identity('first'), '*.shop.test': {**srv, **identity('domain')},
        '*.eu.shop.test': {**srv, **identity('region')}, 'other.test': srv,
        'b.shop.test': {**srv, **identity('exact')}}},
        'private', '--listen', address, environment={'SSL_CERT_FILE': test.path('ca.pem')})

    def call(host, path='/'):
        return http('get', f'https://{host}:{stub.port}{path}')

    expected = {'LOCALHOST': 'first', '127.0.0.1': None, 'a.shop.test': 'domain',
                'a.eu.shop.test': 'region', 'b.shop.test': 'exact'}
    assert {host: shop.result(only(call(host))) for host in expected} == expected
    check_error(shop, call('other.test'), 'communication', "'other.test'")
    stub.answers['/away'] = lambda asked: (307, {'Location': f'https://127.0.0.1:{stub.port}/'}, '')
    assert shop.result(only(call('localhost', '/away'))) is None

    # A rotation is visible, although the earlier TLS session could be resumed.
    shutil.copy(test.path('second.pem'), test.path('first.pem'))
    check_error(shop, call('localhost'), 'communication', 'key')
    Path(test.path('first.key')).unlink()
    check_error(shop, call('localhost'), 'configuration', 'first.key')
    retried = shop.deploy(only({'try': only(call('localhost')),
                                'catch': {'retry': {'delay': 'PT0.1S'}}}))
    test.pawl_ok('wf', 'start', retried, '--id', 'retried')
    failed = 'pawl_connect_steps_total{type="http",outcome="failed"}'
    wait_until('a second attempt', lambda: metric(address, failed) >= 3 + 2)
    subprocess.run(['openssl', 'pkey', '-in', 'second.key', '-aes128', '-passout', 'pass:word',
                    '-out', 'first.key'], cwd=test.directory, check=True)
    check_error(shop, call('localhost'), 'communication', 'key')
    shutil.copy(test.path('second.key'), test.path('first.key'))
    assert test.pawl_ok('-o', 'json', 'wf', 'result', 'retried').json == 'second'
    shop.connector.terminate()
    assert shop.connector.wait() == 0


@pytest.mark.shared
def case_a_proxy(test):
    sealed = serve_tls(test, 'IP:127.0.0.1', 'DNS:named.test')
    certify(test, 'client')
    proxy = TunnelProxy(test, basic('shop', 'p@ss:1'))
    direct, closed = serve(test, {'/': echo}, '127.0.0.2'), serve(test, {'/': echo}, '127.0.0.3')
    names = NameServer(test)
    test.write('password', 'p@ss:1\n')
    shop = open_shop(test, {
        'proxy': {'url': proxy.url, 'user': 'shop', 'password': {'file': 'password'},
                  'except': ['127.0.0.2']},
        'nameserver': names.address,
        'hosts': {'named.test': identity('client'), 'found.test': {'srv': '_s.test'}}},
        '127.0.0.1,127.0.0.2,named.test',
        environment={'SSL_CERT_FILE': test.path('ca.pem'), 'no_proxy': '*', 'NO_PROXY': '*'})
    plain = f'127.0.0.1:{shop.stub.port}'
    proxy.routes = {plain: ('127.0.0.1', shop.stub.port),
                    'named.test:443': ('127.0.0.1', sealed.port)}

    # The proxy gets the address that was checked, or a name that is allowed at any address.
    response = shop.result(only(http('get', shop.stub.at('/', 'localhost'), output='response')))
    assert response['content']['headers']['host'] == f'localhost:{shop.stub.port}'
    assert 'proxy' not in json.dumps(response).lower()
    assert shop.result(only(http('get', 'https://named.test/'))) == 'client'
    shop.result(only(http('get', direct.at('/', '127.0.0.2'))))
    assert proxy.requested == [plain, 'named.test:443']

    shop.stub.answers['/away'] = lambda asked: (307, {'Location': closed.at('/', '127.0.0.3')}, '')
    names.services['_s.test'] = [(0, 0, closed.port, 'closed.test')]
    names.addresses = {'closed.test': '127.0.0.3', 'open.test': '127.0.0.1'}
    for url in (closed.at('/', '127.0.0.3'), shop.stub.at('/away'), 'http://found.test/'):
        check_error(shop, http('get', url), 'authorization', '127.0.0.3')
    names.services['_s.test'] += [(1, 0, free_ports(1)[0], 'open.test'),
                                  (2, 0, shop.stub.port, 'open.test')]
    shop.result(only(http('get', 'http://found.test/')))
    assert not closed.asked and not any('127.0.0.3' in target for target in proxy.requested)

    # A rejected tunnel has sent nothing, and a new password needs no restart.
    proxy.authorization = basic('shop', 'second')
    once = {**http('post', shop.stub.at('/')), **ONCE}
    error = check_error(shop, once, 'communication', 'through the proxy')
    assert '407' in error['detail'] and 'p@ss' not in json.dumps(error) + shop.connector.log()
    test.write('password', '')
    check_error(shop, once, 'configuration', "proxy's password")
    test.write('password', 'second')
    shop.result(only(once))
    shop.connector.terminate()
    assert shop.connector.wait() == 0

    # A proxy with TLS. One in the environment is ignored.
    secure = TunnelProxy(test, tls=server_context(test))
    secure.routes = proxy.routes
    proxy.requested.clear()
    shop.environment['http_proxy'] = proxy.url
    for settings in ({}, {'proxy': {'url': secure.url}}):
        test.write('resources.yaml', json.dumps({'http': settings}))
        connector = shop.connect()
        shop.result(only(http('get', shop.stub.at('/'))))
        connector.terminate()
        assert connector.wait() == 0
    assert (proxy.requested, secure.requested) == ([], [plain])


@pytest.mark.shared
def case_srv_records(test):
    names = NameServer(test)
    shop = open_shop(test, {'nameserver': names.address,
                            'hosts': {'stock.test': {'srv': '_http._tcp.stock.test'}}}, '127.0.0.1')
    heavy, light, spare, backup = (serve(test, {'/': echo}) for _ in range(4))
    closed = serve(test, {'/': echo}, '127.0.0.2')
    broken = serve(test, {'/': lambda asked, handler: None})  # closes without a response
    dead, = free_ports(1)
    names.addresses = {'node.test': '127.0.0.1', 'closed.test': '127.0.0.2'}
    call = http('get', 'http://stock.test/')

    def publish(*targets):
        names.services['_http._tcp.stock.test'] = targets

    check_error(shop, call, 'communication', '_http._tcp.stock.test: there are none')
    publish((0, 0, 0, '.'))
    check_error(shop, call, 'communication', 'no target')

    # Each bound fails by chance less than once in a billion runs.
    publish((2, 60000, backup.port, 'node.test'), (1, 0, spare.port, 'node.test'),
            (1, 1, light.port, 'node.test'), (1, 4, heavy.port, 'node.test'))
    shop.result(only({'for': {'in': '[range(200)]'}, 'do': only(call)}))
    assert len(heavy.asked) > 120 and len(light.asked) > 0 and not spare.asked + backup.asked
    assert heavy.asked[0].headers['host'] == 'stock.test'

    # The system resolves a target whose address is not in the response.
    publish((3, 0, backup.port, 'localhost'), (2, 0, closed.port, 'closed.test'),
            (1, 0, dead, 'node.test'))
    shop.result(only({**http('post', 'http://stock.test/', body='once'), **ONCE}))
    assert [asked.body for asked in backup.asked] == ['once']
    publish((1, 0, closed.port, 'closed.test'))
    check_error(shop, call, 'authorization', '127.0.0.2')
    publish((1, 0, dead, 'node.test'), (2, 0, closed.port, 'closed.test'))
    check_error(shop, call, 'communication', 'stock.test')

    publish((1, 0, broken.port, 'node.test'), (2, 0, spare.port, 'node.test'))
    check_error(shop, call, 'communication', 'stock.test')
    check_error(shop, {**call, **ONCE}, 'outcome-unknown', 'was sent')
    assert len(broken.asked) == 2 and not spare.asked + closed.asked
    shop.connector.terminate()
    assert shop.connector.wait() == 0


@pytest.mark.integration
def case_srv_records_of_dnsmasq(test):
    """So many records need TCP."""
    stub = serve(test, {'/': echo})
    port, dead = free_ports(2)
    records = [f'--srv-host=_s._tcp.test,node.test,{dead},{priority}' for priority in range(2, 60)]
    test.spawn('dnsmasq', [
        shutil.which('dnsmasq') or '/usr/sbin/dnsmasq', '--no-daemon', '--conf-file=/dev/null',
        '--no-resolv', '--no-hosts', '--bind-interfaces', '--listen-address=127.0.0.1',
        f'--port={port}', '--host-record=node.test,127.0.0.1', *records,
        f'--srv-host=_s._tcp.test,node.test,{stub.port},1'])
    wait_until('dnsmasq', lambda: listens(f'127.0.0.1:{port}'))
    shop = open_shop(test, {'nameserver': f'127.0.0.1:{port}',
                            'hosts': {'stock.test': {'srv': '_s._tcp.test'}}}, 'stock.test')
    assert shop.result(only(http('get', 'http://stock.test/')))['headers']['host'] == 'stock.test'


def case_invalid_settings(test):
    test.write('text', 'no PEM')
    for settings, message in [
            ({'host': {}}, "'host'"),
            ({'hosts': ['a']}, 'must be a map'),
            ({'hosts': {'https://a.test': {}}}, 'without a scheme or a port'),
            ({'hosts': {'a.test': {'srv': 'a b'}}}, 'must be a DNS name'),
            ({'hosts': {'a.test': {'certificate': 'text'}}}, "'key'"),
            ({'hosts': {'a.test': identity('absent')}}, 'absent.pem'),
            ({'hosts': {'a.test': {'certificate': 'text', 'key': 'text'}}}, 'not in PEM format'),
            ({'nameserver': 'localhost'}, 'IPv4 address'),
            ({'nameserver': '127.0.0.1:70000'}, 'IPv4 address'),
            ({'proxy': {'url': 'http://u:hidden@a.test:1'}}, 'cannot have a login'),
            ({'proxy': {'url': 'socks5://a.test:1'}}, 'http://HOST:PORT'),
            ({'proxy': {'url': 'http://a.test'}}, 'http://HOST:PORT'),
            ({'proxy': {'url': 'http://a.test:1', 'user': 'u', 'password': 'hidden'}}, 'file:'),
            ({'proxy': {'url': 'http://a.test:1', 'except': 'a.test'}}, 'list of hosts'),
            ({'proxy': {'url': 'http://a.test:1', 'except': ['.test']}}, '*.DOMAIN')]:
        path = test.write('resources.yaml', json.dumps({'http': settings}))
        outcome = test.pawl('connect', 'http', '--resources', path)
        assert outcome.code == 2 and message in outcome.err, outcome
        assert 'resources.yaml:1:' in outcome.err and 'hidden' not in outcome.err, outcome
    outcome = test.pawl('connect', '--resources', path)
    assert outcome.code == 2 and 'pawl connect http' in outcome.err, outcome


def case_metrics_and_health(test):
    address = test.unused_address()
    shop = Shop(test, {'/': echo}, '--listen', address, '--allow', '127.0.0.1', '--grace', '5m',
                types=('http', 'shell'))
    closed = serve(test, {'/': echo}, '127.0.0.2')
    test.environment['PAWL_CONNECT_LISTEN'] = address
    wait_until('readiness', lambda: test.pawl('health', 'connect').code == 0)
    counters = re.findall(r'^pawl_connect_\w+_total{.*} (\S+)$', get(address, '/metrics')[1], re.M)
    assert counters == ['0'] * 14
    assert metric(address, 'pawl_connect_concurrency') == 64
    taken = test.pawl('connect', 'http')
    assert taken.code != 0 and address in taken.err, taken

    shop.result(only(http('get', shop.stub.at('/'))))
    for url in (shop.stub.at('/absent'), closed.at('/', '127.0.0.2'),
                f'http://{test.unused_address()}/'):
        shop.error(only(http('get', url)))
    shop.error(only({'run': {'shell': {'command': 'exit 1'}}}))
    for series, count in {
            'steps_total{type="http",outcome="completed"}': 1,
            'steps_total{type="http",outcome="failed"}': 3,
            'steps_total{type="shell",outcome="failed"}': 1,
            **{f'http_requests_total{{result="{result}"}}': 1
               for result in ('2xx', '4xx', 'blocked', 'failed')}}.items():
        wait_until(series, lambda s=series, c=count: metric(address, f'pawl_connect_{s}') == c)
    assert metric(address, 'pawl_connect_step_seconds_total{type="http"}') > 0

    node, = shop.cluster.nodes
    node.kill()
    wait_until('the failure', lambda: 'does not reach the leader' in get(address, '/readyz')[1])
    assert metric(address, 'pawl_connect_ready') == 0
    assert test.pawl('health', 'connect', '--live').code == 0
    node.start()
    wait_until('readiness', lambda: metric(address, 'pawl_connect_ready') == 1)

    shop.stub.answers['/held'] = lambda asked: (shop.stub.ending.wait(), (200, {}, 'late'))[1]
    held = shop.deploy(only(http('get', shop.stub.at('/held'))))
    test.pawl_ok('wf', 'start', held, '--id', 'ended')
    wait_until('the request', lambda: shop.stub.of('/held'))
    test.pawl_ok('wf', 'terminate', 'ended')
    wait_until('the interruption', lambda: metric(
        address, 'pawl_connect_steps_total{type="http",outcome="interrupted"}') == 1)
    test.pawl_ok('wf', 'start', held)
    wait_until('the step', lambda: metric(address, 'pawl_connect_steps_running') == 1)
    shop.connector.terminate()
    wait_until('the shutdown', lambda: get(address, '/readyz') == (
        503, 'the connector is shutting down\n'))
    shop.stub.ending.set()
    assert shop.connector.wait() == 0
