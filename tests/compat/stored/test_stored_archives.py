"""Indexed archives with files and audit records, also after an erasure, and a machine in
maintenance."""

import json
import subprocess
from pathlib import Path
from typing import Any

from answers import lost_values
from cluster import wait_until
from machines import Machine, Site
from releases import WITH_INDEXED_ARCHIVES, WITH_RUN_LIMITS, Release
from stored.sample import Kind, Sample, each_sample

RUNS = ('first', 'second')


def _archiving_machine(test: Any) -> Machine:
    folder = Path(test.path('archive'))
    folder.mkdir(exist_ok=True)
    (machine,) = Site(test, archive={'to': str(folder), 'every': '1s'},
                      namespaces={'shop': {'archiveAfter': '1s', 'connect': False}}).machines
    return machine


def _archive_run(machine: Machine, name: str) -> None:
    """Archives a run whose input is a file that contains the run's name."""
    file = machine.pawl('-n', 'shop', 'file', 'put', machine.test.write('upload', name))
    machine.pawl('-n', 'shop', 'wf', 'start', 'order', '--id', name, '-i', json.dumps(file),
                 '--wait')
    wait_until('the archiving', lambda: not machine.pawl('-n', 'shop', 'wf', 'ls')['workflows'])


def _read_archived(test: Any, name: str) -> Any:
    options = '-n', 'shop', '--archive', test.path('archive'), '-o', 'json'
    return {verb: test.pawl_ok('wf', verb, name, *options).json for verb in ('show', 'history')}


def _audit_lines(test: Any) -> list[str]:
    days = sorted(Path(test.path('archive')).glob('_audit/*.jsonl'))
    return [line for day in days for line in day.read_text().splitlines()]


def _wait_audited(test: Any, definition: str) -> None:
    wait_until('the audit record', lambda: any(definition in line for line in _audit_lines(test)))


def _record_archive(test: Any, _: Release) -> Any:
    machine = _archiving_machine(test).start().wait_ready()
    machine.deploy_plain('shop', 'order', {'set': {'done': True}})
    for name in RUNS:
        _archive_run(machine, name)
    _wait_audited(test, 'workflows-archived')
    machine.stop()

    return {'runs': {name: _read_archived(test, name) for name in RUNS},
            'audit': _audit_lines(test)}


def _erase(machine: Machine, name: str) -> Any:
    return machine.pawl('-n', 'shop', 'batch', 'delete', '--archive', machine.test.path('archive'),
                        '--query', f'@workflowId = "{name}"', '--yes')


def _archived_bytes(test: Any) -> bytes:
    paths = [path for path in Path(test.path('archive', 'shop')).rglob('*') if path.is_file()]
    return subprocess.check_output(['zstdcat', '--force', *paths])


def _record_erasure(test: Any, _: Release) -> Any:
    """The runs share one file of the archive, which the erasure rewrites."""
    machine = _serving_machine(test).start().wait_ready()
    machine.deploy_plain('shop', 'order', {'set': {'done': True}})
    for name in (*RUNS, 'forgotten'):
        file = machine.pawl('-n', 'shop', 'file', 'put', test.write('upload', name))
        machine.pawl('-n', 'shop', 'wf', 'start', 'order', '--id', name, '-i', json.dumps(file),
                     '--wait')
    machine.stop()

    machine = _archiving_machine(test).start().wait_ready()
    wait_until('the archiving', lambda: not machine.pawl('-n', 'shop', 'wf', 'ls')['workflows'])
    assert len([*Path(test.path('archive', 'shop')).glob('*.zst')]) == 1
    assert _erase(machine, 'forgotten')['count'] == 1
    _wait_audited(test, 'archive-erasure-started')
    machine.stop()
    return {name: _read_archived(test, name) for name in RUNS}


def _serving_machine(test: Any) -> Machine:
    (machine,) = Site(test, namespaces={'shop': {}}).machines
    return machine


def _record_maintenance(test: Any, _: Release) -> None:
    machine = _serving_machine(test).start().wait_ready()
    machine.pawl('node', 'maintain', machine.name)
    wait_until('the mark', (machine.data / 'maintenance').exists)
    machine.stop()


KINDS = ARCHIVE, ERASED, MAINTENANCE = (
    Kind('indexed-archive', WITH_INDEXED_ARCHIVES, _record_archive, ('n1', 'archive')),
    Kind('erased-archive', WITH_RUN_LIMITS, _record_erasure, ('n1', 'archive')),
    Kind('maintenance', WITH_INDEXED_ARCHIVES, _record_maintenance, ('n1',)))


@each_sample(ARCHIVE)
def test_an_indexed_archive_is_read_and_continued(test: Any, sample: Sample) -> None:
    stored = sample.unpack(test)
    machine = _archiving_machine(test).start().wait_ready()
    _archive_run(machine, 'third')
    machine.deploy_plain('shop', 'upgraded', {'set': {'done': True}})
    _wait_audited(test, 'upgraded')
    machine.stop()

    assert lost_values(stored['runs'], {name: _read_archived(test, name) for name in RUNS}) == []
    for name in (*RUNS, 'third'):
        key = _read_archived(test, name)['show']['input']['$file']
        assert Path(test.path('archive', 'shop', 'files', key)).read_text() == name

    # The last stored record counts archived runs, and can have grown since it was written.
    lines = _audit_lines(test)
    records = [json.loads(line) for line in lines]
    assert lines[:len(stored['audit']) - 1] == stored['audit'][:-1]
    assert [int(record['id']) for record in records] == list(range(1, len(records) + 1))
    assert sum(record.get('count', 0) for record in records) == len(RUNS) + 1


@each_sample(ERASED)
def test_an_erased_archive_keeps_the_other_runs(test: Any, sample: Sample) -> None:
    stored = sample.unpack(test)
    machine = _archiving_machine(test).start().wait_ready()
    _archive_run(machine, 'third')
    assert lost_values(stored, {name: _read_archived(test, name) for name in RUNS}) == []
    assert test.pawl('wf', 'show', 'forgotten', '--archive', test.path('archive'),
                     namespace='shop').code == 3

    assert _erase(machine, 'forgotten')['count'] == 0
    assert _erase(machine, 'second')['count'] == 1
    assert lost_values(stored['first'], _read_archived(test, 'first')) == []
    files = Path(test.path('archive', 'shop', 'files')).glob('shop/*')
    assert sorted(path.read_text() for path in files) == ['first', 'third']
    assert not any(name in _archived_bytes(test) for name in (b'forgotten', b'second'))


@each_sample(MAINTENANCE)
def test_a_machine_stays_in_maintenance_until_it_is_resumed(test: Any, sample: Sample) -> None:
    sample.unpack(test)
    machine = _serving_machine(test).start()
    machine.wait_log('gateway is ready')
    assert machine.request('monitor', '/readyz')[1].startswith('in maintenance')
    assert 'connect/shop' not in machine.parts()

    machine.pawl('node', 'resume', machine.name, '--wait')
    assert machine.wait_ready().parts()['connect/shop']['state'] == 'ready'
