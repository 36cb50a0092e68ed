"""A script step cannot reach what belongs to the supervisor, the node or another part."""
import ctypes
import json
import os
import re
import select
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from cluster import wait_until
from pidfd import pidfd_open
from confinement import Container
from machines import Machine, Site, webhook
from orphans import ADOPTING_ORPHANS

HERE = Path(__file__).parent
LANDLOCK_VERSION = ctypes.CDLL(None).syscall(444, None, None, 1)
needs_landlock = pytest.mark.skipif(LANDLOCK_VERSION < 1, reason='needs Landlock')


def reached(machine: Machine, attempts: list[str]) -> Any:
    machine.deploy('shop', 'look', {'run': {'script': {
        'language': 'python', 'code': (HERE / 'confined.py').read_text(),
        'environment': {'ATTEMPTS': json.dumps(attempts)}}}})
    machine.pawl('-n', 'shop', 'wf', 'start', 'look', '--id', 'look')
    output = machine.result('shop', 'look')
    return json.loads(output) if isinstance(output, str) else output


def private(machine: Machine) -> list[str]:
    data, pids = machine.data, machine.pids()
    secret = data / 'parts/pawl.secret'
    return [*(f'{action} {secret}' for action in ('read', 'truncate', 'chmod', 'link')),
            f'read {machine.site.file}', f'read {data}/identity.json', f'list {data}',
            f'write {data}/parts/new', f'connect {data}/pawl.sock', f'limit {pids["node"]}',
            f'read /proc/{pids["connect/shop"]}/environ', f'read /proc/{pids["gateway"]}/fd/3',
            f'read /proc/{pids["node"]}/root{secret}',
            *([f'signal {pids["node"]}'] if LANDLOCK_VERSION >= 6 else [])]


def test_a_confined_node_names_its_threads(test: Any) -> None:
    [machine] = Site(test).start()
    threads = Path(f'/proc/{machine.pids()["node"]}/task')
    names = {'pawld', 'log', 'store', 'load', 'query', 'compute', 'stderr', 'greeter', 'reaper'}
    wait_until('the names of the threads',
               lambda: {file.read_text().strip() for file in threads.glob('*/comm')} >= names)


@needs_landlock
def test_a_script_is_confined(test: Any) -> None:
    test.environment.update(TOKEN='first-0123456789abcdef', PATH='/usr/bin:/bin')
    token, prices = test.write('token', 'second-0123456789abcdef'), test.write('prices', '1')
    copy = test.write('pawl.secret.old', '{}')
    site = Site(test, stats=True, namespaces={'shop': {
        'scripts': {'read': ['.']},
        'webhooks': {'in': [webhook('/a', 'order', {'env': 'TOKEN'}),
                            webhook('/b', 'order', {'file': 'token'})]}}})
    [machine] = site.start()
    allowed = ['write scratch', f'read {prices}', 'read /etc/passwd', 'variable PATH']
    attempts = [*allowed, *private(machine), f'read {token}', f'write {prices}', 'variable TOKEN',
                f'read /proc/{machine.program.pid}/environ', f'list {machine.data}/parts/stats',
                f'read {copy}']
    assert reached(machine, attempts) == allowed

    unconfined = subprocess.check_output([sys.executable, HERE / 'confined.py'], cwd=test.directory,
                                         env={**test.environment, 'ATTEMPTS': json.dumps(attempts)})
    assert json.loads(unconfined) == attempts


@needs_landlock
def test_a_script_is_confined_in_a_container(test: Any) -> None:
    container = Container(test, 'pawl')
    [machine] = Site(test, namespaces={'shop': {'scripts': True}}).machines
    os.chmod(machine.site.file, 0o644)
    machine.data = Path(container.volume)
    machine.program = container.start('pawl', *machine.words()).program
    machine.wait_ready()
    attempts = ['write scratch', 'read /proc/1/environ', *private(machine)]
    assert reached(machine, attempts) == ['write scratch']
    assert container.stop() == 0


@needs_landlock
def test_backups_are_hidden_before_their_folder_exists(test: Any) -> None:
    test.environment['PATH'] = '/usr/bin:/bin'
    share = Path(test.path('share'))
    share.mkdir()
    (share / 'prices').touch()
    Path(test.path('link')).symlink_to('share/disk')
    [machine] = Site(test, backup={'every': '1d', 'keep': 2, 'to': 'link/backups'},
                     namespaces={'shop': {'scripts': {'read': ['share']}}}).machines
    machine.start().expect(200, 'monitor', '/readyz/scripts/shop')
    (share / 'disk/backups').mkdir(parents=True)
    backup = min(wait_until('a backup', lambda: list(share.rglob('*.backup'))))
    assert reached(machine, [f'read {backup}', f'read {share}/prices']) == [f'read {share}/prices']


def start_shell(test: Any, command: str, scripts: Any = True) -> Machine:
    test.environment['PATH'] = '/usr/bin:/bin'
    [machine] = Site(test, namespaces={'shop': {'scripts': scripts, 'connect': False}}).start()
    machine.deploy('shop', 'job', {'run': {'shell': {'command': f'({command}) 2>&1 || true'}}})
    machine.pawl('-n', 'shop', 'wf', 'start', 'job', '--id', 'job')
    return machine


@needs_landlock
def test_a_script_changes_modes_only_in_its_directory(test: Any) -> None:
    machine = start_shell(test, """
        mkdir -p a/b; touch a/b/file; chmod -R 751 a; cp -a a copy
        python3 -c 'import shutil; shutil.copytree("copy", "tree")'
        ln -s "$HOME/../pawl.secret" link
        chmod -f 666 link ../../../pawl.secret "$HOME/../pawl.secret"
        stat -L -c %a tree/b tree/b/file link""")
    assert machine.result('shop', 'job').split() == ['751', '751', '600']


@needs_landlock
def test_scripts_end_with_their_connector(test: Any) -> None:
    machine = start_shell(test, 'mkdir once && { sleep 600 & touch $!.pid; wait; }',
                          {'directory': 'shared'})
    [file] = wait_until('the script', lambda: list(machine.data.glob('parts/scripts-shop/*.pid')))
    process = pidfd_open(int(file.stem))
    test.defer(lambda: os.close(process))
    os.kill(machine.pids()['scripts/shop'], signal.SIGKILL)
    wait_until('its end', lambda: select.select([process], [], [], 0)[0])


@needs_landlock
def test_the_directory_of_an_attempt_is_removed(test: Any) -> None:
    left = Path(test.path('n1/parts/scripts-shop/.pawl-attempts/left'))
    left.mkdir(0o700, parents=True)
    machine = start_shell(test, """
        echo kept >"$HOME/kept"; ln -s "$HOME" link; mkdir -p a/b; touch a/b/file; chmod 0 a/b a
        test "$TMPDIR" = "$PWD" && pwd""")
    assert Path(machine.result('shop', 'job').strip()).parent == left.parent
    wait_until('the removal', lambda: not list(left.parent.iterdir()))
    assert (left.parents[1] / 'kept').read_text() == 'kept\n'

    home = left.parents[1]
    machine.deploy('shop', 'left', {'run': {'await': False, 'shell': {
        'command': 'touch letter; until test -e "$HOME/go"; do sleep 0.2; done'}}})
    for _ in range(2):
        machine.pawl('-n', 'shop', 'wf', 'start', 'left', '--wait')
    wait_until('two letters', lambda: len(list(home.glob('.pawl-background/*/letter'))) == 2)
    (home / 'go').touch()
    wait_until('their removal', lambda: not list(home.glob('.pawl-background/*')))


def start_with_mount(test: Any, machine: Machine, mount: str) -> None:
    """Runs the machine in a mount namespace of its own, after the command `mount`. Nothing reaps
    its orphans, as in some containers."""
    if subprocess.run(['unshare', '-rm', 'true'], check=False).returncode != 0:
        pytest.skip('needs a mount namespace')
    test.environment['PATH'] = '/usr/bin:/bin'
    machine.start(within=[*ADOPTING_ORPHANS, 'unshare', '-rm', 'sh', '-c',
                          f'{mount} && exec "$@"', 'sh']).wait_ready()


def run_shell(machine: Machine, name: str, command: str) -> Any:
    machine.deploy('shop', name, {'run': {'shell': {'command': command}}})
    return machine.test.pawl('--connection', machine.data / 'pawl.sock', '-n', 'shop',
                             'wf', 'start', name, '--wait')


@needs_landlock
def test_scripts_leave_the_reserve_of_the_node(test: Any) -> None:
    shop = {'scripts': {'directory': 'shared'}, 'connect': False}
    [machine] = Site(test, namespaces={'shop': shop}).machines
    folder = machine.data / 'parts/scripts-shop'
    folder.mkdir(parents=True)
    start_with_mount(test, machine, f'mount -t tmpfs -o size=200m disk {folder}')

    assert f'{folder} is full' in run_shell(machine, 'one', 'head -c 99M /dev/zero >file').err
    assert run_shell(machine, 'size', 'stat -c %s file; rm file').out.count(str(8 << 20)) == 1
    several = 'for n in 1 2 3 4 5 6; do head -c 7M /dev/zero >$n; done; sleep 600'
    assert f'killed: {folder} is full' in run_shell(machine, 'several', several).err


@needs_landlock
def test_a_replaced_system_file_interrupts_no_script(test: Any) -> None:
    [machine] = Site(test, namespaces={'shop': {'scripts': True, 'connect': False}}).machines
    etc = Path(test.path('etc'))
    (etc / 'pawl').mkdir(parents=True)
    for name in ('hosts', 'passwd', 'pawl/secret'):
        (etc / name).touch()
    start_with_mount(test, machine, f'mount --bind {etc} /etc')
    before, home = machine.pids(), machine.data / 'parts/scripts-shop'
    machine.deploy('shop', 'left', {'run': {'await': False, 'shell': {
        'command': 'cd; until test -e go; do sleep 0.2; done; touch done'}}})
    machine.pawl('-n', 'shop', 'wf', 'start', 'left', '--wait')

    os.replace(test.write('new', 'renamed:x:0:0::/:/bin/sh\n'), etc / 'passwd')
    os.replace(test.write('new', '127.0.0.9 added\n'), etc / 'hosts')
    test.pawl_ok(*machine.words(), '--reload')  # so that the supervisor has looked at the files
    found = run_shell(machine, 'id', 'whoami; getent hosts added; cat /etc/pawl/secret || echo no')
    assert re.search(r'renamed.*127\.0\.0\.9.*no', found.out), found
    assert dict(machine.pids().items() & before.items()).keys() == {'node', 'gateway'}

    replaced = Path(f'/proc/{before["scripts/shop"]}/stat')
    wait_until('the former connector to exit', lambda: ') Z ' in replaced.read_text())
    (home / 'go').touch()
    wait_until('the background script', (home / 'done').exists)
    wait_until('the end of the session', lambda: not replaced.exists())

    # Perl's handlers do not restart a system call, so a wait for the supervisor would fail.
    opened = run_shell(machine, 'open', '''perl -e '$SIG{CHLD} = sub { wait };
        for (1..100) { fork or exit; open(F, "<", "/etc/hosts") or die $! for 1..20 }' ''')
    assert opened.code == 0, opened


def test_no_scripts_without_isolation(test: Any) -> None:
    [machine] = Site(test, namespaces={'shop': {'scripts': True}}).machines
    machine.start(within=[sys.executable, str(HERE / 'without_landlock.py')])
    machine.expect(200, 'monitor', '/readyz/connect/shop')
    wait_until('the reason', lambda: 'scripts/shop: cannot isolate the parts'
               in machine.request('monitor', '/readyz')[1])
    assert machine.pids()['scripts/shop'] == 0
    assert 'part=scripts/shop' not in machine.program.log()
