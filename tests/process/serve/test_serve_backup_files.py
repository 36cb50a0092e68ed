"""A backup has the stored files through every connection, or fails."""
import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

from backed_up import Shop, named
from cluster import DEADLINE_S, wait_until
from machines import Site


def piped(test: Any, *words: Any, data: bytes = b'') -> subprocess.CompletedProcess[bytes]:
    return subprocess.run(test.words(*words), input=data, env=test.environment, check=False,
                          capture_output=True, timeout=3 * DEADLINE_S)


def open_shop(test: Any) -> Shop:
    shop = Shop(test).open()
    wait_until('the final upgrade',
               lambda: shop.machine.pawl('node', 'status')['clusterVersion'] >= 17)
    return shop


def stream(shop: Shop) -> subprocess.CompletedProcess[bytes]:
    return piped(shop.test, '--connection', shop.machine.data / 'pawl.sock',
                 'backup', 'create', '-')


def test_a_stream_carries_the_files(test: Any) -> None:
    shop = open_shop(test)
    contract, deleted = shop.hold('contract'), shop.hold('deleted')
    large = test.random.randbytes(200_000).hex()
    upload = shop.machine.pawl('file', 'put', test.write('upload', large))['$file']
    assert shop.pawl('file', 'rm', '--force', deleted).code == 0
    created = stream(shop)
    assert created.returncode == 0 and b'warning' not in created.stderr
    backup = created.stdout

    for command in (['verify'], ['verify', '--boot'], ['inspect']):
        assert piped(test, 'backup', *command, '-', data=backup).returncode == 0
    changed = backup.replace(b'contract' + backup.partition(b'pawF')[2].partition(b'contract')[2],
                             b'Contract' + backup.partition(b'pawF')[2].partition(b'contract')[2])
    for damaged, cause in ((backup[:-1], 'truncated'), (backup[:-300_000], 'truncated'),
                           (backup[:backup.index(b'pawF')], 'does not contain'),
                           (changed, f'missing or corrupt: {contract}')):
        verified = piped(test, 'backup', 'verify', '-', data=damaged)
        assert verified.returncode == 1 and cause in verified.stderr.decode()

    shop.machine.stop()
    restore = ('backup', 'restore', '-', '--config', shop.site.file)
    before = set(shop.store.rglob('*'))
    assert piped(test, *restore, '--copy', '--data', test.path('copy'), data=backup).returncode == 4
    assert set(shop.store.rglob('*')) == before

    for folder in (shop.store, shop.machine.data):
        shutil.rmtree(folder)
    shop.store.mkdir()
    restore += ('--data', shop.machine.data, '--once')
    assert piped(test, *restore, data=changed).returncode == 1
    assert not (shop.store / contract).exists()
    assert piped(test, *restore, data=backup).returncode == 0
    shop.machine.start().wait_ready()
    assert [shop.pawl('file', 'get', key, '-').out for key in (contract, upload)] == [
        'contract', large]
    assert stream(shop).returncode == 0, 'the store knows of the deletion'


def test_a_stream_without_a_file_is_incomplete(test: Any) -> None:
    shop = open_shop(test)
    kept, lost = shop.hold('kept'), shop.hold('lost')
    (shop.store / lost).unlink()
    created = stream(shop)
    assert created.returncode == 1 and lost in created.stderr.decode()

    shop.manual.write_bytes(created.stdout)
    verified = test.pawl('backup', 'verify', shop.manual)
    assert verified.code == 1 and 'incomplete' in verified.err and named(verified) == [lost]
    (shop.store / kept).unlink()
    assert named(shop.restore(shop.manual)) == [lost]
    assert shop.pawl('file', 'get', kept, '-').out == 'kept'


def test_a_credential_does_not_omit_the_files_in_silence(test: Any) -> None:
    shop = open_shop(test)
    key = shop.hold('scan')
    shop.machine.pawl('auth', 'create', 'ada', '--can', 'admin', '--out', test.path('ada.pawl'))
    create = ('--connection', test.path('ada.pawl'), 'backup', 'create')

    created = test.pawl(*create, shop.manual)
    assert created.code == 1 and '--without-files' in created.err and not shop.manual.exists()
    assert named(test.pawl('backup', 'verify', f'{shop.manual}.missing-files')) == [key]
    streamed = piped(test, *create, '-')
    assert streamed.returncode == 1
    assert key.encode() in piped(test, 'backup', 'verify', '-', data=streamed.stdout).stderr

    test.pawl_ok(*create, shop.manual, '--without-files')
    assert 'not included' in test.pawl_ok('backup', 'verify', shop.manual).out
    test.environment['PAWL_FILES'] = str(shop.store)
    test.pawl_ok(*create, shop.manual)
    assert test.pawl_ok('backup', 'verify', shop.manual).out.endswith('no damage was found\n')


def test_a_bucket_stays_outside(test: Any) -> None:
    key = {'file': test.write('s3.key', 'secret')}
    [machine] = Site(test, files={'s3': {
        'url': f'http://{test.unused_address()}/bucket', 'region': 'eu-west-1',
        'accessKeyId': key, 'secretAccessKey': key}}).machines
    machine.start()
    wait_until('the recorded store', (machine.data / 'parts/files.identity').is_symlink)
    machine.deploy('default', 'hold', {'call': 'unserved'})
    machine.pawl('wf', 'start', 'hold', '-i', json.dumps({'$file': 'default/' + 'a' * 64}))
    machine.pawl('auth', 'create', 'ada', '--can', 'admin', '--out', test.path('ada.pawl'))

    for connection in (machine.data / 'pawl.sock', Path(test.path('ada.pawl'))):
        test.pawl_ok('--connection', connection, 'backup', 'create', test.path('backup'))
        assert 'not included' in test.pawl_ok('backup', 'verify', test.path('backup')).out
