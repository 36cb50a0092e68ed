"""Compose and the chart offer what pawl.yaml does: every part, files, named services and a paused
restore."""
import json
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml

import web
from cluster import ROOT, wait_until
from helm_chart import ALL_VALUES, pods, render
from namespaces import private_network
from services import chart_values
from stub import Stub
from unboxed import Project, Release

SCAN = {'scan': 'of an invoice'}
ARCHIVE = """
document: { dsl: '1.0.3', namespace: shop, name: archive, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - read: { call: pawl.file.read, with: { file: '${ . }' } }
  - send: { call: api.archive, with: { method: put, path: /scan, body: '${ . }' } }
"""


def read(path: str) -> str:
    return Path(ROOT, path).read_text()


def schema_keys() -> set[str]:
    return set(json.loads(read('packaging/pawl.schema.json'))['properties'])


def test_the_chart_has_every_part_and_step_type(tmp_path: Path) -> None:
    parts = set(re.findall(r'\[ROLE_\w+\] = \{"(\w+)"', read('programs/cli/serve/plan.c')))
    objects = render('--values', ALL_VALUES, '--values', chart_values(tmp_path / 'values'),
                     '--set=files.claim=store,archive.enabled=true,archive.claim=archive')
    components = {pod['metadata']['labels']['app.kubernetes.io/component'].split('-')[0]
                  for pod in pods(objects).values()}
    assert components == parts - {'scripts'}, 'only pawl serve isolates scripts'

    users = {name for name, pod in pods(objects).items() if 'PAWL_FILES' in json.dumps(pod)}
    assert users == {f'pawl-{name}' for name in ('gateway', 'hooks', 'connect-web', 'backup',
                                                 'files', 'sql-shop', 'archive')}
    assert {kind for kind, name in objects if name == 'pawl-files'} == {
        'Deployment', 'Service', 'ServiceMonitor', 'NetworkPolicy'}
    assert '100m' in objects['Ingress', 'pawl-gateway']['metadata']['annotations'].values()

    types = set(re.findall(r'\{"([\w.]+)", \w+_run\}', read('programs/connect/connect.c')))
    schema = json.loads(read('packaging/helm/pawl/values.schema.json'))
    offered = schema['properties']['connectors']['items']['properties']['types']['items']['enum']
    assert set(offered) == types - {'shell', 'script', 'container'}


def test_compose_provides_for_every_section() -> None:
    """The nodes run pawl serve, but a section can also need a volume, or the separate gateway."""
    services = yaml.safe_load(read('compose.yaml'))['services']
    node, gateway = json.dumps(services['n1']), json.dumps(services['gateway'])
    provided = {
        'files': 'files:/mnt/pawl-files' in node and 'files:/mnt/pawl-files' in gateway,
        'backup': 'backups:/var/backups/pawl' in node,
        'archive': 'archive:/mnt/pawl-archive' in node,
        'http': ':4780' in gateway, 'webhooks': ':4785' in node,
        'stats': 'PAWL_GATEWAY_STATS' in gateway,
        'sso': 'PAWL_GATEWAY_SSO' in read('packaging/compose/sso.yaml')}
    within_nodes = {'nodes', 'node', 'listen', 'ports', 'tls', 'shutdownDelay', 'traces',
                    'namespaces', 'defaults'}
    assert provided == dict.fromkeys(schema_keys() - within_nodes - {'dev'}, True)


def test_a_paused_release_reads_no_source_and_takes_no_backup(tmp_path: Path) -> None:
    objects = render('--values', ALL_VALUES, '--values', chart_values(tmp_path / 'values'),
                     '--set=backup.paused=true,archive.enabled=true,archive.claim=archive')
    assert {name for (_, name), found in objects.items()
            if found.get('spec', {}).get('replicas') == 0} == {'pawl-kafka', 'pawl-sql-shop'}
    assert objects['CronJob', 'pawl-backup']['spec']['suspend']
    assert objects['CronJob', 'pawl-archive']['spec']['suspend']


def archive_start(test: Any) -> Stub:
    archive = Stub({'/scan': lambda _: (200, {}, {})})
    test.defer(archive.close)
    return archive


def upload(url: str, token: str) -> Any:
    return web.request(f'{url}/v1/namespaces/shop/files?name=scan.json', SCAN,
                       Authorization=f'Bearer {token.strip()}').json


def release_open(test: Any) -> Release:
    test.cluster(1).form()
    secrets = {'cookie.key': 'c' * 64, 'AWS_ACCESS_KEY_ID': 'writer', 'AWS_SECRET_ACCESS_KEY': 's'}
    for name, can in (('admin', 'admin'), ('stats', '*/read'), ('gateway', 'read'),
                      ('connect-shop', 'serve:api.*,serve:pawl.file.*')):
        path = Path(test.path(f'chart-{name}'))
        test.pawl_ok('auth', 'create', path.name, '--can', can, '--out', path, namespace='shop')
        secrets[f'{name}.pawl'] = path.read_text()
    return Release(test, secrets)


def test_the_chart_archives_a_run_with_its_file(test: Any) -> None:
    release = release_open(test)
    objects = render('--set=stats.enabled=false,files.claim=store,archive.enabled=true',
                     '--set=archive.claim=archive,archive.after.shop=0s')
    release.start(objects, 'pawl-gateway')
    token = test.pawl_ok('auth', 'token', '--connection', test.path('chart-admin')).out
    file = upload(release.wait_ready('PAWL_GATEWAY_LISTEN'), token)
    test.pawl_ok('def', 'deploy', test.write('archive.yaml', ARCHIVE))
    test.pawl_ok('wf', 'start', 'archive', '--id', 'old', '-i', json.dumps(file), namespace='shop')
    test.pawl_ok('wf', 'terminate', 'old', namespace='shop')

    [suspension] = (name for kind, name in objects if kind == 'Job')
    assert 'claimName' not in json.dumps(objects['Job', suspension])
    assert release.start(objects, suspension).wait() == 0
    assert 'suspended in shop' in test.pawl_ok('retention', 'ls').out
    test.pawl_ok('retention', 'resume', namespace='shop')

    job, folder = release.start(objects, 'pawl-archive'), release.volume('archive')
    assert job.wait() == 0, job.log()
    assert 'suspended in shop' in test.pawl_ok('retention', 'ls').out
    test.pawl_ok('wf', 'show', 'old', '--archive', folder, namespace='shop')
    assert json.loads((folder / 'shop/files' / file['$file']).read_text()) == SCAN
    assert list(folder.glob('_audit/*.jsonl'))


def test_the_chart_stores_sends_and_restores_a_file(test: Any) -> None:
    release, archive = release_open(test), archive_start(test)
    [example] = re.findall(r'```yaml\n(files:.*?)```', read('docs/operating/kubernetes.md'), re.S)
    values = test.write('values', example.replace('https://archive.example', archive.at('')))
    options = ('--values', values,
               '--set=stats.enabled=false,backup.enabled=true,backup.claim=backups,backup.keep=1')
    objects = render(*options)
    for name in ('pawl-gateway', 'pawl-connect-shop'):
        release.start(objects, name)

    token = test.pawl_ok('auth', 'token', '--connection', test.path('chart-admin')).out
    file = upload(release.wait_ready('PAWL_GATEWAY_LISTEN'), token)
    test.pawl_ok('def', 'deploy', test.write('archive.yaml', ARCHIVE))
    test.pawl_ok('wf', 'start', 'archive', '-i', json.dumps(file), '--wait', namespace='shop')
    assert json.loads(archive.asked[0].body) == SCAN

    stored = release.volume('pawl-files') / file['$file']
    keeper = release.start(objects, 'pawl-files')
    release.wait_ready('PAWL_KEEP_FILES_LISTEN')
    wait_until('a sweep', stored.with_name('.sweep').exists)
    keeper.kill()

    assert release.start(objects, 'pawl-backup').wait() == 0
    [copy] = release.volume('backups').glob(f'*.files/{file["$file"]}')
    stored.unlink()
    copy.rename(test.path('copy'))
    assert release.start(objects, 'pawl-backup').wait() != 0

    for pattern, has_file in (('*.missing-files', False), ('*.backup', True)):
        if has_file:
            Path(test.path('copy')).rename(copy)
        [backup] = release.volume('backups').glob(pattern)
        for volume in ('pawl-files', 'pawl-data', 'pawl-restore-scratch'):
            shutil.rmtree(release.volume(volume))
        objects = render(*options, f'--set=backup.restore={backup.name},backup.paused=true')
        restore = release.start(objects, 'pawl', 'initContainers')
        assert restore.wait() == 0 and 'paused: true' in restore.log(), restore.log()
        assert (stored.exists(), file['$file'] in restore.log()) == (has_file, not has_file)
        assert stored.with_name('.key').exists()
    assert json.loads(stored.read_text()) == SCAN


def test_the_chart_passes_on_a_bucket_and_the_limits(test: Any) -> None:
    release = release_open(test)
    bucket = Stub({'/b/': lambda _: (200, {}, '<ListBucketResult><Name/></ListBucketResult>')})
    test.defer(bucket.close)
    release.start(render(f'--set=files.s3.url={bucket.at("/b")},files.s3.region=local',
                         '--set=files.s3.secret=keys,files.s3.prefix=one',
                         '--set=files.maxNamespaceSize=3TiB'), 'pawl-files')

    metrics = web.request(f'{release.wait_ready("PAWL_KEEP_FILES_LISTEN")}/metrics').text
    assert float(re.findall(r'^pawl_files_limit_bytes (.*)', metrics, re.M)[0]) == 3 << 40
    assert bucket.asked[0].query['prefix'] == 'one/'
    assert 'Credential=writer/' in bucket.asked[0].headers['authorization']


def test_compose_stores_restores_and_sends_a_file(test: Any) -> None:
    page = read('docs/reference/containers.md').split('## Backup and restore')[1]
    back_up, restore, resume = re.findall(r'```sh\n(.*?)```', page, re.S)[:3]
    with private_network() as is_private:
        if not is_private:
            pytest.skip('needs the permission to create namespaces')
        archive = archive_start(test)
        shop = json.dumps({'resources': {'api': {'archive': {'url': archive.at('')}}}})
        settings = f'{read("packaging/compose/pawl.yaml")}namespaces:\n  shop: {shop}\n'
        project = Project(test, PAWL_FILE=test.write('settings', settings))

        def pawl(*words: str) -> str:
            return project.run('n1', ['pawl', '-n', 'shop', *words])
        project.up()
        wait_until('the store', lambda: list(project.volume('files').glob('.store-*')))
        file = upload(project.wait_ready('PAWL_GATEWAY_LISTEN'), pawl('auth', 'token'))
        pawl('def', 'deploy', test.write('archive.yaml', ARCHIVE))
        pawl('limit', 'pause', 'pawl.file.read')  # so that the backup has an open run
        pawl('wf', 'start', 'archive', '--id', 'open', '-i', json.dumps(file))
        project.follow(back_up)

        (project.volume('files') / file['$file']).unlink()
        project.follow(restore)
        pawl('limit', 'resume', 'pawl.file.read')
        assert 'cluster is paused' in pawl('wf', 'why', 'open')

        project.follow(resume)
        pawl('wf', 'result', 'open')
        assert json.loads(archive.asked[0].body) == SCAN
