"""The chart's templates and schema, as Helm renders them."""
import os
import re
import subprocess

import pytest
import yaml

from cluster import ROOT
from images import cluster_tool, run, tool

CHART = os.path.join(ROOT, 'packaging', 'helm', 'pawl')
ALL_VALUES = os.path.join(ROOT, 'tests', 'containers', 'all-values.yaml')
KUBERNETES = '--kube-version=1.34.0'  # a Helm from go install assumes 1.20


def render(*options, release='pawl', chart=CHART):
    text = run(tool('helm'), 'template', KUBERNETES, release, chart, *options)
    objects = [found for found in yaml.safe_load_all(text) if found]
    named = {(found['kind'], found['metadata']['name']): found for found in objects}
    assert len(named) == len(objects)
    return named


def test_the_packaged_chart_passes_lint_and_contains_the_alerts(tmp_path):
    run(tool('helm'), 'package', CHART, '--destination', tmp_path)
    [package] = tmp_path.iterdir()
    run(tool('helm'), 'lint', '--strict', package, '--values', ALL_VALUES)
    rules = render('--values', ALL_VALUES, chart=package)['PrometheusRule', 'pawl-alerts']
    with open(os.path.join(ROOT, 'packaging', 'prometheus', 'alerts.yaml')) as file:
        assert rules['spec'] == yaml.safe_load(file)


@pytest.mark.parametrize(('setting', 'named'), [
    ('node.replica=5', 'replica'),
    ('node.replicas=2', 'replicas'),
    ('node.persistence.size=10', 'size'),
    ('gateway.ingress.enabled=true', 'host'),
    ('backup.enabled=true', 'claim'),
    ('backup.restore=file.pawl', 'claim'),
    ('backup.keep=0', 'keep'),
    ('traces.enabled=true', 'endpoint'),
    ('kafka.enabled=true', 'mapping'),
    ('connectors[0].namespace=shop', 'credential'),
    ('connectors[0].namespace=a,connectors[0].credential.key=a,'
     'connectors[1].namespace=a,connectors[1].credential.key=b', 'twice')])
def test_a_wrong_value_is_rejected_by_name(setting, named):
    ended = subprocess.run([tool('helm'), 'template', KUBERNETES, CHART, '--set', setting],
                           text=True, capture_output=True, check=False)
    assert ended.returncode != 0 and named in ended.stderr, ended.stderr


def test_awkward_names_stay_valid_and_distinct():
    connectors = [{'namespace': name, 'credential': {'key': 'on'}}
                  for name in ('My_Shop', 'my-shop', 'a-namespace-with-a-very-long-name', 'no')]
    objects = render('--namespace=123', '--values', ALL_VALUES, '--set-json',
                     f'connectors={connectors}'.replace("'", '"'), release='y' * 35)
    for (_, name), found in objects.items():
        assert len(name) <= 63 and name == name.lower() and '_' not in name
        assert found['metadata']['namespace'] == '123'
    for wanted in ('Deployment', 'Service', 'ServiceMonitor', 'NetworkPolicy'):
        assert sum(kind == wanted and '-connect-' in name
                   for kind, name in objects) == len(connectors)


def test_a_connector_gets_its_resource_file():
    def rendered(url):
        connector = {'namespace': 'shop', 'credential': {'key': 'k'}, 'resourceSecrets': 'smtp',
                     'resourceFile': {'mail': {'office': {'url': url}}}}
        objects = render('--set-json', f'connectors={[connector]}'.replace("'", '"'))
        return {kind: found for (kind, name), found in objects.items() if '-connect-' in name}
    objects = rendered('smtps://a.example')
    pod = objects['Deployment']['spec']['template']
    container, = pod['spec']['containers']
    volumes = {volume['name']: volume for volume in pod['spec']['volumes']}
    mounts = {mount['mountPath']: volumes[mount['name']] for mount in container['volumeMounts']}
    path, = (one['value'] for one in container['env'] if one['name'] == 'PAWL_CONNECT_RESOURCES')
    directory, _, name = path.rpartition('/')
    assert mounts[directory]['configMap']['name'] == objects['ConfigMap']['metadata']['name']
    assert 'url: smtps://a.example' in objects['ConfigMap']['data'][name]
    assert mounts['/etc/pawl/resource-secrets']['secret']['secretName'] == 'smtp'
    assert pod != rendered('smtps://b.example')['Deployment']['spec']['template']


def test_optional_values_reach_the_pods():
    objects = render(
        '--set=stats.enabled=false,networkPolicy.enabled=false,node.antiAffinity=preferred',
        '--set=podSecurityContext=null,image.pullSecrets={registry},node.nodeSelector.disk=fast',
        '--set=node.persistence.storageClass=fast',
        '--set=gateway.env[0].name=PAWL_GATEWAY_SHUTDOWN_DELAY,gateway.env[0].value=9s')
    assert {kind for kind, _ in objects} == {'Deployment', 'PodDisruptionBudget', 'Service',
                                             'StatefulSet'}
    nodes = objects['StatefulSet', 'pawl']['spec']
    assert nodes['volumeClaimTemplates'][0]['spec']['storageClassName'] == 'fast'
    pod = nodes['template']['spec']
    assert pod['imagePullSecrets'] == [{'name': 'registry'}]
    assert pod['nodeSelector'] == {'disk': 'fast'} and 'runAsUser' not in pod['securityContext']
    assert list(pod['affinity']['podAntiAffinity']) == [
        'preferredDuringSchedulingIgnoredDuringExecution']
    [gateway] = objects['Deployment', 'pawl-gateway']['spec']['template']['spec']['containers']
    assert [variable['value'] for variable in gateway['env']
            if 'DELAY' in variable['name'] or 'STATS' in variable['name']] == ['9s']


@pytest.mark.integration  # needs Helm 3.13 or later
def test_the_notes_print_the_command_of_the_manual():
    def command(text):
        return re.search(r'pawl cluster prepare --.*? create -f -', text, re.S)[0].replace(
            '\\', '').split()

    notes = run(cluster_tool('helm'), 'install', 'pawl', CHART, '--namespace=pawl',
                '--dry-run=client')
    with open(os.path.join(ROOT, 'docs', 'operating', 'kubernetes.md')) as page:
        assert command(notes) == command(page.read())
