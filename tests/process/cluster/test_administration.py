"""Routine procedures fail no request, interrupt no at-most-once step, and lose nothing. A failing
file server stops only what needs it, and every backup gives back what it took."""
from typing import Any

import pytest

from administration import Cluster, Load, Operator
from namespaces import private_network

CHANGES = ('reload_parts', 'reload_nodes', 'change_rules', 'renew_certificate', 'back_up')
OUTAGES = ('restart_all', 'replace_machine')  # these take a machine down themselves
FAULTS = tuple(f'{part} {fault}' for part in ('files', 'backup')
               for fault in ('absent', 'hung', 'full'))


def administer(test: Any, names: tuple[str, ...], with_one_down: list[str], **node: str) -> None:
    with private_network() as is_private:
        if not is_private:
            pytest.skip('needs the permission to create namespaces')
        cluster = Cluster(test)
        cluster.settings['node'].update(node)
        cluster.open()
        load = Load(cluster)
        operator = Operator(cluster, load)

        for name in test.random.sample(names, len(names)):
            if name in FAULTS:
                operator.endure(*name.split())
            else:
                operator.perform(name, name in with_one_down)
        load.settle()
        operator.audit_backups()


@pytest.mark.slow
@pytest.mark.unsanitized
def test_a_few_procedures(test: Any) -> None:
    """The long election timeout keeps the leader on a busy machine."""
    administer(test, ('reload_parts', 'change_rules', 'renew_certificate', 'back_up'),
               ['change_rules'], electionTimeout='3s')


@pytest.mark.slow
@pytest.mark.unsanitized
def test_failing_file_servers(test: Any) -> None:
    administer(test, FAULTS, [], electionTimeout='3s')


@pytest.mark.integration
def test_procedures_in_random_order(test: Any) -> None:
    """`scripts/hunt operations` runs this with other seeds."""
    administer(test, CHANGES + OUTAGES + FAULTS, test.random.sample(CHANGES, 2))
