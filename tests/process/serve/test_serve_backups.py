"""Backups under pawl serve while the file store or their own storage fails."""
import json
import os
import re
import shutil
import time
from pathlib import Path
from typing import Any

import pytest

from backed_up import Shop, named
from cluster import wait_until
from hung_mount import cover, hang, own_mounts
from machines import Machine, Site


@pytest.mark.parametrize('outage', ['absent', 'hung'])
def test_a_backup_without_the_store_names_the_missing_files(test: Any, outage: str) -> None:
    own_mounts()
    shop = Shop(test).open()
    early = shop.hold('early')
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    complete, late = shop.manual.read_bytes(), shop.hold('late')

    release = hang(test, shop.store) if outage == 'hung' else cover(test, shop.store, 'tmpfs')
    created = shop.pawl('backup', 'create', shop.manual)
    release()
    assert created.code != 0 and 'missing 1 of the 2 files' in created.err
    assert shop.manual.read_bytes() == complete
    verified = test.pawl_ok('backup', 'verify', shop.manual)
    assert not verified.err and 'no damage was found' in verified.out
    assert re.search(r'^NAME +CLIENT$', verified.out, re.M)

    incomplete = Path(f'{shop.manual}.missing-files')
    assert test.pawl('backup', 'inspect', incomplete).code != 0
    assert named(test.pawl('backup', 'verify', incomplete)) == [late]
    assert shop.restore(incomplete).code == 0, 'the store has survived'

    for key in (early, late):
        (shop.store / key).unlink()
    restored = shop.restore(incomplete)
    assert restored.code != 0 and named(restored) == [late]
    assert shop.pawl('file', 'get', early, '-').out == 'early'
    assert shop.pawl('wf', 'show', 'late').code == 0


def test_scheduled_backups_continue_and_keep_the_complete_one(test: Any) -> None:
    shop = Shop(test)
    shop.site.settings['backup'] = {'every': '2s', 'keep': 1, 'to': str(shop.backups)}
    key = shop.open().hold('scan')
    wait_until('a complete backup', lambda: list(shop.backups.glob('*.backup')))
    wait_until('a copy', lambda: list(shop.backups.glob(f'*.files/{key}')))

    def incomplete() -> set[Path]:
        return set(shop.backups.glob('*.missing-files'))
    [mark] = shop.store.glob('.store-*')
    mark.unlink()
    shop.machine.wait_log('missing 0 of the 1 files')
    first = wait_until('an incomplete backup', incomplete)
    wait_until('its successor', lambda: not incomplete() & first)
    wait_until('the problem', lambda: 'is missing stored files' in shop.problem())
    test.pawl_ok('backup', 'verify', max(shop.backups.glob('*.backup')))

    mark.touch()
    wait_until('a complete backup', lambda: not incomplete() and not shop.problem())


def test_a_changed_byte_is_found_and_never_copied(test: Any) -> None:
    shop = Shop(test).open()
    key = shop.hold('pay100')
    stored, copy = shop.store / key, Path(f'{shop.manual}.files', key)
    stored.write_text('pay900')
    created = shop.pawl('backup', 'create', shop.manual)
    assert created.code != 0 and key in created.err and not copy.exists()

    stored.write_text('pay100')
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    copy.write_text('pay900')
    for options in ((), ('--boot',)):
        verified = test.pawl('backup', 'verify', shop.manual, *options)
        assert verified.code != 0 and named(verified) == [key]
        assert 'no damage' not in verified.out

    stored.unlink()
    restored = shop.restore(shop.manual)
    assert restored.code != 0 and named(restored) == [key] and not stored.exists()

    # An intact file repairs a corrupt one, in either direction.
    stored.write_text('pay100')
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    stored.write_text('pay900')
    assert shop.restore(shop.manual).code == 0
    assert stored.read_text() == 'pay100'


@pytest.mark.parametrize('is_scheduled', [False, True])
def test_the_copy_of_a_lost_file_is_kept_and_restored(test: Any, is_scheduled: bool) -> None:
    shop = Shop(test).open()
    key, backup = shop.hold('scan'), shop.manual
    if is_scheduled:
        cluster = shop.machine.pawl('node', 'status')['clusterId']
        backup = shop.backups / f'pawl-{cluster}-20200101T000000Z-1.backup'
    assert 'in the backup' not in shop.pawl('backup', 'create', backup).err
    [copy] = shop.backups.glob(f'*.files/{key}')
    os.utime(copy, (1, 1))
    (shop.store / 'default').rename(test.path('lost'))

    created = shop.pawl('backup', 'create', backup)
    assert created.code == 0 and f'only in the backup: {key}' in created.err
    assert not test.pawl_ok('backup', 'verify', backup).err
    assert shop.restore(backup).code == 0
    assert shop.pawl('file', 'get', key, '-').out == 'scan'

    copy.unlink()
    assert named(test.pawl('backup', 'verify', backup)) == [key]


def test_the_copy_of_a_deleted_file_expires(test: Any) -> None:
    shop = Shop(test).open()
    key, cluster = shop.hold('scan'), shop.machine.pawl('node', 'status')['clusterId']
    backup = shop.backups / f'pawl-{cluster}-20200101T000000Z-1.backup'
    assert shop.pawl('backup', 'create', backup).code == 0
    [copy] = shop.backups.glob(f'*.files/{key}')
    os.utime(copy, (1, 1))

    assert shop.pawl('file', 'rm', '--force', key).code == 0
    created = shop.pawl('backup', 'create', backup)
    assert created.code == 0 and 'in the backup' not in created.err
    assert not copy.exists()


def test_backups_are_incomplete_until_a_loss_is_accepted(test: Any) -> None:
    shop = Shop(test).open()
    lost, deleted = shop.hold('lost'), shop.hold('deleted')
    for key in (lost, deleted):
        assert shop.pawl('file', 'rm', '--force', key).code == 0
    assert shop.machine.pawl('file', 'put', test.write('again', 'lost'))['$file'] == lost
    (shop.store / lost).unlink()

    created = shop.pawl('backup', 'create', shop.manual)
    assert created.code != 0 and lost in created.err and not shop.manual.exists()
    assert named(test.pawl('backup', 'verify', f'{shop.manual}.missing-files')) == [lost]

    assert shop.pawl('file', 'rm', '--force', lost).code == 3
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    assert not test.pawl_ok('backup', 'verify', shop.manual).err

    late = shop.hold('late')
    (shop.store / 'default').rename(test.path('away'))
    assert shop.pawl('backup', 'create', shop.manual).code != 0, 'its folder has the key'
    created = shop.pawl('backup', 'create', shop.backups / 'tuesday')
    assert created.code == 0 and f'not in the backup: {late} (workflow late ' in created.err

    # The restored store knows which files were deleted, and notices the next loss.
    assert shop.restore(shop.manual).code == 0
    assert shop.pawl('backup', 'create', shop.backups / 'wednesday').code == 0
    (shop.store / shop.hold('next')).unlink()
    assert shop.pawl('backup', 'create', shop.backups / 'thursday').code != 0


def test_a_reference_of_another_store_only_warns(test: Any) -> None:
    shop = Shop(test).open()
    own = shop.machine.pawl('file', 'put', test.write('upload', 'own'))
    foreign = {name: {**own, '$file': f'{space}/{digit * 24}{own["$file"][-40:]}'}
               for name, space, digit in (('small', 'default', 'a'), ('large', 'default', 'b'),
                                          ('far', 'other', 'c'))}
    foreign['bare'] = {'$file': f'default/{"d" * 64}'}
    warnings = [f'default/{"e" * 64} (in no run;']
    shop.machine.deploy('default', 'fixed', {'set': {'$file': f'default/{"e" * 64}'}})
    for name, file in foreign.items():
        given = json.dumps([file, 'x' * 50_000 * (name == 'large')])
        run = shop.machine.pawl('wf', 'start', 'hold', '--id', name, '-i', given)['run']
        warnings.append(f'{file["$file"]} (workflow {name} in default, run {run})')

    # The first backup has the runs in its log entries, and the second in its rows.
    for _ in range(2):
        for ran in (shop.pawl('backup', 'create', shop.manual),
                    test.pawl('backup', 'verify', shop.manual), shop.restore(shop.manual)):
            assert ran.code == 0 and all(each in ran.err for each in warnings), ran.err

    shop.machine.pawl('wf', 'start', 'hold', '-i', json.dumps(dict(reversed(own.items()))))
    (shop.store / own['$file']).unlink()
    assert shop.pawl('backup', 'create', shop.backups / 'tuesday').code != 0
    needed = named(test.pawl('backup', 'verify', shop.backups / 'tuesday.missing-files'))
    assert own['$file'] in needed and foreign['small']['$file'] not in needed


def stage(shop: Shop, store: Path, *options: str, data: str = 'staging') -> tuple[Machine, Any]:
    """Restores a copy of the manual backup. This replaces the pawl.yaml of the running shop."""
    store.mkdir(exist_ok=True)
    [copy] = Site(shop.test, files={'directory': str(store)}).machines
    copy.data = Path(shop.test.path(data))
    return copy, shop.test.pawl('backup', 'restore', shop.manual, '--copy', '--data', copy.data,
                                '--config', copy.site.file, *options)


@pytest.mark.parametrize('has_folder', [True, False])
def test_a_copy_cannot_change_the_store_of_its_original(test: Any, has_folder: bool) -> None:
    shop = Shop(test).open()
    invoice, passport = shop.hold('invoice'), shop.hold('passport')
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    assert shop.pawl('file', 'rm', '--force', passport).code == 0
    shop.machine.stop()
    if not has_folder:
        shutil.rmtree(f'{shop.manual}.files')

    def contents() -> dict[Path, int]:
        return {path: path.stat().st_mtime_ns for path in shop.store.rglob('*')}
    before = contents()
    shop.machine, restored = stage(shop, shop.store)
    assert (restored.code == 4 and 'of the original cluster' in restored.err) == has_folder

    shop.machine.start()
    wait_until('the rejection', lambda: 'is not the file store' in str(
        shop.machine.parts().get('files')))
    for words in (('rm', '--force', invoice), ('put', test.write('upload', 'test'))):
        assert 'is not the file store' in shop.pawl('file', *words).err
    shop.machine.stop()
    assert contents() == before

    shop.machine, restored = stage(shop, Path(test.path('own')), '--once')
    assert restored.code == 0
    shop.machine.start().wait_ready()
    shop.hold('test')
    assert (shop.pawl('file', 'get', passport, '-').out == 'passport') == has_folder


def test_a_copy_warns_of_the_archive_of_its_original(test: Any) -> None:
    shop, archive, own = Shop(test), Path(test.path('archive')), Path(test.path('own'))
    archive.mkdir()
    own.mkdir()
    shop.site.settings['archive'] = {'to': str(archive)}
    shop.open()
    wait_until('the first pass', lambda: any(archive.iterdir()))
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    shop.machine.stop()

    for number, (to, warns) in enumerate((('archive', True), (archive, True), (own, False))):
        site = Site(test, archive={'to': str(to)})
        restored = test.pawl('backup', 'restore', shop.manual, '--copy', '--config', site.file,
                             '--data', test.path(f'staging-{number}'))
        assert restored.code == 0
        assert ('already has an archive' in restored.err) == warns


def test_a_copy_has_its_own_files_and_leaves_its_store_to_the_next(test: Any) -> None:
    shop, store = Shop(test).open(), Path(test.path('own'))
    shop.hold('invoice')
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    for data in ('first', 'second'):
        copy, restored = stage(shop, store, data=data)
        assert restored.code == 0, restored.err
        file = copy.start().wait_ready().pawl('file', 'put', test.write('upload', data))
        copy.stop()

    shop.machine.pawl('wf', 'start', 'hold', '--id', 'pasted', '-i', json.dumps(file))
    created = shop.pawl('backup', 'create', shop.manual)
    assert created.code == 0 and '(workflow pasted ' in created.err


def test_a_deletion_fails_without_its_note(test: Any) -> None:
    shop = Shop(test).open()
    key = shop.hold('scan')
    note = shop.store / key.replace('/', '/.erased-')
    note.mkdir()
    failed = shop.pawl('file', 'rm', '--force', key)
    assert failed.code != 0 and 'delete it again' in failed.err

    note.rmdir()
    shop.pawl('file', 'rm', '--force', key)
    assert note.is_file()


def test_a_namespace_with_unrecorded_deletions_fails_no_backup(test: Any) -> None:
    shop = Shop(test).open()
    lost, typed = shop.hold('lost'), [f'default/{"f" * 63}{number:x}' for number in range(11)]
    (shop.store / lost).unlink()
    (shop.store / 'default/.records-erasures').unlink()
    shop.hold('kept')
    shop.machine.pawl('wf', 'start', 'hold', '-i', json.dumps([{'$file': key} for key in typed]))

    def warned(ran: Any) -> list[str]:
        assert ran.code == 0 and 'refers to 12 file(s)' in ran.err
        return re.findall(r'^warning: not in the backup: (\S+)', ran.err, re.M)
    assert warned(shop.pawl('backup', 'create', shop.manual)) == [lost, *typed[:9]]
    verified = test.pawl('backup', 'verify', shop.manual)
    assert warned(verified) == [lost, *typed]
    assert verified.out.endswith('but stored files may be missing\n')

    shop.site.settings['backup'] = {'every': '1d', 'keep': 1, 'to': str(shop.backups)}
    shop.site.write()
    assert warned(shop.restore(shop.manual)) == [lost, *typed]
    shop.machine.wait_log(f'not in the backup: {lost}')


def test_a_changed_namespace_key_is_found_and_never_restored(test: Any) -> None:
    shop = Shop(test).open()
    shop.hold('scan')
    key = 'default/.key'
    stored, copy = shop.store / key, Path(f'{shop.manual}.files', key)
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    intact = stored.read_bytes()
    copy.write_bytes(bytes([intact[0] ^ 1]) + intact[1:])
    stored.unlink()

    for ran in (test.pawl('backup', 'verify', shop.manual), shop.restore(shop.manual)):
        assert ran.code != 0 and named(ran) == [key]
    assert not stored.exists()

    # The next backup repairs the copy, and follows a store that has generated a new key.
    for content in (intact, bytes(32)):
        stored.write_bytes(content)
        assert shop.pawl('backup', 'create', shop.manual).code == 0
        assert copy.read_bytes() == content
        test.pawl_ok('backup', 'verify', shop.manual)


def test_a_restore_without_the_directory_is_repeated(test: Any) -> None:
    shop = Shop(test).open()
    key = shop.hold('scan')
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    shop.machine.stop()
    shutil.rmtree(shop.store)

    restore = ('backup', 'restore', shop.manual, '--data', test.path('new'),
               '--config', shop.site.file)
    failed = test.pawl(*restore)
    assert failed.code != 0 and 'mount or create it, and repeat with --once' in failed.err

    shop.store.mkdir()
    repeated = test.pawl_ok(*restore, '--once').out
    assert 'files: restored' in repeated and 'nothing was changed' not in repeated
    assert (shop.store / key).read_text() == 'scan'


def test_a_backup_from_before_the_shared_store_is_restored_into_it(test: Any) -> None:
    shop = Shop(test)
    files = shop.site.settings.pop('files')
    key = shop.open().hold('scan')
    assert shop.pawl('backup', 'create', shop.manual).code == 0
    shop.site.settings['files'] = files
    shop.site.write()
    (shop.store / '.store-0123456789abcdef').touch()
    shop.machine.reload()
    wait_until('the rejection', lambda: 'is not the file store' in shop.pawl(
        'file', 'get', key, '-').err)

    assert 'the mark of another cluster' in stage(shop, shop.store)[1].err
    shop.site.write()
    assert shop.restore(shop.manual, resumes=False).code == 0
    assert shop.pawl('file', 'get', key, '-').out == 'scan'
    assert shop.pawl('backup', 'create', shop.manual).code == 0


def test_backups_do_not_go_to_the_disk_below_a_missing_mount(test: Any) -> None:
    own_mounts()
    shop = Shop(test)
    unmount = cover(test, shop.backups, 'tmpfs')
    shop.site.settings['backup'] = {'every': '1d', 'keep': 1, 'to': str(shop.backups)}
    machine = shop.open().machine
    wait_until('a backup on the mount', (machine.data / 'parts/backups.mount').is_symlink)
    machine.stop()
    assert 'own disk' not in machine.program.log()

    unmount()
    machine.start()
    wait_until('the problem', lambda: 'no longer mounted' in shop.problem())
    time.sleep(2)
    assert list(shop.backups.iterdir()) == []

    (machine.data / 'parts/backups.mount').unlink()
    wait_until('a local backup', lambda: list(shop.backups.glob('*.backup')))
    machine.wait_log('level=warn msg="warning: this backup is on the node\'s own disk')
