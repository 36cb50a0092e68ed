"""pawl.service under systemd: one machine with files and scripts grows, and is then restored."""
import json
import os
import re
import shlex
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from booted import Booted, base_root, build_packages
from cluster import ROOT, Failed, Test, wait_until
from images import run
from machine import Machine

pytestmark = [pytest.mark.integration, pytest.mark.slow,
              pytest.mark.skipif(os.geteuid() != 0, reason='needs root for namespaces')]

# The script needs the supervisor for chmod, and a new sandbox once /etc/passwd is replaced.
SORT = """
document: {dsl: '1.0.3', namespace: lab, name: sort, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - sort:
      run:
        shell:
          command: |
            set -e
            whoami
            grep MemTotal /proc/meminfo
            tar -cf packed samples && tar -xf packed && cp -p samples copy && sed -i s/x/y/ copy
            sort copy >sorted
            chmod 644 sorted
        inputs: {samples: '${ . }'}
        outputs: [sorted]
      output: {as: .files.sorted}
"""
STORE = '/mnt/pawl-files'


class Lab:
    """Three machines with a freshly installed package and a shared directory."""

    def __init__(self, test: Test, network: Machine, base: Path, packages: list[Path]) -> None:
        self.machines = {name: Booted(test, network.add_host(name), base)
                         for name in ('n1', 'n2', 'n3')}
        self.first = self.machines['n1']
        network.set_names([(f'{name}.example', machine.host.address)
                           for name, machine in self.machines.items()])
        self.settings: dict[str, Any] = {
            'node': {'electionTimeout': '1500ms', 'heartbeatInterval': '150ms'},
            'backup': {'every': '1d', 'keep': 2, 'to': '/var/backups/pawl'},
            'namespaces': {'lab': {'scripts': {'directory': 'attempt'}}}}

        Path(test.path('store')).mkdir()
        for machine in self.machines.values():
            run('mount', '--mkdir', '--bind', test.path('store'), f'{machine.root}{STORE}')
            for package in packages:
                shutil.copy(package, machine.root / 'root')
            machine.boot()
            machine.run('dpkg --install pawl_*.deb; mkdir site')

    def write(self, folder: str, **changes: object) -> None:
        self.settings |= changes
        self.first.run(f'echo {shlex.quote(json.dumps(self.settings))} >{folder}/pawl.yaml')

    def follow(self, page: str, heading: str) -> None:
        """Runs the first commands of a section of the manual."""
        text = Path(ROOT, 'docs', page).read_text().replace('\\\n', '')
        section = text.split(f'# {heading}\n')[1]
        for line in re.findall(r'```sh\n(.*?)```', section, re.S)[0].splitlines():
            for name in line.split('# on ')[1].split(', '):
                self.machines[name].run(line)

    def wait_healthy(self, survives: int) -> None:
        def look() -> bool:
            status = json.loads(self.first.run('pawl cluster status -o json'))
            if status.get('problems') != [] or status['failureTolerance'] != survives:
                raise Failed(str(status))
            return True
        wait_until('a healthy cluster', look, 120, 1)

    def check_job(self) -> None:
        assert self.first.run('timeout 60 pawl -n lab wf start sort -i "$(cat reference)" --wait'
                              '| pawl file get - -') == 'a\nb\n'


@pytest.fixture
def lab(test: Test) -> Iterator[Lab]:
    packages = build_packages(test)
    base = base_root(packages)
    with Machine(test) as network:
        yield Lab(test, network, base, packages)


def check_reloads(lab: Lab) -> None:
    def started_parts() -> list[str]:
        journal = lab.first.run('journalctl --sync; journalctl --unit pawl')
        return re.findall(r'part=(\S+) .* msg=started', journal)

    lab.write('/etc/pawl', ports={'http': 8080})
    with pytest.raises(Failed):
        lab.first.run('systemctl reload pawl')

    del lab.settings['ports']
    lab.settings['namespaces']['lab']['retention'] = '90d'
    lab.write('/etc/pawl')
    lab.first.run('systemctl reload pawl')
    assert '90d' in lab.first.run('pawl -n lab retention ls')

    before = started_parts()
    lab.first.run("sed -i '' /etc/passwd /etc/hosts; systemctl reload pawl")
    lab.check_job()
    assert 'connect/lab' in before
    assert set(started_parts()[len(before):]) & set(before) <= {'scripts/lab'}


def check_watchdog(machine: Booted) -> None:
    def show(name: str) -> str:
        return machine.run(f'systemctl show -P {name} pawl').strip()

    earlier = show('WatchdogTimestampMonotonic')
    wait_until('a sign of life', lambda: show('WatchdogTimestampMonotonic') != earlier, every_s=1)
    assert show('NRestarts') == '0'

    machine.run('systemctl kill --kill-who=main --signal=STOP pawl')
    wait_until('a restart', lambda: (show('NRestarts'), show('SubState')) == ('1', 'running'),
               every_s=1)
    assert 'Watchdog timeout' in machine.run('journalctl --unit pawl')


def check_growth(lab: Lab) -> None:
    lab.follow('reference/file-store.md', 'Moving the store')
    lab.write('site', nodes=[{'name': 'n1', 'host': 'n1.example'}, 'n2.example', 'n3.example'],
              tls='none', files={'directory': STORE})
    lab.follow('reference/cluster.md', 'From one node to three')
    lab.wait_healthy(1)

    last = lab.machines['n3']
    last.kill()
    last.boot()
    wait_until('the unit', lambda: last.run('systemctl is-active pawl'), every_s=1)
    lab.wait_healthy(1)


def check_restore(lab: Lab) -> None:
    lab.first.run('pawl backup create monday.pawl')
    with pytest.raises(Failed, match='systemctl stop pawl'):
        lab.follow('operating/recovery.md', 'Restore')

    # As on a new machine, the restore has to create the data directory.
    for machine in lab.machines.values():
        machine.run('systemctl disable --now pawl; rm -r /var/lib/pawl')
    lab.first.run(f'find {STORE} -mindepth 1 -delete')
    lab.follow('operating/recovery.md', 'Restore')
    wait_until('the end of the pause', lambda: lab.first.run('pawl cluster resume --yes'),
               every_s=1)
    lab.wait_healthy(1)


def test_a_machine_is_reloaded_revived_grown_and_restored(lab: Lab) -> None:
    first = lab.first
    lab.write('/etc/pawl')
    first.run('mkdir -p /etc/systemd/system/pawl.service.d; cd "$_";'
              r"printf '[Service]\nWatchdogSec=10\nLimitCORE=0\n' >watchdog.conf")
    first.run('systemctl enable --now pawl; test -S /var/lib/pawl/pawl.sock')
    lab.wait_healthy(0)

    first.run(f'echo {shlex.quote(SORT)} | pawl def deploy -')
    first.run(r"printf 'b\na\n' >samples; pawl -n lab file put samples >reference")
    lab.check_job()
    check_reloads(lab)
    check_watchdog(first)
    lab.check_job()
    check_growth(lab)
    lab.check_job()
    check_restore(lab)
    lab.check_job()
