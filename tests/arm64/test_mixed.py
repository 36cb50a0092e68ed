"""Programs for arm64 beside those for x86-64 in build/sim."""
import subprocess
from pathlib import Path

import pytest

from cluster import ROOT, STALL_S, wait_until
from shop import Shop

NATIVE = Path(ROOT, 'build/sim')

pytestmark = [pytest.mark.integration, pytest.mark.slow]


def is_arm64(program):
    with open(program, 'rb') as file:
        return file.read(20)[18:] == b'\xb7\x00'


def case_a_cluster_of_both_architectures_loses_its_leaders(test):
    """The workers are for arm64. Each killed leader returns with its data as the other kind."""
    arm64, x86 = test.pawld, str(NATIVE / 'bin/pawld')
    assert is_arm64(arm64) and not is_arm64(x86)
    cluster = test.cluster(3, election_timeout=None)
    for node, program in zip(cluster.nodes, (arm64, arm64, x86), strict=True):
        node.pawld, node.more = program, [f'--election-timeout={STALL_S}s']
    cluster.form()
    shop = Shop(test, cluster, open_max=10, delay_ms=20).open().start_feed()

    for node, successor in ((cluster.nodes[0], x86), (cluster.nodes[2], arm64)):
        shop.wait_more(20)
        if cluster.leader() is not node:
            test.pawl_ok('cluster', 'transfer', node.name)
        wait_until(f'{node.name} to be the leader', lambda node=node: cluster.leader() is node)
        shop.wait_more(20)
        shop.kill(node, 'leader')
        shop.wait_more(20)

        node.pawld = successor
        node.start()
        cluster.wait_level()

    assert all(open_orders > 0 for *_, open_orders in shop.kills)
    shop.finish()
    cluster.wait_level()
    for node in cluster.nodes:
        wait_until(f'{node.name} to scrub its store', node.has_sound_store)


@pytest.mark.parametrize('options', ['--seed 1', '--seed 2', '--seed 3', '--seed 4 --with all',
                                     '--seed 5 --formation'])
def test_a_seed_has_the_same_trace(test, options):
    """The compilers differ too. After a failure, first look for a call with two arguments that
    have side effects, in the engine or in the simulator."""
    programs = [Path(build, 'tests/sim/sim') for build in (test.options.build, NATIVE)]
    assert [is_arm64(program) for program in programs] == [True, False]
    emulated, native = (subprocess.check_output([program, *options.split()]).splitlines()
                        for program in programs)
    assert b'passed' in native[-1]
    for line, expected in zip(emulated, native, strict=True):
        assert line == expected
