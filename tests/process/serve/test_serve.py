"""pawl serve on one machine: its parts, reloads, backups and shutdown."""
import json
import os
import re
import signal
import socket
import ssl
import threading
import time
from pathlib import Path
from typing import Any

import pytest

from cluster import DEADLINE_S, wait_until
from machines import Site, webhook
from mail_server import make_certificate
from stub import Stub

pytestmark = pytest.mark.first


def service(test: Any, answer: Any) -> Any:
    stub = Stub({'/': answer})
    test.defer(stub.close)
    return stub


@pytest.mark.quick
def test_one_file_runs_every_part(test: Any) -> None:
    stub = service(test, lambda _: (202, {}, {}))
    test.environment.update(SHOP_TOKEN='shop-0123456789abcdef', PAWL_LOG_FORMAT='json',
                            PAWLD_HTTP='wrong', PAWL_GATEWAY_RATE='wrong')
    test.write('hr.token', 'hr-0123456789abcdef')
    site = Site(test, stats=True, traces={'endpoint': stub.at('')},
                webhooks={'url': 'https://hooks.example'}, namespaces={
        'shop': {'connect': {'allow': ['127.0.0.1']}, 'webhooks': {
            'callbacks': True, 'in': [webhook('/shop', 'scan', {'env': 'SHOP_TOKEN'})]}},
        'hr': {'connect': False,
               'webhooks': {'in': [webhook('/hr', 'hire', {'file': 'hr.token'})]}}})
    stub.answers['/v1/traces'] = lambda _: (200, {}, '')
    [machine] = site.start()
    assert {name.split('.')[1]: sorted(can) for name, can in machine.credentials().items()
            if name != 'formation'} == {
        'stats': ['*/read'], 'traces': ['*/read'],
        'hooks': ['hr/start', 'shop/callback', 'shop/start'],
        'connect': ['shop/serve:http', 'shop/serve:openapi', 'shop/serve:pawl.file.*']}

    machine.deploy('hr', 'hire', {'set': {'hired': True}})
    machine.deploy('shop', 'scan', {
        'call': 'http', 'metadata': {'pawl': {'callback': {'secret': 'done'}}},
        'with': {'method': 'post', 'endpoint': stub.at('/'), 'body': {'to': '${ $secrets.done }'}},
    }, use={'secrets': ['done']})
    machine.expect(200, 'webhooks', '/hr', {'id': 'h'}, 'hr-0123456789abcdef')
    machine.expect(200, 'webhooks', '/shop', {'id': 's'}, 'shop-0123456789abcdef')
    assert machine.result('hr', 'h') == {'hired': True}
    callback = json.loads(wait_until('the call', lambda: stub.of('/'))[0].body)['to']
    wait_until('a span', lambda: stub.of('/v1/traces'))

    before = machine.pids()
    for pid in before.values():
        os.kill(pid, signal.SIGKILL)
    machine.wait_replaced(before, *before)

    def scrape() -> str:
        page = machine.request('monitor', '/metrics')[1]
        return page if all(f'pawl_part_up{{part="{at}"}} 1' in page for at in before) else ''
    page = wait_until('every part to be scraped', scrape)
    families = re.findall(r'^# TYPE (\S+)', page, re.M)
    assert len(families) == len(set(families))
    for name in before:
        assert f'pawl_part_restarts_total{{part="{name}"}} 1' in page
        assert page.count(f'{{part="{name}"') > 2
    assert machine.request('http', '/metrics')[0] == 404
    assert machine.request('monitor', '/readyz/nothing')[0] == 404
    assert 'another pawl serve' in test.pawl(*machine.words()).err

    old = set(machine.credentials())
    machine.stop()
    records = [json.loads(line) for line in machine.program.log().splitlines()]
    assert {record['part'] for record in records} == {'serve', *before}
    machine.start().wait_ready()
    wait_until('new credentials', lambda: set(machine.credentials()) & old == {'formation'})
    machine.expect(200, 'webhooks', callback.removeprefix('https://hooks.example'), {'clean': True})
    assert machine.result('shop', 's') == {'clean': True}


def test_reload_changes_only_what_differs(test: Any) -> None:
    test.write('token', 'first-0123456789abcdef')
    shop: dict[str, Any] = {
        'retention': {'keep': '30d', 'failed': '90d'}, 'quota': {'open': 7},
        'limits': {'charge': {'running': 3}},
        'webhooks': {'in': [webhook('/a', 'order', {'file': 'token'})]}}
    site = Site(test, namespaces={'old': {}, 'shop': shop})
    [machine] = site.start()
    machine.deploy('shop', 'order', {'set': {'ok': True}})
    before = machine.pids()

    shop['retention'] = '1d'
    shop['webhooks']['in'][0]['path'] = 'no slash'
    site.write()
    machine.reload('the reload changed nothing')
    assert machine.pids() == before
    assert 'pawl_serve_reload_rejected 1' in machine.request('monitor', '/metrics')[1]
    os.kill(before['hooks'], signal.SIGKILL)
    machine.wait_replaced(before, 'hooks')
    machine.expect(200, 'webhooks', '/a', {'id': 'a'}, 'first-0123456789abcdef')
    assert machine.pawl('retention', 'ls')['rules'][0]['keepMs'] == 30 * 86_400_000

    before = machine.pids()
    shop['webhooks']['in'][0]['path'] = '/a'  # on another line than before
    shop['connect'] = {'types': ['http']}
    del shop['quota'], shop['limits'], site.settings['namespaces']['old']
    site.write()
    machine.reload()
    machine.wait_replaced(before, 'connect/shop')
    assert dict(machine.pids().items() & before.items()).keys() == {'node', 'gateway', 'hooks'}
    wait_until('the old credentials to go', lambda: sorted(machine.credentials().values()) == [
        ['join'], ['shop/serve:http', 'shop/serve:pawl.file.*'], ['shop/start']])
    [rule] = machine.pawl('retention', 'ls')['rules']
    assert (rule['keepMs'], rule['keepFailedMs']) == (86_400_000, 90 * 86_400_000)
    assert machine.pawl('quota', 'ls')['quotas'][0]['maxOpen'] == 7
    assert '"running": 3' in json.dumps(machine.pawl('-n', 'shop', 'limit', 'ls'))

    os.replace(test.write('next', 'second-0123456789abcdef'), test.path('token'))
    machine.expect(200, 'webhooks', '/a', {'id': 'b'}, 'second-0123456789abcdef')

    before = machine.pids()
    machine.pawl('auth', 'delete', next(at for at in machine.credentials() if 'connect' in at))
    machine.wait_replaced(before, 'connect/shop')

    shop['quota'] = {'payload': '1TiB'}
    site.write()
    machine.reload()
    wait_until('the rejected rule', lambda: re.search(
        r'rules: .*pawl.yaml:\d+:.*payload', machine.request('monitor', '/readyz')[1]))
    site.settings['ports'] = {**site.ports, 'http': int(test.unused_address().split(':')[1])}
    site.write()
    machine.reload('needs a restart')


def test_a_certificate_is_renewed(test: Any) -> None:
    old, new = Path(test.path('tls.pem')), Path(test.path('new.pem'))
    make_certificate(old)
    make_certificate(new)
    test.write('token', 'first-0123456789abcdef')
    site = Site(test, tls={'certificate': 'tls.pem', 'key': 'tls.key'}, namespaces={'shop': {
        'connect': False, 'webhooks': {'in': [webhook('/a', 'order', {'file': 'token'})]}}})
    [machine] = site.start()
    before, first, address = machine.pids(), old.read_text(), (machine.host, site.ports['http'])
    new.replace(old)
    machine.wait_log('reload failed, and nothing was changed')
    assert ssl.get_server_certificate(address) == first
    new.with_suffix('.key').replace(old.with_suffix('.key'))
    wait_until('the new certificate', lambda: all(
        ssl.get_server_certificate((machine.host, site.ports[port])) == old.read_text()
        for port in ('http', 'webhooks')))
    assert machine.pids() == before


def test_a_reload_returns_its_result(test: Any) -> None:
    test.environment.update(NOTIFY_SOCKET=test.path('notify'), WATCHDOG_USEC='1000000')
    systemd = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    test.defer(systemd.close)
    systemd.bind(test.path('notify'))
    systemd.settimeout(DEADLINE_S)
    site = Site(test)
    machine = site.machines[0]
    assert 'nothing was reloaded' in test.pawl(*machine.words(), '--reload').err

    machine.start()
    wait_until('readiness', lambda: systemd.recv(100) == b'READY=1', DEADLINE_S, 0.001)
    assert machine.pawl('node', 'status')['name'] == 'n1'
    assert systemd.recv(100) == b'WATCHDOG=1'

    site.settings['namespaces'] = {'shop': {'retention': '90d'}}
    site.write()
    test.pawl_ok(*machine.words(), '--reload')
    assert machine.parts()['connect/shop']['state'] == 'ready'
    assert machine.pawl('retention', 'ls')['rules'][0]['keepMs'] == 90 * 86_400_000

    site.settings['listen'] = 'all'
    site.write()
    rejected = test.pawl(*machine.words(), '--reload')
    assert rejected.code == 2 and re.search(r'changed nothing: .*pawl.yaml:\d+', rejected.err)


def test_a_missing_secret_stops_only_its_part(test: Any) -> None:
    shop = {'connect': False, 'webhooks': {'in': [webhook('/a', 'order', {'file': 'token'})]}}
    [machine] = Site(test, namespaces={'shop': shop}).machines
    assert test.pawl(*machine.words(), '--check').code == 2
    machine.start().expect(200, 'monitor', '/readyz/gateway')
    machine.wait_log('hooks exited')
    machine.deploy('shop', 'order', {'set': {'ok': True}})

    test.write('token', 'first-0123456789abcdef')
    machine.expect(200, 'webhooks', '/a', {'id': 'a'}, 'first-0123456789abcdef')


@pytest.mark.integration
def test_a_hung_part_is_replaced(test: Any) -> None:
    [machine] = Site(test).start()
    before = machine.pids()
    os.kill(before['node'], signal.SIGSTOP)
    wait_until('the watchdog', lambda: 'killing node' in machine.program.log(), deadline_s=240)
    machine.wait_replaced(before, 'node')


def test_stopping_drains(test: Any) -> None:
    release = threading.Event()
    stub = service(test, lambda _: (200, {}, {'released': release.wait()}))
    test.defer(release.set)
    site = Site(test, namespaces={'shop': {'connect': {'allow': ['127.0.0.1']}}})
    [machine] = site.start()
    machine.deploy('shop', 'slow',
                   {'call': 'http', 'with': {'method': 'get', 'endpoint': stub.at('/')}})
    machine.pawl('-n', 'shop', 'wf', 'start', 'slow', '--id', 's')
    wait_until('the call', lambda: stub.asked)
    machine.program.terminate()
    wait_until('the gateway to exit', lambda: machine.pids()['gateway'] == 0)
    assert machine.request('monitor', '/readyz/node')[0] == 503
    release.set()
    assert machine.program.wait() == 0
    del site.settings['namespaces']
    site.write()
    assert machine.start().wait_ready().result('shop', 's') == {'released': True}


def test_backups(test: Any) -> None:
    folder = Path(test.path('backups'))
    site = Site(test, backup={'every': '1s', 'keep': 2, 'to': 'backups'})
    machine = site.machines[0].start()
    wait_until('a failure', lambda: machine.parts().get('backup', {}).get('state') == 'unready')
    page = machine.request('monitor', '/metrics')[1]
    assert 'pawl_backup_success_timestamp_seconds 0\n' in page
    assert 'pawl_backup_max_age_seconds 2\n' in page

    folder.mkdir()
    foreign = folder / 'pawl-another-20200101T000000Z-1.backup'
    foreign.touch()
    first = min(wait_until('a backup', lambda: set(folder.glob('*.backup')) - {foreign}))
    wait_until('its deletion', lambda: not first.exists())
    assert re.search(r'^pawl_backup_success_timestamp_seconds [1-9]',
                     machine.request('monitor', '/metrics')[1], re.M)
    machine.wait_ready().stop()
    kept = set(folder.glob('*.backup')) - {foreign}
    assert foreign.exists() and len(kept) >= 2

    machine.data = Path(test.path('restored'))
    site.settings['nodes'] = [{'name': 'renamed', 'host': machine.host}]
    site.write()
    restore = ('backup', 'restore', '--resume', max(kept), '--data', machine.data,
               '--config', site.file)
    assert 'no node named n1' in test.pawl(*restore, '--name', 'n1').err
    owner, machine.name = os.geteuid() or 1, 'renamed'
    machine.data.mkdir(0o700)
    os.chown(machine.data, owner, -1)
    test.pawl_ok(*restore)
    assert {path.stat().st_uid for path in machine.data.rglob('*')} == {owner}
    for path in (machine.data, *machine.data.rglob('*')):
        os.chown(path, os.geteuid(), -1)
    (machine.data / 'parts/pawl.secret').unlink()
    assert f'pawl secret create {site.file} --data' in test.pawl(*machine.words()).err
    test.pawl_ok('secret', 'create', site.file, '--data', machine.data)
    assert 'formation' in machine.start().wait_ready().credentials()
    assert [member['name'] for member in machine.pawl('node', 'status')['members']] == ['renamed']
    machine.stop()
    test.pawl_ok('secret', 'rotate', site.file)
    machine.start().wait_ready()
    wait_until('the first join token to go', lambda: 'formation' not in machine.credentials())


def test_a_backup_by_another_machine_ends_a_failure(test: Any) -> None:
    machine = Site(test, backup={'every': '1d', 'keep': 2, 'to': 'backups'}).machines[0].start()
    wait_until('a failure', lambda: machine.parts().get('backup', {}).get('state') == 'unready')
    cluster, folder = machine.pawl('node', 'status')['clusterId'], Path(test.path('mounted'))
    folder.mkdir()
    (folder / time.strftime(f'pawl-{cluster}-%Y%m%dT%H%M%SZ-2.backup', time.gmtime())).touch()
    machine.wait_log('backup exited', 2)  # the next attempt then comes after a scan
    folder.rename(test.path('backups'))
    machine.wait_ready()


def test_dev_takes_the_same_file(test: Any) -> None:
    stub = service(test, lambda _: (200, {}, {'ok': True}))
    test.write('token', 'first-0123456789abcdef')
    rule = webhook('/a', 'order', {'file': 'token'})
    site = Site(test, 3, tls={'certificate': 'absent.pem', 'key': 'absent.key'},
                namespaces={'shop': {'webhooks': {'in': [rule]}}})
    machine = site.machines[0]
    machine.data = Path(test.path('dev', 'n1'))
    machine.program = test.spawn('dev', test.words(
        'dev', site.file, '--data', test.path('dev'), '--listen', '127.0.0.1:0'))
    machine.expect(404, 'webhooks', '/b', {})
    machine.deploy('shop', 'order',
                   {'call': 'http', 'with': {'method': 'get', 'endpoint': stub.at('/')}})
    rule['path'] = '/b'
    site.write()
    machine.expect(200, 'webhooks', '/b', {'id': 'b'}, 'first-0123456789abcdef')
    assert machine.result('shop', 'b') == {'ok': True}
    machine.stop()


def test_a_variable_holds_the_cluster_version(test: Any) -> None:
    test.environment['PAWLD_MAX_CLUSTER_VERSION'] = '16'
    [machine] = Site(test).start()
    status = test.pawl_ok('--connection', machine.data / 'pawl.sock', '-o', 'json', 'cluster',
                          'status').json
    assert status['clusterVersion'] == 16
