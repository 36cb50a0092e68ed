"""A real Kubernetes control plane and kube-proxy, on the test's machine."""
import http.client
import json
import secrets
import ssl

import yaml

from cluster import DEADLINE_S, ROOT, Failed, wait_until
from images import cluster_tool, run, tool
from machine import ADDRESS

NODES = ('machine-1', 'machine-2', 'machine-3')
SERVICES = '10.96.0.0/24'
CONTROLLERS = ('cronjob,deployment,disruption,endpointslice,garbagecollector,job,'
               'persistentvolume-binder,pvc-protection,replicaset,serviceaccount,statefulset')


class ApiError(Failed):
    def __init__(self, path, status, text):
        super().__init__(f'{path}: {status} {text}')
        self.path, self.status = path, status


class ApiServer:
    """Listens on fixed ports, so it needs a network namespace."""

    def __init__(self, test):
        self.test, self.token = test, secrets.token_hex(16)
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.tls.check_hostname, self.tls.verify_mode = False, ssl.CERT_NONE
        config = test.write('kubeconfig', yaml.dump({
            'apiVersion': 'v1', 'kind': 'Config', 'current-context': 'test',
            'clusters': [{'name': 'test', 'cluster': {'server': 'https://127.0.0.1:6443',
                                                      'insecure-skip-tls-verify': True}}],
            'users': [{'name': 'test', 'user': {'token': self.token}}],
            'contexts': [{'name': 'test', 'context': {'cluster': 'test', 'user': 'test'}}]}))
        folders = [cluster_tool(name).rpartition('/')[0] for name in ('helm', 'kubectl')]
        self.environment = {
            **test.environment, 'KUBECONFIG': config, 'HOME': test.directory,
            'PATH': ':'.join([test.pawl_path.rpartition('/')[0], *folders,
                              test.environment['PATH'], '/usr/sbin'])}
        self._start_api_server()

    def _spawn(self, name, *options):
        self.test.spawn(name, [tool(name), *options], self.environment)

    def _start_api_server(self):
        key = self.test.path('service-accounts.key')
        run('openssl', 'genrsa', '-out', key, 2048)
        tokens = self.test.write('tokens.csv', f'{self.token},test,test,system:masters\n')
        self._spawn('etcd', f'--data-dir={self.test.path("etcd")}')
        self._spawn(
            'kube-apiserver', '--etcd-servers=http://127.0.0.1:2379', '--bind-address=127.0.0.1',
            f'--cert-dir={self.test.path("certificates")}', f'--advertise-address={ADDRESS}',
            '--endpoint-reconciler-type=none', f'--service-cluster-ip-range={SERVICES}',
            f'--service-account-key-file={key}', f'--service-account-signing-key-file={key}',
            '--service-account-issuer=https://localhost', f'--token-auth-file={tokens}',
            '--authorization-mode=RBAC', '--disable-admission-plugins=TaintNodesByCondition')
        wait_until('the API server', lambda: self.call('GET', '/readyz'), 180)

    def call(self, method, path, body=None):
        kind = 'strategic-merge-patch+json' if method == 'PATCH' else 'json'
        connection = http.client.HTTPSConnection('127.0.0.1:6443', timeout=DEADLINE_S,
                                                 context=self.tls)
        try:
            connection.request(method, path, body and json.dumps(body), {
                'Authorization': f'Bearer {self.token}', 'Content-Type': f'application/{kind}'})
            response = connection.getresponse()
            text = response.read().decode()
        except ConnectionRefusedError as error:
            raise Failed('the API server does not listen') from error
        finally:
            connection.close()
        if response.status >= 400:
            raise ApiError(path, response.status, text)
        return json.loads(text) if text.startswith('{') else text

    def items(self, path):
        return self.call('GET', path)['items']


class ControlPlane(ApiServer):
    def __init__(self, test):
        super().__init__(test)
        config = self.environment['KUBECONFIG']
        for name in NODES:
            self.add_machine(name)
        alone = [f'--kubeconfig={config}', '--leader-elect=false', '--secure-port=0']
        self._spawn('kube-controller-manager', *alone, f'--controllers={CONTROLLERS}')
        self._spawn('kube-scheduler', *alone)
        run('ip', 'route', 'add', SERVICES, 'dev', 'lo', 'src', ADDRESS)
        # The size of the connection table is not a setting of the namespace, so leave it alone.
        self._spawn('kube-proxy', f'--kubeconfig={config}', '--proxy-mode=nftables',
                    f'--hostname-override={NODES[0]}', '--conntrack-max-per-core=0',
                    '--oom-score-adj=0')

    def add_machine(self, name):
        room = {'cpu': '8', 'memory': '32Gi', 'pods': '110'}
        self.call('POST', '/api/v1/nodes', {
            'metadata': {'name': name, 'labels': {'kubernetes.io/hostname': name}},
            'status': {'capacity': room, 'allocatable': room,
                       'addresses': [{'type': 'InternalIP', 'address': ADDRESS}]}})

    def shell(self, script, is_hopeless=lambda: False):
        """Runs commands as a user would, at the top of the repository."""
        # With its own process namespace, the shell takes its commands along when it is killed.
        shell = self.test.spawn('shell', [
            'unshare', '--pid', '--fork', '--kill-child', f'--wd={ROOT}',
            'bash', '-euxo', 'pipefail', '-c', script], self.environment)
        wait_until(script, lambda: not shell.is_running() or is_hopeless(), 900)
        if shell.process.poll() != 0:
            raise Failed(f'{script}\n{shell.log()[-3000:]}')


def selects(selector, labels):
    assert set(selector) <= {'matchLabels'}, selector
    return selector.get('matchLabels', {}).items() <= labels.items()
