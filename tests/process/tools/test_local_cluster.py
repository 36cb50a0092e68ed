"""scripts/cluster, which the demo and the benchmarks use."""
import os
import subprocess

from cluster import ROOT
from orphans import ADOPTING_ORPHANS


def _script(test, *words):
    return subprocess.run(['scripts/cluster', words[0], test.path('c'), *words[1:]], cwd=ROOT,
                          capture_output=True, text=True, check=False, env=test.environment)


def case_local_cluster(test):
    """scripts/cluster after any end: of its nodes, of itself, of a machine that gave their numbers
    to others."""
    try:
        first = _script(test, 'up')
        test.check('up prints how to reach the nodes',
                   first.returncode == 0
                   and first.stdout == os.path.realpath(test.path('c', 'connection')) + '\n', first)
        test.check('kill kills the leader', _script(test, 'kill', 'leader').returncode == 0)
        again = _script(test, 'up')
        test.check('up again starts what is down',
                   again.returncode == 0 and again.stdout == first.stdout
                   and 'down' not in _script(test, 'status').stdout, again)
        _script(test, 'down')
        stranger = test.spawn('stranger', ['sleep', '600'])
        with open(test.path('c', 'n1.pid'), 'w') as file:
            file.write(f'{stranger.pid}\n')
        refused = _script(test, 'kill', '1')
        _script(test, 'down')
        test.check('a process that has the number of a node by now is left alone',
                   refused.returncode == 1 and stranger.is_running(), refused)
    finally:
        _script(test, 'down')


def test_a_killed_node_that_stays_a_zombie_counts_as_gone(test):
    test.defer(_script, test, 'down')
    commands = """
        scripts/cluster up "$0" --nodes 1
        killed=$(cat "$0/n1.pid")
        scripts/cluster kill "$0" 1
        grep State: "/proc/$killed/status"
        scripts/cluster start "$0" 1
        scripts/cluster leader "$0"
        scripts/cluster down "$0"
    """
    ended = subprocess.run(
        [*ADOPTING_ORPHANS, 'timeout', '120', 'bash', '-ec', commands, test.path('c')],
        cwd=ROOT, capture_output=True, text=True, env=test.environment, check=True)

    assert ended.stdout.splitlines()[1:] == ['1', 'State:\tZ (zombie)', '1']
