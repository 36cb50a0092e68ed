"""A machine whose runs hold stored files, for the cases of backups."""
import json
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

from machines import Site


class Shop:
    """One machine with a shared store, where a run holds each file."""

    def __init__(self, test: Any) -> None:
        self.test = test
        self.store, self.backups = Path(test.path('store')), Path(test.path('backups'))
        self.store.mkdir()
        self.backups.mkdir()
        self.site = Site(test, files={'directory': str(self.store)})
        [self.machine] = self.site.machines
        self.manual = self.backups / 'monday.pawl'

    def open(self) -> Shop:
        self.site.write()
        self.site.start()
        self.machine.deploy('default', 'hold', {'call': 'unserved'})
        return self

    def pawl(self, *words: Any) -> Any:
        return self.test.pawl('--connection', self.machine.data / 'pawl.sock', *words)

    def hold(self, text: str) -> str:
        file = self.machine.pawl('file', 'put', self.test.write('upload', text))
        self.machine.pawl('wf', 'start', 'hold', '--id', text, '-i', json.dumps([file, file]))
        return str(file['$file'])

    def restore(self, backup: Path, resumes: bool = True) -> Any:
        self.machine.stop()
        shutil.rmtree(self.machine.data)
        ran = self.test.pawl('backup', 'restore', backup, '--data', self.machine.data,
                             '--config', self.site.file, *['--resume'] * resumes)
        self.machine.start().wait_ready()
        return ran

    def problem(self) -> str:
        return str(self.machine.parts().get('backup', {}).get('problem'))


def named(ran: Any) -> list[str]:
    return re.findall(r'^missing or corrupt: (.*)', ran.err, re.M)


def age_key(test: Any, name: str = 'key') -> str:
    """Writes a private key to that file, and returns its public key."""
    subprocess.run(['age-keygen', '-o', test.path(name)], check=True, capture_output=True)
    return subprocess.check_output(['age-keygen', '-y', test.path(name)], text=True).strip()
