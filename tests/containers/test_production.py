"""The commands of docs/operating/production.md, on three machines with systemd and the packages."""
import collections
import contextlib
import functools
import json
import os
import re
import shlex
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

import web
from booted import Booted, base_root, build_packages
from cluster import ROOT, Failed, Test, wait_until
from images import run
from machine import ADDRESS, Machine
from production import SECRET, Person, Site, blocks
from releases import LAST

pytestmark = [pytest.mark.integration, pytest.mark.slow, pytest.mark.timeout(3600),
              pytest.mark.skipif(os.geteuid() != 0, reason='needs root for namespaces')]

# The table has no unique key. The test holds the lock to interrupt steps after their insert.
ORDER = """
document:
  {dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0', metadata: {pawl: {defaults: safe}}}
do:
  - book:
      call: sql.orders
      with:
        statements:
          - {sql: 'insert into orders values ($1)', parameters: ['${ .id }']}
          - {sql: 'select 1 from pg_advisory_xact_lock_shared(1)'}
  - approve:
      call: pawl.human
      with: {title: '${ $workflow.input.id }', groups: [finance]}
  - confirm:
      call: mail.office
      with: {to: buyer@example.com, subject: '${ $workflow.input.id }', text: Approved}
"""
SCRIPT = """
document:
  {dsl: '1.0.3', namespace: shop, name: script, version: '1.0.0',
   metadata: {pawl: {defaults: safe}}}
do:
  - read:
      run:
        shell:
          command: |
            for file in /etc/passwd /etc/pawl/pawl.secret /etc/pawl/key.pem \\
                /var/lib/pawl/identity.json; do
                if cat $file >/dev/null; then printf $file; fi
            done
      metadata: {pawl: {atMostOnce: false}}
"""
PARTS = {'node', 'gateway', 'stats', 'sso', 'traces', 'hooks', 'backup', 'connect/shop',
         'sql/shop', 'scripts/shop'}
INSTALL, SCHEMA, CREATE_SECRET, COPY, ENABLE, STATUS = blocks('sh')[0].splitlines()
RELOAD = 'systemctl reload pawl # on each machine'


@pytest.fixture
def site(test: Test) -> Iterator[Site]:
    packages = build_packages(test)
    base = base_root(packages)
    with Machine(test) as network:
        yield Site(test, network, base, packages)


class Shop:
    def __init__(self, site: Site) -> None:
        self.site, self.secret = site, SECRET
        self.orders: list[str] = []
        self.mails: dict[str, set[str]] = collections.defaultdict(set)
        site.database.query('create table orders (id text)')
        site.machines[0].run(f'echo {shlex.quote(ORDER)} | pawl def deploy -')

    def place(self) -> None:
        """Delivers each order twice, which the balancer sends to different machines."""
        for _ in range(3):
            self.orders.append(f'order-{len(self.orders)}')
            for _ in range(2):
                wait_until('an acknowledgement', lambda: web.request(
                    'https://pawl.example:8443/orders', {'id': self.orders[-1]}, self.site.tls,
                    Authorization=f'Bearer {self.secret}'))

    def finish(self, clerk: Person) -> None:
        def approve() -> bool:
            for task in clerk.call('namespaces/shop/tasks')['tasks']:
                clerk.call(f'namespaces/shop/tasks/{task["id"]}/complete', {})
            for _, mail in self.site.mail.take():
                self.mails[mail['Subject']].add(mail['Message-ID'])
            return self.mails.keys() == set(self.orders)
        wait_until('a mail for each order', approve, 180, 0.5)
        assert all(len(ids) == 1 for ids in self.mails.values())
        booked = [order for order, in self.site.database.query('select id from orders')]
        assert sorted(booked) == sorted(self.orders)
        wait_until('the statistics of every machine', lambda: all(
            clerk.call('namespaces/shop/statistics/order')['runs']['completed'] == len(booked)
            for _ in self.site.machines))

    @contextlib.contextmanager
    def interrupted(self) -> Iterator[None]:
        """A login and SQL transactions are in progress during the block, and must finish."""
        database = self.site.database
        clerk = Person(self.site.tls, 'clerk')
        database.query('select pg_advisory_lock(1)')
        self.place()
        wait_until('open transactions', lambda: database.active('xact_lock_shared') >= 3)
        yield
        database.query('select pg_advisory_unlock(1)')
        self.site.wait_ready()
        self.place()
        clerk.finish_login()
        self.finish(clerk)


def edit(site: Site, shop: dict[str, object], **changes: object) -> None:
    path = site.folder / 'pawl.yaml'
    settings = yaml.safe_load(path.read_text()) | changes
    settings['namespaces']['shop'] |= shop
    path.write_text(json.dumps(settings))


def kill_part(site: Site, machine: Booted, name: str) -> None:
    before = site.parts(machine)[name]
    assert before['pid'] > 1
    machine.run(f'kill -KILL {before["pid"]}')
    wait_until(f'{name} to restart',
               lambda: site.parts(machine)[name]['restarts'] > before['restarts'])
    site.wait_healthy()


def check_backups_continue(site: Site) -> None:
    def find() -> set[Path]:
        return {path for machine in site.running()
                for path in machine.root.glob('var/backups/pawl/*.backup')}
    before = find()
    made = wait_until('a backup', lambda: find() - before, 180)
    site.test.pawl_ok('backup', 'inspect', max(made))


def check_memory(site: Site) -> None:
    """The bridge uses the broker that is built into librdkafka."""
    machine = site.machines[0]
    site.execute('apt install ./pawl-kafka_*.deb # on each machine')
    edit(site, {'kafka': {
        'name': 'orders',
        'kafka': {'bootstrap.servers': '127.0.0.1:9092', 'test.mock.num.brokers': '1'},
        'out': [{'topic': 'results', 'history': ['workflow-completed']}]}})
    site.execute(COPY, RELOAD)
    wait_until('the bridge', lambda: site.parts(machine).get('kafka/shop', {}).get('pid'))
    site.wait_ready()
    texts = [Path(f'/proc/{pid}/smaps_rollup').read_text() for pid in machine.pids('pawl.service')]
    size = sum(map(int, re.findall(r'^Pss: +(\d+)', ''.join(texts), re.MULTILINE))) * 1024 / 1e6
    site.test.check(f'{len(texts)} idle processes use {size:.0f} MB', size < 150)


def test_orders_finish_while_each_machine_and_each_part_is_killed(site: Site) -> None:
    first = site.machines[0]
    site.execute(INSTALL, SCHEMA, CREATE_SECRET, COPY, ENABLE)
    site.wait_ready()
    site.execute(STATUS)
    site.wait_healthy()
    shop, cluster = Shop(site), site.status()['clusterId']
    early = Person(site.tls, 'early')
    early.finish_login()

    with shop.interrupted():
        edit(site, {'scripts': True}, traces={'endpoint': f'http://{ADDRESS}:4318'},
             backup={'every': '10s', 'keep': 48, 'to': '/var/backups/pawl'})
        shop.secret = 'the-next-secret-of-the-test'
        (site.folder / 'webhook-secret').write_text(shop.secret)
        site.execute(COPY, RELOAD)
        wait_until('every part in the status', lambda: all(
            {'node', *(part['name'] for part in node.get('parts', []))} == PARTS
            for node in site.status()['nodes']))
    first.run(f'echo {shlex.quote(SCRIPT)} | pawl def deploy -')
    assert json.loads(first.run('pawl -n shop wf start script --wait')) == '/etc/passwd'

    for machine in site.machines:
        transfer = f'pawl cluster transfer {machine.name}.example'
        wait_until('the transfer', functools.partial(machine.run, transfer))
        with shop.interrupted():
            site.lose(machine)
        check_backups_continue(site)
        if machine is first:  # the founder also loses its disk
            shutil.rmtree(machine.root / 'var/lib/pawl')
        site.bring_back(machine)
        site.test.note(f'orders finish without {machine.name}')
    for name in sorted(PARTS - {'backup'}):
        with shop.interrupted():
            for machine in site.machines:
                kill_part(site, machine, name)
        site.test.note(f'orders finish while {name} is killed')
    with shop.interrupted():
        first.run('systemctl kill --kill-who=main --signal=KILL pawl')
        wait_until('a restart', lambda: first.run('systemctl show -P NRestarts pawl') != '0\n')

    assert site.status()['clusterId'] == cluster
    runs = early.call('namespaces/shop/workflows?limit=1000')['workflows']
    assert len(runs) == len(shop.orders) + 1
    wait_until('a trace of every run', lambda: all(
        bytes.fromhex(one['run'].replace('-', '')) in b''.join(site.spans) for one in runs))
    site.test.note(first.run(STATUS))
    check_memory(site)

    first.run('echo "nodes: 1" >/etc/pawl/pawl.yaml')
    with pytest.raises(Failed):
        first.run('systemctl reload pawl')
    site.wait_ready()
    assert first.run('systemctl stop pawl; systemctl show -P Result pawl') == 'success\n'


def test_orders_finish_after_a_changeover_machine_by_machine(site: Site) -> None:
    first = site.machines[0]
    site.execute(INSTALL, SCHEMA)
    unit = run('git', 'show', f'{LAST.commit}:packaging/pawld.service', cwd=ROOT)
    for machine in site.machines:
        name = machine.name
        (machine.root / 'etc/systemd/system/pawld.service').write_text(unit)
        (machine.root / 'etc/pawl/pawld.yaml').write_text(
            f'data: /var/lib/pawl\nhttp: 127.0.0.1:4779\nname: {name}\n'
            f'peer: {name}.example:4771\nclient: {name}.example:4770\n')
        machine.run('systemctl enable --now pawld')
        machine.run('pawl cluster init' if machine is first else
                    f'pawl cluster join {first.run("pawl cluster token create")}')
    site.wait_healthy()
    first.run("pawl auth create sso --can 'issue:sso:*,work' --out sso.pawl;"
              'pawl auth create till -n shop --can start --out till.pawl')
    shop, cluster = Shop(site), site.status()['clusterId']

    edit(site, {}, nodes=[{'name': one.name, 'host': f'{one.name}.example'}
                          for one in site.machines])
    site.execute(*blocks('sh', 'reference/separate-parts.md')[-1].splitlines(), COPY)
    for machine in site.machines:
        shop.orders.append(f'before-{machine.name}')
        first.run('pawl --connection till.pawl wf start order '
                  f"-i '{json.dumps({'id': shop.orders[-1]})}'")
        machine.run(ENABLE)
        site.wait_healthy()
    site.wait_ready()
    with shop.interrupted():
        site.lose(first)
        site.bring_back(first)  # with the old unit still enabled
    assert site.status()['clusterId'] == cluster
