"""Restores, promotions and removals under pawl serve, by the commands of the manual."""
import json
import os
import re
import shutil
import time
from pathlib import Path
from typing import Any

import pytest

from cluster import wait_until
from machines import Machine, Site
from runbooks import Manual, wait_roles

OUTWARD = {'scripts/shop', 'backup'}


def open_site(test: Any, count: int) -> Site:
    Path(test.path('backups')).mkdir()
    return Site(test, count, backup={'every': '1d', 'keep': 2, 'to': 'backups'},
                namespaces={'shop': {'connect': False, 'scripts': True}})


def deploy_refund(machine: Machine) -> None:
    machine.deploy('shop', 'refund', {'run': {'shell': {'command': 'echo refund >>$HOME/books'}},
                                      'metadata': {'pawl': {'atMostOnce': True}}})


def books(machine: Machine) -> list[str]:
    path = machine.data / 'parts/scripts-shop/books'
    return path.read_text().split() if path.exists() else []


def back_up(machine: Machine) -> None:
    path = machine.test.path('monday.pawl')
    created = machine.pawl('backup', 'create', path)
    inspected = machine.pawl('backup', 'inspect', path)
    assert created == {'bytes': Path(path).stat().st_size, 'entry': inspected['entry']}


def problems(machine: Machine) -> list[str]:
    return [each['reason'] for each in machine.pawl('cluster', 'status')['problemReasons']]


def run_count(machine: Machine) -> int:
    return int(machine.pawl('-n', 'shop', 'wf', 'count')['count'])


def test_a_staging_copy(test: Any) -> None:
    site = open_site(test, 1)
    site.settings['namespaces']['shop']['scripts'] = False
    site.write()
    [machine] = site.start()
    deploy_refund(machine)
    machine.deploy('shop', 'tick', {'set': {'a': 1}}, schedule={'every': {'seconds': 1}})
    machine.pawl('-n', 'shop', 'wf', 'start', 'refund', '--id', 'open')
    machine.pawl('auth', 'create', 'app', '--can', 'admin', '--out', test.path('app.pawl'))
    token = test.pawl_ok('auth', 'token', '--connection', test.path('app.pawl')).out.strip()
    machine.expect(200, 'http', '/v1/whoami', token=token)
    back_up(machine)
    machine.stop()

    def backups() -> set[Path]:
        return set(Path(test.path('backups')).iterdir())
    before, machine.data = backups(), Path(test.path('staging'))
    site.settings['namespaces']['shop']['scripts'] = True
    site.write()
    manual = Manual(site, staging=machine)
    manual.run('reference/recovery.md', 'A copy for staging')
    machine.wait_log('the cluster is paused; connectors')
    machine.wait_ready().stop()
    machine.start().wait_log('the cluster is paused; connectors')
    count = run_count(machine.wait_ready())

    socket = ('--connection', machine.data / 'pawl.sock', '-n', 'shop')
    test.spawn('worker', test.words(*socket, 'run', '--type', 'mine', '--', 'true'))
    machine.deploy('shop', 'new', {'call': 'mine'})
    wait_until('the worker', lambda: machine.pawl('-n', 'shop', 'worker', 'ls')['workers'])
    test.pawl_ok(*machine.words(), '--reload')
    time.sleep(1.5)  # the schedule is due
    assert run_count(machine) == count
    machine.pawl('-n', 'shop', 'wf', 'start', 'new', '--id', 'new')
    assert 'cluster is paused' in test.pawl(*socket, 'events').err
    for workflow in ('open', 'new'):
        why = test.pawl_ok(*socket, 'wf', 'why', workflow)
        assert 'cluster is paused' in why.out and 'pawl cluster resume' in why.out + why.err
    assert set(machine.parts()) == {'node', 'gateway'}
    assert backups() == before and not books(machine)
    assert problems(machine) == ['cluster-paused'] and machine.pawl('node', 'status')['paused']
    assert re.search(r'^pawl_cluster_paused\S* 1', machine.request('monitor', '/metrics')[1], re.M)
    machine.expect(401, 'http', '/v1/whoami', token=token)
    assert 'app' not in machine.credentials()

    back_up(machine)
    manual.run('reference/recovery.md', 'A copy for staging', 1)
    for workflow in ('open', 'new'):
        machine.result('shop', workflow)
    wait_until('a backup', lambda: backups() > before)
    wait_until('the schedule', lambda: run_count(machine) > count + 1)
    machine.stop()
    assert 'paused' not in machine.start().wait_ready().pawl('node', 'status')
    assert books(machine) == ['refund'] and 'cluster-resumed' in json.dumps(machine.pawl('audit'))

    machine.stop()
    machine.data = Path(test.path('again'))
    restored = test.pawl_ok('backup', 'restore', test.path('monday.pawl'), '--data', machine.data,
                            '--config', site.file)
    assert 'start pawl serve here' in restored.out and 'cluster voters' not in restored.out
    assert 'paused: true' in restored.out and 'pawl cluster resume' in restored.out
    assert machine.start().wait_ready().pawl('node', 'status')['paused']


def test_growth_a_lost_majority_and_a_restore(test: Any) -> None:
    site = Site(test, 3)
    first, *others = machines = site.machines
    nodes, manual = site.settings.pop('nodes'), Manual(site)
    site.write()
    first.start().wait_ready().deploy('shop', 'kept', {'set': {'kept': True}})
    first.pawl('-n', 'shop', 'wf', 'start', 'kept', '--id', 'w')
    file = first.pawl('file', 'put', test.write('scan', '"scan"'))['$file']

    def check() -> None:
        wait_roles(machines)
        wait_until('every problem to end', lambda: not problems(first))
        assert others[0].result('shop', 'w') == {'kept': True}
        assert others[0].pawl('file', 'get', file, '-') == 'scan'

    def lose(*lost: Machine) -> None:
        for machine in lost:
            machine.program.terminate()
        for machine in lost:
            machine.program.wait()
            shutil.rmtree(machine.data)

    Path(test.path('store')).mkdir()
    manual.run('reference/file-store.md', 'Moving the store')
    site.settings |= {'nodes': nodes, 'files': {'directory': 'store'}}
    site.write()
    manual.run('reference/cluster.md', 'From one node to three')
    check()
    back_up(first)
    lose(*others)
    manual.run('operating/recovery.md', 'The quorum is lost')
    manual.run('operating/recovery.md', 'Resume')
    check()
    lose(*machines)
    manual.run('operating/recovery.md', 'Restore')
    manual.run('operating/recovery.md', 'Resume')
    check()


def test_three_machines_get_a_file_store(test: Any) -> None:
    site = Site(test, 3)
    machines = site.start()
    Path(test.path('store')).mkdir()
    site.settings['files'] = {'directory': 'store'}
    site.write()

    Manual(site).run('reference/file-store.md', 'Several machines')
    file = machines[0].wait_ready().pawl('file', 'put', test.write('scan', '"scan"'))['$file']
    assert [at.wait_ready().pawl('file', 'get', file, '-') for at in machines] == ['scan'] * 3


def add_standby(site: Site) -> Machine:
    far = Machine(site, len(site.machines) + 1)
    far.name = 'far'
    site.settings['nodes'].append({'name': far.name, 'host': far.host, 'standby': True})
    site.write()
    return far


@pytest.mark.slow
def test_a_standby_is_promoted_and_returns(test: Any) -> None:
    site = open_site(test, 3)
    near = site.start()
    deploy_refund(near[0])
    far = add_standby(site)
    manual = Manual(site, far=far)
    manual.run('reference/standby.md', 'Set up a standby')
    wait_roles(near, far)
    far.wait_log('this machine is a standby')
    assert not far.wait_ready().parts().keys() & OUTWARD
    near[0].pawl('-n', 'shop', 'limit', 'pause', 'shell')
    near[0].pawl('-n', 'shop', 'wf', 'start', 'refund', '--id', 'open')
    near[0].pawl('auth', 'create', 'app', '--can', 'admin', '--out', test.path('app.pawl'))
    token = test.pawl_ok('auth', 'token', '--connection', test.path('app.pawl')).out.strip()
    index = max(int(machine.pawl('node', 'status')['commitIndex']) for machine in near)
    wait_until('the standby', lambda: int(far.pawl('node', 'status')['syncedIndex']) >= index)
    for machine in near:
        machine.stop()

    manual.run('reference/standby.md', 'When the first site is lost')
    far.expect(200, 'http', '/v1/namespaces/shop/workflows/open', token=token)
    far.pawl('-n', 'shop', 'limit', 'resume', 'shell')
    far.result('shop', 'open')
    assert books(far) == ['refund'] and far.wait_ready().parts().keys() >= OUTWARD

    worker = Path('/proc', str(far.pids()['scripts/shop']))
    assert worker.exists()
    manual.run('reference/standby.md', 'The way back')
    wait_until('its parts to stop', lambda: set(far.parts()) == {'node'} and not worker.exists())
    manual.run('reference/standby.md', 'The way back', 1)
    wait_roles(near, far)
    near[0].result('shop', 'open')
    assert not any(map(books, near))


def test_a_promoted_standby_is_backed_up_without_the_file_store(test: Any) -> None:
    site, store = open_site(test, 1), Path(test.path('store'))
    [first] = site.machines
    store.mkdir()
    site.settings |= {'nodes': [{'name': first.name, 'host': first.host}],
                      'files': {'directory': 'store'}}
    far = add_standby(site)
    test.pawl_ok('secret', 'create', site.file)
    wait_roles([first.start()], far.start())
    for machine in (first, far):
        wait_until('the recorded store', (machine.data / 'parts/files.identity').is_symlink)

    # The scheduled backup may have run before the store was recorded.
    first.pawl('backup', 'create', test.path('last.pawl'))
    [mark] = store.parent.glob('*.files/.store-*')
    index = int(first.pawl('node', 'status')['commitIndex'])
    wait_until('its log', lambda: int(far.pawl('node', 'status')['syncedIndex']) >= index)
    first.stop()
    shutil.rmtree(store)

    Manual(site, far=far).run('reference/standby.md', 'When the first site is lost')
    series = f'backups/pawl-{wait_until("far", lambda: far.pawl("node", "status"))["clusterId"]}-*'
    wait_until('an incomplete backup', lambda: list(store.parent.glob(f'{series}.missing-files')))

    shutil.copytree(mark.parent, store)
    wait_until('a complete one', lambda: list(store.parent.glob(f'{series}.backup')))


def test_a_standby_takes_part_in_the_founding(test: Any) -> None:
    site = Site(test)
    [first] = site.machines
    site.settings['nodes'] = [{'name': first.name, 'host': first.host}]
    far = add_standby(site)
    test.pawl_ok('secret', 'create', site.file)
    first.start().wait_log('waiting for an initial member to answer')
    far.start()
    wait_roles([first], far)
    assert first.pawl('node', 'status')['targetVoters'] == 1

    for machine in (first, far):
        machine.stop()
    owner = os.geteuid() or 1
    os.chown(far.data, owner, -1)
    done = test.pawl_ok('offline', 'recover', '--data', far.data, '--yes')
    for path in (far.data, *far.data.rglob('*')):
        assert path.stat().st_uid == owner
        os.chown(path, os.geteuid(), -1)
    assert 'asOf' in done.out and far.start().wait_ready().pawl('node', 'status')['paused']


@pytest.mark.integration
def test_a_removed_machine_loses_its_credentials(test: Any) -> None:
    site = open_site(test, 3)
    first, second, third = site.start()
    third.stop()

    def owners() -> set[str]:
        return {name.partition('@')[2] for name in first.credentials()} - {''}
    assert owners() == {'n1', 'n2', 'n3'}
    wait_until('the removal', lambda: first.pawl('cluster', 'remove', 'n2', 'n3', '--voters', '1'))
    wait_until('its parts to stop', lambda: set(second.parts()) == {'node'})
    wait_until('the credentials to go', lambda: owners() == {'n1'}, 120, every_s=1)
