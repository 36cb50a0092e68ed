"""A change interrupts no running step, and goes no further than the machine on which it fails."""
import os
import shutil
import threading
import time
from pathlib import Path

import pytest

from cluster import wait_until
from databases import server_start, sql_task
from machines import Site
from stub import Stub

ONCE = {'metadata': {'pawl': {'atMostOnce': True}}}


@pytest.mark.parametrize('duration_s', [0, pytest.param(35, marks=pytest.mark.slow)])
def test_running_steps_outlast_new_secrets_and_resources(test, duration_s):
    release = threading.Event()
    bank = Stub({'/pay': lambda _: (200, {}, {'paid': release.wait()}),
                 '/': lambda _: (200, {}, {})})
    test.defer(bank.close)
    test.defer(release.set)
    test.environment['PATH'] = '/usr/bin:/bin'
    test.write('token', 'first-0123456789abcdef')
    services = {'crm': {'url': bank.at(''), 'headers': {'X-Key': {'file': 'token'}}}}
    scripts = {'directory': 'attempt'}
    site = Site(test, namespaces={'shop': {
        'connect': {'allow': ['127.0.0.1']}, 'scripts': scripts, 'resources': {'api': services}}})
    [machine] = site.start()
    home = machine.data / 'parts/scripts-shop'

    def start(name, task):
        machine.deploy('shop', name, task)
        machine.pawl('-n', 'shop', 'wf', 'start', name, '--id', name)

    def key_of(service):
        start(service, {'call': f'api.{service}', 'with': {'method': 'get', 'path': '/'}})
        machine.result('shop', service)
        return bank.of('/')[-1].headers['x-key']

    def reload():
        """Returns the parts that got a new process."""
        before = machine.pids()
        site.write()
        test.pawl_ok(*machine.words(), '--reload')
        return {name for name, pid in machine.pids().items() if pid != before[name]}

    start('pay', {'call': 'http', 'with': {'method': 'post', 'endpoint': bank.at('/pay')}, **ONCE})
    start('job', {'run': {'shell': {'command': """printf kept >own; touch ~/started
        until test -e ~/go; do sleep 0.2; done; cat own"""}}, **ONCE})
    wait_until('both steps', lambda: bank.of('/pay') and (home / 'started').exists())
    first = machine.pids()

    os.replace(test.write('next', 'second-0123456789abcdef'), test.path('token'))
    assert key_of('crm') == 'second-0123456789abcdef'
    assert reload() == set() and machine.pids() == first

    test.write('other', 'third-0123456789abcdef')
    services['erp'] = {'url': bank.at(''), 'headers': {'X-Key': {'file': 'other'}}}
    assert reload() == {'connect/shop'}
    assert key_of('erp') == 'third-0123456789abcdef'
    scripts['concurrency'] = 3
    assert reload() == {'scripts/shop'}

    time.sleep(duration_s)  # beyond the grace period of a shutdown
    release.set()
    (home / 'go').touch()
    assert machine.result('shop', 'pay') == {'paid': True}
    assert machine.result('shop', 'job') == 'kept'
    assert len(bank.of('/pay')) == 1
    wait_until('the former processes to exit', lambda: not any(
        Path(f'/proc/{first[name]}').exists() for name in ('connect/shop', 'scripts/shop')))


@pytest.mark.slow
def test_a_shutdown_ends_the_steps_of_a_replaced_connector(test):
    test.environment['PATH'] = '/usr/bin:/bin'
    shop = {'connect': False, 'scripts': True}
    [machine] = Site(test, namespaces={'shop': shop}).start()
    home = machine.data / 'parts/scripts-shop'
    machine.deploy('shop', 'job', {'run': {'shell': {
        'command': 'cd; trap "touch ended; exit 1" TERM; touch started; sleep 600 & wait'}}})
    machine.pawl('-n', 'shop', 'wf', 'start', 'job')
    wait_until('the script', (home / 'started').exists)

    shop['scripts'] = False
    machine.site.write()
    test.pawl_ok(*machine.words(), '--reload')
    assert not (home / 'ended').exists()
    machine.stop()
    assert (home / 'ended').exists()


@pytest.mark.slow
def test_a_wrong_password_stops_at_the_first_machine(test):
    server = server_start(test, 'postgresql')
    test.write('url', server.url())
    machines = Site(test, 3, namespaces={'shop': {
        'connect': False, 'resources': {'sql': {'shop': {'url': {'file': 'url'}}}}}}).start()
    machines[0].deploy('shop', 'ask', sql_task('select 1', readOnly=True))
    before = {machine: machine.pids() for machine in machines}

    os.replace(test.write('next', server.url('wrong')), test.path('url'))
    [first] = wait_until('the failure', lambda: [at for at in machines if 'change' in at.parts()])
    others = [machine for machine in machines if machine is not first]
    for machine in others:
        machine.wait_log(f'restarting nothing while a changed part of {first.name}')
    first.stop()
    first.start().expect(503, 'monitor', '/readyz/change')

    server.disconnect('shop')  # so the others have to log in again
    others[0].pawl('-n', 'shop', 'wf', 'start', 'ask', '--wait')
    assert all(machine.wait_ready().pids() == before[machine] for machine in others)

    os.replace(test.write('next', server.url()), test.path('url'))
    for machine in machines:
        machine.wait_replaced(before[machine], 'sql/shop')


@pytest.mark.slow
def test_a_lost_machine_defers_restarts_and_serves_only_after_joining(test):
    os.mkdir(test.path('store'))
    site = Site(test, 3, files={'directory': 'store'})
    first, _, lost = site.start()
    first.pawl('auth', 'create', 'ada', '--can', 'admin', '--out', test.path('ada'))
    token = test.pawl_ok('auth', 'token', '--connection', test.path('ada')).out.strip()
    lost.stop()
    shutil.rmtree(lost.data)

    before = first.wait_ready().pids()
    site.settings['node']['workerLease'] = '3m'
    site.write()
    assert 'until the cluster can spare it' in test.pawl_ok(*first.words(), '--reload').err
    assert first.pids() == before

    lost.start().expect(503, 'monitor', '/readyz/gateway')
    wait_until('the gateway', lambda: lost.request('monitor', '/readyz/gateway')[0] == 200, 240)
    assert lost.request('http', '/v1/namespaces/shop/files', 'x', token)[0] == 201
    first.wait_replaced(before, 'node')


@pytest.mark.slow
def test_a_recovery_explains_empty_replacements(test):
    survivor, *others = Site(test, 3).start()
    for machine in others:
        machine.stop()
    for machine in others:
        shutil.rmtree(machine.data)
        machine.start().wait_log('has no cluster yet')

    wait_until('the problem', lambda: 'if it runs with an empty directory' in test.pawl(
        '--connection', survivor.data / 'pawl.sock', 'cluster', 'status').out)
    survivor.stop()
    rejected = test.pawl('offline', 'recover', '--data', survivor.data, '--yes')
    assert 'with empty directories, and start them after the recovery' in rejected.err


def test_a_reload_explains_a_supervisor_without_its_socket(test):
    [machine] = Site(test).start()
    (machine.data / 'parts/reload.sock').unlink()
    assert 'restart it to load the installed release' in test.pawl(*machine.words(), '--reload').err


def test_a_reload_rejects_a_mistyped_store(test):
    site = Site(test)
    [machine] = site.start()
    before = machine.pids()
    site.settings['files'] = {'directory': 'store'}
    site.write()
    rejected = test.pawl(*machine.words(), '--reload')
    assert rejected.code == 2 and "correct 'files.directory'" in rejected.err
    assert machine.pids() == before

    os.mkdir(test.path('store'))
    test.pawl_ok(*machine.words(), '--reload')
    os.rename(test.path('store'), test.path('away'))
    machine.reload()  # the store that is in use may be down
