"""Three machines go forward, back and forward under load, and every version keeps its defaults.

The load is the order example. Its services and the worker of the payments stay on the last release.
"""

import collections
import json
from pathlib import Path
from typing import Any

import pytest
from cluster import wait_until
from machines import Machine, Site
from releases import LAST, Programs
from scenario import ask, serve
from shop import Shop

# The first attempt of each payment fails. A result is a run's status and its number of attempts.
SAFE, STANDARD = ('completed', 2), ('faulted', 1)
TASKS = [{'go': {'listen': {'to': {'one': {'with': {'type': 'go'}, 'correlate': {}}}}}},
         {'pay': {'call': 'pay'}}]


class Payments:
    """Each definition always has an open run, so that every restart interrupts one."""

    def __init__(self, test: Any) -> None:
        self.test, self.ledger = test, Path(test.write('payments', ''))
        self.rules: dict[str, tuple[str, int]] = {}  # by definition
        self.expected: dict[str, tuple[str, int]] = {}  # by workflow
        self.statuses: dict[str, str] = {}
        serve(test, 'pay', f'echo "$PAWL_WORKFLOW_ID" >>{self.ledger}; '
              f'[ "$(grep -cx "$PAWL_WORKFLOW_ID" {self.ledger})" -gt 1 ] || exit 75; echo null')

    def deploy(self, name: str, result: tuple[str, int], defaults: str = '') -> None:
        document: dict[str, Any] = {
            'dsl': '1.0.3', 'namespace': 'shop', 'name': name, 'version': '1.0.0'}
        if defaults:
            document['metadata'] = {'pawl': {'defaults': defaults}}
        text = json.dumps({'document': document, 'do': TASKS})
        self.test.pawl_ok('def', 'deploy', self.test.write(f'{name}.json', text))

        self.rules[name] = result
        self.start(name)

    def start(self, definition: str) -> None:
        workflow = f'{definition}-{len(self.expected)}'
        ask(self.test, f'wf start {definition} --id {workflow}')
        self.expected[workflow] = self.rules[definition]

    def finish_open_runs(self) -> None:
        workflows = sorted(self.expected.keys() - self.statuses.keys())
        for workflow in workflows:
            ask(self.test, f'wf signal {workflow} go')
        for workflow in workflows:
            self.test.pawl('wf', 'result', workflow, namespace='shop')
            self.statuses[workflow] = ask(self.test, f'wf show {workflow}')['status']

        attempts = collections.Counter(self.ledger.read_text().split())
        assert {workflow: (status, attempts[workflow])
                for workflow, status in self.statuses.items()} == self.expected

    def replace_open_runs(self) -> None:
        self.finish_open_runs()
        for definition in self.rules:
            self.start(definition)


@pytest.mark.slow
@pytest.mark.timeout(900)
def test_every_version_keeps_its_defaults(test: Any, today: Programs) -> None:
    old = LAST.programs()
    old.use(test)
    site = Site(test, 3, namespaces={'shop': {}})
    site.settings['node']['maxClusterVersion'] = old.cluster_version
    site.write()
    first, *others = machines = site.start()

    credential = test.path('admin.pawl')
    test.pawl_ok('--connection', first.data / 'pawl.sock', 'auth', 'create', 'ada', '--can',
                 'admin', '--out', credential)
    test.environment['PAWL_CONNECTION'] = credential
    shop = Shop(test, None, open_max=10, delay_ms=20)
    shop.open(old.source / 'examples/order').start_feed()
    payments = Payments(test)

    def install(programs: Programs, *chosen: Machine) -> None:
        """The first machine is the leader, so that each release has followers of the other."""
        programs.use(test)
        for machine in chosen:
            machine.stop()
            machine.start().wait_ready()
            wait_until('the first machine to be the leader',
                       lambda: test.pawl('cluster', 'transfer', first.name).code == 0)
            shop.wait_more(10)
            payments.replace_open_runs()
        assert ask(test, 'cluster status')['clusterVersion'] == old.cluster_version

    payments.deploy('old-plain', STANDARD)
    payments.deploy('old-safe', SAFE, 'safe')
    install(today, *machines)

    # Only now is the node that stores a version a new one, whichever is the leader.
    payments.deploy('held-plain', SAFE)
    payments.deploy('held-standard', STANDARD, 'standard')
    install(old, *machines)

    repeated = test.pawl('def', 'deploy', test.path('held-plain.json'))
    assert 'EXISTS' in repeated.err, repeated
    payments.deploy('held-plain', SAFE, 'safe')  # the step of CHANGELOG.md
    payments.deploy('returned-plain', STANDARD)
    install(today, *others, first)

    del site.settings['node']['maxClusterVersion']
    site.write()
    for machine in machines:
        machine.reload()
        machine.wait_ready()
    wait_until('the upgrade to be final',
               lambda: ask(test, 'cluster status')['clusterVersion'] == today.cluster_version)

    payments.deploy('final-plain', SAFE)
    payments.deploy('old-plain', STANDARD)  # as a pipeline that deploys every file does
    payments.replace_open_runs()
    payments.finish_open_runs()

    old.use(test)
    shop.finish()
