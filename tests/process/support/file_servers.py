"""Shared directories that fail as their file server would, and the audit of the backups in them."""
import calendar
import json
import re
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from hung_mount import cover, hang
from machines import Machine, Site
from small_disk import fill

MS_BIND = 0x1000
SIZE = 'size=1g'


class FileServer:
    """Call own_mounts first. Each fault returns the function that ends it."""

    def __init__(self, test: Any, name: str) -> None:
        self.test = test
        self.path, self.disk = Path(test.path(name)), Path(test.path(f'{name}-disk'))
        self.path.mkdir()
        self.disk.mkdir()
        cover(test, self.disk, 'tmpfs', SIZE)
        self._mount()

    def _mount(self) -> None:
        self.unmount = cover(self.test, self.path, '', source=self.disk, flags=MS_BIND)

    def _resize(self, size: str) -> None:
        subprocess.run(['mount', '-o', f'remount,{size}', self.disk], check=True)

    def absent(self) -> Callable[[], None]:
        self.unmount()
        return self._mount

    def hung(self) -> Callable[[], None]:
        return hang(self.test, self.path)

    def full(self) -> Callable[[], None]:
        self._resize('size=64m')
        fill(self.disk)

        def free() -> None:
            (self.disk / 'ballast').unlink()
            self._resize(SIZE)
        return free


@dataclass
class Books:
    """What the clients know, by order."""
    acknowledged: dict[str, float]  # when
    files: dict[str, str]  # the key of a file whose content is the order's name as JSON


def orders_list(machine: Machine) -> set[str]:
    orders: set[str] = set()
    after: list[str] = []
    while True:
        page = machine.pawl('-n', 'shop', 'wf', 'ls', '--limit', '1000', *after)
        orders |= {each['workflowId'] for each in page['workflows']}
        if not page['next']:
            return orders
        after = ['--after', page['next']]


def backup_audit(test: Any, backup: Path, books: Books) -> None:
    """Restores a backup onto an empty machine. It must have every order from before the time in its
    name, and the file of each, unless it is incomplete and names that file."""
    stamp = re.findall(r'\d{8}T\d{6}Z', backup.name)[0]
    started = calendar.timegm(time.strptime(stamp, '%Y%m%dT%H%M%SZ'))
    site = Site(test)
    [machine] = site.machines
    machine.data = Path(test.path(f'restored-{len(test.programs)}'))

    ran = test.pawl('backup', 'restore', backup, '--copy', '--data', machine.data,
                    '--config', site.file)
    named = set(re.findall(r'^missing or corrupt: (.*)', ran.err, re.M))
    assert (ran.code != 0) == bool(named), ran.err
    assert not named or backup.suffix == '.missing-files'

    orders = orders_list(machine.start().wait_ready())
    machine.stop()
    earlier = {order for order, when in books.acknowledged.items() if when < started}
    assert earlier <= orders <= set(books.acknowledged), backup

    def is_restored(order: str) -> bool:
        path = machine.data / 'files' / books.files[order]
        return path.exists() and path.read_text() == json.dumps(order)
    assert named == {books.files[order] for order in orders & set(books.files)
                     if not is_restored(order)}, backup
    test.note(f'{backup.name}: {len(orders)} orders, {len(named)} files missing')
