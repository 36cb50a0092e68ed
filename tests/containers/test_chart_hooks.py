"""The values that adapt the chart to a platform, and the paths of its Ingress."""
import json
import re
import shutil
from pathlib import Path

import yaml

from helm_chart import ALL_VALUES, CHART, pods, render
from cluster import ROOT
from services import chart_values

APART = 'requiredDuringSchedulingIgnoredDuringExecution'
HOOKS = {
    'podLabels': {'tier': '1'},
    'affinity': {'podAntiAffinity': {APART: [{'topologyKey': 'rack'}]}},
    'topologySpreadConstraints': [{'maxSkew': 2, 'topologyKey': 'zone'}],
    'extraVolumes': [{'name': 'extra', 'emptyDir': {}}],
    'extraVolumeMounts': [{'name': 'extra', 'mountPath': '/extra'}]}


def test_the_hooks_reach_every_pod_and_no_selector(tmp_path: Path) -> None:
    base = ['--values', ALL_VALUES, '--values', chart_values(tmp_path / 'services')]
    worker = {'namespace': 'shop', 'credential': {'key': 'k'}, 'autoscaled': True, **HOOKS}
    digest = 'sha256:' + 64 * 'a'
    (tmp_path / 'hooks').write_text(json.dumps({
        **dict.fromkeys(('node', 'gateway', 'stats', 'traces', 'kafka', 'sso', 'hooks'), HOOKS),
        'backup': {**HOOKS, 'serviceAccountName': 'uploader', 'restore': 'a.pawl.age',
                   'recipients': ['age1x'], 's3': {'bucket': 'b'}},
        'connectors': [{**worker, 'types': ['mcp']}],
        'sql': [{**worker, 'resourceFile': {'sql': {}}}],
        'commonLabels': {'team': 'no', 'release': 'common'}, 'image': {'digest': digest},
        'serviceAccount': {'create': True, 'annotations': {'role': 'r'}},
        'privateCA': {'configMap': 'trust', 'key': 'bundle.pem'}}))
    before, objects = render(*base), render(*base, '--values', tmp_path / 'hooks')
    assert objects['ServiceAccount', 'pawl']['metadata']['annotations'] == {'role': 'r'}
    assert objects['ServiceMonitor', 'pawl']['metadata']['labels']['release'] == 'monitoring'
    assert {found['metadata']['labels']['team'] for found in objects.values()} == {'no'}
    for key in objects.keys() & before.keys():
        for immutable in ('selector', 'volumeClaimTemplates'):
            old, new = (each[key].get('spec', {}).get(immutable) for each in (before, objects))
            assert old == new
    for name in ('pawl-connect-shop', 'pawl-sql-shop'):
        assert 'replicas' not in objects['Deployment', name]['spec']

    assert len(pods(objects)) == 10
    for name, pod in pods(objects).items():
        spec = pod['spec']
        assert pod['metadata']['labels'].items() >= {('tier', '1'), ('team', 'no')}
        assert spec['serviceAccountName'] == (
            'uploader' if name in ('pawl', 'pawl-backup') else 'pawl')
        assert spec['topologySpreadConstraints'] == HOOKS['topologySpreadConstraints']
        assert [term['topologyKey'] for term in spec['affinity']['podAntiAffinity'][APART]] == (
            ['rack', 'kubernetes.io/hostname'] if name == 'pawl' else ['rack'])
        volumes = {volume['name']: volume for volume in spec['volumes']}
        assert len(volumes) == len(spec['volumes'])
        assert volumes['private-ca']['configMap']['items'][0]['key'] == 'bundle.pem'
        for container in spec['containers'] + spec.get('initContainers', []):
            mounted = {mount['name'] for mount in container['volumeMounts']}
            assert {'extra', 'private-ca'} <= mounted <= {'data', *volumes}
            assert ('age' in mounted) == (container['name'] == 'restore')
            assert container['image'].endswith(f'@{digest}')


def test_a_copy_is_a_subchart_under_several_aliases(tmp_path: Path) -> None:
    assert not [path for path in Path(CHART).rglob('*') if path.is_symlink()]
    shutil.copytree(CHART, tmp_path / 'charts/pawl')
    version = yaml.safe_load(Path(CHART, 'Chart.yaml').read_text())['version']
    values = {'eu': {'enabled': True, 'nameOverride': 'eu', 'prometheusRule': {'enabled': True}},
              'us': {'enabled': True, 'nameOverride': 'us', 'fullnameOverride': 'engine'},
              'unused': {'enabled': False}}
    (tmp_path / 'values.yaml').write_text(json.dumps({**values, 'global': {'any': 1}}))
    (tmp_path / 'Chart.yaml').write_text(json.dumps({
        'apiVersion': 'v2', 'name': 'parent', 'version': '1.0.0', 'dependencies': [
            {'name': 'pawl', 'version': version, 'alias': alias, 'condition': f'{alias}.enabled'}
            for alias in values]}))
    objects = render(release='shop', chart=tmp_path)
    assert set(pods(objects)) == {name + suffix for name in ('shop-eu', 'engine')
                                  for suffix in ('', '-gateway', '-stats')}
    assert len({str(pod['metadata']['labels']) for pod in pods(objects).values()}) == 6
    assert '.engine-nodes.' in str(pods(objects)['engine'])
    assert objects['PrometheusRule', 'shop-eu-alerts']['spec']['groups']


def test_the_ingress_routes_everything_but_the_metrics() -> None:
    [rule] = render('--values', ALL_VALUES)['Ingress', 'pawl-gateway']['spec']['rules']

    def is_routed(path: str) -> bool:
        return any(f'{path}/'.startswith(entry['path'].rstrip('/') + '/')
                   if entry['pathType'] == 'Prefix' else path == entry['path']
                   for entry in rule['http']['paths'])

    console = Path(ROOT, 'console')
    pages = re.findall(r"path: '(/[^']*)'", (console / 'src/routes.tsx').read_text())
    [licenses] = re.findall(r"fileName: '(.*)'", (console / 'licenses.ts').read_text())
    files = [licenses, 'assets/index.js', *(path.name for path in (console / 'public').iterdir())]
    api = json.loads(Path(ROOT, 'docs/reference/openapi.json').read_text())['paths']
    assert pages
    assert [path for path in (*pages, *api, *(f'/{name}' for name in files))
            if not is_routed(path)] == ['/metrics']
