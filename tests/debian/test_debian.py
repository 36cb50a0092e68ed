"""The README's two commands on a fresh machine. fresh_root.py also runs the long form."""
import os
import re
import subprocess

import pytest

from fresh_root import fresh_root

pytestmark = [pytest.mark.integration, pytest.mark.timeout(7200),
              pytest.mark.skipif(os.geteuid() != 0, reason='needs root for debootstrap')]


def skipped_on(codename, account, command):
    """Fails unless the tests of the command pass. Returns the names of the skipped cases."""
    with fresh_root(codename, account) as root:
        ended = root.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert ended.returncode == 0, ended.stdout[-8000:]
    assert re.search(r'^\d{3,} passed, 0 failed, \d+ skipped$', ended.stdout, re.M)
    return re.findall(r'^SKIPPED (\S+)', ended.stdout, re.M)


def test_debian_12_as_root():
    assert skipped_on('bookworm', 'root', 'scripts/demo && scripts/test') == []


def test_debian_13_with_sudo():
    # The system's headers differ between the releases of Debian, and so can the linters' verdicts.
    command = 'scripts/demo && scripts/test && scripts/test --only style-rules linters layering'
    assert skipped_on('trixie', 'sudo', command), 'some cases need root'
