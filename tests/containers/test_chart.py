"""The chart's templates and schema, as Helm renders them."""
import os
import pathlib
import re
import subprocess

import pytest
import yaml

import web
from helm_chart import ALL_VALUES, CHART, KUBERNETES, render
from cluster import ROOT, wait_until
from images import cluster_tool, run, tool
from services import PERMISSIONS, chart_values


def test_the_packaged_chart_passes_lint_and_contains_the_alerts(tmp_path):
    run(tool('helm'), 'package', CHART, '--destination', tmp_path)
    [package] = tmp_path.iterdir()
    run(tool('helm'), 'lint', '--strict', package, '--values', ALL_VALUES)
    rules = render('--values', ALL_VALUES, chart=package)['PrometheusRule', 'pawl-alerts']
    with open(os.path.join(ROOT, 'packaging', 'prometheus', 'alerts.yaml')) as file:
        assert rules['spec'] == yaml.safe_load(file), 'run scripts/generate'


@pytest.mark.parametrize(('setting', 'named'), [
    ('node.replica=5', 'replica'),
    ('node.replicas=2', 'replicas'),
    ('node.persistence.size=10', 'size'),
    ('gateway.ingress.enabled=true', 'host'),
    ('backup.enabled=true', 'claim'),
    ('backup.restore=file.pawl', 'claim'),
    ('backup.keep=0', 'keep'),
    ('backup.enabled=true,backup.s3.bucket=b', 'recipients'),
    ('backup.recipients={AGE-SECRET-KEY-1X}', 'recipients'),
    ('backup.s3.bucket=s3://b', 'bucket'),
    ('files.maxFileSize=1G', 'maxFileSize'),
    ('files.s3.url=https://b.example,files.s3.region=r', 'secret'),
    ('files.claim=c,files.s3.url=https://b.example,files.s3.region=r,files.s3.secret=s', 'either'),
    ('image.digest=latest', 'digest'),
    ('fullnameOverride=My.Name', 'fullnameOverride'),
    (r'commonLabels.app\.kubernetes\.io/name=x', 'app.kubernetes.io/name'),
    ('traces.enabled=true', 'endpoint'),
    ('kafka.enabled=true', 'mapping'),
    ('sso.enabled=true,sso.rules.issuers=x', 'keySecret'),
    ('sso.enabled=true,sso.keySecret=x', 'rules'),
    ('hooks.enabled=true', 'config'),
    ('hooks.ingress.enabled=true', 'host'),
    ('sql[0].namespace=a,sql[0].credential.key=a', 'resourceFile'),
    (','.join(f'sql[{i}].{key}=a' for i in (0, 1)
              for key in ('namespace', 'credential.key', 'resourceFile.sql')), 'twice'),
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


def test_values_of_an_earlier_chart_are_enough():
    """helm upgrade --reuse-values does not add the defaults of a newer chart."""
    assert render('--values', ALL_VALUES) == render(
        '--values', ALL_VALUES, '--set=sso=null,hooks=null,sql=null,networkPolicy.hookClients=null',
        *(f'--set={name}=null' for name in (
            'nameOverride', 'fullnameOverride', 'commonLabels', 'serviceAccount', 'privateCA',
            'image.digest', 'backup.s3', 'backup.recipients', 'backup.identitySecret',
            'backup.deadlineHours', 'backup.maxAgeHours', 'backup.paused', 'files')))


def test_only_the_public_port_of_hooks_is_exposed(tmp_path):
    objects = render('--values', ALL_VALUES, '--values', chart_values(tmp_path / 'values'))

    def sources(name):
        rules = objects['NetworkPolicy', f'pawl-{name}']['spec']['ingress']
        return sorted((rule['ports'][0]['port'], [*source['podSelector']['matchLabels'].values()])
                      for rule in rules for source in rule.get('from', [{'podSelector': {
                          'matchLabels': {}}}]))

    assert sources('hooks') == [(4785, []), (4786, ['prometheus'])]
    assert sources('sso') == [(4784, ['gateway', 'pawl', 'pawl']), (4784, ['prometheus'])]
    assert sources('sql-shop') == [(4788, ['prometheus'])]
    [rule] = objects['Ingress', 'pawl-hooks']['spec']['rules']
    backend = rule['http']['paths'][0]['backend']['service']
    ports = {port['name']: port['port']
             for port in objects['Service', backend['name']]['spec']['ports']}
    assert (ports[backend['port']['name']], ports['http']) == (4785, 4786)
    for name in ('sso', 'hooks', 'sql-shop'):
        [endpoint] = objects['ServiceMonitor', f'pawl-{name}']['spec']['endpoints']
        assert endpoint['relabelings'][0]['replacement'] == f'pawl-{name.split("-")[0]}'


def test_hooks_and_sso_roll_out_as_the_gateway_does(tmp_path):
    objects = render('--values', chart_values(tmp_path / 'values'))
    for name in ('gateway', 'hooks', 'sso'):
        spec = objects['Deployment', f'pawl-{name}']['spec']
        pod = spec['template']['spec']
        assert spec['strategy']['rollingUpdate']['maxUnavailable'] == 0
        assert pod['topologySpreadConstraints'][0]['labelSelector'] == spec['selector']
        assert objects['PodDisruptionBudget', f'pawl-{name}']['spec'] == {
            'maxUnavailable': 1, 'selector': spec['selector']}
        delay = {'name': f'PAWL_{name.upper()}_SHUTDOWN_DELAY', 'value': '5s'}
        assert delay in pod['containers'][0]['env']


def spawn_pod(test, objects, name, secrets):
    """Runs a pod's program without a container, with the image's variables on free ports.

    Returns its directory /etc/pawl, and the address of each port."""
    pod = objects['Deployment', f'pawl-{name}']['spec']['template']['spec']
    [container], root = pod['containers'], pathlib.Path(test.path(name))
    volumes = {volume['name']: volume for volume in pod['volumes']}
    for mount in container['volumeMounts']:
        volume, files = volumes[mount['name']], {}
        for source in volume.get('projected', {'sources': [volume]})['sources']:
            if 'configMap' in source:
                files |= objects['ConfigMap', source['configMap']['name']]['data']
            elif items := source['secret'].get('items'):
                files |= {item['path']: secrets[item['key']] for item in items}
            else:
                files |= secrets
        for file, text in files.items():
            path = root / mount['mountPath'].removeprefix('/etc/pawl/') / file
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
            path.chmod(0o440)
    addresses = {port['name']: test.unused_address() for port in container['ports']}
    image = pathlib.Path(ROOT, 'Containerfile').read_text()
    variables = {re.search(rf'(\w+)=0.0.0.0:{port["containerPort"]}', image)[1]:
                 addresses[port['name']] for port in container['ports']}
    variables |= {each['name']: each.get('value', '').replace('/etc/pawl', str(root))
                  for each in container['env']}
    if 'PAWL_GATEWAY_SSO' in variables:  # a name in Kubernetes
        variables['PAWL_GATEWAY_SSO'] = test.unused_address()
    program = test.spawn(name, [test.pawl_path, *container['command'][1:]],
                         test.environment | variables)
    wait_until(f'{name} to be live', lambda: not program.is_running() or test.pawl(
        'health', f'http://{addresses["http"]}/livez').code == 0)
    assert program.is_running() and 'variable' not in program.log(), program.log()
    return root, addresses


@pytest.mark.parametrize('component', ['sso', 'hooks', 'sql-shop', 'gateway'])
def test_a_program_accepts_what_its_pod_gets(test, component):
    test.cluster(1).form()
    program, path = component.split('-')[0], pathlib.Path(test.path('credential'))
    test.pawl_ok('auth', 'create', program, '--can', PERMISSIONS.get(program, 'read'), '--out',
                 path, namespace='shop')
    secrets = {f'{key}.key': key * 32 for key in ('sso', 'identity', 'cookie')}
    secrets[f'{program}.pawl'] = path.read_text()
    objects = render('--set=stats.enabled=false', '--values', chart_values(test.path('values')))
    root, addresses = spawn_pod(test, objects, component, secrets)
    assert (root / 'keys/identity.key').exists() == (program == 'sso')
    metrics = web.request(f'http://{addresses["http"]}/metrics').text
    alerts = pathlib.Path(ROOT, 'packaging', 'prometheus', 'alerts.yaml').read_text()
    for name in re.findall(rf'\bpawl_{program}_(?!outbox)\w+', alerts):  # it has no outbox
        assert name.removesuffix('_count').removesuffix('_bucket') in metrics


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
