"""The chart's backup job and restore on a claim, without containers. tests/process/buckets runs
them against S3."""
import json
import os
import shutil
from pathlib import Path
from typing import Any

import pytest

from backed_up import Shop, age_key
from helm_chart import ALL_VALUES, pods, render
from images import run, tool
from unboxed import Release

CLAIMS = '--set=backup.enabled=true,backup.keep=2,backup.claim=backups,files.claim=files'


def release_of(test: Any) -> tuple[Shop, Release, str]:
    """Returns a machine whose store is the chart's claim, and the public key."""
    shop, recipient = Shop(test).open(), age_key(test)
    shop.machine.pawl('auth', 'create', 'ada', '--can', 'admin', '--out', test.path('ada'))
    release = Release(test, {'admin.pawl': Path(test.path('ada')).read_text(),
                             'formation.json': '', 'identity': Path(test.path('key')).read_text()})
    release.volume('files').rmdir()
    Path(test.path('volumes', 'files')).symlink_to(shop.store)
    return shop, release, recipient


def restore(release: Release, name: str) -> tuple[int, str]:
    program = release.start(render(CLAIMS, f'--set=backup.restore={name}'), 'pawl',
                            'initContainers')
    return program.wait(), program.log()


def test_only_a_complete_backup_is_stored_and_restored(test: Any) -> None:
    shop, release, recipient = release_of(test)
    key, folder = shop.hold('scan'), release.volume('backups')
    cluster = shop.machine.pawl('node', 'status')['clusterId']
    expired = {f'pawl-{cluster}-20200101T000000Z-0.backup.age'}
    kept = {f'pawl-{cluster}-20210101T000000Z-0.backup.age', 'pawl_20200101T000000Z.pawl.age',
            f'pawl-{cluster}-29990101T000000Z-0.backup.age',
            f'pawl-{cluster[:-1]}x-20200101T000000Z-0.backup.age'}
    for name in expired | kept:
        (folder / name).touch()

    def back_up(recipient: str) -> Any:
        objects = render(CLAIMS, f'--set=backup.recipients={{{recipient}}}')
        return release.start(objects, 'pawl-backup')
    assert back_up('age1typo').wait() != 0
    assert set(os.listdir(folder)) == expired | kept
    job = back_up(recipient)
    assert job.wait() == 0, job.log()
    [name] = set(os.listdir(folder)) ^ kept
    assert name in job.log() and name not in expired

    (shop.store / key).unlink()
    (folder / 'short.age').write_bytes((folder / name).read_bytes()[:-1])
    for file, cause in (('typo.age', 'typo.age'), ('short.age', 'cannot decrypt')):
        code, log = restore(release, file)
        assert code != 0 and cause in log, log
        assert not (release.volume('pawl-data') / 'identity.json').exists()
    for text in ('valid again', 'already restored'):
        code, log = restore(release, name)
        assert code == 0 and text in log, log
    assert (shop.store / key).read_text() == 'scan'


def test_the_backups_of_earlier_charts_are_restored(test: Any) -> None:
    """Their job put a file and its folder into a tar archive, and encrypted that."""
    shop, release, recipient = release_of(test)
    key, folder = shop.hold('scan'), release.volume('backups')

    def store(name: str, *options: str) -> None:
        work = Path(test.path(name))
        work.mkdir()
        shop.pawl('backup', 'create', work / 'backup', *options)
        packed = work / 'backup'
        if '.tar' in name:
            packed = work / 'bundle'
            run('tar', '--create', '--file', packed, *sorted(os.listdir(work)), cwd=work)
        if name.endswith('.age'):
            run('age', '--recipient', recipient, '--output', folder / name, packed)
        else:
            packed.rename(folder / name)

    has_file = {'pawl_20260101T000000Z.pawl.tar': True, 'pawl_20260102T000000Z.pawl.tar.age': True,
                'pawl_20260103T000000Z_0123abcd.pawl.age': False,
                'pawl_20260104T000000Z.pawl': False}
    for name in has_file:
        store(name, *['--without-files'] * ('.tar' not in name))
    (shop.store / key).unlink()
    has_file['pawl_20260105T000000Z.missing-files.tar.age'] = False
    store('pawl_20260105T000000Z.missing-files.tar.age')

    for name, expected in has_file.items():
        shutil.rmtree(release.volume('pawl-data'))
        (shop.store / key).unlink(missing_ok=True)
        code, log = restore(release, name)
        assert code == 0 and 'runs: 1' in log and 'paused: true' in log, log
        assert (shop.store / key).exists() == expected
        assert os.listdir(release.volume('pawl-restore-scratch')) == []
    assert f'missing or corrupt: {key}' in log


@pytest.mark.parametrize('prunes', [True, False])
def test_a_bucket_gets_the_usual_variables(prunes: bool) -> None:
    objects = render('--set=backup.enabled=true,backup.recipients={age1a,age1b}',
                     '--set=backup.s3.bucket=acme/pawl/,backup.s3.region=eu-west-1',
                     f'--set=backup.s3.prune={str(prunes).lower()}')
    [job] = pods(objects)['pawl-backup']['spec']['containers']
    assert job['command'] == ['pawl', 'backup', 'create', 's3://acme/pawl/', *['--keep=7'] * prunes,
                              '--recipients=age1a,age1b', '--without-files']
    assert [each for each in job['env'] if each['name'].startswith('AWS_')] == [
        {'name': 'AWS_REGION', 'value': 'eu-west-1'}]


def test_the_alert_follows_the_status_of_the_job(tmp_path: Path) -> None:
    objects = render('--values', ALL_VALUES, '--namespace=prod', '--set=fullnameOverride=engine',
                     '--set=backup.maxAgeHours=1')
    for name in ('backup', 'alerts'):
        (tmp_path / name).write_text(
            json.dumps(objects['PrometheusRule', f'engine-{name}']['spec']))

    def scenario(namespace: str, values: str, fires: bool) -> dict:
        series = ('kube_cronjob_status_last_successful_time'
                  f'{{namespace="{namespace}", cronjob="engine-backup"}}')
        firing = 'count by (cluster) (ALERTS{alertname="PawlBackupMissed", alertstate="firing"})'
        samples = [{'labels': '{cluster="prod/engine"}', 'value': 1}] if fires else []
        return {'interval': '1m', 'input_series': [{'series': series, 'values': values}],
                'promql_expr_test': [{'expr': firing, 'eval_time': '90m', 'exp_samples': samples}]}

    (tmp_path / 'tests').write_text(json.dumps({'rule_files': ['backup', 'alerts'], 'tests': [
        scenario('prod', '60x50 3000x40', False), scenario('prod', '60x90', True),
        scenario('staging', '60x50 3000x40', True)]}))
    run(tool('promtool'), 'test', 'rules', tmp_path / 'tests')
