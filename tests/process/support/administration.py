"""Three machines behind the balancer of docs/operating/production.md, clients that keep them busy,
and the manual's routine procedures. Each machine has a network namespace and a folder of its own.
"""
import collections
import http.client
import itertools
import json
import re
import shutil
import socket
import ssl
import threading
import time
import types
from collections.abc import Callable
from pathlib import Path
from typing import Any

import yaml

from cluster import DEADLINE_S, ROOT, Failed, listens, wait_until
from file_servers import Books, FileServer, backup_audit
from hung_mount import own_mounts
from machines import Machine, webhook
from mail_server import make_certificate
from network import TEST, Network, address_of
from stub import Stub

BALANCER = address_of(TEST)
HAPROXY = Path(ROOT, 'build/tools/haproxy')
PORTS = {'monitor': 4779, 'http': 4780, 'webhooks': 4785}
SHOP = '/v1/namespaces/shop'
WEBHOOK_SECRET = 'a-secret-of-the-sender'
PAUSE_S, STEP_S, REQUESTS_MAX = 0.4, 1, 5000  # so that every machine usually has a running step


def balancer_settings() -> str:
    page = Path(ROOT, 'docs/operating/production.md').read_text()
    [text] = re.findall(r'```haproxy\n(.*?)```', page, re.S)
    text = re.sub(r'n(\d)\.example', lambda found: address_of(found[1]), text)
    return text.replace('pawl.example', BALANCER)


class Cluster:
    """Change `settings`, then call distribute()."""

    def __init__(self, test: Any) -> None:
        own_mounts()
        self.servers = {name: FileServer(test, name) for name in ('files', 'backup')}
        self.test, self.network = test, Network(3, test.seed)
        test.defer(self.network.close)
        self.folder = Path(test.path('site'))
        self.folder.mkdir()
        (self.folder / 'webhook-secret').write_text(WEBHOOK_SECRET)
        self.machines = [self._machine(number) for number in (1, 2, 3)]
        self.running: list[Machine] = []

        self.shop: dict[str, Any] = {
            'retention': '30d', 'connect': {'types': ['http'], 'allow': [BALANCER]},
            'webhooks': {'in': [webhook('/orders', 'order', {'file': 'webhook-secret'})]}}
        self.settings: dict[str, Any] = {
            'nodes': [{'name': at.name, 'host': at.host} for at in self.machines],
            'tls': {'certificate': 'cert.pem', 'key': 'cert.key'}, 'shutdownDelay': '5s',
            'files': {'directory': str(self.servers['files'].path)},
            'backup': {'every': '30s', 'keep': 1000, 'to': str(self.servers['backup'].path)},
            'node': {'workerLease': '2m'}, 'stats': False, 'namespaces': {'shop': self.shop}}
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.tls.check_hostname = False
        self.issue_certificate('first')
        self.distribute()
        test.pawl_ok('secret', 'create', self.folder / 'pawl.yaml')

    def _machine(self, number: int) -> Machine:
        folder = Path(self.test.path(f'etc{number}'))
        folder.mkdir()
        site: Any = types.SimpleNamespace(test=self.test, file=folder / 'pawl.yaml', ports=PORTS)
        machine = Machine(site, number)
        machine.host = address_of(number)
        return machine

    def issue_certificate(self, name: str) -> bytes:
        """The clients trust every certificate that was issued."""
        path = Path(self.test.path(f'{name}.pem'))
        make_certificate(path)
        shutil.copy(path, self.folder / 'cert.pem')
        shutil.copy(path.with_suffix('.key'), self.folder / 'cert.key')
        self.tls.load_verify_locations(path)
        return ssl.PEM_cert_to_DER_cert(path.read_text())

    def distribute(self, *machines: Machine) -> None:
        """Replaces the files that differ, as rsync does."""
        (self.folder / 'pawl.yaml').write_text(yaml.safe_dump(self.settings, sort_keys=False))
        for machine, file in itertools.product(machines, sorted(self.folder.iterdir())):
            target = machine.site.file.with_name(file.name)
            if not target.exists() or target.read_bytes() != file.read_bytes():
                shutil.copy(file, target.with_name('.new')).replace(target)

    def open(self) -> None:
        self.distribute(*self.machines)
        self.start(*self.machines)
        self.test.spawn('haproxy', [str(HAPROXY), '-db', '-n', '100', '-f',
                                    self.test.write('haproxy.cfg', balancer_settings())])
        wait_until('the balancer', lambda: listens(f'{BALANCER}:8443'))
        wait_until('the cluster version',
                   lambda: self.pawl('node', 'status')['clusterVersion'] >= 13)

    def start(self, *machines: Machine, check: str = '/readyz') -> None:
        for machine in machines:
            machine.start(within=self.network.words(self.machines.index(machine) + 1, []))
        for machine in machines:  # an empty one is admitted after 30 seconds
            wait_until(f'{machine.name} to be ready',
                       lambda at=machine: at.request('monitor', check)[0] == 200, 180)
        self.running += machines

        def look() -> bool:
            status = self.test.pawl('--connection', machines[0].data / 'pawl.sock', '-o', 'json',
                                    'cluster', 'status').json
            return bool(status.get('failureTolerance') == 1)
        wait_until('the cluster to survive a failure again', look, 180, 1)

    def stop(self, machine: Machine) -> None:
        self.running.remove(machine)
        machine.stop()

    def reload(self, *machines: Machine) -> None:
        """Copies the folder, and reloads the machines at the same time."""
        self.distribute(*machines)
        commands = [self.test.spawn(f'{at.name}-reload-{len(self.test.programs)}',
                                    self.test.words(*at.words(), '--reload')) for at in machines]
        for command in commands:
            assert command.wait(300) == 0, command.log()

    def pawl(self, *words: Any) -> Any:
        return self.running[0].pawl('-n', 'shop', *words)


class Load:
    """Starts orders through the API and through webhooks, and repeats no request. Each order calls
    a bank at most once, and the bank keeps its own books. A third client uploads a file for each
    of its orders."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, test = cluster, cluster.test
        self.acknowledged: dict[str, float] = {}
        self.files: dict[str, str] = {}
        self.uploads_may_fail = False
        self.rejected_uploads = 0
        self.failures: list[str] = []
        self.is_over = threading.Event()

        def charge(_: Any) -> tuple[int, dict[str, str], Any]:
            self.is_over.wait(STEP_S)
            return 200, {}, {'charged': True}
        self.bank = Stub({'/charge': charge}, host=BALANCER)
        test.defer(self.bank.close)
        cluster.running[0].deploy('shop', 'order', {
            'call': 'http', 'metadata': {'pawl': {'atMostOnce': True}},
            'with': {'method': 'post', 'endpoint': self.bank.at('/charge', BALANCER),
                     'body': {'id': '${ .id }'}}})
        cluster.pawl('auth', 'create', 'till', '--can', 'start', '--out', test.path('till.pawl'))
        self.token = test.pawl_ok('auth', 'token', '--connection', test.path('till.pawl')).out

        self.clients = [threading.Thread(target=self._run, args=(kind,), daemon=True)
                        for kind in ('api', 'webhook', 'file')]
        for client in self.clients:
            client.start()
        test.defer(self.is_over.set)

    def _post(self, port: int, path: str, token: str, body: Any, host: str = BALANCER) -> bytes:
        connection = http.client.HTTPSConnection(host, port, timeout=DEADLINE_S,
                                                 context=self.cluster.tls)
        try:
            connection.request('POST', path, json.dumps(body), {
                'Content-Type': 'application/json', 'Authorization': f'Bearer {token}'})
            response = connection.getresponse()
            if response.status >= 300:
                raise Failed(f'{response.status} {response.read()!r}')
            return response.read()
        finally:
            connection.close()

    def upload_to(self, machine: Machine) -> bytes:
        try:
            return self._post(PORTS['http'], f'{SHOP}/files', self.token.strip(), '', machine.host)
        except OSError as error:  # the gateway is restarting
            raise Failed(str(error)) from None

    def _upload(self, order: str) -> Any:
        """Returns None while the store is down, and the order then goes without a file."""
        may_fail = self.uploads_may_fail
        try:
            file = json.loads(self._post(443, f'{SHOP}/files', self.token.strip(), order))
        except Failed:
            if not (may_fail or self.uploads_may_fail):
                raise
            self.rejected_uploads += 1
            return None
        self.files[order] = file['$file']
        return file

    def _send(self, kind: str, order: str) -> None:
        if kind == 'webhook':
            self._post(8443, '/orders', WEBHOOK_SECRET, {'id': order})
            return

        data = {'id': order, 'file': self._upload(order) if kind == 'file' else None}
        self._post(443, f'{SHOP}/workflows', self.token.strip(),
                   {'definition': 'order', 'workflowId': order, 'input': data})

    def _run(self, kind: str) -> None:
        for number in range(REQUESTS_MAX):
            order = f'{kind}-{number}'
            try:
                self._send(kind, order)
                self.acknowledged[order] = time.time()
            except (Failed, OSError, http.client.HTTPException) as error:
                self.failures.append(f'{order} at {time.strftime("%X")}: {error!r}')
            if self.is_over.wait(PAUSE_S):
                return

    def wait_served(self) -> None:
        count = len(self.acknowledged)
        wait_until('more orders', lambda: self.failures or len(self.acknowledged) >= count + 4)
        assert not self.failures, self.failures

    def settle(self) -> None:
        self.is_over.set()
        for client in self.clients:
            client.join()
        assert not self.failures, self.failures

        def look() -> bool:
            count = self.cluster.pawl('wf', 'count', 'status = completed')['count']
            if count != len(self.acknowledged):
                others = self.cluster.pawl('wf', 'ls', 'status != completed')
                raise Failed(f'{count} of {len(self.acknowledged)}; the others: {others}')
            return True
        wait_until('every order to complete', look, every_s=1)
        charges = collections.Counter(json.loads(asked.body)['id'] for asked in self.bank.asked)
        assert charges == collections.Counter(list(self.acknowledged))

        store = self.cluster.servers['files'].disk
        assert self.files
        for order, key in self.files.items():
            assert json.loads((store / key).read_text()) == order


class Operator:
    """Each procedure returns a check of its effect, which must hold on a given machine."""

    def __init__(self, cluster: Cluster, load: Load) -> None:
        self.cluster, self.load, self.test = cluster, load, cluster.test
        self.numbers = itertools.count(31)
        self.manual_backups = Path(self.test.path('manual'))
        self.manual_backups.mkdir()

    def perform(self, name: str, is_one_down: bool) -> None:
        """A machine that was down boots with its old files, and gets the new ones afterwards."""
        cluster = self.cluster
        absent = self.test.random.choice(cluster.machines) if is_one_down else None
        self.test.note(f'{time.strftime("%X")} {name}; down: {absent and absent.name}')
        if absent:
            cluster.stop(absent)
        check = getattr(self, name)()
        self.load.wait_served()

        if absent:
            cluster.start(absent)
            for machine in cluster.running[:-1]:
                check(machine)
            cluster.reload(absent)
        for machine in cluster.running:
            check(machine)
        self.load.wait_served()

    def _restart_by_reload(self, *names: str) -> Callable[[Machine], None]:
        before = {machine.name: machine.pids() for machine in self.cluster.running}
        self.cluster.reload(*self.cluster.running)
        is_deferred = 'node' in names and len(before) < len(self.cluster.machines)
        if is_deferred:  # until the cluster can spare a node
            assert {machine.name: machine.pids() for machine in self.cluster.running} == before

        def check(machine: Machine) -> None:
            if machine.name in before:
                if is_deferred:
                    machine.wait_replaced(before[machine.name], 'node')
                assert {name for name, pid in machine.pids().items()
                        if pid != before[machine.name][name]} == set(names)
        return check

    def reload_parts(self) -> Callable[[Machine], None]:
        number = next(self.numbers)
        self.cluster.shop['connect']['concurrency'] = number
        self.cluster.settings['http'] = {'idleTimeout': f'{number + 60}s'}
        self.cluster.settings['webhooks'] = {'readTimeout': f'{number}s'}
        return self._restart_by_reload('connect/shop', 'gateway', 'hooks')

    def reload_nodes(self) -> Callable[[Machine], None]:
        self.cluster.settings['node']['workerLease'] = f'{next(self.numbers) + 120}s'
        return self._restart_by_reload('node')

    def change_rules(self) -> Callable[[Machine], None]:
        days = next(self.numbers)
        self.cluster.shop['retention'] = f'{days}d'
        check_parts = self._restart_by_reload()

        def check(machine: Machine) -> None:
            check_parts(machine)
            assert machine.pawl('retention', 'ls')['rules'][0]['keepMs'] == days * 86_400_000
        return check

    def renew_certificate(self) -> Callable[[Machine], None]:
        before = {machine.name: machine.pids() for machine in self.cluster.running}
        issued = self.cluster.issue_certificate(f'renewed-{next(self.numbers)}')
        self.cluster.distribute(*self.cluster.running)

        def is_renewed(machine: Machine, port: str) -> bool:
            with (socket.create_connection((machine.host, PORTS[port]), DEADLINE_S) as plain,
                  self.cluster.tls.wrap_socket(plain) as secure):
                return secure.getpeercert(True) == issued

        def check(machine: Machine) -> None:
            wait_until('the new certificate',
                       lambda: is_renewed(machine, 'http') and is_renewed(machine, 'webhooks'))
            assert machine.name not in before or machine.pids() == before[machine.name]
        return check

    def _back_up(self) -> bool:
        """Returns whether the backup is complete."""
        name = time.strftime(f'%Y%m%dT%H%M%SZ-{next(self.numbers)}.backup', time.gmtime())
        machine = self.test.random.choice(self.cluster.running)
        ran = self.test.pawl('--connection', machine.data / 'pawl.sock', 'backup', 'create',
                             self.manual_backups / name)
        written = f'{name}.missing-files' if ran.code else name
        assert (self.manual_backups / written).exists(), ran.err
        return bool(ran.code == 0)

    def back_up(self) -> Callable[[Machine], None]:
        assert self._back_up()
        return lambda _: None

    def restart_all(self) -> Callable[[Machine], None]:
        for machine in self.test.random.sample(self.cluster.machines, 3):
            self.cluster.stop(machine)
            self.cluster.start(machine)
        return lambda _: None

    def replace_machine(self) -> Callable[[Machine], None]:
        machine = self.test.random.choice(self.cluster.machines)
        identity = machine.pawl('node', 'status')['clusterId']
        self.cluster.stop(machine)
        shutil.rmtree(machine.data)
        self.cluster.start(machine)

        def check(machine: Machine) -> None:
            assert machine.pawl('node', 'status')['clusterId'] == identity
        return check

    def endure(self, part: str, fault: str) -> None:
        """The directory of a part fails, and a machine boots meanwhile. Orders must continue."""
        cluster, load = self.cluster, self.load
        self.test.note(f'{time.strftime("%X")} the directory of {part} is {fault}')
        for machine in cluster.machines:
            wait_until('a first backup', (machine.data / 'parts/backups.mount').is_symlink)
        load.uploads_may_fail, load.rejected_uploads = part == 'files', 0
        repair = getattr(cluster.servers[part], fault)()

        machine = self.test.random.choice(cluster.machines)
        cluster.stop(machine)
        cluster.start(machine, check='/readyz/gateway')
        if part == 'files':
            wait_until('a rejected upload', lambda: load.rejected_uploads)
        if (part, fault) != ('files', 'full'):  # that store can still be read
            name = 'mounts' if fault == 'hung' else part
            wait_until('a problem', lambda: machine.parts().get(name, {}).get('problem'), 120, 1)
        assert self._back_up() == (part != 'files' or fault == 'full')
        load.wait_served()

        repair()
        for machine in cluster.machines:
            wait_until(f'{machine.name} to recover', lambda at=machine: (
                at.request('monitor', '/readyz')[0] == 200 and load.upload_to(at)), 300, 1)
        cluster.reload(*cluster.machines)  # waits for the parts that restart for the new mount
        load.uploads_may_fail = False
        load.wait_served()

    def audit_backups(self) -> None:
        for machine in list(self.cluster.running):
            self.cluster.stop(machine)

        books = Books(self.load.acknowledged, self.load.files)
        for folder in (self.manual_backups, self.cluster.servers['backup'].disk):
            backups = [*folder.glob('*.backup'), *folder.glob('*.missing-files')]
            assert backups
            for backup in sorted(backups):
                backup_audit(self.test, backup, books)
