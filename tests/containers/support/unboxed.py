"""Runs the containers of Compose and of the chart as plain processes on loopback. A volume is a
folder, whose path replaces the mount point in commands, variables and settings."""
import os
import re
import shlex
import shutil
from pathlib import Path
from typing import Any

import yaml

from cluster import ROOT, wait_until
from helm_chart import pods


def relocate(text: str, places: dict[str, Any]) -> str:
    pattern = '|'.join(map(re.escape, sorted(places, key=len, reverse=True)))
    return re.sub(pattern, lambda found: str(places[found[0]]), text)


class Runner:
    def __init__(self, test: Any) -> None:
        self.test = test
        self.addresses: dict[str, str] = {}  # by the variable that sets each

    def volume(self, name: str) -> Path:
        path = Path(self.test.path('volumes', name))
        path.mkdir(0o700, parents=True, exist_ok=True)
        return path

    def spawn(self, name: str, command: list[str], variables: dict[str, str],
              places: dict[str, Any]) -> Any:
        image = Path(ROOT, 'Containerfile').read_text().split('\nENV ')[-1].split('\nEXPOSE')[0]
        variables = dict(re.findall(r'(\w+)=(\S+)', image)) | variables
        environment = self.test.environment | {'PATH': os.pathsep.join((
            os.path.dirname(self.test.pawl_path), self.test.environment['PATH']))}
        for key, value in variables.items():
            if re.fullmatch(r'[\w$().-]+:\d+', value) and key not in self.addresses:
                self.addresses[key] = self.test.unused_address()
            environment[key] = self.addresses.get(key) or relocate(value, places)

        return self.test.spawn(f'{name}-{len(self.test.programs)}',
                               [relocate(word, places) for word in command], environment)

    def wait_ready(self, variable: str) -> str:
        url = f'http://{self.addresses[variable]}'
        wait_until(variable, lambda: self.test.pawl('health', f'{url}/readyz').code == 0)
        return url


class Release(Runner):
    """`secrets` has the contents of every key of every Secret."""

    def __init__(self, test: Any, secrets: dict[str, str]) -> None:
        super().__init__(test)
        self.secrets = secrets

    def _folder(self, objects: dict[Any, Any], pod: str, volume: dict[str, Any]) -> Path:
        claim = volume.get('persistentVolumeClaim', {}).get('claimName')
        folder = self.volume(claim or f'{pod}-{volume["name"]}')
        files = {item['path']: self.secrets[item['key']]
                 for source in volume.get('projected', {}).get('sources', [])
                 for item in source['secret']['items']}
        files |= {item['path']: self.secrets[item['key']]
                  for item in volume.get('secret', {}).get('items', [])}
        if 'configMap' in volume:
            files = objects['ConfigMap', volume['configMap']['name']]['data']

        for name, text in files.items():
            (folder / name).write_text(text)
            (folder / name).chmod(0o600)
        return folder

    def start(self, objects: dict[Any, Any], name: str, kind: str = 'containers') -> Any:
        pod = pods(objects)[name]['spec']
        [container] = pod[kind]
        volumes = {each['name']: each for each in [{'name': 'data'}, *pod['volumes']]}
        places = {mount['mountPath']: self._folder(objects, name, volumes[mount['name']])
                  for mount in container['volumeMounts']}

        variables = {}
        for each in container['env']:
            secret = each.get('valueFrom', {}).get('secretKeyRef')
            value = self.secrets[secret['key']] if secret else each.get('value', '')
            variables[each['name']] = value
        return self.spawn(name, container['command'], variables, {**places, '$(POD_NAME)': 'n1'})


class Project(Runner):
    """The nodes keep their ports, so this needs a network namespace."""

    def __init__(self, test: Any, **variables: str) -> None:
        super().__init__(test)
        self.running: list[Any] = []
        text = re.sub(r'\$\{(\w+):-(.*?)\}', lambda found: variables.get(found[1], found[2]),
                      Path(ROOT, 'compose.yaml').read_text())
        self.services: dict[str, Any] = yaml.safe_load(text.replace('$$', '$'))['services']

    def start(self, name: str, command: list[str] | None = None) -> Any:
        service = self.services[name]
        places: dict[str, Any] = {f'n{n}:4770': f'127.0.0.{n}:4770' for n in (1, 2, 3)}
        places['[n1, n2, n3]'] = [{'name': f'n{n}', 'host': f'127.0.0.{n}'} for n in (1, 2, 3)]
        mounts = [mount.split(':')[:2] for mount in service['volumes']]
        places |= {target: self.volume('.') / Path(target).name if '/' in source
                   else self.volume(source) for source, target in mounts}

        for source, target in mounts:
            if '/' in source:  # other services are reading the file
                draft = places[target].with_suffix('.new')
                draft.write_text(relocate(Path(ROOT, source).read_text(), places))
                draft.replace(places[target])

        variables = {key: value or '' for key, value in service.get('environment', {}).items()}
        return self.spawn(name, command or service['command'], variables, places)

    def run(self, name: str, command: list[str] | None = None) -> str:
        program = self.start(name, command)
        assert program.wait() == 0, program.log()
        return str(program.log())

    def up(self) -> None:
        self.run('secrets')
        self.running += map(self.start, ('n1', 'n2', 'n3', 'gateway'))
        self.wait_ready('PAWL_GATEWAY_LISTEN')

        status = (f'--connection={self.volume("n1")}/pawl.sock', '-o', 'json', 'cluster', 'status')
        wait_until('three voters', lambda: self.test.pawl(*status)
                   .json.get('failureTolerance'), 180, 1)

    def down(self) -> None:
        for program in self.running:
            program.terminate()
        while self.running:
            self.running.pop().wait()

    def follow(self, block: str) -> None:
        """Runs commands of the manual."""
        for line in block.replace('\\\n', '').splitlines():
            match shlex.split(line):
                case (['docker', 'compose', 'exec', name, *command]
                      | ['docker', 'compose', 'run', '--rm', name, *command]):
                    self.run(name, command)
                case ['docker', 'compose', 'up', '--detach']:
                    self.up()
                case ['docker', 'compose', 'down']:
                    self.down()
                case ['docker', 'volume', 'rm', *names]:
                    for name in names:
                        shutil.rmtree(self.volume(name.removeprefix('pawl_')))
                case _:
                    raise ValueError(line)
