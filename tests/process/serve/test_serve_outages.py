"""Whatever lies outside the machine is absent, hung or full. Only the work that needs it fails."""
import contextlib
import http.client
import itertools
import json
import os
import shutil
import signal
import socket
import ssl
from pathlib import Path

import pytest

from cluster import DEADLINE_S, wait_until
from hung_mount import cover, hang, own_mounts
from machines import Site, webhook
from mail_server import make_certificate
from small_disk import fill
from stub import Stub

MS_BIND = 0x1000
TOKEN = 'first-0123456789abcdef'


def absent(test, folder):
    away = folder.rename(folder.with_name('away'))
    return lambda: away.rename(folder)


def full(test, folder):
    copy = shutil.copytree(folder, test.path('copy'), ignore=shutil.ignore_patterns('pawl-*'))
    uncover = cover(test, folder, 'tmpfs', 'size=1m')
    shutil.copytree(copy, folder, dirs_exist_ok=True)
    fill(folder)
    return uncover


class Shop:
    """A machine with a file store, a backup folder and a mount with a webhook's secret."""

    def __init__(self, test):
        own_mounts()
        self.test, self.ids = test, itertools.count()
        for name in ('store', 'backups', 'secrets'):
            os.mkdir(test.path(name))
        test.write('secrets/token', TOKEN)
        stub = Stub({'/': lambda _: (200, {}, {'ok': True})})
        test.defer(stub.close)

        [self.machine] = Site(
            test, files={'directory': 'store'}, backup={'every': '3s', 'keep': 2, 'to': 'backups'},
            namespaces={'shop': {'connect': {'allow': ['127.0.0.1']}, 'webhooks': {
                'in': [webhook('/a', 'order', {'file': 'secrets/token'})]}}}).start()
        self.machine.deploy('shop', 'order',
                            {'call': 'http', 'with': {'method': 'get', 'endpoint': stub.at('/')}})
        self.machine.pawl('auth', 'create', 'ada', '--can', 'admin', '--out', test.path('ada'))
        self.token = test.pawl_ok('auth', 'token', '--connection', test.path('ada')).out.strip()

    def upload(self, status):
        return self.machine.expect(status, 'http', '/v1/namespaces/shop/files', 'x', self.token)

    def check_work(self, broken=None):
        """Checks everything that does not need the folder `broken`."""
        machine, name = self.machine, f'w{next(self.ids)}'
        machine.expect(200, 'monitor', '/readyz/node')
        machine.expect(200, 'http', '/v1/whoami', token=self.token)
        if broken == 'secrets':
            machine.pawl('-n', 'shop', 'wf', 'start', 'order', '--id', name)
        else:
            machine.expect(200, 'webhooks', '/a', {'id': name}, TOKEN)
        assert machine.result('shop', name) == {'ok': True}
        if broken != 'store':
            self.upload(201)

    def wait_problem(self, part):
        words = ('--connection', self.machine.data / 'pawl.sock', 'cluster', 'status')
        wait_until(f'a problem of {part}', lambda: f'{part} on n1' in self.test.pawl(*words).out)

    def check_failure(self, broken, fault):
        if fault is hang:
            self.wait_problem('mounts')
            assert self.test.path(broken) in self.machine.expect(503, 'monitor', '/readyz/mounts')
            assert 'pawl_part_up{part="mounts"} 0' in self.machine.request('monitor', '/metrics')[1]
        if broken == 'store':
            assert json.loads(self.upload(507 if fault is full else 503))['retryable']
        if broken == 'store' and fault is not full:
            self.wait_problem('files')
            wait_until('the metric', lambda: 'pawl_part_ready{part="files"} 0'
                       in self.machine.request('monitor', '/metrics')[1])
        if broken == 'backups' and fault is not hang:
            self.wait_problem('backup')


@pytest.mark.parametrize(('broken', 'fault'), [('store', hang), *(
    pytest.param(*case, marks=pytest.mark.slow) for case in (
        ('store', absent), ('store', full), ('backups', absent), ('backups', hang),
        ('backups', full), ('secrets', absent), ('secrets', hang)))])
def test_a_folder_fails_only_the_work_that_needs_it(test, broken, fault):
    shop = Shop(test)
    machine = shop.machine
    shop.check_work()

    repair = fault(test, Path(test.path(broken)))
    shop.check_failure(broken, fault)
    if broken == 'secrets':
        machine.expect(503, 'webhooks', '/a', {'id': 'lost'}, TOKEN)
    node = machine.pids()['node']
    os.kill(node, signal.SIGKILL)
    wait_until('another node', lambda: machine.pids()['node'] not in (0, node))
    shop.check_work(broken)

    machine.stop()
    machine.start()
    shop.check_work(broken)
    shop.check_failure(broken, fault)

    repair()
    machine.wait_ready()
    shop.check_work()


@pytest.mark.slow
def test_a_store_hangs_during_an_upload(test):
    shop = Shop(test)
    store, machine, half = Path(test.path('store')), shop.machine, os.urandom(3 << 20)
    connection = http.client.HTTPConnection(machine.host, machine.site.ports['http'], DEADLINE_S)
    test.defer(connection.close)
    connection.request('POST', '/v1/namespaces/shop/files', half, {
        'Authorization': f'Bearer {shop.token}', 'Content-Length': str(len(half) + 1)})
    wait_until('the draft', lambda: any(at.stat().st_size > 2 << 20
                                        for at in store.glob('shop/.tmp-*')))

    release = hang(test, store)
    with contextlib.suppress(ConnectionError):
        connection.send(b'x')
    assert connection.getresponse().status == 503
    release()
    shop.check_work()


@pytest.mark.slow
def test_https_outlasts_the_mount_of_its_certificate(test):
    own_mounts()
    certificate = Path(test.path('tls', 'tls.pem'))
    certificate.parent.mkdir()
    make_certificate(certificate)
    site = Site(test, tls={'certificate': 'tls/tls.pem', 'key': 'tls/tls.key'})
    [machine], text = site.start(), certificate.read_text()

    hang(test, certificate.parent)
    machine.expect(503, 'monitor', '/readyz/mounts')
    address = (machine.host, site.ports['http'])
    assert ssl.get_server_certificate(address, timeout=DEADLINE_S) == text
    assert 'its mount does not respond' in test.pawl(*machine.words(), '--reload').err
    machine.stop()


def name_server_break(test, is_hung):
    """Returns the file that stands in for /etc/hosts."""
    own_mounts()
    hosts = Path(test.write('hosts', '127.0.0.1 one.pawl.test\n'))
    test.write('resolv.conf', 'nameserver 127.0.0.53\noptions timeout:30 attempts:5\n')
    test.write('nsswitch.conf', 'hosts: files dns\n')
    for name in ('hosts', 'resolv.conf', 'nsswitch.conf'):
        cover(test, f'/etc/{name}', '', source=test.path(name), flags=MS_BIND)
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    test.defer(server.close)
    server.bind(('127.0.0.53', 53))
    if not is_hung:
        server.close()
    return hosts


def test_a_first_start_does_not_wait_for_the_other_hosts(test):
    name_server_break(test, is_hung=True)
    site = Site(test, nodes=['two.pawl.test', 'one.pawl.test', 'three.pawl.test'],
                listen='host', tls='none')
    test.pawl_ok('secret', 'create', site.file)
    [machine] = site.machines
    words = machine.words()[:-2]  # without --name
    machine.words = lambda: words

    machine.start().wait_log('has no cluster yet')
    machine.stop()


@pytest.mark.slow
@pytest.mark.parametrize('options', [(), ('--name', 'n1')])
def test_a_first_start_without_its_own_address_fails(test, options):
    name_server_break(test, is_hung=True)
    site = Site(test, nodes=[{'name': 'n1', 'host': 'two.pawl.test'}], listen='host', tls='none')
    ran = test.pawl('serve', site.file, *options)
    assert ran.code == 3 and 'does not answer for two.pawl.test' in ran.err


@pytest.mark.parametrize('is_hung', [False, True])
def test_a_machine_starts_without_the_name_server(test, is_hung):
    hosts = name_server_break(test, is_hung)
    [machine] = Site(test, nodes=['one.pawl.test'], listen='host', tls='none').machines
    words = machine.words()[:-2]  # without --name
    machine.words = lambda: words
    machine.start().wait_ready().deploy('shop', 'order', {'set': {'ok': True}})
    machine.stop()

    hosts.write_text('')
    machine.start().expect(200, 'monitor', '/readyz/node')
    machine.pawl('-n', 'shop', 'wf', 'start', 'order', '--id', 'one')
    assert machine.result('shop', 'one') == {'ok': True}
    machine.expect(503, 'monitor', '/readyz/gateway')  # it reaches the nodes by their names
    machine.stop()
