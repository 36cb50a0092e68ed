"""Runs the services of compose.yaml, as `docker-compose config` reports them."""
import json
import os
import pathlib
import re
import shutil

import images
from cluster import ROOT, Failed, wait_until
from machine import Container

COMPLETED, HEALTHY = 'service_completed_successfully', 'service_healthy'
# A key that this runner would ignore is an error. No service is restarted: none should exit.
KNOWN = {'build', 'cap_drop', 'command', 'depends_on', 'entrypoint', 'environment', 'healthcheck',
         'image', 'networks', 'ports', 'profiles', 'pull_policy', 'read_only', 'restart',
         'security_opt', 'stop_grace_period', 'volumes'}


def read_services(*added, base='compose.yaml', **variables):
    """`added` names files in packaging/compose."""
    files = [f'--project-directory={ROOT}', f'--file={base}',
             *(f'--file=packaging/compose/{name}.yaml' for name in added)]
    text = images.run(images.tool('docker-compose'), *files, '--profile=*', 'config',
                      '--format=json', cwd=ROOT, env=os.environ | variables)
    services = json.loads(text.replace('$$', '$'))['services']
    for name, service in services.items():
        assert set(service) <= KNOWN, name
        assert service['read_only'] and service['cap_drop'] == ['ALL'], name
    return services


def _prometheus(test):
    """Debian's Prometheus, with the paths and the user of the official image."""
    base = images.mount(test, images.BASE)
    shutil.copy(images.tool('prometheus'), base.root / 'usr/bin')
    (base.root / 'prometheus').mkdir()
    os.chown(base.root / 'prometheus', 65534, 65534)
    return images.Image(base.root,
                        {**base.config, 'Entrypoint': ['/bin/prometheus'], 'User': '65534:65534'})


def build_images(test, services):
    mounted = {}
    for service in services.values():
        if build := service.get('build'):
            images.build(service['image'], build['dockerfile'], build['context'])
            mounted[service['image']] = images.mount(test, service['image'])
    return {**mounted, services['prometheus']['image']: _prometheus(test)}


class Compose:
    def __init__(self, machine, services, mounted):
        self.machine, self.services, self.images = machine, services, mounted
        self.containers = {}
        pathlib.Path('/proc/sys/net/ipv4/conf/all/route_localnet').write_text('1')

    def volume(self, name):
        return pathlib.Path(self.machine.test.path('volumes', name))

    def _source(self, mount, image):
        if mount['type'] == 'bind':
            return mount['source']
        path, target = self.volume(mount['source']), image.root / mount['target'].lstrip('/')
        path.mkdir(parents=True, exist_ok=True)
        # As Docker does, give an empty volume the owner and mode of the image's directory.
        if target.is_dir() and not any(path.iterdir()):
            os.chown(path, target.stat().st_uid, target.stat().st_gid)
            shutil.copymode(target, path)
        return path

    def _connect(self):
        """Only the name and the published ports of a running container lead anywhere."""
        addresses = {name: found.host.address for name, found in self.containers.items()}
        self.machine.set_names(sorted(addresses.items()))
        ports = '\n'.join(f'ip daddr {port["host_ip"]} tcp dport {port["published"]} '
                          f'dnat to {address}:{port["target"]}'
                          for name, address in addresses.items()
                          for port in self.services[name].get('ports', []))
        self.machine.set_rules('ports', f'''
            chain output {{ type nat hook output priority -100\n{ports}\n}}
            chain source {{ type nat hook postrouting priority 100
                ip saddr 127.0.0.0/8 oifname "host*" masquerade\n}}''')

    def start(self, name):
        service = self.services[name]
        image = self.images[service['image']]
        command = [*(service['entrypoint'] or image.config.get('Entrypoint', [])),
                   *service['command']]
        mounts = [(self._source(mount, image), mount['target'], mount.get('read_only', False))
                  for mount in service['volumes']]
        self.containers[name] = Container(self.machine.add_host(name), image, command,
                                          service.get('environment', {}), mounts)
        self._connect()

    def _remove(self, name):
        self.containers.pop(name).host.remove()
        self._connect()

    def kill(self, name):
        self.containers[name].kill()
        self._remove(name)

    def is_healthy(self, name):
        kind, *command = self.services[name].get('healthcheck', {}).get('test', ['CMD', 'true'])
        assert kind == 'CMD'
        if not self.containers[name].is_running():
            raise RuntimeError(f'{name} has exited: {self.containers[name].log()[-2000:]}')
        return self.containers[name].execute_ok(*command)

    def _await(self, name, condition):
        if condition == HEALTHY:
            wait_until(f'{name} to be healthy', lambda: self.is_healthy(name), 120)
        elif condition == COMPLETED and name in self.containers:
            container = self.containers[name]
            wait_until(f'{name} to exit', lambda: not container.is_running())
            if container.process.returncode != 0:
                raise Failed(f'{name} has failed: {container.log()[-2000:]}')
            self._remove(name)

    def up(self, profile=None):
        """As `docker compose up --wait`: one-shot services run again, running ones are kept."""
        seen = set(self.containers)

        def start(name):
            if name not in seen:
                seen.add(name)
                for other, how in self.services[name].get('depends_on', {}).items():
                    start(other)
                    self._await(other, how['condition'])
                self.start(name)

        def awaits_health(name):
            return any(how['condition'] == HEALTHY or awaits_health(other)
                       for other, how in self.services[name].get('depends_on', {}).items())

        # Compose starts them concurrently: a service may need any other to become healthy.
        for name in sorted(self.services, key=awaits_health):
            if profile in self.services[name].get('profiles', [profile]):
                start(name)
        for name in list(self.containers):
            is_one_shot = self.services[name]['restart'] == 'no'
            self._await(name, COMPLETED if is_one_shot else HEALTHY)

    def down(self):
        """Returns the exit codes. The volumes are kept."""
        codes = {}
        for name in reversed(list(self.containers)):
            grace = re.fullmatch(r'(?:(\d+)m)?(\d+)s',
                                 self.services[name].get('stop_grace_period', '10s'))
            codes[name] = self.containers[name].stop(60 * int(grace[1] or 0) + int(grace[2]))
            self._remove(name)
        return codes
