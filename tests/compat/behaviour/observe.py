"""Runs all scenarios on one `pawl serve` of a release, and records what a user would see."""

import json
import re
from pathlib import Path

from behaviour import scenarios
from behaviour.service import Service
from cluster import wait_until
from machines import Site, webhook
from releases import ROOT

HOOK_TOKEN = 'shop-0123456789abcdef'


def _rules():
    for name, changes in scenarios.RULES.items():
        rule = webhook(f'/{name}', 'echo-plain', {'file': 'token'})
        yield {**rule, **changes, 'start': {**rule['start'], **changes.get('start', {})}}


def _ending(run):
    """Returns None while the run can continue by itself. Messages are not compared."""
    incidents = [each['kind'] for each in run.get('incidents', ()) if not each.get('resolvedAt')]
    if incidents:
        return f'incident {" ".join(incidents)}'
    if run['status'] == 'completed':
        return f'completed {json.dumps(run.get("output"), sort_keys=True)}'
    if run['status'] == 'faulted':
        return f'faulted {run["error"]["type"].rpartition("/")[2]} {run["error"]["status"]}'
    return None


class Observer:
    def __init__(self, test, programs, database):
        self.is_released = programs.source != ROOT
        self.test, self.service, self.database = test, Service(test), database.lend(test)
        self.seen = {}

        programs.use(test)
        self.database.script(scenarios.TABLES)
        self.database.create_schema()
        test.write('token', HOOK_TOKEN)
        test.write('shop.url', database.url())
        site = Site(test, namespaces={'shop': {
            'connect': {'allow': ['127.0.0.1']}, 'scripts': True, 'webhooks': {'in': [*_rules()]},
            'resources': {'sql': {'shop': {'url': {'file': 'shop.url'}}}}}})
        (self.machine,) = site.machines
        self.machine.data = Path(test.path(f'data-{len(test.programs)}'))
        site.start()

        credential = self.machine.data.with_suffix('.pawl')
        test.pawl_ok('--connection', self.machine.data / 'pawl.sock', 'auth', 'create', 'ada',
                     '--can', 'admin', '--out', credential)
        self.token = test.pawl_ok('auth', 'token', '--connection', credential).out.strip()
        self.deploy('echo', {'set': '${ . }'})

    def call(self, path, body=None):
        """Returns None if there is nothing to read at that path."""
        status, text = self.machine.request('http', f'/v1/namespaces/shop/{path}', body, self.token)
        if status == 404 and body is None:
            return None
        assert status < 300, (path, body, text)
        return json.loads(text)

    def deploy(self, *parts):
        definition = scenarios.definition(*parts, is_released=self.is_released)
        self.call('definitions', definition)
        return definition['document']['name']

    def start(self, definition, workflow, **given):
        self.call('workflows', {'definition': definition, 'workflowId': workflow, 'input': {
            'service': self.service.stub.at(''), 'id': workflow, 'fault': 'ok', **given}})

    def result(self, workflow):
        def look():
            run = self.call(f'workflows/{workflow}')
            return _ending(run) and run
        run = wait_until(f'{workflow} to finish or stop', look)
        effect = (run.get('error') or {}).get('effect')
        return {'ending': _ending(run), **({'effect': effect} if effect else {})}

    def run_steps(self):
        names = []
        for step, task, policies, faults in scenarios.TABLE:
            for policy in policies:
                definition = self.deploy(step, task, policy)
                for fault in faults:
                    names.append(f'{step}.{policy}.{fault}')
                    self.start(definition, names[-1], fault=fault)
        self.seen.update({name: self.result(name) for name in names})

    def deliver_webhooks(self):
        for rule in scenarios.RULES:
            for delivery, skus in scenarios.DELIVERIES.items():
                name = f'hook.{rule}.{delivery}'
                body = {'id': name, 'lines': [{'order': name, 'sku': sku} for sku in skus]}
                status, _ = self.machine.request('webhooks', f'/{rule}', body, HOOK_TOKEN)
                ending = self.result(name)['ending'] if self.call(f'workflows/{name}') else 'no run'
                self.seen[name] = {'ending': f'{status} {ending}'}

    def connector_steps(self):
        """Returns the numbers of running and waiting steps. 0.4.0 has no steps that wait."""
        metrics = self.machine.expect(200, 'monitor', '/metrics')
        return [sum(map(int, re.findall(rf'^pawl_connect_steps_{state}\b\S* (\d+)', metrics, re.M)))
                for state in ('running', 'waiting')]

    def run_burst(self, count):
        """Counts the calls that begin together. The others spend their timeouts waiting."""
        name, host = f'burst.plain.{count}', Service(self.test)
        definition = self.deploy('burst', {**scenarios.request('post', '/held'),
                                           'timeout': {'after': 'PT4M'}})
        workflows = [f'{name}.{number}' for number in range(count)]
        for workflow in workflows:
            self.start(definition, workflow, service=host.stub.at(''))

        # Steps begin in order, so this one passes only those that have to wait.
        self.start('get-plain', f'{name}.other')
        self.result(f'{name}.other')
        wait_until('every call to arrive or wait', lambda: (
            self.connector_steps() == [len(host.requests), count - len(host.requests)]))
        self.seen[name] = {'begun': str(len(host.requests))}

        host.release.set()
        self.seen[name]['ending'] = sorted({self.result(each)['ending'] for each in workflows})

    def expire_runs(self):
        self.machine.pawl('-n', 'shop', 'retention', 'set', '10s')
        wait_until('the rule to reach every run', lambda: self.call('retention')['applied'])

        # Runs are deleted in the order of their ends.
        self.start('echo-plain', 'last')
        wait_until('the last run to be deleted', lambda: not self.call('workflows/last'))

        for name, seen in self.seen.items():
            seen['retention'] = 'kept' if self.call(f'workflows/{name}') else 'deleted'

    def read_books(self):
        rows = [name for (name,) in self.database.query('select scenario from books')]
        for name, seen in self.seen.items():
            seen.update(requests=self.service.books(name), body=self.service.first_body(name),
                        keys=self.service.key_count(name), rows=rows.count(name))


def observe(test, programs, database):
    """Returns a map from each scenario to its aspects and their values."""
    observer = Observer(test, programs, database)
    observer.run_steps()
    observer.deliver_webhooks()
    for count in scenarios.BURSTS:
        observer.run_burst(count)
    observer.expire_runs()

    observer.machine.stop()  # so that the books include a late repetition
    observer.read_books()
    return observer.seen
