"""Backups that are verified and encrypted, and the settings of a bucket. tests/process/buckets has
the cases that need rclone."""
import os
import shutil
from pathlib import Path
from typing import Any

import pytest

from backed_up import Shop, age_key, named
from cluster import wait_until
from hung_mount import cover, own_mounts
from machines import Site


def test_a_directory_gets_only_encrypted_backups_with_their_files(test: Any) -> None:
    shop, recipients = Shop(test), [age_key(test, name) for name in ('first', 'second')]
    key = shop.open().hold('passport')
    shop.site.settings['backup'] = {'every': '1d', 'keep': 2, 'to': str(shop.backups),
                                    'recipients': recipients}
    shop.site.write()
    shop.machine.reload()
    [backup] = wait_until('a backup', lambda: list(shop.backups.glob('*.backup.age')))
    wait_until('its metric', lambda: 'pawl_backup_success_timestamp_seconds 0' not in
               shop.machine.request('monitor', '/metrics')[1])
    assert list(shop.backups.iterdir()) == [backup] and b'passport' not in backup.read_bytes()
    assert list((shop.machine.data / 'parts/backup').iterdir()) == []

    age_key(test, 'other')
    short = Path(test.path('short'))
    short.write_bytes(backup.read_bytes()[:-1])
    for words, cause in (((backup,), '--identity'),
                         ((backup, '--identity', test.path('other')), 'no identity matched'),
                         ((short, '--identity', test.path('first')), 'cannot decrypt'),
                         ((shop.backups, '--identity', test.path('first')), 'name one')):
        failed = test.pawl('backup', 'restore', *words, '--data', test.path('new'))
        assert failed.code != 0 and cause in failed.err and not os.path.exists(test.path('new'))
    assert str(backup) in failed.out
    assert test.pawl_ok('backup', 'ls', shop.backups).out == failed.out
    assert test.pawl_ok('backup', 'ls', shop.backups, '-o', 'json').json == {
        'backups': [{'location': str(backup), 'bytes': backup.stat().st_size}]}
    assert test.pawl('backup', 'ls', shop.store).code == 3
    assert 'no damage' in test.pawl_ok('backup', 'verify', backup, '--identity',
                                       test.path('first')).out

    shop.machine.stop()
    shutil.rmtree(shop.machine.data)
    (shop.store / key).unlink()
    test.pawl_ok('backup', 'restore', backup, '--identity', test.path('second'),
                 '--data', shop.machine.data, '--config', shop.site.file)
    shop.machine.start().wait_ready()
    assert shop.pawl('file', 'get', key, '-').out == 'passport'


def test_an_incomplete_backup_is_encrypted_and_displaces_no_complete_one(test: Any) -> None:
    shop = Shop(test).open()
    lost = shop.hold('lost')
    create = ('backup', 'create', f'{shop.backups}/', '--keep=1', '--recipients', age_key(test))
    assert shop.pawl(*create).code == 0
    (shop.store / lost).unlink()
    created = shop.pawl(*create)
    assert created.code != 0 and lost in created.err

    complete, incomplete = sorted(shop.backups.iterdir())
    assert (complete.suffixes, incomplete.suffixes) == (
        ['.backup', '.age'], ['.backup', '.missing-files', '.age'])
    verified = test.pawl('backup', 'verify', incomplete, '--identity', test.path('key'))
    assert named(verified) == [lost]


def test_an_encrypted_backup_has_its_files_before_the_upgrade_is_final(test: Any) -> None:
    test.environment['PAWLD_MAX_CLUSTER_VERSION'] = '16'
    shop = Shop(test).open()
    shop.hold('scan')
    assert shop.pawl('backup', 'create', shop.manual, '--recipients', age_key(test)).code == 0
    verified = test.pawl_ok('backup', 'verify', shop.manual, '--identity', test.path('key'))
    assert 'clusterVersion: 16' in verified.out and verified.out.endswith('no damage was found\n')


@pytest.mark.parametrize('is_encrypted', [False, True])
def test_a_backup_that_fails_its_verification_is_not_stored(test: Any, is_encrypted: bool) -> None:
    shop = Shop(test).open()
    create = ['backup', 'create', f'{shop.backups}/', '--keep=1']
    create += ['--recipients', age_key(test)] * is_encrypted
    cluster = shop.machine.pawl('node', 'status')['clusterId']
    older = shop.backups / f'pawl-{cluster}-20200101T000000Z-0.backup'
    older.touch()

    # A copy of pawl, whose pawld gets a backup with a changed byte.
    programs = Path(test.path('bin'))
    programs.mkdir()
    original, test.pawl_path = test.pawl_path, shutil.copy(test.pawl_path, programs)
    (programs / 'pawld').write_text(f'#!/bin/sh\n[ "$1" = --verify ] || exec {test.pawld} "$@"\n'
                                    f'tr w x | {test.pawld} "$@"\n')
    (programs / 'pawld').chmod(0o755)
    created = shop.pawl(*create)
    assert created.code != 0 and 'could not be verified' in created.err
    assert not set(shop.backups.glob('*.backup*')) - {older} and older.exists()

    test.pawl_path = original
    assert shop.pawl(*create).code == 0 and not older.exists()
    assert 'already has a backup' in shop.pawl(*create, '--every=36500d').out


def test_a_backup_leaves_the_node_its_reserve_of_disk(test: Any) -> None:
    own_mounts()
    shop = Shop(test)
    shop.machine.data.mkdir()
    cover(test, shop.machine.data, 'tmpfs', 'size=250m,mode=700')
    shop.site.settings['backup'] = {'every': '1d', 'keep': 1, 'to': str(shop.backups),
                                    'recipients': [age_key(test)]}
    shop.site.write()
    # The machine is ready only until the backup fails, which can happen first.
    shop.machine.start().wait_log('less than 256 MiB of disk space')
    wait_until('the problem', lambda: 'exited' in shop.problem())
    assert list(shop.backups.iterdir()) == []


def test_mistakes_are_rejected_before_anything_is_written(test: Any) -> None:
    recipient = age_key(test)
    private = Path(test.path('key')).read_text().split()[-1]
    mistyped = recipient[:20] + ('p' if recipient[20] == 'q' else 'q') + recipient[21:]
    for to, recipients, cause in (
            ('s3://acme/pawl', None, "'recipients: none'"),
            ('s3://acme/pawl', [], 'has no key'),
            ('s3://acme/pawl', recipient, 'a list of public keys'),
            ('s3://acme/pawl', [private], 'a public key of age'),
            ('backups', [recipient[:-1]], 'a public key of age'),
            ('backups', [recipient, mistyped], 'wrong checksum'),
            ('backups', [recipient[:-1] + 'b'], 'wrong checksum'),
            ('gcs://acme/pawl', 'none', 's3://, gs:// or az://'),
            ('https://acme.example/pawl', 'none', 's3://, gs:// or az://'),
            ('s3://id:hunter2@acme/pawl', 'none', 'come from the environment'),
            ('s3://acme/pawl?region=eu-west-1', 'none', 'come from the environment'),
            ('az://', 'none', 'az://BUCKET/PREFIX'),
            ('gs://acme/../other', 'none', '/../')):
        keys = {} if recipients is None else {'recipients': recipients}
        site = Site(test, backup={'every': '1h', 'keep': 1, 'to': to, **keys})
        checked = test.pawl('serve', site.file, '--check')
        assert checked.code == 2 and cause in checked.err, checked
        assert private not in checked.err and 'hunter2' not in checked.err

    for words, cause in ((('s3://acme/pawl',), '--recipients none'),
                         (('s4://acme/pawl', '--recipients=none'), 's3://, gs:// or az://'),
                         ((test.path('file'), '--recipients', private), 'has a private key'),
                         ((test.path('file'), '--keep=1'), 'ends with a slash'),
                         (('-', '--recipients', recipient), 'standard output')):
        created = test.pawl('backup', 'create', *words)
        assert created.code == 2 and cause in created.err and private not in created.err, created
