"""`pawl dev --demo` starts in a directory that has the demo of the last release."""
import re
from pathlib import Path

from cluster import ROOT, Test, wait_until
from releases import LAST, Programs


def run_demo(test: Test, name: str) -> list[str]:
    """Returns the token."""
    dev = test.spawn(name, test.words('dev', '--demo', '--nodes', 3, '--data', test.path('kept')))
    wait_until('the demo', lambda: 'cluster status\n' in dev.log() or not dev.is_running())
    dev.terminate()
    assert dev.wait() == 0, dev.log()
    return re.findall(r'PAWL_TOKEN=(\S+)', dev.log())


def case_the_demo_keeps_its_earlier_definitions(test: Test) -> None:
    LAST.programs().use(test)
    [token] = run_demo(test, 'old')
    Programs(Path(ROOT), Path(test.options.build)).use(test)
    assert run_demo(test, 'new') == [token]
