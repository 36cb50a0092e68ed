"""The chart in a real control plane, with the commands of docs/operating/kubernetes.md."""
import base64
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import socket
import ssl
import threading

import pytest

import images
import web
from cluster import ROOT, wait_until
from control_plane import NODES, ApiError, ControlPlane, selects
from kubelet import Kubelet
from machine import ADDRESS, Machine
from s3 import S3
from services import PERMISSIONS, chart_values
from shop import Shop
from stub import Stub

IMAGE = 'localhost/pawl'
UPGRADE = 'helm -n pawl upgrade pawl packaging/helm/pawl --reuse-values --wait --timeout 10m'
SCOPE = '/api/v1/namespaces/pawl'
GATEWAY = 'pawl-gateway.pawl.svc'
DEFINITION = """
document: { dsl: '1.0.3', namespace: web, name: call, version: '1.0.0' }
use: { secrets: [key] }
do:
  - call:
      call: http
      with: { method: get, endpoint: '%s', headers: { X-Key: '${ $secrets.key }' } }
"""

pytestmark = [pytest.mark.integration, pytest.mark.slow, pytest.mark.timeout(3600),
              pytest.mark.skipif(os.geteuid() != 0, reason='needs root for namespaces')]


def commands(heading):
    page = pathlib.Path(ROOT, 'docs/operating/kubernetes.md').read_text()
    return re.search(rf'^## {heading}\n.*?^```sh\n(.*?)^```', page, re.M | re.S)[1]


class Release:
    """The installed chart, and a client for it."""

    def __init__(self, test, api, kubelet):
        self.test, self.api, self.kubelet = test, api, kubelet
        self.shell(f'IMAGE={IMAGE}\n{commands("Install")}')
        admin = api.call('GET', f'{SCOPE}/secrets/pawl')['data']['admin.pawl']
        test.environment['PAWL_CONNECTION'] = base64.b64decode(admin).decode()
        self.token = test.pawl_ok('auth', 'token').out.strip()
        self.url, self.tls, self.started = f'http://{GATEWAY}:4780', None, 0
        self.stub = Stub({'/call': lambda _: (200, {}, {}), '/v1/traces': lambda _: (200, {}, '')},
                         host=ADDRESS)
        test.defer(self.stub.close)

    def shell(self, script):
        return self.api.shell(script, lambda: self.kubelet.errors)

    def request(self, path, body=None, **headers):
        return web.request(self.url + path, body, self.tls, Authorization=f'Bearer {self.token}',
                           **headers)

    def node_pawl(self, name, *words):
        container = self.kubelet.running('node')[name].container
        return container.execute_ok('pawl', '-o', 'json', *words).json

    def wait_ready(self):
        self.shell('kubectl -n pawl rollout status statefulset/pawl --timeout 10m')

    @contextlib.contextmanager
    def starting_workflows(self):
        """Through the gateways' Service. No request may fail, and none is repeated."""
        def start():
            while not is_over.is_set():
                self.request('/v1/namespaces/web/workflows', {'definition': 'call'},
                             Prefer='wait=30')
                self.started += 1
                is_over.wait(0.1)

        is_over = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            future = pool.submit(start)
            try:
                yield
            finally:
                is_over.set()
            future.result()


def check_defaults(test, release):
    nodes = release.kubelet.running('node').values()
    test.check('each node has its own machine',
               sorted(pod.spec['nodeName'] for pod in nodes) == list(NODES))
    assert release.node_pawl('pawl-0', 'cluster', 'status')['leader']
    assert '<script' in web.request(f'{release.url}/').text
    first, second = (f'http://{pod.host.address}:4780'
                     for pod in release.kubelet.running('gateway').values())
    cookie = web.log_in(first, release.token).partition(';')[0]
    web.request(f'{second}/v1/namespaces/shop/statistics', Cookie=cookie)
    test.note('a session from one gateway reads statistics at the other')
    test.pawl_ok('wf', 'ls', nodes='pawl.pawl.svc:4770')


def define_operator_kinds(api):
    for kind in ('ServiceMonitor', 'PrometheusRule'):
        plural, schema = f'{kind.lower()}s', {'type': 'object',
                                              'x-kubernetes-preserve-unknown-fields': True}
        api.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
            'metadata': {'name': f'{plural}.monitoring.coreos.com'},
            'spec': {'group': 'monitoring.coreos.com', 'scope': 'Namespaced',
                     'names': {'kind': kind, 'plural': plural},
                     'versions': [{'name': 'v1', 'served': True, 'storage': True,
                                   'schema': {'openAPIV3Schema': schema}}]}})
    api.shell('kubectl wait --for=condition=Established crd --all')


def enable_everything(test, release):
    define_operator_kinds(release.api)
    release.api.call('POST', f'{SCOPE}/persistentvolumeclaims', {
        'metadata': {'name': 'backups'},
        'spec': {'accessModes': ['ReadWriteOnce'], 'resources': {'requests': {'storage': '1Gi'}}}})
    test.pawl_ok('auth', 'create', 'connect', '--can', 'serve:http,serve:openapi', '--out',
                 test.path('connect.pawl'), namespace='web')
    test.pawl_ok('auth', 'create', 'kafka', '--can', '*/read,*/signal,*/start', '--out',
                 test.path('kafka.pawl'))
    test.pawl_ok('def', 'deploy',
                 test.write('call.yaml', DEFINITION % release.stub.at('/call', ADDRESS)))
    release.shell(f'''
        (cd {test.directory}
         openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=gateway -out tls.crt -keyout tls.key \\
             -addext subjectAltName=DNS:{GATEWAY}
         kubectl -n pawl create secret tls tls --cert tls.crt --key tls.key
         kubectl -n pawl create secret generic credentials --from-file=connect.pawl,kafka.pawl)
        kubectl -n pawl create secret generic web-secrets --from-literal=key=sesame
        {UPGRADE} --values tests/containers/all-values.yaml \\
            --set traces.endpoint={release.stub.at('', ADDRESS)}''')
    release.url = f'https://{GATEWAY}:4780'
    release.tls = ssl.create_default_context(cafile=test.path('tls.crt'))
    wait_until('the gateways without TLS to stop',
               lambda: len(release.api.items(f'{SCOPE}/pods?labelSelector='
                                             'app.kubernetes.io/component=gateway')) == 2)


def check_monitors(test, release):
    """Resolves each ServiceMonitor to its targets, and each Ingress to its Service."""
    api, scraped = release.api, []
    slices = api.items('/apis/discovery.k8s.io/v1/namespaces/pawl/endpointslices')
    for monitor in api.items('/apis/monitoring.coreos.com/v1/servicemonitors'):
        [endpoint] = monitor['spec']['endpoints']
        for address, port in ((target['addresses'][0], port['port']) for found in slices
                              if selects(monitor['spec']['selector'], found['metadata']['labels'])
                              for port in found['ports'] if port['name'] == endpoint['port']
                              for target in found['endpoints'] if target['conditions']['ready']):
            url = f'{endpoint.get("scheme", "http")}://{address}:{port}/metrics'
            assert '# TYPE pawl_' in web.request(url, tls=api.tls).text
            scraped.append(endpoint['relabelings'][0]['replacement'])
    test.check('every pod with metrics is scraped once', sorted(scraped) == [
        *3 * ['pawl'], *2 * ['pawl-connect-web'], *2 * ['pawl-gateway'], 'pawl-kafka',
        'pawl-stats', 'pawl-traces'], scraped)
    [ingress] = api.items('/apis/networking.k8s.io/v1/ingresses')
    backend = ingress['spec']['rules'][0]['http']['paths'][0]['backend']['service']
    [port] = api.call('GET', f'{SCOPE}/services/{backend["name"]}')['spec']['ports']
    assert port['name'] == backend['port']['name']


def check_network_policy(test, release):
    def open_ports(host, address, ports):
        def is_open(port):
            words = host.words('bash', '-c', f': </dev/tcp/{address}/{port} && echo open || true')
            return 'open' in images.run(*words)
        return list(filter(is_open, ports))

    node = release.kubelet.running('node')['pawl-0'].host.address
    gateway = next(iter(release.kubelet.running('gateway').values())).host
    other = release.kubelet.machine.add_host('other')
    assert open_ports(gateway, node, (4770, 4771, 4779)) == [4770]
    assert open_ports(other, node, (4770, 4771, 4779)) == []
    assert open_ports(other, socket.gethostbyname(GATEWAY), [4780]) == [4780]
    test.note('the network policies admit only the listed sources')


def roll(test, release, shop):
    before = {pod.host.address for pod in release.kubelet.running('node').values()}
    shop.wait_more(20)
    release.shell(f'{UPGRADE} --set image.tag=next')
    release.wait_ready()
    nodes = release.kubelet.running('node').values()
    test.check('every node runs the new image at a new address', all(
        pod.spec['containers'][0]['image'].endswith(':next') and pod.host.address not in before
        for pod in nodes))
    shop.wait_more(20)


def evict_and_lose_a_volume(test, release, shop):
    def evict(name):
        release.api.call('POST', f'{SCOPE}/pods/{name}/eviction', {
            'apiVersion': 'policy/v1', 'kind': 'Eviction', 'metadata': {'name': name}})

    cluster = release.node_pawl('pawl-0', 'node', 'status')['clusterId']
    lost = release.kubelet.running('node')['pawl-0']
    release.shell(f'''kubectl cordon {lost.spec["nodeName"]}
        kubectl -n pawl wait pdb/pawl --for=jsonpath={{.status.disruptionsAllowed}}=1 --timeout=5m
        kubectl -n pawl delete pvc/data-pawl-0 --wait=false''')
    evict('pawl-0')
    with pytest.raises(ApiError, match='429.*disruption budget'):
        evict('pawl-1')
    release.shell(f'kubectl uncordon {lost.spec["nodeName"]}')

    def is_replaced():
        pod = release.kubelet.running('node').get('pawl-0', lost)
        return pod is not lost and pod.reported == ('Running', True)
    wait_until('a new pod to be ready', is_replaced, 300)
    assert 'has no cluster yet' in lost.container.log().rpartition('"stopping"')[2]
    test.check('the node with an empty volume is back in the same cluster',
               release.node_pawl('pawl-0', 'node', 'status')['clusterId'] == cluster)
    shop.wait_more(20)


def check_workflows(test, release):
    def completed():
        return release.request('/v1/namespaces/web/statistics').json['runs']['completed']
    wait_until('the statistics to count every workflow', lambda: completed() == release.started)
    calls = release.stub.of('/call')
    assert {call.headers['x-key'] for call in calls} == {'sesame'}
    assert len({call.headers['idempotency-key'] for call in calls}) == release.started > 0
    wait_until('spans', lambda: any('pawl-under-test' in request.body
                                    for request in release.stub.of('/v1/traces')))
    for name in ('node', 'gateway', 'stats', 'traces', 'kafka', 'connect-web'):
        for pod in release.kubelet.running(name).values():
            assert all(json.loads(line) for line in pod.container.log().splitlines())
    test.note(f'{release.started} workflows ran through the gateways and the connectors')


def resume(release):
    release.node_pawl('pawl-0', 'cluster', 'resume', '--yes')
    release.shell(f"{UPGRADE.replace('--wait ', '')} --set backup.paused=false")


def back_up_and_restore(test, release):
    claim = release.api.call('GET', f'{SCOPE}/persistentvolumeclaims/backups')
    folder = release.kubelet.disk(claim['spec']['volumeName'])
    cluster = release.node_pawl('pawl-0', 'node', 'status')['clusterId']
    older = [f'pawl-{cluster}-2020010{day}T000000Z-0.backup' for day in (1, 2)]
    for name in (*older, 'other.backup'):
        (folder / name).touch()
    release.shell(commands('Backups'))
    release.shell('kubectl -n pawl wait job/first-backup --for=condition=Complete --timeout=5m')
    *kept, backup = sorted(path.name for path in folder.glob('*.backup'))
    assert kept == ['other.backup', older[1]]

    test.pawl_ok('wf', 'start', 'call', '--id', 'after-the-backup', namespace='web')
    release.shell(f'BACKUP={backup}\n{commands("Restore")}')
    resume(release)
    release.wait_ready()
    release.node_pawl('pawl-0', 'cluster', 'voters', '3')
    wait_until('three voters', lambda: release.node_pawl(
        'pawl-0', 'cluster', 'status')['failureTolerance'] == 1)
    found = test.pawl_ok('-o', 'json', 'wf', 'count', namespace='web').json
    test.check('the restored cluster has the workflows of the backup',
               found['count'] == release.started, found)


def add_services(test, release):
    """Without a provider and a database, only pawl hooks becomes ready."""
    for name, can in PERMISSIONS.items():
        test.pawl_ok('auth', 'create', name, '--can', can, '--out', test.path(f'{name}.pawl'),
                     namespace='shop')
    release.shell(f'''
        (cd {test.directory}
         for key in sso identity; do head -c 32 /dev/urandom | base64 >$key.key; done
         kubectl -n pawl create secret generic services \\
             --from-file=sso.pawl,hooks.pawl,sql.pawl,sso.key,identity.key)
        {UPGRADE.replace('--wait ', '')} --values {chart_values(test.path('services.json'))}
        kubectl -n pawl rollout status deployment/pawl-hooks --timeout 5m
        kubectl -n pawl rollout status deployment/pawl-gateway --timeout 5m''')
    for component, program in (('sso', 'sso'), ('sql-shop', 'sql')):
        wait_until(f'{component} to be live', lambda c=component, p=program: any(
            pod.container and pod.container.execute('pawl', 'health', p, '--live').code == 0
            for pod in release.kubelet.running(c).values()))


@contextlib.contextmanager
def installed(test):
    images.build(IMAGE, 'Containerfile')
    image = images.mount(test, IMAGE)
    version = re.search(r'\d+\.\d+\.\d+', test.pawl_ok('version').out)[0]
    with Machine(test) as machine:
        api = ControlPlane(test)
        tagged = {f'{IMAGE}:{tag}': image for tag in (version, 'next')}
        with Kubelet(machine, api, tagged) as kubelet:
            yield Release(test, api, kubelet)


def case_orders_finish_through_a_rolling_update_and_a_lost_volume(test):
    with installed(test) as release:
        check_defaults(test, release)
        enable_everything(test, release)
        check_monitors(test, release)
        check_network_policy(test, release)
        shop = Shop(test, None, open_max=4, delay_ms=20).open().start_feed()
        with release.starting_workflows():
            roll(test, release, shop)
            evict_and_lose_a_volume(test, release, shop)
        shop.finish()
        check_workflows(test, release)
        back_up_and_restore(test, release)
        release.shell('''helm -n pawl uninstall pawl --cascade foreground --wait
            helm -n pawl install pawl packaging/helm/pawl --wait --timeout 10m''')
        found = test.pawl_ok('-o', 'json', 'wf', 'count', namespace='web').json
        test.check('a new installation continues with the data',
                   found['count'] == release.started, found)
        add_services(test, release)


def call_through_a_private_ca(test, release, s3):
    stub = Stub({'/call': lambda _: (200, {}, {})}, s3.certificate_and_key, ADDRESS)
    test.defer(stub.close)
    test.pawl_ok('def', 'deploy', '-', stdin=DEFINITION % f'https://{ADDRESS}:{stub.port}/call')
    values = test.write('values.json', json.dumps({
        'privateCA': {'configMap': 'ca'}, 'serviceAccount': {'create': True},
        'commonLabels': {'team': 'payments'}, 'backup': {'keep': 1, 'schedule': '0 0 31 2 *'},
        'connectors': [{'namespace': 'web', 'credential': {'key': 'admin.pawl'}, 'autoscaled': True,
                        'types': ['http', 'mcp'], 'allow': [ADDRESS], 'secrets': 'web'}]}))
    release.shell(f'''kubectl -n pawl create configmap ca --from-file=ca.crt={s3.certificate}
        kubectl -n pawl create secret generic web --from-literal=key=sesame
        {UPGRADE} --values {values}''')
    release.wait_ready()
    test.pawl_ok('wf', 'start', 'call', '--id', 'saved', '--wait', namespace='web')
    [pod] = release.kubelet.running('connect-web').values()
    pod.container.execute_ok('openssl', 'verify', '/etc/ssl/certs/ISRG_Root_X1.pem')
    test.note('a connector trusts the private CA, and OpenSSL still trusts a public one')


def run_backup_job(release, name, condition='Complete'):
    release.shell(f'''kubectl -n pawl create job {name} --from=cronjob/pawl-backup
        kubectl -n pawl wait job/{name} --for=condition={condition} --timeout=10m''')


def back_up_to_s3(test, release, s3):
    def last_success():
        job = release.api.call('GET', '/apis/batch/v1/namespaces/pawl/cronjobs/pawl-backup')
        return job['status'].get('lastSuccessfulTime')

    release.api.environment |= {**s3.variables, 'KEY_FILE': test.path('backup.key')}
    release.shell(commands('Backups in S3'))
    release.shell('kubectl -n pawl wait job/first-upload --for=condition=Complete --timeout=5m')
    [first], succeeded = s3.names(), wait_until('the source of the metric', last_success)

    release.kubelet.failing_jobs.add('denied')
    release.shell(f'''kubectl -n pawl create secret generic read-only \\
            --from-literal=AWS_ACCESS_KEY_ID=reader --from-literal=AWS_SECRET_ACCESS_KEY=secret
        {UPGRADE} --set backup.s3.secret=read-only''')
    run_backup_job(release, 'denied', 'Failed')
    release.shell(f'{UPGRADE} --set backup.s3.secret=pawl-s3')
    assert (s3.names(), last_success()) == ([first], succeeded)

    run_backup_job(release, 'second')
    [second] = s3.names()
    test.check('only a successful job replaces a backup', second > first)
    return second


def set_voters(release, count):
    release.wait_ready()
    release.node_pawl('pawl-0', 'cluster', 'voters', str(count))
    wait_until(f'{count} voters', lambda: release.node_pawl(
        'pawl-0', 'cluster', 'status')['failureTolerance'] == count // 2)


def case_a_lost_cluster_is_restored_from_s3_and_grows_to_five_nodes(test):
    def count():
        return test.pawl_ok('-o', 'json', 'wf', 'count', namespace='web').json['count']

    with installed(test) as release:
        s3 = S3(test)
        call_through_a_private_ca(test, release, s3)
        backup = back_up_to_s3(test, release, s3)
        release.shell(f'''kubectl -n pawl delete statefulset pawl --cascade=foreground
            kubectl -n pawl delete pvc data-pawl-0 data-pawl-1 data-pawl-2
            {UPGRADE.replace('--wait ', '')}''')
        release.wait_ready()
        assert count() == 0
        run_backup_job(release, 'empty')
        test.check('a backup of the empty cluster keeps the good one',
                   backup in s3.names() and len(s3.names()) == 2)

        first, second = re.split(r'&&\s+(?=helm .* backup\.restore= )', commands('Restore'))
        release.shell(f'''BACKUP={backup}
            kubectl -n pawl create secret generic pawl-age --from-file=identity="$KEY_FILE"
            {first}''')
        resume(release)
        test.pawl_ok('wf', 'start', 'call', '--wait', namespace='web')
        release.shell('kubectl -n pawl delete pod pawl-0')
        wait_until('the repeated restore', lambda: 'already restored' in pathlib.Path(
            test.path('pawl-0.log')).read_text(), 300)
        release.shell(second)
        set_voters(release, 3)
        test.pawl_ok('wf', 'result', 'saved', namespace='web')
        test.check('a recreated pod keeps the work done since the restore', count() == 2)

        for name in ('machine-4', 'machine-5'):
            release.api.add_machine(name)
        with release.starting_workflows():
            release.shell(commands('Five nodes'))
            set_voters(release, 5)
        test.check(f'{release.started} workflows started while the cluster grew',
                   count() == 2 + release.started > 2)
