"""pawl serve on three machines: founding, the secret, and taking over an existing cluster."""
import json
import shutil
from pathlib import Path
from typing import Any

import pytest

from cluster import wait_until
from machines import Machine, Site
from sso import Provider


def cluster_of(machine: Machine) -> str:
    return str(machine.pawl('node', 'status')['clusterId'])


def lose_disk(machine: Machine) -> None:
    """The cluster readmits a name after its holder has been silent for 30 seconds."""
    cluster = cluster_of(machine)
    machine.stop()
    shutil.rmtree(machine.data)
    machine.start()
    wait_until('it to rejoin', lambda: machine.request('monitor', '/readyz')[0] == 200, 180)
    assert cluster_of(machine) == cluster


@pytest.mark.integration
@pytest.mark.parametrize('is_rotated', [False, True])
def test_a_lost_disk_rejoins(test: Any, is_rotated: bool) -> None:
    site = Site(test, 3)
    first = site.start()[0]
    if is_rotated:
        test.pawl_ok('secret', 'rotate', site.file)
        first.stop()
        first.start().wait_ready()
        wait_until('the new token', lambda: any('.join.2' in name for name in first.credentials()))
    lose_disk(first)


def test_no_second_cluster(test: Any) -> None:
    site = Site(test, 3)
    assert 'pawl secret create' in test.pawl(*site.machines[0].words()).err
    first, second, _ = site.start()
    assert site.secret.stat().st_mode & 0o777 == 0o600
    assert test.pawl('secret', 'create', site.file).code == 4
    cluster, text = cluster_of(second), site.file.read_text()
    first.stop()
    data, first.data = first.data, Path(test.path('new-disk'))

    for end, message in ((0, 'empty'), (text.index('nodes:'), "has no 'nodes'"),
                         (text.index('- name: n3'), 'not 2')):
        site.file.write_text(text[:end])
        outcome = test.pawl(*first.words())
        assert outcome.code == 2 and message in outcome.err, outcome
    site.file.write_text(text[:text.index('- name: n2')])
    first.start().wait_log('members=1 founder=""')
    first.stop()

    site.write()
    first.data = data
    assert cluster_of(first.start().wait_ready()) == cluster
    first.stop()
    test.pawl_ok('secret', 'create', site.file, '--secret', test.path('other'))
    assert 'different clusters' in test.pawl(*first.words(), '--secret', test.path('other')).err


def test_rotation(test: Any) -> None:
    provider = Provider(test)
    provider.start()
    test.environment['no_proxy'] = '*'
    site = Site(test, 3, stats=True, sso={'issuers': [{
        'url': provider.url, 'audience': 'pawl', 'name': 'staff:${ .sub }',
        'rules': [{'can': ['shop/read']}]}]})
    site.ports['stats'] = int(test.unused_address().split(':')[1])
    site.write()
    first, _, last = machines = site.start()

    def log_in() -> None:
        for machine in machines:
            answer = machine.expect(200, 'http', '/v1/whoami', token=provider.token('ada'))
            assert json.loads(answer)['name'] == 'staff:ada'
        wait_until('two machines to copy the statistics', lambda: 2 == sum(
            'pawl_stats_counting{part="stats"} 0' in machine.request('monitor', '/metrics')[1]
            for machine in machines))
    log_in()
    old = first.credentials()
    assert list(old.values()).count(['issue:staff:*', 'shop/read']) == 1
    shutil.copy(site.secret, test.path('old.secret'))
    test.pawl_ok('secret', 'rotate', site.file)
    for machine in machines:
        before = machine.pids()
        machine.reload()
        machine.wait_replaced(before, 'node', 'gateway', 'sso', 'stats')
    wait_until('every old credential to go', lambda: not first.credentials().keys() & old.keys())
    log_in()

    last.stop()
    last.start('--secret', test.path('old.secret')).wait_log('the secret has been rotated')
    assert not first.credentials().keys() & old.keys()

    last.stop()
    shutil.rmtree(last.data)
    last.start('--secret', test.path('old.secret')).wait_log('of this machine is outdated')


def test_an_earlier_file_reverts_nothing(test: Any) -> None:
    provider = Provider(test)
    provider.start()
    test.environment['no_proxy'] = '*'
    rules: list[Any] = [{'can': ['shop/read']}]
    shop = {'connect': False, 'retention': '10s', 'limits': {'charge': {'running': 3}}}
    site = Site(test, 3, namespaces={'shop': shop}, sso={'issuers': [
        {'url': provider.url, 'audience': 'pawl', 'name': 'staff:${ .sub }', 'rules': rules}]})
    first, second, third = site.start()
    wait_until('the cluster version', lambda: first.pawl('node', 'status')['clusterVersion'] >= 13)
    test.pawl_ok(*third.words(), '--reload')
    first.expect(200, 'http', '/v1/whoami', token=provider.token('ada'))
    first.pawl('-n', 'shop', 'limit', 'set', 'charge', 'running=1')
    earlier = site.file.read_text()
    third.stop()

    shop['retention'] = '3650d'
    rules.append({'if': '${ .sub == "auditor" }', 'can': ['hr/read']})
    site.write()
    for machine in (first, second):
        test.pawl_ok(*machine.words(), '--reload')
    site.file.write_text(earlier)
    third.start().wait_ready()

    assert first.pawl('retention', 'ls')['rules'][0]['keepMs'] == 3650 * 86_400_000
    assert '"running": 1' in json.dumps(first.pawl('-n', 'shop', 'limit', 'ls'))
    assert ['issue:staff:*', 'shop/read', 'hr/read'] in first.credentials().values()
    audit = json.dumps(first.pawl('audit'))
    assert 'credential-changed' in audit and audit.count('credential-deleted') == 0

    def problems() -> str:
        return str(test.pawl('--connection', first.data / 'pawl.sock', 'cluster', 'status').out)
    wait_until('the problem', lambda: 'the pawl.yaml of n3' in problems())
    assert 'pawl_serve_file_differs 1' in third.request('monitor', '/metrics')[1]
    site.write()
    test.pawl_ok(*third.words(), '--reload')
    wait_until('its end', lambda: 'pawl.yaml' not in problems())


def prepare(test: Any, site: Site) -> Path:
    members = [f'{at.name}={at.host}:{site.ports["client"]}' for at in site.machines]
    test.pawl_ok('cluster', 'prepare', *members, '--out', test.path('prepared'))
    test.environment['PAWL_CONNECTION'] = test.path('prepared', 'admin.pawl')
    return Path(test.path('prepared', 'formation.json'))


@pytest.mark.integration
def test_changeover(test: Any) -> None:
    site = Site(test, 3)
    formation, first = prepare(test, site), site.machines[0]
    for at in site.machines:
        at.program = test.spawn(at.name, [
            test.pawld, '--data', at.data, '--name', at.name, '--formation', formation,
            '--peer', f'{at.host}:{site.ports["peer"]}',
            '--client', f'{at.host}:{site.ports["client"]}',
            '--http', f'{at.host}:{site.ports["monitor"]}'])
    for at in site.machines:
        at.expect(200, 'monitor', '/readyz?include=caught_up')
    first.deploy('shop', 'order', {'set': {'ok': True}})
    test.pawl_ok('secret', 'create', site.file, '--data', first.data)
    for at in site.machines:
        at.stop()
        at.start().wait_ready()
        test.pawl_ok('-n', 'shop', 'wf', 'start', 'order', '--id', at.name)
    wait_until('the new token', lambda: any('.join.' in name for name in first.credentials()))
    first.pawl('cluster', 'token', 'delete', 'formation')
    lose_disk(first)
    assert first.result('shop', 'n1') == {'ok': True}


def test_a_prepared_formation_keeps_its_credentials(test: Any) -> None:
    site = Site(test)
    test.pawl_ok('secret', 'create', site.file, '--formation', prepare(test, site))
    site.start()
    assert 'admin' in test.pawl_ok('auth', 'whoami').out
