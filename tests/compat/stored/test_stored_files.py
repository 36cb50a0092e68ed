"""A shared file store with a deleted file, its backups, and a staging copy with its own store."""

import json
import shutil
from pathlib import Path
from typing import Any

import pytest
from cluster import wait_until
from machines import Machine, Site
from releases import WITH_KEYED_SCHEDULES, Release
from stored.sample import Kind, Sample, each_sample


def _machine(test: Any, store: str = 'store', data: str = 'n1', **settings: Any) -> Machine:
    Path(test.path(store)).mkdir(exist_ok=True)
    (machine,) = Site(test, files={'directory': store}, **settings).machines
    machine.data = Path(test.path(data))
    return machine


def _run(machine: Machine, *words: Any) -> Any:
    return machine.test.pawl('--connection', machine.data / 'pawl.sock', *words)


def _restore(machine: Machine, backup: str, *options: str) -> None:
    machine.test.pawl_ok('backup', 'restore', machine.test.path(backup), '--data', machine.data,
                         '--config', machine.site.file, *options)


def _record(test: Any, _: Release) -> dict[str, str]:
    machine, keys = _machine(test).start().wait_ready(), {}
    machine.deploy_plain('default', 'hold', {'call': 'unserved'})
    for text in ('kept', 'deleted'):
        reference = machine.pawl('file', 'put', test.write('upload', text))
        machine.pawl('wf', 'start', 'hold', '--id', text, '-i', json.dumps(reference))
        keys[text] = reference['$file']
    forced = ['--force'] if '--force' in test.pawl_ok('file', 'rm', '--help').out else []
    assert _run(machine, 'file', 'rm', keys['deleted'], *forced).code == 0
    machine.pawl('backup', 'create', test.path('backup'))

    (mark,) = Path(test.path('store')).glob('.store-*')
    mark.unlink()
    assert _run(machine, 'backup', 'create', test.path('backup')).code != 0
    mark.touch()
    machine.stop()

    folder = Path(test.path('backups'))
    folder.mkdir()
    machine = _machine(test, backup={'every': '1d', 'keep': 2, 'to': folder.name}).start()
    (scheduled,) = wait_until('the scheduled backup', lambda: list(folder.glob('pawl-*.backup')))
    wait_until('the backup to finish', lambda: not machine.parts()['backup']['pid'])
    machine.stop()

    copy = _machine(test, 'staging-store', 'staging')
    _restore(copy, 'backup', '--copy')
    copy.start().wait_ready().stop()
    return {**keys, 'manual': 'backup', 'incomplete': 'backup.missing-files',
            'scheduled': f'backups/{scheduled.name}'}


KINDS = (Kind('files', WITH_KEYED_SCHEDULES, _record, ('n1', 'store', 'backup*', 'staging*')),)


@pytest.mark.parametrize('source', ['directory', 'manual', 'scheduled', 'incomplete'])
@each_sample(*KINDS)
def test_the_store_knows_its_kept_and_deleted_files(test: Any, sample: Sample, source: str) -> None:
    stored, store = sample.unpack(test), Path(test.path('store'))
    if source == 'directory':
        machine = _machine(test)
    else:
        shutil.rmtree(store)
        machine = _machine(test, data='restored')
        _restore(machine, stored[source], '--resume')
    machine.start().wait_ready()

    assert _run(machine, 'file', 'get', stored['kept'], '-').out == 'kept'
    assert _run(machine, 'file', 'get', stored['deleted'], '-').code == 3
    created = _run(machine, 'backup', 'create', test.path('monday'))
    assert created.code == 0 and 'in the backup' not in created.err

    (store / stored['kept']).unlink()
    created = _run(machine, 'backup', 'create', test.path('tuesday'))
    assert created.code != 0 and stored['kept'] in created.err


@each_sample(*KINDS)
def test_a_staging_copy_keeps_its_store(test: Any, sample: Sample) -> None:
    stored, copy = sample.unpack(test), _machine(test, 'staging-store', 'staging')
    _restore(copy, stored['manual'], '--copy', '--once')
    assert _run(copy.start().wait_ready(), 'file', 'get', stored['kept'], '-').out == 'kept'
