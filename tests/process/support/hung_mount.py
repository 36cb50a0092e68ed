"""A mount whose server never answers, which only the test and its children see."""
import ctypes
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from small_disk import CLONE_NEWNS, MS_REC_PRIVATE

MNT_DETACH = 2
LIBC = ctypes.CDLL(None, use_errno=True)


def own_mounts() -> None:
    """Call this before starting the programs that are to see later mounts."""
    if LIBC.unshare(CLONE_NEWNS) != 0:
        pytest.skip('needs root, with a mount namespace')
    assert LIBC.mount(b'none', b'/', None, ctypes.c_ulong(MS_REC_PRIVATE), None) == 0


def cover(test: Any, path: Path | str, kind: str, options: str = '', source: Path | str = 'none',
          flags: int = 0) -> Callable[[], None]:
    """Mounts over a path, after own_mounts. Returns the function that uncovers it."""
    targets = [os.fsencode(path)]
    assert LIBC.mount(os.fsencode(source), targets[0], kind.encode(), ctypes.c_ulong(flags),
                      options.encode()) == 0, os.strerror(ctypes.get_errno())

    def uncover() -> None:
        if targets:
            assert LIBC.umount2(targets.pop(), MNT_DETACH) == 0
    test.defer(uncover)
    return uncover


def hang(test: Any, folder: Path | str) -> Callable[[], None]:
    """Makes every use of the folder wait. Returns the function that brings its contents back."""
    servers = [os.open('/dev/fuse', os.O_RDWR)]
    uncover = cover(test, folder, 'fuse', f'fd={servers[0]},rootmode=40000,user_id=0,group_id=0')

    def release() -> None:
        if servers:
            os.close(servers.pop())
        uncover()
    test.defer(release)
    return release
