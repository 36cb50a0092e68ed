"""Backups to buckets under a role, with the pinned rclone and age. clouds.py says what is real."""
import json
import os
import shutil
import signal
import threading
import time
from collections import Counter
from pathlib import Path
from typing import Any

import pytest

from alerts import check_alert, parse
from backed_up import Shop, age_key
from clouds import BUCKET, S3, STATIC_KEYS, Azure, Google, Identities, Request, isolate
from cluster import wait_until
from helm_chart import render
from machines import Site
from runbooks import wait_roles
from stub import Stub
from unboxed import Release

pytestmark = pytest.mark.integration

URL = f's3://{BUCKET}/pawl'
OTHER_CLUSTER = 'pawl-00000000-0000-4000-8000-000000000000-20200101T000000Z-1.backup.age'
ORDER = """
document: {dsl: 1.0.3, namespace: default, name: order, version: 1.0.0}
do:
- approval:
    if: ${ .waits }
    listen: {to: {one: {with: {type: approved}, correlate: {}}}}
    output: {as: '${ $input }'}
- pay:
    call: api.bank
    with: {method: post, path: /pay, body: {order: '${ .id }'}}
    metadata: {pawl: {atMostOnce: true}}
"""


def open_s3(test: Any, role: str = 'pod') -> tuple[S3, Identities]:
    isolate(test)
    identities = Identities(test)
    s3 = S3(test, identities)
    test.environment |= s3.variables | identities.variables[role]
    return s3, identities


def schedule(site: Site, **backup: Any) -> None:
    site.settings['backup'] = {'every': '3650d', 'keep': 1, 'to': URL} | backup
    site.write()
    for machine in site.machines:
        machine.reload()


def old_name(shop: Shop, day: int = 1) -> str:
    cluster = shop.machine.pawl('node', 'status')['clusterId']
    return f'pawl-{cluster}-2020010{day}T000000Z-1.backup.age'


def descendants(pid: int) -> list[int]:
    children = Path(f'/proc/{pid}/task/{pid}/children').read_text().split()
    return [each for child in map(int, children) for each in (child, *descendants(child))]


@pytest.mark.parametrize('role', ['ec2', 'pod', 'irsa', 'google', 'azure'])
def test_each_role_stores_prunes_and_reads_a_backup(test: Any, role: str) -> None:
    isolate(test)
    identities = Identities(test)
    scheme, kind = {'google': ('gs', Google), 'azure': ('az', Azure)}.get(role, ('s3', S3))
    storage, url = kind(test, identities), f'{scheme}://{BUCKET}/pawl'
    test.environment |= storage.variables | identities.variables[role]

    shop = Shop(test).open()
    shop.hold('scan')
    others = [OTHER_CLUSTER, 'pawl_20200101T000000Z_0123abcd.pawl.age', 'readme']
    for name in (*others, old_name(shop, 1), old_name(shop, 2)):
        if isinstance(storage, S3):
            storage.put(f'pawl/{name}')
        else:
            storage.objects[f'pawl/{name}'] = b'x'

    schedule(shop.site, every='1d', keep=2, to=url, recipients=[age_key(test)])
    wait_until('the deletion', lambda: old_name(shop, 1) not in storage.names(), every_s=0.3)
    [name] = set(storage.names()) ^ {*others, old_name(shop, 2)}
    if isinstance(storage, S3):
        assert storage.denied == [], 'the role needs only to list, put and delete'
        storage.allowed = {'list', 'get'}

    listed = test.pawl_ok('backup', 'ls', url)
    assert f'{url}/{name}\n' in listed.out and 'readme' not in listed.out
    offered = test.pawl('backup', 'verify', url)
    assert offered.code != 0 and offered.out == listed.out
    assert test.pawl_ok('backup', 'ls', f'{url}/{name}').out.endswith(f' {url}/{name}\n')

    misspelt = url.replace(BUCKET, 'acne')
    for failed in (test.pawl('backup', 'ls', misspelt),
                   shop.pawl('backup', 'create', misspelt, '--recipients=none')):
        assert failed.code == 3 and 'the bucket acne does not exist' in failed.err, failed
    verified = test.pawl_ok('backup', 'verify', f'{url}/{name}', '--identity', test.path('key'))
    assert 'runs: 1' in verified.out and verified.out.endswith('no damage was found\n')
    assert 'there is no backup' in test.pawl('backup', 'verify', f'{url}/typo.age').err


def test_an_upload_outlives_its_token_and_a_cut_one_never_appears(test: Any) -> None:
    s3, identities = open_s3(test)
    test.environment |= {'RCLONE_S3_UPLOAD_CUTOFF': '5M', 'RCLONE_S3_UPLOAD_CONCURRENCY': '1'}
    shop = Shop(test).open()
    shop.machine.pawl('file', 'put', test.write('upload', test.random.randbytes(6 << 20).hex()))
    older = old_name(shop)
    s3.put(f'pawl/{older}')
    arrived, killed, tokens = threading.Event(), threading.Event(), []

    def intercept(_action: str, request: Request) -> None:
        part = request.query.get('partNumber')
        if part == '2' and not killed.is_set():
            arrived.set()
            killed.wait()
        elif part and killed.is_set():
            tokens.append(request.headers['X-Amz-Security-Token'])
            if part == '1':
                wait_until('the expiry', lambda: not identities.is_valid(tokens[0]))
                identities.rotate()
    s3.intercept, identities.lifetime_s = intercept, 5
    test.defer(killed.set)

    schedule(shop.site, every='1d', recipients=[age_key(test)])
    assert arrived.wait(60)
    job = shop.machine.parts()['backup']['pid']
    [uploader] = descendants(job)
    os.kill(job, signal.SIGKILL)
    wait_until('the end of rclone', lambda: not os.path.exists(f'/proc/{uploader}/exe'))
    assert s3.names() == [older]
    assert [path for path in (shop.machine.data / 'parts/backup').rglob('*')
            if path.is_file() and path.stat().st_size] == []

    killed.set()
    wait_until('the next attempt', lambda: older not in s3.names(), 60, 0.3)
    assert tokens[0] != tokens[-1] and shop.machine.program.log().count('backup exited') == 0
    [name] = s3.names()
    s3.allowed.add('get')
    test.pawl_ok('backup', 'verify', f'{URL}/{name}', '--identity', test.path('key'))


def test_a_failing_bucket_raises_the_alerts_and_loses_no_backup(test: Any) -> None:
    s3, _ = open_s3(test, 'ec2')
    test.environment |= {'RCLONE_TIMEOUT': '1s', 'RCLONE_LOW_LEVEL_RETRIES': '1'}
    shop = Shop(test).open()
    machine, older = shop.machine, old_name(shop)
    s3.put(f'pawl/{older}')
    healthy = {'pawl_part_ready{part="backup"}': 1.0}

    s3.allowed = {'put', 'delete'}
    schedule(shop.site, every='3s', recipients='none')
    machine.wait_log(f'cannot list {URL}/')
    s3.allowed = {'list', 'delete'}
    machine.wait_log(f'cannot upload {URL}/')
    wait_until('the problem', shop.problem)
    failing = parse(machine.request('monitor', '/metrics')[1])
    check_alert(test, 'PawlBackupFailing', healthy, failing)
    check_alert(test, 'PawlBackupMissed', healthy, failing)
    assert s3.names() == [older]

    stall = threading.Lock()

    def intercept(_action: str, _request: Request) -> None:
        with stall:
            pass
    with stall:
        s3.intercept = intercept
        machine.wait_log('timeout awaiting response headers')
        shop.hold('meanwhile')
        assert shop.problem()
        s3.allowed = {'list', 'put'}

    wait_until('three backups', lambda: len(s3.names()) > 3 and not shop.problem(), 60, 0.3)
    assert s3.names()[0] == older and s3.denied.count('delete') >= 2
    assert machine.program.log().count('cannot delete old backups') == 1
    assert s3.get(f'pawl/{s3.names()[-1]}')[:4] == b'pawB'

    s3.allowed.add('delete')
    wait_until('the deletions', lambda: len(s3.names()) == 1, every_s=0.3)

    # An upload counts only if the bucket lists it.
    machine.stop()
    del shop.site.settings['backup']
    shop.site.write()
    machine.start().wait_ready()
    before = s3.names()
    test.environment['RCLONE_DRY_RUN'] = 'true'
    assert 'after its upload' in shop.pawl('backup', 'create', URL, '--recipients=none').err
    assert s3.names() == before


def test_three_machines_lose_their_disks_and_their_secret(test: Any) -> None:
    s3, identities = open_s3(test)
    bank = Stub({'*': lambda _: (200, {'Content-Type': 'application/json'}, '{}')})
    test.defer(bank.close)
    store = Path(test.path('store'))
    store.mkdir()
    site = Site(test, 3, files={'directory': 'store'}, namespaces={
        'default': {'resources': {'api': {'bank': {'url': bank.at('')}}}}})
    first = site.start()[0]
    wait_roles(site.machines)
    first.pawl('def', 'deploy', test.write('order.yaml', ORDER))

    def books() -> Counter[str]:
        return Counter(json.loads(each.raw)['order'] for each in bank.asked)

    paid, waiting = [f'paid-{n}' for n in range(5)], [f'waiting-{n}' for n in range(5)]
    file = first.pawl('file', 'put', test.write('upload', 'contract'))
    for name in paid + waiting:
        given = {'id': name, 'waits': name in waiting, 'file': file}
        first.pawl('wf', 'start', 'order', '--id', name, '-i', json.dumps(given))
    for name in paid:
        first.result('default', name)

    # The second machine looks 30 seconds later, and finds the backup of the first.
    schedule(site, recipients=[age_key(test)])
    site.machines[1].wait_log('already has a backup')
    [name] = s3.names()
    for part in first.pids().values():
        assert b'AWS_' not in Path(f'/proc/{part}/environ').read_bytes()

    for machine in site.machines:
        machine.program.kill()
        shutil.rmtree(machine.data, ignore_errors=True)
    shutil.rmtree(store)
    store.mkdir()
    site.secret.unlink()
    s3.put(f'pawl/{OTHER_CLUSTER.replace("2020", time.strftime("%Y"))}')
    s3.allowed.add('get')
    identities.rotate()

    options = ('--data', first.data, '--config', site.file, '--name', first.name,
               '--identity', test.path('key'))
    listed = test.pawl('backup', 'restore', URL, *options)
    assert listed.code != 0 and len(listed.out.splitlines()) == len(s3.names())
    assert f'{URL}/{name}' in listed.out and not (first.data / 'identity.json').exists()

    test.pawl_ok('backup', 'restore', f'{URL}/{name}', *options)
    test.pawl_ok('secret', 'create', site.file, '--data', first.data)
    for machine in site.machines:
        machine.start()
    wait_roles([machine.wait_ready() for machine in site.machines])
    assert books() == Counter(paid)

    first.pawl('cluster', 'resume', '--yes')
    for each in waiting:
        first.pawl('wf', 'signal', each, 'approved')
    for each in paid + waiting:
        first.result('default', each)
    assert books() == Counter(paid + waiting)
    assert test.pawl_ok('--connection', first.data / 'pawl.sock', 'file', 'get', file['$file'],
                        '-').out == 'contract'

    cluster = first.pawl('node', 'status')['clusterId']
    wait_until('a backup of the new cluster', lambda: cluster in str(s3.names()), every_s=0.3)
    assert name in s3.names()


def test_the_chart_uses_static_keys_and_restores_an_earlier_name(test: Any) -> None:
    s3, _ = open_s3(test, 'ec2')
    shop = Shop(test).open()
    shop.machine.pawl('wf', 'start', 'hold')
    shop.machine.pawl('auth', 'create', 'ada', '--can', 'admin', '--out', test.path('ada'))
    values = ('--set=backup.enabled=true,backup.keep=1,backup.s3.secret=keys',
              f'--set=backup.recipients={{{age_key(test)}}},backup.s3.endpoint=http://{s3.address}',
              f'--set=backup.s3.bucket={BUCKET}/prod cluster')
    release = Release(test, {'admin.pawl': Path(test.path('ada')).read_text(), 'formation.json': '',
                             'identity': Path(test.path('key')).read_text(), **STATIC_KEYS})
    s3.put(f'prod cluster/{old_name(shop)}')

    release.secrets['AWS_SECRET_ACCESS_KEY'] = 'wrong'
    job = release.start(render(*values), 'pawl-backup')
    assert job.wait() != 0 and 'SignatureDoesNotMatch' in job.log(), job.log()
    release.secrets |= STATIC_KEYS
    job = release.start(render(*values), 'pawl-backup')
    assert job.wait() == 0, job.log()
    [name] = s3.names('prod cluster/')
    assert name != old_name(shop)

    assert shop.pawl('backup', 'create', test.path('backup')).code == 0
    earlier = 'pawl_20260101T000000Z_0123abcd.pawl.tar'
    archive = shutil.make_archive(test.path('bundle'), 'tar', test.directory, 'backup')
    s3.put(f'prod cluster/{earlier}', Path(archive).read_bytes())
    for each in (name, earlier):
        shutil.rmtree(release.volume('pawl-data'))
        restore = release.start(render(*values, f'--set=backup.restore={each}'), 'pawl',
                                'initContainers')
        assert restore.wait() == 0 and 'runs: 1' in restore.log(), restore.log()
