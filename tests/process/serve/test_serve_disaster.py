"""Three machines follow the guides to production, erasure and recovery, and lose all disks."""
import hashlib
import json
import re
import shutil
import subprocess
from collections import Counter
from pathlib import Path
from typing import Any

import pytest

from cluster import wait_until
from machines import Site
from runbooks import ERASURE, Manual, next_command, recipe, wait_roles
from stub import Stub

TOKEN = 'webhook-0123456789abcdef'
ORDER = """
document: {dsl: 1.0.3, namespace: default, name: order, version: 1.0.0,
           metadata: {pawl: {attributes: {customer: '${ .customer }'}}}}
do:
- check:
    run: {workflow: {namespace: default, name: check, version: 1.0.0,
                   input: {texts: '${ .texts }', files: '${ .files }'}}}
    output: {as: '${ $input }'}
- approval:
    if: ${ .waits }
    listen: {to: {one: {with: {type: approved}, correlate: {}}}}
    output: {as: '${ $input }'}
- pay:
    call: api.bank
    with: {method: post, path: /pay, body: {order: '${ .id }'}}
    metadata: {pawl: {atMostOnce: true}}
"""


class Company:
    def __init__(self, test: Any) -> None:
        self.test, self.hashes = test, {}
        self.bank = Stub({'*': lambda _: (200, {'Content-Type': 'application/json'}, '{}')})
        test.defer(self.bank.close)
        self.store, self.archive, self.backups = folders = [
            Path(test.path(name)) for name in ('store', 'archive', 'backups')]
        for folder in folders:
            folder.mkdir()

        rule = {'path': '/orders',
                'verify': {'scheme': 'token', 'secret': {'file': test.write('token', TOKEN)}},
                'start': {'definition': 'order', 'workflowId': '${ .id }', 'requestId': '${ .id }',
                          'onReuse': 'reject'}}
        self.rules: dict[str, Any] = {
            'archiveAfter': '1s', 'webhooks': {'in': [rule]},
            'resources': {'api': {'bank': {'url': self.bank.at('')}}}}
        self.site = Site(test, 3, files={'directory': 'store'}, namespaces={'default': self.rules},
                         archive={'to': 'archive', 'every': '1s'},
                         backup={'every': '1d', 'keep': 2, 'to': 'backups'})
        self.first = self.site.start()[0]
        wait_roles(self.site.machines)
        self.first.deploy_plain('default', 'check', {'set': {'checked': True}})
        self.first.pawl('def', 'deploy', test.write('order.yaml', ORDER))

    def pawl(self, *words: Any) -> Any:
        return self.test.pawl('--connection', self.first.data / 'pawl.sock', *words)

    def order(self, name: str, customer: Any, *texts: str, waits: bool = False) -> None:
        files = [self.first.pawl('file', 'put', self.test.write('upload', text)) for text in texts]
        self.hashes |= {text: file for text, file in zip(texts, files, strict=True)}
        self.deliver({'id': name, 'customer': customer, 'texts': texts, 'files': files,
                      'waits': waits})

    def deliver(self, body: Any) -> None:
        self.body = body
        self.site.machines[1].expect(200, 'webhooks', '/orders', body, TOKEN)

    def books(self) -> Counter[str]:
        return Counter(json.loads(each.raw)['order'] for each in self.bank.asked)

    def wait_open(self, *names: str) -> None:
        wait_until(f'only {names} to stay', lambda: set(names) == {
            run['workflowId'] for run in self.first.pawl('wf', 'ls')['workflows']
            if run['definition'] == 'order' or not names})

    def places_of_marker(self) -> set[str]:
        """Searches a new backup, block by block, and the archive."""
        name = self.test.path(f'audit-{self.test.random.randbytes(4).hex()}')
        self.first.pawl('backup', 'create', name)
        self.test.pawl_ok('backup', 'verify', name)
        blocks, rows = Path(name).read_bytes(), b''
        while blocks.startswith(b'pawB'):
            end = 24 + int.from_bytes(blocks[8:12], 'little')
            rows += subprocess.check_output(['zstdcat'], input=blocks[24:end])
            blocks = blocks[end:]

        def content(folder: Path) -> bytes:
            return b''.join(subprocess.check_output(['zstdcat', path]) if path.suffix == '.zst'
                            else path.read_bytes()
                            for path in folder.rglob('*') if path.is_file())
        places = {'rows': rows, 'files': content(Path(f'{name}.files')),
                  'archive': content(self.archive)}
        return {place for place, data in places.items() if b'MARKER' in data}

    def erase(self) -> None:
        listed: set[str] = set()

        def run(words: list[str]) -> Any:
            outcome = self.pawl(*words)
            listed.update(re.findall(r'^file (\S+)$', outcome.out, re.M))
            return outcome

        _, cancel, preview, deletion, removal = recipe(*ERASURE)
        assert run(cancel).code == 0
        wait_until('the cancel', lambda: not self.first.pawl('wf', 'count', cancel[3])['count'])
        assert run(preview).code == 0
        for _ in range(10):
            if (outcome := run(deletion)).code == 0:
                break
            while (outcome := run(next_command(outcome))).code != 0:
                continue
        assert run(deletion).code == 0
        assert run([*removal[:2], *listed]).code in (0, 4)


@pytest.mark.slow
def test_an_erasure_and_the_loss_of_all_disks(test: Any) -> None:
    company = Company(test)
    first, machines = company.first, company.site.machines
    company.order('archived', 4711, 'MARKER passport', 'terms')
    company.order('from-a-form', '4711', 'MARKER photo')
    company.wait_open()
    company.order('open', 4711, 'MARKER letter', 'terms', waits=True)
    company.order('bob', 2, 'contract', 'terms', waits=True)
    company.order('eve', 3, 'scan', waits=True)
    company.wait_open('open', 'bob', 'eve')
    assert company.places_of_marker() == {'rows', 'files', 'archive'}

    company.erase()
    wait_until('a backup without the marker', lambda: not company.places_of_marker(), every_s=1)

    # Bob pays after the backup, and then every disk is lost, including that of the files.
    first.pawl('backup', 'create', test.path('monday.pawl'))
    test.pawl_ok('backup', 'verify', test.path('monday.pawl'))
    first.pawl('wf', 'signal', 'bob', 'approved')
    wait_until("Bob's payment", lambda: company.books()['bob'])
    for machine in machines:
        machine.program.terminate()
    for machine in machines:
        machine.program.wait()
        shutil.rmtree(machine.data)
    shutil.rmtree(company.store)
    company.store.mkdir()

    manual = Manual(company.site)
    manual.run('operating/recovery.md', 'Restore')
    wait_roles(machines)
    for machine in machines:
        wait_until('its lineage',
                   lambda at=machine: at.pawl('node', 'status').get('formerClusters'))
    review = company.pawl('-o', 'json', 'cluster', 'resume')
    at_risk = {run['workflowId'] for run in review.json['workflows'] if 'pay' in run['steps']}
    assert at_risk == {'bob', 'eve'}
    for name in at_risk & set(company.books()):
        first.pawl('wf', 'terminate', name)
    manual.run('operating/recovery.md', 'Resume')

    company.deliver(company.body)  # the sender repeats Eve's order
    first.pawl('wf', 'signal', 'eve', 'approved')
    company.wait_open()
    assert company.books() == Counter(['archived', 'from-a-form', 'bob', 'eve'])
    for text, file in company.hashes.items():
        stored = company.store / file['$file']
        found = hashlib.sha256(stored.read_bytes()).hexdigest() if stored.exists() else None
        assert found == (None if 'MARKER' in text else file['sha256']), text
    assert not company.places_of_marker()
