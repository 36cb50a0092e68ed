"""What `pawl serve` keeps: pawl.yaml, the secret file, its directory, files and backups."""

import json
import re
import shutil
from pathlib import Path

import pytest
import yaml
from cluster import wait_until
from machines import Site
from releases import WITH_SERVE
from stored.sample import Kind, each_sample
from stub import Stub

HOOKS = 'https://hooks.example'
CONTENT = 'item,amount\nbook,20\n'


def _wait_for_callback(test, machine):
    """Returns the path that completes a run."""
    service = Stub({'/': lambda _: (202, {}, {})})
    test.defer(service.close)
    machine.deploy_plain('shop', 'order', {
        'call': 'http', 'metadata': {'pawl': {'callback': {'secret': 'done'}}},
        'with': {'method': 'post', 'endpoint': service.at('/'),
                 'body': {'to': '${ $secrets.done }'}},
    }, use={'secrets': ['done']})
    machine.pawl('-n', 'shop', 'wf', 'start', 'order', '--id', 'order')
    wait_until('the step to wait for its callback', lambda: 'step-detached' in [
        row['event'] for row in machine.pawl('-n', 'shop', 'wf', 'history', 'order')['events']])
    return json.loads(service.of('/')[0].body)['to'].removeprefix(HOOKS)


def _store_file(test, machine):
    """Starts a run that reads a file after a signal."""
    reference = machine.pawl('-n', 'shop', 'file', 'put', test.write('orders.csv', CONTENT))
    machine.deploy_plain('shop', 'reader', {'do': [
        {'hold': {'listen': {'to': {'one': {'with': {'type': 'go'}}}}}},
        {'read': {'call': 'pawl.file.read', 'with': {'file': '${ $workflow.input }'}}}]})
    machine.pawl('-n', 'shop', 'wf', 'start', 'reader', '--id', 'reader', '-i',
                 json.dumps(reference))


def _record(test, release):
    site = Site(test, webhooks={'url': HOOKS}, namespaces={
        'shop': {'connect': {'allow': ['127.0.0.1']}, 'webhooks': {'callbacks': True}}})
    (machine,) = site.start()
    callback = _wait_for_callback(test, machine)
    if release.has_files:
        _store_file(test, machine)
    test.pawl_ok('--connection', machine.data / 'pawl.sock',
                 'backup', 'create', test.path('backup'))
    machine.stop()

    # Only now, because the first scheduled backup is written immediately.
    folder = Path(test.path('backups'))
    folder.mkdir()
    site.settings['backup'] = {'every': '1d', 'keep': 2, 'to': folder.name}
    site.write()
    machine.start().wait_ready()
    (scheduled,) = wait_until('the scheduled backup', lambda: list(folder.glob('pawl-*.backup')))
    wait_until('the backup to finish', lambda: not machine.parts()['backup']['pid'])
    machine.stop()
    return {'callback': callback, 'backup': 'backup', 'scheduled': f'backups/{scheduled.name}'}


def _record_secret(test, _):
    first, *_ = Site(test, 3).start()
    return _cluster_key(test, first)


def _cluster_key(test, machine):
    machine.pawl('auth', 'create', 'guest', '--can', '*/read', '--out', test.path('guest'))
    return re.search(r'cluster=([^&]+)', Path(test.path('guest')).read_text())[1]


KINDS = MACHINE, SECRET = (
    Kind('serve', WITH_SERVE, _record, ('n1', 'pawl.yaml', 'backup*')),
    Kind('secret', WITH_SERVE, _record_secret, ('pawl.yaml', 'pawl.secret')),
)


@each_sample(SECRET)
def test_secret_founds_a_cluster_with_the_same_key(test, sample):
    if not test.is_isolated:
        pytest.skip('the secret is bound to the recorded ports, which need a network namespace')
    site = Site(test, 3)
    key = sample.unpack(test)
    site.ports = yaml.safe_load(site.file.read_text())['ports']

    machines = [machine.start() for machine in site.machines]
    first, *_ = [machine.wait_ready() for machine in machines]
    assert _cluster_key(test, first) == key


@pytest.mark.parametrize('source', ['directory', 'backup', 'scheduled'])
@each_sample(MACHINE)
def test_open_runs_finish(test, sample, source):
    stored = sample.unpack(test)
    settings = yaml.safe_load(Path(test.path('pawl.yaml')).read_text())
    del settings['ports']
    site = Site(test, **settings)
    (machine,) = site.machines
    if source != 'directory':
        shutil.rmtree(machine.data)
        test.pawl_ok('backup', 'verify', test.path(stored[source]))
        test.pawl_ok('backup', 'restore', '--resume', test.path(stored[source]),
                     '--config', site.file, '--data', machine.data)
    site.start()

    machine.expect(200, 'webhooks', stored['callback'], {'paid': True})
    assert machine.result('shop', 'order') == {'paid': True}
    if sample.release.has_files:
        machine.pawl('-n', 'shop', 'wf', 'signal', 'reader', 'go')
        assert machine.result('shop', 'reader') == CONTENT
    machine.stop()
