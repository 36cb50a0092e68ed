"""The manual's examples of pawl.yaml, and its procedures for a cluster under pawl serve."""
import shutil
from pathlib import Path
from typing import Any

import pytest

from cluster import ROOT, wait_until
from machines import Machine, Site, check_manual_examples


def test_every_example_is_valid(test: Any) -> None:
    check_manual_examples(test, Path(ROOT))


def set_voters(machines: list[Machine]) -> None:
    machines[0].pawl('cluster', 'voters', str(len(machines)))

    def is_committed(machine: Machine) -> bool:
        status = machine.pawl('node', 'status')
        roles = [member['role'] for member in status['members']]
        return roles == ['voter'] * len(machines) and status['commitIndex'] == status['lastIndex']
    wait_until('every node to vote', lambda: all(map(is_committed, machines)))


@pytest.mark.integration
def test_restore_with_a_new_key_and_grow(test: Any) -> None:
    """Follows recovery.md, security.md and cluster.md."""
    site = Site(test, 3)
    first, *others = machines = site.start()
    first.deploy('shop', 'kept', {'set': {'kept': True}})
    first.pawl('-n', 'shop', 'wf', 'start', 'kept', '--id', 'w')
    old_key = first.pawl('node', 'status')['clusterKey']
    test.pawl_ok('--connection', Path(first.data, 'pawl.sock'), 'backup', 'create',
                 test.path('now.pawl'))
    for machine in machines:
        machine.stop()
        shutil.rmtree(machine.data)

    test.pawl_ok('backup', 'restore', '--resume', test.path('now.pawl'), '--data', first.data,
                 '--new-key', '--config', site.file, '--name', first.name)
    site.secret.unlink()
    test.pawl_ok('secret', 'create', site.file, '--data', first.data)
    for machine in machines:
        machine.start().wait_ready()
    set_voters(machines)
    first.pawl('cluster', 'token', 'delete', 'formation')
    assert first.pawl('node', 'status')['clusterKey'] != old_key

    added = [Machine(site, 4), Machine(site, 5)]
    site.settings['nodes'] += [{'name': at.name, 'host': at.host} for at in added]
    site.write()
    for machine in machines:
        before = machine.pids()
        machine.reload()
        machine.wait_replaced(before, 'node')
    for machine in added:
        machine.start().wait_ready()
    set_voters(machines + added)
    for machine in others:
        machine.stop()
    assert added[-1].pawl('-n', 'shop', 'wf', 'result', 'w') == {'kept': True}
