"""The file store under pawl serve: its sweep, its backups, and several machines."""
import http.client
import json
import os
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path

import pytest

from cluster import DEADLINE_S, free_ports, wait_until
from images import cluster_tool
from machines import Site
from small_disk import free_bytes, mount

DAY_S, MIB = 86400, 1 << 20


def put(machine, text, namespace='shop'):
    return machine.pawl('-n', namespace, 'file', 'put', machine.test.write('upload.txt', text))


def file_command(machine, *words):
    return machine.test.pawl('--connection', machine.data / 'pawl.sock', 'file', *words)


def get(machine, reference):
    return file_command(machine, 'get', json.dumps(reference), '-').out


def transfer(machine, token, method, path, body=None):
    """Returns the status and the body of a request to the machine's gateway."""
    connection = http.client.HTTPConnection(machine.host, machine.site.ports['http'], DEADLINE_S)
    try:
        connection.request(method, f'/v1/namespaces/shop/{path}', body,
                           {'Authorization': f'Bearer {token}'})
        response = connection.getresponse()
        return response.status, response.read()
    finally:
        connection.close()


def token_of(machine):
    path = machine.test.path('user.pawl')
    machine.pawl('auth', 'create', 'user', '--can', 'admin', '--out', path)
    return machine.test.pawl_ok('auth', 'token', '--connection', path).out.strip()


def age(path, days):
    os.utime(path, (time.time() - days * DAY_S,) * 2)


def days_pass(machine, note, days):
    """Dates back the last sweep of a cluster that has swept for a month, and returns the note."""
    head, _, rest = note.read_text().partition('\n')
    now = int(time.time())
    earlier = f'{head.split()[0]} {now - 30 * DAY_S} {now - days * DAY_S - 1}\n{rest}'
    note.write_text(earlier)
    os.kill(machine.pids()['files'], signal.SIGKILL)
    return earlier


def sweep(machine, folder, days=1):
    note = folder / '.sweep'
    earlier = days_pass(machine, note, days)
    wait_until('the sweep', lambda: note.read_text() != earlier)


def test_only_files_that_no_run_mentions_are_swept(test):
    [machine] = Site(test).start()
    assert 'files' not in machine.parts(), 'the part starts with the first file'
    names = ('input', 'forked', 'signalled', 'text', 'renewed', 'young', 'deleted', 'unused')
    files = {name: put(machine, name) for name in names}
    folder = machine.data / 'files/shop'

    def run(*words):
        return machine.pawl('-n', 'shop', 'wf', *words)
    machine.deploy('shop', 'hold', {'call': 'unserved'})
    for name in ('input', 'forked', 'deleted'):
        run('start', 'hold', '--id', name, '-i', json.dumps({'file': files[name]}))
    run('start', 'hold', '--id', 'text', '-i', json.dumps(json.dumps(files['text'])))
    run('signal', 'input', 'scanned', '--data', json.dumps(files['signalled']))
    source = run('terminate', 'forked')['run']
    run('fork', 'forked', '--from', 'only')
    run('delete', source)
    run('terminate', 'deleted')
    run('delete', 'deleted')
    many = ''.join(json.dumps({'number': number}) + '\n' for number in range(210))
    test.pawl_ok('--connection', machine.data / 'pawl.sock', '-n', 'shop', 'wf', 'start', 'hold',
                 '--from', '-', stdin=many)

    def stored():
        return {name for name in names if (folder.parent / files[name]['$file']).exists()}
    wait_until('the first sweep', (folder / '.sweep').exists)
    for name in names:
        age(folder.parent / files[name]['$file'], 7 if name == 'young' else 9)
    for draft, days in (('.tmp-killed', 1), ('.tmp-active', 0)):
        (folder / draft).write_text('half')
        age(folder / draft, days)
    sweep(machine, folder)
    assert stored() == set(names), 'one sweep deletes nothing'
    assert [path.name for path in folder.glob('.tmp-*')] == ['.tmp-active']

    assert put(machine, 'renewed') == files['renewed']
    sweep(machine, folder)
    assert set(names) - stored() == {'deleted', 'unused'}
    page = machine.request('monitor', '/metrics')[1]
    assert re.search(r'^pawl_files_deleted_total\S* 2$', page, re.M)
    assert re.search(r'^pawl_files_bytes\S*shop\S* [1-9]', page, re.M)


def test_a_file_outlasts_a_kept_event(test):
    [machine] = Site(test).start()
    reference = put(machine, 'scan')
    stored = machine.data / 'files' / reference['$file']
    note = stored.parent / '.sweep'
    machine.pawl('-n', 'shop', 'event', 'publish', 'scanned', '--data', json.dumps(reference))
    wait_until('the first sweep', note.exists)
    age(stored, 9)
    sweep(machine, stored.parent)

    sweep(machine, stored.parent)
    assert stored.exists()


def test_a_backup_restores_its_files_onto_an_empty_machine(test):
    backups = Path(test.path('backups'))
    backups.mkdir()
    site = Site(test)
    [machine] = site.start()
    kept, erased, expired = (put(machine, text) for text in ('kept', 'erased', 'expired'))
    socket = ('--connection', machine.data / 'pawl.sock')
    test.pawl_ok(*socket, 'backup', 'create', test.path('manual'))
    assert Path(test.path('manual.files'), kept['$file']).read_text() == 'kept'

    assert file_command(machine, 'rm', expired['$file']).code == 0
    site.settings['backup'] = {'every': '1d', 'keep': 2, 'to': str(backups)}
    site.write()
    machine.reload()
    [first] = wait_until('a backup', lambda: list(backups.glob('*.backup')))
    [mirror] = backups.glob('*.files')

    # A copy stays while a backup from its lifetime does.
    (mirror / expired['$file']).write_text('expired')
    for reference, days in ((kept, 9), (erased, 2), (expired, 4)):
        age(mirror / reference['$file'], days)
    assert file_command(machine, 'rm', erased['$file']).code == 0
    stamp = time.strftime('%Y%m%dT%H%M%SZ', time.gmtime(time.time() - 3 * DAY_S))
    older = first.rename(backups / re.sub(r'\d{8}T\d{6}Z', stamp, first.name))
    wait_until('the next backup', lambda: len(list(backups.glob('*.backup'))) == 2)
    assert [(mirror / each['$file']).exists() for each in (kept, erased, expired)] == [
        True, True, False]

    machine.stop()
    shutil.rmtree(machine.data)
    ran = test.pawl_ok('backup', 'restore', '--resume', older, '--data', machine.data,
                       '--config', site.file)
    assert 'stored files' not in ran.err
    assert f'files: restored from {mirror} to {machine.data}/files' in ran.out
    machine.start().wait_ready()
    assert (get(machine, kept), get(machine, erased)) == ('kept', 'erased')
    assert put(machine, 'kept') == kept


def test_a_restore_reports_the_files_that_are_missing(test):
    site = Site(test)
    [machine] = site.start()
    backup, folder = test.path('manual'), Path(test.path('manual.files'))
    create = ('--connection', machine.data / 'pawl.sock', 'backup', 'create', backup)
    verify = ('backup', 'verify', backup)
    restore = ('backup', 'restore', '--resume', backup, '--data', machine.data,
               '--config', site.file)
    test.pawl_ok(*create)
    assert 'stored files' not in test.pawl_ok(*verify).err

    lost, truncated = put(machine, 'lost'), put(machine, 'truncated')
    wait_until('the part', (machine.data / 'files/shop/.sweep').exists)
    test.pawl_ok(*create)
    assert 'stored files' not in test.pawl_ok(*verify).err
    machine.stop()

    for options in ((), ('--boot',)):
        assert test.pawl_ok(*verify, *options).out.endswith('no damage was found\n')
        streamed = subprocess.run(test.words('backup', 'verify', '-', *options), check=False,
                                  input=Path(backup).read_bytes(), capture_output=True)
        assert streamed.returncode == 1 and b'does not contain' in streamed.stderr

    intact = folder.rename(test.path('intact'))
    shutil.rmtree(machine.data)
    for command in (verify, (*verify, '--boot'), restore):
        ran = test.pawl(*command)
        assert f'{folder} does not exist' in ran.err and (ran.code == 0) == (command == restore)
    assert 'not included' in test.pawl_ok(*verify, '--without-files').out
    folder.mkdir()
    unlisted = test.pawl(*verify)
    assert unlisted.code == 1 and "is not this backup's list" in unlisted.err

    shutil.copytree(intact, folder, dirs_exist_ok=True)
    (folder / lost['$file']).unlink()
    os.truncate(folder / truncated['$file'], 3)
    shutil.rmtree(machine.data)
    for command in (verify, restore):
        ran = test.pawl(*command)
        assert ran.code != 0
        assert "2 of the backup's 2 files are missing or corrupt" in ran.err
    assert 'repeat with --once' in ran.err

    shutil.copytree(intact, folder, dirs_exist_ok=True)
    test.pawl_ok(*restore, '--once')
    machine.start().wait_ready()
    assert (get(machine, lost), get(machine, truncated)) == ('lost', 'truncated')


def test_a_killed_backup_leaves_no_draft(test):
    [machine] = Site(test).start()
    put(machine, 'kept')
    folder = Path(test.path('backups'))
    folder.mkdir()
    try:
        os.close(os.open(folder, os.O_TMPFILE | os.O_WRONLY))
    except OSError:
        pytest.skip('the file system has no files without a name')

    def leftovers(name):
        test.pawl_killed_at('backup-file-drafted', '--connection', machine.data / 'pawl.sock',
                            'backup', 'create', folder / name)
        return [path.name for path in folder.rglob('*') if path.is_file()]

    assert leftovers('monday.pawl') == []

    # The other machines must see that a scheduled backup is being written.
    scheduled = f'pawl-{machine.pawl("node", "status")["clusterId"]}-20270101T000000Z-1.backup'
    [draft] = leftovers(scheduled)
    assert draft.startswith(f'{scheduled}.part-')


def test_files_that_stay_in_a_former_store_are_reported(test):
    site = Site(test)
    [machine] = site.start()
    put(machine, 'left behind')
    warning = f'{machine.data}/files is no longer the file store'
    test.pawl_ok(*machine.words(), '--reload')
    assert warning not in machine.program.log()

    Path(test.path('store')).mkdir()
    site.settings['files'] = {'directory': test.path('store')}
    site.write()
    machine.reload()
    machine.wait_log(warning)


def test_uploads_stop_before_the_disk_is_full(test):
    site = Site(test)
    [machine] = site.machines
    machine.data.mkdir(0o700)
    try:
        test.defer(mount(str(machine.data), 900 * MIB))
    except PermissionError as error:
        pytest.skip(f'cannot mount a small file system: {error}')
    machine.data.chmod(0o700)
    site.start()
    token = token_of(machine)
    with open(machine.data / 'ballast', 'wb') as ballast:
        os.posix_fallocate(ballast.fileno(), 0, free_bytes(machine.data) - 520 * MIB)

    for body in (bytes(12 * MIB), iter([bytes(MIB)] * 12)):
        status, text = transfer(machine, token, 'POST', 'files', body)
        assert (status, json.loads(text)['code']) == (507, 'DISK_FULL')
    assert {path.name for path in machine.data.glob('files/shop/*')} <= {
        '.key', '.sweep', '.usage', '.records-erasures'}
    machine.deploy('shop', 'quick', {'set': {'done': True}})
    machine.pawl('-n', 'shop', 'wf', 'start', 'quick', '--wait')


@pytest.mark.slow
def test_machines_share_one_store_and_notice_another(test):
    site = Site(test, 3)
    first, second, third = machines = site.start()
    token = token_of(first)
    status, text = transfer(first, token, 'POST', 'files', b'x')
    assert (status, "set 'files.directory'" in text.decode()) == (422, True)
    assert not (first.data / 'files').exists()

    store = Path(test.path('store'))
    store.mkdir()
    site.settings['files'] = {'directory': str(store)}
    site.write()
    for machine in machines:
        machine.reload()

    def upload(machine):
        def look():
            try:
                status, text = transfer(machine, token, 'POST', 'files', b'shared')
            except OSError:  # the gateway is restarting
                return None
            return status == 201 and json.loads(text)
        return wait_until(f'an upload to {machine.name}', look)
    reference, *others = (upload(machine) for machine in machines)
    assert others == [reference, reference]

    test.pawl_ok('secret', 'rotate', site.file)
    first.program.kill()
    second.reload()
    assert get(second, reference) == 'shared'

    store.rename(test.path('unmounted'))
    store.mkdir()
    wait_until('the restarted part to name the cause', lambda: (
        'is not the file store of this cluster' in third.expect(503, 'monitor', '/readyz/files')))
    assert file_command(third, 'put', site.file).code == 5
    backup = test.pawl('--connection', third.data / 'pawl.sock', 'backup', 'create', test.path('b'))
    assert 'but not all stored files' in backup.err
    assert [path for path in store.rglob('*') if path.is_file()] == []

    shutil.rmtree(store)
    Path(test.path('unmounted')).rename(store)
    third.expect(200, 'monitor', '/readyz/files')
    assert upload(third) == reference


def seaweedfs_start(test):
    """Returns the URL of a new bucket, whose key is `writer` with the secret `secret`."""
    ports = dict(zip(('master', 'volume', 'filer', 's3'), free_ports(4), strict=True))
    more = dict(zip(ports, free_ports(4), strict=True))
    users = test.write('users.json', json.dumps({'identities': [{
        'name': 'writer', 'actions': ['Admin'],
        'credentials': [{'accessKey': 'writer', 'secretKey': 'secret'}]}]}))
    os.mkdir(test.path('s3'))
    test.spawn('seaweedfs', [
        cluster_tool('weed'), 'server', f'-dir={test.path("s3")}', '-ip=127.0.0.1',
        '-ip.bind=127.0.0.1', '-master.telemetry=false', '-master.volumeSizeLimitMB=64',
        '-volume.max=32', '-s3', f'-s3.config={users}', '-s3.port.iceberg=0',
        f'-filer.localSocket={test.path("filer.sock")}', f'-s3.localSocket={test.path("s3.sock")}',
        *(f'-{name}.port={port}' for name, port in ports.items()),
        *(f'-{name}.port.grpc={port}' for name, port in more.items())], {'HOME': test.directory})

    url = f'http://127.0.0.1:{ports["s3"]}/bucket'
    wait_until('the bucket', lambda: s3('PUT', url).returncode == 0, 300, 1)
    return url


def s3(method, url, *options):
    return subprocess.run(
        ['curl', '--silent', '--fail', '--aws-sigv4', 'aws:amz:eu-west-1:s3', '--user',
         'writer:secret', '--header', 'x-amz-content-sha256: UNSIGNED-PAYLOAD', '--request', method,
         *options, url], capture_output=True, check=False)


@pytest.mark.integration
def test_a_bucket_in_seaweedfs(test):
    url = seaweedfs_start(test)
    test.environment['S3_ID'] = 'writer'
    test.write('s3.key', 'secret\n')
    site = Site(test, files={'maxNamespaceSize': '20MiB', 's3': {
        'url': url, 'prefix': 'pawl/one', 'region': 'eu-west-1', 'accessKeyId': {'env': 'S3_ID'},
        'secretAccessKey': {'file': 's3.key'}}})
    [machine] = site.start()
    token = token_of(machine)

    for content in (b'', os.urandom(9 * MIB + 1)):
        status, text = transfer(machine, token, 'POST', 'files', content)
        assert status == 201, text
        path = json.loads(text)['$file']
        assert s3('GET', f'{url}/pawl/one/{path}').stdout == content
        assert transfer(machine, token, 'GET', f'files/{path[5:]}') == (200, content)

    small = put(machine, 'abc')
    assert (get(machine, small), put(machine, 'abc')) == ('abc', small)
    assert s3('PUT', f'{url}/pawl/one/{small["$file"]}', '--data-binary', 'abd',
              '--header', 'Content-Type: text/plain').returncode == 0
    assert 'do not match' in file_command(machine, 'get', small['$file'], '-').err
    assert [file_command(machine, 'rm', small['$file']).code for _ in range(2)] == [0, 3]

    # A list has at most 1,000 objects, and a small file counts as 4 KiB.
    assert s3('PUT', f'{url}/pawl/one/shop/{"0" * 60}[0000-1099]', '--data-binary', 'x',
              '--header', 'Content-Type: text/plain').returncode == 0
    assert s3('DELETE', f'{url}/pawl/one/shop/.usage').returncode == 0
    rest = test.write('rest', 'x' * (11 * MIB - 1050 * 4096))
    assert file_command(machine, '-n', 'shop', 'put', rest).code == 9

    os.kill(machine.pids()['files'], signal.SIGKILL)
    wait_until('a sweep', lambda: s3('GET', f'{url}/pawl/one/shop/.sweep').returncode == 0)
    test.write('s3.key', 'wrong')
    assert 'answered HEAD with 403' in file_command(machine, 'get', path, '-').err
    assert list((machine.data / 'parts/uploads').iterdir()) == []
