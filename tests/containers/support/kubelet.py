"""Stands in for the kubelet, the volume provisioner, cluster DNS and the network plugin.

It runs the pods that the API server holds, with their commands, environment, volumes and probes,
and reports their status, so that the real controllers decide when the next pod is replaced.
"""
import base64
import contextlib
import datetime
import os
import pathlib
import re
import threading
import time

import web
from cluster import Failed
from control_plane import ApiError, selects
from machine import Container

TICK_S = 0.25
KNOWN = {'args', 'command', 'env', 'image', 'imagePullPolicy', 'livenessProbe', 'name', 'ports',
         'readinessProbe', 'resources', 'securityContext', 'startupProbe',
         'terminationMessagePath', 'terminationMessagePolicy', 'volumeMounts'}


def _expand(text, variables):
    return re.sub(r'\$\$|\$\((\w+)\)',
                  lambda found: variables.get(found[1], found[0]) if found[1] else '$', text)


class Probe:
    def __init__(self, spec, ports, address, tls):
        get = spec['httpGet']
        self.url = f'{get["scheme"].lower()}://{address}:{ports[get["port"]]}{get["path"]}'
        self.spec, self.tls, self.due, self.failures, self.result = spec, tls, 0, 0, None

    def poll(self):
        """Returns True, False, or None while there is no verdict."""
        if time.monotonic() >= self.due:
            try:
                web.request(self.url, tls=self.tls)
                self.failures, self.result = 0, True
            except Failed:
                self.failures += 1
                if self.failures >= self.spec['failureThreshold']:
                    self.result = False
            self.due = time.monotonic() + self.spec['periodSeconds']
        return self.result


class Pod(threading.Thread):
    def __init__(self, kubelet, pod):
        super().__init__(daemon=True)
        self.kubelet, self.api = kubelet, kubelet.api
        self.metadata, self.spec = pod['metadata'], pod['spec']
        self.name, self.labels = self.metadata['name'], self.metadata.get('labels', {})
        self.scope = f'/api/v1/namespaces/{self.metadata["namespace"]}'
        self.is_deleted, self.container, self.reported = threading.Event(), None, None
        domain = f'{self.metadata["namespace"]}.svc.cluster.local'
        self.host = kubelet.machine.add_host(
            self.name, f'search {domain} svc.cluster.local cluster.local\noptions ndots:5',
            f'{self.name}.{self.spec["subdomain"]}.{domain}' if 'subdomain' in self.spec else '')

    def _files(self, source):
        if 'configMap' in source:
            data = self.api.call('GET', f'{self.scope}/configmaps/{source["configMap"]["name"]}')
            items = source['configMap'].get('items') or [{'key': key, 'path': key}
                                                         for key in data['data']]
            return {item['path']: data['data'][item['key']].encode() for item in items}
        secret = source['secret']
        name = secret.get('name') or secret['secretName']
        data = self.api.call('GET', f'{self.scope}/secrets/{name}')['data']
        items = secret.get('items') or [{'key': key, 'path': key} for key in data]
        return {item['path']: base64.b64decode(data[item['key']]) for item in items}

    def _volume(self, volume):
        group = self.spec['securityContext']['fsGroup']
        if claim := volume.get('persistentVolumeClaim'):
            name = claim['claimName']
            bound = self.api.call('GET', f'{self.scope}/persistentvolumeclaims/{name}')
            path = self.kubelet.disk(bound['spec']['volumeName'])
            if path.stat().st_gid != group:
                for entry in (path, *path.rglob('*')):
                    os.chown(entry, -1, group)
                    entry.chmod(entry.stat().st_mode | (0o2770 if entry.is_dir() else 0o660))
            return path
        # The kubelet's layout: links into a directory that it replaces atomically.
        [kind] = set(volume) - {'name'}
        path = self.kubelet.disk(f'{self.metadata["uid"]}-{volume["name"]}')
        if kind == 'emptyDir':
            path.mkdir(parents=True)
            path.chmod(0o777)
            return path
        (path / '..version').mkdir(parents=True)
        (path / '..data').symlink_to('..version')
        for source in volume[kind].get('sources', [volume]):
            for name, content in self._files(source).items():
                (path / name).symlink_to(f'..data/{name}')
                (path / name).write_bytes(content)
                (path / name).chmod(volume[kind]['defaultMode'])
                os.chown(path / name, 0, group)
        return path

    def _variable(self, variable, earlier):
        source = variable.get('valueFrom')
        if source is None:
            return _expand(variable.get('value', ''), earlier)
        if key := source.get('secretKeyRef'):
            return self._files({'secret': key})[key['key']].decode()
        return self.metadata[source['fieldRef']['fieldPath'].removeprefix('metadata.')]

    def _start(self, spec, volumes):
        assert set(spec) <= KNOWN and spec['securityContext']['readOnlyRootFilesystem'], spec
        environment = {}
        for variable in spec['env']:
            environment[variable['name']] = self._variable(variable, environment)
        command = [_expand(word, environment) for word in spec['command'] + spec.get('args', [])]
        mounts = [(volumes[mount['name']] / mount.get('subPath', ''), mount['mountPath'],
                   mount.get('readOnly', False)) for mount in spec['volumeMounts']]
        context = self.spec['securityContext']
        self.container = Container(
            self.host, self.kubelet.images[spec['image']], command, environment, mounts,
            f'{context["runAsUser"]}:{context["runAsGroup"]}', context['fsGroup'])

    def _report(self, phase, is_ready=False):
        if (phase, is_ready) == self.reported:
            return
        self.reported = phase, is_ready
        now = datetime.datetime.now(datetime.UTC).strftime('%Y-%m-%dT%H:%M:%SZ')
        self.api.call('PATCH', f'{self.scope}/pods/{self.name}/status', {'status': {
            'phase': phase, 'podIP': self.host.address, 'podIPs': [{'ip': self.host.address}],
            'conditions': [{'type': 'Ready', 'status': str(is_ready), 'lastTransitionTime': now}]}})

    def _watch(self, spec, phase):
        """Returns the container's exit code, or None once the pod is deleted."""
        ports = {port['name']: port['containerPort'] for port in spec.get('ports', [])}
        probes = {kind: Probe(spec[f'{kind}Probe'], ports, self.host.address, self.api.tls)
                  for kind in ('startup', 'liveness', 'readiness') if f'{kind}Probe' in spec}
        while self.container.is_running() and not self.is_deleted.wait(TICK_S):
            active = ['startup'] if 'startup' in probes else probes
            results = {kind: probes[kind].poll() for kind in active}
            if False in (results.get('startup'), results.get('liveness')):
                raise Failed(f'{self.name} fails a probe: {results}')
            self._report(phase, phase == 'Running' and all(
                results.get(kind) for kind in probes.keys() & {'readiness'}))
            if results.get('startup'):
                del probes['startup']
        return self.container.process.poll()

    def _run_containers(self):
        volumes = {volume['name']: self._volume(volume) for volume in self.spec['volumes']}
        [main] = self.spec['containers']
        for spec in [*self.spec.get('initContainers', []), main]:
            self._start(spec, volumes)
            code = self._watch(spec, 'Running' if spec is main else 'Pending')
            if code is None:
                code = self.container.stop(self.spec['terminationGracePeriodSeconds'])
            elif spec is main and self.spec['restartPolicy'] == 'Always':
                raise Failed(f'{self.name} exited by itself with {code}')
            if code != 0 and self.labels.get('job-name') in self.kubelet.failing_jobs:
                self._report('Failed')
                return
            if code != 0:
                raise Failed(f'{self.name} exited with {code}')
        self._report('Succeeded')

    def run(self):
        with self.kubelet.recording_errors():
            self._run_containers()
        self.is_deleted.wait()
        with self.kubelet.recording_errors():
            self.host.remove()
            self.api.call('DELETE', f'{self.scope}/pods/{self.name}', {
                'gracePeriodSeconds': 0, 'preconditions': {'uid': self.metadata['uid']}})


class Kubelet(threading.Thread):
    """A container that crashes, fails its liveness probe or does not stop cleanly is not restarted,
    but listed in `errors`."""

    def __init__(self, machine, api, mounted):
        super().__init__(daemon=True)
        self.machine, self.api, self.images = machine, api, mounted
        self.pods, self.errors, self.is_over = {}, [], threading.Event()
        self.failing_jobs = set()  # the names of those whose failure is expected

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, kind, *_):
        errors = list(self.errors)
        self.is_over.set()
        self.join()
        for pod in self.pods.values():
            pod.is_deleted.set()
        for pod in self.pods.values():
            pod.join()
        if errors and kind is not KeyboardInterrupt:
            raise errors[0]

    @contextlib.contextmanager
    def recording_errors(self):
        try:
            yield
        except ApiError as error:
            if error.status not in (404, 409) or '/pods/' not in error.path:
                self.errors.append(error)
        except Exception as error:
            self.errors.append(error)

    def running(self, component):
        """Returns the pods of one of the chart's components, by name."""
        return {pod.name: pod for pod in list(self.pods.values()) if not pod.is_deleted.is_set()
                and pod.labels['app.kubernetes.io/component'] == component}

    def disk(self, name):
        return pathlib.Path(self.machine.test.path('disks', name))

    def _provision(self):
        for claim in self.api.items('/api/v1/persistentvolumeclaims'):
            path = self.disk(f'pv-{claim["metadata"]["uid"]}')
            if not path.exists():
                (path / 'lost+found').mkdir(0o700, parents=True)
                reference = {key: claim['metadata'][key] for key in ('name', 'namespace', 'uid')}
                self.api.call('POST', '/api/v1/persistentvolumes', {
                    'metadata': {'name': path.name},
                    'spec': {'capacity': claim['spec']['resources']['requests'],
                             'accessModes': claim['spec']['accessModes'], 'claimRef': reference,
                             'hostPath': {'path': str(path)}}})

    def _publish_names(self):
        names = [(f'{service["metadata"]["name"]}.{service["metadata"]["namespace"]}', address)
                 for service in self.api.items('/api/v1/services')
                 if (address := service['spec']['clusterIP']) != 'None']
        for found in self.api.items('/apis/discovery.k8s.io/v1/endpointslices'):
            labels, namespace = found['metadata']['labels'], found['metadata']['namespace']
            if 'service.kubernetes.io/headless' in labels:
                domain = f'{labels["kubernetes.io/service-name"]}.{namespace}'
                names += [(f'{endpoint["hostname"]}.{domain}', endpoint['addresses'][0])
                          for endpoint in found['endpoints'] or []
                          if endpoint['conditions']['ready'] and 'hostname' in endpoint]
        self.machine.set_names(sorted((f'{name}.svc.cluster.local', at) for name, at in names))

    def _enforce_policies(self):
        """Of one namespace. Like a real plugin, it does not filter the machine's own packets."""
        def addresses(selector):
            return [pod.host.address for pod in self.pods.values()
                    if pod.is_alive() and selects(selector, pod.labels)]

        accepted, isolated = [], set()
        for policy in self.api.items('/apis/networking.k8s.io/v1/networkpolicies'):
            assert policy['spec']['policyTypes'] == ['Ingress']
            targets = addresses(policy['spec']['podSelector'])
            isolated.update(targets)
            for rule in policy['spec'].get('ingress', []):
                sources = [address for peer in rule.get('from', []) for address in (
                    [peer['ipBlock']['cidr']] if 'ipBlock' in peer
                    else addresses(peer['podSelector']))] if 'from' in rule else ['0.0.0.0/0']
                accepted += [f'ip saddr {source} ip daddr {target} tcp dport {port["port"]} accept'
                             for source in sources for target in targets for port in rule['ports']]
        self.machine.set_rules('policies', '\n'.join([
            'chain forward { type filter hook forward priority 0',
            'ct state established,related accept', *accepted,
            *(f'ip daddr {target} reject' for target in sorted(isolated)), '}']))

    def _synchronize_pods(self):
        present = {pod['metadata']['uid']: pod for pod in self.api.items('/api/v1/pods')
                   if 'nodeName' in pod['spec']}
        for uid, pod in present.items():
            if uid not in self.pods:
                self.pods[uid] = Pod(self, pod)
                self.pods[uid].start()
        for uid, pod in self.pods.items():
            if uid not in present or 'deletionTimestamp' in present[uid]['metadata']:
                pod.is_deleted.set()

    def run(self):
        with self.recording_errors():
            while not self.is_over.wait(TICK_S):
                self._provision()
                self._synchronize_pods()
                self._enforce_policies()
                self._publish_names()
