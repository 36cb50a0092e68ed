"""Machines that run `pawl serve`, each on a loopback address of its own."""
import http.client
import json
import os
import re
import signal
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import yaml

from cluster import DEADLINE_S, Failed, free_ports, wait_until
from mail_server import make_certificate

PORTS = ('client', 'peer', 'monitor', 'http', 'webhooks')
AGE_RECIPIENT = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p'


def webhook(path: str, definition: str, secret: dict[str, str]) -> dict[str, Any]:
    return {'path': path, 'verify': {'scheme': 'token', 'secret': secret},
            'start': {'definition': definition, 'workflowId': '${ .id }', 'onReuse': 'allow',
                      'requestId': '${ .id }'}}


def check_manual_examples(test: Any, tree: Path, upgrade: Callable[[str], str] = str) -> None:
    """Checks every pawl.yaml in the manual of a source tree, after the changelog's steps."""
    examples = [text for page in sorted((tree / 'docs').rglob('*.md')) for text in
                re.findall(r'^```yaml\n# pawl\.yaml\n(.*?)^```', page.read_text(), re.S | re.M)]
    assert len(examples) >= 11
    make_certificate(Path(test.path('tls.pem')))
    Path(test.path('secrets')).mkdir()
    address = test.unused_address()
    for text in examples:
        for name in re.findall(r'env: (\w+)', text):
            is_url = name.endswith('_URL')
            test.environment[name] = f'postgresql://{address}/shop' if is_url else 'abcd' * 8
        local = re.sub(r'localhost:\d+|collector:\d+|\w+\.example\.com(:\d+|(?=/))', address, text)
        # The manual's key is invalid on purpose, because no reader has its private key.
        local = re.sub(r'\bage1\w{58}', AGE_RECIPIENT, local)
        test.pawl_ok('serve', test.write('pawl.yaml', upgrade(local)), '--check')


class Site:
    """One pawl.yaml. Change `settings`, then call write()."""

    def __init__(self, test: Any, count: int = 1, **settings: Any) -> None:
        self.test, self.file = test, Path(test.path('pawl.yaml'))
        self.secret = self.file.with_name('pawl.secret')
        self.ports = dict(zip(PORTS, free_ports(len(PORTS)), strict=True))
        self.machines = [Machine(self, number + 1) for number in range(count)]
        self.settings: dict[str, Any] = {
            'ports': self.ports, 'node': {'workerLease': '2m'}, 'stats': False, **settings}
        if count > 1:
            self.settings['nodes'] = [{'name': at.name, 'host': at.host} for at in self.machines]
        self.write()

    def write(self) -> None:
        self.file.with_suffix('.new').write_text(yaml.safe_dump(self.settings, sort_keys=False))
        self.file.with_suffix('.new').replace(self.file)

    def start(self) -> list[Machine]:
        if len(self.machines) > 1:
            self.test.pawl_ok('secret', 'create', self.file)
        for machine in self.machines:
            machine.start()
        return [machine.wait_ready() for machine in self.machines]


class Machine:
    program: Any

    def __init__(self, site: Site, number: int) -> None:
        self.site, self.test = site, site.test
        self.name, self.host = f'n{number}', f'127.0.0.{number}'
        self.data = Path(self.test.path(self.name))

    def words(self) -> list[str]:
        return ['serve', str(self.site.file), '--data', str(self.data), '--name', self.name]

    def start(self, *options: str, within: Sequence[str] = ()) -> Machine:
        self.program = self.test.spawn(f'{self.name}-serve-{len(self.test.programs)}',
                                       [*within, *self.test.words(*self.words(), *options)])
        return self

    def stop(self) -> None:
        self.program.terminate()
        assert self.program.wait() == 0

    def request(self, port: str, path: str, body: Any = None, token: str = '') -> tuple[int, str]:
        assert self.program.is_running(), self.program.log()
        connection = http.client.HTTPConnection(self.host, self.site.ports[port], DEADLINE_S)
        try:
            connection.request(
                'GET' if body is None else 'POST', path, None if body is None else json.dumps(body),
                {'Content-Type': 'application/json', 'Authorization': f'Bearer {token}'})
            response = connection.getresponse()
            return response.status, response.read().decode()
        except OSError as error:
            raise Failed(str(error)) from None
        finally:
            connection.close()

    def expect(self, status: int, *request: Any, **named: Any) -> str:
        """Waits until the request gets this status, and returns the body."""
        def look() -> tuple[int, str]:
            answer = self.request(*request, **named)
            if answer[0] != status:
                raise Failed(str(answer))
            return answer
        return str(wait_until(f'{self.name} to answer {request} with {status}', look)[1])

    def wait_ready(self) -> Machine:
        self.expect(200, 'monitor', '/readyz')
        return self

    def wait_log(self, text: str, count: int = 1) -> None:
        wait_until(f'{self.name} to log {text}', lambda: self.program.log().count(text) >= count)

    def parts(self) -> dict[str, Any]:
        return {part['name']: part for part in json.loads(self.request('monitor', '/parts')[1])}

    def pids(self) -> dict[str, int]:
        return {name: part['pid'] for name, part in self.parts().items() if name != 'backup'}

    def wait_replaced(self, before: dict[str, int], *names: str) -> None:
        wait_until(f'new processes of {names}', lambda: all(
            self.pids().get(name, 0) not in (0, before.get(name)) for name in names))
        self.wait_ready()

    def reload(self, outcome: str = 'reloaded') -> None:
        count = self.program.log().count(outcome)
        os.kill(self.program.pid, signal.SIGHUP)
        self.wait_log(outcome, count + 1)

    def pawl(self, *words: Any) -> Any:
        socket = self.data / 'pawl.sock'
        return json.loads(self.test.pawl_ok('--connection', socket, '-o', 'json', *words).out)

    def credentials(self) -> dict[str, list[str]]:
        return {at['name']: at['permissions'] for at in self.pawl('auth', 'ls')['credentials']}

    def deploy(self, namespace: str, name: str, task: dict[str, Any], **more: Any) -> None:
        """The run fails with its task, whose error most cases want to see."""
        self.deploy_plain(namespace, name, task, {'pawl': {'defaults': 'standard'}}, **more)

    def deploy_plain(self, namespace: str, name: str, task: dict[str, Any], metadata: Any = None,
                     **more: Any) -> None:
        """Without `metadata`, every release accepts the document."""
        document = {'dsl': '1.0.3', 'namespace': namespace, 'name': name, 'version': '1.0.0',
                    **({'metadata': metadata} if metadata else {})}
        text = json.dumps({'document': document, 'do': [{'only': task}], **more})
        self.pawl('def', 'deploy', self.test.write(f'{name}.json', text))

    def result(self, namespace: str, workflow: str) -> Any:
        return self.pawl('-n', namespace, 'wf', 'result', workflow)
