"""Follows the procedures of the manual on the machines of a site."""
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path
from typing import Any

from cluster import ROOT, wait_until
from machines import Machine, Site

ERASURE = "Erase one person's data", 'operating/personal-data.md'


def recipe(title: str, name: str = 'reference/retention.md') -> list[list[str]]:
    page = Path(ROOT, 'docs', name).read_text()
    section = page.partition(f'## {title}')[2].partition('\n## ')[0]
    script = ''.join(re.findall(r'```sh\n(.*?)```', section, re.S)).replace('\\\n', '')
    return [shlex.split(line, comments=True)[1:] for line in script.splitlines() if line.strip()]


def next_command(outcome: Any) -> list[str]:
    assert outcome.code == 4, str(outcome)
    return shlex.split(re.findall(r'^hint: pawl (.*)', outcome.err, re.M)[0])


class Manual:
    """Runs the blocks of a section on the machines that their comments name."""

    def __init__(self, site: Site, **machines: Machine) -> None:
        self.site, self.test = site, site.test
        self.machines = {machine.name: machine for machine in site.machines} | machines

    def run(self, page: str, heading: str, block: int = 0) -> None:
        text = Path(ROOT, 'docs', page).read_text().replace('\\\n', '')
        section = text.split(f'\n## {heading}\n')[1].split('\n## ')[0]
        for line in re.findall(r'```sh\n(.*?)```', section, re.S)[block].splitlines():
            command, names = line.split('# on ')
            for name in names.split(', '):
                self.command(self.machines[name], command)

    def command(self, machine: Machine, text: str) -> None:
        for usual, here in (('/var/lib/pawl', machine.data),
                            ('/etc/pawl/pawl.yaml', self.site.file),
                            ('/mnt/pawl-files', self.test.path('store')),
                            ('monday.pawl', self.test.path('monday.pawl'))):
            text = text.replace(usual, str(here))
        program, *words = shlex.split(text)

        if program == 'systemctl':
            if words[0] in ('stop', 'restart') and machine.program.is_running():
                machine.stop()
            if words[0] in ('start', 'restart', 'enable'):
                machine.start()
            if words[0] == 'reload':
                self.test.pawl_ok(*machine.words(), '--reload')
        elif program in ('chown', 'cp'):
            subprocess.run(['sh', '-c', text.replace('pawl:pawl', str(os.geteuid()))], check=True)
        elif program == 'mv':
            Path(words[0]).rename(words[1])
        elif program == 'for':  # these machines share one folder
            shutil.copy(words[words.index('site/*') + 1], self.site.file.parent)
        elif 'remove' in words:
            wait_until('the nodes to catch up', lambda: machine.pawl(*words), every_s=0.5)
        elif words == ['cluster', 'resume']:
            socket = machine.data / 'pawl.sock'
            wait_until('the review',
                       lambda: self.test.pawl('--connection', socket, *words).code == 2)
        elif words[:2] == ['cluster', 'resume']:
            wait_until('the end of the pause', lambda: machine.pawl(*words))
        elif words[0] == 'cluster':
            machine.pawl(*words)
        else:  # every loopback address is local, so the file cannot tell the machines apart
            self.test.pawl_ok(*words, *(('--name', machine.name) if '--config' in words else ()))


def roles(machine: Machine) -> dict[str, str]:
    members = machine.pawl('node', 'status').get('members', [])
    return {each['name']: each['role'] for each in members}


def wait_roles(machines: list[Machine], *standbys: Machine) -> None:
    wanted = {at.name: 'voter' for at in machines} | {at.name: 'standby' for at in standbys}
    for machine in (*machines, *standbys):
        wait_until(f'{machine.name} to know {wanted}', lambda at=machine: roles(at) == wanted)
        machine.wait_ready()
