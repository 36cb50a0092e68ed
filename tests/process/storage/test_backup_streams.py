"""Backups through pipes, and a restore that is repeated."""
import json
import os
import re
import subprocess
from pathlib import Path

from cluster import DEADLINE_S, Node, Outcome, Test

DEFINITION = """
document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0' }
do: [ { only: { call: work } } ]
"""
# A preloaded library, which prints the range that a program hands to the disk, and the file's size.
WATCHED_WRITES = r"""
#include <stdio.h>
#include <sys/stat.h>

int sync_file_range(int fd, off_t start, off_t size, unsigned flags)
{
    struct stat file;
    fstat(fd, &file);
    fprintf(stderr, "written up to %ld of %ld\n", (long)(start + size), (long)file.st_size);
    return 0;
}
"""
MIB = 1 << 20


def shell(test: Test, script: str, code: int = 0) -> Outcome:
    ended = subprocess.run(['bash', '-c', script], cwd=test.directory, capture_output=True,
                           env={**test.environment, 'TMPDIR': test.directory}, text=True,
                           stdin=subprocess.DEVNULL, timeout=3 * DEADLINE_S, check=False)
    outcome = Outcome([script], ended.returncode, ended.stdout, ended.stderr)
    assert outcome.code == code, str(outcome)
    return outcome


def cluster_with_runs(test: Test, count: int) -> Node:
    """Each run adds 100 kB that cannot be compressed."""
    [node] = test.cluster(1).form().nodes
    test.pawl_ok('def', 'deploy', '-', stdin=DEFINITION)
    for _ in range(count):
        path = test.write('input.json', json.dumps(test.random.randbytes(100_000).hex()))
        test.pawl_ok('wf', 'start', 'one', '--input', f'@{path}')
    return node


def case_a_stream_is_verified_and_restored_once(test: Test) -> None:
    node = cluster_with_runs(test, 2)
    assert 'up to log index' in shell(test, 'pawl backup create - | cat >first').err
    for command in ('inspect', 'verify', 'verify --boot'):
        shell(test, f'cat first | pawl backup {command} -')
    assert not [name for name in os.listdir(test.directory) if name.startswith(('-', 'pawl.'))]
    assert 'TMPDIR' in shell(test, 'TMPDIR=missing pawl backup verify - <first', 1).err
    test.pawl_ok('wf', 'start', 'one')
    shell(test, 'pawl backup create - >second')

    node.kill()
    shell(test, f'pawl backup restore first --once --data {node.data}', 4)
    node.data = test.path('new')
    restore = (f'pawl backup restore --resume - --data new --name {node.name} --peer {node.peer} '
               f'--client {node.client}')
    shell(test, f'head -c -1 first | {restore} --once', 1)
    assert 'valid again' in shell(test, f'cat first | {restore} --once').out
    node.start()
    for _ in range(2):
        test.pawl_ok('wf', 'start', 'one')
    node.kill()
    assert 'already restored' in shell(test, f'cat first | {restore} --once').out
    for other in ('<first', '--once <second', '--once --new-key <first', '--once --name x <first'):
        shell(test, f'{restore} {other}', 4)
    node.start()
    assert test.pawl_ok('-o', 'json', 'wf', 'count').json['count'] == 4


def case_an_interrupted_restore_does_not_count_as_done(test: Test) -> None:
    node = cluster_with_runs(test, 0)
    test.pawl_ok('backup', 'create', test.path('backup'))
    node.kill()
    restore = ['backup', 'restore', test.path('backup'), '--once', '--data']
    test.pawl_killed_at('new-cluster-has-log', *restore, test.path('new'))
    shell(test, f'cp new/restored {node.data}')
    assert test.pawl(*restore, node.data).code == 4
    assert 'valid again' in test.pawl_ok(*restore, test.path('new')).out


def case_both_ends_of_a_broken_stream_fail(test: Test) -> None:
    node = cluster_with_runs(test, 20)
    for redirection, cause in (('>/dev/full', 'No space'), ('>&-', 'closed'),
                               ('| head -c 1', 'Broken pipe')):
        assert cause in shell(test, f'set -o pipefail; pawl backup create - {redirection}', 1).err
    master, terminal = os.openpty()
    test.defer(os.close, master)
    test.defer(os.close, terminal)
    for command in ('create - >', 'verify - <'):
        assert 'terminal' in shell(test, f'pawl backup {command}{os.ttyname(terminal)}', 1).err

    # The full pipe blocks the command in its first chunk, until the node is gone.
    with subprocess.Popen(test.words('-o', 'json', '--timeout', '10s', 'backup', 'create', '-'),
                          env=test.environment, bufsize=0, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE) as create:
        start = create.stdout.read(1)
        node.kill()
        rest, error = create.communicate(timeout=DEADLINE_S)
    assert create.returncode != 0 and b'discard the incomplete output' in error
    Path(test.path('partial')).write_bytes(start + rest)
    for source, cause in (('cat partial', 'last block is missing'), (':', 'last block is missing'),
                          ('head -c -1 partial', 'truncated')):
        for command in ('inspect', 'verify', 'restore --data never'):
            assert cause in shell(test, f'{source} | pawl backup {command} -', 1).err
    assert not os.path.exists(test.path('never', 'identity.json'))


def case_a_backup_goes_to_the_disk_while_it_grows(test: Test) -> None:
    """A single flush at the end would delay the log of a node on the same disk."""
    cluster_with_runs(test, 30)
    test.write('watch.c', WATCHED_WRITES)
    shell(test, 'cc -shared -fPIC -o watch.so watch.c')

    watched = 'ASAN_OPTIONS=$ASAN_OPTIONS:verify_asan_link_order=0 LD_PRELOAD=./watch.so'
    printed = shell(test, f'{watched} pawl backup create backup').err
    writes = [(int(end), int(size)) for end, size in re.findall(r'up to (\d+) of (\d+)', printed)]
    backup_bytes = os.path.getsize(test.path('backup'))

    assert writes, 'the backup never asked the disk to write'
    assert writes[0][1] < backup_bytes
    assert writes[-1][0] == backup_bytes - backup_bytes % MIB
