"""The chart's backup job and restore, without containers. A directory stands in for the bucket."""
import json
import os
import subprocess
from pathlib import Path

import pytest

from helm_chart import ALL_VALUES, pods, render
from cluster import DEADLINE_S, Test
from images import run, tool


class Storage:
    def __init__(self, test: Test, kind: str) -> None:
        self.test, self.kind, self.folder = test, kind, Path(test.path(kind))
        os.mkdir(test.path('claim'))
        os.mkdir(test.path('bucket'))
        run('age-keygen', '-o', test.path('key'))
        recipient = run('age-keygen', '-y', test.path('key')).strip()
        found = pods(render('--set=backup.enabled=true,backup.keep=2,backup.restore=any.age',
                            f'--set=backup.claim=c,backup.recipients={{{recipient}}}'))
        [self.job] = found['pawl-backup']['spec']['containers']
        [self.restore] = found['pawl']['spec']['initContainers']

    def run(self, container: dict, **variables: str) -> subprocess.CompletedProcess:
        test = self.test
        own = {each['name']: each['value'] for each in container['env']
               if each['name'].startswith('BACKUP_')}
        own |= {'BACKUP_DIR': test.path('claim'), 'BACKUP_IDENTITY': test.path('key'),
                'BACKUP_BUCKET': str(self.folder) if self.kind == 'bucket' else '',
                'PAWLD_DATA': test.path('restored')}
        return subprocess.run(container['command'], env=test.environment | own | variables,
                              capture_output=True, text=True, timeout=3 * DEADLINE_S, check=False)

    def names(self) -> set[str]:
        return set(os.listdir(self.folder)) - {'pawl.lock'}


@pytest.mark.parametrize('kind', ['claim', 'bucket'])
def test_only_a_complete_backup_is_stored_and_restored(test: Test, kind: str) -> None:
    [node], storage = test.cluster(1).form().nodes, Storage(test, kind)
    suffix = (f'_{node.status()["cluster"][:8]}' if kind == 'bucket' else '') + '.pawl.age'
    expired = {f'pawl_{year}0101T000000Z{suffix}' for year in (2020, 2998)}
    kept = {f'pawl_29990101T000000Z{suffix}', f'pawl-eu_20200101T000000Z{suffix}',
            'pawl_20200101T000000Z_00000000.pawl.age'}
    for name in expired | kept:
        (storage.folder / name).touch()

    for wrong in ({'BACKUP_RECIPIENTS': 'age1typo'}, {'PAWL_CONNECTION': test.path('missing')}):
        assert storage.run(storage.job, **wrong).returncode != 0
        assert storage.names() == expired | kept
        assert not os.path.exists(test.path('claim', 'pawl.incomplete'))
    ended = storage.run(storage.job)
    assert ended.returncode == 0, ended
    [name] = storage.names() ^ kept
    assert name in ended.stdout and name not in expired

    (storage.folder / 'short.age').write_bytes((storage.folder / name).read_bytes()[:-1])
    run('age-keygen', '-o', test.path('other'))
    for file, key, cause in (('typo.age', 'key', 'typo.age'), ('short.age', 'key', 'decrypt'),
                             (name, 'other', 'no identity matched')):
        ended = storage.run(storage.restore, BACKUP_RESTORE=file, BACKUP_IDENTITY=test.path(key))
        assert ended.returncode != 0 and cause in ended.stderr, ended
        assert not os.path.exists(test.path('restored', 'identity.json'))
    for text in ('valid again', 'already restored'):
        ended = storage.run(storage.restore, BACKUP_RESTORE=name)
        assert ended.returncode == 0 and text in ended.stdout, ended

    if kind == 'bucket':
        assert storage.run(storage.job, BACKUP_PRUNE='false', BACKUP_KEEP='1').returncode == 0
        assert storage.names() >= {name, *kept}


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
